// A manual clock for the page: playback advances only when a test calls `manualClock.tick()`.
window.manualClock ??= (() => {
  // Shorter timers are internal bookkeeping, and fire normally.
  const HELD_MIN_MS = 300;
  const { setTimeout: setReal, clearTimeout: clearReal } = window;
  const held = new Map();
  let lastId = 0;
  let running = 0;
  const short = new Set();
  window.setTimeout = (callback, ms = 0) => {
    if (ms >= HELD_MIN_MS) {
      held.set(--lastId, callback);
      return lastId;
    }
    const id = setReal(() => short.delete(id) && callback(), ms);
    short.add(id);
    return id;
  };
  window.clearTimeout = (id) => held.delete(id) || (short.delete(id), clearReal(id));

  // Tracks the pending requests to the simulation worker.
  const watched = new WeakSet();
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (message, ...rest) {
    if (ArrayBuffer.isView(message)) {
      running += 1;
      if (!watched.has(this)) {
        watched.add(this);
        this.addEventListener("message", () => (running = Math.max(0, running - 1)));
      }
    }
    return postMessage.call(this, message, ...rest);
  };

  const channel = new MessageChannel();
  const nextTask = () =>
    new Promise((resolve) => {
      channel.port1.onmessage = resolve;
      channel.port2.postMessage(null);
    });

  return {
    /** Resolves when the page waits for nothing but this clock or the learner. */
    async settle() {
      for (let calm = 0; calm < 3; ) {
        const isBusy = running > 0 || short.size > 0;
        await (isBusy ? new Promise((resolve) => setReal(resolve, 1)) : nextTask());
        calm = isBusy ? 0 : calm + 1;
      }
      document.getAnimations().forEach((animation) => animation.finish());
    },
    /** Fires the held timers, and settles. */
    tick() {
      const due = [...held.values()];
      held.clear();
      due.forEach((callback) => callback());
      return this.settle();
    },
  };
})();
