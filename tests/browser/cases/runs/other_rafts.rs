//! The runs of other programs: the page checks them and shows them line by line.

use crate::header::Header;
use tabraft_browser_tests::case::workspace;
use tabraft_browser_tests::prelude::*;
use view_model::summary::{Claim, Observation};

/// Node c forgets that it has voted for a, so a and b both lead. Nobody writes a commit index.
const RUN: &str = r#"=== RUN   TestElection
{"id":"a","state":"follower","term":0,"log":[],"time":0.1}
{"id":"b","state":"follower","term":0,"log":[],"time":0.1}
{"id":"c","state":"follower","term":0,"log":[],"time":0.1}
{"id":"c","term":1,"votedFor":"a","time":0.2}
{"id":"a","state":"leader","term":1,"votedFor":"a","event":"a leads","time":0.3}
{"id":"a","log":[{"term":1,"command":"x=1"}],"sent":{"to":"b","type":"AppendEntries"},"time":0.4}
{"id":"c","votedFor":"b","time":0.5}
{"id":"b","state":"leader","term":1,"votedFor":"b","event":"b leads","time":0.6}
"#;

/// A file of another Raft names the first broken promise. Its moment is shown on the map, in the logs and in the table, and
/// each line before it can be shown, too.
pub async fn run_of_another_raft(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let open = "await tabraft.openRun(new File([args], 'run.txt'))";
    let wrong = error_of(tab.run(open, json!("{id:1 state:leader term:1}")).await)?;
    ensure!(
        wrong.code == "BAD_FILE" && wrong.message.contains("JSON"),
        "{wrong}"
    );

    tab.run(open, json!(RUN)).await?;
    // The term, and the lines of both leaders.
    tab.shows_numbers("trace-headline", &[1, 6, 9]).await?;
    tab.shows_claims(|all| led_terms(all) == [1, 1]).await?;
    tab.says("past-moment", "0.600 s").await?;
    let cells = "return [...document.querySelectorAll('.nodes tbody[id]')]\
                 .map((it) => ['.id', '.term', '.vote', '.commit'].map((at) => it.querySelector(at).textContent).join())";
    let rows: Vec<String> = tab.query(cells).await?;
    ensure!(
        rows == ["Node a,1,a,–", "Node b,1,b,–", "Node c,1,b,–"],
        "{rows:?}"
    );

    // Node c hasn't said what it is in term 1.
    tab.until("document.querySelector('.labels > :last-child .word').textContent === 'unknown'")
        .await?;

    // Two lines before, only a leads.
    tab.press("line-before").await?;
    tab.press("line-before").await?;
    tab.shows_claims(|all| led_terms(all) == [1]).await?;
    tab.says("past-moment", "0.400 s").await?;
    // The map shows the message that this line is about.
    let sent = "return [...document.querySelectorAll('[data-testid=map-messages] b')].map((it) => it.textContent)";
    let sent: Vec<String> = tab.query(sent).await?;
    ensure!(
        sent.len() == 1 && sent[0].contains("AppendEntries"),
        "{sent:?}"
    );
    tab.press("close-run").await?;
    tab.healthy(1).await?;

    // Files can be dropped, too, and compressed.
    let drop = "const packed = new Blob([args]).stream().pipeThrough(new CompressionStream('gzip'));\
                const file = new File([await new Response(packed).blob()], 'dropped.txt.gz');\
                const dataTransfer = new DataTransfer(); dataTransfer.items.add(file);\
                document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))";
    tab.run(drop, json!(RUN)).await?;
    tab.says("run-about", "dropped.txt").await?;
    Ok(())
}

