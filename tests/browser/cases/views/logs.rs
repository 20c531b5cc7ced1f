//! The view of the logs. It can scroll to any index, and either follows the newest entry or stays where it
//! is.

use tabraft_browser_tests::prelude::*;

/// How many entries the view shows beyond the one to which a key has moved the cursor.
const AROUND: u64 = 2;
const WRITES: u64 = 3_000;

/// What the view of the logs shows.
#[derive(Debug, Deserialize)]
struct Seen {
    from: u64,
    to: u64,
    follows: bool,
    /// What the cursor says about its entry.
    cursor: String,
    /// For each row, the number of its stretches, and how many of these are folded.
    rows: Vec<[usize; 2]>,
}

impl Seen {
    /// The number of entries for which there is room.
    fn room(&self) -> u64 {
        self.to + 1 - self.from
    }
}

/// Scrolls a log of some thousand entries with the keyboard, the wheel and the overview, and goes to an
/// index. If there is no such entry, the view says which ones there are. If the visible entries are
/// compacted, they are shown as folded, and the view stays where it is, also in the past. A button makes the
/// view follow the newest entry again. Marks in the followers' rows show what the leader knows about them.
pub async fn logs_scroll(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    write(&tab, "before", WRITES).await?;
    let last = newest(&tab).await?;
    ensure!(last > WRITES, "{last}");
    follows(&tab, last).await?;
    marks(&tab).await?;

    let room = seen(&tab).await?.room();
    tab.says("logs-indices", &grouped(last)).await?;
    let around_100 = 100 - room / 2;
    by_keys(&tab, last).await?;
    by_index(&tab, last).await?;
    by_wheel(&tab).await?;
    by_zooming(&tab).await?;
    by_overview(&tab, last).await?;
    if tab.browser.kind == Kind::Chromium {
        by_finger(&tab).await?;
    }

    // Show all entries, then go to an index.
    tab.choose("logs-window", "all").await?;
    until(&tab, "all", |it| it.from == 1 && it.to == last).await?;
    go_to(&tab, "100").await?;
    let chosen: String = tab.property("logs-window", "value").await?;
    ensure!(chosen == "tail", "{chosen}");
    stays_at(&tab, around_100).await?;

    // Compact the visible entries.
    let few = json!([{ "snapshotEntries": 200, "catchupEntries": 50 }]);
    tab.call("configure", few).await?;
    write(&tab, "after", 600).await?;
    let folded = |it: &Seen| it.rows.len() == 3 && it.rows.iter().all(|row| *row == [1, 1]);
    until(&tab, "the visible entries to be folded", folded).await?;
    stays_at(&tab, around_100).await?;
    go_to(&tab, "100").await?;
    tab.shows_numbers("logs-told", &[100]).await?;
    tab.fails("logs-told", "BAD_ARGUMENT").await?;
    stays_at(&tab, around_100).await?;

    // The view also stays there in the past, when nothing there was folded.
    tab.focus("time-slider").await?;
    tab.press_key(Key::Home).await?;
    until(&tab, "the first moment", |it| {
        it.rows.iter().all(|row| row[1] == 0)
    })
    .await?;
    stays_at(&tab, around_100).await?;
    tab.press("live").await?;
    until(&tab, "the present", folded).await?;

    tab.press("logs-follow").await?;
    follows(&tab, newest(&tab).await?).await?;
    // When the button is clicked again, the view stays where it is.
    tab.press("logs-follow").await?;
    until(&tab, "the view to stay", |it| !it.follows).await?;
    tab.press("logs-follow").await?;
    tab.put("one", "more").await?;
    follows(&tab, newest(&tab).await?).await
}

async fn by_keys(tab: &Tab, last: u64) -> Result<()> {
    let room = seen(tab).await?.room();
    tab.focus("log-cursor").await?;
    tab.press_key(Key::Home).await?;
    until(tab, "the first entry after the folded ones", |it| {
        it.from == 1 && !it.follows && numbers(&it.cursor).first() == Some(&2)
    })
    .await?;
    let seen = seen(tab).await?;
    ensure!(seen.rows.iter().all(|row| row[1] == 1), "{seen:?}");
    tab.press_key(Key::PageUp).await?;
    let next = 2 + room;
    let from = next + AROUND - (room - 1);
    until(tab, "the next page", |it| {
        it.from == from && numbers(&it.cursor).first() == Some(&next)
    })
    .await?;
    tab.press_key(Key::End).await?;
    follows(tab, last).await
}

async fn by_index(tab: &Tab, last: u64) -> Result<()> {
    go_to(tab, "1500").await?;
    tab.shows_numbers("logs-told", &[1_500]).await?;
    tab.succeeds("logs-told").await?;
    stays_at(tab, 1_500 - seen(tab).await?.room() / 2).await?;
    for (typed, named) in [
        ("somewhere", vec![2, last]),
        ("999999", vec![999_999, 2, last]),
        ("0", vec![2, last]),
    ] {
        go_to(tab, typed).await?;
        tab.shows("logs-told", "the range", |it| {
            has_numbers(it, &named) && numbers(it).len() == named.len()
        })
        .await?;
        tab.fails("logs-told", "BAD_ARGUMENT").await?;
    }
    stays_at(tab, 1_500 - seen(tab).await?.room() / 2).await
}

