//! Judges the run of any Raft.

use std::collections::BTreeSet;

use trace_check::{Recording, Rule, Verdict, Violation};

pub struct File {
    pub name: String,
    pub text: String,
    pub beginning: Recording,
}

/// Judges each run, and returns the exit status. Files about different nodes of a cluster belong to one run.
pub fn judge(files: Vec<File>) -> u8 {
    let mut runs: Vec<(BTreeSet<String>, Vec<File>)> = Vec::new();
    for file in files {
        let own = file.beginning.authors();
        let belongs = |(nodes, files): &&mut (BTreeSet<String>, Vec<File>)| {
            let is_voted_for = files.iter().any(|it| it.beginning.votes_for(&own));
            let is_related = own.len() == 1
                || files.len() >= nodes.len()
                || is_voted_for
                || file.beginning.votes_for(nodes);
            own.contains("") || nodes.is_disjoint(&own) && is_related
        };
        match runs.iter_mut().find(belongs) {
            Some((nodes, files)) => {
                nodes.extend(own);
                files.push(file);
            }
            None => runs.push((own, vec![file])),
        }
    }
    runs.iter().map(|it| judge_run(&it.1)).max().unwrap_or(0)
}

fn judge_run(files: &[File]) -> u8 {
    let names: Vec<String> = files.iter().map(|it| it.name.clone()).collect();
    let name = names.join(", ");
    let texts: Vec<&str> = files.iter().map(|it| it.text.as_str()).collect();
    let verdict = Recording::of(names, &texts).judge();
    let mut questions = verdict.questions.iter();
    let status = if let Some(first) = verdict.violations.first() {
        explain(&name, first, &verdict);
        1
    } else if let Some(question) = questions.next() {
        report!("{name}: no verdict, because {question}.");
        2
    } else {
        let checked = match verdict.has_logs {
            true => "",
            false => ". It has no log entries, so only elections were checked",
        };
        report!("{name}: no broken promise ({}){checked}", verdict.size());
        0
    };
    questions.for_each(|it| report!("  Not checked: {it}."));
    verdict
        .failures
        .iter()
        .for_each(|it| report!("  The test says: {it}"));
    verdict
        .remarks
        .iter()
        .for_each(|it| report!("  Remark: {it}"));
    verdict.notes.iter().for_each(|it| report!("  Note: {it}."));
    status
}

/// Names the most important finding, what came before it, and one of each other kind.
fn explain(name: &str, first: &Violation, verdict: &Verdict) {
    let began = verdict.beginning.as_ref();
    let cause = began.map_or(String::new(), |it| {
        format!(". It began with this: {}", it.finding.what)
    });
    report!("{name}: {}{cause}", first.finding.what);
    if let Some(test) = &verdict.test {
        report!("  In: {test}");
    }
    report!("  Raft's promise: {}", first.rule.demand());
    if let Some(began) = began {
        report!("  The rule that broke before: {}", began.rule.demand());
    }
    report!("  Usual causes: {}.", began.unwrap_or(first).rule.causes());
    let mut told: Vec<Rule> = began.into_iter().chain([first]).map(|it| it.rule).collect();
    let mut more = 0;
    for other in verdict
        .violations
        .iter()
        .skip(1)
        .filter(|it| Some(*it) != began)
    {
        if told.contains(&other.rule) {
            more += 1;
        } else {
            told.push(other.rule);
            report!("  Also: {}", other.finding.what);
        }
    }
    if more > 0 {
        report!("  … and {more} more of these kinds");
    }
}
