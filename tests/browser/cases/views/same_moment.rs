//! All panels show the same moment: the present, the past, or a scene of a replay.

use serde::Deserialize;

use tabraft_browser_tests::prelude::*;
use view_model::summary::Claim;

use crate::lessons::guided;

/// What the panels say about one node.
#[derive(Debug, Deserialize)]
struct Said {
    id: u64,
    /// Role and term.
    map: [String; 2],
    table: [String; 2],
    /// The last entry that it knows to be committed, in the table and in the logs.
    commits: [String; 2],
    /// Its last entry.
    ends: [String; 2],
    /// The class and the term of the last band of its lane, and the last entry and commit that are drawn there.
    band: Option<(String, String)>,
    drawn: [Option<String>; 2],
}

/// What the page claims.
#[derive(Debug, Deserialize)]
struct Page {
    nodes: Vec<Said>,
    sentence: Vec<Claim>,
    /// The narrator's scene, and everything else that the guide and the form show.
    scene: String,
    others: String,
    /// Whether the replayed write counts as committed.
    tally: Option<bool>,
}

/// Replays a write and an election scene by scene, looks back, goes to an event, and goes through simulated ones.
pub async fn panels_agree(case: &Case) -> Result<()> {
    // With long ticks, a busy machine causes no other election.
    let tab = case.open_healthy(3, "&revive=manual&tick_ms=200").await?;
    let leader = tab.healthy(3).await?;
    tab.open_messages().await?;
    agree(&tab, "at first").await?;
    tab.press("put").await?;
    tab.press("replay-write").await?;
    let scenes = scenes(&tab).await?;
    ensure!(
        scenes.len() >= 4 && has_claim(&scenes[2], "Majority"),
        "{scenes:?}"
    );
    agree(&tab, "after the write").await?;
    tab.press(&format!("map-open-{leader}")).await?;
    tab.press(&format!("map-menu/crash-{leader}")).await?;
    tab.press("failover-replay").await?;
    let scenes = self::scenes(&tab).await?;
    let last = scenes.last().map_or("", |it| it);
    ensure!(
        has_claim(last, "Majority") && has_claim(last, "Wins"),
        "{scenes:?}"
    );
    agree(&tab, "after the election").await?;

    // Back to the beginning, where logs are empty or unknown.
    for _ in 0..6 {
        tab.press("mark-before").await?;
        agree(&tab, "in the past").await?;
    }
    tab.press("live").await?;

    // The moment of an event shows what the event says, however soon the next one follows.
    tab.call("start", json!([leader])).await?;
    tab.agreement(3).await?;
    let roles = tab.has_event("role", Some(leader)).await?;
    let follows = roles.lines().last().unwrap_or_default();
    tab.says("events", follows).await?;
    let click = "[...document.querySelectorAll('[data-testid=events] li')].find((it) => it.textContent.includes(args)).firstChild.click()";
    tab.run(click, json!(follows)).await?;
    tab.shows_past(true).await?;
    tab.says_exactly(&format!("map-role-{leader}"), "follower")
        .await?;
    agree(&tab, "at an event").await?;

    let tab = case.open("simulated", "&engine=sim&nodes=3&seed=7").await?;
    tab.healthy(3).await?;
    tab.press("play").await?;
    tab.begin("return tabraft.put('k', '1')", Value::Null)
        .await?;
    for (button, times) in [("step", 12), ("step-back", 6)] {
        for _ in 0..times {
            tab.press(button).await?;
            agree(&tab, button).await?;
        }
    }
    Ok(())
}

/// Both followers of a simulated cluster time out at once, so that the vote is split. In the step's replay, all panels agree.
pub async fn panels_agree_on_a_split_vote(case: &Case) -> Result<()> {
    let tab = case
        .open(
            "main",
            "&engine=sim&nodes=3&seed=7&succession=off&salvage=off",
        )
        .await?;
    let leader = tab.healthy(3).await?;
    tab.agreement(3).await?;
    tab.open_messages().await?;
    let add = "const [leader, followers] = args;
        const split = async (lab) => {
            await tabraft.time({ plays: false });
            await tabraft.crash(leader);
            for (const { id } of (await tabraft.time()).coming) await tabraft.time({ event: id, action: 'drop' });
            for (const expire of followers) await tabraft.time({ expire });
            for (const from of followers) for (const to of followers) if (from !== to) await tabraft.link(from, to, { delayMs: 50 });
            await tabraft.time({ plays: true });
            await lab.until('no leader', (status) => followers.includes(status.leader));
            return 'my-answer';
        };
        tabraftExperiments.add({ id: 'mine', title: 'Mine', about: '', nodes: 3, steps: [{ look: split }], outcome: () => [] })";
    tab.run(add, json!([leader, others(leader, 3)])).await?;
    guided::begin(&tab, "mine").await?;
    tab.press("step-replay").await?;
    let scenes = scenes(&tab).await?;
    ensure!(
        scenes.iter().any(|it| has_claim(it, "SplitVote")),
        "{scenes:?}"
    );
    tab.says("guide-now", "my-answer").await.map(drop)
}

