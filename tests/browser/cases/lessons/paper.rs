//! Homework with the paper's rules.

use crate::header::Header;
use crate::runs::copies::open_copy;
use model::api::notice::Cause;
use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;
use view_model::summary::Claim;

/// Presses a button in a node's menu.
async fn order(tab: &Tab, id: u64, button: &str) -> Result<()> {
    tab.press(&format!("map-open-{id}")).await?;
    tab.press(&format!("map-menu/{button}")).await?;
    tab.until("!the('map-menu')").await
}

/// Delivers what is on its way, then the answers, and so on.
async fn deliver(tab: &Tab, rounds: u64) -> Result<()> {
    let script = "for (let round = 0; round < args; round++) {
        for (const { id } of (await tabraft.time()).coming) await tabraft.time({ event: id, action: 'now' });
    }";
    tab.run(script, json!(rounds)).await.map(drop)
}

async fn open_message(tab: &Tab, from: u64, to: u64) -> Result<()> {
    let find = "return (await tabraft.time()).coming.find(({ from, to }) => from === args[0] && to === args[1]).id";
    let id: u64 = tab.eval(find, json!([from, to])).await?;
    tab.press(&format!("message-{id}")).await
}

/// One tab's address gives all real nodes the paper's rules, and another's control takes them back.
pub async fn rules_in_tabs(case: &Case) -> Result<()> {
    let host = case.open_healthy(3, "").await?;
    let tab = case
        .open("main", "&host=none&rules=paper&tick_ms=50")
        .await?;
    host.claims("open-settings", "paper").await?;
    let old = tab.healthy(3).await?;
    tab.put("k", "1").await?;
    tab.refuses(
        "put",
        json!(["k", "2", { "node": old % 3 + 1 }]),
        "REDIRECTED",
    )
    .await?;
    tab.isolate(old, 3).await?;
    let (new, term) = tab.leader_other_than(&[old]).await?;
    tab.shows_claims(|all| {
        all.iter()
            .any(|claim| matches!(claim, Claim::CannotCommit { node, .. } if *node == old))
    })
    .await?;
    tab.call("stop", json!([new])).await?;
    let last = 6 - old - new;
    eventually("the terms to rise", SOON, async || {
        let status = tab.status().await?;
        ensure!(
            status.node(last)?.term > term + 5 && status.node(old)?.role == "leader",
            "{status}"
        );
        Ok(())
    })
    .await?;
    tab.claims("diagram-note", "fold=true").await?;

    host.press("behave-tabs").await?;
    host.says(&format!("map-role-{old}"), "pre-vote").await?;
    tab.claims("open-settings", "tabs").await?;
    tab.reload().await?;
    tab.claims("open-settings", "tabs").await?;
    tab.call("heal", json!([])).await?;
    tab.ensure_value("k", "1").await
}

/// A leader crashes, and its messages with a write are lost. The next one replaces the entry, and only a person sends it again.
pub async fn write_is_sent_once(case: &Case) -> Result<()> {
    let tab = case.open("main", "&logs=1-1-1").await?;
    order(&tab, 1, "expire-1").await?;
    deliver(&tab, 8).await?;
    order(&tab, 1, "put-here").await?;
    tab.says("log-1", "greeting = hello").await?;
    order(&tab, 1, "crash-1").await?;
    tab.execute("for (const { id } of (await tabraft.time()).coming) await tabraft.time({ event: id, action: 'drop' })").await?;
    order(&tab, 2, "expire-2").await?;
    order(&tab, 1, "start-1").await?;
    tab.call("time", json!([{ "plays": true, "speed": 10 }]))
        .await?;
    tab.fails("result", "TIMEOUT").await?;
    tab.says("result", "greeting = hello was discarded").await?;
    tab.agreement(3).await?;
    tab.ensure_absent("greeting").await?;
    tab.press("send-again").await?;
    tab.claims("result", "Done entry=4").await.map(drop)
}

