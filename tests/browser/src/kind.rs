//! Finds the installed browsers and their drivers.

use std::path::PathBuf;

use anyhow::Result;

use crate::runner::Missing;
use crate::{locate, webkit};

const CHROME_FOR_TESTING: [&str; 2] = [
    "chrome",
    "Google Chrome for Testing.app/Contents/MacOS/Google Chrome for Testing",
];
const CHROMIUM: [&str; 6] = [
    "chromium",
    "chromium-browser",
    "google-chrome",
    "google-chrome-stable",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    r"C:\Program Files\Google\Chrome\Application\chrome",
];
const FIREFOX: [&str; 3] = [
    "firefox-esr",
    "firefox",
    "/Applications/Firefox.app/Contents/MacOS/firefox",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Chromium,
    Firefox,
    /// WebKitGTK's MiniBrowser. Its profile is lost when it ends.
    WebKit,
}

impl Kind {
    pub fn name(self) -> &'static str {
        match self {
            Kind::Chromium => "chromium",
            Kind::Firefox => "firefox",
            Kind::WebKit => "webkit",
        }
    }

    pub fn is_installed(self) -> bool {
        self.found().is_ok()
    }

    pub(crate) fn found(self) -> Result<()> {
        self.driver()?;
        self.binary()?;
        match self {
            Kind::WebKit => crate::display::server().map(drop),
            Kind::Chromium | Kind::Firefox => Ok(()),
        }
    }

    pub(crate) fn binary(self) -> Result<PathBuf> {
        match self {
            Kind::Chromium => {
                // `make` puts Chrome for Testing beside its driver, which fits no other version.
                let driver = self.driver()?.canonicalize().unwrap_or_default();
                let beside = CHROME_FOR_TESTING.map(|it| driver.with_file_name(it));
                let beside = beside.iter().filter(|it| it.is_absolute());
                let names = beside.filter_map(|it| it.to_str()).chain(CHROMIUM);
                program("CHROMIUM", &names.collect::<Vec<_>>())
            }
            Kind::Firefox => program("FIREFOX", &FIREFOX),
            Kind::WebKit => webkit::mini_browser(),
        }
    }

    pub(crate) fn driver(self) -> Result<PathBuf> {
        match self {
            Kind::Chromium => program("CHROMEDRIVER", &["chromedriver"]),
            Kind::Firefox => program("GECKODRIVER", &["geckodriver"]),
            Kind::WebKit => program("WEBKITDRIVER", &["WebKitWebDriver"]),
        }
    }
}

/// The path in the environment variable, or else the first of `names` that is on PATH or a path of its own.
pub(crate) fn program(variable: &str, names: &[&str]) -> Result<PathBuf> {
    if let Some(path) = std::env::var_os(variable) {
        return Ok(path.into());
    }
    let path = std::env::var_os("PATH").unwrap_or_default();
    let found = locate::on_path(&path, names);
    let lack = || {
        format!(
            "{variable} wasn't found, or is a snap: run `make setup`, or set that variable to its path"
        )
    };
    Ok(found.ok_or_else(|| Missing(lack()))?)
}
