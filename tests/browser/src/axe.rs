//! Checks a page's accessibility with axe-core.

use std::path::PathBuf;

use anyhow::{Context, Result};
use serde::Deserialize;

use crate::runner::Missing;
use crate::tab::Tab;

/// A rule of axe-core that the page violates.
#[derive(Clone, Debug, Deserialize)]
pub struct Violation {
    pub id: String,
    /// `minor`, `moderate`, `serious` or `critical`.
    pub impact: Option<String>,
    pub help: String,
    /// Each element that violates it, with the reason.
    pub places: Vec<String>,
}

impl Violation {
    pub fn is_serious(&self) -> bool {
        matches!(self.impact.as_deref(), Some("serious" | "critical"))
    }
}

/// The path where `web/setup.sh test-all` installs axe-core. The variable `AXE` overrides it.
fn path() -> Result<PathBuf> {
    if let Some(path) = std::env::var_os("AXE") {
        return Ok(path.into());
    }
    let share = match std::env::var_os("XDG_DATA_HOME") {
        Some(share) => PathBuf::from(share),
        None => {
            let home = std::env::home_dir().context("there is no home folder")?;
            home.join(".local/share")
        }
    };
    Ok(share.join("tabraft/axe-core/node_modules/axe-core/axe.min.js"))
}

impl Tab {
    /// Injects axe-core into the page. It stays until the page is reloaded.
    pub async fn bring_axe(&self) -> Result<()> {
        let path = path()?;
        let source = std::fs::read_to_string(&path).with_context(|| {
            Missing(format!(
                "axe-core is not at {}: run `make setup`",
                path.display()
            ))
        })?;
        let driver = self.browser.driver_at(&self.window).await?;
        driver
            .execute(source, vec![])
            .await
            .context("injecting axe-core")?;
        Ok(())
    }

    /// The violations that axe-core finds on the page in its current state.
    pub async fn violations(&self) -> Result<Vec<Violation>> {
        let look = "const { violations } = await axe.run(document, { resultTypes: ['violations'] });\
                    return violations.map(({ id, impact, help, nodes }) => ({\
                        id, impact, help,\
                        places: nodes.map((it) => `${it.target.join(' ')}: ${it.failureSummary}`),\
                    }))";
        self.query(look).await
    }
}
