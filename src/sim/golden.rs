//! Expected hashes of some runs: a seed gives the same bytes natively and in wasm.

use super::campaign::run;

/// Seeds, and for each the hash of everything sent and written in its run.
///
/// If you change a node's behaviour or the meaning of a seed, begin a new
/// [edition](crate::edition), and replace these hashes with the ones the test prints.
pub const GOLDEN: &[(u64, u64)] = &[
    (1, 0x8a1a3d0ebb85ff36),
    (2, 0x342af17555a598b1),
    (5, 0x8f1087eac464febf),
    (8, 0x3565fea9662adda3),
    (13, 0x7d2002eac22706d2),
    (21, 0xe7278c2970f551e5),
    (34, 0x12e2a46e27187709),
    (55, 0xb9e3f3aac896791a),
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
