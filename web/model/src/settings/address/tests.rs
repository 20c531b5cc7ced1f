use super::*;
use crate::settings::{Engine, QUESTION_MAX, Settings};

const PAGE: &str = "http://127.0.0.1:8080/";
const SEEDS: u64 = 100;
/// What texts are made of, with a `|` between the pieces.
const PIECES: &str = "Who| |\n|a)|(|]|[|*|_|__|~~|`|\\|'|\"|<b>|&|&amp;|&#38;|&end|&logs=1|#|#run=x|%23run=|%|%41|+|=|©=|3D|?|.|--|,|谁|🙂|א";
const KINDS: [&str; 8] = [
    "cluster=_my..lab_-5a1f&tick_ms=200&nodes=5",
    "cluster=demo-3a1f&experiment=leader-crash&nodes=3",
    "engine=sim&speed=0.1&run=eJ-_y_-V--z_",
    "down=2,3&logs=112-11-1113-111-1",
    "engine=sim&cut=1-2,2-1&volatile=1-5.2-5,2-4&copy=demo",
    "puzzle=first&solution=T1X12P1X12X12",
    "story=raft&step=39&try=put-3,put-3",
    "engine=etcd&endpoints=http://127.0.0.1:2379,http://[::1]:2380",
];

struct Random(u64);

impl Random {
    fn below(&mut self, end: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (self.0 >> 33) as usize % end
    }

    fn text(&mut self) -> String {
        let pieces = Vec::from_iter(PIECES.split('|'));
        let count = [1, 5, 20, 300][self.below(4)];
        let signs = (0..count).flat_map(|_| pieces[self.below(pieces.len())].chars());
        signs.take(QUESTION_MAX).collect()
    }

    /// A link, with the settings and the run that it must open.
    fn link(&mut self) -> (String, Settings, Option<String>) {
        let pairs = KINDS[self.below(KINDS.len())]
            .split('&')
            .map(|pair| pair.split_once('=').unwrap());
        let mut pairs = Vec::from_iter(pairs.map(|(name, value)| (name, value.to_owned())));
        let mut link = Address::link(&pairs).write();
        let run = pairs.pop_if(|(name, _)| *name == RUN).map(|(_, run)| run);
        if self.below(4) > 0 {
            let (question, answer) = (self.text(), self.text());
            link = with_question(&link, &question, &answer);
            pairs.extend([("question", question), ("answer", answer)]);
        }
        let pairs = pairs
            .into_iter()
            .map(|(name, value)| (name.to_owned(), value));
        (link, Settings::from_parameters(pairs).0, run)
    }
}

fn open(link: &str) -> (Settings, Vec<String>) {
    Address::read(&format!("{PAGE}{link}")).settings()
}

fn assert_damaged(link: &str) {
    // The page writes its address back, and may be reloaded.
    for link in [link, &Address::read(link).write()] {
        let (settings, notices) = open(link);
        assert_eq!(settings, open("?engine=sim").0, "{link}");
        assert!(
            notices.first().is_some_and(|it| it.contains("damaged")),
            "{link}"
        );
    }
}

#[test]
fn any_link_is_fit_for_a_mail_and_reads_back() {
    for seed in 0..SEEDS {
        let (link, settings, run) = Random(seed).link();
        let is_safe = |it: char| it.is_ascii_alphanumeric() || "?&=#%+-._,".contains(it);
        assert!(
            link.chars().all(is_safe) && link.ends_with("&end"),
            "{link}"
        );
        assert!(link.split('#').next().unwrap().len() < 2_048, "{link}");
        let address = Address::read(&link);
        assert_eq!(address.settings(), (settings, vec![]), "{link}");
        assert_eq!(address.get(RUN), run.as_deref(), "{link}");
    }
}

#[test]
fn any_cut_is_noticed() {
    let first = "?begin".len();
    for seed in 0..SEEDS {
        let mut random = Random(seed);
        let (link, ..) = random.link();
        let anywhere = (0..10).map(|_| first + random.below(link.len() - first));
        let between = link.match_indices(['&', '#']).map(|(at, _)| at);
        // A cut inside `endpoints` leaves an `end`, but then the page asks for endpoints.
        for at in anywhere
            .chain(between)
            .filter(|at| !link[*at..].starts_with("points"))
        {
            assert_damaged(&link[..at]);
        }
    }
}

#[test]
fn no_question_is_asked_about_another_cluster() {
    for link in [
        "?question=Who%3F&logs=132",
        "?question=Who%3F&logs=",
        "?question=Who%3F&amp;nodes=5",
        "?question=Who%3F&nodes=50",
        "?begin&cluster=a&nodes=x&end",
        "?begin&logs=1-1#question64=6LC&end",
        "?begin&logs=1-1#question64=6LCB&answer64=6LC&end",
    ] {
        assert_damaged(link);
    }
}

#[test]
fn links_without_begin_and_end_open() {
    let plain = open("?question=Who+can+win%3F&logs=112-11-1");
    assert_eq!(plain.0.engine, Engine::Simulated);
    for rest in [
        "",
        "&engine=sim",
        "&colour=blue",
        "&answer=&engine=sim#run=eJ",
        "&answer=&engine=sim&seed=1",
    ] {
        let (settings, _) = open(&format!("?question=a)%20100%+%26amp%3B%23run%3D.{rest}"));
        assert_eq!(settings.question, "a) 100% &amp;#run=.", "{rest}");
    }
    assert_eq!(
        Address::read("?nodes=2&host=1#start").write(),
        "?nodes=2&host=1#start"
    );
}

#[test]
fn a_question_survives_the_redirect_to_a_room() {
    let link = with_question(&format!("{PAGE}abcdef"), "Who?", "");
    let redirected = link.replace(&format!("{PAGE}abcdef#"), "room.html?room=abcdef#");
    assert_eq!(open(&redirected).0.question, "Who?");
    let (settings, notices) = open(&redirected[..redirected.len() - 1]);
    assert_eq!((settings.engine, &*settings.question), (Engine::Room, ""));
    assert!(notices[0].contains("damaged"), "{notices:?}");
}

#[test]
fn a_shortened_text_is_reported() {
    for extra in [0, 1] {
        let link = with_question("?logs=1-1", &"谁".repeat(QUESTION_MAX + extra), "");
        assert_eq!(open(&link).1.len(), extra);
    }
}

#[test]
fn the_longest_chinese_texts_fit_into_a_mail() {
    let text = "谁".repeat(QUESTION_MAX);
    assert!(with_question("?logs=1-1", &text, &text).len() < 8_192);
}

#[test]
fn a_damaged_link_names_what_it_cannot_read() {
    for (link, named) in [
        ("?begin&logs=1-1&end-", "“end-”"),
        ("?begin&logs=1-1#question64=6LC&end", "question64=6LC"),
    ] {
        assert_damaged(link);
        assert!(open(link).1.concat().contains(named), "{link}");
    }
}

#[test]
fn a_link_may_end_with_the_punctuation_of_its_sentence() {
    for link in ["?begin&nodes=5&end", "?begin#repeat=1/seconds=60&end"] {
        assert_eq!(Address::read(&format!("{link}).")), Address::read(link));
    }
    assert_eq!(
        Address::read("?question=The+end.").get("question"),
        Some("The end.")
    );
}
