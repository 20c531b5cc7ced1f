// What a run keeps in the browser, for each cluster. Without storage, a reload forgets it.

import { learnCluster } from "./changes.js";

/** @typedef {"localStorage" | "sessionStorage"} Place */

/** @param {string} name */
const keyOf = async (name) => `tabraft.${name}/${await learnCluster()}`;

/** @param {Place} place @param {string} name @returns {Promise<any>} */
export const load = (place, name) =>
  keyOf(name)
    .then((key) => JSON.parse(globalThis[place].getItem(key) ?? "null"))
    .catch(() => null);

/** Without a value, it deletes. @param {Place} place @param {string} name @param {unknown} [value] */
export const save = (place, name, value) => {
  const text = value ? JSON.stringify(value) : "";
  return keyOf(name)
    .then((key) => (text ? globalThis[place].setItem(key, text) : globalThis[place].removeItem(key)))
    .catch(() => {});
};
