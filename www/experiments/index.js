// The library of experiments, as `window.tabraftExperiments`. In the console:
//
//   tabraftExperiments.add({ id: "mine", title: "Mine", about: "...", nodes: 3, steps: [...], outcome: ... })
//
// `lab.js` describes the fields of an experiment.

import { bothDisks } from "./archive.js";
import { aWrite } from "./log.js";
import { damagedLog, fullDisk, twoNodes } from "./disks.js";
import { firstElection, leaderCrash, pausedLeader, staleLeader } from "./elections.js";
import { endurance } from "./endurance.js";
import { sameId } from "./hosts.js";
import { alone, busyWith, canMove, canTake, cutShort, hasTabs, isBusy, mend, ongoing, waiting, watch, whenLoaded } from "./changes.js";
import { Guidance, Lab, isSimulated, mismatch, obstacle, play } from "./lab.js";
import { restoreAfterSlowWrite } from "./follower.js";
import { lostQuorum, members } from "./members.js";
import { OWN, creator, harms } from "./own.js";
import { figure7, figure8, preVote, splitVote } from "./paper.js";
import { cleanUp, run } from "./run.js";
import { salvage } from "./salvage.js";
import { compaction, farBehind } from "./snapshots.js";
import { load } from "./stored.js";
import { closeTab } from "./tabs.js";

/** Where a newcomer begins, in this order: each uses terms that the ones before have explained. */
const basics = [closeTab, aWrite, leaderCrash, firstElection, staleLeader, members];

const more = [
  splitVote,
  figure7,
  figure8,
  preVote,
  pausedLeader,
  compaction,
  farBehind,
  salvage,
  twoNodes,
  bothDisks,
  endurance,
  sameId,
  fullDisk,
  damagedLog,
  lostQuorum,
];

const library = [...basics, ...more];

/** Real nodes can't be moved by hand. If a script runs these there, they use faulty links instead. */
const FOR_REAL_NODES = new Map([
  [figure8, async () => (await import("./figure8.js")).figure8],
  [splitVote, async () => (await import("./split.js")).splitVote],
]);

/** Whether an experiment needs another kind of cluster than this page's. */
const isMisplaced = ({ real, speed }) => (real && !hasTabs()) || (speed !== undefined && !isSimulated());

/** The parameters of an experiment's own cluster. */
const engineOf = ({ real, speed }) => {
  const engine = speed !== undefined || ((isSimulated() || !isSecureContext) && !real) ? "&engine=sim" : "";
  return speed === undefined ? engine : `${engine}&speed=${speed}`;
};

const clusterName = () => new URLSearchParams(location.search).get("cluster") ?? "";

/** The cluster that the course uses for an experiment, again and again. */
const lessonCluster = (id) => `${OWN}${id}-lesson`;

/** Who takes a step: a person, the page in their place, or nobody, if the step only looks. */
const taker = ({ act, page, stoppable }) => (act || stoppable ? "person" : page ? "page" : "nobody");

/** The fields of an experiment and of its steps. A misspelt one of the first list would change what happens. */
const FIELDS = {
  experiment: [["id", "title", "about", "nodes", "orMore", "query", "destroys", "real", "speed", "steps", "outcome", "after", "settings"], ["varies", "replaces", "durable", "archive", "salvages", "portable", "scripted", "labels"]],
  step: [["ask", "act", "seen", "page", "look", "broken"], ["wait", "before", "title", "predict", "why", "terms", "at", "button", "goesOn", "needs", "notice", "entry", "stoppable", "replay"]],
};

/** How many letters must be added, removed or changed to turn one word into the other. */
const edits = (one, other) => {
  let row = Array.from({ length: other.length + 1 }, (_, i) => i);
  for (const [i, letter] of [...one].entries()) {
    const next = [i + 1];
    for (let j = 0; j < other.length; j++) {
      next.push(Math.min(row[j] + (letter === other[j] ? 0 : 1), row[j + 1] + 1, next[j] + 1));
    }
    row = next;
  }
  return row.at(-1);
};

