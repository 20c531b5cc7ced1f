//! Lets somebody see each event while a scenario runs the world by itself.

use super::World;

/// A world, and whoever wants to see what happens in it.
pub trait Watcher {
    fn world(&mut self) -> &mut World;

    /// As [`World::step`].
    fn next_event(&mut self) -> bool {
        self.world().step()
    }

    /// Is called after a fault that isn't an event.
    fn on_fault(&mut self, _what: &str) {}
}

impl Watcher for World {
    fn world(&mut self) -> &mut World {
        self
    }
}

/// As [`World::run`].
pub(super) fn run(watcher: &mut impl Watcher, ms: u64) {
    let end = watcher.world().agenda.now() + ms;
    let is_due = |world: &World| {
        world.agenda.next_at().is_some_and(|at| at <= end) && world.is_sound().is_ok()
    };
    while is_due(watcher.world()) {
        watcher.next_event();
    }
    watcher.world().agenda.advance_to(end);
}
