//! The icon of a tab with one node: its number, in the colour of its role.

use super::look::Look;

/// The icon as a `data:` URL. It can't use the page's style sheets, so it has the colours of the light scheme.
pub fn icon(id: u64, look: Look) -> String {
    let (fill, ink, outline) = match look {
        Look::Leader => ("1757d6", "fff", "1757d6"),
        Look::Candidate | Look::Precandidate => ("ffc94d", "241a00", "ffc94d"),
        Look::Stopped | Look::Failed => ("c22d25", "fff", "c22d25"),
        Look::Paused => ("5b6678", "fff", "5b6678"),
        Look::Follower | Look::Learner | Look::Unknown | Look::Starting | Look::Removed => {
            ("fff", "141a24", "141a24")
        }
    };
    // A node that is down is square, so that not only the colour says it.
    let corners = if matches!(look, Look::Stopped | Look::Failed) {
        3
    } else {
        15
    };
    let size = (40 / id.to_string().len()).min(23);
    format!(
        "data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 32 32' class='{}'>\
         <rect x='1' y='1' width='30' height='30' rx='{corners}' fill='%23{fill}' stroke='%23{outline}' stroke-width='2'/>\
         <text x='16' y='16' dy='.36em' text-anchor='middle' font-family='sans-serif' font-weight='700' \
         font-size='{size}' fill='%23{ink}'>{id}</text></svg>",
        look.class()
    )
}
