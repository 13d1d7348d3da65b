// Writes keys sequentially with ioredis, and prints the outcome of each command.

import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

const require = createRequire(`${process.env.HASHSLOT_NODE_MODULES}/`);
const Redis = require("ioredis");
const { version } = require("ioredis/package.json");

if (process.argv[2] === "--version") {
    console.log(`ioredis ${version}`);
    process.exit(0);
}

const cluster = new Redis.Cluster([{ host: "127.0.0.1", port: Number(process.argv[2]) }]);
cluster.on("error", () => {});
for (let number = 0; ; number = (number + 1) % 100) {
    const begun = performance.now();
    const error = await cluster.set(`node:${number}`, number).then(() => null, (wrong) => wrong);
    const took = Math.round(performance.now() - begun);
    console.log(error ? `error ${took} ${error.name}` : `ok ${took}`);
    await sleep(20);
}
