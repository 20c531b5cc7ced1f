// Figure 8 of the Raft paper: why a leader doesn't commit entries from earlier terms by counting copies.

import { buttons, capitalized, ending, list, settings } from "./hands.js";
import { quoted } from "./keys.js";
import { Astray, client, followersOf, leaderOf, membersOf, nodeOf, orBack, restore, termAt } from "./lab.js";
import { arrange, arranged, settingsAre, slowTime, working } from "./needs.js";
import { putOwn } from "./writes.js";

const KEY = "experiment/x";
/** An entry so large that it fills a message: the leader's next entry is sent separately. */
const LARGE = 1 << 20;
const newValue = () => "new".padEnd(LARGE, ".");
/** Delay of messages on slow links, in ticks: enough to notice a message under way, and to stop the next. */
const SLOW_TICKS = 1;
/** The shortest tick with which the page can act between two events of a real cluster. */
const TICK_MS = 150;
/** Shorter than a leader without a majority takes to step down. */
const WRITE_TICKS = 7;

const TOO_LATE = "The page acted too late, or another write came between:";

/** So that only election timeouts start elections, as in the paper. */
const PAPER = { salvage: false, succession: false, revive: "manual", diskHandover: false };

/** Each of (a) to (d) builds on all that came before, so any failure leads back to (a). */
const part = (step) => ({ ...step, entry: ({ index }) => index, needs: [settingsAre(PAPER), ...arranged(1), slowTime], look: (lab) => orBack(step.look(lab), 1) });

/** Connects these nodes, and delays each message between them. */
const slowly = async (ids) => {
  for (const from of ids) {
    for (const to of ids) if (from !== to) await tabraft.link(from, to, { delayMs: SLOW_TICKS * TICK_MS });
  }
};

/** The leader among these nodes, if its term is later than `term`. */
const newLeader = ({ nodes }, ids, term) =>
  nodes.find((it) => ids.includes(it.id) && it.role === "leader" && it.state === "running" && it.term > term);

