// Members: how nodes join and leave, and what happens when a majority is lost.

import { addVoter, ending, list, put } from "./hands.js";
import { Astray, BeyondRepair, hasEnded, leaderOf, membersOf, nodeOf, restore } from "./lab.js";
import { HEALTHY, aLeader, memberIds, working } from "./needs.js";
import { keyOf, putOwn } from "./writes.js";

const keys = (count) => (count === 1 ? "1 key" : `${count.toLocaleString("en")} keys`);

const CHANGING = [...working({ joins: true }), aLeader];

const nobodyLeaves = ({ voters }, status) => {
  const gone = voters?.find((id) => !leaderOf(status).voters.includes(id));
  return gone && { words: `Node ${gone} has left too early.`, back: 0 };
};

const onlyLeaderLeaves = ({ old, led }, status) => {
  const { voters, learners } = leaderOf(status);
  const gone = old.voters.filter((id) => !voters.includes(id));
  const hasJoined = [...voters, ...learners].some((id) => !old.voters.includes(id));
  if (hasJoined || gone.length > 1) return { words: "The members have changed.", back: 0 };
  return gone.some((id) => !led?.includes(id)) && { words: `Node ${gone[0]} has left, but not as this step's leader.`, back: 0 };
};

const noteLeader = ({ led }, id) => led.includes(id) || led.push(id);

export const members = {
  id: "members",
  title: "A node joins, a node leaves",
  about: "A new node joins, and then the leader leaves.",
  nodes: 3,
  orMore: true,
  replaces: true,
  durable: true,
  steps: [
    {
      title: "Add a node",
      needs: [...CHANGING, nobodyLeaves],
      ask: "Add a node, and watch its log.",
      button: "Add a node",
      why: "A learner has no vote, so no write waits while it copies the data. Adding one voter needs no joint consensus, because every old majority shares a node with every new one.",
      terms: ["learner"],
      before: async (lab) => {
        lab.voters = (await lab.leader()).voters;
      },
      act: async (lab) => {
        const { voters, learners } = await lab.leader();
        if (learners.length || voters.every((id) => lab.voters.includes(id))) await addVoter(lab);
      },
      seen: (lab, status) => {
        const leader = leaderOf(status);
        if (leader.learners.length) return;
        lab.memberIds = memberIds(status);
        lab.old = leader;
        lab.joined = leader.voters.find((id) => !lab.voters.includes(id));
        lab.most = leader.voters.length;
        lab.needed = status.quorum;
        return lab.joined && `Node ${lab.joined} joined as a learner, and then became a voter. A majority was then ${lab.needed} of ${lab.most} nodes.`;
      },
      wait: (_, status) => {
        const [learner] = leaderOf(status)?.learners ?? [];
        return learner && `Node ${learner} has no vote yet.`;
      },
    },
    put("first", {
      why: ({ needed, most }) => `The leader committed the write once ${needed} of ${most} nodes had stored it.`,
      terms: ["majority"],
    }),
    {
      title: "Compare the data",
      needs: HEALTHY,
      at: ({ joined, first }) => `log-${joined} entry-${first.index}`,
      why: "It began with a snapshot from the leader, and got every entry after that.",
      terms: ["snapshot"],
      look: async (lab) => {
        const status = await lab.settled();
        const node = nodeOf(status, lab.joined);
        const leader = leaderOf(status);
        lab.has = ["keys", "digest", "applied"].every((name) => node[name] === leader[name]);
        return `Node ${node.id} had ${keys(node.keys)}, and the leader had ${keys(leader.keys)}.`;
      },
    },
    {
      title: "Remove the leader",
      needs: [...CHANGING, onlyLeaderLeaves],
      predict: "Can the cluster go on without its leader?",
      ask: "Click the leader, open “Remove or replace it”, and remove it from the cluster.",
      at: (_, { leader: id }) => `remove-${id} confirm-remove-${id}`,
      why: "The leader first told another node to start an election at once, so nobody waited for a timeout. That node won, and committed the removal as an entry in the log.",
      terms: ["log"],
      before: async (lab) => {
        lab.old = await lab.leader();
        lab.led = [lab.old.id];
      },
      act: async (lab) => {
        const { id, voters } = await lab.leader();
        noteLeader(lab, id);
        if (voters.length === lab.most) await tabraft.removeNode(id);
      },
      seen: (lab, status) => {
        lab.next = leaderOf(status);
        lab.quorum = status.quorum;
        // The leader may change before it is removed.
        noteLeader(lab, lab.next.id);
        lab.gone = lab.old.voters.find((id) => !lab.next.voters.includes(id));
        lab.memberIds = memberIds(status);
        return lab.gone && lab.gone !== lab.next.id && `Yes. Node ${lab.gone} has left, and node ${lab.next.id} led.`;
      },
      wait: (_, { leader }) => `Node ${leader} leads.`,
    },
    put("left", {
      title: "Write again",
      why: "The removed node no longer counts, so a majority of the remaining nodes was enough to commit the write.",
    }),
  ],
  outcome: (lab) => [
    {
      theory: "A new node gets the same data as the leader.",
      seen: `Node ${lab.joined} ${lab.has ? "had" : "lacked"} the leader's data.`,
      holds: lab.has,
    },
    {
      theory: "Only current members count towards a majority.",
      seen: `A majority was ${lab.needed} of ${lab.most}, and then ${lab.quorum} of ${lab.next.voters.length}.`,
      holds: lab.next.voters.length === lab.most - 1,
    },
    {
      theory: "Even the leader can leave, and writes continue.",
      seen: `Node ${lab.next.id} took over, and a later write is entry ${lab.left.index}.`,
      holds: lab.left.index > lab.first.index && lab.next.id !== lab.gone,
    },
  ],
  after: restore,
};

