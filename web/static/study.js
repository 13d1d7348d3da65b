// A worker of Experiments, Diagnose or the editor. Its first message is the compiled wasm module;
// the others are tasks.
import init, { isOfBuild, run_job } from "./hashslot.js?BUILD_OF_THE_SITE";

let started;

async function start(module) {
  await init({ module_or_path: module });
  if (!isOfBuild("BUILD_OF_THE_SITE")) throw new Error("the server has another version now");
}

addEventListener("message", ({ data }) => {
  const done = started ? started.then(() => postMessage(run_job(data))) : (started = start(data));
  // The page receives error events, but no rejected promises.
  done.catch(reportError);
});
