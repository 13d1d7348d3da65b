// Tracks the page's timers and its requests to the simulation worker and the class server, so that
// a test can wait until the page is idle. After `hold()`, playback and the sandbox advance only on
// `tick()`.
window.pageClock ??= (() => {
  // Shorter timers defer work, such as the rest of a render. Longer ones are pauses.
  const PAUSE_MIN_MS = 100;
  // The first byte of `FromWorker::Forming`, the only message that answers no request.
  const PROGRESS = 2;
  const CLASS_PATH = "/class";
  // The messages of the class server that answer no request.
  const CLASS_PUSH = /^\{"(lead|overview)":/;
  const { setTimeout: setReal, clearTimeout: clearReal } = window;
  const pauses = new Map();
  const lengths = new Set();
  const deferred = new Set();
  const requests = new Map();
  let isHeld = false;
  let waiters = [];

  function wake() {
    waiters.forEach((resolve) => resolve());
    waiters = [];
  }

  window.setTimeout = (callback, ms = 0, ...args) => {
    if (typeof callback !== "function") return setReal(callback, ms);
    const run = () => {
      window.clearTimeout(id);
      callback(...args);
    };
    const id = setReal(run, ms);
    run.ms = ms;
    lengths.add(ms);
    if (ms < PAUSE_MIN_MS) deferred.add(id);
    else pauses.set(id, run);
    if (isHeld && pauses.has(id)) clearReal(id);
    return id;
  };
  window.clearTimeout = (id) => {
    clearReal(id);
    pauses.delete(id);
    if (deferred.delete(id)) wake();
  };

  // The workers of studies run in the background while the page takes input.
  const background = new WeakSet();
  const { postMessage, terminate } = Worker.prototype;
  window.Worker = new Proxy(Worker, {
    construct(RealWorker, args) {
      const worker = new RealWorker(...args);
      if (!String(args[0]).startsWith("worker.")) background.add(worker);
      return worker;
    },
  });
  function setPending(peer, count) {
    requests.set(peer, Math.max(0, count));
    wake();
  }
  Worker.prototype.postMessage = function (...args) {
    if (background.has(this)) return postMessage.apply(this, args);
    if (!requests.has(this)) {
      this.addEventListener("error", () => setPending(this, 0));
      this.addEventListener("message", ({ data }) => {
        if (data[0] !== PROGRESS) setPending(this, requests.get(this) - 1);
      });
    }
    setPending(this, (requests.get(this) ?? 0) + 1);
    return postMessage.apply(this, args);
  };
  Worker.prototype.terminate = function () {
    background.add(this);
    setPending(this, 0);
    return terminate.call(this);
  };

  // A reply of the class server can add or remove a banner, which moves the target of a click.
  const { send, close } = WebSocket.prototype;
  WebSocket.prototype.send = function (...args) {
    if (!this.url.endsWith(CLASS_PATH) || this.readyState !== WebSocket.OPEN) {
      return send.apply(this, args);
    }
    if (!requests.has(this)) {
      this.addEventListener("close", () => setPending(this, 0));
      this.addEventListener("message", ({ data }) => {
        if (!CLASS_PUSH.test(data)) setPending(this, requests.get(this) - 1);
      });
    }
    setPending(this, (requests.get(this) ?? 0) + 1);
    return send.apply(this, args);
  };
  WebSocket.prototype.close = function (...args) {
    setPending(this, 0);
    return close.apply(this, args);
  };

  const channel = new MessageChannel();
  const tasks = [];
  channel.port1.onmessage = () => tasks.shift()();
  const nextTask = () =>
    new Promise((resolve) => {
      tasks.push(resolve);
      channel.port2.postMessage(null);
    });
  const isBusy = () => deferred.size > 0 || [...requests.values()].some((count) => count > 0);

  return {
    /** Stops the clock: from now on, a pause ends only on `tick()`. */
    hold() {
      isHeld = true;
      for (const id of pauses.keys()) clearReal(id);
    },
    /** Resolves when the page waits for nothing but the end of a pause, or the learner. */
    async settle() {
      do {
        while (isBusy()) await new Promise((resolve) => waiters.push(resolve));
        await nextTask();
      } while (isBusy());
    },
    /** Like `settle`, but also waits for resize and scroll handlers, which run with a frame. */
    async settleLayout() {
      let hasChanged;
      const observer = new MutationObserver(() => (hasChanged = true));
      const all = { subtree: true, childList: true, attributes: true, characterData: true };
      await this.settle();
      observer.observe(document, all);
      do {
        hasChanged = false;
        await new Promise(requestAnimationFrame).then(nextTask).then(this.settle);
      } while (hasChanged);
      observer.disconnect();
    },
    /** Ends the pauses of this length. Returns whether there has been one in this document. */
    endPausesOf(ms) {
      for (const run of [...pauses.values()]) if (run.ms === ms) run();
      return lengths.has(ms);
    },
    /** Ends the current pauses, and settles. */
    tick() {
      for (const [id, run] of [...pauses]) if (pauses.has(id)) run();
      return this.settle();
    },
  };
})();
