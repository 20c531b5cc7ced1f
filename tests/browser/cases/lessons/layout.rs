//! What must hold whenever a person reads or clicks: nothing scrolls, nothing covers what the guide refers to, and
//! buttons stay where they are.

use tabraft_browser_tests::prelude::*;

const LOOK: &str = "
    const name = (it) => it.dataset.testid ?? it.id;
    const problems = [document.documentElement, document.querySelector('.lesson .page')]
        .filter((it) => it.scrollHeight > it.clientHeight + 1)
        .map((it) => `${it.className || it.localName} scrolls: ${it.scrollHeight} > ${it.clientHeight}`);
    for (const it of document.querySelectorAll('[data-pointed]')) {
        const { x, y, width, height } = it.getBoundingClientRect();
        const top = document.elementFromPoint(x + width / 2, y + height / 2);
        // Within a panel, transparent buttons may lie over what they belong to.
        const panel = it.closest('section, header, .guide');
        if (!panel.contains(top)) problems.push(`${name(it)} is covered by ${top?.outerHTML.slice(0, 80)}`);
    }
    const [buttons, words] = ['.acts', '.page'].map((part) => document.querySelector(`.lesson > ${part}`).getBoundingClientRect());
    if (Math.abs(words.top - buttons.bottom) > 24) problems.push('the words are far from the buttons');
    // The messages and some panels take their room from the map.
    const isDivided = !!document.querySelector('.lab:is(.messages, .panel-below)');
    const places = ((window.places ??= {})[isDivided] ??= new WeakMap());
    const nodes = document.querySelectorAll('.ring .node, .ring .wall').length + [...document.querySelectorAll('.link-buttons button')].map(name).join();
    for (const it of document.querySelectorAll('button, input, select')) {
        // These come and go with problems, messages and words.
        if (!it.checkVisibility() || it.closest('.problems, .in-flight, .coming, .defined')) continue;
        // These belong to rows of data, which come and go. views/keys.rs checks that keys stay while someone aims at them.
        if (it.closest('.inside .disk, .recent li')) continue;
        // The results take the room of the keys.
        if (it.closest('.column:has(.findings)') && !it.closest('.guide :is(.acts, .head)')) continue;
        const { x, y } = it.getBoundingClientRect();
        // The ring is drawn anew if a node joins, leaves or changes sides.
        if (!places.has(it) || (it.closest('.ring') && places.get(it)[2] !== nodes)) places.set(it, [x, y, nodes]);
        const [left, top] = places.get(it);
        if (Math.hypot(x - left, y - top) > 2) problems.push(`${name(it)} moved from ${left}, ${top} to ${x}, ${y}`);
    }
    return problems";

/// Returns what is wrong with the page at 1280 × 800. Other browsers than
/// Chromium can't emulate a screen.
pub async fn problems(tab: &Tab, name: &str) -> Result<Vec<String>> {
    if tab.browser.kind != Kind::Chromium {
        return Ok(Vec::new());
    }
    tab.on_screen(Screen::new(1280, 800, false)).await?;
    tab.picture(&format!("experiment-{name}")).await?;
    let found: Vec<String> = tab.query(LOOK).await?;
    let found = found.into_iter().map(|it| format!("{name}: {it}"));
    Ok(found.collect())
}
