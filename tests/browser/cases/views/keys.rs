//! The list of keys below the form: editing a value, deleting a key, and undoing that.

use tabraft_browser_tests::prelude::*;

/// The keys of the list's rows, from top to bottom.
const LISTED: &str =
    "[...the('recent-keys').querySelectorAll('b')].map((key) => key.textContent).join()";

/// A key's row fills the form. The client's line goes with the leader that it points at.
pub async fn keys_are_edited_in_their_rows(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "").await?;
    tab.put("fruit", "apple").await?;
    tab.press("edit-key-fruit").await?;
    tab.until("the('key').value === 'fruit' && the('value').value === 'apple'")
        .await?;
    tab.press_put().await?;
    tab.until("document.querySelector('.client-line')").await?;
    tab.ensure_value("fruit", "apple").await?;
    let follower = tab.healthy(3).await? % 3 + 1;
    tab.press(&format!("transfer-{follower}")).await?;
    tab.until("!document.querySelector('.client-line')").await
}

/// Clicking a row, typing and pressing Enter changes only what was typed, whatever the row shows of the value.
pub async fn editing_changes_only_what_was_typed(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    // After a write with Enter, the next example in the field is about to be selected.
    tab.focus("value").await?;
    tab.press_key(Key::Enter).await?;
    tab.shows_write().await?;
    let long = "0123456789".repeat(30);
    for (key, value) in [
        ("long", long.as_str()),
        ("short", "apple"),
        ("hexadecimal", "0xcafe"),
        ("lines", "\u{feff}one\r\ntwo\nthree\0 😀\r\n"),
    ] {
        tab.put(key, value).await?;
        tab.press(&format!("edit-key-{key}")).await?;
        tab.until(&format!("the('key').value === '{key}'")).await?;
        tab.until_focused("value").await?;
        tab.type_keys("!").await?;
        tab.press_key(Key::Enter).await?;
        tab.shows_write().await?;
        tab.ensure_value(key, &format!("{value}!")).await?;
    }

    let unchanged = "the('key').value === 'lines' && the('value').value.endsWith('!')";
    tab.execute(
        "await tabraft.put('binary', Uint8Array.of(255, 0)); await tabraft.put('return', 'a\\rb')",
    )
    .await?;
    for key in ["binary", "return"] {
        tab.press(&format!("edit-key-{key}")).await?;
        tab.says("key-remark", key).await?;
        tab.until(unchanged).await?;
    }
    Ok(())
}

/// While the pointer or the focus is in the list, no row moves, so that *Delete* hits the key that it was aimed at.
pub async fn rows_stay_while_the_list_is_in_use(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let lists = async |keys: &str| tab.until(&format!("{LISTED} === '{keys}'")).await;
    for key in ["a", "b", "c"] {
        tab.put(key, "1").await?;
    }
    lists("c,b,a").await?;

    tab.focus("delete-key-b").await?;
    tab.put("a", "2").await?;
    tab.says("edit-key-a", "2").await?;
    lists("c,b,a").await?;
    tab.focus("get").await?;
    lists("a,c,b").await?;

    tab.point_at("delete-key-c").await?;
    tab.put("b", "2").await?;
    tab.put("new", "1").await?;
    tab.call("delete", json!(["a"])).await?;
    tab.until("the('edit-key-a').ariaDisabled").await?;
    lists("a,c,b,new").await?;

    // A long error needs more room than other answers.
    let top = "the('delete-key-c').getBoundingClientRect().top";
    tab.until(&format!("harness.top = {top}")).await?;
    tab.execute("document.querySelector('.answer').style.height = '7rem'")
        .await?;
    tab.until(&format!("{top} === harness.top")).await?;
    tab.execute("document.querySelector('.answer').style.height = ''")
        .await?;

    tab.focus("get").await?;
    tab.point_at("get").await?;
    lists("new,b,c").await
}

