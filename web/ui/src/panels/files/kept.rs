//! Whether the browser may delete the data, next to the button that saves it.

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::state::live::Client;
use browser::persistence::Keeping;
use model::Update;

#[component]
pub fn Kept(client: Client) -> impl IntoView {
    // This is nearly always right at first, and it reserves the line's space.
    let keeping = RwSignal::new(Keeping::MayGo);
    let look = move || {
        spawn_local(async move {
            let now = Keeping::now().await;
            // The view may be gone by now.
            let _gone = keeping.try_set(now);
        });
    };
    look();
    client
        .cluster()
        .page
        .updates
        .subscribe(std::rc::Rc::new(move |update| {
            if matches!(update, Update::Kept) {
                look();
            }
        }));
    view! {
        <p class="hint" data-testid="kept" data-claims=move || format!("{:?}", keeping.get())>
            {move || keeping.get().sentence()}
        </p>
    }
}
