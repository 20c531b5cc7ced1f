//! The link to an experiment, or to two that the recipient should compare. Links are stored, so their meaning must never change.
//!
//! Version 1 has [one plan](super::text). Version 2 has two plans in the same form, with `versus` between them. Before each can
//! stand a name that the sender has chosen, in Base64:
//!
//! ```text
//! 2/nodes=3,pre_vote=off,seconds=20/5:crash:leader/versus/name=Y3VyZQ/nodes=3,seconds=20/5:crash:leader
//! ```

use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine as _};

use super::Plan;
use crate::settings::address::{Address, REPEAT};
use crate::settings::parameter_names;

const PAIR_VERSION: u32 = 2;
const BETWEEN: &str = "/versus/";
const NAME: &str = "name=";
/// The most bytes in a link's text. With the page's own URL, mail programs still keep such a link whole.
const LENGTH_MAX: usize = 8_000;
/// The most characters in the name of a run.
pub const NAME_MAX: usize = 60;
/// A tab adds these parameters to its own URL when its nodes move. A link that has them still opens, and they have no effect.
const IGNORED: [&str; 2] = ["host", "view"];

#[derive(Clone, Debug, PartialEq)]
pub enum Link {
    One(Box<Plan>),
    Pair(Box<[Named; 2]>),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Named {
    pub plan: Plan,
    /// Empty unless somebody has chosen one.
    pub name: String,
}

/// What is left of a text as the name of a run: one line of limited length.
pub fn run_name(text: &str) -> String {
    let line = text.replace(char::is_control, " ");
    let name = String::from_iter(line.trim_start().chars().take(NAME_MAX));
    name.trim_end().to_owned()
}

/// The fragment of a URL that has the text of a link.
pub fn fragment(text: &str) -> String {
    format!("#{REPEAT}={text}&end")
}

/// The query and the fragment. Builds that know no plans don't see the `end` in it, so they open none of the visitor's clusters.
pub fn query_and_fragment(text: &str) -> String {
    format!("?begin{}", fragment(text))
}

impl From<Plan> for Link {
    fn from(plan: Plan) -> Self {
        Self::One(Box::new(plan))
    }
}

impl Link {
    /// `None` if the address has no experiment.
    ///
    /// # Errors
    /// Why the link is refused, as sentences.
    pub fn of_address(address: &Address) -> Option<Result<Self, String>> {
        let text = address.get(REPEAT)?;
        let is_foreign = |name: &&str| {
            (*name == "room" || parameter_names().any(|ours| ours == *name))
                && !IGNORED.contains(name)
        };
        let link = if address.is_cut() {
            Err("It has lost its end, so ask for the whole link.".to_owned())
        } else if let Some(name) = address.names().find(is_foreign) {
            Err(format!("Such a link can't have the parameter “{name}”."))
        } else {
            Self::parse(text)
        };
        Some(link.map_err(|why| format!("The link's experiment was refused. {why}")))
    }

    /// # Errors
    /// What is wrong with the text, as a sentence.
    pub fn parse(text: &str) -> Result<Self, String> {
        if text.len() > LENGTH_MAX {
            return Err(format!("It is longer than {LENGTH_MAX} characters."));
        }
        let (version, rest) = text.split_once('/').unwrap_or((text, ""));
        match version.parse() {
            Ok(1) => Plan::parse_without_version(rest).map(Self::from),
            Ok(PAIR_VERSION) => {
                let (first, second) = rest.split_once(BETWEEN).ok_or("It lacks its second run.")?;
                let pair = [parse_named(first)?, parse_named(second)?];
                Ok(Self::Pair(Box::new(pair)))
            }
            Ok(version) if version > PAIR_VERSION => {
                Err("It needs a newer version of tabraft.".to_owned())
            }
            _ => Err("It must begin with its version, such as 1.".to_owned()),
        }
    }

    /// The value of the parameter `repeat`.
    ///
    /// # Errors
    /// Why the recipient's page would refuse it, as a sentence.
    pub fn write(&self) -> Result<String, String> {
        self.plans().into_iter().try_for_each(Plan::check_limits)?;
        let text = match self {
            Self::One(plan) => plan.write(),
            Self::Pair(pair) => {
                let parts = pair.each_ref().map(write_named);
                format!("{PAIR_VERSION}/{}", parts.join(BETWEEN))
            }
        };
        Self::parse(&text)?;
        Ok(text)
    }

    pub fn plans(&self) -> Vec<&Plan> {
        match self {
            Self::One(plan) => vec![plan],
            Self::Pair(pair) => pair.iter().map(|named| &named.plan).collect(),
        }
    }

    /// One of the plans of a pair, or else the only one.
    pub fn plan(&self, side: usize) -> &Plan {
        match self {
            Self::One(plan) => plan,
            Self::Pair(pair) => &pair[side].plan,
        }
    }

    pub fn plan_mut(&mut self, side: usize) -> &mut Plan {
        match self {
            Self::One(plan) => plan,
            Self::Pair(pair) => &mut pair[side].plan,
        }
    }
}

fn parse_named(text: &str) -> Result<Named, String> {
    let named = text.strip_prefix(NAME).and_then(|it| it.split_once('/'));
    let (packed, plan) = named.unwrap_or(("", text));
    let bytes = BASE64.decode(packed).ok();
    let name = bytes.and_then(|bytes| String::from_utf8(bytes).ok());
    Ok(Named {
        name: run_name(&name.ok_or("The name of a run is damaged.")?),
        plan: Plan::parse_without_version(plan)?,
    })
}

fn write_named(Named { plan, name }: &Named) -> String {
    let plan = plan.write_without_version();
    match name.as_str() {
        "" => plan,
        _ => format!("{NAME}{}/{plan}", BASE64.encode(name)),
    }
}
