//! Named locks that behave like the browser's Web Locks.

use std::collections::BTreeMap;

use serde::Deserialize;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Mode {
    Exclusive,
    Shared,
    IfAvailable,
    Steal,
}

/// A connection, and its number for the request.
pub type Ticket = (u64, u64);

/// What a connection must be told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum News {
    Granted,
    Unavailable,
    Stolen,
}

struct Request {
    ticket: Ticket,
    is_shared: bool,
    is_held: bool,
}

/// For each name, the holders and then those that wait.
#[derive(Default)]
pub struct Locks(BTreeMap<String, Vec<Request>>);

impl Locks {
    pub fn request(&mut self, name: String, mode: Mode, ticket: Ticket) -> Vec<(Ticket, News)> {
        let queue = self.0.entry(name).or_default();
        let request = Request {
            ticket,
            is_shared: mode == Mode::Shared,
            is_held: false,
        };
        let mut news = Vec::new();
        match mode {
            Mode::IfAvailable if !queue.is_empty() => news.push((ticket, News::Unavailable)),
            Mode::Steal => {
                let holders = queue.extract_if(.., |it| it.is_held);
                news.extend(holders.map(|it| (it.ticket, News::Stolen)));
                queue.insert(0, request);
            }
            _ => queue.push(request),
        }
        grant(queue, &mut news);
        news
    }

    /// Releases these locks, and withdraws these requests.
    pub fn release(&mut self, is_meant: impl Fn(Ticket) -> bool) -> Vec<(Ticket, News)> {
        let mut news = Vec::new();
        self.0.retain(|_, queue| {
            queue.retain(|it| !is_meant(it.ticket));
            grant(queue, &mut news);
            !queue.is_empty()
        });
        news
    }

    /// The names that are held, or those that are waited for.
    pub fn names(&self, is_held: bool) -> Vec<&String> {
        let all = self.0.iter();
        let wanted = all.filter(|(_, queue)| queue.iter().any(|it| it.is_held == is_held));
        wanted.map(|(name, _)| name).collect()
    }

    pub fn count_of(&self, connection: u64) -> usize {
        self.0
            .values()
            .flatten()
            .filter(|it| it.ticket.0 == connection)
            .count()
    }
}

fn grant(queue: &mut [Request], news: &mut Vec<(Ticket, News)>) {
    let holders = queue.iter().take_while(|it| it.is_shared).count().max(1);
    for request in queue.iter_mut().take(holders).filter(|it| !it.is_held) {
        request.is_held = true;
        news.push((request.ticket, News::Granted));
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const MODES: [Mode; 4] = [
        Mode::Exclusive,
        Mode::Shared,
        Mode::IfAvailable,
        Mode::Steal,
    ];

    proptest! {
        /// Judges only by what the connections are told. A step without a mode ends a connection.
        #[test]
        fn a_lock_is_exclusive_fair_and_never_idle(steps in prop::collection::vec((0..4_u64, 0..6_usize), 0..60)) {
            let mut locks = Locks::default();
            let (mut holders, mut waiting) = (Vec::<(Ticket, Mode)>::new(), Vec::new());
            for (id, (connection, mode)) in (0..).zip(steps) {
                let news = if let Some(&mode) = MODES.get(mode) {
                    waiting.push(((connection, id), mode));
                    locks.request("a".into(), mode, (connection, id))
                } else {
                    holders.retain(|it| it.0.0 != connection);
                    waiting.retain(|it| it.0.0 != connection);
                    locks.release(|it| it.0 == connection)
                };
                for (ticket, news) in news {
                    holders.retain(|it| it.0 != ticket);
                    let Some(place) = waiting.iter().position(|it| it.0 == ticket) else { continue };
                    let request = waiting.remove(place);
                    if news == News::Granted {
                        prop_assert!(place == 0 || request.1 == Mode::Steal);
                        holders.push(request);
                    }
                }
                prop_assert!(holders.len() <= 1 || holders.iter().all(|it| it.1 == Mode::Shared));
                prop_assert!(waiting.is_empty() || !holders.is_empty());
            }
        }
    }
}
