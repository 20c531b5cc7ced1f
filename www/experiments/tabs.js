// Tabs: each node gets its own, and the leader's is closed.

import { capitalized, list, put } from "./hands.js";
import { nothingLost, readKey } from "./keys.js";
import { followersOf, isLost, leaderOf, membersOf, nodeOf, restore } from "./lab.js";
import { ended, working } from "./needs.js";

/** A read that takes longer is tried again. */
const READ_MS = 2_000;
/** A second press within this time opens no second tab. */
const DOUBLE_CLICK_MS = 700;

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

/** The node that gets the next tab; nothing if each has its own. @param {Tabraft.Lab} lab @param {Tabraft.Status} status */
const nextToMove = (lab, status) => {
  // The node that a tab was opened for stays there, or is still on its way there.
  const own = Number(new URLSearchParams(location.search).get("host"));
  if (nodeOf(status, own)?.here) lab.homes = { ...lab.homes, [own]: nodeOf(status, own).tab };
  /** @param {Tabraft.NodeStatus} node */
  const rank = ({ id, tab }) => (id === own || lab.homes?.[id] === tab ? 2 : Number(id === status.leader));
  // If it leaves only one node behind, no other has to move.
  if (sharing(status).length === 2 && sharing(status).some(({ id, here }) => id === own && !here && !lab.homes?.[own])) return own;
  return [...homeless(status), ...sharing(status)].sort((a, b) => rank(a) - rank(b))[0]?.id;
};

/** Chooses the node for the next tab. See `tabsFor` in changes.js. @param {Tabraft.Lab} lab @param {Tabraft.Status} status */
const planMove = (lab, status) => {
  lab.moving = nextToMove(lab, status);
  if (lab.moving) lab.tabsFor = [...new Set([...(lab.tabsFor ?? []), lab.moving])];
};

/** The address of a tab for this node. @param {number} id */
const addressOf = (id) => {
  const url = new URL(location.href);
  url.searchParams.set("host", `${id}`);
  url.searchParams.delete("experiment");
  if (url.searchParams.get("view") === "node") url.searchParams.delete("view");
  return url.href;
};

/** The tab that this one has last asked for. @type {{ id: number, words: string, atMs: number } | undefined} */
let opening;

/** Nodes without a tab are what these steps are about. */
const TABS_MAY_END = working({ down: (_, node) => node.state !== "paused" && !isLost(node) });

/** @type {Tabraft.Step} */
const spread = {
  title: "Give each node a tab",
  needs: TABS_MAY_END,
  ask: "Move nodes to new tabs until each node has its own.",
  button: "Open a tab",
  goesOn: true,
  at: ({ moving }) => (moving ? `map-node-${moving}` : ""),
  why: "Nodes that share a tab crash together. In its own tab, each can fail alone, like a server.",
  before: async (lab) => {
    lab.led = opening = undefined;
    planMove(lab, await lab.status());
  },
  act: async (lab, { byItself }) => {
    if (byItself) {
      for (let id; (id = nextToMove(lab, await lab.status())); ) await tabraft.openTab(id);
    } else if (lab.moving && (opening?.id !== lab.moving || Date.now() - (opening?.atMs ?? 0) > DOUBLE_CLICK_MS)) {
      // Browsers don't tell whether they have blocked it, so the link is offered at once.
      const id = lab.moving;
      const mine = (opening = { id, atMs: Date.now(), words: `If no tab opens, allow pop-ups or open ${addressOf(id)}` });
      tabraft.openTab(id).then(
        () => opening === mine && (opening = undefined),
        async ({ code, message }) => {
          mine.words = message;
          if (code === "TIMEOUT") lab.homes = { ...lab.homes, [id]: nodeOf(await tabraft.status(), id)?.tab };
        },
      );
    }
  },
  seen: (lab, status) => {
    planMove(lab, status);
    lab.size = members(status).length;
    return !lab.moving && leaderOf(status) && `${lab.size} nodes got ${lab.size} tabs.`;
  },
  wait: ({ moving }, status) => {
    if (opening && opening.id === moving) return opening.words;
    if (sharing(status).length) return `${capitalized(list(idsOf(sharing(status))))} share a tab.`;
    return moving ? `Node ${moving} runs in no tab.` : "Waiting for a leader.";
  },
};

