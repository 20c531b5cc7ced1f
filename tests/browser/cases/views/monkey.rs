//! A seeded monkey uses the page in real tabs, of which only the front one is visible. It presses and types at random, and
//! opens, closes, reloads and slows down tabs. Whatever it has done, the page must tell the truth and the guide must lead on.
//!
//! A seed fixes the experiment and the dice, but not the browser's timing. So a failure also lists the actions.

use fastrand::Rng;
use serde::de::DeserializeOwned;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::runner::number_from;
use thirtyfour::WindowHandle;
use tokio::sync::OnceCell;

const EYES: &str = include_str!("monkey.js");

/// The views are checked after each round.
const ROUNDS: usize = 2;
const ACTIONS_PER_ROUND: usize = 10;
/// With this many tabs, the monkey opens no more. The page still may.
const TABS_MAX: usize = 3;
/// How many seeds without an experiment come between two passes through all experiments.
const FREE_SEEDS: usize = 6;
/// The only good reason for the guide to give up.
const BEYOND_REPAIR: &str = "Failed NO_QUORUM";
const TEXTS: [&str; 8] = ["greeting", "other", "0", "2", "100", "-1", "גיל", "<b>&"];

/// `MONKEY_SEEDS` seeds, from `MONKEY_SEED` on.
pub fn seeds() -> Result<Vec<String>> {
    let is_one = std::env::var_os("MONKEY_SEED").is_some();
    let first = number_from("MONKEY_SEED", 0)?;
    let count = number_from("MONKEY_SEEDS", if is_one { 1 } else { 3 })?;
    Ok(Vec::from_iter(
        (first..first + count).map(|seed| seed.to_string()),
    ))
}

pub async fn monkey(case: &Case) -> Result<()> {
    let seed: u64 = case.variant.as_ref().context("there is no seed")?.parse()?;
    // The browser would end with its last tab.
    let blank = Tab::open_blank(&case.browser).await?;
    let query = scenario(case, seed).await?;
    let downloads = |behavior| {
        blank.cdp(
            "Browser.setDownloadBehavior",
            json!({ "behavior": behavior }),
        )
    };
    downloads("deny").await?;
    let mut monkey = Monkey {
        case,
        rng: Rng::with_seed(seed),
        url: case.server.page(&query),
        known: case.browser.windows().await?,
        tabs: Vec::new(),
        actions: Vec::new(),
    };
    let played = monkey.play().await;
    let repeats = monkey.actions.chunk_by(String::eq);
    let actions = repeats.map(|same| match same {
        [action] => action.clone(),
        _ => format!("{}, {} times", same[0], same.len()),
    });
    let actions = actions.collect::<Vec<_>>().join("\n         ");
    played.with_context(|| {
        format!("make monkey MONKEY_SEED={seed}, on {query}:\n         {actions}")
    })?;
    downloads("default").await.map(drop)
}

#[derive(Deserialize)]
struct Experiment {
    link: String,
    takes_more_nodes: bool,
}

/// The query of a seed's first page. Consecutive seeds go through all experiments, unless `MONKEY_QUERY` is set.
async fn scenario(case: &Case, seed: u64) -> Result<String> {
    if let Ok(query) = std::env::var("MONKEY_QUERY") {
        return Ok(format!(
            "?cluster=monkey&nodes={}&{query}",
            3 + seed % 2 * 2
        ));
    }
    static EXPERIMENTS: OnceCell<Vec<Experiment>> = OnceCell::const_new();
    let list = async || {
        let tab = case.open("list", "&nodes=1&host=none").await?;
        let list = "return tabraftExperiments.list().map(({ id, link }) =>
            ({ link, takes_more_nodes: !!tabraftExperiments.of(id).orMore }))";
        let experiments = tab.query(list).await;
        tab.close().await.and(experiments)
    };
    let experiments = EXPERIMENTS.get_or_try_init(list).await?;
    let period = (experiments.len() + FREE_SEEDS) as u64;
    let (pass, position) = (seed / period, seed % period);
    let nodes = ["&nodes=3", "&nodes=5"][((pass + position) % 2) as usize];
    // The first seeds, which every test run takes, are of both kinds.
    let index = (position as usize).checked_sub(2);
    Ok(match index.and_then(|index| experiments.get(index)) {
        Some(experiment) if experiment.takes_more_nodes => {
            experiment.link.replace("&nodes=3", nodes)
        }
        Some(experiment) => experiment.link.clone(),
        None => format!("?cluster=monkey{nodes}"),
    })
}

/// A control, and where to press it.
#[derive(Deserialize)]
struct Target {
    name: String,
    kind: TargetKind,
    x: f64,
    y: f64,
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum TargetKind {
    Button,
    /// It has the focus, and its text is selected.
    Field,
    /// An option is chosen already, because the open list wouldn't be part of the page.
    List,
}

#[derive(Deserialize)]
struct Guide {
    runs: bool,
    says: String,
    /// The claims of its message, if that is an error.
    error: String,
    button: Option<Target>,
}

#[derive(Deserialize)]
struct Header {
    says: String,
    button: Option<Target>,
}

struct Monkey<'a> {
    case: &'a Case,
    rng: Rng,
    url: String,
    /// All windows so far, to notice those that the page opens.
    known: Vec<WindowHandle>,
    /// The open pages. The last one is in front.
    tabs: Vec<Tab>,
    actions: Vec<String>,
}

