//! The order of the lessons, as `www/course.json` has it. A lesson's name is its parameter in an address, such as `story=raft`.

use serde::Deserialize;

#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
pub struct Course(pub Vec<Topic>);

#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Topic {
    pub title: String,
    pub about: String,
    /// The lessons that *Continue* leads through, and the others.
    pub path: Vec<String>,
    #[serde(default)]
    pub more: Vec<String>,
}

impl Course {
    pub fn path(&self) -> impl Iterator<Item = &String> {
        self.0.iter().flat_map(|topic| &topic.path)
    }

    /// The topic of a lesson of the path, and the lesson's number in it.
    pub fn place(&self, lesson: &str) -> Option<(&Topic, usize)> {
        self.0.iter().find_map(|topic| {
            Some((
                topic,
                topic.path.iter().position(|other| other == lesson)? + 1,
            ))
        })
    }

    /// The first lesson that isn't done. If the lesson that was visited last is in the middle of a topic, the rest of that topic
    /// comes first, because a visitor may take the topics in any order.
    pub fn resume(&self, visited: &str, is_done: impl Fn(&str) -> bool) -> Option<&String> {
        self.0
            .iter()
            .flat_map(|topic| topic.path.iter().skip_while(|lesson| *lesson != visited))
            .chain(self.path())
            .find(|lesson| !is_done(lesson))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(name: &str) -> String {
        std::fs::read_to_string(format!("{}/../../www/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
    }

    /// A browser case checks the experiments.
    #[test]
    fn each_story_and_puzzle_has_one_place() {
        let course: Course = serde_json::from_str(&read("course.json")).unwrap();
        let stories = crate::lessons::story::parse(&read("story.txt"))
            .unwrap()
            .into_iter()
            .map(|story| format!("story={}", story.id));
        let mut all = Vec::from_iter(
            stories.chain(crate::lessons::puzzle::NAMES.map(|name| format!("puzzle={}", name.id))),
        );
        let listed = course
            .0
            .into_iter()
            .flat_map(|topic| [topic.path, topic.more].concat());
        let mut listed = Vec::from_iter(listed.filter(|lesson| !lesson.starts_with("experiment=")));
        all.sort();
        listed.sort();
        assert_eq!(listed, all);
    }

    #[test]
    fn the_course_finishes_the_topic_and_then_returns_to_the_first_open_lesson() {
        let course: Course = serde_json::from_str(
            r#"[{"title":"","about":"","path":["a","b"]},{"title":"","about":"","path":["c","d"]}]"#,
        )
        .unwrap();
        let resume = |visited, done: &str| {
            course
                .resume(visited, |lesson| done.contains(lesson))
                .map(String::as_str)
        };
        for (visited, done, next) in [
            ("", "b", Some("a")),
            ("b", "b", Some("a")),
            ("b", "abc", Some("d")),
            ("c", "", Some("c")),
            ("c", "c", Some("d")),
            ("c", "acd", Some("b")),
            ("d", "abcd", None),
        ] {
            assert_eq!(
                resume(visited, done),
                next,
                "from {visited}, with {done} done"
            );
        }
    }
}
