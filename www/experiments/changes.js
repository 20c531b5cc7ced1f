// What a running experiment has changed ends with its tab.
//
// While an experiment runs, its tab holds a lock, and a record in `localStorage` says what to put back. The
// cluster's other tabs wait for the lock. If it is free and the record is still there, the experiment's tab was
// closed, reloaded or killed, so the first of them undoes the changes. A simulated cluster ends with its tab anyway.

/** Whether this page's cluster is simulated. */
export const isSimulated = () => new URLSearchParams(location.search).get("engine") === "sim";

/** Whether this page can reach the tabs and the disks of all nodes. */
export const hasTabs = () => !isSimulated() && !new URLSearchParams(location.search).get("room");

const clusterOf = async () => (await tabraft.status()).cluster;
const keyOf = (cluster) => `tabraft.experiment/${cluster}`;
const lockOf = (cluster) => `tabraft/experiment/${cluster}`;

const recordOf = (cluster) => {
  try {
    return JSON.parse(localStorage.getItem(keyOf(cluster))) ?? undefined;
  } catch {
    return undefined;
  }
};

/** Remembers the settings from before an experiment. Without storage, only an interrupted one suffers. */
export const note = async (record) => {
  if (isSimulated()) return;
  const key = keyOf(await clusterOf());
  try {
    record ? localStorage.setItem(key, JSON.stringify(record)) : localStorage.removeItem(key);
  } catch (error) {
    console.warn(`tabraft: the experiment's changes will stay if its tab is closed: ${error.message}`);
  }
};

/** Runs an experiment while no other tab runs one in the same cluster. */
export const alone = async (run) => {
  if (isSimulated()) return run();
  const cluster = await clusterOf();
  const wait = AbortSignal.timeout(2_000);
  return navigator.locks.request(lockOf(cluster), { signal: wait }, run).catch((error) => {
    if (error !== wait.reason) throw error;
    const { title } = recordOf(cluster) ?? {};
    throw new Error(`Another tab runs ${title ? `“${title}”` : "an experiment"} in this cluster. End it there first.`);
  });
};

let undoing;

/** The title of the interrupted experiment whose changes are being undone. */
export const cutShort = () => undoing;

/**
 * Undoes what an experiment has left behind when its tab ended, if there is such an experiment. `restore` makes all
 * links, disks and nodes work.
 */
export const mend = async (restore) => {
  if (isSimulated()) return;
  const cluster = await clusterOf();
  if (!recordOf(cluster)) return;
  await navigator.locks.request(lockOf(cluster), async () => {
    const left = recordOf(cluster);
    if (!left) return;
    undoing = left.title;
    dispatchEvent(new Event("tabraftexperiments"));
    try {
      if (left.settings) await tabraft.configure(left.settings);
      await restore();
      await note();
    } finally {
      undoing = undefined;
      dispatchEvent(new Event("tabraftexperiments"));
    }
  });
};

/** Has this tab undo what experiments leave behind, now and later. */
export const watch = (undo) => {
  const look = () => undo().catch((error) => console.warn(`tabraft: an experiment's changes could not be undone: ${error.message}`));
  // Sent when another tab begins an experiment.
  addEventListener("storage", ({ key, newValue }) => key?.startsWith(keyOf("")) && newValue && look());
  const begin = () => tabraft.ready.then(look, () => {});
  globalThis.tabraft ? begin() : addEventListener("tabraft", begin, { once: true });
};
