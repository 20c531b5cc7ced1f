//! Shows keys and values with signs for invisible characters. The stylesheet draws the sign in
//! place of the character, which stays in the text, so that copying works.

use leptos::prelude::*;

use view_model::text::invisible::{Part, parts};

/// A key or a value.
pub fn data(text: &str) -> AnyView {
    if text.is_empty() {
        return signed(Part {
            text: String::new(),
            sign: Some("empty".to_owned()),
        });
    }
    let mut parts = parts(text);
    match parts.len() {
        1 => parts.pop().map_or_else(|| ().into_any(), signed),
        _ => parts.into_iter().map(signed).collect_view().into_any(),
    }
}

fn signed(part: Part) -> AnyView {
    match part.sign {
        None => part.text.into_any(),
        sign => view! { <span class="sign" data-sign=sign>{part.text}</span> }.into_any(),
    }
}

/// A sentence with keys and values in quotation marks. Translation tools leave those unchanged.
pub fn sentence(text: &str) -> AnyView {
    let mut rest = text;
    let mut views = Vec::new();
    while let Some((words, (quoted, after))) = rest
        .split_once('“')
        .and_then(|(words, after)| Some((words, after.split_once('”')?)))
    {
        let quoted = match quoted {
            "" => ().into_any(),
            quoted => data(quoted),
        };
        let words = format!("{words}“");
        views.push(view! { {words}<span translate="no">{quoted}</span>"”" });
        rest = after;
    }
    match views.is_empty() {
        true => text.to_owned().into_any(),
        false => view! { {views} {rest.to_owned()} }.into_any(),
    }
}
