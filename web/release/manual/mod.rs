//! Renders the project's Markdown as the pages of `manual/`: one for each chapter, and one with all of them.

mod chapter;
mod render;
#[cfg(test)]
mod tests;

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use html_escape::encode_text;

use self::chapter::Chapter;
use self::render::Renderer;

pub(crate) const FOLDER: &str = "manual/";
const TEMPLATE: &str = include_str!("page.html");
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
            .replace("{title}", &encode_text(title))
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
    Ok(write_page(ALL, "All chapters", &all)?)
}

/// The list of chapters, with the sections of the current one.
fn navigation(chapters: &[Chapter], current: &str) -> String {
    let mut html = String::new();
    for group in chapters.chunk_by(|a, b| a.group == b.group) {
        if !group[0].group.is_empty() {
            html += &format!("<h2>{}</h2>\n", encode_text(&group[0].group));
        }
        for chapter in group {
            let (name, title) = (&chapter.name, encode_text(&chapter.title));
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
                    encode_text(&heading.text)
                );
            }
        }
    }
    html
}
