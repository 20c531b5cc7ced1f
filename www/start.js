// Starts the page's program, whose file names are in the page. Looks after new versions once
// the page is open and idle.
const meta = (name) => document.querySelector(`meta[name=${name}]`);
const build = meta("build").content;
const program = meta("program");
const here = (name) => new URL(name, document.baseURI);
const parameters = new URLSearchParams(location.search);
/// A room must be entered before the program starts.
const room = parameters.get("room");
const hasTabs = !["engine", "etcd", "room", "logs", "puzzle", "story"].some((name) => parameters.has(name));
const isSimulated = parameters.get("engine") === "sim" || ["logs", "puzzle", "story"].some((name) => parameters.has(name));
/// Whether this tab was opened for a node. Somebody waits for that node then.
const isForNode = hasTabs && /^\d/.test(parameters.get("host"));

/// Scripts may use `tabraftExperiments` as soon as `tabraft` is there. Some hosting services run this file after the event.
const scriptsHaveRun = new Promise((done) => {
  for (const name of ["DOMContentLoaded", "load", "tabraftexperiments"]) addEventListener(name, done);
  if (document.readyState === "complete") done();
});

/// Compiles a wasm module while it is being downloaded, if the server sends it with the type for WebAssembly.
async function compile(address, onBytes = () => {}) {
  const response = await request(address);
  follow(response.clone(), onBytes).catch(() => {});
  const streams = response.headers.get("content-type") === "application/wasm";
  return streams ? WebAssembly.compileStreaming(response) : WebAssembly.compile(await response.arrayBuffer());
}

async function request(address) {
  const response = await fetch(address);
  if (!response.ok) throw new Error(`The server answers ${response.status}.`);
  return response;
}

/// Reads a response to its end, and tells loading.js that the download hasn't stalled.
async function follow(response, onBytes = () => {}) {
  const reader = response.body.getReader();
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    tabraftLoading.advanced();
    onBytes(chunk.value.length);
  }
}

function showProgress(bytes) {
  const bar = document.getElementById("loading-progress");
  if (bar) Object.assign(bar, { max: program.dataset.bytes, value: bar.value + bytes });
}

let workerProgram;
/// The workers' program, compiled once for all of them: workers/connection.rs
globalThis.tabraftWorkerProgram = (address) => (workerProgram ??= compile(address));

/// A worker that was started before the page's program, and has not failed.
let earlyWorker;
/// A worker that waits for its first message: workers/connection.rs
globalThis.tabraftWorker = (address) => {
  const worker = earlyWorker ?? new Worker(address, { type: "module" });
  earlyWorker = undefined;
  return worker;
};

/// Starts a node's worker beside the page's program.
function startWorkerEarly() {
  earlyWorker = globalThis.tabraftWorker(here(`worker_loader.js?build=${build}`));
  earlyWorker.addEventListener("error", () => (earlyWorker = undefined));
}

/// Loads a style sheet that most pages don't need. The page also opens if that fails.
function loadStyles(name) {
  return new Promise((done) => {
    const link = { rel: "stylesheet", href: here(`${name}?build=${build}`), onload: done, onerror: done };
    document.head.append(Object.assign(document.createElement("link"), link));
  });
}

/// Downloads the files of the workers that this tab will probably start. The workers report what is wrong with them.
function preloadWorkers() {
  const file = (name) => here(`${name}?build=${build}`);
  const preload = (...names) => names.map((name) => request(file(name)).then(follow));
  // Browsers don't cache a development build.
  if (!build) return [];
  if (isSimulated) return preload("simulation_bg.wasm", "simulation_loader.js", "simulation.js");
  if (!hasTabs || (parameters.has("host") && !isForNode)) return [];
  return [tabraftWorkerProgram(file("worker_bg.wasm")), ...preload("worker_loader.js", "worker.js")];
}

async function open() {
  const downloads = Promise.all([
    compile(here(program.dataset.wasm), showProgress),
    import(here(program.content)),
    room && import(here("room/page.js")),
    Promise.allSettled(preloadWorkers()),
    scriptsHaveRun,
    ...["puzzle", "story"].map((name) => parameters.has(name) && loadStyles(`${name}.css`)),
  ]);
  try {
    // Let the browser open its database storage in the meantime.
    self.indexedDB?.databases?.().catch(() => {});
    if (isForNode) startWorkerEarly();
  } catch {
    // The program reports problems with the browser's storage and workers.
  }
  const [module, { default: start }, roomScript] = await downloads;
  await tabraftLoading.checked();
  if (tabraftLoading.isReloading()) return;
  tabraftLoading.arrived();
  // A prerendered page may never be shown, so it must not host nodes or hold locks.
  if (document.prerendering) {
    await new Promise((shown) => document.addEventListener("prerenderingchange", shown, { once: true }));
  }
  if (build) {
    // The files of this build are kept as long as a page holds this lock.
    navigator.locks?.request(`tabraft-page:${build}`, { mode: "shared" }, () => new Promise((release) => {
      addEventListener("pagehide", release);
    })).catch(() => {});
  }
  if (room) await roomScript.default(room);
  await start({ module_or_path: module });
}

const importOwn = (name) => import(here(`${name}?build=${build}`));
/// A development build changes all the time. A room can't work without its server, which decides its build.
const isRelease = Boolean(build) && !room;

if (isRelease && navigator.serviceWorker) {
  /// Calls a function of offline.js: page/offline_copy.rs
  globalThis.tabraftOfflineCopy = async (name) => (await importOwn("offline.js"))[name]();
  addEventListener("appinstalled", () => globalThis.tabraftOfflineCopy("storeUnattended"));
}

/// Looks for new versions, and stores the page if it is an installed app.
async function followVersions() {
  if (!isRelease) return;
  // The page itself reports what keeps it from opening.
  await window.tabraft?.ready.catch(() => {});
  // Let the cluster elect a leader and answer the first write.
  await new Promise((over) => setTimeout(over, 2000));
  await new Promise((idle) => (window.requestIdleCallback ? requestIdleCallback(idle) : setTimeout(idle, 1000)));
  // If the server has ended meanwhile, the next visit looks for new versions.
  const [offline, version] = await Promise.all(["offline.js", "version.js"].map(importOwn)).catch(() => []);
  if (!version) return;
  version.watch(offline.find);
  offline.storeIfWanted();
}

/// Many servers don't say how long the page may be cached, and browsers then assume hours. If the address
/// shows something else by now, the next visit must not get this page from the cache.
function refresh() {
  if (!navigator.serviceWorker?.controller) fetch(location.href, { cache: "no-cache" }).catch(() => {});
}

/// The browser didn't let this tab close itself: window.rs
function showClosed() {
  const line = document.getElementById("loading-text");
  tabraftLoading.arrived();
  line.textContent = "This tab has left the cluster, so its nodes have crashed. Their disks are kept.";
  const link = Object.assign(document.createElement("a"), { href: location.search.replace(/closed&?/, ""), textContent: "Reopen this tab" });
  link.dataset.testid = "reopen";
  line.after(link);
  document.title = "Closed · tabraft";
}

if (/^\?closed(&|$)/.test(location.search)) {
  showClosed();
} else {
  open().then(() => {
    refresh();
    followVersions();
  }, (error) => {
    console.error(error);
    tabraftLoading.failed([program.content, program.dataset.wasm], error);
  });
}
