// Reports a failed startup or a later crash. This is a classic script, so it also runs in a
// sandboxed frame that cannot load modules. Its name has no hash, so that a page which a cache has
// kept from an older build still finds it, and reloads.
const TROUBLE =
  "The lab could not start: a part of it is missing. Its server may be gone, or may have changed " +
  "to another version just now. Reload the page; if that does not help, try a current version of " +
  "Firefox, Chrome or Safari.";
const SANDBOX =
  "The lab cannot start in this frame: the frame's sandbox keeps the page away from its own " +
  'files. Add allow-same-origin to the sandbox, or let the server send the header ' +
  '"Access-Control-Allow-Origin: *". Or open the lab in a tab of its own: ';

const RETRY_AFTER_MS = 30000;
let isLeaving = false;
let hasPageCrashed = false;

// Whether this tab has just reloaded for the same reason; prevents a reload loop.
function cameAgain() {
  const key = "hashslot came again";
  try {
    const last = sessionStorage.getItem(key);
    sessionStorage.setItem(key, Date.now());
    return Date.now() - last < RETRY_AFTER_MS;
  } catch {
    return performance.getEntriesByType("navigation")[0]?.type === "reload";
  }
}

// Called from the wasm module, when it has crashed on the main thread.
function reportCrash(error) {
  hasPageCrashed = true;
  reportWorkerCrash(error);
}

// After a reload, the history entry has the lab. A page that still works only needs a new worker.
function goOn() {
  if (hasPageCrashed) return location.reload();
  document.querySelector("#crash").remove();
  dispatchEvent(new Event("goon"));
}

// Called from the wasm module. The first report names the cause; later ones are its consequences.
function reportWorkerCrash(error) {
  if (document.querySelector("#crash")) return;
  const report = document.querySelector("#crashed").content.cloneNode(true);
  report.querySelector("pre").textContent = error;
  report.querySelector("button").addEventListener("click", goOn);

  // An open modal dialog would make the report inert.
  for (const dialog of document.querySelectorAll("dialog[open]")) {
    if (hasPageCrashed) dialog.remove();
    else dialog.close();
  }
  document.body.prepend(report);
  document.querySelector("#crash button").focus();
}

// Traps, such as a stack overflow or failed allocation, do not pass through the panic hook.
function reportTrap(error) {
  const isOurs = /hashslot(_bg)?\.[0-9a-f]{16}\./.test(error?.stack);
  if (isOurs || error instanceof WebAssembly.RuntimeError) reportCrash(String(error));
}

function onTrouble(event) {
  const boot = document.querySelector("#app .boot");
  if (!boot && document.querySelector("#app")) return reportTrap(event.error ?? event.reason);
  const isPart = event.target === window || event.target.matches("script, [rel=stylesheet]");
  if (!boot || !isPart || isLeaving) return;
  // The browser is to blame, and old_browser.js has said so.
  if (document.querySelector("#old-browser")) return boot.remove();

  const isSandboxed = origin === "null";
  // If the server was updated during the load, a reload fixes it.
  if (!isSandboxed && !cameAgain()) {
    isLeaving = true;
    return location.reload();
  }
  boot.role = "alert";
  boot.textContent = isSandboxed ? SANDBOX : TROUBLE;
  if (!isSandboxed) return;
  const link = document.createElement("a");
  Object.assign(link, { href: location.href, target: "_blank", textContent: location.href });
  boot.append(link);
}

addEventListener("error", onTrouble, true);
addEventListener("unhandledrejection", onTrouble);
