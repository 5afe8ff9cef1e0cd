//! A text in Markdown with scripts in it: each fenced block of the language `consensus-lab` is drawn, all else stays.
//!
//! ```text
//! ~~~consensus-lab at=first-failure view=picture
//! protocol raft
//! …
//! ~~~
//! ```
//!
//! What the prose since the last figure says of the run's verdict has to be so.

use std::fs;
use std::mem;
use std::path::Path;

use consensus_lab::scenario::Diagnostic;

use super::super::system::cannot_read;
use super::figure::FigureError;
use super::{Context, FigureOptions, draw};

const LANGUAGE: &str = "consensus-lab";

/// The opening of a fenced block: its indent, the sign and how often it stands there, and what stands behind.
struct Fence<'t> {
    indent: usize,
    sign: char,
    length: usize,
    info: &'t str,
}

fn fence(line: &str) -> Option<Fence<'_>> {
    let rest = line.trim_start_matches(' ');
    let sign = rest.chars().next().filter(|sign| "`~".contains(*sign))?;
    let info = rest.trim_start_matches(sign);
    let length = rest.len() - info.len();
    let is_fence = length >= 3 && !(sign == '`' && info.contains('`'));
    is_fence.then(|| Fence { indent: line.len() - rest.len(), sign, length, info: info.trim() })
}

impl Fence<'_> {
    fn is_closed_by(&self, line: &str) -> bool {
        fence(line).is_some_and(|end| end.sign == self.sign && end.length >= self.length && end.info.is_empty())
    }
}

/// The text with its figures. `asked` is what a block wants that does not say otherwise; `folder`: where the files lie
/// that blocks name.
///
/// # Errors
/// All blocks that have no figure: the line of each, from 1, and why.
pub fn weave(
    cx: &Context,
    text: &str,
    asked: &FigureOptions,
    folder: &Path,
) -> Result<String, Vec<(usize, FigureError)>> {
    let mut out = String::with_capacity(text.len());
    let mut refusals = Vec::new();
    let mut prose = String::new();
    let mut lines = (1..).zip(text.split_inclusive('\n'));
    while let Some((number, line)) = lines.next() {
        let Some(open) = fence(line.trim_end()) else {
            out.push_str(line);
            prose.push_str(line);
            continue;
        };
        let words = open.info.split(|sign: char| sign.is_whitespace() || "{}".contains(sign));
        let mut words = words.filter(|word| !word.is_empty());
        let is_ours = words.next().is_some_and(|word| word.trim_start_matches('.') == LANGUAGE);
        if !is_ours {
            out.push_str(line);
        }
        let mut script = String::new();
        for (_, line) in lines.by_ref() {
            let is_end = open.is_closed_by(line.trim_end());
            if !is_ours {
                out.push_str(line);
            } else if !is_end {
                let indent = line.len() - line.trim_start_matches(' ').len();
                script.push_str(&line[indent.min(open.indent)..]);
            }
            if is_end {
                break;
            }
        }
        if !is_ours {
            continue;
        }
        match figure_of(cx, words, &script, &mem::take(&mut prose), asked.clone(), folder) {
            Ok(figure) => {
                let indent = " ".repeat(open.indent);
                figure.lines().for_each(|line| out.extend([&indent, line, "\n"]));
            }
            Err(refusal) => refusals.push((number, refusal)),
        }
    }
    if refusals.is_empty() { Ok(out) } else { Err(refusals) }
}

fn figure_of<'w>(
    cx: &Context,
    options: impl Iterator<Item = &'w str>,
    script: &str,
    prose: &str,
    mut asked: FigureOptions,
    folder: &Path,
) -> Result<String, FigureError> {
    let mistake = |words: String| FigureError::Mistake(Diagnostic::plain(words));
    for option in options {
        let Some((name, value)) = option.split_once('=') else {
            return Err(mistake(format!("“{option}” is no option: write it like at=4s.")));
        };
        asked.set(name, value.trim_matches('"')).map_err(mistake)?;
    }
    let Some(source) = asked.source.take() else { return draw(cx, script, &asked, prose) };
    let path = folder.join(source);
    let unreadable = |error| mistake(cannot_read(&path, &error));
    let script = fs::read_to_string(&path).map_err(unreadable)?;
    // Its lines are not those of the text.
    draw(cx, &script, &asked, prose).map_err(|refusal| match refusal {
        FigureError::Mistake(diagnostic) => mistake(format!("{}: {diagnostic}", path.display())),
        FigureError::Untrue(words) => FigureError::Untrue(format!("{}: {words}", path.display())),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str = "protocol watercraft\n\nnodes    b c\nrun      3s\nexpect   host everyone is b\n";

    fn woven(text: &str) -> Result<String, Vec<(usize, FigureError)>> {
        weave(&Context::new(), text, &FigureOptions::default(), Path::new(""))
    }

    #[test]
    fn a_block_becomes_a_figure_without_an_empty_line_and_all_else_stays() {
        let text = format!("# Hosts\n\n```consensus-lab at=end\n{SCRIPT}```\n\n```text\n~~~consensus-lab\n```\nEnd");
        let woven = woven(&text).expect("the run is as it says");
        let (before, after) = woven.split_once("<div class=\"lab-embed\">").expect("there is a figure");
        let (figure, after) = after.split_once("</div>\n\n").expect("the figure has an end");
        assert_eq!((before, after), ("# Hosts\n\n", "```text\n~~~consensus-lab\n```\nEnd"));
        assert!(!figure.contains("\n\n") && figure.contains("protocol watercraft&#10;&#10;nodes"), "{figure}");
    }

    #[test]
    fn what_is_not_so_has_no_figure_but_a_line() {
        let text = format!("One\n~~~consensus-lab\n{}~~~\n", SCRIPT.replace("is b", "is c"));
        let refusals = woven(&text).expect_err("c is no host");
        assert!(matches!(&refusals[..], [(2, FigureError::Untrue(words))] if words.contains("declared to hold")));
        let refusals = woven("```consensus-lab when=4s\n```").expect_err("there is no such option");
        assert!(matches!(&refusals[..], [(1, FigureError::Mistake(why))] if why.message.contains("no option “when”")));
    }
}
