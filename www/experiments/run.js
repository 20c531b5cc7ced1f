// Runs an experiment from its first step to its outcome, and goes back if a step must be taken again.

import { Moved, activity, noteDurably } from "./changes.js";
import { conditionsOf } from "./conditions.js";
import { hideInside, showInside } from "./inside.js";
import { Astray, EVERY_MS, Lab, forgetRequest, isSetback, isSimulated, leaderOf, noticeOf, obstacle, play, retryOnTimeout, sleep, valueOf } from "./lab.js";
import { creator } from "./own.js";
import { Attempt } from "./step.js";
import { save } from "./stored.js";
import { deleteOwn, timeWrite } from "./writes.js";

/** @typedef {import("./changes.js").Turn} Turn */
/** @typedef {{ id: string, steps: number, progress?: NonNullable<Turn["taken"]>["progress"], data?: object }} Saved */

/** How often a run without a person goes back before it gives up. */
const SETBACKS_MAX = 3;

/** Gives all nodes the experiment's settings, until its activity ends. @param {Tabraft.Experiment} experiment @param {Lab} lab @param {Turn} turn */
const applySettings = (experiment, lab, turn) => retryOnTimeout(lab, async () => activity().replace(turn.activityId, await conditionsOf(experiment)));

/** Waits until an experiment can start, and applies its settings. @param {Tabraft.Experiment} experiment @param {Lab} lab @param {Turn} turn */
const prepare = async (experiment, lab, turn) => {
  // A script moves time itself. The other experiments would wait for ever in a stopped simulation.
  if (!experiment.scripted) await play();
  const found = await obstacle(experiment, undefined, lab);
  if (found) throw new Error(found.words);
  await applySettings(experiment, lab, turn);
  if (!experiment.scripted && !experiment.steps[0]?.needs) await lab.settled();
  await lab.keep();
  await noteDurably(String(experiment.title));
};

/** The lab that steps get. */
class WritingLab extends Lab {
  /** @param {string} name @param {Tabraft.Value} [value] */
  writes(name, value) {
    return timeWrite(this, name, value);
  }
}

/** Deletes the page's keys from a visitor's cluster. If that fails, they stay until the next experiment ends. @param {Tabraft.Lab} lab */
export const cleanUp = async (lab) => {
  if (creator() || !leaderOf(await lab.status())) return;
  // While simulated time stands still, no call ends.
  if (isSimulated() && !(await tabraft.time()).plays) return;
  await deleteOwn(lab).catch((error) => console.warn(`tabraft: an experiment's keys could not be deleted: ${error.message}`));
};

/** What the steps keep in a lab. @param {object} lab */
const dataOf = (lab) => Object.fromEntries(Object.entries(lab).filter(([name]) => name !== "leaders"));

/**
 * A lab that keeps its note in `turn`, with the progress that `progressOf` returns. It has what an earlier turn left.
 * @param {Tabraft.Experiment} experiment @param {AbortSignal} signal @param {Turn} turn @param {() => object | undefined} progressOf
 */
const labOf = ({ id, title }, signal, turn, progressOf) => {
  let kept = "";
  const lab = new WritingLab(signal, () => {
    const leaders = [...lab.leaders].map(([term, ids]) => [term, [...ids]]);
    const progress = progressOf() && { ...progressOf(), id, data: dataOf(lab), leaders };
    // Each change of the note wakes the other tabs.
    const text = JSON.stringify({ title, progress });
    if (text !== kept) turn.note(JSON.parse((kept = text)));
  });
  if (!turn.taken?.progress) return lab;
  const { progress } = turn.taken;
  return Object.assign(lab, progress.data, { leaders: new Map(progress.leaders.map(([term, ids]) => [term, new Set(ids)])) });
};

/**
 * Runs an experiment, and returns the rows of its outcome.
 * @param {Tabraft.Experiment} experiment
 * @param {Tabraft.How & { paced: boolean, reloaded?: Saved }} how With `byItself` it takes all steps. Otherwise it waits for a person to
 *   take each, or to ask for help. With `paced`, the person also decides when the page acts and when the next step
 *   begins. With `canMove`, other tabs may take it over: see changes.js. `reloaded` is how far it came before a reload.
 * @param {Tabraft.Tell} report Gets a step's number, "now" or "done", a sentence about what is missing or what
 *   happened, and `at` or `why` of the step.
 * @param {import("./lab.js").Guidance} guidance
 * @param {Turn} turn
 */
