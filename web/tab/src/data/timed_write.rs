//! Tells the views when each of this tab's writes begins and ends.

use crate::state::PageState;
use browser::clock::{cluster_ms, ticking_ms};
use model::{ApiError, Code, Update, WriteEvent};

/// Reports the write's end when it is dropped, so also if its caller gives up.
struct Running {
    page: &'static PageState,
    end: WriteEvent,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.page.updates.publish(Update::Write(self.end));
    }
}

pub async fn timed_write<T>(
    page: &'static PageState,
    write: impl Future<Output = Result<T, ApiError>>,
) -> Result<T, ApiError> {
    let (sent_ms, began_ms) = (cluster_ms(), ticking_ms());
    page.updates
        .publish(Update::Write(WriteEvent::Sent { at_ms: sent_ms }));
    let mut running = Running {
        page,
        end: WriteEvent::Abandoned,
    };
    let result = write.await;
    let at_ms = if page.capabilities.time {
        cluster_ms()
    } else {
        // The wall clock counts only whole milliseconds.
        sent_ms + ticking_ms() - began_ms
    };
    running.end = match &result {
        Ok(_) => WriteEvent::Acknowledged { sent_ms, at_ms },
        Err(error) if error.code == Code::Jumped => WriteEvent::Abandoned,
        Err(_) => WriteEvent::Failed { sent_ms, at_ms },
    };
    result
}
