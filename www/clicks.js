// Drops the clicks that a visitor didn't mean, before any control gets them:
//
// - The second half of a double click. A control that people click quickly on purpose has the attribute `data-repeats`.
// - A click on a control that has just changed, or has just taken another control's place. The visitor has aimed at what was
//   there before.
//
// A control is recognized by its test id, its label and its state. If its label can change while its action stays the same, it
// needs the attribute `data-live-label`.

const CONTROLS = "button, a[href], summary, label[for], label:has([type=checkbox], [type=radio])";
/** These only open something, so a click on them carries out no action. */
const OPENERS = "[aria-expanded], [aria-haspopup]";
/** A new tab interrupts a double click, and the browser then counts two single clicks. */
const OPENS_TAB = "[target=_blank], [data-opens-tab]";

const DOUBLE_CLICK_MS = 500;
const DOUBLE_CLICK_PIXELS = 16;
/** A second click that comes later than this may have been deliberate, so the page says why it was dropped. */
const DELIBERATE_MS = 300;
/** People need up to a second to notice a change and hold back their click. */
const SAMPLE_MS = 250;
/** A timer may fire this early. */
const EARLY_MS = 5;
const SAMPLES_KEPT = 4;
const NOTE_MS = 5000;

/** @typedef {{ control: Element, action: string, box: DOMRect, hasFocus: boolean }} Seen */

/** The controls that were on the screen during the last second, the oldest sample first. @type {Seen[][]} */
let samples = [];
/** The controls as they were last measured. @type {Seen[]} */
let onScreen = [];
let mayHaveChanged = true;
const mutations = new MutationObserver(noteChange);
/** When the visitor last did something that changes the page. They expect the changes that follow at once. */
let actedMs = -Infinity;
/** The last click that began a press. @type {{ event: MouseEvent, control: Element | null, repeats: boolean } | undefined} */
let first;
/** The last control that has acted, as it was then. @type {{ control: Element, action: string } | undefined} */
let pressed;
/** The browser passes a label's click on to this element. @type {Element | null | undefined} */
let labelled;
let isMouse = true;
let noteTimer = 0;

const note = /** @type {HTMLElement} */ (document.getElementById("click-note"));

/** @param {Element} control */
function actionOf(control) {
  const name = control.getAttribute("data-testid") ?? control.getAttribute("aria-label");
  const label = control.matches("[data-live-label], [data-repeats]") ? "" : control.textContent;
  return `${name} ${control.getAttribute("aria-checked")} ${label}`;
}

function sample() {
  // While a button is held down, the samples from before that press still count.
  if (document.hidden || performance.now() - actedMs < DOUBLE_CLICK_MS || document.documentElement.matches(":active")) return;
  if (mayHaveChanged) measure();
  samples = [...samples, onScreen].slice(-SAMPLES_KEPT);
  if (!samples.flat().some(isPressed)) pressed = undefined;
}

/** Measuring makes the browser update its layout and its animations, so it is only repeated after a change. */
function measure() {
  onScreen = [];
  for (const control of document.querySelectorAll(CONTROLS)) {
    const box = control.getBoundingClientRect();
    // Whoever points at a disabled button waits for it to change.
    if (!box.width || control.matches(":disabled, [aria-disabled=true]")) continue;
    onScreen.push({ control, action: actionOf(control), box, hasFocus: control === document.activeElement });
  }
  mayHaveChanged = false;
  mutations.observe(document, { subtree: true, childList: true, attributes: true, characterData: true });
}

function noteChange() {
  mayHaveChanged = true;
  mutations.disconnect();
}

/** @param {Seen} seen */
function isPressed(seen) {
  return seen.control === pressed?.control && seen.action === pressed.action;
}

function expectChanges() {
  noteChange();
  samples = [];
  actedMs = performance.now();
}

