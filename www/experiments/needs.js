// What steps need. A need looks at the cluster, and returns what is lacking, if anything: see `needs` in lab.js.

import { conditionsOf } from "./conditions.js";
import { damageOf, findDamaged } from "./damage.js";
import { checkMajorityHasData, hasEnded, isAsleep, isLost, isSimulated, leaderOf, membersOf, nodeOf } from "./lab.js";
import { creator } from "./own.js";

/** @typedef {Tabraft.Need} Need */
/** @typedef {(lab: Tabraft.Lab, node: Tabraft.NodeStatus, status: Tabraft.Status) => unknown} Exception */

/** @type {(status: Tabraft.Status) => Tabraft.NodeStatus[]} */
const members = membersOf;

/** @param {Tabraft.Status} status */
export const memberIds = (status) => members(status).map(({ id }) => id).join();

/** A repair that changes the members. In a visitor's cluster, it waits for a press. @param {() => unknown} repair */
const ofMembers = (repair) => ({ repair, isOnRequest: !creator() });

/** What is lacking until a node has been replaced. @param {number} id */
const replacement = (id) => ({
  words: `Click node ${id}, then press “Replace it with a new node”.`,
  at: `replace-${id} confirm-replace-${id}`,
  ...ofMembers(() => tabraft.replace(id)),
});

/** Steps count nodes and remember their ids. @type {Need} */
const sameMembers = (lab, status) =>
  lab.memberIds && lab.memberIds !== memberIds(status) && { words: "The members have changed.", back: 0 };

/** All links work, except for those of some nodes. @param {Exception} [cut] @returns {Need} */
const linksWork = (cut) => async (lab, status) => {
  const ids = members(status).filter((node) => !cut?.(lab, node, status)).map(({ id }) => id);
  const faulty = (await tabraft.links()).filter(({ from, to }) => ids.includes(from) && ids.includes(to));
  if (!faulty.length) return;
  const words = `This step needs the link ${faulty[0].from}–${faulty[0].to}.`;
  if (ids.length === members(status).length) return { words: `${words} Press Heal.`, at: "heal", repair: () => tabraft.heal() };
  return { words, repair: () => Promise.all(faulty.map(({ from, to }) => tabraft.link(from, to))) };
};

/** All members run, except for some. @param {Exception} [down] @returns {Need} */
const nodesRun = (down) => (lab, status) => {
  const asleep = members(status).find(isAsleep);
  if (asleep) {
    const tab = asleep.tab ? `Tab ${asleep.tab}` : `The tab of node ${asleep.id}`;
    return { words: `${tab} seems frozen. Show it, or close it. If your device freezes all hidden tabs, use “The leader crashes” in one tab.` };
  }
  const idle = members(status).filter((node) => node.state !== "running" && !down?.(lab, node, status));
  const lost = idle.find(isLost);
  if (lost) checkMajorityHasData(status);
  // Replacing it takes a majority, which later steps may not have.
  if (lost && lab.memberIds) return { words: `Node ${lost.id} lost its data.`, back: 0 };
  const node = idle.find((other) => !isLost(other)) ?? lost;
  if (!node) return;
  const { id, state } = node;
  if (node === lost) return replacement(id);
  const words = `This step needs node ${id}. Click it, then press`;
  return state === "paused"
    ? { words: `${words} Resume.`, at: `resume-${id}`, repair: () => tabraft.resume(id) }
    : { words: `${words} Restart.`, at: `start-${id}`, repair: () => tabraft.start(id) };
};

/** Steps crash nodes and shut them down, so each must be able to start again, except for `lab.damagedId`. @type {Need} */
const disksIntact = async (lab, status) => {
  const id = await findDamaged(members(status).filter((node) => node.id !== lab.damagedId));
  if (!id) return;
  // Replacing it takes a majority, which later steps may not have.
  if (lab.memberIds) return { words: damageOf(id), back: 0 };
  const lack = replacement(id);
  return { ...lack, words: `${damageOf(id)} ${lack.words}` };
};

/** @type {Need} */
const noLoad = async () =>
  (await tabraft.loadFigures())?.running && {
    words: "The load disturbs this step. In Measure, under Load, press Stop.",
    at: "load-stop",
    repair: () => tabraft.stopLoad(),
  };

/** @type {Need} */
export const aLeader = (_, status) => !leaderOf(status) && { words: "Waiting for a leader.", passes: true };

