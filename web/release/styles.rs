//! Joins the page's style sheets into one file. A browser has six connections to a server with HTTP/1.1, and small files
//! would keep them busy for several round trips.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};

use crate::comments::stripped;
use crate::number::{PAGE, digest};

/// How Trunk writes a link to a style sheet.
const LINK: [&str; 2] = ["<link rel=\"stylesheet\" href=\"./", "\"/>"];

pub fn join_styles(folder: &Path) -> Result<()> {
    let page = fs::read_to_string(folder.join(PAGE))?;
    let (mut lines, mut styles, mut place) = (Vec::new(), String::new(), None);
    for line in page.lines() {
        let rest = line.trim().strip_prefix(LINK[0]);
        let Some(name) = rest.and_then(|it| it.strip_suffix(LINK[1])) else {
            lines.push(line);
            continue;
        };
        styles += &stripped(&fs::read_to_string(folder.join(name))?);
        fs::remove_file(folder.join(name))?;
        place = Some(lines.len());
    }
    let name = format!("style-{}.css", &digest(&styles)[..16]);
    let link = format!("    {}{name}{}", LINK[0], LINK[1]);
    lines.insert(place.context("the page links no style sheet")?, &link);
    fs::write(folder.join(name), styles)?;
    Ok(fs::write(folder.join(PAGE), lines.join("\n"))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sheets_keep_their_order() -> Result<()> {
        let folder = tempfile::tempdir()?;
        let file = |name: &str| folder.path().join(name);
        let link = |name: &str| format!("    {}{name}{}", LINK[0], LINK[1]);
        fs::write(
            file(PAGE),
            format!("<head>\n{}\n{}\n</head>", link("b.css"), link("a.css")),
        )?;
        fs::write(file("a.css"), "a {}\n")?;
        fs::write(file("b.css"), "b {}\n")?;
        join_styles(folder.path())?;
        let name = format!("style-{}.css", &digest("b {}\na {}\n")[..16]);
        assert_eq!(fs::read_to_string(file(&name))?, "b {}\na {}\n");
        assert_eq!(
            fs::read_to_string(file(PAGE))?,
            format!("<head>\n{}\n</head>", link(&name))
        );
        assert_eq!(fs::read_dir(folder.path())?.count(), 2);
        Ok(())
    }
}
