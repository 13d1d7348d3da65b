// The points in the lessons at which the pictures are taken.

/** @typedef {import("./lab.mjs").Cue} Cue */

/** The level whose stage is shown while the wasm module loads. */
export const FIRST_LEVEL = "one-server-is-too-small";

/** The level of the README's animation and the course page's hero. */
export const HERO_LEVEL = "a-server-dies";

/**
 * The course page's hero. Each picture is the last frame of the failover that matches. The first
 * is the only one for a reader who prefers reduced motion.
 * @type {{stage: RegExp, caption: string}[]}
 */
export const HERO = [
  { stage: /1 of 2 votes/, caption: "A master has failed. Its replica needs one more vote." },
  { stage: /7004 master/, caption: "The replica has taken over, and the shop sells again." },
  { stage: /^(?!.*stopped)/, caption: "Each dot is a customer. Three masters share the orders." },
  { stage: /does not answer/, caption: "One master stops, and its customers are turned away." },
  { stage: /about to ask/, caption: "Some slots have no master, so the whole shop closes." },
];

/**
 * One picture for each chapter of the course.
 * @type {(Cue & {lesson: string})[]}
 */
export const CHAPTERS = [
  { lesson: "why-a-cluster", says: /answer: OK/, stage: /user:1 is in slot/ },
  { lesson: "a-master-dies", says: /asks every master/ },
  { lesson: "moving-slots", says: /is moving, and/ },
  { lesson: "locks", says: /answer: \(nil\)/ },
  { lesson: "sentinel", says: /leads the failover/ },
];

/** The screenshot of the Why panel. */
export const FAILOVER = { lesson: "first-five-minutes", says: /7004 is now master/ };

/** The screenshot of the message diagram: a run without clients, so that each lane is a node. */
export const ELECTION = {
  says: /asks every master/,
  source: `---
format: 1
redis: "7.0"
title: An election
about: A replica replaces its master.
minutes: 1
misconception: Replicas vote.
cluster: { masters: 3, replicas: 1, node-timeout: 2s, seed: 1 }
---

~~~lab
$ kill 7001
$ run until 7004 is master
~~~
`.replaceAll("~~~", "```"),
};
