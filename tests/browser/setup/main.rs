//! Runs web/setup.sh among mock programs, and looks for browsers there as the browser tests do.

#![cfg(target_os = "linux")]

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use tabraft_browser_tests::locate;

struct Run {
    home: PathBuf,
    output: String,
    succeeded: bool,
}

/// Prepares a new machine with these commands of machine.sh, and runs `setup.sh goal` on it.
fn setup(name: &str, prepare: &str, goal: &str) -> Run {
    let home = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("setup")
        .join(name);
    if home.exists() {
        fs::remove_dir_all(&home).unwrap();
    }
    fs::create_dir_all(&home).unwrap();
    let machine = include_str!("machine.sh");
    let script = format!("exec 2>&1\n{machine}\n{prepare}\nbash web/setup.sh {goal}");
    let ended = Command::new("bash")
        .args(["-ec", &script])
        .current_dir(&home)
        .env_clear()
        .env("PATH", std::env::var_os("PATH").unwrap())
        .env("WORKSPACE", tabraft_browser_tests::case::workspace())
        .output()
        .unwrap();
    let output = String::from_utf8(ended.stdout).unwrap();
    println!("{name}:\n{output}");
    Run {
        home,
        output,
        succeeded: ended.status.success(),
    }
}

impl Run {
    fn said(&self, text: &str) -> bool {
        self.output.contains(text)
    }

    fn installed(&self, program: &str) -> bool {
        self.home
            .join(".local/share/tabraft/bin")
            .join(program)
            .exists()
    }
}

#[test]
fn snaps_are_passed_over() {
    for snap in [
        "mock chromium 'exec /snap/bin/chromium'",
        "mock chromium 'exec snap run chromium'",
        "mock snap true; ln -s snap bin/chromium",
    ] {
        let prepare = format!("{snap}; mock chromedriver true; offer chromium; serve_chrome true");
        let run = setup("snap", &prepare, "test");
        assert!(run.succeeded && run.installed("chromedriver") && !run.said("sudo"));

        let run = setup(
            "snap",
            &format!("{prepare}; mock google-chrome true"),
            "test",
        );
        assert!(run.succeeded && !run.installed("chromedriver"));
        let bin = run.home.join("bin");
        let found = locate::on_path(bin.as_os_str(), &["chromium", "google-chrome"]);
        assert_eq!(found, Some(bin.join("google-chrome")));
    }
}

#[test]
fn apt_installs_no_snap() {
    let prepare = "offer chromium; echo 'Pre-Depends: debconf, snapd' >>packages/chromium";
    let run = setup("apt-snap", prepare, "test");
    assert!(!run.succeeded && run.said("not as snaps") && !run.said("sudo"));
}

#[test]
fn a_download_needs_the_right_hash() {
    let prepare =
        "mv bin/trunk .; archive=trunk-x86_64-unknown-linux-gnu.tar.gz; serve $archive trunk";
    let run = setup("hash", prepare, "serve");
    assert!(run.succeeded && run.installed("trunk") && !run.said("hash"));

    let changed = format!("{prepare}; echo >>trunk; tar -czf served/$archive trunk");
    let run = setup("hash", &changed, "serve");
    assert!(!run.succeeded && !run.installed("trunk") && run.said("doesn't have the hash"));

    let unknown = format!("{prepare}; sed -i /trunk/d web/downloads.sha256");
    let run = setup("hash", &unknown, "serve");
    assert!(!run.installed("trunk") && run.said("has no hash for"));
}

#[test]
fn only_tools_that_the_user_lacks_get_a_link() {
    let old = "mock trunk 'echo 0.17.0'";
    for (own, is_linked) in [
        ("true", true),
        (old, false),
        (&format!("{old}; mv bin/trunk .cargo/bin"), false),
    ] {
        let prepare = format!(
            "mkdir -p .cargo/bin; mv bin/trunk .; serve trunk-x86_64-unknown-linux-gnu.tar.gz trunk; {own}"
        );
        let run = setup("own", &prepare, "serve");
        assert!(run.succeeded && run.installed("trunk"));
        assert_eq!(run.home.join(".cargo/bin/trunk").is_symlink(), is_linked);
    }
}

#[test]
fn a_build_never_uses_sudo() {
    let run = setup("build", "offer chromium firefox-esr", "build");
    assert!(run.succeeded && !run.said("sudo"));
    let run = setup("build", "rm bin/wasm-opt", "build");
    assert!(run.said("install Node.js") && !run.said("sudo"));
}

#[test]
fn the_tests_get_a_browser_with_a_driver() {
    for browser in ["true", "mock chromium true"] {
        let run = setup("driver", &format!("{browser}; serve_chrome true"), "test");
        assert!(run.succeeded && run.installed("chromedriver") && !run.said("sudo"));
    }
}

#[test]
fn trunk_is_built_without_its_lock_file_if_that_fails() {
    let prepare = r#"rm bin/trunk; mock cargo '[[ $* != *--locked* ]] && echo "ran cargo $*"'"#;
    let run = setup("unlocked", prepare, "serve");
    assert!(run.succeeded && run.said("ran cargo install --quiet --force trunk@"));
}

#[test]
fn sudo_is_explained_first() {
    let run = setup("sudo", "offer chromium; serve_chrome false", "test");
    let (before, _) = run.output.split_once("ran sudo").unwrap();
    assert!(before.contains("using sudo to install chromium"));
    assert!(run.succeeded && !run.installed("chromedriver"));
}

#[test]
fn root_gets_all_browsers_from_apt() {
    for webkit in ["webkit2gtk-driver", "webkitgtk-webdriver"] {
        let prepare = format!("mock id 'echo 0'; offer chromium firefox-esr {webkit}");
        let run = setup("root", &prepare, "browsers");
        for package in ["chromium", "firefox-esr", webkit] {
            assert!(run.said(&format!("--no-install-recommends {package}")));
        }
        assert!(run.succeeded && !run.said("sudo"));
    }
}

#[test]
fn an_untried_trunk_gets_one_line() {
    for (version, lines) in [("0.21.0", 0), ("0.22.1", 0), ("0.23.0", 1), ("1.0.0", 1)] {
        let run = setup("trunk", &format!("mock trunk 'echo {version}'"), "serve");
        assert!(run.succeeded);
        assert_eq!(run.output.lines().count(), lines);
    }
}

#[test]
fn the_program_is_found_in_both_layouts_of_cargo() {
    let profile = Path::new(env!("CARGO_TARGET_TMPDIR")).join("layouts");
    fs::create_dir_all(profile.join("build/tabraft")).unwrap();
    fs::write(profile.join("tabraft"), "").unwrap();
    for test in ["deps/browser-1", "build/tests/1/out/browser-1"] {
        let found = locate::built_with(&profile.join(test), "tabraft");
        assert_eq!(found, Some(profile.join("tabraft")));
    }
}
