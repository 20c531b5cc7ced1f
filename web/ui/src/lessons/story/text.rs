//! The words below the picture: a caption, or a question and its answers.

use leptos::ev::MouseEvent;
use leptos::prelude::*;

use super::input::focus_next;
use super::reader::Reader;
use model::lessons::story::question::{Answer, Question};
use model::word;
use view_model::story::caption::{direction, parts};

#[component]
pub fn Text(reader: Reader) -> impl IntoView {
    let caption = Memo::new(move |before: Option<&String>| match &*reader.scene.read() {
        scene if reader.is_current() && !scene.error.is_empty() => scene.error.clone(),
        _ if !reader.is_trying() => reader
            .question
            .get()
            .map_or(reader.step().caption, |question| question.text),
        _ if !reader.is_current() => before.cloned().unwrap_or_default(),
        scene if reader.is_playing() => scene.remark.clone(),
        scene => format!("{} {}", scene.remark, scene.result),
    });
    let paragraph = |text: String| view! { <p dir=direction(&text)>{emphasized(&text)}</p> };
    let reply = Memo::new(move |_| {
        let is_right = reader
            .response()
            .is_right
            .filter(|_| reader.question.read().is_none())?;
        Some((reader.step().question?, is_right))
    });
    let answer = move |(number, answer): (usize, Answer)| {
        let choose = move |event: MouseEvent| {
            event.stop_propagation();
            // A double click doesn't use up the second try.
            if event.detail() > 1 && reader.has_missed.get() {
                return;
            }
            reader.advance(Some(answer.is_right));
            focus_next(reader);
        };
        let dir = direction(&answer.text);
        view! {
            <button type="button" dir=dir data-testid=format!("story-answer-{number}") on:click=choose>
                {answer.text}
            </button>
        }
    };
    let answers = move || {
        let question = reader
            .question
            .get()
            .filter(|question| !question.answers.is_empty())?;
        Some(view! {
            <div role="group" aria-label=question.text>
                {(1..).zip(question.answers).map(answer).collect_view()}
            </div>
        })
    };
    view! {
        <div class="story-text" tabindex="-1" aria-live="polite" aria-atomic="true" data-testid="story-text">
            {move || reply.get().map(|(question, is_right)| verdict(question, is_right))}
            <Show when=move || reader.has_missed.get()>
                <p class="reply">
                    <strong data-testid="story-verdict" data-claims="right=false">
                        {word!("Not quite. Try again.")}
                    </strong>
                </p>
            </Show>
            // A new element for each caption, because translators rearrange its parts.
            <For each=move || [caption.get()] key=Clone::clone children=paragraph />
            {answers}
        </div>
    }
}

/// Repeats the question, and names its right answer. The picture marks those that are ticks.
fn verdict(question: Question, is_right: bool) -> impl IntoView {
    let words = if is_right {
        word!("Right.")
    } else {
        word!("Not quite.")
    };
    let right = question.answers.iter().find(|answer| answer.is_right);
    let answer = right.map(|right| word!("The answer: {answer}.", answer = right.text));
    let dir = direction(&question.text);
    view! {
        <p class="reply" dir=dir>
            {question.text}
            " "
            <strong class:good=is_right data-testid="story-verdict" data-claims=format!("right={is_right}")>
                {words}
            </strong>
            " "
            <b>{answer}</b>
        </p>
    }
}

fn emphasized(caption: &str) -> impl IntoView + use<> {
    // No line begins with a number or an equals sign, or in the middle of a range or a word with a hyphen.
    let joined = caption.replace('–', "–\u{2060}").replace('-', "-\u{2060}");
    let caption = "=123456789".chars().fold(joined, |text, sign| {
        text.replace(&format!(" {sign}"), &format!("\u{a0}{sign}"))
    });
    let draw = |(place, part): (usize, String)| {
        if place % 2 == 0 {
            part.into_any()
        } else {
            view! { <dfn>{part}</dfn> }.into_any()
        }
    };
    parts(&caption)
        .into_iter()
        .map(str::to_owned)
        .enumerate()
        .map(draw)
        .collect_view()
}