export const figure8 = {
  id: "figure-8",
  title: "Figure 8: on a majority, but not committed",
  about: "An entry of an earlier term can be replaced even if a majority has it.",
  nodes: 5,
  speed: 0.2,
  settings: { tickMs: TICK_MS },
  varies: Object.keys(PAPER),
  // A person may pause for a long time between two steps. So after (a), (b) and (c), too few nodes are connected for
  // an election.
  steps: [
    settings(PAPER, {
      title: "Rely on timeouts",
      ask: "In Settings, choose the preset “Ordinary servers”.",
      at: "open-settings behave-servers",
      why: "That switches off instant failover and reading a crashed leader's disk, so nodes rely on their election timeout, as in the paper.",
      terms: ["election timeout"],
    }),
    part({
      title: "(a) Write to a minority",
      page: "The page cuts off the leader with one follower, and writes a key there.",
      at: "logs",
      why: "Two of five nodes are no majority, so the entry wasn't committed.",
      terms: ["majority"],
      look: async (lab) => {
        await putOwn(lab, KEY, "old");
        const status = await lab.settled();
        const old = leaderOf(status);
        const [other, ...others] = followersOf(status).map(({ id }) => id);
        Object.assign(lab, { pair: [old.id, other], others, term: old.term, index: old.lastIndex + 1 });
        await arrange(lab, () => tabraft.partition([lab.pair]));
        const [leader, second] = lab.pair;
        const timeoutMs = WRITE_TICKS * TICK_MS;
        lab.write = await lab.refusal(putOwn(lab, KEY, newValue(), { node: leader, timeoutMs }));
        await lab.until("the second node has no entry", (status) =>
          lab.pair.every((id) => termAt(nodeOf(status, id), lab.index) === lab.term));
        if (nodeOf(await lab.status(), leader).commit >= lab.index) throw new Astray("Another write came between.");
        return `Only ${list([leader, second])} had entry ${lab.index} of term ${lab.term}. The write ${ending(lab.write)}.`;
      },
    }),
    part({
      title: "(b) Elect a rival",
      page: "The other three nodes elect a leader. The page crashes it before its first entry reaches another node.",
      at: ({ others, index }) => `${buttons("map-node", others.map((id) => ({ id })))} entry-${index}`,
      why: ({ index, term }) => `Its voters lacked entry ${index} of term ${term} too, so it could win, and put another entry in that place of its log.`,
      terms: ["log"],
      look: async (lab) => {
        await arrange(lab, () => slowly(lab.others));
        const asks = ({ id, role }) => lab.others.includes(id) && role !== "follower";
        await lab.until("no node asked for votes", ({ nodes }) => nodes.some(asks));
        const withEntry = (status) => {
          const leader = newLeader(status, lab.others, lab.term);
          // Its entry must be on its own disk, or the crash would lose it.
          return leader?.progress.find(({ id }) => id === leader.id)?.match >= lab.index && leader;
        };
        // What it sent is still on slow links, and is lost with it.
        const rival = await lab.atOnce("no leader was elected", withEntry, ({ id }) => arrange(lab, () => tabraft.crash(id)));
        Object.assign(lab, { rival: rival.id, rivalTerm: rival.term });
        lab.voters = lab.others.filter((id) => id !== rival.id);
        const status = await lab.status();
        lab.alone = lab.voters.every((id) => nodeOf(status, id).lastIndex < lab.index);
        if (!lab.alone) throw new Astray(`${TOO_LATE} node ${rival.id} had already sent its entry when it crashed.`);
        return `Node ${rival.id} led in term ${rival.term}, stored its own entry ${lab.index} and crashed. No other node got it.`;
      },
    }),
    part({
      title: "(c) Reach a majority",
      predict: "Three of five nodes will have the entry from (a). Is it committed then?",
      page: "The page connects the first two nodes with a third. Their leader sends it the entry from (a), but nothing newer.",
      at: ({ voters, index }) => `log-${voters[0]} entry-${index}`,
      why: "A leader counts replicas only for entries of its own term. Step (d) shows why.",
      terms: ["commit"],
      look: async (lab) => {
        lab.third = lab.voters[0];
        await arrange(lab, () => tabraft.partition([lab.pair]));
        await arrange(lab, () => slowly([...lab.pair, lab.third]));
        const leader = await lab.until("no leader was elected", (status) => newLeader(status, lab.pair, lab.rivalTerm));
        Object.assign(lab, { back: leader.id, backTerm: leader.term });
        // Once the third node has the old entry, it confirms it. The next entry must not reach it.
        const hasOld = (status) => nodeOf(status, lab.third).lastIndex >= lab.index;
        const cut = () => tabraft.link(lab.back, lab.third, { lossPct: 100 });
        await lab.atOnce("the third node gets no entry", hasOld, () => arrange(lab, cut));
        const confirmed = (status) => {
          const node = nodeOf(status, lab.back);
          if (node.role !== "leader") throw new Astray(`Node ${node.id} stepped down.`);
          const has = node.progress.filter(({ match }) => match >= lab.index).map(({ id }) => id);
          const { match } = node.progress.find(({ id }) => id === lab.third) ?? {};
          return has.length >= status.quorum && { has, quorum: status.quorum, match, commit: node.commit, term: node.term };
        };
        const separate = () => tabraft.partition([...lab.pair, ...lab.others].map((id) => [id]));
        lab.counted = await lab.atOnce("the leader does not hear of it", confirmed, () => arrange(lab, separate));
        if (lab.counted.match > lab.index) throw new Astray(`${TOO_LATE} entry ${lab.index + 1} was sent together with the one before it.`);
        const { has, commit } = lab.counted;
        const answer = commit < lab.index ? "No" : "Yes";
        return `${answer}. ${capitalized(list(has))} had entry ${lab.index}. The leader, node ${lab.back}, had committed entries only up to ${commit}.`;
      },
    }),
    part({
      title: "(d) Replace the entry",
      page: "The page crashes this leader and cuts off its first follower. Then it restarts the leader from (b).",
      at: ({ rival, third, index }) => `log-${rival} log-${third} entry-${index}`,
      why: ({ last }) => `Node ${last.id} could win because its log ended in a later term. When two entries conflict, the leader's stays.`,
      terms: ["term"],
      look: async (lab) => {
        await arrange(lab, () => tabraft.crash(lab.back));
        const rest = lab.pair.filter((id) => id !== lab.back);
        await arrange(lab, () => tabraft.partition([[...lab.others], rest]));
        await arrange(lab, () => tabraft.start(lab.rival));
        lab.last = await lab.until("no leader was elected", (status) => {
          const found = newLeader(status, lab.others, lab.backTerm);
          return found && found.commit > lab.index && termAt(nodeOf(status, lab.third), lab.index) === lab.rivalTerm && found;
        });
        return `Node ${lab.last.id} won term ${lab.last.term}. It replaced entry ${lab.index} on node ${lab.third} with its own.`;
      },
    }),
    {
      title: "Connect all nodes",
      needs: working({ cut: () => true, down: (_, { state }) => state === "stopped" }),
      ask: "Press Heal on the map. Click the crashed node, then press Restart.",
      at: ({ index }, { nodes }) => `heal entry-${index} ${buttons("start", nodes.filter(({ state }) => state !== "running"))}`,
      why: "The leader's entry replaced the conflicting one on every node. It was committed together with a later entry of the leader's own term.",
      act: (lab) => restore(lab),
      seen: async (lab, status) => {
        const nodes = membersOf(status);
        const [one] = nodes;
        const equal = nodes.every(({ state, applied, digest }) => state === "running" && applied === one.applied && digest === one.digest);
        if (!equal || one.applied <= lab.index) return;
        lab.terms = new Set(nodes.map((node) => termAt(node, lab.index)));
        if (nodes.some(({ firstIndex }) => firstIndex > lab.index)) throw new Astray(`A snapshot has replaced entry ${lab.index}.`, 1);
        lab.value = await client.get(lab.keys[KEY]);
        return `All nodes had the same data. Entry ${lab.index} is from term ${[...lab.terms].join(", ")}.`;
      },
      wait: (_, status) => {
        const idle = membersOf(status).filter(({ state }) => state !== "running").map(({ id }) => id);
        return idle.length ? `Not running: ${list(idle)}.` : "The logs still differ.";
      },
    },
  ],
  outcome: (lab) => [
    {
      theory: "A majority alone doesn't commit an entry from an earlier term.",
      seen: `${lab.counted.has.length} of 5 nodes had entry ${lab.index}. The leader had committed entries up to ${lab.counted.commit}.`,
      holds: lab.counted.has.length >= lab.counted.quorum && lab.counted.commit < lab.index && lab.counted.term > lab.term,
    },
    {
      theory: "A node that never had the entry can still replace it.",
      seen: `Entry ${lab.index} was from term ${lab.term}, and is now from term ${[...lab.terms].join(", ")}.`,
      holds: lab.alone && lab.last.id === lab.rival && lab.terms.size === 1 && lab.terms.has(lab.rivalTerm),
    },
    {
      theory: "On a majority, an entry of the leader's own term commits all earlier ones.",
      seen: `The leader of term ${lab.last.term} committed entry ${lab.last.commit}, and with it entry ${lab.index} of term ${lab.rivalTerm}.`,
      holds: lab.last.commit > lab.index && lab.last.term > lab.rivalTerm,
    },
    {
      theory: "The lost write was never acknowledged.",
      seen: `It ${ending(lab.write)}, and the key had ${lab.value === "old" ? "its old value" : quoted(lab.value)}.`,
      holds: lab.write !== "acknowledged" && lab.value !== newValue(),
    },
  ],
  after: restore,
};
