//! Experiments whose steps the user takes, using the controls that each step names.

use tabraft_browser_tests::prelude::*;

use super::experiments::{Row, WHOLE, choose, outcome};

/// The user takes the steps of the first experiment, reads what happened in each, and goes back to one. The page notices what the
/// user does, and finds the same results.
pub async fn experiment_by_hand(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&experiment=leader-crash").await?;
    tab.press("let-me").await?;
    waits(&tab, 0).await?;
    // The main button puts what the form has.
    tab.press("next-it").await?;
    explains(&tab, 0).await?;
    let index = "(await tabraft.history()).operations.findLast((it) => it.op === 'put').index";
    tab.until(&format!(
        "Number(the('named-entry')?.dataset.index) === {index}"
    ))
    .await?;
    done(&tab, 0).await?;
    let old = tab.status().await?;
    let crash = format!("crash-{}", old.leader);
    points_at(&tab, 1, &crash).await?;
    // Look at the first step again, and at the cluster as it was.
    tab.press("step-before").await?;
    explains(&tab, 0).await?;
    tab.shows_past(true).await?;
    tab.press("next-it").await?;
    points_at(&tab, 1, &crash).await?;
    tab.shows_past(false).await?;
    tab.press(&crash).await?;
    done(&tab, 1).await?;
    done(&tab, 2).await?;
    waits(&tab, 3).await?;
    tab.press(&format!("start-{}", old.leader)).await?;
    done(&tab, 3).await?;
    let rows = holds(&tab).await?;
    ensure!(rows.len() == 3, "{rows:?}");
    // The results must match what happened.
    let now = tab.healthy(3).await?;
    let term = tab.status().await?.term;
    ensure!(has_numbers(&rows[0].1, &[old.leader, old.term]), "{rows:?}");
    ensure!(
        now != old.leader || term > old.term,
        "{now} leads in term {term}"
    );
    tab.ensure_absent("greeting").await?;
    tab.press("experiments").await?;
    tab.until("the('experiment-leader-crash').closest('.done') && !the('experiment-close-tab').closest('.done')").await
}

/// An exercise is ticked once it was answered.
pub async fn learn(case: &Case) -> Result<()> {
    let tab = case.open("main", "#learn").await?;
    tab.until("the('learn')?.open && the('learn-continue')")
        .await?;
    tab.bring_axe().await?;
    crate::accessibility::axe::look(&tab, "Learn").await?;
    let client = case.open("main", "&host=none&view=none").await?;
    client.healthy(3).await?;
    let before = case.browser.windows().await?;
    tab.press("learn-story-no-majority").await?;
    let exercise = case.opened_tab(&before).await?;
    exercise.press("story-next").await?;
    exercise.press_key(Key::PageDown).await?;
    exercise.claims("story-step", "step=2").await?;
    ensure!(
        exercise
            .query::<bool>("return !localStorage['tabraft.story.no-majority']")
            .await?
    );
    for button in ["story-back", "story-next", "story-answer-3"] {
        exercise.press(button).await?;
    }
    exercise.claims("story-verdict", "right=true").await?;
    // As released builds have stored it.
    exercise
        .execute("localStorage['tabraft.finished.exercise.Repair'] = 'yes'")
        .await?;
    exercise.close().await?;
    client.close().await?;
    tab.press("learn-close").await?;
    tab.until("!location.hash").await?;
    example_changes(&tab).await?;
    tab.press("experiments").await?;
    tab.until(
        "['no-majority', 'repair'].every((id) => the(`learn-story-${id}`).closest('.done')) && !the('learn-story-tie').closest('.done')",
    )
    .await?;
    // The second half of a double click doesn't press what lay behind the dialog.
    let double_click = "return ['learn-close', 'map-open-1'].map((id, n) => document.querySelector(`[data-testid=${id}]`)
        .dispatchEvent(new MouseEvent('click', { bubbles: true, cancelable: true, detail: n + 1 })))";
    ensure!(tab.query::<[bool; 2]>(double_click).await? == [true, false]);
    tab.press("story").await?;
    tab.until("the('story-text')").await
}

