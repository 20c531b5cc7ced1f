//! The state of one direction of a link: the kinds of faults to choose from, their numbers, and
//! their words.

use crate::text::number::{self, MS, PERCENT, Units};
use crate::text::time::rhythm;
use model::{Flapping, LinkFault};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImpairmentKind {
    Works,
    Cut,
    /// From the console, such a link can also have the faults below.
    Flapping,
    Slow,
    Lossy,
    Doubling,
    /// More than one of the last three.
    Mixed,
}

pub const KINDS: [ImpairmentKind; 7] = [
    ImpairmentKind::Works,
    ImpairmentKind::Cut,
    ImpairmentKind::Flapping,
    ImpairmentKind::Slow,
    ImpairmentKind::Lossy,
    ImpairmentKind::Doubling,
    ImpairmentKind::Mixed,
];

impl ImpairmentKind {
    pub fn from_fault(fault: &LinkFault) -> Self {
        let late = fault.delay_ms > 0.0 || fault.jitter_ms > 0.0;
        match (late, fault.loss_pct > 0.0, fault.duplicate_pct > 0.0) {
            _ if fault.is_cut() => Self::Cut,
            _ if fault.flaps() => Self::Flapping,
            (false, false, false) => Self::Works,
            (true, false, false) => Self::Slow,
            (false, true, false) => Self::Lossy,
            (false, false, true) => Self::Doubling,
            _ => Self::Mixed,
        }
    }

    /// The word that people choose. It is also the CSS class of the link's line.
    pub fn word(self) -> &'static str {
        match self {
            Self::Works => "works",
            Self::Cut => "cut",
            Self::Flapping => "flapping",
            Self::Slow => "slow",
            Self::Lossy => "lossy",
            Self::Doubling => "doubling",
            Self::Mixed => "mixed",
        }
    }

    pub fn named(word: &str) -> Option<Self> {
        KINDS.into_iter().find(|kind| kind.word() == word)
    }

    /// The numbers that belong to this kind.
    pub fn measures(self) -> &'static [Measure] {
        match self {
            Self::Works | Self::Cut => &[],
            Self::Slow => &[Measure::Delay, Measure::Jitter],
            Self::Lossy => &[Measure::Lost],
            Self::Doubling => &[Measure::Doubled],
            Self::Mixed => &[
                Measure::Delay,
                Measure::Jitter,
                Measure::Lost,
                Measure::Doubled,
            ],
            Self::Flapping => &[Measure::Down, Measure::Up],
        }
    }

    /// Makes the fault from what was typed.
    ///
    /// # Errors
    /// A sentence that says what a number must be.
    pub fn fault(self, typed: impl Fn(Measure) -> String) -> Result<LinkFault, String> {
        if self == Self::Cut {
            return Ok(LinkFault::CUT);
        }
        let mut fault = LinkFault::default();
        for measure in self.measures() {
            measure.set(&mut fault, measure.number(&typed(*measure))?);
        }
        if self != Self::Works && fault == LinkFault::default() {
            let first = self.measures().first().copied();
            return Err(match first {
                Some(measure) if self != Self::Mixed => {
                    format!("{} must be more than 0.", measure.label())
                }
                _ => "One of the numbers must be more than 0.".to_owned(),
            });
        }
        Ok(fault)
    }
}

/// One number of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    Delay,
    Jitter,
    Lost,
    Doubled,
    Down,
    Up,
}

pub const MEASURES: [Measure; 6] = [
    Measure::Delay,
    Measure::Jitter,
    Measure::Lost,
    Measure::Doubled,
    Measure::Down,
    Measure::Up,
];

