// A leader crashes with entries that no other node has: first as in Raft, then with salvage.

import { checkCrashed, ending, hasHad, lastEvent, start } from "./hands.js";
import { showInside } from "./inside.js";
import { putsOf } from "./keys.js";
import { diskOf } from "./follower.js";
import { Astray, clock, hasEnded, leaderOf, membersOf, nodeOf, restore, termAt } from "./lab.js";
import { HEALTHY, PRODUCTION, arrange, arranged, ended } from "./needs.js";
import { chooseKeys, deleteOwn, pairs, putOwn, readOwn, write } from "./writes.js";

/** After the crash, the others stay apart for at most this long, so that one can read the crashed leader's log. */
const READ_MS = 5_000;

/** The steps at which the two scenes begin. */
const WITHOUT = 1;
const WITH = 4;

/** @type {(status: Tabraft.Status) => Tabraft.NodeStatus[]} */
const members = membersOf;

/** @param {Tabraft.Lab} lab @returns {string[]} */
const lastKeys = ({ keys }) => [keys.e4, keys.e5];

/** @param {string[]} codes */
const endings = ([e4, e5]) => (e4 === e5 ? `Both writes ${ending(e4)}.` : `One write ${ending(e4)}, the other ${ending(e5)}.`);

/** @param {number} scene @param {Tabraft.Step} texts @returns {Tabraft.Step} */
const writeAlone = (scene, texts) => ({
  needs: arranged(scene),
  why: "A leader that reaches no majority can't commit, and soon steps down.",
  terms: ["commit"],
  ...texts,
  before: async (lab) => {
    lab.settings = { salvage: (await tabraft.settings()).salvage, ...lab.settings };
    showInside((await lab.leader()).id);
  },
  look: async (lab) => {
    await tabraft.configure({ salvage: scene === WITH });
    const writes = lastKeys(lab).map((key, n) => ({ key, value: `${4 + n}` }));
    // An earlier try may have been committed.
    await lab.settled();
    await deleteOwn(lab, lastKeys(lab));
    const status = await lab.settled();
    const { id } = (lab.old = leaderOf(status));
    await readOwn(id, lastKeys(lab));
    showInside(id);
    lab.since = await lastEvent();
    await arrange(lab, () => tabraft.partition(members(status).map((node) => [node.id])));
    lab.codes = await Promise.all(writes.map(({ key, value }) => lab.refusal(putOwn(key, value, { node: id, timeoutMs: 300 }))));
    const { lastIndex, commit } = nodeOf(await lab.status(), id);
    const puts = await putsOf(id, commit, lastIndex);
    if (!writes.every(({ key }) => puts.some((put) => put.key === key))) throw new Astray(`Node ${id} did not store both writes.`);
    await lab.until(`node ${id} does not store both writes`, async () => (await diskOf(id)).lastIndex >= lastIndex);
    lab.end = lastIndex;
    return `Only node ${id} had ${pairs(writes)}. ${endings(lab.codes)}`;
  },
});

