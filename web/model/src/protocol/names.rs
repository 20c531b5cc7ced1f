//! The names of channels, locks and databases, by which the tabs of an origin find each other.

/// Where the nodes of a simulation run, in place of a tab's name.
pub const PLACE: &str = "simulation";

/// Identifies a tab: its name, a dash, and a random number that is chosen when it opens.
pub type TabId = String;

/// How many tabs can have a name.
pub const TAB_NAMES: u32 = 26 * 27;

/// A to Z, then AA to ZZ.
pub fn nth_tab_name(n: u32) -> String {
    let letter = |n: u32| char::from(b'A' + (n % 26) as u8);
    match n / 26 {
        0 => letter(n).to_string(),
        more => format!("{}{}", letter(more - 1), letter(n)),
    }
}

/// The name in a tab's id. Empty if it has none.
pub fn tab_name(tab: &str) -> &str {
    match tab.split_once('-') {
        // Other tabs may send anything.
        Some((name, _))
            if name.len() <= 2 && name.bytes().all(|byte| byte.is_ascii_uppercase()) =>
        {
            name
        }
        _ if tab == PLACE => PLACE,
        _ => "",
    }
}

/// The inbox of a node, for clients.
pub fn node_channel(cluster: &str, node: u64) -> String {
    format!("tabraft:{cluster}:node:{node}")
}

/// The inbox of a client.
pub fn client_channel(cluster: &str, client: u64) -> String {
    format!("tabraft:{cluster}:client:{client:016x}")
}

/// The channel on which tabs exchange messages about nodes and faults.
pub fn tabs_channel(cluster: &str) -> String {
    format!("tabraft:{cluster}:tabs")
}

/// The channel on which a new tab asks the others for their recent record. It sends its id.
pub fn record_requests_channel(cluster: &str, identity: u64) -> String {
    format!("tabraft:{cluster}:record:{identity:016x}")
}

/// The channel on which that tab gets the answers.
pub fn record_channel(cluster: &str, tab: &str) -> String {
    format!("tabraft:{cluster}:record-for:{tab}")
}

/// The channel on which a node sends its status to the pages that follow it closely.
pub fn status_channel(cluster: &str, node: u64) -> String {
    format!("tabraft:{cluster}:status:{node}")
}

/// The channel on which pages ask for statuses. A message says for how many milliseconds the page
/// wants to follow the nodes closely, or 0 if it only wants to know their current state.
pub fn followers_channel(cluster: &str) -> String {
    format!("tabraft:{cluster}:followers")
}

/// The channel on which a node reaches all others.
pub fn nodes_channel(cluster: &str) -> String {
    format!("tabraft:{cluster}:nodes")
}

/// The channel between two nodes.
pub fn pair_channel(cluster: &str, one: u64, other: u64) -> String {
    let (low, high) = (one.min(other), one.max(other));
    format!("tabraft:{cluster}:nodes:{low}-{high}")
}

/// The channel on which tabs announce the keys that they write.
pub fn writes_channel(cluster: &str) -> String {
    format!("tabraft:{cluster}:writes")
}

/// Held by a node's host.
pub fn node_lock(cluster: &str, node: u64) -> String {
    format!("tabraft:{cluster}:node:{node}")
}

/// Held by a node's host for as long as it lives. Followers queue for it, and the first in the
/// queue becomes the successor.
pub fn alive_lock_for_followers(cluster: &str, node: u64) -> String {
    format!("tabraft:{cluster}:alive:{node}")
}

/// Held by a node's host for as long as it lives. Pages request it in shared mode, so each of them
/// learns when the host ends. This also keeps the browser from freezing pages with nodes to save
/// energy.
pub fn alive_lock_for_pages(cluster: &str, node: u64) -> String {
    format!("tabraft:{cluster}:watch:{node}")
}

/// Held by the tab with this name for as long as it lives.
pub fn tab_lock(cluster: &str, name: &str) -> String {
    format!("tabraft:{cluster}:tab:{name}")
}

/// Shared by all tabs that may show this name, even after the tab that had it was closed.
pub fn known_name_lock(cluster: &str, name: &str) -> String {
    format!("tabraft:{cluster}:known:{name}")
}

/// Held by the tab with this id until its page ends. A reloaded tab keeps its name, but gets a new id.
pub fn alive_lock_of_tab(cluster: &str, tab: &str) -> String {
    format!("tabraft:{cluster}:page:{tab}")
}

