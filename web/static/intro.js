// Shows the first paragraphs of the lesson while the wasm module loads. The site task renders them
// into intros.json, from the built-in lessons. Build: BUILD_OF_THE_SITE.

// The id of the lesson that is about to open, if it is known without the simulator.
function lessonId(intros, last) {
  if (!location.hash) return last ?? [...intros.keys()][0];
  return location.hash.match(/^#lesson=([\w-]+)$/)?.[1];
}

// `offered` resolves to what the server offers; `last` is the lesson that was open last, or null.
export async function showIntro(offered, last) {
  const { lessons } = await (await fetch("intros.json?BUILD_OF_THE_SITE")).json();
  const intros = new Map(lessons);
  if (!["page", "kept"].includes(await offered) && !location.hash) return;
  const id = lessonId(intros, last);
  const boot = document.querySelector("#app > .boot");
  if (!boot || boot.role === "alert" || !intros.has(id)) return;
  const frame = document.querySelector("#loading").content.cloneNode(true);
  frame.querySelector(".intro").innerHTML = intros.get(id);
  frame.querySelector(".lab").append(boot);
  document.querySelector("#app").append(frame);
}
