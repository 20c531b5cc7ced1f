//! Five browsers with a node each read and write, while they are killed, frozen and cut off, and the room's program is
//! killed. Each fault happens once, and again until `ROOM_SECONDS` have passed. `ROOM_SEED` chooses the victims.

use fastrand::Rng;
use tabraft::check::linear::{Initial, Verdict, check, check_positions};
use tabraft_browser_tests::operations::{Operations, history};
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::processes;
use tabraft_browser_tests::room::{Room, with_room};
use tabraft_browser_tests::runner::number_from;

use super::classroom::lock;

const DEVICES: usize = 5;
/// The first two devices are clients, too.
const CLIENTS: usize = 2;
const WORK_MAX: u64 = 2_000_000_000;
/// Those who were away need a snapshot.
const QUERY: &str = "snapshot_entries=200&catchup_entries=50";

#[derive(Clone, Copy, Debug)]
enum Fault {
    Kill,
    Freeze,
    Lock,
    Reload,
    Server,
}

const FAULTS: [Fault; 5] = [
    Fault::Kill,
    Fault::Freeze,
    Fault::Server,
    Fault::Lock,
    Fault::Reload,
];

struct Device {
    url: String,
    tab: Tab,
    node: u64,
    work: Option<(Operations, Load)>,
}

#[derive(Default)]
struct Class {
    devices: Vec<Device>,
    loads: Vec<String>,
}

pub async fn room_faults(case: &Case) -> Result<()> {
    let length = Duration::from_secs(number_from("ROOM_SECONDS", 0)?);
    let mut rng = Rng::with_seed(number_from("ROOM_SEED", 1)?);
    with_room(case, async |room| {
        let mut class = Class::gather(room).await?;
        let (began, mut count) = (Instant::now(), 0);
        while count < FAULTS.len() || began.elapsed() < length {
            let fault = FAULTS[count % FAULTS.len()];
            let leader = class.devices[0].tab.healthy(DEVICES).await?;
            let leader = class.devices.iter().position(|it| it.node == leader);
            let victim = leader.filter(|_| rng.u64(..3) > 0);
            let victim = victim.unwrap_or(rng.usize(..DEVICES));
            let struck = class.strike(room, fault, victim).await;
            struck.with_context(|| format!("{fault:?} of device {victim}"))?;
            class.writes_go_on(case).await?;
            count += 1;
        }
        let kept = class.judge(case).await?;
        println!(
            "  {}: {count} faults in {} s; {kept}",
            case.name,
            began.elapsed().as_secs()
        );
        Ok(())
    })
    .await
}

impl Class {
    async fn gather(room: &mut Room<'_>) -> Result<Self> {
        let mut class = Self::default();
        for n in 0..DEVICES {
            // Five pages with views would leave the nodes too little of the processor.
            let url = match n {
                0 => format!("{}?{QUERY}&nodes=1", room.teachers_url()),
                _ => format!("{}?{QUERY}&view=none", room.url()),
            };
            let tab = room.device(Kind::Chromium, &url).await?;
            class.devices.push(Device {
                url,
                tab,
                node: 0,
                work: None,
            });
        }
        let teacher = &class.devices[0].tab;
        teacher.until("the('device-E')").await?;
        teacher.press("room-spread").await?;
        teacher.says("room-told", "A, B, C, D, E").await?;
        for n in 0..DEVICES {
            let status = class.devices[n].tab.status().await?;
            let own = status.nodes.iter().find(|it| it.here);
            class.devices[n].node = own.context("a device has no node")?.id;
            class.begin_work(n).await?;
        }
        Ok(class)
    }

    async fn begin_work(&mut self, n: usize) -> Result<()> {
        if n < CLIENTS {
            let (device, name) = (&mut self.devices[n], format!("load{}", self.loads.len()));
            let shape = Shape {
                in_flight: 1,
                pause_ms: 100,
                ..Shape::default()
            };
            let operations = Operations::start(&device.tab, "mixed", DEVICES as u64).await?;
            device.work = Some((operations, Load::start(&device.tab, &name, shape).await?));
            self.loads.push(name);
        }
        Ok(())
    }

    /// A fault lasts until the others have noticed it and have written without the victim.
    async fn strike(&mut self, room: &mut Room<'_>, fault: Fault, victim: usize) -> Result<()> {
        let witness = self.devices[(victim + 1) % DEVICES].tab.clone();
        let node = self.devices[victim].node;
        let Device { url, tab, .. } = &mut self.devices[victim];
        let missed = async {
            witness.sees_state(node, "stopped").await?;
            witness.put("meanwhile", "1").await
        };
        match fault {
            Fault::Kill => {
                tab.browser.kill().await?;
                missed.await?;
                tab.browser.restart().await?;
                *tab = Tab::open(&tab.browser, url).await?;
                self.begin_work(victim).await?;
            }
            Fault::Freeze => {
                let pids = tab.browser.pids().await?;
                processes::freeze(&pids, true);
                missed.await?;
                processes::freeze(&pids, false);
            }
            Fault::Lock => {
                lock(tab, true).await?;
                missed.await?;
                lock(tab, false).await?;
            }
            Fault::Reload => {
                tab.reload().await?;
                self.begin_work(victim).await?;
            }
            Fault::Server => {
                room.kill().await?;
                witness.until("!tabraftRoom.state.isConnected").await?;
                room.restart().await?;
            }
        }
        witness.healthy(DEVICES).await.map(drop)
    }

    async fn writes_go_on(&self, case: &Case) -> Result<()> {
        let acked = || {
            self.loads
                .iter()
                .map(|it| case.server.acked_count(it))
                .sum::<usize>()
        };
        let wanted = acked() + 10;
        eventually("more writes", SOON, async || {
            ensure!(acked() >= wanted, "too few were acknowledged");
            Ok(())
        })
        .await
    }

    async fn judge(self, case: &Case) -> Result<String> {
        let teacher = self.devices[0].tab.clone();
        for (operations, load) in self.devices.into_iter().filter_map(|it| it.work) {
            let wrong = operations.stop().await?.wrong;
            ensure!(wrong.is_empty(), "{wrong:?}");
            load.stop().await?;
        }
        teacher.agreement(DEVICES).await?;
        let all = "return Object.fromEntries(await tabraft.scan('load', { limit: 100_000, timeoutMs: 30_000 }))";
        let stored = teacher.execute(all).await?;
        let acked: Vec<_> = self
            .loads
            .iter()
            .flat_map(|it| case.server.acked(it))
            .collect();
        for (key, value) in &acked {
            ensure_kept!(
                stored[key] == **value,
                "{key} was acknowledged, but is {}",
                stored[key]
            );
        }
        let history = history(&case.server)?;
        let verdict = check(&history, Initial::Absent, WORK_MAX);
        ensure_kept!(
            matches!(verdict, Verdict::Linearizable { .. }),
            "{verdict:?}"
        );
        check_positions(&history).map_err(anyhow::Error::msg)?;
        let answered = history.iter().filter(|it| it.returned.is_some()).count();
        ensure!(
            answered >= acked.len(),
            "only {answered} operations were answered"
        );
        Ok(format!(
            "{answered} operations are linearizable, and {} more writes are all there",
            acked.len()
        ))
    }
}
