//! The page, and the program that contains it, carry the licence notices of their crates.

use std::process::Command;

#[test]
fn every_shipped_crate_has_a_notice() {
    let notices = std::fs::read_to_string(crate::workspace().join("www/licences.txt")).unwrap();
    for shipped in [
        "-p tabraft-cli",
        "-p ui -p worker -p simulation --target wasm32-unknown-unknown",
    ] {
        let arguments =
            format!("tree --locked --edges normal,no-proc-macro --prefix none {shipped}");
        let tree = Command::new(env!("CARGO"))
            .args(arguments.split(' '))
            .current_dir(crate::workspace())
            .output()
            .unwrap();
        let lines = String::from_utf8_lossy(&tree.stdout);
        assert!(lines.contains("\nraft v"), "{tree:?}");
        for name in lines
            .lines()
            .filter_map(|line| line.split_whitespace().next())
        {
            assert!(
                notices.contains(&format!("\n* {name} ")),
                "{name} has no notice: run `make licences`"
            );
        }
    }
}