/** Refuses a field that is probably misspelt. Warns about other unknown ones, which may be the author's own. */
const heed = (what, given) => {
  const [decisive, other] = FIELDS[what];
  const known = [...decisive, ...other];
  for (const name of Object.keys(given).filter((it) => !known.includes(it))) {
    const near = known.filter((it) => !(it in given) && edits(name.toLowerCase(), it) <= Math.ceil(it.length / 4));
    const message = `The ${what} has an unknown field: ${name}.${near.length ? ` Did you mean ${near[0]}?` : ""}`;
    if (decisive.includes(near[0])) throw new TypeError(message);
    console.warn(`tabraftExperiments: ${message}`);
  }
};

let running;
let isScripted;
/** The id of the experiment that this tab was opened to start, until it runs. */
let requested;
/** How far that one came before a reload. */
let saved;
let ended = Promise.resolve();

/** Undoes the changes of an experiment whose tab has ended. */
const restore = async () => {
  const lab = new Lab(new AbortController().signal);
  await restoreAfterSlowWrite(lab);
  await cleanUp(lab);
};

/** A step may be waiting for a call, which never ends while simulated time stands still. */
const letTimePass = () => isBusy() && !isScripted && play().catch((error) => console.warn(`tabraftExperiments: ${error.message}`));

