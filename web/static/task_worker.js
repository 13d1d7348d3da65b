// A worker of Experiments, Diagnose or the editor. One message is the compiled module of the tools.
// The others are tasks, as bytes, and wait for the module if they come first.
import { instantiate } from "./instantiate.js";

let start;
const started = new Promise((resolve) => (start = resolve)).then(instantiate);

addEventListener("message", ({ data }) => {
  if (!(data instanceof Uint8Array)) return start(data);
  // The page receives error events, but no rejected promises.
  started.then((tools) => postMessage(tools.run_task(data))).catch(reportError);
});