/** Whether a click belongs to the one before it. Some touch screens don't count taps. @param {MouseEvent} event */
function isSecondHalf(event) {
  if (!first || event.detail === 0) return false;
  const isSoon = event.timeStamp - first.event.timeStamp < DOUBLE_CLICK_MS;
  const isNear = Math.hypot(event.clientX - first.event.clientX, event.clientY - first.event.clientY) < DOUBLE_CLICK_PIXELS;
  const mayBeUncounted = !isMouse || first.control?.matches(OPENS_TAB);
  return event.detail === 2 || (isSoon && (event.detail > 2 || (isNear && mayBeUncounted)));
}

/** Whether the pointer, or for a key the focus, was on another action a moment ago. @param {MouseEvent} event @param {Element} control */
function hasChanged({ detail, clientX: x, clientY: y }, control) {
  const action = actionOf(control);
  return samples.some((seen) => {
    const aimedAt = seen.filter(({ box, hasFocus }) => (detail ? box.left <= x && x <= box.right && box.top <= y && y <= box.bottom : hasFocus));
    // Whoever has pressed Crash expects that button to become Restart, however long that takes.
    return aimedAt.length > 0 && !aimedAt.some((old) => old.action === action || (old.control === control && isPressed(old)));
  });
}

/** Shows a sentence beside a control, or hides the note. @param {string} [sentence] @param {Element} [control] */
function showNote(sentence = "", control) {
  clearTimeout(noteTimer);
  note.textContent = sentence;
  // Only a popover can lie above a modal dialog.
  note.togglePopover?.(Boolean(control));
  if (!control) return;
  const { left, top, bottom } = control.getBoundingClientRect();
  note.style.setProperty("--x", `${left}px`);
  // A finger covers what is below it.
  note.style.top = `${top > note.offsetHeight + 8 ? top - note.offsetHeight - 8 : bottom + 8}px`;
  noteTimer = setTimeout(showNote, NOTE_MS);
}

/** @param {MouseEvent} event */
function guard(event) {
  const { target } = event;
  const isPassedOn = target === labelled;
  labelled = null;
  // The page's own code also clicks buttons.
  if (!(target instanceof Element) || isPassedOn || (!event.isTrusted && !event.detail)) return;
  const control = target.closest(CONTROLS);
  const repeats = !control || control.matches("[data-repeats]");
  const drop = () => {
    event.preventDefault();
    event.stopImmediatePropagation();
  };
  if (first && isSecondHalf(event) && !(repeats && first.repeats && control === first.control)) {
    if (control && event.timeStamp - first.event.timeStamp > DELIBERATE_MS) {
      showNote("That counted as a double click. Press again if you meant it.", control);
    }
    return drop();
  }
  if (event.detail) first = { event, control, repeats };
  if (control && !control.matches(OPENERS) && hasChanged(event, control)) {
    showNote("This button has just changed or moved, so nothing was done. Press it again if you meant it.", control);
    drop();
  } else {
    showNote();
    pressed = control ? { control, action: actionOf(control) } : undefined;
    labelled = target.closest("label")?.control;
    if (labelled === target) labelled = null;
  }
  expectChanges();
}

/** It fires together with the page's other timers, as in web/browser/src/beat.rs. */
function sampleRegularly() {
  setTimeout(sampleRegularly, Math.ceil(SAMPLE_MS + EARLY_MS - ((performance.now() + EARLY_MS) % SAMPLE_MS)));
  sample();
}

sampleRegularly();
// These can change the layout or the focus without a mutation. A style sheet's `load` doesn't reach the window.
for (const type of ["scroll", "focusin", "focusout", "pointerover", "load", "toggle", "transitionend"]) {
  document.addEventListener(type, noteChange, true);
}
addEventListener("click", guard, true);
addEventListener("pointerdown", (event) => (isMouse = event.pointerType === "mouse"), true);
addEventListener("keydown", (event) => ["Enter", " "].includes(event.key) || expectChanges(), true);
addEventListener("resize", expectChanges);
addEventListener("visibilitychange", expectChanges);
// Whoever scrolls sees the controls move.
addEventListener("scroll", ({ target }) => {
  samples = samples.map((seen) => seen.filter(({ control }) => !(target instanceof Node && target.contains(control))));
}, true);
// A script that clicks faster than a person can react sends this before each click.
addEventListener("tabraftaim", () => {
  first = undefined;
  expectChanges();
});
