// Makes the page connect each worker of a node with the room. worker.js is the other side. The frames travel with the
// worker's other messages, so that they keep their order.

/** @import { Listener, Socket } from "./socket.js" */

/** How long a worker's files may take. It doubles after each failure, because the network may only be slow. */
const FIRST_PATIENCE_MS = 5_000;
const PATIENCE_MAX_MS = 20_000;

/**
 * @param {() => Socket} socket The current one.
 * @param {object} room What worker.js needs to know.
 */
export const connectWorkers = (socket, room) => {
  let patienceMs = FIRST_PATIENCE_MS;
  /** After a failure, the files get other addresses. Chromium's cache would make a request wait for the one that hangs. */
  let failures = 0;

  globalThis.Worker = class extends Worker {
    /** @type {object | undefined} */
    #prelude;
    /** @type {Listener | undefined} */
    #send;
    /** @type {number | undefined} */
    #timer;
    #hasEnded = false;

    /**
     * @param {string | URL} address
     * @param {WorkerOptions} [options]
     */
    constructor(address, options) {
      const isNode = String(address).includes("worker_loader.js?");
      super(isNode ? `${address}&failures=${failures}` : address, options);
      if (!isNode) return;
      this.#prelude = { ...room, script: new URL(`worker.js?failures=${failures}`, import.meta.url).href };
      this.addEventListener("message", (event) => {
        const frame = event.data?.roomFrame;
        if (frame === undefined) return;
        event.stopImmediatePropagation();
        if (this.#hasEnded) return;
        if (frame !== true) return this.#send?.(frame);
        clearTimeout(this.#timer);
        patienceMs = FIRST_PATIENCE_MS;
        this.#send = socket().open((roomFrame) => super.postMessage({ roomFrame }));
      });
    }

    /**
     * The first message starts the worker: see worker_loader.js.
     * @param {object} message
     */
    postMessage(message) {
      if (!this.#prelude || this.#hasEnded) return super.postMessage(message);
      super.postMessage({ ...message, prelude: this.#prelude });
      this.#prelude = undefined;
      const waitedMs = patienceMs;
      // Time in which the device slept doesn't count. web/tab/src/console/running_time.rs provides this clock.
      const runningTime = Reflect.get(globalThis, "tabraftRunningTime");
      const beganMs = runningTime.nowMs();
      const failIfExpired = () => {
        const leftMs = runningTime.leftMs(beganMs, waitedMs);
        if (leftMs > 0) {
          this.#timer = setTimeout(failIfExpired, leftMs);
          return;
        }
        failures++;
        patienceMs = Math.min(2 * waitedMs, PATIENCE_MAX_MS);
        this.onerror?.(new ErrorEvent("error", { message: `its files did not arrive within ${waitedMs / 1000} seconds.` }));
      };
      this.#timer = setTimeout(failIfExpired, waitedMs);
    }

    terminate() {
      super.terminate();
      this.#hasEnded = true;
      clearTimeout(this.#timer);
      this.#send?.(false);
    }
  };
};
