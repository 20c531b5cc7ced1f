// Judges the value of a key by the committed log. People may put, delete or swap any key at any time and from any tab,
// so the value that an experiment has once seen says nothing about the right one now.

import { Astray, client } from "./lab.js";

/** @typedef {{ index: number, key: string, value: string, ignored: boolean }} Put An entry. Its value is shortened. */
/** @typedef {Tabraft.Entry & { index: number }} Entry */
/**
 * @typedef {object} Reading
 * @property {string | null} value Shortened.
 * @property {boolean} isRight Whether the committed writes lead to this value.
 * @property {boolean} isRewritten Whether a later entry writes the key.
 * @property {string} words Says both, without a full stop.
 */

/** How many of the newest entries are searched for a put, and for later writes of its key. */
const NEWEST = 8;
const LATER_MAX = 128;
/** `tabraft.entry` returns this many characters of a value. */
const CHARACTERS = 120;

/** A value, as `tabraft.entry` returns it. @param {Tabraft.Value} value */
export const shortened = (value) => {
  const text = typeof value === "string" ? value : new TextDecoder().decode(value);
  const head = [...text.slice(0, 2 * CHARACTERS)].slice(0, CHARACTERS).join("");
  return head === text ? text : `${head}…`;
};

/** @param {Tabraft.Value | null} value */
export const quoted = (value) => (value === null ? "no value" : `“${shortened(value)}”`);

/** A node's entries after `from` and up to `to`. @param {number} id @param {number} from @param {number} to @returns {Promise<Entry[]>} */
const entriesOf = (id, from, to) =>
  Promise.all(
    Array.from({ length: to - from }, async (_, n) => {
      const index = from + 1 + n;
      const entry = (await tabraft.entry(index)).find(({ node }) => node === id);
      if (!entry) throw Object.assign(new Error(`Node ${id} did not answer.`), { code: "TIMEOUT" });
      return { ...entry, index };
    }),
  );

/** The puts among the last few of those entries, newest first. @param {number} id @param {number} from @param {number} to @returns {Promise<Put[]>} */
export const putsOf = async (id, from, to) => {
  const entries = await entriesOf(id, Math.max(from, to - NEWEST), to);
  const puts = entries.filter(({ kind, key }) => kind === "put" && !key?.startsWith("tabraft/"));
  return puts.reverse().map(({ index, key = "", value = "", ignored }) => ({ index, key, value, ignored }));
};

/**
 * The write that explains a read's result, if there is one.
 * @param {string | null} value
 * @param {Pick<Entry, "index" | "kind" | "value">[]} writes Those of one key, oldest first.
 * @param {number} committed The read began when this entry was committed.
 */
export const sourceOf = (value, writes, committed) => {
  for (const write of [...writes].reverse()) {
    if ((write.value ?? null) === value) return write;
    // A swap may have changed nothing.
    if (write.index <= committed && write.kind !== "cas") return;
  }
};

/**
 * Reads the key of a put. If the log no longer tells whether the value is right, the run goes back to step `back`.
 * @param {Tabraft.Status} before The status from before this call.
 * @param {Put} put
 * @param {number} back
 * @param {Tabraft.Read} [options]
 * @returns {Promise<Reading>}
 */
export const readKey = async (before, put, back, options = {}) => {
  const read = await client.get(put.key, options);
  const value = read === null ? null : shortened(read);
  const asked = before.nodes.filter(({ id }) => options.consistency !== "stale" || id === options.node);
  const { nodes } = await tabraft.status();
  const [newest] = nodes.sort((a, b) => b.commit - a.commit || Number(b.state === "running") - Number(a.state === "running"));
  const from = Math.max(put.index, newest.firstIndex - 1, newest.commit - LATER_MAX);
  const entries = await entriesOf(newest.id, from, newest.commit);
  const writes = [{ ...put, kind: "put" }, ...entries.filter(({ key, ignored }) => key === put.key && !ignored)];
  const source = sourceOf(value, writes, Math.max(...asked.map(({ applied }) => applied)));
  const key = quoted(put.key);
  if (!source && (from > put.index || entries.some(({ kind }) => kind === "compacted"))) {
    throw new Astray(`${key} has changed.`, back);
  }
  const words = () => {
    if (!source) return `${key} had ${quoted(value)}, which its last write did not set`;
    if (source.index === put.index) return `${key} was still ${quoted(value)}`;
    return value === null ? `${key} was deleted by entry ${source.index}` : `${key} was ${quoted(value)}, from entry ${source.index}`;
  };
  return { value, isRight: Boolean(source), isRewritten: writes.length > 1, words: words() };
};

/** @param {Reading} reading @returns {Tabraft.Finding} */
export const nothingLost = ({ words, isRight }) => ({ theory: "No acknowledged write is lost.", seen: `${words}.`, holds: isRight });
