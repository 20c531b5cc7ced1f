// The steps of the experiment `endurance`: whom to kill, and when. The page's program makes the writes, keeps the ledger
// and draws the board: see web/tab/src/control/endurance.rs.

import { PATIENCE_MS, checkMajorityHasData, isSetback, membersOf, ms, restore, restoreIfLost, restoreWithDisks } from "./lab.js";
import { HEALTHY, firstLack, fits, keepsSettings, memberIds } from "./needs.js";
import { creator } from "./own.js";
import { hasExpired, runningMs } from "./running_time.js";

/** @typedef {{ target: number, deaths: object[], acknowledged: number }} Figures */

/**
 * @typedef {object} State What another tab needs to continue a run. The ledger has the rest.
 * @property {string} prefix Of its keys.
 * @property {number} deaths
 * @property {string} problem What keeps the cluster from working.
 */

/**
 * @type {{
 *   begin(prefix: string, target: number): Promise<void>,
 *   open(prefix: string): Promise<void>,
 *   write(onSent?: () => void): Promise<boolean>,
 *   readBack(all: boolean): Promise<void>,
 *   plan(victims: number[], wipes: boolean): Promise<void>,
 *   account(working?: Tabraft.Status): Promise<Figures>,
 *   pauseLeftMs(): Promise<number>,
 *   show(stage: "writing" | "reading" | "done", note: string): Promise<Figures>,
 *   close(): Promise<void>,
 * }}
 */
const ledger = Reflect.get(globalThis, "tabraftEndurance");

const DEATHS = 100;
const DEATHS_MAX = 10_000;
/** The pause between two writes while no node is being killed. */
const WRITE_EVERY_MS = 20;
/** The cluster works for a random time in this range between two deaths. */
const LIFE_MS = { min: 150, max: 450 };
/** A kill comes at most this long after the start of a write, so that it can hit any stage of it. */
const KILL_WITHIN_MS = 10;
/** Nodes that take longer to return are reported, and Stop doesn't wait for them. */
const OVERDUE_MS = 4_000;

