//! Replaces each fenced block of the language `consensus-lab` in a Markdown document by its figure. All other lines
//! stay byte for byte.
//!
//! ```text
//! ~~~consensus-lab at=first-failure view=picture
//! protocol raft
//! …
//! ~~~
//! ```
//!
//! A verdict claimed in the prose since the previous figure is checked against the run; see [`claim`](super::claim).

use std::collections::BTreeMap;
use std::mem;
use std::path::Path;

use consensus_lab_engine::scenario::Diagnostic;
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};

use super::super::files::{composed, read_text};
use super::super::report::placed_warning;
use super::block_tables::{Story, first_foreign_line, has_broken_story, has_lines};
use super::figure::FigureError;
use super::{FigureOptions, Format, Protocols, check_script, draw, is_recorded, shown, switched};

const LANGUAGE: &str = "consensus-lab";

/// A fenced code block of any language.
struct Block {
    /// The number of lines, including the fences.
    lines: usize,
    info: String,
    content: String,
}

/// The fenced blocks that CommonMark finds in `text`, by the index of their first line.
fn parse_blocks(text: &str) -> BTreeMap<usize, Block> {
    let line_ends: Vec<usize> = text.match_indices('\n').map(|(offset, _)| offset).collect();
    let line_of = |offset: usize| line_ends.partition_point(|end| *end < offset);
    let mut blocks = BTreeMap::new();
    let mut events = Parser::new(text).into_offset_iter();
    while let Some((event, range)) = events.next() {
        let Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) = event else { continue };
        let mut content = String::new();
        while let Some((Event::Text(text), _)) = events.next() {
            content.push_str(&text);
        }
        let first = line_of(range.start);
        let last = line_of(range.end - 1);
        blocks.insert(first, Block { lines: last - first + 1, info: info.to_string(), content });
    }
    blocks
}

/// Splits off the indentation and quote marks of a line.
fn split_margin(line: &str) -> (&str, &str) {
    line.split_at(line.len() - line.trim_start_matches([' ', '\t', '>']).len())
}

fn width(margin: &str) -> usize {
    margin.chars().fold(0, |width, sign| if sign == '\t' { width / 4 * 4 + 4 } else { width + 1 })
}

/// The text after the marker of a list item.
fn strip_bullet(text: &str) -> Option<&str> {
    let after_number = text.trim_start_matches(|sign: char| sign.is_ascii_digit());
    let markers: &[char] = if after_number.len() < text.len() { &['.', ')'] } else { &['-', '*', '+'] };
    after_number.strip_prefix(markers).filter(|rest| rest.starts_with([' ', '\t'])).map(str::trim_start)
}

/// Whether a fence after the lines `above` is the content of an HTML element or of one of MkDocs's indented containers,
/// such as an admonition. Any other indented fence is an example in a code block.
fn is_in_container(above: &[&str], mut indent: usize) -> bool {
    let above = above.iter().rev().map(|line| split_margin(line));
    if above.clone().take_while(|(_, text)| !text.trim().is_empty()).any(|(_, text)| text.starts_with('<')) {
        return true;
    }
    for (margin, text) in above.filter(|(_, text)| !text.trim().is_empty()) {
        let depth = indent.saturating_sub(width(margin));
        let is_container = ["!!!", "???", "=== ", ": ", "[^"].iter().any(|marker| text.starts_with(marker));
        // Content is indented by four columns, and code by four more.
        if depth >= if is_container || strip_bullet(text).is_some() { 8 } else { 4 } {
            return false;
        }
        if is_container && depth > 0 {
            return true;
        }
        indent -= depth;
    }
    false
}

