//! The results of the console's calls.

use super::Outcome;
use crate::cluster::Cluster;
use crate::error::browser_error;
use crate::page::download::Download;
use js_sys::{Object, Reflect, Uint8Array};
use model::settings::{ALL, Hosting, Values};
use model::{ApiError, Written};
use serde::Serialize;
use wasm_bindgen::prelude::*;
use wasm_bindgen::{JsCast, JsValue};

pub fn done(result: Result<(), ApiError>) -> Outcome {
    result.map(|()| JsValue::UNDEFINED)
}

pub fn effect(written: Written, name: &str) -> Outcome {
    let effect = placed(written);
    Reflect::set(&effect, &name.into(), &written.effect.into()).map_err(unmade)?;
    Ok(effect)
}

/// A string if the bytes are UTF-8, otherwise the bytes.
pub fn shown(bytes: &[u8]) -> JsValue {
    match std::str::from_utf8(bytes) {
        Ok(text) => text.into(),
        Err(_) => raw(bytes),
    }
}

pub fn raw(bytes: &[u8]) -> JsValue {
    Uint8Array::from(bytes).into()
}

#[wasm_bindgen]
extern "C" {
    /// The log position of a write. These setters avoid making a JavaScript string for each name.
    type Placed;

    #[wasm_bindgen(method, setter, structural)]
    fn set_index(this: &Placed, index: f64);

    #[wasm_bindgen(method, setter, structural)]
    fn set_term(this: &Placed, term: f64);
}

pub fn placed(written: Written) -> JsValue {
    let placed: Placed = Object::new().unchecked_into();
    placed.set_index(written.index as f64);
    placed.set_term(written.term as f64);
    placed.into()
}

pub fn number(value: u64) -> JsValue {
    JsValue::from_f64(value as f64)
}

pub fn object(fields: &[(&str, JsValue)]) -> Outcome {
    let object = Object::new();
    for (name, value) in fields {
        Reflect::set(&object, &(*name).into(), value).map_err(unmade)?;
    }
    Ok(object.into())
}

/// A file, with the name under which it should be saved.
pub fn file(
    Download {
        blob, file_name, ..
    }: Download,
) -> Outcome {
    Reflect::set(&blob, &"name".into(), &file_name.into()).map_err(unmade)?;
    Ok(blob.into())
}

pub fn unmade(error: JsValue) -> ApiError {
    browser_error("A result could not be created")(error)
}

pub fn plain<T: Serialize>(value: &T) -> Outcome {
    value
        .serialize(&serde_wasm_bindgen::Serializer::json_compatible())
        .map_err(|error| unmade(error.into()))
}

pub fn settings(cluster: &Cluster) -> Outcome {
    let settings = cluster.page.settings();
    let host = match &settings.host {
        Hosting::Auto => "auto".into(),
        Hosting::None => "none".into(),
        Hosting::Nodes(ids) => {
            let ids: Vec<_> = ids.iter().map(u64::to_string).collect();
            ids.join(",")
        }
    };
    let engine = settings.engine.name().into();
    let all = object(&[("engine", engine), ("host", host.into())])?;
    for setting in &ALL {
        let value = setting.get(&settings);
        let value = match &setting.values {
            Values::Number(..) | Values::Decimal(..) => {
                tabraft::decimal::parse(&value).map_or(JsValue::NULL, JsValue::from)
            }
            Values::Switch(_) => (value == "on").into(),
            _ => value.into(),
        };
        Reflect::set(&all, &setting.key().into(), &value).map_err(unmade)?;
    }
    Ok(all)
}