/// A put changes the example, but not what a person has typed, even if that is an example's text.
async fn example_changes(tab: &Tab) -> Result<()> {
    tab.press_put().await?;
    tab.ensure_value("greeting", "hello").await?;
    let next: String = tab.property("value", "value").await?;
    ensure!(next != "hello");
    tab.fill("value", &next).await?;
    tab.press_put().await?;
    ensure!(tab.property::<String>("value", "value").await? == next);
    // After Tab, typing replaces the value.
    tab.fill("key", "x").await?;
    tab.press_key(Key::Tab).await?;
    tab.type_keys("1").await?;
    tab.until("the('value').value === '1'").await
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
    waits(&tab, 0).await?;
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
    show(tab, 0).await?;
    let victim = opened(tab).await?;
    show(tab, 1).await?;
    tab.until("the('records').querySelector('.refused')")
        .await?;
    waits(tab, 2).await?;
    tab.press(&format!("inside/start-{victim}")).await?;
    done(tab, 2).await?;
    holds(tab).await?;
    Ok(())
}

async fn stale_leader(tab: &Tab) -> Result<()> {
    begin(tab, "stale-leader").await?;
    waits(tab, 0).await?;
    tab.until("the('inside').hidden").await?;
    tab.press("put").await?;
    done(tab, 0).await?;
    waits(tab, 1).await?;
    let old = tab.status().await?.leader;
    cut_off(tab, old).await?;
    done(tab, 1).await?;
    waits(tab, 2).await?;
    tab.says("guide-now", "greeting").await?;
    tab.fill("value", "newer").await?;
    tab.press("put").await?;
    done(tab, 2).await?;
    tab.press("next-it").await?;
    done(tab, 3).await?;
    waits(tab, 4).await?;
    tab.press("heal").await?;
    done(tab, 4).await?;
    let rows = holds(tab).await?;
    ensure!(rows[2].1.contains("newer"), "{rows:?}");
    Ok(())
}

/// The client on the map shows the write and the reads that an experiment sends to a leader without a majority.
pub async fn map_shows_the_requests_of_an_experiment(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&experiment=stale-leader").await?;
    tab.press("let-me").await?;
    waits(&tab, 0).await?;
    tab.press("put").await?;
    done(&tab, 0).await?;
    waits(&tab, 1).await?;
    let old = tab.status().await?.leader;
    tab.press("help-it").await?;
    explains(&tab, 1).await?;
    tab.says("client", "greeting = alone").await?;
    tab.until("/^(Unknown|Failed) /.test(the('client').dataset.claims)")
        .await?;
    done(&tab, 1).await?;
    waits(&tab, 2).await?;
    tab.press("help-it").await?;
    explains(&tab, 2).await?;
    tab.claims("client", "Saved").await?;
    done(&tab, 2).await?;
    announces(&tab, 3).await?;
    let watch = "harness.requests = new Set();
        const client = document.querySelector('[data-testid=client]');
        new MutationObserver(() => harness.requests.add(client.dataset.claims)).observe(client, { attributes: true })";
    tab.execute(watch).await?;
    tab.press("next-it").await?;
    tab.says("client", "stale read greeting").await?;
    tab.claims("client", &format!("Answered node={old}"))
        .await?;
    // The linearizable read came before it.
    tab.until(&format!(
        "[...harness.requests][0] === 'Waiting node={old}'"
    ))
    .await
}

/// Cuts a node off with its menu on the map.
pub async fn cut_off(tab: &Tab, id: u64) -> Result<()> {
    tab.press(&format!("map-open-{id}")).await?;
    tab.press(&format!("map-menu/cut-off-{id}")).await
}

async fn compaction(tab: &Tab) -> Result<()> {
    let before = tab.settings().await?;
    tab.put("x", "mine").await?;
    begin(tab, "compaction").await?;
    show(tab, 0).await?;
    let victim = opened(tab).await?;
    waits(tab, 1).await?;
    tab.press(&format!("inside/snapshot-{victim}")).await?;
    done(tab, 1).await?;
    let first_write = "the('records').textContent.includes('= 1')";
    tab.until("!the('disk-owner').checkVisibility({ visibilityProperty: true })")
        .await?;
    show(tab, 2).await?;
    tab.until(&format!("!{first_write} && the('older-records').hidden"))
        .await?;
    show(tab, 3).await?;
    tab.until("the('records').querySelector('.writing')")
        .await?;
    waits(tab, 4).await?;
    tab.press(&format!("inside/crash-{victim}")).await?;
    done(tab, 4).await?;
    waits(tab, 5).await?;
    tab.press(&format!("inside/start-{victim}")).await?;
    for step in 1..=4 {
        tab.until(&format!("the('recovery-{step}').ariaPressed === 'true'"))
            .await?;
        done(tab, 5 + step).await?;
    }
    let rows = holds(tab).await?;
    ensure!(has_numbers(&rows[0].1, &[5, 6, 7]), "{rows:?}");
    tab.ensure_value("x", "mine").await?;
    let after = tab.settings().await?;
    ensure!(before == after, "{before} before, {after} after");
    Ok(())
}

