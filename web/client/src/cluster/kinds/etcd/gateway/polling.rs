//! Asks the endpoints for their status about twice a second, as long as a handle to the cluster exists.

use std::rc::{Rc, Weak};

use futures_util::future::join_all;
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::endpoints::{Endpoint, Health, RequestKind, has_quick};
use super::login::{RENEW_MS, TOKEN_YOUNG_MS};
use super::members::Member;
use super::news::News;
use super::probe::{self, Access, Look, Seen};
use super::twins::Sameness;
use super::{Etcd, Inner};
use crate::deadline::Deadline;
use browser::clock::wall_ms;
use model::ApiError;

/// How often to check whether an endpoint is due, in milliseconds.
const TICK_MS: u32 = 125;

impl Etcd {
    /// Connects to the endpoints. With authentication on, etcd may not reveal the cluster's id until a user
    /// signs in, so it may still be unknown.
    ///
    /// # Errors
    /// `FOREIGN_CLUSTER` if the endpoints belong to several clusters; the first endpoint's error if none is
    /// usable. Endpoints that don't answer are retried later.
    pub async fn connect(urls: &[String]) -> Result<Self, ApiError> {
        let me = Self::new(urls);
        let looks = join_all(urls.iter().map(|url| me.look(url))).await;
        let told = looks.iter().flatten().filter(|look| look.cluster != 0);
        let first = told.clone().next().map_or(0, |look| look.cluster);
        for (url, look) in urls.iter().zip(&looks) {
            if let Ok(look) = look
                && ![0, first].contains(&look.cluster)
            {
                return Err(probe::foreign(url, look.cluster, first));
            }
        }
        if looks.iter().all(Result::is_err) {
            let first = looks.into_iter().find_map(Result::err);
            let none = || ApiError::bad_argument("There is no endpoint to ask.");
            return Err(first.unwrap_or_else(none));
        }
        for (url, look) in urls.iter().zip(&looks) {
            me.note_look(url, look.clone());
        }
        for (url, look) in urls.iter().zip(&looks) {
            if let Ok(look) = look {
                me.check_status(url, look, me.known_revision()).await?;
            }
        }
        me.list().await;
        me.note_members();
        keep_asking(Rc::downgrade(&me.0));
        Ok(me)
    }

    /// What is wrong with the listed endpoints.
    pub fn problems(&self) -> Vec<String> {
        let endpoints = self.0.endpoints.borrow();
        let problems = endpoints.iter().filter(|it| it.listed);
        let problems = problems.filter_map(|it| match &it.health {
            Health::Down(why) => Some(why.clone()),
            _ => None,
        });
        problems.collect()
    }

    /// Asks all endpoints.
    pub async fn ask_all(&self) {
        let urls = {
            let endpoints = self.0.endpoints.borrow();
            let urls = endpoints.iter().map(|it| it.url.clone());
            urls.collect::<Vec<_>>()
        };
        join_all(urls.iter().map(|url| self.ask(url))).await;
        self.list().await;
        self.note_members();
    }

    async fn ask(&self, url: &str) {
        let look = self.look(url).await;
        self.note_look(url, look);
    }

    /// Asks an endpoint which member answers there, and for its status.
    async fn look(&self, url: &str) -> Result<Look, ApiError> {
        let revision = self.known_revision();
        let known = self.with_endpoint(url, |it| (it.listed, it.access));
        let (listed, mut access) = known.unwrap_or_default();
        let read = async |access: Access| {
            // The token is sent only to addresses that the user named.
            let token = self.token().filter(|_| listed);
            match access {
                Access::Data => {
                    let keys = self.readable().await;
                    probe::look_by_range(url, token.as_deref(), &keys[0]).await
                }
                _ => probe::look(url, token.as_deref()).await,
            }
        };
        let mut renewed = false;
        let mut look = loop {
            match read(access).await? {
                Seen::Look(look) => break look,
                Seen::Denied if access != Access::Data => access = Access::Data,
                Seen::BadToken if !renewed && self.may_renew() => {
                    renewed = true;
                    let token = self.token();
                    // The next attempt shows whether this worked.
                    drop(
                        self.renew(token.as_deref(), Deadline::after(RENEW_MS))
                            .await,
                    );
                }
                Seen::Denied | Seen::BadToken => {
                    break Look {
                        access: Access::BadToken,
                        ..Look::default()
                    };
                }
            }
        };
        if look.version.is_empty() {
            look.version = match self.version_of(look.member) {
                Some(known) if access == Access::Data => known,
                _ => probe::version(url).await,
            };
        }
        self.check_status(url, &look, revision).await?;
        Ok(look)
    }

