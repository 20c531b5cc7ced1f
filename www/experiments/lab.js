// @ts-nocheck -- it has no types, but a script with types imports it.
// What experiments are made of. run.js runs them.
//
// An experiment is an object:
//
//   id, title    the name in the address (`?experiment=id`), and the one on the page
//   about        a few sentences: what happens, and why it matters
//   nodes        how many members it needs; `query` adds parameters to the address of its own cluster
//   orMore       true if the cluster may also have more members than that
//   settings     settings that apply while it runs, as for `tabraft.configure`. All others have their defaults, except that
//                `revive` is "manual". The visitor's own settings return at its end
//   varies       the names of the settings that its steps change. A step with `needs` requires that all others stay as they are
//   labels       other names of the nodes, from node 1 on, to show beside their logs: ["", "(a)", "(b)"]
//   destroys     true if the cluster can't be used afterwards: it then runs only in a cluster of its own
//   replaces     true if it leaves the cluster with other members. It then runs only in a cluster of its own, too
//   durable      true if the results of its steps outlast a restart of the nodes. After a reload, the page then doesn't
//                repeat them. Steps may keep only JSON in `lab`
//   real         true if it needs real tabs or their storage, which simulated clusters and rooms don't have
//   salvages     true if nodes must read each other's disks, which they can't in a room
//   archive      true if its cluster needs an archive
//   speed        if it is about single messages: its own cluster is simulated, and time passes this fast there
//   scripted     true if its steps begin a new simulated run, and move time themselves: see script.js. The simulation
//                must be its own
//   portable     true if a paced run goes on in whichever tab of the cluster is in front. Steps may then keep only
//                JSON in `lab`, and `before` runs in one of the tabs only
//   steps        in order, each of one of these kinds:
//                  { ask, act(lab, how), seen(lab, status), wait(lab, status) }
//                                       a person acts: `ask` says what to do and where, and `act` does it
//                                       for them. `seen` returns a sentence once it has happened. Until
//                                       then, `wait` (optional) returns one about what is missing.
//                                       `broken(lab, status)` (optional) returns one if the result of an
//                                       earlier step is gone, which ends the experiment. `how.byItself` says that no
//                                       person takes part, and `how.canMove` that the run outlives its tab
//                  { page, look(lab) }  the page acts, because a person couldn't: `page` says what it does
//                                       and why; `look` does it and returns a sentence. The guide shows a warning if
//                                       `notice(lab)` (optional) returns one while the step waits, or if `look` calls
//                                       its second argument with one
//                  { page, stoppable: true, look(lab, notify, how) }
//                                       the page begins at once, and works until it is done or `how.isStopped()`. Stop
//                                       and End lead to the next step. `how.options` are those of `run`
//                  { look(lab) }        the page only looks, and returns a sentence
//                  `before(lab)` of any step runs first, and must change nothing. The guide shows `ask` only after that
//                  `needs` of any step is a list of functions of `lab` and `status`; needs.js has the usual ones. They are
//                  checked before and during the step, and what it sees counts only while all return nothing. Else:
//                    { words, at, repair() }  the guide shows `words`, and *Do it for me* calls `repair`. A run without a
//                                             person calls it too, unless `isOnRequest` is true
//                    { words, passes: true }  it goes away by itself
//                    { words, back }          a result is spoilt, so the run goes back to this step, counted from 0,
//                                             or with `true` to the start of the current one. `lab` is as it was then
//                  If a call of `tabraft` fails in a step with `needs`, the step can be tried again.
//                Any step can also have these, for the guide on the page:
//                  title     a few words for the list of steps: "Crash the leader"
//                  predict   a question to think about before the step. What the step returns should begin with the
//                            answer: "Yes." or "No."
//                  why       explains what happened: a sentence or two, or a function of `lab` that returns them
//                  entry     a function of `lab` that returns the index to mark in the logs when the step is done
//                  replay    true if the step is about its replay, which then gets a large button. Every step offers to
//                            replay the write of its `entry`, or else an election that was won during the step
//                  button    a label, if the person takes the step with the guide's main button: "Open a tab". Each
//                            press calls `act` at once, as browsers demand for opening a tab
//                  goesOn    true if the next step follows without a pause
//                  terms     words of Raft that matter here, as in the page's list of terms: ["term", "majority"]
//                  at        what the step refers to, to highlight it: test ids, separated by spaces ("put", "entry-5" or
//                            "node-2 crash-2"), or a function of `lab` and `status` that returns them. If it is a string
//                            with "put", the form gets an unused key
//   outcome(lab) rows of { theory, seen, holds }: what should be true, what happened, and whether they agree.
//                A row may have `figures` for scripts
//   after(lab)   restores what the experiment changed, however it ended