/// The result of a delete names the key. *Undo* restores the whole value, but never replaces a newer one.
pub async fn a_delete_can_be_undone(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "&revive=manual").await?;
    tab.execute(
        "await tabraft.put('blob', Uint8Array.from({ length: 999 }, (_, at) => 255 - at % 256))",
    )
    .await?;
    tab.fill("value", "my draft").await?;
    tab.press("delete-key-blob").await?;
    tab.says("undo-delete", "blob").await?;
    tab.says("result", "blob").await?;
    tab.ensure_absent("blob").await?;
    tab.press("undo-delete").await?;
    tab.until(
        "the('undo-delete').hidden && the('result').dataset.claims.includes('unchanged=false')",
    )
    .await?;
    let is_whole = "(await tabraft.cas('blob', Uint8Array.from({ length: 999 }, (_, at) => 255 - at % 256), 'same')).swapped";
    ensure!(tab.query::<bool>(&format!("return {is_whole}")).await?);
    tab.until("the('value').value === 'my draft'").await?;

    // The form's own Delete can be undone, too.
    tab.fill("key", "blob").await?;
    tab.press("delete").await?;
    tab.until("!the('undo-delete').hidden").await?;
    // On a small screen, the opened panel leaves no room for the list.
    tab.press("write-more").await?;
    tab.put("blob", "newer").await?;
    tab.press("undo-delete").await?;
    tab.claims("result", "unchanged=true").await?;
    tab.ensure_value("blob", "newer").await?;

    // Two deletes that wait at the same time are undone one after the other.
    tab.put("other", "1").await?;
    tab.says("edit-key-other", "1").await?;
    tab.call("pause", json!([1])).await?;
    for key in ["blob", "other"] {
        tab.press(&format!("delete-key-{key}")).await?;
    }
    tab.call("resume", json!([1])).await?;
    for key in ["other", "blob"] {
        tab.says("undo-delete", key).await?;
        tab.press("undo-delete").await?;
    }
    tab.until("await tabraft.get('blob') === 'newer' && await tabraft.get('other') === '1'")
        .await?;

    // A delete that still waits for its read must not remove what is written after it.
    tab.says("edit-key-blob", "newer").await?;
    tab.call("pause", json!([1])).await?;
    tab.press("delete-key-blob").await?;
    tab.press("put").await?;
    tab.call("resume", json!([1])).await?;
    tab.shows_write().await?;
    // This write is sent after the read was answered, so it also follows any delete.
    tab.put("later", "1").await?;
    tab.ensure_value("blob", "my draft").await
}

/// An edit doesn't replace a value that was written after the row was copied, unless the visitor chooses that.
pub async fn an_edit_keeps_a_newer_value(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let append = async |text: &str, claim: &str| {
        tab.type_keys(text).await?;
        tab.press_key(Key::Enter).await?;
        tab.says("result", text).await?;
        tab.claims("result", claim).await
    };
    tab.put("list", "milk").await?;
    tab.press("edit-key-list").await?;
    tab.until_focused("value").await?;
    // The visitor's own edits don't count as newer values.
    append("1", "unchanged=false").await?;
    append("2", "unchanged=false").await?;

    tab.put("list", "tea").await?;
    append("3", "Done").await?;
    tab.ensure_value("list", "tea").await?;
    tab.claims("result", "unchanged=true").await?;
    tab.press("result/told-next").await?;
    tab.claims("result", "unchanged=false").await?;
    tab.ensure_value("list", "milk123").await
}

/// Large answers would hold up the writes behind them. Only a press on a row reads its whole value.
pub async fn the_list_reads_only_what_it_shows(case: &Case) -> Result<()> {
    let tab = case.open_healthy(1, "").await?;
    let write = "const data = Object.getOwnPropertyDescriptor(MessageEvent.prototype, 'data').get;
        harness.largest = 0;
        Object.defineProperty(MessageEvent.prototype, 'data', { get() {
            const message = data.call(this);
            if (this.target?.name?.includes(':client:')) harness.largest = Math.max(harness.largest, message.byteLength);
            return message;
        } });
        await tabraft.put('large', '€'.repeat(30000))";
    tab.execute(write).await?;
    tab.says("edit-key-large", "€… (").await?;
    let largest: u64 = tab.query("return harness.largest").await?;
    ensure!((1_000..2_000).contains(&largest), "{largest} bytes");

    tab.press("edit-key-large").await?;
    tab.until_focused("value").await?;
    tab.type_keys("!").await?;
    tab.press_key(Key::Enter).await?;
    tab.shows_write().await?;
    tab.ensure_value("large", &("€".repeat(30_000) + "!")).await
}

/// Neither a second Enter nor a late commit counts as a change by somebody else. A real change counts each time.
pub async fn an_edit_warns_only_of_other_clients(case: &Case) -> Result<()> {
    let tab = case.open_healthy(3, "&check_quorum=off").await?;
    let followers = others(tab.healthy(3).await?, 3);
    tab.put("city", "Bern").await?;
    tab.press("edit-key-city").await?;
    tab.until_focused("value").await?;
    let is_committed = async || {
        let claims = tab.claims("result", "Done entry").await?;
        ensure!(
            claims.contains("unchanged=false"),
            "{}",
            tab.text("result").await?
        );
        Ok(())
    };
    tab.fill("value", "Oslo").await?;
    tab.execute(
        "const put = document.querySelector('[data-testid=put]'); put.click(); put.click()",
    )
    .await?;
    is_committed().await?;

    tab.call_each("pause", followers.clone()).await?;
    tab.fill("value", "Rome").await?;
    tab.press("put").await?;
    tab.fails("result", "TIMEOUT").await?;
    tab.call_each("resume", followers).await?;
    tab.says("result", "was committed after all").await?;
    tab.fill("value", "Riga").await?;
    tab.press("put").await?;
    tab.says("result", "Riga").await?;
    is_committed().await?;

    for value in ["Lima", "Baku"] {
        tab.put("city", "theirs").await?;
        tab.fill("value", value).await?;
        tab.press("put").await?;
        tab.says_all("result", &[value, "has changed since"])
            .await?;
        tab.ensure_value("city", "theirs").await?;
        tab.picture("edit-warning").await?;
        tab.press("told-next").await?;
        tab.says("result", &format!("city = {value} is committed"))
            .await?;
    }
    Ok(())
}
