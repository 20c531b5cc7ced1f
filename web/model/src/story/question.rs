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
