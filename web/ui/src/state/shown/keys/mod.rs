//! Reads keys for the page. Views show what was read here, through [`table`], and make no requests
//! themselves. Only the beginning of each value is read, because a row shows no more.
//!
//! This follows the chosen node with at most two requests per second, one at a time, and fewer
//! while the cluster is busy. The recording keeps what was read. To compare nodes, it looks at
//! their statuses at the same pace. Equal digests mean equal data. Only a node with another
//! digest is asked for its rows: once for each state that it reaches, and only while the table is
//! visible and shows the present.

mod own;
mod table;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use leptos::prelude::*;
use leptos::task::spawn_local;

use self::own::OwnKeys;
use super::Shown;
use crate::state::choice::Choice;
use crate::state::live::Client;
use crate::widgets::signal::set_if_changed;
use browser::{beat, clock};
use model::experiments::load::test_keys::is_test_key;
use model::{ApiError, CallOptions, Consistency, NodeStatus, State, Status};
use tabraft::kv::page::{Query, Row, Values};
use view_model::history::moment::PRESENT;
use view_model::history::readings::{Pair, ROWS_MAX, Source, Then};
use view_model::keys::cells::pair;
use view_model::keys::compare::{self, Compared, Held, Stand, Stands, Versions};
use view_model::summary::machines::hides_leader;

const EVERY: Duration = Duration::from_millis(500);
/// While the cluster is busy: the first with the table in view, the second with it out of view.
const EVERY_BUSY: Duration = Duration::from_secs(1);
const EVERY_UNSEEN: Duration = Duration::from_secs(5);
/// Wait this long after a failure, whether or not the node has changed.
const AFTER_FAILURE: Duration = Duration::from_secs(2);

/// A request for keys. When it changes, the keys are read again.
#[derive(Clone, Debug, PartialEq)]
struct Ask {
    prefix: String,
    node: Option<u64>,
    consistency: Consistency,
    /// Whether nodes are compared, which needs the hashes of the values.
    is_compared: bool,
    /// The node whose rows are read: the chosen one or the leader. 0 while there is none.
    replica: u64,
    /// That node's applied index and digest.
    version: (u64, String),
    /// Why a request would be pointless now.
    obstacle: Option<String>,
}

/// The result of a read.
#[derive(Clone, Debug, Default, PartialEq)]
struct Rows {
    /// `None` if nothing has been read.
    source: Option<Source>,
    /// The node's applied index and digest when it was asked.
    version: (u64, String),
    rows: Vec<Arc<Pair>>,
    more: bool,
    /// If there are more: those of them that this page has written last.
    own: Vec<Arc<Pair>>,
    /// The bytes behind `rows` and `own`, for the form.
    stored: Vec<Row>,
    /// The keys of the last writes in the log, newest first. `None` if the log can't be read.
    newest: Option<Vec<String>>,
    /// The last read, if it has failed.
    error: Option<(Source, ApiError)>,
}

/// The work that is due.
#[derive(Clone, Copy, Default)]
struct Due {
    /// Read the rows of the chosen node.
    read: bool,
    /// Compare the other nodes.
    look: bool,
}

/// What is remembered for comparisons.
#[derive(Default)]
struct Memory {
    prefix: String,
    /// The latest rows of the chosen node.
    shown: Option<Arc<Held>>,
    /// Rows by digest, for the digests that nodes have now.
    known: BTreeMap<String, Arc<Held>>,
    before: Versions,
}

/// The keys as they were read. Cheap to copy.
#[derive(Clone, Copy)]
pub struct KeySource {
    client: Client,
    shown: Shown,
    pub prefix: RwSignal<String>,
    pub choice: Choice,
    /// Whether to compare nodes.
    pub compares: RwSignal<bool>,
    ask: Memo<Ask>,
    latest: RwSignal<Rows>,
    compared: RwSignal<Compared>,
    /// Whether the table is visible.
    pub seen: RwSignal<bool>,
    /// `None` while nothing is in progress. Otherwise the work that has become due in the meantime.
    under_way: StoredValue<Option<Due>>,
    memory: StoredValue<Memory>,
    own: OwnKeys,
    /// Whether *Keep writing* has gone on while the keys were hidden, and so not read.
    has_old_count: StoredValue<bool>,
    /// The key that was typed for the last write.
    pub typed: StoredValue<String>,
}

