// A node of the limit: it passes batches on, stores each in one strict transaction, and counts. Node 1 leads. A batch begins
// with the number of its puts.
const NODES = 3;
/** After this many records, all but the last few are deleted, as a snapshot would allow. */
const KEPT = 200;

const opened = (name) => new Promise((done, fail) => {
  const opening = indexedDB.open(name);
  opening.onupgradeneeded = () => opening.result.createObjectStore("wal");
  opening.onsuccess = () => done(opening.result);
  opening.onerror = () => fail(opening.error);
});

const joined = (parts) => {
  if (parts.length === 1) return parts[0];
  const record = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  parts.reduce((at, part) => (record.set(part, at), at + part.length), 0);
  return record;
};

/** Returns a function that stores a batch. `onStored` gets the number of puts on the disk. */
const writer = (database, onStored) => {
  let [queue, records, stored, isWriting] = [[], 0, 0, false];
  const write = () => {
    if (isWriting || !queue.length) return;
    const parts = queue;
    [queue, isWriting] = [[], true];
    const transaction = database.transaction("wal", "readwrite", { durability: "strict" });
    const wal = transaction.objectStore("wal");
    wal.add(joined(parts), ++records);
    if (records % KEPT === 0) wal.delete(IDBKeyRange.upperBound(records - KEPT / 10));
    transaction.commit();
    transaction.oncomplete = () => {
      isWriting = false;
      for (const part of parts) stored += new DataView(part.buffer).getUint32(0);
      onStored(stored);
      write();
    };
  };
  return (batch) => {
    queue.push(batch);
    write();
  };
};

// Keeps the channels from being collected.
const channels = [];
const listen = (name, handle) => {
  channels.push(Object.assign(new BroadcastChannel(`limit:${name}`), { onmessage: ({ data }) => handle(data) }));
};

const lead = (database) => {
  const [followers, client] = ["followers", "client"].map((name) => new BroadcastChannel(`limit:${name}`));
  const match = Array(NODES).fill(0);
  let commit = 0;
  const advance = (id, stored) => {
    match[id - 1] = stored;
    const onMajority = match.toSorted((a, b) => b - a)[NODES >> 1];
    if (onMajority > commit) client.postMessage(onMajority - commit);
    commit = onMajority;
  };
  const store = writer(database, (stored) => advance(1, stored));
  listen("leader", (batch) => {
    followers.postMessage(batch);
    store(batch);
  });
  for (let id = 2; id <= NODES; id++) listen(`stored:${id}`, (stored) => advance(id, stored));
};

const follow = (database, id) => {
  const leader = new BroadcastChannel(`limit:stored:${id}`);
  listen("followers", writer(database, (stored) => leader.postMessage(stored)));
};

onmessage = async ({ data: id }) => {
  (id === 1 ? lead : follow)(await opened(`limit:${id}`), id);
  postMessage({ ok: id });
};
