// A leader crashes with entries that no other node has, and salvage keeps them.

import { checkCrashed, ending, hasHad, lastEvent } from "./hands.js";
import { hideInside, showInside } from "./inside.js";
import { putsOf } from "./keys.js";
import { diskOf } from "./follower.js";
import { Astray, clock, hasEnded, isOverdue, leaderOf, membersOf, nodeOf, restore, termAt } from "./lab.js";
import { HEALTHY, arrange, arranged, ended } from "./needs.js";
import { chooseKeys, deleteOwn, pairs, putOwn, readOwn, write } from "./writes.js";

/** After the crash, the others stay apart for at most this long, so that one can read the crashed leader's log. */
const READ_MS = 5_000;

/** The step that leaves two entries on the leader alone. */
const ALONE = 1;

/** @type {(status: Tabraft.Status) => Tabraft.NodeStatus[]} */
const members = membersOf;

/** @param {Tabraft.Lab} lab @returns {string[]} */
const lastKeys = ({ keys }) => [keys.e4, keys.e5];

/** @param {string[]} codes */
const endings = ([e4, e5]) => (e4 === e5 ? `Both writes ${ending(e4)}.` : `One write ${ending(e4)}, the other ${ending(e5)}.`);

/** @type {Tabraft.Step} */
const writeAlone = {
  title: "Write e4 and e5",
  needs: arranged(ALONE),
  page: "The page cuts all links, and writes twice more.",
  why: "A leader that reaches no majority can't commit. After an election timeout, this one also steps down. The paper's leader would keep trying.",
  terms: ["commit"],
  before: async (lab) => showInside((await lab.leader()).id),
  look: async (lab) => {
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
    lab.codes = await Promise.all(writes.map(({ value }) => lab.refusal(putOwn(lab, `e${value}`, value, { node: id, timeoutMs: 300 }))));
    const { lastIndex, commit } = nodeOf(await lab.status(), id);
    const puts = await putsOf(id, commit, lastIndex);
    if (!writes.every(({ key }) => puts.some((put) => put.key === key))) throw new Astray(`Node ${id} did not store both writes.`);
    await lab.until(`node ${id} does not store both writes`, async () => (await diskOf(id)).lastIndex >= lastIndex);
    lab.end = lastIndex;
    return `Only node ${id} had ${pairs(writes)}. ${endings(lab.codes)}`;
  },
};

/** @type {Tabraft.Step} */
const crashAlone = {
  title: "Crash the node that has them",
  needs: arranged(ALONE, ended("old")),
  predict: "The other nodes can read its disk. Are the two writes lost?",
  why: ({ salvaged }) =>
    salvaged.isRead
      ? "It first copied them from the crashed leader's disk. The setting “Read a crashed leader's disk” allows that. In plain Raft, it couldn't read that disk, and they would be lost."
      : "It did not succeed in reading the crashed leader's disk. Raft may lose them, because they were never committed.",
  ask: "Crash the node that has the two entries. The page then heals the links, and looks inside the new leader.",
  at: ({ old, crashed }) => (crashed ? `map-node-${old.id}` : `crash-${old.id}`),
  before: (lab) => showInside(lab.old.id),
  act: (lab) => lab.crashed || tabraft.crash(lab.old.id),
  seen: async (lab, status) => {
    const { id } = lab.old;
    if (!hasEnded(status, lab.old)) return;
    if (!lab.crashed) await checkCrashed(lab, id, ALONE);
    if (await hasHad(lab, id, ["corrupted", "wiped"])) throw new Astray(`The disk of node ${id} was changed.`, ALONE);
    lab.crashed ??= await clock();
    const rest = members(status).filter((it) => it.id !== id);
    // The nodes are apart, so none can be elected before it had time to read the log.
    const isReading = rest.every(({ lastIndex }) => lastIndex < lab.end) && !(await isOverdue(lab.crashed, READ_MS));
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
    lab.salvaged = { codes: lab.codes, isRead, words: `The new leader, node ${next.id}, had ${pairs(found)}.` };
    return `${isRead ? "No" : "Yes"}. ${lab.salvaged.words}`;
  },
  wait: (lab) => lab.crashed && "Waiting for a leader.",
};

/** @type {Tabraft.Experiment} */
export const salvage = {
  id: "e4-and-e5",
  title: "What only the crashed leader had",
  about: "Tabs share their storage, so a node can read the disk of a crashed one. This lesson has three nodes, so that two are left to elect a leader.",
  nodes: 3,
  salvages: true,
  settings: { tickMs: 200, succession: true, salvage: true },
  steps: [
    {
      title: "Write e1, e2 and e3",
      needs: HEALTHY,
      page: "The page looks inside the leader, and writes three keys.",
      why: "The leader stored them on a majority.",
      terms: ["majority"],
      look: async (lab) => {
        hideInside("epoch fallback recovery");
        showInside((await lab.leader()).id);
        const note = await chooseKeys(lab, ["e1", "e2", "e3", "e4", "e5"]);
        return `${note}${pairs(await write(lab, "e1=1 e2=2 e3=3"))} were committed.`;
      },
    },
    writeAlone,
    crashAlone,
  ],
  outcome: ({ salvaged }) => [
    {
      theory: "Without a majority, no write is acknowledged.",
      seen: endings(salvaged.codes),
      holds: !salvaged.codes.includes("acknowledged"),
    },
    { theory: "With shared storage, reading the crashed leader's disk keeps both writes. Raft doesn't promise that.", seen: salvaged.words, holds: salvaged.isRead },
  ],
  after: restore,
};
