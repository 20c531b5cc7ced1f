//! The console's calls for this tab's history and the linearizability check.

use bytes::Bytes;
use js_sys::Array;
use tabraft::check::journal::Standing;
use tabraft::check::linear::{Call, Operation, Return};
use wasm_bindgen::JsValue;

use super::arguments::TIMED;
use super::results::{file, number, object, shown};
use super::{Api, Outcome};
use browser::deadline::Deadline;

/// How long the check may take by default, in milliseconds.
const TIMEOUT_MS: f64 = 5_000.0;

pub fn install(api: &Api) {
    api.add("check", |me, args| async move {
        args.check_names(0, TIMED)?;
        let deadline = Deadline::after(args.timeout_ms(0, TIMEOUT_MS)?);
        let standing = me.data.check_all(deadline).await?;
        let mut fields = vec![
            ("linearizable", is_linearizable(&standing)),
            ("ops", number(standing.operations)),
            ("leftOut", number(standing.left_out)),
        ];
        let broken = standing.broken.as_ref().map(ToString::to_string);
        let reason = broken.or_else(|| standing.unexplained.as_ref().map(ToString::to_string));
        fields.extend(reason.map(|reason| ("reason", reason.into())));
        object(&fields)
    });
    api.add("history", |me, _| async move {
        let (operations, clock_error_ms) = me.data.history().await?;
        let rows = operations.iter().map(row).collect::<Result<Array, _>>()?;
        object(&[
            ("clockErrorMs", clock_error_ms.into()),
            ("operations", rows.into()),
        ])
    });
    api.add("exportHistory", |me, _| async move {
        file(me.data.export_history().await?.0)
    });
}

/// `null` if there is no verdict.
pub fn is_linearizable(standing: &Standing) -> JsValue {
    standing.is_linearizable().map_or(JsValue::NULL, Into::into)
}

/// An operation as an object. If it wasn't answered, `returnedMs` is missing.
fn row(operation: &Operation) -> Outcome {
    let client = format!("{:016x}", operation.client);
    let mut fields = vec![
        ("client", client.into()),
        ("key", operation.key.as_str().into()),
        ("invokedMs", ms(operation.invoked)),
    ];
    match &operation.call {
        Call::Put { value } => fields.extend([("op", "put".into()), ("value", text(Some(value)))]),
        Call::Delete => fields.push(("op", "delete".into())),
        Call::Cas { expected, value } => fields.extend([
            ("op", "cas".into()),
            ("expected", text(expected.as_ref())),
            ("value", text(Some(value))),
        ]),
        Call::Get => fields.push(("op", "get".into())),
    }
    if let Some(returned) = &operation.returned {
        fields.push(("returnedMs", ms(returned.at)));
        match &returned.answer {
            Return::Put => {}
            Return::Deleted { existed } => fields.push(("existed", (*existed).into())),
            Return::Swapped(swapped) => fields.push(("swapped", (*swapped).into())),
            Return::Value(value) => fields.push(("value", text(value.as_ref()))),
        }
        if let Some(position) = returned.position {
            fields.push(("index", number(position.index)));
            fields.push(("term", number(position.term)));
        }
    }
    object(&fields)
}

fn ms(us: u64) -> JsValue {
    JsValue::from_f64(us as f64 / 1_000.0)
}

fn text(value: Option<&Bytes>) -> JsValue {
    value.map_or(JsValue::NULL, |bytes| shown(bytes))
}
