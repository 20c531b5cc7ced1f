// Disks: full, damaged, and shared by two nodes.

import {
  MAY_BE_DOWN, SHORT_LOG, allStored, chooseFollower, diskOf, diskUntouched, recovery, showFollower, startFollower,
} from "./follower.js";
import { AFTER_CRASH, addVoter, crashLeader, ending, hasHad, lastEvent, list, put, settings, start } from "./hands.js";
import { showInside } from "./inside.js";
import { nothingLost, readKey } from "./keys.js";
import { Astray, caughtUp, hasEnded, leaderOf, ms, nodeOf, restore, restoreWithDisks } from "./lab.js";
import { HEALTHY, aLeader, diskEvent, ended, notRestarted, settingsAre, working } from "./needs.js";
import { pairs, putOwn, readBack, write } from "./writes.js";

const isOutOfRoom = ({ state, problemCode }) => state === "failed" && problemCode === "STORAGE_FULL";

const staysFull = async ({ node: { id, epoch } }, status) => {
  const node = nodeOf(status, id);
  const isFull = isOutOfRoom(node) || (node.epoch === epoch && (await diskEvent(id))?.code === "disk-full");
  return !isFull && { words: `The disk of node ${id} got room again.`, back: 0 };
};

export const fullDisk = {
  id: "full-disk",
  title: "A disk is full",
  about: "A node must store an entry before it acknowledges it. What if it can't?",
  nodes: 3,
  orMore: true,
  steps: [
    {
      title: "Fill a disk",
      // The node fails at once if it still has something to store.
      needs: [...working({ down: (_, node) => isOutOfRoom(node) }), aLeader],
      page: "The page looks inside a follower, writes two keys, and then fills its disk.",
      look: async (lab) => {
        const note = await chooseFollower(lab);
        const { id } = lab.node;
        const writes = await write(lab, "x=1 y=2");
        await allStored(lab);
        await tabraft.disk(id, { full: true });
        await lab.until("the disk is not full", () => hasHad(lab, id, ["disk-full"]));
        return `${note}Node ${id} stored ${pairs(writes)}. Then its disk was full.`;
      },
    },
    {
      title: "Write a key",
      needs: [...working({ down: (lab, node) => node.id === lab.node.id && isOutOfRoom(node) }), staysFull],
      predict: "Can the cluster still commit a write?",
      page: "The page writes once more.",
      at: "records",
      why: "A node must not acknowledge what it hasn't stored. The other nodes were a majority.",
      terms: ["majority"],
      before: showFollower,
      look: async (lab) => {
        const { id } = lab.node;
        [lab.wrote] = await write(lab, "x=0");
        const { problem, problemCode } = await lab.until(`node ${id} does not stop`, (status) => nodeOf(status, id).state === "failed" && nodeOf(status, id));
        Object.assign(lab, { problem, problemCode, disk: await diskOf(id) });
        return `Yes, ${pairs([lab.wrote])} was committed. But this disk refused a record, and node ${id} stopped.`;
      },
    },
    start(
      "node",
      { ask: "Press Restart. The disk then has room again.", why: "The refused record had left its WAL intact, so it could start. A leader sends a follower the entries that it lacks.", terms: ["WAL"], before: showFollower },
      ({ node, wrote }) => {
        showInside(node.id, 4);
        return `Node ${node.id} started, and got ${pairs([wrote])} from the leader.`;
      },
    ),
  ],
  outcome: (lab) => [
    {
      theory: "A node that can't write stops, and says why.",
      seen: `“${lab.problem}”`,
      holds: lab.problemCode === "STORAGE_FULL",
    },
    {
      theory: "The others continue.",
      seen: `They committed entry ${lab.wrote.index}. The full disk ended at entry ${lab.disk.lastIndex}.`,
      holds: lab.wrote.index > lab.disk.lastIndex,
    },
    {
      theory: "Once there is room again, the node catches up.",
      seen: lab.equal ? "It had the same data as the leader." : "Its data differs from the leader's.",
      holds: lab.equal,
    },
  ],
  after: restoreWithDisks,
};

const isDamaged = ({ node }, { id, problemCode }) => id === node.id && problemCode === "DAMAGED";

