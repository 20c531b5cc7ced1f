//! No activity of the page changes a visitor's keys, stored settings or members.

use model::experiments::fault::Fault;
use tabraft_browser_tests::prelude::*;

use super::experiments::WHOLE;

/// The keys that activities would write if they didn't look first.
const KEYS: &str = "greeting count count2 x y z !x !y !z e1 e2 e3 e4 e5 load/0 load/1 bench/0 bench/1 \
    experiment/before experiment/after experiment/first experiment/second experiment/later experiment/awake \
    experiment/woken experiment/way experiment/two experiment/x experiment/left experiment/kept experiment/alone";

/// Returns the visitor's data. Loads and endurance runs leave their own keys in the cluster.
const DATA: &str = "
    const { cluster, nodes } = await tabraft.status();
    const pairs = (await tabraft.scan('', { limit: 100000 })).filter(([key]) => !/^(tabraft|endurance)\\//.test(key));
    const members = nodes.filter(({ member }) => member).map(({ id }) => id);
    return { pairs, members, settings: localStorage[`tabraft:${cluster}:settings`] }";

/// Runs a lesson, unless it refuses this cluster. Returns whether it ran.
const LESSON: &str = "
    const { obstacle, run, list } = tabraftExperiments;
    if ((await obstacle(args))?.help === 'move') return false;
    await run(args, list().find(({ id }) => id === args).stoppable ? { deaths: 3 } : true);
    return true";

pub async fn visitor_data_is_kept(case: &Case) -> Result<()> {
    // Each lesson needs one of these two sizes.
    for nodes in [2, 3] {
        let tab = case
            .open(&format!("of-{nodes}"), &format!("&nodes={nodes}&view=none"))
            .await?;
        tab.healthy(nodes).await?;
        let before = fill(&tab).await?;
        lessons(&tab, &before).await?;
        if nodes == 3 {
            measurements_and_loads(&tab, &before).await?;
        }
    }
    Ok(())
}

/// Writes the visitor's keys and settings, and returns what [`check`] expects.
async fn fill(tab: &Tab) -> Result<Value> {
    for key in KEYS.split_whitespace() {
        tab.put(key, "mine").await?;
    }
    let settings = json!([{ "snapshotEntries": 777, "revive": "all" }]);
    tab.call("configure", settings).await?;
    let data: Value = tab.query(DATA).await?;
    ensure!(data["settings"].is_string(), "no settings were stored");
    Ok(data)
}

async fn check(tab: &Tab, before: &Value, activity: &str) -> Result<()> {
    let now: Value = tab.query(DATA).await?;
    ensure!(now == *before, "{activity} has changed {before} to {now}");
    Ok(())
}

async fn lessons(tab: &Tab, before: &Value) -> Result<()> {
    // The tour opens and closes tabs, and has cases of its own.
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
