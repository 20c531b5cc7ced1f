//! Sends HTTP requests without a browser. A URL library would correct paths such as `/../x`.

use anyhow::{Context, Result};
use axum::body::{Body, to_bytes};
use hyper::body::Incoming;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;

const BODY_BYTES_MAX: usize = 16 << 20;

/// Names and values.
pub type Headers<'a> = &'a [(&'a str, &'a str)];

/// Sends a request on a connection of its own to `address`, which is a host and a port.
pub async fn send(address: &str, request: Request<Body>) -> Result<Response<Incoming>> {
    let stream = TokioIo::new(TcpStream::connect(address).await?);
    let (mut sender, connection) = hyper::client::conn::http1::handshake(stream).await?;
    tokio::spawn(connection);
    Ok(sender.send_request(request).await?)
}

/// Sends a request such as "GET /", and reads the whole response.
pub async fn request(
    address: &str,
    line: &str,
    headers: Headers<'_>,
    body: &[u8],
) -> Result<Response<Vec<u8>>> {
    let (method, path) = line.split_once(' ').context("the request has no path")?;
    let mut request = Request::builder().method(method).uri(path);
    if !headers.iter().any(|(name, _)| *name == "Host") {
        request = request.header("Host", address);
    }
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    let response = send(address, request.body(body.to_vec().into())?).await?;
    let (head, body) = response.into_parts();
    let body = to_bytes(Body::new(body), BODY_BYTES_MAX).await?;
    Ok(Response::from_parts(head, body.to_vec()))
}
