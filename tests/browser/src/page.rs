//! Uses the page like a user: clicks, types and reads text. Elements are named by their test ids, and
//! `outer/inner` names an element inside another one.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use thirtyfour::components::SelectElement;
use thirtyfour::prelude::*;
use tokio::sync::MappedMutexGuard;

use crate::kind::Kind;
use crate::tab::Tab;
use crate::wait::{SOON, eventually};

pub(crate) fn selector(name: &str) -> String {
    let parts = name.split('/').map(|id| format!("[data-testid=\"{id}\"]"));
    parts.collect::<Vec<_>>().join(" ")
}

/// Finds an element. Opens what contains it, from the outside in: the button that does so names it in
/// `aria-controls`, or is that of a node's menu. Closes a panel first if it covers the element.
const REVEAL: &str = "\
    const wanted = document.querySelector(arguments[0]);\
    if (!wanted) dispatchEvent(new Event('tabraftpanels'));\
    const node = /^[^ ]*\"(?:crash|stop|start|pause|resume|open-tab|snapshot|transfer|promote|remove|replace|wipe|damage-wal|[a-z]+-disk)-([0-9]+)\"]$/.exec(arguments[0])?.[1];\
    if (!wanted && node && !document.querySelector(`.menu[aria-label='Node ${node}']`)) {\
      document.querySelector(`[data-testid=map-open-${node}], [data-testid=more-${node}]`)?.click();\
    }\
    const panel = document.querySelector('.panel:not([hidden])');\
    const overlap = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1;\
    const part = wanted?.closest('.logs, .openers, .diagram, .column');\
    const covered = panel && part && (!part.offsetWidth || overlap(part.getBoundingClientRect(), panel.getBoundingClientRect()));\
    if (covered) {\
      panel.querySelector('.close').click();\
    }\
    const closed = [];\
    for (let it = wanted; it; it = it.parentElement) {\
      if (it.id && getComputedStyle(it).display === 'none') closed.unshift(it);\
    }\
    for (const { id } of closed) {\
      document.querySelector(`[aria-controls~='${id}']:not([aria-selected=true], [aria-expanded=true])`)?.click();\
    }\
    return covered || closed.length > 0 ? null : wanted;";

/// Returns whether an element is enabled. If so, scrolls to it: it may be out of view in a panel that scrolls.
const APPROACH: &str = "\
    if (arguments[0].ariaDisabled === 'true') return false;\
    arguments[0].scrollIntoView({ block: 'center', inline: 'center' });\
    return true;";

/// Returns an element's visible text. WebKit's driver leaves out some that is drawn, and drops line breaks.
const SHOWN_TEXT: &str = "\
    const it = arguments[0];\
    const isControl = it.matches('select, textarea');\
    const all = (isControl ? null : it.innerText) ?? it.textContent;\
    const text = it.checkVisibility({ visibilityProperty: true }) ? all : '';\
    return text.trim().replace(/\\n+/g, '\\n').replace(/[\\t\\xa0]/g, ' ');";

/// Whether the error guarantees that the click didn't reach the element.
fn missed(error: &WebDriverError) -> bool {
    use thirtyfour::error::WebDriverErrorInner as E;
    matches!(
        error.as_inner(),
        E::StaleElementReference(_) | E::ElementNotInteractable(_) | E::ElementClickIntercepted(_)
    )
}

impl Tab {
    /// Finds an element. If it is in a closed part of the page, opens that first, as a user would.
    async fn element(driver: &WebDriver, name: &str) -> Result<WebElement> {
        let there = driver.execute(REVEAL, vec![json!(selector(name))]).await?;
        if !there.json().is_null() {
            return Ok(there.element()?);
        }
        let found = driver.find(By::Css(selector(name))).await;
        found.with_context(|| format!("finding `{name}` on the page"))
    }

    /// Opens the part of the page that contains an element. Some parts are only drawn while they are visible.
    pub async fn reveal(&self, name: &str) -> Result<()> {
        let driver = self.browser.driver_at(&self.window).await?;
        Self::element(&driver, name).await.map(|_| ())
    }

    /// Opens the diagram of messages, and waits until it is drawn.
    pub async fn open_messages(&self) -> Result<()> {
        self.until("the('diagram')").await?;
        self.reveal("diagram").await?;
        self.until("the('diagram').querySelector('.lane')").await
    }

    /// Whether the page has this element.
    pub async fn has(&self, name: &str) -> Result<bool> {
        let look = "return document.querySelector(args) !== null";
        self.eval(look, json!(selector(name))).await
    }

