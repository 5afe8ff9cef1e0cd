//! The command line: plays scenario files in a terminal and in anyone's checks, and lists the rules of the protocols.
//!
//! What comes in: arguments. What goes out: lines on the standard output, diagnostics on the other, and an exit status:
//! 0 if all scenarios end as declared, 1 if one does not, 2 if it was called wrongly, cannot read a file, or a script
//! has a mistake.

mod find;
mod harms;
mod merge;
mod notes;
mod render;
mod report;
mod saved_run;
mod shard;
mod sweep;
mod system;
mod trace;

use std::ffi::OsString;
use std::fmt::Write as _;
use std::fs;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use consensus_lab::history::{Judgement, judge_text};
use consensus_lab::lab::frame::{Contents, contents, rows};
use consensus_lab::lab::listing::{Filled, fill, listing};
use consensus_lab::lab::words::{explain, mark_word};
use consensus_lab::node::{RuleBook, write_duration_ms};
use consensus_lab::protocol::{self, Transport, Visitor};
use consensus_lab::scenario::{Scenario, play, sift};
use consensus_lab::timeline::{Key, Timeline};
use consensus_lab::view::{Cell, Exhibit, Listing, Row, Sheet};
use consensus_lab::world::World;
use unicode_normalization::UnicodeNormalization;

use system::{cannot_read, cannot_write};

const HELP: &str = "\
Plays scenarios of the Consensus Lab and measures their verdicts.

Usage:
  consensus-lab run [--tables | --notes | --json] [--junit FILE] [--transport WORD] [--rules RULES] [--seed N] FILE…
  consensus-lab run --itf FILE [--seed N] FILE
  consensus-lab rules [PROTOCOL]
  consensus-lab sift FILE…
  consensus-lab judge FILE…
  consensus-lab trace FILE…
  consensus-lab find [--json] --protocol WORD --off RULES… [FILE]
  consensus-lab check [--json] FILE…
  consensus-lab harms [--protocol WORD] FOLDER
  consensus-lab render [--at MOMENT | --frames 3,7,9] [--as FORM] [--view VIEW] [--check FILE] [--blocks] FILE
  consensus-lab mdbook
  consensus-lab sweep [--json] [--protocol WORD] [--transport WORD] [--weather WORD] [--seeds N | --seed N] [--shard I/N]
  consensus-lab merge [--json] FILE…
  consensus-lab serve [--port N]

run     plays each scenario file, and each .txt file in a folder; ends with “N passed, N failed”; the file
        - is the standard input; a run downloaded from the page is verified, and its shown branch is played
  --tables        print the table of every key frame: what was → what is now, and the sentence; and of
                  the protocol's other tables the rows that changed
  --notes         print what every node did and answered, each with the word that “expect count note” has for it
  --json          print a JSON object a line instead: one a scenario, then the total; docs/command-line.md
                  has their fields
  --junit FILE    write a JUnit XML report as well, for the test pages of CI servers
  --itf FILE      write the run of one scenario as ITF instead, a state a frame
  --transport WORD  direct or sockets: play over it whatever the script says
  --rules RULES   switch rules on top of the script's: \"none +redial\", \"-drop_unlisted\"; the script's
                  verdict does not count then, only whether all that it expects comes true
  --seed N        play with this seed whatever the script says; a script without one is played with seed 1
rules   lists the rules of a protocol, or of all protocols
sift    lists the lines of each scenario that make no difference: it ends as it declares without them too; a
        line that only sets the scene says so in its comment, # setting
judge   says of each history of clients whether it is linearizable: Jepsen's log of a register (read, write,
        cas), or a map a line of a store of texts (get, put, append); ends with “N linearizable, N not”
trace   prints the tables of runs that others have recorded: ITF, as Quint, Apalache and tools around TLC write it, or
        the log of etcd's raft; says which laws of Raft a log breaks, and at which line
