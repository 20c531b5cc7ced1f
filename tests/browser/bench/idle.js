// Returns the latencies of puts that each follow a pause. The first put opens the session, and isn't measured.
await tabraft.put("idle", valueAt(0, 256));
const latencies = [];
for (let n = 1; n <= args.puts; n++) {
  // Otherwise every put would come at the same moment between two heartbeats.
  await new Promise((done) => setTimeout(done, args.idleMs + Math.random() * 200));
  const began = performance.now();
  await tabraft.put("idle", valueAt(n, 256));
  latencies.push(performance.now() - began);
}
return latencies;
