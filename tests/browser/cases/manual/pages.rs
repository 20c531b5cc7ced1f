//! The manual in a browser. web/release checks the links within it.

use tabraft_browser_tests::prelude::*;

/// *Help* and the panels link to pages and anchors that exist, in a new tab. Only readers download the manual.
pub async fn manual_opens_from_the_page(case: &Case) -> Result<()> {
    let page = case.open("main", "").await?;
    page.until("the('close-settings') && the('close-measure')")
        .await?;
    ensure!(
        !case
            .server
            .served()
            .iter()
            .any(|name| name.starts_with("manual"))
    );
    let links: Vec<(String, String)> = page.query("return [...document.querySelectorAll('a[href^=manual]')].map((link) => [link.href, link.target])").await?;
    ensure!(links.len() >= 7, "{links:?}");
    let manual = Tab::open_blank(&case.browser).await?;
    for (address, target) in links {
        ensure!(target == "_blank", "{address} would end the page's nodes");
        manual.navigate(&address).await?;
        manual
            .until(
                "document.querySelector(location.hash || 'article h1') && !window.tabraft?.ready",
            )
            .await?;
    }
    let back: String = manual
        .query("return document.querySelector('.to-page').href")
        .await?;
    ensure!(back == case.server.page(""), "{back}");
    Ok(())
}

/// Nothing is wider than the screen, and axe passes, in light and dark.
pub async fn manual_fits_a_phone(case: &Case) -> Result<()> {
    let tab = Tab::open_blank(&case.browser).await?;
    case.keep(&tab);
    tab.navigate(&case.server.page("manual/all.html")).await?;
    let width = tab.on_screen(Screen::new(320, 664, true)).await?;
    ensure!(width <= 320, "it is {width} px wide");
    for (name, screen) in [
        ("index", Screen::new(390, 664, true)),
        ("raft-rs", Screen::new(1280, 800, false)),
    ] {
        tab.navigate(&case.server.page(&format!("manual/{name}.html")))
            .await?;
        tab.on_screen(screen).await?;
        tab.bring_axe().await?;
        let violations = tab.violations().await?;
        ensure!(violations.is_empty(), "{name}: {violations:#?}");
    }
    Ok(())
}

/// Paper doesn't scroll, so no block of code and no table may be wider than the page.
pub async fn manual_fits_on_paper(case: &Case) -> Result<()> {
    /// A4 without Chromium's default margins, in CSS pixels.
    const PAPER_WIDTH: u32 = 718;
    let tab = Tab::open_blank(&case.browser).await?;
    tab.navigate(&case.server.page("manual/all.html")).await?;
    tab.on_screen(Screen::new(PAPER_WIDTH, 1000, false)).await?;
    tab.cdp("Emulation.setEmulatedMedia", json!({ "media": "print" }))
        .await?;
    let find_cut_off = "return [...document.querySelectorAll('.scrolls')]
        .filter((block) => block.scrollWidth > block.clientWidth)
        .map((block) => block.innerText.slice(0, 60))";
    let cut_off: Vec<String> = tab.query(find_cut_off).await?;
    ensure!(cut_off.is_empty(), "{cut_off:#?}");
    Ok(())
}

/// The animation is a still picture for a reader who prefers reduced motion, and only for such a reader.
pub async fn manual_respects_reduced_motion(case: &Case) -> Result<()> {
    let tab = Tab::open_blank(&case.browser).await?;
    tab.navigate(&case.server.page("manual/index.html")).await?;
    for (preference, ending) in [("reduce", ".png"), ("no-preference", ".gif")] {
        let features = json!([{ "name": "prefers-reduced-motion", "value": preference }]);
        tab.cdp(
            "Emulation.setEmulatedMedia",
            json!({ "features": features }),
        )
        .await?;
        let image = "document.querySelector('img[src$=gif]')";
        tab.until(&format!(
            "{image}.currentSrc.endsWith('{ending}') && {image}.naturalWidth"
        ))
        .await?;
    }
    Ok(())
}
