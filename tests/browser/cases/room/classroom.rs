//! Separate browsers form one cluster through `tabraft --share`.

use tabraft_browser_tests::prelude::*;

use crate::views::results::has_row;
use tabraft_browser_tests::room::{HOST, Room, with_room};

const LOCAL: &str = "127.0.0.1";

/// Locks or unlocks a phone, as far as its page can tell.
pub async fn lock(phone: &Tab, is_locked: bool) -> Result<()> {
    let lock = "window.matchMedia = () => ({ matches: true });
        Object.defineProperty(document, 'hidden', { value: args, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'))";
    phone.run(lock, json!(is_locked)).await.map(drop)
}

/// The teacher's page with two nodes, and a phone with node 4.
async fn two_devices(case: &Case, room: &mut Room<'_>) -> Result<(Tab, Tab)> {
    let teacher = room.teacher().await?;
    teacher.put("before", "1").await?;
    teacher
        .shows("room-url", "the room's address", |it| it == room.url())
        .await?;
    // WebKit can't be told where the name is.
    let kind = Some(case.kind()).filter(|it| *it != Kind::WebKit);
    let phone = room
        .device(kind.unwrap_or(Kind::Chromium), &room.url().to_uppercase())
        .await?;
    phone
        .until("!isSecureContext && /^[^0-9]* B[^a-z0-9][^0-9]*$/.test(the('room-me').textContent)")
        .await?;
    teacher.until("the('device-B')").await?;
    teacher.press("room-spread").await?;
    teacher.says("room-told", "A, B").await?;
    phone.shows_numbers("room-me", &[4]).await?;
    phone.agreement(3).await?;
    ensure!(phone.get_stale("before", 4).await?.as_deref() == Some("1"));
    Ok((teacher, phone))
}

/// A phone gets a vote, leads, is locked and comes back. Only the teacher changes the members and resets the room.
pub async fn room_lesson(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let (teacher, phone) = two_devices(case, room).await?;
        for (call, args) in [("addNode", json!([])), ("removeNode", json!([2]))] {
            phone.refuses(call, args, "DENIED").await?;
        }
        teacher
            .refuses("configure", json!([{ "salvage": true }]), "UNSUPPORTED")
            .await?;
        teacher.call("crash", json!([4])).await?;
        teacher
            .sees("the crash", |it| Ok(!it.is_running(4)))
            .await?;
        teacher.call("start", json!([4])).await?;
        teacher.agreement(3).await?;
        for device in [&teacher, &phone] {
            has_row(device, "nodes: [4], how: Ended(Crashed)").await?;
            has_row(device, "Restarted { node: 4").await?;
        }
        ensure!(phone.hosts(4).await? && !teacher.hosts(4).await?);

        teacher.call("transferLeader", json!([4])).await?;
        phone.put("mine", "1").await?;
        lock(&phone, true).await?;
        // The map shows it although nobody has asked for the status.
        teacher
            .until("!/leader|follower/.test(the('map-role-4').textContent)")
            .await?;
        teacher.leader_other_than(&[4]).await?;
        teacher
            .sees("why", |it| Ok(it.node(4)?.problem_code == "UNREACHABLE"))
            .await?;
        teacher.refuses("start", json!([4]), "UNREACHABLE").await?;
        teacher
            .call("delete", json!(["mine", { "timeoutMs": 30_000 }]))
            .await?;
        phone.shows_badge("Offline").await?;
        lock(&phone, false).await?;
        phone.agreement(3).await?;
        // It has missed the deletion, and must not blame the cluster for that.
        phone.ensure_absent("mine").await?;
        // The checker leaves out a key that two devices write. This one gives it something to judge.
        phone.put("only mine", "1").await?;
        let verdict = phone.call("check", json!([])).await?;
        ensure!(verdict["linearizable"] == true, "{verdict}");
        over_http(room, &phone).await?;
        phone
            .execute("await tabraft.openRun(await tabraft.exportRun())")
            .await?;
        phone.press("close-run").await?;

        let stores = "return performance.getEntriesByType('resource').some(({ name }) => name.includes('/version.js'))";
        ensure!(!teacher.query::<bool>(stores).await?, "the room's page is stored for offline use");

        let old = teacher.status().await?.cluster;
        // Only the teacher is offered a reset, and the hidden button is refused.
        ensure!(!phone.has("open-reset").await?);
        phone.force_click("room-reset-sure").await?;
        phone.force_click("room-reset").await?;
        phone
            .until("the('room-reset-told').dataset.claims === 'Failed DENIED'")
            .await?;
        teacher.press("room-reset-sure").await?;
        teacher.press("room-reset").await?;
        // The phone is shut out, and deletes its data. The teacher's page has the new code.
        phone
            .until("document.body.innerText.includes('has reset the room')")
            .await?;
        phone
            .until("!(await indexedDB.databases()).some((it) => it.name.includes('room'))")
            .await?;
        teacher
            .sees(
                "a new cluster",
                |it| Ok(it.cluster != old && it.leader != 0),
            )
            .await?;
        let url = teacher.text("room-url").await?;
        ensure!(url != room.url(), "the code is still the same");
        let request = format!("GET /keys/before?room={}", room.code);
        ensure!(room.request(&request, LOCAL, &[], b"").await?.0 == 410);
        let phone = Tab::open(&phone.browser, &url).await?;
        phone.ensure_absent("before").await?;
        Ok(())
    })
    .await?;
    case.forget_errors().await
}

