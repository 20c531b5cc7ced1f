// How a leader is elected, and what happens when it crashes, is cut off or sleeps.

import { AFTER_CRASH, buttons, crashLeader, ending, hasHad, heal, lastEvent, list, put, runs, start, votersOf } from "./hands.js";
import { nothingLost, putsOf, quoted, readKey, shortened } from "./keys.js";
import { Astray, caughtUp, client, isCutOff, leaderOf, membersOf, ms, nodeOf, restore, termAt } from "./lab.js";
import { ended, leadsUntil, notRestarted, working } from "./needs.js";
import { SHARED, deleteOwn, putOwn } from "./writes.js";

const CUT_OFF_MS = 700;
const LONG_SLEEP_TICKS = 40;
/** The most that `stepDownTicks` can be. */
const STEP_DOWN_TICKS_MAX = 43_200;

/** With these settings, nodes notice a leader's death only by their election timeout, as in the Raft paper. */
const TIMEOUTS_ONLY = { succession: false, salvage: false, diskHandover: false };

const runningOf = (status) => membersOf(status).filter(({ state }) => state === "running");
const idleOf = (status) => membersOf(status).filter(({ state }) => state !== "running");

/** "2 of 3", the votes that make a majority. */
const majorityOf = (status) => `${status.quorum} of ${membersOf(status).length}`;

const startAll = (nodes) => Promise.all(nodes.map(({ id }) => tabraft.start(id)));

const ANY_STOPPED = working({ down: (_, { state }) => state === "stopped" });

