// Brings the sheet Study and its style. As a worker, this same file does the jobs of the sheet.
import * as first from "./hashslot.js?BUILD_OF_THE_SITE";

// The page of `make run` has everything in its first program.
async function bringCode() {
  const name = first.open_study ? "hashslot" : "whole";
  const code = await import(`./${name}.js?BUILD_OF_THE_SITE`);
  await code.default({ module_or_path: `${name}_bg.wasm?BUILD_OF_THE_SITE` });
  if (!code.isOfBuild("BUILD_OF_THE_SITE")) throw new Error("the server has another version now");
  return code;
}

function bringStyle() {
  return new Promise((onload, onerror) => {
    const link = { rel: "stylesheet", href: "study.css?BUILD_OF_THE_SITE", onload, onerror };
    document.head.append(Object.assign(document.createElement("link"), link));
  });
}

const isWorker = !globalThis.document;
const code = bringCode();
const style = isWorker ? null : bringStyle();

export async function open(...args) {
  const [{ open_study }] = await Promise.all([code, style]);
  open_study(...args);
}

if (isWorker) {
  // The page hears of errors only, and not of promises that fail.
  addEventListener("message", ({ data }) => {
    code.then(({ do_job }) => postMessage(do_job(data))).catch(reportError);
  });
}
