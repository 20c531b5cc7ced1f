//! The members: their list, their numbers and their addresses.

use std::mem::take;

use model::ApiError;

use crate::cluster::{Cluster, Event};
use crate::endpoints::{Endpoint, Health};
use crate::fault::{Failure, Fault};
use crate::json::Response;
use crate::probe::{Access, Report};

/// How often to read the list of members, in milliseconds.
pub const LIST_EVERY_MS: f64 = 2_000.0;
/// The same after etcd has refused to return it.
const LIST_DENIED_MS: f64 = 30_000.0;
/// How many addresses of a member are tried.
const URLS_MAX: usize = 4;

/// A member, as last reported.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Member {
    /// Counts from 1, initially in the order of the names.
    pub number: u64,
    pub id: u64,
    pub name: String,
    /// Where it answers or is being asked.
    pub url: String,
    /// The client addresses that it advertises.
    pub urls: Vec<String>,
    pub is_learner: bool,
    /// Whether it answers this page.
    pub answers: bool,
    /// Its last report; empty before the first one.
    pub report: Report,
    /// Why its current status is unknown; empty if it is known.
    pub problem: String,
}

impl Cluster {
    pub fn member(&self, id: u64) -> Option<&Member> {
        self.members.iter().find(|member| member.id == id)
    }

    /// etcd's id of a member.
    pub fn member_id(&self, number: u64) -> Result<u64, ApiError> {
        let found = self.members.iter().find(|member| member.number == number);
        Ok(found.ok_or_else(|| ApiError::no_such_node(number))?.id)
    }

    /// Handles the outcome of a request for the list of members.
    pub fn on_list(&mut self, url: &str, list: Result<Response, Failure>, now: f64) {
        let list = match list {
            Ok(list) if self.check_id(url, list.header.cluster_id.0).is_ok() => list,
            // etcd 3.5.28 and 3.6.9 return it only to users with the role root.
            Err(Failure::Error { code, message })
                if matches!(Fault::new(code, &message), Fault::Refused(_)) =>
            {
                return self.list_due_ms = now + LIST_DENIED_MS;
            }
            _ => return,
        };
        let members = list.members.into_iter().map(|listed| {
            let urls = listed.client_urls.iter();
            let urls = urls.filter(|url| url.starts_with("http")).take(URLS_MAX);
            Member {
                id: listed.id.0,
                name: listed.name,
                is_learner: listed.is_learner,
                urls: urls.map(|url| url.trim_end_matches('/').into()).collect(),
                ..self.member(listed.id.0).cloned().unwrap_or_default()
            }
        });
        self.members = members.collect();
        self.has_list = true;
    }

    /// Numbers the members and updates their addresses and status. A member that answers at none of
    /// the endpoints is asked at the addresses that it advertises, but only for its status and
    /// without a token.
    pub fn update_members(&mut self) {
        let mut members = take(&mut self.members);
        members.sort_by(|a, b| (&a.name, a.id).cmp(&(&b.name, b.id)));
        for member in &mut members {
            let next = self.numbers.len() as u64 + 1;
            member.number = *self.numbers.entry(member.id).or_insert(next);
        }
        members.sort_by_key(|member| member.number);
        self.endpoints.retain_mut(|endpoint| {
            let is_gone = members.iter().all(|member| member.id != endpoint.member);
            endpoint.is_spare = self.has_list && endpoint.member != 0 && is_gone;
            endpoint.listed
                || members
                    .iter()
                    .any(|known| known.urls.contains(&endpoint.url))
        });
        for member in &mut members {
            for url in &member.urls {
                self.add_endpoint(url, false);
            }
            locate(member, &mut self.endpoints);
        }
        self.members = members;
        self.events.push(Event::Polled);
    }
}

/// Updates the address and status of a member. If it has several addresses, one that answers is
/// enough, and the others needn't be asked.
fn locate(member: &mut Member, endpoints: &mut [Endpoint]) {
    let (id, urls) = (member.id, &member.urls);
    let is_own = |endpoint: &Endpoint| match endpoint.member {
        // It isn't known which member answers there.
        0 => urls.contains(&endpoint.url),
        answered => answered == id,
    };
    let own = endpoints.iter().filter(|endpoint| is_own(endpoint));
    let best = own.max_by_key(|own| (own.is_up(), own.listed, own.health == Health::New));
    let Some(best) = best.cloned() else {
        member.answers = false;
        member.problem = if urls.is_empty() {
            "It has not announced an address for clients.".into()
        } else {
            "Another member answers at the address that it advertises.".into()
        };
        return;
    };
    member.answers = best.is_up();
    member.url.clone_from(&best.url);
    member.problem = match (&best.health, best.access) {
        (Health::Down(why), _) => why.clone(),
        (Health::New, _) | (Health::Up, Access::Status) => String::new(),
        (Health::Up, Access::Data) => "It does not tell this user its status or who leads.".into(),
        (Health::Up, Access::BadToken) => "It does not know that this page has signed in.".into(),
        (Health::Up, Access::Nothing) if best.listed => {
            "It shows its status only to signed-in users. Sign in.".into()
        }
        (Health::Up, Access::Nothing) => format!(
            "It shows its status only to signed-in users, and the page sends no token to addresses \
             that you did not name. Add {} to the endpoints.",
            best.url
        ),
    };
    for other in endpoints.iter_mut().filter(|endpoint| is_own(endpoint)) {
        other.is_spare |= best.is_up() && !other.listed && other.url != best.url;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::tests::report;

    #[test]
    fn only_a_lasting_refusal_puts_off_the_next_list() {
        for (code, message, due_ms) in [
            (16, "invalid auth token", 0.0),
            (14, "no leader", 0.0),
            (7, "permission denied", LIST_DENIED_MS),
        ] {
            let (mut cluster, message) = (Cluster::default(), message.to_owned());
            cluster.on_list("e1", Err(Failure::Error { code, message }), 0.0);
            assert_eq!(cluster.list_due_ms, due_ms);
        }
    }

    #[test]
    fn one_address_that_answers_is_enough() {
        let urls = ["http://a1", "http://a2"].map(str::to_owned);
        let mut member = Member {
            id: 7,
            urls: urls.to_vec(),
            ..Member::default()
        };
        let mut endpoints = urls.map(|url| Endpoint::new(url, false));
        endpoints[0].down("http://a1 does not answer.".into(), 0.0);
        locate(&mut member, &mut endpoints);
        assert_eq!((member.answers, &member.url[..]), (false, "http://a2"));
        assert_eq!(member.problem, "", "the second was not asked yet");
        endpoints[1].down("http://a2 does not answer.".into(), 0.0);
        locate(&mut member, &mut endpoints);
        assert!(member.problem.ends_with("does not answer."));
        endpoints[1].up(&report(7, 1), 0.0);
        locate(&mut member, &mut endpoints);
        assert_eq!((member.answers, &member.problem[..]), (true, ""));
        assert!(!endpoints[0].is_due(1e9) && endpoints[1].is_due(1e9));
    }

    #[test]
    fn another_member_at_the_same_address_is_another() {
        let mut member = Member {
            id: 7,
            urls: vec!["http://localhost:2379".into()],
            ..Member::default()
        };
        let mut endpoints = [Endpoint::new("http://localhost:2379".into(), true)];
        endpoints[0].up(&report(8, 1), 0.0);
        locate(&mut member, &mut endpoints);
        assert!(!member.answers);
    }
}
