// Experiments in which the page moves a simulated cluster by hand: it times nodes out and delivers single messages.
// People may try other moves at any time. The next step then begins again from the first logs.

import { Astray, EVERY_MS, isSetback, nodeOf, sleep, termAt } from "./lab.js";

/** How long people see each round of messages. */
const ROUND_MS = 350;
const TRIES_MAX = 5;
const MOVED = "This step first undoes your moves.";

/** Changes with everything that happens. @param {Tabraft.Moment} moment */
const placeOf = ({ run, events, acts, plays }) => [run, events, acts, plays].join();

/** The terms of a node's entries, as in `logs=`. @param {Tabraft.Status} status @param {number} id */
export const logOf = (status, id) => {
  const node = nodeOf(status, id);
  return Array.from({ length: node.lastIndex }, (_, n) => termAt(node, n + 1) ?? 1).join("");
};

export class Script {
  isWatched = false;
  #lab;

  /** @param {Tabraft.Lab} lab @param {Tabraft.Moment} moment */
  constructor(lab, moment) {
    this.#lab = lab;
    this.moment = moment;
  }

  /** Fails unless the cluster has changed only by so many acts of this script. @param {Promise<unknown>} call */
  async act(call, acts = 1) {
    const expected = placeOf({ ...this.moment, acts: this.moment.acts + acts });
    await call;
    this.moment = await tabraft.time();
    if (placeOf(this.moment) !== expected) throw new Astray("Something else has moved the cluster.");
  }

  async status() {
    const status = await this.#lab.status();
    await this.act(Promise.resolve(), 0);
    return status;
  }

  /** @param {number} id */
  timeOut = (id) => this.act(tabraft.time({ expire: id }));
  /** Also loses the messages that it has sent. @param {number} id */
  async crash(id) {
    await this.act(tabraft.crash(id));
    for (const sent of this.moment.coming.filter(({ from }) => from === id)) await this.act(tabraft.time({ event: sent.id, action: "drop" }));
  }
  /** @param {number} id */
  start = (id) => this.act(tabraft.start(id));

  /** Cuts both directions. @param {number} a @param {number} b */
  async cut(a, b) {
    await this.act(tabraft.link(a, b, { lossPct: 100 }));
    await this.act(tabraft.link(b, a, { lossPct: 100 }));
  }

  /** Delivers what is on its way among some nodes, then the answers, and so on. @param {number[]} ids */
  async exchange(ids, rounds = Infinity) {
    for (let round = 0; round < rounds; round++) {
      const due = this.moment.coming.filter(({ from, to }) => ids.includes(from) && ids.includes(to));
      if (!due.length) return;
      await this.status();
      if (this.isWatched) await sleep(ROUND_MS);
      for (const { id } of due.sort((a, b) => a.id - b.id)) await this.act(tabraft.time({ event: id, action: "now" }));
    }
  }

  /** Lets time pass. @param {number} ms */
  async wait(ms) {
    const { speed, ms: began } = this.moment;
    let now = await tabraft.time({ plays: true, speed: 2 });
    try {
      for (; now.plays && now.speed >= 2 && now.ms < began + ms; now = await tabraft.time()) {
        await this.#lab.status();
        await sleep(EVERY_MS);
      }
    } finally {
      this.moment.events = (await tabraft.time({ plays: false, speed })).events;
    }
    if (now.ms < began + ms) throw new Astray("Time was stopped.");
  }
}

/**
 * @typedef {object} Move
 * @property {(script: Script) => Promise<unknown>} move
 * @property {(status: Tabraft.Status) => string} result
 * @property {number} [after] The step whose result it begins with, counted from 1, if not the one before. 0 for the first logs.
 */

/**
 * Makes an experiment from moves. Its `outcome` finds the status after each of them in `lab.after`.
 * @param {string} logs
 * @param {Omit<Tabraft.Experiment, "nodes" | "steps"> & { steps: (Tabraft.Step & Move)[] }} experiment
 * @returns {Tabraft.Experiment}
 */
export const scripted = (logs, { steps, ...rest }) => {
  const begin = async () => {
    // Its open operations end with the run.
    void tabraft.stopLoad();
    return { ...(await tabraft.time({ logs })), events: 0, acts: 0, plays: false };
  };
  /** The first question is about these logs. @param {Tabraft.Lab} lab */
  const showLogs = async (lab) => {
    lab.place = placeOf(await begin());
  };
  /** The steps that lead from the first logs to a step. @param {number} n @returns {Move[]} */
  const wayTo = (n) => {
    const { after = n } = steps[n];
    return after === 0 ? [] : [...wayTo(after - 1), steps[after - 1]];
  };
  /** @param {Tabraft.Lab} lab @param {number} n */
  const take = async (lab, n) => {
    const { move, result, after = n } = steps[n];
    const script = new Script(lab, await tabraft.time());
    if (after < n || placeOf(script.moment) !== lab.place) {
      script.moment = await begin();
      for (const earlier of wayTo(n)) await earlier.move(script);
    }
    script.isWatched = true;
    await move(script);
    (lab.after ??= [])[n] = await script.status();
    lab.place = placeOf(script.moment);
    return result(lab.after[n]);
  };
  /** @param {Tabraft.Lab} lab */
  const notice = async (lab) => (placeOf(await tabraft.time()) === lab.place ? "" : MOVED);
  /** @param {Tabraft.Lab} lab @param {number} n @param {Tabraft.Notify} notify @returns {Promise<string>} */
  const retry = (lab, n, notify, tries = TRIES_MAX) =>
    take(lab, n).catch(async (error) => {
      if (!isSetback(error) || tries === 1) throw error;
      notify("The step was interrupted, and begins again.");
      lab.place = undefined;
      await sleep(ROUND_MS);
      return retry(lab, n, notify, error instanceof Astray ? tries : tries - 1);
    });
  return {
    ...rest,
    scripted: true,
    settings: { rules: "paper" },
    nodes: logs.split("-").length,
    query: `&logs=${logs}`,
    speed: 0.1,
    steps: steps.map(({ title, predict, page, why, entry }, n) => ({
      title,
      predict,
      page,
      why,
      entry,
      notice,
      before: n === 0 ? showLogs : undefined,
      look: (lab, notify = () => {}) => retry(lab, n, notify),
    })),
  };
};