export const firstElection = {
  id: "first-election",
  title: "An election",
  about: "A leader needs the votes of a majority: more than half of all nodes.",
  nodes: 3,
  orMore: true,
  settings: TIMEOUTS_ONLY,
  steps: [
    {
      title: "Shut down all nodes",
      needs: ANY_STOPPED,
      ask: "Click each node, then press “Shut down”.",
      at: (_, status) => buttons("stop", runningOf(status)),
      why: "A leader that shuts down first asks another node to take over, so you may have seen elections. Now no leader is left. The logs are still on disk.",
      act: async (lab) => {
        for (const { id } of runningOf(await lab.status())) await tabraft.stop(id);
      },
      seen: (lab, status) => {
        // A leader that stops hands over first, so there may have been several.
        lab.before = Math.max(...lab.leaders.keys());
        return membersOf(status).every(({ state }) => state === "stopped") && "All nodes were shut down.";
      },
      wait: (_, status) => `${runs(runningOf(status).length, membersOf(status).length)}.`,
    },
    {
      title: "Restart one node",
      needs: ANY_STOPPED,
      predict: "Can a single node become the leader?",
      ask: "Click one node, then press Restart.",
      at: (_, status) => buttons(...(runningOf(status).length ? ["map-node", runningOf(status)] : ["start", idleOf(status)])),
      why: ({ needed }) => `A leader needs a majority: ${needed} votes.`,
      terms: ["majority", "candidate", "pre-vote"],
      act: async (lab) => {
        const running = runningOf(await lab.status());
        // A leader that is left alone leads on until its election timeout has passed.
        const kept = running.find(({ role }) => role !== "leader");
        for (const node of running) if (node !== kept) await tabraft.stop(node.id);
        if (!kept) await startAll(idleOf(await lab.status()).slice(0, 1));
      },
      seen: (lab, status) => {
        const running = runningOf(status);
        lab.needed = majorityOf(status);
        lab.alone = running.length === 1 && running.find(({ role }) => role === "precandidate" || role === "candidate");
        return lab.alone && `No. Node ${lab.alone.id} asked for ${lab.alone.role === "candidate" ? "votes" : "pre-votes"}, but was alone.`;
      },
      wait: (_, status) => {
        const running = runningOf(status);
        if (running.length > 1) return `${running.length} nodes run. Shut down all but one.`;
        const [one] = running;
        return one && `Node ${one.id} ${one.role === "leader" ? "was elected before. Shut it down and restart it" : "waits for its election timeout"}.`;
      },
    },
    {
      title: "Restart a majority",
      needs: ANY_STOPPED,
      ask: "Restart more nodes, until a majority runs.",
      at: (_, status) => buttons(...(runningOf(status).length < status.quorum ? ["start", idleOf(status)] : ["map-node", runningOf(status)])),
      why: "Enough nodes ran to give a candidate a majority. Each node votes once per term, so no other could win that term.",
      terms: ["candidate", "term"],
      replay: true,
      act: async (lab) => {
        const status = await lab.status();
        await startAll(idleOf(status).slice(0, Math.max(0, status.quorum - runningOf(status).length)));
      },
      seen: (lab, status) => {
        const leader = leaderOf(status);
        if (!leader || runningOf(status).length < status.quorum) return;
        Object.assign(lab, { leader, voters: votersOf(status, leader), size: membersOf(status).length, quorum: status.quorum });
        return `Node ${leader.id} won term ${leader.term}, with the votes of ${list(lab.voters)}.`;
      },
      wait: (_, status) => {
        const running = runningOf(status).length;
        const missing = running < status.quorum ? `A majority is ${majorityOf(status)}.` : "Waiting for a leader.";
        return `${runs(running, membersOf(status).length)}. ${missing}`;
      },
    },
    {
      title: "Restart the rest",
      needs: ANY_STOPPED,
      predict: "Will there be another election?",
      ask: "Click each stopped node, then press Restart.",
      at: (_, status) => buttons("start", idleOf(status)),
      why: ({ leader, next }) => (next.term === leader.term ? "A node that gets a leader's heartbeats starts no election." : ""),
      terms: ["heartbeat"],
      act: async (lab) => startAll(idleOf(await lab.status())),
      seen: (lab, status) => {
        lab.next = leaderOf(status);
        if (!lab.next || idleOf(status).length) return;
        const [answer, still] = lab.next.term === lab.leader.term ? ["No", "still led"] : ["Yes", "led"];
        return `${answer}. Node ${lab.next.id} ${still} in term ${lab.next.term}.`;
      },
      wait: (_, status) => `${runs(runningOf(status).length, membersOf(status).length)}.`,
    },
  ],
  outcome: (lab) => {
    const { alone, leader, voters, size, quorum } = lab;
    const rivals = [...lab.leaders.values()].filter((ids) => ids.size > 1);
    return [
      {
        theory: "A node without a majority can't become the leader.",
        seen: `Alone, node ${alone.id} was a ${alone.role}.`,
        holds: alone.role !== "leader",
      },
      {
        theory: "An election starts a new term.",
        seen: `The term rose from ${lab.before} to ${leader.term}.`,
        holds: leader.term > lab.before,
      },
      {
        theory: "The leader has the votes of a majority.",
        seen: `${voters.length} of ${size} nodes voted for node ${leader.id}.`,
        holds: voters.length >= quorum,
      },
      {
        theory: "No term has more than one leader.",
        seen: `${rivals.length} of ${lab.leaders.size} terms had more than one.`,
        holds: rivals.length === 0,
      },
    ];
  },
  after: restore,
};

