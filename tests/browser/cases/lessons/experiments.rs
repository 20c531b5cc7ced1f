//! The page's own experiments. Each one runs to its end, and its claims hold.

use tabraft_browser_tests::prelude::*;

use super::guided::{announces, begin, done, holds};
use super::layout;

/// The time limit for one experiment on a busy machine.
pub const WHOLE: Duration = Duration::from_secs(45);

#[derive(Debug, Deserialize)]
struct Listed {
    id: String,
    link: String,
    steps: Vec<Value>,
    portable: bool,
    scripted: bool,
}

/// A row of the table on the page: the theory, what was observed, and its class, `holds` or `fails`.
pub type Row = (String, String, String);

/// Takes one half of the experiments step by step, each in its own cluster.
pub async fn experiments_run(case: &Case) -> Result<()> {
    half(case, 0).await
}

/// Takes the other half.
pub async fn experiments_run_on(case: &Case) -> Result<()> {
    half(case, 1).await
}

/// Scripts can run these on real nodes, too, which the page can't move by hand.
pub async fn experiments_for_real_nodes(case: &Case) -> Result<()> {
    for (id, nodes) in [("split-vote", 3), ("figure-8", 5)] {
        let tab = case.open(id, &format!("&nodes={nodes}&view=none")).await?;
        tab.healthy(nodes).await?;
        let run = tab
            .begin("return tabraftExperiments.run(args)", json!(id))
            .await?;
        let rows: Vec<Value> = serde_json::from_value(run.outcome(2 * WHOLE).await?)?;
        ensure!(
            rows.len() > 1 && rows.iter().all(|row| row["holds"] == true),
            "{rows:?}"
        );
        tab.close().await?;
    }
    Ok(())
}

/// Runs an experiment. Returns the claims that don't hold, and the rules during its steps and afterwards.
const RUN: &str = "
    const rules = async () => (await tabraft.settings()).rules;
    const during = [];
    const rows = await tabraftExperiments.run(args, args === 'endurance' ? { deaths: 3 } : true, (_, state) => state === 'done' && during.push(rules()));
    return [rows.filter((it) => !it.holds), await during[0], await rules()]";

async fn run_with_paper_rules(tab: &Tab, id: &str, during: &str) -> Result<()> {
    let found = tab
        .begin(RUN, json!(id))
        .await?
        .outcome(2 * WHOLE)
        .await
        .with_context(|| id.to_owned())?;
    ensure!(found == json!([[], during, "paper"]), "{id}: {found}");
    Ok(())
}

/// All experiments work on a page that has the paper's rules.
pub async fn experiments_with_paper_rules(case: &Case) -> Result<()> {
    let list = case.open("list", "&nodes=1&host=none").await?;
    for it in library(&list).await? {
        let tab = case
            .open_at(&case.server.page(&format!("{}&rules=paper", it.link)))
            .await?;
        let during = if it.scripted { "paper" } else { "production" };
        run_with_paper_rules(&tab, &it.id, during).await?;
        tab.close().await?;
    }
    Ok(())
}

/// *Stop* brings the visitor's rules back.
pub async fn experiments_restore_the_rules(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&rules=paper&tick_ms=50").await?;
    let before = tab.settings().await?;
    begin(&tab, "e4-and-e5").await?;
    announces(&tab, 0).await?;
    end_restores(&tab, &before).await?;

    let tab = case
        .open("other", "&engine=sim&tick_ms=70&experiment=figure-7")
        .await?;
    let before = tab.settings().await?;
    begin(&tab, "figure-7").await?;
    announces(&tab, 0).await?;
    tab.says("log-5", "(d)").await?;
    tab.press("next-it").await?;
    done(&tab, 0).await?;
    // As in the paper, the log of (d) shows only terms.
    tab.until("[...the('log-5').querySelectorAll('b')].map((it) => it.innerText.trim()).join('').endsWith('1445566677')")
        .await?;
    end_restores(&tab, &before).await
}

async fn end_restores(tab: &Tab, before: &Value) -> Result<()> {
    ensure!(tab.settings().await?["rules"] != before["rules"]);
    tab.press("stop-it").await?;
    tab.succeeds("experiment-told").await?;
    let after = tab.settings().await?;
    ensure!(after == *before, "{before} before, {after} after");
    Ok(())
}

async fn half(case: &Case, which: usize) -> Result<()> {
    let list = case.open("list", "&nodes=1&host=none").await?;
    let all = library(&list).await?;
    ensure!(all.len() >= 16, "only {} experiments", all.len());
    let mut problems = Vec::new();
    // One that moves to other tabs has its own test.
    for it in all.iter().filter(|it| !it.portable).skip(which).step_by(2) {
        let tab = case.open_at(&case.server.page(&it.link)).await?;
        let rows = step_by_step(&tab, it, &mut problems).await;
        let rows = rows.with_context(|| it.id.clone())?;
        for (theory, seen, _) in &rows {
            println!("  {}: {theory} {seen}", it.id);
        }
        tab.close().await?;
    }
    ensure!(problems.is_empty(), "{}", problems.join("\n"));
    Ok(())
}

async fn library(tab: &Tab) -> Result<Vec<Listed>> {
    tab.query("return tabraftExperiments.list()").await
}

