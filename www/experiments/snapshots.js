// Snapshots: how they shorten the log, how a node recovers with one, and when the leader sends its own.

import {
  MAY_BE_DOWN, SHORT_LOG, SLOW_MS, allStored, chooseFollower, crashFollower, diskOf, diskUntouched, follows, noSlowWrite, recovery,
  restoreAfterSlowWrite, showFollower, startFollower,
} from "./follower.js";
import { hasHad } from "./hands.js";
import { hideInside, showInside } from "./inside.js";
import { Astray, followersOf, nodeOf, restore } from "./lab.js";
import { HEALTHY, notRestarted } from "./needs.js";
import { pairs, readBack, write } from "./writes.js";

/** With more entries than this since the last snapshot, the first writes would fill the meter. */
const EARLIER_MAX = 3;

/** @param {Tabraft.Lab} lab */
const hasInstalled = (lab) => hasHad(lab, lab.node.id, ["snapshot-installed"]);

/** @param {number} id */
const recordsOf = async (id) => {
  const { records, older } = await tabraft.readDisk(id, { limit: 1 });
  return older + records.length;
};

/** @type {Tabraft.Experiment} */
export const compaction = {
  id: "compaction",
  title: "A snapshot shortens the log",
  about: "Look at a node's memory and disk. See a snapshot replace old entries there, then crash the node and watch it recover.",
  nodes: 3,
  orMore: true,
  settings: SHORT_LOG,
  steps: [
    {
      title: "Write four times",
      needs: [...HEALTHY, noSlowWrite],
      page: "The page looks inside a follower, and writes two keys twice each.",
      why: "Each write is an entry, in memory and in the write-ahead log (WAL) on disk. The data has only the last of each key.",
      terms: ["log", "snapshot"],
      look: async (lab) => {
        hideInside("epoch fallback recovery");
        const note = await chooseFollower(lab);
        const { id, applied, snapshotIndex } = lab.node;
        if (applied - snapshotIndex > EARLIER_MAX) await tabraft.snapshot(id);
        [lab.first, , lab.x, lab.y] = await write(lab, "x=1 y=2 x=3 y=4");
        await allStored(lab);
        return `${note}Four writes left two values: ${pairs([lab.x, lab.y])}.`;
      },
    },
    {
      title: "Take a snapshot",
      needs: [diskUntouched, ...HEALTHY],
      predict: "Does a snapshot need all four writes?",
      ask: "Press “Take a snapshot”. The node also takes one when its meter is full.",
      at: ({ node }) => `snapshot-${node.id} next-snapshot`,
      why: "A snapshot is a copy of the data, and the data has only the last value of each key.",
      before: showFollower,
      act: ({ node }) => tabraft.snapshot(node.id),
      seen: async (lab, status) => {
        const { id, snapshotIndex, firstIndex } = nodeOf(status, lab.node.id);
        if (snapshotIndex < lab.y.index || firstIndex <= lab.first.index) return;
        lab.firstIndex = firstIndex;
        const { words } = await readBack(lab, id, [lab.x, lab.y]);
        const kept = snapshotIndex + 1 - firstIndex;
        return `No. Of four writes, the snapshot has only ${words}. Memory dropped its old entries${kept ? `, but kept ${kept} for slow followers` : ""}.`;
      },
    },
    {
      title: "Shorten the WAL",
      needs: [diskUntouched, ...HEALTHY, noSlowWrite],
      page: "The WAL still has the old entries. The page writes once more, and takes a second snapshot.",
      at: "records",
      why: "This node keeps the snapshot before as a fallback, in case the new one is damaged. It deletes the records that both cover.",
      before: showFollower,
      look: async (lab) => {
        const { id } = lab.node;
        [lab.x] = await write(lab, "x=5");
        await allStored(lab);
        const before = await recordsOf(id);
        await tabraft.snapshot(id);
        hideInside("epoch recovery");
        return `The WAL went from ${before} records to ${await recordsOf(id)}.`;
      },
    },
    {
      title: "Write to a slow disk",
      needs: [diskUntouched, ...HEALTHY, noSlowWrite, follows],
      page: "The page writes once more. Then it slows this disk down to one write a minute, and writes again.",
      at: "records",
      why: "A node acknowledges an entry only when its WAL has it. The write didn't wait for this slow disk, because the other nodes were a majority.",
      terms: ["WAL"],
      before: showFollower,
      look: async (lab) => {
        const { id } = lab.node;
        [lab.y] = await write(lab, "y=6");
        await allStored(lab);
        lab.slowed = id;
        await tabraft.disk(id, { delayMs: SLOW_MS });
        [lab.z] = await write(lab, "z=7");
        lab.node = await lab.until(`node ${id} lacks the entry`, (status) => nodeOf(status, id).lastIndex >= lab.z.index && nodeOf(status, id));
        const isStored = (await diskOf(id)).lastIndex >= lab.z.index;
        return isStored ? `${pairs([lab.y, lab.z])} reached the WAL.` : `${pairs([lab.y])} reached the WAL. ${pairs([lab.z])} was still being written.`;
      },
    },
    crashFollower({ predict: "What is left after a crash?", why: "A crash destroys the memory, and any write that isn't complete." }, async (lab) => {
      if (lab.disk.snapshot >= lab.y.index) throw new Astray("A newer snapshot has left nothing to recover from the WAL.", 0);
      if (lab.disk.lastIndex < lab.z.index) return `Only the snapshots and the WAL were left. This node lost ${pairs([lab.z])}.`;
      [lab.z] = await write(lab, "z=8");
      return `Only the snapshots and the WAL were left. The slow write had finished, so the page wrote ${pairs([lab.z])} without this node.`;
    }),
    startFollower({ predict: "Where will each of the three values come from?" }),
    recovery(1, { title: "Load the snapshot", why: "With it, the node needn't apply the whole log again." }, async (lab) => {
      hideInside("epoch");
      lab.kept = await readBack(lab, lab.node.id, [lab.x, lab.y, lab.z]);
      return `${pairs([lab.x])} came from the snapshot, and so did the old value of ${lab.y.key}.`;
    }),
    recovery(
      2,
      { title: "Read the WAL", why: "The WAL has the entries after the snapshot, but some may be uncommitted, so applying them is a separate step. Its term and vote keep the node from voting twice.", terms: ["WAL"] },
      ({ y }) => `${pairs([y])} was back in the log, but not yet in the data.`,
    ),
    recovery(
      3,
      { title: "Apply entries", why: ({ disk }) => `The WAL said that all entries up to ${disk.commit} were committed.`, terms: ["commit"] },
      ({ y }) => `${pairs([y])} came from the WAL, and replaced the snapshot's value.`,
    ),
    recovery(
      4,
      { title: "Catch up", why: "A majority had stored it, so one crash couldn't lose it.", terms: ["majority"] },
      async (lab) => `${pairs([lab.z])} came from the leader${(await hasInstalled(lab)) ? ", in a snapshot that replaced all data" : ""}.`,
    ),
  ],
  outcome: ({ node, first, firstIndex, back, kept, equal }) => [
    {
      theory: "Snapshot, WAL and leader together restore all data.",
      seen: `Node ${node.id} had ${kept.words}.`,
      holds: kept.isRight && equal,
    },
    {
      theory: "A snapshot replaces old entries.",
      seen: `The first write was entry ${first.index}. The log began at ${firstIndex} after the snapshot, and at ${back.firstIndex} after the restart.`,
      holds: first.index < firstIndex && firstIndex <= back.firstIndex,
    },
  ],
  after: restoreAfterSlowWrite,
};

