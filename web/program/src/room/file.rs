//! What a room keeps when the program ends: its codes, the cluster's record, and which device has which node.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::ops::Deref;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use subtle::ConstantTimeEq;

const VERSION: u32 = 1;
/// Without those that look alike.
const LETTERS: &[u8] = b"abcdefghjkmnpqrstuvwxyz23456789";
pub const DEVICES_MAX: usize = 100;
/// People type the students' code. The teacher's secret is a link in the terminal.
const CODE_LETTERS: usize = 8;
const SECRET_LETTERS: usize = 24;
/// A device that has missed more resets than this keeps its old data.
const FORMER_CODES_MAX: usize = 32;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Kept {
    version: u32,
    /// What lets students in. A reset changes it.
    pub code: String,
    /// The codes from before the last resets, the newest first. Devices delete the data that they have stored under these.
    #[serde(default)]
    pub former_codes: Vec<String>,
    /// What makes a browser the teacher's. A file that lacks it gets one when it is opened.
    #[serde(default)]
    pub teachers_secret: String,
    pub port: Option<u16>,
    pub url: String,
    /// It has a space, so that no cluster of tabs can have the same databases.
    pub cluster: String,
    pub record: Option<Record>,
    /// The name of each device, by its secret.
    pub devices: BTreeMap<String, String>,
    /// The secret of the device that has each node's disk. An id never gets another one.
    pub owners: BTreeMap<u64, String>,
}

/// The cluster's record. Only pages need to understand the rest of it.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Record {
    pub identity: String,
    pub members: Vec<u64>,
    pub joining: Vec<u64>,
    #[serde(flatten)]
    rest: Map<String, Value>,
}

impl Record {
    pub fn ids(&self) -> impl Iterator<Item = u64> + '_ {
        self.members.iter().chain(&self.joining).copied()
    }
}

impl Kept {
    fn new() -> Result<Self> {
        Ok(Self {
            version: VERSION,
            code: random(CODE_LETTERS)?,
            cluster: format!("room {}", random(5)?),
            ..Self::default()
        })
    }

    /// The same room with a new cluster and a new code.
    pub fn renewed(&self) -> Result<Self> {
        let new = Self::new()?;
        let former_codes = [&self.code].into_iter().chain(&self.former_codes);
        Ok(Self {
            url: self.url.replace(&self.code, &new.code),
            former_codes: former_codes.take(FORMER_CODES_MAX).cloned().collect(),
            teachers_secret: self.teachers_secret.clone(),
            port: self.port,
            devices: self.devices.clone(),
            ..new
        })
    }

    pub fn is_code(&self, typed: &str) -> bool {
        matches_secret(typed, &self.code)
    }

    pub fn is_former_code(&self, typed: &str) -> bool {
        let mut codes = self.former_codes.iter();
        codes.any(|code| code.eq_ignore_ascii_case(typed))
    }

    pub fn is_teachers_secret(&self, typed: &str) -> bool {
        matches_secret(typed, &self.teachers_secret)
    }

    /// Gives a new device the first free name: A to Z, then AA and so on. If there are too many, those are forgotten that
    /// are absent and have no node.
    pub fn register(&mut self, secret: &str, is_present: impl Fn(&str) -> bool) {
        if self.devices.contains_key(secret) {
            return;
        }
        if self.devices.len() >= DEVICES_MAX {
            let ids = self.record.iter().flat_map(Record::ids);
            let hosts: Vec<_> = ids.filter_map(|id| self.owners.get(&id)).collect();
            self.devices
                .retain(|it, _| is_present(it) || hosts.contains(&it));
        }
        let letter = |n: usize| char::from(b'A' + (n % 26) as u8);
        let name = |n: usize| {
            (n / 26)
                .checked_sub(1)
                .into_iter()
                .chain([n])
                .map(letter)
                .collect()
        };
        let is_free = |name: &String| !self.devices.values().any(|it| it == name);
        if let Some(name) = (0..DEVICES_MAX).map(name).find(is_free) {
            self.devices.insert(secret.to_owned(), name);
        }
    }
}