/**
 * A cluster in which everything works, except for what the step is about.
 * @param {object} [except]
 * @param {Exception} [except.down] The nodes that needn't run.
 * @param {Exception} [except.cut] The nodes whose links needn't work.
 * @param {boolean} [except.joins] Whether the members may change. The step then renews `lab.memberIds`.
 * @returns {Need[]}
 */
export const working = ({ down, cut, joins } = {}) => [
  ...(joins ? [] : [sameMembers]),
  linksWork(cut),
  nodesRun(down),
  disksIntact,
  noLoad,
];

export const HEALTHY = [...working(), aLeader];

/** Node `lab[name]`, if it is down and can start again. @param {string} name @returns {Exception} */
export const ended = (name) => (lab, node) => node.id === lab[name]?.id && node.state !== "paused" && !isLost(node);

/** As many voters as an experiment is for. @param {Tabraft.Experiment} experiment @returns {Need} */
export const fits = ({ nodes, orMore }) => (_, status) => {
  const all = members(status);
  const words = `The experiment needs ${nodes} nodes, not ${all.length}.`;
  if (all.length > nodes && !orMore) return { words: `${words} Remove one.`, ...ofMembers(() => tabraft.removeNode(all[all.length - 1].id)) };
  const id = all.find(({ role }) => role === "learner")?.id;
  if (id) return { words: `Node ${id} has no vote. Click it, then press “Promote it to a voter”.`, at: `promote-${id}`, ...ofMembers(() => tabraft.promote(id)) };
  return all.length < nodes && { words: `${words} Add one.`, at: "add-node", ...ofMembers(() => tabraft.addNode()) };
};

/** The page's labels of the settings. @type {Record<string, string>} */
const LABELS = {
  snapshotEntries: "Take a snapshot after",
  snapshotBytes: "Also take a snapshot after",
  catchupEntries: "Keep for slow followers",
  salvage: "Read a crashed leader's disk",
  succession: "Instant failover",
  diskHandover: "Handover on a slow disk",
  revive: "Restart crashed nodes",
  preVote: "Pre-vote",
  checkQuorum: "Check quorum",
  tickMs: "Election timeout",
  sitOutTicks: "Delay elections after a pause of",
  stepDownTicks: "Step down after a pause of",
  reopenTicks: "Restart after a freeze of",
  linkDelayMs: "One-way delay",
  linkLossPct: "Message loss",
};

/** The page's labels of the values of `revive` and `rules`. @type {Record<string, string>} */
const CHOICES = { auto: "“In clusters of 2”", all: "“Always”", manual: "“Never”", paper: "“The paper”", production: "“Browser tabs”" };

/** The form shows `tickMs` as the shortest election timeout, which has this many ticks. */
const TIMEOUT_TICKS = 10;

/**
 * Lists what the visitor must change, such as "“Pre-vote” to off and the preset to “The paper”". Empty if all settings are as wanted.
 * @param {Record<string, unknown>} wanted
 * @param {Record<string, unknown>} now
 */
export const wrongSettings = (wanted, now) => {
  const isPaper = (wanted.rules ?? now.rules) === "paper";
  /** The value as the form shows it. A switch doesn't show whether it follows the rules. @param {string} name @param {unknown} value */
  const shown = (name, value) => {
    if (name === "revive" || name === "rules") return CHOICES[String(value)];
    if (name === "tickMs") return `${TIMEOUT_TICKS * Number(value)} ms`;
    if (name.endsWith("Ticks")) return `${Number(value) * Number(wanted.tickMs ?? now.tickMs)} ms`;
    if (name === "snapshotBytes") return `${Number(value) / 2 ** 20} MiB`;
    if (value === "auto") return isPaper ? "off" : "on";
    return value === true ? "on" : value === false ? "off" : value;
  };
  /** @param {string} name */
  const label = (name) => (name === "rules" ? "the preset" : `“${LABELS[name] ?? name}”`);
  const wrong = Object.entries(wanted).filter(([name, value]) => shown(name, now[name]) !== shown(name, value));
  return wrong.map(([name, value]) => `${label(name)} to ${shown(name, value)}`).join(" and ");
};

