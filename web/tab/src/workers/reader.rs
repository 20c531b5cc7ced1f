//! The worker that reads disks for display. It exists only while somebody reads.

use std::cell::{Cell, RefCell};

use futures_channel::oneshot;
use futures_util::lock::Mutex;
use gloo_timers::callback::Timeout;

use super::connection::Connection;
use model::ApiError;
use model::protocol::messages::{CommandResult, DiskRequest, FromWorker, Reply, ToWorker};

/// How long the worker stays after a read, in milliseconds.
const IDLE_MS: u32 = 5_000;

#[derive(Default)]
pub struct Reader {
    /// Held during a read.
    turn: Mutex<()>,
    /// The worker between two reads. A read that is cancelled takes the worker with it.
    idle: RefCell<Option<Connection>>,
    idle_timer: RefCell<Option<Timeout>>,
    waiting: RefCell<Option<oneshot::Sender<Reply>>>,
    is_closed: Cell<bool>,
}

impl Reader {
    pub async fn read(&'static self, request: DiskRequest) -> Reply {
        let _turn = self.turn.lock().await;
        if self.is_closed.get() {
            return Err(ApiError::closed());
        }
        let connection = match self.idle.take() {
            Some(connection) => connection,
            None => self.spawn().await?,
        };
        connection.send(&ToWorker::ReadDisk(request))?;
        let result = self.next_reply().await?;
        self.idle.replace(Some(connection));
        self.idle_timer
            .replace(Some(Timeout::new(IDLE_MS, || drop(self.idle.take()))));
        Ok(result)
    }

    /// Terminates the worker, and starts no other.
    pub fn close(&self) {
        self.is_closed.set(true);
        self.idle.take();
        self.waiting.take();
    }

    async fn spawn(&'static self) -> Result<Connection, ApiError> {
        let mut connection = Connection::spawn()?;
        connection.listen(move |message, _| {
            let reply = match message {
                FromWorker::Reply(_, reply) => reply,
                FromWorker::Failed(error) => Err(error),
                _ => Ok(CommandResult::Nothing),
            };
            if let Some(waiting) = self.waiting.take() {
                _ = waiting.send(reply);
            }
        });
        self.next_reply().await?;
        Ok(connection)
    }

    async fn next_reply(&self) -> Reply {
        let (sender, receiver) = oneshot::channel();
        self.waiting.replace(Some(sender));
        receiver.await.unwrap_or_else(|_| Err(ApiError::closed()))
    }
}
