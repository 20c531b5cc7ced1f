//! `window.tabraftEndurance`, for `www/experiments/endurance_run.js`. It is no part of the console API.

use js_sys::Function;
use model::ApiError;
use serde::de::DeserializeOwned;
use wasm_bindgen::{JsCast, JsValue};

use super::Api;
use super::arguments::Arguments;
use super::results::{done, plain};

pub fn install(api: &Api) {
    let data = api.cluster.data;

    api.add_for_nodes("begin", |me, args| async move {
        done(
            me.endurance
                .begin(&get::<String>(&args, 0)?, get(&args, 1)?)
                .await,
        )
    });
    api.add_for_nodes("open", |me, args| async move {
        done(me.endurance.open(&get::<String>(&args, 0)?).await)
    });
    api.add_for_nodes("write", move |me, args| async move {
        let on_sent = || {
            _ = args
                .0
                .get(0)
                .dyn_ref()
                .map(|callback: &Function| callback.call0(&JsValue::NULL))
        };
        Ok(me.endurance.write(data, on_sent).await.is_ok().into())
    });
    api.add_for_nodes("readBack", move |me, args| async move {
        done(me.endurance.read_back(data, get(&args, 0)?).await)
    });
    api.add_for_nodes("plan", |me, args| async move {
        done(
            me.endurance
                .plan(&get::<Vec<u64>>(&args, 0)?, get(&args, 1)?)
                .await,
        )
    });
    api.add_for_nodes("account", |me, args| async move {
        plain(&me.endurance.account(get(&args, 0)?).await?)
    });
    api.add_for_nodes("pauseLeftMs", |me, _| async move {
        Ok(me.endurance.pause_left_ms().into())
    });
    api.add_for_nodes("show", |me, args| async move {
        plain(&me.endurance.show(get(&args, 0)?, get(&args, 1)?))
    });
    api.add_for_nodes("close", |me, _| async move {
        me.endurance.close();
        Ok(JsValue::UNDEFINED)
    });
}

fn get<T: DeserializeOwned>(args: &Arguments, at: u32) -> Result<T, ApiError> {
    serde_wasm_bindgen::from_value(args.0.get(at))
        .map_err(|error| ApiError::bad_argument(error.to_string()))
}
