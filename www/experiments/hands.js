// @ts-nocheck -- it has no types, but a script with types imports it.
// Steps that several experiments share. People take them with the page's own controls.
//
// `texts` are a step's own fields: `title`, `why` and so on, as lab.js describes them. They replace the usual ones.

import { caughtUp, followersOf, leaderOf, membersOf, nodeOf } from "./lab.js";

/** How many of the newest entries are searched for a put. */
const LOOKED_AT = 8;

/** "no node", "node 2", "nodes 1 and 3", "nodes 1, 2 and 3". */
export const list = (ids) => {
  const sorted = [...ids].sort((a, b) => a - b);
  if (!sorted.length) return "no node";
  return sorted.length === 1 ? `node ${sorted[0]}` : `nodes ${sorted.slice(0, -1).join(", ")} and ${sorted.at(-1)}`;
};

/** For the beginning of a sentence. */
export const capitalized = (words) => words[0].toUpperCase() + words.slice(1);

/** "1 of 3 nodes runs", "2 of 3 nodes run". */
export const runs = (running, all) => `${running} of ${all} nodes ${running === 1 ? "runs" : "run"}`;

/** The nodes that voted for this leader in its term. */
export const votersOf = ({ nodes }, { id, term }) =>
  nodes.filter((it) => it.term === term && it.vote === id).map((it) => it.id);

/** How a request ended, given what `lab.refusal` returned: "The write " + this. */
export const ending = (code) =>
  ({ acknowledged: "succeeded", TIMEOUT: "got no answer", NO_LEADER: "found no leader" })[code] ?? `failed with ${code}`;

/** The test ids of a button of each of these nodes. */
export const buttons = (name, nodes) => nodes.map(({ id }) => `${name}-${id}`).join(" ");

/** The index and key of the newest put among the leader's entries after `from`; nothing if there is none. */
export const putAfter = async (status, from) => {
  const leader = nodeOf(status, status.leader);
  if (!leader) return;
  for (let index = leader.applied; index > Math.max(from, leader.applied - LOOKED_AT); index--) {
    const told = await tabraft.entry(index).catch(() => []);
    const { kind, key } = told.find(({ node }) => node === leader.id) ?? {};
    if (key !== undefined && kind !== "delete") return { index, key };
  }
};

/**
 * A step that puts a key, and stores its index, key and value in `lab[name]`. `again` names an earlier put whose
 * key must get another value. `broken` is as in any step.
 */
export const put = (name, texts, { again, broken } = {}) => ({
  title: again ? "Change the value" : "Write a key",
  ask: again ? "Change the value, then press Put." : "Press Put.",
  at: again ? "value put" : "put",
  why: "A majority has stored the entry. So it is committed: it can't be lost any more.",
  ...texts,
  broken,
  before: async (lab) => {
    lab.from = (await lab.leading()).applied;
  },
  act: (lab) => {
    const time = new Date().toTimeString().slice(0, 8);
    return tabraft.put(again ? lab[again].key : `experiment/${name}`, `${name} at ${time}`);
  },
  seen: async (lab, status) => {
    const found = await putAfter(status, lab.from);
    if (!found || (again && found.key !== lab[again].key)) return;
    const value = await tabraft.get(found.key, { node: status.leader, consistency: "stale" });
    if (again && value === lab[again].value) return;
    lab[name] = { ...found, value };
    return `Entry ${found.index} of the log sets “${found.key}” to “${value}”.`;
  },
  wait: (lab) => (again ? `The key is ${lab[again].key}, and its value is still “${lab[again].value}”.` : "No key written in this step yet."),
});

/** The page's labels of the settings that are changed here. */
const LABELS = {
  snapshotEntries: "Snapshot entries",
  catchupEntries: "Catch-up entries",
  salvage: "Salvage",
  succession: "Succession",
  revive: "Revive",
};

/** The test ids of these settings, and of what leads to them. */
const fieldsOf = (wanted) => {
  const fields = Object.keys(wanted).map((name) => `settings-${name.replace(/[A-Z]/g, (it) => `-${it.toLowerCase()}`)}`);
  return ["open-tool-settings", ...fields, "settings-apply"].join(" ");
};

/** A step that changes settings, until `settingsBack` restores them. `before` may refuse the current ones, `lab.now`. */
export const settings = (wanted, texts, before) => ({
  at: fieldsOf(wanted),
  ...texts,
  before: async (lab) => {
    lab.now = await tabraft.settings();
    await before?.(lab);
    const were = Object.keys(wanted).map((name) => [name, lab.now[name]]);
    lab.settings = { ...Object.fromEntries(were), ...lab.settings };
    await lab.keep();
  },
  act: () => tabraft.configure(wanted),
  seen: async (lab) => {
    lab.now = await tabraft.settings();
    return Object.entries(wanted).every(([name, value]) => lab.now[name] === value) && "The settings apply to all nodes.";
  },
  wait: (lab) => {
    const wrong = Object.entries(wanted).filter(([name, value]) => lab.now[name] !== value);
    const switched = (value) => (value === true ? "on" : value === false ? "off" : value);
    return `${wrong.map(([name, value]) => `${LABELS[name]} is ${switched(lab.now[name])}, not ${switched(value)}`).join("; ")}.`;
  },
});

export const settingsBack = async (lab) => {
  if (lab.settings) await tabraft.configure(lab.settings);
};

/** In the experiments on the log, nodes take a snapshot after this many entries. */
export const ENTRIES = 200;

