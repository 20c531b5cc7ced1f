// Disks: full, damaged, and shared by two nodes.

import { crashLeader, ending, put, putAfter, settings, settingsBack, start, stopFollower } from "./hands.js";
import { followersOf, leaderOf, ms, nodeOf, restore, restoreWithDisks } from "./lab.js";

export const fullDisk = {
  id: "full-disk",
  title: "A disk is full",
  about: "A node may confirm an entry only after storing it. With a full disk it can't, so it gives up.",
  nodes: 3,
  orMore: true,
  steps: [
    {
      title: "Fill a disk",
      ask: "Click a follower, then press More and Full disk.",
      at: (_, status) => {
        const [follower] = followersOf(status);
        return follower ? `more-${follower.id} full-disk-${follower.id}` : "";
      },
      before: async (lab) => {
        await lab.leader();
        lab.since = (await tabraft.events({})).at(-1)?.seq ?? 0;
      },
      act: async (lab) => tabraft.disk(followersOf(await lab.status())[0].id, { full: true }),
      seen: async (lab) => {
        const told = await tabraft.events({ since: lab.since });
        const id = told.find(({ code }) => code === "disk-full")?.node;
        lab.victim = id && { id };
        return id && `Node ${id} will notice it at its next write.`;
      },
      why: "A node only needs its disk when there is something to store.",
      wait: () => "All disks have room.",
    },
    {
      title: "Write a key",
      predict: "One node can't store anything. Can the cluster still commit a write?",
      ask: "Press Put.",
      at: "put",
      why: ({ victim }) =>
        `Node ${victim.id} couldn't store the entry. The others did, and they are a majority.`,
      terms: ["majority"],
      before: async (lab) => {
        lab.from = (await lab.leading()).applied;
        lab.wrote = undefined;
      },
      act: (lab) => lab.refusal(tabraft.put("experiment/full", "1")),
      seen: async (lab, status) => {
        lab.wrote ??= await putAfter(status, lab.from);
        const { state, problem, problemCode } = nodeOf(status, lab.victim.id);
        Object.assign(lab, { problem, problemCode });
        return lab.wrote && state === "failed" && `Yes. The others committed the write as entry ${lab.wrote.index}. Node ${lab.victim.id} has failed.`;
      },
      wait: (lab) => (lab.wrote ? `Node ${lab.victim.id} still runs.` : "No key written in this step yet."),
    },
    start(
      "victim",
      {
        ask: "Click the failed node, then press Start. Or wait until it restarts.",
        why: "Its disk has room again. The leader sent what it had missed.",
      },
      (lab) => `Node ${lab.victim.id} runs and has caught up.`,
    ),
  ],
  outcome: (lab) => [
    {
      theory: "A node that can't write stops, and says why.",
      seen: lab.problem,
      holds: lab.problemCode === "STORAGE_FULL",
    },
    {
      theory: "The others continue.",
      seen: `They committed the write as entry ${lab.wrote.index}.`,
      holds: lab.wrote.index > lab.from,
    },
    {
      theory: "Once there is room again, the node catches up.",
      seen: lab.equal ? "It has the same data as the leader." : "Its data differs from the leader's.",
      holds: lab.equal,
    },
  ],
  after: restoreWithDisks,
};

