// The SCORM 1.2 runtime of a package: shows the lab in a frame, and reports finished lessons.
//
// The platform's record is the one that follows a student between computers. `cmi.suspend_data`
// holds the ids of the finished lessons (see scorm.rs). Each report merges them with what this
// browser stored for the same student, and never lowers the score or the status.
import { LEGACY, ownLessons, prefixOf, stateOf, write } from "./storage.js";

const POLL_MS = 1000;
// `cmi.suspend_data` is this version tag, followed by ids without separators.
const FORMAT = "1:";
const ID = /[0-9a-f]{8}/g;
const SUSPEND_DATA_MAX = 4096;
// For each lesson: its storage `key`, its `ids`, and the `titles` that only it has.
const lessons = JSON.parse(document.querySelector("meta[name=lessons]").content);

// Searches a window and its ancestors. A cross-origin ancestor throws, and ends the search.
function findApi(start) {
  try {
    for (let at = start; at; at = at.parent === at ? null : at.parent) {
      if (at.API) return at.API;
    }
  } catch (error) {
    console.info("The page above is of another site.", error.message);
  }
  return undefined;
}

const api = findApi(window) ?? findApi(window.opener);
const get = (name) => String(api.LMSGetValue(name) ?? "");
const succeeded = (result) => String(result) !== "false";

// The stored states of a lesson, of its variants and of its earlier texts.
function statesOf({ key, titles }, prefix) {
  const others = ownLessons(prefix).filter(({ title }) => titles.includes(title));
  return [key, ...others.map((other) => other.key)].map((it) => stateOf(it, prefix));
}

const finishedIds = new Set();
const isFinished = (lesson) => lesson.ids.some((id) => finishedIds.has(id));

function mergePlatform() {
  const data = get("cmi.suspend_data");
  if (data.startsWith(FORMAT)) data.match(ID)?.forEach((id) => finishedIds.add(id));
}

// If space is short, the ids of removed lessons are dropped first, then each lesson's second id.
function suspendData(finished) {
  const first = finished.map(({ ids }) => ids[0]);
  let data = FORMAT;
  for (const id of new Set([...first, ...finished.flatMap(({ ids }) => ids), ...finishedIds])) {
    if (data.length + id.length <= SUSPEND_DATA_MAX) data += id;
  }
  return data;
}

// Returns whether the platform accepted everything.
function commit(finished) {
  const values = { "cmi.suspend_data": suspendData(finished), "cmi.core.exit": "suspend" };
  const score = Math.round((100 * finished.length) / lessons.length);
  const before = get("cmi.core.score.raw");
  if (before === "" || score > Number(before)) {
    values["cmi.core.score.min"] = "0";
    values["cmi.core.score.max"] = "100";
    values["cmi.core.score.raw"] = String(score);
  }
  if (!["completed", "passed"].includes(get("cmi.core.lesson_status"))) {
    const isComplete = finished.length === lessons.length;
    values["cmi.core.lesson_status"] = isComplete ? "completed" : "incomplete";
  }
  const results = Object.entries(values).map(([name, value]) => api.LMSSetValue(name, value));
  return [...results, api.LMSCommit("")].every(succeeded);
}

let reportedCount;

// A report that fails is repeated at the next poll.
function report(prefix) {
  const doneHere = lessons.filter((lesson) => statesOf(lesson, prefix).includes("done"));
  doneHere.forEach(({ ids }) => finishedIds.add(ids[0]));
  if (lessons.filter(isFinished).length === reportedCount) return;
  mergePlatform();
  const finished = lessons.filter(isFinished);
  // The course page and the lab's menu show these as done.
  write("finished", finished.map(({ key }) => key).join(" "), prefix);
  if (commit(finished)) reportedCount = finished.length;
}

const frame = document.createElement("iframe");
if (api) {
  api.LMSInitialize("");
  // Without an id, each launch is a new student to this browser.
  const student = get("cmi.core.student_id") || `unknown ${Math.random()}`;
  const prefix = prefixOf(student);
  frame.dataset.hashslotStudent = student;
  const hasLegacy = lessons.some((lesson) => statesOf(lesson, LEGACY).some(Boolean));
  document.querySelector("#earlier").hidden = !hasLegacy;
  report(prefix);
  const timer = setInterval(() => report(prefix), POLL_MS);
  addEventListener("pagehide", () => {
    clearInterval(timer);
    report(prefix);
    api.LMSFinish("");
  });
  // The back/forward cache would restore a finished session, perhaps of another student.
  addEventListener("pageshow", (event) => event.persisted && location.reload());
} else {
  console.info("No learning platform is there: progress stays in this browser.");
}
// The frame is added last, so that the lab never starts before the student is known.
document.body.append(Object.assign(frame, { src: "index.html", title: document.title }));
