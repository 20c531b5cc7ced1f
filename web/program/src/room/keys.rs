//! `PUT`, `GET` and `DELETE` of `/keys/<key>`, as in etcd's raftexample. An open page makes the call.

use std::sync::Arc;

use axum::extract::{DefaultBodyLimit, Path, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{self, MethodRouter};
use bytes::Bytes;
use serde_json::{Value, json};
use tabraft::kv::VALUE_BYTES_MAX;
use tokio::sync::oneshot;

use super::Room;
use super::hub::Caller;
use super::protocol::{Outcome, Refusal};

type Answer = Result<Response, Refusal>;

const MISSING: (StatusCode, &str) = (StatusCode::NOT_FOUND, "There is no such key.\n");

pub fn routes() -> MethodRouter<Arc<Room>> {
    routing::get(get)
        .put(put)
        .delete(delete)
        .layer(DefaultBodyLimit::max(VALUE_BYTES_MAX))
}

async fn put(State(room): State<Arc<Room>>, Path(key): Path<String>, value: Bytes) -> Answer {
    call(&room, "put", json!([key, value[..]])).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

async fn get(State(room): State<Arc<Room>>, Path(key): Path<String>) -> Answer {
    let found = serde_json::from_value::<Option<Vec<u8>>>(call(&room, "get", json!([key])).await?);
    let found = found.map_err(|_| Refusal::new("PROTOCOL", "The page's answer is no value."))?;
    // Anybody in the room may have written it, so browsers must not run it.
    let headers = [
        (header::CONTENT_TYPE, "text/plain; charset=utf-8"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    Ok(found
        .map(|value| (headers, value))
        .ok_or(MISSING)
        .into_response())
}

async fn delete(State(room): State<Arc<Room>>, Path(key): Path<String>) -> Answer {
    let existed = call(&room, "delete", json!([key])).await?["existed"] == true;
    Ok(existed
        .then_some(StatusCode::NO_CONTENT)
        .ok_or(MISSING)
        .into_response())
}

async fn call(room: &Room, name: &str, args: Value) -> Result<Value, Refusal> {
    let (answer, answered) = oneshot::channel();
    room.hub().call_any(Caller::Http(answer), name, args)?;
    match answered.await.map_err(anyhow::Error::from)? {
        Outcome::Ok(value) => Ok(value),
        Outcome::Error(refusal) => Err(refusal),
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        let status = match self.code.as_str() {
            "BAD_ARGUMENT" | "KEY_TOO_LARGE" => StatusCode::BAD_REQUEST,
            "BUSY" | "CLUSTER_FULL" | "NO_LEADER" | "UNREACHABLE" => {
                StatusCode::SERVICE_UNAVAILABLE
            }
            // The write may still happen.
            _ => StatusCode::GATEWAY_TIMEOUT,
        };
        (status, format!("{} ({})\n", self.message, self.code)).into_response()
    }
}
