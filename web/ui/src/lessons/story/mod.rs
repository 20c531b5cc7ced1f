//! The page of a story: its chapters, a [`picture`] or [`rows`], a [`text`] and three buttons.
//!
//! [`reader`] follows the reader through a story. [`menu`] lets the reader act on a node.
//! [`majorities`] is the only picture that no nodes produce. [`input`] has the keys and gestures.

mod input;
mod majorities;
mod menu;
mod picture;
mod reader;
mod rows;
mod text;

use std::rc::Rc;

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use self::picture::Picture;
use self::reader::Reader;
use self::text::Text;
use crate::cluster::notices::Notices;
use crate::lessons::course::{self, Place, book};
use crate::state::live::Client;
use model::Update;
use model::lessons::story::{Story, StoryLink, list, words};
use model::word;
use view_model::story::find;

#[component]
pub fn StoryPage(client: Client, link: StoryLink) -> impl IntoView {
    let cluster = client.cluster();
    let (stories, has_begun) = (RwSignal::new(None), RwSignal::new(false));
    let notices = RwSignal::new(cluster.page.notices.list());
    cluster
        .page
        .updates
        .subscribe(Rc::new(move |update| match update {
            Update::Notices => notices.set(cluster.page.notices.list()),
            Update::Moment if !has_begun.get_untracked() => has_begun.set(true),
            _ => {}
        }));
    spawn_local(async move { stories.set(Some(book::load().await)) });
    let page = move || {
        let mut stories = match stories.get()? {
            Ok(stories) => stories,
            Err(why) => return Some(failure(why, "Try again".to_owned(), String::new())),
        };
        match find(&stories, &link) {
            Ok((story, step)) => has_begun.get().then(|| {
                words::set(&stories[story].steps[0].script.words);
                let reader = Reader::new(
                    client,
                    stories.remove(story),
                    step,
                    link.tried.as_deref().map(list),
                );
                view! { <Steps reader /> }.into_any()
            }),
            Err((why, story)) => {
                let Story { id, title, .. } = &stories[story];
                Some(failure(
                    why,
                    format!("Begin “{title}”"),
                    format!("?story={id}"),
                ))
            }
        }
    };
    view! {
        <div class="story">
            <Notices client notices />
            {move || {
                page()
                    .unwrap_or_else(|| {
                        view! {
                            <main class="story-message" role="status">
                                "Loading tabraft…"
                            </main>
                        }
                            .into_any()
                    })
            }}
        </div>
    }
}

fn failure(why: String, offer: String, address: String) -> AnyView {
    view! {
        <main class="story-message">
            <h1 role="alert" data-testid="story-error">
                {why}
            </h1>
            <a href=address>{offer}</a>
            <a href=course::learn_link()>"See all lessons"</a>
        </main>
    }
    .into_any()
}

#[component]
fn Steps(reader: Reader) -> impl IntoView {
    document().set_title(&format!("{} · tabraft", reader.story.read_value().title));
    let place = Place::of(move || format!("story={}", reader.story.read_value().id));
    let forward = Callback::new(move |is_single_press: bool| {
        if !is_single_press && reader.question.read().is_some() {
            return;
        }
        if reader.is_at_end() && is_single_press {
            let link = Some(reader.step().link).filter(|link| !link.is_empty());
            _ = location().assign(
                &link
                    .or(place.get().map(|place| place.pass()))
                    .unwrap_or_else(course::learn_link),
            );
        }
        reader.forward();
        input::focus_next(reader);
    });
    let is_blank = RwSignal::new(false);
    input::listen(reader, is_blank, forward);
    let source = move || {
        reader.step().source.map(|(address, label)| {
            view! {
                <a href=address target="_blank" rel="noopener noreferrer">
                    {label}
                </a>
            }
        })
    };
    let topic = move || {
        place.get().map(|place| {
            word!(
                "{topic} · {number} of {all}",
                topic = place.topic,
                number = place.number,
                all = place.count
            )
        })
    };
    let claims = move || {
        let tried = reader.tried.with(|tried| {
            tried
                .as_ref()
                .map_or("none".to_owned(), |all| all.len().to_string())
        });
        format!(
            "step={} tried={tried} drawn={} playing={} asks={}",
            reader.place.get() + 1,
            reader.is_current(),
            reader.is_playing(),
            reader.question.read().is_some()
        )
    };
    view! {
        <header>
            <a class="brand" href=tab::page::home::link() translate="no">
                "tabraft"
            </a>
            <Chapters reader topic=Signal::derive(topic) />
            <a class="leave" href=course::learn_link() data-testid="story-leave">
                {word!("Leave")}
            </a>
        </header>
        <main data-testid="story-step" data-claims=claims class:blank=is_blank>
            <div class="story-status">
                <span data-testid="story-count">
                    {move || word!("{number} of {all}", number = reader.place.get() + 1, all = reader.count())}
                </span>
                <strong data-testid="story-note">{move || reader.step().note}{source}</strong>
                <button
                    class="quiet"
                    type="button"
                    data-testid="story-replay"
                    class:idle={move || reader.scene.read().frames.len() < 2}
                    on:click=move |_| reader.show(0)
                >
                    {move || if reader.is_playing() { word!("Playing") } else { word!("Replay") }}
                </button>
            </div>
            <Picture reader />
            <Text reader />
            <Buttons reader forward place />
        </main>
    }
}