/// Turning the wheel scrolls the logs only sideways. Otherwise, the page scrolls.
async fn by_wheel(tab: &Tab) -> Result<()> {
    let (before, room) = {
        let seen = seen(tab).await?;
        (seen.from, seen.room())
    };
    for (turn, is_ours, by) in [
        ("{ deltaY: by }", false, 0),
        ("{ deltaY: by, shiftKey: true }", true, 10),
        ("{ deltaX: by, deltaY: 1 }", true, 20),
        ("{ deltaX: by, ctrlKey: true }", false, 20),
        // This also takes back the fractions of entries that remained before.
        ("{ deltaX: -1.04 * by }", true, 10),
    ] {
        // Slightly more than ten entries.
        let wheel = format!(
            "const by = 10.2 / {room} * document.querySelector('[data-testid=log-cursor]').clientWidth;\
             const turn = {turn};\
             const event = new WheelEvent('wheel', {{ ...turn, bubbles: true, cancelable: true }});\
             return !document.querySelector('[data-testid=log-cursor]').dispatchEvent(event)"
        );
        let taken: bool = tab.query(&wheel).await?;
        ensure!(taken == is_ours, "{turn}: {taken}");
        stays_at(tab, before + by).await?;
    }
    Ok(())
}

/// The wheel with Control, two fingers and keys show more or fewer entries. What is under the pointer stays there.
async fn by_zooming(tab: &Tab) -> Result<()> {
    let before = seen(tab).await?;
    let (room, middle) = (before.room(), before.from + before.room() / 2);
    let wheel = "const event = new WheelEvent('wheel', { deltaY: args, ctrlKey: true, bubbles: true, cancelable: true, ...at(0.5) });\
                 return !on.dispatchEvent(event)";
    let fingers = "const finger = (pointerId, x) => ({ pointerId, pointerType: 'touch', buttons: 1, bubbles: true, ...at(x) });\
                   const tell = (type, id, x) => on.dispatchEvent(new PointerEvent(`pointer${type}`, finger(id, x)));\
                   const [from, to] = args;\
                   tell('down', 1, 0.5 - from); tell('down', 2, 0.5 + from);\
                   tell('move', 1, 0.5 - to); tell('move', 2, 0.5 + to);\
                   tell('up', 1, 0.5 - to); tell('up', 2, 0.5 + to);\
                   return true";
    let key = "return !on.dispatchEvent(new KeyboardEvent('keydown', { key: args, bubbles: true, cancelable: true }))";
    for (what, argument, times) in [
        (wheel, json!(200), 2),
        (wheel, json!(200), 4),
        (wheel, json!(-200), 2),
        (fingers, json!([0.1, 0.2]), 1),
        // Fingers are not exact.
        (wheel, json!(-200), 1),
        // There is nothing more to see here, so the browser may zoom the page.
        (wheel, json!(-200), 0),
        (fingers, json!([0.2, 0.1]), 2),
        (key, json!("-"), 4),
        (key, json!("+"), 2),
        (key, json!("+"), 1),
    ] {
        let script = format!(
            "const on = document.querySelector('[data-testid=log-cursor]');\
             const {{ left, width, top }} = on.getBoundingClientRect();\
             const at = (x) => ({{ clientX: left + x * width, clientY: top + 5 }});\
             {what}"
        );
        let taken: bool = tab.eval(&script, argument.clone()).await?;
        ensure!(times == 1 || taken == (times > 0), "{argument}: {taken}");
        let wanted = room * times.max(1);
        until(tab, &format!("{wanted} entries in view"), |it| {
            // Each step rounds to whole entries.
            it.room().abs_diff(wanted) <= 2 && (it.from - 2..=it.to + 2).contains(&middle)
        })
        .await?;
    }
    go_to(tab, &middle.to_string()).await?;
    stays_at(tab, before.from).await
}

async fn by_overview(tab: &Tab, last: u64) -> Result<()> {
    tab.press_at("logs-overview", 0.25).await?;
    let quarter = last / 4;
    until(tab, "a quarter of the way", |it| {
        !it.follows && (it.from..it.to).contains(&quarter)
    })
    .await?;
    // A pixel stands for several entries, so the last one has to mean the end.
    tab.press_at("logs-overview", 0.999).await?;
    follows(tab, last).await?;
    // Drag the thumb, which is at the end.
    let drag = "const track = document.querySelector('[data-testid=logs-overview]');\
                const { left, right, top } = track.getBoundingClientRect();\
                const at = (x) => ({ clientX: x, clientY: top + 12, pointerId: 1, button: 0, bubbles: true });\
                track.dispatchEvent(new PointerEvent('pointerdown', at(right - 2)));\
                track.dispatchEvent(new PointerEvent('pointermove', at((left + right) / 2)));\
                track.dispatchEvent(new PointerEvent('pointermove', at(left)));\
                track.dispatchEvent(new PointerEvent('pointerup', at(left)));\
                track.dispatchEvent(new PointerEvent('pointermove', at(right)))";
    tab.execute(drag).await?;
    until(tab, "the beginning", |it| it.from == 1 && !it.follows).await?;
    Ok(())
}

