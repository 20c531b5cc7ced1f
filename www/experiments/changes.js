// What a running experiment has changed ends with its tab, unless the experiment goes on in another one.
//
// While an experiment runs, its tab holds a lock, and a note in `localStorage` has its title. The
// cluster's other tabs wait for the lock. If it is free and the note is still there, the experiment's tab was
// closed, reloaded or killed, so the first of them undoes the changes. A simulated cluster ends with its tab anyway.
// A killed browser loses its last changes to `localStorage`, so IndexedDB has the title too. Settings need no undo: see
// conditions.js. Only the notes of earlier builds have `settings` and `measure`.
//
// The note of a portable experiment also has its progress. A visible tab is offered such an experiment when it loads,
// when it becomes visible, and when the lock becomes free. It takes it by stealing the lock and beginning a new turn.
// An offer is for one turn only, so two visible tabs don't take it back and forth. A hidden tab's turn is always on offer.

/**
 * @typedef {object} Progress How far a portable experiment is.
 * @property {string} id
 * @property {[seen: string, why: string, atMs?: number, entry?: number][]} done The finished steps.
 * @property {string} [notice] Why the run has gone back, or what has failed.
 * @property {boolean} isPaused Whether the person has yet to go on from the last of them.
 * @property {boolean} hasBegun Whether `before` of the next step has run.
 * @property {{ tabsFor?: number[] }} data What the steps keep in the lab. `tabsFor` lists the nodes that the experiment gives a tab.
 * @property {[number, number[]][]} leaders
 */
/** @typedef {{ title: string, progress?: Progress }} Content */
/** @typedef {Content & { turn: number, atMs: number, isHidden?: boolean, wasWriting?: boolean, settings?: Partial<Tabraft.LiveSettings>, measure?: object }} Note */
/**
 * @typedef {object} Turn One tab's part of a run.
 * @property {number} activityId The id of the activity that holds the lock and the experiment's settings.
 * @property {Note} [taken] The note that it continues from.
 * @property {(content?: Content) => void} note Replaces or deletes the note, unless the experiment has moved.
 * @property {() => boolean} hasMoved
 */

/** A portable experiment that no tab has run for this long is undone. */
const ABANDONED_MS = 10 * 60_000;
/** How often its tab notes that it still runs. */
const RENEW_MS = 20_000;

/** @param {string} name */
export const parameter = (name) => new URLSearchParams(location.search).get(name);

/** Whether this page's cluster is simulated. That is known as soon as `tabraft` exists. */
export const isSimulated = () => document.documentElement.dataset.engine === "sim";

/** Whether this page can reach the tabs and the disks of all nodes. */
export const hasTabs = () => !isSimulated() && !parameter("room");

/** Whether portable experiments can move to and from this page. */
export const canMove = () => hasTabs() && !["none", "node"].includes(parameter("view") ?? "");

/** Calls `then` as soon as `tabraft` exists. @param {() => unknown} then */
export const whenLoaded = (then) => (globalThis.tabraft ? then() : addEventListener("tabraft", then, { once: true }));

/** See web/tab/src/console/activity.rs. @returns {Record<string, (...values: unknown[]) => Promise<any>>} */
export const activity = () => Reflect.get(globalThis, "tabraftActivity");

/** @param {unknown} error */
const warnOfStorage = (error) => console.warn(`tabraft: the experiment's changes will stay if its tab is closed: ${error}`);

/** Notes in IndexedDB which experiment is about to cause faults, or that none is left. @param {string} [title] */
export const noteDurably = async (title) => {
  if (hasTabs()) await activity().note(title).catch((error) => ["CLOSED", "RESET"].includes(error.code) || warnOfStorage(error));
};

/** Switches *Keep writing*, which is off while an experiment needs the log. Returns whether it was on. @param {boolean} isOn */
const keepWriting = async (isOn) => hasTabs() && Boolean(await activity().keepWriting(isOn));

/** Another tab has taken the experiment over. */
export class Moved extends Error {
  name = "Moved";
  message = "The experiment goes on in another tab.";
}