/// Lets the page take each step, and examines the page whenever the guide waits. All claims must hold.
async fn step_by_step(tab: &Tab, it: &Listed, problems: &mut Vec<String>) -> Result<Vec<Row>> {
    problems.append(&mut layout::problems(tab, &format!("{}-0", it.id)).await?);
    let mut before = String::new();
    let mut pressed = "let-me".to_owned();
    tab.press(&pressed).await?;
    for pause in 1.. {
        let (waits, text) = eventually("the guide to wait for a person", WHOLE, async || {
            let look = "const button = (id) => document.querySelector(`[data-testid=${id}]`);
                const free = (id) => button(id) && !button(id).matches('[aria-disabled=true], [data-puts]');
                const text = document.querySelector('.lesson .page').innerText;
                if (button('lesson').dataset.phase === 'Works') return ['', text];
                return [['let-me', 'next-experiment', 'next-it', 'help-it'].find(free) ?? '', text]";
            let (waits, text): (String, String) = tab.query(look).await?;
            let is_same = text == before || waits == "help-it" && waits == pressed;
            ensure!(
                !waits.is_empty() && !is_same,
                "after `{pressed}` it offers `{waits}`, and says {text:?}"
            );
            Ok((waits, text))
        })
        .await?;
        if waits == "let-me" {
            bail!("it ended early: {}", tab.text("experiment-told").await?);
        }
        problems.append(&mut layout::problems(tab, &format!("{}-{pause}", it.id)).await?);
        if waits == "next-experiment" {
            ensure!(pause > it.steps.len(), "it ended after {pause} pauses");
            break;
        }
        tab.press(&waits).await?;
        (before, pressed) = (text, waits);
    }
    let rows = holds(tab).await?;
    ensure!(rows.len() >= 2, "it found only {rows:?}");
    Ok(rows)
}

/// Opens an experiment from the guide's list.
pub async fn choose(tab: &Tab, id: &str) -> Result<()> {
    if tab.has("stop-it").await? {
        tab.press("stop-it").await?;
    }
    tab.press(&format!("experiment-{id}")).await
}

/// Waits for the table below an experiment and returns its rows.
pub async fn outcome(tab: &Tab) -> Result<Vec<Row>> {
    let look = "const table = document.querySelector('[data-testid=findings]');
        const told = document.querySelector('[data-testid=experiment-told]')?.innerText ?? '';
        const cells = (row) => [row.cells[0].innerText, row.cells[1].innerText, row.className];
        return { rows: [...(table?.tBodies[0].rows ?? [])].map(cells), told }";
    #[derive(Deserialize)]
    struct Look {
        rows: Vec<Row>,
        told: String,
    }
    eventually("the outcome", WHOLE, async || {
        let found: Look = tab.query(look).await?;
        ensure!(!found.rows.is_empty(), "it says {:?}", found.told);
        Ok(found.rows)
    })
    .await
}

/// Experiments that a user adds. If a claim doesn't hold, the page says so. An experiment that fails says
/// why, and one that is stopped restores the cluster. One that doesn't fit the cluster is refused.
pub async fn experiments_of_ones_own(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let add = r#"
        const about = "Nothing.";
        const never = { ask: "Wait.", act: () => tabraft.partition([[1], [2, 3]]), seen: () => false };
        const wrong = [{ theory: "One is two.", seen: "It is one.", holds: false }];
        tabraftExperiments.add({ id: "wrong", title: "Wrong", about, nodes: 3, steps: [], outcome: () => wrong });
        tabraftExperiments.add({ id: "bad", title: "Bad", about, nodes: 3, steps: [],
            outcome: () => tabraft.put("", "1") });
        tabraftExperiments.add({ id: "odd", title: "Odd", about, nodes: 3, steps: [], outcome: () => { throw 7 } });
        tabraftExperiments.add({ id: "slow", title: "Slow", about, nodes: 3, steps: [never], outcome: () => [],
            after: () => tabraft.heal() });
        tabraftExperiments.add({ id: "five", title: "Five", about, nodes: 5, steps: [], outcome: () => [] });
    "#;
    tab.execute(add).await?;
    let refused = error_of(tab.call("put", json!(["", "1"])).await)?.message;
    choose(&tab, "five").await?;
    tab.shows_numbers("obstacle", &[5, 3]).await?;
    for (id, words) in [("bad", refused.as_str()), ("odd", "7")] {
        choose(&tab, id).await?;
        tab.press("do-it").await?;
        tab.says("experiment-told", words).await?;
    }
    // A step that acts must tell the user what to do.
    let mute = "tabraftExperiments.add({ id: 'mute', title: 'Mute', about: 'Nothing.', nodes: 3,
        steps: [{ act: () => {}, seen: () => 'x' }], outcome: () => [] })";
    let mute = tab.execute(mute).await;
    ensure!(mute.is_err(), "a step without a text was accepted");
    choose(&tab, "wrong").await?;
    tab.press("do-it").await?;
    let rows = outcome(&tab).await?;
    ensure!(rows.len() == 1 && rows[0].2 == "fails", "{rows:?}");

    choose(&tab, "slow").await?;
    tab.press("do-it").await?;
    tab.until("(await tabraft.links()).length").await?;
    tab.press("stop-it").await?;
    tab.succeeds("experiment-told").await?;
    // This would fail if the experiment's partition were still there.
    tab.put("after all", "1").await?;
    tab.agreement(3).await?;
    // An experiment that would ruin this cluster must run in another one.
    choose(&tab, "lost-quorum").await?;
    let hidden: bool = tab.property("do-it", "hidden").await?;
    ensure!(hidden, "the page offers to run it here");
    let unknown = case
        .open("main", "&nodes=3&host=none&experiment=none-such")
        .await?;
    unknown
        .says("unknown-experiment", "none-such")
        .await
        .map(drop)
}
