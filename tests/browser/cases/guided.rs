//! Experiments whose steps the user takes, using the controls that each step names.

use tabraft_browser_tests::prelude::*;

use crate::experiments::{Row, WHOLE, choose, outcome};

/// The user takes the steps of the first experiment, reads what happened in each, and goes back to one. The page notices what the
/// user does, and finds the same results.
pub async fn experiment_by_hand(case: &Case) -> Result<()> {
    let tab = case
        .open_healthy(3, "&experiment=leader-crash&tick_ms=200")
        .await?;
    tab.press("let-me").await?;
    waits(&tab, 0, "waits for a new write").await?;
    tab.press("put").await?;
    done(&tab, 0).await?;
    let old = tab.status().await?;
    let now = format!("Node {} leads, and runs", old.leader);
    waits(&tab, 1, &now).await?;
    // Look at the first step again, and at the cluster as it was.
    tab.press("step-before").await?;
    tab.says("guide-now", "Why? ").await?;
    tab.says("sentence", "as of ").await?;
    tab.press("next-it").await?;
    waits(&tab, 1, &now).await?;
    tab.shows("sentence", "the present", |it| !it.contains("as of "))
        .await?;
    tab.press(&format!("crash-{}", old.leader)).await?;
    done(&tab, 1).await?;
    done(&tab, 2).await?;
    waits(&tab, 3, "does not run").await?;
    tab.press(&format!("start-{}", old.leader)).await?;
    done(&tab, 3).await?;
    let rows = holds(&tab).await?;
    ensure!(rows.len() == 3, "{rows:?}");
    // The results must match what happened.
    let now = tab.healthy(3).await?;
    let term = tab.status().await?.term;
    ensure!(
        rows[0].1.contains(&format!("term {}", old.term)),
        "{rows:?}"
    );
    ensure!(
        now != old.leader || term > old.term,
        "{now} leads in term {term}"
    );
    tab.ensure_value("greeting", "hello").await?;
    Ok(())
}

/// The user takes the steps about a full disk, a leader without a majority, and compaction. Then there is an
/// election in which the user asks the page to take each step.
pub async fn experiments_by_hand(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    every_step_has_words(&tab).await?;
    full_disk(&tab).await?;
    stale_leader(&tab).await?;
    compaction(&tab).await?;

    begin(&tab, "first-election").await?;
    waits(&tab, 0, "3 of 3 nodes still run").await?;
    for n in 0..4 {
        tab.press("help-it").await?;
        done(&tab, n).await?;
    }
    holds(&tab).await?;
    tab.agreement(3).await?;
    Ok(())
}

async fn full_disk(tab: &Tab) -> Result<()> {
    begin(tab, "full-disk").await?;
    waits(tab, 0, "All disks have room").await?;
    let victim = tab.status().await?.followers()[0];
    tab.press(&format!("more-{victim}")).await?;
    tab.press(&format!("full-disk-{victim}")).await?;
    done(tab, 0).await?;
    tab.press("put").await?;
    done(tab, 1).await?;
    tab.press(&format!("start-{victim}")).await?;
    done(tab, 2).await?;
    holds(tab).await?;
    Ok(())
}

async fn stale_leader(tab: &Tab) -> Result<()> {
    begin(tab, "stale-leader").await?;
    waits(tab, 0, "waits for a new write").await?;
    tab.press("put").await?;
    done(tab, 0).await?;
    waits(tab, 1, "and is not cut off").await?;
    let old = tab.status().await?.leader;
    cut_off(tab, old).await?;
    done(tab, 1).await?;
    waits(tab, 2, "The key is greeting").await?;
    tab.fill("value", "from the majority").await?;
    tab.press("put").await?;
    done(tab, 2).await?;
    tab.press("next-it").await?;
    done(tab, 3).await?;
    waits(tab, 4, "Nodes are still apart").await?;
    tab.press("heal").await?;
    done(tab, 4).await?;
    let rows = holds(tab).await?;
    ensure!(rows[2].1.contains("from the majority"), "{rows:?}");
    Ok(())
}

/// Cuts a node off with its menu on the map.
pub async fn cut_off(tab: &Tab, id: u64) -> Result<()> {
    tab.press(&format!("map-open-{id}")).await?;
    tab.press(&format!("map-menu/cut-off-{id}")).await
}

