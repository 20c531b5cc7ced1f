//! Opens the runs of other programs, also while they go on.

use std::borrow::Cow;
use std::sync::Arc;

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use tabraft::check::text;
use trace_check::{Place, Recording, lines};

use super::Player;
use browser::{clock, deflate};
use model::Code;
use model::api::notice::Cause;
use tab::page::linked_file;
use tab::page::saved_file::{TRACE_BEGINNING, TRACE_MAX, too_large};
use view_model::run::Run;
use view_model::run::trace;
use view_model::text::node_names;

/// Why a file can't be opened.
const NO_TRACE: &str = "The file is neither a recording nor a trace. In the trace of another Raft, each line has a message, or a JSON object like {\"id\": 1, \"state\": \"leader\", \"currentTerm\": 2}.";
/// For how many milliseconds a run is read before the page gets a turn, and how many lines are read
/// between two looks at the clock.
const TURN_MS: f64 = 100.0;
const LINES_AT_ONCE: usize = 64;
/// How often a program that still runs is asked for more, in milliseconds.
const FOLLOW_MS: f64 = 300.0;

fn decode<'a>(name: &str, bytes: &'a [u8]) -> Result<Cow<'a, str>, String> {
    text::decode(bytes, true).map_err(|error| format!("{name} can't be read: {error}."))
}

/// Refuses files that aren't a trace, and looks only at their beginnings for that.
pub(super) async fn check_beginnings(files: &[(String, Vec<u8>)]) -> Result<(), String> {
    let mut is_any_long = false;
    for (name, bytes) in files {
        let beginning = deflate::unpacked_beginning(bytes, TRACE_BEGINNING).await;
        is_any_long |= beginning.len() == TRACE_BEGINNING;
        if Recording::beginning_of(&decode(name, &beginning)?).is_run() {
            return Ok(());
        }
    }
    if is_any_long {
        let mib = TRACE_BEGINNING >> 20;
        return Err(format!(
            "{NO_TRACE} The first such line must be within the first {mib} MiB."
        ));
    }
    // Short files are read as a whole, which also shows whether a compressed one is damaged.
    Ok(())
}

impl Player {
    /// Reads the run of another program, and gives the page turns meanwhile.
    pub(super) async fn read_trace(self, files: Vec<(String, Vec<u8>)>) -> Result<(), String> {
        check_beginnings(&files).await?;
        let (mut names, mut contents) = (Vec::new(), Vec::new());
        let mut room = TRACE_MAX;
        for (name, bytes) in files {
            let unpacked = deflate::unpacked(bytes, room).await;
            let unpacked = unpacked.map_err(|_| format!("{name} is damaged."))?;
            let unpacked = unpacked.ok_or_else(|| too_large(&name))?;
            room -= unpacked.len();
            contents.push(unpacked);
            names.push(name);
        }
        let name = names.join(", ");
        let mut recording = Recording::new(names.clone());
        {
            let texts = names.iter().zip(&contents);
            let texts = texts.map(|(name, bytes)| decode(name, bytes));
            let texts = texts.collect::<Result<Vec<_>, _>>()?;
            let texts: Vec<&str> = texts.iter().map(AsRef::as_ref).collect();
            if !texts
                .iter()
                .any(|text| Recording::beginning_of(text).is_run())
            {
                return Err(NO_TRACE.to_owned());
            }
            let all: usize = texts.iter().map(|text| text.len()).sum();
            let mut done = 0;
            let read = |(place, line): (Place, &str)| {
                recording.read(place, line);
                done += line.len() + 1;
                done as f64 / all as f64
            };
            self.work(&format!("Reading {name}…"), lines(&texts).map(read))
                .await;
        }
        drop(contents);
        recording.finish();
        let run = self
            .prepare_run(&recording, name, node_names::begin())
            .await;
        self.open_run(run?);
        Ok(())
    }

    /// Judges a recording, and prepares its moments.
    async fn prepare_run(
        self,
        recording: &Recording,
        name: String,
        first_id: u64,
    ) -> Result<Run, String> {
        let verdict = recording.judge();
        let mut reader = trace::Reader::new(recording, &verdict, first_id);
        self.work(
            &format!("Preparing {name}…"),
            std::iter::from_fn(|| reader.step()),
        )
        .await;
        let why = verdict.questions.first().filter(|_| recording.is_run());
        let why = why.map(|question| format!("{name} can't be shown, because {question}."));
        reader
            .finish(name)
            .ok_or_else(|| why.unwrap_or(NO_TRACE.to_owned()))
    }

