// Finds what a learner on a phone would have to scroll for, or could not touch. Needs clock.js.
/* global pageClock */
window.phone ??= (() => {
  // The least size of a target for a finger.
  const TARGET_PX = 44;
  // A question or a table of choices may cover the picture, which is not needed to answer it.
  const QUESTION = "main :is(fieldset, .whole, .decisions)";

  const one = (selector) => document.querySelector(selector);
  const all = (selector) => [...document.querySelectorAll(selector)].filter((it) => it.checkVisibility());
  const box = (element) => element.getBoundingClientRect();
  const frameOfPicture = () => JSON.stringify(box(one(".lab > .stage")));
  const nameOf = (element) => element.textContent.trim().slice(0, 30) || element.outerHTML.slice(0, 90);

  const faults = new Set();
  const check = (isFine, fault) => isFine || faults.add(`block ${one("main").dataset.open}: ${fault}`);
  const firstFrame = frameOfPicture();

  // Whether a finger on the middle of `target` hits `owner`.
  function isHit(target, owner = target) {
    const { left, top, width, height } = box(target);
    return owner.contains(document.elementFromPoint(left + width / 2, top + height / 2));
  }

  function checkFrame() {
    const [page, text] = [document.scrollingElement, one("main > .text")];
    check(page.scrollHeight <= innerHeight && page.scrollWidth <= innerWidth, "the page scrolls");
    check(text.scrollHeight <= text.clientHeight + 1, `the text scrolls at "${nameOf(one("[data-shown]"))}"`);
    if (one(".figure-stage")) return;

    check(frameOfPicture() === firstFrame, "the picture has moved");
    check(box(one(".says")).bottom - box(one(".lab > .stage")).top >= innerHeight / 2 - 1, "the picture is low");
    const isBeside = box(text).right <= box(one(".lab > .stage")).left + 1;
    const isClear = isBeside || box(text).top >= box(one(".lab > .stage")).bottom - 2;
    check(isClear || all(QUESTION).length > 0, `"${nameOf(one("[data-shown]"))}" covers the picture`);
  }

  function checkControls() {
    const controls = all("main :is(button, a.next, .option, .decision label):not(.folded-note *, .output *)");
    check(controls.some((it) => !it.matches("#whole-text")), "there is no action");
    for (const control of controls) {
      check(isHit(control), `"${nameOf(control)}" is covered`);
      check(box(control).height >= TARGET_PX - 1, `"${nameOf(control)}" is too small`);
    }
  }

  // Each move is on a switch, on a cable, or in the menu of a server.
  async function checkMoves() {
    for (const target of all("#stage :is(.power, .scissors)")) {
      check(isHit(target.querySelector("circle:not(.reach)"), target), `${nameOf(target)} is covered`);
    }
    for (const { dataset } of all("#stage .node")) {
      const card = one(`#stage .node[data-port='${dataset.port}']`);
      check(isHit(card.querySelector(".port") ?? card, card), `${dataset.port} is covered`);
      card.dispatchEvent(new MouseEvent("click", { bubbles: true }));
      await pageClock.settleLayout();

      const items = all("[role=menuitem]");
      check(items.length > 0 && items.every((item) => isHit(item)), `a move of ${dataset.port} is hidden`);
      one(".menu-ground")?.click();
      await pageClock.settleLayout();
    }
  }

  return {
    faults: () => [...faults],
    /** Checks the page that is shown. */
    checkPage() {
      checkFrame();
      checkControls();
    },
    /** Checks the page that is shown on a phone that is zoomed in. */
    checkZoomedPage() {
      check(document.scrollingElement.scrollWidth <= innerWidth, "the page scrolls sideways");
      check(!one("#stage.large"), "the servers have no cards");
      for (const control of all("main :is([data-row] > button, #read-on), #primary")) {
        check(box(control).left >= 0 && box(control).right <= innerWidth, `"${nameOf(control)}" is cut`);
      }
    },
    /** Checks the last page of an exercise. */
    async checkExercise() {
      const card = one(".card.open:not(.repairs)");
      if (!card) return;

      const hasWords = all(":is(.task p, .task .sentence, #challenge .goals, .next-question, .advice p)").length > 0;
      check(hasWords, "neither the instruction nor its feedback is in view");
      if (all(QUESTION).length === 0) await checkMoves();
    },
  };
})();