find    searches for the shortest schedule that breaks a property, and prints it as a scenario that plays it
  --off RULES     switch these rules off; --on RULES: on
  --property ID   of these properties one must break; otherwise of all that must always hold
  --timers N      so many timers may end early; as well --crashes, --restarts, --requests, --duplicates and
                  --links (cut or healed). Deliveries are free. Without any: timers 3, and one crash, restart
                  and request
  --from WORD     begin at one of the protocol's places, or at the end of the scenario FILE
  --reach WORDS   search for a run that comes to that, not for a failure: \"role a is leader\"
  --ask REQUEST   what clients ask, without the node that is asked
  --lines N, --states N, --memory MIB   go no further
  --window TIME, --events N   beside, the run that goes by itself is disturbed for so long, and tried for so
                  many events; 0 for not at all
check   searches as the line “check” of each script asks, and compares with its “expect shortest N” or
        “expect none”
harms   searches for what breaks without each rule that is on by default, with the options of find, and writes
        a table and a scenario for each harm into the folder
        All print what is proved so far when they are interrupted (Ctrl-C).
render  prints a moment of a scenario as a figure for documents; none where the run is not as it declares
  --at MOMENT     a frame, a time like 4s, opening, first-failure or end; opening without it
  --frames 3,7,9  several moments, each compared with the one before it
  --as FORM       html (the page's element with the figure in it), markdown, svg or json
  --view VIEW     table, picture or space-time; without it svg has the picture, and markdown has tables only
  --rules RULES   as with run: then all that the script expects has to come true
  --controls WORD, --seed N   of the element, and where the script has no seed
  --check FILE    print nothing, and fail unless the file is the figure
  --blocks        the file is Markdown: print it with each block of the language consensus-lab drawn;
                  a sentence “This run holds.” or “This run breaks…” before a block has to be so
mdbook  does that for all chapters of a book, as a preprocessor of mdBook
sweep   tries each protocol over each transport with many seeds, while the network loses messages, is cut or is slow;
        prints a script of each run in which the nodes do not agree afterwards, then how many passed and failed
  --json          print a JSON object a line instead: one a trial, then the total
  --protocol WORD, --transport WORD, --weather WORD   only these; a weather is loss, link-cut, all-cut or latency
  --seeds N       the seeds from 0 on, so many; 200 unless said otherwise
  --seed N        this seed alone
  --shard I/N     only each N-th seed, from the I-th on; N alone where Slurm, Kubernetes or GNU parallel says which
merge   makes one report of what all parts of a sweep have printed with --json; refuses to if one is missing, cut off or
        there twice, or if they come from different sweeps or programs
serve   serves the lab page on 127.0.0.1; only the npm package has the page: npx consensus-lab serve
  --port N        8080 by default, or the next free port; 0 takes any free port

  -h, --help      this text
  -V, --version   the version

Exit status: 0 all passed, 1 some failed, 2 wrong usage, a file that cannot be read or a mistake in one.
";

/// All commands, for messages about others.
const COMMANDS: &str = "run, rules, sift, judge, trace, find, check, harms, render, mdbook, sweep, merge or serve";
/// The npm package's launcher handles `serve` before this program starts.
const NO_PAGE: &str = "This program does not contain the lab page. The npm package does: npx consensus-lab serve";
/// The most files that one call plays.
const FILES_MAX: usize = 10_000;
/// The most key frames that are printed of one run.
const TABLES_MAX: usize = 2_000;
/// The seed of scripts that name none, so that two calls print the same.
const SEED: u64 = 1;
/// The name of the standard input among the files.
const STDIN: &str = "-";
/// The most bytes that are read from the standard input.
const STDIN_BYTES_MAX: u64 = 256 << 20;

/// Why nothing could be done.
enum CallError {
    /// The call is wrong, or a file cannot be read.
    Usage(String),
    /// Nobody reads the output.
    Output,
}

impl From<io::Error> for CallError {
    fn from(_: io::Error) -> Self {
        CallError::Output
    }
}

impl From<lexopt::Error> for CallError {
    fn from(error: lexopt::Error) -> Self {
        CallError::Usage(format!("Wrong usage: {error}."))
    }
}

/// How a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Done {
    Passed,
    Failed,
    /// A script has a mistake, so nothing can be said of it.
    Mistaken,
}

/// What is asked for.
enum Call {
    Help,
    Version,
    Run(Run),
    Rules(Option<String>),
    Sift(Vec<PathBuf>),
    Judge(Vec<PathBuf>),
    Trace(Vec<PathBuf>),
    Find(find::Find),
    Check(find::Check),
    Harms(harms::Harms),
    Sweep(sweep::Sweep),
    Render(render::Render),
    Book(render::Book),
    Merge(merge::Merge),
}

