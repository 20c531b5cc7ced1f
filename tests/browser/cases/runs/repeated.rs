//! Links that repeat an experiment. `model` tests their format, and `view-model` how the list's rows become steps.

use tabraft_browser_tests::browser::Browser;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::storage;

use crate::views::results::{has_row, rows};

/// Longer than any link in these tests takes, with its waits for a leader.
pub const RUN: Duration = Duration::from_secs(120);

pub async fn open_plan(case: &Case, plan: &str) -> Result<Tab> {
    case.open_at(&case.server.page(&format!("?begin#repeat=1/{plan}&end")))
        .await
}

/// Presses a button that begins a run, and waits for the run's own page.
pub async fn begin(tab: &Tab, button: &str) -> Result<()> {
    tab.execute("window.isOldPage = true").await?;
    tab.press(button).await?;
    eventually("the run's page", SOON, async || {
        let is_new =
            "return !window.isOldPage && !!document.querySelector('[data-testid=repeat-run]')";
        ensure!(tab.query::<bool>(is_new).await?, "it is the old one");
        Ok(())
    })
    .await
}

/// Presses the card's button, and returns what the card says when the run has ended.
pub async fn run(tab: &Tab, outcome: &str) -> Result<String> {
    begin(tab, "repeat-run").await?;
    ends(tab, outcome).await
}

pub async fn ends(tab: &Tab, outcome: &str) -> Result<String> {
    let look = "return document.querySelector('[data-testid=repeat-progress]').dataset.claims";
    let progress = eventually("the run to end", RUN, async || {
        let progress: String = tab.query(look).await?;
        ensure!(
            !["Waiting", "Preparing", "Running"]
                .iter()
                .any(|it| progress.starts_with(it)),
            "{progress}"
        );
        Ok(progress)
    })
    .await?;
    ensure!(progress.starts_with(outcome), "{progress}");
    tab.text("repeat-progress").await
}

/// With `PICTURES=1`, saves the page on several screens.
async fn pictures(tab: &Tab, name: &str) -> Result<()> {
    if std::env::var_os("PICTURES").is_some() {
        for (width, height, is_dark) in [(390, 664, false), (800, 580, true), (1366, 650, false)] {
            let screen = Screen::new(width, height, is_dark);
            tab.on_screen(screen).await?;
            tab.picture(&format!("{name}-{screen}")).await?;
        }
    }
    Ok(())
}

pub async fn name(tab: &Tab) -> Result<Value> {
    Ok(tab.call("settings", json!([])).await?["cluster"].clone())
}

/// The cluster's record and disks, and what the browser's local storage has about it.
async fn stored(tab: &Tab, cluster: &str) -> Result<Value> {
    let look = "const finished = (request) => new Promise((done) => (request.onsuccess = () => done(request.result)));
        const text = (_, it) => typeof it === 'bigint' ? `${it}` : it instanceof ArrayBuffer ? [...new Uint8Array(it)] : it;
        const all = { local: Object.entries(localStorage).filter(([key]) => key.includes(args)).sort() };
        for (const { name } of (await indexedDB.databases()).filter((it) => it.name.includes(args))) {
            const database = await finished(indexedDB.open(name));
            for (const store of database.objectStoreNames) {
                all[`${name}/${store}`] = JSON.stringify(await finished(database.transaction(store).objectStore(store).getAll()), text);
            }
            database.close();
        }
        return all";
    tab.eval(look, json!(cluster)).await
}

