use proptest::prelude::*;
use tempfile::TempDir;

use super::connection::Device;
use super::*;
use crate::room::file::DEVICES_MAX;
use crate::room::frame::PAGE;
use crate::room::outbox::Outbox;

fn open(folder: &TempDir) -> Hub {
    Hub::new(
        RoomFile::open(&folder.path().join("room.json")).expect("a room"),
        150,
    )
}

fn room() -> (TempDir, Hub) {
    let folder = tempfile::tempdir().expect("a folder");
    let hub = open(&folder);
    (folder, hub)
}

struct Page(u64, Outbox);

impl Page {
    fn of(hub: &mut Hub, device: &str) -> Self {
        hub.register(device).expect("there is room");
        let device = Device {
            secret: device.into(),
            kind: "phone",
            is_teacher: device == "teacher",
            outbox: Outbox::default(),
        };
        Self(
            hub.join(Connection::new(device.clone(), PAGE)),
            device.outbox,
        )
    }

    fn heard(&mut self) -> Vec<Frame> {
        std::iter::from_fn(|| Some(self.1.try_next()?.1)).collect()
    }

    /// The latest answer, or its error's code. "none" if there is none.
    fn answer(&mut self) -> Value {
        let all = self.heard().into_iter().rev();
        let mut all = all.filter_map(|it| serde_json::from_slice::<Value>(it.content()).ok());
        let answer = all.find(|it| it["id"] == 1);
        answer.map_or(json!("none"), |it| {
            it.get("ok").unwrap_or(&it["error"]["code"]).clone()
        })
    }

    fn ask(&mut self, hub: &mut Hub, ask: Value) -> Value {
        hub.hear(
            self.0,
            Frame::Json(json!({ "id": 1, "ask": ask }).to_string().into()),
        );
        self.answer()
    }
}

fn record(members: &[u64]) -> Value {
    json!({ "identity": "7", "members": members, "joining": [], "nextId": 9 })
}

#[test]
fn a_node_belongs_to_one_device_also_after_a_restart() {
    let (folder, mut hub) = room();
    let [mut teacher, mut phone] = ["teacher", "phone"].map(|it| Page::of(&mut hub, it));
    teacher.ask(&mut hub, json!({ "swap": [null, record(&[1])] }));
    let add = json!({ "swap": [record(&[1]), record(&[1, 2])] });
    assert_eq!(phone.ask(&mut hub, add.clone()), Value::Null);
    assert_eq!(teacher.ask(&mut hub, add.clone()), "CONFLICT");
    // It is removed, and another device adds the id again.
    teacher.ask(&mut hub, json!({ "swap": [record(&[1, 2]), record(&[1])] }));
    teacher.ask(&mut hub, add);
    assert!(RoomFile::open(&folder.path().join("room.json")).is_err());

    drop(hub);
    let mut hub = open(&folder);
    let [mut teacher, mut phone] = ["teacher", "phone"].map(|it| Page::of(&mut hub, it));
    assert_eq!(phone.ask(&mut hub, json!("record")), record(&[1, 2]));
    let lock = json!({ "lock": [format!("tabraft:{}:node:2", hub.file.cluster), "steal"] });
    assert_eq!(teacher.ask(&mut hub, lock.clone()), "HOSTED_ELSEWHERE");
    assert_eq!(phone.ask(&mut hub, lock), true);
}

#[test]
fn who_has_lost_a_lock_by_silence_reaches_nobody() {
    let (_folder, mut hub) = room();
    let [mut old, mut new] = ["phone"; 2].map(|it| Page::of(&mut hub, it));
    let (lock, message) = (
        json!({ "lock": ["a", "exclusive"] }),
        Frame::Channel("\x01chello".into()),
    );
    assert_eq!(old.ask(&mut hub, lock.clone()), true);
    assert_eq!(new.ask(&mut hub, lock), "none");
    new.ask(&mut hub, json!({ "listen": "c" }));
    for _ in 0..=SILENT_BEATS {
        assert_eq!(new.ask(&mut hub, json!("beat")), "none");
        hub.beat();
    }
    assert_eq!(new.answer(), true);
    let other = Page::of(&mut hub, "other");
    new.heard();
    for from in [old.0, new.0, other.0] {
        hub.hear(from, message.clone());
    }
    assert_eq!(new.heard(), [message]);
}