/// The block that starts at line `first` although CommonMark sees none there. Site generators do see a fence directly
/// below an HTML tag or in an admonition, and a block that is missed would go unchecked.
fn parse_block_alone(lines: &[&str], first: usize) -> Option<Block> {
    let (margin, text) = split_margin(lines[first]);
    let fence = strip_bullet(text).unwrap_or(text);
    let is_fence = fence.starts_with("```") || fence.starts_with("~~~");
    if !is_fence || (width(margin) >= 4 && !is_in_container(&lines[..first], width(margin))) {
        return None;
    }
    let is_blank = |line: &str| split_margin(line).1.trim().is_empty();
    let dedented = lines[first..].iter().map_while(|line| line.strip_prefix(margin).or(is_blank(line).then_some("\n")));
    parse_blocks(&dedented.collect::<String>()).remove(&0)
}

/// Appends a figure in the place of a block, inside the block's quotes and list items.
fn place(out: &mut String, figure: &str, fence: &str, next_line: Option<&str>) {
    let first_prefix = fence.split(['`', '~']).next().unwrap_or_default();
    // Only the first line has the bullets.
    let prefix = first_prefix.replace(|sign| sign != '>' && sign != '\t', " ");
    let continues = |line: Option<&str>| {
        line.and_then(|line| line.strip_prefix(&prefix)).is_some_and(|rest| !rest.trim().is_empty())
    };
    // A fence needs no blank lines around it. An HTML block ends only at one, and only a `div` interrupts a paragraph.
    let blank = [prefix.trim_end(), "\n"];
    let is_followed = continues(next_line);
    if !figure.starts_with("<div") && first_prefix == prefix && continues(out.lines().next_back()) {
        out.extend(blank);
    }
    for (index, line) in figure.lines().enumerate() {
        out.extend([if index == 0 { first_prefix } else { &prefix }, line, "\n"]);
    }
    if is_followed {
        out.extend(blank);
    }
}

/// A Markdown document.
pub struct Document<'d> {
    /// What messages call it.
    pub name: &'d str,
    pub text: &'d str,
    /// The files that its blocks name are relative to this.
    pub folder: &'d Path,
    /// A word that takes the place of each figure that is not Markdown, for a generator whose parser must not see HTML.
    pub marker: Option<&'d str>,
}

/// A document with its blocks rendered.
#[derive(Default)]
pub struct Rendered {
    pub text: String,
    /// Those that the marker stands for.
    pub figures: Vec<String>,
    /// Each with its file and line.
    pub warnings: Vec<String>,
    /// The line number and error of every block that could not be rendered.
    pub errors: Vec<(usize, FigureError)>,
}

impl Rendered {
    /// Prints the warnings, and returns the text unless there are errors.
    pub fn into_text(self) -> Result<String, Vec<(usize, FigureError)>> {
        for warning in &self.warnings {
            crate::output::print_error(warning);
        }
        if self.errors.is_empty() { Ok(self.text) } else { Err(self.errors) }
    }
}

/// `defaults` holds the default options of a block.
pub fn render_blocks(protocols: &mut Protocols, document: &Document, defaults: &FigureOptions) -> Rendered {
    let Document { name, text, folder, marker } = *document;
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let mut blocks = parse_blocks(text);
    // The document without the blocks that CommonMark does not see.
    let mut masked = lines.clone();
    let mut out = Rendered::default();
    let mut prose = String::new();
    let mut next = 0;
    while let Some(line) = lines.get(next) {
        let first = next;
        let block = if let Some(block) = blocks.remove(&first) {
            block
        } else if let Some(block) = parse_block_alone(&lines, first) {
            // The first parse may have taken this block's closing fence for an opening one.
            masked[first..first + block.lines].fill("\n");
            blocks = parse_blocks(&masked.concat());
            block
        } else {
            out.text.push_str(line);
            prose.push_str(line);
            next += 1;
            continue;
        };
        next += block.lines;
        let words = block.info.split(|sign: char| sign.is_whitespace() || "{}".contains(sign));
        let mut words = words.filter(|word| !word.is_empty());
        if words.next().is_none_or(|word| word.trim_start_matches('.') != LANGUAGE) {
            out.text.extend(lines[first..next].iter().copied());
            continue;
        }
        let fence = Fence { file: name, line: first + 1, folder };
        let prose = mem::take(&mut prose);
        let drawn = options_of(words, defaults.clone()).and_then(|options| {
            let form = options.form;
            let figure = figure_of(protocols, &fence, options, &block.content, &prose, &mut out.warnings)?;
            Ok((figure, form))
        });
        let next_line = lines.get(next).copied();
        match (drawn, marker) {
            (Ok((figure, form)), Some(marker)) if form != Format::Markdown => {
                place(&mut out.text, marker, line, next_line);
                out.figures.push(figure);
            }
            (Ok((figure, _)), _) => place(&mut out.text, &figure, line, next_line),
            (Err(error), _) => out.errors.push((first + 1, error)),
        }
    }
    out
}

