// The load that is the same for all systems. Keeps `inFlight` operations in flight: each one begins when an
// earlier one is answered. Runs for `warmMs` without measuring, then for `ms`. If fewer operations were
// answered by then than twice the number in flight, it continues for up to `LONGER` times as long. `one(n)`
// runs the n-th operation. Only operations that are answered in the measured time count.
const LONGER = 10;
const measure = async ({ inFlight, warmMs, ms }, one) => {
  const from = performance.now() + warmMs;
  const latencies = [];
  // When the measured time ended.
  let over;
  const isOver = (now) => {
    const long = now >= from + ms && (latencies.length >= 2 * inFlight || now >= from + LONGER * ms);
    if (long) over ??= now;
    return over !== undefined;
  };
  const failed = [];
  let next = 0;
  let answered = 0;
  const lane = async () => {
    for (let began = performance.now(); !isOver(began) && failed.length < 100;) {
      try {
        await one(next++);
        answered++;
      } catch (error) {
        failed.push(String(error?.message ?? error));
      }
      const now = performance.now();
      if (now >= from && !isOver(now)) latencies.push(now - began);
      began = now;
    }
  };
  await Promise.all(Array.from({ length: inFlight }, lane));
  const measured = (over ?? performance.now()) - from;
  return { perSecond: latencies.length * 1000 / measured, ...percentiles(latencies), answered, failed };
};

// The browser's clock has a resolution of 0.1 ms. Adding evenly distributed noise of that size keeps the
// median from always being a multiple of it.
const percentiles = (latencies) => {
  const sorted = Float64Array.from(latencies, (it) => it + (Math.random() - 0.5) * 0.1).sort();
  const at = (share) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? null;
  // The same method as `median` in cell.rs.
  const p50Ms = sorted.length ? (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2 : null;
  return { p50Ms, p99Ms: at(0.99) };
};