impl KeySource {
    pub fn new(client: Client, shown: Shown) -> Self {
        let (prefix, choice) = (RwSignal::new(String::new()), Choice::new());
        // Looking at keys must not change a simulated run, as linearizable reads would.
        if shown.capabilities.time {
            choice.consistency.set(Consistency::Stale);
        }
        let (seen, compares) = (RwSignal::new(false), RwSignal::new(false));
        let source = Self {
            client,
            shown,
            prefix,
            choice,
            compares,
            ask: Memo::new(move |_| asked(shown, prefix, choice, compares.get() && seen.get())),
            latest: RwSignal::new(Rows::default()),
            compared: RwSignal::new(Compared::default()),
            seen,
            under_way: StoredValue::new(None),
            memory: StoredValue::new(Memory::default()),
            own: OwnKeys::default(),
            has_old_count: StoredValue::new(false),
            typed: StoredValue::default(),
        };
        Effect::new(move |_| {
            source.ask.track();
            source.outdate();
            source.make_due(Due {
                read: true,
                look: true,
            });
        });
        if shown.capabilities.time {
            Effect::new(move |_| {
                shown.track_jumps();
                source.forget_future();
            });
        }
        // The nodes to compare and their progress, or `None` while the comparison isn't visible.
        let replicas = Memo::new(move |_| {
            (source.compares.get() && seen.get() && !shown.is_past()).then(|| {
                let of = |n: &NodeStatus| (n.id, n.state, n.member, n.applied, n.digest.clone());
                let nodes = |s: &Status| s.nodes.iter().map(of).collect::<Vec<_>>();
                shown.live.status.with(nodes)
            })
        });
        Effect::new(move |_| match replicas.with(Option::is_some) {
            true => source.make_due(Due {
                read: false,
                look: true,
            }),
            false => source.compared.set(Compared::default()),
        });
        source
    }

    pub async fn delete_test_keys(self) -> Result<String, ApiError> {
        self.client
            .cluster()
            .load
            .delete_keys()
            .await
            .map(|()| String::new())
    }

    /// After a jump, the rows may be from a future that no longer happens, and there may be no leader to read others from.
    fn forget_future(self) {
        let rows = match self.shown.live.history.read_value().readings.at(PRESENT) {
            Then::Was(reading) | Then::HadBeen(reading, _) => Rows {
                source: Some((*reading.source).clone()),
                rows: reading.rows.clone(),
                more: reading.more,
                newest: self.latest.read_untracked().newest.clone(),
                ..Rows::default()
            },
            Then::Unread | Then::Forgotten => Rows::default(),
        };
        set_if_changed(self.latest, rows);
        self.make_due(Due {
            read: true,
            look: true,
        });
    }

    /// Records that the keys may have changed.
    fn outdate(self) {
        let now_ms = clock::cluster_ms();
        self.shown
            .live
            .history
            .write_value()
            .readings
            .outdate(now_ms);
    }

    fn make_due(self, due: Due) {
        match self.under_way.get_value() {
            None => self.begin(due),
            Some(before) => self.under_way.set_value(Some(Due {
                read: before.read || due.read,
                look: before.look || due.look,
            })),
        }
    }

    fn is_comparing(self) -> bool {
        let live = self.shown.past.with_untracked(Option::is_none);
        live && self.compares.get_untracked() && self.seen.get_untracked()
    }

    /// Does what is due and, after a pause, what has become due in the meantime.
    fn begin(self, due: Due) {
        let ask = self.ask.get_untracked();
        // Now that it can't be read again, a far older count would look like a loss.
        if ask.obstacle.is_some() && self.has_old_count.get_value() {
            set_if_changed(self.latest, Rows::default());
        }
        if ask.obstacle.is_some() && !self.is_comparing() {
            return self.under_way.set_value(None);
        }
        self.under_way.set_value(Some(Due::default()));
        spawn_local(async move {
            let mut failed = due.read && ask.obstacle.is_none() && self.read(&ask).await;
            let mut open = false;
            if due.look && self.is_comparing() {
                let looked = self.look(&ask, !due.read).await;
                failed |= looked.is_err();
                open = looked.unwrap_or(true);
            }
            let after = match (failed, self.shown.live.busy.get_untracked()) {
                (true, _) => AFTER_FAILURE,
                (_, false) => beat::until_next(EVERY),
                (_, true) if self.seen.get_untracked() => EVERY_BUSY,
                (_, true) => EVERY_UNSEEN,
            };
            let next = move || {
                let meanwhile = self.under_way.get_value().unwrap_or_default();
                let due = Due {
                    read: meanwhile.read || failed,
                    look: meanwhile.look || meanwhile.read || failed || open,
                };
                match due.read || due.look {
                    true => self.begin(due),
                    false => self.under_way.set_value(None),
                }
            };
            set_timeout(next, after);
        });
    }

