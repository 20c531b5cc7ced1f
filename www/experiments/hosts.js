// Who may host a node: what happens if two hosts run the same one, or if a host loses its lock.

import { allStored, chooseFollower, showFollower } from "./follower.js";
import { ending, hasHad, lastEvent, start } from "./hands.js";
import { nodeOf, restore } from "./lab.js";
import { HEALTHY, notRestarted, working } from "./needs.js";
import { pairs, write } from "./writes.js";

const done = (request) =>
  new Promise((ok, fail) => {
    request.onsuccess = () => ok(request.result);
    request.onerror = () => fail(request.error);
  });

/**
 * The number of records in a node's log, and a hash of them. `claim` also raises the owner's epoch in the same
 * transaction, which is the first thing that every host does.
 */
const stored = async (cluster, id, claim) => {
  const database = await done(indexedDB.open(`tabraft:${cluster}:${id}`));
  try {
    const transaction = database.transaction(["wal", "owner"], claim ? "readwrite" : "readonly");
    const over = new Promise((ok, fail) => {
      transaction.oncomplete = ok;
      transaction.onabort = () => fail(transaction.error);
    });
    const wal = transaction.objectStore("wal");
    const [keys, values] = await Promise.all([done(wal.getAllKeys()), done(wal.getAll())]);
    if (claim) {
      const owner = transaction.objectStore("owner");
      owner.put((await done(owner.get("epoch"))) + 1, "epoch");
    }
    await over;
    const bytes = await new Blob([JSON.stringify(keys), ...values]).arrayBuffer();
    const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
    return { records: keys.length, print: hash.slice(0, 8).toHex?.() ?? [...hash.slice(0, 8)].join(" ") };
  } finally {
    database.close();
  }
};

/** How long a host may take to notice that it must end. */
const FAILING_MS = 10_000;

const START = { ask: "Press Restart.", before: showFollower };

const failed = (lab, id, code) =>
  lab.until("its host does not end", (status) => {
    const { state, problemCode } = nodeOf(status, id);
    return state === "failed" && problemCode === code;
  }, FAILING_MS);

/** Only the page may end the host or touch its database. It sets `lab.failing` to the host before it does. */
const UNDISTURBED = [
  ...working({ down: ({ failing }, { id }) => id === failing?.id }),
  notRestarted("failing", true),
  async (lab) => lab.failing && (await hasHad(lab, lab.id, ["corrupted", "wiped"])) && { words: `The disk of node ${lab.id} was changed.`, back: true },
];

const beginFailing = async (lab) => {
  await allStored(lab);
  lab.since = await lastEvent();
  lab.failing = nodeOf(await lab.settled(), lab.id);
};

/** A second start of a node. The first call after a node has recovered by itself only reports that. */
const startAgain = (id) => tabraft.start(id).then(() => tabraft.start(id));

export const sameId = {
  id: "same-id",
  title: "The same id twice",
  about: "A node that runs twice could vote twice in a term. So only one worker, its host, may run it.",
  nodes: 3,
  orMore: true,
  real: true,
  steps: [
    {
      title: "Start it twice",
      needs: HEALTHY,
      predict: "Can a node run twice at the same time?",
      page: "The page looks inside a follower, writes a key, and tries to start the follower again.",
      why: "Its host holds a lock, which a second host can't get.",
      look: async (lab) => {
        const note = await chooseFollower(lab);
        await write(lab, "x=7");
        const { cluster } = await lab.settled();
        const { id, epoch } = lab.node;
        Object.assign(lab, { cluster, id, epoch });
        lab.code = await lab.refusal(startAgain(id));
        const node = nodeOf(await lab.status(), id);
        lab.first = node.state === "running" && node.epoch === epoch;
        return `${lab.code === "acknowledged" ? "Yes. It started." : "No. The second start was refused."} ${note}`.trim();
      },
    },
    {
      title: "Steal its lock",
      needs: UNDISTURBED,
      predict: "Can the node go on without its lock?",
      page: "The page takes the lock away, and writes a key.",
      before: showFollower,
      why: "Without its lock, a host can't know whether another one runs the node. So it stops.",
      look: async (lab) => {
        await beginFailing(lab);
        let release;
        const name = `tabraft:${lab.cluster}:node:${lab.id}`;
        const taken = new Promise((ok, fail) => {
          const hold = () => {
            ok();
            return new Promise((end) => { release = end; });
          };
          // The request fails if another page steals the lock in turn, or if this page closes.
          navigator.locks.request(name, { steal: true }, hold).catch(fail);
        });
        await taken;
        try {
          await failed(lab, lab.id, "LOCK_LOST");
          lab.left = await stored(lab.cluster, lab.id);
          lab.second = await lab.refusal(tabraft.start(lab.id));
          await write(lab, "y=8");
          lab.later = await stored(lab.cluster, lab.id);
        } finally {
          release();
        }
        await lab.until("the lock is not free", async () => {
          const { held } = await navigator.locks.query();
          return held.every((it) => it.name !== name);
        });
        return `No. Node ${lab.id} stopped itself.`;
      },
    },
    start("node", { ...START, why: "Each new host first raises the epoch, a counter in the node's database, so that no older host can write there.", terms: ["epoch"] }, (lab, node) => {
      lab.next = node.epoch;
      lab.failing = undefined;
      return `Node ${lab.id} ran again. Its epoch went from ${lab.epoch} to ${node.epoch}.`;
    }),
    {
      title: "Raise the epoch",
      needs: UNDISTURBED,
      predict: "The node still has its lock. Will it notice the new epoch?",
      page: "The page raises the epoch, as a second host would, and writes a key.",
      at: "disk-owner records",
      before: showFollower,
      why: "Every write to the database checks the epoch, and fails if it has changed.",
      look: async (lab) => {
        await beginFailing(lab);
        lab.before = await stored(lab.cluster, lab.id, true);
        const writes = await write(lab, "x=9");
        await failed(lab, lab.id, "LOST_EPOCH");
        lab.after = await stored(lab.cluster, lab.id);
        return `Yes. The disk refused its next record, so node ${lab.id} stopped without ${pairs(writes)}.`;
      },
    },
    start("node", { title: "Restart it", ...START, why: "The newest host has the highest epoch, so it may write." }, (lab, node) => {
      lab.last = node.epoch;
      return `Node ${lab.id} ran again, in epoch ${node.epoch}.`;
    }),
  ],
  outcome: (lab) => [
    {
      theory: "Only one host can run a node.",
      seen: `A second start ${ending(lab.code)}. The first host ${lab.first ? "continued" : "ended"}.`,
      holds: lab.code === "ALREADY_RUNNING" && lab.first && lab.second === "ALREADY_RUNNING",
    },
    {
      theory: "A host that loses its lock writes nothing more.",
      seen: `Its log had ${lab.left.records} records then, and ${lab.later.records} after another write.`,
      holds: lab.left.print === lab.later.print && lab.left.records === lab.later.records,
    },
    {
      theory: "An old host can't write, even if it still has the lock.",
      seen: `Its log ${lab.before.print === lab.after.print ? "stayed the same" : "changed"}.`,
      holds: lab.before.print === lab.after.print && lab.before.records === lab.after.records,
    },
    {
      theory: "Each new host raises the epoch.",
      seen: `The node ran in epochs ${lab.epoch}, ${lab.next} and ${lab.last}. The page raised it once.`,
      holds: lab.epoch < lab.next && lab.next + 1 < lab.last && lab.equal,
    },
  ],
  after: restore,
};
