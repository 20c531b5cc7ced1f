//! Makes the writes of the experiment `endurance`, and keeps its rows of the ledger. The experiment's script decides whom to kill.
//!
//! Only stored figures are shown. So whichever tab goes on, even after a killed browser, checks every write that was counted.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use browser::clock::wall_ms;
use futures_util::lock::Mutex;
use model::experiments::ledger::TICK_MS;
use model::experiments::ledger::deaths::{Deaths, Ends, Figures};
use model::experiments::ledger::writes::{Waits, Writes};
use model::{ApiError, CallOptions, Code, Status, Update};
use serde::Deserialize;
use storage::ledger::{self, Row};
use tabraft::wire::SCAN_MAX;

use super::peers::Peers;
use super::timer::Timer;
use crate::data::Data;
use crate::error::browser_error;
use crate::leak;
use model::recording::event::EventCode;

/// A killed node may return in any tab. So after a node has moved, people get this many milliseconds to close its tab.
const PAUSE_MS: f64 = 10_000.0;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Board {
    pub figures: Figures,
    pub stage: Stage,
    /// What the run is doing, if that isn't obvious.
    pub note: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Stage {
    #[default]
    Writing,
    Reading,
    Done,
}

pub struct Endurance {
    peers: &'static Peers,
    writes: RefCell<Writes>,
    deaths: RefCell<Deaths>,
    ends: RefCell<Ends>,
    waits: RefCell<Waits>,
    writing: Mutex<()>,
    timer: RefCell<Option<Timer>>,
    paused_until_ms: Cell<f64>,
    board: RefCell<Option<Board>>,
}

impl Endurance {
    /// A run can move to any tab, so each notes the last ends from its beginning.
    pub(super) fn new(peers: &'static Peers) -> &'static Self {
        let me = leak(Self {
            peers,
            writes: RefCell::default(),
            deaths: RefCell::default(),
            ends: RefCell::default(),
            waits: RefCell::default(),
            writing: Mutex::default(),
            timer: RefCell::default(),
            paused_until_ms: Cell::default(),
            board: RefCell::default(),
        });
        peers.page.updates.subscribe(Rc::new(|update| match update {
            Update::Points(points) => points
                .iter()
                .for_each(|point| me.ends.borrow_mut().add(point)),
            Update::Event(event) if event.code == Some(EventCode::HandedOver) => me.pause(),
            Update::Event(event) if event.code == Some(EventCode::TabClosed) => {
                me.paused_until_ms.set(0.0)
            }
            _ => {}
        }));
        me
    }

    /// Replaces the last run.
    pub async fn begin(&self, prefix: &str, target: usize) -> Result<(), ApiError> {
        self.change(&self.deaths, &|deaths| *deaths = Deaths::new(target))
            .await?;
        self.change(&self.writes, &|writes| {
            *writes = Writes {
                prefix: prefix.to_owned(),
                ..Writes::default()
            }
        })
        .await
    }

    /// Goes on with the stored run in this tab.
    pub async fn open(&'static self, prefix: &str) -> Result<(), ApiError> {
        self.writes
            .replace(ledger::read(&self.peers.page.name).await?);
        self.deaths
            .replace(ledger::read(&self.peers.page.name).await?);
        if self.writes.borrow().prefix != prefix {
            return Err(ApiError::new(
                Code::NothingStored,
                "The ledger of this run is gone.",
            ));
        }
        self.waits.take();
        let timer = Timer::start(TICK_MS, |_| self.waits.borrow_mut().tick(wall_ms()));
        self.timer.replace(Some(
            timer.map_err(browser_error("The run's timer did not start"))?,
        ));
        Ok(())
    }

    async fn change<T: Row>(
        &self,
        row: &RefCell<T>,
        change: &dyn Fn(&mut T),
    ) -> Result<(), ApiError> {
        let identity = self.peers.connected().await?.identity;
        row.replace(ledger::change(&self.peers.page.name, identity, change).await?);
        Ok(())
    }

    /// Makes the next write, or repeats one that has failed. Calls `on_sent` when it begins.
    pub async fn write(&self, data: &Data, on_sent: impl FnOnce()) -> Result<(), ApiError> {
        let _turn = self.writing.lock().await;
        let number = self.writes.borrow().acknowledged;
        let key = self.writes.borrow().key(number);
        self.waits.borrow_mut().on_sent(wall_ms());
        on_sent();
        data.put(&key, number.to_string().into(), CallOptions::default())
            .await?;
        self.waits.borrow_mut().on_acknowledged(wall_ms());
        self.change(&self.writes, &|writes| writes.on_acknowledged(&key))
            .await
    }

    /// Reads all writes back, or only the new ones.
    pub async fn read_back(&self, data: &Data, all: bool) -> Result<(), ApiError> {
        let before = self.writes.borrow().clone();
        for numbers in before.scans(if all { 0 } else { before.checked }) {
            let pairs = data
                .scan(
                    &before.scan_prefix(numbers.start),
                    SCAN_MAX,
                    CallOptions::default(),
                )
                .await?;
            self.change(&self.writes, &|writes| {
                writes.on_scan(numbers.clone(), &pairs)
            })
            .await?;
        }
        Ok(())
    }

    pub async fn plan(&self, victims: &[u64], wipes: bool) -> Result<(), ApiError> {
        self.change(&self.deaths, &|deaths| deaths.plan(victims, wipes))
            .await
    }

    /// Notes the deaths up to a status in which the cluster works. Without one, the run has given up.
    pub async fn account(&self, working: Option<Status>) -> Result<Figures, ApiError> {
        let wait_ms = self.waits.borrow_mut().take();
        self.change(&self.deaths, &|deaths| match &working {
            Some(status) => deaths.on_working(status, &self.ends.borrow(), wait_ms),
            None => deaths.on_given_up(),
        })
        .await?;
        Ok(self.figures())
    }

    fn figures(&self) -> Figures {
        Figures::new(&self.writes.borrow(), &self.deaths.borrow())
    }

    /// Pauses the kills for a while.
    pub fn pause(&self) {
        self.paused_until_ms.set(wall_ms() + PAUSE_MS);
    }

    pub fn pause_left_ms(&self) -> f64 {
        (self.paused_until_ms.get() - wall_ms()).max(0.0)
    }

    pub fn show(&self, stage: Stage, note: String) -> Figures {
        let figures = self.figures();
        self.set_board(Some(Board {
            figures: figures.clone(),
            stage,
            note,
        }));
        figures
    }

    pub fn close(&self) {
        self.set_board(None);
    }

    fn set_board(&self, board: Option<Board>) {
        if board
            .as_ref()
            .is_none_or(|board| board.stage != Stage::Writing)
        {
            self.timer.take();
        }
        self.board.replace(board);
        self.peers.page.updates.publish(Update::Endurance);
    }

    pub fn board(&self) -> Option<Board> {
        self.board.borrow().clone()
    }
}