    fn options(self, ask: &Ask) -> CallOptions {
        let is_simulated = self.shown.capabilities.time;
        CallOptions {
            node: is_simulated.then_some(ask.replica).or(ask.node),
            consistency: ask.consistency,
            ..CallOptions::default()
        }
    }

    /// Reads the whole value of a listed key, from the node whose keys are listed.
    pub async fn read_whole(self, key: &str) -> Result<Option<Row>, ApiError> {
        let options = self.options(&self.ask.get_untracked());
        own::read_key(&self.client.cluster(), key, Values::Whole, options).await
    }

    /// Reads the keys, then shows and records the answer. Returns whether that must be done again,
    /// because it failed or nobody can see the page.
    async fn read(self, ask: &Ask) -> bool {
        let is_unseen = !self.shown.is_visible.get_untracked();
        self.has_old_count.set_value(
            is_unseen
                && (self.has_old_count.get_value()
                    || self.shown.live.ledger.read_untracked().is_on),
        );
        if is_unseen {
            return true;
        }
        let cluster = self.client.cluster();
        let options = self.options(ask);
        let values = match ask.is_compared {
            true => Values::HashedPreviews,
            false => Values::Previews,
        };
        let query = Query::new(&ask.prefix, ROWS_MAX as u32, values);
        let found = cluster.data.page(query, options).await;
        let failed = found.is_err();
        let source = Source {
            prefix: ask.prefix.clone(),
            node: ask.node,
            stale: ask.consistency == Consistency::Stale,
        };
        let next = match found {
            Ok(page) => {
                let held = ask.is_compared.then(|| Arc::new(Held::new(&page)));
                self.memory.update_value(|memory| {
                    memory.attend_to(&ask.prefix);
                    memory.shown = held;
                });
                let is_left_out = |key: &str| {
                    let last = page.rows.last().filter(|_| page.has_more);
                    key.starts_with(&ask.prefix)
                        && last.is_some_and(|last| key.as_bytes() > &last.key[..])
                };
                let buried = async {
                    let has_test_keys = page
                        .rows
                        .iter()
                        .any(|row| str::from_utf8(&row.key).is_ok_and(is_test_key));
                    let control = cluster
                        .control()
                        .ok()
                        .filter(|_| has_test_keys && page.has_more)?;
                    control.nodes.other_keys(ask.replica).await.ok()
                };
                let own = [
                    buried.await.unwrap_or_default(),
                    vec![self.typed.get_value()],
                ]
                .concat();
                let newest = async {
                    let nodes = &cluster.control().ok()?.nodes;
                    nodes.newest_keys(ask.replica).await.ok()
                };
                let newest = newest.await;
                let own = self.own.read(&cluster, own, options, is_left_out).await;
                Rows {
                    source: Some(source.clone()),
                    version: ask.version.clone(),
                    newest,
                    stored: page.rows.iter().chain(&own).cloned().collect(),
                    own: own.iter().map(pair).collect(),
                    rows: page.rows.iter().map(pair).collect(),
                    more: page.has_more,
                    error: None,
                }
            }
            // Keep the old rows, greyed out.
            Err(error) => {
                self.memory.update_value(|memory| memory.shown = None);
                Rows {
                    error: Some((source.clone(), error)),
                    ..self.latest.get_untracked()
                }
            }
        };
        if !failed {
            let (now_ms, history) = (clock::cluster_ms(), self.shown.live.history);
            history
                .write_value()
                .readings
                .add(now_ms, source, next.rows.clone(), next.more);
            // The node has changed in the meantime, and the answer may not include that.
            if self.under_way.get_value().is_some_and(|due| due.read) {
                self.outdate();
            }
        }
        set_if_changed(self.latest, next);
        failed
    }

