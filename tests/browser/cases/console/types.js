// Uses the page as docs/console.md does. `make lint` checks this against www/tabraft.d.ts, and types.rs runs it, to
// compare that file with the real calls and their results.

/** Calls what returns something on a page of tabs. @param {string} endpoints */
async function useTabs(endpoints) {
  const { index } = await tabraft.put("greeting", "hello");
  await tabraft.get("greeting", { consistency: "linearizable" });
  await tabraft.cas("greeting", "hello", new Uint8Array([255]));
  await tabraft.scan("g", { limit: 1, bytes: true });
  await tabraft.exportTo({ endpoints, prefix: "g" });
  await tabraft.delete("greeting", { timeoutMs: 5000 });
  await tabraft.importFrom({ endpoints, prefix: "g" });
  await tabraft.beside({ endpoints, ops: 20 });
  (await tabraft.watch(() => {}))();
  await Promise.all([tabraft.entry(index), tabraft.events({ index }), tabraft.history(), tabraft.check()]);
  await Promise.all([tabraft.traffic(), tabraft.settings(), tabraft.shareLink(), tabraft.reset()]);
  await Promise.all([tabraft.exportHistory(), tabraft.exportRun(), tabraft.snapshot(1)]);
  await tabraft.restore(await tabraft.exportSnapshot(), { cluster: "copy", nodes: 1 });
  await tabraft.load({ rate: 200, mix: { put: 50, get: 50 }, seconds: 0.1 });
  await tabraft.loadFigures();
  await tabraft.bench({ ops: 10 });
  await tabraft.measure({ fault: "pause", trials: 1 });
  await tabraft.removeNode(await tabraft.replace(await tabraft.addNode({ learner: true })));
  await tabraft.link(1, 2, { delayMs: 1, flapping: { downMs: 100 } });
  await tabraft.links();
  await tabraft.heal();
  await tabraft.disk(2, {});

  tabraftExperiments.list().forEach(({ id }) => tabraftExperiments.of(id));
  tabraftExperiments.add({
    id: "write",
    title: "A write",
    about: "It takes some time.",
    nodes: 3,
    steps: [{ page: "The page writes.", look: async (lab) => `It took ${(lab.took = await record("Lab", lab).writes("k"))} ms.` }],
    outcome: (lab) => [{ theory: "It takes time.", seen: `${lab.took} ms.`, holds: lab.took > 0, figures: { ms: lab.took } }],
  });
  await tabraftExperiments.run("write");
  /** @type {Tabraft.Lack} */
  const lack = record("Lack", { words: "Press Heal.", at: "heal", repair: tabraft.heal, isOnRequest: false, passes: false, back: 0 });
  const step = { look: () => "", broken: () => undefined, needs: [() => lack] };
  tabraftExperiments.add({ id: "large", title: "", about: "", nodes: 9, steps: [step], outcome: () => [] });
  tabraftExperiments.of("large");
  await tabraftExperiments.obstacle("large", 0);
  await tabraft.stop(1);
  await tabraftExperiments.obstacle("write", 0);
  await tabraftExperiments.startLink("write");
  await tabraftExperiments.startLink("lost-quorum");
  await tabraft.corrupt(1, { what: "snapshot", where: "last" });
  await tabraft.start(1);
  while (!(await tabraft.events({ since: 0 })).some(({ problemCode }) => problemCode)) await tabraft.status();

  for (const id of [1, 2]) {
    await tabraft.stop(id);
    await tabraft.corrupt(id, { what: "wal", where: "last" });
    await tabraft.start(id).catch((/** @type {Tabraft.ApiError} */ error) => error.code);
  }
  await tabraft.readDisk(1);
  await tabraft.snapshot(3);
  await tabraft.readDisk(3, { limit: 256, skipPairs: 0 });
  await tabraft.continueWithRest();
}

/** The fields that the calls above don't bring about: they need a wrong cluster, or a database that can't be deleted. */
const NOT_PROVOKED = ["Api.check.reason", "Api.reset.left.name", "Api.reset.left.reason"];

/** @type {Record<string, (endpoints: string) => Promise<unknown>>} */
const PAGES = {
  tabs: useTabs,
  etcd: () => tabraft.status(),
  archive: async () => {
    await tabraft.put("k", "v");
    await tabraft.archive();
    await tabraft.crash(1, { wipe: true });
    await tabraft.restoreFromArchive();
  },
  sim: async () => {
    await tabraft.time({ plays: false });
    await tabraft.time({ expire: 2 });
  },
  reset: () => tabraft.reset({ confirm: true }),
};

/** The names of the types of each field, by the name of an object's type. @type {Map<string, Map<string, string[]>>} */
const objects = new Map();
/** What the name of a type stands for. @type {Map<string, string[]>} */
const aliases = new Map();
/** What the page has and the file lacks, and the declared fields that the page has shown. */
const found = { wrong: new Set(), seen: new Set() };