/// Logs are typed, a refusal is explained before and after it happens, and the scene becomes a link with a question.
pub async fn logs_and_questions(case: &Case) -> Result<()> {
    let tab = case.open("main", "&logs=132").await?;
    tab.shows_notices(&[Cause::BadParameter]).await?;
    tab.says("notices", "logs").await?;
    tab.press("edit-logs").await?;
    tab.fill("logs-text", "1 1 3\n1 2 3").await?;
    tab.until("the('logs-verdict').matches('.bad') && the('logs-begin').ariaDisabled === 'true'")
        .await?;
    tab.claims("logs-read", "[[1, 1, 3], [1, 2, 3]]").await?;
    tab.fill("logs-text", "index: 1 2\nS3: -\nS1: 2, 2\nS2: 3")
        .await?;
    // Drafts outlive their form and the page.
    tab.press("map-open-1").await?;
    tab.press("map-menu-close").await?;
    tab.press("set-question").await?;
    tab.fill("answer-text", "No.").await?;
    tab.press("map-menu-close").await?;
    tab.press("edit-logs").await?;
    tab.claims("logs-read", "[[1, 2, 2], [1, 3], [1]]").await?;
    tab.press("logs-begin").await?;
    tab.claims("log-2", "term=3 from=2").await?;

    order(&tab, 1, "expire-1").await?;
    open_message(&tab, 1, 2).await?;
    let why = "NewerLog { index: 2, term: 3 }";
    tab.says_all("map-menu", &["RequestVote", "lastLogIndex"])
        .await?;
    tab.claims("reason", why).await?;
    tab.until("the('log-2').querySelector('.decided')?.dataset.index === '2'")
        .await?;
    deliver(&tab, 1).await?;
    tab.claims("refusals", why).await?;
    open_message(&tab, 2, 1).await?;
    tab.says_all("map-menu", &["voteGranted", "false"]).await?;
    tab.claims("reason", why).await?;
    deliver(&tab, 1).await?;

    let question = "Is <b>x</b> & “3” safe? 100% #1";
    tab.press("set-question").await?;
    tab.until("the('answer-text')?.value === 'No.'").await?;
    tab.execute("document.querySelector('[data-testid=question-text]').focus(); document.execCommand('insertText', false, 'x'.repeat(1234))").await?;
    tab.press("question-copy").await?;
    tab.shows_numbers("question-told", &[1234, 1000]).await?;
    tab.fill("question-text", question).await?;
    tab.press("question-copy").await?;
    tab.says("question-told", "#run=").await?;
    let link: String = tab
        .query("return document.querySelector('[data-testid=question-told] a').href")
        .await?;
    tab.until("the('map-menu').scrollWidth <= the('map-menu').clientWidth")
        .await?;
    tab.fill("answer-text", "Never.").await?;
    tab.until("!the('question-told').querySelector('a')")
        .await?;
    let partner = case.open_at(&link).await?;
    partner.says_exactly("question", question).await?;
    partner.shows_leader_in(1, 4).await?;
    partner.claims("open-settings", "paper").await?;
    partner.press("set-question").await?;
    partner.until("the('answer-text')?.value === 'No.'").await?;
    partner.fill("answer-text", "Yes.").await?;
    partner.press("discard").await?;
    partner.until("the('answer-text').value === 'No.'").await?;
    partner.press("map-menu-close").await?;
    partner
        .until("!the('answer').closest('details').open")
        .await?;
    partner.until("the('diagram-list').children.length").await?;
    partner.focus("diagram-cursor").await?;
    partner.press_key(Key::Enter).await?;
    partner.says("map-menu", "prevLogIndex").await?;
    partner.call("crash", json!([1])).await?;
    partner.says("map-role-1", "crashed").await?;
    partner.until("the('reloaded').hidden").await?;
    partner.press("start-over").await?;
    partner.until("the('reloaded')?.checkVisibility()").await?;
    partner.shows_leader_in(1, 4).await?;

    // The draft of another simulation doesn't replace the link's logs.
    let (page, _) = link.split_once('?').context("the link has no query")?;
    tab.go_to(&format!("{page}?engine=sim")).await?;
    tab.press("edit-logs").await?;
    tab.fill("logs-text", "1 9").await?;
    tab.claims("logs-read", "[[1, 9]]").await?;
    tab.go_to(&link).await?;
    tab.shows_leader_in(1, 4).await?;
    tab.press("edit-logs").await?;
    tab.claims("logs-read", "[[1, 2, 2, 4], [1, 3], [1]]")
        .await
        .map(drop)
}

