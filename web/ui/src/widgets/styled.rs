//! Views whose stylesheet isn't part of the first download.

use leptos::prelude::*;
use tab::page::files;

/// Loads a stylesheet, and then draws its children. If that fails, they are better than nothing.
#[component]
pub fn Styled(file: &'static str, children: ChildrenFn) -> impl IntoView {
    let is_loaded = RwSignal::new(false);
    view! {
        <link
            rel="stylesheet"
            href=files::address(file)
            on:load=move |_| is_loaded.set(true)
            on:error=move |_| is_loaded.set(true)
        />
        {move || is_loaded.get().then(|| children())}
    }
}
