// The page's side of the one wasm file. The compiled module is handed to the worker as it is, so
// that nothing is downloaded or compiled twice. If anything fails here, boot.js says so.
import init, { isOfBuild, start_page } from "./hashslot.js?BUILD_OF_THE_SITE";
import { showIntro } from "./intro.js?BUILD_OF_THE_SITE";
import { PREFIX, STUDENT, migrate, read } from "./storage.js?BUILD_OF_THE_SITE";

const { build, kept } = document.documentElement.dataset;
const PATIENCE_MS = 5000;

// For web/src/memory.rs.
document.documentElement.dataset.storage = PREFIX;
if (STUDENT) document.documentElement.dataset.student = STUDENT;

// The lesson that was open last on this site, or null.
const lastLesson = () => read("last");

// The server's `worlds.json`: `served` if it runs a cluster, `written` if it serves an author's
// files, `course` and `first` if it has lessons of its own. Empty if there is no answer.
async function fetchWorlds() {
  if (kept !== undefined) return {};
  try {
    const answer = await fetch("worlds.json", { signal: AbortSignal.timeout(PATIENCE_MS) });
    return { ...(await answer.json()) };
  } catch {
    return {};
  }
}

// Whether this visit belongs on the course page: the bare root address of a course, in its own tab.
async function wantsCoursePage(worlds) {
  if (location.hash || window !== top || location.search.includes("present")) return false;
  // Only a served cluster or an author's lesson stays at the root address to be reloaded. If its
  // server is gone, the lab says so.
  if (kept !== undefined) return performance.getEntriesByType("navigation")[0]?.type !== "reload";
  const { served, written, course } = await worlds;
  return !served && (!written || course !== undefined);
}

// The argument of `start_page`. Also points the address at a site's first lesson, for a newcomer.
async function offer(worlds) {
  if (kept !== undefined) return "kept";
  const { served, written, first, course } = await worlds;
  migrate(({ key, title }) => course?.some((it) => it.key === key || it.title === title) ?? true);
  const namesNoLesson = ["", "#page"].includes(location.hash);
  if (first && namesNoLesson && !lastLesson()) history.replaceState(null, "", `#${first}`);
  return served ? "cluster" : written ? "lesson" : "page";
}

const worlds = fetchWorlds();
if (await wantsCoursePage(worlds)) {
  // The lab must not start: boot.js would take its aborted download for a failure and reload.
  location.replace("lessons.html");
} else {
  const offered = offer(worlds);
  // The lab starts without an intro, too.
  showIntro(offered, lastLesson).catch(() => {});
  await init({ module_or_path: fetch("hashslot_bg.wasm?BUILD_OF_THE_SITE") });
  if (build !== "BUILD_OF_THE_SITE" || !isOfBuild(build)) throw new Error("files of two builds");
  start_page(await offered);
}

// For when there is no network. Where the browser allows no such helper, all else works without:
// on http pages of other machines there is none, and in some frames even the question is an error.
try {
  navigator.serviceWorker?.register("sw.js").catch(() => {});
} catch (error) {
  console.info("Nothing is kept for when there is no network.", error.message);
}
