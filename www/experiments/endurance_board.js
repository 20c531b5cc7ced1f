// Draws the experiment `endurance` in place of the logs and the diagram: its figures, a lane per node, a bar per wait.

import { ms } from "./lab.js";

/** @typedef {import("./endurance_run.js").Figures} Figures */
/** @typedef {import("./endurance_run.js").Death} Death */

/** The chart begins with this many columns. They get narrower as deaths come, and then the oldest scroll out. */
const COLUMNS_MIN = 25;
const COLUMN_MIN_PX = 8;

/** @param {number} count */
const number = (count) => count.toLocaleString("en");

/** Short enough for a large figure. @param {number | null} timeMs */
const duration = (timeMs) => (timeMs === null ? "–" : timeMs < 1000 ? ms(timeMs) : `${(timeMs / 1000).toFixed(1)} s`);

/** "1 death", "1,000 deaths". @param {number} count @param {string} noun */
export const counted = (count, noun) => `${number(count)} ${noun}${count === 1 ? "" : "s"}`;

/** @param {string} tag @param {Record<string, string>} attributes @param {...(Node | string)} children */
const element = (tag, attributes = {}, ...children) => {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
};

/** What `setText` last wrote. A translator may have replaced it. @type {WeakMap<Element, string>} */
const texts = new WeakMap();

/** @param {Element} target @param {string} text */
const setText = (target, text) => {
  if (texts.get(target) !== text) target.textContent = text;
  texts.set(target, text);
};

/** @param {Death} death @param {number} n */
const describe = ({ nodes, kind, planned, waitMs }, n) => {
  const who = kind === "both" ? "both nodes" : `${kind} ${nodes[0]}`;
  return `Death ${number(n + 1)}: ${who}${planned ? "" : ", unplanned"}. ${waitMs === null ? "Wait not measured" : `Writes waited ${ms(waitMs)}`}.`;
};

/** @type {Promise<unknown> | undefined} */
let styles;

const loadStyles = () =>
  new Promise((done) => {
    const link = element("link", { rel: "stylesheet", href: new URL(`endurance.css${new URL(import.meta.url).search}`, import.meta.url).href });
    link.onload = link.onerror = done;
    document.head.append(link);
  });

/** @type {Board | undefined} */
let current;