async fn compaction(tab: &Tab) -> Result<()> {
    begin(tab, "compaction").await?;
    waits(tab, 0, "Snapshot entries is").await?;
    let before = tab.settings().await?;
    tab.fill("settings-snapshot-entries", "200").await?;
    tab.fill("settings-catchup-entries", "50").await?;
    tab.press("settings-apply").await?;
    tab.press("tools-close").await?;
    done(tab, 0).await?;
    tab.press("put").await?;
    done(tab, 1).await?;
    waits(tab, 2, "of 1,000 entries").await?;
    tab.press("load-start").await?;
    waits(tab, 2, "press Stop").await?;
    tab.press("load-stop").await?;
    done(tab, 2).await?;
    waits(tab, 3, "All nodes run").await?;
    let victim = tab.status().await?.followers()[0];
    tab.press(&format!("crash-{victim}")).await?;
    done(tab, 3).await?;
    tab.press(&format!("start-{victim}")).await?;
    done(tab, 4).await?;
    let rows = holds(tab).await?;
    ensure!(rows[0].1.contains("from the majority"), "{rows:?}");
    let after = tab.settings().await?;
    ensure!(before == after, "{before} before, {after} after");
    Ok(())
}

pub async fn begin(tab: &Tab, id: &str) -> Result<()> {
    choose(tab, id).await?;
    tab.press("let-me").await
}

/// Waits until it is this step's turn, and the guide says `words`.
async fn waits(tab: &Tab, n: usize, words: &str) -> Result<()> {
    reads(tab, n, "Now", words).await
}

/// Waits until a step is done, and goes on.
pub async fn done(tab: &Tab, n: usize) -> Result<()> {
    reads(tab, n, "Done", "").await?;
    tab.press("next-it").await
}

async fn reads(tab: &Tab, n: usize, state: &str, words: &str) -> Result<()> {
    eventually(&format!("step {n}: {state} {words}"), WHOLE, async || {
        let step = tab.text(&format!("step-{n}")).await?;
        let guide = tab.text("guide-now").await.unwrap_or_default();
        let told = tab.text("experiment-told").await.unwrap_or_default();
        ensure!(
            step.starts_with(state) && guide.contains(words),
            "step {n} is {step:?}, the guide says {guide:?}; {told:?}"
        );
        Ok(())
    })
    .await
}

/// Returns the results, all of which must hold.
pub async fn holds(tab: &Tab) -> Result<Vec<Row>> {
    let rows = outcome(tab).await?;
    let so = |(_, _, word): &Row| word.contains("✓");
    ensure!(rows.iter().all(so), "{rows:?}");
    Ok(rows)
}

/// A step that acts says what the user should do, or that the page does it. A step without either text only
/// observes. The test finds a step's actions by searching its source code for calls.
async fn every_step_has_words(tab: &Tab) -> Result<()> {
    let look = r#"
        const calls = "put|delete|cas|crash|start|stop|pause|resume|openTab|partition|link|heal|addNode|promote|" +
            "removeNode|replace|transferLeader|snapshot|exportSnapshot|restore|disk|corrupt|wipe|configure|load|stopLoad";
        const acting = new RegExp(`\\b(?:tabraft\\.(?:${calls})|lab\\.writes|restore|fill|goOn)\\(`);
        const acts = (of) => acting.test(String(of ?? ""));
        const wrong = [];
        for (const { id, steps } of tabraftExperiments.list()) {
            for (const [n, { taker, words }] of steps.entries()) {
                const { ask, act, seen, wait, look, page, before } = tabraftExperiments.of(id).steps[n];
                const complain = (what) => wrong.push(`${id}, step ${n}: ${what}`);
                if (!look && !(ask && act && seen && wait)) complain("lacks what a person needs");
                if (acts(look) && !page) complain("acts and does not say so");
                if (acts(before)) complain("acts before it asks");
                if (acts(seen) && !/the page/i.test(ask)) complain("acts afterwards and does not say so");
                if (taker !== "nobody" && !words.endsWith(".")) complain(`its words are “${words}”`);
                if (taker === "page" && !/the page/i.test(words)) complain("does not say who acts");
            }
        }
        return wrong"#;
    let wrong: Vec<String> = tab.query(look).await?;
    ensure!(wrong.is_empty(), "{wrong:#?}");
    Ok(())
}