export const leaderCrash = {
  id: "leader-crash",
  title: "The leader crashes",
  about: "All writes go through the leader. What happens when it crashes?",
  nodes: 3,
  orMore: true,
  settings: TIMEOUTS_ONLY,
  steps: [
    put("before", { terms: ["majority", "commit"] }),
    crashLeader(
      "old",
      {
        needs: [notRestarted("old", true)],
        predict: "Can the other nodes still accept writes?",
        ask: "Click the leader, then press Crash. The page then tries a write.",
        why: "A follower got no heartbeat within its election timeout, and started an election. The write waited for the new leader.",
        terms: ["heartbeat", "election timeout"],
        replay: true,
      },
      async (lab) => {
        lab.took = await lab.writes(AFTER_CRASH);
        lab.successor = await lab.leader();
        // It would hide the visitor's key on the cards.
        await deleteOwn(lab, [lab.keys[AFTER_CRASH]]);
        return `Yes. Node ${lab.old.id} crashed, and the next write took ${ms(lab.took)}.`;
      },
    ),
    {
      title: "See who leads now",
      needs: working({ down: ended("old") }),
      at: (_, { leader }) => `map-node-${leader}`,
      why: "Each node votes once per term, so only one can get a majority.",
      terms: ["term", "majority"],
      look: async (lab) => {
        lab.next = await lab.until("no leader", (status) => {
          const leader = leaderOf(status);
          if (leader) lab.voters = votersOf(status, leader);
          return leader;
        });
        return `Node ${lab.next.id} won term ${lab.next.term}, with the votes of ${list(lab.voters)}.`;
      },
    },
    start(
      "old",
      {
        predict: "Will the crashed node lead again?",
        why: "A node restarts as a follower, with the log from its disk. The leader sends what it has missed.",
        terms: ["log"],
      },
      async (lab, { id }, status) => {
        lab.kept = await readKey(status, lab.before, 0);
        return `${status.leader === id ? "Yes" : "No"}. Node ${status.leader} led. Node ${id} caught up.`;
      },
    ),
  ],
  outcome: (lab) => {
    const { old, successor } = lab;
    return [
      {
        theory: "The others elect a new leader in a later term.",
        seen: `Node ${old.id} led in term ${old.term}, then node ${successor.id} in term ${successor.term}.`,
        holds: successor.id !== old.id && successor.term > old.term,
      },
      nothingLost(lab.kept),
      {
        theory: "The restarted node gets the same data as the others.",
        seen: lab.equal ? "The hashes of their data matched." : "The hashes of their data differ.",
        holds: lab.equal,
      },
    ];
  },
  after: restore,
};

/** Once the page has written to the old leader, that must hear nothing of the others. */
const staysCutOff = async ({ old, asked }, status) => {
  if (!asked || ((await isCutOff(old.id, status)) && nodeOf(status, old.id).term === old.term)) return;
  return { words: `Node ${old.id} was connected again too early.`, back: 1 };
};

const OLD_CUT_OFF = [...working({ cut: ({ old }, { id }) => id === old?.id }), notRestarted("old", 1), staysCutOff];

