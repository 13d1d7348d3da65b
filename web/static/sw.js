// The service worker for offline use. It caches the files of one build, all or none, and no other
// responses. The HTML page is fetched network-first, so a new version shows at once; the page
// requests its files by build id, so their cached copies are never stale.
const BUILD = "BUILD_OF_THE_SITE";
// All sites of an origin share their caches, so a name begins with the site's path.
const SITE = `${new URL(self.registration.scope).pathname} hashslot `;
const NAME = SITE + BUILD;
// The cache name of the first version of this service worker, which cached every response.
const FIRST = "hashslot";
// Earlier versions used these names for all sites, and delete every cache that begins like them.
const LEGACY = /^hashslot( [0-9a-f]{16})?$/;
const SCRIPTS = ["boot.js", "page.js", "intro.js", "worker.js", "study.js", "hashslot.js"];
const ASSETS = ["favicon.svg", "lab.css", "intros.json", "hashslot_bg.wasm"];
const PARTS = [...ASSETS, ...SCRIPTS, "language.js", "lessons.js", "search.js", "storage.js"];
const LIST = "lessons.html";
// These contain the build id.
const FILES = ["./", LIST, ...PARTS.map((part) => `${part}?${BUILD}`)];
// The pictures of the course page are recorded data, without a build id.
const PICTURES = "stages.json";
// A site with its own course lists this among its lessons. From other servers it is never cached.
const WORLDS = "worlds.json";
// The URLs of the built-in lessons end with a checksum, so a page of a newer build never gets the
// cached text of this one.
const LESSONS = "LESSONS_OF_THE_SITE".split(" ");
// The files of a translation are cached only for those who read it.
const TRANSLATED = "LANGUAGES_OF_THE_SITE".split(" ");
const isTranslated = (name) => !name.includes("/") && TRANSLATED.includes(name.split(".")[1]);
const PATIENCE_MS = 5000;
let wasStale = false;

async function keep() {
  const cache = await caches.open(NAME);
  const files = [...FILES, `${PICTURES}?${BUILD}`, ...LESSONS];
  await cache.addAll(files.map((file) => new Request(file, { cache: "no-cache" })));
  // The server may have changed to another build meanwhile.
  for (const file of FILES) {
    const text = await (await cache.match(file)).text();
    if (!text.includes(BUILD)) throw new Error(`${file} is of another build`);
  }
}

// Removes this site's entries from a legacy cache. An entry belongs to the site whose URL is its
// longest prefix.
async function leave(name) {
  const { scope } = self.registration;
  const cache = await caches.open(name);
  const requests = await cache.keys();
  const urls = requests.map(({ url }) => url);
  const nested = urls.filter((url) => url.endsWith("/") && url.startsWith(scope) && url !== scope);
  const isOurs = ({ url }) => url.startsWith(scope) && !nested.some((it) => url.startsWith(it));
  if (requests.every(isOurs)) await caches.delete(name);
  else await Promise.all(requests.filter(isOurs).map((request) => cache.delete(request)));
}

// Deletes what this site has cached, except in the wanted caches.
async function forget(isWanted) {
  for (const name of (await caches.keys()).filter((name) => !isWanted(name))) {
    if (name.startsWith(SITE)) await caches.delete(name);
    else if (LEGACY.test(name)) await leave(name);
  }
}

// If caching fails, both the app and this service worker still work.
async function install() {
  const page = await caches.match("./", { cacheName: FIRST });
  wasStale = page !== undefined && !(await page.text()).includes(BUILD);
  try {
    await keep().catch(async (error) => {
      if (error.name !== "QuotaExceededError") throw error;
      // An older build may be using up the quota.
      await forget(() => false);
      await keep();
    });
    await forget((name) => name === NAME);
  } catch {
    await forget((name) => name !== NAME && name !== FIRST);
  }
}

addEventListener("install", (event) => {
  event.waitUntil(install().catch(() => {}));
  self.skipWaiting();
});

// With full storage, the first version of this service worker served stale pages forever. Reload
// the pages that it just served; the changed query forces a real load instead of a fragment jump.
async function takeOver() {
  await self.clients.claim();
  for (const client of wasStale ? await self.clients.matchAll({ type: "window" }) : []) {
    const url = new URL(client.url);
    url.search += "&";
    // Not awaited: the new page waits for this worker's activation, which would deadlock.
    client.navigate(url).catch(() => {});
  }
}

addEventListener("activate", (event) => event.waitUntil(takeOver()));

const keptOf = (request) => caches.match(request).catch(() => undefined);

// A translated page posts the names of its files.
addEventListener("message", (event) => {
  const add = async (name) => (await keptOf(name)) ?? (await caches.open(NAME)).add(name);
  event.waitUntil(Promise.allSettled(event.data.filter(isTranslated).map(add)));
});

// Network first, for a page that is cached as `name`.
async function openPage(request, name) {
  const kept = await keptOf(name);
  if (!kept) return fetch(request);
  const late = new Promise((found) => setTimeout(found, PATIENCE_MS));
  const fresh = await Promise.race([fetch(request).catch(() => undefined), late]);
  if (fresh && fresh.status < 500) return fresh;
  // Mark the page as served from the cache.
  const text = (await kept.text()).replace("<html", "<html data-kept");
  return new Response(text, { headers: { "Content-Type": "text/html; charset=utf-8" } });
}

addEventListener("fetch", (event) => {
  const { request } = event;
  const { href, search } = new URL(request.url);
  const path = href.slice(self.registration.scope.length);
  const name = path.replace(/[?#].*/, "");
  if (request.method !== "GET" || !href.startsWith(self.registration.scope)) return;
  if (request.mode === "navigate" && (name === "" || name === "index.html")) {
    event.respondWith(openPage(request, "./"));
  } else if (request.mode === "navigate" && (name === LIST || isTranslated(name))) {
    event.respondWith(openPage(request, name));
  } else if ((PARTS.includes(name) || name === PICTURES) && search) {
    event.respondWith(keptOf(request).then((kept) => kept ?? fetch(request)));
  } else if ((name === WORLDS && LESSONS.includes(name)) || isTranslated(name)) {
    event.respondWith(fetch(request).catch(async () => (await keptOf(name)) ?? Response.error()));
  } else if (LESSONS.includes(path)) {
    event.respondWith(keptOf(path).then((kept) => kept ?? fetch(request)));
  }
});
