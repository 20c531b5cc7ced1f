// Keeps this build for times without a server, and offers new ones. All tabs run the same build: choosing a
// new one in any tab reloads them all.
const HOUR_MS = 3_600_000;
const RELOADS = "All its open tabs reload and their nodes restart. Stored data stays.";

const words = document.getElementById("version");

function offer(sentence, use) {
  if (words.hasChildNodes()) return;
  const notice = document.createElement("p");
  notice.className = "notice";
  const text = document.createElement("span");
  text.textContent = `${sentence} ${RELOADS}`;
  const button = document.createElement("button");
  button.type = "button";
  button.dataset.testid = "use-version";
  button.textContent = "Use the new version";
  button.addEventListener("click", use);
  notice.append(text, button);
  words.append(notice);
}

/// Asks a service worker for its build.
const buildOf = (worker) => new Promise((done) => {
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = ({ data }) => done(data);
  worker.postMessage("which", [port2]);
});

let hasTold = false;

/// Tells the user that the page won't open without its server, unless they have already dismissed this. A page
/// says it once, although it hears of every tab's attempt to store the files.
function needsServer(cause) {
  const key = "tabraft:needs-server";
  const known = () => {
    try {
      return localStorage.getItem(key);
    } catch {
      return null;
    }
  };
  if (hasTold || known() === cause) return;
  hasTold = true;
  const sentence = "This page does not open without its server, because the browser cannot store its files.";
  tabraftLoading.notice(`${sentence} ${cause}`, () => localStorage.setItem(key, cause));
}

/// Firefox doesn't register a service worker if the server forbids storing its file.
async function whyNotKept(address) {
  const rules = await fetch(address, { cache: "no-cache" }).then(({ headers }) => headers.get("cache-control"), () => "");
  return /no-store/i.test(rules ?? "") ? "The server forbids that (Cache-Control: no-store)." : "";
}

export async function watch(build) {
  const container = navigator.serviceWorker;
  // Sent when the user has chosen a build in any tab. Pages that already run it needn't reload.
  container.addEventListener("message", ({ data }) => {
    // The origin may have other copies of the page.
    if (data?.scope !== new URL("./", document.baseURI).href) return;
    // If a kept build is already in use, this one can be kept later.
    if (data.unkept && data.build === build && !container.controller) needsServer(data.unkept);
    if (!data.use) return;
    if (data.use === build) words.replaceChildren();
    else location.reload();
  });
  container.startMessages();

  let registration;
  try {
    registration = await container.register("./sw.js");
  } catch (error) {
    // The page still works as long as it has a server.
    console.info("tabraft: this browser does not store the page for offline use:", error);
    const address = new URL("sw.js", document.baseURI).href;
    const cause = await tabraftLoading.look(address) || await whyNotKept(address);
    // Otherwise the browser itself keeps nothing, for example in a private window.
    if (cause) needsServer(cause);
    return;
  }
  const use = () => {
    if (registration.waiting) registration.waiting.postMessage("use");
    else location.reload();
  };
  const look = () => {
    if (registration.waiting && registration.active) {
      offer("A new version of tabraft is available.", use);
    }
  };
  const follow = (worker) => worker?.addEventListener("statechange", look);
  registration.addEventListener("updatefound", () => follow(registration.installing));
  follow(registration.installing);
  look();

  // A page may stay open for days.
  const ask = () => registration.update().catch(() => {
    // The server isn't reachable. Try again next time.
  });
  setInterval(ask, HOUR_MS);
  let asked = Date.now();
  document.addEventListener("visibilitychange", () => {
    if (document.hidden || Date.now() - asked < HOUR_MS / 60) return;
    asked = Date.now();
    ask();
  });

  // Both may take as long as the service worker needs to start.
  const { active } = await container.ready;
  active.postMessage("tidy");
  const kept = await buildOf(active);
  // A page that was opened before the service worker became active isn't controlled by it yet.
  if (kept === build && !container.controller) active.postMessage("claim");
  if (kept !== build && !registration.installing) {
    offer("This browser has stored a different version of tabraft than the one on this page.", use);
  }
}
