// Tells the reader if the browser lacks what the pages need. This is a classic script with the
// syntax of 2015, so that it runs where the others cannot. language.js translates its notice.
(function () {
  const hasWasm = typeof WebAssembly === "object";
  const hasStyles =
    window.CSS &&
    CSS.supports("color", "color-mix(in srgb, red, blue)") &&
    CSS.supports("selector(:has(a))");
  if (hasWasm && hasStyles) return;

  const notice = document.createElement("p");
  notice.id = "old-browser";
  notice.setAttribute("role", "alert");
  notice.setAttribute("data-lacks", hasWasm ? "styles" : "wasm");
  notice.textContent = hasWasm
    ? "This browser is too old for hashslot, so its pictures may look wrong. Use Safari 16.2, Firefox 121, Chrome 111, or a later version."
    : "This browser has no WebAssembly, so the simulator cannot run. Allow it for this site, or use a current Safari, Firefox or Chrome.";
  document.body.insertBefore(notice, document.body.firstChild);

  const boot = document.querySelector("#app .boot");
  if (boot && !hasWasm) boot.remove();
})();