/// With production rules, the page says when the paper's answer is another one.
pub async fn differences_are_told(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    let old = tab.healthy(3).await?;
    tab.isolate(old, 3).await?;
    tab.claims("differences", &format!("CheckQuorum {{ node: {old}"))
        .await?;
    tab.claims("differences", "PreVote").await?;
    let (new, _) = tab.leader_other_than(&[old]).await?;
    tab.says(&format!("map-role-{new}"), "leader").await?;
    let tab = open_copy(case, &tab).await?;
    tab.until("the('real-cluster') && document.querySelector('.wall')")
        .await?;
    let follower = 6 - old - new;
    order(&tab, follower, &format!("expire-{follower}")).await?;
    deliver(&tab, 1).await?;
    tab.claims("refusals", &format!("LeaderIsAlive({new})"))
        .await?;
    tab.says("refusals", "section 6").await.map(drop)
}

/// A node campaigns only when its disk says that the change of members is committed. One press must be enough.
pub async fn timeout_after_new_members(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&rules=paper&tick_ms=50").await?;
    tab.call("addNode", json!([])).await?;
    tab.healthy(4).await?;
    tab.says("map-role-4", "follower").await?;
    let tab = open_copy(case, &tab).await?;
    tab.until("the('real-cluster')").await?;
    let follower = tab.healthy(4).await? % 3 + 1;
    order(&tab, follower, &format!("expire-{follower}")).await?;
    tab.says(&format!("map-role-{follower}"), "candidate")
        .await
        .map(drop)
}

/// A copy keeps why each node doesn't run. The copies don't announce a restart.
pub async fn copy_keeps_faults(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    let faults = [
        (1, "crash", "crashed"),
        (2, "pause", "paused"),
        (3, "stop", "stopped"),
    ];
    for (id, call, word) in faults {
        tab.call(call, json!([id])).await?;
        tab.says(&format!("map-role-{id}"), word).await?;
    }
    let tab = open_copy(case, &tab).await?;
    tab.until("the('real-cluster')").await?;
    for (id, _, word) in faults {
        tab.says(&format!("map-role-{id}"), word).await?;
    }
    tab.open_messages().await?;
    let claims = tab.claims("diagram-list", "Crashed node=1").await?;
    ensure!(
        !has_claim(&claims, "Sent"),
        "a node has sent something: {claims}"
    );
    // A node that really restarts does send something.
    tab.call("start", json!([1])).await?;
    tab.claims("diagram-list", "Sent Other node=1")
        .await
        .map(drop)
}

/// All disks have an entry, but the leader has got no answer. So it isn't committed in a copy either.
pub async fn copy_keeps_commit_index(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&rules=paper&tick_ms=200").await?;
    let index = tab.put("answered", "1").await?["index"].clone();
    let leader = tab.healthy(3).await?;
    for id in 1..=3 {
        tab.claims(&format!("log-{id}"), &format!("commit={index}"))
            .await?;
    }
    for follower in (1..=3).filter(|id| *id != leader) {
        tab.call("link", json!([follower, leader, { "lossPct": 100 }]))
            .await?;
    }
    tab.press("put").await?;
    let committed = format!("commit={index}");
    let logs_are_right = async |tab: &Tab| {
        for id in 1..=3 {
            tab.says(&format!("log-{id}"), "greeting").await?;
            tab.claims(&format!("log-{id}"), &committed).await?;
        }
        Result::<()>::Ok(())
    };
    logs_are_right(&tab).await?;
    tab.open_messages().await?;
    // The followers answer when they have stored the entry.
    tab.until("the('diagram-list').textContent.match(/“success” from node \\d to node \\d is lost/g)?.length >= 2").await?;
    let tab = open_copy(case, &tab).await?;
    tab.until("the('real-cluster')").await?;
    logs_are_right(&tab).await
}

