// Connects the page with a room before its program starts, and again whenever the connection ends. Channels, locks and the
// clock are then the room's. The program reaches the rest as `tabraftRoom`: web/client/src/cluster/kinds/room.

import { shareChannels } from "./channels.js";
import { measureClock, shiftClock } from "./clock.js";
import { Connection } from "./connection.js";
import { secret } from "./device.js";
import { shareLocks } from "./locks.js";

const RETRY_MS = 500;

/** Connects and measures the clock. Tries again until that works, or the server refuses for good. */
const enter = async (connection) => {
  for (;;) {
    connection.open();
    await connection.next("room", "close");
    const aheadMs = await measureClock(connection).catch(() => {});
    if (aheadMs !== undefined) return aheadMs;
    const answer = await fetch(connection.address).catch(() => {});
    if (answer?.status === 403) throw new Error(await answer.text());
    if (answer && answer.status !== 204) throw new Error("This server has no room. Start it as “tabraft --share”.");
    document.getElementById("loading-text").textContent =
      "Trying to reach the room. Are you in the teacher's Wi-Fi? If it blocks WebSockets, use a hotspot.";
    await new Promise((over) => setTimeout(over, RETRY_MS));
  }
};

/** If the teacher has reset the room, deletes what this device has of the cluster before. */
const tidy = async (code, cluster) => {
  const key = `tabraft.room/${code}`;
  const before = localStorage[key];
  const all = before && before !== cluster ? await indexedDB.databases() : [];
  for (const { name } of all) if (name.startsWith(`tabraft:${before}:`)) indexedDB.deleteDatabase(name);
  localStorage[key] = cluster;
};

/** A locked phone goes on for some seconds or minutes, and then stops without a word. So it leaves at once. */
const stayConnected = (connection) => {
  const isAsleep = () => document.hidden && matchMedia("(pointer: coarse)").matches;
  const follow = () => (isAsleep() ? connection.close() : connection.open());
  connection.on("close", () => setTimeout(follow, RETRY_MS * (1 + Math.random())));
  document.addEventListener("visibilitychange", follow);
  addEventListener("online", follow);
};

/** Makes the calls of other devices and of HTTP's clients. Values travel as lists of bytes. */
const serveCalls = (connection, room) => {
  const calls = {
    put: (key, value) => tabraft.put(key, Uint8Array.from(value)),
    get: (key) => tabraft.get(key, { bytes: true }).then((value) => value && [...value]),
    delete: (key) => tabraft.delete(key),
    start: (id) => tabraft.start(id),
    wipe: (id) => tabraft.wipe(id),
    addNode: (learner) => {
      room.additions++;
      return tabraft.addNode({ learner }).finally(() => room.additions--);
    },
  };
  const started = new Promise((done) => addEventListener("tabraft", done, { once: true }));
  connection.on("call", async ({ id, name, args }) => {
    const outcome = await started.then(() => calls[name](...args)).then(
      (ok = null) => ({ ok }),
      ({ code = "FAILED", message }) => ({ error: { code, message } }),
    );
    connection.tell({ called: [id, outcome] });
  });
};

export default async (typed) => {
  // The address may have stood at the end of a sentence.
  const code = typed.toLowerCase().replace(/[^a-z0-9]/g, "");
  const query = `room=${code}&device=${await secret()}`;
  const connection = new Connection(query);
  /** `additions` counts the nodes that the teacher is adding here. */
  const room = { additions: 0, ask: (ask) => connection.ask(ask) };
  const update = (news) => {
    room.state = { ...room.state, ...news, code };
    dispatchEvent(new Event("tabraftroom"));
  };
  connection.on("close", () => update({ isConnected: false }));
  connection.on("room", (state) => {
    if (!room.state?.cluster || room.state.cluster === state.cluster) return update({ ...state, isConnected: true });
    connection.close();
    location.reload();
  });
  serveCalls(connection, room);
  const aheadMs = await enter(connection);
  const { cluster, me: device } = room.state;
  shiftClock(aheadMs);
  shareChannels(connection, cluster);
  shareLocks(connection, cluster, device);
  stayConnected(connection);
  tidy(code, cluster).catch((error) => console.warn(`tabraft: an old room's data stays: ${error.message}`));
  room.prelude = { script: new URL("worker.js", import.meta.url).href, query, cluster, device, aheadMs };
  globalThis.tabraftRoom = room;
};
