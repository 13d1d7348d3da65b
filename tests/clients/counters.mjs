// Increments counters with ioredis. Prints each reply, and at SIGTERM its current wait.
// An argument sets the timeout for replies, in milliseconds.

import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

const Redis = createRequire(`${process.env.HASHSLOT_NODE_MODULES}/`)("ioredis");

const redisOptions = process.argv[2] ? { commandTimeout: Number(process.argv[2]) } : {};
const cluster = new Redis.Cluster([process.env.REDIS_URL], { redisOptions });
cluster.on("error", () => {});
let begun = performance.now();
process.on("SIGTERM", () => {
    console.log(`waiting ${Math.floor((performance.now() - begun) / 1000)}`);
    process.exit(0);
});
for (let number = 0; ; number = (number + 1) % 13) {
    const key = `counter:${number}`;
    begun = performance.now();
    try {
        if (number === 12) {
            await cluster.mset("{a}1", "x", "{a}2", "y");
        } else {
            console.log(`${key} ${await cluster.incr(key)}`);
        }
    } catch (error) {
        console.log(`${key} error ${error.message}`);
    }
    await sleep(20);
}