/// How scenarios are played.
#[derive(Default)]
struct Run {
    paths: Vec<PathBuf>,
    has_tables: bool,
    has_notes: bool,
    is_json: bool,
    junit: Option<PathBuf>,
    itf: Option<PathBuf>,
    transport: Option<Transport>,
    rules: Option<String>,
    seed: Option<u64>,
}

impl Run {
    /// Whether one scenario is to be played as it is.
    fn is_plain(&self) -> bool {
        let asks_for_more = self.has_tables || self.has_notes || self.is_json || self.junit.is_some();
        self.paths.len() == 1 && !asks_for_more && self.transport.is_none() && self.rules.is_none()
    }
}

fn main() -> ExitCode {
    system::enter_working_directory();
    let mut out = io::stdout().lock();
    match call(std::env::args_os()).and_then(|call| carry_out(call, &mut out)) {
        Ok(Done::Passed) => ExitCode::SUCCESS,
        Ok(Done::Failed) => ExitCode::FAILURE,
        Ok(Done::Mistaken) => ExitCode::from(2),
        Err(CallError::Usage(message)) => {
            // Whoever cannot be told on the error output either still has the exit status.
            let _ = writeln!(io::stderr(), "{message}\nSee: consensus-lab --help");
            ExitCode::from(2)
        }
        Err(CallError::Output) => ExitCode::FAILURE,
    }
}

/// Reads the arguments; the first is the program itself.
fn call(args: impl Iterator<Item = OsString>) -> Result<Call, CallError> {
    use lexopt::prelude::*;
    let mut parser = lexopt::Parser::from_iter(args);
    let mut command: Option<String> = None;
    let mut run = Run::default();
    let mut names = Vec::new();
    while let Some(arg) = parser.next()? {
        let is_run = command.as_deref() == Some("run");
        match arg {
            Short('h') | Long("help") => return Ok(Call::Help),
            Short('V') | Long("version") => return Ok(Call::Version),
            Long("tables") if is_run => run.has_tables = true,
            Long("notes") if is_run => run.has_notes = true,
            Long("json") if is_run => run.is_json = true,
            Long("junit") if is_run => run.junit = Some(parser.value()?.into()),
            Long("itf") if is_run => run.itf = Some(parser.value()?.into()),
            Long("transport") if is_run => run.transport = Some(transport(&parser.value()?.string()?)?),
            Long("rules") if is_run => run.rules = Some(parser.value()?.string()?.replace(',', " ")),
            Long("seed") if is_run => run.seed = Some(seed(&parser.value()?.string()?)?),
            Value(word) if command.is_none() && word == "find" => return find::read_call(&mut parser).map(Call::Find),
            Value(word) if command.is_none() && word == "check" => {
                return find::read_check(&mut parser).map(Call::Check);
            }
            Value(word) if command.is_none() && word == "harms" => {
                return harms::read_harms(&mut parser).map(Call::Harms);
            }
            Value(word) if command.is_none() && word == "render" => return render::read(&mut parser).map(Call::Render),
            Value(word) if command.is_none() && word == "mdbook" => {
                return render::read_book(&mut parser).map(Call::Book);
            }
            Value(word) if command.is_none() && word == "merge" => return Ok(Call::Merge(merge::read(&mut parser)?)),
            Value(word) if command.is_none() && word == "sweep" => return Ok(Call::Sweep(sweep::read(&mut parser)?)),
            Value(word) if command.is_none() && word == "serve" => return Err(CallError::Usage(NO_PAGE.to_owned())),
            Value(word) if command.is_none() => command = Some(word.string()?),
            // WASI would take an empty path for the working directory.
            Value(word) if word.is_empty() => return Err(CallError::Usage("An argument is empty.".to_owned())),
            Value(path) if matches!(command.as_deref(), Some("run" | "sift" | "judge" | "trace")) => {
                run.paths.push(path.into())
            }
            Value(name) => names.push(name.string()?),
            other => return Err(other.unexpected().into()),
        }
    }
    match (command.as_deref(), names.as_slice()) {
        (None, _) => Err(CallError::Usage(format!("Expected a command: {COMMANDS}."))),
        (Some("run"), _) if (run.has_tables || run.has_notes) && run.is_json => {
            Err(CallError::Usage("--json goes with neither --tables nor --notes: these are for reading.".to_owned()))
        }
        (Some("run"), _) if run.paths.is_empty() => Err(CallError::Usage("Expected the files to run.".to_owned())),
        (Some("run"), _) if run.itf.is_some() && !run.is_plain() => Err(CallError::Usage(
            "--itf writes the run of one scenario: of the other options it takes --seed.".to_owned(),
        )),
        (Some("run"), _) => Ok(Call::Run(run)),
        (Some("sift"), _) if run.paths.is_empty() => Err(CallError::Usage("Expected the files to sift.".to_owned())),
        (Some("sift"), _) => Ok(Call::Sift(run.paths)),
        (Some("judge"), _) if run.paths.is_empty() => Err(CallError::Usage("Expected the files to judge.".to_owned())),
        (Some("judge"), _) => Ok(Call::Judge(run.paths)),
        (Some("trace"), _) if run.paths.is_empty() => Err(CallError::Usage("Expected the traces to print.".to_owned())),
        (Some("trace"), _) => Ok(Call::Trace(run.paths)),
        (Some("rules"), []) => Ok(Call::Rules(None)),
        (Some("rules"), [name]) => Ok(Call::Rules(Some(name.clone()))),
        (Some("rules"), _) => Err(CallError::Usage("Expected at most one protocol.".to_owned())),
        (Some(other), _) => Err(CallError::Usage(format!("There is no command “{other}”: expected {COMMANDS}."))),
    }
}