export const damagedLog = {
  id: "damaged-log",
  title: "A log is damaged",
  about:
    "One bit changes in the newest record of a node's log. The node refuses to start, because that record may be a vote " +
    "or an acknowledged entry.",
  nodes: 3,
  orMore: true,
  real: true,
  steps: [
    stopFollower("victim", { why: "A node reads its log when it starts. While it runs, it wouldn't notice the damage." }),
    {
      title: "Damage its log",
      predict: "Could the node just delete the damaged record?",
      ask: "Click it, press More and “Damage log, last”, and confirm. Then press Start.",
      at: ({ victim: { id } }) => `more-${id} damage-wal-${id} confirm-damage-wal-${id} start-${id}`,
      why: "The record could hold a vote, or an entry that the node has confirmed. Forgetting either could lose a write.",
      terms: ["log"],
      act: async (lab) => {
        await tabraft.corrupt(lab.victim.id, { what: "wal", where: "last" });
        await lab.refusal(tabraft.start(lab.victim.id));
      },
      seen: (lab, status) => {
        const { state, problem, problemCode } = nodeOf(status, lab.victim.id);
        Object.assign(lab, { problem, problemCode });
        return state === "failed" && `No. Node ${lab.victim.id} refuses to start${problemCode === "DAMAGED" ? ", because a record fails its checksum." : `: “${problem}”`}`;
      },
      wait: (lab, status) => {
        const { id, state } = nodeOf(status, lab.victim.id);
        return state === "running" ? `Node ${id} runs with an undamaged log. Stop it, damage its log, and start it.` : `Node ${id} is stopped.`;
      },
    },
    {
      title: "Replace the node",
      ask: "Click it, press More and Replace, and confirm.",
      at: ({ victim: { id } }) => `replace-${id} confirm-replace-${id}`,
      why: "The new node has a new id, so it can't contradict votes of the old one. It copies the data from the others.",
      act: (lab) => tabraft.replace(lab.victim.id),
      seen: (lab, status) => {
        const leader = leaderOf(status);
        lab.voters = leader?.voters ?? [];
        const replaced = leader && !lab.voters.includes(lab.victim.id) && lab.voters.length === lab.victim.voters.length;
        return replaced && `The members are now nodes ${lab.voters.join(", ")}.`;
      },
      wait: (lab) => `Node ${lab.victim.id} is still a member.`,
    },
  ],
  outcome: async (lab) => {
    const write = await lab.refusal(tabraft.put("experiment/damaged", "1"));
    return [
      {
        theory: "The node notices the damage before it takes part again.",
        seen: `It said: “${lab.problem}”`,
        holds: lab.problemCode === "DAMAGED",
      },
      {
        theory: "A new node with a new id takes its place.",
        seen: `The members are now nodes ${lab.voters.join(", ")}.`,
        holds: !lab.voters.includes(lab.victim.id) && lab.voters.length === lab.victim.voters.length,
      },
      {
        theory: "The cluster still accepts writes.",
        seen: `A write ${ending(write)}.`,
        holds: write === "acknowledged",
      },
    ];
  },
  after: restore,
};

const CRASH_LEADER = "Click the leader, then press Crash.";

export const twoNodes = {
  id: "two-nodes",
  title: "Two nodes, one store",
  about:
    "A majority of two nodes is both of them, so one crash stops all writes. But both store their data in this browser, " +
    "so a tab can restart the crashed node.",
  nodes: 2,
  real: true,
  steps: [
    settings(
      { revive: "manual" },
      {
        title: "Turn revival off",
        ask: "In Tools, under Settings, set Revive to manual. Press Apply in all tabs.",
        why: "Revival restarts a crashed node at once. In plain Raft, it stays down.",
      },
    ),
    crashLeader(
      "old",
      {
        predict: "One of two nodes is left. Can it accept a write?",
        ask: `${CRASH_LEADER} The page then tries to write.`,
        why: "A majority of two nodes is both of them. One node alone can't win an election or commit a write.",
        terms: ["majority"],
      },
      async (lab) => {
        lab.alone = await lab.refusal(tabraft.put("experiment/two", "alone", { timeoutMs: 1_500 }));
        return `${lab.alone === "acknowledged" ? "Yes" : "No"}. Node ${lab.old.id} has crashed, and a write ${ending(lab.alone)}.`;
      },
    ),
    start("old", { why: "Two of two nodes are a majority, so they could elect a leader." }, (_, __, status) =>
      `Both nodes run, and node ${status.leader} leads.`),
    settings(
      { revive: "auto" },
      {
        title: "Turn revival on",
        ask: "In Tools, under Settings, set Revive to auto. Press Apply in all tabs.",
        why: "Both nodes store their data in this browser. So a tab can restart a crashed one from its database.",
      },
    ),
    put("two"),
    crashLeader(
      "next",
      {
        title: "Crash it again",
        predict: "Will writes stop again?",
        ask: `${CRASH_LEADER} The page then writes a key.`,
        why: "A tab restarted the node at once, with the log, term and vote from its disk. To Raft, that is an ordinary restart.",
      },
      async (lab) => {
        lab.took = await lab.writes("experiment/after");
        return `No. Node ${lab.next.id} has crashed, and the next write took ${ms(lab.took)}.`;
      },
    ),
  ],
  outcome: async (lab) => {
    const kept = await tabraft.get(lab.two.key);
    const timeout = 10 * (await tabraft.settings()).tickMs;
    return [
      {
        theory: "One of two nodes is not a majority.",
        seen: `With one node, a write ${ending(lab.alone)}.`,
        holds: ["TIMEOUT", "NO_LEADER"].includes(lab.alone),
      },
      {
        theory: `With revival, writes don't wait for an election timeout (${timeout} ms or more).`,
        seen: `The write after the crash took ${ms(lab.took)}.`,
        holds: lab.took < timeout,
      },
      {
        theory: "No acknowledged write is lost.",
        seen: `The write from before the crash is ${kept === lab.two.value ? "still there" : "gone"}.`,
        holds: kept === lab.two.value,
      },
    ];
  },
  after: async (lab) => {
    await settingsBack(lab);
    await restore(lab);
  },
};
