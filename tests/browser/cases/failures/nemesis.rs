//! All faults in one test, for any length of time: `NEMESIS_SECONDS=3600 NEMESIS_SEED=7`.

use std::collections::BTreeMap;

use fastrand::Rng;
use tabraft::check::linear::{Initial, Operation, Verdict, check, check_positions};
use tabraft_browser_tests::operations::{Operations, history};
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::runner::number_from;

const QUERY: &str = "&nodes=5&snapshot_entries=300&catchup_entries=100";
const NODES: u64 = 5;
/// The replicas that each tab hosts. No tab has a majority.
const HOSTS: [&[u64]; 3] = [&[1, 2], &[3, 4], &[5]];
/// The maximum number of steps of the linearizability checker, for all keys together.
const WORK_MAX: u64 = 2_000_000_000;
/// The timeout for what may need several attempts.
const LATER: Duration = Duration::from_secs(60);
/// The minimum number of answered operations per second. With fewer, the test would prove nothing.
const OPERATIONS_MIN: u64 = 10;

/// A fault that this test injects. Each one happens once before any happens again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fault {
    TerminateWorker,
    KillHost,
    KillClient,
    Pause,
    PauseLeader,
    Partition,
    CutLeaderOff,
    OneWay,
    DropAndDelay,
    Flap,
    SlowDisk,
    HangLeadersDisk,
    RemoveAndAdd,
    ReloadTab,
    Transfer,
}

const FAULTS: [Fault; 15] = [
    Fault::TerminateWorker,
    Fault::KillHost,
    Fault::KillClient,
    Fault::Pause,
    Fault::PauseLeader,
    Fault::Partition,
    Fault::CutLeaderOff,
    Fault::OneWay,
    Fault::DropAndDelay,
    Fault::Flap,
    Fault::SlowDisk,
    Fault::HangLeadersDisk,
    Fault::RemoveAndAdd,
    Fault::ReloadTab,
    Fault::Transfer,
];

struct Client {
    tab: Tab,
    operations: Operations,
}

impl Client {
    /// The checker in the client's own tab must have found no violation, and no value that it can't explain.
    async fn ensure_no_alarm(&self) -> Result<()> {
        let found = self.tab.call("check", json!([])).await?;
        let has_checked_nothing = found["linearizable"].is_null() && found["reason"].is_null();
        ensure_kept!(
            found["linearizable"] == true || has_checked_nothing,
            "a tab's checker says {found}"
        );
        Ok(())
    }
}

struct Run<'a> {
    case: &'a Case,
    rng: Rng,
    /// Hosts no replica, runs no operations, and is never killed.
    operator: Tab,
    hosts: Vec<Tab>,
    clients: Vec<Client>,
    clients_started: u64,
    counts: BTreeMap<Fault, u64>,
}

/// Five replicas run in three tabs, and clients in other tabs, with one or two faults at a time. The clients'
/// history is linearizable, the log has a single order, and at the end all replicas are equal. Each kind of
/// fault is tried once, and again until `NEMESIS_SECONDS` have passed.
pub async fn nemesis(case: &Case) -> Result<()> {
    let period = Duration::from_secs(number_from("NEMESIS_SECONDS", 0)?);
    let seed = number_from("NEMESIS_SEED", u64::from(std::process::id()))?;
    println!("  {}: NEMESIS_SEED={seed}", case.name);
    let mut run = Run::start(case, seed).await?;
    let started = Instant::now();
    let mut order = run.shuffled();
    while !order.is_empty() || started.elapsed() < period {
        if order.is_empty() {
            order = run.shuffled();
        }
        let many = 1 + run.rng.u64(..3) / 2;
        let from = order.len().saturating_sub(many as usize);
        let faults = order.split_off(from);
        let all = format!("{faults:?}");
        run.round(&faults).await.context(all)?;
    }
    let took = started.elapsed();
    for client in &run.clients {
        let done = client.operations.stop().await?;
        ensure_kept!(done.wrong.is_empty(), "unexpected errors: {:?}", done.wrong);
        client.ensure_no_alarm().await?;
    }
    run.operator.agreement(NODES as usize).await?;
    run.report(period, took)
}

