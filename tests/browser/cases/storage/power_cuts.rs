//! Cuts the power under a browser that is writing: `make power-cuts`. Only this shows that writes are flushed, because
//! the page cache outlives a killed browser. `power_cuts.js` writes and reads.

use std::collections::BTreeMap;
use std::path::Path;

use tabraft_browser_tests::entry;
use tabraft_browser_tests::image::Image;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::runner::{BOTH, Entry, NONE, number_from};

use crate::hosting::builds::{serve_with_number, until_settled};

const CASES: &[Entry] = &[
    entry!(NONE of BOTH, self::power_cuts_lose_relaxed_writes).alone(),
    entry!(NONE of BOTH, self::power_cuts_lose_nothing).alone(),
];

/// These tests mount file systems. They exist only if `CUTS` is set, so that no filter selects them by accident.
pub fn cases() -> &'static [Entry] {
    std::env::var_os("CUTS").map_or(&[], |_| CASES)
}

const SNAPSHOT_ENTRIES: usize = 20;
const CONTROL_CUTS_MAX: u64 = 5;
/// More than a cluster can write between two cuts.
const VERSIONS_PER_CUT: u64 = 1_000_000;

#[derive(Clone, Copy)]
struct Cluster {
    name: &'static str,
    nodes: usize,
    query: &'static str,
    /// Whether its nodes are replaced by new ones from the archive when it is opened.
    is_restored: bool,
}

const PLAIN: Cluster = Cluster {
    name: "plain",
    nodes: 3,
    query: "",
    is_restored: false,
};
const RELAXED: Cluster = Cluster {
    query: "&durability=relaxed",
    ..PLAIN
};
const PAIR: Cluster = Cluster {
    name: "pair",
    nodes: 2,
    query: "&archive=on",
    is_restored: false,
};

/// No acknowledged write is lost, in a cluster of three and in a pair with an archive. After every second cut, the
/// archive alone must have the pair's writes. The browser must accept writes after each cut, without another restart.
async fn power_cuts_lose_nothing(case: &Case) -> Result<()> {
    let cuts = number_from("CUTS", 0)?;
    ensure!(cuts > 0, "CUTS must be at least 1");
    serve_with_number(case);
    let mut machine = Machine::start(case, &[PLAIN, PAIR]).await?;
    // The first cut also hits whatever the page stores by itself. Firefox would miscount an offline copy.
    until_settled(&machine.tabs[PAIR.name]).await?;
    for cut in 1..=cuts {
        let pair = Cluster {
            is_restored: cut % 2 == 0,
            ..PAIR
        };
        // The size changes every two cuts, so that both sizes are followed by restores.
        machine.writes_large_values = cut % 4 >= 2;
        let lost = machine.cut(cut, &[PLAIN, pair]).await;
        let lost = lost.with_context(|| format!("cut {cut} of {cuts}"))?;
        ensure_kept!(lost.is_empty(), "cut {cut} lost writes: {lost:#?}");
    }
    println!(
        "  {}: {cuts} cuts lost none of {} writes to three nodes and {} to a pair; {} restores from its archive",
        case.kind().name(),
        case.server.acked_count(PLAIN.name),
        case.server.acked_count(PAIR.name),
        cuts / 2,
    );
    case.browser.close_all().await?;
    case.forget_errors().await
}

/// The control: writes that aren't flushed are lost. Otherwise the other test would prove nothing.
async fn power_cuts_lose_relaxed_writes(case: &Case) -> Result<()> {
    let mut machine = Machine::start(case, &[RELAXED]).await?;
    for cut in 1..=CONTROL_CUTS_MAX {
        // The cut should lose writes, not the whole cluster.
        machine.image.flush()?;
        let lost = machine.cut(cut, &[RELAXED]).await?.len();
        if lost > 0 {
            let (browser, acked) = (case.kind().name(), case.server.acked_count(RELAXED.name));
            println!(
                "  {browser}: with durability=relaxed, cut {cut} lost {lost} of {acked} writes, as it should"
            );
            return case.browser.close_all().await;
        }
    }
    bail!("{CONTROL_CUTS_MAX} cuts lost no relaxed write, so cuts prove nothing on this machine")
}

/// A browser with its profile on an image.
struct Machine<'a> {
    case: &'a Case,
    image: Image,
    /// Each cluster's tab, by name.
    tabs: BTreeMap<&'static str, Tab>,
    writes_large_values: bool,
}