impl Measure {
    pub fn label(self) -> &'static str {
        match self {
            Self::Delay => "Delay",
            Self::Jitter => "Jitter",
            Self::Lost => "Lost",
            Self::Doubled => "Doubled",
            Self::Down => "Down",
            Self::Up => "Up",
        }
    }

    pub fn unit(self) -> &'static str {
        match self {
            Self::Delay | Self::Jitter | Self::Down | Self::Up => "ms",
            Self::Lost | Self::Doubled => "%",
        }
    }

    pub fn meaning(self) -> &'static str {
        match self {
            Self::Delay => "Delays every message by this much",
            Self::Jitter => "Adds a random delay of up to this much",
            Self::Lost => "How many of 100 messages are lost",
            Self::Doubled => "How many of 100 messages arrive twice",
            Self::Down => "How long the link loses every message",
            Self::Up => "How long it then works, before it goes down again",
        }
    }

    /// The initial value of its field.
    fn usual(self) -> f64 {
        match self {
            Self::Delay => 200.0,
            Self::Jitter => 0.0,
            Self::Lost | Self::Doubled => 30.0,
            Self::Down => Flapping::USUAL.down_ms.into(),
            Self::Up => Flapping::USUAL.up_ms.into(),
        }
    }

    fn bounds(self) -> (u32, u32) {
        match self {
            Self::Delay | Self::Jitter => (0, 60_000),
            Self::Lost | Self::Doubled => (0, 100),
            Self::Down | Self::Up => Flapping::PHASE_MS.into_inner(),
        }
    }

    fn units(self) -> Units {
        match self {
            Self::Delay | Self::Jitter | Self::Down | Self::Up => MS,
            Self::Lost | Self::Doubled => PERCENT,
        }
    }

    pub fn get(self, fault: &LinkFault) -> f64 {
        match self {
            Self::Delay => fault.delay_ms,
            Self::Jitter => fault.jitter_ms,
            Self::Lost => fault.loss_pct,
            Self::Doubled => fault.duplicate_pct,
            Self::Down => fault.flapping.map_or(0.0, |it| it.down_ms.into()),
            Self::Up => fault.flapping.map_or(0.0, |it| it.up_ms.into()),
        }
    }

    fn set(self, fault: &mut LinkFault, value: f64) {
        match self {
            Self::Delay => fault.delay_ms = value,
            Self::Jitter => fault.jitter_ms = value,
            Self::Lost => fault.loss_pct = value,
            Self::Doubled => fault.duplicate_pct = value,
            Self::Down => {
                fault.flapping.get_or_insert(Flapping::USUAL).down_ms = value.round() as u32
            }
            Self::Up => fault.flapping.get_or_insert(Flapping::USUAL).up_ms = value.round() as u32,
        }
    }

    /// The number as a person would type it: its value in the fault, or the initial value if the
    /// fault has none.
    pub fn typed(self, fault: &LinkFault) -> String {
        match self.get(fault) {
            // A rounded number would change the link when another field is edited.
            some if some > 0.0 && !fault.is_cut() => some.to_string(),
            // If the fault has other numbers, a missing one means 0.
            _ if ImpairmentKind::from_fault(fault).measures().contains(&self) => "0".to_owned(),
            _ => number(self.usual()),
        }
    }

    /// The fault with this number as it was typed.
    ///
    /// # Errors
    /// A sentence that says what the number must be.
    pub fn changed(self, mut fault: LinkFault, typed: &str) -> Result<LinkFault, String> {
        self.set(&mut fault, self.number(typed)?);
        if fault == LinkFault::default() {
            return Err(format!("{} must be more than 0.", self.label()));
        }
        Ok(fault)
    }

    fn number(self, typed: &str) -> Result<f64, String> {
        let (least, most) = self.bounds();
        let range = f64::from(least)..=f64::from(most);
        number::decimal(typed, self.units(), &range).map_err(|unclear| match unclear {
            Some(meanings) => format!("{}: {meanings}", self.label()),
            None => format!(
                "{} must be a number from {least} to {most} {}.",
                self.label(),
                self.unit()
            ),
        })
    }
}

/// "200", "0.5".
fn number(n: f64) -> String {
    ((n * 100.0).round() / 100.0).to_string()
}

/// "works", "cut", "200 ms late, 30 % lost".
pub fn words(fault: &LinkFault) -> String {
    match ImpairmentKind::from_fault(fault) {
        ImpairmentKind::Works => "works".to_owned(),
        ImpairmentKind::Cut => "cut".to_owned(),
        _ => {
            let lost = share(fault.loss_pct, "lost");
            let doubled = share(fault.duplicate_pct, "doubled");
            let late = delay(fault).map(|delay| format!("{delay} late"));
            let flaps = fault
                .flapping
                .map(|it| format!("flapping ({})", rhythm(it)));
            let parts: Vec<String> = [flaps, late, lost, doubled].into_iter().flatten().collect();
            parts.join(", ")
        }
    }
}

/// The same in a word or two, for small spaces.
pub fn short(fault: &LinkFault) -> String {
    match (ImpairmentKind::from_fault(fault), delay(fault)) {
        (ImpairmentKind::Works, _) => String::new(),
        (ImpairmentKind::Slow, Some(delay)) => delay,
        (kind @ (ImpairmentKind::Mixed | ImpairmentKind::Flapping), _) => kind.word().to_owned(),
        _ => words(fault),
    }
}

/// Continues "The link": "works", "is cut", "delays messages by 200 ms, loses 30 %".
pub fn deed(fault: &LinkFault) -> String {
    let doubles = || format!("doubles {} %", number(fault.duplicate_pct));
    let loses = || format!("loses {} %", number(fault.loss_pct));
    match ImpairmentKind::from_fault(fault) {
        ImpairmentKind::Works => "works".to_owned(),
        ImpairmentKind::Cut => "is cut".to_owned(),
        ImpairmentKind::Lossy => format!("{} of its messages", loses()),
        ImpairmentKind::Doubling => format!("{} of its messages", doubles()),
        ImpairmentKind::Flapping | ImpairmentKind::Slow | ImpairmentKind::Mixed => {
            let flaps = fault.flapping.map(|it| format!("flaps ({})", rhythm(it)));
            let delays = delay(fault).map(|delay| format!("delays messages by {delay}"));
            let loses = (fault.loss_pct > 0.0).then(loses);
            let doubles = (fault.duplicate_pct > 0.0).then(doubles);
            let deeds: Vec<String> = [flaps, delays, loses, doubles]
                .into_iter()
                .flatten()
                .collect();
            deeds.join(", ")
        }
    }
}

