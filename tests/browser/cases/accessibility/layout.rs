//! What must be large enough, in view and within reach: by finger, zoomed, on paper, and with many nodes.

use tabraft_browser_tests::prelude::*;

const PHONE: Screen = Screen::new(390, 664, false);
const LAPTOP: Screen = Screen::new(1280, 800, false);
const FRAME: Screen = Screen::new(800, 580, false);

/// Links on the map are thinner, words are part of their text, and events are pressed anywhere in their row. Some buttons
/// are larger for fingers than they look.
const UNFIT_FOR_FINGERS: &str = "
    const all = (selector) => [...document.querySelectorAll(selector)].filter((it) => it.checkVisibility());
    const height = (it) => Math.max(it.offsetHeight, parseFloat(getComputedStyle(it, '::after').height) || 0);
    const fields = 'select, textarea, input:not([type=checkbox], [type=radio])';
    return [
        ...all(`${fields}, .events li, button:not(.link-buttons *, .events li *, .defined)`).filter((it) => height(it) < 40),
        ...all(fields).filter((it) => parseFloat(getComputedStyle(it).fontSize) < 16),
        ...all('.panel > .content').filter((it) => it.scrollWidth > it.clientWidth + 1),
    ].map((it) => it.outerHTML.slice(0, 100))";

/// Everything on a phone fits a finger and the screen. The time bar keeps its width, and a swipe across it only scrolls.
pub async fn fit_for_fingers(case: &Case) -> Result<()> {
    for query in ["", "&engine=sim"] {
        let tab = case.open("main", query).await?;
        tab.with_fingers().await?;
        tab.on_screen(PHONE).await?;
        tab.healthy(3).await?;
        tab.put("k", "1").await?;
        swipe_up_from_the_time_bar(&tab).await?;
        ensure!(!tab.is_enabled("live").await?, "a swipe went to the past");
        tab.touch(&[("time-slider", 0.9), ("time-slider", 0.5)])
            .await?;
        tab.until("the('time').matches('.back') && the('time-slider').offsetWidth > 75")
            .await?;
        for pane in [
            "show-diagram",
            "open-inspect",
            "open-inspect-events",
            "open-measure",
            "open-settings",
            "settings-snapshots",
            "settings-pauses",
            "settings-more",
            "open-files",
            "menu-open",
            "clusters",
        ] {
            tab.force_click(pane).await?;
            let unfit: Vec<String> = tab.query(UNFIT_FOR_FINGERS).await?;
            ensure!(unfit.is_empty(), "{pane}: {unfit:#?}");
        }
    }
    Ok(())
}

/// Browsers report the beginning of the move before they take it over.
async fn swipe_up_from_the_time_bar(tab: &Tab) -> Result<()> {
    let swipe = "const bar = document.querySelector('[data-testid=time-slider]');
        const { x, y } = bar.getBoundingClientRect();
        for (const [type, by] of [['pointerdown', 0], ['pointermove', 2], ['pointercancel', 3]]) {
            const place = { clientX: x + 100 + by, clientY: y + 20 - 5 * by };
            bar.dispatchEvent(new PointerEvent(type, { pointerType: 'touch', bubbles: true, ...place }));
        }";
    tab.execute(swipe).await.map(drop)
}

/// At 200 %, the page opens at its top. Paper has the keys, the logs and the whole table, whatever tool is in front.
pub async fn zoomed_and_printed(case: &Case) -> Result<()> {
    let tab = case.open("main", "").await?;
    tab.on_screen(Screen::new(640, 400, false)).await?;
    // A reload may restore the position that the smaller screen has scrolled to.
    tab.go_to(&case.url("zoomed", "")).await?;
    tab.put("printed", "1").await?;
    tab.until("the('recent-keys').textContent.includes('printed')")
        .await?;
    tab.until("scrollY === 0").await?;

    tab.reveal("events").await?;
    tab.put("later", "1").await?;
    tab.agreement(3).await?;
    let commit = tab.status().await?.node(3)?.commit;
    tab.on_paper().await?;
    tab.until("the('recent-keys').checkVisibility() && the('log-3').checkVisibility()")
        .await?;
    tab.until(&format!(
        "the('node-3').querySelector('.commit').textContent >= {commit}"
    ))
    .await?;
    tab.until("the('node-3').querySelector('.match').checkVisibility() && the('node-3').offsetWidth < innerWidth").await
}

/// Labels on the map keep their size and don't overlap, even with twelve nodes and long ids.
pub async fn labels_of_many_nodes(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=9&tick_ms=200").await?;
    tab.healthy(9).await?;
    for n in 1..=3 {
        tab.add_node(Some(1_000_000_000_000_000 + n), true).await?;
    }
    tab.until("document.querySelectorAll('.labels > div').length === 12")
        .await?;
    let look = "const labels = [...document.querySelectorAll('.labels .word')].filter((it) => it.checkVisibility());
        const texts = [...labels, ...document.querySelectorAll('.ring .id')];
        const overlap = (one, other) => {
            const [a, b] = [one, other].map((it) => it.getBoundingClientRect());
            return one !== other && a.left < b.right && b.left < a.right && a.top + 2 < b.bottom && b.top + 2 < a.bottom;
        };
        return [
            ...labels.filter((it) => parseFloat(getComputedStyle(it).fontSize) < 12),
            ...texts.filter((one) => texts.some((other) => overlap(one, other))),
        ].map((it) => it.outerHTML)";
    for screen in [LAPTOP, Screen::new(2560, 1440, false), PHONE] {
        tab.on_screen(screen).await?;
        let wrong: Vec<String> = tab.query(look).await?;
        ensure!(wrong.is_empty(), "at {screen}: {wrong:#?}");
    }
    Ok(())
}

