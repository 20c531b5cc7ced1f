// The only way in which experiments change keys. ESLint refuses `tabraft.put`, `cas` and `delete` in the other files.
//
// An experiment writes by name. `lab.keys` has a key for each name, which was unused when the run chose it.

import { shortened } from "./keys.js";
import { Astray, PATIENCE_MS, clock, isSimulated, shown } from "./lab.js";
import { load, save } from "./stored.js";

/** The panel shows this many keys, in their order. */
const KEYS_SHOWN = 12;

/** The name of the key that the form offers. */
const OFFERED = "greeting";
/** The name of a key that the visitor and the page both write. See `shareKey`. */
export const SHARED = "shared";
const WRITTEN_MAX = 100;

/** The keys and shortened values that experiments have sent. Any of them may have taken effect. @type {[string, string][]} */
let written = [];
/** Another tab or a later run may have to delete these keys. A simulated cluster ends with its page. */
const saveWritten = () => isSimulated() || save("localStorage", "written", written);
const loadWritten = async () => {
  written = (!isSimulated() && (await load("localStorage", "written"))) || written;
};

/** @param {string} key @param {string} value Shortened. */
const noteWritten = async (key, value) => {
  await loadWritten();
  written = [...written.slice(1 - WRITTEN_MAX), [key, value]];
  await saveWritten();
};

/** @param {string} key @param {Tabraft.Value | null} value */
const isOwn = (key, value) => value !== null && written.some(([ownKey, ownValue]) => ownKey === key && ownValue === shortened(value));

/** "a", "a and b", "a, b and c". @param {string[]} words */
export const joined = (words) => [words.slice(0, -1).join(", "), words.at(-1)].filter(Boolean).join(" and ");

/** @param {string} key @param {string | null} value */
const pair = (key, value) => (value === null ? `no ${key}` : `${key}\u00a0=\u00a0${value}`);

/** @param {{ key: string, value: string | null }[]} found */
export const pairs = (found) => joined(found.map(({ key, value }) => pair(key, value)));

/** @param {number} node @param {string} key */
const valueAt = (node, key) => tabraft.get(key, { node, consistency: "stale" });

/** The first pair whose key begins with `prefix`. The read is linearizable, because even a leader may not have applied all writes. @param {Tabraft.Lab} lab @param {string} prefix */
const firstPair = async (lab, prefix) => (await tabraft.scan(prefix, { node: (await lab.leading()).id, limit: 1 })).at(0);

/** @param {Tabraft.Lab} lab @param {string} key */
const committedValue = async (lab, key) => {
  const found = await firstPair(lab, key);
  return found?.[0] === key ? found[1] : null;
};

/** Deletes those of these keys, or of all keys, that still have an experiment's value, and returns them. @param {Tabraft.Lab} lab @param {string[]} [keys] */
export const deleteOwn = async (lab, keys) => {
  await loadWritten();
  const deleted = [];
  for (const key of keys ?? new Set(written.map(([key]) => key))) {
    if (isOwn(key, await committedValue(lab, key))) {
      await tabraft.delete(key, { node: (await lab.leading()).id });
      deleted.push(key);
    }
    written = written.filter(([other]) => other !== key);
    await saveWritten();
  }
  return deleted;
};

/**
 * Gives these names the keys that `keyFor` returns for the first number with which all of them are unused.
 * @param {Tabraft.Lab} lab @param {string[]} names @param {(name: string, number: number) => string} keyFor
 */
const choose = async (lab, names, keyFor = (name, number) => `${name}${number > 1 ? number : ""}`) => {
  for (let number = 1; ; number++) {
    const keys = names.map((name) => keyFor(name, number));
    const values = await Promise.all(keys.map((key) => committedValue(lab, key)));
    if (values.some((value) => value !== null)) continue;
    lab.keys = { ...lab.keys, ...Object.fromEntries(names.map((name, at) => [name, keys[at]])) };
    return;
  }
};

/** Returns the key of a name. The first call needs a majority, so a step that writes without one calls this earlier. @param {Tabraft.Lab} lab @param {string} name @returns {Promise<string>} */
export const keyOf = async (lab, name) => {
  if (!Object.hasOwn(lab.keys ?? {}, name)) await choose(lab, [name]);
  return lab.keys[name];
};

