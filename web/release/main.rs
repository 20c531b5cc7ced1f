//! Makes a release of what `trunk build --release` has put into `dist/`. `make build` and `make package` run this.

mod package;
mod split;

use std::path::Path;

use anyhow::{Result, bail};

const USAGE: &str = "use one of these:
  tabraft-release split            splits the page's program for a smaller first download
  tabraft-release package FOLDER   writes FOLDER/tabraft-VERSION.tar.gz, with the sources and the page";

#[tokio::main]
async fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let page = tabraft_browser_tests::case::workspace().join("dist");
    if !page.join("index.html").is_file() {
        bail!("dist/ has no page: run `make build` or `trunk build --release` first");
    }
    match &arguments[..] {
        [command] if command == "split" => split::run(&page).await,
        [command, folder] if command == "package" => package::run(&page, Path::new(folder)),
        _ => bail!(USAGE),
    }
}
