//! `render`: moments of a scenario as a figure for documents, in HTML, Markdown, SVG or JSON; and `mdbook`, the same
//! for all chapters of a book.
//!
//! What comes in: a script, or a text with scripts in it. What goes out: the figure, or what is wrong with its place. A
//! run that does not end as it declares gives no figure: so a document cannot say what is not so.

mod blocks;
mod claim;
mod figure;
mod html;
mod markdown;
mod markup;
mod mdbook;
mod svg;
mod switched;

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use consensus_lab::scenario::Diagnostic;

use super::{CallError, Done, SEED, read_file, seed};
use figure::{Figure, FigureError, Moment};

pub use mdbook::{Book, read_book};

/// The languages in which a figure is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Form {
    Html,
    Markdown,
    Svg,
    Json,
}

/// What is drawn of a moment; the element has the same words for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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

/// What is wanted of a run.
#[derive(Clone, Debug)]
struct FigureOptions {
    moments: Vec<Moment>,
    form: Form,
    /// `None` for what the form usually shows: a picture in SVG, else a table.
    view: Option<View>,
    /// Rules that are switched on top of the script's: `+a -b`.
    rules: Option<String>,
    /// The buttons of the element; empty for the usual ones.
    controls: String,
    seed: u64,
    /// Where the script is, if it does not stand there itself.
    source: Option<PathBuf>,
}

impl Default for FigureOptions {
    fn default() -> Self {
        Self {
            moments: vec![Moment::Opening],
            form: Form::Html,
            view: None,
            rules: None,
            controls: String::new(),
            seed: SEED,
            source: None,
        }
    }
}

impl FigureOptions {
    fn view(&self) -> View {
        self.view.unwrap_or(if self.form == Form::Svg { View::Picture } else { View::Table })
    }

    /// Sets one option by its name, on the command line or behind the fence of a block.
    fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let no = |expected: &str| Err(format!("“{value}” is nothing for “{name}”: expected {expected}."));
        match name {
            "at" => self.moments = vec![value.parse()?],
            "frames" if value.split(',').count() > MOMENTS_MAX => {
                return Err(format!("Choose at most {MOMENTS_MAX} frames."));
            }
            "frames" => self.moments = value.split(',').map(|one| one.trim().parse()).collect::<Result<_, _>>()?,
            "as" => match value {
                "html" => self.form = Form::Html,
                "markdown" => self.form = Form::Markdown,
                "svg" => self.form = Form::Svg,
                "json" => self.form = Form::Json,
                _ => return no("html, markdown, svg or json"),
            },
            "view" => match value {
                "table" => self.view = Some(View::Table),
                "picture" => self.view = Some(View::Picture),
                "space-time" => self.view = Some(View::SpaceTime),
                _ => return no("table, picture or space-time"),
            },
            "controls" => match value {
                "mini" | "full" | "none" => value.clone_into(&mut self.controls),
                _ => return no("mini, full or none"),
            },
            "seed" => match value.parse() {
                Ok(seed) => self.seed = seed,
                Err(_) => return no("a whole number"),
            },
            "rules" if value.replace(',', " ").trim().is_empty() => return no("rules like +vote_once,-pre_vote"),
            "rules" => self.rules = Some(value.replace(',', " ")),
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
fn draw(script: &str, asked: &FigureOptions, prose: &str) -> Result<String, FigureError> {
    if asked.form == Form::Markdown && asked.view() != View::Table {
        let words = format!("Markdown has tables only: the view “{}” needs svg or html.", asked.view().word());
        return Err(Diagnostic::plain(words).into());
    }
    let switched = asked.rules.as_deref().map(|rules| switched::script(script, rules)).transpose()?;
    let figure = Figure::of(switched.as_deref().unwrap_or(script), &asked.moments, asked.seed)?;
    claim::check(prose, &figure)?;
    match asked.form {
        Form::Html => Ok(html::html(&figure, asked)),
        Form::Markdown => Ok(markdown::markdown(&figure)),
        Form::Svg => Ok(svg::file(&figure, asked.view())),
        Form::Json => Ok(format!("{}\n", figure.json())),
    }
}

/// A call of `render`.
pub struct Render {
    path: PathBuf,
    asked: FigureOptions,
    /// The file is a text with scripts in it.
    has_blocks: bool,
    /// What is written must be what stands there.
    check: Option<PathBuf>,
}

/// Reads the arguments behind `render`.
pub fn read(parser: &mut lexopt::Parser) -> Result<Render, CallError> {
    use lexopt::prelude::*;
    let (mut asked, mut path, mut has_blocks, mut check) = (FigureOptions::default(), None, false, None);
    while let Some(arg) = parser.next()? {
        match arg {
            Long("blocks") => has_blocks = true,
            Long("check") => check = Some(parser.value()?.into()),
            Long("seed") => asked.seed = seed(&parser.value()?.string()?)?,
            Long(name @ ("at" | "frames" | "as" | "view" | "controls" | "rules")) => {
                let name = name.to_owned();
                asked.set(&name, &parser.value()?.string()?).map_err(CallError::Usage)?;
            }
            Value(value) if path.is_none() => path = Some(PathBuf::from(value)),
            other => return Err(other.unexpected().into()),
        }
    }
    let path = path.ok_or_else(|| CallError::Usage("Expected the file to render.".to_owned()))?;
    Ok(Render { path, asked, has_blocks, check })
}

impl Render {
    /// Prints the figure, or says on the error output what is wrong with it.
    pub fn carry_out(&self, out: &mut dyn Write) -> Result<Done, CallError> {
        let text = read_file(&self.path)?;
        let name = self.path.display().to_string();
        let folder = self.path.parent().unwrap_or(Path::new(""));
        let drawn = if self.has_blocks {
            blocks::weave(&text, &self.asked, folder)
        } else {
            draw(&text, &self.asked, "").map_err(|refusal| vec![(0, refusal)])
        };
        let drawn = match drawn {
            Ok(drawn) => drawn,
            Err(refusals) => return Ok(complain(&name, &refusals)),
        };
        let Some(there) = &self.check else {
            write!(out, "{drawn}")?;
            return Ok(Done::Passed);
        };
        let is_same = fs::read_to_string(there).is_ok_and(|found| found.replace("\r\n", "\n") == drawn);
        if !is_same {
            eprintln!("{} is not what {name} shows: render it anew.", there.display());
        }
        Ok(if is_same { Done::Passed } else { Done::Failed })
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
        eprintln!("{place}: {words}");
    }
    done
}
