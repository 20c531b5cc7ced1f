// The types of `window.tabraft` and `window.tabraftExperiments`. docs/console.md says how to use this file, and lists
// the error codes. Calls marked with ° fail with `UNSUPPORTED` on a page of etcd.

declare var tabraft: Tabraft.Api;
declare var tabraftExperiments: Tabraft.Experiments;

declare namespace Tabraft {
  type Api = {
    /** Resolves when the page has joined its cluster, and rejects if it can't. */
    ready: Promise<void>;

    /** Writes a key. The result says where in the log it was committed and applied. */
    put(key: string, value: Value, options?: Call): Promise<Written>;
    /** Reads a key; `null` if it doesn't exist. The value is a string if it is valid UTF-8, and otherwise a `Uint8Array`. */
    get(key: string, options?: Read): Promise<Value | null>;
    /** Deletes a key. */
    delete(key: string, options?: Call): Promise<Written & { existed: boolean }>;
    /** Writes `value` if the key has the value `expected`; `null` means that the key must not exist. */
    cas(key: string, expected: Value | null, value: Value, options?: Call): Promise<Written & { swapped: boolean }>;
    /**
     * All pairs under a prefix, sorted by key, in one read. Fails with `ANSWER_TOO_LARGE` if they don't fit into one answer. To read them in parts,
     * pass a `limit` of at most 100,000, and the last key of the previous part as `after`. A part with fewer pairs than `limit` is the last one.
     */
    scan(prefix?: string, options?: Read & { limit?: number; after?: Value }): Promise<[Value, Value][]>;
    /** Calls `changed` when data may have changed; several changes may share a call. The result ends the watch. */
    watch(changed: () => void): Promise<() => void>;
    /** ° Counts this tab's requests, such as those that await an answer (`underWay`) and those that were sent again (`repeated`). */
    traffic(): Promise<{ underWay: number; waiting: number; repeated: number; sessions: number }>;
    /** Signs in to an etcd that has authentication on. */
    signIn(name: string, password: string): Promise<void>;

    /** ° Starts a node in this tab. */
    start(id: number): Promise<void>;
    /** ° Stops a node cleanly; a leader hands over first. It stays stopped until you start it. */
    stop(id: number): Promise<void>;
    /** ° Ends the node's worker at once. With `wipe`, its disk is gone before any tab can restart it. */
    crash(id: number, options?: { wipe?: boolean }): Promise<void>;
    /** ° Makes a node stop reacting, for `ms` milliseconds (at most a day) or until you resume it. */
    pause(id: number, ms?: number): Promise<void>;
    /** ° Ends a pause. */
    resume(id: number): Promise<void>;
    /** ° Moves a node to a new tab. */
    openTab(id: number): Promise<void>;
    /**
     * ° Crashes all nodes in the tab that runs this node. Fails with `NOT_RUNNING` if no tab is known to run the node, and with `TIMEOUT` if the node
     * still runs there after 5 seconds.
     */
    closeTab(id: number): Promise<void>;
    /** ° Cuts all links between groups, such as `[[1], [2, 3]]`. A node in no group is cut off from all others. */
    partition(groups: number[][]): Promise<void>;
    /**
     * ° Sets the fault of one direction of a link. What you leave out is 0, and without `fault` the link works again. `delayMs` is at most 60,000. If
     * two tabs change different links at the same time, both changes take effect.
     */
    link(from: number, to: number, fault?: Partial<Omit<LinkFault, "flapping">> & { flapping?: Partial<Flapping> | null }): Promise<void>;
    /** ° Lets all links of a node flap in both directions, until `heal`. That replaces their other faults. */
    flap(id: number, times?: Partial<Flapping>): Promise<void>;
    /** ° The faulty links. Link faults aren't stored, so they end when the cluster's last tab closes. */
    links(): Promise<{ from: number; to: number; fault: LinkFault }[]>;
    /** ° Makes all links work. */
    heal(): Promise<void>;
    /** ° Makes a running node's disk slow (`delayMs`, at most 60,000) or full, or fails its next `failNext` writes. Without `fault` it works again. */
    disk(id: number, fault?: Partial<DiskFault>): Promise<void>;
    /**
     * ° Reads the newest WAL records of a node and its snapshots, whether it runs or not. This changes nothing, but calling it in a loop slows the
     * node's writes. In a room, it works only on the device that runs the node.
     */
    readDisk(id: number | "archive", options?: DiskQuery): Promise<DiskPage>;
    /** ° Flips one bit in a node's database (`wal` and `last` by default). The node notices when it next reads its disk. */
    corrupt(id: number | "archive", options?: { what?: "wal" | "snapshot"; where?: "last" | "middle" }): Promise<void>;
    /**
     * ° Deletes the data of a node that isn't running, or of the archive. A wiped member must be removed or replaced. A node that was already removed
     * disappears from the list of nodes.
     */
    wipe(id: number | "archive"): Promise<void>;
    /** ° Changes settings in all tabs while the cluster runs. If two tabs change different settings at the same time, both changes take effect. */
    configure(settings: Partial<LiveSettings>): Promise<void>;

    /** ° Starts a new node in this tab and makes it a voter once it has caught up, or a learner. Returns its id. */
    addNode(id?: number, options?: Timed & { learner?: boolean }): Promise<number>;
    addNode(options: Timed & { learner?: boolean }): Promise<number>;
    /** ° Makes a learner a voter once it has caught up. */
    promote(id: number, options?: Timed): Promise<void>;
    /** ° Removes a member; a leader hands over first. */
    removeNode(id: number, options?: Timed): Promise<void>;
    /** ° Removes a member and adds a new one in its place. Returns the new id. */
    replace(id: number, options?: Timed): Promise<number>;
    /** ° Makes a voter the leader. */
    transferLeader(id: number, options?: Timed): Promise<void>;
    /** ° Takes a snapshot on this node's disk. Fails with `DAMAGED` if the node already has a damaged snapshot at the same log index. */
    snapshot(id: number, options?: Timed): Promise<{ index: number }>;
    /** ° The state as a file: with every acknowledged write, as a majority confirms, or what can be read of `node`'s, even if it is down. */
    exportSnapshot(options?: Timed & { node?: number }): Promise<NamedBlob>;
    /**
     * ° Makes a new cluster from such a backup. Open it at `url`. `nodes` is 1 to 9, and by default the backup's number of voters. By default, the
     * new cluster gets an `archive` if the backup's had one. It replaces a cluster of the same name only if that has no keys, and is either open in
     * no tab or this tab's own. In that last case, all its tabs reload.
     */
    restore(file: Blob, options: { cluster: string; nodes?: number; archive?: boolean }): Promise<Restored>;
    /**
     * ° If half of the voters or more have lost their data, replaces all nodes by new ones with the newest data that is left, and reloads the tabs.
     * Uncommitted and discarded writes can return. `from` is the id of the node that had this data, 0 if the archive had it, or `null` if none was left.
     * `index` is the last entry that could be read there. Later writes are lost.
     */
    continueWithRest(): Promise<{ from: number | null; index: number; keys: number; nodes: number[] }>;
    /** ° Verifies all checksums in the archive, and returns its state, or `null` if the cluster has none. */
    archive(): Promise<Archive | null>;
    /** ° Keeps all nodes from reaching the archive, so that their replies wait. Its data stays. */
    breakArchive(): Promise<void>;
    /** ° Undoes that. */
    repairArchive(): Promise<void>;
    /** ° If half of the voters or more have lost their data, starts new nodes from the archive. It pauses after the step `until`, and the next call goes on. */
    restoreFromArchive(options?: { until?: RestoreStep }): Promise<{ nodes: number[]; index: number; keys: number }>;

    /** The cluster and its nodes, after asking every running node. */
    status(): Promise<Status>;
    /** The settings in force. */
    settings(): Promise<Settings>;
    /** What happened, oldest first; with `since`, only events with a higher `seq`. */
    events(options?: { since?: number }): Promise<Event[]>;
    /** ° The steps of the write at this log index on every node. */
    events(options: { index: number }): Promise<WriteStep[]>;
    /** ° What each running node has at this index of its log. */
    entry(index: number): Promise<Entry[]>;
    /** ° Controls the time of a simulated cluster, as docs/simulation.md describes. */
    time(options?: TimeOptions): Promise<Moment>;

    /** Runs a mix of operations and returns its figures. */
    load(options?: LoadOptions): Promise<LoadFigures>;
    /** The figures of the running load, or of the last one. `null` if none has run. */
    loadFigures(): Promise<LoadFigures | null>;
    /** Ends the load once its open operations are answered. */
    stopLoad(): Promise<void>;
    /**
     * Runs a speed test. `op` is `put` by default. Unless `floor` is `false`, it also measures the baseline: the time that the browser needs for
     * messages and IndexedDB transactions without Raft.
     */
    bench(options?: Ops & { op?: "put" | "get"; floor?: boolean }): Promise<Speed & { floor?: Floor; plain?: Rate }>;
    /** ° Repeats a fault under writes, as docs/measure.md describes. */
    measure(options?: Partial<Failure> & { trials?: number; signal?: AbortSignal }): Promise<Measurement>;
    /** ° Copies the pairs under a prefix to etcd, as docs/etcd.md describes. */
    exportTo(options: Copy): Promise<Copied & { index: number }>;
    /** ° Copies them from etcd. */
    importFrom(options: Copy): Promise<Copied & { revision: number }>;
    /** ° Puts the same load on the tabs and then on etcd, and checks both for linearizability. By default, `ops` is 2,000 (at most 1,000,000), and `inFlight` is 16. */
    beside(options: Etcd & Ops): Promise<{ tabs: CheckedSpeed; etcd: CheckedSpeed }>;

    /**
     * Whether this tab's operations are linearizable, and if not, the `reason`. `linearizable` is `null` if nothing was checked, or if a read has found a
     * value that no known client wrote, which `reason` then names. `leftOut` counts the operations that the checker can't judge. It checks for at most
     * `timeoutMs`, which is 5,000 by default.
     */
    check(options?: Timed): Promise<{ linearizable: boolean | null; ops: number; leftOut: number; reason?: string }>;
    /** This tab's operations. */
    history(): Promise<{ clockErrorMs: number; operations: Operation[] }>;
    /** The same as a file. */
    exportHistory(): Promise<NamedBlob>;
    /** What this page has seen, as a file. */
    exportRun(): Promise<NamedBlob>;
    /** Shows such a file, or the run of another Raft, in place of the live cluster. */
    openRun(file: Blob): Promise<void>;
    /** Shows the live cluster again. */
    closeRun(): Promise<void>;
    /** A URL that opens a cluster with the same settings and number of voters, without its data. The URL of a simulation contains its data, and that of a room or etcd opens the same cluster. */
    shareLink(options?: { experiment?: string }): Promise<string>;
    /** Lists what tabraft keeps in this browser, and deletes nothing. */
    reset(options?: { confirm?: false }): Promise<Stored & { bytes: number | null; otherTabs: number }>;
    /** Ends the nodes in all tabs and deletes everything. `left` lists what couldn't be deleted. */
    reset(options: { confirm: true }): Promise<Stored & { left: { name: string; reason: string }[] }>;
  };

