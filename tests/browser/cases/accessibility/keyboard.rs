//! The page with only a keyboard.

use crate::header::Header;
use tabraft_browser_tests::prelude::*;
use view_model::summary::Absence;

/// From the first load, a user with only a keyboard writes a key, finds the leader, crashes it, reads how the
/// cluster recovered, cuts a link, heals it, and opens the list of shortcuts, on a wide and on a narrow
/// screen. After every key press, an element of the page has the focus and is visible.
pub async fn keys_alone(case: &Case) -> Result<()> {
    for screen in [Screen::new(1400, 800, false), Screen::new(390, 800, true)] {
        let tab = case
            .open(
                &format!("w{}", screen.width),
                "&nodes=3&host=auto&revive=manual",
            )
            .await?;
        tab.on_screen(screen).await?;
        // Reload, so that the page has this screen size from the start.
        tab.reload().await?;
        main_path(&Hands { tab: &tab, screen }).await?;
    }
    Ok(())
}

/// `?` works as soon as the page is open, Escape leaves a field, and `X` leads to the guide's next step, not to its end.
pub async fn experiment_by_keys(case: &Case) -> Result<()> {
    let tab = case.open("main", "").await?;
    tab.healthy(3).await?;
    tab.until_focused("key").await?;
    tab.type_keys("?").await?;
    tab.until_focused("keys-close").await?;
    tab.press_key(Key::Escape).await?;
    tab.until_focused("key").await?;
    tab.press_key(Key::Escape).await?;
    tab.type_keys("x").await?;
    tab.until_focused("side-by-side").await?;
    // *Learn* begins with the story, and the experiments follow.
    tab.focus("experiments").await?;
    tab.press_key(Key::Enter).await?;
    tab.until_focused("course-story-raft").await?;
    tab.until("the('course-experiment-close-tab')").await?;
    tab.press_key(Key::Tab).await?;
    tab.until_focused("course-experiment-close-tab").await?;
    tab.focus("learn-all").await?;
    tab.press_key(Key::Enter).await?;
    tab.until("!document.getElementById('learn-all').hidden")
        .await?;
    tab.focus("experiment-leader-crash").await?;
    for next in ["let-me", "next-it"] {
        tab.press_key(Key::Enter).await?;
        tab.until_focused(next).await?;
    }
    // The third step only looks.
    for (n, acts) in [true, true, false, true].into_iter().enumerate() {
        if acts {
            tab.until("the('help-it') && the('help-it').ariaDisabled !== 'true'")
                .await?;
            tab.type_keys("x").await?;
            tab.until_focused("next-it").await?;
            tab.press_key(Key::Tab).await?;
            tab.until_focused("help-it").await?;
            tab.press_key(Key::Enter).await?;
        }
        tab.until(&format!("the('step-{n}').matches('.done')"))
            .await?;
        tab.until("the('next-it').ariaDisabled !== 'true'").await?;
        tab.type_keys("x").await?;
        tab.until_focused("next-it").await?;
        tab.press_key(Key::Enter).await?;
    }
    crate::lessons::guided::holds(&tab).await?;
    Ok(())
}

