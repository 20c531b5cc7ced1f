//! A tab that adds nodes, with the [`Change`] of the page. It takes one step for each tick, so restores come in between.

use model::cluster::membership::{Change, Context, Goal, Input, Output, Unfinished};
use model::cluster::state::{ClusterRecord, ClusterState};
use model::worker::report::status_of;
use model::{ApiError, Code, State};
use tabraft::wire::{Address, Ask, Body, Envelope, Request};
use tabraft::{node, wal};

use crate::world::{CLUSTER, World};

#[derive(Default)]
pub struct Operator {
    change: Option<(Change, Input)>,
    unfinished: Unfinished,
}

impl World {
    pub fn begin_addition(&mut self) {
        let goal = Goal::Add {
            id: None,
            learner: self.random.bool(),
        };
        self.operator
            .change
            .get_or_insert((Change::new(goal, self.now_ms as f64, 3_000.0), Input::Ok));
    }

    pub fn advance_change(&mut self) {
        let Some((mut change, input)) = self.operator.change.take() else {
            return;
        };
        let mut cluster = ClusterState::default();
        cluster.record = self.databases().record.clone();
        for host in self.hosts.values() {
            cluster.on_status(
                0.0,
                String::new(),
                status_of(&host.node.report(), State::Running, 0),
            );
        }
        let mut context = Context {
            now_ms: self.now_ms as f64,
            election_timeout_ms: 500,
            cluster: &cluster,
            unfinished: &mut self.operator.unfinished,
        };
        match change.handle(&mut context, input) {
            Output::Done(Ok(_)) => self.count("node added"),
            Output::Done(Err(error)) if error.code == Code::Conflict => {
                self.count("change during a restore")
            }
            Output::Done(_) => {}
            output => self.operator.change = Some((change, self.perform(output))),
        }
    }

    fn perform(&mut self, output: Output) -> Input {
        match output {
            Output::Confirm { leader, .. } if self.leader() == Some(leader) => {
                return Input::Confirmed(Box::new(self.hosts[&leader].node.report()));
            }
            Output::Confirm { leader, .. } => return Input::Failed(ApiError::late(leader)),
            Output::Probe { mut nodes, .. } => {
                nodes.retain(|id| self.hosts.contains_key(id));
                return Input::Reached(nodes);
            }
            Output::Reserve(wanted) => {
                let record = &mut self.databases().record;
                let id = wanted.unwrap_or(record.next_id);
                record.next_id = record.next_id.max(id + 1);
                return Input::Reserved(id);
            }
            Output::Create(id) if !self.databases().record.members.contains(&id) => {
                ClusterRecord::put_on(&mut self.databases().record.members, id);
                self.databases()
                    .disks
                    .entry(id)
                    .or_default()
                    .write(&wal::join(CLUSTER, id));
                self.has_grown = true;
                self.start(id);
            }
            Output::Propose {
                leader, changes, ..
            } => {
                let body = Body::Requests(vec![Request {
                    id: self.now_ms,
                    ask: Ask::ChangeMembership(changes),
                }]);
                self.step(
                    leader,
                    Some(node::Input::Receive(Envelope {
                        cluster: CLUSTER,
                        from: Address::Client(2_000),
                        body,
                    })),
                );
            }
            _ => {}
        }
        Input::Ok
    }

    pub fn check_members(&mut self) {
        let members = self
            .leader()
            .map(|id| self.hosts[&id].node.membership().members());
        if members
            .iter()
            .flatten()
            .any(|id| self.databases().record.is_replaced(*id))
        {
            self.fail(format!("members: one of {members:?} was replaced"));
        }
    }
}
