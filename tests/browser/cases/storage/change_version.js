// Changes the version byte of a frame. With `isNewer`, the frame also gets a valid checksum, as if a newer build had
// written it. Without it, the frame is damaged.
harness.changeVersion = (frame, isNewer) => {
  const changed = new Uint8Array(frame).slice();
  // The frame may be several versions older than this build.
  changed[5] += 50;
  if (!isNewer) return changed;
  let crc = ~0;
  for (const byte of [...changed.subarray(0, 12), ...changed.subarray(16)]) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  new DataView(changed.buffer).setUint32(12, ~crc, true);
  return changed;
};

// Does that to the row with this key, or else to the last row of the store.
harness.changeRow = async ({ database, store, key, isNewer }) => {
  const done = (request) =>
    new Promise((ok, fail) => {
      request.onsuccess = () => ok(request.result);
      request.onerror = () => fail(request.error);
    });
  const connection = await done(indexedDB.open(database));
  const rows = connection.transaction(store, "readwrite").objectStore(store);
  const chosen = key ?? (await done(rows.getAllKeys())).at(-1);
  rows.put(harness.changeVersion(await done(rows.get(chosen)), isNewer), chosen);
  await new Promise((ok) => (rows.transaction.oncomplete = ok));
  connection.close();
};
