//! What a step makes visible. The `README.md` in this folder says what each part shows.

use model::lessons::story::Item;

#[derive(Clone, Copy, Default)]
pub struct Parts {
    pub backup: bool,
    pub count: bool,
    pub roles: bool,
    pub log: bool,
    pub heartbeats: bool,
    pub timers: bool,
    pub terms: bool,
    pub votes: bool,
    pub no_ops: bool,
    pub commit_index: bool,
    pub progress: bool,
    pub members: bool,
    pub rows: bool,
    pub snapshots: bool,
    pub snapshot_fields: bool,
}

impl Parts {
    pub fn parse(names: &[Item]) -> Result<Self, String> {
        let mut parts = Self::default();
        for name in names {
            *match name.text.as_str() {
                "backup" => &mut parts.backup,
                "count" => &mut parts.count,
                "roles" => &mut parts.roles,
                "log" => &mut parts.log,
                "heartbeats" => &mut parts.heartbeats,
                "timers" => &mut parts.timers,
                "terms" => &mut parts.terms,
                "votes" => &mut parts.votes,
                "no-ops" => &mut parts.no_ops,
                "commit-index" => &mut parts.commit_index,
                "progress" => &mut parts.progress,
                "members" => &mut parts.members,
                "rows" => &mut parts.rows,
                "snapshots" => &mut parts.snapshots,
                "snapshot-fields" => &mut parts.snapshot_fields,
                // Only the page needs these.
                "indexes" | "disk" | "majorities" | "sites" => continue,
                _ => return Err(name.error("There is no such part to show.")),
            } = true;
        }
        Ok(parts)
    }
}
