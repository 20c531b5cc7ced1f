//! Renders the project's Markdown as the pages of `manual/`: one for each chapter, and one with all of them.

mod chapter;
mod render;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result};

use self::chapter::Chapter;
use self::render::{Renderer, escape};

pub(crate) const FOLDER: &str = "manual/";
const TEMPLATE: &str = include_str!("page.html");
/// The sections of released builds that have moved or were renamed. Bookmarks and links still name them.
/// Each line has the old and the new place, both as `chapter#anchor`.
const MOVED: &str = include_str!("moved.txt");
/// The name of the page with all chapters.
const ALL: &str = "all";

/// Adds the manual of `project` to the `build`. Links to source files lead to `repository`, or else become text.
pub fn write(project: &Path, build: &Path, repository: Option<&str>) -> Result<()> {
    let folder = build.join(FOLDER);
    fs::create_dir_all(folder.join("pictures"))?;
    for sheet in ["ground.css", "manual.css"] {
        fs::copy(project.join("www/style").join(sheet), folder.join(sheet))
            .with_context(|| format!("can't copy {sheet}"))?;
    }
    let chapters = chapter::read_all(project)?;
    let write_page = |name: &str, title: &str, content: &str| {
        let page = TEMPLATE
            .replace("{title}", &escape(title))
            .replace("{moved}", &new_urls(name))
            .replace("{chapters}", &navigation(&chapters, name))
            .replace("{content}", content);
        fs::write(folder.join(format!("{name}.html")), page)
    };
    let mut all = String::new();
    for chapter in &chapters {
        let render = |is_one_page| {
            let renderer = Renderer {
                project,
                folder: &folder,
                repository,
                chapters: &chapters,
                chapter,
                is_one_page,
            };
            renderer
                .render()
                .with_context(|| format!("can't render {}", chapter.path))
        };
        write_page(&chapter.name, &chapter.title, &render(false)?)?;
        all += &render(true)?;
    }
    let mut written = BTreeSet::from_iter(chapters.iter().map(|chapter| chapter.name.as_str()));
    for ((name, _), (chapter, anchor)) in moves() {
        // The first section of a chapter that is gone stands for the whole chapter.
        if written.insert(name) {
            let page = redirect(name, &format!("{chapter}.html#{anchor}"));
            fs::write(folder.join(format!("{name}.html")), page)?;
        }
    }
    Ok(write_page(ALL, "All chapters", &all)?)
}

/// A chapter's name and an anchor.
type Section = (&'static str, &'static str);

/// The old and the new place of each section in [`MOVED`].
fn moves() -> impl Iterator<Item = (Section, Section)> {
    MOVED.lines().filter_map(|line| {
        let (old, new) = line.split_once(' ')?;
        old.split_once('#').zip(new.split_once('#'))
    })
}

/// A JavaScript object with the new URL for each old fragment of a page. A server never sees the fragment, so it can't redirect.
fn new_urls(page: &str) -> String {
    let fields = moves().filter_map(|((name, old), (chapter, new))| match page {
        ALL => Some(format!("\"#{name}.{old}\": \"{ALL}.html#{chapter}.{new}\"")),
        _ => (name == page).then(|| format!("\"#{old}\": \"{chapter}.html#{new}\"")),
    });
    format!("{{{}}}", Vec::from_iter(fields).join(", "))
}

/// The page of a chapter that is gone. It leads to the section that its URL names, or else to `target`.
fn redirect(name: &str, target: &str) -> String {
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\" />\n\
         <script>location.replace({}[location.hash] ?? \"{target}\")</script>\n\
         <noscript><meta http-equiv=\"refresh\" content=\"0; url={target}\" /></noscript>\n<title>tabraft manual</title>\n\
         <p>This chapter is now <a href=\"{target}\">part of another chapter</a>.</p>\n</html>\n",
        new_urls(name)
    )
}

/// The list of chapters, with the sections of the current one.
fn navigation(chapters: &[Chapter], current: &str) -> String {
    let mut html = String::new();
    for group in chapters.chunk_by(|a, b| a.group == b.group) {
        if !group[0].group.is_empty() {
            html += &format!("<h2>{}</h2>\n", escape(&group[0].group));
        }
        for chapter in group {
            let (name, title) = (&chapter.name, escape(&chapter.title));
            if name != current {
                html += &format!("<a href=\"{name}.html\">{title}</a>\n");
                continue;
            }
            html += &format!("<a href=\"{name}.html\" aria-current=\"page\">{title}</a>\n");
            for heading in chapter
                .headings()
                .iter()
                .filter(|heading| heading.is_section && name != chapter::FIRST)
            {
                html += &format!(
                    "<a class=\"section\" href=\"#{}\">{}</a>\n",
                    heading.anchor,
                    escape(&heading.text)
                );
            }
        }
    }
    html
}
