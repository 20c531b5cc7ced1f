// Tells the clusters that lessons have created from the visitor's. A lesson may ruin only the former.

import { hasTabs, isSimulated, parameter } from "./changes.js";

/** Links to lessons give their clusters names that begin like this. A visitor may choose such a name, too. */
export const OWN = "try-";

/** The id of the experiment whose link has created this page's cluster, if any. It is known once the cluster exists: see web/tab/src/page/lesson_cluster.rs. */
export const creator = () => {
  // A simulated cluster begins with its page.
  if (isSimulated()) return parameter("experiment");
  try {
    return hasTabs() ? localStorage.getItem(`tabraft:${parameter("cluster")}:creator`) : null;
  } catch {
    return null;
  }
};

/** Whether an experiment would destroy or replace something in a cluster that wasn't created for it. @param {Tabraft.Experiment} experiment */
export const harms = ({ id, destroys, replaces, scripted }) => Boolean(destroys || replaces || scripted) && creator() !== id;
