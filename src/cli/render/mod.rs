//! `render`: moments of a scenario as a figure for documents, in HTML, Markdown, SVG or JSON; and `mdbook`, the same
//! for all chapters of a book.
//!
//! What comes in: a script, or a text with scripts in it. What goes out: the figure, or what is wrong with its place. A
//! run that does not end as it declares gives no figure: so a document cannot say what is not so.

mod blocks;
mod claim;
mod document;
mod figure;
mod mdbook;
mod switched;

use std::io::Write;
use std::path::{Path, PathBuf};

use clap::ValueEnum;
use consensus_lab_engine::lab::{BareNumber, Moment};
use consensus_lab_engine::scenario::Diagnostic;

use super::files::{composed, read_document, read_text, refused};
use super::{CallError, Context, Done, SEED, args};
use figure::{Figure, FigureError};

pub use mdbook::Book;

/// The languages in which a figure is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Form {
    Html,
    Markdown,
    Svg,
    Json,
}

/// What is drawn of a moment; the element has the same words for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum View {
    Table,
    Picture,
    SpaceTime,
}

impl View {
    /// The element's word for it; empty for the usual one.
    fn word(self) -> &'static str {
        match self {
            View::Table => "",
            View::Picture => "picture",
            View::SpaceTime => "space-time",
        }
    }
}

/// The buttons that the element can have.
const CONTROLS: [&str; 3] = ["mini", "full", "none"];

// The options of a figure, given on the command line or after the fence of a block.
#[derive(Clone, Debug, clap::Args)]
struct FigureOptions {
    /// A frame (37), a time (4s), opening, first-failure or end; of several (3,7,9) each is compared with the previous
    // The full path makes clap parse the list as one value.
    #[arg(long = "at", visible_alias = "frames", default_value = "opening", value_parser = moments)]
    moments: std::vec::Vec<Moment>,
    /// The output format; html is the page's element with the figure inside
    #[arg(long = "as", value_name = "FORMAT", default_value = "html")]
    form: Form,
    /// What to draw; markdown has tables only [default: picture in svg, otherwise table]
    #[arg(long)]
    view: Option<View>,
    /// Switch rules after the script's own, as in "+a -b"; the verdict is ignored and all expectations must hold
    #[arg(long, allow_hyphen_values = true, value_parser = rules)]
    rules: Option<String>,
    /// The buttons of the element
    #[arg(long, value_parser = CONTROLS)]
    controls: Option<String>,
    /// The seed for a script that has none
    #[arg(long, value_name = "N", default_value_t = SEED, value_parser = args::seed)]
    seed: u64,
    /// The file with the script, if the block itself is empty.
    #[arg(skip)]
    source: Option<PathBuf>,
}

fn moments(list: &str) -> Result<Vec<Moment>, String> {
    if list.split(',').count() > MOMENTS_MAX {
        return Err(format!("Choose at most {MOMENTS_MAX} frames."));
    }
    let expected = "expected a frame, a time like 4s, opening, first-failure or end";
    let parse =
        |text| Moment::parse(text, BareNumber::Frame).ok_or_else(|| format!("“{text}” is no moment: {expected}."));
    list.split(',').map(str::trim).map(parse).collect()
}

fn rules(list: &str) -> Result<String, String> {
    let rules = list.replace(',', " ");
    if rules.trim().is_empty() { Err("expected rules like +a,-b".to_owned()) } else { Ok(rules) }
}

impl Default for FigureOptions {
    fn default() -> Self {
        Self {
            moments: vec![Moment::Opening],
            form: Form::Html,
            view: None,
            rules: None,
            controls: None,
            seed: SEED,
            source: None,
        }
    }
}

impl FigureOptions {
    fn view(&self) -> View {
        self.view.unwrap_or(if self.form == Form::Svg { View::Picture } else { View::Table })
    }

    /// Sets an option that is written after the fence of a block.
    fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let invalid = |why: &str| format!("Invalid value “{value}” for “{name}”: {why}.");
        match name {
            "at" | "frames" => self.moments = moments(value)?,
            "as" => {
                self.form =
                    Form::from_str(value, false).map_err(|_| invalid("expected html, markdown, svg or json"))?;
            }
            "view" => {
                let view = View::from_str(value, false);
                self.view = Some(view.map_err(|_| invalid("expected table, picture or space-time"))?);
            }
            "controls" if CONTROLS.contains(&value) => self.controls = Some(value.to_owned()),
            "controls" => return Err(invalid("expected mini, full or none")),
            "seed" => self.seed = args::seed(value).map_err(|why| invalid(&why))?,
            "rules" => self.rules = Some(rules(value).map_err(|why| invalid(&why))?),
            "src" => self.source = Some(value.into()),
            _ => return Err(format!("There is no option “{name}”: {OPTIONS}.")),
        }
        Ok(())
    }
}

