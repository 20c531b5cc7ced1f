// Keeps the files of one build, so that the page opens without its server. offline.js registers this on request.
//
// The server decides what its address shows, so each navigation asks it first. If it has tabraft or doesn't
// answer, the kept page opens. If it has something else, such as another project on the same port, that is
// shown. The kept files then stay for a while, because it may only be a sign-in page.
//
// A page gets stored files only of its own build. A new build waits until no page of the older one is open,
// or until the user chooses it in one of them.
// web/release fills in the next two lines. A build without a number is for development, and deletes what
// earlier builds have kept.
const BUILD = "";
const FILES = {};

const OURS = `tabraft ${registration.scope} `;
const CACHE = OURS + BUILD;
/// Held while caches are created or deleted.
const LOCK = `tabraft-caches:${registration.scope}`;
/// Stands for a build without a number.
const DEVELOPMENT = "development";
/// The cache entry that says since when the address has shown something else.
const ELSEWHERE = "since-elsewhere";
/// How long to wait for the server before the kept page opens, in milliseconds.
const PATIENCE_MS = 1_500;
/// How long to wait if the server had something else the last time, in milliseconds.
const LONG_PATIENCE_MS = 30_000;
/// How long to keep the files while the address shows something else, in milliseconds.
const KEPT_MS = 86_400_000;
/// Teachers and translators edit these on the server.
const EDITABLE = ["story.txt", "course.json", "exercises.json"];
/// The manual's files are kept only once somebody has read them.
const MANUAL = /^manual(\/|$)/;
let chosen = false;

addEventListener("install", (event) => event.waitUntil(BUILD ? keep() : skipWaiting()));
addEventListener("activate", (event) => event.waitUntil(BUILD ? begin() : retire()));
addEventListener("message", (event) => {
  if (event.data === "which") event.ports[0]?.postMessage(BUILD);
  if (event.data === "tidy") event.waitUntil(tidy());
  if (event.data === "store") event.waitUntil(keepAgain(event.ports[0]));
  if (event.data === "claim") event.waitUntil(clients.claim());
  if (event.data !== "use") return;
  chosen = true;
  event.waitUntil(skipWaiting());
});
addEventListener("fetch", (event) => {
  const { method, mode, url } = event.request;
  if (!BUILD || method !== "GET" || !url.startsWith(registration.scope)) return;
  const { pathname, searchParams } = new URL(url);
  const path = pathname.slice(new URL(registration.scope).pathname.length);
  const name = ["", "index", "index.html"].includes(path) ? "./" : path;
  if (MANUAL.test(path)) return event.respondWith(fromManual(event, manualName(path)));
  if (mode === "navigate") {
    // All devices of a room need the build of its server.
    if (name === "./" && !searchParams.has("room")) event.respondWith(openPage(event));
    return;
  }
  const own = Object.hasOwn(FILES, name);
  const build = searchParams.get("build");
  if (build === BUILD && EDITABLE.includes(name)) event.respondWith(fromEditable(event.request, name));
  else if (own && (hasHash(name) || build === BUILD)) event.respondWith(fromOwn(event.request, name));
  // Requested by an open page of another build.
  else if (build || hasHash(name)) event.respondWith(fromOthers(event.request, name, build));
  // Another project may have a file with this name.
  else if (own) event.respondWith(fromServer(event.request, name));
});

/// A name with a hash identifies its content.
const hasHash = (name) => /-[0-9a-f]{12,}[._]/.test(name);

/// `trunk serve` marks its answers. Its builds change all the time, also those with a number.
const isFromTrunk = (response) => response.headers.has("tabraft-development");

/// A proxy answers like this while the server behind it is down. 511 is a network's sign-in page.
const isServerDown = ({ status }) => status >= 500 && status !== 511;

/// Asks the server, but waits only so long for the beginning of its answer. The rest may take longer.
async function ask(request, patience) {
  const ending = new AbortController();
  const timer = setTimeout(() => ending.abort(), patience);
  try {
    return await fetch(request, { cache: "no-cache", signal: ending.signal });
  } finally {
    clearTimeout(timer);
  }
}