fn transport(word: &str) -> Result<Transport, CallError> {
    let words = Transport::ALL.map(Transport::word).join(" or ");
    Transport::find(word).ok_or_else(|| CallError::Usage(format!("There is no transport “{word}”: expected {words}.")))
}

fn seed(word: &str) -> Result<u64, CallError> {
    let bad = || CallError::Usage(format!("“{word}” is no seed: expected a whole number from 0 to {}.", u64::MAX));
    word.parse().map_err(|_| bad())
}

/// Does what is asked for.
fn carry_out(call: Call, out: &mut dyn Write) -> Result<Done, CallError> {
    match call {
        Call::Help => write!(out, "{HELP}")?,
        Call::Version => writeln!(out, "consensus-lab {}", env!("CARGO_PKG_VERSION"))?,
        Call::Rules(key) => list_rules(key.as_deref(), out)?,
        Call::Run(Run { itf: Some(itf), paths, seed, .. }) => return trace::write_itf(&itf, &paths, seed, out),
        Call::Run(run) => return run_all(&run, out),
        Call::Sift(paths) => return sift_all(&paths, out),
        Call::Judge(paths) => return judge_all(&paths, out),
        Call::Trace(paths) => return trace::print_all(&paths, out),
        Call::Find(asked) => return find::find(asked, out),
        Call::Harms(harms) => return harms::write_harms(&harms, out),
        Call::Check(check) => return find::check_all(&check, out),
        Call::Sweep(sweep) => return sweep.carry_out(out),
        Call::Render(render) => return render.carry_out(out),
        Call::Book(book) => return book.carry_out(out),
        Call::Merge(merge) => return merge.carry_out(out),
    }
    Ok(Done::Passed)
}

// ---- run ----

