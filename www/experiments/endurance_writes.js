// The writes of the experiment `endurance`. Write number n has a key of its own, and the value n.

/**
 * @typedef {object} Ledger What was written. It is JSON, so that another tab can continue it.
 * @property {string} prefix Of all keys. Each run has its own.
 * @property {number} sent The number of the next write.
 * @property {number[]} open Writes that were sent, but not acknowledged.
 * @property {number} checked All writes below this number have been read back.
 * @property {number[]} missing Acknowledged writes that a read didn't return, or returned with another value.
 */

/** This many keys share a prefix, so that one scan reads them. */
const SCAN_KEYS = 100;

/** @returns {Ledger} */
export const newLedger = () => ({ prefix: `endurance/${Date.now().toString(36)}/`, sent: 0, open: [], checked: 0, missing: [] });

/** @param {Ledger} ledger @param {number} n */
const scanPrefix = ({ prefix }, n) => `${prefix}${Math.floor(n / SCAN_KEYS)}/`;

/** @param {Ledger} ledger @param {number} n */
export const keyOf = (ledger, n) => scanPrefix(ledger, n) + n;

/** Reads the acknowledged writes from number `from` on, linearizably, and notes the missing ones. @param {Ledger} ledger @param {number} from */
export const readBack = async (ledger, from) => {
  // A read needn't see a write that is acknowledged after it began.
  const [end, open] = [ledger.sent, [...ledger.open]];
  const known = new Set(ledger.missing);
  for (let first = from - (from % SCAN_KEYS); first < end; first += SCAN_KEYS) {
    const found = new Map(await tabraft.scan(scanPrefix(ledger, first)));
    for (let n = first; n < Math.min(first + SCAN_KEYS, end); n++) {
      if (found.get(keyOf(ledger, n)) !== String(n) && !open.includes(n) && !known.has(n)) ledger.missing.push(n);
    }
  }
  ledger.checked = Math.min(end, ...open);
};

/** Makes writes, and measures how long they stall. */
export class Writer {
  #ledger;
  /** @type {Set<number>} */
  #inFlight = new Set();
  /** Since when writes have waited without any acknowledgement. @type {number | undefined} */
  #waitingSince;
  #longestWaitMs = 0;

  /** @param {Ledger} ledger */
  constructor(ledger) {
    this.#ledger = ledger;
  }

  /** Repeats a write that has failed, or makes a new one. Returns whether it was acknowledged. */
  async write() {
    const ledger = this.#ledger;
    let n = ledger.open.find((open) => !this.#inFlight.has(open));
    if (n === undefined) ledger.open.push((n = ledger.sent++));
    this.#inFlight.add(n);
    this.#waitingSince ??= performance.now();
    const isAcknowledged = await tabraft.put(keyOf(ledger, n), String(n)).then(() => true, () => false);
    this.#inFlight.delete(n);
    if (!isAcknowledged) return false;
    const now = performance.now();
    ledger.open = ledger.open.filter((open) => open !== n);
    this.#longestWaitMs = Math.max(this.#longestWaitMs, now - this.#waitingSince);
    this.#waitingSince = ledger.open.length ? now : undefined;
    return true;
  }

  /** The longest stall that has ended since the last call, in milliseconds. */
  takeWait() {
    const ms = Math.round(this.#longestWaitMs);
    this.#longestWaitMs = 0;
    return ms;
  }
}
