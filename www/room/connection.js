// The WebSocket from a page or a worker to the room's program. web/program/src/room/protocol.rs describes the messages.

const VERSION = 1;
const MESSAGE_BYTES_MAX = 8 << 20;
/** The connection ends if more than this waits to be sent, or if nothing has arrived for so long. */
const WAITING_BYTES_MAX = 32 << 20;
const SILENT_SECONDS = 6;

const errorOf = ({ code, message }) => Object.assign(new Error(message), { code });
const unreachable = () => errorOf({ code: "UNREACHABLE", message: "This device has no connection to the room." });

/** Has the events `open`, `close` and `bytes`, and one for each message that isn't an answer. */
export class Connection {
  #socket;
  #watch;
  #number = 0;
  #waiting = new Map();
  #events = new EventTarget();
  isOpen = false;

  /** `query` has the room's code and the device's secret. */
  constructor(query) {
    this.address = new URL(`socket?${query}&version=${VERSION}`, import.meta.url).href;
    this.on("beat", () => this.tell("beat"));
  }

  on(name, listener) {
    this.#events.addEventListener(name, ({ detail }) => listener(detail));
  }

  #emit(name, detail) {
    this.#events.dispatchEvent(new CustomEvent(name, { detail }));
  }

  /** Waits for the next of these events. */
  next(...names) {
    const over = new AbortController();
    const listen = (done) => names.forEach((name) => this.#events.addEventListener(name, done, { signal: over.signal }));
    return new Promise(listen).finally(() => over.abort());
  }

  /** Connects, unless that has begun. */
  open() {
    if (this.#socket) return;
    const socket = (this.#socket = new WebSocket(this.address.replace(/^http/, "ws")));
    // Count, and don't look at the clock: after a long task, messages may be waiting.
    let silent = 0;
    this.#watch = setInterval(() => ++silent > SILENT_SECONDS && this.close(), 1000);
    socket.binaryType = "arraybuffer";
    socket.onclose = () => this.close();
    socket.onopen = () => {
      this.isOpen = true;
      this.#emit("open");
    };
    socket.onmessage = ({ data }) => {
      silent = 0;
      if (typeof data !== "string") return this.#emit("bytes", new Uint8Array(data));
      const message = JSON.parse(data);
      if (!message.id) return this.#emit(...Object.entries(message)[0]);
      this.#settle(message.id, message.error && errorOf(message.error), message.ok);
    };
  }

  close() {
    const socket = this.#socket;
    if (!socket) return;
    this.#socket = socket.onopen = socket.onclose = socket.onmessage = null;
    this.isOpen = false;
    socket.close();
    clearInterval(this.#watch);
    for (const id of this.#waiting.keys()) this.#settle(id, unreachable());
    this.#emit("close");
  }

  #settle(id, error, value) {
    this.#waiting.get(id)?.(error, value);
    this.#waiting.delete(id);
  }

  /** Without a connection, the message is lost. */
  send(message) {
    if (message.length > MESSAGE_BYTES_MAX) throw new Error("The message is too large for a room.");
    if (this.#socket?.readyState !== WebSocket.OPEN) return;
    this.#socket.send(message);
    // Not at once, because the sender doesn't expect any event now.
    if (this.#socket.bufferedAmount > WAITING_BYTES_MAX) queueMicrotask(() => this.close());
  }

  tell(ask) {
    this.send(JSON.stringify({ ask }));
  }

  /** Returns a promise of the answer. It also has the request's `id`, and `giveUp`. */
  ask(ask) {
    const id = ++this.#number;
    const answer = new Promise((done, fail) => {
      if (!this.isOpen) throw unreachable();
      this.send(JSON.stringify({ id, ask }));
      this.#waiting.set(id, (error, value) => (error ? fail(error) : done(value)));
    });
    return Object.assign(answer, { id, giveUp: (reason) => this.#settle(id, reason) });
  }
}