/** "1 death", "1,000 deaths". @param {number} count @param {string} noun */
const counted = (count, noun) => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : noun.endsWith("sh") ? "es" : "s"}`;

/** The node that this tab was opened for. The tab starts it by itself. */
const ownNode = () => Number(new URLSearchParams(location.search).get("host"));

/** @param {Tabraft.Options} options @returns {Promise<State>} */
const begin = async ({ deaths = DEATHS, onProgress, ...rest }) => {
  const [unknown] = Object.keys(rest);
  if (unknown) throw new TypeError(`There is no option ${unknown}. Use deaths or onProgress.`);
  if (!Number.isInteger(deaths) || deaths < 1 || deaths > DEATHS_MAX) throw new TypeError(`deaths must be a whole number from 1 to ${DEATHS_MAX}.`);
  if (onProgress !== undefined && typeof onProgress !== "function") throw new TypeError("onProgress must be a function.");
  const prefix = `endurance/${Date.now().toString(36)}/`;
  await ledger.begin(prefix, deaths);
  return { prefix, deaths: 0, problem: "" };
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
  #timer = startTimer();
  #isOver = false;
  /** Whether the last write was acknowledged, and how many have ended. */
  #isAcknowledged = false;
  #writes = 0;
  /** Set from before a kill until the victims are dead. @type {(() => void) | undefined} */
  #onSent;
  /** The kills that this round still lacks. @type {{ kind: string, wipe: boolean }[]} */
  #round = [];

  /** @param {Tabraft.Experiment} experiment @param {Tabraft.Lab} lab @param {Tabraft.Notify} notify @param {Tabraft.Stoppable} how */
  constructor(experiment, lab, notify, how) {
    this.#lab = lab;
    this.#how = how;
    this.#notify = notify;
    this.#needs = [keepsSettings(experiment), fits(experiment), ...HEALTHY];
    this.#state = /** @type {State} */ (lab.state);
  }

  async run() {
    const writing = this.#writeSteadily();
    try {
      await this.#show();
      for (let hasLived = false; ; ) {
        const status = await this.#working();
        const { deaths, target } = await ledger.account(status);
        const isDue = hasLived && deaths.length === this.#state.deaths && !(await ledger.pauseLeftMs());
        this.#state.deaths = deaths.length;
        // Otherwise the browser would draw the board while the nodes recover.
        if (!isDue) await this.#show();
        if (!status || deaths.length >= target || this.#how.isStopped()) break;
        if (isDue) {
          await this.#kill(status);
          hasLived = false;
        } else {
          // If this read fails, the next one begins at the same write.
          await this.#lab.refusal(ledger.readBack(false));
          await this.#timer.sleep(LIFE_MS.min + Math.random() * (LIFE_MS.max - LIFE_MS.min));
          hasLived = true;
        }
      }
    } finally {
      this.#isOver = true;
      await writing;
      this.#timer.end();
    }
  }

  /** Around a kill there is no pause, so that the death hits a write, and the whole wait is measured. */
  async #writeSteadily() {
    while (!this.#isOver) {
      this.#isAcknowledged = await ledger.write(this.#onSent);
      this.#writes += 1;
      if (!this.#onSent || !this.#isAcknowledged) await this.#timer.sleep(WRITE_EVERY_MS);
    }
  }

  async #show() {
    await this.#lab.keep();
    const seconds = Math.ceil((await ledger.pauseLeftMs()) / 1000);
    const note = this.#state.problem ? "Waiting for the cluster." : seconds ? `Your turn: close a tab. Crashes resume in ${seconds} s.` : "";
    const figures = await ledger.show("writing", note);
    this.#how.options.onProgress?.(figures);
  }

  /** Waits until both nodes run and a new write is acknowledged, and returns the status. Nothing if the run ends first. */
  async #working() {
    const state = this.#state;
    const beganMs = runningMs();
    const inFlight = this.#writes + 1;
    for (; ; await this.#timer.sleep(state.problem ? LIFE_MS.max : WRITE_EVERY_MS)) {
      const isStopped = this.#how.isStopped();
      if (isStopped && state.problem) return;
      const isAcknowledged = this.#writes > inFlight && this.#isAcknowledged;
      if (!isAcknowledged && !hasExpired(beganMs, OVERDUE_MS)) continue;
      if (!isAcknowledged) await restoreIfLost(this.#lab);
      const status = await tabraft.status();
      if (creator() && (await tabraft.settings()).archive) this.#lab.memberIds = memberIds(status);
      else checkMajorityHasData(status);
      const lack = await firstLack(this.#needs, this.#lab, status);
      const problem = lack?.words ?? (isAcknowledged ? "" : status.nodes.find((node) => node.problem)?.problem ?? "No write is acknowledged.");
      if (problem && !hasExpired(beganMs, OVERDUE_MS)) continue;
      this.#notify((state.problem = problem));
      if (!problem) return status;
      if (this.#how.byItself && hasExpired(beganMs, PATIENCE_MS)) return;
      await this.#show();
    }
  }

  /** @param {Tabraft.Status} status */
  async #kill({ nodes, leader }) {
    // The disks of a visitor's cluster are never erased.
    const archive = creator() ? await tabraft.archive() : null;
    if (!this.#round.length) this.#round = ["leader", "follower", "both"].flatMap((kind) => (archive ? [false, true] : [false]).map((wipe) => ({ kind, wipe })));
    const [next] = this.#round.splice(Math.floor(Math.random() * this.#round.length), 1);
    // That call has checked every row.
    const wipe = next.wipe && archive?.state === "complete";
    const victims = nodes.filter(({ id, member }) => member && (next.kind === "both" || (id === leader) === (next.kind === "leader"))).map(({ id }) => id);
    await ledger.plan(victims, wipe);
    await new Promise((done) => (this.#onSent = () => done(undefined)));
    await this.#timer.sleep(Math.random() * KILL_WITHIN_MS);
    // Somebody else may be faster.
    await Promise.all(victims.map((id) => this.#lab.refusal(tabraft.crash(id, { wipe }))));
    this.#onSent = undefined;
    if (wipe) await restoreIfLost(this.#lab);
  }
}

/** A new tab doesn't revive nodes that died before it opened. @param {Tabraft.Lab} lab */
const takeOver = async (lab) => {
  await restoreIfLost(lab);
  for (const { id, state } of membersOf(await tabraft.status())) {
    if (state === "stopped" && id !== ownNode()) await lab.refusal(tabraft.start(id));
  }
};

/** Takes a step with the run's board, which goes away if the run moves or fails. @param {Tabraft.Lab} lab @param {() => Promise<string>} step */
const withBoard = async (lab, step) => {
  await ledger.open(lab.state.prefix);
  try {
    return await step();
  } catch (error) {
    await ledger.close();
    throw error;
  }
};

/** @param {Tabraft.Experiment} experiment @param {Tabraft.Lab} lab @param {Tabraft.Notify} notify @param {Tabraft.Stoppable} how */
export const writeAndKill = async (experiment, lab, notify, how) => {
  if (lab.state) await takeOver(lab);
  if (!lab.state?.prefix) lab.state = await begin(how.options);
  return withBoard(lab, async () => {
    await new Run(experiment, lab, notify, how).run();
    return `The run ended after ${counted(lab.state.deaths, "crash")}.`;
  });
};

/** @param {Tabraft.Lab} lab */
export const readEverything = (lab) =>
  withBoard(lab, async () => {
    const { acknowledged } = await ledger.show("reading", "Reading every write back…");
    await lab.until("the writes can't be read back", async () => {
      await (lab.state.problem ? restoreWithDisks : restore)(lab);
      return ledger.readBack(true).then(() => true, (error) => !isSetback(error) && Promise.reject(error));
    });
    const words = `Checked all ${counted(acknowledged, "write")}.`;
    lab.figures = await ledger.show("done", words);
    return words;
  });

/** @param {Tabraft.Lab} lab @returns {Tabraft.Finding[]} */
export const outcome = ({ state, figures }) => {
  const { acknowledged, missing, deaths, medianWaitMs, longestWaitMs } = figures;
  const writes = counted(acknowledged, "write");
  const nothingLost = {
    theory: "No acknowledged write is lost.",
    seen: missing.length ? `Missing or changed: ${missing.length.toLocaleString("en")} of ${writes}, first “${missing[0]}”.` : `Read back ${writes}, each with its value.`,
    holds: !missing.length,
    figures,
  };
  const waits = medianWaitMs === null ? "" : ` The median downtime was ${ms(medianWaitMs)}, and the longest measured one ${ms(longestWaitMs)}.`;
  const goesOn = {
    theory: "Writes go on if a tab restarts crashed nodes from their disks.",
    seen: state.problem ? `The run ended while it waited for the cluster: “${state.problem}”` : `They went on after ${counted(deaths.length, "crash")}.${waits}`,
    holds: !state.problem,
  };
  return deaths.length || state.problem ? [nothingLost, goesOn] : [nothingLost];
};
