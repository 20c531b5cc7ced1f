//! Reads the times that programs write.

use jiff::civil::{Date, date};
use jiff::fmt::strtime::BrokenDownTime;

use tabraft::decimal;

const EPOCH: Date = date(1970, 1, 1);

/// Milliseconds since the Unix epoch, since the program began or since midnight, whichever the text says. A small number
/// is in seconds; larger ones can only be the present in a smaller unit.
pub fn time_ms(text: &str) -> Option<f64> {
    let ms = match decimal::parse(text) {
        Some(ns) if ns >= 1e17 => ns / 1e6,
        Some(us) if us >= 1e14 => us / 1e3,
        Some(ms) if ms >= 1e11 => ms,
        Some(s) => s * 1e3,
        None => written_ms(text)?,
    };
    (ms.is_finite() && ms >= 0.0).then_some(ms)
}

/// Reads "2026-01-31T12:00:00.5Z", "2026/01/31 12:00:00.5" or "12:00:00.5", also with a decimal comma. All nodes
/// should use the same time zone, so it is left out.
fn written_ms(text: &str) -> Option<f64> {
    let text = text.replace('/', "-").replace('T', " ").replace(',', ".");
    let has_date = text.contains(' ');
    let format = if has_date { "%F %T%.f" } else { "%T%.f" };
    let (parts, _) = BrokenDownTime::parse_prefix(format, &text).ok()?;
    let day = if has_date {
        parts.to_date().ok()?
    } else {
        EPOCH
    };
    let since = day
        .to_datetime(parts.to_time().ok()?)
        .duration_since(EPOCH.into());
    Some(since.as_millis_f64())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_usual_times_are_read() {
        let unix_ms = 1_712_329_729_602.0;
        for text in [
            "1712329729.602",
            "1712329729602",
            "1712329729602000",
            "1712329729602000000",
            "2024-04-05T15:08:49.602Z",
            "2024/04/05 15:08:49.602",
            "2024-04-05 15:08:49,602",
            "2024-04-05T15:08:49,602000000+00:00",
            "2024-4-5 15:08:49.602000000 +0000 UTC m=+0.1",
        ] {
            let found = time_ms(text).expect(text);
            assert!((found - unix_ms).abs() < 0.01, "{text}: {found}");
        }
        assert_eq!(time_ms("0.25"), Some(250.0));
        assert_eq!(time_ms("00:01:02.5"), Some(62_500.0));
        assert_eq!(time_ms("00:01:02,5"), Some(62_500.0));
        assert_eq!(time_ms("0:01:02"), Some(62_000.0));
        for text in [
            "",
            "soon",
            "2024-02-31T15:08:49Z",
            "-1",
            "NaN",
            "2024-13-05T15:08:49Z",
            "12:00",
        ] {
            assert_eq!(time_ms(text), None, "{text}");
        }
    }
}
