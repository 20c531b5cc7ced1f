// The paper's figures 7 and 8, a split vote, and why production systems add two rules.

import { list } from "./hands.js";
import { nodeOf } from "./lab.js";
import { logOf, scripted } from "./script.js";

/** The nodes that have given a candidate their vote of its term. @param {Tabraft.Status} status @param {number} id */
const votersOf = (status, id) => status.nodes.filter(({ vote, term }) => vote === id && term === nodeOf(status, id).term).map((node) => node.id);
/** @param {Tabraft.Status} status @param {number} id */
const leads = (status, id) => nodeOf(status, id).role === "leader";
/** The nodes whose logs begin with these terms. @param {Tabraft.Status} status @param {string} terms */
const holdersOf = (status, terms) => status.nodes.map(({ id }) => id).filter((id) => logOf(status, id).startsWith(terms));
/** @param {unknown} isTrue */
const answer = (isTrue) => (isTrue ? "Yes." : "No.");
/** @param {Tabraft.Status} status @param {number} id */
const votes = (status, id) => {
  const voters = votersOf(status, id);
  return `In term ${nodeOf(status, id).term}, node ${id} had ${voters.join() === `${id}` ? "only its own vote" : `the votes of ${list(voters)}`}.`;
};
/** @param {number} id @returns {(status: Tabraft.Status) => string} */
const election = (id) => (status) => `${answer(leads(status, id))} ${votes(status, id)}`;
/** A node times out, and some others answer. @param {import("./script.js").Script} script @param {number[]} ids The candidate first. */
const campaign = async (script, ids) => {
  await script.timeOut(ids[0]);
  await script.exchange(ids, 2);
};

export const figure7 = scripted("1114455666-111445566-1114-11144556666-111445566677-1114444-11122233333", {
  id: "figure-7",
  title: "Figure 7: who can win, and how logs are repaired",
  about: "A new simulated run begins with the paper's figure 7. Nodes 2 to 7 are (a) to (f).",
  labels: ["", "(a)", "(b)", "(c)", "(d)", "(e)", "(f)"],
  steps: [
    {
      title: "A long log",
      predict: "Node 7 (f) has 11 entries. Can it win?",
      page: "The page times node 7 out.",
      move: (script) => campaign(script, [7, 1, 2, 3, 4, 5, 6]),
      result: election(7),
      why: "The term of the last entry counts first, and then the length. Only nodes 1, 2, 4 and 5 can get four votes.",
    },
    {
      title: "Elect the figure's leader",
      predict: "Nodes 4 (c) and 5 (d) have more up-to-date logs than node 1. Can it still win?",
      page: "The page begins again, and times node 1 out.",
      after: 0,
      move: (script) => campaign(script, [1, 2, 3, 4, 5, 6, 7]),
      result: election(1),
      why: "A majority is enough. Like every new leader, node 1 has added a no-op.",
    },
    {
      title: "Repair the logs",
      predict: "Will node 5 (d) keep its entries of term 7?",
      page: "The page delivers all AppendEntries, and their replies.",
      move: (script) => script.exchange([1, 2, 3, 4, 5, 6, 7]),
      result: (status) => `${answer(logOf(status, 5).includes("7"))} In the end, ${holdersOf(status, logOf(status, 1)).length} nodes had the leader's log.`,
      entry: () => 11,
      why: "Node 5's entry 11 conflicted with the leader's no-op, so it deleted that entry and the next. For nodes 2, 3, 6 and 7, the leader had to go further back.",
    },
  ],
  outcome: ({ after: [long, won, repaired] }) => [
    { theory: "Length alone wins no votes.", seen: votes(long, 7), holds: !leads(long, 7) },
    { theory: "A leader's log need only be as up-to-date as a majority's.", seen: votes(won, 1), holds: votersOf(won, 1).join() === "1,2,3,6,7" },
    { theory: "All logs become the leader's.", seen: `Its log was on ${list(holdersOf(repaired, logOf(won, 1)))}.`, holds: holdersOf(repaired, logOf(won, 1)).length === 7 },
  ],
});

/** @param {Tabraft.Status} status @param {number} term */
const secondEntry = (status, term) => `Entry 2 of term ${term} was on ${list(holdersOf(status, `1${term}`))}.`;
/** S1 crashes, and S5 tries to win term 5. Term 4 is taken. @param {import("./script.js").Script} script */
const returnOfS5 = async (script) => {
  await script.crash(1);
  await script.start(5);
  await campaign(script, [5, 2, 3, 4]);
  await campaign(script, [5, 2, 3, 4]);
};

