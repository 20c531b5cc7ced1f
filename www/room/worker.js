// Runs before the program of a node's worker. A worker has a stream of its own in the page's socket, so that its locks end
// with it. It never connects a second time: its page starts a new worker, which takes the locks and reads the disk again.

// The query is passed on: see workers.js.
const load = (name) => import(`./${name}.js${new URL(import.meta.url).search}`);
const loading = Promise.all(["channels", "clock", "connection", "locks"].map(load));

/** workers.js is the other side. */
const throughPage = (listener) => {
  addEventListener("message", (event) => {
    if (event.data?.roomFrame === undefined) return;
    event.stopImmediatePropagation();
    listener(event.data.roomFrame);
  });
  const send = (roomFrame) => postMessage({ roomFrame });
  send(true);
  return send;
};

export default async ({ cluster, device, aheadMs }) => {
  const [{ shareChannels }, { shiftClock }, { Connection }, { shareLocks }] = await loading;
  const connection = new Connection(throughPage);
  shiftClock(aheadMs);
  shareChannels(connection, cluster);
  shareLocks(connection, cluster, device);
  connection.open();
  // If it fails, the program doesn't get its lock, and says so.
  await connection.next("open", "close");
};
