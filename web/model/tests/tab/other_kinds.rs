//! One tab in a room or a simulation. The test plays everything around it.

use model::cluster::state::ClusterRecord;
use model::protocol::messages::{NodeCall, TabMessage};
use model::tab::{Action, Command, Event, Finding, Kind, Locks, Now, Placement, Setup, Tab};
use model::{ApiError, Code, NodeStatus, State};

use crate::call;

fn tab_of(kind: Kind) -> Tab {
    let record = ClusterRecord::new(1, 3, false);
    Tab::new("A-1".to_owned(), kind, record, Setup::default())
}

fn handle(tab: &mut Tab, event: Event) -> Vec<Action> {
    tab.handle(Now::default(), event)
}

fn report(tab: &mut Tab, node: u64, epoch: u64) {
    let status = Box::new(NodeStatus {
        epoch,
        state: State::Running,
        ..NodeStatus::unknown(node)
    });
    let status = TabMessage::Status(status, Default::default(), Default::default());
    handle(tab, Event::Message("B-1".to_owned(), status));
}

/// Handles an event that queries the locks, and answers that these nodes run.
fn with_locks(tab: &mut Tab, event: Event, nodes: &[u64]) -> Vec<Action> {
    let Some(Action::QueryLocks(query)) = handle(tab, event).pop() else {
        panic!("it doesn't query the locks")
    };
    let mut locks = Locks::default();
    locks.taken.extend(nodes);
    locks.hosted.extend(nodes);
    handle(tab, Event::Locks(query, Ok(locks)))
}

/// The number and the epoch of the call that was sent.
fn sent_call(actions: &[Action]) -> (u64, Option<u64>) {
    let call = |action: &Action| match action {
        Action::Send(TabMessage::Call { id, epoch, .. }) => Some((*id, *epoch)),
        _ => None,
    };
    actions.iter().find_map(call).unwrap()
}

fn error_code(actions: &[Action]) -> Option<Code> {
    actions.iter().find_map(|action| match action {
        Action::Answer(_, Err(error)) => Some(error.code),
        _ => None,
    })
}

/// The number of a change of the record, and whether it marks the node as stopped.
fn mark(actions: &[Action]) -> Option<(u64, bool)> {
    actions.iter().find_map(|action| match action {
        Action::MarkStopped {
            number, is_stopped, ..
        } => Some((*number, *is_stopped)),
        _ => None,
    })
}

#[test]
fn a_device_that_was_cut_off_knows_the_epochs_again() {
    let mut tab = tab_of(Kind::Room);
    report(&mut tab, 2, 7);
    with_locks(&mut tab, Event::Poll, &[]);
    assert_eq!(tab.placement(2), Placement::Down);
    with_locks(&mut tab, Event::Poll, &[2]);
    report(&mut tab, 2, 7);
    let actions = with_locks(&mut tab, Event::Command(1, call(2, NodeCall::Crash)), &[2]);
    assert_eq!(sent_call(&actions).1, Some(7));
}

#[test]
fn a_stop_that_a_simulation_refuses_is_undone() {
    let mut tab = tab_of(Kind::Simulation);
    report(&mut tab, 2, 1);
    let (number, _) = mark(&handle(&mut tab, Event::Command(1, Command::Stop(2)))).unwrap();
    let (id, _) = sent_call(&handle(&mut tab, Event::Marked(number, Ok(()))));
    let (to, result) = ("A-1".to_owned(), Err(ApiError::new(Code::Unsupported, "")));
    let actions = handle(
        &mut tab,
        Event::Message(String::new(), TabMessage::Result { to, id, result }),
    );
    assert_eq!(error_code(&actions), Some(Code::Unsupported));
    assert!(matches!(mark(&actions), Some((_, false))));
}

#[test]
fn a_jump_ends_open_calls_and_resets_the_placements() {
    let mut tab = tab_of(Kind::Simulation);
    report(&mut tab, 2, 1);
    sent_call(&handle(
        &mut tab,
        Event::Command(1, call(2, NodeCall::Resume)),
    ));
    let jump = Command::Learn(Finding::Jump(Box::default()));
    assert_eq!(
        error_code(&handle(&mut tab, Event::Command(2, jump))),
        Some(Code::Jumped)
    );
    assert_eq!(tab.placement(2), Placement::Down);
}
