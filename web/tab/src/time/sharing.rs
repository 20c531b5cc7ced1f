//! Saves simulated runs as files and links, and opens them.

use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine};
use bytes::Bytes;
use futures_channel::oneshot;
use tabraft::frame::{self, Kind};
use wasm_bindgen_futures::spawn_local;
use web_sys::Blob;

use super::Time;
use crate::page::address::{self, LINK_MAX};
use crate::page::{saved_file, window};
use browser::deflate;
use model::protocol::simulated::ToSimulation;
use model::settings::address::RUN;
use model::{ApiError, Code};

/// The longest run in a link that is opened. It may need a thousand times as much memory.
const LINK_READ_MAX: usize = 2 * LINK_MAX;

impl Time {
    /// The current run of a simulated cluster as a file.
    ///
    /// # Errors
    /// `TOO_LARGE` if the run is too long to be repeated.
    pub(crate) async fn save(&self) -> Result<Bytes, ApiError> {
        let (sender, receiver) = oneshot::channel();
        self.saved.set(Some(sender));
        self.send(&ToSimulation::Save)?;
        let ended = || ApiError::new(Code::Closed, "The simulation has ended.");
        let saved = receiver.await.map_err(|_| ended())?;
        saved.map_err(|why| ApiError::new(Code::TooLarge, why))
    }

    /// A link that opens the current run at the present moment, in any browser, and optionally an
    /// experiment.
    ///
    /// # Errors
    /// `TOO_LARGE`; those of [`address::with`].
    pub(crate) async fn link(&self, experiment: Option<&str>) -> Result<String, ApiError> {
        let experiment = address::experiment_parameter(experiment)?;
        let run = self.save().await?;
        let run = match deflate::deflate(&run).await {
            Ok(small) => BASE64.encode(&small),
            Err(_) => BASE64.encode(&run),
        };
        let mut parameters = vec![("engine", "sim".to_owned())];
        let speed = self.moment().map_or(1.0, |it| it.speed);
        if speed != 1.0 {
            parameters.push(("speed", speed.to_string()));
        }
        parameters.extend(experiment);
        parameters.push((RUN, run));
        let link = address::with(&parameters)?;
        match link.len() {
            0..=LINK_MAX => Ok(link),
            length => Err(ApiError::new(
                Code::TooLarge,
                format!(
                    "This run needs a link of {length} characters, and the limit is {LINK_MAX}. \
                     Save it as a file instead, from the cluster's menu."
                ),
            )),
        }
    }

    /// Opens the run in the page's address, if there is one, and those of links that are pasted
    /// into it later.
    pub(crate) fn open_linked_runs(&'static self) {
        let open = move || {
            let address = address::current();
            let run = address.get(RUN).filter(|_| !address.is_cut());
            self.link_command.set(run.is_none().then_some(0));
            if let Some(run) = run.map(str::to_owned) {
                spawn_local(async move { self.open_linked_run(&run).await });
            }
        };
        open();
        // Only the part after the `#` changes, so the page stays.
        window::on_event("hashchange", move |_| open());
    }

    async fn open_linked_run(&self, run: &str) {
        let loaded = match run_in(run).await {
            Some(bytes) if frame::open(Kind::Simulation, &bytes).is_ok() => {
                self.load_run(bytes.into())
            }
            Some(_) => Err(ApiError::newer_data("the simulation in this link")),
            None => Err(damaged_link()),
        };
        match loaded {
            Ok(()) => self.link_command.set(Some(self.commands.get())),
            Err(error) => self.page.notices.add_error(&error),
        }
    }

    /// Whether the cluster of the page's link is there. A simulated run takes a while, and may be refused.
    pub fn has_opened_link(&self) -> bool {
        let done = self.moment.borrow().commands;
        !self.page.capabilities.time
            || self
                .link_command
                .get()
                .is_some_and(|command| command <= done)
    }

    fn load_run(&self, bytes: Bytes) -> Result<(), ApiError> {
        self.send(&ToSimulation::Load(bytes))
    }

    /// Opens a file with a simulated run. Returns `false` if it is another kind of file.
    ///
    /// # Errors
    /// Those of [`saved_file::read`].
    pub(crate) async fn open_file(&self, file: &Blob) -> Result<bool, ApiError> {
        if !self.page.capabilities.time || !saved_file::is_of(file, Kind::Simulation).await? {
            return Ok(false);
        }
        let bytes = saved_file::read(file, Kind::Simulation, async |_| {}).await?;
        frame::open(Kind::Simulation, &bytes)
            .map_err(|error| saved_file::bad_file(Kind::Simulation, &error, file.size()))?;
        self.load_run(bytes.into())?;
        Ok(true)
    }
}

/// Decodes the run in a link, which may come from a newer build.
async fn run_in(text: &str) -> Option<Vec<u8>> {
    if text.len() > LINK_READ_MAX {
        return None;
    }
    let is_run = |bytes: &Vec<u8>| {
        frame::open(Kind::Simulation, bytes)
            .err()
            .is_none_or(|error| matches!(error, frame::FrameError::Newer { .. }))
    };
    let bytes = BASE64.decode(text).ok()?;
    // The first links weren't compressed.
    if is_run(&bytes) {
        return Some(bytes);
    }
    deflate::inflate(&bytes).await.ok().filter(is_run)
}

fn damaged_link() -> ApiError {
    ApiError::new(
        Code::BadArgument,
        "This link is damaged: the simulation in its parameter “run” can't be read.",
    )
}
