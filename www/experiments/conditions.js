// The settings that all nodes have while an experiment runs. They lie over the visitor's own, and are never stored.

import { activity } from "./changes.js";

/** @typedef {Partial<Tabraft.LiveSettings>} Values */

/** Experiments make their own faults of links. */
export const CLEAR_LINKS = { linkDelayMs: 0, linkLossPct: 0 };

export class Conditions {
  /** @type {number | undefined} */
  #id;
  /** The settings whose changes end with the experiment. @type {Set<string>} */
  #names = new Set();

  /** Until this is called, `claim` does nothing. @param {number} activityId */
  begin(activityId) {
    this.#id = activityId;
  }

  /** @param {Values} values */
  add(values) {
    for (const name of Object.keys(values)) this.#names.add(name);
    return activity().add(this.#id, values);
  }

  /** Makes more settings its own. @param {Values} [before] The visitor's values, as in `lab.settings`. */
  async claim(before = {}) {
    const fresh = Object.entries(before).filter(([name]) => !this.#names.has(name));
    if (!this.#id || !fresh.length) return;
    /** @type {Record<string, unknown>} */
    const now = await tabraft.settings();
    // A script may name a setting only after it has changed it.
    const changed = fresh.filter(([name, value]) => now[name] !== value);
    if (changed.length) await tabraft.configure(Object.fromEntries(changed));
    await this.add(Object.fromEntries(fresh.map(([name]) => [name, now[name]])));
  }

  /** Lets the visitor's settings return. The links stay clear while the cluster is restored. */
  async release() {
    await activity().replace(this.#id, CLEAR_LINKS);
  }
}
