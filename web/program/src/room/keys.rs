//! `PUT`, `GET` and `DELETE` of `/keys/<key>`, as in etcd's raftexample. An open page makes the call.

use std::sync::Arc;

use axum::Router;
use axum::extract::rejection::BytesRejection;
use axum::extract::{DefaultBodyLimit, Path, State};
use axum::http::{Method, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing;
use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;
use model::Code;
use serde_json::{Value, json};
use tabraft::kv::VALUE_BYTES_MAX;
use tokio::sync::{Semaphore, oneshot};

use super::Room;
use super::hub::Caller;
use super::protocol::{Outcome, Refusal};

type Answer = Result<Response, Refusal>;

const MISSING: (StatusCode, &str) = (StatusCode::NOT_FOUND, "There is no such key.\n");
pub const USAGE: &str = "Use PUT, GET or DELETE with /keys/<key>, for example: curl -X PUT -d hello '<address>/keys/my-key?room=<code>'";
/// How many bytes of values may be on their way through a page. Small values don't count, so large ones can't keep them out.
const WRITING_BYTES_MAX: usize = 4 * VALUE_BYTES_MAX;
const SMALL_BYTES: usize = 4 << 10;

/// The bytes that more writes may still have.
pub struct Writes(Semaphore);

impl Default for Writes {
    fn default() -> Self {
        Self(Semaphore::new(WRITING_BYTES_MAX))
    }
}

pub fn routes() -> Router<Arc<Room>> {
    let no_key = routing::any(async || {
        (
            StatusCode::BAD_REQUEST,
            format!("The key is missing. {USAGE}\n"),
        )
    });
    let with_key = routing::get(get)
        .put(put)
        .delete(delete)
        .fallback(wrong_method);
    Router::new()
        .route("/keys", no_key.clone())
        .route("/keys/", no_key)
        .route("/keys/{*key}", with_key)
        .layer(DefaultBodyLimit::max(VALUE_BYTES_MAX))
}

async fn wrong_method(method: Method) -> impl IntoResponse {
    let reason = format!("{method} does nothing here. {USAGE}\n");
    (StatusCode::METHOD_NOT_ALLOWED, reason)
}

async fn put(
    State(room): State<Arc<Room>>,
    Path(key): Path<String>,
    value: Result<Bytes, BytesRejection>,
) -> Answer {
    let value = match value {
        Ok(value) => value,
        Err(error) if error.status() == StatusCode::PAYLOAD_TOO_LARGE => {
            return Ok((error.status(), "A value has at most 1 MiB.\n").into_response());
        }
        Err(error) => return Ok(error.into_response()),
    };
    let busy = "Too many large values are being written. This one wasn't: try again.";
    let counted = value.len().saturating_sub(SMALL_BYTES) as u32;
    // The call goes on if the client leaves, so it must go on counting.
    let write = tokio::spawn(async move {
        let permit = room.writes.0.try_acquire_many(counted);
        let _permit = permit.map_err(|_| Refusal::new(Code::Busy, busy))?;
        call(&room, "put", json!([key, BASE64_STANDARD.encode(value)])).await
    });
    write.await.map_err(anyhow::Error::from)??;
    Ok(StatusCode::NO_CONTENT.into_response())
}

async fn get(State(room): State<Arc<Room>>, Path(key): Path<String>) -> Answer {
    let found = call(&room, "get", json!([key])).await?;
    let found = (!found.is_null()).then(|| BASE64_STANDARD.decode(found.as_str()?).ok());
    let no_value = || Refusal::new(Code::Protocol, "The page's answer is no value.");
    let found = found.map(|it| it.ok_or_else(no_value)).transpose()?;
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
        let status = match self.code {
            Code::BadArgument | Code::KeyTooLarge => StatusCode::BAD_REQUEST,
            Code::Busy | Code::ClusterFull | Code::NoLeader | Code::Unreachable => {
                StatusCode::SERVICE_UNAVAILABLE
            }
            // The write may still happen.
            _ => StatusCode::GATEWAY_TIMEOUT,
        };
        (status, format!("{} ({})\n", self.message, self.code)).into_response()
    }
}
