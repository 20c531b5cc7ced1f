// The steps of the experiment `endurance`.
//
// Each host of a node raises its epoch. So a higher epoch shows a death, whoever caused it, unless an event says that
// the host before ended in order. That also works in a tab that has taken the run over from a closed one.

import { Board, counted } from "./endurance_board.js";
import { Writer, keyOf, newLedger, readBack } from "./endurance_writes.js";
import { PATIENCE_MS, checkMajorityHasData, isSetback, membersOf, ms, restore, restoreWithDisks } from "./lab.js";
import { HEALTHY, firstLack, fits, settingsAre } from "./needs.js";

/**
 * @typedef {object} Death
 * @property {number[]} nodes
 * @property {"leader" | "follower" | "both"} kind
 * @property {boolean} planned Whether the experiment caused it.
 * @property {number | null} waitMs How long writes stalled. Null if the writing tab changed, or the run ended first.
 */
/**
 * @typedef {object} State All that a run knows. It is JSON, so that another tab can continue it.
 * @property {number} target The number of deaths at which it ends.
 * @property {import("./endurance_writes.js").Ledger} ledger
 * @property {Death[]} deaths
 * @property {{ node: number, index: number, afterDeaths: number }[]} snapshots
 * @property {Record<number, { epoch: number, snapshotIndex: number }>} nodes As they were when the cluster last worked.
 * @property {number} leader Who led then.
 * @property {number} eventsUntilMs Orderly ends up to this Unix time are accounted for.
 * @property {number[]} victims The nodes that are being killed, until they are back.
 * @property {number} spareUntilMs No node is killed before this Unix time.
 * @property {string} problem What keeps the cluster from working.
 */
/** @typedef {ReturnType<typeof figuresOf>} Figures */

const DEATHS = 100;
const DEATHS_MAX = 10_000;
/** The pause between two writes while no node is being killed. */
const WRITE_EVERY_MS = 20;
/** The cluster works for a random time in this range between two deaths. */
const LIFE_MS = { min: 150, max: 450 };
/** A kill comes at most this long after the start of a write, so that it can hit any stage of it. */
const KILL_WITHIN_MS = 10;
/** A killed node may return in any tab. So after a node has moved, people get this time to close its tab. */
const SPARE_MS = 10_000;
/** Nodes that take longer to return are reported, and Stop doesn't wait for them. */
const OVERDUE_MS = 4_000;
const ORDERLY_ENDS = ["handed-over", "stopped", "overslept"];

/** The node that this tab was opened for. The tab starts it by itself, and doesn't give it up. */
const ownNode = () => Number(new URLSearchParams(location.search).get("host"));

/** @param {State} state */
const figuresOf = ({ target, ledger, deaths, snapshots, nodes }) => {
  const waits = deaths.flatMap(({ waitMs }) => waitMs ?? []).sort((a, b) => a - b);
  return {
    target,
    nodes: Object.keys(nodes).map(Number),
    deaths: [...deaths],
    snapshots: [...snapshots],
    prefix: ledger.prefix,
    acknowledged: ledger.sent - ledger.open.length,
    checked: ledger.checked,
    missing: ledger.missing.map((n) => keyOf(ledger, n)),
    medianWaitMs: waits.length ? Math.round((waits[(waits.length - 1) >> 1] + waits[waits.length >> 1]) / 2) : null,
    longestWaitMs: waits.at(-1) ?? null,
  };
};

/** @param {Tabraft.Options} options @returns {State} */
const newState = ({ deaths = DEATHS, onProgress, ...rest }) => {
  const [unknown] = Object.keys(rest);
  if (unknown) throw new TypeError(`There is no option ${unknown}. Use deaths or onProgress.`);
  if (!Number.isInteger(deaths) || deaths < 1 || deaths > DEATHS_MAX) throw new TypeError(`deaths must be a whole number from 1 to ${DEATHS_MAX}.`);
  if (onProgress !== undefined && typeof onProgress !== "function") throw new TypeError("onProgress must be a function.");
  return { target: deaths, ledger: newLedger(), deaths: [], snapshots: [], nodes: {}, leader: 0, eventsUntilMs: Date.now(), victims: [], spareUntilMs: 0, problem: "" };
};

