// Brings the live figures of a page to life. A worker simulates and draws; this script reads the
// controls, keeps the time, and shows each frame. No figure has code of its own.
import { Engine, load } from "./figure_engine.js";
import { patch } from "./figure_patch.js";
import { t } from "./language.js";

const TICK_MS = 100;
// The same query as in figure.css.
const narrow = matchMedia("screen and (max-width: 640px)");
const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");

class LiveFigure {
  /** @type {import("./figure_engine.js").Call[]} The reader's actions that are not sent yet. */
  queue = [];
  isInView = false;
  isDrawing = false;
  isPrepared = false;

  /** @param {HTMLElement} root */
  constructor(root) {
    this.root = root;
    this.engine = new Engine(root.dataset.figure);
    this.figure = JSON.parse(root.dataset.figure);
    this.sentence = root.querySelector(".live-sentence");
    this.isProjected = root.closest(".slide") !== null;

    // A page to read downloads the module only for a reader who touches a figure.
    this.isAwake = !root.closest("article");
    this.isPausedByReader = false;
    this.setPlaying(this.isAwake && !reducedMotion.matches);
    this.offerNodes(root);
    this.showEmbedCode();
    this.listen();
    if (this.isProjected) this.followRemote();

    // The reader may have been quicker than this script.
    const initial = this.figure.controls.map(({ values, initial }) => values[initial].text);
    if (String(this.position()) !== String(initial)) this.onInput();
  }

  listen() {
    const canvas = this.root.querySelector(".live-canvas");
    canvas.addEventListener("click", ({ target }) => this.activate(target));
    // A message has moved on by the end of a click.
    canvas.addEventListener("pointerdown", ({ target }) => {
      if (target.closest(".in-motion")) this.activate(target);
    });
    canvas.addEventListener("keydown", (event) => {
      if (event.key !== "Enter" && event.key !== " ") return;
      event.preventDefault();
      this.activate(event.target);
    });

    this.root.addEventListener("input", () => this.onInput());
    this.root.querySelector(".live-sandbox")?.addEventListener("click", () => this.openSandbox());
    this.root.querySelector(".live-pause")?.addEventListener("click", () => {
      this.isPausedByReader = this.isPlaying;
      this.setPlaying(!this.isPlaying);
      this.isAwake = true;
      this.schedule();
    });

    narrow.addEventListener("change", () => this.root.dataset.live && this.draw());
    document.addEventListener("visibilitychange", () => this.schedule());
    new IntersectionObserver((entries) => {
      this.isInView = entries.at(-1).isIntersecting;
      this.schedule();
      // The lab removes a figure when its lesson or its turn ends.
      if (!this.root.isConnected) this.engine.stop();
    }).observe(canvas);
  }

  /** Lets a presenter's remote go through all values of the first control, from the first on. */
  followRemote() {
    const control = this.figure.controls.find(({ kind }) => kind === "Slider" || kind === "Choice");
    if (!control) return;

    const inputs = this.root.querySelectorAll(`[name="${this.figure.name}.${control.name}"]`);
    const select = (index) => {
      if (control.kind === "Slider") inputs[0].value = index;
      else inputs[index].checked = true;
    };
    select(0);

    for (const [name, step] of Object.entries({ "figure-next": 1, "figure-previous": -1 })) {
      this.root.addEventListener(name, (event) => {
        const index = Number(this.inputOf(control).value) + step;
        if (!(index in control.values)) return;
        event.preventDefault();
        select(index);
        this.onInput();
      });
    }
  }

  /** @param {boolean} isPlaying */
  setPlaying(isPlaying) {
    const button = this.root.querySelector(".live-pause");
    this.isPlaying = isPlaying && button !== null;
    if (button) button.textContent = isPlaying ? t("Pause") : t("Run");
    // A sentence whose numbers keep changing would drown a screen reader.
    this.sentence.ariaLive = this.isPlaying && !this.figure.has_tools ? "off" : "polite";
  }

  /** @param {{name: string}} control */
  inputOf(control) {
    const name = `[name="${this.figure.name}.${control.name}"]`;
    return this.root.querySelector(`${name}:is(:checked, :not([type=radio]))`);
  }

  /** @returns {string[]} The value of each control. */
  position() {
    return this.figure.controls.map((control) => {
      const value = this.inputOf(control)?.value ?? control.initial;
      return control.kind === "Field" ? value : control.values[value].text;
    });
  }

  onInput() {
    for (const control of this.figure.controls.filter(({ kind }) => kind === "Slider")) {
      const input = this.inputOf(control);
      input.ariaValueText = control.values[input.value].label;
      input.nextElementSibling.textContent = input.ariaValueText;
    }
    if (!this.isPausedByReader && !reducedMotion.matches) this.setPlaying(true);

    // A new position begins a new run, so only the last one of a drag counts.
    this.queue = [];
    this.act(["select", this.position()]);
  }

  /** @param {Element} target */
  activate(target) {
    const message = target.closest("[data-message]");
    const node = target.closest(".node[role=button]");
    const tick = target.closest(".tick");
    if (message) {
      this.setPlaying(false);
      this.act(["open_message", message.dataset.message]);
    } else if (node) {
      node.classList.add("marked");
      if (!this.isPausedByReader) this.setPlaying(true);
      this.act(["toggle_node", Number(node.dataset.port)]);
    } else if (tick) {
      this.root.querySelector("[type=range]").value = tick.dataset.to;
      this.onInput();
    } else if (target.closest("[data-live] .mesh")) {
      this.act(["open_message", ""]);
    }
  }

