//! No device, client or network stops the rest of a room.

use futures_util::future::join_all;
use tabraft_browser_tests::prelude::*;
use tabraft_browser_tests::processes;
use tabraft_browser_tests::room::{HOST, Room, with_room};
use tabraft_browser_tests::status::NodeStatus;
use tabraft_browser_tests::wifi::Wifi;

use super::classroom::lock;

/// 20 Mbit/s.
const SLOW: u32 = 2_500_000;
/// 1 Mbit/s.
const VERY_SLOW: u32 = 125_000;

/// A device behind a network of its own. Several pages with views would leave the nodes too little of the processor.
async fn join(room: &mut Room<'_>, kind: Kind) -> Result<(Tab, Wifi)> {
    let wifi = Wifi::to(room.port)?;
    // Like a phone, a page at the room's name has no service worker. WebKit can't be told where that name is.
    let host = if kind == Kind::WebKit {
        "127.0.0.1"
    } else {
        HOST
    };
    let (port, code) = (wifi.port, &room.code);
    let url = format!("http://{host}:{port}/room.html?room={code}&view=none");
    Ok((room.device(kind, &url).await?, wifi))
}

async fn spread(teacher: &Tab, voters: &str) -> Result<String> {
    teacher.press("room-spread").await?;
    let voters = format!(" {voters}.");
    teacher.says("room-told", &voters).await?;
    teacher.text("room-told").await
}

/// How often each running node has started.
async fn starts(teacher: &Tab) -> Result<Vec<(u64, u64)>> {
    let nodes = teacher.status().await?.nodes.into_iter();
    Ok(nodes
        .filter(|it| it.state == "running")
        .map(|it| (it.id, it.epoch))
        .collect())
}

/// Device B is WebKit in a slow network, and the files of C's worker never arrive. The votes are spread without C. B leads
/// while clients write too much, and no node stops. When B is locked, the others elect a leader and write.
pub async fn room_with_bad_devices(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let teacher = room.teacher().await?;
        let (webkit, slow) = join(room, Kind::WebKit).await?;
        let (stalled, stalling) = join(room, Kind::Chromium).await?;
        stalling.faults().stalls = Some(("worker_loader.js", usize::MAX));
        teacher.until("the('device-C')").await?;
        let told = spread(&teacher, "A, B").await?;
        ensure!(has_claim(&told, "C"), "the skipped device isn't named: {told}");
        let leader = teacher.healthy(3).await?;
        ensure!(webkit.hosts(leader).await? && slow.faults().sockets == 1);
        let status = teacher.status().await?;
        ensure!(status.nodes.len() == 3, "{status}");

        slow.faults().bytes_per_second = Some(SLOW);
        let before = starts(&teacher).await?;
        let flood = "const value = new Uint8Array(1 << 20);
            await Promise.allSettled(Array.from({ length: 60 }, (_, n) => tabraft.put(`page ${n % 2}`, value)))";
        let flood = stalled.begin(flood, Value::Null).await?;
        let value = vec![200; 1 << 20];
        let [write, read] = ["PUT", "GET"].map(|it| format!("{it} /keys/large?room={}", room.code));
        let put = || room.request(&write, "127.0.0.1", &[], &value);
        let answers = join_all((0..20).map(|_| put())).await.into_iter();
        let codes: Vec<u16> = answers.map(|it| Ok(it?.0)).collect::<Result<_>>()?;
        let is_expected = codes.iter().all(|it| [204, 503, 504].contains(it));
        ensure!(is_expected && codes.contains(&503), "{codes:?}");
        teacher.put("meanwhile", "1").await?;
        flood.outcome(SOON).await?;
        slow.faults().bytes_per_second = None;
        teacher.agreement(3).await?;
        let after = starts(&teacher).await?;
        ensure!(after == before, "{before:?} became {after:?}");
        ensure!(put().await?.0 == 204);
        ensure!(room.request(&read, "127.0.0.1", &[], b"").await? == (200, value));

        teacher.call("transferLeader", json!([leader])).await?;
        lock(&webkit, true).await?;
        teacher.leader_other_than(&[leader]).await?;
        stalled.put("after", "1").await?;
        lock(&webkit, false).await?;

        // C gets its vote once its network works.
        stalling.faults().stalls = None;
        teacher.agreement(3).await?;
        spread(&teacher, "A, B, C").await?;
        teacher.agreement(3).await?;
        webkit.ensure_value("meanwhile", "1").await?;
        Ok(())
    })
    .await?;
    case.forget_errors().await
}

/// A large value takes longer through this network than a device may be silent. The device's node leads, gets it and passes it
/// on, and no node stops.
pub async fn room_in_slow_network(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let teacher = room.teacher().await?;
        let (phone, wifi) = join(room, Kind::Chromium).await?;
        teacher.until("the('device-B')").await?;
        spread(&teacher, "A, B").await?;
        let before = starts(&teacher).await?;
        wifi.faults().bytes_per_second = Some(VERY_SLOW);
        let put = "await tabraft.put('large', new Uint8Array(1 << 20), { timeoutMs: 120_000 })";
        teacher
            .begin(put, Value::Null)
            .await?
            .outcome(3 * SOON)
            .await?;
        let has_it = |it: &NodeStatus| it.keys == 1;
        teacher
            .sees("the value on all nodes", |it| {
                Ok(it.nodes.iter().all(has_it))
            })
            .await?;
        wifi.faults().bytes_per_second = None;
        phone.agreement(3).await?;
        let after = starts(&teacher).await?;
        ensure!(after == before, "{before:?} became {after:?}");
        Ok(())
    })
    .await
}

/// A device that freezes while the votes are spread is named and skipped.
pub async fn room_with_frozen_device(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let teacher = room.teacher().await?;
        let (frozen, _wifi) = join(room, Kind::Chromium).await?;
        let (_phone, _wifi) = join(room, Kind::Chromium).await?;
        teacher.until("the('device-C')").await?;
        // It hangs while it holds the lock for changing the members.
        let hang = "indexedDB.open = () => { window.hangs = true; return new EventTarget(); }";
        frozen.execute(hang).await?;
        teacher.press("room-spread").await?;
        frozen.until("window.hangs").await?;
        processes::freeze(&frozen.browser.pids().await?, true);
        let is_told = |it: &str| it.contains("A, C.") && has_claim(it, "B");
        teacher
            .shows("room-told", "who was skipped", is_told)
            .await?;
        teacher.put("k", "v").await.map(drop)
    })
    .await
}

/// The network drops all connections without a word, and then loses the first request for the worker's files.
pub async fn room_after_dropped_connections(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let teacher = room.teacher().await?;
        let (phone, wifi) = join(room, Kind::Chromium).await?;
        teacher.until("the('device-B')").await?;
        let count =
            "window.wakeLocks = 0; navigator.wakeLock = { request: async () => void wakeLocks++ }";
        phone.execute(count).await?;
        spread(&teacher, "A, B").await?;
        phone.until("wakeLocks === 1").await?;
        let status = phone.status().await?;
        let node = status.nodes.iter().find(|it| it.here).context("no node")?;

        wifi.faults().stalls = Some(("worker_loader.js", 1));
        wifi.faults().drops += 1;
        teacher.has_event("failed", Some(node.id)).await?;
        teacher
            .sees("its next start", |it| {
                Ok(it.node(node.id)?.epoch > node.epoch)
            })
            .await?;
        phone.put("k", "v").await?;
        teacher.agreement(3).await.map(drop)
    })
    .await?;
    case.forget_errors().await
}
