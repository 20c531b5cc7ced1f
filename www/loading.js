// Explains why the page doesn't start or has stopped. Old browsers must be able to run this file, too.
(function run() {
  // index.html runs this twice: as soon as it arrives, which may be before the style sheets, and in any case before start.js.
  if (self.tabraftLoading) return;
  // The parser may not have reached the last element that this needs.
  if (!document.getElementById("loading-help")) return setTimeout(run, 50);

  var LOADING = "Loading tabraft…";
  var STALLED = "The download has stalled. The server or the network is slow, or does not answer.";
  /// After this time without a byte, the page says so. After `patienceMs`, it reloads.
  var STALLED_MS = 5000;
  var patienceMs = (history.state && history.state.patienceMs) || 15000;
  var BUILD_FOLDER = "Copy the whole build folder to the server again, then reload.";
  var EXTENSION = "A browser extension may block it. Allow this address there, then reload.";
  var FROM_FILE = "tabraft cannot run from a file, because browsers load its program only from a server. "
    + "Open a terminal in this file's folder, run “python3 -m http.server 8000”, and open http://localhost:8000.";
  var SANDBOXED = "This page is in a sandboxed frame, where browsers give it no storage. Open it in its own tab: ";
  var TOO_OLD = "tabraft needs a newer browser: Chrome or Edge 105, Firefox 126, Safari 16.4, or later.";
  var POLICY = "script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; worker-src 'self'; connect-src 'self'";
  var NO_STYLES = "A style sheet could not be loaded, so the page may look wrong.";
  /// A name with a hash identifies its content.
  var HASHED = /-[0-9a-f]{12,}[._]/;
  var SCRIPT_TYPE = /^(text|application)\/(x-)?(java|ecma)script$/;
  /// The errors of a wasm module and a script from different builds: an import or an export is missing.
  var MIXED_BUILDS = /LinkError|Import #\d|bindgen\w* is not a function/;
  var DIFFERENT_BUILDS = "Its files are from different builds. Reload the page.";
  /// This key of `sessionStorage` tells the tab's next page that the HTTP cache may have a broken file.
  var BROKEN_FILES = "tabraft:broken-files";
  var FOLDER = location.href.split(/[?#]/)[0].replace(/[^/]*$/, "");
  var build = document.querySelector("meta[name=build]").content;
  /// Whether this page has just reloaded itself after a repair of the cache. It doesn't do that twice in a row.
  var wasRepaired = Boolean(history.state && history.state.wasRepaired);
  /// The promise of `repairCache`, once that was called.
  var repair;
  /// The promises for which the program's start waits.
  var checks = [];
  var sheets = Array.prototype.filter.call(document.querySelectorAll("link[rel=stylesheet]"), function (link) {
    return link.href.indexOf(FOLDER) === 0;
  });
  var areSheetsBlocking = true;
  var hasFailed = false;
  var isDownloading = true;
  var isStalled = false;
  /// Firefox fails the open requests as soon as a reload begins. The old page must then neither start nor report that.
  var isReloading = false;
  var timer;
  var bar = document.getElementById("loading-progress");
  var retry = document.getElementById("loading-retry");
  /// What a policy has refused since this script started.
  var refused = "";

  function tell(text, link) {
    var line = document.getElementById("loading-text");
    if (!line) return false;
    line.textContent = text;
    if (link) {
      var anchor = document.createElement("a");
      anchor.href = anchor.textContent = link;
      anchor.target = "_blank";
      anchor.rel = "noopener";
      line.appendChild(anchor);
    }
    return true;
  }

  function showStall(stalled) {
    // A browser may have translated the text, so it is only replaced if it changes.
    if (stalled !== isStalled) tell(stalled ? STALLED : LOADING);
    isStalled = stalled;
    retry.hidden = !stalled;
  }

  /// A request never ends if its connection was dropped, or if its service worker was killed with another tab. Scripts
  /// can't be requested again without a reload. The network may only be slow, so each try gets more time.
  function reload() {
    isReloading = true;
    history.replaceState({ patienceMs: 2 * patienceMs }, "");
    location.reload();
  }

  /// Each of the page's style sheets has rules. Browsers refuse to list those of one that is loading or has failed.
  function lacksRules(link) {
    try {
      return link.sheet.cssRules.length === 0;
    } catch (_) {
      return true;
    }
  }

  /// A browser draws nothing while it waits for the page's style sheets. It doesn't wait for those that a script has added.
  function unblockSheets() {
    if (!areSheetsBlocking) return;
    areSheetsBlocking = false;
    sheets = sheets.map(function (link) {
      if (!lacksRules(link)) return link;
      var copy = link.cloneNode();
      checks.push(new Promise(function (done) { copy.onload = copy.onerror = done; }));
      link.after(copy);
      link.remove();
      return copy;
    });
    // Firefox goes on waiting until a script needs the layout.
    document.body.getBoundingClientRect();
  }

  /// Notes that some bytes have arrived.
  function advanced() {
    if (!isDownloading) return;
    clearTimeout(timer);
    showStall(false);
    timer = setTimeout(function () {
      showStall(true);
      unblockSheets();
      timer = setTimeout(reload, patienceMs - STALLED_MS);
    }, STALLED_MS);
  }

  /// Notes that the page waits for no more files.
  function arrived() {
    if (!isDownloading) return;
    isDownloading = false;
    clearTimeout(timer);
    showStall(false);
    bar.hidden = true;
    if (history.state && history.state.patienceMs) history.replaceState(null, "");
  }

  /// Shows why the page can't start here, whatever the server sends.
  function refuse(text, link) {
    arrived();
    hasFailed = tell(text, link);
  }

  /// Shows a sentence above the page. The page works in spite of this problem.
  function notice(text, dismissed) {
    var place = document.getElementById("hosting");
    if (place.textContent.indexOf(text) >= 0) return;
    var line = document.createElement("p");
    var words = document.createElement("span");
    var button = document.createElement("button");
    line.className = "notice";
    words.textContent = text;
    button.type = "button";
    button.textContent = "Dismiss";
    button.setAttribute("aria-label", "Dismiss: " + text);
    button.onclick = function () {
      line.remove();
      if (dismissed) dismissed();
    };
    line.append(words, button);
    place.append(line);
  }

  function nameOf(address) {
    return address.split(/[?#]/)[0].split("/").pop();
  }

  /// The digests of the build's files by name, if the server has them.
  function digests() {
    return fetch("./sw.js", { cache: "no-cache" }).then(function (response) {
      return response.ok ? response.text() : "";
    }).then(function (text) {
      var line = /^const FILES = (\{.*\});/m.exec(text);
      return line ? JSON.parse(line[1]) : {};
    }).catch(function () { return {}; });
  }

  /// `known` is the result of `digests`.
  function isComplete(address, bytes, known) {
    var expected = known[address.split(/[?#]/)[0].slice(FOLDER.length)];
    if (!expected || !self.crypto || !crypto.subtle) return true;
    return crypto.subtle.digest("SHA-256", bytes).then(function (digest) {
      var hex = Array.prototype.map.call(new Uint8Array(digest), function (byte) {
        return ("0" + byte.toString(16)).slice(-2);
      });
      return hex.join("") === expected;
    });
  }

  /// Returns what is wrong with the response for a file, or an empty string. `getDigests` works like `digests`.
  function faultOf(address, response, getDigests) {
    var name = nameOf(address);
    var type = (response.headers.get("content-type") || "").split(";")[0].trim().toLowerCase();
    if (response.status === 404) {
      return "The server has no " + name + ", or does not serve files of that kind (404). " + BUILD_FOLDER;
    }
    if (!response.ok) return "The server answers " + response.status + " for " + name + ".";
    if (type === "text/html") {
      return response.redirected
        ? "The server sends " + response.url + " in place of " + name + ". If that is a sign-in page, sign in and reload."
        : "The server sends a web page in place of " + name + ": the file is missing there. " + BUILD_FOLDER;
    }
    if (/\.js$/.test(name) && !SCRIPT_TYPE.test(type)) {
      return "The server sends " + name + " as “" + (type || "no type") + "”, and browsers refuse to run that. "
        + "Set up the server to send .js files as text/javascript, or use another server.";
    }
    if (/\.css$/.test(name) && type && type !== "text/css") {
      return "The server sends " + name + " as “" + type + "”, and browsers refuse to use that. "
        + "Set up the server to send .css files as text/css, or use another server.";
    }
    return Promise.all([response.arrayBuffer(), getDigests()]).then(function (found) {
      return isComplete(address, found[0], found[1]);
    }).then(function (whole) {
      return whole ? "" : name + " is incomplete on the server, or was changed there. " + BUILD_FOLDER;
    });
  }

  /// Returns what is wrong with a file on the server, or an empty string. The HTTP cache then has the server's answer.
  function look(address, mode) {
    var name = nameOf(address);
    var answered = false;
    return fetch(address, { cache: "reload", mode: mode }).then(function (response) {
      answered = true;
      return faultOf(address, response, digests);
    }).catch(function () {
      if (answered) return "The server stopped while it was sending " + name + ". " + BUILD_FOLDER;
      return fetch(location.href, { cache: "no-store" }).then(function () { return true; }, function () { return false; })
        .then(function (answers) {
          // The browser reports a policy violation slightly later.
          return new Promise(function (done) { setTimeout(done, 100, answers); });
        }).then(function (answers) {
          if (refused) return "";
          return answers ? "The browser does not load " + name + ". " + EXTENSION
            : "The server no longer answers. Start it again, then reload.";
        });
    });
  }

  /// The URL under which the page asks for a file of its build.
  function addressOf(name) {
    return FOLDER + name + (HASHED.test(name) ? "" : "?build=" + build);
  }

  /// A server may allow browsers to cache its errors, and a reload asks it only for the page itself. So this downloads each
  /// file of the build again whose cached copy is broken. If the server has repaired one of them, the page reloads.
  function repairCache() {
    // Browsers don't cache a development build.
    repair = repair || (build && !wasRepaired ? digests() : Promise.resolve({})).then(function (known) {
      var names = Object.keys(known).filter(function (name) { return /\.(js|wasm|css)$/.test(name); });
      return Promise.all(names.map(addressOf).map(function (address) {
        return fetch(address, { cache: "only-if-cached", mode: "same-origin" }).then(function (cached) {
          return faultOf(address, cached, function () { return known; });
        }).then(function (fault) {
          // A request in the usual mode would get the answer of the page's preload, which came from the cache.
          return Boolean(fault) && look(address, "same-origin").then(function (faultNow) { return !faultNow && !refused; });
        }).catch(function () { return false; });
      }));
    }).then(function (repaired) {
      if (repaired.indexOf(true) < 0) return;
      isReloading = true;
      history.replaceState({ wasRepaired: true }, "");
      location.reload();
    });
    return repair;
  }

  /// Some files are needed only later, when a reload would crash the tab's nodes. So the next page repairs the cache at once.
  function noteBrokenFiles() {
    try {
      sessionStorage.setItem(BROKEN_FILES, "1");
    } catch (error) {
      console.warn("tabraft: could not note that a file is broken:", error);
    }
  }

  function takeNoteOfBrokenFiles() {
    try {
      var isNoted = sessionStorage.getItem(BROKEN_FILES) !== null;
      sessionStorage.removeItem(BROKEN_FILES);
      return isNoted;
    } catch (_) {
      return false;
    }
  }

  /// Returns why intact files don't run.
  function whyRefused(names, error) {
    var what = names.map(nameOf).join(" and ");
    var said = String((error && error.message) || error || "");
    if (MIXED_BUILDS.test(String(error))) return Promise.resolve(DIFFERENT_BUILDS);
    var advice = "The server's Content-Security-Policy forbids it. It must allow " + POLICY + ".";
    if (refused || /Content.Security.Policy|\bCSP\b|unsafe-eval/i.test(said)) {
      return Promise.resolve("The browser does not run " + (refused || what) + ". " + advice);
    }
    return fetch(location.href, { method: "HEAD" }).then(function (response) {
      return response.headers.get("content-security-policy");
    }).catch(function () { return ""; }).then(function (policy) {
      if (policy && !said) return "The browser does not run " + what + ". " + advice;
      if (/SyntaxError|CompileError/.test(String(error))) {
        return TOO_OLD + " If yours is new enough, a file is damaged. " + BUILD_FOLDER + " (" + said + ")";
      }
      return said || "The browser does not run " + what + ". " + EXTENSION;
    });
  }

  /// Returns why files of the build couldn't be loaded, in one or two sentences.
  function why(names, error) {
    if (location.protocol === "file:") return Promise.resolve(FROM_FILE);
    return names.reduce(function (before, name) {
      return before.then(function (found) { return found || look(new URL(name, document.baseURI).href); });
    }, Promise.resolve("")).then(function (found) {
      if (found) noteBrokenFiles();
      return found || whyRefused(names, error);
    });
  }

  /// Shows why files weren't loaded without which the page still works. `addresses` may be a promise.
  function report(sentence, addresses) {
    var reported = Promise.resolve(isDownloading && repairCache()).then(function () {
      return isReloading || Promise.resolve(addresses).then(why).then(function (cause) {
        if (!hasFailed) notice(sentence + " " + cause);
      });
    });
    if (isDownloading) checks.push(reported);
  }

  /// Resolves when the style sheets have arrived or were reported, and the page knows whether it has to reload.
  function checked() {
    areSheetsBlocking = false;
    return Promise.all(checks).then(function () {
      var missing = sheets.filter(lacksRules).map(function (link) { return link.href; });
      if (missing.length) report(NO_STYLES, missing);
      return Promise.all(checks);
    });
  }

  /// Returns a script and its imports. If one of them is missing, none of them runs.
  function modulesOf(address) {
    return fetch(address).then(function (response) { return response.text(); }).then(function (text) {
      var imported = text.match(/ from "[^"]+"/g) || [];
      return [address].concat(imported.map(function (it) { return new URL(it.slice(7, -1), address).href; }));
    }).catch(function () { return [address]; });
  }

  /// If a worker doesn't start, adds the reason to its error event. Browsers don't give one.
  function explain(worker, names) {
    var isOver = false;
    worker.addEventListener("message", function () { isOver = true; }, { once: true });
    worker.addEventListener("error", function (e) {
      // A missing export is only noticed when it is called.
      if (isOver && !MIXED_BUILDS.test(e.message)) return;
      isOver = true;
      e.stopImmediatePropagation();
      why(names, e.message).then(function (cause) {
        var explained = new Event("error");
        explained.message = "its program could not be loaded. " + cause;
        explained.isOfOtherBuild = cause === DIFFERENT_BUILDS;
        worker.dispatchEvent(explained);
      });
    });
  }

  /// Whether this page came from a cache and the server now has another build.
  function isOutdated(names) {
    var name = nameOf(names[0]);
    var key = "tabraft:reloaded";
    return fetch(location.href, { cache: "reload" }).then(function (response) { return response.text(); })
      .then(function (page) {
        if (page.indexOf("data-wasm") < 0 || page.indexOf(name) >= 0 || sessionStorage.getItem(key) === name) return false;
        // Try this only once, because a reload may not help.
        sessionStorage.setItem(key, name);
        return true;
      }).catch(function () { return false; });
  }

  /// Explains why the page doesn't start. `names` are the files that it needs.
  function failed(names, error) {
    if (isReloading) return;
    hasFailed = true;
    if (self.origin === "null" && self !== top) return refuse(SANDBOXED, location.href);
    arrived();
    retry.hidden = location.protocol === "file:";
    repairCache().then(function () { return isReloading || isOutdated(names); }).then(function (outdated) {
      if (isReloading) return;
      if (outdated) return location.reload();
      return why(names, error).then(function (cause) { tell("tabraft did not start. " + cause); });
    });
  }

  var help = document.getElementById("loading-help");
  if (help) help.remove();
  // The introduction describes a cluster of real nodes, beside its map.
  if (!/^\??((cluster|nodes)=[^&]*&?)*$/.test(location.search)) document.getElementById("loading").className = "plain";
  retry.onclick = reload;
  bar.hidden = false;
  advanced();
  // The load event of a file doesn't bubble.
  document.addEventListener("load", advanced, true);
  if (wasRepaired) history.replaceState(null, "");
  if (takeNoteOfBrokenFiles()) checks.push(repairCache());

  self.tabraftLoading = {
    advanced: advanced, arrived: arrived, checked: checked, explain: explain, failed: failed, look: look, notice: notice,
    why: why, isReloading: function () { return isReloading; },
  };

  if (location.protocol === "file:") refuse(FROM_FILE);
  else if (typeof WebAssembly !== "object") refuse("tabraft needs WebAssembly, which this browser does not have or does not allow.");
  else if (!("noModule" in document.createElement("script")) || !self.fetch) refuse(TOO_OLD);

  var stopped = false;
  /// After a trap, the program can't settle its promises.
  var rejectReady = function () {};
  addEventListener("tabraft", function () {
    var halted = new Promise(function (_, reject) {
      rejectReady = function (error) {
        tabraft.ready = halted;
        reject(error);
      };
    });
    tabraft.ready = Promise.race([tabraft.ready, halted]);
    // The page shows the error.
    tabraft.ready.catch(function () {});
  });

  /// After a trap, the page would show an old state forever. So tell the user.
  function trapped(reason) {
    if (stopped || !(reason instanceof WebAssembly.RuntimeError)) return;
    stopped = true;
    var line = document.createElement("p");
    line.className = "notice halted";
    line.setAttribute("role", "alert");
    line.textContent = "The page's program failed (" + reason.message + "). The page may show old data. ";
    rejectReady(Object.assign(new Error(line.textContent.trim()), { code: "FAILED" }));
    var again = document.createElement("button");
    again.textContent = "Reload";
    again.onclick = function () { location.reload(); };
    line.append(again);
    document.body.append(line);
  }

  // Hosting services and extensions add their own scripts, whose errors don't matter here.
  function isStart(address) {
    return /^start\b.*\.js$/.test(nameOf(address || ""));
  }
  function isOwnScript(address) {
    return address.indexOf(FOLDER) === 0 && /^(clicks|text_size|translation)\b/.test(nameOf(address));
  }
  /// Whether this is a style sheet that the page loads on demand. `checked` reports the others together.
  function isLaterSheet(element) {
    return element.rel === "stylesheet" && element.href.indexOf(FOLDER) === 0 && sheets.indexOf(element) < 0;
  }
  document.addEventListener("securitypolicyviolation", function (e) {
    // Ignore refused scripts that hosting services and extensions have added.
    if (e.blockedURI === "wasm-eval") refused = "WebAssembly";
    else if (e.blockedURI.indexOf(FOLDER) === 0) refused = nameOf(e.blockedURI);
  });
  // The error event of a file that didn't load doesn't bubble, so this listens in the capture phase.
  addEventListener("error", function (e) {
    var address = e.target && e.target.src;
    if (address && isStart(address)) failed([address]);
    else if (address && /\/experiments\/index\.js/.test(address)) report("The experiments could not be loaded.", modulesOf(address));
    else if (address && isOwnScript(address)) report("A script of the page could not be loaded.", [address]);
    else if (isLaterSheet(e.target)) report(NO_STYLES, [e.target.href]);
    else if (!address && isStart(e.filename)) failed([e.filename], e.error);
    else trapped(e.error);
  }, true);
  addEventListener("unhandledrejection", function (e) { trapped(e.reason); });
})();
