//! Splitting the network on the map.

use tabraft_browser_tests::prelude::*;

/// Nodes change sides by finger and through their menus. Each side says what it can do, and no link crosses the wall.
pub async fn walls(case: &Case) -> Result<()> {
    let tab = case.open_healthy(5, "&engine=sim").await?;
    // A node on which another is dropped goes along, and so do those chosen in the menu.
    tab.touch(&[("map-open-1", 0.5), ("map-open-2", 0.5)])
        .await?;
    tab.shows_numbers("side-1", &[2, 5]).await?;
    tab.press("heal").await?;
    tab.until("!document.querySelector('.wall')").await?;
    for button in ["map-open-4", "with-5", "cut-off-4"] {
        tab.press(button).await?;
    }
    tab.shows_numbers("side-4", &[2, 5]).await?;
    tab.press("heal").await?;
    tab.until("!document.querySelector('.wall')").await?;

    tab.touch(&[("map-open-1", 0.5), ("map-open-2", -0.1)])
        .await?;
    tab.shows_numbers("side-1", &[1, 5]).await?;
    ensure!(!tab.has("map-menu").await?, "a drag has opened the menu");
    tab.touch(&[("map-open-4", 0.5), ("map-open-1", 0.5)])
        .await?;
    tab.shows_numbers("side-2", &[3, 5]).await?;
    // Both nodes stay where they were dropped.
    tab.until("the('map-open-1').getBoundingClientRect().left < the('map-open-2').getBoundingClientRect().left")
        .await?;
    tab.shows_numbers("links-count", &[12, 20]).await?;
    tab.until("document.querySelectorAll('.ring .link').length === 4")
        .await?;

    tab.press("map-open-5").await?;
    tab.press("cut-off-5").await?;
    tab.until("document.querySelectorAll('.wall').length === 2")
        .await?;
    tab.shows_badge("NoQuorum").await?;
    tab.until_focused("map-open-5").await?;
    tab.press_key(Key::Enter).await?;
    tab.press("join-1").await?;
    tab.shows_numbers("side-1", &[3, 5]).await?;
    tab.leader_other_than(&[2, 3]).await?;

    tab.press("heal").await?;
    tab.until("!document.querySelector('.wall')").await?;
    tab.agreement(5).await.map(drop)
}
