// The connection to the worker of a live figure. Each figure has its own, so that a slow one holds
// up no other. They share one compiled module, which the first of them downloads.
import { loadModule } from "./modules.js";

/** @typedef {[method: string, argument?: unknown]} Call A call of `web/src/figures.rs`. */

const root = document.documentElement;

/** @param {number} share */
function showProgress(share) {
  root.dataset.loading = "";
  root.style.setProperty("--loaded", share);
}

/** Resolves when the module has arrived. figure.css shows the progress. */
export const load = () =>
  loadModule("hashslot", showProgress).finally(() => delete root.dataset.loading);

export class Engine {
  /** @type {Map<number, {resolve: (result: unknown) => void, reject: (error: Error) => void}>} */
  #pending = new Map();
  #lastId = 0;
  /** @type {Worker | undefined} */
  #worker;
  #definition;

  /** @param {string} definition */
  constructor(definition) {
    this.#definition = definition;
  }

  /**
   * Makes the calls on the figure, in order, and returns the result of the last.
   * @param {Call[]} calls
   * @returns {Promise<unknown>}
   */
  async call(calls) {
    const lab = await load();
    const id = ++this.#lastId;
    (this.#worker ??= this.#start(lab)).postMessage({ id, calls });
    return new Promise((resolve, reject) => this.#pending.set(id, { resolve, reject }));
  }

  /** Ends the worker. The next call starts the figure afresh. */
  stop() {
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#pending.forEach(({ reject }) => reject(new Error("the worker has ended")));
    this.#pending.clear();
  }

  /** @param {import("./modules.js").Loaded} lab */
  #start(lab) {
    const script = new URL("figure_worker.js", import.meta.url);
    const worker = new Worker(script, { type: "module", name: root.lang });
    worker.addEventListener("error", () => this.stop());
    worker.addEventListener("message", ({ data: { id, result, error } }) => {
      if (error) this.#pending.get(id).reject(new Error(error));
      else this.#pending.get(id).resolve(result);
      this.#pending.delete(id);
    });

    worker.postMessage({ lab, definition: this.#definition });
    return worker;
  }
}