/** The last leader of this step with its term, if it is gone. @param {Tabraft.Lab} lab @param {Tabraft.Status} status */
const closed = ({ led }, status) => homeless(status).some(({ id }) => id === led?.id) && led;

/** @param {Tabraft.Status} status */
const hasMajority = (status) => members(status).filter(({ state }) => state === "running").length >= status.quorum;

/** Closing the leader's tab must end the leader, and leave a majority. @type {Tabraft.Need} */
const ownTabs = (lab, status) => {
  if (closed(lab, status) && hasMajority(status)) return;
  const other = homeless(status).find(({ id }) => id !== lab.led?.id);
  if (other) return { words: `Node ${other.id} is down.`, back: 1 };
  // The tab of a node that hasn't reported yet isn't known.
  return Boolean(sharing(status)[0]?.tab) && { words: "The nodes no longer have a tab each.", back: 1 };
};

/** @type {Tabraft.Step} */
const close = {
  title: "Close the leader's tab",
  needs: [...TABS_MAY_END, ownTabs],
  ask: "Press × on the leader's tab, or close it in your browser.",
  at: (lab, status) => (closed(lab, status) ? "" : `close-tab-${status.leader}`),
  why: ({ next }) => `A majority had your write, so only a node that has it could win. In the logs, t${next.term} marks the winner's term.`,
  terms: ["majority"],
  before: async (lab) => {
    const { id, term } = await lab.leader();
    lab.led = { id, term };
  },
  act: async (lab, { canMove }) => {
    let leader = await lab.leader();
    if (closed(lab, await lab.status())) return;
    // Otherwise the experiment would end with this tab.
    if (leader.here && !canMove) {
      await tabraft.transferLeader(followersOf(await lab.status())[0].id);
      leader = await lab.until("the leader stays in this tab", (status) => !leaderOf(status)?.here && leaderOf(status));
    }
    lab.led = { id: leader.id, term: leader.term };
    await lab.keep();
    await tabraft.closeTab(leader.id);
  },
  seen: async (lab, status) => {
    const [leader, old] = [leaderOf(status), closed(lab, status)];
    if (!leader) return;
    if (!old) {
      // The leader may change before its tab is closed.
      lab.led = { id: leader.id, term: leader.term };
      return;
    }
    const kept = await readKey(status, lab.first, 0, { timeoutMs: READ_MS });
    Object.assign(lab, { old, kept, next: { id: leader.id, term: leader.term } });
    return `Node ${leader.id} took over, and ${kept.words}.`;
  },
  wait: (lab, status) => {
    const [leader, old] = [nodeOf(status, status.leader), closed(lab, status)];
    if (old) return `Node ${old.id} is gone. Waiting for a leader.`;
    return leader ? `Node ${leader.id} leads, in ${leader.here ? "this" : "another"} tab.` : "Waiting for a leader.";
  },
};

/** @type {Tabraft.Step} */
const again = put("second", {
  title: "Writes go on",
  ask: "Press Write again.",
  why: (/** @type {Tabraft.Lab} */ { running, size, old }) =>
    `${running} of ${size} nodes are a majority, so the write is committed. Next, the page restarts node ${old.id}.`,
  terms: ["majority", "commit"],
});

/** @type {Tabraft.Experiment} */
export const closeTab = {
  id: "close-tab",
  title: "Two-minute tour",
  about: "Give each node a browser tab, then close the leader's. Does your data survive?",
  nodes: 3,
  orMore: true,
  real: true,
  portable: true,
  steps: [
    put("first", { why: "The leader copies each write into every node's log, so that it survives a crash. Narrow entries are the cluster's own notes." }),
    spread,
    close,
    {
      ...again,
      needs: working({ down: ended("old") }),
      seen: (lab, status) => {
        lab.running = members(status).length - homeless(status).length;
        lab.quorum = status.quorum;
        return again.seen?.(lab, status);
      },
    },
  ],
  outcome: ({ old, next, first, second, kept, running, size, quorum }) => [
    {
      theory: "The others elect a new leader.",
      seen: `Node ${old.id} led in term ${old.term}, then node ${next.id} in term ${next.term}.`,
      holds: next.id !== old.id && next.term > old.term,
    },
    nothingLost(kept),
    {
      theory: "A majority is enough to write.",
      seen: `Entry ${second.index} was committed, and ${running} of ${size} nodes ran.`,
      holds: second.index > first.index && running >= quorum,
    },
  ],
  after: restore,
};