/** Those of these nodes whose disks were wiped, according to this page's events. */
const wiped = async (ids) => {
  const events = await tabraft.events({});
  return ids.filter((id) => events.some(({ node, code }) => node === id && code === "wiped"));
};

const refused = ({ state, problemCode }) => state === "failed" && problemCode === "FORGOTTEN";

/** The nodes that are still to be wiped: those that are down first, and the leader last. */
const toWipe = ({ lost = [] }, status) => {
  const rank = ({ id, state }) => Number(state === "running") + Number(id === status.leader);
  return membersOf(status).filter(({ id }) => !lost.includes(id)).sort((a, b) => rank(a) - rank(b)).slice(0, -1);
};

export const lostQuorum = {
  id: "lost-quorum",
  title: "A majority lost for good",
  about: "Two of three nodes lose their data. The third must not continue alone, because it may lack acknowledged writes.",
  nodes: 3,
  destroys: true,
  real: true,
  steps: [
    put("kept", { terms: ["majority"] }),
    {
      title: "Save a backup",
      needs: HEALTHY,
      page: "The page saves the data as a file, like the button Save backup.",
      at: "recent-keys",
      why: "A backup is a snapshot in a file: all keys as of one log entry. A new cluster can start from it.",
      terms: ["snapshot"],
      look: async (lab) => {
        const status = await lab.settled();
        const leader = leaderOf(status);
        lab.file = await tabraft.exportSnapshot();
        if ((await lab.leader()).applied !== leader.applied) throw new Astray("The log grew while the file was saved.");
        lab.saved = { keys: leader.keys, index: leader.applied };
        return `The file has ${keys(leader.keys)}.`;
      },
    },
    {
      title: "Write a new key",
      needs: HEALTHY,
      ask: "Under Data, enter a new key, then press Write.",
      at: "key put",
      why: "The file is older than this write.",
      // A later step writes this key without a majority.
      before: (lab) => keyOf(lab, "experiment/alone"),
      act: (lab) => putOwn(lab, "experiment/later", "1"),
      seen: (lab, status) => {
        lab.ended = leaderOf(status);
        if (lab.ended.keys < lab.saved.keys) throw new Astray("A key of the file was deleted.", 1);
        return lab.ended.keys > lab.saved.keys && `The cluster had ${keys(lab.ended.keys)}, and the file ${keys(lab.saved.keys)}.`;
      },
      wait: (lab) => `The cluster still has ${keys(lab.saved.keys)}, like the file.`,
    },
    {
      title: "Erase two disks",
      needs: working({ down: (_, { state }) => state !== "paused" }),
      ask: "Click each follower, open “Break its disk”, press “Erase the disk”, and confirm.",
      at: (lab, status) =>
        toWipe(lab, status)
          .map(({ id }) => `wipe-${id} confirm-wipe-${id}`)
          .join(" "),
      why: "A stopped node has its log and its vote only on its disk, so the wiped nodes lost both.",
      terms: ["vote"],
      act: async (lab) => {
        for (const { id, state } of toWipe(lab, await lab.status())) {
          if (state === "running") await tabraft.stop(id);
          await tabraft.wipe(id);
        }
      },
      seen: async (lab, status) => {
        lab.lost = await wiped(membersOf(status).map(({ id }) => id));
        lab.left = membersOf(status).find(({ id }) => !lab.lost.includes(id));
        if (!lab.left) throw new BeyondRepair();
        return lab.lost.length === 2 && `Only node ${lab.left.id} still had its data.`;
      },
      wait: (lab, status) => `Not wiped yet: ${list(toWipe(lab, status).map(({ id }) => id))}.`,
    },
    {
      title: "Restart them",
      needs: working({ down: ({ lost }, { id }) => lost.includes(id) }),
      predict: "Will the cluster accept writes again?",
      ask: "The page restarts the wiped nodes, and tries to write.",
      button: "Restart them",
      why: "A node that forgot its vote could vote twice in a term, and elect two leaders. One node of three is no majority.",
      terms: ["majority"],
      act: (lab) => Promise.all(lab.lost.map((id) => lab.refusal(tabraft.start(id)))),
      seen: async (lab, status) => {
        lab.back = lab.lost.map((id) => nodeOf(status, id));
        if (!lab.back.every(({ state }) => state === "running" || state === "failed")) return;
        lab.left = nodeOf(status, lab.left.id);
        lab.write = await lab.refusal(putOwn(lab, "experiment/alone", "1", { timeoutMs: 1_500 }));
        const now = await lab.status();
        if (hasEnded(now, lab.left)) return;
        lab.commit = nodeOf(now, lab.left.id).commit;
        const answer = lab.write === "acknowledged" ? "Yes" : "No";
        return lab.back.every(refused)
          ? `${answer}. Both wiped nodes refused to run, and a write ${ending(lab.write)}.`
          : `${answer}. A wiped node ran again, and a write ${ending(lab.write)}.`;
      },
      wait: (lab) => {
        const idle = lab.back.filter(({ state }) => state !== "running" && state !== "failed");
        return `Not started yet: ${list(idle.map(({ id }) => id))}.`;
      },
    },
    {
      title: "Start a new cluster",
      needs: [],
      page: "The page makes a new cluster from its file, like the button Restore.",
      at: "recent-keys",
      why: "It got only what the file had. A restore loses all later writes, so only a person may decide on it.",
      look: async (lab) => {
        const name = `restored-${Date.now().toString(36)}`;
        lab.made = await tabraft.restore(lab.file, { cluster: name });
        return `The new cluster got ${keys(lab.made.keys)}. Open it at ?cluster=${name}.`;
      },
    },
  ],
  outcome: (lab) => {
    const { commit } = lab;
    return [
      {
        theory: "A node that has forgotten its votes doesn't run again.",
        seen: `${lab.back.filter(refused).length} of ${lab.back.length} wiped nodes refused to run.`,
        holds: lab.back.every(refused),
      },
      {
        theory: "One node of three commits nothing.",
        seen: `A write ${ending(lab.write)}.`,
        holds: lab.write !== "acknowledged" && commit === lab.left.commit,
      },
      {
        theory: "Writes after the backup are lost.",
        seen: `The lost cluster had ${keys(lab.ended.keys)}, and the new one ${keys(lab.made.keys)}.`,
        holds: lab.made.keys === lab.saved.keys && lab.made.index >= lab.kept.index && lab.made.index < lab.ended.applied,
      },
    ];
  },
};