/** Keeps its result as `lab[name]`. @param {number} scene @param {string} name @param {Tabraft.Step} texts @returns {Tabraft.Step} */
const crashAlone = (scene, name, texts) => ({
  title: "Crash the node that has them",
  needs: arranged(scene, ended("old")),
  ask: "Crash the node that has the two entries. The page then heals the links, and looks inside the new leader.",
  at: ({ old, crashed }) => (crashed ? `map-node-${old.id}` : `crash-${old.id}`),
  ...texts,
  before: (lab) => showInside(lab.old.id),
  act: (lab) => lab.crashed || tabraft.crash(lab.old.id),
  seen: async (lab, status) => {
    const { id } = lab.old;
    if (!hasEnded(status, lab.old)) return;
    if (!lab.crashed) await checkCrashed(lab, id, scene);
    if (await hasHad(lab, id, ["corrupted", "wiped"])) throw new Astray(`The disk of node ${id} was changed.`, scene);
    lab.crashed ??= await clock();
    const rest = members(status).filter((it) => it.id !== id);
    // The nodes are apart, so none can be elected before it had time to read the log.
    const isReading = scene === WITH && rest.every(({ lastIndex }) => lastIndex < lab.end) && (await clock()) - lab.crashed < READ_MS;
    if (!lab.healed && !isReading) {
      await arrange(lab, () => tabraft.heal());
      lab.healed = true;
    }
    const next = rest.find(({ role, state, term }) => role === "leader" && state === "running" && term > lab.old.term);
    if (!next || termAt(next, next.applied) !== next.term) return;
    showInside(next.id);
    const found = await readOwn(next.id, lastKeys(lab));
    const kept = found.filter(({ value }) => value !== null).length;
    const isRead = termAt(next, lab.end) === lab.old.term;
    if (kept !== (isRead ? found.length : 0)) throw new Astray("One of the two keys was written again.", 0);
    lab[name] = { codes: lab.codes, isRead, words: `The new leader, node ${next.id}, had ${pairs(found)}.` };
    return `${isRead ? "No" : "Yes"}. ${lab[name].words}`;
  },
  wait: (lab) => lab.crashed && "Waiting for a leader.",
});

/** @type {Tabraft.Experiment} */
export const salvage = {
  id: "e4-and-e5",
  title: "What only the crashed leader had",
  about: "The leader crashes with two entries that no other node has. Are they lost? Three nodes show what shared storage adds to the paper's rules.",
  nodes: 3,
  query: "&tick_ms=200",
  salvages: true,
  settings: { ...PRODUCTION, revive: "manual", succession: true, catchupEntries: 5_000 },
  steps: [
    {
      title: "Write e1, e2 and e3",
      needs: HEALTHY,
      page: "The page looks inside the leader, and writes three keys.",
      why: "The leader stored them on a majority.",
      terms: ["majority"],
      look: async (lab) => {
        showInside((await lab.leader()).id);
        const note = await chooseKeys(lab, ["e1", "e2", "e3", "e4", "e5"]);
        return `${note}${pairs(await write(lab, "e1=1 e2=2 e3=3"))} were committed.`;
      },
    },
    writeAlone(WITHOUT, { title: "Write e4 and e5", page: "The page turns salvage off, as in plain Raft. It cuts all links, and writes twice more." }),
    crashAlone(WITHOUT, "plain", { predict: "Are the two writes lost?", why: "They were never committed, so Raft may lose them." }),
    start(
      "old",
      {
        title: "Restart the old leader",
        predict: "Its WAL still has them. Do they come back?",
        ask: "Press Restart.",
        why: "Where two logs differ, the leader's wins.",
        before: (/** @type {Tabraft.Lab} */ lab) => showInside(lab.old.id),
      },
      (/** @type {Tabraft.Lab} */ lab, /** @type {Tabraft.NodeStatus} */ node) => {
        lab.arrangement = lab.crashed = lab.healed = undefined;
        return termAt(node, lab.end) === lab.old.term ? "Yes. They stayed in its log." : "No. It replaced them with what the new leader sent.";
      },
    ),
    writeAlone(WITH, { title: "Again, with salvage", page: "The page turns salvage on, cuts all links, and repeats the two writes." }),
    crashAlone(WITH, "salvaged", {
      predict: "Are they lost this time?",
      why: ({ salvaged }) =>
        salvaged.isRead
          ? "It first read the crashed leader's WAL. This salvage isn't part of Raft: it needs storage that the nodes share."
          : "Salvage, which reads a crashed leader's WAL, did not succeed.",
      terms: ["salvage"],
    }),
  ],
  outcome: ({ plain, salvaged }) => [
    {
      theory: "Without a majority, no write is acknowledged.",
      seen: endings(salvaged.codes),
      holds: ![...plain.codes, ...salvaged.codes].includes("acknowledged"),
    },
    { theory: "Without salvage, the new leader lacks what only the old one had.", seen: plain.words, holds: !plain.isRead },
    { theory: "With shared storage, salvage keeps both writes. Raft doesn't promise that.", seen: salvaged.words, holds: salvaged.isRead },
  ],
  after: restore,
};