import { activity, hasTabs, isSimulated } from "./changes.js";
import { damageOf, findDamaged } from "./damage.js";
import { creator, harms } from "./own.js";
import { hasExpired, runningMs } from "./running_time.js";

export { isSimulated };

export const EVERY_MS = 60;
/** How often to look whether an experiment can start. */
const LOOK_EVERY_MS = 250;
export const PATIENCE_MS = 30_000;
/** A node that is starting or being revived counts as stopped after this time. */
const READY_MS = 2_000;

/** How fast time passes for this page's cluster. */
const speed = async () => (isSimulated() ? (await tabraft.time()).speed : 1);

/** The milliseconds that the cluster has had to work: its simulated time, or else the tab's running time. */
export const clock = async () => (isSimulated() ? (await tabraft.time()).ms : runningMs());

/** Whether the cluster has used up a time limit. `beganMs` is what `clock` returned at the start of the limit. */
export const isOverdue = async (beganMs, limitMs) => (isSimulated() ? (await clock()) - beganMs > limitMs : hasExpired(beganMs, limitMs));

export const sleep = (ms) => new Promise((done) => setTimeout(done, ms));

/** Has the map show a call as the client's last request, and returns the call. */
export const shown = (call, request) => {
  dispatchEvent(new CustomEvent("tabraftrequest", { detail: [call, request] }));
  return call;
};

/** Takes the last request off the map, because it belongs to what was done before this experiment. */
export const forgetRequest = () => dispatchEvent(new CustomEvent("tabraftrequest", { detail: [] }));

/** As in `tabraft`, for the reads that a step is about. The map shows these. writes.js has the writes. */
export const client = {
  /** @param {string} key @param {Tabraft.Read} [options] */
  get: (key, options) => shown(tabraft.get(key, options), [key, undefined, options?.node, options?.consistency === "stale"]),
};

/** A person ended the experiment. */
export class Stopped extends Error {
  name = "Stopped";
  code = "STOPPED";
}

/** Nothing can make the cluster work again. */
export class BeyondRepair extends Error {
  name = "BeyondRepair";
  message = "A majority has lost its data, so the experiment can't go on.";
}

/** A step can't go on as it has begun. `back` is as in a need. */
export class Astray extends Error {
  constructor(words, back) {
    super(words);
    this.back = back;
  }
}

/** Whether an error comes from the state of the cluster, so that another try may succeed. */
export const isSetback = (error) => error instanceof Astray || (Boolean(error?.code) && !["STOPPED", "CLOSED"].includes(error.code));

/** What the guide says about a setback. It stays while the cluster changes. */
export const noticeOf = (error) => (error instanceof Astray ? error.message : `The last try failed: “${error.message}”`);

/** Goes back to step `back` if `work` fails because of the cluster. */
export const orBack = (work, back, words) =>
  work.catch((error) => {
    throw isSetback(error) && error.back === undefined ? new Astray(words ?? noticeOf(error), back) : error;
  });

/** For each lab, a function of the status that throws if the current step lacks something. */
export const guards = new WeakMap();

/** At a lower speed, an election takes longer than people wait. */
const SPEED_MIN = 0.2;

/** Whether the page goes from one event to the next by itself. */
let isStepping = false;

/** Lets the time of a simulated cluster pass. */
export const play = async () => {
  if (!isSimulated() || isStepping) return;
  const { plays, speed, violation } = await tabraft.time();
  if (!violation && (!plays || speed < SPEED_MIN)) await tabraft.time({ plays: true, speed: Math.max(speed, SPEED_MIN) });
};

/** What a person can tell a running experiment: to stop, to go on, or to take the current step for them. */
export class Guidance {
  #ending = new AbortController();
  /** Whether `help` and `next` were called. A step resets them. */
  wantsHelp = false;
  wantsNext = false;
  #goOn = () => {};
  /** If set, `help` calls it at once. */
  onHelp;