const PREFIX = "tabraft.experiment/";
let cluster = "";
export const learnCluster = async () => (cluster ||= (await tabraft.status()).cluster);
/** The lock that the activity of an experiment or a measurement holds. This file requests it only to undo or offer an experiment. */
const lockName = () => `tabraft/experiment/${cluster}`;
const announce = () => dispatchEvent(new Event("tabraftexperiments"));

/** @returns {Note | undefined} */
const read = () => {
  try {
    return JSON.parse(localStorage.getItem(PREFIX + cluster) ?? "null") ?? undefined;
  } catch {
    return undefined;
  }
};

/** Whether an experiment has opened this tab for the node that `host` names. */
let isOpenedForNode = false;

/** After its experiment, such a tab is an ordinary one. With `host`, it would start only one node when it is opened again. */
const unpinIfOver = () => {
  if (!isOpenedForNode || read()) return;
  isOpenedForNode = false;
  void activity().unpin();
};

/** Without storage, only an interrupted experiment suffers. @param {Note} [note] */
const write = (note) => {
  try {
    note ? localStorage.setItem(PREFIX + cluster, JSON.stringify(note)) : localStorage.removeItem(PREFIX + cluster);
  } catch (error) {
    warnOfStorage(error);
  }
  unpinIfOver();
};

/** The note of an experiment that can go on in another tab. */
const portable = () => {
  const note = read();
  return note?.progress && Date.now() - note.atMs < ABANDONED_MS ? note : undefined;
};

/** The id of the portable experiment that is under way in any tab. */
export const ongoing = () => portable()?.progress?.id;

/** Whether this page can take this experiment over. @param {string} id */
export const canTake = (id) => canMove() && ongoing() === id;

/** How many experiments run in this tab, or wait until the one before has restored the cluster. */
let underWay = 0;
/** The turn that this tab may take over. @type {number | undefined} */
let offered;
/** What `waiting` and `ongoing` returned at the last look. */
let announced = JSON.stringify([null, null]);

export const isBusy = () => underWay > 0;

/** The id of the experiment that this tab should continue now. */
export const waiting = () => {
  const note = canMove() && !isBusy() && !document.hidden ? portable() : undefined;
  return note?.turn === offered || note?.isHidden ? note?.progress?.id : undefined;
};

/** Sends the event if `waiting` or `ongoing` has changed. */
const announceWaiting = () => {
  const ids = JSON.stringify([waiting(), ongoing()]);
  if (announced === ids) return;
  announced = ids;
  announce();
};

const offer = () => {
  offered = document.hidden ? undefined : portable()?.turn;
  announceWaiting();
};

/** Counts a run until it has ended. @param {Promise<unknown>} run */
export const busyWith = async (run) => {
  underWay += 1;
  offered = undefined;
  // Not at once, because the caller of `run` may be a listener.
  queueMicrotask(announceWaiting);
  await run.catch(() => {});
  underWay -= 1;
  announceWaiting();
};

/** @type {string | undefined} */
let undoing;

/** The title of the interrupted experiment whose changes are being undone. */
export const cutShort = () => undoing;

/** Undoes the changes in the note, if there is one. The caller holds the lock. @param {() => Promise<void>} restore */
const undo = async (restore) => {
  const left = read();
  if (!left) return;
  if (left.progress) write({ ...left, progress: undefined });
  undoing = left.title;
  announce();
  try {
    if (left.measure) return await activity().undoMeasurement();
    if (left.settings) await tabraft.configure(left.settings);
    await restore();
    if (left.wasWriting) await keepWriting(true);
    await noteDurably();
    write();
  } finally {
    undoing = undefined;
    announce();
  }
};

/**
 * Runs an experiment as an activity, so that no tab runs another experiment or a measurement in the same cluster.
 * @template T
 * @param {(turn: Turn) => Promise<T>} run
 * @param {object} how
 * @param {string} how.title
 * @param {string} [how.takes] The id of a portable experiment. If it is under way in another tab, this tab takes it over.
 * @param {boolean} how.isEndurance Whether it is the endurance run, whose crashes get no rows in *What happened*.
 * @param {() => void} how.stop Ends `run`, because another tab has taken over.
 * @param {() => Promise<void>} how.restore As for `mend`.
 * @returns {Promise<T>}
 */
