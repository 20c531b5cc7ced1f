//! A browser with several tabs: their loops, a lock manager, the cluster record, and a queue between each two of them.
//!
//! A queue keeps the order of its one sender. The seed decides how long each delivery takes, and which queue comes next.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use model::account::list::Deed;
use model::cluster::state::ClusterRecord;
use model::protocol::messages::{CommandResult, FromWorker, Reply, TabMessage, ToWorker};
use model::settings::{Hosting, Revive, Settings};
use model::tab::{Action, Command, Event, Kind, Lock, Locks, Now, Setup, Tab, Timer, WorkerId};

use crate::locks::{LockManager, Mode, Name, Outcome, Request};
use crate::rules::Rules;
use crate::workers::{Disk, Step, Worker};

/// A page's number, from 0.
pub type PageId = usize;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Agent {
    Page(PageId),
    Worker(PageId, WorkerId),
    Locks,
    Record,
    /// A script that steals locks.
    Thief,
}

/// What travels from one agent to another.
#[derive(Debug)]
pub enum Item {
    Message(String, Box<TabMessage>),
    FromWorker(FromWorker),
    ToWorker(ToWorker),
    Step(Step),
    Request(Request),
    Release(Name),
    /// The browser has noticed that an agent with this lock has ended.
    Abandon(Agent, Name),
    Outcome(Request, Outcome),
    Query(u64),
    Locks(u64, Locks),
    Read(u64),
    Record(u64, ClusterRecord),
    Mark(u64, u64, bool),
    Marked(u64),
}

pub struct Page {
    pub name: String,
    pub tab: Tab,
    pub host: Hosting,
    pub frozen_until_ms: u64,
    timers: BTreeMap<Timer, u64>,
}

pub struct World {
    pub now_ms: u64,
    pub random: fastrand::Rng,
    pub revive: Revive,
    pub record: ClusterRecord,
    pub disks: BTreeMap<u64, Disk>,
    pub pages: BTreeMap<PageId, Page>,
    pub workers: BTreeMap<Agent, Worker>,
    pub locks: LockManager,
    pub rules: Rules,
    pub answers: BTreeMap<u64, Reply>,
    /// The rows of each page's list of events.
    pub lists: BTreeMap<PageId, Vec<model::Event>>,
    /// What each page has noticed the browser do.
    pub noticed: BTreeMap<PageId, Vec<Deed>>,
    /// How many deliveries of a hundred are slow.
    pub slow_percent: u8,
    /// What has happened, for the report of a failure.
    pub steps: Vec<String>,
    pub counts: BTreeMap<&'static str, u64>,
    queues: BTreeMap<(Agent, Agent), VecDeque<(u64, Item)>>,
    /// What is sent on these ways arrives no earlier than this.
    delayed_until_ms: BTreeMap<(Agent, Agent), u64>,
    /// Items that keep no order, by their times.
    later: BTreeMap<(u64, u64), (Agent, Item)>,
    ended: BTreeSet<Agent>,
    last_number: u64,
    pages_opened: usize,
}

impl Drop for World {
    fn drop(&mut self) {
        if std::thread::panicking() {
            println!("{}", self.steps.join("\n"));
        }
    }
}

impl World {
    pub fn new(seed: u64, nodes: u64, revive: Revive) -> Self {
        Self {
            now_ms: 1_000,
            random: fastrand::Rng::with_seed(seed),
            revive,
            record: ClusterRecord::new(1, nodes, false),
            disks: (1..=nodes).map(|node| (node, Disk::default())).collect(),
            pages: BTreeMap::new(),
            workers: BTreeMap::new(),
            locks: LockManager::default(),
            rules: Rules::default(),
            answers: BTreeMap::new(),
            lists: BTreeMap::new(),
            noticed: BTreeMap::new(),
            slow_percent: 0,
            steps: Vec::new(),
            counts: BTreeMap::new(),
            queues: BTreeMap::new(),
            delayed_until_ms: BTreeMap::new(),
            later: BTreeMap::new(),
            ended: BTreeSet::new(),
            last_number: 0,
            pages_opened: 0,
        }
    }

    pub fn note(&mut self, step: String) {
        self.steps.push(format!("{:>7} ms  {step}", self.now_ms));
    }

    pub fn count(&mut self, what: &'static str) {
        *self.counts.entry(what).or_default() += 1;
    }

