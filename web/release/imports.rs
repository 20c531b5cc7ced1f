//! Makes the names of a program's imports compress well. wasm-bindgen ends each with 16 random hex digits, in the program
//! and in its script. A number of the same length tells them apart just as well, and moves nothing in the program.

use std::collections::HashMap;
use std::fs;
use std::path::Path;

use anyhow::Result;

const PREFIX: &[u8] = b"__wbg_";
const DIGITS: usize = 16;

/// Renames the imports of each program in a folder.
pub fn number_imports(folder: &Path) -> Result<()> {
    for entry in fs::read_dir(folder)? {
        let wasm = entry?.file_name().to_string_lossy().into_owned();
        let Some(program) = wasm.strip_suffix("_bg.wasm") else {
            continue;
        };
        let mut hashes = Hashes::new();
        for path in [folder.join(format!("{program}.js")), folder.join(&wasm)] {
            let mut bytes = fs::read(&path)?;
            replace_hashes(&mut bytes, &mut hashes);
            fs::write(path, bytes)?;
        }
    }
    Ok(())
}

/// The hashes that were seen after each name.
type Hashes = HashMap<Vec<u8>, Vec<Vec<u8>>>;

fn replace_hashes(bytes: &mut [u8], hashes: &mut Hashes) {
    // In a program, a name follows its length, which may look like a letter. A zero ends it.
    for word in bytes.split_mut(|byte| !byte.is_ascii_alphanumeric() && *byte != b'_') {
        let (name, hash) = word.split_at_mut(word.len().saturating_sub(DIGITS));
        if let Some(start) = name.windows(PREFIX.len()).position(|part| part == PREFIX)
            && name.ends_with(b"_")
            && hash.iter().all(u8::is_ascii_hexdigit)
        {
            let seen = hashes.entry(name[start..].to_vec()).or_default();
            let number = seen
                .iter()
                .position(|other| other == hash)
                .unwrap_or_else(|| {
                    seen.push(hash.to_vec());
                    seen.len() - 1
                });
            hash.copy_from_slice(format!("{number:0DIGITS$}").as_bytes());
        }
    }
}

#[test]
fn a_program_and_its_script_get_the_same_names() {
    let mut hashes = Hashes::new();
    let mut script = *b"__wbg_new_0123456789abcdef: __wbg_new_fedcba9876543210: __wbg_init";
    let mut program = *b"jsA__wbg_new_fedcba9876543210\0";
    replace_hashes(&mut script, &mut hashes);
    replace_hashes(&mut program, &mut hashes);
    assert_eq!(
        &script,
        b"__wbg_new_0000000000000000: __wbg_new_0000000000000001: __wbg_init"
    );
    assert_eq!(&program, b"jsA__wbg_new_0000000000000001\0");
}
