// The manifest of this page's build, which has the URL and the size of each file
// (`core/tools/manifest`).
// While `make run` builds the site, it serves `web/xtask/src/building.js` in place of this script.

/**
 * @typedef {"always" | "never" | {language: string} | {lesson: string}} Offline
 * @typedef {{url: string, hash: string, bytes: number, offline: Offline}} Entry
 */

/** @type {Promise<Record<string, Entry>> | undefined} */
let manifest;

async function fetchManifest() {
  const name = `manifest.${document.documentElement.dataset.build}.json`;
  try {
    const response = await fetch(new URL(name, import.meta.url));
    if (!response.ok) throw new Error("the server has another version now");
    return await response.json();
  } catch (error) {
    // The next call tries again.
    manifest = undefined;
    throw error;
  }
}

/** The entries of all files by name. */
export const allEntries = () => (manifest ??= fetchManifest());

/**
 * @param {string} name
 * @returns {Promise<Entry>}
 */
export const entryOf = async (name) => (await allEntries())[name];