impl<'a> Machine<'a> {
    async fn start(case: &'a Case, clusters: &[Cluster]) -> Result<Self> {
        case.browser.kill().await?;
        let image = Image::mount_at(&case.browser.profile())?;
        let mut machine = Self {
            case,
            image,
            tabs: BTreeMap::new(),
            writes_large_values: false,
        };
        machine.open(clusters).await?;
        Ok(machine)
    }

    /// Writes, cuts the power with writes in flight, and opens the clusters again. Returns the lost writes.
    async fn cut(&mut self, cut: u64, clusters: &[Cluster]) -> Result<Vec<String>> {
        self.write(cut).await?;
        let errors = self.case.server.errors();
        ensure_kept!(errors.is_empty(), "there are console errors: {errors:#?}");
        self.case.browser.kill().await?;
        self.image.cut_power()?;
        remove_empty_settings(&self.case.browser.profile())?;
        // Processes don't die at the same instant, and the last ones may have complained.
        self.case.server.forget();
        self.open(clusters).await
    }

    /// Starts the writers, and waits until each cluster has had enough writes for a snapshot.
    async fn write(&self, cut: u64) -> Result<()> {
        let first = cut * VERSIONS_PER_CUT;
        for (name, tab) in &self.tabs {
            let args = json!({ "cluster": name, "firstVersion": first, "isLarge": self.writes_large_values });
            tab.run("harness.powerCuts.write(args)", args).await?;
        }
        let enough = fastrand::usize(2 * SNAPSHOT_ENTRIES..3 * SNAPSHOT_ENTRIES);
        eventually("acknowledged writes", SOON, async || {
            for name in self.tabs.keys() {
                let mut acked = self.acked(name)?;
                acked.retain(|(_, version)| *version >= first);
                ensure!(acked.len() >= enough, "{name} has only {}", acked.len());
                ensure!(
                    acked.iter().any(|(key, _)| key == "large"),
                    "{name} has no large one"
                );
            }
            Ok(())
        })
        .await
    }

    /// Starts the browser and reads the clusters. Returns the acknowledged writes that they lack.
    async fn open(&mut self, clusters: &[Cluster]) -> Result<Vec<String>> {
        self.tabs.clear();
        self.case.browser.restart().await?;
        let mut lost = vec![];
        for cluster in clusters {
            let name = cluster.name;
            let tab = cluster.open(self.case).await.context(name)?;
            self.tabs.insert(name, tab.clone());
            tab.execute(include_str!("power_cuts.js")).await?;
            let found: BTreeMap<String, u64> = tab.query("return harness.powerCuts.read()").await?;
            for (key, version) in self.acked(name)? {
                let found = found.get(&key);
                if found < Some(&version) {
                    lost.push(format!(
                        "{name}: {key} has version {found:?}, not {version}"
                    ));
                }
            }
        }
        Ok(lost)
    }

    /// The keys and versions of all acknowledged writes since the test began.
    fn acked(&self, cluster: &str) -> Result<Vec<(String, u64)>> {
        let acked = self.case.server.acked(cluster).into_iter();
        acked
            .map(|(key, version)| Ok((key, version.parse()?)))
            .collect()
    }
}

impl Cluster {
    /// Opens a tab, and waits until all nodes run there and agree.
    async fn open(self, case: &Case) -> Result<Tab> {
        let Self { nodes, query, .. } = self;
        // A node that ran before the restore would give the archive what it has lost.
        let host = if self.is_restored { "none" } else { "auto" };
        let query = format!(
            "&nodes={nodes}&host={host}&view=none&snapshot_entries={SNAPSHOT_ENTRIES}&catchup_entries=5{query}"
        );
        let tab = case.open(self.name, &query).await?;
        if self.is_restored {
            restore(&tab).await?;
        }
        tab.agreement(nodes).await?;
        Ok(tab)
    }
}

/// ChromeDriver rewrites these files at each start, without flushing them. If a cut leaves one empty, it refuses to start.
fn remove_empty_settings(profile: &Path) -> Result<()> {
    for file in ["Local State", "Default/Preferences"].map(|name| profile.join(name)) {
        if file.metadata().is_ok_and(|it| it.len() == 0) {
            std::fs::remove_file(file)?;
        }
    }
    Ok(())
}

async fn restore(tab: &Tab) -> Result<()> {
    let members = tab
        .status()
        .await?
        .nodes
        .into_iter()
        .filter(|node| node.member);
    tab.call_each("wipe", members.map(|node| node.id)).await?;
    tab.call("restoreFromArchive", json!([]))
        .await
        .context("restoring")
        .map(drop)
}
