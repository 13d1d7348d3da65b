// Shows the first paragraphs of the lesson while the wasm module loads. The site task renders them
// into intros.json, from the built-in lessons. Build: BUILD_OF_THE_SITE.

// `hashslot_core::lab::FIRST_LESSON`; a test compares them.
const FIRST_LESSON = "why-a-cluster";

// The id of the lesson that is about to open, if it is known without the simulator.
function lessonId(offer, last) {
  if (["", "#page"].includes(location.hash)) {
    return ["page", "kept"].includes(offer) ? (last ?? FIRST_LESSON) : undefined;
  }
  return location.hash.match(/^#lesson=([\w-]+)$/)?.[1];
}

// `offered` resolves to the server's mode; after that, `lastLesson()` is valid.
export async function showIntro(offered, lastLesson) {
  const { lessons } = await (await fetch("intros.json?BUILD_OF_THE_SITE")).json();
  const intros = new Map(lessons);
  const id = lessonId(await offered, lastLesson());
  const boot = document.querySelector("#app > .boot");
  if (!boot || boot.role === "alert" || !intros.has(id)) return;
  const frame = document.querySelector("#loading").content.cloneNode(true);
  frame.querySelector(".intro").innerHTML = intros.get(id);
  frame.querySelector(".lab").append(boot);
  document.querySelector("#app").append(frame);
}
