// Finds text that is not in the pseudo-language, and text that is cut off. Needs inspect.js.
/* global inspection */
window.languageCheck ??= (() => {
  // Commands, replies and logs stay as Redis prints them. The switch names its languages.
  const VERBATIM = "code, pre, kbd, samp, script, template, .transcript, #terminal-log .entered, .logo, [lang]:not(html)";
  const ATTRIBUTES = ["aria-label", "aria-description", "title"];
  // Names, two states in the words of Redis, a quoted value, and a step.
  const LITERALS = [/\b(Redis|hashslot|redis-cli|ok|fail)\b/g, /"\w+"/g, /\$ [^⟧]*/g];
  const all = (selector) => [...document.querySelectorAll(selector)];
  const isChecked = (element) => element.checkVisibility() && !element.closest(VERBATIM);

  function* texts() {
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
      if (isChecked(walker.currentNode.parentElement)) yield walker.currentNode.data;
    }
    for (const name of ATTRIBUTES) {
      yield* all(`[${name}]`).filter(isChecked).map((element) => element.getAttribute(name));
    }
  }

  // The pseudo-language has no plain vowel in lower case. A key or a field has a sign in it.
  function* english(data) {
    const literals = [...data.map((pattern) => new RegExp(pattern, "g")), ...LITERALS];
    for (const text of texts()) {
      const prose = literals.reduce((rest, literal) => rest.replace(literal, " "), text);
      const words = prose.split(/[\s⟦⟧]+/).map((word) => word.replace(/^[("]+|[.,:;?!)"]+$/g, ""));
      const isEnglish = (word) => /^[A-Za-z-]+$/.test(word) && /[aeiou]/.test(word);
      if (words.some(isEnglish)) yield `${words.filter(isEnglish).join(" ")}: English in ${text.slice(0, 90)}`;
    }
  }

  function* clipped() {
    for (const element of all("button, a, label, h1, h2, h3, p, li, th, td").filter(isChecked)) {
      const isHidden = ["hidden", "clip"].includes(getComputedStyle(element).overflowX);
      const isWider = element.clientWidth > 1 && element.scrollWidth > element.clientWidth + 1;
      if (isWider && (isHidden || element.matches("button"))) yield `${element.textContent} is cut off`;
    }
    if (document.querySelector("#stage text")) yield* inspection.textFaults();
    const { scrollWidth, clientWidth } = document.scrollingElement;
    if (scrollWidth > clientWidth) yield "the page is wider than the screen";
  }

  return {
    /** `data` are patterns of the commands and names of the scene, which no language translates. */
    english: (data) => [...new Set(english(data))],
    clipped: () => [...clipped()],
  };
})();
