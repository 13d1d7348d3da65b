// Starts the lab's workers for the wasm module (`web/src/browser/workers.rs`). Each gets its module
// from the page, so a module is downloaded and compiled only once.
import { LANGUAGE, t } from "./language.js";
import { loadModule } from "./modules.js";

// A worker's name is the page's language.
const OPTIONS = { type: "module", name: LANGUAGE };

const progress = document.createElement("progress");
const note = Object.assign(document.createElement("label"), { className: "loading-note" });
note.append(t("Loading the tools ..."), progress);

/** @param {number} share */
function showProgress(share) {
  progress.value = share;
  // A modal dialog covers everything outside of it.
  if (!note.isConnected) (document.querySelector("dialog[open]") ?? document.body).append(note);
}

const loadTools = () => loadModule("tools", showProgress).finally(() => note.remove());

/**
 * The functions that the wasm module calls.
 * @param {import("./modules.js").Loaded} lab
 */
export const workersOf = (lab) => ({
  startLab() {
    const worker = new Worker("worker.js", OPTIONS);
    worker.postMessage(lab);
    return worker;
  },

  startTasks() {
    const worker = new Worker("task_worker.js", OPTIONS);
    loadTools().then(
      (tools) => worker.postMessage(tools),
      () => worker.dispatchEvent(new Event("error")),
    );
    return worker;
  },

  preloadTools() {
    // The first task tries again, and reports the failure.
    loadTools().catch(() => {});
  },
});
