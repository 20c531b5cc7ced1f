//! Compares misspelt words with known ones.

/// Longer words are compared up to here.
const LETTERS_MAX: usize = 64;

/// How many letters must be changed, added, removed or swapped with the next one to turn one word
/// into the other.
pub fn edits(one: &str, other: &str) -> usize {
    let letters = |word: &str| word.chars().take(LETTERS_MAX).collect::<Vec<_>>();
    let (one, other) = (letters(one), letters(other));
    let mut rows = vec![vec![0; other.len() + 1]; one.len() + 1];
    for n in 0..=one.len() {
        for m in 0..=other.len() {
            rows[n][m] = if n == 0 || m == 0 {
                n + m
            } else {
                let changed = usize::from(one[n - 1] != other[m - 1]);
                let mut least = (rows[n - 1][m] + 1)
                    .min(rows[n][m - 1] + 1)
                    .min(rows[n - 1][m - 1] + changed);
                if n > 1 && m > 1 && one[n - 1] == other[m - 2] && one[n - 2] == other[m - 1] {
                    least = least.min(rows[n - 2][m - 2] + 1);
                }
                least
            };
        }
    }
    rows[one.len()][other.len()]
}
