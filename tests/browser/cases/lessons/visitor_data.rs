//! No activity of the page changes a visitor's keys, stored settings or members.

use model::experiments::fault::Fault;
use tabraft_browser_tests::prelude::*;

use super::close_tab::take_tour;
use super::experiments::WHOLE;
use crate::settings::every_link::open_links_with_every_parameter;

/// The keys that activities would write if they didn't look first. Their value is one that *Keep writing* could have written.
const KEYS: &str = "greeting count count2 x y z !x !y !z e1 e2 e3 e4 e5 load/0 load/1 bench/0 bench/1 \
    experiment/before experiment/after experiment/first experiment/second experiment/later experiment/awake \
    experiment/woken experiment/way experiment/two experiment/x experiment/left experiment/kept experiment/alone";

/// Returns the visitor's data. Loads, endurance runs and *Keep writing* leave their own keys in the cluster.
const DATA: &str = "
    const { cluster, nodes } = await tabraft.status();
    const pairs = (await tabraft.scan('', { limit: 100000 })).filter(([key]) => !/^(tabraft\\/|endurance\\/|count3$)/.test(key));
    const members = nodes.filter(({ member }) => member).map(({ id }) => id);
    return { pairs, members, settings: localStorage[`tabraft:${cluster}:settings`] }";

/// Runs a lesson, unless it refuses this cluster. Returns whether it ran.
const LESSON: &str = "
    const { obstacle, run, list } = tabraftExperiments;
    if ((await obstacle(args))?.help === 'move') return false;
    await run(args, list().find(({ id }) => id === args).stoppable ? { deaths: 6 } : true);
    return true";

pub async fn visitor_data_is_kept(case: &Case) -> Result<()> {
    // Each lesson needs one of these two sizes.
    for (nodes, archive) in [(2, "on"), (3, "off")] {
        // The clusters of lessons have such names, too.
        let query = format!("?cluster=try-{nodes}&nodes={nodes}&archive={archive}");
        let tab = case.open_at(&case.server.page(&query)).await?;
        tab.healthy(nodes).await?;
        let before = fill(&tab).await?;
        lessons(&tab, &before).await?;
        if nodes == 3 {
            measurements_and_loads(&tab, &before).await?;
            let is_kept = async |link: &str| check(&tab, &before, link).await;
            open_links_with_every_parameter(case, "try-3", is_kept).await?;
            keep_writing_and_tour(case, &tab, &before).await?;
        }
    }
    Ok(())
}

/// Writes the visitor's keys and settings, and returns what [`check`] expects.
async fn fill(tab: &Tab) -> Result<Value> {
    let settings = json!([{ "snapshotEntries": 777, "revive": "all" }]);
    tab.call("configure", settings).await?;
    let data = fill_keys(tab).await?;
    ensure!(data["settings"].is_string(), "no settings were stored");
    Ok(data)
}

async fn fill_keys(tab: &Tab) -> Result<Value> {
    for key in KEYS.split_whitespace() {
        tab.put(key, "1").await?;
    }
    tab.query(DATA).await
}

async fn check(tab: &Tab, before: &Value, activity: &str) -> Result<()> {
    let now: Value = tab.query(DATA).await?;
    ensure!(now == *before, "{activity} has changed {before} to {now}");
    Ok(())
}

async fn lessons(tab: &Tab, before: &Value) -> Result<()> {
    // The tour opens and closes tabs, so it comes last.
    let list = "const { length } = (await tabraft.status()).nodes;
        const fits = ({ id }) => id !== 'close-tab' && (tabraftExperiments.of(id).nodes === 2) === (length === 2);
        return tabraftExperiments.list().filter(fits).map(({ id }) => id)";
    let mut taken = 0;
    for id in tab.query::<Vec<String>>(list).await? {
        let run = tab.begin(LESSON, json!(id)).await?;
        let has_run = run.outcome(2 * WHOLE).await.with_context(|| id.clone())?;
        println!("  {id} ran: {has_run}");
        taken += usize::from(has_run == true);
        check(tab, before, &id).await?;
    }
    ensure!(taken >= 2, "only {taken} lessons ran");
    Ok(())
}