export const staleLeader = {
  id: "stale-leader",
  title: "A leader without a majority",
  about: "A leader that is cut off can't know whether the others have elected a new one.",
  nodes: 3,
  orMore: true,
  steps: [
    put("first", {}, { isShared: true }),
    {
      title: "Cut off the leader",
      needs: [...OLD_CUT_OFF, leadsUntil("old", (_, { id }, status) => isCutOff(id, status))],
      predict: "Can a leader that is cut off still commit a write?",
      ask: "Click the leader, then press “Cut off from the other nodes”. The page then writes a key to it.",
      at: ({ old: { id } }) => `map-node-${id} cut-off-${id}`,
      why: "A commit needs a majority. With check quorum, a leader without one steps down.",
      terms: ["majority"],
      before: async (lab) => {
        await lab.settled();
        lab.old = await lab.leader();
      },
      act: async (lab) => {
        const others = membersOf(await lab.status()).map(({ id }) => id).filter((id) => id !== lab.old.id);
        await tabraft.partition([[lab.old.id], others]);
      },
      seen: async (lab, status) => {
        const { id, term } = lab.old;
        lab.isCutOff = await isCutOff(id, status);
        if (!lab.isCutOff) return;
        // At once, before check quorum makes it step down.
        lab.asked ??= lab.refusal(putOwn(lab, SHARED, "alone", { node: id, timeoutMs: CUT_OFF_MS }));
        lab.next = status.nodes.find((it) => it.role === "leader" && it.id !== id && it.term > term);
        if (!lab.next) return;
        lab.write = await lab.asked;
        const old = nodeOf(await lab.status(), id);
        lab.end = (await putsOf(id, old.commit, old.lastIndex)).find(({ value }) => value === "alone")?.index;
        lab.isLeft = Boolean(lab.end);
        // The next step needs another value than this node has.
        const value = await tabraft.get(lab.first.key, { node: id, consistency: "stale" });
        if (value !== null) lab.first = { ...lab.first, value: shortened(value) };
        const answer = lab.write === "acknowledged" ? "Yes" : "No";
        return `${answer}. The write ${ending(lab.write)}. Node ${lab.next.id} then led the others, in term ${lab.next.term}.`;
      },
      wait: (lab) => (lab.isCutOff ? "The others have no leader yet." : `Node ${lab.old.id} leads.`),
    },
    put(
      "later",
      {
        needs: OLD_CUT_OFF,
        why: "The other nodes were a majority, so the write was committed.",
        terms: ["commit"],
      },
      { again: "first" },
    ),
    {
      title: "Read from the lone node",
      needs: OLD_CUT_OFF,
      predict: "Will the node that is cut off return the new value?",
      page: "The page sends it a linearizable read and a stale one.",
      at: ({ old }) => `map-node-${old.id} log-${old.id}`,
      why: "A linearizable read needs a majority. A stale read asks only one node.",
      terms: ["linearizable", "stale"],
      look: async (lab) => {
        const alone = { node: lab.old.id, timeoutMs: CUT_OFF_MS };
        lab.read = await lab.refusal(client.get(lab.first.key, alone));
        lab.stale = await client.get(lab.first.key, { node: lab.old.id, consistency: "stale" });
        const isNew = lab.read === "acknowledged" || lab.stale === lab.later.value;
        return `${isNew ? "Yes" : "No"}. The linearizable read ${ending(lab.read)}. The stale read returned ${quoted(lab.stale)}.`;
      },
    },
    heal(
      {
        predict: "Will the old leader keep the write that it couldn't commit?",
        why: ({ isLeft }) =>
          "It heard of a later term, so it followed the new leader." +
          (isLeft ? " Its uncommitted entries conflicted with that leader's at the same indexes, so it replaced them." : ""),
        terms: ["term"],
      },
      async (lab, status) => {
        const [leader, old] = [leaderOf(status), nodeOf(status, lab.old.id)];
        if (!leader || old.term !== leader.term || !caughtUp(status, old.id)) return;
        lab.kept = await readKey(status, lab.later, 1);
        const isKept = lab.isLeft && termAt(old, lab.end) === lab.old.term;
        return `${isKept ? "Yes" : "No"}. Node ${old.id} became a ${old.role} in term ${leader.term}.`;
      },
    ),
  ],
  outcome: ({ write, read, kept }) => [
    { theory: "Without a majority, no write is committed.", seen: `The write ${ending(write)}.`, holds: write !== "acknowledged" },
    { theory: "Without a majority, no linearizable read is answered.", seen: `The read ${ending(read)}.`, holds: read !== "acknowledged" },
    { ...nothingLost(kept), theory: "What the majority committed is kept." },
  ],
  after: restore,
};

const OLD_PAUSED = [...working({ down: ({ old }, { id, state }) => id === old?.id && state === "paused" }), notRestarted("old", 1)];

const staysPaused = ({ old }, status) => {
  const { state, term } = nodeOf(status, old.id);
  return (state !== "paused" || term !== old.term) && { words: `Node ${old.id} was woken before the key had a new value.`, back: 1 };
};