/// A swipe scrolls the logs, and a tap opens an entry.
async fn by_finger(tab: &Tab) -> Result<()> {
    let before = seen(tab).await?;
    tab.touch(&[
        ("log-cursor", 0.9),
        ("log-cursor", 0.5),
        ("log-cursor", 0.1),
    ])
    .await?;
    until(tab, "the logs to follow the finger", |it| {
        it.from > before.from + before.room() / 2
    })
    .await?;
    let is_hidden: bool = tab.property("entry", "hidden").await?;
    ensure!(is_hidden, "the swipe opened an entry");
    tab.touch(&[("log-cursor", 0.5)]).await?;
    tab.until("!the('entry').hidden").await?;
    tab.press("entry-close").await
}

/// In each follower's row there is a mark for each value that the leader knows about it. The leader's row has
/// none.
async fn marks(tab: &Tab) -> Result<()> {
    let leader = tab.status().await?.leader;
    let look = "const of = (id) => document.querySelector(`[data-testid=log-${id}]`);\
                return [1, 2, 3].map((id) => ['.match', '.next']\
                    .map((mark) => of(id).querySelectorAll(mark).length))";
    eventually("the marks", SOON, async || {
        let found: Vec<[usize; 2]> = tab.query(look).await?;
        for (id, marks) in (1..).zip(&found) {
            let due = if id == leader { [0, 0] } else { [1, 1] };
            ensure!(*marks == due, "node {id} of leader {leader}: {found:?}");
        }
        // Screen readers get both values.
        let known = format!("log-{}/known", leader % 3 + 1);
        let words: String = tab.property(&known, "textContent").await?;
        ensure!(numbers(&words).len() == 2, "{words}");
        Ok(())
    })
    .await
}

async fn write(tab: &Tab, name: &str, writes: u64) -> Result<()> {
    let shape = Shape {
        in_flight: 64,
        ring: 100,
        writes,
        ..Shape::default()
    };
    Load::complete(tab, name, shape).await?;
    tab.agreement(3).await?;
    Ok(())
}

/// Types an index and presses Enter.
async fn go_to(tab: &Tab, typed: &str) -> Result<()> {
    tab.fill("logs-index", typed).await?;
    tab.press_key(Key::Enter).await
}

async fn follows(tab: &Tab, last: u64) -> Result<()> {
    until(tab, "the view to follow the newest entry", |it| {
        it.follows && it.from > 1 && it.to == last
    })
    .await
}

async fn stays_at(tab: &Tab, from: u64) -> Result<()> {
    until(tab, &format!("the view to begin at {from}"), |it| {
        !it.follows && it.from == from
    })
    .await
}

async fn until(tab: &Tab, what: &str, required: impl Fn(&Seen) -> bool) -> Result<()> {
    eventually(what, SOON, async || {
        let seen = seen(tab).await?;
        ensure!(required(&seen), "{seen:?}");
        Ok(())
    })
    .await
}

async fn seen(tab: &Tab) -> Result<Seen> {
    let look = "const of = (name) => document.querySelector(`[data-testid=${name}]`);\
                const range = of('logs-range').textContent.replaceAll(',', '');\
                const [from, to] = range.split(' to ').map(Number);\
                const follows = of('logs-follow').ariaPressed === 'true';\
                const cursor = of('log-cursor').ariaValueText;\
                const rows = [...document.querySelectorAll('[data-testid=logs] .track')].map((row) =>\
                  [row.querySelectorAll('b').length, row.querySelectorAll('b.folded').length]);\
                return { from, to, follows, cursor, rows }";
    tab.query(look).await
}

/// The highest index in any node's log.
async fn newest(tab: &Tab) -> Result<u64> {
    let nodes = tab.status().await?.nodes;
    Ok(nodes.iter().map(|it| it.last_index).max().unwrap_or(0))
}

/// Formats 3012 as "3,012".
fn grouped(index: u64) -> String {
    format!("{},{:03}", index / 1_000, index % 1_000)
}

/// A compare-and-swap that changed nothing is marked, and one that succeeded isn't. A node also knows this after a restart.
pub async fn logs_mark_a_swap_that_changed_nothing(case: &Case) -> Result<()> {
    let marks = "[...the('log-1').querySelectorAll('b')].map((it) => it.title).filter((title) => title.includes('61'))
        .filter((title) => !title.includes('retry')).map((title) => title.includes('no change')).join() === 'false,true,false'";
    // Closing the last tab would end the browser.
    Tab::open_blank(&case.browser).await?;
    for engine in ["&engine=sim", ""] {
        let tab = case.open_healthy(3, engine).await?;
        for is_reset in [true, false, true] {
            if is_reset {
                tab.put("n", "60").await?;
            }
            tab.call("cas", json!(["n", "60", "61"])).await?;
        }
        tab.until(marks).await?;
        if engine.is_empty() {
            tab.reload().await?;
            tab.until(marks).await?;
        }
        tab.close().await?;
    }
    Ok(())
}