/// A device's node comes back after its files could not be loaded, and in its second page when the first is closed. One that is
/// down loses its vote when the votes are spread.
pub async fn room_mishaps(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let (teacher, phone) = two_devices(case, room).await?;
        let fail_once = "const Real = Worker;
            window.Worker = function (_, options) {
                window.Worker = Real;
                return new Real('missing.js', options);
            }";
        phone.execute(fail_once).await?;
        lock(&phone, true).await?;
        lock(&phone, false).await?;
        teacher.has_event("failed", Some(4)).await?;
        teacher.agreement(3).await?;

        // A browser that is killed may lose this.
        phone.execute("localStorage.clear()").await?;
        let second = Tab::open(&phone.browser, &room.url()).await?;
        phone.close().await?;
        second.sees("its node", |it| Ok(it.node(4)?.here)).await?;
        teacher.agreement(3).await?;

        teacher.call("crash", json!([4])).await?;
        teacher.healthy(2).await?;
        teacher.press("room-spread").await?;
        teacher
            .sees(
                "a new voter",
                |it| Ok(it.leader == 5 && it.node(4).is_err()),
            )
            .await
            .map(drop)
    })
    .await?;
    case.forget_errors().await
}

async fn over_http(room: &Room<'_>, page: &Tab) -> Result<()> {
    let curl = async |request, body: &[u8]| {
        let request = format!("{request}?room={}", room.code);
        room.request(&request, LOCAL, &[], body).await
    };
    ensure!(curl("PUT /keys/a/%C3%BC%20b", b"hello").await?.0 == 204);
    page.ensure_value("a/ü b", "hello").await?;
    ensure!(curl("PUT /keys/raw", &[0, 255]).await?.0 == 204);
    ensure!(curl("GET /keys/raw", b"").await? == (200, vec![0, 255]));
    ensure!(curl("DELETE /keys/raw", b"").await?.0 == 204);
    ensure!(curl("GET /keys/raw", b"").await?.0 == 404);
    Ok(())
}

/// The guide's experiments act on nodes of other devices. `ROOM_EXPERIMENTS` names others, separated by commas.
pub async fn room_experiments(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let (teacher, _phone) = two_devices(case, room).await?;
        let ids = std::env::var("ROOM_EXPERIMENTS").unwrap_or("leader-crash,first-election".to_owned());
        for id in ids.split(',') {
            let run = "const { leader, nodes } = await tabraft.status();
                if (leader !== 4 && nodes.some((it) => it.id === 4 && it.member)) await tabraft.transferLeader(4);
                return (await tabraftExperiments.run(args)).filter((it) => !it.holds)";
            let wrong = teacher.begin(run, json!(id)).await?.outcome(2 * SOON).await;
            ensure!(wrong.as_ref().is_ok_and(|it| *it == json!([])), "{id}: {wrong:?}");
        }
        let replace = "return tabraftExperiments.run('members').catch(({ message }) => message)";
        let refusal = teacher.begin(replace, json!(null)).await?.outcome(2 * SOON).await?;
        ensure!(refusal.to_string().contains("a cluster of its own"), "{refusal}");
        teacher.reveal("room-url").await?;
        teacher.bring_axe().await?;
        let violations = teacher.violations().await?;
        ensure!(violations.is_empty(), "{violations:?}");
        Ok(())
    })
    .await
}

/// Thirty devices connect at once. Each hears the nodes, and the teacher's page lists them and still writes.
pub async fn room_of_thirty(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let teacher = case.open_at(&room.teachers_url()).await?;
        let class = room.device(Kind::Chromium, &room.url()).await?;
        let join = "const { Connection } = await import('/room/connection.js');
            const { Socket } = await import('/room/socket.js');
            const { code, cluster } = tabraftRoom.state;
            await Promise.all(Array.from({ length: 29 }, async (_, n) => {
                const query = `room=${code}&device=${String(n).padStart(32, 'x')}`;
                const device = new Connection((listener) => new Socket(query, listener).send);
                device.open();
                await device.next('room');
                for (const name of ['tabs', 'status:1', 'status:2', 'status:3']) device.tell({ listen: `tabraft:${cluster}:${name}` });
                await device.next('bytes');
            }))";
        class.execute(join).await?;
        teacher.until("the('room-devices').tBodies[0].rows.length === 31").await?;
        teacher.press("device-B/make-learner").await?;
        class.says_all("room-me", &["4", "learner"]).await?;
        teacher.put("k", "v").await?;
        teacher.agreement(4).await.map(drop)
    })
    .await
}

