//! Compression by the browser.

use js_sys::{Array, Reflect, Uint8Array};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Blob, ReadableStreamDefaultReader, ReadableWritablePair, Response};

const FORMAT: &str = "deflate";
/// How a file begins that gzip has compressed.
const GZIP: [u8; 2] = [0x1f, 0x8b];
/// How many bytes are unpacked at a time.
const PART: usize = 32 << 10;

#[wasm_bindgen]
extern "C" {
    type CompressionStream;
    #[wasm_bindgen(constructor, catch)]
    fn new(format: &str) -> Result<CompressionStream, JsValue>;

    type DecompressionStream;
    #[wasm_bindgen(constructor, catch)]
    fn new(format: &str) -> Result<DecompressionStream, JsValue>;
}

/// # Errors
/// If the browser can't do this.
pub async fn deflate(bytes: &[u8]) -> Result<Vec<u8>, JsValue> {
    through(bytes, CompressionStream::new(FORMAT)?.into()).await
}

/// The result may be a thousand times as large, so limit `bytes`.
///
/// # Errors
/// If the bytes are damaged, or weren't compressed.
pub async fn inflate(bytes: &[u8]) -> Result<Vec<u8>, JsValue> {
    through(bytes, DecompressionStream::new(FORMAT)?.into()).await
}

/// Unpacks a file that gzip has compressed, and returns any other file as it is. `None` if that has more than `most` bytes.
///
/// # Errors
/// If the file is damaged.
pub async fn unpacked(file: Vec<u8>, most: usize) -> Result<Option<Vec<u8>>, JsValue> {
    if !file.starts_with(&GZIP) {
        return Ok(Some(file).filter(|it| it.len() <= most));
    }
    let mut parts = Vec::new();
    let is_whole = unpack(file, most, &mut parts).await?;
    Ok(is_whole.then(|| joined(parts)))
}

/// The first `most` bytes of what [`unpacked`] returns, or fewer if the file is damaged. The file's beginning is enough.
pub async fn unpacked_beginning(file: &[u8], most: usize) -> Vec<u8> {
    let mut beginning = file[..most.min(file.len())].to_vec();
    if beginning.starts_with(&GZIP) {
        let mut parts = Vec::new();
        // A file's beginning looks like a damaged file.
        _ = unpack(beginning, most, &mut parts).await;
        beginning = joined(parts);
        beginning.truncate(most);
    }
    beginning
}

/// Adds the unpacked file to `parts`, until they have more than `most` bytes. Returns whether it had no more than that.
///
/// The browser keeps the parts, because it gives their memory back if there are too many.
async fn unpack(file: Vec<u8>, most: usize, parts: &mut Vec<Uint8Array>) -> Result<bool, JsValue> {
    let unpacking: ReadableWritablePair = DecompressionStream::new("gzip")?.unchecked_into();
    let reader: ReadableStreamDefaultReader =
        unpacking.get_readable().get_reader().unchecked_into();
    // A browser unpacks each part of its input at once, and that may grow a thousandfold.
    let writer = unpacking.get_writable().get_writer()?;
    spawn_local(async move {
        for part in file.chunks(PART) {
            // The reader gets the error.
            if JsFuture::from(writer.write_with_chunk(&Uint8Array::from(part)))
                .await
                .is_err()
            {
                return;
            }
        }
        _ = JsFuture::from(writer.close()).await;
    });
    let mut size = 0;
    loop {
        let read = JsFuture::from(reader.read()).await?;
        let Ok(part) = Reflect::get(&read, &"value".into())?.dyn_into::<Uint8Array>() else {
            return Ok(true);
        };
        size += part.length() as usize;
        parts.push(part);
        if size > most {
            _ = JsFuture::from(reader.cancel()).await;
            return Ok(false);
        }
    }
}

fn joined(parts: Vec<Uint8Array>) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(parts.iter().map(|part| part.length() as usize).sum());
    for part in parts {
        bytes.extend(part.to_vec());
    }
    bytes
}

async fn through(bytes: &[u8], change: JsValue) -> Result<Vec<u8>, JsValue> {
    let blob = Blob::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(bytes)))?;
    let changed = blob
        .stream()
        .pipe_through(change.unchecked_ref::<ReadableWritablePair>());
    let response = Response::new_with_opt_readable_stream(Some(&changed))?;
    let buffer = JsFuture::from(response.array_buffer()?).await?;
    Ok(Uint8Array::new(&buffer).to_vec())
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    async fn what_is_compressed_comes_back() {
        let bytes = b"again and ".repeat(1_000);
        let small = deflate(&bytes).await.expect("no compression");
        assert!(small.len() < 100);
        assert_eq!(inflate(&small).await.expect("damaged"), bytes);
        assert!(inflate(&small[..50]).await.is_err());
        assert!(inflate(&bytes).await.is_err());
    }

    #[test]
    async fn only_files_of_gzip_are_unpacked() {
        let packed = CompressionStream::new("gzip").expect("no compression");
        let packed = through(b"a run", packed.into())
            .await
            .expect("no compression");
        let cut = packed[..packed.len() / 2].to_vec();
        let run = Some(b"a run".to_vec());
        assert_eq!(unpacked(packed.clone(), 5).await.expect("damaged"), run);
        assert_eq!(unpacked(packed, 4).await.expect("damaged"), None);
        assert!(unpacked(cut, 5).await.is_err());
        assert_eq!(unpacked(b"a run".to_vec(), 5).await.expect("unread"), run);
    }
}