    /// Takes all steps, each of which says which part of the work is done.
    async fn work(self, what: &str, steps: impl Iterator<Item = f64>) {
        let mut rested_ms = clock::ticking_ms();
        for done in steps.step_by(LINES_AT_ONCE) {
            if clock::ticking_ms() - rested_ms > TURN_MS {
                self.reading
                    .set(Some(format!("{what} {} %", (100.0 * done) as u32)));
                TimeoutFuture::new(0).await;
                rested_ms = clock::ticking_ms();
            }
        }
        self.reading.set(None);
    }

    /// Shows the run that the page's address names. If its program still runs, follows it.
    pub async fn open_linked(self, paths: Vec<String>) {
        let followed = self.follow_linked(&paths).await;
        self.reading.set(None);
        if let Err(why) = followed {
            self.client
                .cluster()
                .page
                .notices
                .add(Cause::Error(Code::BadFile), &why);
        }
    }

    async fn follow_linked(self, paths: &[String]) -> Result<(), String> {
        let name = |path: &String| path.rsplit('/').next().unwrap_or_default().to_owned();
        let mut files = Vec::new();
        let mut goes_on = false;
        self.reading.set(Some("Reading the trace…".to_owned()));
        for path in paths {
            let (bytes, more) = linked_file::part(path, 0)
                .await
                .map_err(|error| error.message)?;
            goes_on |= more;
            files.push((name(path), bytes));
        }
        let [path] = paths else {
            return self.read_trace(files).await;
        };
        if !goes_on {
            return self.read_trace(files).await;
        }
        let (mut recording, first_id) = (Recording::new(vec![name(path)]), node_names::begin());
        let (mut read, mut line, mut rest) = (0, 0, Vec::new());
        let mut is_open = false;
        let mut new = files.pop().map(|(_, bytes)| bytes).unwrap_or_default();
        loop {
            read += new.len();
            if read > TRACE_MAX {
                return Err(too_large(&name(path)));
            }
            rest.append(&mut new);
            // The last line may not be complete yet.
            let end = match goes_on {
                true => rest
                    .iter()
                    .rposition(|byte| *byte == b'\n')
                    .map_or(0, |at| at + 1),
                false => rest.len(),
            };
            let began_ms = clock::ticking_ms();
            for text in decode(&name(path), &rest[..end])?.lines() {
                line += 1;
                recording.read(Place { line, file: 0 }, text);
            }
            rest.drain(..end);
            if !goes_on {
                recording.finish();
            }
            if end > 0 || !goes_on {
                let run = self.prepare_run(&recording, name(path), first_id).await;
                match (run, is_open) {
                    // Somebody may have closed it.
                    _ if is_open && !self.shown.foreign.get_untracked() => return Ok(()),
                    (Ok(run), true) => self.continue_run(run),
                    (Ok(run), false) => {
                        self.open_run(run);
                        is_open = true;
                    }
                    (Err(why), _) if !goes_on => return Err(why),
                    (Err(_), _) => self.reading.set(Some("Reading the trace…".to_owned())),
                }
            }
            if !goes_on || is_open && !self.shown.foreign.get_untracked() {
                return Ok(());
            }
            let took_ms = clock::ticking_ms() - began_ms;
            TimeoutFuture::new((took_ms * 5.0).max(FOLLOW_MS) as u32).await;
            (new, goes_on) = linked_file::part(path, read)
                .await
                .map_err(|error| error.message)?;
        }
    }

    /// Shows more of the run that is shown. Whoever looks at its end continues to see its end.
    fn continue_run(self, run: Run) {
        let end_ms = self.latest_ms();
        let is_at_end = untrack(|| self.shown.past_ms()).is_none_or(|at_ms| at_ms >= end_ms);
        self.shown.run.set(Some(Arc::new(run)));
        if is_at_end {
            self.look_at(f64::INFINITY);
        }
    }
}