    /// A property of an element, such as its `value`. The element needn't be visible.
    pub async fn property<T: DeserializeOwned>(&self, name: &str, property: &str) -> Result<T> {
        let look = "return document.querySelector(args[0])[args[1]]";
        let found = self.eval(look, json!([selector(name), property])).await;
        found.with_context(|| format!("reading `{name}` on the page"))
    }

    /// Waits until a button exists, then clicks it once, even if it is disabled or hidden.
    pub async fn force_click(&self, name: &str) -> Result<()> {
        let click = "const button = document.querySelector(args); button?.click(); return !!button";
        eventually(&format!("`{name}` to exist"), SOON, async || {
            match self.eval::<bool>(click, json!(selector(name))).await {
                Ok(false) => bail!("there is no such element"),
                // Don't retry after an error: the click may have had an effect.
                clicked => Ok(clicked.map(drop)),
            }
        })
        .await?
    }

    /// Whether a button can be pressed now.
    pub async fn is_enabled(&self, name: &str) -> Result<bool> {
        let look = "return document.querySelector(args).ariaDisabled !== 'true'";
        self.eval(look, json!(selector(name))).await
    }

    /// Gives this tab the keyboard. In Chromium, a page that was open before may still have it.
    pub(crate) async fn in_front(&self) -> Result<MappedMutexGuard<'_, WebDriver>> {
        let driver = self.browser.driver_at(&self.window).await?;
        if self.browser.kind == Kind::Chromium {
            let cdp = driver.cdp();
            cdp.send_raw("Page.bringToFront", json!({})).await?;
        }
        Ok(driver)
    }

    /// Focuses an element without clicking it.
    pub async fn focus(&self, name: &str) -> Result<()> {
        let driver = self.in_front().await?;
        Ok(Self::element(&driver, name).await?.focus().await?)
    }

    /// Selects a file, as a user does in the browser's dialog.
    pub async fn choose_file(&self, name: &str, path: &Path) -> Result<()> {
        let driver = self.browser.driver_at(&self.window).await?;
        let element = Self::element(&driver, name).await?;
        Ok(element.send_keys(path.to_string_lossy()).await?)
    }

    /// The visible text of an element, or all of it if it is only for screen readers.
    pub async fn text(&self, name: &str) -> Result<String> {
        let driver = self.browser.driver_at(&self.window).await?;
        let element = Self::element(&driver, name).await?;
        if element.class_name().await?.is_some_and(|it| it == "unseen") {
            return Ok(element.prop("textContent").await?.unwrap_or_default());
        }
        let text = match self.browser.kind {
            Kind::WebKit => {
                let shown = driver.execute(SHOWN_TEXT, vec![element.to_json()?]).await?;
                shown.convert()?
            }
            _ => element.text().await?,
        };
        // An entry's key and value are boxes on one line, but the driver gives each box a line.
        Ok(text.replace("\n = ", " = "))
    }

    /// Presses a button that opens a node's window, and returns that window once its node runs.
    pub async fn press_for_window(&self, name: &str) -> Result<Self> {
        let before = self.browser.windows().await?;
        self.press(name).await?;
        let window = eventually("the window to open", SOON, async || {
            let mut windows = self.browser.windows().await?.into_iter();
            let new = windows.find(|window| !before.contains(window));
            new.context("there is no new window")
        })
        .await?;
        let browser = self.browser.clone();
        let opened = Self { browser, window };
        opened.ready().await?;
        opened
            .until("/leader|follower/.test(the('own-role')?.textContent)")
            .await?;
        Ok(opened)
    }

    /// Waits until an element can be clicked, then clicks it once. If the element moves, this finds it again.
    pub async fn press(&self, name: &str) -> Result<()> {
        eventually(&format!("`{name}` to be clickable"), SOON, async || {
            self.rests(name).await?;
            let driver = self.browser.driver_at(&self.window).await?;
            let element = Self::element(&driver, name).await?;
            let is_enabled = driver.execute(APPROACH, vec![element.to_json()?]).await?;
            ensure!(is_enabled.convert::<bool>()?, "it is disabled");
            match element.click().await {
                Err(error) if missed(&error) => Err(error.into()),
                // Don't retry: the first click may have had an effect.
                clicked => Ok(clicked),
            }
        })
        .await?
        .with_context(|| format!("clicking `{name}`"))
    }

    pub async fn fill(&self, name: &str, text: &str) -> Result<()> {
        self.rests(name).await?;
        let driver = self.browser.driver_at(&self.window).await?;
        let element = Self::element(&driver, name).await?;
        element.clear().await?;
        // WebKit's driver drops a line feed.
        element
            .send_keys(text.replace('\n', &Key::Enter.value().to_string()))
            .await
            .with_context(|| format!("typing into `{name}`"))
    }

    /// Types over the value of a setting, and presses Enter.
    pub async fn set(&self, name: &str, text: &str) -> Result<()> {
        self.press(name).await?;
        self.execute("document.activeElement.select()").await?;
        self.type_keys(text).await?;
        self.press_key(Key::Enter).await
    }

    /// Waits until a drop-down list has an option with this value, and selects it.
    pub async fn choose(&self, name: &str, value: &str) -> Result<()> {
        let option = format!("{} option[value=\"{value}\"]", selector(name));
        self.until(&format!("document.querySelector({option:?})"))
            .await?;
        self.rests(name).await?;
        let driver = self.browser.driver_at(&self.window).await?;
        let element = Self::element(&driver, name).await?;
        let select = SelectElement::new(&element).await?;
        select
            .select_by_value(value)
            .await
            .with_context(|| format!("choosing {value:?} in `{name}`"))
    }

    /// Calls [`Self::bring_to_rest`] in browsers that need it.
    async fn rests(&self, name: &str) -> Result<()> {
        match self.browser.kind {
            Kind::WebKit => self.bring_to_rest(name).await,
            _ => Ok(()),
        }
    }

    /// Scrolls to an element and waits until it stops moving. WebKit scrolls in another thread, and its
    /// driver clicks where the element was before. The timeout is for tabs that aren't drawn yet, because
    /// they have no animation frames.
    async fn bring_to_rest(&self, name: &str) -> Result<()> {
        let scroll = "const it = document.querySelector(args);\
                      it?.scrollIntoView({ block: 'center' });\
                      for (let before, left = 30; it && left > 0; left--) {\
                        await new Promise((done) => {\
                          requestAnimationFrame(() => requestAnimationFrame(done));\
                          setTimeout(done, 200);\
                        });\
                        const { top } = it.getBoundingClientRect();\
                        if (top === before) break;\
                        before = top;\
                      }";
        self.run(scroll, json!(selector(name))).await?;
        Ok(())
    }

    /// Clicks an element at a fraction of its width, from 0 to 1, halfway down.
    pub async fn press_at(&self, name: &str, part: f64) -> Result<()> {
        self.bring_to_rest(name).await?;
        let driver = self.browser.driver_at(&self.window).await?;
        let element = Self::element(&driver, name).await?;
        let width = element.rect().await?.width;
        // The offset is relative to the element's middle.
        let x = ((part - 0.5) * width).round() as i64;
        let chain = driver.action_chain_with_delay(Some(Duration::ZERO), None);
        let chain = chain.move_to_element_with_offset(&element, x, 0);
        Ok(chain.click().perform().await?)
    }

    /// Moves the pointer to the middle of an element, and leaves it there.
    pub async fn point_at(&self, name: &str) -> Result<()> {
        let driver = self.in_front().await?;
        let element = Self::element(&driver, name).await?;
        let chain = driver.action_chain_with_delay(Some(Duration::ZERO), None);
        Ok(chain.move_to_element_center(&element).perform().await?)
    }

    /// Clicks where the pointer is, without moving it.
    pub async fn click_in_place(&self) -> Result<()> {
        let driver = self.in_front().await?;
        let chain = driver.action_chain_with_delay(Some(Duration::ZERO), None);
        Ok(chain.click().perform().await?)
    }

    /// Presses or releases the mouse button where the pointer is.
    pub async fn hold_mouse_button(&self, is_down: bool) -> Result<()> {
        let driver = self.in_front().await?;
        let chain = driver.action_chain_with_delay(Some(Duration::ZERO), None);
        let chain = if is_down {
            chain.click_and_hold()
        } else {
            chain.release()
        };
        Ok(chain.perform().await?)
    }

    /// From now on, the page drops the clicks that a person wouldn't have meant. Otherwise it takes all clicks of a test.
    pub async fn click_like_a_person(&self) -> Result<()> {
        self.execute("harness.isPerson = true").await.map(drop)
    }

    pub async fn double_click(&self, name: &str) -> Result<()> {
        self.execute("dispatchEvent(new Event('tabraftaim'))")
            .await?;
        self.click_like_a_person().await?;
        self.bring_to_rest(name).await?;
        let driver = self.browser.driver_at(&self.window).await?;
        let element = Self::element(&driver, name).await?;
        let chain = driver.action_chain_with_delay(Some(Duration::ZERO), None);
        chain.double_click_element(&element).perform().await?;
        drop(driver);
        self.execute("harness.isPerson = false").await.map(drop)
    }

    /// Puts a finger on the first of these places, moves it to the others, and lifts it. A place is an element and a
    /// fraction of its width, from 0 to 1, halfway down. Only Chromium can do this.
    pub async fn touch(&self, places: &[(&str, f64)]) -> Result<()> {
        let look = "const it = document.querySelector(args[0]).getBoundingClientRect();\
                    return { x: it.x + args[1] * it.width, y: it.y + it.height / 2 }";
        let mut steps = vec![];
        for (name, part) in places {
            let point: Value = self.eval(look, json!([selector(name), part])).await?;
            let kind = match steps.is_empty() {
                true => "touchStart",
                false => "touchMove",
            };
            steps.push(json!({ "type": kind, "touchPoints": [point] }));
        }
        steps.push(json!({ "type": "touchEnd", "touchPoints": [] }));
        let driver = self.in_front().await?;
        for step in steps {
            let cdp = driver.cdp();
            cdp.send_raw("Input.dispatchTouchEvent", step).await?;
        }
        Ok(())
    }

    /// Presses and releases keys one after the other. They go to the focused element.
    pub async fn type_keys(&self, keys: &str) -> Result<()> {
        let driver = self.in_front().await?;
        let chain = driver.action_chain_with_delay(Some(Duration::ZERO), None);
        Ok(chain.send_keys(keys).perform().await?)
    }

    pub async fn press_key(&self, key: Key) -> Result<()> {
        self.type_keys(&key.value().to_string()).await
    }

    /// Presses a key while another one is held down.
    pub async fn type_holding(&self, held: Key, key: &str) -> Result<()> {
        let driver = self.in_front().await?;
        let chain = driver.action_chain_with_delay(Some(Duration::ZERO), None);
        let chain = chain.key_down(held.value()).send_keys(key);
        Ok(chain.key_up(held.value()).perform().await?)
    }

    /// The visible text of `key`'s row in the table of keys, if there is one.
    pub async fn row(&self, key: &str) -> Result<Option<String>> {
        let look = "const rows = document.querySelectorAll('[data-testid=keys] [data-key]');\
                    const row = [...rows].find((it) => it.dataset.key === args);\
                    return row ? row.innerText : null";
        self.eval(look, json!(key)).await
    }

    /// Presses Put, and waits until the page shows a successful write.
    pub async fn press_put(&self) -> Result<()> {
        self.press("put").await?;
        self.shows_write().await
    }

    /// Waits until a JavaScript expression is true. In it, `the(id)` is the element with this test id.
    pub async fn until(&self, expression: &str) -> Result<()> {
        let look = format!(
            "const buildPanels = () => (dispatchEvent(new Event('tabraftpanels')), null);\
             const the = (id) => document.querySelector(`[data-testid='${{id}}']`) ?? buildPanels(); return !!({expression})"
        );
        eventually(expression, SOON, async || {
            ensure!(self.query::<bool>(&look).await?, "it is false");
            Ok(())
        })
        .await
    }

    /// Waits until an element has the focus.
    pub async fn until_focused(&self, name: &str) -> Result<()> {
        let is_focused = format!("document.activeElement.dataset.testid === '{name}'");
        self.until(&is_focused).await
    }

    /// Waits until an element's text contains `words`, and returns the text. This is for data and names. For what
    /// a sentence says, use [`Self::claims`].
    pub async fn says(&self, name: &str, words: &str) -> Result<String> {
        self.shows(name, words, |text| text.contains(words)).await
    }

    /// Waits until an element's text contains all of these at the same time.
    pub async fn says_all(&self, name: &str, parts: &[&str]) -> Result<String> {
        let has_all = |text: &str| parts.iter().all(|part| text.contains(part));
        self.shows(name, &format!("{parts:?}"), has_all).await
    }

    /// Waits until an element's text begins with `words`.
    pub async fn says_first(&self, name: &str, words: &str) -> Result<String> {
        self.shows(name, words, |text| text.starts_with(words))
            .await
    }

    /// Waits until `words` are an element's whole text.
    pub async fn says_exactly(&self, name: &str, words: &str) -> Result<String> {
        self.shows(name, words, |text| text == words).await
    }

    /// Waits until an element's text meets the condition.
    pub async fn shows(
        &self,
        name: &str,
        what: &str,
        required: impl Fn(&str) -> bool,
    ) -> Result<String> {
        eventually(what, SOON, async || {
            let text = self.text(name).await?;
            ensure!(required(&text), "`{name}` shows {text:?}");
            Ok(text)
        })
        .await
    }
}
