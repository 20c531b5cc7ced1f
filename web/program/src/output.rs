//! Prints lines.

use std::fmt::Arguments;
use std::io::{ErrorKind, Write};

use tabraft::text::shortened;

/// Like `println!`. A reader that has seen enough, such as `head`, ends the program quietly.
macro_rules! say {
    ($($text:tt)*) => {
        if !$crate::output::line(format_args!($($text)*)) {
            std::process::exit(0);
        }
    };
}

/// Like `println!`, for lines with text from a file. The program continues if nobody reads the output any more, because its
/// exit status matters.
macro_rules! report {
    ($($text:tt)*) => {
        _ = $crate::output::line(format_args!("{}", $crate::output::printable(&format!($($text)*))))
    };
}

/// The longest word and the longest line that are printed in full, in characters. A word may be a file's path.
const WORD_MAX: usize = 260;
const LINE_MAX: usize = 2_000;

/// Escapes what a terminal would obey, and shortens what would fill it.
pub fn printable(text: &str) -> String {
    let words: Vec<String> = text.split(' ').map(|it| shortened(it, WORD_MAX)).collect();
    let turns_text = |it| matches!(it, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let escaped = |it: char| match it.is_control() || turns_text(it) {
        true => format!("\\u{:04x}", u32::from(it)),
        false => it.to_string(),
    };
    shortened(&words.join(" "), LINE_MAX)
        .chars()
        .map(escaped)
        .collect()
}

/// What Windows says for some pipes whose reader has ended.
const PIPE_NOT_CONNECTED: i32 = 233;

/// Returns whether anybody still reads the output.
pub fn line(line: Arguments) -> bool {
    match writeln!(std::io::stdout(), "{line}") {
        Ok(()) => true,
        Err(error) if error.kind() == ErrorKind::BrokenPipe => false,
        Err(error) if cfg!(windows) && error.raw_os_error() == Some(PIPE_NOT_CONNECTED) => false,
        Err(error) => {
            eprintln!("tabraft: can't write the output: {error}");
            std::process::exit(2);
        }
    }
}
