// Writes and reads for power_cuts.rs. Each key has one writer, which gives it ever higher versions. So the data is
// bounded, and a write is lost if its key has a lower version afterwards.
const WRITERS = 4;
const KEYS_PER_WRITER = 64;
const SMALL_BYTES = 100;
// Chromium stores a record as a file from 64 KiB on, and Firefox above 1 MiB.
const LARGE_BYTES = 1 << 20;
const timeoutMs = 55_000;

// Browsers compress what they store, so the rest of a value is random letters. The version determines them.
const valueOf = (version, bytes) => {
  const head = `${version}:${bytes}:`;
  let state = version;
  const letter = () => 48 + ((state = Math.imul(state, 1664525) + 1013904223) >>> 26);
  return head + new TextDecoder().decode(new Uint8Array(bytes - head.length).map(letter));
};

harness.powerCuts = {
  // Writes until the browser dies. A put that fails is an unhandled rejection, which fails the test.
  write({ cluster, firstVersion, isLarge }) {
    let next = firstVersion;
    const write = async (keyOf, bytes) => {
      for (let round = 0; ; round++) {
        const [key, version] = [keyOf(round), next++];
        await tabraft.put(key, valueOf(version, bytes), { timeoutMs });
        // The last acknowledgements before the cut matter most, so reports must not pile up in the browser.
        const body = JSON.stringify([[key, String(version)]]);
        await harness.send(`/_harness/acked/${cluster}`, { method: "POST", body }).catch(() => {});
      }
    };
    write(() => "large", isLarge ? LARGE_BYTES : SMALL_BYTES);
    for (let writer = 0; writer < WRITERS; writer++) {
      // Each burst begins elsewhere, so that some values have to survive several cuts.
      const from = Math.floor(Math.random() * KEYS_PER_WRITER);
      write((round) => `${writer}/${(from + round) % KEYS_PER_WRITER}`, SMALL_BYTES);
    }
  },

  // The version of each key.
  async read() {
    const pairs = await tabraft.scan("", { timeoutMs });
    return Object.fromEntries(pairs.map(([key, value]) => {
      const [version, bytes] = value.split(":", 2).map(Number);
      if (value !== valueOf(version, bytes)) throw new Error(`nobody wrote the value that ${key} has`);
      return [key, version];
    }));
  },
};
