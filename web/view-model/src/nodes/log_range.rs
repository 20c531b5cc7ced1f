//! The first and last index of a node's log, in words.

use model::NodeStatus;

/// How many characters of the log's range fit into the table's column.
const RANGE_SHOWN: usize = 10;

/// Whether the node has never said anything about its log. That isn't the same as an empty one.
pub fn is_log_unknown(node: &NodeStatus) -> bool {
    node.epoch == 0 && node.first_index == 0 && node.last_index == 0
}

/// "2–40": the first and last index of its log. "2–40+" if it may have more.
pub fn log_range(node: &NodeStatus) -> String {
    if is_log_unknown(node) {
        "–".to_owned()
    } else if node.last_index < node.first_index || node.last_index == 0 {
        "empty".to_owned()
    } else {
        format!("{}–{}{}", node.first_index, node.last_index, plus(node))
    }
}

/// The same for the table: "105k–113k" if there is no room for all digits.
pub fn short_log_range(node: &NodeStatus) -> String {
    let exact = log_range(node);
    if exact.chars().count() <= RANGE_SHOWN {
        exact
    } else {
        format!(
            "{}–{}{}",
            short(node.first_index),
            short(node.last_index),
            plus(node)
        )
    }
}

/// Marks an index that may have grown since the node reported it.
pub fn plus(node: &NodeStatus) -> &'static str {
    if node.as_of.may_have_more { "+" } else { "" }
}

fn short(index: u64) -> String {
    match index {
        0..10_000 => index.to_string(),
        10_000..1_000_000 => format!("{}k", index / 1_000),
        _ => format!("{:.1}M", index as f64 / 1e6),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::State;

    #[test]
    fn a_long_range_is_shortened() {
        let of = |first_index, last_index| {
            short_log_range(&NodeStatus {
                state: State::Running,
                first_index,
                last_index,
                ..NodeStatus::unknown(1)
            })
        };
        assert_eq!(of(2, 40), "2–40");
        assert_eq!(of(5_015, 13_040), "5015–13040");
        assert_eq!(of(9_015, 113_040), "9015–113k");
        assert_eq!(of(995_015, 1_240_000), "995k–1.2M");
        assert_eq!(of(1, 0), "empty");
    }
}
