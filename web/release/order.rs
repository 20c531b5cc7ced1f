//! Puts similar functions of a wasm module next to each other, because near repetitions compress better than distant ones.
//! This only names the functions. `wasm-opt` then sorts them by name.

use std::collections::{BTreeSet, HashMap};
use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::wasm::{
    CODE, CUSTOM, FUNCTION_NAMES, IMPORTS, number, read_number, read_sized, section, sized,
};

/// Functions are similar if they share rare sequences of so many bytes.
const SEQUENCE: usize = 4;
/// A sequence in so many functions says nothing about them.
const COMMON: usize = 500;
/// How much a function counts for the choice of the next one, compared with its successor.
const FADING: f64 = 0.7;

/// The module must have no names, and import only functions. Its imports, exports and table keep their meaning.
pub fn order_functions(path: &Path, features: &[&str]) -> Result<()> {
    let module = fs::read(path)?;
    let names = name_section(&module).context("the wasm module is damaged")?;
    let named = tempfile::NamedTempFile::new()?;
    fs::write(&named, [module, names].concat())?;
    let ended = Command::new("wasm-opt")
        .args(features)
        // The levels add no passes. Without them, it would write longer code than it has read.
        .args([
            "--reorder-functions-by-name",
            "--optimize-level=2",
            "--shrink-level=2",
        ])
        .args([named.path(), "-o".as_ref(), path])
        .status()?;
    ensure!(ended.success(), "wasm-opt failed: {ended}");
    Ok(())
}

fn name_section(module: &[u8]) -> Option<Vec<u8>> {
    let imports = read_number(&mut section(module, IMPORTS)?)?;
    let mut code = section(module, CODE)?;
    let bodies: Option<Vec<_>> = (0..read_number(&mut code)?)
        .map(|_| read_sized(&mut code))
        .collect();
    let places = places(&bodies?);
    let mut names = number(imports + places.len());
    for (index, place) in (0..imports)
        .chain(places.iter().map(|place| imports + place))
        .enumerate()
    {
        names.extend(number(index));
        names.extend(sized(format!("f{place:07}").as_bytes()));
    }
    let content = [sized(b"name"), vec![FUNCTION_NAMES], sized(&names)].concat();
    Some([vec![CUSTOM], sized(&content)].concat())
}

/// The new place of each function. The next one is always the most similar to those just before it.
fn places(bodies: &[&[u8]]) -> Vec<usize> {
    let sequences = Vec::from_iter(
        bodies
            .iter()
            .map(|body| BTreeSet::from_iter(body.windows(SEQUENCE))),
    );
    let mut users = HashMap::<&[u8], Vec<usize>>::new();
    for (function, own) in sequences.iter().enumerate() {
        for sequence in own {
            users.entry(sequence).or_default().push(function);
        }
    }
    users.retain(|_, users| users.len() < COMMON);
    let weight = |count: usize| (count as f64).sqrt().recip();
    let weights = Vec::from_iter(sequences.iter().map(|own| weight(own.len())));
    let (mut places, mut scores) = (vec![0; bodies.len()], vec![0.0_f64; bodies.len()]);
    let mut left = Vec::from_iter((0..bodies.len()).rev());
    while let Some(best) =
        (0..left.len()).max_by(|a, b| scores[left[*a]].total_cmp(&scores[left[*b]]))
    {
        let function = left.remove(best);
        places[function] = bodies.len() - left.len() - 1;
        scores.iter_mut().for_each(|score| *score *= FADING);
        for others in sequences[function].iter().filter_map(|it| users.get(it)) {
            let share = weights[function] * weight(others.len());
            others
                .iter()
                .for_each(|other| scores[*other] += share * weights[*other]);
        }
    }
    places
}

#[test]
fn similar_functions_become_neighbours() {
    let bodies = ["abcdefgh", "12345678", "", "abcdefXX", "XX345678"].map(str::as_bytes);
    assert_eq!(places(&bodies), [0, 2, 4, 1, 3]);
}
