// How a leader is elected, and what happens when it crashes, is cut off or sleeps.

import { buttons, crashLeader, ending, hasEnded, heal, list, noMajority, put, runs, start, votersOf } from "./hands.js";
import { followersOf, isCutOff, leaderOf, membersOf, ms, nodeOf, restore, termAt } from "./lab.js";

const CUT_OFF_MS = 700;

/** With these settings, nodes notice a leader's death only by their election timeout, as in the Raft paper. */
const TIMEOUTS_ONLY = { succession: false, salvage: false };

const runningOf = (status) => membersOf(status).filter(({ state }) => state === "running");
const idleOf = (status) => membersOf(status).filter(({ state }) => state !== "running");

/** "2 of 3", the votes that make a majority. */
const majorityOf = (status) => `${status.quorum} of ${membersOf(status).length}`;

const startAll = (nodes) => Promise.all(nodes.map(({ id }) => tabraft.start(id)));

export const firstElection = {
  id: "first-election",
  title: "An election",
  about: "A leader needs the votes of a majority: more than half of all nodes. Stop all nodes, then start them one by one.",
  nodes: 3,
  orMore: true,
  settings: TIMEOUTS_ONLY,
  steps: [
    {
      title: "Stop all nodes",
      ask: "Click each node, then press Stop.",
      at: (_, status) => buttons("stop", runningOf(status)),
      why: "Only running nodes can elect a leader. Stopped ones keep their data on disk.",
      terms: ["majority", "precandidate"],
      act: async (lab) => {
        for (const { id } of runningOf(await lab.status())) await tabraft.stop(id);
      },
      seen: (lab, status) => {
        // A leader that stops hands over first, so there may have been several.
        lab.before = Math.max(...lab.leaders.keys());
        return membersOf(status).every(({ state }) => state === "stopped") && "All nodes are stopped. There is no leader.";
      },
      wait: (_, status) => `${runningOf(status).length} of ${membersOf(status).length} nodes still run.`,
    },
    {
      title: "Start one node",
      predict: "Can a single node become the leader?",
      ask: "Click one node, then press Start.",
      at: (_, status) => buttons(...(runningOf(status).length ? ["map-node", runningOf(status)] : ["start", idleOf(status)])),
      why: ({ needed }) =>
        `A leader needs ${needed} votes. As a precandidate, this node asked whether it could win, and got too few answers.`,
      terms: ["term", "precandidate"],
      act: async (lab) => {
        const status = await lab.status();
        if (!runningOf(status).length) await startAll(idleOf(status).slice(0, 1));
      },
      seen: (lab, status) => {
        const running = runningOf(status);
        lab.needed = majorityOf(status);
        lab.alone = running.length < status.quorum && running.find(({ role }) => role === "precandidate");
        return lab.alone && `No. Node ${lab.alone.id} is alone, and only a precandidate. It stays in term ${lab.alone.term}.`;
      },
      wait: (_, status) => {
        const running = runningOf(status);
        if (running.length >= status.quorum) return `${running.length} nodes run, which is a majority. Stop all but one.`;
        return running.length ? `Node ${running[0].id} waits for a leader.` : `${runs(0, membersOf(status).length)}.`;
      },
    },
    {
      title: "Start a majority",
      ask: "Start more nodes, until a majority runs.",
      at: (_, status) => buttons(...(runningOf(status).length < status.quorum ? ["start", idleOf(status)] : ["map-node", runningOf(status)])),
      why: ({ leader: { id, term } }) =>
        `As a candidate, node ${id} started term ${term} and asked for votes. A node votes once per term, and never for a log ` +
        "older than its own.",
      terms: ["candidate"],
      before: async (lab) => {
        const status = await lab.status();
        const stillAlone = runningOf(status).length < status.quorum;
        if (stillAlone) lab.alone = nodeOf(status, lab.alone.id);
      },
      act: async (lab) => {
        const status = await lab.status();
        await startAll(idleOf(status).slice(0, Math.max(0, status.quorum - runningOf(status).length)));
      },
      seen: (lab, status) => {
        const leader = leaderOf(status);
        if (!leader || runningOf(status).length < status.quorum) return;
        Object.assign(lab, { leader, voters: votersOf(status, leader), size: membersOf(status).length });
        return `Node ${leader.id} leads in term ${leader.term}, with the votes of ${list(lab.voters)}.`;
      },
      wait: (_, status) => {
        const running = runningOf(status).length;
        const missing = running < status.quorum ? `A majority is ${majorityOf(status)}.` : "They have no leader yet.";
        return `${runs(running, membersOf(status).length)}. ${missing}`;
      },
    },
    {
      title: "Start the rest",
      predict: "Will there be another election?",
      ask: "Click each stopped node, then press Start.",
      at: (_, status) => buttons("start", idleOf(status)),
      why: ({ leader, next }) =>
        next.term === leader.term
          ? `Node ${leader.id} sends heartbeats all the time. A node that gets them follows the leader and starts no election.`
          : "A node got no heartbeat within its election timeout, so it started an election.",
      terms: ["heartbeat", "election timeout"],
      act: async (lab) => startAll(idleOf(await lab.status())),
      seen: (lab, status) => {
        lab.next = leaderOf(status);
        if (!lab.next || idleOf(status).length) return;
        const [answer, still] = lab.next.term === lab.leader.term ? ["No", "still leads"] : ["Yes", "now leads"];
        return `${answer}. All nodes run, and node ${lab.next.id} ${still} in term ${lab.next.term}.`;
      },
      wait: (_, status) => `${runs(runningOf(status).length, membersOf(status).length)}.`,
    },
  ],
  outcome: (lab) => {
    const { alone, leader, voters, size } = lab;
    const rivals = [...lab.leaders.values()].filter((ids) => ids.size > 1);
    return [
      {
        theory: "A node without a majority can't become the leader.",
        seen: `Alone, node ${alone.id} was a ${alone.role}.`,
        holds: alone.role !== "leader",
      },
      {
        theory: "An election starts a new term.",
        seen: `There was a leader in term ${lab.before}. The new one leads in term ${leader.term}.`,
        holds: leader.term > lab.before,
      },
      {
        theory: "The leader has the votes of a majority.",
        seen: `${voters.length} of ${size} nodes voted for node ${leader.id}.`,
        holds: 2 * voters.length > size,
      },
      {
        theory: "No term has more than one leader.",
        seen: `${lab.leaders.size} terms had leaders during the experiment. ${rivals.length} of them had more than one.`,
        holds: rivals.length === 0,
      },
    ];
  },
  after: restore,
};

