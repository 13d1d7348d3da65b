// The shop in a failover: the challenge of level 6, lost by stopping the master first.
/* global document, window */

import { HERO_LEVEL } from "./cues.mjs";
import { holdTimers, newPage, settle } from "./lab.mjs";

/** A level's frames last any time in this range, in ms. */
const FRAME_DELAYS_MS = Array.from({ length: 1451 }, (_, index) => 50 + index);
const FRAMES_MAX = 500;

/**
 * Plays the failover frame by frame, beginning with the healthy shop.
 * @template T
 * @param {import("playwright-core").Browser} browser
 * @param {string} origin
 * @param {import("playwright-core").BrowserContextOptions} options
 * @param {(page: import("playwright-core").Page) => Promise<T>} capture
 * @returns {Promise<{picture: T, text: string, ms: number}[]>} With the stage's text, and the
 *   display time in the web app.
 */
export async function playFailover(browser, origin, options, capture) {
  const page = await newPage(browser, options);
  await holdTimers(page, FRAME_DELAYS_MS);
  await page.goto(`${origin}/index.html#lesson=${HERO_LEVEL}`);
  const tick = async () => {
    const ms = await page.evaluate(() => window.manualClock.tick());
    await settle(page);
    return ms;
  };
  const playOut = async (onFrame) => {
    await settle(page);
    for (let frame = 0; await page.isVisible("main.level[data-playing=true]"); frame++) {
      if (frame === FRAMES_MAX) throw new Error(`${page.url()} does not come to rest`);
      await onFrame();
    }
  };
  const frames = [];
  const shoot = async () => {
    const text = (await page.locator("#stage text").allTextContents()).join(" ");
    frames.push({ picture: await capture(page), text, ms: await tick() });
  };
  await page.waitForSelector("#stage .node");
  await playOut(tick);
  await page.click("#to-challenge");
  await page.waitForSelector("#stage .node[data-port='7005']");
  await playOut(tick);
  await shoot();
  await page.click("#stage .node[data-port='7001']");
  await page.locator("[role=menuitem]").first().click();
  await page.mouse.move(0, 0);
  await page.evaluate(() => document.activeElement.blur());
  await page.waitForSelector("main.level[data-playing=true]");
  await playOut(shoot);
  await shoot();
  await page.close();
  return frames;
}
