//! Takes each guided experiment as a person does: with the controls that its steps point at, and never with *Do it for me*.
//! Each experiment has tests of its own, such as `lesson_is_read_slowly_full-disk`.

use std::collections::BTreeSet;

use tabraft_browser_tests::prelude::*;

use super::close_tab::open_tab;
use super::course::lessons;
use super::experiments::WHOLE;
use super::guided::{cut_off, holds};

/// How long a slow reader looks at the result of a step. It is longer than a tab waits before it restarts a failed node.
const READING: Duration = Duration::from_secs(12);

/// Returns the query that opens the experiment `args`, and whether that is a cluster like the visitor's own.
const QUERY: &str = "
    const { link } = tabraftExperiments.list().find(({ id }) => id === args);
    const { destroys, replaces, scripted } = tabraftExperiments.of(args);
    return destroys || replaces || scripted ? [link, false] : [link.replace('cluster=try-', 'cluster=mine-'), true]";

const GUIDE: &str = "
    const the = (id) => document.querySelector(`[data-testid=${id}]`);
    const now = the('guide-now');
    const { phase, experiment } = the('lesson').dataset;
    const step = Number(now?.dataset.step ?? 0);
    // After some steps, the guide doesn't wait, so a press would hit whatever comes next.
    const goesOn = phase === 'Explains' && tabraftExperiments.of(experiment).steps[step].goesOn;
    const main = !goesOn && the('next-it');
    const problems = [the('guide-notice'), document.querySelector('.detour .missing'), document.querySelector('.lesson .told.bad')];
    return {
        phase,
        step,
        at: now?.dataset.at?.split(' ').filter(Boolean) ?? [],
        button: main && !main.ariaDisabled ? main.innerText.trim() : null,
        problem: problems.find((it) => it?.checkVisibility())?.innerText ?? null,
        text: the('lesson').innerText,
    }";

/// A step points at these so that people look at them, or as the way to a control.
const NOT_PRESSED: [&str; 6] = [
    "map-node-",
    "memory",
    "next-snapshot",
    "open-settings",
    "key",
    "confirm-",
];

#[derive(Debug, Deserialize)]
struct Guide {
    phase: String,
    step: usize,
    /// The test ids that the step points at.
    at: Vec<String>,
    /// The label of the main button, unless that is disabled.
    button: Option<String>,
    /// What the guide says if the run has gone back, lacks something or has failed.
    problem: Option<String>,
    text: String,
}

impl Guide {
    /// The test id of the control that a person would use now.
    fn control(&self) -> Option<&str> {
        // After the last tab has opened, this button stays for a moment. It then points at no node.
        if self.opens_tab() && self.at.is_empty() {
            return None;
        }
        if self.button.is_some() {
            return Some("next-it");
        }
        let is_pressed = |id: &&String| !NOT_PRESSED.iter().any(|start| id.starts_with(start));
        let pointed = self.at.iter().find(is_pressed);
        pointed.filter(|_| self.phase == "Asks").map(String::as_str)
    }

    fn opens_tab(&self) -> bool {
        self.button.as_deref() == Some("Open a tab")
    }

    /// Differs for each action of a run.
    fn action(&self) -> Option<String> {
        let control = match self.control()? {
            _ if self.opens_tab() => self.at.first()?.as_str(),
            // A leader hands over before it is removed, so the step points at its successor for a moment.
            control if control.starts_with("remove-") => "remove",
            control => control,
        };
        Some(format!("{} {} {control}", self.step, self.phase))
    }
}

/// The ids of all guided experiments. `lesson_hands_nodes_over` checks that the course lacks none.
pub fn experiments() -> Result<Vec<String>> {
    let names = [lessons("path")?, lessons("more")?].concat();
    let ids = names
        .iter()
        .filter_map(|name| name.strip_prefix("experiment="));
    Ok(ids.map(str::to_owned).collect())
}

/// No node starts or ends by itself while a person reads about a step.
pub async fn lesson_is_read_slowly(case: &Case) -> Result<()> {
    let (tab, is_visitors) = open(case).await?;
    take(case, tab, is_visitors, Some(READING)).await
}

pub async fn lesson_ignores_flipped_switches(case: &Case) -> Result<()> {
    let (tab, is_visitors) = open(case).await?;
    flip_switches(&tab).await?;
    take(case, tab, is_visitors, None).await
}

/// Opens the test's experiment. Also returns whether its cluster counts as the visitor's own.
async fn open(case: &Case) -> Result<(Tab, bool)> {
    let id = case.variant.as_ref().context("there is no experiment")?;
    let tab = case.open("list", "&nodes=1&host=none").await?;
    tab.until("window.tabraftExperiments").await?;
    let (query, is_visitors): (String, bool) = tab.eval(QUERY, json!(id)).await?;
    tab.go_to(&case.server.page(&query)).await?;
    Ok((tab, is_visitors))
}