  // docs/console.md lists all values of `code`. Two concern guided experiments: `STOPPED` means that one was ended early, and
  // `EXPERIMENT`, which only the page's UI uses, means that one failed for another reason.
  /** What calls reject with. `node` is the node that a change of members was adding or changing. */
  type ApiError = Error & { code: string; node?: number };
  type Value = string | Uint8Array;
  type NamedBlob = Blob & { name: string };
  type Timed = {
    /**
     * How long the call may take, not counting the time in which the tab was frozen. The default is 5,000 for reads and writes, and 15,000 for calls
     * that concern members and snapshots. Except for snapshots, it grows with a long election timeout. The maximum is 600,000.
     */
    timeoutMs?: number;
  };
  type Call = Timed & {
    /** The node that gets the request, by default the leader. A follower forwards writes to the leader, except under the paper's rules. */
    node?: number;
  };
  type Read = Call & {
    /** With `stale`, the node answers from the data that it has applied, without contacting other nodes. */
    consistency?: "linearizable" | "stale";
    /** Returns a `Uint8Array` even for valid UTF-8. */
    bytes?: boolean;
  };
  type Written = { index: number; term: number };
  type LinkFault = { delayMs: number; jitterMs: number; lossPct: number; duplicatePct: number; flapping: Flapping | null };
  /**
   * The link loses everything for `downMs`, works for `upMs`, and repeats. Both are from 50 to 600,000, and 2,000 by default. It first went down at
   * `sinceMs`, which you can't choose: links with the same times flap together, and any other link goes down at once.
   */
  type Flapping = { downMs: number; upMs: number; sinceMs: number };
  type Failure = { who: "leader" | "follower"; fault: "none" | "crash" | "stop" | "pause" | "cut" | "deaf" | "link" | "flap" | "slow-disk" | "hung-disk"; delayMs: number };
  /** `waitMs` is the downtime, or `null` if writes didn't resume while the fault lasted. `discarded` says why a trial doesn't count. */
  type Trial = {
    atMs: number; node: number; waitMs: number | null; untilRepaired: boolean; revived: boolean; acknowledged: number; failed: number;
    discarded: "late-timer" | "disturbed" | "not-injected" | "load" | null;
    waitAfterRepairMs: number | null; outlastedRepair: boolean; elections: number | null; p50Ms: number | null; p99Ms: number | null;
    election: { untilCampaignMs: number; electionMs: number; restMs: number; winner: number; term: number } | null;
  };
  type Measurement = {
    startedMs: number; place: number; cluster: string; tabs: number; failure: Failure; byHand: boolean; trials: Trial[];
    question: string | null; planned: number; ended: "stopped" | "setting-changed" | "unrecovered" | "lost-write" | "failed" | null; error: string | null;
    conditions: { nodes: number; behaviour: "paper" | "servers" | "tabs" | null; timeoutMs: number; linkDelayMs: number; lossPct: number; other: string[] };
    medianWaitMs: number | null; longestWaitMs: number | null; p50Ms: number | null; p99Ms: number | null;
    acknowledged: number; failed: number; checked: number; missing: string[];
  };
  type DiskFault = { delayMs: number; full: boolean; failNext: number };
  /**
   * Asks for the last `limit` records (32 by default, at most 256) below the sequence number `before`, with their last 16 entries up to `toIndex`.
   * The result has fewer records if their total size reaches 8 MiB.
   */
  type DiskQuery = { before?: number; limit?: number; toIndex?: number; skipPairs?: number };
  /** Oldest first. `older` and `newer` count the other records. `damage` says why the node has refused to start. */
  type DiskPage = {
    epoch: number; records: RecordRow[]; older: number; newer: number; snapshots: SnapshotRow[];
    damage: { seq: number | null; text: string } | null;
  };
  /** A row has either `content` or `damage`. With `isNewer`, it is intact, but a newer build has written it. */
  type RecordRow = { seq: number; bytes: number; content: RecordContent | null; damage: string | null; isNewer: boolean };
  type SnapshotRow = { index: number; bytes: number; content: SnapshotContent | null; damage: string | null; isNewer: boolean };
  /** `firstIndex` and `lastIndex` are 0 without entries. Writes have a `key`, and puts a `value`, both cut after 24 characters. */
  type RecordContent = {
    fromSeq: number; hardState: { term: number; vote: number; commit: number }; hasLed: boolean; snapshot: number | null;
    firstIndex: number; lastIndex: number; entries: { index: number; term: number; text: string; key: string | null; value: string | null }[];
  };
  /** It has the 12 pairs after `skipPairs`, in key order. A `value` is cut after 120 characters, and `bytes` is its whole length. */
  type SnapshotContent = {
    term: number; voters: number[]; outgoing: number[]; learners: number[];
    data: { keys: number; pairs: { key: string; value: string; bytes: number }[] };
  };
  type Archive = {
    state: "complete" | "empty" | "incomplete" | "damaged" | "broken";
    snapshotIndex: number; lastIndex: number; bytes: number; leader: number; term: number;
  };
  type RestoreStep = "shut-out" | "snapshot" | "wal" | "start";
  type Restored = { cluster: string; url: string; index: number; keys: number };
  type Stored = { databases: string[]; stored: string[]; caches: string[] };

