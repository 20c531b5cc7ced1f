//! `tabraft.measure`.

use wasm_bindgen::JsCast;
use web_sys::AbortSignal;

use super::Api;
use super::results::plain;
use model::experiments::fault::{Failure, Fault, Who};
use model::experiments::measure::plan::{Plan, Planned};
use model::experiments::set_up::{DEFAULT_TRIALS, TRIALS};
use model::{ApiError, DiskFault};

pub fn install(api: &Api) {
    api.add("measure", |me, args| async move {
        args.check_names(0, &["who", "fault", "trials", "delayMs", "signal"])?;
        let whole = |name, most| {
            Ok::<_, ApiError>(args.whole(0, name, 1.0, most)?.map(|number| number as u64))
        };
        let failure = Failure::new(
            args.choice(0, "who", &Who::ALL.map(|who| (who.name(), who)))?
                .unwrap_or(Who::Leader),
            args.choice(0, "fault", &Fault::ALL.map(|fault| (fault.name(), fault)))?
                .unwrap_or(Fault::Crash),
            whole("delayMs", DiskFault::HANG_MS)?.unwrap_or(Failure::DEFAULT_DELAY_MS),
        );
        let rows = vec![Planned::new(
            failure,
            whole("trials", *TRIALS.end() as f64)?.unwrap_or(DEFAULT_TRIALS),
        )];
        let signal = Some(args.option(0, "signal")?).filter(|signal| !signal.is_undefined());
        let signal = signal
            .map(JsCast::dyn_into::<AbortSignal>)
            .transpose()
            .map_err(|_| ApiError::bad_argument("signal must be an AbortSignal."))?;
        let rows = me
            .measure
            .run(
                &Plan {
                    rows,
                    question: None,
                },
                false,
                &|| signal.as_ref().is_some_and(AbortSignal::aborted),
            )
            .await?;
        plain(&rows.first())
    });
}
