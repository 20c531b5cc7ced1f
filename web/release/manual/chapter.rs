//! The manual's chapters: the README, the table of contents, and the pages that its tables list.

use std::collections::HashMap;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd};

/// The name of the README's page.
pub const FIRST: &str = "index";

const CONTENTS: &str = "docs/contents.md";

pub struct Chapter {
    /// Relative to the project.
    pub path: String,
    /// The name of its page, without `.html`.
    pub name: String,
    pub title: String,
    pub group: String,
    markdown: String,
}

pub struct Heading {
    pub text: String,
    pub anchor: String,
    pub is_section: bool,
}

pub fn read_all(project: &Path) -> Result<Vec<Chapter>> {
    let readme = Chapter {
        name: FIRST.to_owned(),
        ..Chapter::read(project, "README.md", "Overview", "")?
    };
    let contents = Chapter::read(project, CONTENTS, "Contents", "")?;
    let mut listed = Vec::new();
    let mut group = String::new();
    let mut events = contents.events();
    while let Some(event) = events.next() {
        match event {
            Event::Start(Tag::TableHead) => group = text_until(&mut events, TagEnd::TableCell),
            Event::Start(Tag::TableRow) => {
                if let Some(Event::Start(Tag::Link { dest_url, .. })) = events.nth(1) {
                    let title = text_until(&mut events, TagEnd::Link);
                    let path = contents.resolve(&dest_url);
                    listed.push(Chapter::read(project, &path, &title, &group)?);
                }
            }
            _ => {}
        }
    }
    Ok([readme, contents].into_iter().chain(listed).collect())
}

impl Chapter {
    fn read(project: &Path, path: &str, title: &str, group: &str) -> Result<Self> {
        Ok(Self {
            path: path.to_owned(),
            name: path
                .trim_start_matches("docs/")
                .trim_end_matches(".md")
                .to_lowercase(),
            title: title.to_owned(),
            group: group.to_owned(),
            markdown: fs::read_to_string(project.join(path))
                .with_context(|| format!("can't read the chapter {path}"))?,
        })
    }

    pub fn events(&self) -> Parser<'_> {
        Parser::new_ext(&self.markdown, Options::ENABLE_TABLES)
    }

    /// They get the same anchors as on GitHub.
    pub fn headings(&self) -> Vec<Heading> {
        let (mut headings, mut counts, mut events) = (Vec::new(), HashMap::new(), self.events());
        while let Some(event) = events.next() {
            if let Event::Start(Tag::Heading { level, .. }) = event {
                let text = text_until(&mut events, TagEnd::Heading(level));
                let mut anchor = text.to_lowercase().replace(' ', "-");
                anchor.retain(|letter| letter.is_alphanumeric() || "-_".contains(letter));
                let earlier = *counts
                    .entry(anchor.clone())
                    .and_modify(|count| *count += 1)
                    .or_insert(0);
                if earlier > 0 {
                    anchor += &format!("-{earlier}");
                }
                headings.push(Heading {
                    text,
                    anchor,
                    is_section: level == HeadingLevel::H2,
                });
            }
        }
        headings
    }

    /// The path in the project that one of its relative links leads to.
    pub fn resolve(&self, link: &str) -> String {
        if link.is_empty() {
            return self.path.clone();
        }
        let mut parts = Vec::from_iter(self.path.split('/'));
        parts.pop();
        for part in link.split('/') {
            match part {
                ".." => _ = parts.pop(),
                "." => {}
                _ => parts.push(part),
            }
        }
        parts.join("/")
    }
}

/// Consumes the events up to `end`, and returns their text without markup.
pub fn text_until(events: &mut Parser, end: TagEnd) -> String {
    let mut all = String::new();
    for event in events.take_while(|event| *event != Event::End(end)) {
        match event {
            Event::Text(text) | Event::Code(text) => all += &text,
            Event::SoftBreak => all.push(' '),
            _ => {}
        }
    }
    all
}