/** Crashes the follower, and flips a bit of its newest snapshot or record. `field` is where `diskOf` reports that. */
const damage = async (lab, what, field) => {
  const { id, state } = (lab.node = nodeOf(await lab.status(), lab.node.id));
  lab.damagedId = id;
  if (state === "running") await tabraft.crash(id);
  await lab.until(`node ${id} still runs`, (status) => hasEnded(status, lab.node));
  // Flipping the same bit again would repair it.
  if (!(await diskOf(id))[field]) {
    lab.since = await lastEvent();
    await tabraft.corrupt(id, { what, where: "last" });
    await lab.until("the damage is not reported", () => hasHad(lab, id, ["corrupted"]));
  }
  lab.since = await lastEvent();
  lab.disk = await diskOf(id);
  if (!lab.disk[field]) throw new Astray(`The disk of node ${id} was changed.`, 0);
  return lab.disk[field];
};

export const damagedLog = {
  id: "damaged-log",
  title: "A log is damaged",
  about: "One bit flips in a node's snapshot, and then one in its log. Which can it survive?",
  nodes: 3,
  orMore: true,
  replaces: true,
  real: true,
  settings: SHORT_LOG,
  steps: [
    {
      title: "Take two snapshots",
      needs: HEALTHY,
      page: "The page writes four times. A follower takes a snapshot after every second write.",
      why: "It keeps the older snapshot, and the WAL since then, in case the newer one is damaged.",
      terms: ["WAL"],
      look: async (lab) => {
        const note = await chooseFollower(lab);
        const indices = [];
        for (const writes of ["x=1 y=2", "x=3 y=4"]) {
          lab.newest = await write(lab, writes);
          await allStored(lab);
          indices.push((await tabraft.snapshot(lab.node.id)).index);
        }
        return `${note}Node ${lab.node.id} had snapshots up to entries ${indices.join(" and ")}.`;
      },
    },
    {
      title: "Damage the snapshot",
      needs: MAY_BE_DOWN,
      page: "The page crashes the node, and flips one bit of its newest snapshot.",
      at: "disk-snapshot",
      before: showFollower,
      look: async (lab) => `The snapshot up to entry ${await damage(lab, "snapshot", "damagedSnapshot")} failed its checksum.`,
    },
    startFollower({ predict: "Can it start without that snapshot?" }),
    recovery(1, { title: "Load the fallback" }, ({ disk }) => `It started from the older snapshot, which ends at entry ${disk.snapshot}.`),
    recovery(3, { title: "Apply entries", why: "A snapshot only holds the result of entries, so applying them again gives the same data." }, async (lab) => {
      lab.kept = await readBack(lab, lab.node.id, lab.newest);
      return `The WAL had the rest, up to entry ${lab.disk.commit}. The node had ${lab.kept.words}.`;
    }),
    {
      title: "Damage the log",
      needs: MAY_BE_DOWN,
      page: "The page crashes it again, and flips one bit of its newest WAL record.",
      at: "records",
      before: showFollower,
      look: async (lab) => {
        lab.oldVoters = (await lab.leader()).voters;
        return `Record ${await damage(lab, "wal", "damagedRecord")} failed its checksum.`;
      },
    },
    {
      title: "Restart it",
      needs: [diskUntouched, ...working({ down: (lab, node) => isDamaged(lab, node) || ended("node")(lab, node) })],
      predict: "Can the node just skip the damaged record?",
      ask: "Press Restart.",
      at: ({ node }) => `start-${node.id}`,
      why: "The record could hold a vote or an acknowledged entry. Forgetting either could lose a write.",
      before: showFollower,
      act: (lab) => lab.refusal(tabraft.start(lab.node.id)),
      seen: (lab, status) => {
        const { id, state, problem, problemCode } = nodeOf(status, lab.node.id);
        Object.assign(lab, { problem, problemCode });
        return state === "failed" && `No. Node ${id} refused to start.`;
      },
    },
    {
      title: "Replace the node",
      needs: [...working({ joins: true, down: ({ node }, { id }) => id === node.id }), aLeader],
      ask: "A new node with an empty disk must take its place.",
      button: "Replace it",
      at: ({ node }) => `map-node-${node.id}`,
      why: "With a new id, the new node can't contradict the old one's votes.",
      act: async (lab) => {
        const { voters } = await lab.leader();
        if (voters.includes(lab.node.id)) await tabraft.replace(lab.node.id);
        else if (voters.length < lab.oldVoters.length) await addVoter(lab);
      },
      seen: async (lab, status) => {
        lab.voters = leaderOf(status).voters;
        const id = lab.voters.find((voter) => !lab.oldVoters.includes(voter));
        if (lab.voters.includes(lab.node.id) || !id || !caughtUp(status, id)) return;
        showInside(id);
        lab.copied = await readBack(lab, id, lab.newest);
        return `Node ${id} took its place, and got ${lab.copied.words} from the leader.`;
      },
      wait: ({ voters, node: { id } }) => !voters.includes(id) && `Node ${id} has left.`,
    },
  ],
  outcome: ({ node, kept, problem, problemCode, voters, copied }) => [
    { theory: "The fallback and the WAL replace a damaged snapshot.", seen: `Node ${node.id} had ${kept.words}.`, holds: kept.isRight },
    { theory: "A node with a damaged WAL doesn't take part again.", seen: `“${problem}”`, holds: problemCode === "DAMAGED" },
    {
      theory: "A new node with a new id gets the data.",
      seen: `The voters became ${list(voters)}. The new one had ${copied.words}.`,
      holds: copied.isRight,
    },
  ],
  after: async (lab) => {
    await restore(lab);
    // If the run has ended early, this replaces the damaged snapshot.
    if (lab.disk && !lab.copied) await lab.refusal(tabraft.snapshot(lab.node.id));
  },
};