    /// Compares the other nodes, and reads the rows that aren't known yet. `settled` means that
    /// the rows in the table were read a while ago and nothing has been applied there since.
    /// Returns whether to look again soon, even if no node reports any change.
    ///
    /// # Errors
    /// The first error of the requests to nodes. The rows of the others are shown anyway.
    async fn look(self, ask: &Ask, settled: bool) -> Result<bool, ApiError> {
        if !self.shown.is_visible.get_untracked() {
            return Ok(true);
        }
        let nodes = self.shown.live.status.with_untracked(|s| s.nodes.clone());
        let stands = self.memory.try_update_value(|memory| {
            memory.attend_to(&ask.prefix);
            if ask.obstacle.is_some() {
                memory.shown = None;
            }
            let stands = Stands::new(&nodes, ask.replica, Some(&memory.before))?;
            memory.before = stands.versions(&nodes);
            let told = |digest: &String| nodes.iter().any(|n| n.digest == *digest);
            memory.known.retain(|digest, _| told(digest));
            if let (true, Some(shown)) = (settled, &memory.shown) {
                memory.known.insert(ask.version.1.clone(), shown.clone());
            }
            Some(stands)
        });
        let Some(Some(stands)) = stands else {
            self.compared.set(Compared::default());
            return Ok(true);
        };
        self.show(&stands, settled);

        // Nodes with the same digest have the same rows, so only one of them is asked.
        let unread: BTreeMap<_, _> = self.memory.with_value(|memory| {
            let unread = stands.others.iter().filter(|other| {
                let is_known = other.digest.is_empty() || memory.known.contains_key(&other.digest);
                other.stand.differs() && !other.paused && !is_known
            });
            unread
                .map(|other| (other.digest.clone(), other.id))
                .collect()
        });
        let mut problem = None;
        if !unread.is_empty() {
            let cluster = self.client.cluster();
            let answers = unread.into_iter().map(async |(digest, id)| {
                let options = CallOptions {
                    node: Some(id),
                    consistency: Consistency::Stale,
                    ..CallOptions::default()
                };
                let query = Query::new(&ask.prefix, ROWS_MAX as u32, Values::HashedPreviews);
                (digest, id, cluster.data.page(query, options).await)
            });
            for (digest, id, found) in join_all(answers).await {
                match found {
                    Ok(page) if self.stands_at(id, &digest) => {
                        self.memory.update_value(|memory| {
                            memory.known.insert(digest, Arc::new(Held::new(&page)));
                        });
                    }
                    // It has moved on in the meantime, and its new status leads to another look.
                    Ok(_) => {}
                    Err(error) => problem = problem.or(Some(error)),
                }
            }
            self.show(&stands, settled);
        }
        if let Some(error) = problem {
            return Err(error);
        }
        let moving = stands
            .others
            .iter()
            .any(|other| other.stand == Stand::Moving);
        Ok(moving || !settled)
    }

    fn stands_at(self, id: u64, digest: &str) -> bool {
        let here = |s: &Status| s.nodes.iter().any(|n| n.id == id && n.digest == digest);
        self.shown.live.status.with_untracked(here)
    }

    fn show(self, stands: &Stands, settled: bool) {
        let next = self.memory.with_value(|memory| {
            compare::compare(stands, memory.shown.as_deref(), &memory.known, settled)
        });
        set_if_changed(self.compared, next);
    }
}

impl Memory {
    /// Forgets the rows of another prefix, because they say nothing about this one.
    fn attend_to(&mut self, prefix: &str) {
        if self.prefix != prefix {
            prefix.clone_into(&mut self.prefix);
            self.known.clear();
            self.shown = None;
        }
    }
}

fn asked(shown: Shown, prefix: RwSignal<String>, choice: Choice, is_compared: bool) -> Ask {
    let (node, consistency) = (choice.node.get(), choice.consistency.get());
    shown.live.status.with(|status| {
        let id = match node {
            Some(id) => id,
            // Any member can forward to the leader, even to one that this page can't reach.
            None if !shown.capabilities.control => {
                let running = status.nodes.iter().filter(|n| n.state == State::Running);
                let furthest = running.max_by_key(|n| n.applied);
                furthest.map_or(status.leader, |n| n.id)
            }
            None => status.leader,
        };
        let replica = status.nodes.iter().find(|n| n.id == id);
        let obstacle = match replica {
            None => Some("Waiting for a leader.".to_owned()),
            Some(n) if n.state != State::Running && node.is_none() => {
                Some("Waiting for a leader.".to_owned())
            }
            Some(n) if n.state != State::Running => Some(format!("Node {id} is not running.")),
            Some(_)
                if consistency == Consistency::Linearizable
                    && status.leader == 0
                    && !hides_leader(status) =>
            {
                Some("Waiting for a leader.".to_owned())
            }
            Some(_) => None,
        };
        let version = replica
            .map(|n| (n.applied, n.digest.clone()))
            .unwrap_or_default();
        Ask {
            prefix: prefix.get(),
            node,
            consistency,
            is_compared,
            replica: id,
            version,
            obstacle,
        }
    })
}