/// Presses each switch of *Settings*, and chooses another value in each of its lists.
async fn flip_switches(tab: &Tab) -> Result<()> {
    let fields = "return [...document.querySelectorAll('.settings :is([role=switch], select)[data-testid^=settings-]:enabled')]
        .map((it) => [it.dataset.testid, it.querySelector('option:not(:checked)')?.value ?? null])";
    tab.press("open-settings").await?;
    tab.until("the('settings-pre-vote')").await?;
    for (name, choice) in tab.query::<Vec<(String, Option<String>)>>(fields).await? {
        let before = tab.settings().await?;
        match choice {
            Some(value) => tab.choose(&name, &value).await?,
            None => tab.press(&name).await?,
        }
        eventually(&format!("`{name}` to change"), SOON, async || {
            ensure!(tab.settings().await? != before, "no setting has changed");
            Ok(())
        })
        .await?;
    }
    tab.press("open-settings").await
}

/// The run must never go back or lack anything, all of its claims must hold, and it must leave no setting and no key behind.
async fn take(
    case: &Case,
    mut tab: Tab,
    is_visitors: bool,
    reading: Option<Duration>,
) -> Result<()> {
    let own_settings = tab.settings().await?;
    tab.press("let-me").await?;
    let mut taken = BTreeSet::new();
    while let Some(guide) = next_turn(&tab, &taken).await? {
        taken.extend(guide.action());
        if guide.opens_tab() {
            // The experiment goes on in the new tab.
            tab = open_tab(case, &tab).await?;
            tab.until("the('guide-now')").await?;
            continue;
        }
        if let Some(reading) = reading.filter(|_| guide.phase == "Explains") {
            read(&tab, reading)
                .await
                .with_context(|| guide.text.clone())?;
        }
        act(&tab, &guide)
            .await
            .with_context(|| guide.text.clone())?;
    }
    holds(&tab).await?;
    let mut settings = tab.settings().await?;
    settings["host"] = own_settings["host"].clone();
    ensure!(settings == own_settings, "{own_settings} became {settings}");
    if is_visitors {
        let keys =
            "return (await tabraft.scan('')).filter(([key]) => !key.startsWith('endurance/'))";
        let left = tab.execute(keys).await?;
        ensure!(left == json!([]), "it has left {left}");
    }
    Ok(())
}

/// Waits until the guide wants an action that wasn't `taken` yet. Returns `None` at the end of the run.
async fn next_turn(tab: &Tab, taken: &BTreeSet<String>) -> Result<Option<Guide>> {
    let guide = eventually("the guide to wait for a person", WHOLE, async || {
        let guide: Guide = tab.query(GUIDE).await?;
        let is_new = guide.action().is_some_and(|it| !taken.contains(&it));
        let has_ended = guide.phase == "Over" || guide.problem.is_some();
        ensure!(is_new || has_ended, "{guide:?}");
        Ok(guide)
    })
    .await?;
    ensure!(guide.problem.is_none(), "{guide:#?}");
    Ok(Some(guide).filter(|guide| guide.phase != "Over"))
}

async fn read(tab: &Tab, reading: Duration) -> Result<()> {
    let members = "return (await tabraft.status()).nodes.filter(({ member }) => member).map(({ id, state, epoch }) => [id, state, epoch])";
    let before = tab.execute(members).await?;
    tokio::time::sleep(reading).await;
    let after = tab.execute(members).await?;
    ensure!(
        after == before,
        "while the step was read, the nodes went from {before} to {after}"
    );
    Ok(())
}

async fn act(tab: &Tab, guide: &Guide) -> Result<()> {
    let control = guide.control().context("there is nothing to press")?;
    if guide.button.as_deref() == Some("Stop") {
        tab.has_event("revived", None).await?;
    }
    if let Some(id) = control.strip_prefix("cut-off-") {
        return cut_off(tab, id.parse()?).await;
    }
    if control == "value" {
        tab.fill("value", "changed").await?;
        return tab.press("put").await;
    }
    if control.starts_with("settings-") {
        return choose_named_value(tab, control, &guide.text).await;
    }
    let in_panel = format!("inside/{control}");
    let is_in_panel = "return !!document.querySelector(`[data-testid=inside] [data-testid=${args}]`)?.checkVisibility()";
    if tab.eval(is_in_panel, json!(control)).await? {
        return tab.press(&in_panel).await;
    }
    tab.press(control).await?;
    let confirmation = format!("confirm-{control}");
    if guide.at.contains(&confirmation) {
        tab.press(&confirmation).await?;
    }
    Ok(())
}

/// Chooses the option of a list that the step's text quotes.
async fn choose_named_value(tab: &Tab, list: &str, text: &str) -> Result<()> {
    let find = "return [...document.querySelector(`[data-testid=${args.list}]`).options]
        .find((option) => args.text.includes(`“${option.text}”`))?.value ?? null";
    tab.until(&format!("the('{list}')")).await?;
    let value: Option<String> = tab
        .eval(find, json!({ "list": list, "text": text }))
        .await?;
    tab.choose(list, &value.context("the step names no option")?)
        .await
}