export const figure8 = scripted("1-1-1-1-1", {
  id: "figure-8",
  title: "Figure 8: on a majority, but not committed",
  about: "A new simulated run follows the paper's figure 8. Nodes 1 to 5 are S1 to S5, and each leader's no-op is the figure's entry.",
  steps: [
    {
      title: "(a) S1 leads term 2",
      page: "The page lets S1 win, and replicate entry 2 only to S2.",
      move: async (script) => {
        await campaign(script, [1, 2, 3, 4, 5]);
        await script.exchange([1, 2]);
      },
      result: (status) => secondEntry(status, 2),
      entry: () => 2,
      why: "Two of five are no majority, so it isn't committed.",
    },
    {
      title: "(b) S5 leads term 3",
      predict: "S5 lacks that entry. Can it win?",
      page: "The page crashes S1, and times S5 out.",
      move: async (script) => {
        await script.crash(1);
        await campaign(script, [5, 2, 3, 4]);
      },
      result: election(5),
      entry: () => 2,
      why: "S3 and S4 lack it too. S5 has added a different entry at index 2.",
    },
    {
      title: "(c) S1 leads term 4",
      predict: "Is the entry of term 2 committed once S3 has it too?",
      page: "The page crashes S5. S1 restarts, wins, and replicates entry 2 to S3.",
      move: async (script) => {
        await script.crash(5);
        await script.start(1);
        await campaign(script, [1, 2, 3, 4]);
        await campaign(script, [1, 2, 3, 4]);
        await script.exchange([1, 2], 2);
        await script.exchange([1, 3], 4);
      },
      result: (status) => `${answer(nodeOf(status, 1).commit > 1)} ${secondEntry(status, 2)} S1's commitIndex was ${nodeOf(status, 1).commit}.`,
      entry: () => 2,
      why: "A leader counts replicas only for entries of its own term. The next step shows why.",
    },
    {
      title: "(d) S5 leads term 5",
      predict: "Can an entry that a majority has be overwritten?",
      page: "The page crashes S1. S5 restarts and times out. Then S1 restarts.",
      move: async (script) => {
        await returnOfS5(script);
        await script.start(1);
        await script.exchange([1, 2, 3, 4, 5]);
      },
      result: (status) => `${holdersOf(status, "12").length ? "No." : "Yes. Entry 2 of term 2 was gone."} ${secondEntry(status, 3)}`,
      entry: () => 2,
      why: "S5's last entry was of term 3, so S2, S3 and S4 voted for it. Its entry 2 then replaced the conflicting one. Entry 3 is its new no-op, which the figure leaves out.",
    },
    {
      title: "(e) The other ending",
      predict: "Can S5 win if S1 first replicates its entry of term 4?",
      page: "The page returns to (c). S1 replicates entry 3 to S2 and S3, and crashes. S5 times out.",
      after: 3,
      move: async (script) => {
        await script.exchange([1, 2, 3]);
        await script.status();
        await returnOfS5(script);
      },
      result: election(5),
      entry: () => 3,
      why: "S2 and S3 refused, because entry 3 made their logs newer. That entry was of S1's own term and on a majority, which committed entry 2 too.",
    },
  ],
  outcome: ({ after: [, , c, d, e] }) => [
    { theory: "(c) A majority doesn't commit an older term's entry.", seen: secondEntry(c, 2), holds: holdersOf(c, "12").length >= c.quorum && nodeOf(c, 1).commit === 1 },
    { theory: "(d) That entry can still be overwritten.", seen: secondEntry(d, 3), holds: holdersOf(d, "13").length === 5 },
    {
      theory: "(e) It is safe once an entry of the leader's term is on a majority.",
      seen: `Entry 3 of term 4 was on ${list(holdersOf(e, "124"))}. S5 ${leads(e, 5) ? "won" : "lost"}.`,
      holds: !leads(e, 5) && holdersOf(e, "124").length >= e.quorum,
    },
  ],
});

export const splitVote = scripted("1-1-1-1-1", {
  id: "split-vote",
  title: "A split vote",
  about: "In a new simulated run, one of five nodes is down, and two others time out at the same moment.",
  steps: [
    {
      title: "Two timeouts",
      page: "The page crashes node 1, and times nodes 2 and 5 out.",
      move: async (script) => {
        await script.crash(1);
        await script.timeOut(2);
        await script.timeOut(5);
      },
      result: (status) => `Both were candidates in term ${nodeOf(status, 2).term}.`,
      why: "Each timed out before the other's RequestVote arrived, so both started the same term.",
    },
    {
      title: "Count the votes",
      predict: "Will one of them win?",
      page: "The page lets node 3 hear from node 2 first, and node 4 from node 5.",
      move: async (script) => {
        for (const ids of [[2, 3], [5, 4], [1, 2, 3, 4, 5]]) await script.exchange(ids);
      },
      result: (status) => `${answer(status.leader)} They had ${votersOf(status, 2).length} and ${votersOf(status, 5).length} votes.`,
      why: "A node has one vote per term, and a majority is three, even while a node is down.",
    },
    {
      title: "Wait",
      predict: "Will the next election have a winner?",
      page: "The page lets time pass.",
      move: (script) => script.wait(2_000),
      result: (status) => election(status.leader || 2)(status),
      why: "Election timeouts are random, so one node usually asks first.",
    },
  ],
  outcome: ({ after: [, split, later] }) => [
    { theory: "If the votes are split, the term has no leader.", seen: `${votes(split, 2)} ${votes(split, 5)}`, holds: !split.leader },
    { theory: "A later term has one.", seen: votes(later, later.leader || 2), holds: later.leader > 0 && later.term > split.term },
  ],
});

