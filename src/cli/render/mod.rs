//! `render` turns moments of a scenario into a figure in HTML, Markdown, SVG or JSON; `mdbook` does so for a book.
//!
//! The input is a script, frames or a trace, or a Markdown document with embedded scripts. A run that does not end as declared is an
//! error, so a published figure always agrees with the simulator.

mod block_tables;
mod blocks;
mod claim;
mod document;
mod figure;
mod mdbook;
mod plugin;
mod recorded;
mod source_maps;
mod stream;
pub(crate) mod switched;

use std::io::Write;
use std::path::{Path, PathBuf};

use clap::ValueEnum;
use consensus_lab_engine::lab::Moment;
use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_trace::FileKind;

use super::files::{as_script, composed, read_document, read_text, refused};
use super::output_file::OutputFile;
use super::output_kind::OutputKind;
use super::report::print_warning;
use super::system::{portable, shown};
use super::{CallError, Context, Plugins, SEED, Status, args};
use figure::{Figure, FigureError};
use plugin::Protocols;

pub use mdbook::Book;

/// The output format of a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    Html,
    Markdown,
    Svg,
    Json,
}

/// How a moment is drawn. The names match the element's `view` attribute.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum View {
    Table,
    Picture,
    SpaceTime,
    OverTime,
}

impl View {
    /// The value of the element's `view` attribute; empty for the default.
    fn word(self) -> &'static str {
        match self {
            View::Table => "",
            View::Picture => "picture",
            View::SpaceTime => "space-time",
            View::OverTime => "over-time",
        }
    }
}

/// The values of the element's `controls` attribute.
const CONTROLS: [&str; 3] = ["mini", "full", "none"];

// The options of a figure, given on the command line or after the fence of a block.
#[derive(Clone, Debug, clap::Args)]
struct FigureOptions {
    /// A frame (37), a time (4s), opening, first-failure or end; of several (3,7,9) each is compared with the previous [default: the tables of the script, the frames or the trace, or opening; with --rules, end]
    // The full path makes clap parse the list as one value.
    #[arg(long = "at", visible_alias = "frames", value_parser = moments)]
    moments: Option<std::vec::Vec<Moment>>,
    /// The output format; html is the page's element with the figure inside
    #[arg(long = "as", value_name = "FORMAT", default_value = "html")]
    form: Format,
    /// What is drawn; over-time is the script's tables, or the set-up, the mistake and the failure; markdown has tables only [default: the picture and the table]
    #[arg(long)]
    view: Option<View>,
    /// Switch rules after the script's own, as in "+a -b"; the verdict is ignored and all expectations must hold
    #[arg(long, allow_hyphen_values = true, value_parser = rules)]
    rules: Option<String>,
    /// The playback controls of the HTML element
    #[arg(long, value_parser = CONTROLS)]
    controls: Option<String>,
    /// The seed for a script that has none
    #[arg(long, value_name = "N", default_value_t = SEED, value_parser = args::seed)]
    seed: u64,
    /// The file with a block's script.
    #[arg(skip)]
    source: Option<PathBuf>,
    /// The file with a block's protocol.
    #[arg(skip)]
    plugin: Option<PathBuf>,
    /// Whether a block's element runs the cluster in real time. Its static figure is still simulated and checked.
    #[arg(skip)]
    is_real_time: bool,
}

fn moments(list: &str) -> Result<Vec<Moment>, String> {
    if list.split(',').count() > MOMENTS_MAX {
        return Err(format!("Choose at most {MOMENTS_MAX} frames."));
    }
    let expected = "expected a frame, a time like 4s, opening, first-failure or end";
    let parse = |text: &str| match text.parse() {
        Ok(frame) => Ok(Moment::Frame(frame)),
        Err(_) => Moment::parse(text).ok_or_else(|| format!("Invalid moment “{text}”: {expected}.")),
    };
    list.split(',').map(str::trim).map(parse).collect()
}

fn rules(list: &str) -> Result<String, String> {
    let rules = list.replace(',', " ");
    if rules.trim().is_empty() { Err("expected rules like +a,-b".to_owned()) } else { Ok(rules) }
}

impl Default for FigureOptions {
    fn default() -> Self {
        Self {
            moments: None,
            form: Format::Html,
            view: None,
            rules: None,
            controls: None,
            seed: SEED,
            source: None,
            plugin: None,
            is_real_time: false,
        }
    }
}

impl FigureOptions {
    fn moments(&self) -> &[Moment] {
        // What other rules change is seen at the end. The opening is the same with most of them.
        let usual: &[Moment] = if self.rules.is_some() { &[Moment::End] } else { &[Moment::Opening] };
        self.moments.as_deref().unwrap_or(usual)
    }

