// Starts the page's program, whose file names Trunk has written into the page. Looks after new versions once
// the page is open and idle.
const meta = (name) => document.querySelector(`meta[name=${name}]`);
const build = meta("build").content;
const program = meta("program");
const here = (name) => new URL(name, document.baseURI);
/// The program mends the address when it starts: address/repair.rs. Until then, it is only a guess at what to download.
const parameters = new URLSearchParams(location.search);
/// A room must be entered before that. Its code has no punctuation.
const room = parameters.get("room")?.replace(/[^a-z\d]+$/i, "");
const hasTabs = !["engine", "etcd", "room", "logs", "puzzle", "story"].some((name) => parameters.has(name));
const isSimulated = parameters.get("engine") === "sim" || ["logs", "puzzle", "story"].some((name) => parameters.has(name));
/// Whether this tab was opened for a node. Somebody waits for that node then.
const isForNode = hasTabs && /^\d/.test(parameters.get("host"));

/// Scripts may use `tabraftExperiments` as soon as `tabraft` is there. Some hosting services run this file after the event.
const scriptsHaveRun = new Promise((done) => {
  for (const name of ["DOMContentLoaded", "load", "tabraftexperiments"]) addEventListener(name, done);
  if (document.readyState === "complete") done();
});

let completed;
const whole = new Promise((done) => (completed = done));
/// Until the whole program is there, the page holds a lock that keeps service workers from taking it over.
const isHeld = new Promise((held) => {
  if (!navigator.locks) return held();
  navigator.locks.request("tabraft-loading", { mode: "shared" }, () => (held(), whole)).catch(held);
});

/// Compiles the program while it is being downloaded, if the server sends it with the type for WebAssembly.
async function compile(address) {
  const response = await fetch(address);
  if (!response.ok) throw new Error(`The server answers ${response.status}.`);
  const streams = response.headers.get("content-type") === "application/wasm";
  return streams ? WebAssembly.compileStreaming(response) : WebAssembly.compile(await response.arrayBuffer());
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
  tabraftWorkerProgram(here(`worker_bg.wasm?build=${build}`)).catch(() => {});
  earlyWorker = globalThis.tabraftWorker(here(`worker_loader.js?build=${build}`));
  earlyWorker.addEventListener("error", () => (earlyWorker = undefined));
}

function preload(...names) {
  for (const name of names) fetch(here(`${name}?build=${build}`)).then((response) => response.blob()).catch(() => {});
}

/// Loads a style sheet that most pages don't need. The page also opens if that fails.
function loadStyles(name) {
  return new Promise((done) => {
    const link = { rel: "stylesheet", href: here(`${name}?build=${build}`), onload: done, onerror: done };
    document.head.append(Object.assign(document.createElement("link"), link));
  });
}

/// Loads the workers' files while the page's program starts, if this page will probably host nodes.
function preloadWorkers() {
  if (!build || !hasTabs || parameters.has("host")) return;
  // The workers report what is wrong with them.
  tabraftWorkerProgram(here(`worker_bg.wasm?build=${build}`)).catch(() => {});
  preload("worker_loader.js", "worker.js");
}

/// Whether the whole program must be there before it starts. Otherwise, rest.js may have to make a synchronous request.
/// Meanwhile, Firefox would pass messages to the program, which doesn't expect any. Through a service worker, Chromium would
/// never end the request. Rooms and simulations need the rest at once.
function needsAll() {
  return room || isSimulated || "mozInnerScreenX" in window || navigator.serviceWorker?.controller;
}

/// Until now, the program calls only what it needs: program.rs
function announceWhole() {
  document.documentElement.dataset.whole = "";
  dispatchEvent(new Event("tabraftwhole"));
}

/// A request on a connection that a room's Wi-Fi has dropped never ends. The network may only be slow, so each try gets more time.
function reloadLater() {
  const patienceMs = history.state?.patienceMs ?? 60_000;
  return setTimeout(() => {
    history.replaceState({ patienceMs: 2 * patienceMs }, "");
    location.reload();
  }, patienceMs);
}

async function open() {
  const reloading = room && reloadLater();
  // Compile it while its JavaScript is loading.
  const compiled = compile(here(program.dataset.wasm));
  const loaded = import(here(program.content));
  const sheets = ["puzzle", "story"];
  const styles = Promise.all(sheets.map((name) => parameters.has(name) && loadStyles(`${name}.css`)));
  compiled.then(preloadWorkers, () => {});
  // The simulation's worker then finds its files in the cache.
  if (build && isSimulated) preload("simulation_bg.wasm", "simulation_loader.js", "simulation.js");
  try {
    // Let the browser open its database storage in the meantime.
    self.indexedDB?.databases?.().catch(() => {});
    if (isForNode) startWorkerEarly();
  } catch {
    // The program reports problems with the browser's storage and workers.
  }
  const { default: start, fetchRest, loadRest } = await loaded;
  await isHeld;
  const rest = needsAll() && fetchRest?.(compile).catch(() => {});
  const module = await compiled;
  await rest;
  await styles;
  await scriptsHaveRun;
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
  if (room) {
    const { default: enter } = await import(here("room/page.js"));
    clearTimeout(reloading);
    await enter(room);
  }
  // Drawing the hidden views would hold up the node.
  if (!loadRest && !isForNode) announceWhole();
  await start({ module_or_path: module });
  const mended = new URLSearchParams(location.search);
  const wasMissed = (name) => mended.has(name) && !parameters.has(name);
  for (const name of sheets.filter(wasMissed)) loadStyles(`${name}.css`);
  if (wasMissed("room")) location.reload();
  return loadRest;
}

/// Loads and keeps what the page doesn't need at first.
async function complete(loadRest) {
  // The page itself reports what keeps it from opening.
  await window.tabraft?.ready.catch(() => {});
  // Let the cluster elect a leader and answer the first write. A tab for a node joins a cluster whose past it must show.
  await new Promise((over) => setTimeout(over, isForNode ? 500 : 2000));
  await loadRest?.(compile);
  completed();
  announceWhole();
  if (!build || !navigator.serviceWorker) return;
  if (isSimulated) navigator.serviceWorker.ready.then(({ active }) => active?.postMessage("lessons"));
  const idle = window.requestIdleCallback ?? ((then) => setTimeout(then, 1000));
  // If the server has ended meanwhile, the next visit looks for new versions.
  idle(() => import(here(`version.js?build=${build}`)).then((version) => version.watch(build), () => {}));
}

/// Many servers don't say how long the page may be cached, and browsers then assume hours. If the address
/// shows something else by now, the next visit must not get this page from the cache.
function refresh() {
  if (!navigator.serviceWorker?.controller) fetch(location.href, { cache: "no-cache" }).catch(() => {});
}

/// The browser didn't let this tab close itself: window.rs
function showClosed() {
  const line = document.getElementById("loading-text");
  // loading.js must not report here that the page is slow.
  line.removeAttribute("id");
  line.textContent = "This tab has left the cluster, so its nodes have crashed. Their disks are kept.";
  const link = Object.assign(document.createElement("a"), { href: location.search.replace(/closed&?/, ""), textContent: "Reopen this tab" });
  link.dataset.testid = "reopen";
  line.after(link);
  document.title = "Closed · tabraft";
}

if (/^\?closed(&|$)/.test(location.search)) {
  showClosed();
} else {
  open().then((loadRest) => {
    refresh();
    complete(loadRest);
  }, (error) => {
    console.error(error);
    tabraftLoading.failed([program.content, program.dataset.wasm], error);
  });
}