/// The node whose inside is shown.
async fn opened(tab: &Tab) -> Result<u64> {
    tab.until("the('inside')?.dataset.id").await?;
    tab.query("return Number(document.querySelector('[data-testid=inside]').dataset.id)")
        .await
}

/// Has the page take a step of its own, and goes on.
pub async fn show(tab: &Tab, n: usize) -> Result<()> {
    announces(tab, n).await?;
    tab.press("next-it").await?;
    done(tab, n).await
}

pub async fn begin(tab: &Tab, id: &str) -> Result<()> {
    choose(tab, id).await?;
    tab.press("let-me").await
}

/// Waits until a step, counted from 0, is ready for the user.
pub async fn waits(tab: &Tab, n: usize) -> Result<()> {
    shows(
        tab,
        n,
        "[data-phase=Asks] :not(.detour, [data-done], [data-at=''])",
    )
    .await
}

/// Waits until a step refers to the element with this test id.
pub async fn points_at(tab: &Tab, n: usize, id: &str) -> Result<()> {
    shows(tab, n, &format!(":not([data-done])[data-at~={id}]")).await
}

/// Waits until the page offers to take a step.
pub async fn announces(tab: &Tab, n: usize) -> Result<()> {
    shows(tab, n, "[data-phase=Announces] ").await
}

/// Waits until a step warns, for example because the run has come back to it.
pub async fn warns(tab: &Tab, n: usize) -> Result<()> {
    shows(tab, n, ":has([data-testid=guide-notice]:not([hidden]))").await
}

/// Waits until the guide says what happened in a step.
pub async fn explains(tab: &Tab, n: usize) -> Result<()> {
    shows(tab, n, "[data-done]").await
}

/// Waits until a step is done, and goes on.
pub async fn done(tab: &Tab, n: usize) -> Result<()> {
    explains(tab, n).await?;
    tab.press("next-it").await
}

async fn shows(tab: &Tab, n: usize, selector: &str) -> Result<()> {
    let selector = format!("{selector}[data-testid=guide-now][data-step='{n}']");
    let look = "return [!!document.querySelector(args)?.offsetHeight, document.querySelector('.guide').innerText]";
    eventually(&selector, WHOLE, async || {
        let (is_shown, text): (bool, String) = tab.eval(look, json!(selector)).await?;
        ensure!(is_shown, "the guide says {text:?}");
        Ok(())
    })
    .await
}

/// Returns the results, all of which must hold.
pub async fn holds(tab: &Tab) -> Result<Vec<Row>> {
    let rows = outcome(tab).await?;
    ensure!(
        rows.iter().all(|(_, _, class)| class == "holds"),
        "{rows:?}"
    );
    Ok(rows)
}

/// A step that acts says what the user should do, or that the page does it. A step without either text only
/// observes. The test finds a step's actions by searching its source code for calls.
async fn every_step_has_words(tab: &Tab) -> Result<()> {
    let look = r#"
        const calls = "put|delete|cas|crash|start|stop|pause|resume|openTab|partition|link|heal|addNode|promote|" +
            "removeNode|replace|transferLeader|snapshot|exportSnapshot|restore|disk|corrupt|wipe|configure|load|stopLoad";
        const acting = new RegExp(`\\b(?:tabraft\\.(?:${calls})|client\\.put|lab\\.writes|restore|write|putOwn|damage)\\(`);
        const acts = (of) => acting.test(String(of ?? ""));
        const wrong = [];
        for (const { id, steps } of tabraftExperiments.list()) {
            for (const [n, { taker, words }] of steps.entries()) {
                const { ask, act, seen, look, page, before } = tabraftExperiments.of(id).steps[n];
                const complain = (what) => wrong.push(`${id}, step ${n}: ${what}`);
                if (!look && !(ask && act && seen)) complain("lacks what a person needs");
                if (acts(look) && !page) complain("acts and does not say so");
                if (acts(before)) complain("acts before it asks");
                if (taker !== "nobody" && !words) complain("has no words");
            }
        }
        return wrong"#;
    let wrong: Vec<String> = tab.query(look).await?;
    ensure!(wrong.is_empty(), "{wrong:#?}");
    Ok(())
}

/// The map doesn't show an earlier request as if it were the lesson's.
pub async fn an_experiment_begins_without_a_request(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&experiment=stale-leader").await?;
    tab.press_put().await?;
    tab.says("client", "greeting").await?;
    tab.press("let-me").await?;
    waits(&tab, 0).await?;
    tab.until("!the('client').textContent.includes('greeting')")
        .await
}