fn run_all(run: &Run, out: &mut dyn Write) -> Result<Done, CallError> {
    let mut files = Vec::new();
    for path in &run.paths {
        let before = files.len();
        find_files(path, &mut files)?;
        if files.len() == before {
            return Err(CallError::Usage(format!("There is no .txt file in {}.", path.display())));
        }
    }
    // All files are read before the first is played: a wrong name at the end costs no run.
    let texts = files.iter().map(|path| read_verbatim(path)).collect::<Result<Vec<String>, CallError>>()?;
    let unwritable = |path: &Path, error: io::Error| CallError::Usage(cannot_write(path, &error));
    let junit = run.junit.as_deref().map(|path| match fs::File::create(path) {
        Ok(file) => Ok((path, file)),
        Err(error) => Err(unwritable(path, error)),
    });
    let junit = junit.transpose()?;
    let mut reports = Vec::with_capacity(files.len());
    for (path, text) in files.iter().zip(&texts) {
        let report = report::play_file(run, path, text);
        match (&report.tables, run.is_json) {
            (_, true) => writeln!(out, "{}", report.json())?,
            (Some(tables), false) => write!(out, "{tables}{}", report.line())?,
            (None, false) => write!(out, "{}", report.line())?,
        }
        out.flush()?;
        reports.push(report);
    }
    let passed = reports.iter().filter(|report| report.done == Done::Passed).count();
    let failed = reports.len() - passed;
    if run.is_json {
        writeln!(out, "{}", report::total_json(passed, failed))?;
    } else {
        writeln!(out, "{passed} passed, {failed} failed")?;
    }
    if let Some((path, mut file)) = junit {
        file.write_all(report::junit(&reports).as_bytes()).map_err(|error| unwritable(path, error))?;
    }
    Ok(reports.iter().map(|report| report.done).max().unwrap_or(Done::Passed))
}

/// A file itself, or all `.txt` files of a folder and its folders, by name.
fn find_files(path: &Path, files: &mut Vec<PathBuf>) -> Result<(), CallError> {
    if path.as_os_str() == STDIN {
        files.push(path.to_owned());
        return Ok(());
    }
    let unreadable = |error: io::Error| CallError::Usage(cannot_read(path, &error));
    if !fs::metadata(path).map_err(unreadable)?.is_dir() {
        files.push(path.to_owned());
        return Ok(());
    }
    let entries = fs::read_dir(path).map_err(unreadable)?.collect::<Result<Vec<_>, _>>().map_err(unreadable)?;
    let mut paths: Vec<PathBuf> = entries.iter().map(fs::DirEntry::path).collect();
    paths.sort();
    for inner in paths {
        if files.len() >= FILES_MAX {
            return Err(CallError::Usage(format!("There are more than {FILES_MAX} files. Name a smaller folder.")));
        }
        let is_script = inner.extension().is_some_and(|extension| extension == "txt");
        if is_script || (inner.is_dir() && !inner.is_symlink()) {
            find_files(&inner, files)?;
        }
    }
    Ok(())
}

fn read_file(path: &Path) -> Result<String, CallError> {
    read_verbatim(path).map(|text| composed(&text))
}

/// Normalises text to NFC, so that a name is the same however its accents were typed.
fn composed(text: &str) -> String {
    if text.is_ascii() { text.to_owned() } else { text.nfc().collect() }
}

fn read_verbatim(path: &Path) -> Result<String, CallError> {
    let text = if path.as_os_str() == STDIN { read_stdin() } else { fs::read_to_string(path) };
    text.map_err(|error| CallError::Usage(cannot_read(path, &error)))
}

fn read_stdin() -> io::Result<String> {
    let mut bytes = Vec::new();
    if io::stdin().lock().take(STDIN_BYTES_MAX + 1).read_to_end(&mut bytes)? as u64 > STDIN_BYTES_MAX {
        return Err(io::Error::other(format!("it is longer than {} MiB", STDIN_BYTES_MAX >> 20)));
    }
    String::from_utf8(bytes).map_err(io::Error::other)
}

// ---- sift ----

/// Looks for lines that make no difference, one file after the other.
fn sift_all(paths: &[PathBuf], out: &mut dyn Write) -> Result<Done, CallError> {
    let mut files = Vec::new();
    paths.iter().try_for_each(|path| find_files(path, &mut files))?;
    let texts = files.iter().map(|path| read_file(path)).collect::<Result<Vec<String>, CallError>>()?;
    let (mut done, mut lines) = (Done::Passed, 0);
    for (path, text) in files.iter().zip(&texts) {
        let (diagnostics, of) = match sift(text, SEED) {
            Ok(diagnostics) if diagnostics.is_empty() => continue,
            Ok(diagnostics) => (diagnostics, Done::Failed),
            Err(mistake) => (vec![mistake], Done::Mistaken),
        };
        done = done.max(of);
        lines += diagnostics.len();
        for diagnostic in diagnostics {
            writeln!(out, "{}: {diagnostic}", path.display())?;
        }
        out.flush()?;
    }
    writeln!(out, "{lines} lines in {} files", files.len())?;
    Ok(done)
}

