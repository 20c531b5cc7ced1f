// The log: how a write goes through it, how it is shortened, and what a crashed leader had in it.

import { ENTRIES, buttons, ending, hasEnded, put, putAfter, settingsBack, shortLog, start, stopFollower, writeMany } from "./hands.js";
import { caughtUp, followersOf, leaderOf, membersOf, nodeOf, restore } from "./lab.js";

/** The times since the write was proposed: "0.9 ms", "0.9, 1.4 and 2.0 ms". */
const since = (lab, ...atMs) => {
  const times = atMs.map((it) => (it - lab.proposed).toFixed(1));
  return `${[times.slice(0, -1).join(", "), times.at(-1)].filter(Boolean).join(" and ")} ms`;
};

export const aWrite = {
  id: "a-write",
  title: "A write is replicated",
  about: "Write a key, and see how many nodes must store it before it counts.",
  nodes: 3,
  orMore: true,
  steps: [
    {
      title: "Write a key",
      ask: "Press Put.",
      at: "put",
      why: "The leader adds each write to its log, and sends it to the others. Earlier entries begin a term, or a session: a tab's series of writes.",
      terms: ["log", "session"],
      before: async (lab) => {
        lab.leader = await lab.leader();
        lab.from = lab.leader.applied;
      },
      act: () => tabraft.put("experiment/way", "1"),
      seen: async (lab, status) => {
        lab.index = (await putAfter(status, lab.from))?.index;
        return lab.index && `Your write is entry ${lab.index} of the log.`;
      },
      wait: () => "No key written in this step yet.",
    },
    {
      title: "See it committed",
      predict: "Must all nodes store the write before it counts?",
      page: "The page counts the nodes that had stored your write when it was committed.",
      at: ({ index }) => `diagram entry-${index}`,
      why: "No node without the entry can become the leader now, so it can't be lost. Each node then applies it: its key changes.",
      terms: ["majority", "applied"],
      look: async (lab) => {
        lab.steps = await lab.until("steps are missing", async (status) => {
          const steps = await tabraft.events({ index: lab.index });
          const applied = new Set(steps.filter(({ step }) => step === "applied").map(({ node }) => node));
          return membersOf(status).every(({ id, state }) => state !== "running" || applied.has(id)) && steps;
        });
        const of = (name) => lab.steps.find(({ node, step }) => node === lab.leader.id && step === name)?.atMs;
        [lab.proposed, lab.committed, lab.applied, lab.replied] = ["proposed", "committed", "applied", "replied"].map(of);
        lab.size = new Set(lab.steps.map(({ node }) => node)).size;
        // All clocks are on one machine, and are accurate to about a millisecond.
        lab.stored = lab.steps.filter(({ step, atMs }) => step === "persisted" && atMs <= lab.committed + 1).length;
        const stored = `${lab.stored} of ${lab.size} nodes had stored it`;
        return `No. A majority is enough: when the leader committed it, after ${since(lab, lab.committed)}, ${stored}.`;
      },
    },
  ],
  outcome: (lab) => [
    {
      theory: "A write is committed only after a majority has stored it.",
      seen: `${lab.stored} of ${lab.size} nodes had stored it by then.`,
      holds: 2 * lab.stored > lab.size,
    },
    {
      theory: "It is committed, then applied to the data, then acknowledged.",
      seen: `This happened after ${since(lab, lab.committed, lab.applied, lab.replied)}.`,
      holds: lab.committed <= lab.applied && lab.applied <= lab.replied,
    },
  ],
  after: restore,
};

/** Restores what the experiments on the log changed. */
const longLog = async (lab) => {
  await settingsBack(lab);
  await restore(lab);
};