    /// Opens a tab, which hosts nothing until it is told to.
    pub fn open(&mut self, host: Hosting) -> PageId {
        // The tab's read of the record waits for the transactions that have begun.
        while self
            .queues
            .values()
            .flatten()
            .any(|(_, item)| matches!(item, Item::Mark(..)))
        {
            self.run_one_step();
        }
        let id = self.pages_opened;
        self.pages_opened += 1;
        let name = format!("{}-{id}", model::protocol::names::nth_tab_name(id as u32));
        self.note(format!("page {id} opens with {host:?}"));
        let settings = Settings {
            host: host.clone(),
            revive: self.revive,
            ..Settings::default()
        };
        let setup = Setup {
            settings,
            ..Setup::default()
        };
        self.locks.request(Request {
            from: Agent::Page(id),
            name: Name::Tab(name.clone()),
            mode: Mode::Wait,
            watch: None,
        });
        let page = Page {
            tab: Tab::new(name.clone(), Kind::Tabs, self.record.clone(), setup),
            name,
            host,
            frozen_until_ms: 0,
            timers: BTreeMap::new(),
        };
        self.pages.insert(id, page);
        self.rules.on_opened(id, self.now_ms);
        self.broadcast(Agent::Page(id), TabMessage::Hello);
        self.give(id, Command::QueryLocks);
        self.ask_for_statuses();
        id
    }

    /// A page whose process is killed says nothing first.
    pub fn close(&mut self, id: PageId, is_killed: bool) {
        self.note(format!("page {id} closes; killed: {is_killed}"));
        if !is_killed {
            self.handle(id, Event::Leaving);
        }
        let own = |agent: &Agent| matches!(agent, Agent::Worker(page, _) if *page == id);
        for worker in Vec::from_iter(self.workers.keys().copied().filter(own)) {
            self.terminate(worker);
        }
        self.pages.remove(&id);
        self.rules.on_closed(id);
        self.end(Agent::Page(id));
    }

    /// A frozen tab and its workers keep their locks. Its time limits leave the frozen time out.
    pub fn freeze(&mut self, id: PageId, ms: u64) {
        self.note(format!("page {id} freezes for {ms} ms"));
        let page = self.pages.get_mut(&id).unwrap();
        let from_ms = page.frozen_until_ms.max(self.now_ms);
        page.frozen_until_ms = from_ms + ms;
        for (timer, at_ms) in &mut page.timers {
            *at_ms += if timer.is_time_limit() { ms } else { 0 };
        }
    }

    pub fn is_frozen(&self, id: PageId) -> bool {
        self.pages[&id].frozen_until_ms > self.now_ms
    }

    /// Returns the command's number.
    pub fn give(&mut self, page: PageId, command: Command) -> u64 {
        let number = self.next_number();
        self.note(format!("page {page} gets #{number} {command:?}"));
        self.check_command(page, number, &command);
        self.handle(page, Event::Command(number, command));
        number
    }

    /// Gives a command, and runs until it is answered.
    pub fn ask(&mut self, page: PageId, command: Command) -> Reply {
        let number = self.give(page, command);
        self.answer(number)
    }

    pub fn answer(&mut self, number: u64) -> Reply {
        let until_ms = self.now_ms + 200_000;
        while !self.answers.contains_key(&number) {
            assert!(self.step(until_ms), "#{number} has no answer");
        }
        self.answers[&number].clone()
    }

    /// Tells all tabs of a change of the record, as the page does that has changed the members.
    pub fn announce_record(&mut self, page: PageId) -> u64 {
        self.broadcast(Agent::Page(page), TabMessage::Record);
        self.give(page, Command::ReadRecord)
    }

    pub fn run_one_step(&mut self) {
        assert!(self.step(u64::MAX), "nothing is left to happen");
    }

    pub fn run_for(&mut self, ms: u64) {
        let until_ms = self.now_ms + ms;
        while self.step(until_ms) {}
        self.now_ms = until_ms;
    }

    pub fn send(&mut self, from: Agent, to: Agent, item: Item) {
        let is_slow = self.random.u8(..100) < self.slow_percent;
        let at_ms = self.now_ms + self.random.u64(..if is_slow { 150 } else { 3 });
        let at_ms = at_ms.max(*self.delayed_until_ms.get(&(from, to)).unwrap_or(&0));
        let queue = self.queues.entry((from, to)).or_default();
        queue.push_back((at_ms, item));
    }

