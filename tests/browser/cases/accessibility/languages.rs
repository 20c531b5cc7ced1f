//! The page as people use it: translated, in high contrast, with any keyboard layout and any number format.

use tabraft_browser_tests::prelude::*;

use crate::header::Header;
use crate::lessons::guided::cut_off;

/// The texts that are the same in all tabs of a cluster, in lower case and without spaces.
const SHOWN: &str = "
    const parts = ['.sentence', '.badge', '[data-testid=role]', '[data-testid=keys] tbody',
        '[data-testid=links-count]', '.ring .word', '.ring .term', '.logs .name'];
    const said = (it) => it.textContent.toLowerCase().replaceAll(/\\s/g, '');
    return parts.map((part) => [part, ...[...document.querySelectorAll(part)].map(said)].join('|'))";

/// A page that is being translated still shows the same as a page without translation.
pub async fn translated(case: &Case) -> Result<()> {
    for way in ["fonts", "texts"] {
        let tab = case.open(way, "&nodes=3&host=auto&revive=manual").await?;
        let plain = case.open(way, "&host=none").await?;
        let leader = tab.healthy(3).await?;
        tab.fill("value", "Typed by hand").await?;
        tab.run(include_str!("translator.js"), json!(way)).await?;
        tab.until("document.getElementById('nodes-title').textContent === 'NODES'")
            .await?;

        // Write a key with the form. The typed text must be stored unchanged.
        tab.press_put().await?;
        tab.ensure_value("greeting", "Typed by hand").await?;
        tab.press("get").await?;
        tab.says("result", "“Typed by hand”").await?;

        // An election, a node that ends and starts again, and links that fail and are healed.
        tab.press(&format!("crash-{leader}")).await?;
        let (next, _) = tab.leader_other_than(&[leader]).await?;
        tab.shows_leader(next).await?;
        tab.shows("sentence", "a translation", |it| it == it.to_uppercase())
            .await?;
        same(&tab, &plain).await?;
        tab.press(&format!("start-{leader}")).await?;
        // The menu stays open until the node runs, and the next press would close it.
        tab.until("!the('map-menu')").await?;
        cut_off(&tab, leader).await?;
        tab.put("another", "key").await?;
        same(&tab, &plain).await?;
        tab.press("heal").await?;
        tab.healthy(3).await?;
        same(&tab, &plain).await?;
        tab.execute("translator.stop()").await?;
    }
    Ok(())
}

/// A pasted value keeps its line breaks, and the key that was written last comes first, however many there are.
pub async fn lines_and_newest_keys(case: &Case) -> Result<()> {
    let tab = case.open("main", "&nodes=1").await?;
    tab.healthy(1).await?;
    tab.says("other-address", "localhost").await?;
    let puts = "for (let n = 10; n < 250; n++) await tabraft.put(`k${n}`, '1')";
    tab.execute(puts).await?;
    tab.put("z", "1").await?;
    tab.shows("recent-keys", "the last key", |it| it.starts_with('z'))
        .await?;
    tab.fill("key", "k30").await?;
    tab.focus("value").await?;
    let paste =
        "document.execCommand('selectAll'); document.execCommand('insertText', false, 'one\\ntwo')";
    tab.execute(paste).await?;
    tab.press_key(Key::Enter).await?;
    tab.shows_write().await?;
    tab.ensure_value("k30", "one\ntwo").await?;
    tab.says_first("recent-keys", "k30").await?;
    tab.until("the('more-keys')").await?;
    Ok(())
}

/// A tab that is opened later lists the newest keys in the same order as the one that wrote them.
pub async fn newest_keys_in_all_tabs(case: &Case) -> Result<()> {
    let writer = case.open("main", "&nodes=1").await?;
    writer.healthy(1).await?;
    for key in ["b", "c", "a"] {
        writer.put(key, "1").await?;
    }
    let is_in_order = |text: &str| text.matches(char::is_alphabetic).eq(["a", "c", "b"]);
    writer.shows("recent-keys", "a, c, b", is_in_order).await?;
    let later = case.open("main", "&host=none").await?;
    later.shows("recent-keys", "a, c, b", is_in_order).await?;
    Ok(())
}

