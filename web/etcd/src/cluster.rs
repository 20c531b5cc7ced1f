//! What this client knows of the cluster. Reports and responses go in, and [`Event`]s come out.

use std::collections::BTreeMap;

use model::{ApiError, Code};

use crate::endpoints::{Endpoint, Health};
use crate::members::Member;
use crate::probe::{Access, Report};
use crate::twins::Sameness;

/// How many terms' leaders are remembered.
const WINNERS_MAX: usize = 64;

/// What the page is told.
#[derive(Clone, Debug, PartialEq)]
pub enum Event {
    /// The members were asked for their status.
    Polled,
    /// An endpoint has failed, or answers again.
    Endpoint {
        problem: Option<Code>,
        sentence: String,
    },
    /// Whether etcd requires this page to sign in.
    NeedsSignIn(bool),
    /// Another client wrote this key.
    ForeignWrite(String),
}

#[derive(Default)]
pub struct Cluster {
    /// 0 until it is known. With authentication on, etcd may not reveal it until a user signs in.
    pub id: u64,
    pub endpoints: Vec<Endpoint>,
    /// Ordered by number.
    pub members: Vec<Member>,
    /// The number of each member, by etcd's id. The ids are too long for people, and for
    /// JavaScript's numbers.
    pub numbers: BTreeMap<u64, u64>,
    /// Whether etcd has returned the list of members, and when to ask for it again.
    pub has_list: bool,
    pub list_due_ms: f64,
    /// The newest term that has a leader, and that leader.
    term: u64,
    pub leader: u64,
    /// The first leader that was reported for each of the newest terms.
    winners: BTreeMap<u64, u64>,
    /// The newest revision that any response contained.
    pub revision: u64,
    /// Whether etcd refuses to answer until a user signs in.
    pub needs_sign_in: bool,
    /// The outputs, which the caller takes after each input: events, and whether what this page
    /// can read may have changed.
    pub events: Vec<Event>,
    pub has_changed: bool,
}

impl Cluster {
    /// Adds an endpoint, unless it is known.
    pub fn add_endpoint(&mut self, url: &str, listed: bool) {
        if self.endpoint(url).is_none() {
            self.endpoints.push(Endpoint::new(url.to_owned(), listed));
        }
    }

    /// `None` if its member no longer advertises it.
    pub fn endpoint(&mut self, url: &str) -> Option<&mut Endpoint> {
        self.endpoints.iter_mut().find(|known| known.url == url)
    }

    /// Checks that a response comes from this cluster. The first one determines which that is.
    ///
    /// # Errors
    /// `FOREIGN_CLUSTER`.
    pub fn check_id(&mut self, url: &str, found: u64) -> Result<(), ApiError> {
        if [0, found].contains(&self.id) {
            self.id = found;
            return Ok(());
        }
        let id = self.id;
        let sentence =
            format!("{url} is a member of cluster {found:x}, not of {id:x}. It is not used.");
        Err(ApiError::new(Code::ForeignCluster, sentence))
    }

    pub fn on_revision(&mut self, revision: u64) {
        self.has_changed |= (1..revision).contains(&self.revision);
        self.revision = self.revision.max(revision);
    }

    pub fn set_needs_sign_in(&mut self, needs: bool) {
        if self.needs_sign_in != needs {
            self.needs_sign_in = needs;
            self.events.push(Event::NeedsSignIn(needs));
            // Watchers will read again, and see why they no longer can.
            self.has_changed = true;
        }
    }

    /// Handles the outcome of a status request.
    pub fn on_report(&mut self, url: &str, report: Result<Report, ApiError>, now: f64) {
        let report = self.check_report(url, report);
        self.update_health(url, &report, now);
        let Ok(mut report) = report else { return };
        let mut listed = self.endpoints.iter().filter(|endpoint| endpoint.listed);
        let needs_sign_in = listed.any(|endpoint| endpoint.access == Access::Nothing);
        self.set_needs_sign_in(needs_sign_in);
        self.on_revision(report.revision);
        if report.leader != 0 && report.term >= self.term {
            (self.term, self.leader) = (report.term, report.leader);
        }
        if !self.is_leader_of_term(&report) {
            report.leader = 0;
        }
        let id = report.member;
        match self.members.iter_mut().find(|member| member.id == id) {
            Some(member) => member.report = report,
            None if id == 0 => {}
            // It was removed, or will be in the next list.
            None if self.has_list => self.list_due_ms = 0.0,
            None => self.members.push(Member {
                id,
                report,
                ..Member::default()
            }),
        }
    }

    /// Whether a report names the leader of its own term. etcd reports the term of the last applied entry, so a member names a
    /// new leader with the old term until it has applied that leader's first entry.
    fn is_leader_of_term(&mut self, report: &Report) -> bool {
        if report.leader == 0 {
            return false;
        }
        let winner = *self.winners.entry(report.term).or_insert(report.leader);
        if self.winners.len() > WINNERS_MAX {
            self.winners.pop_first();
        }
        winner == report.leader
    }

    fn check_report(
        &mut self,
        url: &str,
        report: Result<Report, ApiError>,
    ) -> Result<Report, ApiError> {
        if let Some(Sameness::Refuted(error)) = self.endpoint(url).map(|known| &known.sameness) {
            return Err(error.clone());
        }
        let mut report = report?;
        if report.cluster != 0 {
            self.check_id(url, report.cluster)?;
        }
        report.is_learner |= self
            .member(report.member)
            .is_some_and(|known| known.is_learner);
        Ok(report)
    }

    fn update_health(&mut self, url: &str, report: &Result<Report, ApiError>, now: f64) {
        let Some(endpoint) = self.endpoint(url) else {
            return;
        };
        let before = endpoint.health.clone();
        match report {
            Ok(report) => endpoint.up(report, now),
            Err(error) => endpoint.down(error.message.clone(), now),
        }
        let sentence = match &endpoint.health {
            health if !endpoint.listed || *health == before => return,
            Health::Down(why) => why.clone(),
            _ if before == Health::New => return,
            _ => format!("{url} answers again."),
        };
        let problem = report.as_ref().err().map(|error| error.code);
        self.events.push(Event::Endpoint { problem, sentence });
    }
}

#[cfg(test)]
pub mod tests {
    use super::*;

    /// From cluster 9, in which member 2 leads.
    pub fn report(member: u64, revision: u64) -> Report {
        Report {
            cluster: 9,
            member,
            leader: 2,
            revision,
            ..Report::default()
        }
    }

    /// The members 1 to 3 answer at `e1` to `e3`, at revision 5.
    pub fn three() -> Cluster {
        let mut cluster = Cluster::default();
        for member in 1..=3 {
            let url = format!("e{member}");
            cluster.add_endpoint(&url, true);
            cluster.on_report(&url, Ok(report(member, 5)), 0.0);
        }
        cluster
    }

    #[test]
    fn only_changes_are_told() {
        let mut cluster = three();
        assert!(cluster.events.is_empty() && !cluster.has_changed);
        for id in [8, 8, 9, 9] {
            cluster.on_report(
                "e1",
                Ok(Report {
                    cluster: id,
                    ..report(1, 6)
                }),
                0.0,
            );
            assert_eq!(cluster.has_changed, id == 9);
        }
        let told = [
            (
                Some(Code::ForeignCluster),
                "e1 is a member of cluster 8, not of 9. It is not used.".into(),
            ),
            (None, "e1 answers again.".into()),
        ];
        let told = told.map(|(problem, sentence)| Event::Endpoint { problem, sentence });
        assert_eq!(cluster.events, told);
    }
}
