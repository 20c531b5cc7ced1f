// Steps and needs of the experiments that look inside one follower, `lab.node`.

import { checkCrashed, hasHad, lastEvent, start } from "./hands.js";
import { showInside } from "./inside.js";
import { Astray, followersOf, hasEnded, membersOf, nodeOf, restoreWithDisks } from "./lab.js";
import { HEALTHY, aLeader, diskEvent, ended, notRestarted, working } from "./needs.js";
import { chooseKeys } from "./writes.js";

/** A few writes fill the meter, but don't cause a snapshot. @type {Partial<Tabraft.LiveSettings>} */
export const SHORT_LOG = { snapshotEntries: 9, catchupEntries: 2 };

/** The longest delay that a disk can have. */
export const SLOW_MS = 60_000;

/** What a node would find on its disk. `snapshot` is the newest intact one. @param {number} id */
export const diskOf = async (id) => {
  const { records, snapshots } = await tabraft.readDisk(id);
  const contents = records.flatMap(({ content }) => content ?? []);
  const snapshot = snapshots.filter(({ content }) => content).at(-1)?.index ?? 0;
  return {
    snapshot,
    commit: Math.max(snapshot, contents.at(-1)?.hardState.commit ?? 0),
    lastIndex: Math.max(snapshot, contents.filter(({ lastIndex }) => lastIndex).at(-1)?.lastIndex ?? 0),
    damagedSnapshot: snapshots.find(({ damage }) => damage)?.index,
    damagedRecord: records.find(({ damage }) => damage)?.seq,
  };
};

/** Waits until the follower has nothing left to write. @param {Tabraft.Lab} lab */
export const allStored = async (lab) => {
  const { id, commit } = nodeOf(await lab.settled(), lab.node.id);
  await lab.until(`node ${id} does not store its commit index`, async () => (await diskOf(id)).commit >= commit);
};

/** As `restoreWithDisks`. Only a crash ends a slow write that has begun. @param {Tabraft.Lab} lab */
export const restoreAfterSlowWrite = async (lab) => {
  for (const { id, state } of membersOf(await lab.status())) {
    if (state !== "stopped" && (await isSlow(id))) await lab.refusal(tabraft.crash(id));
  }
  await restoreWithDisks(lab);
};

/** @param {number} id */
const isSlow = async (id) => (await diskEvent(id))?.fault?.delayMs === SLOW_MS;

/** For steps that the run can go back to while a write is slow. @type {Tabraft.Need} */
export const noSlowWrite = async (lab, status) => {
  for (const { id } of membersOf(status)) {
    if (id === lab.slowed || !(await isSlow(id))) continue;
    return { words: `The disk of node ${id} is still slow. Crash the node.`, at: `crash-${id}`, repair: () => tabraft.crash(id) };
  }
};

/** In a room, only a node's own device can read its disk. @param {Tabraft.Lab} lab */
const readableFollower = async (lab) => {
  const status = await lab.settled();
  const followers = followersOf(status);
  for (const node of [...followers, nodeOf(status, status.leader)]) {
    if ((await lab.refusal(tabraft.readDisk(node.id, { limit: 1 }))) !== "acknowledged") continue;
    if (node.id === status.leader) await tabraft.transferLeader(followers[0].id);
    return node.id;
  }
  throw new Error("This experiment needs a node whose disk is on this device.");
};

/** Chooses the follower and the keys x, y and z, and opens the panel. Returns what `chooseKeys` does. @param {Tabraft.Lab} lab */
export const chooseFollower = async (lab) => {
  const id = await readableFollower(lab);
  showInside(id);
  const note = await chooseKeys(lab, ["x", "y", "z"]);
  lab.since = await lastEvent();
  lab.node = nodeOf(await lab.settled(), id);
  return note;
};

/** People may have closed the panel, or opened another node. @param {Tabraft.Lab} lab */
export const showFollower = (lab) => showInside(lab.node.id);

/** @type {Tabraft.Need} */
export const follows = ({ node }, { leader }) => node.id === leader && { words: `Node ${leader} has become the leader.`, back: 0 };

/** @type {Tabraft.Need} */
export const diskUntouched = async (lab) =>
  (await hasHad(lab, lab.node.id, ["corrupted", "wiped"])) && { words: `The disk of node ${lab.node.id} was changed.`, back: 0 };

export const MAY_BE_DOWN = [...working({ down: ended("node") }), aLeader];

/**
 * A step that crashes the follower, and keeps what is left as `lab.disk`.
 * @param {Tabraft.Step} texts @param {(lab: Tabraft.Lab) => Tabraft.Awaitable<string>} told
 * @returns {Tabraft.Step}
 */
export const crashFollower = (texts, told) => ({
  title: "Crash the node",
  needs: [diskUntouched, notRestarted("node", 0), ...MAY_BE_DOWN, follows],
  ask: "Press Crash.",
  at: ({ node }) => `crash-${node.id} memory`,
  ...texts,
  before: showFollower,
  act: async (lab) => hasEnded(await lab.status(), lab.node) || tabraft.crash(lab.node.id),
  seen: async (lab, status) => {
    if (!hasEnded(status, lab.node)) return;
    await checkCrashed(lab, lab.node.id, 0);
    lab.disk = await diskOf(lab.node.id);
    return told(lab);
  },
});

/** A step that starts the follower from `lab.disk`. Steps of its `recovery` follow. @param {Tabraft.Step} texts @returns {Tabraft.Step} */
export const startFollower = (texts) =>
  start(
    "node",
    { needs: [diskUntouched, ...MAY_BE_DOWN], ask: "Press Restart.", goesOn: true, before: showFollower, ...texts },
    (/** @type {Tabraft.Lab} */ lab, /** @type {Tabraft.NodeStatus} */ node) => {
      // Until the new host reports, the status has the old one's figures.
      if (node.epoch === lab.node.epoch) return;
      if (node.epoch > lab.node.epoch + 1) throw new Astray(`Node ${node.id} has started more than once.`, 0);
      lab.back = node;
      return `Node ${node.id} started. The next steps show where its data came from.`;
    },
  );

/**
 * A step that shows step `number` of that start.
 * @param {number} number @param {Tabraft.Step} texts @param {(lab: Tabraft.Lab) => Tabraft.Awaitable<string>} told
 * @returns {Tabraft.Step}
 */
export const recovery = (number, texts, told) => ({
  needs: [notRestarted("back", 0), ...HEALTHY],
  ...texts,
  look: (lab) => {
    showInside(lab.node.id, number);
    return told(lab);
  },
});