impl Monkey<'_> {
    async fn play(&mut self) -> Result<()> {
        if self.url.contains("&experiment=") {
            self.front().await?.press("let-me").await?;
            self.front().await?.until("the('stop-it')").await?;
            let presses = self.rng.usize(..7);
            self.follow_guide(presses).await?;
        }
        for _ in 0..ROUNDS {
            for _ in 0..ACTIONS_PER_ROUND {
                self.act().await?;
                self.ensure_promises_kept().await?;
                self.until_none("hiddenButtons").await?;
            }
            self.ask::<()>("settle", Value::Null).await?;
            self.until_none("contradictions").await?;
        }
        // The hidden tabs must have kept up too, and any of them may have the experiment.
        for _ in 0..self.tabs.len() {
            self.ask::<()>("settle", Value::Null).await?;
            self.actions.push("follow the guide".to_owned());
            self.follow_guide(usize::MAX).await?;
            self.until_none("contradictions").await?;
            self.ensure_promises_kept().await?;
            self.switch_tabs();
        }
        self.follow_header().await?;
        self.case.ensure_clean().await
    }

    /// Takes only the steps that the header offers, until the cluster is healthy.
    async fn follow_header(&mut self) -> Result<()> {
        self.actions.push("follow the header".to_owned());
        eventually("the header to lead back", 2 * SOON, async || {
            let Some(Header { says, button }) = self.ask("header", Value::Null).await? else {
                return Ok(());
            };
            if let Some(button) = button {
                self.operate(button, "").await?;
            }
            bail!("it says {says:?}")
        })
        .await?;
        self.ensure_promises_kept().await
    }

    async fn act(&mut self) -> Result<()> {
        // Each action has its own dice, so that one which goes differently doesn't change the later ones.
        let mut rng = self.rng.fork();
        let tab = self.front().await?;
        let acted = match rng.u8(..100) {
            0..3 => {
                self.actions.push("close the tab".to_owned());
                tab.close().await
            }
            3..6 => {
                self.actions.push("reload".to_owned());
                tab.reload().await
            }
            6..9 => {
                self.actions.push("slow the tab down".to_owned());
                tab.execute(SLOW_DOWN).await.map(drop)
            }
            9 if self.tabs.len() < TABS_MAX => self.open_slowly(rng.u8(1..=3)).await,
            10..13 if self.tabs.len() < TABS_MAX => {
                self.open(&format!("&host={}", rng.u8(1..=3))).await
            }
            13..21 if self.tabs.len() > 1 => {
                self.switch_tabs();
                Ok(())
            }
            _ => {
                let dice = json!({ "area": rng.f64(), "control": rng.f64(), "part": rng.f64() });
                let target = self.ask("choose", dice).await?;
                self.operate(target, TEXTS[rng.usize(..TEXTS.len())]).await
            }
        };
        // This waits for nothing. It varies what the next action interrupts.
        tokio::time::sleep(Duration::from_millis(rng.u64(..150))).await;
        unless_gone(&tab, acted).await
    }

    async fn operate(&mut self, target: Target, text: &str) -> Result<()> {
        let tab = self.tabs.last().context("there is no tab")?;
        let Target { name, kind, x, y } = target;
        match kind {
            TargetKind::List => self.actions.push(format!("choose {name}")),
            TargetKind::Field => {
                self.actions.push(format!("type “{text}” into {name}"));
                tab.cdp("Input.insertText", json!({ "text": text })).await?;
            }
            TargetKind::Button => {
                self.actions.push(format!("press {name}"));
                for phase in ["mousePressed", "mouseReleased"] {
                    let event =
                        json!({ "type": phase, "x": x, "y": y, "button": "left", "clickCount": 1 });
                    let sent = tab.cdp("Input.dispatchMouseEvent", event).await;
                    unless_gone(tab, sent.map(drop)).await?;
                }
            }
        }
        Ok(())
    }

    /// Presses the guide's buttons this often, or until the experiment has ended.
    async fn follow_guide(&mut self, presses: usize) -> Result<()> {
        const PRESSES_MAX: usize = 60;
        let mut last = None;
        for pressed in 0..presses {
            let guide = self.wait_for_guide(last.as_ref()).await?;
            let Some(button) = guide.button.filter(|_| guide.runs) else {
                // If it didn't run before, its message is about an earlier press.
                ensure!(
                    pressed == 0
                        || guide.error.is_empty()
                        || guide.error.starts_with(BEYOND_REPAIR),
                    "the guide has given up: {}",
                    guide.says
                );
                break;
            };
            ensure!(
                pressed < PRESSES_MAX,
                "the guide doesn't get on: {:?}",
                guide.says
            );
            self.operate(button, "").await?;
            last = Some((guide.says, Instant::now()));
        }
        Ok(())
    }

    /// Waits until the guide has ended or offers a button. `last` is what it said at the last press, and when that was.
    async fn wait_for_guide(&mut self, last: Option<&(String, Instant)>) -> Result<Guide> {
        let is_ready = |guide: &Guide| {
            // Like a person, press again if nothing has happened for a while.
            let is_early =
                last.is_some_and(|(said, at)| *said == guide.says && at.elapsed().as_secs() < 2);
            !guide.runs || (guide.button.is_some() && !is_early)
        };
        // If the experiment runs by itself, each new step gets its own time.
        let mut seen = Vec::new();
        loop {
            let guide = eventually("the guide to lead on", SOON, async || {
                let guide: Guide = self.ask("guide", Value::Null).await?;
                ensure!(
                    is_ready(&guide) || !seen.contains(&guide.says),
                    "it says {:?}",
                    guide.says
                );
                Ok(guide)
            })
            .await?;
            if is_ready(&guide) {
                return Ok(guide);
            }
            seen.push(guide.says);
        }
    }

    async fn ensure_promises_kept(&mut self) -> Result<()> {
        let broken: Vec<String> = self.ask("brokenPromises", Value::Null).await?;
        ensure!(
            broken.is_empty(),
            "the page calls promises broken: {broken:#?}"
        );
        Ok(())
    }

    /// Waits until this function of `monkey.js` finds nothing.
    async fn until_none(&mut self, faults: &str) -> Result<()> {
        eventually(&format!("no {faults}"), SOON / 2, async || {
            let found: Vec<String> = self.ask(faults, Value::Null).await?;
            ensure!(found.is_empty(), "{found:#?}");
            Ok(())
        })
        .await
    }

    /// Calls a function of `monkey.js` in the front tab. The page may close, reload or cover that tab at any time.
    async fn ask<T: DeserializeOwned>(&mut self, function: &str, args: Value) -> Result<T> {
        let script = format!(
            "{EYES} await tabraft.ready;
            if (document.hidden) throw new Error('The front tab is hidden.');
            return monkey.{function}(args)"
        );
        eventually(function, SOON, async || {
            let tab = self.front().await?;
            let answer = tab.eval(&script, args.clone()).await;
            if answer.is_err() && is_gone(&tab).await {
                tab.close().await?;
            }
            answer
        })
        .await
    }

    /// The front tab. A tab that the page has opened comes to the front. If none is left, this opens one.
    async fn front(&mut self) -> Result<Tab> {
        let windows = self.case.browser.windows().await?;
        self.tabs.retain(|tab| windows.contains(&tab.window));
        while windows.iter().any(|window| !self.known.contains(window)) {
            self.actions.push("(the page opens a tab)".to_owned());
            let tab = self.case.opened_tab(&self.known).await?;
            self.add(tab);
        }
        if self.tabs.is_empty() {
            self.open("").await?;
        }
        self.tabs.last().cloned().context("there is no tab")
    }

    async fn open(&mut self, query: &str) -> Result<()> {
        self.actions.push(format!("open a tab {query}"));
        let tab = self.case.open_at(&format!("{}{query}", self.url)).await?;
        self.add(tab);
        Ok(())
    }

    /// Moves a node to a tab whose processor is six times slower while it starts.
    async fn open_slowly(&mut self, node: u8) -> Result<()> {
        self.actions.push(format!("open a slow tab &host={node}"));
        let tab = Tab::open_blank(&self.case.browser).await?;
        self.case.keep(&tab);
        self.add(tab.clone());
        let throttle =
            |rate: u8| tab.cdp("Emulation.setCPUThrottlingRate", json!({ "rate": rate }));
        throttle(6).await?;
        tab.go_to(&format!("{}&host={node}", self.url)).await?;
        throttle(1).await.map(drop)
    }

    fn add(&mut self, tab: Tab) {
        self.known.push(tab.window.clone());
        self.tabs.push(tab);
    }

    fn switch_tabs(&mut self) {
        self.actions.push("go to the next tab".to_owned());
        self.tabs.rotate_left(1);
    }
}

/// Blocks the page for five sixths of the next two seconds. Chromium's own throttling would keep a core busy until the tab ends.
const SLOW_DOWN: &str = "
    const block = (times) => {
        for (const end = performance.now() + 250; performance.now() < end; );
        if (times > 1) setTimeout(block, 50, times - 1);
    };
    setTimeout(block, 0, 7)";

/// Whether the page has ended. If the browser doesn't let it close its tab, it leaves the tab empty.
async fn is_gone(tab: &Tab) -> bool {
    !tab.query("return location.protocol === 'http:' && !new URLSearchParams(location.search).has('closed')")
        .await
        .unwrap_or(false)
}

/// Ignores the failure of an action whose page has ended meanwhile.
async fn unless_gone(tab: &Tab, acted: Result<()>) -> Result<()> {
    if acted.is_err() && is_gone(tab).await {
        return Ok(());
    }
    acted
}