async fn measurements_and_loads(tab: &Tab, before: &Value) -> Result<()> {
    let measurements = Fault::ALL.map(|fault| {
        let fault = fault.name();
        format!("await tabraft.measure({{ fault: '{fault}', trials: 1 }})")
    });
    let loads = [
        "await tabraft.load({ keys: 5, seconds: 1, rate: 200, mix: { put: 40, cas: 30, delete: 30 } })",
        "await tabraft.bench({ ops: 100, floor: false })",
    ];
    for script in measurements.iter().map(String::as_str).chain(loads) {
        let run = tab.begin(script, json!(null)).await?;
        run.outcome(2 * WHOLE).await?;
        check(tab, before, script).await?;
    }
    Ok(())
}

async fn keep_writing_and_tour(case: &Case, tab: &Tab, before: &Value) -> Result<()> {
    // The lessons have left a node's panel open, which hides the tour's button.
    tab.reload().await?;
    tab.healthy(3).await?;
    tab.press("keep-writing").await?;
    tab.until("await tabraft.get('count3') >= 3").await?;
    check(tab, before, "Keep writing").await?;
    let last = take_tour(case, tab).await?;
    check(&last, before, "the tour").await
}

/// Returns the ids of the lessons that would destroy or replace something, and that don't refuse to run here.
const HARMFUL: &str = "
    const { list, of, run } = tabraftExperiments;
    const harmful = list().filter(({ id }) => of(id).destroys || of(id).replaces || (args && of(id).scripted));
    const ran = [];
    for (const { id } of harmful) await run(id).then(() => ran.push(id), () => {});
    return harmful.length ? ran : 'no lesson is harmful'";

/// A cluster is the visitor's whatever its name, unless the link to a lesson has created it.
pub async fn lessons_ruin_only_their_own_clusters(case: &Case) -> Result<()> {
    let name = "?cluster=try-lost-quorum-lesson";
    for (query, is_simulated) in [(name, false), ("?cluster=try-1&engine=sim", true)] {
        let tab = case.open_at(&case.server.page(query)).await?;
        tab.healthy(3).await?;
        let before = fill_keys(&tab).await?;
        if !is_simulated {
            let link = format!("{name}&experiment=lost-quorum");
            tab.go_to(&case.server.page(&link)).await?;
            tab.healthy(3).await?;
        }
        let ran = tab.begin(HARMFUL, json!(is_simulated)).await?;
        let ran = ran.outcome(4 * WHOLE).await?;
        ensure!(ran == json!([]), "these ran in {query}: {ran}");
        check(&tab, &before, query).await?;
    }
    Ok(())
}

/// The visitor erases a disk during a lesson. Neither the lesson's next step nor its end replaces that node.
pub async fn lesson_leaves_a_lost_node_to_the_visitor(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&view=none").await?;
    let before = fill_keys(&tab).await?;
    let run = "const { HEALTHY } = await import(new URL('experiments/needs.js', document.baseURI));
        const erase = async () => {
            await tabraft.stop(3);
            await tabraft.wipe(3);
            await tabraft.start(3).catch(() => {});
        };
        const steps = [{ look: erase }, { needs: HEALTHY, look: () => 'The node was replaced.' }];
        const { after } = tabraftExperiments.of('leader-crash');
        tabraftExperiments.add({ id: 'erase', title: 'Erase', about: '', nodes: 3, steps, outcome: () => [], after });
        const tell = (_step, _state, words) => words.includes('Replace it') && tabraftExperiments.stop();
        return tabraftExperiments.run('erase', true, tell).catch(({ name }) => name)";
    let ended = tab.begin(run, json!(null)).await?.outcome(WHOLE).await?;
    check(&tab, &before, "the lesson").await?;
    ensure!(ended == "Stopped", "{ended}");
    Ok(())
}
