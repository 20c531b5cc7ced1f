// A handful of short writes, such as x = 1. They never replace a value that a person has stored.

import { Astray, client, isSimulated } from "./lab.js";
import { load, save } from "./stored.js";

/** The panel shows this many keys, in their order. */
const KEYS_SHOWN = 12;

/** What experiments last wrote to each key. @type {Map<string, string>} */
const written = new Map();
/** So the next run deletes these keys, also after a reload. A simulated cluster ends with its page. */
const saveWritten = () => isSimulated() || save("localStorage", "written", [...written]);

/** "a", "a and b", "a, b and c". @param {string[]} words */
export const joined = (words) => [words.slice(0, -1).join(", "), words.at(-1)].filter(Boolean).join(" and ");

/** @param {string} key @param {string | null} value */
const pair = (key, value) => (value === null ? `no ${key}` : `${key}\u00a0=\u00a0${value}`);

/** @param {{ key: string, value: string | null }[]} found */
export const pairs = (found) => joined(found.map(({ key, value }) => pair(key, value)));

/** @param {number} node @param {string} key */
const valueAt = (node, key) => tabraft.get(key, { node, consistency: "stale" });

/** Deletes those of these keys that still have an experiment's value, and returns them. @param {Tabraft.Lab} lab @param {string[]} keys */
export const deleteOwn = async (lab, keys) => {
  const { id } = await lab.leader();
  const deleted = [];
  for (const key of keys) {
    if ((await valueAt(id, key)) === written.get(key)) {
      await tabraft.delete(key, { node: id });
      deleted.push(key);
    }
    written.delete(key);
  }
  await saveWritten();
  return deleted;
};

/**
 * Finds an unused key for each name, as `lab.keys`. Returns a sentence about what it has deleted, if anything.
 * @param {Tabraft.Lab} lab @param {string[]} names
 */
export const chooseKeys = async (lab, names) => {
  for (const [key, value] of (!isSimulated() && (await load("localStorage", "written"))) || []) written.set(key, value);
  const deleted = await deleteOwn(lab, [...written.keys()]);
  const { id, keys: count } = await lab.leader();
  // "!" comes before letters and digits.
  const prefix = count + names.length > KEYS_SHOWN ? "!" : "";
  for (let n = 1; ; n++) {
    const keys = names.map((name) => `${prefix}${name}${n > 1 ? `_${n}` : ""}`);
    const values = await Promise.all(keys.map((key) => valueAt(id, key)));
    if (values.some((value) => value !== null)) continue;
    lab.keys = Object.fromEntries(names.map((name, at) => [name, keys[at]]));
    return deleted.length ? `The page deleted ${joined(deleted)} of the last run. ` : "";
  }
};

/** A node's values of these keys. Begins again if one isn't the experiment's. @param {number} id @param {string[]} keys */
export const readOwn = (id, keys) =>
  Promise.all(
    keys.map(async (key) => {
      const value = await valueAt(id, key);
      if (value !== null && value !== written.get(key)) throw new Astray(`${key} has another value now.`, 0);
      return { key, value };
    }),
  );

/** Puts a key that the caller has checked with `readOwn`. @param {string} key @param {string} value @param {Tabraft.Call} options */
export const putOwn = (key, value, options) => {
  written.set(key, value);
  saveWritten();
  return client.put(key, value, options);
};

/** Makes writes such as "x=1 y=2" in turn, and returns their entries. @param {Tabraft.Lab} lab @param {string} writes */
export const write = async (lab, writes) => {
  const entries = [];
  for (const [name, value] of writes.split(" ").map((it) => it.split("="))) {
    const key = lab.keys[name];
    const { id } = await lab.leader();
    await readOwn(id, [key]);
    const { index } = await putOwn(key, value, { node: id });
    entries.push({ key, value, index });
  }
  return entries;
};

/**
 * The values that a node has for the keys of these writes, and whether they are the written ones. Begins again if the
 * leader has others, too.
 * @param {Tabraft.Lab} lab @param {number} id @param {{ key: string, value: string }[]} writes
 */
export const readBack = async (lab, id, writes) => {
  const keys = writes.map(({ key }) => key);
  const gone = (await readOwn((await lab.leader()).id, keys)).find(({ value }) => value === null);
  if (gone) throw new Astray(`The leader has no ${gone.key} any more.`, 0);
  const found = await Promise.all(keys.map(async (key) => ({ key, value: (await valueAt(id, key))?.toString() ?? null })));
  return { words: pairs(found), isRight: found.every(({ value }, n) => value === writes[n].value) };
};