/// A story without chapters shows its title.
#[component]
fn Chapters(reader: Reader, topic: Signal<Option<String>>) -> impl IntoView {
    let Story { title, steps, .. } = reader.story.get_value();
    let mut starts =
        Vec::from_iter((0..steps.len()).filter(|place| !steps[*place].chapter.is_empty()));
    let has_chapters = !starts.is_empty();
    starts.push(steps.len());
    let is_start = move || reader.place.get() == 0 && !reader.is_trying();
    let chapter = |range: &[usize]| {
        let (start, end) = (range[0], range[1]);
        let done = move || {
            format!(
                "{}%",
                100 * ((reader.place.get() + 1).clamp(start, end) - start) / (end - start)
            )
        };
        view! {
            <button
                class="bare"
                type="button"
                style=("--done", done)
                data-testid=format!("story-chapter-{}", start + 1)
                aria-current=move || (start..end).contains(&reader.place.get()).then_some("step")
                on:click=move |_| reader.open(start, None, true)
            >
                <span>{steps[start].chapter.clone()}</span>
            </button>
        }
    };
    view! {
        <h1 class:cover=move || has_chapters && is_start() class:unseen=move || has_chapters && !is_start()>
            <small hidden=has_chapters>{topic}" "</small>
            {title}
        </h1>
        <nav aria-label=word!("Chapters") hidden=!has_chapters>
            {starts.windows(2).map(chapter).collect_view()}
        </nav>
    }
}

#[component]
fn Buttons(reader: Reader, forward: Callback<bool>, place: Memo<Option<Place>>) -> impl IntoView {
    let skips = move || reader.question.read().is_some() && reader.response().picks.is_empty();
    // The last step's own label announces the topic's next lesson. If that one is done, the button leads elsewhere.
    let leaves_topic_early = move || {
        reader.is_at_end()
            && reader.step().link.is_empty()
            && place.get().is_some_and(|place| place.skips_ahead)
    };
    let label = move || match reader.step().next {
        _ if reader.is_trying() => word!("Back to the story"),
        _ if skips() => word!("Skip the question"),
        _ if reader.question.read().is_none() && reader.next_question().is_some() => word!("Next"),
        next if !next.is_empty() && !leaves_topic_early() => next,
        _ if reader.is_at_end() && place.get().is_some_and(|place| place.number == place.count) => {
            word!("Continue: next topic")
        }
        _ if reader.is_at_end() => word!("Continue"),
        _ => word!("Next"),
    };
    // Somebody who clicks through quickly doesn't want to skip a question or leave the page.
    let forward = move |event: ev::MouseEvent| forward.run(event.detail() < 2);
    let take_over = move |_| match reader.tried.get() {
        None => reader.open(reader.place.get(), Some(Vec::new()), false),
        Some(_) => reader.choose("wait".to_owned()),
    };
    let is_first = move || {
        reader.question.read().is_none()
            && reader
                .tried
                .with(|tried| tried.as_ref().map_or(reader.place.get(), Vec::len) == 0)
    };
    view! {
        <div class="story-buttons" class:trying=move || reader.is_trying()>
            <button
                type="button"
                data-testid="story-back"
                aria-disabled=move || is_first().to_string()
                data-repeats
                on:click=move |_| reader.back()
            >
                <span aria-hidden="true">"← "</span>
                {move || if reader.is_trying() { word!("Undo") } else { word!("Back") }}
            </button>
            <button
                class="story-next"
                class:primary=move || !skips()
                type="button"
                data-testid="story-next"
                data-repeats
                on:click=forward
            >
                {label}
                <span aria-hidden="true">" →"</span>
            </button>
            <button type="button" data-testid="story-try" data-repeats=move || reader.is_trying() on:click=take_over>
                {move || if reader.is_trying() { word!("Let time pass") } else { word!("Try it yourself") }}
            </button>
        </div>
    }
}