/// Where a block starts.
struct Fence<'d> {
    file: &'d str,
    line: usize,
    folder: &'d Path,
}

fn invalid(message: String) -> FigureError {
    FigureError::Invalid(Diagnostic::plain(message))
}

/// Applies the words after a fence.
fn options_of<'w>(
    words: impl Iterator<Item = &'w str>,
    mut options: FigureOptions,
) -> Result<FigureOptions, FigureError> {
    for option in words {
        let option = if option == "real-time" { "real-time=true" } else { option };
        let Some((name, value)) = option.split_once('=') else {
            return Err(invalid(format!("Invalid option “{option}”: expected NAME=VALUE, such as at=4s.")));
        };
        options.set(name, value.trim_matches('"')).map_err(invalid)?;
    }
    Ok(options)
}

fn figure_of(
    protocols: &mut Protocols,
    fence: &Fence,
    mut options: FigureOptions,
    script: &str,
    prose: &str,
    warnings: &mut Vec<String>,
) -> Result<String, FigureError> {
    let mut warn = |file: &str, line, warning| warnings.push(placed_warning(file, line, warning));
    let plugins = protocols.plugins;
    let cx = protocols.context(options.plugin.take().map(|file| fence.folder.join(file)))?;
    let Some(source) = options.source.take() else {
        let drawn = draw(cx, plugins, script, fence.line, &options, prose);
        return check_script(cx, script, options.seed, |warning| warn(fence.file, fence.line, warning)).and(drawn);
    };
    let (body, path) = (script, fence.folder.join(source));
    let name = shown(&path);
    // Line numbers in these errors refer to the script's file, not to the document.
    let in_file = |error| match error {
        FigureError::Invalid(diagnostic) => invalid(format!("{name}: {diagnostic}")),
        FigureError::Mismatch(message) => FigureError::Mismatch(format!("{name}: {message}")),
    };
    let script = read_text(&path).map_err(|error| invalid(format!("{name}: {error}")))?;
    if is_recorded(&script) && has_lines(body) {
        return Err(invalid(format!("{name} has frames or a trace, so its block has to be empty.")));
    }
    if let Some(line) = first_foreign_line(body) {
        let message = "Beside “src”, the body of a block can only have tables, and starts with “table” or “without”.";
        return Err(FigureError::Invalid(Diagnostic::at_line(line, message)));
    }
    if !has_lines(body) {
        let drawn = draw(cx, plugins, &script, 0, &options, prose);
        let checked = check_script(cx, &script, options.seed, |warning| warn(&name, 0, warning));
        return checked.and(drawn).map_err(in_file);
    }
    // The body describes the run with the block's rules, so those are switched first. A `without` line says for
    // itself which rules its tables are for.
    let script = match options.rules.take_if(|_| !has_broken_story(body)) {
        Some(rules) => {
            switched::script(cx, &composed(&script), &rules, options.seed).map_err(|it| in_file(it.into()))?
        }
        None => script,
    };
    let story = Story::new(&script, body);
    let drawn = draw(cx, plugins, &story.text, 0, &options, prose);
    let checked = check_script(cx, &story.text, options.seed, |warning| match story.in_body(&warning) {
        Some(warning) => warn(fence.file, fence.line, warning),
        None => warn(&name, 0, warning),
    });
    checked.and(drawn).map_err(|error| {
        let in_body = if let FigureError::Invalid(diagnostic) = &error { story.in_body(diagnostic) } else { None };
        in_body.map_or_else(|| in_file(error), FigureError::Invalid)
    })
}

