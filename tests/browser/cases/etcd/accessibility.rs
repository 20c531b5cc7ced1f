//! The accessibility of the page for etcd clusters.

use tabraft_browser_tests::etcd::Trio;
use tabraft_browser_tests::prelude::*;

use super::client::{leave, open};
use crate::accessibility::axe::look;
use crate::views::page_states::whole;

/// Covers an etcd cluster under load, one without its leader, and one that can't be reached. Also covers a
/// cluster of tabs before and after its data is copied to etcd.
pub async fn etcd_pages(case: &Case) -> Result<()> {
    let mut trio = Trio::start(case, &["--cors=*"]).await?;
    let leader = trio.healthy().await?;
    let tab = open(case, &trio.urls()).await?;
    let fill = "for (let n = 0; n < 40; n++) await tabraft.put(`fruit/${n}`, `a value ${n}`);\
                await tabraft.put('bytes', new window.Uint8Array([0, 255, 10, 128]))";
    tab.execute(fill).await?;
    tab.bring_axe().await?;
    tab.press("put").await?;
    // A faster load would take the processor from axe-core.
    tab.choose("load-rate", "50").await?;
    tab.press("load-start").await?;
    tab.shows("load-done", "some operations", |it| {
        it.parse().is_ok_and(|done: u64| done > 100)
    })
    .await?;
    look(&tab, "etcd").await?;
    whole(&tab, "etcd").await?;
    trio.kill(leader).await?;
    tab.shows_badge("degraded").await?;
    look(&tab, "etcd without a member").await?;
    whole(&tab, "etcd-degraded").await?;
    tab.press("load-stop").await?;
    tab.until("the('load-stop').ariaDisabled === 'true'")
        .await?;
    trio.run(leader)?;
    trio.healthy().await?;
    leave(case, &[&tab]).await?;

    let tabs = case.open_healthy(3, "").await?;
    tabs.fill("endpoints", &trio.urls()).await?;
    tabs.fill("moving-prefix", "house/").await?;
    whole(&tabs, "etcd-moving-idle").await?;
    let fill = "const lane = async (from) => {\
                    for (let n = from; n < 3000; n += 100) await tabraft.put(`house/${n}`, 'x'.repeat(100));\
                };\
                await Promise.all(Array.from({ length: 100 }, (_, n) => lane(n)))";
    tabs.execute(fill).await?;
    tabs.press("export-to").await?;
    tabs.shows_numbers("moving-told", &[3_000]).await?;
    tabs.press("beside").await?;
    tabs.shows("sides", "both measurements", |it| {
        it.matches("Linearizable").count() == 2
    })
    .await?;
    tabs.bring_axe().await?;
    look(&tabs, "etcd moving").await?;
    whole(&tabs, "etcd-moving-done").await?;
    // An error stays in the section where the action was started.
    tabs.fill("endpoints", "http://127.0.0.1:1").await?;
    tabs.press("import-from").await?;
    tabs.fails("moving-told", "UNREACHABLE").await?;
    whole(&tabs, "etcd-moving-refused").await?;
    case.forget_errors().await?;
    trio.end().await
}