/**
 * Finds keys for these names that the panel of a node shows. Returns a sentence about what it has deleted, if anything.
 * @param {Tabraft.Lab} lab @param {string[]} names
 */
export const chooseKeys = async (lab, names) => {
  const deleted = await deleteOwn(lab);
  const { keys: count } = await lab.leader();
  // "!" comes before letters and digits.
  const prefix = count + names.length > KEYS_SHOWN ? "!" : "";
  await choose(lab, names, (name, number) => `${prefix}${name}${number > 1 ? `_${number}` : ""}`);
  return deleted.length ? `The page deleted ${joined(deleted)} of the last run. ` : "";
};

/** Puts the run's shared key into the form, or else an unused key. @param {Tabraft.Lab} lab */
export const offerKey = async (lab) => {
  if (!lab.keys?.[SHARED]) await choose(lab, [OFFERED]);
  const field = document.querySelector("[data-testid=key]");
  if (!(field instanceof HTMLInputElement)) return;
  field.value = lab.keys[SHARED] ?? lab.keys[OFFERED];
  field.dispatchEvent(new Event("input"));
};

/** Whether the run has chosen this key. @param {Tabraft.Lab} lab @param {string} key */
export const isChosen = (lab, key) => Object.values(lab.keys ?? {}).includes(key);

/**
 * Counts a write that a step has asked the visitor for as the experiment's, so that it is deleted at the end. A key that the
 * visitor has named stays theirs.
 * @param {Tabraft.Lab} lab @param {import("./keys.js").Put} put
 */
export const adopt = async (lab, { key, value }) => {
  if (isChosen(lab, key)) await noteWritten(key, value);
};

/** Lets later steps replace the values that the visitor writes to a key of this run. @param {Tabraft.Lab} lab @param {string} key */
export const shareKey = (lab, key) => {
  if (!isChosen(lab, key)) throw new Error(`The experiment did not choose the key ${key}.`);
  lab.keys = { ...lab.keys, [SHARED]: key };
};

/** A node's values of these keys. Begins again if one isn't the experiment's. @param {number} id @param {string[]} keys */
export const readOwn = (id, keys) =>
  Promise.all(
    keys.map(async (key) => {
      const value = await valueAt(id, key);
      if (value !== null && !isOwn(key, value)) throw new Astray(`${key} has another value now.`, 0);
      return { key, value: value?.toString() ?? null };
    }),
  );

/** The running node that has applied the most entries. */
const newestNode = async () => {
  const running = (await tabraft.status()).nodes.filter(({ member, state }) => member && state === "running");
  if (!running.length) throw new Astray("No node runs.");
  return running.sort((a, b) => b.applied - a.applied)[0].id;
};

/** Writes the key of a name. Begins again if somebody else has written it. @param {Tabraft.Lab} lab @param {string} name @param {Tabraft.Value} value @param {Tabraft.Call} [options] */
export const putOwn = async (lab, name, value, options) => {
  const key = await keyOf(lab, name);
  await loadWritten();
  if (name !== SHARED) await readOwn(options?.node ?? (await newestNode()), [key]);
  await noteWritten(key, shortened(value));
  return shown(tabraft.put(key, value, options), [key, String(value), options?.node, false]);
};

/** Writes the key of a name, and returns how many milliseconds that took. @param {Tabraft.Lab} lab @param {string} name @param {Tabraft.Value} value */
export const timeWrite = async (lab, name, value = "1") => {
  await keyOf(lab, name);
  const began = await clock();
  // With the paper's rules, a write is sent only once.
  const leader = (await tabraft.settings()).rules === "paper" ? await lab.leading() : undefined;
  await putOwn(lab, name, value, { timeoutMs: PATIENCE_MS, node: leader?.id });
  return (await clock()) - began;
};

/** Makes writes such as "x=1 y=2" in turn, and returns their entries. @param {Tabraft.Lab} lab @param {string} writes */
export const write = async (lab, writes) => {
  const entries = [];
  for (const [name, value] of writes.split(" ").map((it) => it.split("="))) {
    const key = lab.keys[name];
    const { id } = await lab.leader();
    const { index } = await putOwn(lab, name, value, { node: id });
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