/// Nothing replays a write or an election unasked.
pub async fn replay_opens_only_on_request(case: &Case) -> Result<()> {
    let only_offered = async |tab: &Tab, topic: &str| {
        tab.claims("replay-play", &format!("Some({topic})")).await?;
        ensure!(tab.text("replay").await?.is_empty(), "it is replayed");
        Ok(())
    };
    let tab = case.open("main", "").await?;
    tab.healthy(3).await?;
    tab.press_put().await?;
    only_offered(&tab, "Write").await?;
    // It plays once, and then the page shows the present.
    tab.press("replay-write").await?;
    replay_waits(&tab).await?;
    tab.press("replay-next").await?;
    tab.press("replay-back").await?;
    replay_waits(&tab).await?;
    tab.choose("speed", "4").await?;
    tab.press("replay-run").await?;
    tab.shows_past(false).await?;
    tab.until("document.activeElement === the('replay-write')")
        .await?;

    // The steps of a lesson offer their replays, also after *Do it for me*.
    guided::begin(&tab, "leader-crash").await?;
    for (step, topic, claim) in [(0, "write", "Appends"), (1, "election", "LeaderLost")] {
        guided::waits(&tab, step).await?;
        tab.press("help-it").await?;
        tab.says("step-replay", topic).await?;
        ensure!(tab.text("replay").await?.is_empty(), "it is replayed");
        tab.press("step-replay").await?;
        tab.claims("replay", claim).await?;
        tab.says_exactly("replay-title", "The leader crashes")
            .await?;
        tab.until("document.activeElement === the('replay-next')")
            .await?;
        tab.press("replay-skip").await?;
        tab.until("document.activeElement === the('step-replay')")
            .await?;
        tab.press("next-it").await?;
    }
    // An earlier step keeps its replay, which leads back to that step's moment.
    guided::explains(&tab, 2).await?;
    tab.until("!the('step-replay')").await?;
    tab.press("step-before").await?;
    tab.press("step-replay").await?;
    replay_waits(&tab).await?;
    tab.press_key(Key::Escape).await?;
    tab.until("document.activeElement === the('step-replay')")
        .await?;
    tab.shows_past(true).await?;
    tab.press("stop-it").await?;
    tab.until("the('guide-back')").await?;
    only_offered(&tab, "Election").await
}

/// Waits for a replay, which must stand at its first scene.
pub async fn replay_waits(tab: &Tab) -> Result<()> {
    tab.until("the('replay')?.textContent && the('replay-back').ariaDisabled && !('runs' in the('replay-run').dataset)").await
}

/// Waits for a replay and goes through it. Returns its claims.
async fn scenes(tab: &Tab) -> Result<Vec<String>> {
    replay_waits(tab).await?;
    let mut all = Vec::new();
    loop {
        match agree(tab, "in a replay").await? {
            end if end.is_empty() => return Ok(all),
            scene => all.push(scene),
        }
        tab.press("replay-next").await?;
    }
}

