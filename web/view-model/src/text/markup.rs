//! Puts text into SVG.

/// Text for an element's content, with its right-to-left parts isolated. Control characters would make the file invalid.
pub fn escaped(text: &str) -> String {
    let text = super::bidi::isolated(text).replace(
        |it: char| it.is_control() || matches!(it, '\u{fffe}' | '\u{ffff}'),
        "\u{fffd}",
    );
    html_escape::encode_text(&text).into_owned()
}
