//! Experiments in which the user doesn't do what a step asks. They end, say why, and don't claim anything
//! that didn't happen.

use tabraft_browser_tests::prelude::*;

use crate::experiments::choose;
use crate::guided::{begin, cut_off, done};

pub async fn experiments_gone_astray(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    not_begun(&tab).await?;
    woken_too_early(&tab).await?;
    crashed_not_cut_off(&tab).await?;
    cut_off_no_more(&tab).await?;
    ended_while_a_node_stops(&tab).await
}

/// While a node is stopped, an experiment says so and offers to start the node.
async fn not_begun(tab: &Tab) -> Result<()> {
    let stopped = tab.status().await?.followers()[0];
    tab.press(&format!("stop-{stopped}")).await?;
    choose(tab, "a-write").await?;
    let words = format!("Node {stopped} isn't running");
    tab.says("obstacle", &words).await?;
    tab.press("remove-obstacle").await?;
    tab.agreement(3).await?;
    tab.says_exactly("obstacle", "").await.map(drop)
}

/// If the leader is resumed before the others have a new value, its old value isn't stale yet.
async fn woken_too_early(tab: &Tab) -> Result<()> {
    begin(tab, "paused-leader").await?;
    tab.says("guide-now", "No key written").await?;
    tab.press("put").await?;
    done(tab, 0).await?;
    let old = tab.status().await?.leader;
    tab.says("guide-now", "is not paused").await?;
    tab.press(&format!("pause-{old}")).await?;
    done(tab, 1).await?;
    tab.press(&format!("resume-{old}")).await?;
    ends(tab, &format!("Node {old} was woken before")).await
}

async fn crashed_not_cut_off(tab: &Tab) -> Result<()> {
    begin(tab, "stale-leader").await?;
    tab.says("guide-now", "No key written").await?;
    tab.press("put").await?;
    done(tab, 0).await?;
    let old = tab.status().await?.leader;
    tab.says("guide-now", "is not cut off").await?;
    tab.press(&format!("crash-{old}")).await?;
    ends(tab, &format!("Node {old} does not run on")).await
}

async fn cut_off_no_more(tab: &Tab) -> Result<()> {
    begin(tab, "stale-leader").await?;
    tab.says("guide-now", "No key written").await?;
    tab.press("put").await?;
    done(tab, 0).await?;
    let old = tab.status().await?.leader;
    tab.says("guide-now", "is not cut off").await?;
    cut_off(tab, old).await?;
    done(tab, 1).await?;
    tab.press("heal").await?;
    ends(tab, &format!("Node {old} is connected again.")).await
}

/// Actions of the user from just before the experiment ends are undone, too.
async fn ended_while_a_node_stops(tab: &Tab) -> Result<()> {
    let leave = r#"
        const began = new Promise((ok) => {
            // A step that waits for the user refers to the controls of the page.
            tabraftExperiments.run("first-election", false, (n, state, words, at) => state === "now" && at && ok())
                .then(() => ok("it came to its end"), ({ name }) => { globalThis.ended = name; });
        });
        const wrong = await began;
        const stopping = tabraft.stop(1);
        tabraftExperiments.stop();
        await stopping;
        return wrong ?? null"#;
    let wrong: Option<String> = tab.query(leave).await?;
    ensure!(wrong.is_none(), "{wrong:?}");
    tab.agreement(3).await?;
    tab.until("globalThis.ended === 'Stopped'").await
}

/// Waits until the experiment ends with this sentence. It must show no findings, and restore the cluster.
async fn ends(tab: &Tab, sentence: &str) -> Result<()> {
    tab.says("experiment-told", sentence).await?;
    ensure!(!tab.has("findings").await?, "it shows findings");
    tab.agreement(3).await.map(drop)
}

/// The user chooses another experiment while one is running, either by hand or automatically. The first one
/// ends, the page keeps working, and the second one can be completed.
pub async fn another_experiment(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    begin(&tab, "first-election").await?;
    tab.says_all("guide", &["An election", "Step 1 of 4", "3 of 3 nodes"])
        .await?;
    choose(&tab, "leader-crash").await?;
    tab.press("do-it").await?;
    begin(&tab, "a-write").await?;
    tab.says_all(
        "guide",
        &["A write is replicated", "No key written in this step yet"],
    )
    .await?;
    tab.press("help-it").await?;
    done(&tab, 0).await?;
    tab.press("next-it").await?;
    done(&tab, 1).await?;
    tab.says("experiment-told", "as Raft promises").await?;
    tab.agreement(3).await?;
    Ok(())
}

/// If an experiment's tab is reloaded, closed or killed, the changes of the experiment end with it. Other tabs of the
/// cluster don't disturb it before that.
pub async fn experiment_cut_short(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let before = tab.settings().await?;
    take_two_steps(&tab).await?;
    tab.reload().await?;
    undone(&tab, &before).await?;

    // The nodes outlive this tab, but the fault of a disk doesn't.
    let client = case.open("main", "&host=none").await?;
    begin(&client, "full-disk").await?;
    client.press("help-it").await?;
    tab.hears_of("is full").await?;
    client.close().await?;
    tab.until("!Object.keys(localStorage).some((it) => it.startsWith('tabraft.experiment/'))")
        .await?;
    tab.put("room", "1").await?;
    tab.agreement(3).await?;
    let events = tab.events().await?;
    ensure!(!events.concat().contains("no room left"), "{events:#?}");

    let other = case.open("main", "").await?;
    take_two_steps(&tab).await?;
    ensure!(
        other.settings().await? != before,
        "the experiment changed nothing"
    );
    let refused = "return tabraftExperiments.run('a-write').catch((error) => error.message)";
    let refused: String = other.query(refused).await?;
    ensure!(
        refused.contains("Another tab runs “A follower too far behind”"),
        "{refused}"
    );
    ensure!(
        other.settings().await? != before,
        "another tab has undone it"
    );
    tab.close().await?;
    undone(&other, &before).await?;

    // The next tab of the cluster finds what the last one left.
    take_two_steps(&other).await?;
    // The browser ends with its last tab.
    Tab::open_blank(&case.browser).await?;
    other.close().await?;
    undone(&case.open("main", "").await?, &before).await
}

async fn take_two_steps(tab: &Tab) -> Result<()> {
    begin(tab, "far-behind").await?;
    for n in 0..2 {
        tab.press("help-it").await?;
        done(tab, n).await?;
    }
    Ok(())
}

async fn undone(tab: &Tab, before: &Value) -> Result<()> {
    eventually("the settings from before", SOON, async || {
        let now = tab.settings().await?;
        ensure!(now == *before, "{now}, not {before}");
        let look = "return tabraftExperiments.cutShort() ?? null";
        let left: Option<String> = tab.query(look).await?;
        ensure!(
            left.is_none(),
            "the changes of {left:?} are still being undone"
        );
        Ok(())
    })
    .await?;
    tab.agreement(3).await.map(drop)
}