/** A `sleep` that keeps its pace in a hidden tab. If its worker can't run, the page's own timer remains. */
const startTimer = () => {
  const worker = new Worker(new URL(`endurance_timer.js${new URL(import.meta.url).search}`, import.meta.url));
  /** @type {Map<number, () => void>} */
  const sleepers = new Map();
  let lastId = 0;
  worker.onmessage = ({ data: id }) => sleepers.get(id)?.();
  /** @param {number} ms @returns {Promise<void>} */
  const sleep = (ms) =>
    new Promise((done) => {
      const id = ++lastId;
      const wake = () => {
        sleepers.delete(id);
        clearTimeout(timeout);
        done();
      };
      const timeout = setTimeout(wake, ms);
      sleepers.set(id, wake);
      worker.postMessage({ id, ms });
    });
  return { sleep, end: () => worker.terminate() };
};

/** One tab's part of the first step. */
class Run {
  #lab;
  #how;
  #notify;
  #needs;
  #state;
  #writer;
  #board;
  #timer = startTimer();
  #isOver = false;
  /** Whether this tab has written ever since the cluster last worked. Otherwise it doesn't know the wait. */
  #knowsWait = false;
  #lastEvent = 0;
  /** The kinds of death that this round of three still lacks. @type {Death["kind"][]} */
  #kinds = [];

  /** @param {Tabraft.Experiment} experiment @param {Tabraft.Lab} lab @param {Tabraft.Notify} notify @param {Tabraft.Stoppable} how @param {Board} board */
  constructor(experiment, lab, notify, how, board) {
    this.#lab = lab;
    this.#how = how;
    this.#notify = notify;
    this.#board = board;
    this.#needs = [settingsAre(experiment.settings ?? {}), fits(experiment), ...HEALTHY];
    this.#state = /** @type {State} */ (lab.state);
    this.#writer = new Writer(this.#state.ledger);
  }

  async run() {
    const state = this.#state;
    const keep = () => this.#lab.keep();
    addEventListener("pagehide", keep);
    this.#board.offerMove(() => this.#moveNode());
    const writing = this.#writeSteadily();
    try {
      this.#show();
      for (let hasLived = false; ; ) {
        const status = await this.#working();
        if (!status) {
          this.#addDeath(state.victims, true, null);
          break;
        }
        const before = state.deaths.length;
        await this.#account(status);
        const isDue = hasLived && state.deaths.length === before && Date.now() >= state.spareUntilMs;
        // Otherwise the browser would draw the board while the nodes recover.
        if (!isDue) this.#show();
        if (state.deaths.length >= state.target || this.#how.isStopped()) break;
        if (isDue) {
          await this.#kill(status);
          hasLived = false;
        } else {
          // If this read fails, the next one begins at the same write.
          await this.#lab.refusal(readBack(state.ledger, state.ledger.checked));
          await this.#timer.sleep(LIFE_MS.min + Math.random() * (LIFE_MS.max - LIFE_MS.min));
          hasLived = true;
        }
      }
    } finally {
      removeEventListener("pagehide", keep);
      this.#isOver = true;
      await writing;
      this.#timer.end();
    }
  }

  async #writeSteadily() {
    while (!this.#isOver) {
      await this.#writer.write();
      await this.#timer.sleep(WRITE_EVERY_MS);
    }
  }

