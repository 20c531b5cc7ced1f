//! What the reader is asked before a step plays. A test checks each right answer against that step's run.

use std::fmt;
use std::str::FromStr;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Question {
    pub text: String,
    /// To choose one from. Empty if the reader picks in the picture.
    pub answers: Vec<Answer>,
    /// The right nodes or entries, and the fact that only they have.
    pub picks: Vec<Pick>,
    pub fact: String,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Answer {
    pub text: String,
    pub is_right: bool,
    /// What the run would show if this answer were right.
    pub fact: String,
}

/// A node, or one of its entries: `3` or `3:5`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Pick {
    pub node: u64,
    pub index: Option<u64>,
}

/// How a reader's pick compares with the right answer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Mark {
    Right,
    Wrong,
    /// The reader should have picked it.
    Missing,
}

impl FromStr for Pick {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let number = |part: &str| {
            part.parse().map_err(|_| {
                format!("“{text}” is neither a node, such as 3, nor an entry, such as 3:5.")
            })
        };
        let (node, index) = text
            .split_once(':')
            .map_or((text, None), |(node, index)| (node, Some(index)));
        Ok(Self {
            node: number(node)?,
            index: index.map(number).transpose()?,
        })
    }
}

impl fmt::Display for Pick {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.node)?;
        self.index.map_or(Ok(()), |index| write!(f, ":{index}"))
    }
}

impl Question {
    pub fn accepts(&self, picks: &[Pick]) -> bool {
        picks.len() == self.picks.len() && self.picks.iter().all(|pick| picks.contains(pick))
    }

    /// The wrong and missing picks of one node, or its right ones if there is no mistake. Entries come with their indexes.
    pub fn marks(&self, picks: &[Pick], node: u64) -> Vec<(Mark, Vec<u64>)> {
        let mark = |mark, all: &[Pick], except: &[Pick]| {
            let mut own = all
                .iter()
                .filter(|pick| pick.node == node && !except.contains(pick))
                .peekable();
            own.peek()?;
            let mut indexes = Vec::from_iter(own.filter_map(|pick| pick.index));
            indexes.sort_unstable();
            Some((mark, indexes))
        };
        let mut marks = Vec::from_iter(mark(Mark::Wrong, picks, &self.picks));
        marks.extend(mark(Mark::Missing, &self.picks, picks));
        if marks.is_empty() {
            marks.extend(mark(Mark::Right, picks, &[]));
        }
        marks
    }

    /// Whether the reader picks among things of this kind.
    pub fn offers(&self, pick: Pick) -> bool {
        self.picks
            .first()
            .is_some_and(|right| right.index.is_some() == pick.index.is_some())
    }

    pub(super) fn set(&mut self, name: &str, value: String) -> Result<(), String> {
        match (name, self.answers.last_mut()) {
            ("pick", _) => {
                self.picks = super::list(&value)
                    .iter()
                    .map(|text| text.parse())
                    .collect::<Result<_, _>>()?
            }
            ("if", Some(answer)) => answer.fact = value,
            ("if", None) => self.fact = value,
            _ => self.answers.push(Answer {
                text: value,
                is_right: name == "right",
                fact: String::new(),
            }),
        }
        Ok(())
    }
}

#[test]
fn marks_name_each_mistake() {
    let picks = |text: &str| Vec::from_iter(text.split(' ').map(|pick| pick.parse().unwrap()));
    let marks = |right, picked, node| {
        let question = Question {
            picks: picks(right),
            ..Question::default()
        };
        question.marks(&picks(picked), node)
    };
    assert_eq!(marks("1 3", "1 2", 1), [(Mark::Right, vec![])]);
    assert_eq!(marks("1 3", "1 2", 2), [(Mark::Wrong, vec![])]);
    assert_eq!(marks("1 3", "1 2", 3), [(Mark::Missing, vec![])]);
    assert_eq!(marks("1 3", "1 2", 4), []);
    assert_eq!(marks("3:4 3:5", "3:5 3:4", 3), [(Mark::Right, vec![4, 5])]);
    assert_eq!(
        marks("3:3 3:4 3:5", "2:4 3:3 3:2", 3),
        [(Mark::Wrong, vec![2]), (Mark::Missing, vec![4, 5])]
    );
}
