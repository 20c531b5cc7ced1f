// How a write goes through the log.

import { list, logEnd, putAfter } from "./hands.js";
import { membersOf, nodeOf, orBack, restore } from "./lab.js";
import { HEALTHY } from "./needs.js";
import { adopt, putOwn } from "./writes.js";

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
      ask: "Press Write.",
      at: "put",
      entry: ({ index }) => index,
      why: "The leader gives each write a place in its log, so that all nodes apply the writes in the same order.",
      terms: ["log"],
      replay: true,
      before: async (lab) => {
        lab.from = await logEnd(lab);
      },
      act: (lab) => putOwn(lab, "experiment/way", "1"),
      seen: async (lab, status) => {
        const found = await putAfter(status, lab.from);
        if (!found) return;
        await adopt(lab, found);
        lab.index = found.index;
        return `Your write is entry ${lab.index} of the log.`;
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
        return `No. The leader needs only a majority: ${lab.quorum} of ${lab.size} nodes. This time, ${lab.stored} had stored it when the leader committed it.`;
      },
    },
  ],
  outcome: ({ stored, size, quorum, index, copies }) => {
    const equal = copies.filter((copy) => ["term", "key", "value"].every((name) => copy[name] === copies[0][name]));
    return [
      {
        theory: "A write is committed only after a majority has stored it.",
        seen: `The leader needed ${quorum} of ${size} nodes, and ${stored} had stored it.`,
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