/// The link of one browser repeats its experiment in a new profile. In the sender's profile, it touches no existing cluster.
pub async fn a_link_repeats_an_experiment(case: &Case) -> Result<()> {
    let sender = case.open_at(&case.server.page("?succession=off")).await?;
    let leader = sender.healthy(3).await?;
    sender.put("city", "Oslo").await?;
    sender
        .call("configure", json!([{ "preVote": "off" }]))
        .await?;
    sender.call("crash", json!([leader])).await?;
    sender.leader_other_than(&[leader]).await?;
    sender.call("start", json!([leader])).await?;
    has_row(&sender, "Restarted").await?;
    sender.press("results-share").await?;
    sender.press("results-link").await?;
    sender.says("results-told", "#repeat=").await?;
    pictures(&sender, "share-menu").await?;
    let link: String = sender.property("results-told", "textContent").await?;
    let link = &link[link.find("http").context("there is no link")?..];
    ensure!(
        ["demo", "city", "Oslo"]
            .iter()
            .all(|private| !link.contains(private)),
        "{link}"
    );

    let folder = case.folder().join("other");
    std::fs::create_dir(&folder)?;
    let browser = Browser::start(case.kind(), &folder).await?;
    let other = Tab::open(&browser, link).await?;
    other
        .says_all("repeat-steps", &["Crash leader L", "Restart leader L"])
        .await?;
    other.healthy(3).await?;
    other.says_exactly("repeat-run", "Run it").await?;
    pictures(&other, "repeat-card").await?;

    // The sender's nodes are down meanwhile, so nothing else writes to their disks.
    let own = case.open_at(link).await?;
    sender.close().await?;
    let are_free =
        "return (await navigator.locks.query()).held.every((lock) => !lock.name.includes('demo'))";
    eventually("the sender's locks", SOON, async || {
        ensure!(own.query::<bool>(are_free).await?, "some are held");
        Ok(())
    })
    .await?;
    let before = stored(&own, "demo").await?;
    ensure!(
        before.as_object().is_some_and(|all| all.len() > 4),
        "{before}"
    );
    ensure!(rows(&other).await?.is_empty(), "a step has run by itself");
    for tab in [&other, &own] {
        begin(tab, "repeat-run").await?;
    }
    for tab in [&other, &own] {
        ends(tab, "Finished").await?;
        for claim in [
            "pre_vote=off",
            "how: Ended(Crashed), leader: Some",
            "Restarted",
        ] {
            has_row(tab, claim).await?;
        }
        ensure!(tab.call("settings", json!([])).await?["succession"] == json!(false));
        ensure!(
            tab.call("get", json!(["city"])).await?.is_null(),
            "it has the sender's key"
        );
    }
    pictures(&other, "repeat-finished").await?;
    browser.kill().await?;
    ensure!(
        stored(&own, "demo").await? == before,
        "the sender's cluster has changed"
    );
    Ok(())
}

/// A run can be stopped. A setting that the visitor changes meanwhile holds in the next run. A step that no node fits ends it.
pub async fn a_run_stops_and_runs_again(case: &Case) -> Result<()> {
    let plan = "nodes=3,writes=20,seconds=600/0:cut:follower-rest/0:set:tick_ms=70/500:heal";
    let tab = open_plan(case, plan).await?;
    begin(&tab, "repeat-run").await?;
    tab.claims("repeat-progress", "Running(2)").await?;
    let first = name(&tab).await?;
    tab.until("the('close-timeline').offsetHeight").await?;
    let said = tab.says("repeat-progress", "Follower X is node").await?;
    let follower = said.chars().nth_back(1).context("there is no node")?;
    tab.until(&format!("the('map-name-{follower}').textContent === 'X'"))
        .await?;
    pictures(&tab, "repeat-running").await?;
    tab.call("configure", json!([{ "preVote": "off" }])).await?;
    tab.says("step-start", "without pre-vote").await?;
    tab.press("repeat-run").await?;
    ends(&tab, "Stopped").await?;
    tab.says("run-total-A", "doesn't count").await?;
    begin(&tab, "repeat-run").await?;
    tab.claims("repeat-progress", "Running(2)").await?;
    ensure!(tab.settings().await?["preVote"] == json!("off"));

    tab.reload().await?;
    tab.says("repeat-told", "interrupted a run").await?;

    // Only the fragment differs, so the browser doesn't load the page by itself.
    let plan = "nodes=1,seconds=1/0:crash:leader/0:crash:leader";
    tab.execute(&format!("location.hash = 'repeat=1/{plan}&end'"))
        .await?;
    tab.says("repeat-steps", "1 node,").await?;
    tab.says("step-problem-2", "There is no leader").await?;
    let said = run(&tab, "Failed").await?;
    ensure!(
        said.contains("step 2") && said.contains("no leader"),
        "{said}"
    );
    let databases = storage::databases(&tab).await?;
    let first = first.as_str().context("there is no name")?;
    ensure!(
        databases.iter().all(|it| !it.contains(first)),
        "{first} is among {databases:?}"
    );
    Ok(())
}

/// A reload keeps the cluster, the changed steps and the runs. A cluster in which the visitor has written outlives the next run.
pub async fn a_reload_keeps_the_links_cluster(case: &Case) -> Result<()> {
    let tab = open_plan(case, "nodes=1,seconds=1/0:set:tick_ms=70").await?;
    let written = name(&tab).await?;
    tab.put("city", "Oslo").await?;
    run(&tab, "Finished").await?;
    let first = name(&tab).await?;
    let written = written.as_str().context("there is no name")?;
    tab.says("repeat-left", written).await?;
    tab.put("city", "Bergen").await?;
    tab.press("step-delete-1").await?;
    tab.until("location.hash === '#repeat=1/nodes=1,seconds=1&end'")
        .await?;
    tab.reload().await?;
    tab.ensure_value("city", "Bergen").await?;
    tab.says("run-name-A", "700 ms").await?;
    tab.press("repeat-undo").await?;
    tab.says("step-1", "700 ms").await?;
    let other = case
        .open_at(&case.server.page(&format!("?cluster={written}")))
        .await?;
    other.ensure_value("city", "Oslo").await?;
    other.close().await?;

    // New nodes make the page reload, too.
    for button in ["clusters", "restart-cluster", "confirm-cluster"] {
        tab.press(button).await?;
    }
    tab.until("(await tabraft.get('city')) === null").await?;
    ensure!(name(&tab).await? == first, "it is another cluster");
    Ok(())
}