    /// The version that a member reported before.
    fn version_of(&self, id: u64) -> Option<String> {
        let members = self.0.members.borrow();
        let told = members.iter().find(|it| it.id == id)?.told.as_ref()?;
        (!told.version.is_empty()).then(|| told.version.clone())
    }

    /// Whether a token that one member doesn't know may be outdated everywhere. It isn't if it was issued a
    /// moment ago and other members accept it.
    fn may_renew(&self) -> bool {
        let endpoints = self.0.endpoints.borrow();
        let can = |kind| has_quick(&endpoints, kind, wall_ms());
        can(RequestKind::SignIn) && (self.token_age() > TOKEN_YOUNG_MS || !can(RequestKind::Read))
    }

    pub(super) fn note_look(&self, url: &str, look: Result<Look, ApiError>) {
        let look = match (look, self.with_endpoint(url, |it| it.sameness.clone())) {
            (_, Some(Sameness::Refuted(error))) => Err(error),
            (Ok(look), _) if look.cluster != 0 && !self.is_ours(look.cluster) => {
                Err(probe::foreign(url, look.cluster, self.identity()))
            }
            (other, _) => other,
        };
        let is_learner = |look: &Look| {
            let members = self.0.members.borrow();
            let listed = members.iter().find(|it| it.id == look.member);
            look.is_learner || listed.is_some_and(|it| it.is_learner)
        };
        let look = look.map(|look| Look {
            is_learner: is_learner(&look),
            ..look
        });
        let news = self.with_endpoint(url, |endpoint| {
            let before = endpoint.health.clone();
            match &look {
                Ok(look) => endpoint.up(look, wall_ms()),
                Err(error) => endpoint.down(error.message.clone(), wall_ms()),
            }
            let changed = endpoint.listed && before != endpoint.health;
            match (&endpoint.health, changed) {
                (Health::Down(why), true) => Some(News::Endpoint(why.clone(), false)),
                (Health::Up, true) if before != Health::New => {
                    Some(News::Endpoint(format!("{url} answers again."), true))
                }
                _ => None,
            }
        });
        if let Some(Some(news)) = news {
            self.tell(news);
        }
        let Ok(look) = look else { return };
        let asks = {
            let endpoints = self.0.endpoints.borrow();
            let asks = |it: &Endpoint| it.listed && it.access == Access::Nothing;
            endpoints.iter().any(asks)
        };
        self.set_asks_who(asks);
        self.note_revision(look.revision);
        if look.leader != 0 && look.term >= self.0.leader.get().0 {
            self.0.leader.set((look.term, look.leader));
        }
        let mut members = self.0.members.borrow_mut();
        match members.iter_mut().find(|it| it.id == look.member) {
            Some(member) => member.told = Some(look),
            None if look.member == 0 => {}
            // It was removed, or will be in the next list.
            None if self.0.is_listed.get() => self.0.list_due_ms.set(0.0),
            None => members.push(Member {
                id: look.member,
                told: Some(look),
                ..Member::default()
            }),
        }
    }
}

/// Keeps asking the endpoints. One that doesn't answer doesn't delay the others.
fn keep_asking(inner: Weak<Inner>) {
    spawn_local(async move {
        loop {
            TimeoutFuture::new(TICK_MS).await;
            let Some(inner) = inner.upgrade() else { return };
            let (now, mut due) = (wall_ms(), Vec::new());
            for endpoint in inner.endpoints.borrow_mut().iter_mut() {
                if endpoint.is_due(now) {
                    endpoint.asked(now);
                    due.push(endpoint.url.clone());
                }
            }
            for url in due {
                let me = Etcd(inner.clone());
                spawn_local(async move {
                    me.ask(&url).await;
                    if now >= me.0.list_due_ms.get() {
                        me.list().await;
                    }
                    me.note_members();
                });
            }
        }
    });
}
