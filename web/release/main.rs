//! Packages the sources with the page that `trunk build --release` has put into `dist/`. `make package` runs this.

mod package;

use std::path::Path;

use anyhow::{Result, bail};

const USAGE: &str = "use: tabraft-release package FOLDER
It writes FOLDER/tabraft-VERSION.tar.gz, with the sources and the page.";

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let page = tabraft_browser_tests::case::workspace().join("dist");
    if !page.join("index.html").is_file() {
        bail!("dist/ has no page: run `make build` or `trunk build --release` first");
    }
    match &arguments[..] {
        [command, folder] if command == "package" => package::run(&page, Path::new(folder)),
        _ => bail!(USAGE),
    }
}
