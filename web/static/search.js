// The search dialog of every page. An element with `data-search` opens it; only then are the
// engine (`core/tools/search`) and the documents fetched. A query never leaves the browser.
import { IS_TRANSLATED, LANGUAGE, pathOf, t, tn } from "./language.js";
import { allEntries } from "./manifest.js";
import { urlOf } from "./modules.js";

const ROOT = new URL(".", import.meta.url);
const HITS_MAX = 8;
const KINDS = {
  answer: t("Answer"),
  claim: t("False claim"),
  error: t("Error"),
  lesson: t("Lesson"),
  play: t("Play"),
  term: t("Glossary"),
};

/**
 * @typedef {{ text: string, is_match: boolean }} Span
 * @typedef {{ url: string, kind: string, title: string, heading: string, excerpt: Span[] }} Hit
 * @typedef {{ find(query: string, limit: number): string }} Engine
 */

/**
 * Creates an element. Strings among the children become text nodes, never markup.
 * @param {string} tag
 * @param {object} properties
 * @param {...(Node | string)} children
 */
function element(tag, properties, ...children) {
  const created = Object.assign(document.createElement(tag), properties);
  created.append(...children);
  return created;
}

const field = element("input", {
  type: "search",
  ariaLabel: t("Search"),
  placeholder: t("A question, a word, an error"),
  autocomplete: "off",
  spellcheck: false,
});
const closeButton = element("button", { type: "button" }, t("Close"));
const statusLine = element("p", { role: "status" });
const list = element("ol", {});
const dialog = element(
  "dialog",
  { className: "search-dialog", ariaLabel: t("Search") },
  element("div", { className: "search-field" }, field, closeButton),
  statusLine,
  list,
);

/** @type {Promise<Engine> | undefined} */
let engine;

/** @returns {Promise<Engine>} */
async function loadEngine() {
  statusLine.textContent = t("Loading the search ...");
  // In `make run`, this waits until the documents are built.
  await allEntries();
  const [bindings, wasm, documents] = await Promise.all([
    import(await urlOf("search_engine.js")),
    fetch(await urlOf("search_engine_bg.wasm")),
    fetch(new URL(pathOf("read/search.json"), ROOT), { cache: "no-cache" }),
  ]);
  await bindings.default({ module_or_path: wasm });
  return new bindings.Search(await documents.text());
}

/** @param {Hit} hit */
function item({ url, kind, title, heading, excerpt }) {
  const spans = excerpt.map(({ text, is_match }) => (is_match ? element("mark", {}, text) : text));
  const link = element(
    "a",
    { href: new URL(url, ROOT) },
    element("b", {}, heading ? `${title} \u203a ${heading}` : title),
    element("small", {}, KINDS[kind]),
    element("span", {}, ...spans),
  );
  const isEnglish = url.startsWith("read/lessons/") && !url.includes(`.${LANGUAGE}.`);
  if (IS_TRANSLATED && isEnglish) link.hreflang = "en";
  return element("li", {}, link);
}

/** @param {number} count */
function summary(count) {
  if (!field.value.trim()) return t("Ask in your own words, or paste an error.");
  if (count === 0) return t("Nothing was found. Try other words.");
  return tn("{count} result", "{count} results", count);
}

async function showHits() {
  try {
    const loaded = await (engine ??= loadEngine());
    const hits = JSON.parse(loaded.find(field.value, HITS_MAX));
    list.replaceChildren(...hits.map(item));
    statusLine.textContent = summary(hits.length);
  } catch {
    engine = undefined;
    statusLine.textContent = t(
      "The search could not be loaded. You may be offline, or the site is still being built.",
    );
  }
}

/** @param {KeyboardEvent} event */
function onKey(event) {
  // The lab has shortcuts for single keys.
  event.stopPropagation();
  // Safari marks the key that ends the composition of an input method only with this code.
  if (event.isComposing || event.keyCode === 229) return;
  const stops = [field, ...list.querySelectorAll("a")];
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step) {
    event.preventDefault();
    stops[stops.indexOf(event.target) + step]?.focus();
  } else if (event.key === "Escape") {
    dialog.close();
  } else if (event.key === "Enter" && event.target === field) {
    event.preventDefault();
    showHits().then(() => list.querySelector("a")?.click());
  }
}

field.addEventListener("input", showHits);
dialog.addEventListener("keydown", onKey);
// The target of a click on the backdrop is the dialog itself.
dialog.addEventListener("click", ({ target }) => {
  if (target === dialog || target.closest("a, button")) dialog.close();
});
document.addEventListener("click", ({ target }) => {
  if (!target.closest?.("[data-search]")) return;
  document.body.append(dialog);
  dialog.showModal();
  field.select();
  showHits();
});
