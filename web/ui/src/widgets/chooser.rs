//! A list to choose one value from.

use leptos::prelude::*;

use view_model::text::figures::grouped;

/// A labelled list. Each item of `among` has a value, the `value` attribute of its HTML option, and
/// a name. The list starts with what `chosen` holds.
pub fn chooser<T>(
    label: &'static str,
    hook: &'static str,
    among: impl IntoIterator<Item = (T, String, String)>,
    chosen: RwSignal<T>,
) -> AnyView
where
    T: Copy + PartialEq + Send + Sync + 'static,
{
    let among = among.into_iter();
    let (all, names): (Vec<_>, Vec<_>) = among.map(|(it, value, name)| (it, (value, name))).unzip();
    let now = chosen.get_untracked();
    let first = all.iter().position(|it| *it == now);
    let choose = move |at: usize| {
        if let Some(it) = all.get(at) {
            chosen.set(*it);
        }
    };
    list(label, hook, names, first, Box::new(choose))
}

/// `choose` gets the position of the chosen item.
fn list(
    label: &'static str,
    hook: &'static str,
    names: Vec<(String, String)>,
    first: Option<usize>,
    choose: Box<dyn Fn(usize)>,
) -> AnyView {
    let values: Vec<String> = names.iter().map(|(value, _)| value.clone()).collect();
    let turn = move |event| {
        let value = event_target_value(&event);
        if let Some(at) = values.iter().position(|it| *it == value) {
            choose(at);
        }
    };
    let options = names.into_iter().enumerate().map(|(at, (value, name))| {
        view! {
            <option value=value selected=first == Some(at)>
                {name}
            </option>
        }
    });
    view! {
        <label>
            <span>{label}</span>
            <select data-testid=hook on:change=turn>
                {options.collect_view()}
            </select>
        </label>
    }
    .into_any()
}

/// Numbers as items for [`chooser`].
pub fn numbers(all: &[u64]) -> impl Iterator<Item = (u64, String, String)> {
    let one = |it: &u64| (*it, it.to_string(), grouped(*it));
    all.iter().map(one)
}

/// Sizes as items for [`chooser`], with their names.
pub fn sizes(all: &[(u64, &str)]) -> impl Iterator<Item = (u64, String, String)> {
    all.iter()
        .map(|(bytes, name)| (*bytes, bytes.to_string(), (*name).to_owned()))
}