impl<'a> Run<'a> {
    async fn start(case: &'a Case, seed: u64) -> Result<Self> {
        let mut hosts = vec![];
        for ids in HOSTS {
            hosts.push(open_host(case, ids).await?);
        }
        let operator = open_client(case, "all").await?;
        operator.healthy(NODES as usize).await?;
        let mut run = Self {
            case,
            rng: Rng::with_seed(seed),
            operator,
            hosts,
            clients: vec![],
            clients_started: 0,
            counts: BTreeMap::new(),
        };
        for _ in 0..2 {
            let client = run.new_client().await?;
            run.clients.push(client);
        }
        Ok(run)
    }

    async fn new_client(&mut self) -> Result<Client> {
        self.clients_started += 1;
        let tab = open_client(self.case, "none").await?;
        let name = format!("client-{}", self.clients_started);
        let operations = Operations::start(&tab, &name, NODES).await?;
        Ok(Client { tab, operations })
    }

    fn shuffled(&mut self) -> Vec<Fault> {
        let mut order = FAULTS.to_vec();
        self.rng.shuffle(&mut order);
        order
    }

    fn any_node(&mut self) -> u64 {
        self.rng.u64(1..=NODES)
    }

    /// Injects faults together and keeps them for a while. Then ends them and waits until the cluster is
    /// healthy.
    async fn round(&mut self, faults: &[Fault]) -> Result<()> {
        for fault in faults {
            let struck = self.strike(*fault).await;
            if struck.with_context(|| format!("{fault:?}"))? {
                *self.counts.entry(*fault).or_default() += 1;
            }
        }
        // Sleep, because there is no condition to wait for. What matters happens in the meantime.
        let mut while_ms = self.rng.u64(300..2_500);
        if faults.contains(&Fault::HangLeadersDisk) {
            // A handover begins only after this time.
            while_ms += 2_000;
        }
        tokio::time::sleep(Duration::from_millis(while_ms)).await;
        self.relent().await?;
        self.operator.healthy(NODES as usize).await?;
        for client in &self.clients {
            let done = client.operations.done().await?;
            ensure_kept!(done.wrong.is_empty(), "unexpected errors: {:?}", done.wrong);
            client.ensure_no_alarm().await?;
        }
        Ok(())
    }

