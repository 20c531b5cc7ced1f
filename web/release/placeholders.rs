//! A split program imports thousands of placeholders, each named after its index in the table. This names each after its
//! distance from the one before, which compresses far better. `rest.js` adds the distances up.

use crate::wasm::{IMPORTS, number, read_number, read_sized, section, sized, with_section};

const NAMESPACE: &[u8] = b"rest";
const FUNCTION: u8 = 0;

/// `None` if the module is damaged, or imports anything but functions.
pub fn rename_placeholders(module: &[u8]) -> Option<Vec<u8>> {
    let mut old = section(module, IMPORTS)?;
    let count = read_number(&mut old)?;
    let (mut new, mut previous) = (number(count), 0);
    for _ in 0..count {
        let (namespace, mut name) = (read_sized(&mut old)?, read_sized(&mut old)?.to_vec());
        old = old.strip_prefix(&[FUNCTION])?;
        if namespace == NAMESPACE {
            let index: i64 = str::from_utf8(&name).ok()?.parse().ok()?;
            name = (index - previous).to_string().into_bytes();
            previous = index;
        }
        let signature = number(read_number(&mut old)?);
        new.extend([sized(namespace), sized(&name), vec![FUNCTION], signature].concat());
    }
    with_section(module, IMPORTS, &new)
}

#[test]
fn only_placeholders_are_renamed() {
    let module = |names: [&str; 4]| {
        let mut imports = number(names.len());
        for (namespace, name) in ["rest", "app", "rest", "rest"].into_iter().zip(names) {
            imports.extend(
                [
                    sized(namespace.as_bytes()),
                    sized(name.as_bytes()),
                    vec![FUNCTION],
                    number(200),
                ]
                .concat(),
            );
        }
        [b"\0asm\x01\0\0\0\x02", &sized(&imports)[..], b"\x03\x01\0"].concat()
    };
    assert_eq!(
        rename_placeholders(&module(["1000", "7", "1001", "998"])),
        Some(module(["1000", "7", "1", "-3"]))
    );
}