/// What stands in a message about a wrong option.
const OPTIONS: &str = "expected at, frames, as, view, controls, rules, seed or src";
/// The element walks no more frames than these.
const MOMENTS_MAX: usize = 100;

/// The figure of a script, as text. `prose`: what a document says before it.
fn draw(cx: &Context, script: &str, asked: &FigureOptions, prose: &str) -> Result<String, FigureError> {
    if asked.form == Form::Markdown && asked.view() != View::Table {
        let words = format!("Markdown has tables only: the view “{}” needs svg or html.", asked.view().word());
        return Err(Diagnostic::plain(words).into());
    }
    let script = &composed(&script.replace("\r\n", "\n"));
    let switched = asked.rules.as_deref().map(|rules| switched::script(cx, script, rules)).transpose()?;
    let figure = Figure::of(cx, switched.as_deref().unwrap_or(script), &asked.moments, asked.seed)?;
    claim::check(prose, &figure)?;
    match asked.form {
        Form::Html => Ok(document::html(&figure, asked)),
        Form::Markdown => Ok(document::markdown(&figure)),
        Form::Svg => Ok(document::svg(&figure, asked.view())),
        Form::Json => Ok(format!("{}\n", figure.json())),
    }
}

/// Print moments of a scenario as a figure for documents
///
/// Fails if the run does not end as it declares.
#[derive(clap::Args)]
pub struct Render {
    /// A scenario, or with --blocks a Markdown file; - is the standard input
    #[arg(value_name = "FILE")]
    path: PathBuf,
    #[command(flatten)]
    asked: FigureOptions,
    /// Print a Markdown file with each consensus-lab block rendered, and verify each "This run holds/breaks" before one
    #[arg(long = "blocks")]
    has_blocks: bool,
    /// Print nothing, and fail unless this file equals the output
    #[arg(long, value_name = "FILE")]
    check: Option<PathBuf>,
}

impl Render {
    /// Prints the figure, or says on the error output what is wrong with it.
    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Done, CallError> {
        let text = read_document(&self.path).map_err(|error| refused(&self.path, &error))?;
        let name = self.path.display().to_string();
        let folder = self.path.parent().unwrap_or(Path::new(""));
        let drawn = if self.has_blocks {
            blocks::weave(cx, &name, &text, &self.asked, folder)
        } else {
            warn(cx, &name, 0, &text);
            draw(cx, &text, &self.asked, "").map_err(|refusal| vec![(0, refusal)])
        };
        let drawn = match drawn {
            Ok(drawn) => drawn,
            Err(refusals) => return Ok(complain(&name, &refusals)),
        };
        let Some(there) = &self.check else {
            write!(out, "{drawn}")?;
            return Ok(Done::Passed);
        };
        let is_same = read_text(there).is_ok_and(|found| found == drawn.replace("\r\n", "\n"));
        if !is_same {
            crate::output::print_error(&format!("{} is not what {name} shows: render it anew.", there.display()));
        }
        Ok(if is_same { Done::Passed } else { Done::Failed })
    }
}

/// Prints the warnings about a script that starts after line `offset` of the file `name`.
fn warn(cx: &Context, name: &str, offset: usize, script: &str) {
    for warning in cx.diagnose(&composed(script), None).into_iter().filter(|found| found.is_warning) {
        let line = offset + warning.line.unwrap_or_default() as usize;
        crate::output::print_error(&format!("{name}:{line}: warning: {}", Diagnostic { line: None, ..warning }));
    }
}

/// Says where in a file there is no figure, and why.
fn complain(name: &str, refusals: &[(usize, FigureError)]) -> Done {
    let mut done = Done::Failed;
    for (line, refusal) in refusals {
        let (words, at) = match refusal {
            FigureError::Untrue(words) => (words.clone(), *line),
            FigureError::Mistake(diagnostic) => {
                done = Done::Mistaken;
                // In a text the line counts there, not from the beginning of the script.
                let within = diagnostic.line.map_or(0, |line| line as usize);
                let is_inside = *line > 0 && within > 0;
                let plain = Diagnostic { line: None, ..diagnostic.clone() };
                if is_inside { (plain.to_string(), line + within) } else { (diagnostic.to_string(), *line) }
            }
        };
        let place = if at > 0 { format!("{name}:{at}") } else { name.to_owned() };
        crate::output::print_error(&format!("{place}: {words}"));
    }
    done
}