    /// Injects a fault. Returns whether that succeeded, because an earlier fault may have prevented it.
    async fn strike(&mut self, fault: Fault) -> Result<bool> {
        let id = self.any_node();
        let leader = self.operator.status().await?.leader;
        match fault {
            Fault::TerminateWorker => self.of_running("crash", id).await,
            Fault::KillHost => {
                let n = self.rng.usize(..HOSTS.len());
                self.hosts[n].kill_renderer().await?;
                Ok(true)
            }
            Fault::KillClient => {
                let n = self.rng.usize(..self.clients.len());
                self.clients[n].tab.kill_renderer().await?;
                Ok(true)
            }
            Fault::Pause => self.of_running("pause", id).await,
            Fault::PauseLeader => self.of_running("pause", leader).await,
            Fault::Partition => {
                let mut sides = [vec![], vec![]];
                for id in 1..=NODES {
                    sides[self.rng.usize(..2)].push(id);
                }
                self.tolerant("partition", json!([sides])).await
            }
            Fault::CutLeaderOff => {
                let others = others(leader, NODES);
                self.tolerant("partition", json!([[[leader], others]]))
                    .await
            }
            Fault::OneWay => {
                let lost = json!({ "lossPct": 100 });
                let mut struck = false;
                for to in (1..=NODES).filter(|to| *to != id) {
                    struck |= self.tolerant("link", json!([id, to, lost])).await?;
                }
                Ok(struck)
            }
            Fault::DropAndDelay => {
                let bad =
                    json!({ "lossPct": 20, "duplicatePct": 20, "delayMs": 30, "jitterMs": 60 });
                let mut struck = false;
                for _ in 0..8 {
                    let (from, to) = (self.any_node(), self.any_node());
                    if from != to {
                        struck |= self.tolerant("link", json!([from, to, bad])).await?;
                    }
                }
                Ok(struck)
            }
            Fault::Flap => {
                let times =
                    json!({ "downMs": self.rng.u64(50..1_200), "upMs": self.rng.u64(50..600) });
                self.tolerant("flap", json!([id, times])).await
            }
            Fault::HangLeadersDisk => {
                // The first time without the handover, the next time with it, and so on.
                let hands_over = self.counts.get(&fault).is_some_and(|count| count % 2 == 1);
                self.tolerant("configure", json!([{ "diskHandover": hands_over }]))
                    .await?;
                self.tolerant("disk", json!([leader, { "delayMs": 60_000 }]))
                    .await
            }
            Fault::SlowDisk => {
                let slow = json!([id, { "delayMs": 200 }]);
                self.tolerant("disk", slow).await
            }
            Fault::RemoveAndAdd => self.remove_and_add(id).await,
            Fault::ReloadTab => {
                let n = self.rng.usize(..HOSTS.len());
                let answers = self.hosts[n].answers().await;
                if answers {
                    self.hosts[n].reload().await?;
                }
                Ok(answers)
            }
            Fault::Transfer => self.tolerant("transferLeader", json!([id])).await,
        }
    }

    /// Removes a replica, wipes its disk, and adds it again as a new member. First ends the other faults of
    /// this round, which could prevent that.
    async fn remove_and_add(&mut self, id: u64) -> Result<bool> {
        self.relent().await?;
        self.operator.healthy(NODES as usize).await?;
        // A removal that timed out may still succeed a moment later.
        eventually("the node to be removed", LATER, async || {
            self.tolerant("removeNode", json!([id])).await?;
            let status = self.operator.status().await?;
            ensure!(!status.node(id)?.member && !status.is_running(id));
            Ok(())
        })
        .await?;
        eventually("the node's disk to be wiped", LATER, async || {
            ensure!(self.tolerant("wipe", json!([id])).await?);
            Ok(())
        })
        .await?;
        eventually("the node to be a member again", LATER, async || {
            let added = self.host_of(id).add_node(Some(id), false).await;
            let status = self.operator.status().await?;
            ensure!(status.voters()?.contains(&id), "{added:?}");
            Ok(())
        })
        .await?;
        Ok(true)
    }

    fn host_of(&self, id: u64) -> &Tab {
        let n = HOSTS.iter().position(|ids| ids.contains(&id));
        &self.hosts[n.unwrap_or(0)]
    }

    /// Makes a call that may fail because of an earlier fault. Returns whether it succeeded.
    async fn tolerant(&self, function: &str, args: serde_json::Value) -> Result<bool> {
        match self.operator.call(function, args).await {
            Err(error) if error.is::<tabraft_browser_tests::tab::ApiError>() => {
                println!("  {function}: {error}");
                Ok(false)
            }
            outcome => outcome.map(|_| true),
        }
    }

    async fn of_running(&self, function: &str, id: u64) -> Result<bool> {
        self.tolerant(function, json!([id])).await
    }

