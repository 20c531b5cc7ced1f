//! The budget for what a visitor downloads before the first write.

use std::collections::BTreeSet;
use std::process::Command;

use tabraft_browser_tests::case::dist;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::runner::Missing;

use super::builds::needs_release;

/// The limit for the sum of the files, each compressed with brotli at its best quality. A commit that raises this must say why.
const BUDGET_BYTES: u64 = 2_750_000;

/// Prints the sum of the files' compressed sizes. Node.js has brotli built in, so the tests need not compile one.
const COMPRESSED_SIZE: &str = "
    const { brotliCompressSync, constants } = require('zlib');
    const params = { [constants.BROTLI_PARAM_QUALITY]: 11, [constants.BROTLI_PARAM_LGWIN]: 24 };
    const sizes = process.argv.slice(1).map((name) => {
      const bytes = require('fs').readFileSync(name);
      return Math.min(bytes.length, brotliCompressSync(bytes, { params }).length);
    });
    console.log(String(sizes.reduce((sum, size) => sum + size)));";

/// The files that a first visit needs until its first write is acknowledged stay within their budget.
pub async fn first_download_is_within_budget(case: &Case) -> Result<()> {
    needs_release()?;
    let tab = case.open("main", "&nodes=3").await?;
    tab.put("first", "1").await?;
    let files = BTreeSet::from_iter(case.server.served());
    let wasm_files = files.iter().filter(|name| name.ends_with(".wasm"));
    ensure!(
        wasm_files.count() == 2,
        "the page and the worker need one module each: {files:?}"
    );

    let node = Command::new("node")
        .args(["-e", COMPRESSED_SIZE])
        .args(&files)
        .current_dir(dist())
        .output()
        .map_err(|_| Missing("Node.js".into()))?;
    ensure!(
        node.status.success(),
        "{}",
        String::from_utf8_lossy(&node.stderr)
    );
    let bytes: u64 = String::from_utf8(node.stdout)?.trim().parse()?;
    println!("  {}: {bytes} of {BUDGET_BYTES} bytes", case.name);
    ensure!(
        bytes <= BUDGET_BYTES,
        "the first download has {bytes} bytes, and its budget is {BUDGET_BYTES}: {files:?}"
    );
    Ok(())
}
