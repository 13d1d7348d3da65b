// Checks that ioredis discovers all nodes of a cluster from one seed host, and follows ASK and
// MOVED. Arguments: the host and the ports of the masters.

import { createRequire } from "node:module";

const require = createRequire(`${process.env.HASHSLOT_NODE_MODULES}/`);
const Redis = require("ioredis");
const { version } = require("ioredis/package.json");

const host = process.argv[2];
const ports = process.argv.slice(3).map(Number);
const found = { client: `ioredis ${version}`, checks: 0, failures: [], notes: {} };

function equal(what, got, wanted) {
    found.checks += 1;
    const [one, other] = [got, wanted].map((value) => JSON.stringify(value) ?? "undefined");
    if (one !== other) found.failures.push(`${what}: ${one}, but ${other} was to come`);
}

async function say(port, ...words) {
    const one = new Redis({ host, port });
    const answer = await one.call(...words);
    one.disconnect();
    return answer;
}

async function follow(r) {
    const numbers = [...Array(30).keys()];
    for (const number of numbers) await r.set(`node:${number}`, number);
    const values = await Promise.all(numbers.map((number) => r.get(`node:${number}`)));
    equal("keys on all masters", values, numbers.map(String));
    const hosts = new Set(r.nodes("master").map((node) => node.options.host));
    equal("where the masters are", [...hosts], [host]);

    const key = `node:open:${host}`;
    const slot = await r.cluster("KEYSLOT", key);
    const slots = await r.cluster("SLOTS");
    const source = slots.find(([from, to]) => from <= slot && slot <= to)[2][1];
    const target = ports.find((port) => port !== source);
    const ids = {};
    for (const port of ports) ids[port] = await say(port, "CLUSTER", "MYID");
    await say(target, "CLUSTER", "SETSLOT", slot, "IMPORTING", ids[source]);
    await say(source, "CLUSTER", "SETSLOT", slot, "MIGRATING", ids[target]);
    equal("a write that gets ASK", await r.set(key, "asked"), "OK");
    for (const port of [target, source]) {
        await say(port, "CLUSTER", "SETSLOT", slot, "NODE", ids[target]);
    }
    equal("a read that gets MOVED", await r.get(key), "asked");
}

const r = new Redis.Cluster([{ host, port: ports[0] }], { slotsRefreshTimeout: 5000 });
r.on("error", () => {});
try {
    await follow(r);
} catch (error) {
    found.failures.push(`${error.message}: ${error.lastNodeError?.message}`);
}
console.log(JSON.stringify(found));
process.exit(0);