export const leaderCrash = {
  id: "leader-crash",
  title: "The leader crashes",
  about: "All writes go through the leader. Crash it, and see what happens to the others and to your data.",
  nodes: 3,
  orMore: true,
  settings: TIMEOUTS_ONLY,
  steps: [
    put("before", {
      why: "The leader sent the write to the others. Once a majority had stored it, it was committed, and each node applied it to its data.",
      terms: ["commit", "applied"],
    }),
    crashLeader(
      "old",
      {
        predict: "Can the other nodes still accept writes?",
        ask: "Click the leader, then press Crash. The page then writes a key.",
        why: "A follower got no heartbeat within its election timeout, and started an election. The write waited for the new leader.",
        terms: ["heartbeat", "election timeout"],
      },
      async (lab) => {
        lab.took = await lab.writes("experiment/after");
        return `Yes. Node ${lab.old.id} has crashed, and the next write took ${ms(lab.took)}.`;
      },
      noMajority,
    ),
    {
      title: "See who leads now",
      at: (_, { leader }) => `map-node-${leader}`,
      why: ({ next }) =>
        `Node ${next.id} started term ${next.term} and got a majority of the votes. Each node votes once per term, so only one can win.`,
      terms: ["term", "majority"],
      look: async (lab) => {
        lab.next = await lab.until("no leader", (status) => {
          const leader = leaderOf(status);
          if (leader) lab.voters = votersOf(status, leader);
          return leader;
        });
        return `Node ${lab.next.id} leads in term ${lab.next.term}, with the votes of ${list(lab.voters)}.`;
      },
    },
    start(
      "old",
      {
        predict: "Will the crashed node lead again?",
        why: "It follows the leader that it finds. Its log was still on disk, and the leader sent what it had missed.",
        terms: ["log"],
      },
      (lab, _, { leader }) =>
        `${leader === lab.old.id ? "Yes" : "No"}. Node ${leader} leads. Node ${lab.old.id} has the same data as the others again.`,
    ),
  ],
  outcome: async (lab) => {
    const kept = await tabraft.get(lab.before.key);
    return [
      {
        theory: "The others elect a new leader in a later term.",
        seen: `Node ${lab.old.id} led in term ${lab.old.term}, then node ${lab.next.id} in term ${lab.next.term}.`,
        holds: lab.next.id !== lab.old.id && lab.next.term > lab.old.term,
      },
      {
        theory: "No acknowledged write is lost.",
        seen: `The write from before the crash is ${kept === lab.before.value ? "still there" : "gone"}.`,
        holds: kept === lab.before.value,
      },
      {
        theory: "The restarted node gets the same data as the others.",
        seen: lab.equal ? "The hashes of their data are equal." : "The hashes of their data differ.",
        holds: lab.equal,
      },
    ];
  },
  after: restore,
};

