// The keys of localStorage. All sites of an origin share it, and so do all students at one
// computer. Each key therefore has a prefix: the site's path and, on a learning platform, the
// student and the attempt. The wasm module writes the values.
const SITE = new URL(".", import.meta.url).pathname;
// Earlier versions used this one prefix for all sites and students.
export const LEGACY = "hashslot ";

export const prefixOf = (student) =>
  `hashslot ${SITE}${student ? `@${encodeURIComponent(student)}` : ""} `;

// Set by scorm.js on the frame, so it outlasts navigation within the frame.
export const STUDENT = window.frameElement?.dataset.hashslotStudent;
export const PREFIX = prefixOf(STUDENT);

// The value, or null; also null where the browser forbids storage.
export function read(name, prefix = PREFIX) {
  try {
    return localStorage.getItem(prefix + name);
  } catch {
    return null;
  }
}

// Returns false if the storage is full or forbidden.
export function write(name, value, prefix = PREFIX) {
  try {
    localStorage.setItem(prefix + name, value);
    return true;
  } catch {
    return false;
  }
}

// Applies the theme that was chosen in the lab, if any.
export function applyTheme() {
  const theme = read("theme");
  if (theme) document.documentElement.dataset.theme = theme;
  else delete document.documentElement.dataset.theme;
}

// "done", "begun" or undefined.
export const stateOf = (key, prefix = PREFIX) => read(`lesson ${key}`, prefix)?.split(" ", 1)[0];

/**
 * Whether any student of this browser has opened a lesson, here or under the legacy prefix.
 * @param {string} key
 * @returns {boolean}
 */
export function hasOpened(key) {
  const isOfLesson = (name) =>
    name.endsWith(` lesson ${key}`) || (name.endsWith(" last") && read(name, "") === key);
  return Object.keys(localStorage).some((name) => name.startsWith(LEGACY) && isOfLesson(name));
}

// Key and title of each started lesson that is not built in.
export function ownLessons(prefix = PREFIX) {
  const lines = (read("own", prefix) ?? "").matchAll(/^(\S+) (.*)$/gm);
  return [...lines].map(([, key, title]) => ({ key, title }));
}

// Copies a legacy value, because other sites may need it too. Moves it if there is no room.
function adopt(name) {
  const value = read(name, LEGACY);
  if (value === null || read(name) !== null || write(name, value)) return true;
  localStorage.removeItem(LEGACY + name);
  if (write(name, value)) return true;
  write(name, value, LEGACY);
  return false;
}

// Migrates the legacy keys, once per site. They name no student, so a student never gets them.
// `isOfSite({ key, title })` decides whether the last lesson belongs to this site.
export function migrate(isOfSite) {
  const last = read("last", LEGACY);
  const hasLegacy = ["last", "own", "theme"].some((name) => read(name, LEGACY) !== null);
  if (STUDENT || !hasLegacy || read("migrated")) return;
  const lessons = Object.keys(localStorage).filter((key) => key.startsWith(`${LEGACY}lesson `));
  const names = ["theme", "own", ...lessons.map((key) => key.slice(LEGACY.length))];
  const title = ownLessons(LEGACY).find(({ key }) => key === last)?.title;
  if (isOfSite({ key: last, title })) names.push("last");
  if (names.map(adopt).every(Boolean)) write("migrated", "1");
}
