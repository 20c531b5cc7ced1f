//! Runs the same load on tabs and on etcd, one after the other, and checks both for
//! linearizability.

use std::cell::RefCell;
use std::rc::Rc;

use tabraft::check::journal::Standing;

use super::{Move, Moving};
use crate::data::checked_store::CheckedStore;
use crate::data::checker::Checker;
use crate::data::store::Store;
use crate::kinds::etcd::ETCD;
use crate::load::{TIMEOUT_MS, measure, perform, with_disturbances};
use browser::deadline::Deadline;
use browser::random::random_number;
use model::api::speed::Figures;
use model::experiments::load::plan::{Operations, Plan};
use model::experiments::load::test_keys::BESIDE;
use model::experiments::load::{Mix, OperationKind};
use model::settings::activity;
use model::{ApiError, CallOptions, Code};

/// How many keys it uses. They are deleted at the end.
const KEYS: u64 = 64;
/// The mix of operations, as in [`Mix`]. Half of them are linearizable reads.
const MIX: [u64; OperationKind::ALL.len()] = [35, 50, 0, 10, 5];
/// How long the linearizability check may take, in milliseconds.
const VERDICT_MS: f64 = 30_000.0;

/// The results of one side.
#[derive(Clone, Debug, PartialEq)]
pub struct Side {
    pub figures: Figures,
    pub standing: Standing,
}

impl Moving {
    /// Runs `ops` operations, half of them linearizable reads, on the tabs and then on etcd.
    ///
    /// # Errors
    /// `BUSY` while a load or a measurement is running; those of connecting; the first error of an operation.
    pub async fn beside(
        &self,
        it: &Move,
        ops: u64,
        in_flight: u64,
        value_bytes: usize,
    ) -> Result<[Side; 2], ApiError> {
        let guard = self
            .load
            .activities
            .begin(activity::Kind::SpeedTest)
            .await?;
        let _work = self.page.progress.begin("Asking etcd");
        let etcd = self.open_etcd(it, Deadline::after(TIMEOUT_MS)).await?;
        let checker = Checker::new(ETCD, etcd.id(), random_number())?;
        let etcd = CheckedStore::new(Rc::new(etcd), checker, None);
        let mut sides = Vec::new();
        for (name, store) in [("the tabs", self.data.store().await?), ("etcd", &etcd)] {
            let what = format!("Measuring {name}");
            self.page.progress.show(&what, None).await;
            let measured = self.measure(&what, store, ops, in_flight, value_bytes);
            let figures = with_disturbances(self.page, &guard, measured).await?;
            self.page
                .progress
                .show(&format!("Judging {name}"), None)
                .await;
            let deadline = Deadline::after(VERDICT_MS);
            let standing = store.checker.check_all(deadline).await?;
            sides.push(Side { figures, standing });
        }
        let both = |_| ApiError::new(Code::Closed, "The page is closing.");
        sides.try_into().map_err(both)
    }

    async fn measure(
        &self,
        what: &str,
        store: &CheckedStore,
        ops: u64,
        in_flight: u64,
        value_bytes: usize,
    ) -> Result<Figures, ApiError> {
        let plan = Plan {
            rate: None,
            in_flight,
            mix: Mix::new(MIX)?,
            keys: KEYS,
            value_bytes: value_bytes as u64,
            seconds: None,
        };
        plan.check()?;
        let prefix = format!("{BESIDE}{:016x}/", random_number());
        let operations = RefCell::new(Operations::new(plan, &prefix));
        let one = async |_| {
            let (place, operation) = operations.borrow_mut().deal();
            let kind = operation.kind;
            let took_effect = perform(store, operation, TIMEOUT_MS).await?;
            operations.borrow_mut().settled(place, kind, took_effect);
            Ok(())
        };
        let measured = measure(&self.page.progress, what, ops, in_flight, one).await;
        let left = |error: ApiError| ApiError {
            message: format!(
                "{} Keys that begin with {prefix} may be left over.",
                error.message
            ),
            past: None,
            ..error
        };
        let measured = measured.map_err(left)?;
        let options = CallOptions {
            timeout_ms: TIMEOUT_MS,
            ..CallOptions::default()
        };
        for n in 0..KEYS {
            let key = format!("{prefix}{n}");
            store.delete(&key, options).await.map_err(left)?;
        }
        Ok(measured)
    }
}