/// Returns what the server has at an address: `response` if it answers, and `build` if that is tabraft's
/// page.
async function look(request) {
  try {
    // Bypass the browser's cache, which may have an older page. Don't wait forever, because browsers limit
    // the number of requests to a server.
    const response = await ask(request, LONG_PATIENCE_MS);
    if (isServerDown(response)) return {};
    if (isFromTrunk(response)) return { response, build: DEVELOPMENT };
    return { response, build: response.ok && buildIn(await beginningOf(response.clone())) };
  } catch {
    return {};
  }
}

/// Reads the beginning of a page. Some pages never end.
async function beginningOf(response) {
  if (!response.body) return "";
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let text = "";
  while (text.length < 65_536) {
    const { done, value } = await Promise.race([reader.read(), after(PATIENCE_MS, { done: true })]);
    if (done) break;
    text += value;
  }
  reader.cancel().catch(() => {});
  return text;
}

/// Returns the build of a page, even if a hosting service has rewritten it. Returns an empty string if the
/// page isn't tabraft's.
function buildIn(page) {
  // Only tabraft's page names its program like this.
  if (!/data-wasm=["']?[^"'\s>]*app-[^"'\s>]*\.wasm/.test(page)) return "";
  const [meta = ""] = page.match(/<meta[^>]*\bname=["']?build\b[^>]*>/i) ?? [];
  return meta.match(/[0-9a-f]{16}/)?.[0] ?? DEVELOPMENT;
}

const after = (ms, value) => new Promise((done) => setTimeout(done, ms, value));

async function openPage(event) {
  const cache = await caches.open(CACHE);
  const [kept, since] = await Promise.all([cache.match("./"), cache.match(ELSEWHERE)]);
  if (!kept) return giveUp(event.request);
  const looking = look(event.request);
  const noted = looking.then((found) => note(found, cache, since));
  event.waitUntil(noted);
  const found = await Promise.race([looking, after(since ? LONG_PATIENCE_MS : PATIENCE_MS, {})]);
  const isKept = !found.response || (found.build && found.build !== DEVELOPMENT);
  return isKept ? kept : found.response;
}

/// Records whether the address still shows tabraft, and deletes the files if it hasn't for a long time.
async function note({ response, build }, cache, since) {
  if (!response) return;
  if (build) {
    if (since) await cache.delete(ELSEWHERE);
    return;
  }
  if (!since) await cache.put(ELSEWHERE, new Response(String(Date.now())));
  const isLong = since && Date.now() - Number(await since.text()) > KEPT_MS;
  if (!isLong && !(await isGone())) return;
  // Open pages may still need the files.
  if ((await openBuilds()).size) return;
  await forget();
  await registration.unregister();
}

/// Whether the server no longer has tabraft's service worker. A sign-in page would answer this request, too.
async function isGone() {
  try {
    const { status } = await fetch("./sw.js", { cache: "no-store" });
    return status === 404 || status === 410;
  } catch {
    return false;
  }
}

async function fromServer(request, name) {
  const kept = () => caches.match(name, { cacheName: CACHE });
  try {
    const response = await ask(request, PATIENCE_MS);
    return response.status < 500 ? response : (await kept()) ?? response;
  } catch {
    return (await kept()) ?? fetch(request);
  }
}

async function fromOwn(request, name) {
  const kept = await caches.match(name, { cacheName: CACHE });
  // The visitor may have removed the copy while this page was open.
  return kept ?? ((await caches.has(CACHE)) ? giveUp(request) : fetch(request));
}

/// Keeps the server's newest text. A sign-in page is no such text, and that of another build is for another program.
async function fromEditable(request, name) {
  const [response, { build }] = await Promise.all([fromServer(request, name), Promise.race([look("./"), after(PATIENCE_MS, {})])]);
  if (build !== BUILD || !response.ok || response.headers.get("content-type")?.includes("html")) return (await caches.match(name, { cacheName: CACHE })) ?? response;
  const bytes = await response.arrayBuffer();
  // The disk may be full.
  if (await caches.has(CACHE)) await (await caches.open(CACHE)).put(name, new Response(bytes)).catch(() => {});
  return new Response(bytes);
}

/// The name of a file of the manual. Some servers leave out `.html` or `index.html`.
function manualName(path) {
  if (/^manual\/?$/.test(path)) return "manual/index.html";
  return path.includes(".") ? path : `${path}.html`;
}

/// Returns the server's file of the manual and keeps it. Without the server, returns the kept file or an explanation.
async function fromManual(event, name) {
  const { request } = event;
  const kept = await caches.match(name, { cacheName: CACHE });
  const response = await (kept ? ask(request, PATIENCE_MS) : fetch(request)).catch(() => Response.error());
  // The disk may be full.
  if (response.status === 200) event.waitUntil(keepIfOwn(name, response.clone()).catch(() => {}));
  if (response.type !== "error" && !isServerDown(response)) return response;
  return kept ?? (request.mode === "navigate" ? explainMissingChapter() : response);
}

/// Keeps a file of the manual, unless the server has another build by now, or shows a sign-in page.
async function keepIfOwn(name, response) {
  const [file, { build }] = await Promise.all([response.blob(), look("./")]);
  if (build === BUILD && (await caches.has(CACHE))) await (await caches.open(CACHE)).put(name, new Response(file));
}

/// The names of the manual's files that these caches have.
async function keptManual(cacheNames) {
  const names = new Set();
  for (const cacheName of cacheNames) {
    // Opening a cache that was deleted would create it again.
    if (!(await caches.has(cacheName))) continue;
    for (const { url } of await (await caches.open(cacheName)).keys()) names.add(url.slice(registration.scope.length));
  }
  return [...names].filter((name) => MANUAL.test(name));
}

/// Gets this build's version of the chapters that were read in earlier builds.
async function renewManual() {
  const names = await keptManual((await caches.keys()).filter((cacheName) => cacheName.startsWith(OURS)));
  await Promise.allSettled(names.map(async (name) => {
    const response = await fetch(name, { cache: "no-cache" });
    if (response.status === 200) await keepIfOwn(name, response);
  }));
}

/// A page that says why a chapter can't be shown, and links to the chapters that can.
async function explainMissingChapter() {
  const chapters = (await keptManual([CACHE])).filter((name) => name.endsWith(".html"));
  const links = await Promise.all(chapters.map(async (name) => {
    const html = await (await caches.match(name, { cacheName: CACHE }))?.text();
    const title = html?.match(/<title>([^<]*) · /)?.[1];
    return title ? `<li><a href="${registration.scope}${name}">${title}</a></li>` : "";
  }));
  const page = `<!doctype html>
    <html lang="en">
    <meta charset="utf-8" />
    <meta name="viewport" content="width=device-width, initial-scale=1" />
    <meta name="color-scheme" content="dark light" />
    <link rel="icon" href="${registration.scope}icons/tabraft.svg" />
    <title>Not available offline · tabraft manual</title>
    <main data-testid="missing-chapter" style="max-width: 40rem; margin: 2rem auto; padding: 0 1rem; font: 1rem/1.6 sans-serif">
      <h1 style="line-height: 1.2">This part of the manual is not available offline</h1>
      <p>tabraft's server can't be reached, and your browser stores only the chapters that you have opened before.
        Reload this page when you are online again, or when the server is running again.</p>
      ${links.length ? `<p>You can read these chapters now:</p><ul>${links.join("")}</ul>` : ""}
    </main>`;
  return new Response(page, { status: 503, headers: { "content-type": "text/html; charset=utf-8" } });
}

/// If one file is missing, deletes all of them. If the visitor has asked for the copy, offline.js stores it again.
async function giveUp(request) {
  await caches.delete(CACHE);
  await registration.unregister();
  return fetch(request);
}

async function fromOthers(request, name, build) {
  for (const cacheName of await caches.keys()) {
    if (!cacheName.startsWith(OURS) || cacheName === CACHE) continue;
    if (build && cacheName !== OURS + build) continue;
    const kept = await caches.match(name, { cacheName });
    if (kept) return kept;
  }
  return fetch(request);
}

/// Stores all of the page's own files or none. Each must be as it was built, because the server may just be receiving another
/// build.
async function keep() {
  await navigator.locks.request(LOCK, async () => {
    const cache = await caches.open(CACHE);
    try {
      const results = await Promise.allSettled(Object.entries(FILES).map(async ([name, digest]) => {
        const file = await get(name, digest);
        if (file) await cache.put(name, file);
      }));
      // The first in the list, not in time. Otherwise a notice that was dismissed would return with another file.
      const failed = results.find(({ status }) => status === "rejected");
      if (failed) throw failed.reason;
      await renewManual();
    } catch (error) {
      await caches.delete(CACHE);
      // The page tells the user that it won't open without its server, and why.
      const pages = await clients.matchAll({ type: "window", includeUncontrolled: true });
      for (const page of pages) page.postMessage({ unkept: error.message, scope: registration.scope });
      throw error;
    }
  });
}

/// Stores the files after the visitor has removed them. Answers with the reason for a failure, or an empty string.
async function keepAgain(port) {
  port.postMessage(await keep().then(() => "", ({ message }) => message));
}

/// Returns a file to keep, or nothing if the page can do without it.
async function get(name, digest) {
  const response = await fetch(asAsked(name), { cache: "no-cache" });
  if (isFromTrunk(response)) throw new Error("Builds of “trunk serve” change all the time.");
  const runs = name === "./" || /\.(js|wasm|css)$/.test(name);
  if (!response.ok) {
    if (runs) throw new Error(`The server answers ${response.status} for ${name}.`);
    return undefined;
  }
  const bytes = await response.arrayBuffer();
  if (runs && !(await isAsBuilt(name, digest, bytes))) {
    throw new Error(`The server does not send ${name === "./" ? "the page" : name} as it was built.`);
  }
  // A redirected response can't open a page. Without `vary`, the file matches every request.
  const headers = new Headers(response.headers);
  for (const header of ["vary", "content-encoding", "content-length"]) headers.delete(header);
  return new Response(bytes, { headers });
}

/// Whether a file belongs to this build. Hosting services may add to the page and change line endings.
async function isAsBuilt(name, digest, bytes) {
  if (await digestOf(bytes) === digest) return true;
  if (name.endsWith(".wasm")) return false;
  const text = new TextDecoder().decode(bytes);
  if (name === "./") return text.includes(BUILD);
  return await digestOf(new TextEncoder().encode(text.replaceAll("\r\n", "\n"))) === digest;
}

async function digestOf(bytes) {
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
  return Array.from(digest, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/// The address that pages use, so that the file is already in the browser's cache.
const asAsked = (name) => (name === "./" || hasHash(name) ? name : `${name}?build=${BUILD}`);

async function begin() {
  if (chosen) {
    const all = await clients.matchAll({ type: "window", includeUncontrolled: true });
    for (const page of all) page.postMessage({ use: BUILD, scope: registration.scope });
  }
  await tidy();
}

/// The builds that have open pages.
async function openBuilds() {
  const { held } = await navigator.locks.query();
  const pages = held.filter(({ name }) => name.startsWith("tabraft-page:"));
  return new Set(pages.map(({ name }) => name.slice("tabraft-page:".length)));
}

/// Deletes the files of builds without open pages.
async function tidy() {
  await navigator.locks.request(LOCK, { ifAvailable: true }, async (lock) => {
    // A waiting build has no page yet.
    if (!lock || registration.installing || registration.waiting) return;
    const open = await openBuilds();
    for (const name of await caches.keys()) {
      if (!name.startsWith(OURS) || name === CACHE) continue;
      if (!open.has(name.slice(OURS.length))) await caches.delete(name);
    }
  });
}

async function forget() {
  for (const name of await caches.keys()) {
    if (name.startsWith(OURS)) await caches.delete(name);
  }
}

async function retire() {
  await forget();
  await registration.unregister();
  // Don't wait for this: the pages ask this worker first, and it isn't finished yet.
  for (const page of await clients.matchAll({ type: "window" })) page.navigate(page.url).catch(() => {});
}
