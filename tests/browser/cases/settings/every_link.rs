//! Opens a link with each URL parameter that the page knows.

use model::settings::address::Address;
use model::settings::{Setting, Settings, parameter_names};
use tabraft_browser_tests::prelude::*;

/// The links for the parameters that aren't settings. A parameter may need others beside it.
const LINKS: [&str; 14] = [
    "engine=sim&seed=2&bug=VoteNotPersisted&speed=2&stopped=on",
    "engine=sim&scenario=2",
    "engine=sim&copy={cluster}&leaders=1&candidates=2&precandidates=3&volatile=1-1&uncopied=links",
    "logs=1-1-1-1-1&down=1&crashed=2&paused=3&cut=4-5",
    "question=Why&answer=Because",
    "puzzle=first&moves=T1",
    "puzzle=first&solution=T1X12P1X12X12",
    "story=raft&step=2",
    "story=raft&try=",
    "host=2&view=node",
    "endpoints=http://127.0.0.1:1",
    "experiment=leader-crash",
    "measure=leader,crash,1,5,1,0",
    "open=course.json",
];

/// A link that changes this setting.
fn link_for(setting: &Setting) -> Result<String> {
    let is_change = |value: &&str| {
        let mut settings = Settings::default();
        setting.set(&mut settings, value).is_ok() && settings != Settings::default()
    };
    let mut values = setting.values.choices();
    values.extend(["5", "20", "2000"]);
    let value = values.into_iter().find(is_change);
    Ok(format!("{}={}", setting.name, value.context(setting.name)?))
}

/// Opens each link beside a tab of `cluster`, and closes it again. Then calls `check` with the link.
pub async fn open_links_with_every_parameter(
    case: &Case,
    cluster: &str,
    check: impl AsyncFn(&str) -> Result<()>,
) -> Result<()> {
    let mut links = Vec::from(LINKS.map(|link| link.replace("{cluster}", cluster)));
    for name in parameter_names() {
        let has_name = |link: &str| Address::read(&format!("?{link}")).get(name).is_some();
        match Setting::named(name) {
            Some(setting) => links.push(link_for(setting)?),
            None => ensure!(LINKS.into_iter().any(has_name), "add a link with {name}"),
        }
    }
    for link in links {
        let tab = Tab::open_blank(&case.browser).await?;
        let url = case.server.page(&format!("?cluster={cluster}&{link}"));
        tab.navigate(&url).await?;
        tab.until("await window.tabraft?.ready.then(() => true)")
            .await
            .with_context(|| link.clone())?;
        tab.close().await?;
        check(&link).await?;
    }
    Ok(())
}
