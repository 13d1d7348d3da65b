// The worker that runs the simulation. Its first message is the compiled wasm module. Every later
// message is a request, and is sent only after the worker has reported that it is ready.
import init, { isOfBuild, start_worker } from "./hashslot.js?BUILD_OF_THE_SITE";

// The page receives error events, but no rejected promises.
addEventListener("unhandledrejection", (event) => {
  throw event.reason;
});

addEventListener(
  "message",
  async (event) => {
    await init({ module_or_path: event.data });
    if (!isOfBuild("BUILD_OF_THE_SITE")) throw new Error("the server has another version now");
    start_worker();
  },
  { once: true },
);