// ---- judge ----

/// Judges histories, one after the other.
fn judge_all(paths: &[PathBuf], out: &mut dyn Write) -> Result<Done, CallError> {
    let texts = paths.iter().map(|path| read_file(path)).collect::<Result<Vec<String>, CallError>>()?;
    let (mut done, mut good) = (Done::Passed, 0);
    for (path, text) in paths.iter().zip(&texts) {
        let judged = judge_text(text);
        done = done.max(match judged {
            Ok((Judgement::Linearizable, _)) => Done::Passed,
            Ok(_) => Done::Failed,
            Err(_) => Done::Mistaken,
        });
        good += usize::from(matches!(judged, Ok((Judgement::Linearizable, _))));
        let words = match judged {
            Ok((Judgement::Linearizable, count)) => format!("linearizable, {count} operations"),
            Ok((Judgement::Broken(line), _)) => {
                format!("not linearizable: no order explains the answer of line {line}")
            }
            Ok((Judgement::Unchecked(line), _)) => format!("not judged: too many orders explain line {line}"),
            Err(error) => error.to_string(),
        };
        writeln!(out, "{}: {words}", path.display())?;
        out.flush()?;
    }
    writeln!(out, "{good} linearizable, {} not", paths.len() - good)?;
    Ok(done)
}

// ---- tables ----

/// The tables of a run's key frames, as text.
struct Tables<'s> {
    scenario: &'s Scenario,
    seed: u64,
}

impl Visitor for Tables<'_> {
    type Out = String;
    fn visit<P: Exhibit>(self) -> String {
        match play::<P>(self.scenario, self.seed) {
            Ok(played) => tables_of(played.timeline),
            Err(diagnostic) => format!("{diagnostic}\n"),
        }
    }
}

/// One key frame.
struct KeyFrame {
    heading: String,
    sentence: String,
    rows: Vec<Row>,
    /// The changed rows of the sheets, as text.
    sheets: String,
}

fn tables_of<P: Exhibit>(mut timeline: Timeline<P>) -> String {
    let keys: Vec<Key> = timeline.branch().keys().to_vec();
    let mut was = Contents::default();
    let mut filled: Vec<Filled> = P::sheets().iter().map(|_| Filled::default()).collect();
    let mut since = 0;
    let mut pictures = Vec::new();
    for key in keys.iter().take(TABLES_MAX) {
        timeline.seek(key.frame);
        let world = timeline.world();
        let now = contents(world);
        let sentence = timeline.step().map(|step| explain(step, world).0).unwrap_or_default();
        pictures.push(KeyFrame {
            heading: format!("frame {}  {}  {}", key.frame, write_duration_ms(key.at_ms), mark_word(key.kind)),
            sentence,
            rows: rows::<P>(world, &now, &was, timeline.standings(), key.node),
            sheets: sheets_of(world, &mut filled, (key.frame, since)),
        });
        (was, since) = (now, key.frame);
    }
    // A column in which nobody ever shows anything would only make the table wider.
    let is_empty = |text: &str| text.is_empty() || text == "–";
    let is_used = |column: usize| {
        let mut cells = pictures.iter().flat_map(|picture| &picture.rows).filter_map(|row| row.cells.get(column));
        cells.any(|cell| !is_empty(&cell.text))
    };
    let columns: Vec<(usize, &str)> =
        P::columns().iter().map(|column| column.title).enumerate().filter(|(place, _)| is_used(*place)).collect();
    let mut text = String::new();
    for picture in &pictures {
        let _ = writeln!(text, "{}\n{}", picture.heading, picture.sentence);
        let heading = std::iter::once("").chain(columns.iter().map(|(_, title)| *title)).map(str::to_owned);
        let table = std::iter::once(heading.collect()).chain(picture.rows.iter().map(|row| row_of(row, &columns)));
        let _ = writeln!(text, "{}", aligned(&table.collect::<Vec<_>>()));
        text.push_str(&picture.sheets);
    }
    if keys.len() > TABLES_MAX {
        let _ = writeln!(text, "… and {} key frames more\n", keys.len() - TABLES_MAX);
    }
    text
}

