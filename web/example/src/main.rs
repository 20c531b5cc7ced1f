//! A small page on a Raft cluster of three nodes. It lists the nodes, writes and reads a key, and shows a counter that all tabs share.
//!
//! Run `trunk serve --config web/example` at the top of the repository, and open <http://127.0.0.1:8081>.

use std::rc::Rc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use model::{ApiError, CallOptions, ClusterAction, NodeStatus, State, Status};
use tab::BasicCluster;
use tab::data::Data;

/// The key that holds the counter, as a decimal number.
const COUNTER: &str = "counter";

fn main() {
    std::panic::set_hook(Box::new(|panic| leptos::logging::error!("{panic}")));
    // The first tab starts the three nodes, each in a Web Worker. Later tabs use those nodes.
    let cluster = BasicCluster::open("example", 3).expect("the name and the size are valid");
    mount_to_body(move || {
        view! {
            <main>
                <h1>"A small Raft cluster"</h1>
                <Nodes cluster />
                <Keys data=cluster.data />
                <Counter data=cluster.data />
            </main>
        }
    });
}

/// Runs a call in the background, and shows its result or its error in `line`.
fn report(line: RwSignal<String>, call: impl Future<Output = Result<String, ApiError>> + 'static) {
    line.set("Waiting for the cluster…".to_owned());
    spawn_local(async move { line.set(call.await.unwrap_or_else(|error| error.message)) });
}

#[component]
fn Nodes(cluster: BasicCluster) -> impl IntoView {
    let (status, line) = (RwSignal::new(Status::default()), RwSignal::default());
    cluster.on_status(move |new| status.set(new));
    // Views may run on any thread as far as Leptos knows, so it needs this wrapper around the cluster.
    let cluster = StoredValue::new_local(cluster);
    let row = move |id| {
        let node = move || status.read().node(id).cloned();
        let is_running = move || node().is_some_and(|node| node.is_hosted());
        let toggle = move |_| {
            let action = match is_running() {
                true => ClusterAction::Crash(id),
                false => ClusterAction::Restart(id),
            };
            report(line, async move {
                cluster.get_value().act(action).await?;
                Ok(String::new())
            });
        };
        view! {
            <li data-testid=format!("node-{id}")>
                <button on:click=toggle data-testid=format!("toggle-{id}")>{move || if is_running() { "Crash" } else { "Restart" }}</button>
                {move || node().map(describe)}
            </li>
        }
    };
    view! {
        <h2>"Nodes"</h2>
        <ul>
            <For each=move || status.read().ids(|node| node.member) key=|id| *id children=row />
        </ul>
        <output>{line}</output>
    }
}

fn describe(node: NodeStatus) -> String {
    let NodeStatus {
        id,
        role,
        term,
        commit,
        ..
    } = node;
    match node.state {
        State::Running => format!("Node {id}: {role:?} in term {term}, with commit index {commit}"),
        State::Paused => format!("Node {id} is paused"),
        State::Stopped => format!("Node {id} is down"),
        State::Failed => format!("Node {id} has failed: {}", node.problem),
    }
}

#[component]
fn Keys(data: &'static Data) -> impl IntoView {
    let key = RwSignal::new("greeting".to_owned());
    let (value, line) = (RwSignal::new("hello".to_owned()), RwSignal::default());
    let write = move |_| {
        let (key, value) = (key.get(), value.get());
        report(line, async move {
            // This returns once a majority of the nodes have flushed the write to disk.
            let written = data.put(&key, value.into(), CallOptions::default()).await?;
            Ok(format!(
                "The write is committed at index {}.",
                written.index
            ))
        });
    };
    let read = move |_| {
        let key = key.get();
        report(line, async move {
            Ok(match data.get(&key, CallOptions::default()).await? {
                Some(value) => format!("“{key}” is “{}”.", String::from_utf8_lossy(&value)),
                None => format!("“{key}” doesn't exist."),
            })
        });
    };
    view! {
        <h2>"Keys"</h2>
        <label>"Key " <input bind:value=key data-testid="key" /></label>
        <label>"Value " <input bind:value=value data-testid="value" /></label>
        <button on:click=write data-testid="write">"Write"</button>
        <button on:click=read data-testid="read">"Read"</button>
        <output data-testid="result">{line}</output>
    }
}

#[component]
fn Counter(data: &'static Data) -> impl IntoView {
    let (changes, line) = (Trigger::new(), RwSignal::default());
    // Whichever tab changes the data, this one reads the counter again.
    let count = LocalResource::new(move || {
        changes.track();
        async { number(data.get(COUNTER, CallOptions::default()).await?.as_deref()) }
    });
    let text = move || {
        count
            .get()
            .map(|count| count.map_or_else(|error| error.message, |count| count.to_string()))
    };
    report(line, async move {
        // Dropping the watch would end it.
        std::mem::forget(data.watch(Rc::new(move || changes.notify())).await?);
        Ok(String::new())
    });
    let add = move |_| {
        report(line, async {
            increment(data).await.map(|()| String::new())
        })
    };
    view! {
        <h2>"Counter"</h2>
        <p>"Open this page in a second tab. Both tabs show the same counter, and both can raise it."</p>
        <button on:click=add data-testid="add">"Add 1"</button>
        <strong data-testid="count">{text}</strong>
        <output>{line}</output>
    }
}

/// If another write changes the counter between the read and the compare-and-swap, nothing is swapped, and this tries again.
async fn increment(data: &Data) -> Result<(), ApiError> {
    let options = CallOptions::default();
    loop {
        let old = data.get(COUNTER, options).await?;
        let new = number(old.as_deref())?.saturating_add(1).to_string();
        if data.cas(COUNTER, old, new.into(), options).await?.effect {
            return Ok(());
        }
    }
}

fn number(value: Option<&[u8]>) -> Result<u64, ApiError> {
    let number = String::from_utf8_lossy(value.unwrap_or(b"0")).parse();
    number.map_err(|_| ApiError::bad_argument(format!("The key “{COUNTER}” holds no number.")))
}
