// Replays runs in a wasm module: reads a JSON list of saved runs, and writes the digest or the
// panic message of each. The module must have no imports.
import { readFileSync } from "node:fs";

const module = new WebAssembly.Module(readFileSync(process.argv[2]));

const play = (text) => {
  const { alloc, memory, run, said, said_length } = new WebAssembly.Instance(module).exports;
  const bytes = new TextEncoder().encode(text);
  const place = alloc(bytes.length);
  new Uint8Array(memory.buffer, place, bytes.length).set(bytes);
  try {
    return BigInt.asUintN(64, run()).toString(16);
  } catch (trap) {
    const [at, length] = [said(), said_length()];
    const why = new TextDecoder().decode(new Uint8Array(memory.buffer, at, length));
    return `${trap}: ${why}`;
  }
};

process.stdout.write(JSON.stringify(JSON.parse(readFileSync(0, "utf8")).map(play)));
