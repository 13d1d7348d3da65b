// The README's animation: level 1, played with the mouse.

import { newPage } from "./lab.mjs";

/** For how long a result, and one position of a drag, are shown. */
const RESULT_MS = 1400;
const DRAG_MS = 110;
const DRAG_FRAMES = 5;

/**
 * @param {import("playwright-core").Browser} browser
 * @param {string} url The address of level 1.
 * @returns {Promise<{frames: Buffer[], delay: number[]}>}
 */
export async function playLevel(browser, url) {
  const page = await newPage(browser, { viewport: { width: 1200, height: 680 } });
  const [frames, delay] = [[], []];
  /** @param {number} ms */
  const shoot = async (ms) => {
    frames.push(await page.screenshot({ animations: "disabled" }));
    delay.push(ms);
  };
  /** @param {number} actions */
  const shootResult = async (actions) => {
    await page.waitForSelector(`main.level[data-actions='${actions}'][data-playing=false]`);
    await page.waitForSelector("#stage .node");
    await shoot(RESULT_MS);
  };
  /** @param {string} selector */
  const centre = async (selector) => {
    const { x, y, width, height } = await page.locator(selector).boundingBox();
    return [x + width / 2, y + height / 2];
  };
  await page.goto(url);
  await shootResult(0);
  for (const actions of [1, 2]) {
    await page.click("#primary");
    await shootResult(actions);
  }
  for (const [port, actions] of [[7001, 3], [7002, 4]]) {
    const [x, y] = await centre(".slot-drag .chip");
    const [toX, toY] = await centre(`#stage .node[data-port='${port}']`);
    await page.mouse.move(x, y);
    await page.mouse.down();
    for (let frame = 1; frame <= DRAG_FRAMES; frame++) {
      const part = frame / DRAG_FRAMES;
      await page.mouse.move(x + (toX - x) * part, y + (toY - y) * part);
      await shoot(frame === DRAG_FRAMES ? 4 * DRAG_MS : DRAG_MS);
    }
    await page.mouse.up();
    await shootResult(actions);
  }
  await page.click("#primary");
  await shootResult(5);
  delay[delay.length - 1] *= 3;
  await page.close();
  return { frames, delay };
}