/** @type {Tabraft.Experiment} */
export const farBehind = {
  id: "far-behind",
  title: "A follower too far behind",
  about: "A follower is away for so long that the leader deletes the entries it needs.",
  nodes: 3,
  orMore: true,
  settings: SHORT_LOG,
  steps: [
    {
      title: "Write two keys",
      needs: HEALTHY,
      page: "The page looks inside a follower, and writes two keys.",
      look: async (lab) => {
        const note = await chooseFollower(lab);
        lab.old = await write(lab, "x=1 y=2");
        await allStored(lab);
        return `${note}Node ${lab.node.id} stored ${pairs(lab.old)}.`;
      },
    },
    crashFollower({}, ({ node, disk }) => `Node ${node.id} crashed. It will need entry ${disk.lastIndex + 1} next.`),
    {
      title: "Go on without it",
      needs: [notRestarted("node", 0), ...MAY_BE_DOWN],
      predict: "Will the leader keep everything that the follower misses?",
      page: "This is the leader. The page writes four times, and has the running nodes take a snapshot.",
      why: `Otherwise, one absent follower could make the log fill the disk. So after a snapshot, the leader keeps only its last ${SHORT_LOG.catchupEntries} entries for slow followers.`,
      terms: ["snapshot"],
      before: async (lab) => showInside((await lab.leader()).id),
      look: async (lab) => {
        lab.newer = (await write(lab, "x=3 y=4 x=5 y=6")).slice(-2);
        const next = lab.disk.lastIndex + 1;
        // Any of them may lead when the follower returns.
        for (const { id } of [await lab.leader(), ...followersOf(await lab.status())]) {
          await lab.until(`node ${id} lacks a write`, (status) => nodeOf(status, id).applied >= lab.newer[1].index);
          await tabraft.snapshot(id);
          await lab.until(`node ${id} keeps entry ${next}`, (status) => nodeOf(status, id).firstIndex > next);
        }
        lab.first = (await lab.leader()).firstIndex;
        return `No. The follower needs entry ${next}, but the leader's log began at ${lab.first}.`;
      },
    },
    startFollower({ predict: "How can the follower catch up without those entries?" }),
    recovery(
      3,
      { title: "Before: its own data", why: "That was all it had stored before the crash." },
      ({ disk }) => `From its own disk, it got the old values, and a log up to entry ${disk.lastIndex}.`,
    ),
    recovery(4, { title: "After: the leader's snapshot", why: "The leader had deleted the missing entries, so it sent their result: its snapshot.", terms: ["snapshot"] }, async (lab) => {
      await lab.until("it has installed no snapshot", () => hasInstalled(lab));
      lab.kept = await readBack(lab, lab.node.id, lab.newer);
      return `The leader's snapshot replaced its log and its data. It then had ${lab.kept.words}.`;
    }),
  ],
  outcome: ({ disk, first, back, kept, equal }) => [
    {
      theory: "The leader no longer has the entries that the follower needs.",
      seen: `The follower's log ended at ${disk.lastIndex}. The leader's began at ${first}.`,
      holds: first > disk.lastIndex + 1,
    },
    {
      theory: "With a snapshot, the follower gets the same data.",
      seen: `It had a snapshot up to entry ${back.snapshotIndex}, and ${kept.words}.`,
      holds: back.snapshotIndex > disk.lastIndex && kept.isRight && equal,
    },
  ],
  after: restore,
};
