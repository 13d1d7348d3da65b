// Records the failure marks on the stage, once per animation frame after any change of the DOM.
window.recorder ??= (() => {
  const frames = new Map();
  let isDue = false;

  // The mesh shows the flags on one node, as the colours of the others.
  function meshMarks() {
    const subject = document.querySelector("#stage.mesh .subject.tone-accent");
    const flags = { suspects: "pfail", knows: "fail" };
    const nodes = subject ? [...document.querySelectorAll("#stage .node")] : [];
    return nodes
      .filter(({ dataset }) => dataset.state in flags)
      .map(({ dataset }) => [Number(subject.dataset.port), Number(dataset.port), flags[dataset.state]]);
  }

  // The mesh arrives one response after the time, so it is read only from an idle page.
  function sample(isIdle = true) {
    isDue = false;
    const elapsed = document.querySelector("main.unit")?.dataset.elapsed;
    if (elapsed === undefined) return;
    const marks = [...document.querySelectorAll("#stage:not(.mesh) .node")].flatMap(({ dataset }) =>
      ["pfail", "fail"].flatMap((flag) =>
        dataset[flag].split(" ").filter(Boolean).map((by) => [Number(dataset.port), Number(by), flag]),
      ),
    );
    if (isIdle) marks.push(...meshMarks());
    const frame = { elapsed: Number(elapsed), marks };
    frames.set(JSON.stringify(frame), frame);
  }

  new MutationObserver(() => {
    if (!isDue) requestAnimationFrame(() => sample(false));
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
