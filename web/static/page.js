// The page's side of the one wasm file. The compiled module is handed to the worker as it is, so
// that nothing is downloaded or compiled twice. If anything fails here, boot.js says so.
import init, { isOfBuild, start_page } from "./hashslot.js?BUILD_OF_THE_SITE";
import { showIntro } from "./intro.js?BUILD_OF_THE_SITE";

const { build, kept } = document.documentElement.dataset;
const PATIENCE_MS = 5000;

// The lesson that was open last in this browser, or null.
function lastLesson() {
  try {
    return localStorage.getItem("hashslot last");
  } catch {
    return null;
  }
}

// What the server has to offer: a server that runs a cluster answers with other words than the
// file that lies here, and a site with lessons of its own names the first. Without an answer there
// is only the page.
async function offer() {
  if (kept !== undefined) return "kept";
  try {
    const answer = await fetch("worlds.json", { signal: AbortSignal.timeout(PATIENCE_MS) });
    const { served, written, first } = await answer.json();
    if (first && !location.hash && !lastLesson()) history.replaceState(null, "", `#${first}`);
    return served ? "cluster" : written ? "lesson" : "page";
  } catch {
    return "page";
  }
}

const offered = offer();
// The lab starts without an intro, too.
showIntro(offered, lastLesson()).catch(() => {});
await init({ module_or_path: fetch("hashslot_bg.wasm?BUILD_OF_THE_SITE") });
if (build !== "BUILD_OF_THE_SITE" || !isOfBuild(build)) throw new Error("files of two builds");
start_page(await offered);

// For when there is no network. Where the browser allows no such helper, all else works without:
// on http pages of other machines there is none, and in some frames even the question is an error.
try {
  navigator.serviceWorker?.register("sw.js").catch(() => {});
} catch (error) {
  console.info("Nothing is kept for when there is no network.", error.message);
}
