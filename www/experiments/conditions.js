// The settings that all nodes have while an experiment runs. They replace all of the visitor's own, and are never stored.

import { activity } from "./changes.js";

/**
 * Returns a value for every setting. Unless the experiment says otherwise, no node restarts by itself, because that would
 * make a step's text false while a person reads it.
 * @param {Tabraft.Experiment} experiment
 * @returns {Promise<Tabraft.LiveSettings>}
 */
export const conditionsOf = async ({ settings }) => ({ ...(await activity().defaults()), revive: "manual", ...settings });
