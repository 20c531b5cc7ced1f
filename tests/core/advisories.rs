//! `cargo deny` and `cargo audit` each have a file that lists the security advisories to ignore.

/// The lines of a file in `.cargo` that name an advisory.
fn exceptions(file: &str) -> Vec<String> {
    let text = std::fs::read_to_string(crate::workspace().join(".cargo").join(file)).unwrap();
    let lines = text.lines().filter(|line| line.contains("RUSTSEC-"));
    lines.map(|line| line.trim().to_owned()).collect()
}

#[test]
fn both_tools_ignore_the_same_advisories_for_the_same_reasons() {
    let as_in_deny_toml = |line: &String| {
        let (id, reason) = line.split_once(", # ").expect("an advisory has no reason");
        format!("{{ id = {id}, reason = \"{reason}\" }},")
    };
    let audit = Vec::from_iter(exceptions("audit.toml").iter().map(as_in_deny_toml));
    assert_eq!(audit, exceptions("deny.toml"));
}