export class Board {
  /** Pages without views have none. */
  #slot = document.getElementById("experiment-view");
  #title = element("h2", { id: "endurance-title" });
  #move = element("button", { type: "button", "data-testid": "endurance-move", hidden: "" }, "Move a node to a new tab");
  #end = element("button", { type: "button", class: "stop", "data-testid": "endurance-stop" }, "Stop");
  #totals = ["deaths", "acknowledged", "missing", "median", "longest"].map((name) =>
    element("div", {}, element("dt"), element("dd", { "data-testid": `endurance-${name}`, translate: "no" })));
  #axis = element("div", { class: "endurance-axis", "aria-hidden": "true", translate: "no" });
  #plot = element("div", { class: "endurance-plot", "data-testid": "endurance-plot", role: "slider", tabindex: "0", "aria-label": "Deaths", "aria-valuemin": "0" });
  #note = element("p", { "data-testid": "endurance-note" });
  #error = element("p", { class: "bad", role: "alert" });
  #snapshots = element("span");
  /** @type {(ResizeObserver | MutationObserver)[]} */
  #observers = [];
  /** @type {Figures | undefined} */
  #figures;
  #words = "";
  /** The death that a person has chosen, and the first that is drawn. @type {number | undefined} */
  #chosen;
  #first = 0;
  #columns = COLUMNS_MIN;
  #widthPx = 0;

  /** Replaces the board of an earlier run. */
  static async open() {
    await (styles ??= loadStyles());
    current?.close();
    return (current = new Board());
  }

  constructor() {
    if (!this.#slot) return;
    /** @param {string} mark @param {Node | string} words */
    const key = (mark, words) => element("li", {}, element("i", { class: mark }), words);
    const legend = element("ul", {}, key("killed", "killed"), key("outside", "closed tab or other cause"), key("snapshotted", this.#snapshots));
    this.#slot.replaceChildren(
      element(
        "section",
        { class: "endurance", "data-testid": "endurance", "aria-labelledby": "endurance-title" },
        element("div", { class: "head" }, this.#title, this.#move, this.#end),
        this.#error,
        element("dl", {}, ...this.#totals),
        element("div", { class: "endurance-chart" }, this.#axis, this.#plot),
        element("div", { class: "endurance-foot" }, this.#note, legend),
      ),
    );
    this.#slot.hidden = false;
    this.#end.onclick = () => tabraftExperiments.stop();
    this.#listen();
  }

  #listen() {
    const plot = this.#plot;
    plot.onpointermove = plot.onpointerdown = ({ clientX }) =>
      this.#choose(this.#first + Math.floor(((clientX - plot.getBoundingClientRect().left) / this.#widthPx) * this.#columns));
    plot.onpointerleave = ({ pointerType }) => pointerType === "mouse" && this.#choose(undefined);
    plot.onfocus = () => this.#choose(this.#chosen ?? Infinity);
    plot.onblur = () => this.#choose(undefined);
    plot.onkeydown = (event) => {
      const by = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, Home: -Infinity, End: Infinity }[event.key];
      if (!by) return;
      event.preventDefault();
      event.stopPropagation();
      this.#choose((this.#chosen ?? this.#figures?.deaths.length ?? 0) + by);
    };
    const resized = new ResizeObserver(([{ contentRect }]) => {
      this.#widthPx = contentRect.width;
      requestAnimationFrame(() => this.#drawChart());
    });
    resized.observe(plot);
    // The board ends when the guide turns to something else.
    const guide = document.getElementById("experiments");
    const subject = guide?.dataset.experiment;
    const left = new MutationObserver(() => guide?.dataset.experiment === subject || this.close());
    if (guide) left.observe(guide, { attributeFilter: ["data-experiment"] });
    this.#observers = [resized, left];
  }

  /** @param {number | undefined} n */
  #choose(n) {
    const count = this.#figures?.deaths.length;
    this.#chosen = n === undefined || !count ? undefined : Math.max(0, Math.min(n, count - 1));
    this.#drawChart();
  }

  /** Shows the button that moves a node, or hides it. @param {(() => Promise<void>) | undefined} move */
  offerMove(move) {
    this.#move.hidden = !move;
    this.#move.onclick = () => {
      setText(this.#error, "");
      move?.().catch(({ message }) => setText(this.#error, message));
    };
  }

  /** @param {Figures} figures @param {string} words What the run is doing, if that isn't obvious. */
  draw(figures, words) {
    if (!this.#slot) return;
    this.#figures = figures;
    this.#words = words;
    const { target, deaths, acknowledged, checked, missing, snapshots, medianWaitMs, longestWaitMs } = figures;
    const both = deaths.filter(({ kind }) => kind === "both").length;
    const isChecked = checked > 0 || missing.length > 0;
    const totals = [
      [number(deaths.length), `${deaths.length === 1 ? "death" : "deaths"}, ${number(both)} hit both nodes`],
      [number(acknowledged), "writes acknowledged"],
      [isChecked ? number(missing.length) : "–", "missing when read back", missing.length ? "bad" : isChecked ? "good" : ""],
      [duration(medianWaitMs), "median wait after a death"],
      [duration(longestWaitMs), "longest wait"],
    ];
    totals.forEach(([value, label, look = ""], n) => {
      const [term, figure] = this.#totals[n].children;
      setText(term, label);
      setText(figure, value);
      figure.className = look;
    });
    setText(this.#title, `Two nodes, ${target === 100 ? "a hundred deaths" : counted(target, "death")}`);
    setText(this.#snapshots, counted(snapshots.length, "snapshot"));
    this.#drawChart();
  }

  #drawChart() {
    if (!this.#figures) return;
    const [{ target, nodes, deaths, snapshots }, chosen] = [this.#figures, this.#chosen];
    const wanted = Math.max(deaths.length, Math.min(target, COLUMNS_MIN * Math.ceil((deaths.length + 1) / COLUMNS_MIN)));
    const columns = (this.#columns = Math.min(wanted, Math.max(COLUMNS_MIN, Math.floor(this.#widthPx / COLUMN_MIN_PX))));
    const first = (this.#first = chosen === undefined ? Math.max(0, deaths.length - columns) : Math.min(chosen, Math.max(this.#first, chosen + 1 - columns)));
    const shown = deaths.slice(first, first + columns);
    const topMs = 100 * Math.ceil(Math.max(1, ...shown.map(({ waitMs }) => waitMs ?? 0)) / 100);
    /** @param {string} look @param {number} column @param {number} [height] */
    const mark = (look, column, height) => {
      const made = element("i", { class: look });
      made.style.left = `${(100 * column) / columns}%`;
      if (height !== undefined) made.style.height = `${100 * height}%`;
      return made;
    };
    const taken = snapshots.filter(({ afterDeaths }) => afterDeaths >= first && afterDeaths <= first + columns);
    const lanes = nodes.map((id) =>
      element(
        "div",
        { class: "endurance-lane", "data-testid": `endurance-lane-${id}` },
        ...taken.filter(({ node }) => node === id).map(({ afterDeaths }) => mark("snapshotted", afterDeaths - first)),
        ...shown.flatMap((death, n) => (death.nodes.includes(id) ? mark(death.planned ? "killed" : "outside", n + 0.5) : [])),
      ));
    const bars = shown.map(({ waitMs }, n) => (waitMs === null ? mark("unmeasured", n + 0.5) : mark("waited", n + 0.5, waitMs / topMs)));
    const cursor = chosen === undefined ? [] : [mark("endurance-cursor", chosen - first + 0.5)];
    this.#plot.style.setProperty("--column", `${this.#widthPx / columns}px`);
    this.#plot.style.setProperty("--done", `${(100 * shown.length) / columns}%`);
    this.#plot.replaceChildren(...cursor, ...lanes, element("div", { class: "endurance-waits" }, ...bars));
    const scale = element("div", {}, element("small", {}, duration(topMs)), "wait", element("small", {}, "0"));
    this.#axis.replaceChildren(...nodes.map((id) => element("span", {}, `node ${id}`)), scale);

    const at = chosen ?? deaths.length - 1;
    const death = at < 0 ? "No death yet." : describe(deaths[at], at);
    const range = shown.length < deaths.length ? ` Showing deaths ${number(first + 1)} to ${number(first + shown.length)}.` : "";
    setText(this.#note, ((chosen === undefined && this.#words) || death) + range);
    for (const [name, value] of Object.entries({ max: deaths.length, now: at + 1, text: death })) this.#plot.setAttribute(`aria-value${name}`, `${value}`);
  }

  /** The figures are final, and stay until the board is closed. */
  finish() {
    Object.assign(this.#end, { className: "", textContent: "Show the logs" });
    this.#end.dataset.testid = "endurance-close";
    this.#end.onclick = () => {
      this.close();
      /** @type {HTMLElement | null} */ (document.querySelector(".guide .primary"))?.focus();
    };
  }

  close() {
    for (const observer of this.#observers) observer.disconnect();
    if (!this.#slot) return;
    this.#slot.hidden = true;
    this.#slot.replaceChildren();
    this.#slot = null;
  }
}
