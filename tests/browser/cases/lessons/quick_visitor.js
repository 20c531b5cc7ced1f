// Takes the lesson `args` as a visitor who acts in the instant in which the guide shows a request.
// Returns the titles of the steps that it took like this. It fails if the guide doesn't notice one of the actions.

const the = (id) => document.querySelector(`[data-testid=${id}]`);
const press = (id) => the(id).click();
const { steps } = tabraftExperiments.of(args);
// An action can't wait for a status, so it uses the one from before its step.
let status = await tabraft.status();
const memberIds = () => status.nodes.filter(({ member }) => member).map(({ id }) => id);

const REVIVE = { "In clusters of 2": "auto", Always: "all", Never: "manual" };
const ACTIONS = [
  [/^Press Write/, () => press("put")],
  [/^Change the value/, (step) => tabraft.put("greeting", `changed in step ${step}`)],
  [/^Click the leader, then press Crash/, () => tabraft.crash(status.leader)],
  [/^Click the leader, then press Pause/, () => tabraft.pause(status.leader)],
  [/^Click the leader, then press “Cut off/, () => tabraft.partition([[status.leader], memberIds().filter((id) => id !== status.leader)])],
  [/^Click the leader, open “Remove/, () => tabraft.removeNode(status.leader)],
  [/^Add a node/, () => tabraft.addNode()],
  [/crashed nodes” to “(.+?)”/, (_, [, label]) => tabraft.configure({ revive: REVIVE[label] })],
];

const asked = new Set();
const continued = new Set();
const taken = [];
return new Promise((done, fail) => {
  const react = async () => {
    const { phase } = the("lesson").dataset;
    if (phase === "Over") return done(taken);
    const now = the("guide-now");
    if (!now) return;
    const number = Number(now.dataset.step);
    const { ask, title } = steps[number];
    if (the("guide-notice").checkVisibility()) throw new Error(`“${title}” says: ${the("guide-notice").textContent}`);
    if (ask && now.innerText.includes(ask) && !asked.has(number)) {
      asked.add(number);
      const [pattern, act] = ACTIONS.find(([words]) => words.test(ask)) ?? [];
      if (!act) return tabraftExperiments.help();
      taken.push(title);
      return act(number, ask.match(pattern));
    }
    const pause = `${phase} ${number}`;
    if (!["Explains", "Announces"].includes(phase) || continued.has(pause)) return;
    continued.add(pause);
    // The tour's later steps open tabs.
    if (args === "close-tab") return done(taken);
    status = await tabraft.status();
    tabraftExperiments.next();
  };
  const changes = { subtree: true, childList: true, attributes: true, characterData: true };
  new MutationObserver(() => react().catch(fail)).observe(the("guide"), changes);
  press("let-me");
});
