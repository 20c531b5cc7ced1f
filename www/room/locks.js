// Makes the locks of the room's cluster hold for all devices. When the connection ends, those that are held count as
// stolen, and requests wait for the next connection.
//
// Other locks stay the browser's. It has none for a page without HTTPS, and then the room keeps them for this device.

export const shareLocks = (connection, cluster, device) => {
  const own = navigator.locks;
  /** For each lock that is held, what tells its holder of the loss. */
  const held = new Map();
  connection.on("stolen", (id) => held.get(id)?.());
  connection.on("close", () => held.forEach((lose) => lose()));

  /** Returns the lock's id, or nothing if it isn't available. */
  const acquire = async (name, mode, signal) => {
    for (;;) {
      signal?.throwIfAborted();
      const asked = connection.ask({ lock: [name, mode] });
      const giveUp = () => asked.giveUp(signal.reason);
      signal?.addEventListener("abort", giveUp);
      try {
        return (await asked) ? asked.id : undefined;
      } catch (error) {
        connection.tell({ unlock: asked.id });
        if (error.code !== "UNREACHABLE" || mode === "ifAvailable" || mode === "steal") throw error;
        await connection.next("open", "close");
      } finally {
        signal?.removeEventListener("abort", giveUp);
      }
    }
  };

  const request = async (name, ...rest) => {
    const isShared = name.includes(cluster);
    if (!isShared && own) return own.request(name, ...rest);
    const hold = rest.pop();
    const { mode = "exclusive", ifAvailable, steal, signal } = rest[0] ?? {};
    const how = steal ? "steal" : ifAvailable ? "ifAvailable" : mode;
    const id = await acquire(isShared ? name : `${device}/${name}`, how, signal);
    if (!id) return hold(null);
    const lost = new Promise((_, fail) => held.set(id, () => fail(new DOMException("The lock was lost.", "AbortError"))));
    try {
      return await Promise.race([hold({ name, mode }), lost]);
    } finally {
      held.delete(id);
      connection.tell({ unlock: id });
    }
  };

  /** Without a connection, no node is known to run. */
  const query = async () => {
    const lists = await connection.ask("locks").catch(() => [[], []]);
    const [held, pending] = lists.map((names) => names.map((name) => ({ name })));
    return { held, pending };
  };

  Object.defineProperty(navigator, "locks", { value: { request, query } });
};
