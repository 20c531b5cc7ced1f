//! The result of a request in words.

use crate::state::live::Client;
use crate::widgets::action::Said;
use browser::clock;
use model::{ApiError, Written};
use view_model::text::figures;

/// Maximum length of a value in a result, in characters.
const VALUE_SHOWN: usize = 200;

/// The page can't see the disks of etcd, and a simulation with a planted bug may answer before a majority has the entry.
pub fn put_result(client: Client, w: Written, start_ms: f64) -> Said {
    let said = written(client, "Saved", w);
    if !client.capabilities().logs || client.capabilities().time {
        return with_duration(client, said, start_ms);
    }
    let duration = figures::duration(clock::ticking_ms() - start_ms);
    Said {
        sentence: format!("Saved by a majority in {duration}."),
        ..said
    }
}

/// "Saved at index 812 in term 5". Some clusters number their writes in another way.
pub fn written(client: Client, what: &str, w: Written) -> Said {
    let position = client.capabilities().words.position;
    Said {
        sentence: format!("{what} at {position} {} in term {}", w.index, w.term),
        link: None,
        next: None,
        entry: Some(w.index),
        is_unchanged: !w.effect,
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

pub async fn timed(
    client: Client,
    call: impl Future<Output = Result<Said, ApiError>>,
) -> Result<Said, ApiError> {
    let start_ms = clock::ticking_ms();
    Ok(with_duration(client, call.await?, start_ms))
}

/// Adds the duration and the full stop.
fn with_duration(client: Client, mut said: Said, start_ms: f64) -> Said {
    // The page learns the virtual time only once per frame, which is too coarse.
    if !client.capabilities().time {
        said.sentence += &format!(", {}", figures::duration(clock::ticking_ms() - start_ms));
    }
    said.sentence.push('.');
    said
}
