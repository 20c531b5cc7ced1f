// Disks: full, damaged, and shared by two nodes.

import { addVoter, crashLeader, ending, hasHad, lastEvent, list, logEnd, put, putAfter, settings, start, stopFollower } from "./hands.js";
import { nothingLost, readKey } from "./keys.js";
import { followersOf, leaderOf, membersOf, ms, nodeOf, restore, restoreWithDisks } from "./lab.js";
import { PRODUCTION, aLeader, diskEvent, notRestarted, settingsAre, working } from "./needs.js";

const isOutOfRoom = ({ state, problemCode }) => state === "failed" && problemCode === "STORAGE_FULL";

const staysFull = async ({ victim: { id, epoch } }, status) => {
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
      ask: "Click a follower, then press More and Full disk.",
      at: (_, status) => {
        const [follower] = followersOf(status);
        return follower ? `more-${follower.id} full-disk-${follower.id}` : "";
      },
      before: async (lab) => {
        lab.since = await lastEvent();
      },
      act: async (lab) => tabraft.disk(followersOf(await lab.status())[0].id, { full: true }),
      seen: async (lab, status) => {
        for (const { id, epoch } of membersOf(status)) {
          lab.victim = { id, epoch };
          if (await hasHad(lab, id, ["disk-full"])) return `The disk of node ${id} was filled.`;
        }
      },
      why: "It notices when it has something to store.",
    },
    {
      title: "Write a key",
      needs: [...working({ down: ({ victim }, node) => node.id === victim.id && isOutOfRoom(node) }), staysFull],
      predict: "Can the cluster still commit a write?",
      ask: "Press Put.",
      at: "put",
      entry: ({ wrote }) => wrote.index,
      why: "The other nodes were a majority.",
      terms: ["majority"],
      before: async (lab) => {
        lab.from = await logEnd(lab);
        lab.wrote = undefined;
      },
      act: (lab) => lab.refusal(tabraft.put("experiment/full", "1")),
      seen: async (lab, status) => {
        lab.wrote ??= await putAfter(status, lab.from);
        const { state, problem, problemCode } = nodeOf(status, lab.victim.id);
        Object.assign(lab, { problem, problemCode });
        return lab.wrote && state === "failed" && `Yes. Entry ${lab.wrote.index} was committed, and node ${lab.victim.id} failed.`;
      },
    },
    start(
      "victim",
      {
        ask: "Click the failed node, then press Start.",
        why: "Its disk had room again. The leader sent what it had missed.",
      },
      (lab) => `Node ${lab.victim.id} started and caught up.`,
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
      seen: `They committed entry ${lab.wrote.index}.`,
      holds: lab.wrote.index > lab.from,
    },
    {
      theory: "Once there is room again, the node catches up.",
      seen: lab.equal ? "It had the same data as the leader." : "Its data differs from the leader's.",
      holds: lab.equal,
    },
  ],
  after: restoreWithDisks,
};

const isDamaged = ({ victim }, { id, problemCode }) => id === victim.id && problemCode === "DAMAGED";

