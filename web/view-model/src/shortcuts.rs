//! Single keys that lead to the parts of the page, on any keyboard.

/// Where a key moves the focus. The strings are CSS selectors.
#[derive(Clone, Copy, Debug)]
pub enum Target {
    Lab(&'static str),
    Panel(&'static str),
    /// The leader's row in the table of nodes, or the one after the row that has the focus.
    NextNode,
}

/// Each key, the words that follow "go to", and its target.
pub const SHORTCUTS: [(&str, &str, Target); 13] = [
    (
        "W",
        "the form that writes and reads",
        Target::Lab(".write form input"),
    ),
    (
        "M",
        "the map's links",
        Target::Lab(".link-buttons [tabindex='0']"),
    ),
    (
        "N",
        "the leader in the table of nodes, then to the next node",
        Target::NextNode,
    ),
    ("K", "all keys", Target::Panel(".keys input")),
    ("L", "the logs", Target::Lab("#log-cursor")),
    (
        "D",
        "the diagram of messages",
        Target::Lab("#diagram-cursor"),
    ),
    ("T", "the bar for time", Target::Lab("#time-slider")),
    ("X", "the guide", Target::Lab(".guide .main")),
    (
        "G",
        "the load generator",
        Target::Panel(".generator select"),
    ),
    ("E", "the events", Target::Panel(".events .scroll")),
    ("O", "etcd", Target::Panel(".moving input")),
    (
        "S",
        "the settings",
        Target::Panel("#settings .setting input"),
    ),
    (
        "A",
        "saving and sharing",
        Target::Panel("#files .content button"),
    ),
];

/// The Latin letter of a pressed key, in upper case, from the `key` and `code` of its event. If the
/// layout moves letters, as Dvorak does, the layout decides. A key that types a letter of another
/// script counts as the letter in its place on a US keyboard.
pub fn letter(key: &str, code: &str) -> Option<char> {
    let mut typed = key.chars();
    let first = typed.next()?;
    if first.is_ascii_alphabetic() {
        // Excludes keys with names, such as "Enter".
        return typed.next().is_none().then(|| first.to_ascii_uppercase());
    }
    // On Hebrew keyboards, this key types an apostrophe.
    let is_foreign = first.is_alphabetic() && !is_latin(first) || (key, code) == ("'", "KeyW");
    let place = code.strip_prefix("Key").filter(|_| is_foreign)?;
    place.chars().next()
}

/// Includes letters beyond ASCII: keyboards with a key for "é" have all the basic Latin letters,
/// too.
fn is_latin(letter: char) -> bool {
    matches!(letter, '\0'..='\u{24f}' | '\u{1e00}'..='\u{1eff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_has_a_letter_on_every_keyboard() {
        for (layout, key, code, wanted) in [
            ("US", "w", "KeyW", Some('W')),
            ("caps lock", "W", "KeyW", Some('W')),
            ("AZERTY", "w", "KeyZ", Some('W')),
            ("AZERTY", "m", "Semicolon", Some('M')),
            ("AZERTY", ",", "KeyM", None),
            ("AZERTY", "é", "Digit2", None),
            ("Dvorak", "w", "Comma", Some('W')),
            ("Dvorak", ",", "KeyW", None),
            ("Dvorak", "'", "KeyQ", None),
            ("BÉPO", "é", "KeyW", None),
            ("Turkish", "ı", "KeyI", None),
            ("Russian", "ц", "KeyW", Some('W')),
            ("Russian", "б", "Comma", None),
            ("Greek", "ς", "KeyW", Some('W')),
            ("Greek", "μ", "KeyM", Some('M')),
            ("Hebrew", "'", "KeyW", Some('W')),
            ("Hebrew", "ש", "KeyA", Some('A')),
            ("Arabic", "ص", "KeyW", Some('W')),
            ("Thai", "ื", "KeyN", Some('N')),
            ("Korean", "ㅈ", "KeyW", Some('W')),
            ("full width", "ｗ", "KeyW", Some('W')),
            ("any", "Enter", "Enter", None),
            ("any", "Dead", "KeyN", None),
            ("any", "Process", "KeyW", None),
            ("any", "1", "Digit1", None),
        ] {
            assert_eq!(letter(key, code), wanted, "{layout}: {key}");
        }
    }

    #[test]
    fn every_shortcut_has_a_key_of_its_own() {
        for (n, (key, ..)) in SHORTCUTS.iter().enumerate() {
            assert_eq!(key.len(), 1);
            assert!(SHORTCUTS[..n].iter().all(|(other, ..)| other != key));
        }
    }
}