export const shortLog = settings(
  { snapshotEntries: ENTRIES, catchupEntries: 50 },
  {
    title: "Shorten the log",
    ask: `In Tools, under Settings, set Snapshot entries to ${ENTRIES} and Catch-up entries to 50. Press Apply in all tabs.`,
    why: "Usually, a node saves a snapshot of its data every 10,000 entries. That takes too long here.",
  },
);

/** Writes `count` keys, 64 at a time. */
const fill = async (prefix, count) => {
  for (let n = 0; n < count; n += 64) {
    const some = Array.from({ length: Math.min(64, count - n) }, (_, k) => `${prefix}/${n + k}`);
    await Promise.all(some.map((key) => tabraft.put(key, "x".repeat(64))));
  }
};

const MANY = 5 * ENTRIES;

/** A step that writes until `follows` returns a sentence about the effect. `missing` says what hasn't happened yet. */
export const writeMany = (prefix, missing, texts, follows, broken) => ({
  title: `Write ${MANY.toLocaleString("en")} entries`,
  ask: "In Tools, under Load, press Start.",
  at: ({ enough }) => (enough ? "load-stop" : "load-start"),
  ...texts,
  broken,
  before: async (lab) => {
    lab.mark = (await lab.leader()).lastIndex;
  },
  act: () => fill(prefix, MANY),
  seen: async (lab, status) => {
    const leader = leaderOf(status);
    if (!leader) return;
    lab.written = leader.lastIndex - lab.mark;
    const came = lab.written >= MANY && follows(lab, status, leader);
    lab.enough = Boolean(came);
    // While writes continue, the nodes would never be equal.
    return !(await tabraft.loadFigures())?.running && came;
  },
  wait: ({ enough, written = 0 }) => {
    if (enough) return "That is enough. Under Load, press Stop.";
    const soFar = `${written.toLocaleString("en")} of ${MANY.toLocaleString("en")} entries`;
    return written < MANY ? `${soFar}.` : `${soFar}, but ${missing}.`;
  },
});

/** A step that stops a follower, `lab[name]`. */
export const stopFollower = (name, texts) => ({
  title: "Stop a follower",
  ask: "Click a follower, then press Stop.",
  at: (_, status) => buttons("stop", followersOf(status)),
  ...texts,
  act: async (lab) => {
    await lab.leader();
    await tabraft.stop(followersOf(await lab.status())[0].id);
  },
  seen: (lab, { nodes }) => {
    lab[name] = nodes.find(({ member, state }) => member && state === "stopped");
    return lab[name] && `Node ${lab[name].id} is stopped. Its log ends at entry ${lab[name].lastIndex}.`;
  },
  wait: () => "All nodes run.",
});

/** A step that starts node `lab[name]`. `told` returns a sentence once the node has the leader's state. */
export const start = (name, texts, told) => ({
  title: "Start the node",
  ask: "Click the crashed node, then press Start.",
  at: (lab, status) => {
    const { id, state } = nodeOf(status, lab[name].id);
    return state === "running" ? `map-node-${id}` : `start-${id}`;
  },
  ...texts,
  act: async (lab) => {
    const { id } = lab[name];
    if (nodeOf(await lab.status(), id).state !== "running") await tabraft.start(id);
  },
  seen: (lab, status) => {
    const { id } = lab[name];
    lab.equal = caughtUp(status, id);
    return lab.equal && told(lab, nodeOf(status, id), status);
  },
  wait: (lab, status) => {
    const { id, state } = nodeOf(status, lab[name].id);
    return state === "running" ? `Node ${id} runs and is catching up.` : `Node ${id} does not run yet.`;
  },
});

/** Whether this host of a node has ended: the node doesn't run, or has another host. */
export const hasEnded = (status, { id, epoch }) => {
  const node = nodeOf(status, id);
  return node.state !== "running" || node.epoch !== epoch;
};

/** Says that too few nodes run for a majority; nothing if enough do. */
export const noMajority = (_, status) => {
  const members = membersOf(status);
  const running = members.filter(({ state }) => state === "running").length;
  return running < status.quorum && `Only ${runs(running, members.length)}, which isn't a majority. Start over.`;
};

/** A step that crashes the leader, `lab[name]`. From then on, `seen` and `broken` are as in any step. */
export const crashLeader = (name, texts, seen, broken) => ({
  title: "Crash the leader",
  at: (lab, status) => (hasEnded(status, lab[name]) ? `map-node-${lab[name].id}` : `crash-${lab[name].id}`),
  ...texts,
  broken,
  before: async (lab) => {
    lab[name] = await lab.leader();
    lab.result = undefined;
  },
  act: (lab) => tabraft.crash(lab[name].id),
  seen: (lab, status) => {
    if (!hasEnded(status, lab[name])) return;
    // This may take a second. Until then, `wait` says that the node has crashed.
    lab.result ??= Promise.resolve(seen(lab, status));
    return Promise.race([lab.result, lab.sleep(0)]);
  },
  wait: (lab, status) => {
    const { id } = lab[name];
    return hasEnded(status, lab[name]) ? `Node ${id} has crashed.` : `Node ${id} leads, and runs normally.`;
  },
});

/** A step that heals all links. `seen` returns a sentence once the nodes agree again. */
export const heal = (texts, seen) => ({
  title: "Heal the network",
  ask: "Press Heal on the map.",
  at: "heal",
  ...texts,
  act: () => tabraft.heal(),
  seen,
  wait: () => "Nodes are still apart, or don't agree yet.",
});
