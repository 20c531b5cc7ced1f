//! The page's layout doesn't jump when something happens in the cluster.

use tabraft_browser_tests::prelude::*;

/// The largest allowed layout shift, as Chromium measures it: the part of the screen that moved, times the
/// distance. Chromium considers a total of up to 0.1 good for a whole visit, but this limit is for each
/// single shift. When the leader changes, its table of followers moves to another card. Nothing else may move
/// that much.
const SHIFT_MAX: f64 = 0.03;

/// Leaders die, links are cut, nodes are paused and keys are written, on a wide screen and on a phone.
pub async fn nothing_jumps(case: &Case) -> Result<()> {
    for (n, screen) in [Screen::new(1280, 900, false), Screen::new(390, 844, false)]
        .into_iter()
        .enumerate()
    {
        let tab = case
            .open(&format!("main-{n}"), "&nodes=3&host=auto")
            .await?;
        tab.on_screen(screen).await?;
        tab.healthy(3).await?;
        tab.put("first", "1").await?;
        tab.says("keys", "first").await?;
        let watch = "harness.shifts = [];
            // Nodes move on purpose when a wall comes or goes, and the first result replaces the welcome. That excuses the
            // first shift after it. Shifts can be reported much later, so this notes when it happened.
            let shown = 0;
            let changedAt = [];
            new MutationObserver(() => {
              const before = shown;
              shown = !!document.querySelector('.wall') + 2 * !!document.querySelector('.result-list li');
              if (shown !== before) changedAt.push(performance.now());
            }).observe(document.body, { subtree: true, childList: true });
            const name = ({ node }) => {
              const of = node?.nodeType === 1 ? node : node?.parentElement;
              return `${of?.closest('section')?.className}: ${of?.dataset?.testid ?? of?.className}`;
            };
            const place = ({ previousRect: from, currentRect: to }) => `${from.x},${from.y} to ${to.x},${to.y}`;
            new PerformanceObserver((list) => {
              for (const { value, sources, startTime } of list.getEntries()) {
                const isExcused = changedAt[0] <= startTime;
                changedAt = changedAt.filter((time) => time > startTime);
                if (isExcused) continue;
                const of = sources.map((it) => `${name(it)} from ${place(it)}`);
                harness.shifts.push({ value, of });
              }
            }).observe({ type: 'layout-shift' })";
        tab.execute(watch).await?;
        events(&tab).await?;
        // Each shift comes with the elements that moved, and from where to where.
        let seen: Vec<Value> = tab.query("return harness.shifts").await?;
        let most = seen.iter().filter_map(|it| it["value"].as_f64());
        let most = most.fold(0.0, f64::max);
        println!("  {}: {most:.4} at {screen}", case.name);
        ensure!(most <= SHIFT_MAX, "{most} at {screen}: {seen:#?}");
        // Check that a real jump is measured.
        tab.execute("document.querySelector('main').style.paddingTop = '120px'")
            .await?;
        tab.until(&format!("harness.shifts.length > {}", seen.len()))
            .await?;
    }
    Ok(())
}

/// The form and the nodes stay in their places in every frame, while nodes crash and restart.
pub async fn a_crash_moves_nothing_on_a_phone(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.with_fingers().await?;
    tab.on_screen(Screen::new(390, 664, false)).await?;
    tab.press_put().await?;
    let leader = tab.healthy(3).await?;
    let watch = "harness.places = [];
        const top = (id) => Math.round(document.querySelector(`[data-testid=${id}]`).getBoundingClientRect().top + scrollY);
        const look = () => {
          const places = ['key', 'map-open-1', 'map-open-2'].map(top).join();
          if (harness.places.at(-1) !== places) harness.places.push(places);
          requestAnimationFrame(look);
        };
        look()";
    tab.execute(watch).await?;
    let follower = leader % 3 + 1;
    for (verb, id, badge) in [
        ("crash", leader, "degraded"),
        ("crash", follower, "NoQuorum"),
        ("start", follower, "degraded"),
        ("start", leader, "healthy"),
    ] {
        tab.press(&format!("map-open-{id}")).await?;
        tab.press(&format!("map-menu/{verb}-{id}")).await?;
        tab.shows_badge(badge).await?;
        tab.picture(&format!("phone-{verb}-{badge}")).await?;
    }
    let places: Vec<String> = tab.query("return harness.places").await?;
    ensure!(places.len() == 1, "{places:?}");
    tab.until("the('key').getBoundingClientRect().bottom + scrollY <= innerHeight")
        .await
}

async fn events(tab: &Tab) -> Result<()> {
    let old = tab.healthy(3).await?;
    tab.call("crash", json!([old])).await?;
    tab.shows_badge("degraded").await?;
    tab.call("start", json!([old])).await?;
    tab.healthy(3).await?;
    tab.shows_badge("healthy").await?;

    let leader = tab.healthy(3).await?;
    tab.isolate(leader, 3).await?;
    tab.shows_badge("degraded").await?;
    tab.leader_other_than(&[leader]).await?;
    tab.call("heal", json!([])).await?;
    tab.healthy(3).await?;
    tab.shows_badge("healthy").await?;

    let sleeper = tab.status().await?.followers()[0];
    tab.call("pause", json!([sleeper])).await?;
    tab.shows_badge("degraded").await?;
    tab.call("resume", json!([sleeper])).await?;
    tab.shows_badge("healthy").await?;
    tab.put("second", "2").await?;
    tab.says("keys", "second").await?;
    Ok(())
}
