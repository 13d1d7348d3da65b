// Stores the site for offline use; sw.js serves it. A file is fetched only if the cache lacks that
// version of it. The pages are stored last, so the cache always opens one complete build.
import { READER_LANGUAGES } from "./language.js";
import { allEntries } from "./manifest.js";
import { hasOpened } from "./storage.js";

/** @typedef {import("./manifest.js").Entry} Entry */

// The reader's own requests come first.
const DELAY_MS = 10_000;
const ROOT = new URL(".", import.meta.url);
// All sites of an origin share their caches, so a name begins with the site's path.
const SITE = `${ROOT.pathname} hashslot `;
const CACHE = `${SITE}files`;
// The header with the version of a cached file.
const VERSION = "Hashslot-Version";
// The cache entry that lists the hashed URLs of the stored build, and of the one before it.
const RECORD = new URL("kept.json", ROOT);
const { build } = document.documentElement.dataset;

/** @type {number | undefined} */
let timer;

const isPage = ({ url }) => url.endsWith(".html");
// sw.js answers both URLs of the lab with the entry of the root.
const keyOf = ({ url }) => new URL(url === "index.html" ? "." : url, ROOT).href;
// A page states the build, so it changes with every other file.
const versionOf = (entry) => (isPage(entry) ? build : entry.hash);

/** @param {Entry} entry */
function isWanted({ offline }) {
  if (offline.language) return READER_LANGUAGES.includes(offline.language);
  if (offline.lesson) return hasOpened(offline.lesson);
  return offline === "always";
}

/**
 * Whether the cache needs this file. One that it has in an older version is kept up to date.
 * @param {Cache} cache
 * @param {Entry} entry
 */
async function isMissing(cache, entry) {
  const cached = await cache.match(keyOf(entry));
  return cached ? cached.headers.get(VERSION) !== versionOf(entry) : isWanted(entry);
}

/**
 * Fetches a file as a response for the cache; undefined if a teacher's site lacks a plain one.
 * @param {Entry & {isHashed: boolean}} entry
 * @returns {Promise<Response | undefined>}
 */
async function download(entry) {
  const cache = entry.isHashed ? "default" : "no-cache";
  const response = await fetch(new URL(entry.url, ROOT), { cache, priority: "low" });
  if (response.status === 404 && !entry.isHashed) return undefined;
  if (!response.ok) throw new Error(`${entry.url}: status ${response.status}`);
  if (response.headers.has(VERSION)) throw new Error("the server is down, and sw.js has answered");

  const body = await response.blob();
  if (isPage(entry) && !(await body.text()).includes(`data-build="${build}"`)) {
    throw new Error("the server has another version now");
  }
  const type = response.headers.get("Content-Type") ?? "";
  return new Response(body, { headers: { "Content-Type": type, [VERSION]: versionOf(entry) } });
}

/**
 * Deletes the files of older builds. Those of the last one stay, for a tab that still runs it.
 * @param {Cache} cache
 * @param {(Entry & {isHashed: boolean})[]} entries
 */
async function prune(cache, entries) {
  const last = (await (await cache.match(RECORD))?.json()) ?? { urls: [] };
  const urls = entries.filter(({ isHashed }) => isHashed).map(keyOf);
  const former = last.build === build ? last.former : last.urls;

  const kept = new Set([RECORD.href, ...entries.map(keyOf), ...former]);
  const stale = (await cache.keys()).filter(({ url }) => !kept.has(url));
  await Promise.all(stale.map((request) => cache.delete(request)));
  await deleteCaches((name) => name !== CACHE);
  await cache.put(RECORD, new Response(JSON.stringify({ build, urls, former })));
}

/** @param {(name: string) => boolean} isUnwanted */
async function deleteCaches(isUnwanted) {
  const names = (await caches.keys()).filter((name) => name.startsWith(SITE) && isUnwanted(name));
  await Promise.all(names.map((name) => caches.delete(name)));
}

async function store() {
  const cache = await caches.open(CACHE);
  const manifest = { url: `manifest.${build}.json`, hash: build, offline: "always" };
  const entries = [["", manifest], ...Object.entries(await allEntries())]
    .map(([name, entry]) => ({ ...entry, isHashed: entry.url !== name }))
    .filter(({ offline }) => offline !== "never");

  // A hashed file cannot disturb the stored build. The others replace its files all at once.
  const plain = [];
  for (const entry of entries) {
    const response = (await isMissing(cache, entry)) && (await download(entry));
    if (response && entry.isHashed) await cache.put(keyOf(entry), response);
    else if (response) plain.push([keyOf(entry), response]);
  }
  await Promise.all(plain.map(([key, response]) => cache.put(key, response)));

  await prune(cache, entries);
}

async function storeWithinQuota() {
  try {
    await store();
  } catch (error) {
    if (error.name !== "QuotaExceededError") throw error;
    // An older build may be using up the quota.
    await deleteCaches(() => true);
    await store();
  }
}

/** @param {Error} error */
function report(error) {
  console.info("Nothing is kept for when there is no network.", error.message);
}

function storeLater() {
  // The lock keeps two tabs from storing at once.
  const storeAlone = () => navigator.locks.request(CACHE, storeWithinQuota).catch(report);
  clearTimeout(timer);
  timer = setTimeout(storeAlone, DELAY_MS);
}

/**
 * Call this when the page has loaded all that it needs. The app works without a service worker:
 * there is none on a remote page over plain HTTP, and in some frames even the property throws.
 */
export async function keepForOffline() {
  try {
    if (!navigator.serviceWorker) return;
    // In `make run`, this waits until the site is complete.
    await allEntries();
    await navigator.serviceWorker.register(new URL("sw.js", ROOT));
  } catch (error) {
    return report(error);
  }

  if ("kept" in document.documentElement.dataset) return;
  storeLater();
  // Another route may open an old text of a lesson.
  addEventListener("hashchange", storeLater);
}