export const run = async (experiment, how, report, guidance, turn) => {
  const { done = [], isPaused = false, hasBegun = false, notice = "" } = turn.taken?.progress ?? how.reloaded?.progress ?? {};
  const progress = { done, isPaused, hasBegun, notice };
  let repeats = how.reloaded?.progress ? 0 : (how.reloaded?.steps ?? 0);
  let isOffered = Boolean(turn.taken);
  const lab = labOf(experiment, guidance.signal, turn, () => (isOffered ? progress : undefined));
  Object.assign(lab, how.reloaded?.data);
  /** @param {Partial<typeof progress>} changes */
  const advance = (changes) => {
    Object.assign(progress, changes);
    // A reload ends this tab's nodes, so the page must repeat the steps whose results aren't durable.
    const results = experiment.durable && !isSimulated() ? { progress, data: dataOf(lab) } : {};
    if (how.paced && !how.canMove) save("sessionStorage", "experiment", { id: experiment.id, steps: Math.max(repeats, done.length), ...results });
    return lab.keep();
  };
  const stay = () => {
    if (turn.hasMoved()) throw new Moved();
  };
  /** @type {Tabraft.Tell} */
  const tell = (...what) => {
    stay();
    report(...what);
  };
  const pauseIfDue = async () => {
    if (!progress.isPaused) return;
    await guidance.pause();
    await advance({ isPaused: false });
  };
  /** The lab's data before each step that began in this tab. */
  const saved = [{}];
  /** Forgets what was seen from step `to` on. @param {number} to @param {string} reason */
  const goBack = (to, reason) => {
    const isEarlier = to < done.length;
    if (saved[to]) {
      for (const name of Object.keys(dataOf(lab))) Reflect.deleteProperty(lab, name);
      Object.assign(lab, saved[to]);
    }
    if (to === 0) lab.leaders.clear();
    if (isEarlier) guidance.wantsHelp = false;
    done.length = to;
    repeats = 0;
    return advance({ hasBegun: false, notice: `${reason} ${isEarlier ? `Back to step ${to + 1}.` : "This step begins again."}` });
  };
  /** @param {number} n @param {string} seen */
  const complete = async (n, seen) => {
    const step = experiment.steps[n];
    // Asking for help again, after the step was taken, doesn't count for the next one.
    guidance.wantsHelp = false;
    const why = valueOf(step.why, lab);
    const entry = valueOf(step.entry, lab) || undefined;
    done.push([seen, why, Date.now(), entry]);
    saved[n + 1] = dataOf(lab);
    await advance({ hasBegun: false, isPaused: how.paced && !step.goesOn && done.length >= repeats, notice: "" });
    // In slow motion, the picture stays while a person reads about it.
    const holdsTime = how.paced && step.page && !experiment.scripted && experiment.speed !== undefined && isSimulated();
    try {
      tell(n, "done", seen, why, { entry });
      await Promise.all([pauseIfDue(), holdsTime && tabraft.time({ plays: false })]);
    } finally {
      if (holdsTime) await tabraft.time({ plays: true });
    }
  };
  const finish = async () => {
    hideInside();
    // However it ended here, the tab that has taken over restores the cluster.
    stay();
    isOffered = false;
    save("sessionStorage", "experiment");
    await lab.keep();
    lab.goOn();
    // The visitor may have changed a setting, so that the nodes couldn't agree again.
    await applySettings(experiment, lab, turn);
    await experiment.after?.(lab);
    await cleanUp(lab);
    await noteDurably();
    turn.note();
  };
  // The panel hides the logs. Steps that need it open it.
  showInside();
  if (!turn.taken) {
    forgetRequest();
    tell(0, "now", "Starting…", "", { isPreparing: true });
    await prepare(experiment, lab, turn);
  }
  try {
    if (turn.taken) await applySettings(experiment, lab, turn);
    isOffered = how.canMove;
    done.forEach(([seen, why, atMs = 0, entry], n) => tell(n, "done", seen, why, { atMs, entry }));
    await advance({});
    await pauseIfDue();
    for (let setbacks = 0; done.length < experiment.steps.length; ) {
      const n = done.length;
      const mode = n < repeats ? { ...how, byItself: true, paced: false } : how;
      if (n < repeats) progress.notice = "The reload restarted the nodes, so the page repeats your steps.";
      try {
        const seen = (await new Attempt({ experiment, lab, how: mode, guidance, progress, tell, stay }, n).take()) ?? "";
        await complete(n, n + 1 === repeats ? `${seen} The page repeated your steps after the reload.` : seen);
      } catch (error) {
        if (!experiment.steps[n].needs || !isSetback(error) || (how.byItself && ++setbacks > SETBACKS_MAX)) throw error;
        const back = error instanceof Astray ? error.back : undefined;
        await goBack(typeof back === "number" ? Math.min(back, n) : n, noticeOf(error));
        // A call that keeps failing at once would block the page.
        await sleep(EVERY_MS);
      }
    }
    return await experiment.outcome(lab);
  } finally {
    await finish();
  }
};
