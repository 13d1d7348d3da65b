// Records the failure marks on the stage, once per animation frame after any change of the DOM.
window.recorder ??= (() => {
  const frames = new Map();
  let isDue = false;

  function sample() {
    isDue = false;
    const elapsed = document.querySelector("main.unit")?.dataset.elapsed;
    if (elapsed === undefined) return;
    const marks = [...document.querySelectorAll("#stage .node")].flatMap(({ dataset }) =>
      ["pfail", "fail"].flatMap((flag) =>
        dataset[flag].split(" ").filter(Boolean).map((by) => [Number(dataset.port), Number(by), flag]),
      ),
    );
    const frame = { elapsed: Number(elapsed), marks };
    frames.set(JSON.stringify(frame), frame);
  }

  new MutationObserver(() => {
    if (!isDue) requestAnimationFrame(sample);
    isDue = true;
  }).observe(document.body, { subtree: true, childList: true, attributes: true });
  sample();

  return {
    sample,
    /** The distinct frames so far, with the current one. */
    frames() {
      sample();
      return [...frames.values()];
    },
  };
})();