/// Such a link opens no cluster at all.
pub async fn a_link_with_anything_else_is_refused(case: &Case) -> Result<()> {
    let many = format!("#repeat=1/seconds=9{}", "/1:heal".repeat(101));
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    for (number, (rest, why)) in [
        ("#repeat=1/seconds=9/1:put:city=Oslo", "“put” is unknown"),
        (
            "#repeat=1/seconds=9/1:<b>eval:alert(1)",
            "“<b>eval” is unknown",
        ),
        (
            "&cluster=demo#repeat=1/seconds=9",
            "the parameter “cluster”",
        ),
        (&many, "at most 100"),
    ]
    .into_iter()
    .enumerate()
    {
        tab.navigate(&case.server.page(&format!("?visit={number}{rest}")))
            .await?;
        tab.says("no-cluster", why).await?;
    }
    let databases = storage::databases(&tab).await?;
    ensure!(databases.is_empty(), "{databases:?}");
    Ok(())
}

/// Runs a plan after a first step that lets another node lead than a new cluster's first leader. Returns that node.
async fn run_with_any_leader(
    case: &Case,
    nodes: usize,
    seconds: u32,
    steps: &str,
) -> Result<(Tab, u64)> {
    let plan = format!("nodes={nodes},writes=20,seconds={seconds}/0:lead:follower/{steps}");
    let tab = open_plan(case, &plan).await?;
    let said = run(&tab, "Finished").await?;
    let (_, rest) = said
        .split_once("Follower X is node ")
        .context(said.clone())?;
    Ok((tab, rest[..1].parse()?))
}

pub async fn five_nodes_lose_two_leaders(case: &Case) -> Result<()> {
    let plan = "1:crash:leader/2:crash:leader/3:restart:step2,step3";
    let (tab, leader) = run_with_any_leader(case, 5, 5, plan).await?;
    has_row(
        &tab,
        &format!("nodes: [{leader}], how: Ended(Crashed), leader: Some({leader})"),
    )
    .await?;
    let crashes = rows(&tab)
        .await?
        .iter()
        .filter(|row| row.text.contains("the leader, crashed"))
        .count();
    ensure!(crashes == 2, "{:#?}", rows(&tab).await?);
    tab.agreement(5).await.map(drop)
}

pub async fn a_partition_deposes_the_leader(case: &Case) -> Result<()> {
    let plan = "1:cut:leader,follower-rest/5:heal";
    let (tab, leader) = run_with_any_leader(case, 5, 6, plan).await?;
    has_row(&tab, &format!("LostLeader {{ leader: {leader},")).await?;
    ensure!(tab.healthy(5).await? != leader, "{:#?}", rows(&tab).await?);
    tab.agreement(5).await.map(drop)
}

pub async fn a_slow_disk_is_repaired(case: &Case) -> Result<()> {
    let plan = "1:disk:leader:delay_ms=300/2:lead:follower/3:disk:step2";
    let (tab, leader) = run_with_any_leader(case, 3, 4, plan).await?;
    for delay_ms in [300, 0] {
        has_row(
            &tab,
            &format!("node: {leader}, fault: DiskFault {{ delay_ms: {delay_ms}.0"),
        )
        .await?;
    }
    ensure!(tab.healthy(3).await? != leader);
    Ok(())
}

/// The second run begins with the plan's members, although the first has changed them.
pub async fn members_change_twice(case: &Case) -> Result<()> {
    let plan = "1:add/1.5:promote:step2/2:add/2.5:remove:leader";
    let (tab, leader) = run_with_any_leader(case, 3, 4, plan).await?;
    let members = "const { nodes, leader } = await tabraft.status();
        const { voters, learners } = nodes.find((node) => node.id === leader);
        return [voters.toSorted(), learners]";
    let voters = Vec::from_iter((1..=4).filter(|id| *id != leader));
    ensure!(tab.query::<Value>(members).await? == json!([voters, [5]]));
    let first = name(&tab).await?;
    run(&tab, "Finished").await?;
    ensure!(name(&tab).await? != first, "it is the old cluster");
    ensure!(tab.query::<Value>(members).await?[1] == json!([5]));
    Ok(())
}