/// Held by a tab for as long as it gives [these settings](crate::settings::layers::HeldSettings) to all tabs.
pub fn held_settings_lock(cluster: &str, since_ms: u64, tab: &str) -> String {
    format!("tabraft:{cluster}:held:{since_ms}:{tab}")
}

/// How the names of nodes' windows begin.
pub const OUR_WINDOWS: &str = "tabraft-window:";

/// The name by which other windows raise that of a node.
pub fn window(cluster: &str, node: u64) -> String {
    format!("{OUR_WINDOWS}{cluster}:{node}")
}

/// The beginning of the name of each [activity's lock](crate::settings::activity::Activity::lock_name).
pub fn activity_locks(cluster: &str) -> String {
    format!("tabraft:{cluster}:activity:")
}

/// Held while a tab decides whether an activity may begin.
pub fn admission_lock(cluster: &str) -> String {
    format!("tabraft:{cluster}:admission")
}

/// The exclusive lock. It is held while an experiment or a measurement runs, or while its faults are undone.
/// `www/experiments/changes.js` has the same name.
pub fn faults_lock(cluster: &str) -> String {
    format!("tabraft/experiment/{cluster}")
}

/// Held while a tab decides what to host.
pub fn opening_lock(cluster: &str) -> String {
    format!("tabraft:{cluster}:opening")
}

/// Held while a tab replaces all nodes. The others wait for it, and then reload.
pub fn replacing_lock(cluster: &str) -> String {
    format!("tabraft:{cluster}:replacing")
}

/// Held while a tab restores from the archive.
pub fn restoring_lock(cluster: &str) -> String {
    format!("tabraft:{cluster}:restoring")
}

/// Held while a tab changes the membership and records the result.
pub fn membership_lock(cluster: &str) -> String {
    format!("tabraft:{cluster}:membership")
}

/// Held by a tab whose writes wait for a simulated copy. The copy steals it when it has read the disks.
pub fn copying_lock(cluster: &str) -> String {
    format!("tabraft:{cluster}:copying")
}

/// Held by the page that makes Chromium begin a new log file, or checks whether that is needed.
pub const ROTATING_LOCK: &str = "tabraft:rotating";

/// Shared by all pages of the origin that know that Chromium has begun a new log file.
pub const ROTATED_LOCK: &str = "tabraft:rotated";

/// Shared by all pages that may use databases. A page that holds it exclusively may delete them.
pub const RESET_LOCK: &str = "tabraft:reset";

/// Lets only one page at a time reset everything. Nobody waits for it.
pub const RESET_TURN_LOCK: &str = "tabraft:reset-turn";

/// Held by the page that resets everything, from its announcement until the end. Other pages wait for it in shared mode.
pub const RESETTER_LOCK: &str = "tabraft:resetter";

/// The channel on which resets are announced to all pages of the origin, for any cluster.
pub const RESET_CHANNEL: &str = "tabraft:reset";

/// The prefix of clusters' databases.
pub const OURS: &str = "tabraft:";

/// The prefix of the service worker's caches; see `www/sw.js`.
pub const OUR_CACHES: &str = "tabraft ";

/// Held by a service worker while it creates or deletes caches.
pub fn caches_lock(scope: &str) -> String {
    format!("tabraft-caches:{scope}")
}

/// A database for bytes that nobody needs. No cluster's database can have this name.
pub const ROTATION_DATABASE: &str = "tabraft-rotation";

/// The node to which a lock of this cluster belongs.
pub fn node_of_lock(cluster: &str, lock: &str) -> Option<u64> {
    let prefix = format!("tabraft:{cluster}:node:");
    lock.strip_prefix(&prefix)?.parse().ok()
}

/// The node whose [`alive_lock_for_pages`] this is.
pub fn node_of_alive_lock(cluster: &str, lock: &str) -> Option<u64> {
    let prefix = format!("tabraft:{cluster}:watch:");
    lock.strip_prefix(&prefix)?.parse().ok()
}

#[test]
fn each_tab_has_its_own_name_or_none() {
    let all: std::collections::BTreeSet<String> = (0..TAB_NAMES).map(nth_tab_name).collect();
    assert_eq!(all.len(), TAB_NAMES as usize);
    assert_eq!([0, 25, 26, 701].map(nth_tab_name), ["A", "Z", "AA", "ZZ"]);
    assert_eq!(["A-00ff", "AB-00ff"].map(tab_name), ["A", "AB"]);
    for none in ["", "-", "00ff", "-00ff", "ABC-00ff", "a-00ff", "<-00ff"] {
        assert_eq!(tab_name(none), "", "{none}");
    }
}
