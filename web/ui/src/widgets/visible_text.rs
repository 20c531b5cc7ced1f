//! Shows keys and values with signs for invisible characters. The stylesheet draws the sign in
//! place of the character, which stays in the text, so that copying works.

use leptos::prelude::*;

use view_model::text::bidi::isolated;
use view_model::text::invisible::{Part, parts};

/// A key or a value. Its direction doesn't affect the text around it.
pub fn data(text: &str) -> AnyView {
    if text.is_empty() {
        return signed(Part {
            text: String::new(),
            sign: Some("empty".to_owned()),
        });
    }
    view! { <bdi>{parts(text).into_iter().map(signed).collect_view()}</bdi> }.into_any()
}

fn signed(part: Part) -> AnyView {
    match part.sign {
        None => part.text.into_any(),
        sign => view! {
            <span class="sign" data-sign=sign>
                {part.text}
            </span>
        }
        .into_any(),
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
        let words = isolated(words) + "“";
        views.push(view! {
            {words}
            <span translate="no">{quoted}</span>
            "”"
        });
        rest = after;
    }
    match views.is_empty() {
        true => isolated(text).into_any(),
        false => view! {
            {views}
            {isolated(rest)}
        }
        .into_any(),
    }
}
