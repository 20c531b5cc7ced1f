use std::collections::{BTreeMap, BTreeSet};

use super::*;

const PROJECT: &str = "../..";

/// The build, and its pages by name.
fn build(repository: Option<&str>) -> (tempfile::TempDir, BTreeMap<String, String>) {
    let build = tempfile::tempdir().unwrap();
    write(Path::new(PROJECT), build.path(), repository).unwrap();
    let files = fs::read_dir(build.path().join(FOLDER)).unwrap().flatten();
    let pages = files
        .filter_map(|file| {
            Some((
                file.file_name().into_string().ok()?,
                fs::read_to_string(file.path()).ok()?,
            ))
        })
        .collect();
    (build, pages)
}

fn values<'a>(page: &'a str, attribute: &str) -> Vec<&'a str> {
    Vec::from_iter(
        page.split(&format!(" {attribute}=\""))
            .skip(1)
            .filter_map(|rest| rest.split('"').next()),
    )
}

#[test]
fn every_link_and_anchor_of_the_manual_exists() {
    let (build, pages) = build(Some("https://example.org/r/"));
    let ids = BTreeMap::from_iter(
        pages
            .iter()
            .map(|(name, page)| (name.as_str(), values(page, "id"))),
    );
    let mut broken = Vec::new();
    for (name, page) in &pages {
        assert_eq!(
            BTreeSet::from_iter(&ids[&**name]).len(),
            ids[&**name].len(),
            "{name} repeats an id"
        );
        for link in ["href", "src", "srcset"]
            .map(|attribute| values(page, attribute))
            .concat()
        {
            let file = link.split(['#', '?']).next().unwrap();
            let exists = if let Some(source) = file.strip_prefix("https://example.org/r/blob/HEAD/")
            {
                Path::new(PROJECT).join(source).exists()
            } else if let Some(served) = file.strip_prefix("../") {
                Path::new(PROJECT).join("www").join(served).exists()
            } else if link.contains("://") {
                !link.contains("127.0.0.1")
            } else if let Some((_, anchor)) = link.split_once('#') {
                ids.get(if file.is_empty() { name.as_str() } else { file })
                    .is_some_and(|ids| ids.contains(&anchor))
            } else {
                build.path().join(FOLDER).join(file).is_file()
            };
            broken.extend((!exists).then(|| format!("{name}: {link}")));
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
    assert!(pages["architecture.html"].contains("href=\"https://example.org/r/blob/HEAD/src/"));
}

#[test]
fn the_manual_has_every_document_and_picture() {
    let (build, pages) = build(None);
    for folder in ["", "pictures"] {
        for file in fs::read_dir(Path::new(PROJECT).join("docs").join(folder)).unwrap() {
            let name = file
                .unwrap()
                .file_name()
                .to_string_lossy()
                .replace(".md", ".html");
            assert!(
                name.starts_with('.')
                    || build.path().join(FOLDER).join(folder).join(&name).exists(),
                "the manual lacks {name}"
            );
        }
    }
    assert!(pages["architecture.html"].contains("<a title=\"src/"));
    assert!(pages["teaching.html"].contains("href=\"../?begin&amp;question="));
}

#[test]
fn every_picture_has_its_size() {
    let (_build, pages) = build(None);
    for image in pages["all.html"].split("<img src=\"pictures/").skip(1) {
        let (tag, _) = image.split_once("/>").unwrap();
        assert!(tag.contains(" width=\""), "{tag}");
    }
}

/// Such as `<key>` outside of code, which a browser would hide.
#[test]
fn no_text_of_the_manual_is_taken_for_html() {
    use pulldown_cmark::Event;
    for chapter in chapter::read_all(Path::new(PROJECT)).unwrap() {
        for event in chapter.events() {
            if let Event::Html(html) | Event::InlineHtml(html) = event {
                assert!(html.starts_with("<!--"), "{}: {html}", chapter.path);
            }
        }
    }
}
