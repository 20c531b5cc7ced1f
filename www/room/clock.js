// Sets the clock of this page or worker by the room's. Raft doesn't need that, but the timeline and the replays put the
// events of all devices in order, and their clocks may differ by minutes.

const SAMPLES = 4;

/** How far the room's clock is ahead, according to the fastest round trip. */
export const measureClock = async (connection) => {
  let best = { tripMs: Infinity };
  for (let n = 0; n < SAMPLES; n++) {
    const sent = performance.now();
    const there = await connection.ask("time");
    const tripMs = performance.now() - sent;
    if (tripMs < best.tripMs) best = { tripMs, aheadMs: there + tripMs / 2 - Date.now() };
  }
  // A smaller difference may be the measurement's own.
  return Math.abs(best.aheadMs) > best.tripMs / 2 + 1 ? Math.round(best.aheadMs) : 0;
};

export const shiftClock = (aheadMs) => {
  const { now } = Date;
  Date.now = () => now() + aheadMs;
  Object.defineProperty(performance, "timeOrigin", { value: performance.timeOrigin + aheadMs });
};
