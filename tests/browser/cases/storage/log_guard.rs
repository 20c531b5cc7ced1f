//! Chromium must begin a new log file before a write is acknowledged. `lost_data.rs` tests what happens otherwise.

use model::protocol::names::ROTATION_DATABASE;
use tabraft_browser_tests::prelude::*;

/// Watches the guard's database, whose name is `NAME`. `guard.fault` makes its writes fail, or makes it open only at
/// `guard.open()`. `guard.isOver` says that the filler was written and deleted.
const WATCH: &str = "
    self.guard = { fault: FAULT, isOver: false };
    const { open, deleteDatabase } = IDBFactory.prototype;
    IDBFactory.prototype.open = function (name, ...rest) {
      const request = open.call(this, name, ...rest);
      if (name === NAME && guard.fault === 'hangs') request.addEventListener('success', (event) => {
        event.stopImmediatePropagation();
        guard.open = () => request.dispatchEvent(new Event('success'));
      }, { once: true });
      return request;
    };
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (...all) {
      if (this.transaction.db.name === NAME && guard.fault === 'fails') throw new DOMException('A test.', 'UnknownError');
      return put.apply(this, all);
    };
    IDBFactory.prototype.deleteDatabase = function (name) {
      const request = deleteDatabase.call(this, name);
      if (name === NAME) request.addEventListener('success', () => { guard.isOver = true; });
      return request;
    };
    addEventListener('tabraft', () => {
      guard.firstWrite = tabraft.put('first', '1', { timeoutMs: 50_000 }).then(() => ({
        wasGuarded: guard.isOver,
        wasWarned: Boolean(document.querySelector('[data-claims=OldLog]')),
      }), () => {});
    });";

/// What was true when a tab's first write was acknowledged.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct FirstWrite {
    was_guarded: bool,
    was_warned: bool,
}

/// Opens a tab that writes as early as it can, and waits for that write.
async fn open(case: &Case, fault: &str) -> Result<(Tab, FirstWrite)> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    let source = WATCH
        .replace("NAME", &format!("{ROTATION_DATABASE:?}"))
        .replace("FAULT", &format!("{fault:?}"));
    let script = json!({ "source": format!("{{ {source} }}") });
    tab.cdp("Page.addScriptToEvaluateOnNewDocument", script)
        .await?;
    tab.go_to(&case.url("main", "&nodes=1")).await?;
    let first_write = tab.query("return guard.firstWrite").await?;
    Ok((tab, first_write))
}

async fn until_guarded(tab: &Tab) -> Result<()> {
    tab.until("guard.isOver").await?;
    tab.says_exactly("notices", "").await.map(drop)
}

/// The first write waits for the guard. Further tabs don't repeat it.
pub async fn the_guard_precedes_the_first_write(case: &Case) -> Result<()> {
    let (first, write) = open(case, "").await?;
    // On a very busy machine, the guard may take too long.
    ensure!(write.was_guarded || write.was_warned, "{write:?}");
    until_guarded(&first).await?;
    let (_, write) = open(case, "").await?;
    ensure!(!write.was_guarded && !write.was_warned, "{write:?}");
    Ok(())
}

/// If the guard fails or hangs, writes go on with a notice, until it succeeds.
pub async fn a_failed_guard_is_repeated(case: &Case) -> Result<()> {
    for (fault, repair) in [("fails", "guard.fault = ''"), ("hangs", "guard.open()")] {
        let (tab, write) = open(case, fault).await?;
        ensure!(!write.was_guarded && write.was_warned, "{fault}: {write:?}");
        tab.until("guard.fault !== 'hangs' || guard.open").await?;
        tab.execute(repair).await?;
        until_guarded(&tab).await?;
        tab.close().await?;
    }
    Ok(())
}

/// If the tab closes that was running the guard, another tab runs it.
pub async fn another_tab_finishes_the_guard(case: &Case) -> Result<()> {
    let (first, _) = open(case, "hangs").await?;
    first.until("guard.open").await?;
    let (second, write) = open(case, "").await?;
    first.close().await?;
    until_guarded(&second).await?;
    ensure!(write.was_warned, "{write:?}");
    Ok(())
}
