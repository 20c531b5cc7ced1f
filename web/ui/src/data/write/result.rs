//! The result of a request in words.

use crate::state::live::Client;
use crate::widgets::action::Said;
use browser::clock;
use model::Written;
use view_model::text::figures;

/// Maximum length of a value in a result, in characters.
const VALUE_SHOWN: usize = 200;

/// The result of a write that was answered. `if_unchanged` is the sentence that says why it may have changed nothing.
pub fn committed(client: Client, written: Written, start_ms: f64, if_unchanged: &str) -> Said {
    let capabilities = client.capabilities();
    let Written {
        index,
        term,
        effect,
    } = written;
    // The page can't see the disks of etcd, and a simulation with a planted bug may answer before a majority has the entry.
    let place = if !capabilities.logs {
        let position = capabilities.words.position;
        format!("The cluster answered at {position} {index} of term {term}")
    } else if capabilities.time {
        format!("The leader applied it as entry {index} of term {term}")
    } else {
        format!("A majority stored it as entry {index}")
    };
    let mut sentence = with_duration(client, place, start_ms);
    if !effect {
        sentence = format!("{if_unchanged} {sentence}");
    }
    Said {
        entry: Some(index),
        is_unchanged: !effect,
        ..sentence.into()
    }
}

/// The value in readable form, in one line of limited length.
pub fn quoted(value: &[u8]) -> String {
    let size = figures::bytes(value.len() as u64);
    let is_text = std::str::from_utf8(value).is_ok();
    let text = figures::readable(value);
    match (figures::head(&text, VALUE_SHOWN), is_text) {
        ((head, true), true) => format!("“{head}…” ({size})"),
        ((all, false), true) => format!("“{all}”"),
        ((head, true), false) => format!("{head}… ({size}, binary)"),
        ((all, false), false) => format!("{all} ({size}, binary)"),
    }
}

/// Ends a sentence with the time since `start_ms`.
pub fn with_duration(client: Client, sentence: String, start_ms: f64) -> String {
    // The page learns the virtual time only once per frame, which is too coarse.
    if client.capabilities().time {
        return sentence + ".";
    }
    let duration = figures::duration(clock::ticking_ms() - start_ms);
    format!("{sentence}, in {duration}.")
}
