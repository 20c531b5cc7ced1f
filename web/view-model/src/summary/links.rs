//! Adds the delay and the loss that the settings give all links.

use super::{Badge, Claim, Help, Observation, Summary};
use model::Status;
use model::settings::Settings;

impl Summary {
    pub fn add_link_settings(&mut self, status: &Status, settings: &Settings) {
        let voters = status.newest_quorum().voters().len();
        if voters < 2
            || !matches!(
                self.badge,
                Badge::Healthy | Badge::Degraded | Badge::Electing
            )
        {
            return;
        }
        let (ms, percent) = (settings.all_links.delay_ms, settings.all_links.loss_pct);
        let slow = settings.slow_links(voters);
        if slow.is_some() && self.badge == Badge::Healthy {
            self.badge = Badge::Degraded;
        }
        // The reason matters more than who campaigns just now.
        if slow.is_some() {
            self.claims.retain(|claim| {
                !matches!(
                    claim,
                    Claim::Candidates { .. } | Claim::PreCandidates { .. } | Claim::NeedsLeader
                )
            });
        }
        let delay = slow
            .map(Observation::SlowLinks)
            .or((ms > 0.0).then_some(Observation::LinkDelay { ms }));
        let loss = (percent > 0.0).then_some(Observation::LinkLoss { percent });
        self.claims
            .extend(delay.into_iter().chain(loss).map(Claim::Page));
        if slow.is_some() || percent > 0.0 && self.badge == Badge::Electing {
            self.help.get_or_insert(Help::ClearLinks);
        }
    }
}

#[test]
fn a_round_trip_as_long_as_the_timeout_is_named() {
    let status = crate::history::tests::led(1, 2);
    let with_delay = |delay_ms| {
        let mut settings = Settings {
            tick_ms: 10,
            ..Settings::default()
        };
        settings.all_links.delay_ms = delay_ms;
        let mut summary = Summary::new(Badge::Electing, vec![Claim::NeedsLeader]);
        summary.add_link_settings(&status, &settings);
        (summary.text(), summary.help)
    };
    assert_eq!(
        with_delay(49.0),
        (
            "Writes need a new leader. Links have 49 ms of delay.".to_owned(),
            None
        )
    );
    let (text, help) = with_delay(50.0);
    assert_eq!(
        text,
        "A round trip takes 100 ms, so no election can finish within the shortest timeout, 100 ms."
    );
    assert_eq!(help, Some(Help::ClearLinks));
}
