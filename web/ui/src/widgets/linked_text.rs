//! Makes the addresses of this site in the page's sentences clickable.

use leptos::prelude::*;
use tab::page::linked_file::is_same_origin;
use view_model::text::bidi::isolated;

/// A sentence in which URLs of this site become links. Each opens a new tab.
pub fn linked(sentence: &str) -> AnyView {
    let sentence = &isolated(sentence);
    let origin = window().location().origin().unwrap_or_default();
    if origin.is_empty() || !sentence.contains(&origin) {
        return sentence.to_owned().into_any();
    }
    let words = sentence.split_inclusive(' ').map(|word| {
        let address = word.trim_end_matches([' ', '.', ',', ')']).to_owned();
        let rest = word[address.len()..].to_owned();
        match address.starts_with(&origin) && is_same_origin(&address) {
            true => {
                let to = address.clone();
                view! {
                    <a href=to target="_blank" rel="noopener">
                        {address}
                    </a>
                    {rest}
                }
                .into_any()
            }
            false => word.to_owned().into_any(),
        }
    });
    words.collect_view().into_any()
}