  type LiveSettings = {
    snapshotEntries: number; snapshotBytes: number; catchupEntries: number; succession: boolean; salvage: boolean; diskHandover: boolean;
    revive: "auto" | "all" | "manual"; sitOutTicks: number; stepDownTicks: number; reopenTicks: number; tickMs: number;
    rules: "production" | "paper"; preVote: "auto" | "on" | "off"; checkQuorum: "auto" | "on" | "off";
    linkDelayMs: number; linkLossPct: number;
  };
  /** In a cluster of tabs, `nodes` is the number of members when this tab joined. */
  type Settings = LiveSettings & {
    engine: "tabs" | "etcd" | "sim"; host: string; cluster: string; nodes: number; archive: boolean; durability: "strict" | "relaxed";
  };

  /** `leader` is 0 if the cluster has no leader. */
  type Status = { cluster: string; quorum: number; leader: number; term: number; nodes: NodeStatus[] };
  /** With etcd, many of these fields are empty. */
  type NodeStatus = {
    id: number;
    /** Whether the node runs in this tab. */
    here: boolean;
    /** The name of the tab that runs the node. */
    tab: string;
    /** Whether `tab` names a device in a room instead of a tab. */
    onDevice: boolean;
    state: "running" | "paused" | "stopped" | "failed";
    /** Why the node failed, or what it is waiting for. */
    problem: string;
    /** The error code for `problem`, or the empty string. */
    problemCode: string;
    role: "leader" | "follower" | "candidate" | "precandidate" | "learner";
    term: number;
    /** The node that it voted for in this term, or 0. */
    vote: number;
    /** The leader that it follows, or 0. */
    leader: number;
    /** The index of the first entry in its log. */
    firstIndex: number;
    /** The index of the last entry in its log. */
    lastIndex: number;
    /** The last index that it knows to be committed. */
    commit: number;
    /** The last index that it has applied. */
    applied: number;
    /** Where each of the newest 32 terms begins in its log, as `[index, term]`. */
    terms: [number, number][];
    /** The index of the snapshot on its disk. */
    snapshotIndex: number;
    /** The term of the snapshot on its disk. */
    snapshotTerm: number;
    /** The number of records in its WAL, including a disk write that is still in progress. */
    walRecords: number;
    /** The size of its WAL, including a disk write that is still in progress. */
    walBytes: number;
    /** How often a worker has opened its database. This is a fencing token: only the newest worker can write. */
    epoch: number;
    /** The number of keys. */
    keys: number;
    /** A hash of its data. Nodes with the same `applied` must have the same digest. */
    digest: string;
    /** Whether it belongs to the cluster. With etcd, this is the id that etcd uses for it. */
    member: boolean | string;
    /** The voters that it knows. */
    voters: number[];
    /** The learners that it knows. */
    learners: number[];
    /** The old voters during a joint configuration, in which decisions need majorities of both the old and the new voters. Otherwise empty. */
    outgoing: number[];
    /** Whether it was removed from the cluster. */
    removed: boolean;
    /** On the leader, each member's `matchIndex` and `nextIndex`, as the Raft paper calls them. */
    progress: { id: number; match: number; next: number }[];
    /** Only with etcd. */
    name?: string;
    /** Only with etcd. */
    endpoint?: string;
    /** Only with etcd. */
    version?: string;
    /** Only with etcd. */
    revision?: number;
    /** Only with etcd. */
    dbBytes?: number;
  };
  type Event = {
    /** A sequence number, for the option `since`. */
    seq: number;
    atMs: number;
    /** 0 if the event belongs to the page itself. */
    node: number;
    /**
     * What happened. Scripts should compare this field. Later versions may add codes to these: `role`, `stepped-down`, `leader-ended`, `salvaged`,
     * `not-salvaged`, `crashed`, `failed`, `restarted`, `overslept`, `revived`, `not-revived`, `recovered`, `snapshot-taken`,
     * `snapshot-installed`, `members`, `removed`, `disk`, `disk-full`, `wiped`, `corrupted`, `links`, `configured`, `endpoint`, `problem`,
     * `tab-closed`, `tab-reloaded`, `paused`, `resumed`, `stopped`, `handed-over`, `archive`, `restored`, `counter-stopped`.
     */
    code: string;
    /** A sentence for people. It may change between versions. */
    text: string;
    term: number;
    /** A group of events. `conf` means a membership change. */
    kind: "role" | "host" | "recovered" | "disk" | "link" | "snapshot" | "conf" | "problem" | "page";
    /** Only with the code `recovered`. */
    readMs?: number;
    /** Only with the code `recovered`. */
    replayMs?: number;
    /** Only with the codes `disk` and `disk-full`. */
    fault?: DiskFault;
    /** An error code. Only events of the kind `problem` have it. */
    problemCode?: string;
  };
  type WriteStep = { node: number; step: string; atMs: number };
  type Entry = {
    node: number; term: number; bytes: number; steps: WriteStep[]; earlier: string[];
    /**
     * - `put`, `delete`, `cas`: a write.
     * - `session`: opens a client's session, or cancels a write from the page's form. It changes no data.
     * - `empty`: the no-op with which each new leader begins its term.
     * - `membership`: a membership change.
     * - `unknown`: an entry that this build can't read.
     * - `compacted`: a snapshot has replaced this part of the log.
     * - `none`: the log doesn't reach this index.
     */
    kind: string;
    /** Describes the entry in words. */
    text: string;
    /** Only writes have a key. */
    key?: string;
    /** Only `put` and `cas` have a value. After 120 characters, `…` stands for the rest. */
    value?: string;
    /** Whether earlier entries show that this write has no effect: it is a retry, or its client had given up. */
    ignored: boolean;
  };
  /** `returnedMs` is missing if it wasn't answered. */
  type Operation = {
    client: string; key: string; op: "put" | "get" | "delete" | "cas"; value?: Value | null; expected?: Value | null;
    invokedMs: number; returnedMs?: number; existed?: boolean; swapped?: boolean; index?: number; term?: number;
  };

