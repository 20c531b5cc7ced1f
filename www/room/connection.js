// The connection from a page or a worker to the room's program. web/program/src/room/protocol.rs describes the messages.

const MESSAGE_BYTES_MAX = 8 << 20;
/** The connection ends if nothing has arrived for so long. */
const SILENT_SECONDS = 6;

const errorOf = ({ code, message }) => Object.assign(new Error(message), { code });
const unreachable = () => errorOf({ code: "UNREACHABLE", message: "This device has no connection to the room." });

/** Has the events `open`, `close` and `bytes`, and one for each message that isn't an answer. */
export class Connection {
  #openStream;
  #send;
  #watch;
  #number = 0;
  #waiting = new Map();
  #events = new EventTarget();
  isOpen = false;

  /** `openStream` takes a listener for the frames of socket.js, and returns what sends them. */
  constructor(openStream) {
    this.#openStream = openStream;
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
    if (this.#send) return;
    // Count, and don't look at the clock: after a long task, messages may be waiting.
    let silent = 0;
    this.#watch = setInterval(() => ++silent > SILENT_SECONDS && this.close(), 1000);
    const send = (this.#send = this.#openStream((frame) => {
      silent = 0;
      if (this.#send === send) this.#receive(frame);
    }));
  }

  #receive(frame) {
    if (frame === false) return this.close();
    if (frame === true) {
      this.isOpen = true;
      return this.#emit("open");
    }
    if (typeof frame !== "string") return this.#emit("bytes", frame);
    const message = JSON.parse(frame);
    if (!message.id) return this.#emit(...Object.entries(message)[0]);
    this.#settle(message.id, message.error && errorOf(message.error), message.ok);
  }

  close() {
    const send = this.#send;
    if (!send) return;
    this.#send = undefined;
    this.isOpen = false;
    send(false);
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
    if (this.isOpen) this.#send(message);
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