export const damagedLog = {
  id: "damaged-log",
  title: "A log is damaged",
  about: "One bit flips in the newest record of a node's log.",
  nodes: 3,
  orMore: true,
  real: true,
  steps: [
    stopFollower("victim", { why: "It will read its log from disk when it starts." }),
    {
      title: "Damage its log",
      needs: working({ down: (lab, node) => isDamaged(lab, node) || (node.id === lab.victim.id && node.state === "stopped") }),
      predict: "Could the node just delete the damaged record?",
      ask: "Click it, press More and “Damage log, last”, and confirm. Then press Start.",
      at: ({ victim: { id } }) => `more-${id} damage-wal-${id} confirm-damage-wal-${id} start-${id}`,
      why: "The record could hold a vote or an acknowledged entry. Forgetting either could lose a write.",
      terms: ["log"],
      act: async (lab) => {
        const { id, state } = nodeOf(await lab.status(), lab.victim.id);
        if (state === "running") await tabraft.stop(id);
        // Flipping the same bit again would repair it.
        const events = (await tabraft.events({})).filter(({ node, code }) => node === id && ["corrupted", "recovered"].includes(code));
        if (events.at(-1)?.code !== "corrupted") await tabraft.corrupt(id, { what: "wal", where: "last" });
        await lab.refusal(tabraft.start(id));
      },
      seen: (lab, status) => {
        const { state, problem, problemCode } = nodeOf(status, lab.victim.id);
        Object.assign(lab, { problem, problemCode });
        return state === "failed" && `No. Node ${lab.victim.id} refused to start, because a record failed its checksum.`;
      },
      wait: (lab, status) => {
        const { id, state } = nodeOf(status, lab.victim.id);
        return state === "running" && `Stop node ${id} first.`;
      },
    },
    {
      title: "Replace the node",
      needs: [...working({ joins: true, down: ({ victim }, { id }) => id === victim.id }), aLeader],
      ask: "Click it, press More and Replace, and confirm. The page then writes a key.",
      at: ({ victim: { id } }) => `replace-${id} confirm-replace-${id}`,
      why: "With a new id, the new node can't contradict the old one's votes.",
      act: async (lab) => ((await lab.leader()).voters.includes(lab.victim.id) ? tabraft.replace(lab.victim.id) : addVoter(lab)),
      seen: async (lab, status) => {
        lab.voters = leaderOf(status).voters;
        if (lab.voters.includes(lab.victim.id) || lab.voters.length < lab.victim.voters.length) return;
        lab.written = await tabraft.put("experiment/damaged", "1");
        return `The voters became ${list(lab.voters)}.`;
      },
      wait: ({ voters, victim: { id } }) => !voters.includes(id) && `Node ${id} has left. A new voter must take its place.`,
    },
  ],
  outcome: (lab) => {
    const { index } = lab.written;
    return [
      {
        theory: "The node notices the damage before it takes part again.",
        seen: `“${lab.problem}”`,
        holds: lab.problemCode === "DAMAGED",
      },
      {
        theory: "A new node with a new id takes its place.",
        seen: `The voters became ${list(lab.voters)}.`,
        holds: !lab.voters.includes(lab.victim.id) && lab.voters.some((id) => !lab.victim.voters.includes(id)),
      },
      {
        theory: "The cluster still accepts writes.",
        seen: `Entry ${index} was committed.`,
        holds: index > lab.victim.commit,
      },
    ];
  },
  after: restore,
};

const CRASH_LEADER = "Click the leader, then press Crash.";

export const twoNodes = {
  id: "two-nodes",
  title: "Two nodes, one store",
  about: "Two ordinary servers stop when one fails. These two share the browser's storage, which helps. This uses production rules.",
  nodes: 2,
  settings: PRODUCTION,
  real: true,
  steps: [
    settings(
      { revive: "manual" },
      {
        title: "Turn revival off",
        ask: "In Tools, under Settings, set Revive to manual. Press Apply in all tabs.",
        why: "A crashed node now stays down.",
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
        lab.alone = await lab.refusal(tabraft.put("experiment/two", "alone", { timeoutMs: 1_500 }));
        return `${lab.alone === "acknowledged" ? "Yes" : "No"}. Node ${lab.old.id} crashed, and a write ${ending(lab.alone)}.`;
      },
    ),
    start("old", { why: "Together, they are a majority." }, (_, __, status) =>
      `Both nodes ran, and node ${status.leader} led.`),
    settings(
      { revive: "auto" },
      {
        title: "Turn revival on",
        ask: "In Tools, under Settings, set Revive to auto. Press Apply in all tabs.",
        why: "A tab now restarts a crashed node from its disk.",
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
        why: "A tab restarted the node at once. Revival isn't part of Raft: it needs storage that the nodes share.",
      },
      async (lab) => {
        lab.took = await lab.writes("experiment/after");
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
      theory: "With shared storage and revival, writes go on.",
      seen: `The write after the crash took ${ms(took)}.`,
      holds: revived.epoch > next.epoch,
    },
    nothingLost(kept),
  ],
  after: restore,
};
