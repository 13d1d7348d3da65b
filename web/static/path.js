// The path of the built-in course page: its one button, the finished questions, and the stars.
import { t } from "./language.js";
import { read } from "./storage.js";

/** @typedef {{title: string, href: string}} Place */

const STARS = 3;
const questions = [...document.querySelectorAll(".path > li")];
const units = [...document.querySelectorAll(".path [data-key], #workshop")];

/** @param {HTMLElement} unit */
const isOpen = (unit) => unit.dataset.state !== "done";

/** @param {HTMLElement} unit */
const linkOf = (unit) => unit.querySelector("a");

/**
 * The first open unit from the one that was open last, or else from the start.
 * @returns {HTMLElement | undefined}
 */
function nextUnit() {
  const last = units.findIndex((unit) => unit.dataset.key === read("last"));
  const isAfterCourse = (unit) => unit.id === "workshop" && unit !== units[last];
  const later = units.slice(Math.max(last, 0)).filter((unit) => !isAfterCourse(unit));
  return later.find(isOpen) ?? units.find(isOpen);
}

// Shows the user's stars, or those of a shared link. These are never stored.
function showStars() {
  document.querySelectorAll(".star-row, #shared-stars").forEach((old) => old.remove());
  const shared = location.hash.match(/^#stars=([0-3]+)$/)?.[1];
  document.querySelector(".view-path").classList.toggle("is-shared", Boolean(shared));

  // A link has one digit for each unit with a challenge. An older link has only the levels.
  const starred = units.filter(({ dataset }) => Number(dataset.digit) < (shared?.length ?? 0));
  const starsOf = ({ dataset }) => {
    const digit = shared ? shared[dataset.digit] : read(`stars ${dataset.key}`);
    return Number(digit?.match(/^[0-3]$/) ?? 0);
  };
  for (const unit of shared ? starred : units.filter(starsOf)) {
    const stars = starsOf(unit);
    const row = Object.assign(document.createElement("span"), { className: "star-row" });
    row.setAttribute("role", "img");
    row.setAttribute("aria-label", t("{stars} of {total} stars", { stars, total: STARS }));
    row.textContent = "\u2605".repeat(stars).padEnd(STARS, "\u2606");
    linkOf(unit).append(row);
  }
  if (!shared) return;

  const note = Object.assign(document.createElement("p"), { id: "shared-stars" });
  note.textContent = t("Somebody shared this result: {stars} of {total} stars.", {
    stars: starred.reduce((sum, unit) => sum + starsOf(unit), 0),
    total: STARS * starred.length,
  });
  document.querySelector(".path").before(note);
}

/**
 * Says how far the student is, and what the button opens.
 * @param {HTMLElement | undefined} next
 * @param {Place | undefined} elsewhere
 */
function showSummary(next, elsewhere) {
  const done = questions.filter((question) => question.dataset.state === "done").length;
  const count = questions.length;
  const sentences = [
    done === count && t("You can now explain all nine answers below."),
    done > 0 && done < count && t("{done} of {count} questions done.", { done, count }),
    next && t("Next: {title}", { title: linkOf(next).title }),
  ];
  const summary = document.querySelector("#progress");
  summary.textContent = sentences.filter(Boolean).join(" ");

  if (!elsewhere) return;
  const back = Object.assign(document.createElement("a"), { id: "back", href: elsewhere.href });
  back.textContent = t("Back to where you were: {title}", { title: elsewhere.title });
  summary.append(" ", back);
}

/**
 * Shows the progress on the path, from the `data-state` of its units.
 * @param {Place | undefined} elsewhere The lesson that was open last, if it is not on the path.
 */
export function showPath(elsewhere) {
  const next = nextUnit();
  for (const question of questions) {
    const open = units.find((unit) => question.contains(unit) && isOpen(unit));
    question.dataset.state = open ? "" : "done";
    question.classList.toggle("path-next", question.contains(next ?? null));
    if (open) question.querySelector("h2 a").href = linkOf(open).href;
  }
  showStars();
  showSummary(next, elsewhere);

  const start = document.querySelector("#start");
  start.href = next ? linkOf(next).href : "#lessons";
  if (!units.some((unit) => unit.dataset.state)) return;
  start.textContent = next ? t("Continue \u2192") : t("Go further \u2192");
  for (const link of document.querySelectorAll(".to-path")) {
    link.textContent = t("Continue the course");
  }
}