export const compaction = {
  id: "compaction",
  title: "A snapshot shortens the log",
  about:
    "A log that only grows would fill the disk. So each node regularly saves a snapshot of its data, and deletes old " +
    "entries from its log.",
  nodes: 3,
  orMore: true,
  steps: [
    shortLog,
    put("old"),
    writeMany(
      "experiment/fold",
      "the key's entry is still in a log",
      {
        why: "Each node saved a snapshot of its keys, and deleted older entries. It keeps a few for slow followers.",
        terms: ["snapshot"],
      },
      (lab, status, leader) => {
        const nodes = membersOf(status);
        if (nodes.some(({ firstIndex }) => firstIndex <= lab.old.index)) return;
        lab.folded = nodes;
        lab.length = leader.lastIndex - leader.firstIndex + 1;
        return `The leader's log now begins at entry ${leader.firstIndex}. Entry ${lab.old.index} is gone.`;
      },
    ),
    {
      title: "Crash a node",
      ask: "Click any node, then press Crash.",
      at: (_, status) => buttons("crash", membersOf(status)),
      why: "A crash loses whatever was only in memory. The node must rebuild its data from its disk.",
      before: async (lab) => {
        lab.hosts = membersOf(await lab.settled());
      },
      act: async (lab) => tabraft.crash(followersOf(await lab.status())[0].id),
      seen: (lab, status) => {
        lab.crashed = lab.hosts.find(({ id, epoch }) => {
          const now = nodeOf(status, id);
          return now.state !== "running" || now.epoch !== epoch;
        });
        return lab.crashed && `Node ${lab.crashed.id} has crashed.`;
      },
      wait: () => "All nodes run.",
    },
    start(
      "crashed",
      {
        predict: "The entry with your key is gone. Will the node still know the key?",
        why: "It loaded the snapshot, which has your key, and then applied the entries after it.",
      },
      async (lab, node) => {
        lab.back = node;
        const { key, value } = lab.old;
        const kept = await tabraft.get(key, { node: node.id, consistency: "stale" });
        return `${kept === value ? "Yes" : "No"}. Node ${node.id} has the value “${kept}”, and its log begins at entry ${node.firstIndex}.`;
      },
    ),
  ],
  outcome: async (lab) => {
    const { id, firstIndex } = lab.back;
    const { key, value, index } = lab.old;
    const kept = await tabraft.get(key, { node: id, consistency: "stale" });
    const isGone = [...lab.folded.map((node) => node.firstIndex), firstIndex].every((first) => first > index);
    return [
      {
        theory: "Data survives when its log entry is deleted.",
        seen: `${isGone ? "No log has" : "A log still has"} entry ${index}. Node ${id} has the value “${kept}”.`,
        holds: kept === value && isGone,
      },
      {
        theory: "The log stays short, however much you write.",
        seen: `After ${lab.written.toLocaleString("en")} new entries, the leader's log had ${lab.length.toLocaleString("en")}.`,
        // The entries until the next snapshot, what is kept for slow followers, and those written meanwhile.
        holds: lab.length < 3 * ENTRIES && lab.length < lab.written,
      },
    ];
  },
  after: longLog,
};

export const farBehind = {
  id: "far-behind",
  title: "A follower too far behind",
  about:
    "A follower is away for so long that the leader has deleted the log entries it needs. The leader sends it a snapshot " +
    "of its data instead.",
  nodes: 3,
  orMore: true,
  steps: [
    shortLog,
    stopFollower("away", { why: "A stopped node gets no more entries. The others are a majority and continue." }),
    writeMany(
      "experiment/behind",
      "the leader's log still has what the follower needs",
      {
        predict: "Will the leader keep everything that the follower misses?",
        why: ({ away }) => `The leader has deleted entry ${away.lastIndex + 1}, which the follower needs next.`,
      },
      (lab, _, leader) => {
        lab.first = leader.firstIndex;
        return lab.first > lab.away.lastIndex + 1 && `No. The leader's log now begins at entry ${lab.first}.`;
      },
      ({ away, first }, status) =>
        nodeOf(status, away.id).state === "running" &&
        !(first > away.lastIndex + 1) &&
        `Node ${away.id} runs again, but should be stopped. Start over.`,
    ),
    start(
      "away",
      {
        ask: "Click the stopped node, then press Start.",
        why: "The leader sent it a snapshot, which replaced its old data, and then the entries after that.",
        terms: ["snapshot"],
      },
      (lab, node) => {
        lab.back = node;
        return `Node ${node.id} has a snapshot up to entry ${node.snapshotIndex}, and all later entries.`;
      },
    ),
  ],
  outcome: async (lab) => {
    const told = (await tabraft.events({})).some(({ node, code }) => node === lab.away.id && code === "snapshot-installed");
    return [
      {
        theory: "The leader no longer has the entries that the follower needs.",
        seen: `The follower's log ended at ${lab.away.lastIndex}. The leader's began at ${lab.first}.`,
        holds: lab.first > lab.away.lastIndex + 1,
      },
      {
        theory: "With a snapshot, the follower gets the same data.",
        seen: told ? `It installed a snapshot, and has the leader's data.` : "It installed no snapshot.",
        holds: told && lab.equal,
      },
    ];
  },
  after: longLog,
};

const endings = ([e4, e5]) => (e4 === e5 ? `Both writes ${ending(e4)}.` : `One write ${ending(e4)}, the other ${ending(e5)}.`);

/** After the crash, the others stay apart for at most this long, so that one can read the crashed leader's log. */
const READ_MS = 5_000;

