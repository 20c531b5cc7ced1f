//! Turns a chapter into HTML whose links work in a build, under any path.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use html_escape::encode_double_quoted_attribute as escape;
use pulldown_cmark::{Event, Tag, TagEnd, html};

use super::chapter::{Chapter, text_until};

/// From this width on, a drawing's text would be too small to read on a phone.
const WIDE: u32 = 900;
/// How the Markdown writes the address of the page.
const PAGE: &str = "http://127.0.0.1:8080/";
/// The files of `www` that the manual links to and every build has.
const SERVED: [&str; 2] = ["licences.txt", "story.txt"];

pub struct Renderer<'a> {
    pub project: &'a Path,
    /// Gets the chapter's pictures.
    pub folder: &'a Path,
    pub repository: Option<&'a str>,
    pub chapters: &'a [Chapter],
    pub chapter: &'a Chapter,
    /// Whether all chapters are on one page. Each anchor then begins with the name of its chapter.
    pub is_one_page: bool,
}

impl Renderer<'_> {
    pub fn render(&self) -> Result<String> {
        let raw = |html: &str| Event::InlineHtml(html.to_owned().into());
        let (mut events, mut headings) =
            (self.chapter.events(), self.chapter.headings().into_iter());
        let mut rendered = Vec::new();
        while let Some(mut event) = events.next() {
            match &mut event {
                Event::Start(Tag::Heading { id, .. }) => {
                    *id = headings
                        .next()
                        .map(|heading| self.id(self.chapter, &heading.anchor).into());
                }
                Event::Start(Tag::Link { dest_url, .. }) => {
                    event = raw(&format!("<a {}>", self.link_attributes(dest_url)))
                }
                Event::Start(Tag::Image { dest_url, .. }) => {
                    event = raw(&self.picture(dest_url, &text_until(&mut events, TagEnd::Image))?)
                }
                // A keyboard can only scroll what takes the focus.
                Event::Start(Tag::Table(_) | Tag::CodeBlock(_)) => {
                    rendered.push(raw("<div class=\"scrolls\" tabindex=\"0\">"))
                }
                Event::End(TagEnd::Table | TagEnd::CodeBlock) => {
                    rendered.push(std::mem::replace(&mut event, raw("</div>")))
                }
                _ => {}
            }
            rendered.push(event);
        }
        label_cells(&mut rendered);
        let mut article = format!("<article id=\"{}.\">\n", self.chapter.name);
        html::push_html(&mut article, rendered.into_iter());
        // An empty cell is no header.
        Ok(article.replace("<th></th>", "<td></td>") + "</article>\n")
    }

    fn id(&self, chapter: &Chapter, anchor: &str) -> String {
        match self.is_one_page {
            true => format!("{}.{anchor}", chapter.name),
            false => anchor.to_owned(),
        }
    }

    fn link_attributes(&self, link: &str) -> String {
        let href = |address: &str| format!("href=\"{}\"", escape(address));
        if let Some(query) = link.strip_prefix(PAGE) {
            return href(&format!("../{query}")) + " target=\"_blank\"";
        }
        if link.contains("://") {
            return href(link);
        }
        let (file, fragment) = link.split_at(link.find('#').unwrap_or(link.len()));
        let path = self.chapter.resolve(file);
        if let Some(chapter) = self.chapters.iter().find(|chapter| chapter.path == path) {
            return href(&match self.is_one_page {
                true => format!("#{}", self.id(chapter, fragment.trim_start_matches('#'))),
                false => format!("{}.html{fragment}", chapter.name),
            });
        }
        match (path.strip_prefix("www/"), self.repository) {
            (Some(name), _) if SERVED.contains(&name) => href(&format!("../{name}")),
            (_, Some(repository)) => href(&format!(
                "{}/blob/HEAD/{path}{fragment}",
                repository.trim_end_matches('/')
            )),
            (_, None) => format!(
                "title=\"{}\"",
                escape(&(path + &fragment.replace("#L", ":")))
            ),
        }
    }

    /// Copies a picture, and returns its HTML. That has its size, so the text doesn't move when it loads.
    fn picture(&self, link: &str, description: &str) -> Result<String> {
        let (name, bytes) = self.copy_picture(link)?;
        let dimensions = picture_size(&bytes);
        let size = dimensions.map_or(String::new(), |(width, height)| {
            format!(" width=\"{width}\" height=\"{height}\"")
        });
        let description = escape(description);
        let mut html =
            format!("<img src=\"{name}\" alt=\"{description}\"{size} loading=\"lazy\" />");
        // A reader who prefers reduced motion gets the PNG of the same name. The link still leads to the animation.
        if let Some(stem) = link.strip_suffix(".gif") {
            let (still, _) = self.copy_picture(&format!("{stem}.png"))?;
            html = format!(
                "<picture><source media=\"(prefers-reduced-motion: reduce)\" srcset=\"{still}\" />{html}</picture>"
            );
        }
        // A wide drawing with text isn't shrunk to a phone's width. Its link takes the focus, so a keyboard can scroll it.
        let is_wide = link.ends_with(".svg") && dimensions.is_some_and(|(width, _)| width >= WIDE);
        let class = if is_wide { " class=\"drawing\"" } else { "" };
        Ok(format!("<a href=\"{name}\"{class}>{html}</a>"))
    }

    /// Copies a picture into the manual. Returns its URL there, escaped for HTML, and its content.
    fn copy_picture(&self, link: &str) -> Result<(String, Vec<u8>)> {
        let path = self.chapter.resolve(link);
        let bytes =
            fs::read(self.project.join(&path)).with_context(|| format!("can't read {path}"))?;
        let name = format!("pictures/{}", path.rsplit('/').next().unwrap_or_default());
        fs::write(self.folder.join(&name), &bytes)?;
        Ok((escape(&name).into_owned(), bytes))
    }
}

/// Gives each cell the name of its column, because a phone shows the cells of a row below each other.
fn label_cells(events: &mut [Event]) {
    let (mut labels, mut is_head, mut column) = (Vec::<String>::new(), false, 0);
    for event in events {
        match event {
            Event::Start(Tag::TableHead) => (labels, is_head) = (Vec::new(), true),
            Event::End(TagEnd::TableHead | TagEnd::TableRow) => (is_head, column) = (false, 0),
            Event::Start(Tag::TableCell) if is_head => labels.push(String::new()),
            Event::Text(text) | Event::Code(text) if is_head => labels[column] += text,
            Event::Start(Tag::TableCell) => {
                *event = Event::InlineHtml(
                    format!("<td data-label=\"{}\">", escape(&labels[column])).into(),
                )
            }
            Event::End(TagEnd::TableCell) => column += 1,
            _ => {}
        }
    }
}

/// The width and height in the header of a PNG, GIF or SVG.
fn picture_size(bytes: &[u8]) -> Option<(u32, u32)> {
    let png = |at: usize| Some(u32::from_be_bytes(*bytes.get(at..)?.first_chunk()?));
    let gif = |at: usize| Some(u16::from_le_bytes(*bytes.get(at..)?.first_chunk()?).into());
    let svg = |name: &str| {
        let (tag, _) = str::from_utf8(bytes).ok()?.split_once('>')?;
        let (_, rest) = tag.split_once(&format!(" {name}=\""))?;
        rest.split('"').next()?.parse().ok()
    };
    match bytes.first_chunk()? {
        b"<svg" => svg("width").zip(svg("height")),
        b"\x89PNG" => png(16).zip(png(20)),
        b"GIF8" => gif(6).zip(gif(8)),
        _ => None,
    }
}