/** @param {Partial<Tabraft.LiveSettings>} wanted @returns {Need} */
export const settingsAre = (wanted) => async () => {
  const wrong = wrongSettings(wanted, await tabraft.settings());
  if (wrong) return { words: `In Settings, set ${wrong}.`, at: "open-settings", repair: () => tabraft.configure(wanted) };
};

/** The settings are the experiment's own, apart from those that its steps change. @param {Tabraft.Experiment} experiment @returns {Need} */
export const keepsSettings = (experiment) => async (lab, status) => {
  /** @type {Partial<Tabraft.LiveSettings>} */
  const fixed = await conditionsOf(experiment);
  for (const name of experiment.varies ?? []) delete fixed[name];
  return settingsAre(fixed)(lab, status);
};

/** What was seen in a simulated cluster is void once that has gone back in time. @type {Need} */
export const sameRun = async (lab) => {
  if (!isSimulated()) return;
  const { run, ms, violation } = await tabraft.time();
  if (violation) throw new Error("A safety check has stopped the simulation.");
  if (lab.moment && (run !== lab.moment.run || ms < lab.moment.ms)) return { words: "The simulation went to another moment.", back: 0 };
  lab.moment = { run, ms };
};

/** Node `lab[name]` leads until the person has done something to it. @param {string} name @param {Exception} isDone @returns {Need} */
export const leadsUntil = (name, isDone) => async (lab, status) => {
  const node = lab[name] && nodeOf(status, lab[name].id);
  if (!node || (node.role === "leader" && node.term === lab[name].term) || (await isDone(lab, node, status))) return;
  return { words: `Node ${node.id} no longer leads in term ${lab[name].term}.`, back: true };
};

/** Node `lab[name]` doesn't start again. @param {string} name @param {number | true} back @returns {Need} */
export const notRestarted = (name, back) => (lab, status) =>
  lab[name] && nodeOf(status, lab[name].id).epoch > lab[name].epoch && { words: `Node ${lab[name].id} was restarted.`, back };

/** The last event about the faults of a running node's disk. @param {number} id */
export const diskEvent = async (id) =>
  (await tabraft.events({})).filter(({ node, code }) => node === id && ["disk", "disk-full", "recovered"].includes(code)).pop();

/** For steps in which the page must act between two events. @type {Need} */
const disksWork = async (_, status) => {
  for (const { id } of members(status)) {
    const event = await diskEvent(id);
    if (Object.values(event?.fault ?? {}).some(Boolean)) {
      return { words: `This step needs a working disk on node ${id}.`, at: `repair-disk-${id}`, repair: () => tabraft.disk(id, {}) };
    }
  }
};

/** @type {Need} */
export const slowTime = async () =>
  isSimulated() && (await tabraft.time()).speed > 1 && { words: "Time passes too fast for this step.", repair: () => tabraft.time({ speed: 0.2 }) };

/** @param {Need[]} needs @param {Tabraft.Lab} lab @param {Tabraft.Status} status */
export const firstLack = async (needs, lab, status) => {
  for (const need of needs) {
    const lack = await need(lab, status);
    if (lack) return lack;
  }
};

const surroundings = async () => ({ links: JSON.stringify(await tabraft.links()), settings: JSON.stringify(await tabraft.settings()) });

/** Changes the cluster, which must then stay that way: see `arranged`. @param {Tabraft.Lab} lab @param {() => unknown} change */
export const arrange = async (lab, change) => {
  await lab.status();
  await change();
  lab.arrangement = { ...(await surroundings()), nodes: members(await tabraft.status()) };
};

/**
 * The cluster is as `arrange` has left it, and healthy before that. Otherwise the run goes back to step `back`.
 * @param {number} back
 * @param {Exception} [down] The nodes that may have ended since.
 * @returns {Need[]}
 */
export const arranged = (back, down) => [
  sameMembers,
  noLoad,
  async (lab, status) => {
    if (!lab.arrangement) return firstLack([...HEALTHY, disksWork], lab, status);
    for (const [name, now] of Object.entries(await surroundings())) {
      if (now !== lab.arrangement[name]) return { words: `The ${name} have changed.`, back };
    }
    for (const was of lab.arrangement.nodes) {
      const node = nodeOf(status, was.id);
      if (node.epoch > was.epoch) return { words: `Node ${node.id} was restarted.`, back };
      if (was.state === "running" && hasEnded(status, was) && !down?.(lab, node, status)) return { words: `Node ${node.id} stopped running.`, back };
    }
  },
];
