// Tabs: each node gets its own, and the leader's is closed.

import { capitalized, list, noMajority, put, runs } from "./hands.js";
import { followersOf, leaderOf, membersOf, nodeOf, restore } from "./lab.js";

/** A read that takes longer is tried again. */
const READ_MS = 2_000;

/** @param {Tabraft.NodeStatus[]} nodes */
const idsOf = (nodes) => nodes.map(({ id }) => id);

/** @type {(status: Tabraft.Status) => Tabraft.NodeStatus[]} */
const members = membersOf;

/** The members that no tab hosts. @param {Tabraft.Status} status */
const homeless = (status) => members(status).filter(({ state }) => state === "stopped" || state === "failed");

/** The members of the first tab that hosts several. @param {Tabraft.Status} status */
const sharing = (status) => {
  const hosted = members(status).filter((it) => !homeless(status).includes(it));
  const tabs = hosted.map(({ tab }) => hosted.filter((it) => it.tab === tab));
  return tabs.find((nodes) => nodes.length > 1) ?? [];
};

/** The node that gets the next tab; nothing if each has its own. @param {Tabraft.Status} status */
const nextToMove = (status) => {
  // The node that this tab was opened for stays here, or is still on its way here.
  const own = Number(new URLSearchParams(location.search).get("host"));
  const followers = sharing(status).filter(({ id }) => id !== status.leader);
  const ids = idsOf([...homeless(status), ...followers]);
  return ids.find((id) => id !== own) ?? ids[0];
};

/** @type {Tabraft.Step} */
const spread = {
  title: "Give each node a tab",
  ask: "Open tabs until each node has its own.",
  button: "Open a tab",
  goesOn: true,
  at: ({ moving }) => (moving ? `map-node-${moving}` : ""),
  why: "Each tab is now like a server: it can fail alone.",
  before: async (lab) => {
    lab.moving = nextToMove(await lab.status());
  },
  act: async (lab, { byItself }) => {
    if (byItself) {
      for (let id; (id = nextToMove(await lab.status())); ) await tabraft.openTab(id);
    } else if (lab.moving) {
      // The person can allow pop-ups and press again.
      lab.refused = await tabraft.openTab(lab.moving).then(
        () => undefined,
        ({ code, message }) => ({ id: lab.moving, words: code === "POPUP_BLOCKED" ? "No tab opened. Allow pop-ups, then try again." : message }),
      );
    }
  },
  seen: (lab, status) => {
    lab.moving = nextToMove(status);
    lab.size = members(status).length;
    return !lab.moving && leaderOf(status) && `${lab.size} nodes run in ${lab.size} tabs.`;
  },
  wait: ({ moving, refused }, status) => {
    if (refused && refused.id === moving) return refused.words;
    if (sharing(status).length) return `${capitalized(list(idsOf(sharing(status))))} share a tab.`;
    return moving ? `Node ${moving} has no tab yet.` : "There is no leader yet.";
  },
};

/** The node that has led during this step and is gone now, with its term. @param {Tabraft.Lab} lab @param {Tabraft.Status} status */
const closed = ({ led }, status) => {
  const gone = homeless(status).find(({ id }) => id in led);
  return gone && { id: gone.id, term: led[gone.id] };
};

/** @type {Tabraft.Step} */
const close = {
  title: "Close the leader's tab",
  ask: "Press × on the leader's tab, or close it in your browser.",
  at: (lab, status) => (closed(lab, status) ? "" : `close-tab-${status.leader}`),
  why: "A majority had stored your write. The nodes that are left elected a leader that has it.",
  terms: ["majority"],
  before: async (lab) => {
    const { id, term } = await lab.leader();
    lab.led = { [id]: term };
  },
  act: async (lab, { canMove }) => {
    let leader = await lab.leader();
    // Otherwise the experiment would end with this tab.
    if (leader.here && !canMove) {
      await tabraft.transferLeader(followersOf(await lab.status())[0].id);
      leader = await lab.until("the leader stays in this tab", (status) => !leaderOf(status)?.here && leaderOf(status));
    }
    lab.led[leader.id] = leader.term;
    await lab.keep();
    await tabraft.closeTab(leader.id);
  },
  broken: (lab, status) => closed(lab, status) && noMajority(lab, status),
  seen: async (lab, status) => {
    const [leader, old] = [leaderOf(status), closed(lab, status)];
    if (!leader) return;
    if (!old) {
      // The leader may change before its tab is closed.
      lab.led[leader.id] = leader.term;
      return;
    }
    const { key, value } = lab.first;
    const kept = await tabraft.get(key, { timeoutMs: READ_MS }).catch(() => undefined);
    if (kept === undefined) return;
    Object.assign(lab, { old, kept, next: { id: leader.id, term: leader.term } });
    const now = kept === null ? "gone" : `${kept === value ? "still" : "now"} “${kept}”`;
    return `Node ${leader.id} took over, and “${key}” is ${now}.`;
  },
  wait: (lab, status) => {
    const [leader, old, [other]] = [nodeOf(status, status.leader), closed(lab, status), homeless(status)];
    if (old) return `Node ${old.id} is gone. The others elect a leader.`;
    if (other) return `Node ${other.id} wasn't the leader. Click it, then press Open tab.`;
    return leader ? `Node ${leader.id} leads, and runs in ${leader.here ? "this" : "another"} tab.` : "There is no leader yet.";
  },
};

/** @type {Tabraft.Step} */
const again = put("second", {
  title: "Writes go on",
  ask: "Press Put again.",
  why: (/** @type {Tabraft.Lab} */ { running, size }) => `${runs(running, size)}. That is a majority, so the write is committed.`,
  terms: ["majority", "commit"],
});

/** @type {Tabraft.Experiment} */
export const closeTab = {
  id: "close-tab",
  title: "Close the leader's tab",
  about: "Give each node a browser tab, then close the leader's. Does your data survive?",
  nodes: 3,
  orMore: true,
  real: true,
  portable: true,
  // So that no other tab restarts the closed one's node.
  settings: { revive: "manual" },
  steps: [
    put("first", { why: "The leader copied your write to the other nodes." }),
    spread,
    close,
    {
      ...again,
      broken: noMajority,
      seen: (lab, status) => {
        lab.running = members(status).length - homeless(status).length;
        return again.seen?.(lab, status);
      },
    },
  ],
  outcome: ({ old, next, first, second, kept, running, size }) => [
    {
      theory: "The others elect a new leader.",
      seen: `Node ${old.id} led in term ${old.term}, then node ${next.id} in term ${next.term}.`,
      holds: next.id !== old.id && next.term > old.term,
    },
    {
      theory: "No acknowledged write is lost.",
      seen: kept === null ? `“${first.key}” was gone.` : `“${first.key}” was ${kept === first.value ? "still" : "changed to"} “${kept}”.`,
      holds: kept === first.value,
    },
    {
      theory: "A majority is enough to write.",
      seen: `${running} of ${size} nodes committed entry ${second.index}.`,
      holds: second.index > first.index && 2 * running > size,
    },
  ],
  after: restore,
};
