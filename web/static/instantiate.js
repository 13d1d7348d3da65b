// Starts a compiled wasm module in this thread, which is the page's or a worker's.

/**
 * Returns the module's exports.
 * @param {import("./modules.js").Loaded} loaded
 */
export async function instantiate({ bindings, module, catalogue }) {
  const exports = await import(bindings);
  await exports.default({ module_or_path: module });
  exports.install_catalogue(catalogue);
  return exports;
}
