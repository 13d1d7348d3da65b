// Downloads and compiles the wasm modules, each at most once, and reports the progress.
import { entryOf } from "./manifest.js";

/**
 * A compiled module, with all that a thread needs to start it. It can be posted to a worker.
 * @typedef {{bindings: string, module: WebAssembly.Module, catalogue: string}} Loaded
 * @typedef {(share: number) => void} OnProgress
 */

/** @type {Map<string, Promise<Loaded>>} */
const modules = new Map();

/**
 * The absolute URL of a file of this build.
 * @param {string} name
 * @returns {Promise<string>}
 */
export const urlOf = async (name) => new URL((await entryOf(name)).url, import.meta.url).href;

/** @param {string} name */
async function fetchFile(name) {
  const response = await fetch(await urlOf(name));
  if (!response.ok) throw new Error(`${name} is missing: status ${response.status}`);
  return response;
}

/**
 * Counts the bytes of a response. `Content-Length` would be that of the compressed body.
 * @param {Response} response
 * @param {number} total
 * @param {OnProgress} onProgress
 */
async function count(response, total, onProgress) {
  const reader = response.body.getReader();
  let received = 0;
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    received += chunk.value.length;
    onProgress(received / total);
  }
}

/**
 * @param {string} file
 * @param {OnProgress} onProgress
 * @returns {Promise<WebAssembly.Module>}
 */
async function compile(file, onProgress) {
  const response = await fetchFile(file);
  const counted = count(response.clone(), (await entryOf(file)).bytes, onProgress);

  // Streaming needs the right media type, which not every file server sends.
  const compiled =
    response.headers.get("Content-Type") === "application/wasm"
      ? WebAssembly.compileStreaming(response)
      : response.arrayBuffer().then((bytes) => WebAssembly.compile(bytes));
  const [module] = await Promise.all([compiled, counted]);
  return module;
}

/**
 * @param {string} name
 * @param {OnProgress} onProgress
 * @returns {Promise<Loaded>}
 */
async function download(name, onProgress) {
  const textOf = async (file) => (await fetchFile(file)).text();
  try {
    // The bindings are fetched now so that they are in the HTTP cache when they are imported.
    const [module, catalogue] = await Promise.all([
      compile(`${name}_bg.wasm`, onProgress),
      textOf("catalogue.txt"),
      textOf(`${name}.js`),
    ]);
    return { bindings: await urlOf(`${name}.js`), module, catalogue };
  } catch (error) {
    // The next call tries again.
    modules.delete(name);
    throw error;
  }
}

/**
 * Loads a module. Only the first caller hears of the progress.
 * @param {"hashslot" | "tools"} name
 * @param {OnProgress} onProgress
 * @returns {Promise<Loaded>}
 */
export function loadModule(name, onProgress) {
  if (!modules.has(name)) modules.set(name, download(name, onProgress));
  return modules.get(name);
}