export const salvage = {
  id: "e4-and-e5",
  title: "What only the crashed leader had",
  about:
    "The leader crashes with two entries that no other node has. Plain Raft may lose them, because they were never " +
    "acknowledged. Here, the others can read its disk.",
  nodes: 3,
  query: "&tick_ms=200",
  salvages: true,
  steps: [
    {
      title: "Write e1, e2 and e3",
      ask: "Under Data, put the keys e1, e2 and e3 with any values.",
      at: "key put",
      why: "The leader committed these entries, because a majority has stored them.",
      terms: ["majority"],
      before: async (lab) => {
        lab.from = (await lab.leader()).applied;
      },
      act: async () => {
        for (const key of ["e1", "e2", "e3"]) await tabraft.put(key, "1");
      },
      seen: async (lab, status) => {
        const leader = leaderOf(status);
        if (!leader) return;
        const here = { node: leader.id, consistency: "stale" };
        const found = await Promise.all(["e1", "e2", "e3"].map((key) => tabraft.get(key, here)));
        lab.missing = ["e1", "e2", "e3"].filter((_, n) => (found[n] ?? null) === null);
        const equal = status.nodes.every(({ id, member }) => !member || caughtUp(status, id));
        lab.unequal = !equal;
        return !lab.missing.length && equal && leader.applied >= lab.from + 3 && `All nodes have e1, e2 and e3. Node ${leader.id} leads.`;
      },
      wait: (lab) => {
        if (lab.missing?.length) return `Missing: ${lab.missing.join(", ")}.`;
        return lab.unequal ? "Not all nodes have them yet." : "These keys existed before. Put each of them again.";
      },
    },
    {
      title: "Write e4 and e5",
      page: "The page cuts all links, and at once writes e4 and e5 to the leader.",
      at: (_, { leader }) => `log-${leader}`,
      why: "The leader can't reach a majority, so it can neither commit these entries nor acknowledge the writes.",
      terms: ["commit"],
      look: async (lab) => {
        lab.salvages = (await tabraft.settings()).salvage !== false;
        lab.old = await lab.leader();
        // An earlier run may have left other values.
        lab.value = `${Date.now()}`;
        await tabraft.partition(membersOf(await lab.status()).map(({ id }) => [id]));
        const alone = { node: lab.old.id, timeoutMs: 300 };
        lab.codes = await Promise.all(["e4", "e5"].map((key) => lab.refusal(tabraft.put(key, lab.value, alone))));
        const { lastIndex, commit } = nodeOf(await lab.status(), lab.old.id);
        Object.assign(lab, { ahead: lastIndex - commit, end: lastIndex });
        return `Only node ${lab.old.id} has these ${lab.ahead} entries. ${endings(lab.codes)}`;
      },
    },
    {
      title: "Crash the leader",
      ask: "Click the node that has e4 and e5, then press Crash. The page then heals the links.",
      at: ({ old, crashed }) => (crashed ? `map-node-${old.id}` : `crash-${old.id}`),
      why: ({ salvages }) =>
        salvages
          ? "Another node first read the crashed leader's log from its disk. This is called salvage. To Raft, it is a late message."
          : "Salvage, which reads a crashed leader's disk, is off. So the new leader lacks e4 and e5.",
      terms: ["salvage"],
      act: (lab) => tabraft.crash(lab.old.id),
      seen: async (lab, status) => {
        const { id } = lab.old;
        if (!hasEnded(status, lab.old)) return;
        lab.crashed ??= performance.now();
        const rest = membersOf(status).filter((it) => it.id !== id);
        // The nodes are apart, so none can be elected before it had time to read the log.
        if (!lab.healed && (rest.some(({ lastIndex }) => lastIndex >= lab.end) || performance.now() - lab.crashed > READ_MS)) {
          lab.healed = true;
          await tabraft.heal();
        }
        lab.next = rest.find(({ role, state, term }) => role === "leader" && state === "running" && term > lab.old.term);
        return lab.next && `Node ${lab.next.id} leads in term ${lab.next.term}.`;
      },
      wait: (lab) => (lab.crashed ? "There is no new leader yet." : `Node ${lab.old.id} has them, and still runs.`),
    },
    {
      title: "Look for e4 and e5",
      predict: "Are e4 and e5 lost?",
      page: "The page reads both keys from the new leader.",
      at: "recent-keys",
      why: ({ found, value }) =>
        found.every((it) => it === value)
          ? "The new leader had both in its log. It committed them together with the first entry of its own term."
          : "No majority had stored them, so a new leader may not have them. Their writes were never acknowledged.",
      terms: ["log"],
      look: async (lab) => {
        lab.found = await Promise.all(["e4", "e5"].map((key) => tabraft.get(key)));
        const [e4, e5] = lab.found.map((value) => (value === lab.value ? "there" : "lost"));
        return `${e4 === "there" && e5 === "there" ? "No" : "Yes"}. e4 is ${e4}, and e5 is ${e5}.`;
      },
    },
  ],
  outcome: (lab) => {
    const both = lab.found.every((value) => value === lab.value);
    return [
      {
        theory: "The writes of e4 and e5 were never acknowledged.",
        seen: endings(lab.codes),
        holds: lab.codes.every((code) => code === "TIMEOUT"),
      },
      {
        theory: lab.salvages
          ? "The new leader commits what the crashed leader had stored."
          : "Entries that no majority has may be lost.",
        seen: both ? "Both keys are there." : "At least one of them is lost.",
        holds: !lab.salvages || both,
      },
    ];
  },
  after: restore,
};
