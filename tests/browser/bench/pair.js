// Crashes the leader, the follower and both, `args` milliseconds apart. A wait ends with the answer to a put that began
// after the crash, because answers to earlier puts may still be on their way.
const waitAfter = async (victims) => {
  await new Promise((done) => setTimeout(done, args));
  const { leader } = await tabraft.status();
  const began = performance.now();
  await Promise.all(victims(leader).map((id) => tabraft.crash(id)));
  await tabraft.put("pair", "1", { timeoutMs: 30_000 });
  harness.failover.acked++;
  harness.failover.keys.add("pair");
  return performance.now() - began;
};
return {
  leaderMs: await waitAfter((leader) => [leader]),
  followerMs: await waitAfter((leader) => [3 - leader]),
  bothMs: await waitAfter(() => [1, 2]),
};