/** Says why the old leader is no longer a running leader that is cut off; nothing if it still is one. */
const notAlone = async ({ old }, status) => {
  if (hasEnded(status, old)) return `Node ${old.id} does not run on. Cut it off, but don't stop or crash it. Start over.`;
  if (!(await isCutOff(old.id, status))) return `Node ${old.id} is connected again. Start over.`;
};

export const staleLeader = {
  id: "stale-leader",
  title: "A leader without a majority",
  about:
    "The network cuts the leader off from the other nodes. The leader can't know whether they have elected a new one.",
  nodes: 3,
  orMore: true,
  steps: [
    put("first"),
    {
      title: "Cut off the leader",
      predict: "Can a leader that is cut off still commit a write?",
      ask: "Click the leader, then press Cut off. The page then writes a key to it.",
      at: ({ old: { id } }) => `map-node-${id} cut-off-${id}`,
      why: ({ old, isLeft }) =>
        (isLeft ? `Node ${old.id} has stored the write, twice if the page sent it again, but can't commit it. ` : "") +
        "A leader that hears from no majority steps down.",
      terms: ["majority", "precandidate"],
      before: async (lab) => {
        await lab.settled();
        lab.old = await lab.leader();
      },
      act: async (lab) => {
        const others = followersOf(await lab.status()).map(({ id }) => id);
        await tabraft.partition([[lab.old.id], others]);
      },
      broken: (lab, status) => hasEnded(status, lab.old) && notAlone(lab, status),
      seen: async (lab, status) => {
        const { id, term } = lab.old;
        lab.isCutOff = await isCutOff(id, status);
        if (!lab.isCutOff) {
          lab.asked = undefined;
          return;
        }
        // At once, because it steps down soon.
        lab.asked ??= lab.refusal(tabraft.put(lab.first.key, "alone", { node: id, timeoutMs: CUT_OFF_MS }));
        lab.next = status.nodes.find((it) => it.role === "leader" && it.id !== id && it.term > term);
        if (!lab.next) return;
        lab.write = await lab.asked;
        const old = nodeOf(await lab.status(), id);
        lab.isLeft = old.lastIndex > old.commit;
        lab.end = old.lastIndex;
        const answer = lab.write === "acknowledged" ? "Yes" : "No";
        return `${answer}. The write ${ending(lab.write)}. Node ${lab.next.id} now leads the others, in term ${lab.next.term}.`;
      },
      wait: (lab) =>
        lab.isCutOff ? "The others have no leader yet." : `Node ${lab.old.id} led when this step began, and is not cut off yet.`,
    },
    put(
      "later",
      {
        why: "The connected nodes are a majority, so the write is committed.",
        terms: ["commit"],
      },
      { again: "first", broken: notAlone },
    ),
    {
      title: "Read from the lone node",
      predict: "Will the node that is cut off return the new value?",
      page: "The page sends it two reads: a linearizable one and a stale one.",
      at: ({ old }) => `map-node-${old.id} log-${old.id}`,
      why: ({ old }) =>
        `A linearizable read must be up to date, so it needs a majority. A stale read asks only node ${old.id}, and may be old.`,
      terms: ["linearizable", "stale"],
      look: async (lab) => {
        const found = await notAlone(lab, await lab.status());
        if (found) throw new Error(found);
        const alone = { node: lab.old.id, timeoutMs: CUT_OFF_MS };
        lab.read = await lab.refusal(tabraft.get(lab.first.key, alone));
        lab.stale = await tabraft.get(lab.first.key, { node: lab.old.id, consistency: "stale" });
        const isNew = lab.read === "acknowledged" || lab.stale === lab.later.value;
        return `${isNew ? "Yes" : "No"}. The linearizable read ${ending(lab.read)}. The stale read returned “${lab.stale}”.`;
      },
    },
    heal(
      {
        predict: "Will the old leader keep the write that it couldn't commit?",
        why: ({ isLeft }) =>
          "It heard of the later term, and copied the new leader's log." +
          (isLeft ? " That replaced its uncommitted entries, which were never acknowledged." : ""),
        terms: ["term"],
      },
      (lab, status) => {
        const [leader, old] = [leaderOf(status), nodeOf(status, lab.old.id)];
        if (!leader || old.term !== leader.term || old.digest !== leader.digest) return;
        const isKept = lab.isLeft && termAt(old, lab.end) === lab.old.term;
        return `${isKept ? "Yes" : "No"}. Node ${old.id} is a ${old.role} in term ${leader.term}, with the same data as the others.`;
      },
    ),
  ],
  outcome: async (lab) => {
    const now = await tabraft.get(lab.first.key);
    return [
      {
        theory: "Without a majority, no write is committed.",
        seen: `The write ${ending(lab.write)}.`,
        holds: ["TIMEOUT", "NO_LEADER"].includes(lab.write),
      },
      {
        theory: "Without a majority, no linearizable read is answered.",
        seen: `The read ${ending(lab.read)}.`,
        holds: ["TIMEOUT", "NO_LEADER"].includes(lab.read) && lab.stale === lab.first.value,
      },
      {
        theory: "What the majority committed is kept.",
        seen: `The key is now “${now}”.`,
        holds: now === lab.later.value,
      },
    ];
  },
  after: restore,
};

