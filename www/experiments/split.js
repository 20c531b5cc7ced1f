// Split votes: two candidates in one term, and how nodes avoid elections that they can't win.

import { buttons, capitalized, heal, lastEvent, list } from "./hands.js";
import { Astray, areApart, clock, followersOf, leaderOf, membersOf, ms, nodeOf, restore } from "./lab.js";
import { arrange, arranged, slowTime, working } from "./needs.js";

/** Delay of messages between the candidates, in ticks: both vote for themselves before the other asks them. */
const SLOW_TICKS = 5;
const APART_MS = 1_500;

/** Who voted for whom in that term. */
const votesIn = ({ nodes }, term) => nodes.filter((it) => it.term === term && it.vote !== 0);

const idsOf = (nodes) => nodes.map(({ id }) => id);

/** The nodes that were seen leading in that term. */
const leadersIn = (lab, term) => [...(lab.leaders.get(term) ?? [])];

const ANY_CUT = working({ cut: () => true });

const stayApart = async (lab, status) => {
  const nodes = membersOf(status);
  const isSame = (await areApart(idsOf(nodes))) && !(await tabraft.events({ since: lab.since })).some(({ code }) => code === "links");
  return !isSame && { words: "The links have changed.", back: 2 };
};

export const splitVote = {
  id: "split-vote",
  title: "A split vote",
  about: "Two nodes ask for votes at once, and neither gets a majority.",
  nodes: 3,
  speed: 0.2,
  // With a shorter tick, a real node may time out before the page has split the votes.
  settings: { tickMs: 150 },
  steps: [
    {
      title: "Force a split vote",
      needs: [...arranged(0), slowTime],
      predict: "Each of two candidates votes for itself. Will one of them win?",
      page: "The page makes both followers start an election at once, and blocks their messages to the leader.",
      at: (_, status) => buttons("map-node", followersOf(status)),
      why: "Each node has one vote per term, and the third heard nothing: a split vote.",
      terms: ["split vote", "vote", "candidate"],
      look: async (lab) => {
        const { tickMs } = await tabraft.settings();
        const status = await lab.settled();
        const { id, term } = leaderOf(status);
        const [a, b] = idsOf(followersOf(status));
        // The leader's messages still arrive. It hears from no candidate, so it can't vote.
        await arrange(lab, async () => {
          for (const from of [a, b]) await tabraft.link(from, id, { lossPct: 100 });
          for (const [from, to] of [[a, b], [b, a]]) await tabraft.link(from, to, { delayMs: SLOW_TICKS * tickMs });
        });
        // Neither handover can succeed: both calls time out.
        const handOver = (to) => lab.refusal(tabraft.transferLeader(to, { timeoutMs: SLOW_TICKS * tickMs }));
        const over = Promise.all([a, b].map(handOver));
        lab.split = await lab.until("the votes were not split", (status) => {
          const votes = votesIn(status, nodeOf(status, a).term);
          return votes.length === 2 && votes.every((it) => it.id !== id && it.vote === it.id) && { term: votes[0].term, votes };
        }, 40 * tickMs);
        lab.led = term;
        // Until then, their requests to the leader may still be under way, and would arrive.
        await over;
        await arrange(lab, () => tabraft.heal());
        return `No. In term ${lab.split.term}, ${list([a, b])} got one vote each. A majority is ${status.quorum}.`;
      },
    },
    {
      title: "See the next election",
      needs: working(),
      at: (_, { leader }) => `map-node-${leader}`,
      why: "Election timeouts are random, so one node usually asks first.",
      terms: ["election timeout"],
      look: (lab) =>
        lab.until("no leader was elected", (status) => {
          const leader = leaderOf(status);
          if (leadersIn(lab, lab.split.term).length) throw new Astray("A late vote has decided the election.", 0);
          if (!leader || leader.term <= lab.split.term) return;
          lab.resolved = { ...leader, quorum: status.quorum, votes: votesIn(status, leader.term).filter(({ vote }) => vote === leader.id) };
          return `Node ${leader.id} won term ${leader.term}, with the votes of ${list(idsOf(lab.resolved.votes))}.`;
        }),
    },
    {
      title: "Separate all nodes",
      needs: ANY_CUT,
      ask: "Click a node, then press “Cut off from the other nodes”. Do the same with a second one.",
      at: (_, status) => `${buttons("map-node", membersOf(status))} ${buttons("cut-off", membersOf(status))}`,
      why: "With check quorum, a leader without a majority steps down.",
      terms: ["majority", "check quorum"],
      act: async (lab) => {
        await tabraft.partition(idsOf(membersOf(await lab.status())).map((id) => [id]));
      },
      seen: async (lab, status) => {
        const nodes = membersOf(status);
        lab.apart = await areApart(idsOf(nodes));
        const alone = lab.apart && nodes.every(({ role }) => role !== "leader" && role !== "candidate");
        lab.since = await lastEvent();
        lab.before = Math.max(...nodes.map(({ term }) => term));
        return alone && "Each node was alone, and nobody led.";
      },
      wait: (lab) => (lab.apart ? "A node still believes that it leads, or asks for votes." : "Some links still work."),
    },
    {
      title: "Watch them wait",
      needs: [...ANY_CUT, stayApart],
      at: (_, status) => buttons("map-node", membersOf(status)),
      why: "With pre-vote, a node first asks whether it could win. Alone it gets no answer, so it starts no new term.",
      terms: ["pre-vote"],
      look: async (lab) => {
        const end = (await clock()) + APART_MS;
        await lab.until("time stands still", async () => (await clock()) >= end);
        const nodes = membersOf(await lab.status());
        lab.during = Math.max(...nodes.map(({ term }) => term));
        return `The term was ${lab.before}. After another ${APART_MS / 1_000} s, it was ${lab.during === lab.before ? "still " : ""}${lab.during}.`;
      },
    },
    {
      ...heal(
        {
          predict: "Will the next leader lead in a new term?",
          why: "A node votes only once per term, so each election needs a new one.",
        },
        async (lab, status) => {
          const leader = leaderOf(status);
          lab.next = leader;
          const now = await clock();
          lab.took = now - (lab.healed ?? now);
          return leader && `${leader.term > lab.before ? "Yes" : "No"}. Node ${leader.id} won term ${leader.term}.`;
        },
      ),
      act: async (lab) => {
        lab.healed = await clock();
        await tabraft.heal();
      },
    },
  ],
  outcome: (lab) => {
    const { term, votes } = lab.split;
    const leaders = leadersIn(lab, term);
    const rivals = [...lab.leaders.values()].filter((ids) => ids.size > 1);
    return [
      {
        theory: "If the votes are split, the term has no leader.",
        seen: `${capitalized(list(leaders))} led in term ${term}.`,
        holds: leaders.length === 0 && votes.length === 2 && term > lab.led,
      },
      {
        theory: "A later term has a leader with a majority.",
        seen: `${capitalized(list(leadersIn(lab, lab.resolved.term)))} led in term ${lab.resolved.term}, with ${lab.resolved.votes.length} of 3 votes.`,
        holds: lab.resolved.term > term && lab.resolved.votes.length >= lab.resolved.quorum,
      },
      {
        theory: "With pre-vote, a node that is alone starts no new term.",
        seen: `The term was ${lab.before} when all were alone, and ${lab.during} later.`,
        holds: lab.during === lab.before,
      },
      {
        theory: "Once connected again, the nodes elect a leader in a later term.",
        seen: `${capitalized(list(leadersIn(lab, lab.next.term)))} led in term ${lab.next.term}${lab.healed ? `, after ${ms(lab.took)}` : ""}.`,
        holds: lab.next.term > lab.before,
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
