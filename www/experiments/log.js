// The log: how a write goes through it, how it is shortened, and what a crashed leader had in it.

import { ENTRIES, buttons, checkCrashed, ending, hasHad, lastEvent, list, logEnd, put, putAfter, shortLog, start, stopFollower, writeMany } from "./hands.js";
import { putsOf, quoted, readKey } from "./keys.js";
import { Astray, caughtUp, clock, followersOf, hasEnded, leaderOf, membersOf, nodeOf, orBack, restore, termAt } from "./lab.js";
import { HEALTHY, PRODUCTION, aLeader, arrange, arranged, ended, notRestarted, working } from "./needs.js";

/** How long all nodes may take to store a committed write. */
const STEPS_MS = 3_000;

export const aWrite = {
  id: "a-write",
  title: "A write is replicated",
  about: "How many nodes must store a write before it counts?",
  nodes: 3,
  orMore: true,
  steps: [
    {
      title: "Write a key",
      needs: HEALTHY,
      ask: "Press Put.",
      at: "put",
      entry: ({ index }) => index,
      why: "The leader adds each write to its log, and sends it to the others.",
      terms: ["log"],
      before: async (lab) => {
        lab.from = await logEnd(lab);
      },
      act: () => tabraft.put("experiment/way", "1"),
      seen: async (lab, status) => {
        lab.index = (await putAfter(status, lab.from))?.index;
        return lab.index && `Your write is entry ${lab.index} of the log.`;
      },
    },
    {
      title: "See it committed",
      needs: HEALTHY,
      predict: "Must all nodes store the write before it counts?",
      page: "The page looks at the moment of the commit.",
      at: ({ index }) => `diagram entry-${index}`,
      entry: ({ index }) => index,
      why: "Every later leader needs a vote from this majority, and gets it only if it has the entry.",
      terms: ["majority", "commit"],
      look: async (lab) => {
        const complete = lab.until("steps are missing", async (status) => {
          const steps = await tabraft.events({ index: lab.index });
          const of = (id, name) => steps.find(({ node, step }) => node === id && step === name)?.atMs;
          const leader = steps.find(({ step }) => step === "proposed")?.node;
          Object.assign(lab, { committed: of(leader, "committed"), size: membersOf(status).length, quorum: status.quorum });
          lab.copies = (await tabraft.entry(lab.index)).filter(({ node, term }) => term > 0 && nodeOf(status, node)?.member);
          const times = [lab.committed, ...membersOf(status).map(({ id }) => of(id, "persisted"))];
          return lab.copies.length === lab.size && !times.includes(undefined) && steps;
        }, STEPS_MS);
        lab.steps = await orBack(complete, 0, "Not all nodes can tell when they stored that write.");
        // All clocks are on one machine, and are accurate to about a millisecond.
        lab.stored = lab.steps.filter(({ step, atMs }) => step === "persisted" && atMs <= lab.committed).length;
        return `No. The leader waited only for a majority: ${lab.quorum} of ${lab.size} nodes.`;
      },
    },
  ],
  outcome: ({ stored, size, quorum, index, copies }) => {
    const equal = copies.filter((copy) => ["term", "key", "value"].every((name) => copy[name] === copies[0][name]));
    return [
      {
        theory: "A write is committed only after a majority has stored it.",
        seen: `${stored} of ${size} nodes had stored it by then.`,
        holds: stored >= quorum,
      },
      {
        theory: "All logs get the same entry.",
        seen: `Entry ${index} was the same on ${list(equal.map(({ node }) => node))}.`,
        holds: equal.length === size,
      },
    ];
  },
  after: restore,
};