/**
 * Node 1 leads term 2, and then loses some links for long enough that a node times out.
 * @param {import("./script.js").Script} script @param {number[]} lost @param {Partial<Tabraft.LiveSettings>} [added] To figure 2.
 */
const cutLeader = async (script, lost, added) => {
  script.isWatched = false;
  await script.timeOut(1);
  await script.exchange([1, 2, 3]);
  if (added) await script.act(tabraft.configure(added));
  for (const id of lost) await script.cut(1, id);
  await script.wait(2_000);
};
/** @param {import("./script.js").Script} script */
const heal = async (script) => {
  await script.act(tabraft.heal());
  await script.wait(1_000);
};
/** @param {Tabraft.Status} status */
const stays = (status) => leads(status, 1) && nodeOf(status, 1).term === 2;
/** @param {Tabraft.Status} status */
const fate = (status) => {
  if (stays(status)) return "Node 1 still led term 2.";
  return leads(status, 1) ? "Node 1 stepped down, and had to win a new election." : "Node 1 stepped down.";
};
/** @param {Tabraft.Status} status */
const fateAndTerm = (status) => {
  const other = [2, 3].find((id) => leads(status, id));
  const end = other ? `In the end, node ${other} led term ${nodeOf(status, other).term}.` : `Node 3 was in term ${nodeOf(status, 3).term}.`;
  return `${answer(stays(status))} ${fate(status)} ${end}`;
};
const STAYS = "Will node 1 stay the leader?";

// Each rule is judged by two runs that differ only in that rule.
export const preVote = scripted("1-1-1", {
  id: "pre-vote",
  title: "Why production adds two rules",
  about: "In new simulated runs, links break with the rules of figure 2, with check quorum, and with pre-vote.",
  steps: [
    {
      title: "One broken link",
      predict: "If a leader loses one of its two links, will it stay the leader?",
      page: "Node 1 wins term 2. The page cuts the link 1–3.",
      move: (script) => cutLeader(script, [3]),
      result: fateAndTerm,
      why: "Node 3 timed out and started a new term. Node 2 adopted it, and its next reply deposed the leader.",
    },
    {
      title: "Add check quorum",
      predict: STAYS,
      page: "The page does the same with check quorum.",
      after: 0,
      move: (script) => cutLeader(script, [3], { checkQuorum: "on" }),
      result: fateAndTerm,
      why: "Node 2 ignores candidates while it hears a leader, as in section 6 of the paper. Check quorum includes this rule.",
    },
    {
      title: "Heal the link",
      predict: STAYS,
      page: "The page heals the link 1–3.",
      move: heal,
      result: fateAndTerm,
      why: "Node 3 raised its term at each timeout. That term deposed the leader.",
    },
    {
      title: "Add pre-vote",
      predict: STAYS,
      page: "The page begins again with both rules. It cuts and heals the link.",
      after: 0,
      move: async (script) => {
        await cutLeader(script, [3], { checkQuorum: "on", preVote: "on" });
        await heal(script);
      },
      result: fateAndTerm,
      why: "With pre-vote, a node starts a term only if a majority would vote for it.",
    },
    {
      title: "A leader alone",
      predict: STAYS,
      page: "The page begins again with neither rule, and cuts node 1 off.",
      after: 0,
      move: (script) => cutLeader(script, [2, 3]),
      result: fateAndTerm,
      why: "It hears of no later term. That is safe, because it can't commit. But its clients wait in vain.",
    },
    {
      title: "Alone, with check quorum",
      predict: STAYS,
      page: "The page does the same with check quorum.",
      after: 0,
      move: (script) => cutLeader(script, [2, 3], { checkQuorum: "on" }),
      result: fateAndTerm,
      why: "No majority answered it within an election timeout. Its clients now look elsewhere.",
    },
  ],
  outcome: ({ after: [cut, ignored, healed, asked, alone, checked] }) => [
    { theory: "With check quorum, a leader survives one broken link.", seen: fate(ignored), holds: !stays(cut) && stays(ignored) },
    { theory: "With pre-vote too, it survives the link's return.", seen: fate(asked), holds: !stays(healed) && stays(asked) },
    { theory: "With check quorum, a leader that is alone steps down.", seen: fate(checked), holds: stays(alone) && !leads(checked, 1) },
  ],
});