export const pausedLeader = {
  id: "paused-leader",
  title: "A leader that sleeps",
  about:
    "Browsers freeze tabs, and laptops sleep. A leader that wakes up still believes that it leads. It must not answer " +
    "with old data.",
  nodes: 3,
  orMore: true,
  steps: [
    put("sleep"),
    {
      title: "Pause the leader",
      predict: "Will the other nodes wait for it?",
      ask: "Click the leader, then press Pause.",
      at: ({ old: { id } }) => `pause-${id}`,
      why: "A leader that sleeps sends no heartbeats. The others can't tell that from a crash, so they elect a new leader.",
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
        return sleeps && lab.next && `No. Node ${id} sleeps, and node ${lab.next.id} leads in term ${lab.next.term}.`;
      },
      wait: (lab, status) => {
        const { id, state } = nodeOf(status, lab.old.id);
        return state === "paused" ? `Node ${id} sleeps. The others have no leader yet.` : `Node ${id} is not paused.`;
      },
    },
    put("woken", { why: "The nodes that are awake are a majority, so the new leader could commit the write." }, {
      again: "sleep",
      broken: (lab, status) =>
        nodeOf(status, lab.old.id).state !== "paused" &&
        `Node ${lab.old.id} was woken before the key had a new value. Start over.`,
    }),
    {
      title: "Wake the old leader",
      predict: "Will the old leader return the old value?",
      ask: "Click the sleeping node, then press Resume. The page then asks it for the key.",
      at: ({ old: { id } }) => `resume-${id}`,
      why: "Before a linearizable read, a majority must confirm that the leader still leads. The others were in a later term, and didn't.",
      terms: ["linearizable"],
      // Asked at the same moment, before it can have heard from the others.
      act: async (lab) => {
        const woken = tabraft.resume(lab.old.id);
        const asked = tabraft.get(lab.sleep.key, { node: lab.old.id });
        await woken;
        lab.answer = await asked.catch((error) => error.code);
      },
      seen: async (lab, status) => {
        const [leader, old] = [leaderOf(status), nodeOf(status, lab.old.id)];
        if (old.state !== "running") return;
        lab.answer ??= await tabraft.get(lab.sleep.key, { node: lab.old.id }).catch((error) => error.code);
        if (!leader || old.leader !== leader.id) return;
        lab.role = old.role;
        return `${lab.answer === lab.sleep.value ? "Yes" : "No"}. Node ${lab.old.id} answered “${lab.answer}”, and now follows node ${leader.id}.`;
      },
      wait: (lab) => `Node ${lab.old.id} still sleeps, or doesn't follow the new leader yet.`,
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
      seen: `Its old value was “${lab.sleep.value}”. It answered “${lab.answer}”.`,
      holds: lab.answer !== lab.sleep.value,
    },
    {
      theory: "It steps down when it hears of the later term.",
      seen: `It is now a ${lab.role}.`,
      holds: lab.role === "follower",
    },
  ],
  after: restore,
};
