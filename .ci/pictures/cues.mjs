// The points in the lessons at which the pictures are taken.

/** @typedef {import("./lab.mjs").Cue} Cue */

/** The level whose stage is shown while the wasm module loads. */
export const FIRST_LEVEL = "one-server-is-too-small";

export const HERO_LESSON = "first-five-minutes";

/**
 * The README's animation and the course page's hero, in the order of the lesson.
 * @type {(Cue & {caption: string})[]}
 */
export const HERO = [
  { says: /answer: OK/, caption: "Every key has a slot. user:1 is in a slot of 7001." },
  { says: /asks 7000: GET user:1/, caption: "The client asks the wrong node for the key." },
  { says: /sends the client to 7001/, caption: "7000 answers MOVED and names the right node." },
  { says: /answer: "alice"/, caption: "The client asks 7001 and gets the value." },
  { says: /kill 7001/, caption: "7001 stops. No other node knows this yet." },
  { says: /marks 7001 as PFAIL/, caption: "7001 does not answer, so other nodes suspect it." },
  { says: /marks 7001 as FAIL/, caption: "Most masters agree: 7001 has failed." },
  { says: /7004 asks every master/, caption: "The replica 7004 asks the masters for their votes." },
  { says: /2 so far, 2 needed/, caption: "With two of the three votes, 7004 takes over." },
  { says: /answer: "alice"/, caption: "7004 is the new master, and it has the key." },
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