    /// Holds back what one agent sends to another during this time.
    pub fn delay(&mut self, from: Agent, to: Agent, ms: u64) {
        self.delayed_until_ms.insert((from, to), self.now_ms + ms);
    }

    pub fn send_later(&mut self, after_ms: u64, to: Agent, item: Item) {
        let key = (self.now_ms + after_ms, self.next_number());
        self.later.insert(key, (to, item));
    }

    /// A channel delivers to all who have opened it, except to the sender. A worker's own page is not the sender.
    pub fn broadcast(&mut self, from: Agent, message: TabMessage) {
        let (Agent::Page(page) | Agent::Worker(page, _)) = from else {
            unreachable!()
        };
        let name = self.pages[&page].name.clone();
        for to in Vec::from_iter(self.pages.keys().map(|id| Agent::Page(*id))) {
            if to != from {
                self.send(
                    from,
                    to,
                    Item::Message(name.clone(), Box::new(message.clone())),
                );
            }
        }
    }

    pub fn request(&mut self, from: Agent, name: Name, mode: Mode, watch: Option<Lock>) {
        let request = Request {
            from,
            name,
            mode,
            watch,
        };
        self.send(from, Agent::Locks, Item::Request(request));
    }

    /// The browser releases the locks of an agent that has ended one by one, and sometimes late.
    pub fn end(&mut self, agent: Agent) {
        self.ended.insert(agent);
        let is_late = self.random.u8(..100) < self.slow_percent;
        for name in self.locks.of(agent) {
            let after_ms = self.random.u64(..if is_late { 1_500 } else { 4 });
            self.send_later(after_ms, Agent::Locks, Item::Abandon(agent, name));
        }
    }

    fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    /// When an agent can handle something that arrives at this time.
    fn ready_ms(&self, agent: Agent, at_ms: u64) -> u64 {
        let thaws_ms = match agent {
            Agent::Page(id) | Agent::Worker(id, _) => {
                self.pages.get(&id).map_or(0, |page| page.frozen_until_ms)
            }
            _ => 0,
        };
        at_ms.max(thaws_ms).max(self.now_ms)
    }

    /// Lets one of the earliest things happen. Returns whether there was one by this time.
    fn step(&mut self, until_ms: u64) -> bool {
        #[derive(Clone, Copy)]
        enum Next {
            Queue(Agent, Agent),
            Later((u64, u64)),
            Timer(PageId, Timer),
        }
        let mut all = Vec::new();
        for (&(from, to), queue) in &self.queues {
            all.push((self.ready_ms(to, queue[0].0), Next::Queue(from, to)));
        }
        for (key, (to, _)) in &self.later {
            all.push((self.ready_ms(*to, key.0), Next::Later(*key)));
        }
        for (&id, page) in &self.pages {
            for (&timer, &at_ms) in &page.timers {
                all.push((
                    self.ready_ms(Agent::Page(id), at_ms),
                    Next::Timer(id, timer),
                ));
            }
        }
        let first_ms = all.iter().map(|(at_ms, _)| *at_ms).min();
        let Some(first_ms) = first_ms.filter(|at_ms| *at_ms <= until_ms) else {
            return false;
        };
        all.retain(|(at_ms, _)| *at_ms == first_ms);
        self.now_ms = first_ms;
        match all[self.random.usize(..all.len())].1 {
            Next::Queue(from, to) => {
                let queue = self.queues.get_mut(&(from, to)).unwrap();
                let (_, item) = queue.pop_front().unwrap();
                if queue.is_empty() {
                    self.queues.remove(&(from, to));
                }
                self.deliver(from, to, item);
            }
            Next::Later(key) => {
                let (to, item) = self.later.remove(&key).unwrap();
                self.deliver(to, to, item);
            }
            Next::Timer(id, timer) => {
                self.pages.get_mut(&id).unwrap().timers.remove(&timer);
                self.handle(id, Event::Timer(timer));
            }
        }
        true
    }

    fn deliver(&mut self, from: Agent, to: Agent, item: Item) {
        match to {
            _ if self.ended.contains(&to) => {}
            Agent::Page(id) => self.deliver_to_page(from, id, item),
            Agent::Worker(..) => self.deliver_to_worker(to, item),
            Agent::Locks => self.deliver_to_locks(from, item),
            Agent::Record => self.deliver_to_record(from, item),
            Agent::Thief => {
                if let Item::Outcome(request, Outcome::Granted) = item {
                    let after_ms = self.random.u64(..600);
                    self.send_later(after_ms, Agent::Locks, Item::Abandon(to, request.name));
                }
            }
        }
    }