/// The page is translated once, and later changes aren't. It must still show the current state.
pub async fn translated_once(case: &Case) -> Result<()> {
    let tab = case
        .open("main", "&nodes=3&host=auto&revive=manual")
        .await?;
    let plain = case.open("main", "&host=none").await?;
    let leader = tab.healthy(3).await?;
    let once = "
        const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
        const texts = [];
        while (walker.nextNode()) texts.push(walker.currentNode);
        for (const text of texts.filter((it) => it.data.trim())) {
            const font = document.createElement('font');
            font.textContent = text.data;
            text.replaceWith(font);
        }";
    tab.execute(once).await?;
    tab.call("crash", json!([leader])).await?;
    let (next, _) = tab.leader_other_than(&[leader]).await?;
    tab.shows_leader(next).await?;
    same(&tab, &plain).await?;

    // Run an experiment, whose steps appear and disappear.
    tab.call("start", json!([leader])).await?;
    tab.press("experiment-leader-crash").await?;
    tab.execute(once).await?;
    tab.press("do-it").await?;
    let rows = crate::lessons::experiments::outcome(&tab).await?;
    ensure!(rows.len() == 3, "{rows:?}");
    same(&tab, &plain).await
}

/// The events that a page lists, and those that it knows, in lower case, without spaces and sorted.
const EVENTS: &str = "
    const plain = (it) => it.toLowerCase().replaceAll(/\\s/g, '');
    const listed = [...document.querySelectorAll('.events .text')].map((it) => plain(it.textContent));
    const heard = (await tabraft.events({})).map((it) => plain(it.text));
    return [listed.sort(), heard.sort()]";

/// Waits until both tabs show the same, and the first one lists each of its events once.
async fn same(one: &Tab, other: &Tab) -> Result<()> {
    eventually("the same on both pages", SOON, async || {
        let there: Vec<String> = other.query(SHOWN).await?;
        let here: Vec<String> = one.query(SHOWN).await?;
        for (here, there) in here.iter().zip(&there) {
            ensure!(here == there, "{here}\n  but without translation: {there}");
        }
        let (listed, heard): (Vec<String>, Vec<String>) = one.query(EVENTS).await?;
        ensure!(listed == heard, "it lists {listed:?}\n  of {heard:?}");
        Ok(())
    })
    .await
}

/// Any keyboard layout, different ways to write numbers, keys that look alike, and colours that the user has
/// chosen.
pub async fn typed_and_seen(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&revive=manual").await?;
    any_keyboard(&tab).await?;
    any_number(&tab).await?;
    look_alikes(&tab).await?;
    forced_colours(&tab).await
}

async fn any_keyboard(tab: &Tab) -> Result<()> {
    // The page focuses the key's field once it has drawn the nodes. Later, that would pass for the effect of a shortcut.
    tab.until_focused("key").await?;
    // The typed character, the position of its key on the keyboard, and where the shortcut leads.
    let keys = json!([
        ["ц", "KeyW", "key"],
        ["ζ", "KeyZ", "key"],
        ["д", "KeyL", "log-cursor"],
        [",", "KeyM", "log-cursor"],
        ["w", "KeyZ", "key"],
        ["ע", "KeyG", "load-rate"],
        ["؟", "Slash", "keys-close"],
    ]);
    let press = "
        const led = [];
        for (const [key, code] of args) {
            document.activeElement.blur();
            const before = led.at(-1);
            document.body.dispatchEvent(new KeyboardEvent('keydown', { key, code, bubbles: true, cancelable: true }));
            // What was hidden gets the focus with the next frame.
            await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
            led.push(document.activeElement.dataset.testid || document.activeElement.id || before);
        }
        document.querySelector('dialog[open]')?.close();
        return led";
    let led: Vec<String> = tab.eval(press, keys.clone()).await?;
    let wanted: Vec<&str> = keys
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|it| it[2].as_str())
        .collect();
    ensure!(led == wanted, "the shortcuts led to {led:?}");
    Ok(())
}

