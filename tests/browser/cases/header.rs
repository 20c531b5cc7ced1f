//! Reads the status line and the notices as the page's own types. A check of a fact that no longer exists doesn't compile.

use model::api::notice::Cause;
use tabraft_browser_tests::prelude::*;
use view_model::summary::{Absence, Claim};

pub trait Header {
    /// Waits until the claims of the status line meet a condition.
    async fn shows_claims(&self, required: impl Fn(&[Claim]) -> bool) -> Result<()>;

    /// Waits until the page has exactly these notices.
    async fn shows_notices(&self, causes: &[Cause]) -> Result<()>;

    async fn shows_claim(&self, claim: Claim) -> Result<()> {
        self.shows_claims(|all| all.contains(&claim))
            .await
            .with_context(|| format!("expected {claim:?}"))
    }

    async fn shows_leader(&self, id: u64) -> Result<()> {
        let leads = |claim: &Claim| matches!(claim, Claim::Leads { node, .. } if *node == id);
        self.shows_claims(|all| all.iter().any(leads))
            .await
            .with_context(|| format!("expected node {id} to lead"))
    }

    async fn shows_leader_in(&self, node: u64, term: u64) -> Result<()> {
        self.shows_claim(Claim::Leads { node, term }).await
    }

    async fn shows_absent(&self, ids: &[u64], why: Absence) -> Result<()> {
        let ids = ids.to_vec();
        self.shows_claim(Claim::Absent { ids, why }).await
    }
}

impl Header for Tab {
    async fn shows_claims(&self, required: impl Fn(&[Claim]) -> bool) -> Result<()> {
        let is_met =
            |json: &str| serde_json::from_str::<Vec<Claim>>(json).is_ok_and(|all| required(&all));
        self.claims_that("sentence", "the status line", is_met)
            .await
            .map(drop)
    }

    async fn shows_notices(&self, causes: &[Cause]) -> Result<()> {
        let wanted = Vec::from_iter(causes.iter().map(|cause| format!("{cause:?}")));
        let look = "return [...document.querySelector('[data-testid=notices]').children].map((it) => it.dataset.claims)";
        eventually("the notices", SOON, async || {
            let found: Vec<String> = self.query(look).await?;
            ensure!(found == wanted, "they are {found:?}, not {wanted:?}");
            Ok(())
        })
        .await
    }
}
