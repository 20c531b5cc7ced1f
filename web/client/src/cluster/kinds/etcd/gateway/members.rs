//! The members: their list, their numbers and their addresses.

use super::endpoints::{Endpoint, Health};
use super::news::News;
use super::probe::{Access, Look};
use super::{Etcd, fetch};
use browser::clock::wall_ms;
use model::ApiError;

/// How often to read the list of members, in milliseconds.
const LIST_EVERY_MS: f64 = 2_000.0;
/// The same after etcd has refused to return it.
const LIST_DENIED_MS: f64 = 30_000.0;
/// Timeout for reading the list of members, in milliseconds.
const LIST_MS: f64 = 2_500.0;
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
    /// Its last answer, if there was one.
    pub told: Option<Look>,
    /// Why its current status is unknown; empty if it is known.
    pub problem: String,
}

impl Etcd {
    /// The members, ordered by number.
    pub fn members(&self) -> Vec<Member> {
        self.0.members.borrow().clone()
    }

    /// etcd's id of a member.
    pub(super) fn id_of(&self, number: u64) -> Result<u64, ApiError> {
        let members = self.0.members.borrow();
        let found = members.iter().find(|it| it.number == number);
        found
            .map(|it| it.id)
            .ok_or_else(|| ApiError::no_such_node(number))
    }

    /// Reads the list of members. Members that follow a leader know it best, and learners don't return it.
    pub(super) async fn list(&self) {
        let url = {
            let endpoints = self.0.endpoints.borrow();
            let (_, leader) = self.0.leader.get();
            let tells = |it: &&Endpoint| it.listed && it.health == Health::Up && !it.is_learner;
            let up = endpoints.iter().filter(tells);
            let best = up.min_by_key(|it| (!it.has_leader, it.member != leader));
            best.map(|it| it.url.clone())
        };
        let Some(url) = url else { return };
        self.0.list_due_ms.set(wall_ms() + LIST_EVERY_MS);
        let (path, token) = (format!("{url}/v3/cluster/member/list"), self.token());
        let Ok(reply) = fetch::post(&path, "{}", token.as_deref(), LIST_MS).await else {
            return;
        };
        let header = reply.body.get("header");
        if !reply.is_ok {
            // etcd 3.5.28 and 3.6.9 return it only to users with the role root.
            return self.0.list_due_ms.set(wall_ms() + LIST_DENIED_MS);
        }
        if !self.is_ours(header.whole("cluster_id")) {
            return;
        }
        let before = self.0.members.take();
        let listed = reply.body.list("members").into_iter().map(|listed| {
            let id = listed.whole("ID");
            let known = before.iter().find(|it| it.id == id).cloned();
            let urls = listed.list("clientURLs").into_iter();
            let urls = urls.filter_map(|url| url.as_text());
            let urls = urls.map(|url| url.trim_end_matches('/').to_owned());
            Member {
                id,
                name: listed.text("name"),
                is_learner: listed.is("isLearner"),
                urls: urls
                    .filter(|url| url.starts_with("http"))
                    .take(URLS_MAX)
                    .collect(),
                ..known.unwrap_or_default()
            }
        });
        *self.0.members.borrow_mut() = listed.collect();
        self.0.is_listed.set(true);
    }

    /// Numbers the members and updates their addresses and status. A member that answers at none of the
    /// endpoints is asked at the addresses that it advertises, but only for its status and without a token.
    pub(super) fn note_members(&self) {
        let mut members = self.0.members.borrow_mut();
        let mut numbers = self.0.numbers.borrow_mut();
        members.sort_by(|a, b| (&a.name, a.id).cmp(&(&b.name, b.id)));
        for member in members.iter_mut() {
            let next = numbers.values().max().copied().unwrap_or(0) + 1;
            member.number = *numbers.entry(member.id).or_insert(next);
        }
        members.sort_by_key(|member| member.number);
        let mut endpoints = self.0.endpoints.borrow_mut();
        let is_listed = self.0.is_listed.get();
        endpoints.retain(|it| {
            let advertised = members.iter().any(|member| member.urls.contains(&it.url));
            it.listed || advertised
        });
        for endpoint in endpoints.iter_mut() {
            let is_gone = members.iter().all(|it| it.id != endpoint.member);
            endpoint.is_spare = is_listed && endpoint.member != 0 && is_gone;
        }
        for member in members.iter_mut() {
            for url in &member.urls {
                if endpoints.iter().all(|it| it.url != *url) {
                    endpoints.push(Endpoint::new(url.clone(), false));
                }
            }
            place(member, &mut endpoints);
        }
        drop((members, numbers, endpoints));
        self.tell(News::Asked);
    }
}

/// Updates the address and status of a member. If it has several addresses, one that answers is enough, and
/// the others needn't be asked.
fn place(member: &mut Member, endpoints: &mut [Endpoint]) {
    let (id, urls) = (member.id, &member.urls);
    let is_mine = |it: &Endpoint| match it.member {
        // It isn't known which member answers there.
        0 => urls.contains(&it.url),
        answered => answered == id,
    };
    let mine = endpoints.iter().filter(|it| is_mine(it));
    let best = mine.max_by_key(|it| (it.health == Health::Up, it.listed, it.health == Health::New));
    let Some(best) = best.cloned() else {
        member.answers = false;
        member.problem = match member.urls.is_empty() {
            true => {
                "It has not announced an address for clients: it may not have started yet.".into()
            }
            false => "Another member answers at the address that it advertises.".into(),
        };
        return;
    };
    member.answers = best.health == Health::Up;
    member.url.clone_from(&best.url);
    member.problem = match (&best.health, best.access) {
        (Health::Down(why), _) => why.clone(),
        (Health::New, _) | (Health::Up, Access::Status) => String::new(),
        (Health::Up, Access::Data) => "It does not tell this user its status or who leads.".into(),
        (Health::Up, Access::BadToken) => {
            "It does not know that this page has signed in: it may be cut off from the others."
                .into()
        }
        (Health::Up, Access::Nothing) if best.listed => {
            "It shows its status only to signed-in users. Sign in.".into()
        }
        (Health::Up, Access::Nothing) => format!(
            "It shows its status only to signed-in users, and the page sends no token to addresses \
             that you did not name. Add {} to the endpoints.",
            best.url
        ),
    };
    if member.answers {
        let others = endpoints
            .iter_mut()
            .filter(|it| !it.listed && it.url != best.url);
        for other in others.filter(|it| is_mine(it)) {
            other.is_spare = true;
        }
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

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
        place(&mut member, &mut endpoints);
        assert_eq!((member.answers, &member.url[..]), (false, "http://a2"));
        assert_eq!(member.problem, "", "the second was not asked yet");
        endpoints[1].down("http://a2 does not answer.".into(), 0.0);
        place(&mut member, &mut endpoints);
        assert!(member.problem.ends_with("does not answer."));
        let look = Look {
            member: 7,
            leader: 7,
            ..Look::default()
        };
        endpoints[1].up(&look, 0.0);
        place(&mut member, &mut endpoints);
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
        let look = Look {
            member: 8,
            leader: 8,
            ..Look::default()
        };
        endpoints[0].up(&look, 0.0);
        place(&mut member, &mut endpoints);
        assert!(!member.answers);
    }
}