  type TimeOptions = {
    plays?: boolean; speed?: number; to?: number; run?: number; expire?: number; step?: boolean; stepBack?: boolean; logs?: string;
    event?: number; action?: "now" | "delay" | "duplicate" | "drop"; delayMs?: number;
  };
  type Moment = {
    /** The current virtual time. */
    ms: number; plays: boolean; speed: number;
    /** What happened in the most recent step. */
    step: string;
    /** Which safety check has failed, if any. */
    violation: string;
    /** The number of the current run, which is one of `runs`. */
    run: number; runs: number[];
    /** The latest virtual time that this run has reached. It is larger than `ms` after you have gone back. */
    endMs: number;
    /** How many events have happened in this run. `acts` counts your actions. */
    events: number; acts: number;
    /** The upcoming events. The list is empty while time runs faster than 0.1×. */
    coming: { id: number; atMs: number; what: string; exactly: string; isMessage: boolean; from: number; to: number }[];
  };

  type LoadOptions = {
    /** Operations per second, at most 100,000. By default, the load runs as fast as possible. */
    rate?: number;
    /** Operations at the same time: 64 by default, and at most 1,024. */
    inFlight?: number;
    /** The number of different keys: 100 by default, and at most 100,000. */
    keys?: number;
    /** The size of each value: 256 by default, and at most 1 MiB. All values in flight together can have at most 64 MiB. */
    valueBytes?: number;
    /** How long the load runs: 10 by default, and at most 86,400. */
    seconds?: number;
    /** Percentages that add up to 100. `stale` is a stale read. The default is `{put: 100}`. */
    mix?: { put?: number; get?: number; stale?: number; cas?: number; delete?: number };
  };
  type LoadRate = { perSecond: number; p50Ms: number; p99Ms: number };
  type LoadFigures = LoadRate & {
    running: boolean; wanted: number | null; seconds: number; acknowledged: number; lately: LoadRate; inFlight: number;
    /** Counts the failed operations by error code. */
    errors: Record<string, number>;
    /** Counts the writes that may or may not have taken effect. */
    unknown: number;
  };
  type Ops = {
    /** The number of operations. For `bench`, it is 10,000 by default, and at most 10,000,000. */
    ops?: number;
    /** Operations at the same time. For `bench`, it is 64 by default, and at most 4,096. */
    inFlight?: number;
    /** The size of each value. For `bench`, it is 256 by default, and at most 1 MiB. */
    valueBytes?: number;
  };
  type Rate = { opsPerSecond: number; p50Ms: number; p99Ms: number };
  /** `disturbedBy` lists what else happened during the speed test, and may have changed its figures. */
  type Speed = Rate & { ops: number; seconds: number; disturbedBy: Disturbance[] };
  /**
   * An activity in any tab of the cluster, or with etcd only in this tab. `key-deletion` is the button that deletes the keys of loads and speed
   * tests. `suspension` means that the browser was suspended for more than 2 s. Single calls such as `put` or `crash` aren't listed.
   */
  type Disturbance = "load" | "speed-test" | "key-deletion" | "keep-writing" | "experiment" | "measurement" | "suspension";
  type CheckedSpeed = Speed & { linearizable: boolean | null; judged: number };
  type Floor = { roundTripMs: number; workerRoundTripMs: number; transactionMs: number };
  type Etcd = { endpoints: string | string[]; user?: string; password?: string };
  /** `timeoutMs` limits each wait for the tabs' leader, and not the whole copy. It is 60,000 by default. */
  type Copy = Etcd & Timed & { prefix?: string; overwrite?: boolean; onProgress?(done: number, of: number): void };
  type Copied = { pairs: number; bytes: number; digest: string; written: number };