async fn main_path(hands: &Hands<'_>) -> Result<()> {
    let tab = hands.tab;
    let leader = tab.healthy(3).await?;
    // The form has the focus from the start, except on a phone, where that would open its keyboard.
    match hands.screen.width {
        390 => tab.focus("key").await?,
        _ => hands.at("key").await?,
    }

    // Write a key. In a text field, letters aren't shortcuts.
    hands.fill("wmnles").await?;
    hands.press(Key::Tab).await?;
    hands.at("value").await?;
    hands.fill("what?").await?;
    hands.press(Key::Enter).await?;
    tab.shows_write().await?;
    hands.at("value").await?;
    tab.ensure_value("wmnles", "what?").await?;

    // Find the leader and crash it.
    hands.press(Key::Tab).await?;
    hands.at("put").await?;
    hands.type_("n").await?;
    hands.at(&format!("node-{leader}")).await?;
    let label = hands.focused().await?.label;
    ensure!(
        has_numbers(&label, &[leader]) && label.contains("leader"),
        "{label}"
    );
    hands.picture("keyboard-card").await?;
    let menu = format!("more-{leader}");
    hands.tab_to(&menu).await?;
    hands.press(Key::Enter).await?;
    hands.at("map-menu-close").await?;
    hands.tab_to(&format!("crash-{leader}")).await?;
    hands.press(Key::Enter).await?;
    let (next, _) = tab.leader_other_than(&[leader]).await?;
    tab.shows_leader(next).await?;
    tab.shows_absent(&[leader], Absence::Crashed).await?;
    hands.at(&menu).await?;

    // Start it again.
    hands.press(Key::Enter).await?;
    hands.at("map-menu-close").await?;
    hands.tab_to(&format!("start-{leader}")).await?;
    hands.press(Key::Enter).await?;
    tab.healthy(3).await?;
    hands.at(&menu).await?;

    // Cut a link and heal it.
    hands.type_("m").await?;
    hands.at("link-1-2").await?;
    hands.press(Key::Right).await?;
    hands.at("link-1-3").await?;
    let uncut = hands.focused().await?.label;
    hands.press(Key::Enter).await?;
    tab.until("the('link-1-3').hasAttribute('data-cut')")
        .await?;
    ensure!(
        hands.focused().await?.label != uncut,
        "the label is still {uncut}"
    );
    hands.at("link-1-3").await?;
    hands.picture("keyboard-link").await?;
    hands.tab_to("heal").await?;
    hands.press(Key::Enter).await?;
    tab.until("the('heal').hidden").await?;
    hands.at("map-title").await?;
    tab.healthy(3).await?;

    one_way(hands).await?;
    list_of_keys(hands).await?;

    // Go to the other parts of the page.
    for (key, name) in [
        ("w", "key"),
        ("l", "log-cursor"),
        ("d", "diagram-cursor"),
        ("e", "events"),
        ("s", "settings-tick-ms"),
    ] {
        hands.type_(key).await?;
        hands.at(name).await?;
        if name == "key" {
            hands.press(Key::Tab).await?;
            hands.press(Key::Tab).await?;
        }
    }
    hands.fill("600").await?;
    hands.press(Key::Tab).await?;
    tab.until("(await tabraft.settings()).tickMs === 60")
        .await?;
    hands.press(Key::Escape).await?;
    hands
        .at(if hands.screen.width == 390 {
            "menu-open"
        } else {
            "open-settings"
        })
        .await?;

    // When a card disappears with its node, the focus moves to the part of the page around it.
    tab.call("stop", json!([3])).await?;
    tab.call("removeNode", json!([3])).await?;
    tab.until("!the('map-open-3')").await?;
    tab.focus("more-3").await?;
    hands.press(Key::Enter).await?;
    hands.at("map-menu-close").await?;
    hands.tab_to("wipe-3").await?;
    hands.press(Key::Enter).await?;
    hands.at("keep-wipe-3").await?;
    hands.type_holding(Key::Shift, Key::Tab).await?;
    hands.at("confirm-wipe-3").await?;
    hands.press(Key::Enter).await?;
    tab.until("!the('node-3')").await?;
    hands.at("nodes-title").await
}

/// Changes a link in another way, with its form.
async fn one_way(hands: &Hands<'_>) -> Result<()> {
    let tab = hands.tab;
    hands.type_("m").await?;
    hands.type_("c").await?;
    hands.at("link-direction").await?;
    hands.press(Key::Down).await?;
    hands.press(Key::Tab).await?;
    hands.at("link-state").await?;
    // In a drop-down list, a letter selects an option.
    hands.type_("l").await?;
    hands.at("link-state").await?;
    hands.press(Key::Tab).await?;
    hands.at("link-lost").await?;
    hands.fill("25").await?;
    hands.picture("keyboard-form").await?;
    hands.press(Key::Enter).await?;
    tab.says("map-told", "25 %").await?;
    ensure!(hands.focused().await?.name.starts_with("link-"));
    tab.until("the('links-count').dataset.claims === 'impaired=1'")
        .await?;
    tab.call("heal", json!([])).await?;
    Ok(())
}

async fn list_of_keys(hands: &Hands<'_>) -> Result<()> {
    let tab = hands.tab;
    let before = hands.focused().await?.name;
    hands.type_("?").await?;
    hands.at("keys-close").await?;
    hands.picture("keyboard-list").await?;
    // Shortcuts don't reach the page behind the dialog.
    hands.type_("w").await?;
    hands.at("keys-close").await?;
    hands.press(Key::Tab).await?;
    hands.at("single-keys").await?;
    hands.press(Key::Space).await?;
    tab.succeeds("single-keys-told").await?;
    hands.press(Key::Escape).await?;
    hands.at(&before).await?;
    // While shortcuts are off, neither the letters nor `?` have an effect, even after a reload.
    hands.type_("w").await?;
    hands.type_("?").await?;
    hands.at(&before).await?;
    tab.reload().await?;
    tab.healthy(3).await?;
    // Until the cluster is healthy, there is an additional button before the others.
    tab.shows_badge("healthy").await?;
    // A button under Help still opens the list.
    hands.enter().await?;
    let help = if hands.screen.width == 390 {
        "menu-open"
    } else {
        "help-open"
    };
    hands.tab_back_to(help).await?;
    hands.press(Key::Enter).await?;
    hands.tab_to("list-keys").await?;
    hands.type_("e").await?;
    hands.at("list-keys").await?;
    hands.press(Key::Enter).await?;
    hands.at("keys-close").await?;
    hands.press(Key::Tab).await?;
    hands.press(Key::Space).await?;
    tab.until("localStorage['tabraft.single-keys'] === 'on'")
        .await?;
    hands.press(Key::Escape).await?;
    hands.at(help).await
}