/// What has changed in the protocol's sheets since the key frame before, whose rows are exchanged for those of this
/// one.
fn sheets_of<P: Exhibit>(world: &World<P>, filled: &mut [Filled], (frame, since): (usize, usize)) -> String {
    let mut text = String::new();
    for (sheet, was) in P::sheets().iter().zip(filled) {
        let now = fill(world, sheet, None, None);
        let listing = listing(sheet, (frame, &now), (since, was));
        if listing.changed > 0 {
            let _ = writeln!(text, "{}", changed_rows(sheet, &listing));
        }
        *was = now;
    }
    text
}

/// The rows of a sheet that are new (+), gone (-) or have changed, below the sheet's title.
fn changed_rows<P: Exhibit>(sheet: &Sheet<P>, listing: &Listing) -> String {
    let columns = sheet.columns.iter().map(|column| column.title.to_owned());
    let mut table: Vec<Vec<String>> =
        vec![[format!("{}:", sheet.title), String::new()].into_iter().chain(columns).collect()];
    for (node, row) in listing.nodes.iter().flat_map(|node| node.rows.iter().map(move |row| (node, row))) {
        let sign = match row.turn {
            "new" => "+",
            "gone" => "-",
            _ if row.cells.iter().any(|cell| cell.is_changed) => "",
            _ => continue,
        };
        table.push([node.name.clone(), sign.to_owned()].into_iter().chain(row.cells.iter().map(cell_words)).collect());
    }
    aligned(&table)
}

/// What was → what is now.
fn cell_words(cell: &Cell) -> String {
    match cell.was.as_deref().filter(|was| !was.is_empty()) {
        Some(was) => format!("{was} → {}", cell.text),
        None => cell.text.clone(),
    }
}

/// A node's name, with its status where it does not run, and its cells: what was → what is now.
fn row_of(row: &Row, columns: &[(usize, &str)]) -> Vec<String> {
    let name = match (row.status, row.status_was) {
        ("running", "" | "absent") => row.name.clone(),
        (status, "") => format!("{} ({status})", row.name),
        (status, was) => format!("{} ({was} → {status})", row.name),
    };
    let cell = |(place, _): &(usize, &str)| row.cells.get(*place).map(cell_words).unwrap_or_default();
    std::iter::once(name).chain(columns.iter().map(cell)).collect()
}

/// Rows of cells as lines in which columns stand below each other.
fn aligned(table: &[Vec<String>]) -> String {
    let columns = table.iter().map(Vec::len).max().unwrap_or_default();
    let length = |cell: &String| cell.chars().count();
    let width = |column: usize| table.iter().filter_map(|row| row.get(column)).map(length).max().unwrap_or_default();
    let widths: Vec<usize> = (0..columns).map(width).collect();
    let mut text = String::new();
    for row in table {
        let cells = row.iter().zip(&widths).map(|(cell, width)| format!("{cell:<width$}"));
        let line = cells.collect::<Vec<_>>().join("  ");
        let _ = writeln!(text, "  {}", line.trim_end());
    }
    text
}

// ---- rules ----

fn list_rules(key: Option<&str>, out: &mut dyn Write) -> Result<(), CallError> {
    let keys = protocol::KEYS;
    if let Some(key) = key.filter(|key| !keys.contains(key)) {
        let message = format!("There is no protocol “{key}”: expected {}.", keys.join(", "));
        return Err(CallError::Usage(message));
    }
    for key in keys.iter().filter(|known| key.is_none_or(|key| key == **known)) {
        write!(out, "{}", protocol::visit(key, Rules).unwrap_or_default())?;
    }
    Ok(())
}

/// The rules of a protocol, as text.
struct Rules;

impl Visitor for Rules {
    type Out = String;
    fn visit<P: Exhibit>(self) -> String {
        let mut text = format!("{} – {}\n", P::KEY, P::SUMMARY);
        for card in P::Rules::cards() {
            let state = if card.default { "on" } else { "off" };
            let _ = writeln!(text, "\n  {} ({state})  {}", card.id, card.title);
            let _ = writeln!(text, "    {}\n    Without it: {}", card.source, card.breaks_without);
        }
        text.push('\n');
        text
    }
}