fn delay(fault: &LinkFault) -> Option<String> {
    let (least, most) = (fault.delay_ms, fault.delay_ms + fault.jitter_ms);
    if most <= 0.0 {
        return None;
    }
    Some(if fault.jitter_ms > 0.0 {
        format!("{} to {} ms", number(least), number(most))
    } else {
        format!("{} ms", number(most))
    })
}

fn share(percent: f64, what: &str) -> Option<String> {
    (percent > 0.0).then(|| format!("{} % {what}", number(percent)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fault(loss: f64, doubled: f64, delay: f64, jitter: f64) -> LinkFault {
        LinkFault {
            loss_pct: loss,
            duplicate_pct: doubled,
            delay_ms: delay,
            jitter_ms: jitter,
            flapping: None,
        }
    }

    #[test]
    fn the_form_sets_a_fault_that_it_was_filled_with_unchanged() {
        let stored = fault(0.004, 0.0, 12.3456, 0.0);
        let kind = ImpairmentKind::from_fault(&stored);
        assert_eq!(kind.fault(|measure| measure.typed(&stored)), Ok(stored));
    }

    #[test]
    fn every_fault_has_words() {
        let all = [
            (LinkFault::default(), "works", "", "works"),
            (LinkFault::CUT, "cut", "cut", "is cut"),
            (
                LinkFault::flapping(Flapping::new(2_000, 250)),
                "flapping (2 s down, 0.25 s up)",
                "flapping",
                "flaps (2 s down, 0.25 s up)",
            ),
            (
                fault(0.0, 0.0, 200.0, 0.0),
                "200 ms late",
                "200 ms",
                "delays messages by 200 ms",
            ),
            (
                fault(0.0, 0.0, 200.0, 50.0),
                "200 to 250 ms late",
                "200 to 250 ms",
                "delays messages by 200 to 250 ms",
            ),
            (
                fault(0.5, 0.0, 0.0, 0.0),
                "0.5 % lost",
                "0.5 % lost",
                "loses 0.5 % of its messages",
            ),
            (
                fault(0.0, 30.0, 0.0, 0.0),
                "30 % doubled",
                "30 % doubled",
                "doubles 30 % of its messages",
            ),
            (
                fault(30.0, 10.0, 5.0, 0.0),
                "5 ms late, 30 % lost, 10 % doubled",
                "mixed",
                "delays messages by 5 ms, loses 30 %, doubles 10 %",
            ),
        ];
        for (fault, long, brief, does) in all {
            let said = (words(&fault), short(&fault), deed(&fault));
            assert_eq!(said, (long.into(), brief.into(), does.into()));
        }
    }

    #[test]
    fn what_is_shown_can_be_typed_again() {
        for wanted in [
            LinkFault::default(),
            LinkFault::CUT,
            LinkFault::flapping(Flapping::new(300, 5_000)),
            fault(0.0, 0.0, 200.0, 0.0),
            fault(0.0, 0.0, 0.0, 20.0),
            fault(12.5, 0.0, 0.0, 0.0),
            fault(0.0, 40.0, 0.0, 0.0),
            fault(30.0, 0.0, 1_000.0, 0.0),
        ] {
            let kind = ImpairmentKind::from_fault(&wanted);
            assert_eq!(ImpairmentKind::named(kind.word()), Some(kind));
            assert_eq!(kind.fault(|measure| measure.typed(&wanted)), Ok(wanted));
        }
        // For a link that works, the form suggests the initial values.
        let usual = ImpairmentKind::Slow.fault(|measure| measure.typed(&LinkFault::default()));
        assert_eq!(usual, Ok(fault(0.0, 0.0, 200.0, 0.0)));
    }

    #[test]
    fn a_bad_number_is_told() {
        let typed = |text: &'static str| move |_| text.to_owned();
        for (kind, text, wanted) in [
            (
                ImpairmentKind::Slow,
                "soon",
                "Delay must be a number from 0 to 60000 ms.",
            ),
            (
                ImpairmentKind::Lossy,
                "101",
                "Lost must be a number from 0 to 100 %.",
            ),
            (
                ImpairmentKind::Slow,
                "1,500",
                "Delay: “1,500” can mean 1.5 or 1500. Type one of these.",
            ),
            (
                ImpairmentKind::Flapping,
                "0",
                "Down must be a number from 50 to 600000 ms.",
            ),
            (ImpairmentKind::Slow, "0", "Delay must be more than 0."),
            (
                ImpairmentKind::Mixed,
                "0",
                "One of the numbers must be more than 0.",
            ),
        ] {
            assert_eq!(kind.fault(typed(text)), Err(wanted.to_owned()));
        }
        assert_eq!(
            ImpairmentKind::Doubling
                .fault(typed("NaN"))
                .map_err(|e| e.len() > 9),
            Err(true)
        );
        assert_eq!(
            ImpairmentKind::Lossy.fault(typed("100")),
            Ok(LinkFault::CUT)
        );
        let half = fault(0.5, 0.0, 0.0, 0.0);
        assert_eq!(ImpairmentKind::Lossy.fault(typed("0,5")), Ok(half));
    }
}