  type Experiments = {
    /** All experiments, as the page lists them. `link` opens one in a new cluster, and `lesson` opens it in the course. */
    list(): Listed[];
    /** One experiment as it was written, to read or to copy. */
    of(id: string): Experiment | undefined;
    /** Adds an experiment, or replaces the one with the same id. */
    add(experiment: Experiment): void;
    // By default, the page performs all steps. If `byItself` is false, it waits for a person. `tell` is called to report progress.
    // With `paced`, the experiment waits for `next()` after each step, and before each action of the page.
    /** Ends the running experiment, runs this one and returns its outcome. Rejects with `Moved` if another tab takes over, and with the code `STOPPED` if it is ended. */
    run(id: string, byItself?: boolean | Options, tell?: Tell, paced?: boolean): Promise<Finding[]>;
    /** What keeps an experiment from starting, or nothing. Waits up to `patienceMs` for it to go away. */
    obstacle(id: string, patienceMs?: number): Promise<Obstacle | undefined>;
    /** The address that starts an experiment in another cluster, if the open one doesn't suit it or would lose members. */
    startLink(id: string): Promise<string | undefined>;
    /** The id of the experiment that this tab should continue or start now, with a paced `run`. */
    waiting(): string | undefined;
    /** The id of the portable experiment that is under way in any tab of the cluster. */
    ongoing(): string | undefined;
    /** Restores what the current step needs, and takes it if it waits for a person. */
    help(): void;
    /** Ends a pause. */
    next(): void;
    /** Ends the experiment and restores the cluster. */
    stop(): void;
    /** The title of an experiment whose tab has ended, while its changes are being undone. */
    cutShort(): string | undefined;
    /** Undoes them now. The cluster's other tabs, or the next one, do it by themselves. */
    mend(): Promise<void>;
  };

