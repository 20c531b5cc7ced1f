// Stores the page for offline use, and removes that copy again. The copy is a service worker (sw.js) and its cache.
//
// It is made only if the visitor asks for it or installs the page, because it disturbs crash experiments. Chromium may kill
// the service worker with a tab, and Firefox may miscount its storage after a power cut: docs/limits.md.

const SCOPE = new URL("./", document.baseURI).href;
/** sw.js has the same names for its caches and their lock. */
const CACHES = `tabraft ${SCOPE} `;
const CACHES_LOCK = `tabraft-caches:${SCOPE}`;
/** The key of the visitor's last choice: "stored" or "removed". */
const CHOICE = `tabraft.offline-copy/${SCOPE}`;
/** The key of the last failure whose notice the visitor has dismissed. */
const DISMISSED = "tabraft:needs-server";
/** How long after a failed installation its reason may arrive, in milliseconds. */
const REASON_MS = 1_000;

/**
 * @type {{ look(address: string): Promise<string>, notice(text: string, onDismissed: () => void): void }}
 * From loading.js.
 */
const loading = Reflect.get(globalThis, "tabraftLoading");
const container = navigator.serviceWorker;

/**
 * Reads a key of `localStorage`, which the browser may refuse.
 * @param {string} key
 */
function recall(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

/**
 * @param {string} key
 * @param {string} value
 */
function remember(key, value) {
  try {
    localStorage.setItem(key, value);
  } catch (error) {
    console.warn(`tabraft: could not store ${key}:`, error);
  }
}

async function cacheNames() {
  return (await caches.keys()).filter((name) => name.startsWith(CACHES));
}

/** The service worker of this folder. One of a folder above belongs to something else. */
async function ownRegistration() {
  const registration = await container?.getRegistration(SCOPE).catch(() => undefined);
  return registration?.scope === SCOPE ? registration : undefined;
}

/** Returns the registration of the copy's service worker, if there is a copy. */
export async function find() {
  const registration = await ownRegistration();
  return registration?.active && (await cacheNames()).length > 0 ? registration : undefined;
}

export async function isStored() {
  return Boolean(await find());
}

/** @param {unknown} error Why the browser has not registered the service worker. */
async function whyNotRegistered(error) {
  const address = `${SCOPE}sw.js`;
  const fault = await loading.look(address);
  if (fault) return fault;
  // Firefox doesn't register a service worker if the server forbids storing its file.
  const rules = await fetch(address, { cache: "no-cache" }).then(({ headers }) => headers.get("cache-control"), () => "");
  return /no-store/i.test(rules ?? "") ? "The server forbids that (Cache-Control: no-store)." : `The browser refuses it (${error}).`;
}

/**
 * Waits until a new service worker is active, or has failed.
 * @param {ServiceWorker} worker
 * @returns {Promise<boolean>}
 */
function becomesActive(worker) {
  return new Promise((done) => {
    const look = () => {
      if (worker.state === "activated" || worker.state === "redundant") done(worker.state === "activated");
    };
    worker.addEventListener("statechange", look);
    look();
  });
}

/**
 * Has an active service worker store its files again. Returns why it has failed, or an empty string.
 * @param {ServiceWorker} worker
 * @returns {Promise<string>}
 */
function refill(worker) {
  return new Promise((done) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = ({ data }) => done(data);
    worker.postMessage("store", [port2]);
  });
}

async function install() {
  // This one has lost its files, or is another project's.
  const former = await ownRegistration();
  if (former?.active) await former.unregister();
  /** @type {Promise<string>} */
  const reason = new Promise((done) => {
    container.addEventListener("message", ({ data }) => data?.scope === SCOPE && data.unkept && done(data.unkept));
    container.startMessages();
  });
  const registration = await container.register(`${SCOPE}sw.js`).catch(async (error) => {
    throw new Error(await whyNotRegistered(error));
  });
  const worker = registration.active ?? registration.installing ?? registration.waiting;
  if (!worker || !(await becomesActive(worker))) {
    /** @type {Promise<string>} */
    const silence = new Promise((done) => setTimeout(done, REASON_MS, "The browser gave no reason."));
    throw new Error(await Promise.race([reason, silence]));
  }
  // While a removed service worker still controls a tab, Chromium brings it back instead of installing a new one.
  const failure = !(await find()) && (await refill(worker));
  if (!failure) return;
  await registration.unregister();
  throw new Error(failure);
}

/** Resolves when the page can be opened without its server. Otherwise, the error says why it can't. */
export async function store() {
  if (!(await find())) await install();
  remember(CHOICE, "stored");
}

/** Open tabs go on, and get their files from the server. */
export async function remove() {
  remember(CHOICE, "removed");
  await (await ownRegistration())?.unregister();
  // The service worker may just be storing a new version.
  await navigator.locks.request(CACHES_LOCK, async () => {
    for (const name of await cacheNames()) await caches.delete(name);
  });
}

/** Stores the page where no button can show the result. A failure gets a notice, unless the visitor has dismissed it before. */
export async function storeUnattended() {
  await store().catch(({ message }) => {
    if (recall(DISMISSED) === message) return;
    const sentence = "This page does not open without its server, because the browser cannot store its files.";
    loading.notice(`${sentence} ${message}`, () => remember(DISMISSED, message));
  });
}

/** Stores the page if it runs as an installed app, or if the browser has lost a copy that the visitor had asked for. */
export async function storeIfWanted() {
  // A node's window may look like an app's.
  const isApp = matchMedia("(display-mode: standalone)").matches && !opener;
  const choice = recall(CHOICE);
  if (container && (choice === "stored" || (isApp && choice !== "removed"))) await storeUnattended();
}