/// Node 0 commits an entry of term 1 in term 3, and node 2 replaces it, as in figure 8 of the paper.
fn messages() -> String {
    let vote = |term, index, last| json!({"type": "request_vote", "term": term, "last_log_index": index, "last_log_term": last});
    let append = |term, entries: Value, commit| json!({"type": "append_entries", "term": term, "prev_log_index": 0, "prev_log_term": 0, "entries": entries, "leader_commit": commit});
    let (x, y) = (
        json!([{"term": 1, "op": {"put": "x"}}]),
        json!([{"term": 2, "op": {"put": "y"}}]),
    );
    let calls = [
        ("n0", "n1", vote(1, 0, 0)),
        ("n2", "n1", vote(2, 0, 0)),
        ("n0", "n1", vote(3, 1, 1)),
        ("n0", "n1", append(3, x.clone(), 0)),
        ("n0", "n1", append(3, x, 1)),
        ("n2", "n1", vote(4, 1, 2)),
        ("n2", "n1", append(4, y, 0)),
    ];
    let lines = (1..).zip(calls).map(|(id, (from, to, mut body))| {
        let reply = json!({"term": body["term"], "success": true, "in_reply_to": id});
        body["msg_id"] = id.into();
        format!(
            "{}\n{}\n",
            json!({"src": from, "dest": to, "body": body}),
            json!({"src": to, "dest": from, "body": reply})
        )
    });
    lines.collect::<String>() + "--- FAIL: TestFigure8\n"
}

/// Messages alone show terms, votes, logs and commands, what each line changes, and the cause of a finding. A file that
/// unpacks to too much is refused.
pub async fn messages_of_another_raft(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    // It begins like a trace, because any other file is refused by its beginning.
    let bomb = "const part = new Uint8Array(1 << 20).fill(32); let left = 513;\
                const start = (to) => to.enqueue(new TextEncoder().encode(args));\
                const text = new ReadableStream({ start, pull: (to) => (left-- ? to.enqueue(part) : to.close()) });\
                const packed = await new Response(text.pipeThrough(new CompressionStream('gzip'))).blob();\
                await tabraft.openRun(new File([packed], 'large.gz'))";
    let wrong = error_of(tab.run(bomb, json!(messages())).await)?;
    ensure!(
        wrong.code == "BAD_FILE" && wrong.message.contains("512 MiB"),
        "{wrong}"
    );

    let open = "await tabraft.openRun(new File([args], 'run.txt'))";
    tab.run(open, json!(messages())).await?;
    tab.shows_numbers("trace-headline", &[2, 4, 13]).await?;
    tab.says_all("trace-verdict", &["TestFigure8", "15"])
        .await?;
    tab.until("[...document.querySelectorAll('.logs .command')].map((it) => it.textContent).join() === 'x,x,y'")
        .await?;
    // The diagram shows how the entry was committed, and who leads without it.
    for claim in ["Committed", "Leader term=4", "Appended"] {
        tab.claims("diagram-list", claim).await?;
    }
    tab.until(
        "[...the('events').querySelectorAll('.text')].some((it) => /n0.* 1/.test(it.textContent))",
    )
    .await?;
    let causes = tab.text("trace-causes").await?;

    tab.execute("document.querySelector('[data-testid=trace-began] button').click()")
        .await?;
    tab.shows("trace-causes", "other causes", |it| {
        !it.is_empty() && it != causes
    })
    .await?;
    tab.shows_claims(|all| led_terms(all) == [3]).await?;
    tab.says("sentence", "n0").await?;
    Ok(())
}

/// Makes the picture in docs/runs.md.
pub async fn pictures_of_a_finding(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.on_screen(Screen::new(1280, 720, false)).await?;
    let open = "await tabraft.openRun(new File([args], 'run.txt'))";
    tab.run(open, json!(messages())).await?;
    tab.shows_numbers("trace-headline", &[4]).await?;
    tab.screenshot(&workspace().join("docs/pictures/finding.png"))
        .await
}

fn led_terms(claims: &[Claim]) -> Vec<u64> {
    let term = |claim: &Claim| match claim {
        Claim::Page(Observation::ReportedLeader { term, .. }) => Some(*term),
        _ => None,
    };
    claims.iter().filter_map(term).collect()
}