/// Takes as long for a text that is nearly right as for any other.
fn matches_secret(typed: &str, secret: &str) -> bool {
    let typed = typed.to_ascii_lowercase();
    typed.as_bytes().ct_eq(secret.as_bytes()).into()
}

fn random(length: usize) -> Result<String> {
    let letter = |_| {
        Some(char::from(
            LETTERS[getrandom::u32().ok()? as usize % LETTERS.len()],
        ))
    };
    let letters: Option<String> = (0..length).map(letter).collect();
    letters.context("the system has no random numbers")
}

pub struct RoomFile {
    path: PathBuf,
    kept: Kept,
    /// Keeps a second program from serving the same room.
    _lock: File,
}

impl Deref for RoomFile {
    type Target = Kept;

    fn deref(&self) -> &Kept {
        &self.kept
    }
}

impl RoomFile {
    /// Reads the room, or begins a new one.
    pub fn open(path: &Path) -> Result<Self> {
        let name = path.display();
        // Windows may refuse to truncate a file that another program has locked.
        let mut options = File::options();
        let options = options.write(true).create(true).truncate(false);
        let lock = options.open(path.with_added_extension("lock"));
        let lock = lock.with_context(|| {
            format!("can't keep the room in {name}: choose another --room-file")
        })?;
        let locked = lock.try_lock();
        locked.with_context(|| format!("another tabraft already serves the room in {name}"))?;
        let kept: Kept = match fs::read(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Kept::new()?,
            read => serde_json::from_slice(&read.with_context(|| format!("can't read {name}"))?)
                .with_context(|| {
                    format!("{name} is no room's file: move it away to begin a new room")
                })?,
        };
        ensure!(kept.version == VERSION, "{name} is from a newer tabraft");
        ensure!(!kept.code.is_empty(), "{name} has no code");
        let mut file = Self {
            path: path.to_owned(),
            kept,
            _lock: lock,
        };
        if file.teachers_secret.is_empty() {
            let secret = random(SECRET_LETTERS)?;
            file.change(|it| it.teachers_secret = secret)?;
        }
        Ok(file)
    }

    /// Makes a change, which counts only once it is on disk.
    pub fn change(&mut self, change: impl FnOnce(&mut Kept)) -> Result<()> {
        let mut next = self.kept.clone();
        change(&mut next);
        if next != self.kept {
            let written = self.write(&next);
            written.with_context(|| format!("can't write {}", self.path.display()))?;
            self.kept = next;
        }
        Ok(())
    }

    fn write(&self, kept: &Kept) -> Result<()> {
        let new = self.path.with_added_extension("new");
        let mut options = File::options();
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        let mut file = options.write(true).create(true).truncate(true).open(&new)?;
        file.write_all(&serde_json::to_vec_pretty(kept)?)?;
        file.sync_all()?;
        fs::rename(&new, &self.path)?;
        #[cfg(unix)]
        File::open(self.path.with_file_name("."))?.sync_all()?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_whole_secret_matches_in_any_case() {
        assert!(matches_secret("aB2c", "ab2c"));
        for typed in ["", "ab2", "ab2cd", "ab2d"] {
            assert!(!matches_secret(typed, "ab2c"), "{typed}");
        }
    }

    #[test]
    fn a_released_room_opens_completely() -> Result<()> {
        let released = include_str!("../../../../tests/released/b642cb9/room.json");
        let folder = tempfile::tempdir()?;
        let path = folder.path().join("room.json");
        fs::write(&path, released)?;
        RoomFile::open(&path)?.change(|it| it.port = Some(1))?;
        let mut wanted: Value = serde_json::from_str(released)?;
        wanted["port"] = 1.into();
        let file = RoomFile::open(&path)?;
        assert_eq!(file.teachers_secret.len(), SECRET_LETTERS);
        wanted["teachers_secret"] = file.teachers_secret.as_str().into();
        wanted["former_codes"] = Value::Array(Vec::new());
        assert_eq!(serde_json::from_slice::<Value>(&fs::read(path)?)?, wanted);
        Ok(())
    }
}