    /// Ends all faults: reopens killed tabs and starts terminated nodes.
    async fn relent(&mut self) -> Result<()> {
        for (n, ids) in HOSTS.iter().enumerate() {
            if !self.hosts[n].answers().await {
                self.hosts[n].close().await?;
                self.hosts[n] = open_host(self.case, ids).await?;
            }
        }
        for n in 0..self.clients.len() {
            if !self.clients[n].tab.answers().await {
                self.clients[n].tab.close().await?;
                self.clients[n] = self.new_client().await?;
            }
        }
        eventually("the links to be healed", LATER, async || {
            ensure!(self.tolerant("heal", json!([])).await?);
            Ok(())
        })
        .await?;
        for id in 1..=NODES {
            let status = self.operator.status().await?;
            let node = status.node(id)?;
            let (state, paused) = (node.state.as_str(), node.state == "paused");
            if paused {
                self.tolerant("resume", json!([id])).await?;
            } else if state == "running" {
                self.tolerant("disk", json!([id, {}])).await?;
            } else if node.member && self.host_of(id).answers().await {
                self.bring_up(id).await?;
            }
        }
        Ok(())
    }

    async fn bring_up(&self, id: u64) -> Result<()> {
        match self.host_of(id).call("start", json!([id])).await {
            // It was revived in the meantime.
            Err(error)
                if error
                    .downcast_ref::<tabraft_browser_tests::tab::ApiError>()
                    .is_some_and(|it| it.code == "ALREADY_RUNNING") =>
            {
                Ok(())
            }
            outcome => outcome.map(|_| ()),
        }
    }

    fn report(&self, period: Duration, took: Duration) -> Result<()> {
        let history = history(&self.case.server)?;
        let answered = history.iter().filter(|it| it.returned.is_some()).count();
        let began = Instant::now();
        let verdict = check(&history, Initial::Absent, WORK_MAX);
        println!(
            "  {}: {} operations in {:.0} s, {} of them of unknown outcome; judged in {:.1} s",
            self.case.name,
            history.len(),
            took.as_secs_f64(),
            history.len() - answered,
            began.elapsed().as_secs_f64()
        );
        let counts: Vec<String> = self
            .counts
            .iter()
            .map(|(it, n)| format!("{it:?} {n}"))
            .collect();
        println!("  faults: {}", counts.join(", "));
        if let Verdict::NotLinearizable {
            key,
            window,
            reason,
        } = &verdict
        {
            let window: Vec<String> = window.iter().map(in_a_line).collect();
            let window = window.join("\n");
            ensure_kept!(false, "{key} is not linearizable: {reason}\n{window}");
        }
        ensure!(
            matches!(verdict, Verdict::Linearizable { .. }),
            "the check gave no verdict: {verdict:?}"
        );
        let positions = check_positions(&history);
        ensure_kept!(positions.is_ok(), "{positions:?}");
        let least = OPERATIONS_MIN * took.as_secs();
        ensure!(
            answered as u64 >= least,
            "only {answered} operations were answered"
        );
        // One fault can prevent another, so this takes several tries of each.
        if period >= Duration::from_secs(110) {
            let all = FAULTS.iter().all(|fault| self.counts.contains_key(fault));
            ensure!(all, "not every kind of fault happened");
        }
        Ok(())
    }
}

fn in_a_line(operation: &Operation) -> String {
    let returned = operation.returned.as_ref();
    let position = returned.and_then(|it| it.position).map(|it| it.index);
    format!(
        "  {} to {:?}: {operation} (client {}, index {position:?})",
        operation.invoked,
        returned.map(|it| it.at),
        operation.client
    )
}

async fn open_host(case: &Case, ids: &[u64]) -> Result<Tab> {
    let ids: Vec<String> = ids.iter().map(u64::to_string).collect();
    // Like the operator, one host has views. More of them would only take time from the nodes.
    let view = if ids.len() == 1 { "all" } else { "none" };
    let query = format!(
        "{QUERY}&{}&view={view}&host={}",
        std::env::var("NEMESIS_QUERY").unwrap_or_default(),
        ids.join(",")
    );
    case.open("main", &query).await
}

async fn open_client(case: &Case, view: &str) -> Result<Tab> {
    case.open("main", &format!("{QUERY}&view={view}&host=none"))
        .await
}
