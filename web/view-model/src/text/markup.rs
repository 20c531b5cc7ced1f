//! Puts text into SVG.

/// Text for an element's content. Control characters would make the file invalid.
pub fn escaped(text: &str) -> String {
    let text = text.replace(
        |it: char| it.is_control() || matches!(it, '\u{fffe}' | '\u{ffff}'),
        "\u{fffd}",
    );
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}
