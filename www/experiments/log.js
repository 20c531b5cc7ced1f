// The log: how a write goes through it, how it is shortened, and what a crashed leader had in it.

import { ENTRIES, NO_PUT, buttons, checkCrashed, ending, hasHad, lastEvent, logEnd, put, putAfter, shortLog, start, stopFollower, writeMany } from "./hands.js";
import { putsOf, quoted, readKey } from "./keys.js";
import { Astray, caughtUp, clock, followersOf, hasEnded, leaderOf, membersOf, nodeOf, orBack, restore, termAt } from "./lab.js";
import { HEALTHY, aLeader, arrange, arranged, ended, notRestarted, working } from "./needs.js";

/** The times since the write was proposed: "0.9 ms", "0.9, 1.4 and 2.0 ms". */
const since = (lab, ...atMs) => {
  const times = atMs.map((it) => (it - lab.proposed).toFixed(1));
  return `${[times.slice(0, -1).join(", "), times.at(-1)].filter(Boolean).join(" and ")} ms`;
};

/** How long all nodes may take to apply a committed write. */
const STEPS_MS = 3_000;

export const aWrite = {
  id: "a-write",
  title: "A write is replicated",
  about: "Write a key, and see how many nodes must store it before it counts.",
  nodes: 3,
  orMore: true,
  steps: [
    {
      title: "Write a key",
      needs: HEALTHY,
      ask: "Press Put.",
      at: "put",
      why: "The leader adds each write to its log, and sends it to the others. Earlier entries begin a term, or a session: a tab's series of writes.",
      terms: ["log", "session"],
      before: async (lab) => {
        lab.from = await logEnd(lab);
      },
      act: () => tabraft.put("experiment/way", "1"),
      seen: async (lab, status) => {
        lab.index = (await putAfter(status, lab.from))?.index;
        return lab.index && `Your write is entry ${lab.index} of the log.`;
      },
      wait: () => NO_PUT,
    },
    {
      title: "See it committed",
      needs: HEALTHY,
      predict: "Must all nodes store the write before it counts?",
      page: "The page counts the nodes that had stored your write when it was committed.",
      at: ({ index }) => `diagram entry-${index}`,
      why: "No node without the entry can become the leader now, so it can't be lost. Each node then applies it: its key changes.",
      terms: ["majority", "applied"],
      look: async (lab) => {
        const complete = lab.until("steps are missing", async (status) => {
          const steps = await tabraft.events({ index: lab.index });
          const of = (id, name) => steps.find(({ node, step }) => node === id && step === name)?.atMs;
          const leader = steps.find(({ step }) => step === "proposed")?.node;
          const times = ["proposed", "committed", "applied", "replied"].map((name) => of(leader, name));
          [lab.proposed, lab.committed, lab.applied, lab.replied] = times;
          lab.size = membersOf(status).length;
          return ![...times, ...membersOf(status).map(({ id }) => of(id, "persisted"))].includes(undefined) && steps;
        }, STEPS_MS);
        lab.steps = await orBack(complete, 0, "Not all nodes can tell when they stored that write.");
        // All clocks are on one machine, and are accurate to about a millisecond.
        lab.stored = lab.steps.filter(({ step, atMs }) => step === "persisted" && atMs <= lab.committed).length;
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
        needs: working({ load: true }),
        why: "Each node saved a snapshot of its keys, and deleted older entries. It keeps a few for slow followers.",
        terms: ["snapshot"],
      },
      (lab, status, leader) => {
        const nodes = membersOf(status);
        if (nodes.some(({ firstIndex }) => firstIndex <= lab.old.index)) return;
        lab.folded = nodes;
        lab.length = leader.lastIndex - leader.firstIndex + 1;
        return `The leader's log then began at entry ${leader.firstIndex}. Entry ${lab.old.index} is gone.`;
      },
    ),
    {
      title: "Crash a node",
      needs: working({ down: ({ hosts }, { state }) => hosts && state === "stopped" }),
      ask: "Click any node, then press Crash.",
      at: (_, status) => buttons("crash", membersOf(status)),
      why: "A crash loses whatever was only in memory. The node must rebuild its data from its disk.",
      before: async (lab) => {
        lab.since = await lastEvent();
        lab.hosts = membersOf(await lab.settled());
      },
      act: async (lab) => tabraft.crash(followersOf(await lab.status())[0].id),
      seen: async (lab, status) => {
        lab.crashed = lab.hosts.find((host) => hasEnded(status, host));
        if (lab.crashed) await checkCrashed(lab, lab.crashed.id, true);
        return lab.crashed && `Node ${lab.crashed.id} crashed.`;
      },
      wait: () => "All nodes run.",
    },
    start(
      "crashed",
      {
        predict: "The entry with your key is gone. Will the node still know the key?",
        why: "It loaded the snapshot, which has your key, and then applied the entries after it.",
      },
      async (lab, node, status) => {
        lab.back = node;
        lab.kept = await readKey(status, lab.old, 1, { node: node.id, consistency: "stale" });
        const { isRight, isRewritten, value } = lab.kept;
        if (isRight && isRewritten) throw new Astray("Your key was written again, so the log has an entry with it.", 1);
        return `${isRight ? "Yes" : "No"}. Node ${node.id} had ${quoted(value)}, and its log began at entry ${node.firstIndex}.`;
      },
    ),
  ],
  outcome: (lab) => {
    const { back: { id, firstIndex }, old: { index }, kept } = lab;
    const isGone = [...lab.folded.map((node) => node.firstIndex), firstIndex].every((first) => first > index);
    return [
      {
        theory: "Data survives when its log entry is deleted.",
        seen: `${isGone ? "No log has" : "A log still has"} entry ${index}. Node ${id} had ${quoted(kept.value)}.`,
        holds: kept.isRight && isGone,
      },
      {
        theory: "The log stays short, however much you write.",
        seen: `After ${lab.written.toLocaleString("en")} new entries, the leader's log had ${lab.length.toLocaleString("en")}.`,
        // The entries until the next snapshot, what is kept for slow followers, and those written meanwhile.
        holds: lab.length < 3 * ENTRIES && lab.length < lab.written,
      },
    ];
  },
  after: restore,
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
    stopFollower("away", { why: "A stopped node gets no more entries. The others were still a majority." }),
    writeMany(
      "experiment/behind",
      "a log still has what the follower needs",
      {
        needs: [...working({ down: ended("away"), load: true }), notRestarted("away", 1)],
        predict: "Will the leader keep everything that the follower misses?",
        why: ({ away }) => `The leader has deleted entry ${away.lastIndex + 1}, the follower's next one.`,
      },
      (lab, status, leader) => {
        lab.first = leader.firstIndex;
        // Any of them may lead when the follower returns.
        const isGone = [leader, ...followersOf(status)].every(({ firstIndex }) => firstIndex > lab.away.lastIndex + 1);
        return isGone && `No. The leader's log then began at entry ${lab.first}.`;
      },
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
        return `Node ${node.id} had a snapshot up to entry ${node.snapshotIndex}, and all later entries.`;
      },
    ),
  ],
  outcome: (lab) => {
    const hasSnapshot = lab.back.snapshotIndex > lab.away.lastIndex;
    return [
      {
        theory: "The leader no longer has the entries that the follower needs.",
        seen: `The follower's log ended at ${lab.away.lastIndex}. The leader's began at ${lab.first}.`,
        holds: lab.first > lab.away.lastIndex + 1,
      },
      {
        theory: "With a snapshot, the follower gets the same data.",
        seen: hasSnapshot ? `It installed a snapshot, and had the leader's data.` : "It installed no snapshot.",
        holds: hasSnapshot && lab.equal,
      },
    ];
  },
  after: restore,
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
  settings: { revive: "manual" },
  steps: [
    {
      title: "Write e1, e2 and e3",
      needs: HEALTHY,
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
        return !lab.missing.length && equal && leader.applied >= lab.from + 3 && `All nodes had e1, e2 and e3. Node ${leader.id} led.`;
      },
      wait: (lab) => {
        if (lab.missing?.length) return `Missing: ${lab.missing.join(", ")}.`;
        return lab.unequal ? "Not all nodes have them yet." : "These keys existed before. Put each of them again.";
      },
    },
    {
      title: "Write e4 and e5",
      needs: arranged(1),
      page: "The page cuts all links, and at once writes e4 and e5 to the leader.",
      at: (_, { leader }) => `log-${leader}`,
      why: "The leader reached no majority, so it could neither commit these entries nor acknowledge the writes.",
      terms: ["commit"],
      look: async (lab) => {
        lab.salvages = (await tabraft.settings()).salvage !== false;
        // Without a majority, this tab couldn't open its session.
        if (!(await tabraft.traffic()).sessions) await tabraft.delete("e4");
        const status = await lab.settled();
        lab.old = leaderOf(status);
        lab.since = await lastEvent();
        // An earlier run may have left other values.
        lab.value = `${Date.now()}`;
        await arrange(lab, () => tabraft.partition(membersOf(status).map(({ id }) => [id])));
        const alone = { node: lab.old.id, timeoutMs: 300 };
        lab.codes = await Promise.all(["e4", "e5"].map((key) => lab.refusal(tabraft.put(key, lab.value, alone))));
        const { lastIndex, commit } = nodeOf(await lab.status(), lab.old.id);
        const puts = await putsOf(lab.old.id, commit, lastIndex);
        lab.puts = ["e4", "e5"].map((key) => puts.findLast((entry) => entry.key === key && entry.value === lab.value));
        if (lab.puts.includes(undefined)) throw new Astray(`Node ${lab.old.id} did not store both writes.`);
        lab.end = lastIndex;
        return `Only node ${lab.old.id} had these entries. ${endings(lab.codes)}`;
      },
    },
    {
      title: "Crash the leader",
      needs: arranged(1, ended("old")),
      ask: "Click the node that has e4 and e5, then press Crash. The page then heals the links.",
      at: ({ old, crashed }) => (crashed ? `map-node-${old.id}` : `crash-${old.id}`),
      why: ({ salvages, isRead }) =>
        isRead
          ? "Another node first read the crashed leader's log from its disk. This is called salvage. To Raft, it is a late message."
          : `Salvage, which reads a crashed leader's disk, ${salvages ? "did not succeed" : "was off"}. The new leader lacked e4 and e5.`,
      terms: ["salvage"],
      act: (lab) => lab.crashed || tabraft.crash(lab.old.id),
      seen: async (lab, status) => {
        const { id } = lab.old;
        if (!hasEnded(status, lab.old)) return;
        if (!lab.crashed) await checkCrashed(lab, id, 1);
        if (await hasHad(lab, id, ["corrupted", "wiped"])) throw new Astray(`The disk of node ${id} was changed.`, 1);
        lab.crashed ??= await clock();
        const rest = membersOf(status).filter((it) => it.id !== id);
        // The nodes are apart, so none can be elected before it had time to read the log.
        if (!lab.healed && (rest.some(({ lastIndex }) => lastIndex >= lab.end) || (await clock()) - lab.crashed > READ_MS)) {
          await arrange(lab, () => tabraft.heal());
          lab.healed = true;
        }
        lab.next = rest.find(({ role, state, term }) => role === "leader" && state === "running" && term > lab.old.term);
        if (!lab.next || termAt(lab.next, lab.next.commit) !== lab.next.term) return;
        lab.isRead = termAt(lab.next, lab.end) === lab.old.term;
        return `Node ${lab.next.id} won term ${lab.next.term}.`;
      },
      wait: (lab) => (lab.crashed ? "No new leader has committed an entry yet." : `Node ${lab.old.id} has them, and still runs.`),
    },
    {
      title: "Look for e4 and e5",
      needs: [...working({ down: ended("old") }), aLeader],
      predict: "Are e4 and e5 lost?",
      page: "The page reads both keys from the new leader.",
      at: "recent-keys",
      why: ({ found, value }) =>
        found.every((it) => it === value)
          ? "The new leader had both in its log. It committed them together with the first entry of its own term."
          : "No majority had stored them, so a new leader may not have them. Their writes were never acknowledged.",
      terms: ["log"],
      look: async (lab) => {
        const status = await lab.status();
        const readings = await Promise.all(lab.puts.map((entry) => readKey(status, entry, 1)));
        if (readings.some(({ isRewritten }) => isRewritten)) throw new Astray("e4 or e5 was written again.", 1);
        lab.found = readings.map(({ value }) => value);
        const [e4, e5] = lab.found.map((value) => (value === lab.value ? "there" : "lost"));
        return `${e4 === "there" && e5 === "there" ? "No" : "Yes"}. e4 was ${e4}, e5 was ${e5}.`;
      },
    },
  ],
  outcome: (lab) => {
    const both = lab.found.every((value) => value === lab.value);
    return [
      {
        theory: "The writes of e4 and e5 were never acknowledged.",
        seen: endings(lab.codes),
        holds: lab.codes.every((code) => code !== "acknowledged"),
      },
      {
        theory: lab.salvages
          ? "The new leader commits what the crashed leader had stored."
          : "Entries that no majority has may be lost.",
        seen: both ? "Both keys survived." : "At least one was lost.",
        holds: !lab.salvages || both,
      },
    ];
  },
  after: restore,
};