#[cfg(test)]
mod tests {
    use consensus_lab_api::registry::Registry;

    use super::*;
    use crate::Context;
    use crate::plugins::NoPlugins;

    const SCRIPT: &str = "protocol watercraft\n\nnodes    b c\nrun      3s\nexpect   host everyone is b\n";

    fn rendered(text: &str) -> Result<String, Vec<(usize, FigureError)>> {
        let registry = Registry::new().with_registration(consensus_lab_watercraft::registration());
        let mut protocols = Protocols::new(&Context::new(&registry), &NoPlugins);
        let document = Document { name: "-", text, folder: Path::new(""), marker: None };
        render_blocks(&mut protocols, &document, &FigureOptions::default()).into_text()
    }

    #[test]
    fn a_block_becomes_a_figure_without_blank_lines_and_other_text_is_kept() {
        let text = format!("# Hosts\n\n```consensus-lab at=end\n{SCRIPT}```\n\n```text\n~~~consensus-lab\n```\nEnd");
        let rendered = rendered(&text).expect("the run ends as declared");
        let (before, after) = rendered.split_once("<div class=\"lab-embed\">").expect("there is a figure");
        let (figure, after) = after.split_once("</div>\n\n").expect("the figure has an end");
        assert_eq!((before, after), ("# Hosts\n\n", "```text\n~~~consensus-lab\n```\nEnd"));
        assert!(!figure.contains("\n\n") && figure.contains("protocol watercraft&#10;&#10;nodes"), "{figure}");
    }

    #[test]
    fn a_real_time_block_names_no_frame_and_is_still_checked() {
        let block = |options: &str, script: &str| rendered(&format!("```consensus-lab {options}\n{script}```\n"));
        for options in ["real-time", "real-time=true view=over-time"] {
            let figure = block(options, SCRIPT).expect("the run ends as declared");
            assert!(figure.contains("<consensus-lab real-time seed="), "{figure}");
        }
        for options in ["real-time frames=1s,2s", "real-time as=svg", "real-time=soon"] {
            assert!(block(options, SCRIPT).is_err(), "{options}");
        }
        assert!(block("real-time", &SCRIPT.replace("is b", "is c")).is_err());
    }

    /// Text before the block, the prefix of its first line and of its other lines, and text after it.
    const PLACES: [[&str; 4]; 15] = [
        ["> Quote\n", "> ", "> ", ">\n> More\n"],
        ["", "- ", "  ", "- Next\n"],
        ["9. Item\n\n", "   ", "   ", "\n   More\n"],
        ["", "> 10. > ", ">     > ", "\nEnd"],
        ["- Item\n", "  * ", "    ", ""],
        ["Windows\r\n\r\n", "", "", "\r\nEnd \t\r\n"],
        ["!!! note\n", "    ", "    ", "\nEnd\n"],
        ["!!! note\n\n", "    ", "    ", "\nEnd\n"],
        ["<details>\n", "", "", "\n</details>\n"],
        ["- Item\n\n", "\t", "\t", "\nEnd\n"],
        ["??? note\n\n", "\t", "\t", "\nEnd\n"],
        ["!!! note\n\n    Text\n\n", "    > ", "    > ", "\nEnd\n"],
        ["!!! note\n\n", "    - ", "      ", "\nEnd\n"],
        ["=== \"Tab\"\n\n    - Item\n\n", "        ", "        ", "\nEnd\n"],
        ["> !!! note\n>\n", ">     ", ">     ", "\nEnd\n"],
    ];

