// The monkey's eyes: what can be pressed, and where the page contradicts `tabraft.status()`. monkey.rs runs this in the front tab.
(() => {
  if ("monkey" in globalThis) return;

  /** @param {string[]} ids */
  const byIds = (...ids) => ids.map((id) => `[data-testid="${id}"]`).join(",");
  /** @param {string} selector @param {ParentNode} within */
  const all = (selector, within = document) => /** @type {HTMLElement[]} */ ([...within.querySelectorAll(selector)]);
  /** @param {string} id */
  const the = (id) => all(byIds(id)).at(0);
  /** @param {string} id */
  const text = (id) => the(id)?.textContent?.trim() ?? "";
  /** The facts behind an element's words. Without them, checks would pass for no reason. @param {string} id */
  const claims = (id) => {
    const found = the(id)?.dataset.claims;
    if (!found) throw new Error(`${id} has no data-claims.`);
    return found;
  };
  const BADGES = ["Starting", "Healthy", "Degraded", "Electing", "NoQuorum", "Broken"];

  const CONTROLS = "button, a[href], input, select, textarea, summary, [role=slider], [data-testid^=link-]";
  const DIALOGS = "dialog[open], [role=dialog], .question";
  const OFF_LIMITS = [
    // These would contact an etcd that isn't the test's own.
    "section.moving",
    // These break Raft on purpose, end the page, take the whole processor, or need a file.
    byIds("break", "reset-confirm", "measure", "open-run"),
    "input[type=file]",
    // These leave the cluster for a page without one.
    "a[href^='?story='], .learn a, [data-testid=next-experiment]",
    // The monkey stays with one cluster.
    ".clusters a",
    byIds("results-link-edit", "copy-steps-edit"),
    // These open windows that are visible side by side, and the monkey looks at one tab at a time.
    "[data-testid$=side-by-side]",
  ].join(",");

  /** Other sites and files, such as the manual, have no cluster. @param {HTMLAnchorElement | null} link */
  const leavesPage = (link) => !!link && !link.download && (link.origin !== origin || link.pathname !== location.pathname);
  /** @param {Element} element */
  const isOffLimits = (element) => !!element.closest(OFF_LIMITS) || leavesPage(element.closest("a"));
  // Writes may be lost only after the page has asked.
  addEventListener("click", ({ target }) => {
    if (target === the("confirm-continue")) localStorage.setItem("was-warned", "yes");
  }, true);
  // The page may move between aiming and pressing.
  addEventListener("click", (event) => {
    if (!(event.target instanceof Element && isOffLimits(event.target))) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  }, true);

  // Each tab holds this lock while it is visible, to prove that the others are hidden.
  const VISIBLE = "monkey-visible";
  const holdWhileVisible = () => navigator.locks.request(VISIBLE, { mode: "shared" }, async () => {
    if (!document.hidden) await new Promise((done) => document.addEventListener("visibilitychange", done, { once: true }));
  });
  document.addEventListener("visibilitychange", holdWhileVisible);
  void holdWhileVisible();

  /** @param {Element} element */
  const isShown = (element) => element.checkVisibility({ visibilityProperty: true }) && !element.closest(".unseen, [inert]");
  /** @param {Element} element */
  const isUsable = (element) => isShown(element) && !element.matches(":disabled, [aria-disabled=true]");
  /** @param {HTMLElement} element */
  const nameOf = (element) => `${element.dataset.testid ?? element.localName} “${(element.ariaLabel ?? element.textContent ?? "").trim().slice(0, 30)}”`;

  /** Where a press at this part of its width hits an element; nothing if it is covered or out of view. @param {HTMLElement} element */
  const hit = (element, part = 0.5) => {
    const box = element.getBoundingClientRect();
    const [x, y] = [box.left + part * box.width, box.top + box.height / 2];
    return element.contains(document.elementFromPoint(x, y)) ? { name: nameOf(element), x, y } : undefined;
  };
  /** The same after scrolling to it. @param {HTMLElement} element */
  const reach = (element, part = 0.5) => {
    element.scrollIntoView({ block: "nearest", inline: "nearest" });
    return hit(element, part);
  };

  /** Chooses a control, with numbers from 0 to 1. @param {{ area: number, control: number, part: number }} dice */
  const choose = (dice) => {
    // Without a preference, few presses would get as far as a node's menu and its question.
    const opened = [DIALOGS, ".panel"].find((selector) => all(selector).some(isShown));
    const areas = [".map", ".map", ".guide .acts", byIds("open-inspect", "open-settings", "menu-open", "clusters", "details"), byIds("key", "value", "put", "keep-writing"), "body", "body"];
    if (opened) areas.push(...areas.map(() => opened));
    const area = areas[Math.floor(dice.area * areas.length)];
    const usable = all(CONTROLS).filter((control) => isUsable(control) && !isOffLimits(control));
    for (const controls of [usable.filter((control) => control.closest(area)), usable]) {
      while (controls.length) {
        const [control] = controls.splice(Math.floor(dice.control * controls.length), 1);
        const target = reach(control, control.role === "slider" ? dice.part : 0.5);
        if (!target) continue;
        if (control instanceof HTMLSelectElement) {
          control.selectedIndex = Math.floor(dice.part * control.length);
          for (const type of ["input", "change"]) control.dispatchEvent(new Event(type, { bubbles: true }));
          return { ...target, kind: "list", name: `“${control.value}” in ${target.name}` };
        }
        if (!control.matches("input:read-write, textarea:read-write")) return { ...target, kind: "button" };
        control.focus();
        /** @type {HTMLInputElement} */ (control).select();
        return { ...target, kind: "field" };
      }
    }
    throw new Error("Nothing can be pressed.");
  };

  /** The buttons that an open dialog keeps out of sight. */
  const hiddenButtons = () => {
    const modal = all("dialog:modal");
    const buttons = (modal.length ? modal : all(DIALOGS)).flatMap((dialog) => all("button", dialog)).filter(isShown);
    // Learn, panels and long menus scroll. A menu may cover them until it is closed.
    const hasMenu = all(byIds("map-menu-close")).some(isShown);
    return buttons.filter((button) => !(button.closest(".panel, .learn, .clusters, .menu:has(.node-actions)") ? hasMenu || reach(button) : hit(button))).map(nameOf);
  };

  /** Closes what covers the views, and makes them show the present. */
  const showPresent = () => {
    for (const button of all(byIds("keys-close", "keep-continue", "learn-close", "inside-close", "map-menu-close", "replay-skip", "live", "entry-close", "diagram-newest") + ", .panel .close")) {
      if (isUsable(button)) button.click();
    }
  };

  /** Ends the load, and lets simulated time pass. Faults stay. */
  const settle = async () => {
    showPresent();
    void tabraft.stopLoad();
    if ((await tabraft.settings()).engine === "sim") await tabraft.time({ plays: true, speed: 1 });
  };

  /** @param {Tabraft.Status} status */
  function* statusLineFaults({ nodes, quorum }) {
    const [badge, sentence] = [claims("badge"), text("sentence")];
    const members = nodes.filter((node) => node.member);
    const running = nodes.filter((node) => node.state === "running");
    const { node: id, term } = JSON.parse(claims("sentence")).map((/** @type {Record<string, object>} */ claim) => claim.Leads ?? claim.CanCommit).find(Boolean) ?? {};
    const leader = running.find((node) => node.id === id && node.term === term && node.role === "leader");
    const says = `The status line says “${badge}: ${sentence}”`;
    if (!BADGES.includes(badge) || !sentence) yield says;
    if (id && !leader) yield `${says}, but it doesn't lead that term`;
    if (badge === "Healthy" && !members.every((node) => running.includes(node) && node.leader === id && node.term === term)) {
      yield `${says}, but not all members follow`;
    }
    if (running.length < quorum && !["NoQuorum", "Starting"].includes(badge)) yield `${says}, but only ${running.length} nodes run`;
    const isLed = running.some((node) => node.role === "leader" && running.filter((other) => other.leader === node.id).length >= quorum + node.learners.length);
    if (isLed && !["Healthy", "Degraded"].includes(badge)) yield `${says}, but a majority follows a leader`;
  }

  /** The band that reaches the right end of a node's lane. @param {number} id */
  const currentBand = (id) => {
    const right = (/** @type {Element} */ band) => band.getBoundingClientRect().right;
    const end = Math.max(...all(".diagram .band").map(right), ...all(".diagram .end").map(right));
    return all(`.diagram .band[data-lane="${id}"]`).filter((band) => right(band) > end - 0.2).at(-1);
  };

  /** @param {Tabraft.NodeStatus} node @param {boolean} isPaper */
  function* nodeFaults({ id, state, role, term, firstIndex, lastIndex, commit }, isPaper) {
    const [runs, isDown] = [state === "running", state === "stopped" || state === "failed"];
    const is = `Node ${id} is ${runs ? role : state} in term ${term}`;
    const looks = the(`map-node-${id}`)?.classList;
    if (!looks?.contains(runs ? role : state)) yield `${is}, but the map draws “${looks}”`;
    const label = text(`map-term-${id}`);
    if (runs && term > 0 && Number(/\d+/.exec(label)) !== term) yield `${is}, but the map says “${label}”`;

    const log = the(`log-${id}`)?.dataset.claims;
    if (the(`log-${id}`)?.classList.contains("gone") !== isDown) yield `${is}, but its log isn't drawn so`;
    // With the paper's rules, the first snapshot is drawn as entry 1.
    const has = `first=${isPaper && firstIndex === 2 ? 1 : firstIndex} last=${lastIndex} commit=${commit} `;
    if (runs && lastIndex >= firstIndex && !log?.startsWith(has)) yield `Node ${id} has ${has}but the logs show ${log}`;

    const band = currentBand(id);
    const kind = !runs ? "paused" : role === "leader" ? "leads" : role === "candidate" ? "asks" : "follows";
    const isRight = isDown ? !band : term === 0 || (band?.classList.contains(kind) && Number(band.dataset.term) === term);
    if (!isRight) yield `${is}, but its lane ends with ${band ? `“${band.classList}” in term ${band.dataset.term}` : "no band"}`;
  }

  const contradictions = async () => {
    showPresent();
    // The lanes are compared too, so they must be drawn. The next attempt finds them.
    if (the("show-diagram")?.ariaExpanded === "false") the("show-diagram")?.click();
    const { held = [] } = await navigator.locks.query();
    if (new Set(held.filter((lock) => lock.name === VISIBLE).map((lock) => lock.clientId)).size > 1) return ["Several tabs are visible."];
    const status = await tabraft.status();
    const isPaper = (await tabraft.settings()).rules === "paper";
    return [...statusLineFaults(status), ...status.nodes.filter((node) => node.member).flatMap((node) => [...nodeFaults(node, isPaper)])];
  };

  const brokenPromises = () => {
    const verdicts = all(".findings .fails, [data-testid=verdict].bad").map((verdict) => verdict.textContent);
    if (!localStorage.getItem("was-warned")) verdicts.push(...all(".counter .total.bad").map((total) => total.textContent));
    return claims("badge") === "Broken" ? [...verdicts, text("broken")] : verdicts;
  };

  /** What the guide says, and the button that leads on. */
  const guide = () => {
    showPresent();
    // The form may have a key that can't be put.
    const button = ["next-it", "help-it"].flatMap((id) => all(`${byIds(id)}:not([data-puts])`)).find(isUsable);
    const target = button && reach(button);
    const error = the("experiment-told")?.matches(".bad") ? claims("experiment-told") : "";
    return { runs: !!the("stop-it"), error, says: the("lesson")?.innerText ?? "", button: target && { ...target, kind: "button" } };
  };

  /** What the header says, and its button unless that is at work. Nothing if the cluster is healthy, or simulated. */
  const header = async () => {
    showPresent();
    if (claims("badge") === "Healthy" || (await tabraft.settings()).engine === "sim") return null;
    const button = all(".bar .state:not(:has([data-claims=Waiting])) > button").find(isUsable);
    const target = button && reach(button);
    return { says: text("sentence"), button: target && { ...target, kind: "button" } };
  };

  Object.assign(globalThis, { monkey: { choose, hiddenButtons, settle, contradictions, brokenPromises, guide, header } });
})();
