// The worker that simulates and draws one live figure. Its first message has the compiled module
// and the figure's definition. It answers each later one with the result of its last call.
import { instantiate } from "./instantiate.js";

let started;

// The worker's name is the page's language. Its messages load beside the module.
const messages =
  self.name === "en"
    ? ""
    : fetch(`messages.${self.name}.po`).then((response) => response.text(), () => "");

/** @param {{lab: import("./modules.js").Loaded, definition: string}} first */
async function start({ lab, definition }) {
  const { Figure, Locale } = await instantiate(lab);
  return { figure: new Figure(definition), locale: new Locale(self.name, await messages) };
}

addEventListener("message", async ({ data }) => {
  if (!started) {
    started = start(data);
    return;
  }

  const { id, calls } = data;
  try {
    const { figure, locale } = await started;
    const results = calls.map(([method, argument]) => figure[method](argument, locale));
    postMessage({ id, result: results.at(-1) });
  } catch (error) {
    postMessage({ id, error: String(error) });
  }
});