    fn view(&self) -> View {
        self.view.unwrap_or(View::Table)
    }

    /// Whether the explanation of a failure chooses the tables. Several moments are the author's own choice.
    fn explains_failure(&self) -> bool {
        self.view() == View::OverTime && self.moments().len() == 1 && !self.is_real_time
    }

    /// Sets an option that is written after the fence of a block.
    fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let invalid = |why: &str| format!("Invalid value “{value}” for “{name}”: {why}.");
        match name {
            "at" | "frames" => self.moments = Some(moments(value)?),
            "as" => {
                self.form =
                    Format::from_str(value, false).map_err(|_| invalid("expected html, markdown, svg or json"))?;
            }
            "view" => {
                let view = View::from_str(value, false);
                self.view = Some(view.map_err(|_| invalid("expected table, picture, space-time or over-time"))?);
            }
            "controls" if CONTROLS.contains(&value) => self.controls = Some(value.to_owned()),
            "controls" => return Err(invalid("expected mini, full or none")),
            "seed" => self.seed = args::seed(value).map_err(|why| invalid(&why))?,
            "rules" => self.rules = Some(rules(value).map_err(|why| invalid(&why))?),
            "real-time" => self.is_real_time = value.parse().map_err(|_| invalid("expected true or false"))?,
            "src" | "plugin" if value.is_empty() => return Err(invalid("expected a file")),
            "plugin" => self.plugin = Some(value.into()),
            "src" => self.source = Some(value.into()),
            _ => return Err(format!("There is no option “{name}”: {OPTIONS}.")),
        }
        Ok(())
    }
}

/// The end of the error message for an unknown option.
const OPTIONS: &str = "expected at, frames, as, view, controls, rules, seed, real-time, src or plugin";
/// The maximum number of frames that the element's `frames` attribute accepts.
const MOMENTS_MAX: usize = 100;

/// Renders the figure of a script that starts after line `offset` of its file. `prose` is the document's text before
/// the figure.
fn draw(
    cx: &Context,
    plugins: &dyn Plugins,
    script: &str,
    offset: usize,
    options: &FigureOptions,
    prose: &str,
) -> Result<String, FigureError> {
    if options.form == Format::Markdown && matches!(options.view(), View::Picture | View::SpaceTime) {
        let message = format!("Markdown has tables only: the view “{}” needs svg or html.", options.view().word());
        return Err(Diagnostic::plain(message).into());
    }
    if options.is_real_time && (options.form != Format::Html || options.moments().len() > 1) {
        let message = "A real-time figure needs html and at most one moment: its steps differ from run to run.";
        return Err(Diagnostic::plain(message).into());
    }
    let script = &composed(&script.replace("\r\n", "\n"));
    if is_recorded(script) {
        return written(&recorded::figure(script, options)?, options, prose, "");
    }
    let switched =
        options.rules.as_deref().map(|rules| switched::script(cx, script, rules, options.seed)).transpose()?;
    let failures = plugins.failure_count();
    let figure = Figure::of(cx, switched.as_deref().unwrap_or(script), options, offset);
    if plugins.failure_count() > failures {
        // The program prints the failure itself when it ends.
        return Err(Diagnostic::plain("The plug-in fails in this run.").into());
    }
    let figure = figure?;
    let file = cx.plugin_file(figure.setup.protocol.key).filter(|_| options.form == Format::Html);
    let plugin = file.map(|file| plugin::data_url(plugins, file)).transpose()?;
    written(&figure, options, prose, &plugin.unwrap_or_default())
}

/// Whether a text is frames or a trace.
fn is_recorded(text: &str) -> bool {
    FileKind::of(text).opens_as_trace()
}

/// `plugin` is a URL, or empty.
fn written(figure: &Figure, options: &FigureOptions, prose: &str, plugin: &str) -> Result<String, FigureError> {
    claim::check(prose, figure)?;
    Ok(match options.form {
        Format::Html => document::html(figure, options, plugin),
        Format::Markdown => document::markdown(figure, options),
        Format::Svg => document::svg(figure, options),
        Format::Json => format!("{}\n", figure.json()),
    })
}

