// Says what is wrong if the page cannot start. It is a script of the old kind, which runs where
// modules are not even loaded: in a frame that keeps the page away from its own files. As all files
// do, it names its build: BUILD_OF_THE_SITE.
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

// Whether this tab has come again just now, for the same reason.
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

function onTrouble(event) {
  const boot = document.querySelector(".boot");
  const isPart = event.target === window || event.target.matches("script, [rel=stylesheet]");
  // What goes wrong later is said by the page itself.
  if (!boot || !isPart || isLeaving) return;
  const isSandboxed = origin === "null";
  // Between two versions of the server it is enough to come again.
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
