// The worker that runs the simulation. Its first message is the compiled wasm module. Every later
// message is a request, and is sent only after the worker has reported that it is ready.
import { instantiate } from "./instantiate.js";

// The page receives error events, but no rejected promises.
addEventListener("unhandledrejection", (event) => {
  throw event.reason;
});

addEventListener("message", async ({ data }) => (await instantiate(data)).start_worker(), {
  once: true,
});
