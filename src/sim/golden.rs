//! Expected hashes of some runs: a seed gives the same bytes natively and in wasm.

use super::campaign::run;

/// Seeds, and for each the hash of everything sent and written in its run.
///
/// If you change a node's behaviour or the meaning of a seed, begin a new
/// [edition](crate::edition), and replace these hashes with the ones the test prints.
pub const GOLDEN: &[(u64, u64)] = &[
    (1, 0x49eadce66445d910),
    (2, 0x9965c5d9fe576a10),
    (5, 0x68941b4188798958),
    (8, 0x80242545a5d61abc),
    (13, 0x3169172d49bda314),
    (21, 0x6040d9e2ac20e41b),
    (34, 0xb5767de4faec7b68),
    (55, 0xdb6770986f269440),
];

/// Runs these seeds and returns a corrected line for each hash that differs.
///
/// A run that violates a property is returned too, with the violation as a comment.
pub fn differing() -> Vec<String> {
    let runs = GOLDEN.iter().map(|(seed, expected)| {
        let outcome = run(*seed);
        let same = outcome.hash == *expected && outcome.violation.is_none();
        let comment = outcome.violation.map(|what| format!(" // {what}"));
        let comment = comment.unwrap_or_default();
        (!same).then(|| format!("({seed}, 0x{:016x}),{comment}", outcome.hash))
    });
    runs.flatten().collect()
}
