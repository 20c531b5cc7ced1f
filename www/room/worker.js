// Runs before the program of a node's worker. A worker has a connection of its own, so that its locks end with it. It never
// connects a second time: its page starts a new worker, which takes the locks and reads the disk again.

import { shareChannels } from "./channels.js";
import { shiftClock } from "./clock.js";
import { Connection } from "./connection.js";
import { shareLocks } from "./locks.js";

export default async ({ query, cluster, device, aheadMs }) => {
  const connection = new Connection(`${query}&worker=true`);
  shiftClock(aheadMs);
  shareChannels(connection, cluster);
  shareLocks(connection, cluster, device);
  connection.open();
  // If it fails, the program doesn't get its lock, and says so.
  await connection.next("open", "close");
};
