// Finds a node that still runs, but couldn't start again from its disk. A node notices such damage only when it starts.

import { activity } from "./changes.js";

/** For each node, the number of the newest event about its disk when that disk was last read and found intact. @type {Map<number, number>} */
const intactAfter = new Map();

/**
 * Returns the id of such a member. Reading a whole disk takes time, so a disk is read only if it was damaged since its node started.
 * @param {Tabraft.NodeStatus[]} members
 * @param {object} [options]
 * @param {boolean} [options.readsUnknown] Whether to also read the disks of nodes that started before this tab's first event.
 */
export const findDamaged = async (members, { readsUnknown = false } = {}) => {
  const events = await tabraft.events({});
  for (const { id } of members.filter(({ state }) => state === "running")) {
    const last = events.filter(({ node, code }) => node === id && ["corrupted", "recovered"].includes(code)).at(-1);
    const isSuspect = last ? last.code === "corrupted" : readsUnknown;
    const seq = last?.seq ?? 0;
    if (!isSuspect || intactAfter.get(id) === seq) continue;
    if (await activity().isDamaged(id)) return id;
    intactAfter.set(id, seq);
  }
};

/** @param {number} id */
export const damageOf = (id) => `The disk of node ${id} is damaged, so that node couldn't start again.`;
