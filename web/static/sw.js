// The service worker for offline use. It serves the files that offline.js has stored, and stores
// nothing itself, so it is the same in every build. A URL with a hash or a checksum cannot be
// stale, and is served cache-first. All others are network-first, so an update shows at once.

// The cache name of the first version of this service worker, which cached every response.
const FIRST = "hashslot";
// Earlier versions used these names for all sites, and delete every cache that begins like them.
const LEGACY = /^hashslot( [0-9a-f]{16})?$/;
const LAB = "index.html";
// The lab, and the course page in any language.
const PAGE = /^(index|lessons(\.[\w-]+)?)\.html$/;
// Any other file of the manifest. The static pages and a server's own routes are never stored.
const FILE = /^(course\/)?[^/]+\.(css|js|json|md|po|svg|txt|wasm)$/;
const HASH = /\.[0-9a-f]{16}\.\w+$/;
const REVALIDATE = { cache: "no-cache" };
const PATIENCE_MS = 5000;
// The ids of the pages that came from the cache. Their files do not wait for the server again.
const offlineClients = new Set();
let wasStale = false;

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

// If the network is lost meanwhile, the installation fails, and the next visit repeats it.
async function install() {
  const page = await caches.match("./", { cacheName: FIRST });
  if (page) wasStale = (await page.text()) !== (await (await fetch(LAB, REVALIDATE)).text());

  const legacy = (await caches.keys()).filter((name) => LEGACY.test(name));
  await Promise.all(legacy.map(leave));
}

addEventListener("install", (event) => {
  event.waitUntil(install());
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

// The response, or undefined if the server is unreachable, fails, or does not answer in time.
async function tryFetch(request) {
  const late = new Promise((found) => setTimeout(found, PATIENCE_MS));
  const fresh = await Promise.race([fetch(request).catch(() => undefined), late]);
  return fresh?.status < 500 ? fresh : undefined;
}

// Network first and past the HTTP cache, for a file that is cached as `name`.
async function openFile({ request, clientId }, name) {
  const revalidated = new Request(request, REVALIDATE);
  const kept = await keptOf(name);
  if (!kept) return fetch(revalidated);
  return offlineClients.has(clientId) ? kept : ((await tryFetch(revalidated)) ?? kept);
}

// Network first, for a page that is cached as `name`.
async function openPage({ request, resultingClientId }, name) {
  const kept = await keptOf(name);
  if (!kept) return fetch(request);
  const fresh = await tryFetch(request);
  if (fresh) return fresh;
  if (resultingClientId) offlineClients.add(resultingClientId);
  // Mark the page as served from the cache.
  const text = (await kept.text()).replace("<html", "<html data-kept");
  return new Response(text, { headers: { "Content-Type": "text/html; charset=utf-8" } });
}

addEventListener("fetch", (event) => {
  const { request } = event;
  const { href, search } = new URL(request.url);
  if (request.method !== "GET" || !href.startsWith(self.registration.scope)) return;
  const name = href.slice(self.registration.scope.length).replace(/[?#].*/, "");

  if (request.mode === "navigate") {
    // Some hosts redirect `x.html` to `x`.
    const page = [name || LAB, `${name}.html`].find((file) => PAGE.test(file));
    if (page) event.respondWith(openPage(event, page === LAB ? "./" : page));
  } else if (FILE.test(name) && (search || HASH.test(name))) {
    event.respondWith(keptOf(request).then((kept) => kept ?? fetch(request)));
  } else if (FILE.test(name)) {
    event.respondWith(openFile(event, name));
  }
});