const LOOK: &str = r"
    const text = (it) => it?.textContent.trim() ?? '';
    const of = (name) => document.querySelector(`[data-testid=${name}]`);
    const last = (selector) => [...of('diagram').querySelectorAll(selector)].at(-1);
    const nodes = [1, 2, 3].filter((id) => of(`node-${id}`)).map((id) => {
        const cell = (name) => text(of(`node-${id}`).querySelector(`td.${name}`)).replaceAll(',', '');
        const log = of(`log-${id}`).dataset.claims ?? '';
        const [first, end, commit] = ['first', 'last', 'commit'].map((name) => log.match(`${name}=(\\d+)`)?.[1]);
        const band = last(`.band[data-lane='${id}']`);
        const role = text(of(`map-role-${id}`));
        // The card of a node that is down has no term.
        const term = of(`map-node-${id}`)?.matches('.stopped') ? cell('term') : text(of(`map-term-${id}`)).match(/\d+/)?.[0];
        return {
            id,
            map: [role, term ?? '–'],
            table: [cell('role'), cell('term')],
            commits: [cell('commit'), commit ?? '–'],
            ends: [cell('log').match(/\d+$/)?.[0] ?? '', Number(end) >= Math.max(first, 1) ? end : ''],
            band: band && [band.classList[1], band.dataset.term],
            drawn: ['entry', 'commit'].map((it) => last(`[data-lane='${id}'] > .${it}`)?.dataset.index),
        };
    });
    const others = [...document.querySelectorAll('.lesson, .welcome, .answer .told')].filter((it) => it.checkVisibility());
    const claims = (it) => text(it) && (it.dataset.claims ?? text(it));
    const tally = of('tally')?.matches('.good') ?? null;
    return { nodes, sentence: JSON.parse(claims(of('sentence'))), scene: claims(of('replay')), others: others.map(claims).join(''), tally }";

/// Waits until no two panels contradict each other. Returns the claims of the scene, if a replay is on.
async fn agree(tab: &Tab, when: &str) -> Result<String> {
    eventually(&format!("the panels to agree {when}"), SOON, async || {
        let page: Page = tab.query(LOOK).await?;
        let nodes = &page.nodes;
        for it in nodes {
            ensure!(
                it.map == it.table && it.commits[0] == it.commits[1] && it.ends[0] == it.ends[1],
                "{it:?}"
            );
        }
        // The sentence names no leader unless a majority runs.
        let has_majority = nodes.iter().filter(|it| it.runs()).count() > 1;
        let leaders = nodes
            .iter()
            .filter(|it| it.map[0].ends_with("leader") && has_majority);
        match leaders.max_by_key(|it| it.map[1].parse::<u64>().ok()) {
            Some(it) => ensure!(
                page.sentence.contains(&Claim::Leads {
                    node: it.id,
                    term: it.map[1].parse()?
                }),
                "{page:?}"
            ),
            None => ensure!(
                !page
                    .sentence
                    .iter()
                    .any(|claim| matches!(claim, Claim::Leads { .. })),
                "{page:?}"
            ),
        }
        if !page.scene.is_empty() {
            page.check_scene().with_context(|| format!("{page:#?}"))?;
        }
        Ok(page.scene)
    })
    .await
}

impl Said {
    fn runs(&self) -> bool {
        !["stopped", "crashed", "down"].contains(&self.table[0].as_str())
    }
}

impl Page {
    /// In a replay, the diagram ends at the scene, and only the narrator speaks.
    fn check_scene(&self) -> Result<()> {
        let claims = |claim: &str| has_claim(&self.scene, claim);
        for it in self.nodes.iter().filter(|it| it.runs()) {
            let (id, [role, term]) = (it.id, &it.map);
            let class = match role.as_str() {
                "leader" | "old leader" => "leads",
                "candidate" => "asks",
                _ => "follows",
            };
            ensure!(
                it.band == Some((class.to_owned(), term.clone())),
                "the band of node {id}"
            );
            for (drawn, told) in it.drawn.iter().zip([&it.ends[0], &it.commits[0]]) {
                ensure!(
                    drawn.as_ref().is_none_or(|it| it == told),
                    "the marks of node {id}"
                );
            }
            if claims(&format!("Campaigns {{ node: {id}")) || claims("SplitVote") {
                ensure!(
                    role == "candidate" && self.sentence.iter().any(|claim| matches!(claim, Claim::Candidates { ids, .. } if ids.contains(&id))),
                    "node {id} doesn't campaign"
                );
            }
            ensure!(
                !claims(&format!("Wins {{ node: {id}")) || role == "leader",
                "node {id} doesn't lead"
            );
        }
        let is_open = self
            .nodes
            .iter()
            .any(|it| it.map[0] == "leader" && it.commits[0] != it.ends[0]);
        if let Some(is_committed) = self.tally {
            ensure!(
                is_open != is_committed && is_open != self.others.contains("Done entry="),
                "the write"
            );
        }
        ensure!(
            self.others.is_empty() || self.others.starts_with("Done entry="),
            "the guide speaks, too"
        );
        Ok(())
    }
}
