// Appends each state of the stage to `window.pictures`, with its time.
window.pictures = [];
function takePicture() {
  const all = (selector) => [...document.querySelectorAll(`#stage ${selector}`)];
  const count = (keys) => keys?.match(/\d+/g)?.length ?? 0;
  window.pictures.push({
    time_ms: Date.now(),
    is_disputed: all(".disputed").length > 0,
    open_slots: all(".pin[data-slot]").map((pin) => Number(pin.dataset.slot)),
    text: all("text").map((text) => text.textContent),
    cards: all(".node").map((node) => ({
      label: node.ariaDescription ?? node.ariaLabel,
      is_silent: node.dataset.truth === "silent",
      is_master: node.dataset.role === "master",
      pfail: count(node.dataset.pfail),
      fail: count(node.dataset.fail),
    })),
  });
}
takePicture();
new MutationObserver(takePicture).observe(document.body, {
  attributes: true,
  characterData: true,
  childList: true,
  subtree: true,
});
