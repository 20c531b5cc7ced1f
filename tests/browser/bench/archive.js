// Kills both nodes and wipes their disks. Returns the milliseconds from the call that restores the cluster until a put is
// acknowledged. The cluster has `args` keys.
const running = (await tabraft.status()).nodes.filter(({ state }) => state === "running");
await Promise.all(running.map(({ id }) => tabraft.crash(id, { wipe: true })));
const began = performance.now();
const { keys } = await tabraft.restoreFromArchive();
await tabraft.put("entry/0", "restored", { timeoutMs: 30_000 });
const ms = performance.now() - began;
if (keys !== args) throw new Error(`restored ${keys} keys, not ${args}`);
return ms;
