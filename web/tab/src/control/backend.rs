//! Where the control of nodes differs between kinds of cluster. The defaults are those of tabs.

use futures_util::future::LocalBoxFuture;

use super::peers::Peers;
use model::settings::Settings;
use model::tab::Kind;
use model::{ApiError, Code};

pub(crate) trait Backend {
    fn kind(&self) -> Kind {
        Kind::Tabs
    }

    /// How many bytes of keys and values a page may have in flight, for each kind of request.
    fn window_bytes(&self) -> usize {
        8 << 20
    }

    /// The most bytes of keys and values that one answer can carry to this tab, if there is a limit.
    fn page_bytes_max(&self) -> Option<u32> {
        None
    }

    /// The nodes whose disks are in this browser. `None` for all.
    fn disks(&self) -> Option<Vec<u64>> {
        None
    }

    fn has_disk(&self, id: u64) -> bool {
        self.disks().is_none_or(|disks| disks.contains(&id))
    }

    /// If a node's disk is in another browser, has that one make this call of the console API.
    fn delegate(
        &self,
        _peers: &'static Peers,
        _call: &'static str,
        _id: u64,
    ) -> Option<LocalBoxFuture<'static, Result<(), ApiError>>> {
        None
    }

    /// A node now runs in this page.
    fn on_started(&self, _id: u64) {}

    /// A worker of this page has given up.
    fn on_failed(&self, _id: u64, _code: Code) {}

    /// Fails with `DENIED` if this page may not change the members.
    fn check_change_of_members(&self) -> Result<(), ApiError> {
        Ok(())
    }

    /// Fails with `UNSUPPORTED` if it can't run with these settings.
    fn check_settings(
        &self,
        _page: &crate::state::PageState,
        _settings: &Settings,
    ) -> Result<(), ApiError> {
        Ok(())
    }
}
