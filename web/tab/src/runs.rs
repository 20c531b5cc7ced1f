//! Saves and opens runs as files. The page's views record them and show them.

use std::cell::{Cell, OnceCell};
use std::rc::Rc;

use futures_util::future::LocalBoxFuture;
use tabraft::frame::{FrameError, Kind};
use wasm_bindgen::JsCast;
use web_sys::{Blob, File};

use crate::page::download::Download;
use crate::page::files;
use crate::page::saved_file::{self, TRACE_BEGINNING, bad_file};
use crate::state::PageState;
use crate::time::Time;
use model::{ApiError, Code};

/// Records what the page sees, and shows saved runs.
pub trait Recorder {
    /// Everything recorded from the live cluster. `build` is the build that saves it.
    fn export(&self, build: String) -> Vec<u8>;

    /// Shows a saved run in place of the live cluster.
    ///
    /// # Errors
    /// What is wrong with the file. Then nothing is changed.
    fn open(&self, bytes: &[u8]) -> Result<(), FrameError>;

    /// Shows the run of another program, from the files that its nodes have written. Each has a
    /// name.
    ///
    /// # Errors
    /// Why the files aren't such a run. Then nothing is changed.
    fn open_trace(&self, files: Vec<(String, Vec<u8>)>) -> LocalBoxFuture<'_, Result<(), String>>;

    /// Checks that files which begin like this can be such a run.
    ///
    /// # Errors
    /// Why they can't.
    fn check_trace<'a>(
        &self,
        beginnings: &'a [(String, Vec<u8>)],
    ) -> LocalBoxFuture<'a, Result<(), String>>;

    /// Shows the live cluster again.
    fn close(&self);
}

pub struct Runs {
    page: &'static PageState,
    time: &'static Time,
    recorder: OnceCell<Rc<dyn Recorder>>,
    /// Whether `close` was called after the last call that opens a file.
    is_closed: Cell<bool>,
}

impl Runs {
    pub(crate) fn new(page: &'static PageState, time: &'static Time) -> Self {
        Self {
            page,
            time,
            recorder: OnceCell::new(),
            is_closed: Cell::new(false),
        }
    }

    pub fn set_recorder(&self, recorder: Rc<dyn Recorder>) {
        self.recorder.get_or_init(|| recorder);
    }

    fn recorder(&self) -> Result<Rc<dyn Recorder>, ApiError> {
        let recorder = self.recorder.get().cloned();
        recorder.ok_or_else(|| ApiError::new(Code::Closed, "There is nothing to save yet."))
    }

    /// What this page has seen, as a file. For a simulated cluster, the file has everything that
    /// determines the run, so that others can continue it.
    ///
    /// # Errors
    /// `BROWSER`; `CLOSED`: the page doesn't show anything yet; `TOO_LARGE`: the simulated run is
    /// too long.
    pub async fn export(&self) -> Result<Download, ApiError> {
        let bytes = match self.page.capabilities.time {
            true => self.time.save().await?,
            false => self.recorder()?.export(files::build()).into(),
        };
        let day = String::from(js_sys::Date::new_0().to_iso_string());
        let minute: String = day.chars().take(16).filter(|it| *it != ':').collect();
        Download::new(
            format!("tabraft-{}-run-{minute}.tbrf", self.page.name),
            &bytes,
        )
    }

    /// Shows a saved run in place of the live cluster, which continues to run. A simulated run
    /// replaces the simulated cluster.
    ///
    /// # Errors
    /// `BAD_FILE` with what is wrong. Then nothing is changed. `BROWSER`.
    pub async fn open(&self, file: &Blob) -> Result<(), ApiError> {
        self.unless_closed(self.read_file(file)).await
    }

    /// Reading a file takes time. If `close` is called meanwhile, the page must end up showing the live cluster.
    async fn unless_closed(
        &self,
        open: impl Future<Output = Result<(), ApiError>>,
    ) -> Result<(), ApiError> {
        self.is_closed.set(false);
        open.await?;
        if self.is_closed.get() {
            self.close()?;
        }
        Ok(())
    }

    async fn read_file(&self, file: &Blob) -> Result<(), ApiError> {
        let recorder = self.recorder()?;
        if self.time.open_file(file).await? {
            return Ok(());
        }
        if !saved_file::is_ours(file).await? {
            return self.read_trace(std::slice::from_ref(file)).await;
        }
        let bytes = saved_file::read(file, Kind::Run, async |_| {}).await?;
        let wrong = |error| bad_file(Kind::Run, &error, bytes.len() as f64);
        recorder.open(&bytes).map_err(wrong)
    }

    /// Shows the run of another program, from the files that its nodes have written.
    ///
    /// # Errors
    /// `BAD_FILE` with what is wrong. Then nothing is changed. `BROWSER`.
    pub async fn open_trace(&self, files: &[Blob]) -> Result<(), ApiError> {
        self.unless_closed(self.read_trace(files)).await
    }

    async fn read_trace(&self, files: &[Blob]) -> Result<(), ApiError> {
        let recorder = self.recorder()?;
        let refused = |why| ApiError::new(Code::BadFile, why);
        let (mut read, mut size) = (Vec::new(), 0.0);
        for (place, file) in files.iter().enumerate() {
            let name = file.dyn_ref::<File>().map(File::name);
            let name = name.unwrap_or_else(|| format!("file {}", place + 1));
            size += file.size();
            if size > saved_file::TRACE_MAX as f64 {
                return Err(refused(saved_file::too_large(&name)));
            }
            let beginning = saved_file::slice(file, 0.0, TRACE_BEGINNING as f64).await?;
            read.push((name, beginning));
        }
        if size > TRACE_BEGINNING as f64 {
            recorder.check_trace(&read).await.map_err(refused)?;
            for ((_, bytes), file) in read.iter_mut().zip(files) {
                *bytes = saved_file::read_all(file).await?;
            }
        }
        recorder.open_trace(read).await.map_err(refused)
    }

    /// Shows the live cluster again.
    ///
    /// # Errors
    /// `CLOSED`: the page doesn't show anything yet.
    pub fn close(&self) -> Result<(), ApiError> {
        self.is_closed.set(true);
        self.recorder()?.close();
        Ok(())
    }
}