export const compaction = {
  id: "compaction",
  title: "A snapshot shortens the log",
  about: "A log that only grows would fill the disk. So a snapshot of the data replaces old entries.",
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
        entry: ({ first }) => first,
        why: "Each node saved a snapshot of its keys, and deleted older entries.",
        terms: ["snapshot"],
      },
      (lab, status, leader) => {
        const nodes = membersOf(status);
        if (nodes.some(({ firstIndex }) => firstIndex <= lab.old.index)) return;
        lab.folded = nodes;
        lab.first = leader.firstIndex;
        lab.length = leader.lastIndex - leader.firstIndex + 1;
        return `The leader's log began at entry ${leader.firstIndex}. Entry ${lab.old.index} is gone.`;
      },
    ),
    {
      title: "Crash a node",
      needs: working({ down: ({ hosts }, { state }) => hosts && state === "stopped" }),
      ask: "Click any node, then press Crash.",
      at: (_, status) => buttons("crash", membersOf(status)),
      why: "Its memory is gone. Only its disk is left.",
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
    },
    start(
      "crashed",
      {
        predict: "The entry with your key is gone. Will the node still know the key?",
        why: "It loaded the snapshot, which has your key.",
      },
      async (lab, node, status) => {
        lab.back = node;
        lab.kept = await readKey(status, lab.old, 1, { node: node.id, consistency: "stale" });
        const { isRight, isRewritten, value } = lab.kept;
        if (isRight && isRewritten) throw new Astray("Your key was written again.", 1);
        return `${isRight ? "Yes" : "No"}. Node ${node.id} had ${quoted(value)}.`;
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
  about: "A follower is away for so long that the leader deletes the entries it needs.",
  nodes: 3,
  orMore: true,
  steps: [
    shortLog,
    stopFollower("away", { why: "The others are still a majority." }),
    writeMany(
      "experiment/behind",
      "a log still has what the follower needs",
      {
        needs: [...working({ down: ended("away"), load: true }), notRestarted("away", 1)],
        predict: "Will the leader keep everything that the follower misses?",
        entry: ({ first }) => first,
        why: ({ away }) => `A snapshot has replaced entry ${away.lastIndex + 1}, the follower's next one.`,
      },
      (lab, status, leader) => {
        lab.first = leader.firstIndex;
        // Any of them may lead when the follower returns.
        const isGone = [leader, ...followersOf(status)].every(({ firstIndex }) => firstIndex > lab.away.lastIndex + 1);
        return isGone && `No. The leader's log began at entry ${lab.first}.`;
      },
    ),
    start(
      "away",
      {
        ask: "Click the stopped node, then press Start.",
        entry: ({ back }) => back.snapshotIndex,
        why: "The leader sent a snapshot in place of the deleted entries.",
        terms: ["snapshot"],
      },
      (lab, node) => {
        lab.back = node;
        return `Node ${node.id} caught up, with a snapshot up to entry ${node.snapshotIndex}.`;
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
  about: "The leader crashes with two entries that no other node has. Are they lost? This uses production rules.",
  nodes: 3,
  query: "&tick_ms=200",
  salvages: true,
  settings: { ...PRODUCTION, revive: "manual" },
  steps: [
    {
      title: "Write e1, e2 and e3",
      needs: HEALTHY,
      ask: "Under Data, put the keys e1, e2 and e3 with any values.",
      at: "key put",
      why: "The leader stored them on a majority, so they are committed.",
      terms: ["majority"],
      before: async (lab) => {
        lab.from = await logEnd(lab);
        lab.missing = ["e1", "e2", "e3"];
      },
      act: async () => {
        for (const key of ["e1", "e2", "e3"]) await tabraft.put(key, "1");
      },
      seen: async (lab, status) => {
        const found = await Promise.all(lab.missing.map((key) => putAfter(status, lab.from, key)));
        lab.missing = lab.missing.filter((_, n) => !found[n]);
        return !lab.missing.length && membersOf(status).every(({ id }) => caughtUp(status, id)) && "All nodes had the three entries.";
      },
      wait: ({ missing }) => missing.length && `Missing: ${missing.join(", ")}.`,
    },
    {
      title: "Write e4 and e5",
      needs: arranged(1),
      page: "The page cuts all links, and at once writes e4 and e5 to the leader.",
      at: (_, { leader }) => `log-${leader}`,
      why: "The leader reached no majority, so it couldn't commit them.",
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
          ? "A follower first read the crashed leader's disk. This salvage isn't part of Raft: it needs storage that the nodes share."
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
      wait: (lab) => (lab.crashed ? "Waiting for a leader." : `Node ${lab.old.id} has them.`),
    },
    {
      title: "Look for e4 and e5",
      needs: [...working({ down: ended("old") }), aLeader],
      predict: "Are e4 and e5 lost?",
      page: "The page reads both keys from the new leader.",
      at: "recent-keys",
      why: ({ found, value }) =>
        found.every((it) => it === value)
          ? "The new leader committed them together with the first entry of its own term."
          : "They were never committed, so Raft may lose them.",
      terms: ["log"],
      look: async (lab) => {
        const status = await lab.status();
        const readings = await Promise.all(lab.puts.map((entry) => readKey(status, entry, 1)));
        if (readings.some(({ isRewritten }) => isRewritten)) throw new Astray("e4 or e5 was written again.", 1);
        lab.found = readings.map(({ value }) => value);
        const lost = ["e4", "e5"].filter((_, n) => lab.found[n] !== lab.value);
        return lost.length ? `Yes. The new leader lacked ${lost.join(" and ")}.` : "No. Both were there.";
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
          ? "With shared storage, salvage keeps both writes. Raft doesn't promise that."
          : "Entries that no majority has may be lost.",
        seen: both ? "Both keys survived." : "At least one was lost.",
        holds: !lab.salvages || both,
      },
    ];
  },
  after: restore,
};