async fn any_number(tab: &Tab) -> Result<()> {
    tab.press("edit-link-1-2").await?;
    tab.choose("link-state", "lossy").await?;
    for (typed, wanted) in [("0,5", "0.5 %"), ("12.5 %", "12.5 %")] {
        tab.fill("link-lost", typed).await?;
        tab.press("link-set").await?;
        tab.says("link-told", wanted).await?;
    }
    tab.choose("link-state", "slow").await?;
    tab.fill("link-delay", "1,500").await?;
    tab.press("link-set").await?;
    tab.says_all("link-told", &["1.5", "1500"]).await?;
    tab.call("heal", json!([])).await?;
    Ok(())
}

async fn look_alikes(tab: &Tab) -> Result<()> {
    let keys = [" order", "order", "order ", "order\u{200b}"];
    for key in keys {
        tab.put(key, "").await?;
    }
    tab.focus("prefix").await?;
    // Each key as it is copied, then the row's cells as they are displayed.
    let look = "
        const shown = (it) => [...(it.querySelector('bdi') ?? it).childNodes].map((n) => n.dataset?.sign ?? n.data ?? '').join('');
        return args.map((key) => {
            const row = document.querySelector(`[data-key='${key}']`);
            if (!row) return [];
            getSelection().selectAllChildren(row.cells[0]);
            return [getSelection().toString(), shown(row.cells[0]), shown(row.cells[1])];
        })";
    let wanted = ["␣order", "order", "order␣", "orderU+200B"];
    eventually("the keys", SOON, async || {
        let rows: Vec<Vec<String>> = tab.eval(look, json!(keys)).await?;
        for ((row, key), drawn) in rows.iter().zip(keys).zip(wanted) {
            ensure!(row == &[key, drawn, "empty"], "{key:?} is {row:?}");
        }
        Ok(())
    })
    .await
}

/// In high contrast mode, the browser drops background colours. Parts that only differ in their background
/// must still differ.
async fn forced_colours(tab: &Tab) -> Result<()> {
    let features = json!([{ "name": "forced-colors", "value": "active" }]);
    let media = json!({ "features": features });
    tab.cdp("Emulation.setEmulatedMedia", media).await?;
    let look = "
        const pairs = [
            ['.time .leads', '.time'],
            ['.zooms [aria-pressed=true]', '.zooms [aria-pressed=false]'],
            ['.offers .primary', '[data-testid=put]'],
            ['.sample.match', '.logs'],
        ];
        const colour = (part) => getComputedStyle(document.querySelector(part)).backgroundColor;
        return pairs.filter(([one, other]) => colour(one) === colour(other))";
    tab.until("document.querySelector('.time .leads')").await?;
    tab.press("show-timeline").await?;
    tab.until("the('zoom-all')").await?;
    let same: Vec<Vec<String>> = tab.query(look).await?;
    tab.press("close-timeline").await?;
    ensure!(same.is_empty(), "these look the same: {same:?}");
    Ok(())
}

/// Safari sends the Enter that confirms a word after the composition has ended.
pub async fn input_method_writes_nothing(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    tab.execute("window.submits = 0; addEventListener('submit', () => submits++, true)")
        .await?;
    for (field, code, submits) in [("value", 229, 0), ("key", 229, 0), ("value", 13, 1)] {
        tab.focus(field).await?;
        let key = json!({ "type": "keyDown", "key": "Enter", "text": "\r", "windowsVirtualKeyCode": code });
        tab.cdp("Input.dispatchKeyEvent", key).await?;
        ensure!(
            tab.execute("return submits").await? == submits,
            "{code} in {field}"
        );
    }
    Ok(())
}
