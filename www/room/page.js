// Connects the page with a room before its program starts, and again whenever the connection ends. Channels, locks and the
// clock are then the room's. The program reaches the rest as `tabraftRoom`: web/tab/src/kinds/room.

import { shareChannels } from "./channels.js";
import { measureClock, shiftClock } from "./clock.js";
import { Connection } from "./connection.js";
import { secret } from "./device.js";
import { shareLocks } from "./locks.js";
import { Socket, addressOf } from "./socket.js";
import { connectWorkers } from "./workers.js";

const RETRY_MS = 500;
/** How long a request for a file may take, and one that asks why the socket was refused. */
const FETCH_MS = 20_000;
const REFUSAL_MS = 3_000;

/** A request on a connection that Wi-Fi has dropped would never end. A `Request` has its own signal. */
const limitRequests = () => {
  const { fetch } = globalThis;
  globalThis.fetch = (what, how) => fetch(what, what instanceof Request ? how : { signal: AbortSignal.timeout(FETCH_MS), ...how });
};

/** The server's status for a code from before a reset. */
const GONE = 410;

/**
 * Why the server refuses this page for good, if it does.
 * @param {string} query
 * @returns {Promise<{ reason: string, wasReset?: boolean } | undefined>}
 */
const refusalOf = async (query) => {
  const answer = await fetch(addressOf(query), { signal: AbortSignal.timeout(REFUSAL_MS) }).catch(() => {});
  if (!answer) return;
  if (answer.status === 403 || answer.status === GONE) {
    return answer.text().then((reason) => ({ reason, wasReset: answer.status === GONE }), () => undefined);
  }
  // A proxy answers with 5xx while the program is away.
  if (answer.status !== 204 && answer.status < 500) return { reason: "This server has no room. Start it as “tabraft --share”." };
};

/**
 * Deletes what this device has stored under a room's code, unless it belongs to the `current` cluster. A failure is only logged.
 * @param {string} code
 * @param {string} [current]
 */
const tidy = async (code, current) => {
  try {
    const key = `tabraft.room/${code}`;
    const before = localStorage[key];
    const all = before && before !== current ? await indexedDB.databases() : [];
    for (const { name } of all) if (name.startsWith(`tabraft:${before}:`)) indexedDB.deleteDatabase(name);
    if (current) localStorage[key] = current;
    else localStorage.removeItem(key);
  } catch (error) {
    console.warn(`tabraft: an old room's data stays: ${error.message}`);
  }
};

/** Connects and measures the clock. Tries again until that works, or the server refuses for good. */
const enter = async (connection, query, code) => {
  for (;;) {
    connection.open();
    await connection.next("room", "close");
    const aheadMs = await measureClock(connection).catch(() => {});
    if (aheadMs !== undefined) return aheadMs;
    const refusal = await refusalOf(query);
    if (refusal?.wasReset) await tidy(code);
    if (refusal) throw new Error(refusal.reason);
    document.getElementById("loading-text").textContent =
      "Trying to reach the room. Are you in the teacher's Wi-Fi? If it blocks WebSockets, use a hotspot.";
    await new Promise((over) => setTimeout(over, RETRY_MS));
  }
};

/** A locked phone goes on for some seconds or minutes, and then stops without a word. So it leaves at once. */
const stayConnected = (connection) => {
  const isAsleep = () => document.hidden && matchMedia("(pointer: coarse)").matches;
  const follow = () => (isAsleep() ? connection.close() : connection.open());
  connection.on("close", () => setTimeout(follow, RETRY_MS * (1 + Math.random())));
  document.addEventListener("visibilitychange", follow);
  addEventListener("online", follow);
};

/** The program may have been started again with another version or another code. Says so once. After a reset, the page ends. */
const explainRefusals = (connection, query) => {
  let wasOpen = true;
  let told;
  connection.on("open", () => (wasOpen = true));
  connection.on("close", async () => {
    const isRefused = !wasOpen;
    wasOpen = false;
    const refusal = isRefused ? await refusalOf(query) : undefined;
    if (refusal?.wasReset) location.reload();
    else if (refusal && refusal.reason !== told) tabraftLoading.notice((told = refusal.reason));
  });
};

/** Keeps the screen on while this device has a node or is the teacher's. Browsers allow that only with HTTPS or localhost. */
const keepScreenOn = (room) => {
  let held;
  const follow = () => {
    const { isTeacher, devices, me, record } = room.state;
    const hasNode = devices.some(({ name, nodes }) => name === me && nodes.some((id) => record?.members.includes(id)));
    if ((isTeacher || hasNode) && !document.hidden) return void (held ??= navigator.wakeLock?.request("screen").catch(() => {}));
    held?.then((lock) => lock?.release());
    held = undefined;
  };
  addEventListener("tabraftroom", follow);
  document.addEventListener("visibilitychange", follow);
  follow();
};

const fromBase64 = (text) => {
  const letters = atob(text);
  return new Uint8Array(letters.length).map((_, at) => letters.charCodeAt(at));
};

const toBase64 = (bytes) => {
  let letters = "";
  // A call takes only so many arguments.
  for (let at = 0; at < bytes.length; at += 8192) letters += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return btoa(letters);
};

/** Makes the calls of other devices and of HTTP's clients. Values travel in base64. */
const serveCalls = (connection, room) => {
  const calls = {
    put: (key, value) => tabraft.put(key, fromBase64(value)),
    get: (key) => tabraft.get(key, { bytes: true }).then((value) => value && toBase64(value)),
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
  limitRequests();
  let socket;
  const connection = new Connection((listener) => (socket = new Socket(query, listener)).send);
  /** `additions` counts the nodes that the teacher is adding here. */
  const room = { additions: 0, ask: (ask) => connection.ask(ask) };
  const update = (news) => {
    room.state = { ...room.state, ...news };
    dispatchEvent(new Event("tabraftroom"));
  };
  connection.on("close", () => update({ isConnected: false }));
  // The teacher's page needs no code, and gets the new one after a reset.
  connection.on("room", (state) => {
    if (state.code === code) return;
    const url = new URL(location.href);
    url.search = url.search.replace(/\broom=[^&]*/, `room=${state.code}`);
    if (url.href !== location.href) history.replaceState(null, "", url);
  });
  connection.on("room", (state) => {
    if (!room.state?.cluster || room.state.cluster === state.cluster) return update({ ...state, isConnected: true });
    connection.close();
    location.reload();
  });
  serveCalls(connection, room);
  const aheadMs = await enter(connection, query, code);
  const { cluster, me: device, formerCodes } = room.state;
  shiftClock(aheadMs);
  shareChannels(connection, cluster);
  shareLocks(connection, cluster, device);
  connectWorkers(() => socket, { cluster, device, aheadMs });
  stayConnected(connection);
  explainRefusals(connection, query);
  keepScreenOn(room);
  tidy(room.state.code, cluster);
  for (const former of formerCodes) tidy(former);
  globalThis.tabraftRoom = room;
};
