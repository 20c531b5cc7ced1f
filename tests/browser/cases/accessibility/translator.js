// Translates the page to upper case, like the translators of browsers: after a delay, without checking
// whether a text has changed in the meantime, and again after every change. `args` selects which browser to
// imitate:
//
//   fonts   Chrome: adjacent texts become one, in a `font` element inside another one
//   texts   Firefox: removes all children, then puts back the elements and one text, but no comments
const LATE_MS = 80;
const KEPT = "[translate=no], code, font, script, style";
const ATTRIBUTES = ["aria-label", "placeholder", "title"];

const isText = (node) => node.nodeType === Node.TEXT_NODE;
const isElement = (node) => node.nodeType === Node.ELEMENT_NODE;
const translation = (texts) => texts.map((it) => it.data).join("").toUpperCase();
const originals = new Map();

// Each function reads the current texts of an element, and returns a function that inserts the translation.
const ways = {
  fonts(element) {
    const runs = [[]];
    for (const node of element.childNodes) {
      if (isText(node)) runs.at(-1).push(node);
      if (isElement(node)) runs.push([]);
    }
    const said = runs.map(translation);
    return () => runs.forEach((run, n) => {
      if (!said[n].trim() || run.some((it) => it.parentNode !== element)) return;
      const outer = document.createElement("font");
      outer.append(document.createElement("font"));
      outer.firstChild.textContent = said[n];
      run[0].before(outer);
      for (const text of run) text.remove();
      originals.set(outer, run);
    });
  },
  texts(element) {
    const nodes = [...element.childNodes];
    const first = nodes.find(isText);
    const said = translation(nodes.filter(isText));
    return () => {
      if (!said.trim() || nodes.some((it) => it.parentNode !== element)) return;
      for (const node of [...element.childNodes]) node.remove();
      first.data = said;
      element.append(...nodes.filter((it) => it === first || isElement(it)));
    };
  },
};

let done = 0;
const translate = (element) => {
  if (!element?.isConnected || element.closest(KEPT)) return;
  for (const name of ATTRIBUTES) {
    const value = element.getAttribute(name);
    if (value && value !== value.toUpperCase()) element.setAttribute(name, value.toUpperCase());
  }
  if (![...element.childNodes].some(isText)) return;
  const arrive = ways[args](element);
  setTimeout(() => {
    if (!window.translator) return;
    arrive();
    done += 1;
    // Ignore the changes that the translation itself made.
    observer.takeRecords();
  }, LATE_MS);
};
const all = (element) => [element, ...element.querySelectorAll("*")].forEach(translate);
const observer = new MutationObserver((records) => {
  const changed = new Set();
  for (const { type, target, addedNodes } of records) {
    changed.add(type === "characterData" ? target.parentNode : target);
    for (const node of addedNodes) if (isElement(node)) all(node);
  }
  changed.forEach(translate);
});
observer.observe(document.body, { subtree: true, childList: true, characterData: true });

window.translator = {
  done: () => done,
  // Restores the original, as users can.
  stop() {
    observer.disconnect();
    delete window.translator;
    for (const [outer, run] of originals) if (outer.isConnected) outer.replaceWith(...run);
  },
};
document.documentElement.lang = "xx";
all(document.body);