/// A user at the keyboard. Every key press also checks that the focus is visible.
struct Hands<'a> {
    tab: &'a Tab,
    screen: Screen,
}

/// The element that has the focus.
#[derive(Debug, Deserialize)]
struct Focused {
    /// Its test id, or else its id.
    name: String,
    label: String,
    /// Whether it has a visible focus ring.
    ring: bool,
    /// Whether it is on the screen, and nothing covers it.
    seen: bool,
}

impl Hands<'_> {
    async fn press(&self, key: Key) -> Result<()> {
        self.type_(&String::from(key.value())).await
    }

    async fn type_(&self, keys: &str) -> Result<()> {
        self.tab.type_keys(keys).await?;
        self.focused().await.map(drop)
    }

    async fn type_holding(&self, held: Key, key: Key) -> Result<()> {
        self.tab
            .type_holding(held, &String::from(key.value()))
            .await?;
        self.focused().await.map(drop)
    }

    /// Moves the focus into a page that was just loaded. The browser may not pass the first key on to it.
    async fn enter(&self) -> Result<()> {
        eventually("the focus on the page", SOON, async || {
            self.tab.press_key(Key::Tab).await?;
            let look = "return document.activeElement !== document.body";
            let there: bool = self.tab.query(look).await?;
            ensure!(there, "it isn't there");
            Ok(())
        })
        .await
    }

    /// Replaces the text of the focused field.
    async fn fill(&self, text: &str) -> Result<()> {
        self.tab.type_holding(Key::Control, "a").await?;
        self.type_(text).await
    }

    /// Presses Tab until `name` has the focus.
    async fn tab_to(&self, name: &str) -> Result<()> {
        for _ in 0..20 {
            self.press(Key::Tab).await?;
            if self.focused().await?.name == name {
                return Ok(());
            }
        }
        self.at(name).await
    }

    /// Presses Shift+Tab until `name` has the focus.
    async fn tab_back_to(&self, name: &str) -> Result<()> {
        for _ in 0..80 {
            if self.focused().await?.name == name {
                return Ok(());
            }
            self.type_holding(Key::Shift, Key::Tab).await?;
        }
        self.at(name).await
    }

    async fn at(&self, name: &str) -> Result<()> {
        eventually(&format!("the focus at `{name}`"), SOON, async || {
            let focused = self.focused().await?;
            ensure!(focused.name == name, "it is at {focused:?}");
            Ok(())
        })
        .await
    }

    /// The focused element. There must always be one, and it must be visible.
    async fn focused(&self) -> Result<Focused> {
        let look = "const it = document.activeElement;\
            if (!it || it === document.body) return null;\
            await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));\
            const style = getComputedStyle(it);\
            const box = it.getBoundingClientRect();\
            const within = (n, most) => Math.min(Math.max(n, 0), most - 1);\
            const x = within((box.left + box.right) / 2, innerWidth);\
            const y = within((box.top + box.bottom) / 2, innerHeight);\
            const top = document.elementFromPoint(x, y);\
            const inside = box.right > 0 && box.left < innerWidth && box.bottom > 0 && box.top < innerHeight;\
            return {\
                name: it.dataset.testid ?? it.id,\
                label: it.ariaLabel ?? it.textContent.trim().slice(0, 80),\
                ring: it.matches(':focus-visible') && style.outlineStyle !== 'none'\
                    && parseFloat(style.outlineWidth) >= 2,\
                seen: inside && !!top && (it.contains(top) || top.contains(it)),\
            }";
        eventually("the focus to be seen", SOON, async || {
            let found: Option<Focused> = self.tab.query(look).await?;
            let Some(found) = found else {
                bail!("nothing has the focus");
            };
            ensure!(found.ring && found.seen, "{found:?} at {}", self.screen);
            Ok(found)
        })
        .await
    }

    async fn picture(&self, name: &str) -> Result<()> {
        self.tab.picture(&format!("{name}-{}", self.screen)).await
    }
}