/// Behind a plain tunnel, a student connects from the teacher's machine. Only the teacher's URL makes a browser the teacher's,
/// and the page on the projector doesn't show that URL.
pub async fn room_has_one_teacher(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let is_teacher = "return tabraftRoom.state.isTeacher";
        let teacher = room.teacher().await?;
        let student = room.url().replace(HOST, LOCAL);
        let student = room.device(Kind::Chromium, &student).await?;
        ensure!(
            !student.query::<bool>(is_teacher).await?,
            "a student is the teacher"
        );

        let url = room.teachers_url();
        let (_, secret) = url.rsplit_once('/').context("there is no secret")?;
        let shown = "return location.href + document.cookie + document.documentElement.outerHTML";
        ensure!(!teacher.query::<String>(shown).await?.contains(secret));
        room.restart().await?;
        ensure!(room.teachers_url() == url, "the secret has changed");
        teacher.reload().await?;
        ensure!(teacher.query::<bool>(is_teacher).await?);
        Ok(())
    })
    .await?;
    case.forget_errors().await
}

/// Nobody gets in without the code, from another website, or without `--share`.
pub async fn room_is_closed(case: &Case) -> Result<()> {
    with_room(case, async |room| {
        let code = room.code.clone();
        let socket = |code: &str| {
            format!(
                "GET /room/socket?room={code}&version=3&device={}",
                "d".repeat(32)
            )
        };
        let upgrade = &[
            ("Connection", "Upgrade"),
            ("Upgrade", "websocket"),
            ("Sec-WebSocket-Version", "13"),
            ("Sec-WebSocket-Key", "AAAAAAAAAAAAAAAAAAAAAA=="),
        ][..];
        let foreign = &*[upgrade, &[("Origin", "https://other.example")]].concat();
        let cross_site = &[("Sec-Fetch-Site", "cross-site")];
        for (request, host, headers, status) in [
            // No page is open.
            (&*format!("PUT /keys/k?room={code}"), HOST, &[][..], 503),
            // A plain tunnel makes every request look like this one.
            ("PUT /keys/k", LOCAL, &[], 403),
            ("GET /", LOCAL, &[], 403),
            ("PUT /keys/k", HOST, &[], 403),
            ("PUT /keys/k", LOCAL, foreign, 403),
            ("GET /keys/k", LOCAL, cross_site, 403),
            (&socket(&code), HOST, upgrade, 101),
            (&socket(&code), HOST, foreign, 403),
            (&socket(&code), "rebound.example", upgrade, 421),
            (&socket(&code[..7]), HOST, upgrade, 403),
            (&socket(""), LOCAL, upgrade, 403),
            ("GET /room/invitation.svg", HOST, &[], 403),
            ("GET /", HOST, &[], 403),
            ("GET /../tabraft-room.json", HOST, &[], 404),
        ] {
            let (got, _) = room.request(request, host, headers, b"").await?;
            ensure!(got == status, "{request} at {host} with {headers:?}: {got}");
        }
        // curl prints only the body.
        for (request, status, words) in [
            ("GET /keys/", 400, "key"),
            ("PUT /keys", 400, "key"),
            ("PUT /my-key", 404, "/keys/my-key"),
            ("GET /my-key", 404, "/keys/my-key"),
            ("POST /keys/k", 405, "curl -X PUT"),
            (
                &socket(&code).replace("version=3", "version=2"),
                403,
                "Reload",
            ),
        ] {
            let request = &match request.contains('?') {
                true => request.to_owned(),
                false => format!("{request}?room={code}"),
            };
            let (got, body) = room.request(request, LOCAL, &[], b"").await?;
            let body = String::from_utf8(body)?;
            ensure!(
                got == status && body.contains(words),
                "{request}: {got} {body}"
            );
        }
        let tab = Tab::open_blank(&case.browser).await?;
        let says = async |url: String, words: &str| {
            tab.navigate(&url).await?;
            eventually(words, SOON, async || {
                let text: String = tab.query("return document.body.innerText").await?;
                ensure!(text.contains(words), "{text}");
                Ok(())
            })
            .await
        };
        says(room.url().replace(&code, "?room=wrong"), "?room=<code>").await?;

        room.restart_with(&[]).await?;
        for (request, host, status) in [
            (&*socket(&code), LOCAL, 404),
            ("PUT /keys/k", LOCAL, 404),
            ("GET /", HOST, 421),
        ] {
            let (got, _) = room.request(request, host, upgrade, b"").await?;
            ensure!(got == status, "{request} without --share: {got}");
        }
        says(
            format!("http://{LOCAL}:{}/?room=any", room.port),
            "tabraft --share",
        )
        .await
    })
    .await?;
    case.forget_errors().await
}