/** Reads the subset of TypeScript that the file uses. Parameters are left to tsc. @param {string} text */
function parse(text) {
  /** @param {string} type */
  const names = (type) => type.match(/"[^"]*"|=>|[\w#]+/g) ?? [];
  text = text.replace(/\/\/.*|\/\*[^]*?\*\//g, "").replace(/\(\((.*?)\) =>/g, "=> (");
  while (/\([^()]*\)/.test(text)) text = text.replace(/(<T>)?\([^()]*\)(:?)/g, (_, _generic, colon) => (colon ? ": =>" : ""));
  // Give each object's type a name, beginning with the innermost.
  for (let object; (object = /\{([^{}=]|=>)*\}/.exec(text)); ) {
    const fields = new Map();
    for (const [, name, type] of object[0].matchAll(/(\w+)\??:([^;]*)/g)) {
      fields.set(name, [...(fields.get(name) ?? []), ...names(type)]);
    }
    text = text.replace(object[0], `#${objects.size}`);
    objects.set(`#${objects.size}`, fields);
  }
  for (const [, name, type] of text.matchAll(/type (\w+)(?:<T>)? =([^;]*)/g)) aliases.set(name, names(type));
}

/** @param {string[]} type @returns {string[]} */
const expand = (type) => type.flatMap((name) => expand(aliases.get(name) ?? []).concat(name));

/** Compares a value with a type. Items of an array have its type. @param {any} value @param {string[]} type @param {string} path */
function compare(value, type, path) {
  const all = expand(type);
  if (Array.isArray(value)) return value.forEach((item) => compare(item, type, path));
  const isOpaque = [value?.constructor.name, "Record"].some((name) => all.includes(name));
  if (value === undefined || (isOpaque && !all.some((name) => objects.has(name)))) return;
  if (value === null || typeof value !== "object") {
    const name = typeof value === "function" ? "=>" : value === null ? "null" : typeof value;
    const isKey = all.includes("keyof") && all.some((owner) => objects.get(owner)?.has(value));
    if (!isKey && !all.includes(name) && !all.includes(JSON.stringify(value))) found.wrong.add(`${path} is ${value}`);
    return;
  }
  const methods = [];
  for (let kind = value.constructor; kind.name.endsWith("Lab"); kind = Object.getPrototypeOf(kind)) {
    methods.push(...Object.getOwnPropertyNames(kind.prototype).slice(1));
  }
  for (const key of [...Object.keys(value), ...methods]) {
    const owners = all.filter((name) => objects.get(name)?.has(key));
    if (!owners.length) found.wrong.add(`${path}.${key} is not declared`);
    else compare(value[key], owners.flatMap((name) => objects.get(name)?.get(key) ?? []), `${path}.${key}`);
    for (const name of owners) found.seen.add(`${name}.${key}`);
  }
}

/** @template T @param {string} type @param {T} value */
const record = (type, value) => (compare(value, [type], type), value);

/** Has the results of all calls compared with their types. @param {string} type @param {Record<string, any>} api */
function watchResults(type, api) {
  const calls = objects.get(expand([type])[0]);
  for (const [name, call] of Object.entries(record(type, api))) {
    if (typeof call !== "function") continue;
    /** @param {unknown} result */
    const check = (result) => (compare(result, calls?.get(name) ?? [], `${type}.${name}`), result);
    api[name] = (/** @type {unknown[]} */ ...args) => {
      const result = call(...args);
      return result instanceof Promise ? result.then(check) : check(result);
    };
  }
}

/** The fields of a type, and of the types in them, that no page has shown. @param {string[]} type @param {string} path @returns {string[]} */
const unseen = (type, path) =>
  expand(type).flatMap((name) => [...(objects.get(name) ?? [])].flatMap(([key, inner]) =>
    found.seen.has(`${name}.${key}`) ? unseen(inner, `${path}.${key}`) : `${path}.${key}`));

/** @param {string} page @param {string} endpoints @param {string[]} seen What the pages before have shown. */
// eslint-disable-next-line no-unused-vars -- types.rs calls it.
async function usePage(page, endpoints, seen) {
  parse(await (await fetch("tabraft.d.ts")).text());
  found.seen = new Set(seen);
  // Some calls reload the page.
  navigation.addEventListener("navigate", (event) => event.preventDefault());
  watchResults("Api", tabraft);
  watchResults("Experiments", tabraftExperiments);
  await PAGES[page](endpoints);
  const missing = ["Api", "Experiments", "Lab"].flatMap((type) => unseen([type], type));
  return [[...found.wrong], missing.filter((path) => !NOT_PROVOKED.includes(path)), [...found.seen]];
}