/// The panels that scroll or overlap, and the controls that can't be pressed.
const MISFITS: &str = "
    const all = (selector) => [...document.querySelectorAll(selector)].filter((it) => it.checkVisibility({ visibilityProperty: true }));
    const scrolls = (it) => it.scrollHeight > it.clientHeight + 1 || it.scrollWidth > it.clientWidth + 1;
    const isCovered = (it) => {
        const { x, y, width, height } = it.getBoundingClientRect();
        return !it.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    };
    return [
        ...all('html, .logs .scroller, .shapes, .welcome .page').filter(scrolls),
        ...all(':is(.bar, .logs, .openers, .column, .time) :is(a, button, select, textarea), .logs h2, .shapes svg').filter(isCovered),
    ].map((it) => it.outerHTML.slice(0, 100))";

/// The first screen fits all common sizes. A frame also has room for five nodes and their messages.
pub async fn fits_without_scrolling(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&tick_ms=1000").await?;
    for screen in [PHONE, Screen::new(1920, 1080, false), LAPTOP, FRAME] {
        fits(&tab, screen).await?;
    }
    tab.open_messages().await?;
    fits(&tab, FRAME).await?;
    tab.press("show-inside").await?;
    let leader = tab.status().await?.leader;
    tab.until(&format!("the('inside')?.dataset.id === '{leader}'"))
        .await?;
    fits(&tab, FRAME).await?;

    let five = case.open("five", "&engine=sim&nodes=5&seed=7").await?;
    tab.close().await?;
    let tab = five;
    tab.healthy(5).await?;
    fits(&tab, FRAME).await?;
    tab.press("step").await?;
    tab.until("!the('diagram').hidden").await?;
    fits(&tab, FRAME).await?;
    // On a phone, only a person may put the diagram in the place of the logs.
    tab.on_screen(PHONE).await?;
    tab.until("the('diagram').hidden && the('logs').checkVisibility()")
        .await
}

/// *Measure* leaves the counter's verdict in view, and *More* the newest key.
pub async fn results_stay_in_view(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.on_screen(Screen::new(1366, 650, false)).await?;
    tab.press("put").await?;
    tab.press("keep-writing").await?;
    let is_in_view = |selector: &str| {
        format!(
            "[...document.querySelectorAll('{selector}')].some((it) => {{
                const {{ x, y, width, height }} = it.getBoundingClientRect();
                return it.contains(document.elementFromPoint(x + width / 2, y + height / 2));
            }})"
        )
    };
    tab.press("write-more").await?;
    tab.until("!document.getElementById('write-panel').hidden")
        .await?;
    tab.until(&is_in_view(".recent li")).await?;
    tab.press("open-measure").await?;
    tab.until("document.querySelector('.measure-open')").await?;
    tab.until(&is_in_view("[data-testid=counter-verdict]"))
        .await
}

/// On a phone, a notice below the map hides no row of the logs, and the texts of a stopped copy don't overlap.
pub async fn a_phone_has_room(case: &Case) -> Result<()> {
    let real = case.open_healthy(3, "").await?;
    real.put("k", "1").await?;
    real.shows_badge("Healthy").await?;
    real.focus("stop-time").await?;
    let link: String = real.property("stop-time", "href").await?;
    let copy = case.open_at(&link).await?;
    copy.with_fingers().await?;
    copy.on_screen(PHONE).await?;
    let overlap = async |upper: &str, lower: &str| {
        let measure = "const [upper, lower] = args.map((selector) => document.querySelector(selector).getBoundingClientRect());
            return upper.bottom - lower.top";
        copy.eval::<f64>(measure, json!([upper, lower])).await
    };
    copy.call("time", json!([{ "plays": true, "speed": 1 }]))
        .await?;
    copy.press("snapshot-2").await?;
    copy.says("map-told", "snapshot").await?;
    let of_logs = overlap("[data-testid=log-3]", ".column").await?;

    copy.call("time", json!([{ "plays": false }])).await?;
    for id in [1, 2] {
        copy.call("crash", json!([id])).await?;
    }
    copy.until("document.querySelector('.advice').checkVisibility()")
        .await?;
    let of_list = overlap(".result-list > .head", ".advice").await?;
    ensure!(
        of_logs <= 0.0 && of_list <= 0.0,
        "{of_logs} px of the logs and {of_list} px of the list are covered"
    );
    Ok(())
}

async fn fits(tab: &Tab, screen: Screen) -> Result<()> {
    tab.on_screen(screen).await?;
    eventually("the page to fit", SOON, async || {
        let misfits: Vec<String> = tab.query(MISFITS).await?;
        ensure!(misfits.is_empty(), "at {screen}: {misfits:#?}");
        Ok(())
    })
    .await
}