  /** The top of www/experiments/lab.js, in the sources, describes the fields of an experiment and of its steps. */
  type Experiment = {
    id: string; title: string; about: string; nodes: number; orMore?: boolean; query?: string;
    settings?: Partial<LiveSettings>; varies?: Array<keyof LiveSettings>; destroys?: boolean; replaces?: boolean; durable?: boolean; real?: boolean; salvages?: boolean; archive?: boolean; speed?: number;
    portable?: boolean; scripted?: boolean; labels?: string[]; steps: Step[]; outcome(lab: Lab): Awaitable<Finding[]>; after?(lab: Lab): unknown;
  };
  type Step = {
    ask?: string; act?(lab: Lab, how: How): unknown; page?: string; look?(lab: Lab, notify?: Notify, how?: Stoppable): Awaitable<string>; before?(lab: Lab): unknown;
    seen?(lab: Lab, status: Status): Awaitable<string | Nothing>; wait?(lab: Lab, status: Status): string | Nothing;
    broken?(lab: Lab, status: Status): Awaitable<string | Nothing>; title?: string; predict?: string; terms?: string[];
    why?: string | ((lab: Lab) => string); at?: string | ((lab: Lab, status: Status) => string);
    entry?(lab: Lab): number; button?: string; goesOn?: boolean; replay?: boolean; stoppable?: boolean; needs?: Need[]; notice?(lab: Lab): Awaitable<string>;
  };
  type Notify = (warning: string) => void;
  type Need = (lab: Lab, status: Status) => Awaitable<Lack | Nothing>;
  type Lack = { words: string; at?: string; repair?(): unknown; isOnRequest?: boolean; passes?: boolean; back?: number | true };
  /** Whether no person takes part in a run, and whether it goes on in another tab if this one ends. */
  type How = { byItself: boolean; canMove: boolean; options: Options };
  /** What a script passes to `run` for one experiment, such as `{ deaths: 10 }`. The run then needs no person. */
  type Options = Record<string, any>;
  /** `isStopped` throws if another tab has taken the run over. */
  type Stoppable = How & { isStopped(): boolean };
  type Finding = { theory: string; seen: string; holds: boolean; figures?: Record<string, any> };
  /** `step` counts from 0. While the step runs, `more` names the controls to highlight (its `at`). When it is done, `more` is its explanation (its `why`). */
  type Tell = (step: number, state: "now" | "done", sentence: string, more?: string, details?: Details) => void;
  type Details = {
    /** Why the run went back. */
    notice?: string;
    /** Whether the sentence is about something that the step needs first. */
    isDetour?: boolean;
    /** Whether the step would still miss a person's action, so that it is too early to ask for one. */
    isPreparing?: boolean;
    /** When the step was done, if that was in another tab. */
    atMs?: number;
    /** The index that the step's `entry` returned. */
    entry?: number;
  };
  type Obstacle = { words: string; help: string; node?: number; isFinal?: boolean };
  type Listed = {
    id: string; title: string; about: string; link: string; lesson: string; basic: boolean; elsewhere: boolean; portable: boolean; scripted: boolean;
    labels: string[]; stoppable: boolean; isLesson: boolean;
    steps: { taker: "person" | "page" | "nobody"; words: string; title: string; predict: string; terms: string[]; replay: boolean; button: string }[];
  };
  type Awaitable<T> = T | Promise<T>;
  type Nothing = undefined | null | false;
  type Wanted<T> = (status: Status) => Awaitable<T | Nothing>;