export const pausedLeader = {
  id: "paused-leader",
  title: "A leader that sleeps",
  about: "Tabs freeze, and laptops sleep. A leader that wakes up must not answer with old data.",
  nodes: 3,
  orMore: true,
  // However long a person reads, the old leader must wake up as a leader. Only the last step is about stepping down.
  settings: { stepDownTicks: STEP_DOWN_TICKS_MAX },
  varies: ["stepDownTicks"],
  steps: [
    put("awake", {}, { isShared: true }),
    {
      title: "Pause the leader",
      needs: [...OLD_PAUSED, leadsUntil("old", ({ old }, { state, term }) => state === "paused" && term === old.term)],
      predict: "Will the other nodes wait for it?",
      ask: "Click the leader, then press Pause.",
      at: ({ old: { id } }) => `pause-${id}`,
      why: "It sent no heartbeats. To the others, that looks like a crash.",
      terms: ["heartbeat"],
      before: async (lab) => {
        await lab.settled();
        lab.old = await lab.leader();
      },
      act: (lab) => tabraft.pause(lab.old.id),
      seen: (lab, status) => {
        const { id } = lab.old;
        lab.next = status.nodes.find((it) => it.id !== id && it.role === "leader" && it.state === "running");
        const sleeps = nodeOf(status, id).state === "paused";
        return sleeps && lab.next && `No. Node ${id} slept, and node ${lab.next.id} won term ${lab.next.term}.`;
      },
      wait: (lab, status) => {
        const { id, state } = nodeOf(status, lab.old.id);
        return state === "paused" ? "The others have no leader yet." : `Node ${id} leads.`;
      },
    },
    put(
      "woken",
      { needs: [...OLD_PAUSED, staysPaused], why: "The other nodes were a majority, so the write was committed." },
      { again: "awake" },
    ),
    {
      title: "Wake the old leader",
      needs: OLD_PAUSED,
      predict: "Will the old leader return the old value?",
      ask: "Click the sleeping node, then press Resume. The page then asks it for the key.",
      at: ({ old: { id } }) => `resume-${id}`,
      why: "Before a linearizable read, a majority must confirm who leads. So the old leader couldn't answer from its old data.",
      terms: ["linearizable"],
      // Asked at the same moment, before it can have heard from the others.
      act: async (lab) => {
        const status = await lab.status();
        [, lab.answer] = await Promise.all([tabraft.resume(lab.old.id), readKey(status, lab.woken, 1, { node: lab.old.id })]);
      },
      seen: async (lab, status) => {
        const [leader, old] = [leaderOf(status), nodeOf(status, lab.old.id)];
        if (old.state !== "running") return;
        lab.answer ??= await readKey(status, lab.woken, 1, { node: old.id });
        if (!leader) return;
        if (leader.id === old.id) throw new Astray(`Node ${old.id} was elected again.`, 1);
        lab.role = old.role;
        const { isRight, value } = lab.answer;
        return `${isRight ? "No" : "Yes"}. Node ${old.id} answered with ${quoted(value)}, and followed node ${leader.id}.`;
      },
    },
    {
      title: "A long sleep",
      needs: working({ down: ({ sleeper }, { id, state }) => id === sleeper && state === "paused" }),
      predict: "Must another node tell a leader that it has slept too long?",
      page: "The page pauses the new leader for longer than a set limit, and wakes it.",
      why: "With production rules, a node checks its clock when it wakes. The paper has no such rule.",
      look: async (lab) => {
        const { tickMs } = await tabraft.settings();
        await tabraft.configure({ stepDownTicks: LONG_SLEEP_TICKS });
        const id = (lab.sleeper = leaderOf(await lab.settled()).id);
        lab.since = await lastEvent();
        await tabraft.pause(id);
        await lab.sleep(1.5 * LONG_SLEEP_TICKS * tickMs);
        await lab.refusal(tabraft.resume(id));
        await lab.settled();
        const hasNoticed = await hasHad(lab, id, ["stepped-down", "overslept"]);
        return hasNoticed ? `No. Node ${id} noticed its sleep, and stepped down by itself.` : `Yes. Node ${id} did not step down by itself.`;
      },
    },
  ],
  outcome: (lab) => [
    {
      theory: "While the leader sleeps, the others elect a new one.",
      seen: `Node ${lab.old.id} led in term ${lab.old.term}, then node ${lab.next.id} in term ${lab.next.term}.`,
      holds: lab.next.term > lab.old.term,
    },
    {
      theory: "When it wakes, it doesn't answer with its old value.",
      seen: `It answered with ${quoted(lab.answer.value)}.`,
      holds: lab.answer.isRight,
    },
    {
      theory: "It steps down.",
      seen: `It became a ${lab.role}.`,
      holds: lab.role === "follower",
    },
  ],
  after: restore,
};