  /** Saves the figures before it shows them, so that the next tab checks every write that was counted. */
  #show() {
    this.#lab.keep();
    const figures = figuresOf(this.#state);
    const seconds = Math.ceil((this.#state.spareUntilMs - Date.now()) / 1000);
    this.#board.draw(figures, this.#state.problem ? "Waiting for the cluster." : seconds > 0 ? `Your turn: close a tab. Kills resume in ${seconds} s.` : "");
    this.#how.options.onProgress?.(figures);
  }

  /** Waits until both nodes run and a write is acknowledged, and returns the status. Nothing if the run ends first. */
  async #working() {
    const [state, began] = [this.#state, performance.now()];
    for (; ; await this.#timer.sleep(state.problem ? LIFE_MS.max : WRITE_EVERY_MS)) {
      const isStopped = this.#how.isStopped();
      if (isStopped && state.problem) return;
      const isAcknowledged = await this.#writer.write();
      const status = await tabraft.status();
      checkMajorityHasData(status);
      const lack = await firstLack(this.#needs, this.#lab, status);
      const problem = lack?.words ?? (isAcknowledged ? "" : "No write is acknowledged.");
      const waitedMs = performance.now() - began;
      if (problem && waitedMs < OVERDUE_MS) continue;
      this.#notify((state.problem = problem));
      if (!problem) return status;
      if (this.#how.byItself && waitedMs > PATIENCE_MS) return;
      this.#show();
    }
  }

  /** Notes the deaths and snapshots since the cluster last worked. @param {Tabraft.Status} status */
  async #account(status) {
    const state = this.#state;
    const events = await tabraft.events({ since: this.#lastEvent });
    this.#lastEvent = events.at(-1)?.seq ?? this.#lastEvent;
    for (const { node, code, atMs } of events) {
      if (!ORDERLY_ENDS.includes(code) || atMs <= state.eventsUntilMs || !state.nodes[node]) continue;
      state.nodes[node].epoch += 1;
      if (code === "handed-over") state.spareUntilMs = atMs + SPARE_MS;
    }
    state.eventsUntilMs = Math.max(state.eventsUntilMs, ...events.filter(({ code }) => ORDERLY_ENDS.includes(code)).map(({ atMs }) => atMs));
    const [killed, others] = /** @type {number[][]} */ ([[], []]);
    for (const { id, epoch, snapshotIndex } of membersOf(status)) {
      const was = state.nodes[id] ?? { epoch, snapshotIndex };
      const planned = Number(state.victims.includes(id));
      if (planned && epoch > was.epoch) killed.push(id);
      if (epoch > was.epoch + planned) others.push(id);
      if (snapshotIndex > was.snapshotIndex) state.snapshots.push({ node: id, index: snapshotIndex, afterDeaths: state.deaths.length });
      state.nodes[id] = { epoch: Math.max(epoch, was.epoch), snapshotIndex };
    }
    const measured = this.#writer.takeWait();
    const waitMs = this.#knowsWait ? measured : null;
    this.#addDeath(killed, true, waitMs);
    this.#addDeath(others, false, waitMs);
    if (others.length) state.spareUntilMs = 0;
    state.victims = [];
    state.leader = status.leader;
    this.#knowsWait = true;
  }

  /** @param {number[]} nodes @param {boolean} planned @param {number | null} waitMs */
  #addDeath(nodes, planned, waitMs) {
    const kind = nodes.length > 1 ? "both" : nodes[0] === this.#state.leader ? "leader" : "follower";
    if (nodes.length) this.#state.deaths.push({ nodes, kind, planned, waitMs });
  }

  /** Writes without a pause meanwhile, so that the death hits a write, and the whole wait is measured. @param {Tabraft.Status} status */
  async #kill({ nodes, leader }) {
    if (!this.#kinds.length) this.#kinds = ["leader", "follower", "both"];
    const [kind] = this.#kinds.splice(Math.floor(Math.random() * this.#kinds.length), 1);
    const victims = nodes.filter(({ id, member }) => member && (kind === "both" || (id === leader) === (kind === "leader"))).map(({ id }) => id);
    this.#state.victims = victims;
    await this.#lab.keep();
    let isDead = false;
    const crash = async () => {
      await this.#timer.sleep(Math.random() * KILL_WITHIN_MS);
      // Somebody else may be faster.
      await Promise.all(victims.map((id) => this.#lab.refusal(tabraft.crash(id))));
      isDead = true;
    };
    const crashing = crash();
    while (!isDead && (await this.#writer.write()));
    await crashing;
  }

  /** Browsers open a tab only during a press, so this waits for nothing before. */
  #moveNode() {
    const state = this.#state;
    state.spareUntilMs = Date.now() + SPARE_MS;
    this.#show();
    return tabraft.openTab(Math.max(...Object.keys(state.nodes).map(Number).filter((id) => id !== ownNode())));
  }
}

/** A new tab may have other settings in its address, and doesn't revive nodes that died before it opened. @param {Tabraft.Experiment} experiment @param {Tabraft.Lab} lab */
const takeOver = async ({ settings = {} }, lab) => {
  await lab.refusal(tabraft.configure(settings));
  for (const { id, state } of membersOf(await tabraft.status())) {
    if (state === "stopped" && id !== ownNode()) await lab.refusal(tabraft.start(id));
  }
};

/** The board of each run in this tab. @type {WeakMap<Tabraft.Lab, Board>} */
const boards = new WeakMap();

/** Takes a step with the run's board, which goes away if the run moves or fails. @param {Tabraft.Lab} lab @param {(board: Board) => Promise<string>} step */
const withBoard = async (lab, step) => {
  const board = boards.get(lab) ?? (await Board.open());
  boards.set(lab, board);
  try {
    return await step(board);
  } catch (error) {
    board.close();
    throw error;
  }
};

/** @param {Tabraft.Experiment} experiment @param {Tabraft.Lab} lab @param {Tabraft.Notify} notify @param {Tabraft.Stoppable} how */
export const writeAndKill = async (experiment, lab, notify, how) => {
  if (lab.state) await takeOver(experiment, lab);
  lab.state ??= newState(how.options);
  return withBoard(lab, async (board) => {
    await new Run(experiment, lab, notify, how, board).run();
    return `The run ended after ${counted(lab.state.deaths.length, "death")}.`;
  });
};

/** @param {Tabraft.Lab} lab */
export const readEverything = (lab) =>
  withBoard(lab, async (board) => {
    const state = /** @type {State} */ (lab.state);
    board.offerMove(undefined);
    board.draw(figuresOf(state), "Reading every write back…");
    await lab.until("the writes can't be read back", async () => {
      await (state.problem ? restoreWithDisks : restore)(lab);
      return readBack(state.ledger, 0).then(() => true, (error) => !isSetback(error) && Promise.reject(error));
    });
    const figures = figuresOf(state);
    const words = `Checked all ${counted(figures.acknowledged, "write")}.`;
    board.draw(figures, words);
    board.finish();
    return words;
  });

/** @param {Tabraft.Lab} lab @returns {Tabraft.Finding[]} */
export const outcome = ({ state }) => {
  const figures = figuresOf(state);
  const { acknowledged, missing, deaths, medianWaitMs, longestWaitMs } = figures;
  const writes = counted(acknowledged, "write");
  const nothingLost = {
    theory: "No acknowledged write is lost.",
    seen: missing.length ? `Missing or changed: ${missing.length.toLocaleString("en")} of ${writes}, first “${missing[0]}”.` : `Read back ${writes}, each with its value.`,
    holds: !missing.length,
    figures,
  };
  const waits = medianWaitMs === null ? "" : ` The median wait was ${ms(medianWaitMs)}, and the longest ${ms(longestWaitMs)}.`;
  const goesOn = {
    theory: "With shared storage and revival, writes go on.",
    seen: state.problem ? `The run ended while it waited for the cluster: “${state.problem}”` : `They went on after ${counted(deaths.length, "death")}.${waits}`,
    holds: !state.problem,
  };
  return deaths.length || state.problem ? [nothingLost, goesOn] : [nothingLost];
};