const CRASH_LEADER = "Click the leader, then press Crash.";

export const twoNodes = {
  id: "two-nodes",
  title: "Two nodes, one store",
  about: "Two nodes commit nothing while one is down. It helps if a tab restarts that node at once.",
  nodes: 2,
  settings: { revive: "auto" },
  varies: ["revive"],
  real: true,
  steps: [
    settings(
      { revive: "manual" },
      {
        title: "Turn automatic restarts off",
        ask: "In Settings, set “Restart crashed nodes” to “Never”.",
        why: "Otherwise, a tab would restart the crashed node before you could see the writes stop.",
      },
    ),
    crashLeader(
      "old",
      {
        needs: [settingsAre({ revive: "manual" }), notRestarted("old", true)],
        predict: "One of two nodes is left. Can it accept a write?",
        ask: `${CRASH_LEADER} The page then tries to write.`,
        why: "A majority of two nodes is both of them.",
        terms: ["majority"],
      },
      async (lab) => {
        lab.alone = await lab.refusal(putOwn(lab, AFTER_CRASH, "alone", { timeoutMs: 1_500 }));
        return `${lab.alone === "acknowledged" ? "Yes" : "No"}. Node ${lab.old.id} crashed, and a write ${ending(lab.alone)}.`;
      },
    ),
    start("old", { why: "Together, they are a majority." }, (_, __, status) =>
      `Both nodes ran, and node ${status.leader} led.`),
    settings(
      { revive: "auto" },
      {
        title: "Turn automatic restarts on",
        ask: "In Settings, set “Restart crashed nodes” to “In clusters of 2”.",
        why: "With this setting, a tab restarts a crashed node, so the majority returns without your help.",
      },
    ),
    put("two"),
    crashLeader(
      "next",
      {
        title: "Crash it again",
        needs: [settingsAre({ revive: "auto" })],
        predict: "Will writes stop again?",
        ask: `${CRASH_LEADER} The page then writes a key.`,
        why: "A tab restarted the node from its disk at once, so the majority was back. A server can restart like that too. It needs shared storage only to restart on another machine.",
      },
      async (lab) => {
        lab.took = await lab.writes(AFTER_CRASH);
        const status = await lab.status();
        lab.revived = nodeOf(status, lab.next.id);
        lab.kept = await readKey(status, lab.two, 4);
        return `No. Node ${lab.next.id} crashed, and the next write took ${ms(lab.took)}.`;
      },
    ),
  ],
  outcome: ({ alone, next, revived, took, kept }) => [
    { theory: "One of two nodes is not a majority.", seen: `With one node, a write ${ending(alone)}.`, holds: alone !== "acknowledged" },
    {
      theory: "Writes go on if a tab restarts crashed nodes from their disks.",
      seen: `The write after the crash took ${ms(took)}.`,
      holds: revived.epoch > next.epoch,
    },
    nothingLost(kept),
  ],
  after: restore,
};
