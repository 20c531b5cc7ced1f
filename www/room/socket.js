// The one WebSocket from a device to the room's program, with a stream for the page and one for each worker. Safari has had
// bugs with a second socket, and with sockets in workers.

import { ACK, CHANNEL, CLOSE, JSON_TEXT, LAST_PART, OPEN, PAGE, PART, decode, encode } from "./frame.js";
import { Outbox } from "./outbox.js";

/**
 * What goes through a stream: `true` when it opens, `false` when it closes, JSON, or a message for a channel.
 * @typedef {boolean | string | Uint8Array} Frame
 * @typedef {(frame: Frame) => void} Listener
 */

const VERSION = 3;
/** The socket ends if more than this waits to be sent. */
const WAITING_BYTES_MAX = 32 << 20;
/** The kind of message that may be dropped: see channels.js. */
const LOSSY = 2;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** @param {string} query The room's code and the device's secret. */
export const addressOf = (query) => new URL(`socket?${query}&version=${VERSION}`, import.meta.url).href;

/** @param {Uint8Array[]} parts */
const join = (parts) => {
  const whole = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  parts.reduce((at, part) => (whole.set(part, at), at + part.length), 0);
  return whole;
};

export class Socket {
  #socket;
  /** @type {Map<number, Listener>} */
  #streams = new Map();
  #last = PAGE;
  #outbox = new Outbox((stream, kind, content) => this.#write(stream, kind, content));
  /**
   * What has arrived of a large message.
   * @type {Uint8Array[]}
   */
  #parts = [];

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
    this.#socket.onmessage = ({ data }) => this.#receive(...decode(data));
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

  /** @type {(stream: number, kind: number, content: Uint8Array) => void} */
  #receive(stream, kind, content) {
    const listener = this.#streams.get(stream);
    if (kind === ACK) return this.#outbox.acknowledge(new DataView(content.buffer).getUint32(content.byteOffset));
    if (kind === JSON_TEXT) return listener?.(decoder.decode(content));
    if (kind !== PART && kind !== LAST_PART) return listener?.(kind === CHANNEL ? content : kind === OPEN);
    const length = new DataView(new ArrayBuffer(4));
    length.setUint32(0, content.length);
    this.#write(PAGE, ACK, new Uint8Array(length.buffer));
    this.#parts.push(content);
    if (kind === PART) return;
    const message = join(this.#parts.splice(0));
    listener?.(message);
  }

  /** @type {(stream: number, frame: Frame) => void} */
  #send(stream, frame) {
    if (!this.#streams.has(stream)) return;
    if (typeof frame === "boolean") this.#write(stream, frame ? OPEN : CLOSE, new Uint8Array());
    else if (typeof frame === "string") this.#write(stream, JSON_TEXT, encoder.encode(frame));
    else if (frame[1 + frame[0]] !== LOSSY) this.#write(stream, CHANNEL, frame);
    else if (this.#socket.bufferedAmount < WAITING_BYTES_MAX / 2) this.#outbox.send(stream, frame);
  }

  /** @type {(stream: number, kind: number, content: Uint8Array) => void} */
  #write(stream, kind, content) {
    if (this.#socket.readyState !== WebSocket.OPEN) return;
    this.#socket.send(encode(stream, kind, content));
    // Not at once, because the sender doesn't expect any event now.
    if (this.#socket.bufferedAmount > WAITING_BYTES_MAX) queueMicrotask(() => this.#close());
  }

  #close() {
    const listeners = [...this.#streams.values()];
    this.#streams.clear();
    this.#socket.close();
    listeners.forEach((listener) => listener(false));
  }
}
