//! The visitor's writes that got no answer, and what became of them.

use std::rc::Rc;

use leptos::prelude::*;

use super::live::Client;
use browser::clock::cluster_ms;
use model::outcome::{Missing, WriteOutcome};
use model::{ApiError, Update};
use tab::page::window;
use view_model::sent_writes::SentWrites;
use view_model::write_result::{RequestKind, UnansweredWrite};

/// The tab provides this as a context, for both the full page and a node's view.
#[derive(Clone, Copy)]
pub struct UnansweredWrites {
    client: Client,
    /// Also has the writes whose calls still wait.
    pub sent: RwSignal<SentWrites>,
    /// Oldest first.
    pub list: RwSignal<Vec<UnansweredWrite>>,
}

impl UnansweredWrites {
    pub fn provide(client: Client) {
        let writes = Self {
            client,
            sent: RwSignal::default(),
            list: RwSignal::default(),
        };
        if client.capabilities().time {
            let updates = &client.cluster().page.updates;
            updates.subscribe(Rc::new(move |update| {
                if let Update::Jumped { keeps_ms, .. } = update {
                    writes.change(&mut |sent| sent.on_jump(*keeps_ms));
                }
            }));
        }
        writes.follow_across_reloads();
        provide_context(writes);
    }

    fn follow_across_reloads(self) {
        let Ok(control) = self.client.cluster().control() else {
            return;
        };
        let outcomes = &control.outcomes;
        for (earlier, write) in outcomes.take_earlier::<UnansweredWrite>() {
            let mut ticket = 0;
            self.change(&mut |sent| ticket = sent.on_reloaded(write.clone()));
            let on_outcome = move |outcome| self.set_outcome(ticket, outcome);
            outcomes.follow_earlier(ticket, earlier, Box::new(on_outcome));
        }
        window::on_event("pagehide", move |_| {
            let open = self.sent.read_untracked().left_open(cluster_ms());
            outcomes.store_for_reload(open, |write| write.number);
        });
    }

    fn set_outcome(self, ticket: u64, outcome: Option<WriteOutcome>) {
        self.change(&mut |sent| sent.on_outcome(ticket, outcome.clone(), cluster_ms()));
    }

    pub fn get() -> Self {
        expect_context()
    }

    /// Follows a write that is about to be sent, and returns its [ticket](model::CallOptions::ticket). `on_outcome` gets each
    /// result of asking the nodes. Call [`Self::finish`] when the call has ended.
    pub fn follow(
        self,
        key: &str,
        label: &str,
        kind: RequestKind,
        on_outcome: Box<dyn Fn(&WriteOutcome)>,
    ) -> u64 {
        let mut ticket = 0;
        self.change(&mut |sent| ticket = sent.on_sent(label.to_owned(), kind, cluster_ms()));
        let set_outcome = move |outcome: Option<WriteOutcome>| {
            outcome.as_ref().inspect(|outcome| on_outcome(outcome));
            self.set_outcome(ticket, outcome);
        };
        match self.client.cluster().control() {
            Ok(control) => control.outcomes.follow(ticket, key, Box::new(set_outcome)),
            Err(_) => set_outcome(Some(WriteOutcome::Unknown(Missing::Logs))),
        }
        ticket
    }

    /// `error` is `None` if the write was answered.
    pub fn finish(self, ticket: u64, error: Option<&ApiError>) {
        let is_unsent = || {
            let control = self.client.cluster().control();
            control.is_ok_and(|control| control.outcomes.is_unsent(ticket))
        };
        let error = error.filter(|error| !error.says_nothing_happened() && !is_unsent());
        self.change(&mut |sent| match error {
            Some(error) => sent.on_failed(ticket, error, cluster_ms()),
            None => sent.forget(ticket),
        });
    }

    fn change(self, change: &mut dyn FnMut(&mut SentWrites)) {
        let mut sent = self.sent.write();
        change(&mut sent);
        while let Some(ticket) = sent.take_released() {
            if let Ok(control) = self.client.cluster().control() {
                control.outcomes.stop(ticket);
            }
        }
        let unanswered = || sent.unanswered().map(|sent| &sent.write);
        if !unanswered().eq(self.list.read_untracked().iter()) {
            self.list.set(unanswered().cloned().collect());
        }
    }
}