/// Draw the tables of a script, of your program's frames or of a trace for a document, as HTML, SVG or Markdown
///
/// Fails if the run does not end as it declares.
#[derive(clap::Args)]
pub struct Render {
    /// A script, frames or a trace, or with --blocks a Markdown file; - is the standard input
    #[arg(value_name = "FILE")]
    path: PathBuf,
    #[command(flatten)]
    options: FigureOptions,
    /// Print a Markdown file with each consensus-lab block rendered, and verify each "This run holds/breaks" before one
    #[arg(long = "blocks")]
    has_blocks: bool,
    /// For the adapters of site generators; see stream.rs.
    #[arg(long = "stream", hide = true, requires = "has_blocks", conflicts_with_all = ["check", "output"])]
    is_stream: bool,
    /// Print nothing, and fail unless this file equals the output
    #[arg(long, value_name = "FILE")]
    check: Option<PathBuf>,
    /// Write to this file instead of the standard output
    #[arg(long, value_name = "FILE", conflicts_with = "check")]
    output: Option<PathBuf>,
}

impl Render {
    /// Prints the figure, or its errors on standard error.
    pub fn execute(&self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
        if self.is_stream {
            return stream::answer_requests(cx, plugins, &self.options, out);
        }
        let text = read_document(&self.path).map_err(|error| refused(&self.path, &error))?;
        let name = shown(&self.path);
        let path = portable(&self.path);
        let folder = path.parent().unwrap_or(Path::new(""));
        let drawn = if self.has_blocks {
            let document = blocks::Document { name: &name, text: &text, folder, marker: None };
            blocks::render_blocks(&mut Protocols::new(cx, plugins), &document, &self.options).into_text()
        } else {
            if !is_recorded(&text) {
                as_script(&text).map_err(|error| refused(&self.path, &error))?;
            }
            let drawn = draw(cx, plugins, &text, 0, &self.options, "");
            let checked = check_script(cx, &text, self.options.seed, |warning| print_warning(&name, 0, warning));
            checked.and(drawn).map_err(|error| vec![(0, error)])
        };
        let drawn = match drawn {
            Ok(drawn) => drawn,
            Err(errors) => return Ok(report_errors(&name, &errors)),
        };
        let Some(expected) = &self.check else {
            self.write(cx, &drawn, out)?;
            return Ok(Status::Passed);
        };
        let drawn = drawn.replace("\r\n", "\n");
        let is_same = read_text(expected).is_ok_and(|found| OutputKind::unsigned(&found) == drawn);
        if !is_same {
            crate::output::print_error(&format!(
                "{} differs from the output for {name}: render it again.",
                shown(expected)
            ));
        }
        Ok(if is_same { Status::Passed } else { Status::Failed })
    }

    fn write(&self, cx: &Context, drawn: &str, out: &mut dyn Write) -> Result<(), CallError> {
        let Some(file) = self.output.as_ref().filter(|file| file.as_os_str() != "-") else {
            return Ok(write!(out, "{drawn}")?);
        };
        let inputs = [cx.plugin_files.as_slice(), std::slice::from_ref(&self.path)].concat();
        OutputFile::replace(file, self.output_kind(), &inputs, drawn)
    }

    fn output_kind(&self) -> OutputKind {
        if self.has_blocks { OutputKind::Document } else { OutputKind::Figure }
    }
}

/// Passes on the warnings about a script, and fails at the first line that cannot mean what it says. That may play the
/// script, so it comes after [`draw`], which has to be the first to see a plug-in fail.
fn check_script(cx: &Context, script: &str, seed: u64, warn: impl FnMut(Diagnostic)) -> Result<(), FigureError> {
    if is_recorded(script) {
        return Ok(());
    }
    let findings = cx.findings(&composed(script), seed).into_iter();
    let (warnings, errors): (Vec<_>, Vec<_>) = findings.partition(|finding| finding.is_warning);
    warnings.into_iter().for_each(warn);
    errors.into_iter().next().map_or(Ok(()), |error| Err(error.into()))
}

/// Prints each error with its position in the file, and returns the exit status.
fn report_errors(name: &str, errors: &[(usize, FigureError)]) -> Status {
    let mut done = Status::Failed;
    for (line, error) in errors {
        let (message, at) = match error {
            FigureError::Mismatch(message) => (message.clone(), *line),
            FigureError::Invalid(diagnostic) => {
                done = Status::Invalid;
                // In a document, report the document's line number rather than the script's.
                let within = diagnostic.line.map_or(0, |line| line as usize);
                let is_inside = *line > 0 && within > 0;
                let plain = Diagnostic { line: None, ..diagnostic.clone() };
                if is_inside { (plain.to_string(), line + within) } else { (diagnostic.to_string(), *line) }
            }
        };
        let place = if at > 0 { format!("{name}:{at}") } else { name.to_owned() };
        crate::output::print_error(&format!("{place}: {message}"));
    }
    done
}
