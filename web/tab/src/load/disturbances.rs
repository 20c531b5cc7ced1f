//! Finds out what else happened during a speed test. Such combinations are allowed, so the result names them.

use std::cell::RefCell;
use std::rc::Rc;

use crate::activities::Guard;
use crate::state::PageState;
use crate::state::updates::Subscriber;
use crate::suspensions::Suspensions;
use browser::clock::wall_ms;
use model::api::speed::{Disturbance, Figures};
use model::{ApiError, Update};

/// Runs `speed_test`, which belongs to the activity of `guard`, and fills in `disturbed_by` of its figures.
///
/// # Errors
/// Those of `speed_test`. A timeout across a suspension of the browser names that suspension as its cause.
pub async fn with_disturbances(
    page: &'static PageState,
    guard: &Guard,
    speed_test: impl Future<Output = Result<Figures, ApiError>>,
) -> Result<Figures, ApiError> {
    let suspensions = Suspensions::watch()?;
    let began_ms = wall_ms();
    let found = Rc::new(RefCell::new(Vec::new()));
    let look: Subscriber = Rc::new({
        let found = found.clone();
        let activities = guard.activities;
        let own_id = guard.id.clone();
        move |update| {
            if matches!(update, Update::Settings | Update::Ledger) {
                let mut found = found.borrow_mut();
                for disturbance in activities.disturbances_of(&own_id) {
                    if !found.contains(&disturbance) {
                        found.push(disturbance);
                    }
                }
            }
        }
    });
    look(&Update::Settings);
    page.updates.subscribe(look.clone());
    let result = speed_test.await;
    page.updates.unsubscribe(&look);

    let was_suspended = suspensions.any_since(began_ms);
    let mut disturbed_by = found.take();
    if was_suspended {
        disturbed_by.push(Disturbance::Suspension);
    }
    match result {
        Ok(figures) => Ok(Figures {
            disturbed_by,
            ..figures
        }),
        Err(error) if was_suspended && error.is_timeout() => Err(ApiError::new(
            error.code,
            "The browser was suspended during the speed test, so an operation timed out. Run the test again.",
        )),
        Err(error) => Err(error),
    }
}