  get signal() {
    return this.#ending.signal;
  }

  stop() {
    this.#ending.abort();
  }

  /** Has the page take the current step. */
  help() {
    this.wantsHelp = true;
    this.onHelp?.();
  }

  /** Ends the current pause. */
  next() {
    this.wantsNext = true;
    this.#goOn();
  }

  /** Waits until the person goes on. */
  async pause() {
    const { signal } = this;
    if (!signal.aborted) {
      await new Promise((done) => {
        this.#goOn = done;
        signal.addEventListener("abort", done, { once: true });
      });
    }
    if (signal.aborted) throw new Stopped("The experiment was stopped.");
  }
}

/** What one run of an experiment sees and remembers. */
export class Lab {
  /** The leaders seen so far: a set of ids for each term. */
  leaders = new Map();
  #signal;
  #keep;

  constructor(signal, keep = () => {}) {
    this.#signal = signal;
    this.#keep = keep;
  }

  /** Notes the progress, for the tab that continues or undoes the experiment if this one ends. */
  async keep() {
    await this.#keep();
  }

  /** From now on, nothing stops it, so that it can restore the cluster. */
  goOn() {
    this.#signal = new AbortController().signal;
  }

  /** The status, after asking every running node. Unless `isGuarded` is false, it fails if the step lacks something. */
  async status({ isGuarded = true } = {}) {
    if (this.#signal.aborted) throw new Stopped("The experiment was stopped.");
    const status = await tabraft.status();
    for (const { id, role, state, term } of status.nodes) {
      if (role !== "leader" || state !== "running") continue;
      if (!this.leaders.has(term)) this.leaders.set(term, new Set());
      this.leaders.get(term).add(id);
    }
    if (isGuarded) await guards.get(this)?.(status);
    return status;
  }

  /**
   * Reads the status until `wanted` returns something, and returns that. `what` says what is wrong until then, and
   * `pause` waits between two looks.
   */
  async until(what, wanted, patience = PATIENCE_MS, pause = () => sleep(EVERY_MS)) {
    const beganMs = await clock();
    for (;;) {
      const found = await wanted(await this.status());
      if (found) return found;
      if (await isOverdue(beganMs, patience)) throw new Astray(`Gave up after ${patience / 1000} s: ${what}.`);
      await pause();
    }
  }

  /**
   * As `until`, but then calls `act` with what it found. A simulated cluster goes from one event to the next meanwhile,
   * and stands still while the page acts. So the page can't act too late there.
   */
  async atOnce(what, wanted, act) {
    if (!isSimulated()) {
      const found = await this.until(what, wanted);
      await act(found);
      return found;
    }
    let { ms } = await tabraft.time({ plays: false });
    const step = async () => {
      const now = await tabraft.time({ step: true });
      await sleep((now.ms - ms) / Math.max(now.speed, SPEED_MIN));
      ms = now.ms;
    };
    isStepping = true;
    try {
      const found = await this.until(what, wanted, PATIENCE_MS, step);
      await act(found);
      return found;
    } finally {
      isStepping = false;
      await tabraft.time({ plays: true });
    }
  }

  /** Waits for a leader that all running members follow, and returns its status. */
  leader() {
    return this.until("no leader", leaderOf);
  }

  /** Waits for any leader, whoever follows it, and returns its status. */
  leading() {
    return this.until("no leader", (status) => nodeOf(status, status.leader));
  }

  /** Waits until all members run and have the same data, and returns the status. */
  settled() {
    return this.until("the nodes do not agree", (status) => isSettled(status) && status);
  }

  /** The code of the error that a call ends with, or "acknowledged" if it succeeds. */
  refusal(call) {
    return call.then(() => "acknowledged", (error) => (error instanceof Astray ? Promise.reject(error) : (error.code ?? String(error))));
  }

  /** Waits until this much of the cluster's time has passed. */
  async sleep(ms) {
    await sleep(ms / (await speed()));
  }
}

/** The leader's status, if all running members follow it. */
export const leaderOf = ({ leader, nodes }) => {
  const found = nodes.find(({ id, role, state }) => id === leader && role === "leader" && state === "running");
  const follows = (it) => it.state !== "running" || !it.member || (it.leader === leader && it.term === found.term);
  return found && nodes.every(follows) ? found : undefined;
};

/** Whether all members run and have the same data. */
const isSettled = (status) => {
  const leader = leaderOf(status);
  const equal = ({ member, state, applied, digest }) =>
    !member || (state === "running" && applied === leader.lastIndex && digest === leader.digest);
  return Boolean(leader) && status.nodes.every(equal);
};

/** Whether all links between these nodes are cut. */
export const areApart = async (ids) => {
  const cut = (await tabraft.links()).filter(({ fault }) => fault.lossPct === 100);
  return ids.every((a) => ids.every((b) => a === b || cut.some(({ from, to }) => from === a && to === b)));
};

/** Whether all links of this node are cut. */
export const isCutOff = async (id, { nodes }) => {
  const others = nodes.filter((node) => node.member && node.id !== id);
  const apart = await Promise.all(others.map((other) => areApart([id, other.id])));
  return apart.every(Boolean);
};

export const nodeOf = ({ nodes }, id) => nodes.find((node) => node.id === id);

/** The term of an entry in a node's log, according to its status; nothing if it is not there. */
export const termAt = (node, index) =>
  index <= node.lastIndex ? node.terms.findLast(([begins]) => begins <= index)?.[1] : undefined;

/** The nodes that belong to the cluster. A removed node stays in the status until it is wiped. */
export const membersOf = ({ nodes }) => nodes.filter(({ member }) => member);

/** Members that run but don't lead. */
export const followersOf = ({ leader, nodes }) =>
  nodes.filter(({ id, member, state }) => id !== leader && member && state === "running");

/** Whether a node runs and has the leader's data. */
export const caughtUp = (status, id) => {
  const [leader, node] = [leaderOf(status), nodeOf(status, id)];
  return Boolean(leader) && node.state === "running" && node.applied === leader.applied && node.digest === leader.digest;
};

export const ms = (time) => `${Math.max(1, Math.round(time)).toLocaleString("en")} ms`;

/** The codes of nodes whose data can't be used any more. */
const LOST = ["DAMAGED", "FORGOTTEN"];

export const isLost = ({ state, problemCode }) => state === "failed" && LOST.includes(problemCode);

/** No experiment destroys a disk of a visitor's cluster, so it is for the visitor to replace such a node. */
const isLeftLost = (node) => isLost(node) && !creator();

export const isAsleep = ({ problemCode }) => problemCode === "TAB_ASLEEP";

/** Whether this host of a node has ended: the node doesn't run, or has another host. */
export const hasEnded = (status, { id, epoch }) => {
  const node = nodeOf(status, id);
  return node.state !== "running" || node.epoch !== epoch;
};

/** Ends the experiment if nothing can repair its cluster. */
export const checkMajorityHasData = (status) => {
  if (membersOf(status).filter((node) => !isLost(node) && node.role !== "learner").length < status.quorum) throw new BeyondRepair();
};

/** Makes new nodes from the archive, if there is one and a majority has lost its data. A visitor's cluster keeps its members. */
export const restoreIfLost = async (lab) => {
  if (creator() && (await tabraft.settings()).archive && (await lab.refusal(tabraft.restoreFromArchive())) === "ARCHIVE_LOST") throw new BeyondRepair();
};

/** Repeats a call while it times out, because another tab is busy. @param {Lab} lab @param {() => Promise<unknown>} call */
export const retryOnTimeout = (lab, call) => {
  const succeeds = () => call().then(() => true, (error) => error.code !== "TIMEOUT" && Promise.reject(error));
  return lab.until("a tab does not answer", succeeds);
};

/** Heals all links, and starts all members that don't run. In a lesson's own cluster, it also replaces those whose data is lost. */
export const restore = async (lab) => {
  if ((await tabraft.settings()).archive && (await tabraft.archive()).state === "broken") await tabraft.repairArchive();
  await restoreIfLost(lab);
  await retryOnTimeout(lab, () => tabraft.heal());
  await lab.until("the nodes do not agree", async (status) => {
    // People may go on pressing buttons meanwhile.
    await play();
    if ((await tabraft.links()).length) await retryOnTimeout(lab, () => tabraft.heal());
    if (isSimulated() && (await tabraft.time()).violation) return true;
    let isNews = false;
    for (const { id, state } of membersOf(status).filter((node) => !isAsleep(node) && !isLeftLost(node))) {
      // A node that is being stopped still counts as running. `start` waits for its end.
      const code = await lab.refusal(state === "paused" ? tabraft.resume(id) : tabraft.start(id));
      // Another tab, or revival, may have started it first.
      isNews ||= code !== "ALREADY_RUNNING";
    }
    // Only a person can wake a tab.
    if (status.nodes.some(isAsleep)) return true;
    const now = await lab.status();
    const lost = membersOf(now).find(isLost);
    if (lost) {
      checkMajorityHasData(now);
      if (creator()) await lab.refusal(tabraft.replace(lost.id));
    }
    return !isNews && (isSettled({ ...status, nodes: status.nodes.filter((node) => !isLeftLost(node)) }) || (await tabraft.loadFigures())?.running);
  });
};

/** As `restore`, after making all disks work again. A node that doesn't run gets a working one when it starts. */
export const restoreWithDisks = async (lab) => {
  const { paused, disks } = await activity().faults();
  for (const id of paused) await lab.refusal(tabraft.resume(id));
  for (const [id] of disks) await lab.refusal(tabraft.disk(id, {}));
  await restore(lab);
};

/** Why an experiment needs another kind of cluster, if it does. */
export const mismatch = async (experiment, status) => {
  const { nodes: wanted, orMore, destroys, real, salvages, scripted, archive } = experiment;
  if (scripted && !isSimulated()) return "This experiment needs a simulated cluster.";
  if (salvages && !hasTabs() && !isSimulated()) return "Devices can't read each other's disks.";
  if (real && !hasTabs()) return "This experiment needs real tabs.";
  if (archive && !(await tabraft.settings()).archive) return "This experiment needs a cluster with an archive.";
  if (harms(experiment)) {
    const harm = scripted ? "begins the simulation again" : destroys ? "ruins its cluster" : "replaces members";
    return `This experiment ${harm}, so it needs a cluster of its own.`;
  }
  if (scripted) return false;
  const { length } = membersOf(status);
  return (orMore ? length < wanted : length !== wanted) && `This experiment needs ${orMore ? "at least " : ""}${wanted} nodes, not ${length}.`;
};

/** As `obstacle`, without waiting. `isFinal` means that waiting won't help. */
const inTheWay = async (experiment, status) => {
  const words = await mismatch(experiment, status);
  if (words) return { words, help: "move", isFinal: true };
  if (experiment.scripted) return;
  const members = membersOf(status);
  const idle = members.find(({ state }) => state !== "running");
  if (idle) {
    const { id, state, problem } = idle;
    if (isAsleep(idle)) return { words: problem, help: "move" };
    if (isLost(idle)) {
      return { words: `Node ${id} has lost its data.`, help: "move", isFinal: true };
    }
    if (state === "paused") return { words: `Node ${id} is paused.`, help: "resume", node: id };
    return { words: `Node ${id} ${state === "failed" ? "has failed" : "isn't running"}.`, help: "start", node: id };
  }
  const damaged = await findDamaged(members, { readsUnknown: true });
  if (damaged) return { words: `${damageOf(damaged)} Replace it first.`, help: "move", isFinal: true };
  if ((await activity().faults()).links.length) return { words: "Some links are faulty.", help: "heal" };
  const learner = members.find(({ role }) => role === "learner");
  if (learner) {
    return { words: `Node ${learner.id} has no vote. Click it, then press “Promote it to a voter”.`, help: "move" };
  }
  if ((await tabraft.loadFigures())?.running) return { words: "The load is running.", help: "unload" };
};

/**
 * What keeps an experiment from starting: a sentence, what helps, and the node that this is for. Nothing if it can
 * start. It has `patienceMs` to go away by itself, as nodes may be just starting.
 */
export const obstacle = async (experiment, patienceMs = READY_MS, lab = new Lab(new AbortController().signal)) => {
  const beganMs = runningMs();
  for (;;) {
    const found = await inTheWay(experiment, await lab.status());
    if (!found || found.isFinal || hasExpired(beganMs, patienceMs)) return found;
    await sleep(LOOK_EVERY_MS);
  }
};

/** Calls a field that may be a function. */
export const valueOf = (field, ...args) => (typeof field === "function" ? field(...args) : field) ?? "";