#[test]
fn only_the_teacher_begins_resets_and_gives_nodes() {
    let (_folder, mut hub) = room();
    let [mut teacher, mut phone] = ["teacher", "phone"].map(|it| Page::of(&mut hub, it));
    let before = hub.file.cluster.clone();
    for ask in [
        json!({ "swap": [null, record(&[1])] }),
        json!({ "call": ["B", "addNode", []] }),
    ] {
        assert_eq!(phone.ask(&mut hub, ask.clone()), "DENIED");
        assert_ne!(teacher.ask(&mut hub, ask), "DENIED");
    }
    assert_eq!(phone.ask(&mut hub, json!("reset")), "DENIED");
    assert_eq!(
        teacher.ask(&mut hub, json!({ "call": ["B", "reset", []] })),
        "DENIED"
    );
    hub.leave(phone.0);
    assert_eq!(teacher.answer(), "TIMEOUT");
    assert_eq!(teacher.ask(&mut hub, json!("reset")), Value::Null);
    assert!(hub.file.cluster != before && hub.file.record.is_none());
}

#[test]
fn a_reset_shuts_the_students_out() {
    let (_folder, mut hub) = room();
    let [mut teacher, mut phone] = ["teacher", "phone"].map(|it| Page::of(&mut hub, it));
    let before = hub.kept().clone();
    let reset = json!({ "id": 1, "ask": "reset" }).to_string();
    hub.hear(teacher.0, Frame::Json(reset.into()));
    let after = hub.kept().clone();
    assert!(!after.is_code(&before.code) && after.is_former_code(&before.code));
    assert!(after.is_teachers_secret(&before.teachers_secret));
    let learns_code = |page: &mut Page| {
        let mut frames = page.heard().into_iter();
        frames.any(|frame| String::from_utf8_lossy(frame.content()).contains(&after.code))
    };
    assert!(learns_code(&mut teacher) && !learns_code(&mut phone));
    assert_eq!(phone.ask(&mut hub, json!("record")), "none");
}

#[test]
fn everything_is_limited() {
    let (_folder, mut hub) = room();
    let [gone, mut fast] = ["gone", "fast"].map(|it| Page::of(&mut hub, it));
    hub.leave(gone.0);
    for n in 0..=NAMES_MAX {
        for ask in [
            json!({ "listen": n.to_string() }),
            json!({ "lock": ["a", "shared"] }),
        ] {
            assert_eq!(fast.ask(&mut hub, ask) == "BUSY", n == NAMES_MAX);
        }
    }
    // The one that has left makes room.
    for device in (1..DEVICES_MAX).map(|n| n.to_string()) {
        Page::of(&mut hub, &device);
    }
    assert!(hub.register("late").is_err());
}

#[test]
fn no_message_harms_other_connections() {
    let (_folder, mut hub) = room();
    let mut teacher = Page::of(&mut hub, "teacher");
    let hub = std::cell::RefCell::new(hub);
    let request = r#"\{("id":[0-9]{1,21},)?"ask":\{"(listen|lock|unlock|swap|call|called)":\[?((null|7|"A"|"start"|"steal"|\{"ok":1\}),?){1,3}\]?\}\}"#;
    proptest!(|(text in request, bytes in any::<Vec<u8>>())| {
        let hub = &mut *hub.borrow_mut();
        let page = Page::of(hub, "phone");
        hub.hear(page.0, Frame::Channel(bytes.into()));
        hub.hear(page.0, Frame::Json(text.into()));
        hub.leave(page.0);
    });
    assert_eq!(
        teacher.ask(&mut hub.borrow_mut(), json!("locks")),
        json!([[], []])
    );
}
