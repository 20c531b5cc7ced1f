// Offers new versions of the page. All tabs should run the same build, so choosing a new one in any tab reloads the others too.
//
// With an offline copy, the service worker finds and stores new builds. Without one, the tab asks the server.

const SCOPE = new URL("./", document.baseURI).href;
const HOUR_MS = 3_600_000;
const MINUTE_MS = 60_000;
const RELOADS = "All its open tabs reload and their nodes restart. Stored data stays.";
const NEW_VERSION = `A new version of tabraft is available. ${RELOADS}`;
const OTHER_COPY = `This browser has stored a different version of tabraft than the one on this page. ${RELOADS}`;
const OLD_TABS = "Other tabs still run an earlier version of tabraft. With the new version, they reload and their nodes restart. "
  + "Stored data stays.";

/** @typedef {() => Promise<ServiceWorkerRegistration | undefined>} FindCopy */

const build = document.querySelector("meta[name=build]")?.getAttribute("content");
const place = /** @type {HTMLElement} */ (document.getElementById("version"));
/** Tabs announce their builds here (`runs`), and the build that the visitor has chosen (`use`). */
const tabs = new BroadcastChannel(`tabraft-builds:${SCOPE}`);
/** The offer that is shown. @type {{ sentence: string, use: () => void } | undefined} */
let shown;

/**
 * @param {string} sentence
 * @param {() => void} use
 */
function offer(sentence, use) {
  const isShown = shown?.sentence === sentence;
  shown = { sentence, use };
  if (isShown) return;
  const notice = document.createElement("p");
  notice.className = "notice";
  const text = document.createElement("span");
  text.textContent = sentence;
  const button = document.createElement("button");
  button.type = "button";
  button.dataset.testid = "use-version";
  button.textContent = "Use the new version";
  button.addEventListener("click", () => shown?.use());
  notice.append(text, button);
  place.replaceChildren(notice);
}

function withdrawOffer() {
  shown = undefined;
  place.replaceChildren();
}

/** @param {string} chosen The build that the visitor has chosen in any tab. */
function switchTo(chosen) {
  if (chosen === build) withdrawOffer();
  else location.reload();
}

/**
 * Asks a service worker for its build.
 * @param {ServiceWorker} worker
 * @returns {Promise<string>}
 */
const buildOf = (worker) => new Promise((done) => {
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = ({ data }) => done(data);
  worker.postMessage("which", [port2]);
});

/**
 * Offers the builds that the service worker stores.
 * @param {ServiceWorkerRegistration} copy
 */
async function followCopy(copy) {
  const use = () => (copy.waiting ? copy.waiting.postMessage("use") : location.reload());
  const look = () => copy.waiting && offer(NEW_VERSION, use);
  const followNewWorker = () => copy.installing?.addEventListener("statechange", look);
  copy.addEventListener("updatefound", followNewWorker);
  followNewWorker();
  look();

  const { active } = copy;
  if (!active) return;
  active.postMessage("tidy");
  const stored = await buildOf(active);
  // A page that was opened before the service worker became active isn't controlled by it yet.
  if (stored === build && !navigator.serviceWorker.controller) active.postMessage("claim");
  if (stored !== build && !copy.installing && !copy.waiting) offer(OTHER_COPY, use);
}

/** The build that the server has now, if it answers with a release build. */
async function buildOnServer() {
  const page = await fetch(SCOPE, { cache: "no-store" }).then((response) => response.text()).catch(() => "");
  // Hosting services may rewrite the page.
  const [meta = ""] = page.match(/<meta[^>]*\bname=["']?build\b[^>]*>/i) ?? [];
  return meta.match(/[0-9a-f]{16}/)?.[0];
}

/**
 * Offers the server's build if this tab or another one doesn't run it.
 * @param {string} [other] The build of another tab, if that differs from this tab's.
 */
async function compareWithServer(other) {
  const newest = await buildOnServer();
  if (!newest) return;
  const use = () => {
    tabs.postMessage({ use: newest });
    switchTo(newest);
  };
  if (newest !== build) return offer(NEW_VERSION, use);
  // The server has gone back to this build.
  if (shown?.sentence === NEW_VERSION) withdrawOffer();
  if (!other) return;
  offer(OLD_TABS, use);
  // Each tab holds the lock of its build: start.js.
  await navigator.locks?.request(`tabraft-page:${other}`, () => shown?.sentence === OLD_TABS && withdrawOffer());
}

/** @param {FindCopy} findCopy */
export async function watch(findCopy) {
  /** @type {ServiceWorkerRegistration | undefined} */
  let followed;
  /** The visitor may store or remove the copy at any time, in any tab. */
  const currentCopy = async () => {
    const copy = await findCopy();
    if (copy && copy !== followed) followCopy((followed = copy));
    return copy;
  };
  /** @param {string} [other] The build of another tab, if that differs from this tab's. */
  const lookForUpdate = async (other) => {
    const copy = await currentCopy();
    // If the server isn't reachable, the next look tries again.
    await (copy ? copy.update() : compareWithServer(other)).catch(() => {});
  };

  const container = navigator.serviceWorker;
  // The origin may have other copies of the page.
  container?.addEventListener("message", ({ data }) => data?.scope === SCOPE && data.use && switchTo(data.use));
  container?.startMessages();
  container?.ready.then(currentCopy);

  tabs.onmessage = ({ data }) => {
    if (data?.use) return switchTo(data.use);
    if (!data?.runs || data.runs === build) return;
    if (!data.isReply) tabs.postMessage({ runs: build, isReply: true });
    lookForUpdate(data.runs);
  };
  tabs.postMessage({ runs: build });

  // A page may stay open for days.
  setInterval(lookForUpdate, HOUR_MS);
  let lookedMs = Date.now();
  document.addEventListener("visibilitychange", () => {
    if (document.hidden || Date.now() - lookedMs < MINUTE_MS) return;
    lookedMs = Date.now();
    lookForUpdate();
  });
  // This page may have come from the HTTP cache. With a copy, the browser has looked for an update when it opened the page.
  if (!(await currentCopy())) await compareWithServer();
}
