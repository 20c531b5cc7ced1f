//! Copies long ASCII strings from JavaScript in one call. wasm-bindgen copies them one character at a time.

use js_sys::JsString;
use wasm_bindgen::prelude::*;

/// For shorter strings, the call costs more than it saves.
const LENGTH_MIN: u32 = 64;

#[wasm_bindgen]
extern "C" {
    type TextEncoder;
    type Encoded;

    #[wasm_bindgen(constructor)]
    fn new() -> TextEncoder;

    #[wasm_bindgen(method, js_name = encodeInto)]
    fn encode_into(this: &TextEncoder, text: &JsString, bytes: &mut [u8]) -> Encoded;

    #[wasm_bindgen(method, getter)]
    fn read(this: &Encoded) -> u32;
}

thread_local! {
    static ENCODER: TextEncoder = TextEncoder::new();
}

/// The bytes of a string. Returns `None` if it is short or isn't ASCII.
pub fn bytes_of(text: &JsString) -> Option<Vec<u8>> {
    let length = text.length();
    if length < LENGTH_MIN {
        return None;
    }
    // Only ASCII fits into one byte per character.
    let mut bytes = vec![0; length as usize];
    let encoded = ENCODER.with(|encoder| encoder.encode_into(text, &mut bytes));
    (encoded.read() == length).then_some(bytes)
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test as test;

    use super::*;

    #[test]
    fn only_ascii_is_copied() {
        let ascii: String = ('\0'..='\x7f').collect();
        let text = JsString::from(&*ascii);
        assert_eq!(bytes_of(&text), Some(ascii.into_bytes()));
        for other in ["é".into(), "🦀".into(), JsString::from_char_code1(0xd800)] {
            assert_eq!(bytes_of(&text.concat(&other)), None);
            assert_eq!(bytes_of(&other.concat(&text)), None);
        }
    }
}
