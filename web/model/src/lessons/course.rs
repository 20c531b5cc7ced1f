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

    pub fn after(&self, lesson: &str) -> Option<&String> {
        self.path().skip_while(|other| *other != lesson).nth(1)
    }

    /// The first open lesson from the one that was visited last. `None` after the last one, even if some were skipped.
    pub fn resume(&self, visited: &str, is_done: impl Fn(&str) -> bool) -> Option<&String> {
        self.path()
            .skip(
                self.path()
                    .position(|lesson| lesson == visited)
                    .unwrap_or(0),
            )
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
    fn the_course_ends_after_its_last_lesson() {
        let course: Course = serde_json::from_str(
            r#"[{"title":"","about":"","path":["a","b"]},{"title":"","about":"","path":["c"]}]"#,
        )
        .unwrap();
        let resume = |visited, done: &str| {
            course
                .resume(visited, |lesson| done.contains(lesson))
                .map(String::as_str)
        };
        assert_eq!(
            [
                resume("", "b"),
                resume("b", "b"),
                resume("c", "bc"),
                resume("c", "abc")
            ],
            [Some("a"), Some("c"), None, None]
        );
        assert_eq!(
            (
                course.after("b").unwrap().as_str(),
                course.after("c"),
                course.after("x")
            ),
            ("c", None, None)
        );
    }
}
