//! Reads the facts behind the page's words, so that cases survive a rewording. Elements have them in `data-claims`.

use anyhow::{Result, ensure};
use serde_json::json;

use crate::page::selector;
use crate::tab::Tab;
use crate::wait::{SOON, eventually};

/// Whether `claims` contain `wanted` as whole words: `term=1` isn't in `term=12`.
pub fn has_claim(claims: &str, wanted: &str) -> bool {
    let joins = |left: &str, right: &str| {
        left.ends_with(char::is_alphanumeric) && right.starts_with(char::is_alphanumeric)
    };
    claims.match_indices(wanted).any(|(at, _)| {
        !joins(&claims[..at], wanted) && !joins(wanted, &claims[at + wanted.len()..])
    })
}

/// The whole numbers in a text, such as 7 and 1,500.
pub fn numbers(text: &str) -> Vec<u64> {
    text.split(|it: char| !it.is_ascii_digit() && !".,".contains(it))
        .filter_map(|it| it.trim_matches('.').replace(',', "").parse().ok())
        .collect()
}

/// Whether a text has these numbers in any order, each at least as often.
pub fn has_numbers(text: &str, wanted: &[u64]) -> bool {
    let found = numbers(text);
    let count = |all: &[u64], number| all.iter().filter(|it| **it == number).count();
    wanted
        .iter()
        .all(|it| count(&found, *it) >= count(wanted, *it))
}

impl Tab {
    /// Waits until an element shows text, and its claims and those inside it meet the condition. Returns them, a line
    /// for each element.
    pub async fn claims_that(
        &self,
        name: &str,
        what: &str,
        required: impl Fn(&str) -> bool,
    ) -> Result<String> {
        let look = "const it = document.querySelector(args);
            return [it, ...it.querySelectorAll('[data-claims]')].flatMap((it) => it.dataset.claims ?? []).join('\\n')";
        eventually(what, SOON, async || {
            let text = self.text(name).await?;
            let claims: String = self.eval(look, json!(selector(name))).await?;
            ensure!(
                !text.is_empty() && required(&claims),
                "`{name}` claims {claims:?} and shows {text:?}"
            );
            Ok(claims)
        })
        .await
    }

    /// Waits until an element makes this claim. The beginning of one is enough. Returns all its claims.
    pub async fn claims(&self, name: &str, claim: &str) -> Result<String> {
        self.claims_that(name, claim, |all| has_claim(all, claim))
            .await
    }

    /// Waits until an action's message reports a success, and returns its text.
    pub async fn succeeds(&self, name: &str) -> Result<String> {
        self.claims(name, "Done").await?;
        self.text(name).await
    }

    /// Waits until an action's message reports an error with this code, and returns its text.
    pub async fn fails(&self, name: &str, code: &str) -> Result<String> {
        self.claims(name, &format!("Failed {code}")).await?;
        self.text(name).await
    }

    /// Waits until an element's text has these numbers, and returns the text.
    pub async fn shows_numbers(&self, name: &str, wanted: &[u64]) -> Result<String> {
        self.shows(name, &format!("{wanted:?}"), |text| {
            has_numbers(text, wanted)
        })
        .await
    }

    /// Waits until the form shows the entry of a successful write.
    pub async fn shows_write(&self) -> Result<()> {
        self.claims("result", "Done entry").await.map(drop)
    }

    /// Waits until nodes 1 to `count` agree, and their logs show it. `status()` asks the nodes, but the logs get their
    /// reports once per tick, and a crash loses the last one.
    pub async fn shows_agreement(&self, count: usize) -> Result<()> {
        let applied = format!("applied up to {}.", self.agreement(count).await?.applied);
        for id in 1..=count {
            self.says(&format!("log-{id}"), &applied).await?;
        }
        Ok(())
    }

    /// Waits until the badge shows this variant of `Badge`, in any case.
    pub async fn shows_badge(&self, state: &str) -> Result<String> {
        self.claims_that("badge", state, |it| it.eq_ignore_ascii_case(state))
            .await
    }

    /// Waits until the status line and the bar for time show the past, or the present.
    pub async fn shows_past(&self, is_past: bool) -> Result<()> {
        let signs = "[!!the('sentence').querySelector('.as-of'), the('time').matches('.back')]";
        self.until(&format!("{signs}.every((it) => it === {is_past})"))
            .await
    }

    /// Waits for an event of the kind `problem` with this error code. `node` is 0 for the page itself.
    pub async fn has_problem(&self, node: u64, code: &str) -> Result<()> {
        self.until(&format!("(await tabraft.events({{}})).some((it) => it.node === {node} && it.problemCode === '{code}')")).await
    }

    /// The texts of the events with this code, of one node or of all.
    pub async fn events_of(&self, code: &str, node: Option<u64>) -> Result<Vec<String>> {
        let look = "return (await tabraft.events({}))
            .filter((it) => it.code === args[0] && it.node === (args[1] ?? it.node)).map((it) => it.text)";
        self.eval(look, json!([code, node])).await
    }

    /// Waits for an event with this code, and returns the texts of all such events.
    pub async fn has_event(&self, code: &str, node: Option<u64>) -> Result<String> {
        eventually(&format!("the event {code}"), SOON, async || {
            let found = self.events_of(code, node).await?;
            ensure!(!found.is_empty(), "there is none");
            Ok(found.join("\n"))
        })
        .await
    }
}