globalThis.tabraftExperiments = {
  /** All experiments, as the page lists them. */
  list: () =>
    library.map(({ id, title, about, nodes, query = "", destroys = false, real = false, portable = false, scripted = false, labels = [], speed, steps }) => ({
      id,
      title,
      about,
      // The name is new each time, and so is the cluster.
      link: `?cluster=${OWN}${id}-${Date.now().toString(36)}&nodes=${nodes}${query}${engineOf({ real, speed })}&experiment=${id}`,
      // The course uses its cluster again, and real tabs where it can.
      lesson: `?cluster=${destroys ? `${OWN}${id}-${Date.now().toString(36)}` : lessonCluster(id)}&nodes=${nodes}${query}${engineOf({ real: real || isSecureContext, speed })}&experiment=${id}`,
      isLesson: clusterName() === lessonCluster(id),
      // So the ones that were added are visible at once.
      basic: !more.some((it) => it.id === id),
      // The list is read before the cluster exists, so only its name is known. `startLink` has the last word.
      elsewhere: isMisplaced({ real, speed }) || (destroys && !clusterName().startsWith(`${OWN}${id}-`)),
      portable,
      scripted,
      stoppable: steps.some((step) => step.stoppable),
      labels,
      steps: steps.map((step) => ({
        taker: taker(step),
        words: step.ask ?? step.page ?? "",
        title: step.title ?? "",
        predict: step.predict ?? "",
        terms: step.terms ?? [],
        replay: Boolean(step.replay),
        button: step.button ?? (step.stoppable ? "Stop" : ""),
      })),
    })),

  /** One experiment as it was written, to read or to copy. */
  of: (id) => library.find((it) => it.id === id),

  /** Adds an experiment at the top of the list, or replaces the one with the same id. */
  add: (experiment) => {
    if (typeof experiment !== "object" || !experiment) throw new TypeError("An experiment must be an object.");
    heed("experiment", experiment);
    if (Array.isArray(experiment.steps)) experiment.steps.forEach((step) => heed("step", step));
    for (const name of ["id", "title", "about", "nodes", "steps", "outcome"]) {
      if (experiment?.[name] === undefined) throw new TypeError(`An experiment needs ${name}.`);
    }
    for (const { ask, act, seen, look } of experiment.steps) {
      if (!look && !(ask && act && seen)) throw new TypeError("A step needs either look, or ask, act and seen.");
    }
    const same = library.findIndex(({ id }) => id === experiment.id);
    if (same >= 0) library.splice(same, 1);
    library.unshift(experiment);
    dispatchEvent(new Event("tabraftexperiments"));
  },

  /** Runs an experiment, after stopping the one before, or continues a portable one from another tab. See run.js. */
  run: async (id, byItself = true, tell = () => {}, paced = false) => {
    const experiment = tabraftExperiments.of(id);
    if (!experiment) throw new Error(`There is no experiment ${id}. Choose one of these: ${library.map((it) => it.id).join(", ")}.`);
    const options = typeof byItself === "object" && byItself ? byItself : {};
    // The guide must learn that it no longer waits, or it would miss a later offer of the same experiment.
    if (requested) queueMicrotask(() => dispatchEvent(new Event("tabraftexperiments")));
    const reloaded = id === requested ? saved : undefined;
    requested = undefined;
    running?.stop();
    const mine = (running = new Guidance());
    const how = { byItself: Boolean(byItself), options, paced, reloaded, canMove: Boolean(experiment.portable && paced && !byItself && canMove()) };
    const tab = { title: experiment.title, takes: how.canMove ? id : undefined, isEndurance: id === "endurance", stop: () => mine.stop(), restore };
    const variant = (!isSimulated() && FOR_REAL_NODES.get(experiment)) || (() => experiment);
    isScripted = experiment.scripted;
    const outcome = ended.then(() => alone(async (turn) => run(await variant(), how, tell, mine, turn), tab));
    // The next one waits until this one has restored the cluster.
    ended = busyWith(outcome);
    return outcome;
  },

  /**
   * What keeps an experiment from starting, as `{ words, help, node }`; nothing if it can start. It has `patienceMs`
   * to go away by itself. What a running experiment has changed doesn't count, because it is restored first.
   */
  obstacle: async (id, patienceMs) => {
    if (isBusy() || canTake(id)) return undefined;
    const experiment = tabraftExperiments.of(id);
    // It would run here, too, but too fast to follow.
    if (experiment.speed !== undefined && !isSimulated()) {
      return { words: "This experiment needs a simulated cluster.", help: "move" };
    }
    return obstacle(experiment, patienceMs);
  },

  /** The address that starts an experiment in another cluster, if the open one doesn't suit it or would lose members. */
  startLink: async (id) => {
    const experiment = tabraftExperiments.of(id);
    // Another page wouldn't know one that was added here.
    if (![...basics, ...more].includes(experiment) || canTake(id)) return undefined;
    const { link, lesson, isLesson, elsewhere } = tabraftExperiments.list().find((it) => it.id === id);
    // What another experiment leaves behind may not suit this one. A script even leaves its own logs and rules, and stopped time.
    const isTaken = library.some((it) => it.id !== id && clusterName().startsWith(`${OWN}${it.id}-`)) || (isScripted && !experiment.scripted);
    if (elsewhere || isTaken || (isBusy() ? harms(experiment) : await mismatch(experiment, await tabraft.status()))) return `${isLesson ? link : lesson}#start`;
  },

  /** The id of the experiment that this tab should continue or start now. The event `tabraftexperiments` tells of changes. */
  waiting: () => waiting() ?? requested,

  ongoing,

  /** Restores what the current step needs, and takes it for a person. */
  help: () => {
    running?.help();
    letTimePass();
  },

  /** Goes on to the next step of a paced experiment, or has the page take its own step. */
  next: () => running?.next(),

  /** The title of an experiment whose tab has ended, while its changes are being undone. */
  cutShort,

  /** Undoes such changes now. The page does it by itself, too. */
  mend: () => mend(restore),

  /** Stops the running experiment, which then restores the cluster. */
  stop: () => {
    running?.stop();
    letTimePass();
  },
};

/** With `#start`, the experiment in the address starts without a press, but only once, and only in a cluster of its own. */
const startIfRequested = async () => {
  const id = new URLSearchParams(location.search).get("experiment");
  history.replaceState(history.state, "", location.pathname + location.search);
  // A simulated cluster may stand still.
  await (isSimulated() ? tabraft.ready : new Lab(new AbortController().signal).settled());
  if (running || !id || creator() !== id) return;
  requested = id;
  dispatchEvent(new Event("tabraftexperiments"));
};

/** After a reload, a lesson comes back to its step. In a visitor's own cluster, nothing happens without a press. */
const resume = async () => {
  const found = creator() && (await load("sessionStorage", "experiment"));
  if (!found || found.id !== new URLSearchParams(location.search).get("experiment")) return;
  await mend(restore);
  saved = found;
  await startIfRequested();
};

// If the cluster doesn't work, the guide says why.
whenLoaded(() => (location.hash === "#start" ? startIfRequested() : resume()).catch(() => {}));
watch(restore);
dispatchEvent(new Event("tabraftexperiments"));
