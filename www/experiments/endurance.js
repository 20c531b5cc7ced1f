// Two nodes die again and again. Every visit loads this file, so it has only what the list of experiments needs.

import { restore } from "./lab.js";

/** The query has the build number. @returns {Promise<typeof import("./endurance_run.js")>} */
const load = () => import(`./endurance_run.js${new URL(import.meta.url).search}`);

/** @type {Tabraft.Experiment} */
export const endurance = {
  id: "endurance",
  title: "Two nodes, a hundred crashes",
  about: "The page writes while it crashes the leader, the follower or both. Is an acknowledged write ever lost? This goes beyond the paper's rules.",
  nodes: 2,
  real: true,
  portable: true,
  settings: { revive: "auto", snapshotEntries: 250, catchupEntries: 50 },
  steps: [
    {
      title: "Write and crash",
      page: "A tab restarts each crashed node from its disk, because two nodes commit nothing while one is down. A server needs shared storage only to restart on another machine. The page also erases disks, but only in a cluster of its own with an archive.",
      stoppable: true,
      goesOn: true,
      look: async (lab, notify, how) => (await load()).writeAndKill(endurance, lab, /** @type {Tabraft.Notify} */ (notify), /** @type {Tabraft.Stoppable} */ (how)),
    },
    { title: "Read every write back", goesOn: true, look: async (lab) => (await load()).readEverything(lab) },
  ],
  outcome: async (lab) => (await load()).outcome(lab),
  after: restore,
};
