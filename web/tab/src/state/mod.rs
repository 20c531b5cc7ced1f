//! What a page knows about any kind of cluster, besides its status. Nothing here acts on a cluster.

pub mod capabilities;
pub mod events;
pub mod notices;
pub mod progress;
pub mod updates;
pub(crate) mod writes;

use std::cell::{Ref, RefCell};

use futures_channel::oneshot;
use futures_util::lock::Mutex;

use self::capabilities::Capabilities;
use self::events::Events;
use self::notices::Notices;
use self::progress::Progress;
use self::updates::Updates;
use self::writes::Writes;
use crate::leak;
use model::settings::{Settings, layers::Layers};
use model::{ApiError, Code};

type Ready = Result<(), ApiError>;

pub struct PageState {
    /// The cluster's name.
    pub name: String,
    pub capabilities: Capabilities,
    pub updates: &'static Updates,
    pub notices: Notices,
    pub events: Events,
    pub progress: Progress,
    pub(crate) writes: &'static Writes,
    pub(crate) settings: RefCell<Layers>,
    /// Held while the page causes the faults that its address asks for. `tabraft.ready` waits for that.
    pub(crate) preparing: Mutex<()>,
    /// Whether the page has joined the cluster, and the callers that wait to know.
    ready: RefCell<Option<Ready>>,
    waiting: RefCell<Vec<oneshot::Sender<()>>>,
}

impl PageState {
    pub(crate) fn new(settings: Layers, capabilities: Capabilities) -> Self {
        let updates = leak(Updates::default());
        Self {
            name: settings.get().cluster.clone(),
            capabilities,
            updates,
            notices: Notices::new(updates),
            events: Events::new(updates),
            progress: Progress::new(updates),
            writes: Writes::new(updates, capabilities.time),
            settings: RefCell::new(settings),
            preparing: Mutex::default(),
            ready: RefCell::default(),
            waiting: RefCell::default(),
        }
    }

    /// The settings in force.
    pub fn settings(&self) -> Settings {
        self.settings.borrow().get().clone()
    }

    /// Where the settings come from, and what runs.
    pub fn layers(&self) -> Ref<'_, Layers> {
        self.settings.borrow()
    }

    /// Waits until the page has joined the cluster. The error says why it can't.
    pub async fn ready(&self) -> Ready {
        if self.ready.borrow().is_none() {
            let (sender, receiver) = oneshot::channel();
            self.waiting.borrow_mut().push(sender);
            _ = receiver.await;
        }
        self.ready
            .borrow()
            .clone()
            .unwrap_or_else(|| Err(ApiError::closed()))
    }

    /// Fails with `BAD_ARGUMENT` if the URL doesn't say which data to open.
    pub fn check_target(&self) -> Result<(), ApiError> {
        match &self.layers().get().unclear_target {
            Some(why) => Err(ApiError::bad_argument(format!(
                "This tab has not opened any cluster. {why}"
            ))),
            None => Ok(()),
        }
    }

    /// After an error, the page stays closed.
    pub(crate) fn set_ready(&self, result: Ready) {
        if !self.is_closed() {
            self.ready.replace(Some(result));
        }
        // Dropping the senders wakes the receivers.
        self.waiting.take();
    }

    pub fn is_closed(&self) -> bool {
        matches!(*self.ready.borrow(), Some(Err(_)))
    }

    /// Fails with `UNSUPPORTED` unless the cluster offers what the call `what` needs.
    pub(crate) fn check_offered(&self, is_offered: bool, what: &str) -> Result<(), ApiError> {
        is_offered
            .then_some(())
            .ok_or_else(|| self.unsupported(what))
    }

    pub(crate) fn unsupported(&self, what: &str) -> ApiError {
        ApiError::new(
            Code::Unsupported,
            format!("{what} {}", self.capabilities.words.refusal),
        )
    }
}
