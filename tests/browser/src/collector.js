// Runs before everything else in the served page and its workers. Sends console output and uncaught errors to
// the test's server, where they survive when the browser is killed.
(() => {
  const send = globalThis.fetch.bind(globalThis);
  const inPage = typeof window !== "undefined";
  const where = inPage ? location.search || location.pathname : `worker ${self.name}`.trim();
  const asText = (part) => {
    if (typeof part === "string") return part;
    // Chromium's stack begins with the message, but Firefox's doesn't contain it.
    if (part instanceof Error) return `${part} ${part.stack ?? ""}`;
    try {
      return JSON.stringify(part) ?? String(part);
    } catch {
      return String(part);
    }
  };
  const tell = (level, parts) => {
    if (globalThis.harness?.closing) return;
    const text = parts.map(asText).join(" ").slice(0, 4000);
    const body = JSON.stringify({ where, level, text });
    send("/_harness/console", { method: "POST", keepalive: true, body }).catch(() => {});
  };

  for (const level of ["error", "warn", "info", "log", "debug"]) {
    const print = console[level];
    console[level] = (...parts) => {
      print.apply(console, parts);
      tell(level, parts);
    };
  }
  const onError = (event) => {
    const source = event.target && (event.target.src || event.target.href);
    if (source) tell("error", [`did not load: ${source}`]);
    else tell("error", [`uncaught: ${event.message}`, event.error ?? ""]);
  };
  // Capture the event, because the error event of a resource doesn't bubble.
  addEventListener("error", onError, true);
  addEventListener("unhandledrejection", (event) => tell("error", ["unhandled:", event.reason]));

  if (!inPage) return;
  const channels = new Set();
  globalThis.BroadcastChannel = class extends BroadcastChannel {
    constructor(name) {
      super(name);
      channels.add(name);
    }
  };
  // A test clicks sooner after a change than a person could. So the page must take each click as meant, unless the test
  // has called `Tab::click_like_a_person`. This listener runs before the page's own.
  addEventListener("click", (event) => event.isTrusted && !harness.isPerson && dispatchEvent(new Event("tabraftaim")), true);
  // `send` works even if the page has replaced `fetch`. When `closing` is set, nothing more is reported,
  // because the errors of a closing page mean nothing.
  globalThis.harness = { channels, send, started: [], loads: {} };
})();