export const alone = async (run, { title, takes, isEndurance, stop, restore }) => {
  if (!isSimulated()) await learnCluster();
  const isPortable = takes !== undefined;
  const steal = isPortable && canTake(takes);
  const activityId = await activity().begin(String(title), isPortable, steal, isEndurance);
  let isOver = false;
  let turn = Infinity;
  let wasWriting = false;
  let renewing;
  let renew = () => {};
  // A tab that was frozen may read the note before it hears that its lock is gone.
  const hasMoved = () => isOver || (read()?.turn ?? 0) > turn;
  const hold = async () => {
    if (isSimulated()) return run({ activityId, note: () => {}, hasMoved: () => false });
    const taken = steal ? portable() : undefined;
    if (!taken && (read()?.progress || read()?.measure)) await undo(restore);
    wasWriting = (await keepWriting(false)) || Boolean(read()?.wasWriting);
    turn = Math.max(Date.now(), (read()?.turn ?? 0) + 1);
    /** @type {Content | undefined} */
    let last;
    /** @param {Content} [content] */
    const note = (content) => {
      // Starting over deletes the note, and the run must not come back.
      if (last && !read()) return;
      last = content;
      if (!hasMoved()) write(content && { ...content, wasWriting, turn, atMs: Date.now(), isHidden: document.hidden });
    };
    if (taken?.settings) await tabraft.configure(taken.settings);
    if (taken) note(taken);
    renew = () => last?.progress && note(last);
    renewing = setInterval(renew, RENEW_MS);
    document.addEventListener("visibilitychange", renew);
    return run({ activityId, taken, note, hasMoved });
  };
  const stopIfStolen = async () => {
    await activity().lost(activityId);
    isOver = true;
    stop();
    throw new Moved();
  };
  try {
    return await Promise.race([stopIfStolen(), hold()]);
  } finally {
    const isElsewhere = hasMoved();
    isOver = true;
    clearInterval(renewing);
    document.removeEventListener("visibilitychange", renew);
    if (wasWriting && !isElsewhere) await keepWriting(true).catch((error) => console.warn(`tabraft: Keep writing stays off: ${error.message}`));
    await activity().end(activityId, isElsewhere);
  }
};

/**
 * Undoes what an experiment has left behind when its tab ended, if there is such an experiment.
 * @param {() => Promise<void>} restore Makes all links, disks and nodes work.
 */
export const mend = async (restore) => {
  if (isSimulated()) return;
  await learnCluster();
  if (read()) await navigator.locks.request(lockName(), () => undo(restore));
};

/**
 * Has this tab undo or continue what experiments leave behind, now and later.
 * @param {() => Promise<void>} restore As for `mend`.
 */
export const watch = (restore) => {
  let isQueued = false;
  /** @type {number | undefined} */
  let later;
  /** @param {Error} error */
  const warn = (error) => console.warn(`tabraft: an experiment's changes could not be undone: ${error.message}`);
  const whenFree = async () => {
    isQueued = false;
    const note = portable();
    if (!note) return undo(restore).catch(warn);
    offer();
    clearTimeout(later);
    later = setTimeout(look, note.atMs + ABANDONED_MS - Date.now());
  };
  const look = () => {
    unpinIfOver();
    announceWaiting();
    if (isQueued || !read()) return;
    isQueued = true;
    // A tab that takes the experiment over may steal the lock from this one.
    navigator.locks.request(lockName(), whenFree).catch((error) => error.name === "AbortError" || warn(error));
  };
  const begin = async () => {
    if (isSimulated()) return;
    await tabraft.ready;
    await learnCluster();
    isOpenedForNode = Boolean(read()?.progress?.data.tabsFor?.includes(Number(parameter("host"))));
    addEventListener("storage", ({ key }) => key === PREFIX + cluster && look());
    document.addEventListener("visibilitychange", offer);
    offer();
    look();
    if (!hasTabs() || read() || !(await activity().noted())) return;
    await navigator.locks.request(lockName(), async () => {
      const title = await activity().noted();
      if (title && !read()) write({ title, turn: 0, atMs: 0 });
    });
    look();
  };
  // The page itself says why it isn't ready.
  whenLoaded(() => begin().catch(() => {}));
};
