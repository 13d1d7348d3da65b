// ESLint rules for the scripts that start the web app and its workers, and the Node test programs.
import js from "@eslint/js";
import globals from "globals";

const strict = {
  ...js.configs.recommended.rules,
  eqeqeq: "error",
  "no-unused-vars": "error",
  "no-var": "error",
  "prefer-const": "error",
};

const WORKERS = "web/static/{figure_worker,sw,task_worker,worker}.js";

export default [
  {
    files: [
      "web/static/*.js",
      "cli/src/course/scorm.js",
      "tests/src/**/*.js",
      "web/xtask/src/*.js",
    ],
    ignores: [WORKERS],
    languageOptions: { globals: globals.browser },
    rules: strict,
  },
  {
    files: [WORKERS],
    languageOptions: { globals: { ...globals.worker, ...globals.serviceworker } },
    rules: strict,
  },
  {
    files: ["tests/**/*.mjs", ".ci/pictures/*.mjs"],
    languageOptions: { globals: globals.node },
    rules: strict,
  },
];
