//! The figures of these browsers were read on a desktop of 1920 × 1080 pixels. Those of Brave follow its source.

use super::*;
use crate::cluster::windows::NODES;

const MEMBERS: [u64; 6] = [2, 3, 5, 7, 11, 13];

fn rect(left: i32, top: i32, width: i32, height: i32) -> Rect {
    Rect {
        left,
        top,
        width,
        height,
    }
}

fn screen(available: Rect, window: Rect, viewport: Size) -> Screen {
    Screen {
        available,
        window,
        viewport,
        pixel_ratio: 1.0,
        is_brave: false,
    }
}

/// A small window of Chromium on a screen of this size.
fn chromium(width: i32, height: i32, zoom_percent: i32) -> Screen {
    let viewport = Size::new(450 * 100 / zoom_percent, 560 * 100 / zoom_percent);
    let available = rect(-500, 25, width, height);
    Screen {
        pixel_ratio: f64::from(zoom_percent) / 100.0,
        ..screen(available, rect(500, 100, 450, 594), viewport)
    }
}

fn resisting_firefox() -> Screen {
    let viewport = rect(0, 0, 600, 600);
    screen(viewport, viewport, Size::new(600, 600))
}

fn playwright() -> Screen {
    let window = rect(500, 100, 458, 645);
    screen(rect(0, 0, 450, 560), window, Size::new(450, 560))
}

fn brave() -> Screen {
    let window = rect(3, 8, 405, 502);
    Screen {
        is_brave: true,
        ..screen(rect(0, 0, 1280, 800), window, Size::new(400, 500))
    }
}

fn places(screen: Screen, count: usize) -> Vec<Rect> {
    let members = &MEMBERS[..count];
    let place = |id: &u64| screen.place_to_open(*id, members, None);
    members.iter().map(place).collect()
}

fn assert_in_order_without_overlap(places: &[Rect]) {
    for (position, place) in places.iter().enumerate() {
        let is_clear = |later: &Rect| {
            later.left >= place.left + place.width || later.top >= place.top + place.height
        };
        assert!(places[position + 1..].iter().all(is_clear), "{places:?}");
    }
}

fn assert_on_screen(place: Rect, area: Rect) {
    let fits_across = place.left >= area.left && place.left + place.width <= area.left + area.width;
    let fits_down =
        place.top >= area.top + TITLE_BAR && place.top + place.height <= area.top + area.height;
    assert!(fits_across && fits_down, "{place:?} on {area:?}");
}

#[test]
fn windows_are_on_the_screen_in_order_and_never_overlap() {
    for (width, height) in [(1024, 700), (1366, 728), (3840, 2160)] {
        let screen = chromium(width, height, 100);
        for count in NODES {
            let places = places(screen, count);
            assert_in_order_without_overlap(&places);
            for place in places {
                assert_on_screen(place, screen.available);
                assert!(place.width >= 320, "{place:?}");
            }
        }
    }
}

#[test]
fn sizes_follow_the_zoom_as_far_as_the_screen_allows() {
    let size = |screen| {
        let place = places(screen, 3)[0];
        (place.width, place.height)
    };
    assert_eq!(size(chromium(3840, 2160, 100)), (478, 576));
    assert_eq!(size(chromium(3840, 2160, 67)), (478, 576));
    assert_eq!(size(chromium(3840, 2160, 150)), (718, 876));
    assert_eq!(size(chromium(1920, 1080, 150)), (638, 876));
    // Two rows would be too low.
    assert_eq!(size(chromium(1366, 728, 150)), (453, 704));
}

#[test]
fn frames_and_side_panels_are_not_taken_for_zoom() {
    let available = rect(0, 0, 1920, 1080);
    let framed = screen(available, rect(50, 50, 330, 576), Size::new(314, 500));
    let with_panel = screen(available, available, Size::new(1300, 993));
    assert_eq!(framed.zoom_percent(), 100);
    assert_eq!(with_panel.zoom_percent(), 100);
}

#[test]
fn windows_overlap_rather_than_become_unusable() {
    let screen = chromium(1024, 700, 200);
    for count in NODES {
        let places = places(screen, count);
        for (position, place) in places.iter().enumerate() {
            assert_on_screen(*place, screen.available);
            assert!(place.width >= 550 && place.height >= 530, "{place:?}");
            assert!(!places[..position].contains(place), "{places:?}");
        }
    }
}

#[test]
fn windows_have_a_fixed_size_and_stay_put_on_a_hidden_screen() {
    for screen in [
        resisting_firefox(),
        playwright(),
        brave(),
        Screen::default(),
    ] {
        assert_eq!(screen.place_of_node(2, &MEMBERS), None, "{screen:?}");
        assert_eq!(screen.place_of_page(), None, "{screen:?}");
        for count in NODES {
            let places = places(screen, count);
            assert_in_order_without_overlap(&places);
            for place in places {
                assert_on_screen(place, rect(0, 0, 1280, 720));
                assert!(place.width >= 400 && place.height >= 300, "{place:?}");
            }
        }
    }
}

#[test]
fn only_brave_counts_from_the_opener() {
    let wanted = places(brave(), MEMBERS.len());
    for (opener, origin) in MEMBERS.into_iter().zip(&wanted) {
        for (id, wanted) in MEMBERS.into_iter().zip(&wanted) {
            let asked = brave().place_to_open(id, &MEMBERS, Some(opener));
            assert_eq!(origin.left + asked.left, wanted.left);
            assert_eq!(origin.top + asked.top, wanted.top);
            let asked = resisting_firefox().place_to_open(id, &MEMBERS, Some(opener));
            assert_eq!(asked, *wanted);
        }
    }
    let without_shields = Screen {
        is_brave: true,
        ..chromium(1920, 1080, 100)
    };
    assert!(without_shields.place_of_node(2, &MEMBERS).is_some());
}

#[test]
fn another_monitor_is_not_taken_for_zoom() {
    let before = chromium(1920, 1080, 100);
    let on_other_monitor = Screen {
        pixel_ratio: 2.0,
        ..before
    };
    let zoomed_in_firefox = Screen {
        pixel_ratio: 1.5,
        ..chromium(1280, 720, 100)
    };
    assert!(chromium(1920, 1080, 150).is_zoomed_since(&before));
    assert!(zoomed_in_firefox.is_zoomed_since(&before));
    assert!(!on_other_monitor.is_zoomed_since(&before));
    assert!(!before.is_zoomed_since(&before));
}
