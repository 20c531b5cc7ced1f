// Keeps the page working while a browser translates it.
//
// A translator replaces text nodes with its own elements or texts, joins several into one, and removes what
// was between them. But the page's program keeps references to the nodes that it created. It would change
// text that is no longer on the page, and fail to insert anything next to it.
//
// So a translated element gets its original children back just before the program changes one of them or
// inserts another. The translator finds new text there and translates it again. The program changes the page
// only through its imports, so every other change comes from somebody else.
(function () {
  "use strict";
  if (typeof WebAssembly !== "object") return;

  // A translation may arrive after the text has changed again. So remember this many changes for this long.
  const COUNTED = 3;
  const LATE_MS = 10000;

  // The text that the program has written into each text node.
  const words = new WeakMap();
  // The program's own children of each element that somebody else has changed.
  const children = new WeakMap();
  // The element from which somebody else has removed a node.
  const home = new WeakMap();
  // Changes of an element that a running translation may not know of.
  const changes = new WeakMap();
  // Whether a translator is active. Until then, texts aren't watched, because there are many and they change
  // often.
  let translated = false;

  const observer = new MutationObserver(learn);

  function watch() {
    observer.observe(document, { subtree: true, childList: true, characterData: translated });
  }

  function begin() {
    if (translated) return;
    translated = true;
    watch();
  }

  // Handles changes that didn't come from the program.
  function learn(records) {
    const changed = new Set();
    for (const { type, target, removedNodes, addedNodes } of records) {
      // These belong to the page's scripts, not to its program.
      if ((target.closest ? target : target.parentNode)?.closest?.("#hosting, #version, #click-note")) continue;
      if (type === "characterData") {
        changed.add(home.get(target) ?? target.parentNode);
        continue;
      }
      for (const node of removedNodes) if (!home.has(node)) home.set(node, target);
      // Elements that browser extensions have added may stay.
      if (removedNodes.length || [...addedNodes].some(isText)) changed.add(target);
    }
    // Undo the changes, from the newest to the oldest.
    const before = new Map();
    for (const { type, target, removedNodes, addedNodes, previousSibling } of records.reverse()) {
      if (type === "characterData") continue;
      const list = before.get(target) ?? [...target.childNodes];
      list.splice(list.indexOf(previousSibling) + 1, addedNodes.length, ...removedNodes);
      before.set(target, list);
    }
    for (const element of changed) {
      if (!element || children.has(element)) continue;
      begin();
      children.set(element, before.get(element) ?? [...element.childNodes]);
      if (isLate(element)) restore(element);
    }
    observer.takeRecords();
  }

  function isText(node) {
    return node.nodeType === Node.TEXT_NODE || node.nodeName === "FONT";
  }

  // Whether a translation may be of an element's earlier text. If so, the original is restored, to be
  // translated again.
  function isLate(element) {
    // SVG doesn't show the elements that translators use, so always restore it.
    const drawn = element instanceof SVGElement;
    const change = changes.get(element) ?? { count: drawn ? COUNTED : 0, at: now() };
    changes.set(element, change);
    if (change.count === 0 || now() - change.at > LATE_MS) return false;
    change.count -= 1;
    return true;
  }

  // Restores an element's own children and their text. Returns whether somebody else had changed them.
  // Children that are still in place aren't moved, because one may have the focus.
  function restore(element) {
    const own = children.get(element);
    if (!own) return false;
    children.delete(element);
    const kept = new Set(own);
    for (const node of [...element.childNodes]) {
      if (kept.has(node)) continue;
      node.remove();
      // This node came from another element, which needs it back.
      restore(home.get(node));
    }
    let next = null;
    for (const node of own.reverse()) {
      if (node.parentNode !== element || node.nextSibling !== next) element.insertBefore(node, next);
      if (words.has(node) && node.data !== words.get(node)) node.data = words.get(node);
      home.delete(node);
      next = node;
    }
    return true;
  }

  const parent = restore;
  const child = (node) => restore(home.get(node) ?? node.parentNode);

  // The imports through which the program changes or navigates the page's elements, by the names that
  // wasm-bindgen gives them, and the role of each of their first arguments.
  const IMPORTS = {
    appendChild: [parent, child],
    insertBefore: [parent, child, child],
    nextSibling: [child],
    parentNode: [child],
    remove: [child],
    removeChild: [parent, child],
    set_innerHTML: [parent],
    set_textContent: [parent],
    set_title: [],
  };

  function guarded(call, roles) {
    return function (...all) {
      // `remove` is also a method of class lists.
      if (!(all[0] instanceof Node)) return call.apply(this, all);
      const others = observer.takeRecords();
      if (others.length) learn(others);
      let restored = false;
      if (translated) roles.forEach((settle, n) => { if (all[n]) restored = settle(all[n]) || restored; });
      try {
        return call.apply(this, all);
      } finally {
        for (const { target } of observer.takeRecords()) if (!restored) count(target);
      }
    };
  }

  // Does the same for changes of a text node.
  function writing(call) {
    return function (text, ...all) {
      // Some translators change the text in place.
      if (words.has(text) && words.get(text) !== text.data) {
        begin();
        const element = home.get(text) ?? text.parentNode;
        if (element && !children.has(element)) children.set(element, [...element.childNodes]);
      }
      if (translated) learn(observer.takeRecords());
      const restored = translated && child(text);
      call.call(this, text, ...all);
      words.set(text, text.data);
      if (translated) observer.takeRecords();
      if (!restored) count(text.parentNode);
    };
  }

  function making(call) {
    return function (...all) {
      const text = call.apply(this, all);
      words.set(text, text.data);
      return text;
    };
  }

  function count(element) {
    if (!element) return;
    const change = changes.get(element) ?? { count: 0 };
    change.count = Math.min(change.count + 1, COUNTED);
    change.at = now();
    changes.set(element, change);
  }

  // The time, read only once per turn of the event loop.
  let time = 0;
  function now() {
    if (time === 0) {
      time = performance.now();
      queueMicrotask(() => { time = 0; });
    }
    return time;
  }

  for (const way of ["instantiate", "instantiateStreaming"]) {
    const plain = WebAssembly[way];
    WebAssembly[way] = function (program, imports, ...rest) {
      for (const module of Object.values(imports ?? {})) {
        for (const [name, call] of Object.entries(module)) {
          const plainly = /^__wbg_(\w+)_[0-9a-f]{16}$/.exec(name)?.[1];
          if (plainly === "createTextNode") module[name] = making(call);
          else if (plainly === "set_nodeValue") module[name] = writing(call);
          else if (IMPORTS[plainly]) module[name] = guarded(call, IMPORTS[plainly]);
        }
      }
      // Before this, the browser itself builds the page.
      watch();
      return plain.call(WebAssembly, program, imports, ...rest);
    };
  }
})();
