//! The console's calls for load and benchmarks.

use wasm_bindgen::JsValue;

use super::Api;
use super::arguments::Arguments;
use super::results::plain;
use model::ApiError;
use model::api::speed::{Kind, Load};
use model::experiments::load::plan::{
    IN_FLIGHT_MAX, KEYS_MAX, Plan, RATE_MAX, SECONDS_MAX, VALUE_BYTES_MAX,
};
use model::experiments::load::{Mix, OperationKind};

/// How long a load runs by default, in seconds.
const SECONDS: f64 = 10.0;

const OPS_MAX: f64 = 10_000_000.0;
const BENCH_IN_FLIGHT_MAX: f64 = 4_096.0;
const BENCH_BYTES_MAX: f64 = 1_048_576.0;

pub fn install(api: &Api) {
    api.add("load", |me, args| async move {
        plain(&me.load.run(plan(&args)?).await?)
    });
    api.add("bench", |me, args| async move {
        args.check_names(0, &["ops", "inFlight", "valueBytes", "op", "floor"])?;
        let whole = |name, most, usual| {
            let given = args.whole(0, name, 1.0, most)?;
            Ok::<_, ApiError>(given.map_or(usual, |given| given as u64))
        };
        let ops = [("put", Kind::Put), ("get", Kind::Get)];
        let load = Load {
            ops: whole("ops", OPS_MAX, 10_000)?,
            in_flight: whole("inFlight", BENCH_IN_FLIGHT_MAX, 64)?,
            value_bytes: whole("valueBytes", BENCH_BYTES_MAX, 256)? as usize,
            kind: args.choice(0, "op", &ops)?.unwrap_or(Kind::Put),
        };
        let beside = args.flag(0, "floor")?.unwrap_or(true);
        plain(&me.load.bench(load, beside).await?)
    });
    api.add("stopLoad", |me, _| async move {
        me.load.stop();
        Ok(JsValue::UNDEFINED)
    });
    api.add("loadFigures", |me, _| async move {
        me.load
            .figures()
            .map_or(Ok(JsValue::NULL), |figures| plain(&figures))
    });
}

fn plan(args: &Arguments) -> Result<Plan, ApiError> {
    args.check_names(
        0,
        &["rate", "inFlight", "mix", "keys", "valueBytes", "seconds"],
    )?;
    let whole = |name, most: u64, usual| {
        let given = args.whole(0, name, 1.0, most as f64)?;
        Ok::<_, ApiError>(given.map_or(usual, |given| given as u64))
    };
    Ok(Plan {
        rate: args.positive(0, "rate", RATE_MAX)?,
        in_flight: whole("inFlight", IN_FLIGHT_MAX, 64)?,
        mix: mix(args)?,
        keys: whole("keys", KEYS_MAX, 100)?,
        value_bytes: whole("valueBytes", VALUE_BYTES_MAX, 256)?,
        seconds: Some(args.positive(0, "seconds", SECONDS_MAX)?.unwrap_or(SECONDS)),
    })
}

/// The mix of operations. The default is only puts.
fn mix(args: &Arguments) -> Result<Mix, ApiError> {
    let given = args.option(0, "mix")?;
    if given.is_undefined() {
        return Ok(Mix::PUTS);
    }
    let given = Arguments(js_sys::Array::of1(&given));
    given.check_names(0, &OperationKind::ALL.map(OperationKind::name))?;
    let mut percent = [0; OperationKind::ALL.len()];
    for (kind, percent) in OperationKind::ALL.iter().zip(&mut percent) {
        let found = given.whole(0, kind.name(), 0.0, 100.0)?;
        *percent = found.unwrap_or(0.0) as u64;
    }
    Mix::new(percent)
}