    fn placed(text: &str, [before, first, rest, after]: [&str; 4]) -> String {
        let prefixes = std::iter::once(first).chain(std::iter::repeat(rest));
        let lines: String = prefixes.zip(text.lines()).map(|(prefix, line)| format!("{prefix}{line}\n")).collect();
        format!("{before}{lines}{after}")
    }

    #[test]
    fn a_nested_block_is_drawn_in_its_place_and_checked() {
        let block = format!("```consensus-lab at=end\n{SCRIPT}```\n");
        let figure = rendered(&block).expect("the run ends as declared");
        for place in PLACES {
            // The second block shows that the first one's end was found.
            let document =
                |first: &str, second: &str| format!("{}\n\n{}", placed(first, place), placed(second, PLACES[0]));
            assert_eq!(rendered(&document(&block, &block)).ok(), Some(document(&figure, &figure)), "{place:?}");
            let errors = rendered(&placed(&block.replace("is b", "is c"), place)).expect_err("c is not the host");
            let line = place[0].lines().count() + 1;
            assert!(matches!(errors[..], [(at, FigureError::Mismatch(_))] if at == line), "{place:?}");
        }
    }

    #[test]
    fn a_block_inside_another_block_is_left_alone() {
        for place in PLACES {
            let text = placed("````markdown\n```consensus-lab\nnonsense\n```\n````\n", place);
            assert_eq!(rendered(&text).ok(), Some(text));
        }
    }

    #[test]
    fn an_example_in_an_indented_code_block_stays_text() {
        for (before, margin) in [
            ("Write this:\n\n", "    "),
            ("Write this:\n\n", "\t"),
            ("- Item\n\n", "      "),
            ("> Quote\n>\n", ">     "),
            ("!!! note\n\n    Write this:\n\n", "        "),
            ("!!! note\n\n    Text\n\nWrite this:\n\n", "    "),
        ] {
            let text = placed("```consensus-lab\nnonsense\n```\n", [before, margin, margin, ""]);
            assert_eq!(rendered(&text).ok(), Some(text));
        }
    }

    #[test]
    fn a_figure_does_not_swallow_the_text_around_it() {
        for (options, margin) in [("", ""), ("", "> "), ("as=markdown", ""), ("as=svg", "> ")] {
            let text = format!("Before\n```consensus-lab {options}\n{SCRIPT}```\n## Next\n");
            let rendered = rendered(&placed(&text, ["", margin, margin, ""])).expect("the run ends as declared");
            let mut html = Parser::new(&rendered);
            assert!(html.any(|event| event == Event::Text("Before".into())), "{rendered}");
            assert!(matches!(html.next(), Some(Event::End(_))), "{rendered}");
            assert!(html.any(|event| matches!(event, Event::Start(Tag::Heading { .. }))), "{rendered}");
        }
    }

    #[test]
    fn an_unclosed_block_ends_with_its_quote() {
        let text = placed(&format!("```consensus-lab\n{SCRIPT}"), ["", "> ", "> ", "End\n"]);
        assert!(rendered(&text).expect("the run ends as declared").ends_with("</div>\nEnd\n"));
    }

    #[test]
    fn errors_are_reported_with_their_line() {
        let text = format!("One\n~~~consensus-lab\n{}~~~\n", SCRIPT.replace("is b", "is c"));
        let errors = rendered(&text).expect_err("c is not the host");
        assert!(matches!(&errors[..], [(2, FigureError::Mismatch(message))] if message.contains("declared to hold")));
        let errors = rendered("```consensus-lab when=4s\n```").expect_err("there is no such option");
        assert!(matches!(&errors[..], [(1, FigureError::Invalid(why))] if why.message.contains("no option “when”")));
    }
}
