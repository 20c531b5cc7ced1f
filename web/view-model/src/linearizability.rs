//! The verdict of the linearizability checker as a sentence.

use tabraft::check::journal::Standing;

use crate::text::figures::grouped;

pub fn sentence(standing: &Standing) -> String {
    if let Some(broken) = &standing.broken {
        return format!("Not linearizable: {broken}.");
    }
    let left_out = match standing.left_out {
        0 => String::new(),
        n => format!(" {} left out: other tabs write their keys too.", grouped(n)),
    };
    match standing.operations {
        0 if left_out.is_empty() => "No operations of this tab to check yet.".to_owned(),
        0 => format!("Nothing checked.{left_out}"),
        1 => format!("Linearizable: 1 operation checked.{left_out}"),
        n => format!("Linearizable: {} operations checked.{left_out}", grouped(n)),
    }
}

#[cfg(test)]
mod tests {
    use tabraft::check::journal::Broken;

    use super::*;

    #[test]
    fn the_verdict_is_a_sentence() {
        let mut standing = Standing::default();
        assert_eq!(
            sentence(&standing),
            "No operations of this tab to check yet."
        );
        standing.operations = 12_408;
        assert_eq!(
            sentence(&standing),
            "Linearizable: 12,408 operations checked."
        );
        standing.left_out = 3;
        let both = "Linearizable: 12,408 operations checked. 3 left out: other tabs write their \
                    keys too.";
        assert_eq!(sentence(&standing), both);
        standing.operations = 0;
        assert!(sentence(&standing).starts_with("Nothing checked. 3 left out"));
        standing.broken = Some(Broken {
            key: Some("x".to_owned()),
            reason: "no order explains it".to_owned(),
        });
        assert_eq!(
            sentence(&standing),
            "Not linearizable: key \"x\": no order explains it."
        );
    }
}
