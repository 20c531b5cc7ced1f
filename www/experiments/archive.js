// Both nodes lose their disks, and new nodes continue from the archive.

import { Astray, isLost, membersOf, restore, restoreIfLost } from "./lab.js";
import { HEALTHY } from "./needs.js";
import { chooseKeys, joined, pairs, readBack, write } from "./writes.js";

/** @type {(status: Tabraft.Status) => Tabraft.NodeStatus[]} */
const members = membersOf;

/** @type {Tabraft.Need} */
const archiveWorks = async () =>
  (await tabraft.archive())?.state === "broken" && { words: "This step needs the archive. Repair it.", at: "break-archive", repair: () => tabraft.repairArchive() };

/** @param {Tabraft.NodeStatus} node */
const isWiped = (node) => isLost(node) || (node.state === "stopped" && !node.lastIndex);

/** Before their step, wiped nodes would be a dead end. @type {Tabraft.Need} */
const disksAreThere = (lab, status) => members(status).some(isWiped) && { words: "That was too early. Press Do it for me to restore the nodes.", repair: () => restoreIfLost(lab) };

const INTACT = [archiveWorks, disksAreThere, ...HEALTHY];

/** @param {Tabraft.RestoreStep} until */
const restoreUntil = (until) =>
  tabraft.restoreFromArchive({ until }).catch((error) => {
    if (error.code === "NOT_LOST") throw new Astray("The cluster has been restored already.", 0);
    // Another try wouldn't help.
    throw error.code === "ARCHIVE_LOST" ? new Error(error.message) : error;
  });

/** @type {Tabraft.Experiment} */
export const bothDisks = {
  id: "both-disks",
  title: "Both disks are lost",
  about: "Two nodes crash, and their disks are wiped. Raft can't survive that. An archive outside the nodes can.",
  nodes: 2,
  real: true,
  archive: true,
  replaces: true,
  query: "&archive=on",
  steps: [
    {
      title: "Fill the archive",
      needs: INTACT,
      page: "The page writes two keys, has the leader take a snapshot, and writes twice more.",
      at: "archive",
      why: "The leader answered each write only when the archive had it. That isn't part of Raft: the archive is a third party that must be up.",
      terms: ["snapshot", "WAL"],
      look: async (lab) => {
        const note = await chooseKeys(lab, ["x", "y", "z"]);
        const first = await write(lab, "x=1 y=2");
        const { index } = await tabraft.snapshot((await lab.leader()).id);
        await lab.until("the archive has no new snapshot", async () => ((await tabraft.archive())?.snapshotIndex ?? 0) >= index);
        const later = await write(lab, "z=3 x=4");
        lab.oldIds = members(await lab.status()).map(({ id }) => id);
        lab.saved = [later[1], first[1], later[0]];
        return `${note}The archive's snapshot got ${pairs(first)}. Its write-ahead log (WAL) got ${pairs(later)}.`;
      },
    },
    {
      title: "Wipe both nodes",
      needs: [archiveWorks],
      ask: "Press Wipe both nodes, and confirm.",
      at: "wipe-disks confirm-wipe-disks",
      why: "The crash destroyed their memory, and the wipe their disks. They have forgotten their votes, so they must never run again.",
      act: async (lab) => {
        await lab.until("the archive isn't complete", async () => (await tabraft.archive())?.state === "complete");
        await Promise.all(members(await lab.status()).map(({ id }) => tabraft.crash(id, { wipe: true })));
      },
      seen: (_, status) => members(status).every(isWiped) && "No node has any data now.",
    },
    {
      title: "Shut out the old nodes",
      needs: [archiveWorks],
      page: "The page begins a restore. It takes two new ids, and tells the archive to refuse all older ones.",
      why: "An old node might still run somewhere. It must not acknowledge a write that the new nodes would lack.",
      look: async () => `The archive now accepts nodes ${joined((await restoreUntil("shut-out")).nodes.map(String))}.`,
    },
    {
      title: "Load the snapshot",
      needs: [archiveWorks],
      predict: "Does the snapshot have every saved write?",
      page: "The page copies the archive's snapshot to the disks of the new nodes.",
      why: "A snapshot has the data as of one log entry, so it has only the writes up to that entry.",
      look: async () => {
        const [{ index }, last] = [await restoreUntil("snapshot"), (await tabraft.archive())?.lastIndex];
        return index === last ? "Yes. A later snapshot has replaced the WAL, so the new nodes have every write." : "No. The new nodes still lack the writes after the snapshot. Those are in the WAL.";
      },
    },
    {
      title: "Apply the WAL",
      needs: [archiveWorks],
      page: "The page adds the entries after the snapshot, in their order.",
      why: "The archive has only committed entries, so all of them count.",
      look: async () => `The new nodes have everything up to the archive's last entry, number ${(await restoreUntil("wal")).index}.`,
    },
    {
      title: "Elect a leader",
      needs: [archiveWorks],
      predict: "Is a saved write missing?",
      page: "The page starts the new nodes, and reads the keys.",
      why: "A write only counted as saved once the archive had it. This archive is in the same browser, so it would be lost with the machine.",
      look: async (lab) => {
        await restoreUntil("start");
        const { leader: id, term } = await lab.settled();
        lab.newIds = members(await lab.status()).map(({ id }) => id);
        lab.found = await readBack(lab, id, lab.saved);
        return `${lab.found.isRight ? "No, none" : "Yes, one"} is missing. Node ${id} leads in term ${term}, with ${lab.found.words}.`;
      },
    },
  ],
  outcome: ({ found, oldIds, newIds }) => [
    { theory: "With an archive, no acknowledged write is lost.", seen: `The new nodes had ${found.words}.`, holds: found.isRight },
    { theory: "A wiped node's id is never used again.", seen: `Nodes ${joined(newIds)} replaced ${joined(oldIds)}.`, holds: Math.min(...newIds) > Math.max(...oldIds) },
  ],
  after: restore,
};
