// Makes `rate` puts per second for `ms`, and for `leadMs` before that, so that the writes are already in flight
// when the measurement begins. Each put begins when it is due, unless `room` puts are already in flight. Also
// measures the page's frames.
const { mark, rate, room, leadMs, ms, valueBytes, ring } = args;
const written = (harness.written ??= new Set());
const told = { acked: 0, failed: [], frames: [] };
let [begun, underWay] = [0, 0];
const start = performance.now();
const put = (n) => {
  const key = `frames/${n % ring}`;
  written.add(key);
  underWay++;
  tabraft.put(key, valueAt(n, valueBytes), { timeoutMs: 30_000 })
    .then(() => told.acked++, (error) => told.failed.push(String(error?.message ?? error)))
    .finally(() => underWay--);
};
const loadUntil = async (end) => {
  for (let now = performance.now(); now < end; now = performance.now()) {
    const due = ((now - start) * rate) / 1_000;
    while (begun < due && underWay < room) put(begun++);
    await new Promise((next) => setTimeout(next, 4));
  }
};
await loadUntil(start + leadMs);
performance.mark(`frames-${mark}-from`);
const [from, ackedBefore] = [performance.now(), told.acked];
const frame = (at) => {
  told.frames.push(at);
  if (performance.now() < from + ms) requestAnimationFrame(frame);
};
requestAnimationFrame(frame);
await loadUntil(from + ms);
performance.mark(`frames-${mark}-until`);
const took = performance.now() - from;
const perSecond = ((told.acked - ackedBefore) * 1_000) / took;
while (underWay > 0) await new Promise((next) => setTimeout(next, 4));
const between = told.frames.slice(1).map((at, i) => at - told.frames[i]);
return { ...told, frames: between, perSecond, framesPerSecond: (between.length * 1_000) / took,
         keys: written.size, visible: document.visibilityState === "visible" };