  /** What steps get. They can keep values of their own in it. */
  type Lab = Record<string, any> & {
    /** The status, after asking every running node. Unless `isGuarded` is false, it fails if one of the step's `needs` isn't met. */
    status(options?: { isGuarded?: boolean }): Promise<Status>;
    /** Reads the status until `wanted` returns something, and returns that. `what` says what is wrong until then. */
    until<T>(what: string, wanted: Wanted<T>, patienceMs?: number, pause?: () => unknown): Promise<T>;
    /** As `until`, but then calls `act`. A simulated cluster stands still meanwhile. */
    atOnce<T>(what: string, wanted: Wanted<T>, act: (found: T) => unknown): Promise<T>;
    /** Waits for a leader that all running members follow. */
    leader(): Promise<NodeStatus>;
    /** Waits for any leader, whoever follows it. */
    leading(): Promise<NodeStatus>;
    /** Waits until all members run and have the same data. */
    settled(): Promise<Status>;
    /** The code of the error that a call ends with, or "acknowledged" if it succeeds. */
    refusal(call: Promise<unknown>): Promise<string>;
    /** Writes an unused key that begins with `name`, which `keys[name]` then holds. Returns how many milliseconds the write took. */
    writes(name: string, value?: Value): Promise<number>;
    /** Waits until this much of the cluster's time has passed. */
    sleep(ms: number): Promise<void>;
    /** Notes the progress, for the tab that continues or undoes the experiment if this one ends. */
    keep(): Promise<void>;
    /** From now on, nothing stops the experiment, so that it can restore the cluster. */
    goOn(): void;
    /** The ids of the leaders seen so far, by term. */
    leaders: Map<number, Set<number>>;
  };
}