  /**
   * Keeps an action until the worker can take it, and shows at once that it is under way.
   * @param {import("./figure_engine.js").Call} action
   */
  act(action) {
    this.isAwake = true;
    this.queue.push(action);
    this.root.ariaBusy = "true";
    this.draw();
  }

  /**
   * Sends the waiting actions, and shows the frame after them. One request is under way at most.
   * @param {boolean} [isTick] Whether time passes, and a further position is played in advance.
   */
  async draw(isTick = false) {
    if (this.isDrawing) return;
    this.isDrawing = true;
    try {
      await load();
      const position = this.position().join("|");
      // The column of a lesson is narrow on any screen.
      const isNarrow = narrow.matches || this.root.closest(".lesson .lesson-figure") !== null;
      const time = isTick && this.isPlaying ? [["elapse", TICK_MS]] : [];
      const layout = isNarrow ? "narrow" : this.isProjected ? "projected" : "wide";
      const calls = [...time, ...this.queue.splice(0), ["frame", layout]];
      this.show(await this.engine.call(calls), isNarrow, position);

      if (isTick && !this.isPrepared && !this.queue.length) {
        this.isPrepared = !(await this.engine.call([["prepare"]]));
      }
    } catch (error) {
      this.fail(error);
    }

    this.isDrawing = false;
    if (this.queue.length) this.draw();
    this.schedule();
  }

  /** Starts or stops the ticks. A figure that is out of view has none, and so costs nothing. */
  schedule() {
    const isSeen = this.isAwake && this.isInView && !document.hidden;
    if (isSeen && (this.isPlaying || !this.isPrepared)) {
      this.timer ??= setInterval(() => this.draw(true), TICK_MS);
    } else {
      clearInterval(this.timer);
      this.timer = undefined;
    }
  }

  /**
   * @param {[svg: string, sentence: string]} frame
   * @param {boolean} isNarrow
   * @param {string} position
   */
  show([svg, sentence], isNarrow, position) {
    // The stage escapes every text, and has no attribute that can hold a script.
    const { content } = Object.assign(document.createElement("template"), { innerHTML: svg });
    this.offerNodes(content);
    const holder = this.root.querySelector(isNarrow ? ".live-narrow" : ".live-wide");
    this.keepReadingPosition(holder, () => {
      patch(holder.firstElementChild, content.firstElementChild);
      if (this.sentence.textContent !== sentence) this.sentence.textContent = sentence;
    });

    for (const evidence of this.root.querySelectorAll(".live-confirmed")) {
      evidence.hidden = evidence.dataset.position !== position;
    }
    this.root.dataset.live = "true";
    this.root.ariaBusy = String(this.queue.length > 0);
  }

  /**
   * A figure grows with its first frame. If the reader has passed it by then, that would push the
   * text away, because the column of a unit has no scroll anchoring.
   * @param {Element} holder The element of the picture.
   * @param {() => void} change
   */
  keepReadingPosition(holder, change) {
    const column = this.root.dataset.live ? null : this.root.closest("main.unit");
    const box = (element) => element.getBoundingClientRect();
    if (!column || box(holder).bottom > box(column).top) return change();

    const height = this.root.offsetHeight;
    change();
    column.scrollBy({ top: this.root.offsetHeight - height, behavior: "instant" });
  }

  /** @param {unknown} error */
  fail(error) {
    console.info("A figure has stopped.", error);
    this.engine.stop();
    this.queue = [];
    this.isAwake = false;
    this.setPlaying(false);
    this.root.ariaBusy = "false";
    this.sentence.textContent = t("This picture could not be computed. Reload the page.");
  }

  /**
   * Makes the nodes buttons, if a click stops them.
   * @param {ParentNode} picture
   */
  offerNodes(picture) {
    for (const node of this.figure.has_tools ? picture.querySelectorAll(".node") : []) {
      node.setAttribute("role", "button");
      node.setAttribute("tabindex", "0");

      // Voice control finds a button by its visible text, so that must be its name (WCAG 2.5.3).
      if (node.textContent && node.hasAttribute("aria-label")) {
        node.setAttribute("aria-description", node.getAttribute("aria-label"));
        node.removeAttribute("aria-label");
      }
    }
  }

  async openSandbox() {
    // A frame opens a new tab, which a browser allows only during the click.
    const tab = window === top ? window : (open() ?? window);
    this.root.ariaBusy = "true";
    try {
      const link = await this.engine.call([...this.queue.splice(0), ["sandbox_link"]]);
      tab.location.href = new URL(`index.html#${link}`, import.meta.url);
      this.root.ariaBusy = "false";
    } catch (error) {
      this.fail(error);
    }
  }

  showEmbedCode() {
    const embed = this.root.querySelector(".live-embed");
    if (!embed) return;
    const src = embed.querySelector("a").href;
    const attributes = { src, title: this.figure.caption, width: "100%", height: "720" };
    const frame = Object.assign(document.createElement("iframe"), attributes);
    embed.querySelector("code").textContent = frame.outerHTML;
  }
}

const started = new WeakSet();

/**
 * Brings a figure to life, once.
 * @param {HTMLElement} root
 */
export function start(root) {
  // The lab can have replaced the figure while this script was loading.
  if (started.has(root) || !root.isConnected) return;
  started.add(root);
  new LiveFigure(root);
}

document.querySelectorAll(".live-figure").forEach(start);