    fn deliver_to_locks(&mut self, from: Agent, item: Item) {
        let outcomes = match item {
            Item::Request(_) if self.ended.contains(&from) => return,
            Item::Request(request) => self.locks.request(request),
            Item::Release(name) => self.locks.release(from, &name, false),
            Item::Abandon(agent, name) => self.locks.release(agent, &name, true),
            Item::Query(number) => {
                let locks = Item::Locks(number, self.locks.query());
                return self.send(Agent::Locks, from, locks);
            }
            _ => unreachable!("{item:?}"),
        };
        for (request, outcome) in outcomes {
            self.send(Agent::Locks, request.from, Item::Outcome(request, outcome));
        }
    }

    fn deliver_to_record(&mut self, from: Agent, item: Item) {
        let answer = match item {
            Item::Read(number) => Item::Record(number, self.record.clone()),
            // A transaction that hasn't committed ends with its page.
            Item::Mark(..) if self.ended.contains(&from) => return,
            Item::Mark(number, node, is_stopped) => {
                self.record.stopped.retain(|other| *other != node);
                if is_stopped && self.record.members.contains(&node) {
                    ClusterRecord::put_on(&mut self.record.stopped, node);
                }
                Item::Marked(number)
            }
            _ => unreachable!("{item:?}"),
        };
        self.send(Agent::Record, from, answer);
    }

    fn deliver_to_page(&mut self, from: Agent, id: PageId, item: Item) {
        let event = match (from, item) {
            (_, Item::Message(tab, message)) => Event::Message(tab, *message),
            (Agent::Worker(_, worker), Item::FromWorker(message)) => {
                Event::Worker(worker, message, self.now_ms as f64)
            }
            (_, Item::Outcome(request, _)) => {
                self.send(Agent::Page(id), Agent::Locks, Item::Release(request.name));
                Event::Released(request.watch.unwrap())
            }
            (_, Item::Locks(number, locks)) => Event::Locks(number, Ok(locks)),
            (_, Item::Record(number, record)) => Event::RecordRead(number, Ok(Some(record))),
            (_, Item::Marked(number)) => Event::Marked(number, Ok(())),
            (_, item) => unreachable!("{item:?}"),
        };
        self.handle(id, event);
    }

    /// One round of a tab's loop.
    pub fn handle(&mut self, id: PageId, event: Event) {
        let (me, ms) = (Agent::Page(id), self.now_ms as f64);
        let now = Now {
            ticking_ms: ms,
            unix_ms: ms,
        };
        for action in self.pages.get_mut(&id).unwrap().tab.handle(now, event) {
            self.check_action(id, &action);
            let timers = &mut self.pages.get_mut(&id).unwrap().timers;
            match action {
                Action::Spawn(worker) => self.spawn(Agent::Worker(id, worker)),
                Action::Post(worker, message) => {
                    self.send(me, Agent::Worker(id, worker), Item::ToWorker(message));
                }
                Action::Terminate(worker) => self.terminate(Agent::Worker(id, worker)),
                Action::Send(message) => self.broadcast(me, message),
                Action::Watch(lock) => {
                    let name = match &lock {
                        Lock::Host { node, .. } => Name::Alive(*node),
                        Lock::Tab(tab) => Name::Tab(tab.clone()),
                    };
                    self.request(me, name, Mode::Shared, Some(lock));
                }
                Action::QueryLocks(number) => self.send(me, Agent::Locks, Item::Query(number)),
                Action::ReadRecord(number) => self.send(me, Agent::Record, Item::Read(number)),
                Action::MarkStopped {
                    number,
                    node,
                    is_stopped,
                } => self.send(me, Agent::Record, Item::Mark(number, node, is_stopped)),
                Action::ReadDisk { number, .. } => {
                    self.handle(id, Event::DiskRead(number, Ok(CommandResult::Nothing)));
                }
                Action::SetTimer { timer, after_ms } => {
                    timers.insert(timer, self.now_ms + u64::from(after_ms));
                }
                Action::ClearTimer(timer) => _ = timers.remove(&timer),
                Action::Answer(number, reply) => _ = self.answers.insert(number, reply),
                Action::Noticed(deed) => self.noticed.entry(id).or_default().push(deed),
                Action::Log(event) => self.lists.entry(id).or_default().push(event),
                _ => {}
            }
        }
        self.check_owners(id);
    }
}
