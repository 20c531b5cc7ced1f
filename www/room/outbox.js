// Sends the messages of Raft and its clients so that large ones can't hold up heartbeats. web/program/src/room/outbox.rs says
// how, and has the same numbers.

import { CHANNEL, LAST_PART, PART } from "./frame.js";

const SMALL_BYTES = 1 << 10;
const BACKLOG_BYTES = 512 << 10;
const PART_BYTES = 16 << 10;
const WINDOW_BYTES = 64 << 10;

export class Outbox {
  #write;
  /**
   * What is left of the large messages.
   * @type {{stream: number, rest: Uint8Array}[]}
   */
  #large = [];
  #unacknowledgedBytes = 0;

  /** @param {(stream: number, kind: number, content: Uint8Array) => void} write */
  constructor(write) {
    this.#write = write;
  }

  /** @type {(stream: number, message: Uint8Array) => void} */
  send(stream, message) {
    if (message.length <= SMALL_BYTES) return this.#write(stream, CHANNEL, message);
    const backlog = this.#large.reduce((sum, it) => sum + (it.stream === stream ? it.rest.length : 0), 0);
    if (backlog < BACKLOG_BYTES) this.#large.push({ stream, rest: message });
    this.#fillWindow();
  }

  /** @param {number} bytes The length of a part that has arrived. */
  acknowledge(bytes) {
    this.#unacknowledgedBytes -= bytes;
    this.#fillWindow();
  }

  #fillWindow() {
    while (this.#unacknowledgedBytes < WINDOW_BYTES && this.#large.length) {
      const [first] = this.#large;
      const part = first.rest.subarray(0, PART_BYTES);
      first.rest = first.rest.subarray(part.length);
      if (!first.rest.length) this.#large.shift();
      this.#unacknowledgedBytes += part.length;
      this.#write(first.stream, first.rest.length ? PART : LAST_PART, part);
    }
  }
}
