// Opens the panel that shows a node's memory and disk.

/**
 * @param {number} [id] Without one, the panel closes.
 * @param {number} [step] A step of the node's recovery, from 1 to 4.
 */
export const showInside = (id = 0, step = 0) => {
  dispatchEvent(new CustomEvent("tabraftinside", { detail: { id, step } }));
};

/** Hides what a lesson hasn't explained: any of "epoch", "fallback" and "recovery", with spaces between. */
export const hideInside = (parts = "") => {
  document.documentElement.dataset.insideHides = parts;
};
