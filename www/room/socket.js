// The one WebSocket from a device to the room's program, with a stream for the page and one for each worker. Safari has had
// bugs with a second socket, and with sockets in workers. web/program/src/room/frame.rs describes the frames.

/**
 * What goes through a stream: `true` when it opens, `false` when it closes, JSON, or a message for a channel.
 * @typedef {boolean | string | Uint8Array} Frame
 * @typedef {(frame: Frame) => void} Listener
 */

const VERSION = 2;
const PAGE = 0;
const [OPEN, CLOSE, JSON_TEXT, CHANNEL] = [0, 1, 2, 3];
const HEADER_BYTES = 5;
/** The socket ends if more than this waits to be sent. */
const WAITING_BYTES_MAX = 32 << 20;
/** Long before that, messages are dropped, as in web/program/src/room/outbox.rs. */
const SMALL_BYTES = 1 << 10;
const LONG_BYTES = 512 << 10;
/** The kind of message that may be dropped: see channels.js. */
const LOSSY = 2;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** @param {string} query The room's code and the device's secret. */
export const addressOf = (query) => new URL(`socket?${query}&version=${VERSION}`, import.meta.url).href;

/** @type {(stream: number, frame: Frame) => Uint8Array<ArrayBuffer>} */
const encode = (stream, frame) => {
  const kind = frame === true ? OPEN : frame === false ? CLOSE : typeof frame === "string" ? JSON_TEXT : CHANNEL;
  const content = typeof frame === "boolean" ? [] : typeof frame === "string" ? encoder.encode(frame) : frame;
  const message = new Uint8Array(HEADER_BYTES + content.length);
  new DataView(message.buffer).setUint32(0, stream);
  message[HEADER_BYTES - 1] = kind;
  message.set(content, HEADER_BYTES);
  return message;
};

/** @type {(message: ArrayBuffer) => [number, Frame]} */
const decode = (message) => {
  const header = new DataView(message);
  const kind = header.getUint8(HEADER_BYTES - 1);
  const content = new Uint8Array(message, HEADER_BYTES);
  return [header.getUint32(0), kind === CHANNEL ? content : kind === JSON_TEXT ? decoder.decode(content) : kind === OPEN];
};

export class Socket {
  #socket;
  /** @type {Map<number, Listener>} */
  #streams = new Map();
  #last = PAGE;

  /**
   * Connects, and opens the page's stream.
   * @param {string} query
   * @param {Listener} listener
   */
  constructor(query, listener) {
    this.#streams.set(PAGE, listener);
    this.#socket = new WebSocket(addressOf(query).replace(/^http/, "ws"));
    this.#socket.binaryType = "arraybuffer";
    this.#socket.onclose = () => this.#close();
    this.#socket.onmessage = ({ data }) => {
      const [stream, frame] = decode(data);
      this.#streams.get(stream)?.(frame);
    };
  }

  /**
   * Sends through the page's stream. Closing that closes all.
   * @type {Listener}
   */
  send = (frame) => (frame === false ? this.#close() : this.#send(PAGE, frame));

  /**
   * Opens another stream. Returns what sends through it.
   * @type {(listener: Listener) => Listener}
   */
  open(listener) {
    const stream = ++this.#last;
    if (this.#socket.readyState === WebSocket.OPEN) this.#streams.set(stream, listener);
    else listener(false);
    this.#send(stream, true);
    return (frame) => {
      this.#send(stream, frame);
      if (frame === false) this.#streams.delete(stream);
    };
  }

  /** @type {(stream: number, frame: Frame) => void} */
  #send(stream, frame) {
    if (!this.#streams.has(stream) || this.#socket.readyState !== WebSocket.OPEN) return;
    const waiting = this.#socket.bufferedAmount;
    if (typeof frame === "object" && frame[1 + frame[0]] === LOSSY) {
      if (waiting >= (frame.length > SMALL_BYTES ? LONG_BYTES : WAITING_BYTES_MAX / 2)) return;
    }
    this.#socket.send(encode(stream, frame));
    // Not at once, because the sender doesn't expect any event now.
    if (waiting > WAITING_BYTES_MAX) queueMicrotask(() => this.#close());
  }

  #close() {
    const listeners = [...this.#streams.values()];
    this.#streams.clear();
    this.#socket.close();
    listeners.forEach((listener) => listener(false));
  }
}