/// With production rules, a write survives a leader that never sent it. The page says why.
pub async fn retry_is_told(case: &Case) -> Result<()> {
    let tab = case.open("main", "&engine=sim").await?;
    let old = tab.healthy(3).await?;
    // The client opens its session with its first write.
    tab.press("put").await?;
    tab.shows_write().await?;
    ensure!(!tab.has("retry").await?, "an ordinary write has a remark");
    tab.call("time", json!([{ "plays": false }])).await?;
    tab.press("put").await?;
    order(&tab, old, &format!("crash-{old}")).await?;
    tab.call("time", json!([{ "plays": true }])).await?;
    tab.shows_write().await?;
    tab.put("next", "1").await?;
    tab.call("start", json!([old])).await?;
    tab.says(&format!("log-{old}"), "next = 1").await?;
    tab.claims("retry", "Retry").await.map(drop)
}

/// Makes the pictures of docs/teaching.md.
pub async fn pictures_for_teachers(case: &Case) -> Result<()> {
    let path = |name| workspace().join(format!("docs/pictures/{name}.png"));
    let tab = case
        .open_at(&case.server.page("?logs=12244-1222-12244-1224-12"))
        .await?;
    tab.on_screen(Screen::new(1280, 800, false)).await?;
    order(&tab, 3, "expire-3").await?;
    deliver(&tab, 2).await?;
    open_message(&tab, 3, 5).await?;
    tab.claims("reason", "MissingEntry").await?;
    tab.screenshot(&path("refusal")).await?;

    tab.call("time", json!([{ "logs": "1-1-1-1-1", "expire": 1 }]))
        .await?;
    deliver(&tab, 8).await?;
    tab.call("partition", json!([[[1, 2], [3, 4, 5]]])).await?;
    tab.until("the('side-3')").await?;
    order(&tab, 1, "put-here").await?;
    order(&tab, 3, "expire-3").await?;
    deliver(&tab, 6).await?;
    tab.claims("log-3", "commit=3").await?;
    tab.screenshot(&path("two-leaders")).await
}

/// Screen readers get the logs as they are drawn: from entry 1.
pub async fn logs_are_read_from_entry_1(case: &Case) -> Result<()> {
    let tab = case.open("main", "&logs=112-11-1").await?;
    for (id, last) in [(1, 3), (2, 2), (3, 1)] {
        tab.claims(&format!("log-{id}"), &format!("first=1 last={last}"))
            .await?;
        let look =
            "return document.querySelector(`[data-testid=log-${args}] > .unseen`).textContent";
        let words: String = tab.eval(look, json!(id)).await?;
        ensure!(numbers(&words).starts_with(&[1, last]), "{words}");
    }
    tab.focus("log-cursor").await?;
    tab.press_key(Key::Home).await?;
    tab.until("the('log-cursor').ariaValueNow === '1'").await
}

pub async fn ready_waits_for_first_faults(case: &Case) -> Result<()> {
    let tab = Tab::open_blank(&case.browser).await?;
    let source = "addEventListener('tabraft', () => (window.first = tabraft.ready.then(() => tabraft.status())))";
    tab.cdp(
        "Page.addScriptToEvaluateOnNewDocument",
        json!({ "source": source }),
    )
    .await?;
    tab.go_to(&case.url("main", "&down=3,4,5&logs=1-1-1-1-1"))
        .await?;
    let running: u64 = tab
        .query("return (await first).nodes.filter((it) => it.state === 'running').length")
        .await?;
    ensure!(running == 2, "{running} nodes run");
    Ok(())
}
