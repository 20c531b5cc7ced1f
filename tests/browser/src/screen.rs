//! Emulates a screen's size and dark mode. Only works in Chromium.

use anyhow::Result;
use serde_json::{Value, json};

use crate::case::workspace;
use crate::tab::Tab;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Screen {
    pub width: u32,
    pub height: u32,
    pub dark: bool,
}

impl Screen {
    pub const fn new(width: u32, height: u32, dark: bool) -> Self {
        Self {
            width,
            height,
            dark,
        }
    }
}

impl std::fmt::Display for Screen {
    /// The format used in the names of screenshots.
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let dark = if self.dark { "-dark" } else { "" };
        write!(out, "{}{dark}", self.width)
    }
}

impl Tab {
    /// Emulates this screen and waits until the tab is drawn on it. Returns the page's width, which should be
    /// at most the screen's.
    pub async fn on_screen(&self, screen: Screen) -> Result<u32> {
        let metrics = json!({
            "width": screen.width, "height": screen.height, "deviceScaleFactor": 1,
            "mobile": screen.width < 600,
        });
        let scheme = if screen.dark { "dark" } else { "light" };
        // Turn animations off, so that no colour is in transition when the page is examined.
        let features = json!([
            { "name": "prefers-color-scheme", "value": scheme },
            { "name": "prefers-reduced-motion", "value": "reduce" },
        ]);
        self.emulate(Some(metrics), features).await?;
        // Wait for two frames, so that the page has its new layout.
        let painted = "await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));\
                       return document.documentElement.scrollWidth";
        self.query(painted).await
    }

    /// With `PICTURES=1`, saves a screenshot in `target/screenshots/` to look at. Tests don't look at it, and it
    /// takes as long as several steps of a test.
    pub async fn picture(&self, name: &str) -> Result<()> {
        if std::env::var_os("PICTURES").is_none() {
            return Ok(());
        }
        let path = workspace().join(format!("target/screenshots/{name}.png"));
        self.screenshot(&path).await
    }

    /// Makes the screen a touch screen.
    pub async fn with_fingers(&self) -> Result<()> {
        let on = json!({ "enabled": true });
        self.cdp("Emulation.setTouchEmulationEnabled", on).await?;
        Ok(())
    }

    /// Shows the page as it is printed on A4.
    pub async fn on_paper(&self) -> Result<()> {
        self.on_screen(Screen::new(718, 1047, false)).await?;
        let print = json!({ "media": "print" });
        self.cdp("Emulation.setEmulatedMedia", print).await?;
        Ok(())
    }

    /// Ends the emulation.
    pub async fn on_own_screen(&self) -> Result<()> {
        self.emulate(None, json!([])).await
    }

    async fn emulate(&self, metrics: Option<Value>, features: Value) -> Result<()> {
        let (command, metrics) = match metrics {
            Some(metrics) => ("Emulation.setDeviceMetricsOverride", metrics),
            None => ("Emulation.clearDeviceMetricsOverride", json!({})),
        };
        self.cdp(command, metrics).await?;
        let media = json!({ "features": features });
        self.cdp("Emulation.setEmulatedMedia", media).await?;
        Ok(())
    }
}
