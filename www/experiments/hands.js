// @ts-nocheck -- it has no types, but a script with types imports it.
// Steps that several experiments share. People take them with the page's own controls.
//
// `texts` are a step's own fields: `title`, `why` and so on, as lab.js describes them. They replace the usual ones.

import { putsOf, quoted } from "./keys.js";
import { Astray, EVERY_MS, caughtUp, hasEnded, nodeOf, orBack, sleep } from "./lab.js";
import { HEALTHY, ended, leadsUntil, working, wrongSettings } from "./needs.js";
import { hasExpired, runningMs } from "./running_time.js";
import { SHARED, adopt, isChosen, keyOf, putOwn, shareKey } from "./writes.js";

/** The name of the key that the page writes after a crash. */
export const AFTER_CRASH = "experiment/after";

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
export const votersOf = ({ nodes, quorum }, { id, term }) => {
  const voters = nodes.filter((node) => node.term === term && node.vote === id).map((node) => node.id);
  const isUnknown = voters.length < quorum && nodes.some((node) => node.member && node.state !== "running");
  if (isUnknown) throw new Astray("The votes of nodes that are down can't be counted.", 0);
  return voters;
};

/** How a request ended, given what `lab.refusal` returned: "The write " + this. */
export const ending = (code) =>
  ({ acknowledged: "succeeded", TIMEOUT: "got no answer", NO_LEADER: "found no leader", REDIRECTED: "was turned away" })[code] ?? `failed with ${code}`;

/** The test ids of a button of each of these nodes. */
export const buttons = (name, nodes) => nodes.map(({ id }) => `${name}-${id}`).join(" ");

/** The newest put that the leader has applied after entry `from`, of a key that `counts`; nothing if there is none. */
export const putAfter = async (status, from, counts = () => true) => {
  const leader = nodeOf(status, status.leader);
  return leader && (await putsOf(leader.id, from, leader.applied)).find((found) => !found.ignored && counts(found.key));
};

/** The leader's newest entry. Later ones are new writes. */
export const logEnd = async (lab) => (await lab.leading()).lastIndex;

/**
 * A step that puts a key, and stores the entry in `lab[name]`. With `isShared`, later steps change that key, so only a key
 * that the run has chosen counts. `again` names such an earlier put, whose key must get another value.
 */
export const put = (name, texts, { again, isShared } = {}) => ({
  needs: HEALTHY,
  title: again ? "Change the value" : "Write a key",
  ask: again ? "Change the value, then press Write." : "Press Write.",
  at: again ? "value put" : "put",
  entry: (lab) => lab[name].index,
  why: "The leader stored it on a majority, so it is committed.",
  ...texts,
  before: async (lab) => {
    lab.from = await logEnd(lab);
  },
  act: (lab) => {
    const time = new Date().toTimeString().slice(0, 8);
    return putOwn(lab, again ? SHARED : `experiment/${name}`, `${name} at ${time}`);
  },
  seen: async (lab, status) => {
    const found = await putAfter(status, lab.from, (key) => (again ? key === lab[again].key : !isShared || isChosen(lab, key)));
    if (!found || (again && found.value === lab[again].value)) return;
    lab[name] = found;
    await adopt(lab, found);
    if (isShared) shareKey(lab, found.key);
    return `Entry ${found.index} sets ${quoted(found.key)} to “${found.value}”.`;
  },
  wait: (lab) => {
    if (again) return `${quoted(lab[again].key)} needs another value than “${lab[again].value}”.`;
    return isShared && lab.keys?.greeting && `Use the new key ${quoted(lab.keys.greeting)}, because later steps change it.`;
  },
});

/** The test ids of these settings, and of what leads to them. */
const fieldsOf = (wanted) => {
  const fields = Object.keys(wanted).map((name) => `settings-${name.replace(/[A-Z]/g, (it) => `-${it.toLowerCase()}`)}`);
  return ["open-settings", ...fields].join(" ");
};

/** A step that changes settings until the experiment ends. The experiment names them in `varies`. */
export const settings = (wanted, texts) => ({
  needs: [],
  at: fieldsOf(wanted),
  ...texts,
  act: () => tabraft.configure(wanted),
  seen: async () => !wrongSettings(wanted, await tabraft.settings()) && "All nodes got the settings.",
});

/** A step that starts node `lab[name]`. `told` returns a sentence once the node has the leader's state. */
export const start = (name, texts, told) => ({
  title: "Restart the node",
  needs: working({ down: ended(name) }),
  ask: "Click the crashed node, then press Restart.",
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
    return state === "running" && `Node ${id} is catching up.`;
  },
});

/** The number of the newest event. */
export const lastEvent = async () => (await tabraft.events({})).at(-1)?.seq ?? 0;

/** Whether a node has had an event with one of these codes after event `lab.since`. */
export const hasHad = async (lab, id, codes) =>
  (await tabraft.events({ since: lab.since })).some(({ node, code }) => node === id && codes.includes(code));

/** How long the report of a crash may take. */
const REPORT_MS = 2_000;

/** Goes back to step `back` unless the end of this node was a crash. */
export const checkCrashed = async (lab, id, back) => {
  const beganMs = runningMs();
  while (!(await hasHad(lab, id, ["crashed", "tab-closed"]))) {
    if (hasExpired(beganMs, REPORT_MS)) throw new Astray(`Node ${id} ended, but not by Crash.`, back);
    await sleep(EVERY_MS);
  }
};

/** A step that crashes the leader, `lab[name]`. Then it calls `seen` once. `texts.needs` are added to the usual ones. */
export const crashLeader = (name, texts, seen) => ({
  title: "Crash the leader",
  at: (lab, status) => (hasEnded(status, lab[name]) ? `map-node-${lab[name].id}` : `crash-${lab[name].id}`),
  ...texts,
  needs: [...working({ down: ended(name) }), leadsUntil(name, (lab, _, status) => hasEnded(status, lab[name])), ...texts.needs],
  before: async (lab) => {
    lab.since = await lastEvent();
    lab[name] = await lab.leader();
    lab.result = undefined;
    await keyOf(lab, AFTER_CRASH);
  },
  act: async (lab) => hasEnded(await lab.status(), lab[name]) || tabraft.crash(lab[name].id),
  seen: async (lab, status) => {
    if (!hasEnded(status, lab[name])) return;
    if (!lab.result) await checkCrashed(lab, lab[name].id, true);
    // This may take a second. Until then, `wait` says that the node has crashed.
    lab.result ??= orBack(seen(lab, status), true);
    return Promise.race([lab.result, sleep(0)]);
  },
  wait: (lab, status) => {
    const { id } = lab[name];
    return hasEnded(status, lab[name]) ? `Node ${id} has crashed.` : `Node ${id} leads.`;
  },
});

/** Adds a voter, or gives the vote to a node that has begun to join. */
export const addVoter = async (lab) => {
  const [learner] = (await lab.leader()).learners;
  await (learner ? tabraft.promote(learner) : tabraft.addNode());
};

/** A step that heals all links. `seen` returns a sentence once the nodes agree again. */
export const heal = (texts, seen) => ({
  title: "Heal the network",
  needs: working({ cut: () => true }),
  ask: "Press Heal on the map.",
  at: "heal",
  ...texts,
  act: () => tabraft.heal(),
  seen,
});
