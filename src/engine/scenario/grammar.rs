//! The script parser: turns text into a validated [`Scenario`], or reports the first error.

use super::diagnostic::{Diagnostic, Errors, quoted};
use super::expectation::{BROKEN_MARK, EXPECTATIONS_MAX, Expectation};
use super::lesson::{LESSON_LINES, PROMPT_LINES};
use super::lexer::{Line, Reader, Word, after_else, without_bom, words_of};
use super::module_choice::{absent, select_module};
use super::parsed_action::{Known, ParsedAction, is_verb, nearest_verb, network_setting, settings, time_ms};
use super::plan::{At, Fix, PlannedAction, Scenario, Verdict};
use super::switches::{is_on, read_switches};
use super::tables::{self, TABLE_LINES, is_table_line};
use super::vocabulary::Vocabulary;
use super::{LINES_MAX, TEXT_BYTES_MAX, recording};
use crate::collections::{SortedMap, SortedSet, sort_by_key};
use crate::erased::Erased;
use crate::module::Transport;
use crate::node::{Roster, write_duration_ms};
use crate::registry::Registry;

/// The default delay between the starts of consecutive nodes.
const SPACING_MS: u64 = 100;

/// Keywords that start at most one line of a script, with their help texts.
pub(super) const HEADS: [(&str, &str); 11] = [
    ("title", "The title of the run"),
    ("protocol", "The protocol that the nodes run"),
    ("transport", "The transport that carries messages"),
    ("nodes", "The initial nodes, in start order"),
    ("spacing", "The delay between node starts"),
    ("params", "The protocol’s parameters"),
    ("rules", "The rules to switch on or off"),
    ("network", "Network options, such as latency and loss"),
    ("seed", "The random seed"),
    ("run", "When the run ends"),
    ("verdict", "The expected outcome: holds or broken"),
];

/// Keywords that can start any number of lines, with their help texts.
pub(super) const OTHERS: [(&str, &str); 3] = [
    ("at", "An action at a time or a frame"),
    ("every", "A request that a client sends periodically"),
    ("expect", "An assertion about the run"),
];

/// Parses and validates a script without running it. `over` overrides the script's transport.
///
/// # Errors
/// The first error, with its line and column.
pub fn read_with(registry: &Registry, text: &str, over: Option<Transport>) -> Result<Scenario, Diagnostic> {
    read_from(registry, text, over, &|module| registry.info(module).map(Vocabulary::of))
}

/// Parses a script, using `fetch` to look up a module's vocabulary by its key.
fn read_from(
    registry: &Registry,
    text: &str,
    over: Option<Transport>,
    fetch: &dyn Fn(&str) -> Option<Vocabulary>,
) -> Result<Scenario, Diagnostic> {
    let mut errors = Errors::up_to(1);
    let scenario = Draft::cut(text, &mut errors).and_then(|draft| draft.read(registry, over, fetch, &mut errors));
    match errors.found.pop() {
        Some(first) => Err(first),
        None => Ok(scenario.expect("a script without errors yields a scenario")),
    }
}

/// A node of the `nodes` line.
#[derive(Clone, Copy)]
struct First<'a> {
    name: Word<'a>,
    /// The name is in parentheses: the node belongs to its network, but starts only if a `spawn` line starts it.
    waits: bool,
}

/// The lines of a script, tokenized and grouped by keyword.
pub(super) struct Draft<'a> {
    heads: SortedMap<&'static str, Line<'a>>,
    plan: Vec<Line<'a>>,
    expects: Vec<Line<'a>>,
    tables: Vec<Line<'a>>,
    sentences: Vec<(u32, String)>,
    /// The lines of the recording with their numbers. They have a size limit of their own.
    recorded: Vec<(u32, &'a str)>,
    last_line: u32,
}

impl<'a> Draft<'a> {
    /// Splits a script into lines and groups them; `None` if it exceeds the size limits.
    pub fn cut(text: &'a str, errors: &mut Errors) -> Option<Self> {
        let has_recording = recording::is_in(text);
        if has_recording && text.len() > recording::BYTES_MAX {
            let message = format!("The recording is too long: the limit is {} MiB.", recording::BYTES_MAX >> 20);
            errors.push(Diagnostic::plain(message));
            return None;
        }
        let is_recorded = |line: &&str| has_recording && line.starts_with(recording::MARK);
        if text.split_inclusive('\n').filter(|line| !is_recorded(line)).map(str::len).sum::<usize>() > TEXT_BYTES_MAX {
            let message = format!("The script is too long: the limit is {} KiB.", TEXT_BYTES_MAX >> 10);
            errors.push(Diagnostic::plain(message));
            return None;
        }
        let (heads, plan, expects, sentences) = (SortedMap::new(), Vec::new(), Vec::new(), Vec::new());
        let mut draft =
            Self { heads, plan, expects, tables: Vec::new(), sentences, recorded: Vec::new(), last_line: 1 };
        for (number, text) in (1..).zip(text.lines()) {
            if is_recorded(&text) {
                draft.recorded.push((number, text));
                continue;
            }
            if number > LINES_MAX + draft.recorded.len() as u32 {
                errors.push(Diagnostic::at_line(number, format!("A script has at most {LINES_MAX} lines.")));
                return None;
            }
            draft.last_line = number;
            if let Some(mut line) = Line::cut(Some(number), text) {
                // In an author's text, “#” starts no comment.
                if matches!(line.words[0].text, "table" | "text") {
                    line.text = without_bom(text).trim();
                }
                draft.add(line, errors);
            }
        }
        let mut words = draft.plan.iter().chain(draft.heads.get("nodes")).flat_map(|line| &line.words);
        let uses_else = words.any(|word| word.text.split('=').any(|part| after_else(part).is_some()));
        draft.expects.iter_mut().for_each(|line| line.may_compare_else = uses_else);
        Some(draft)
    }

    /// A misspelled keyword is reported and then treated as the closest valid one, to avoid cascading errors.
    fn add(&mut self, mut line: Line<'a>, errors: &mut Errors) {
        let first = line.words[0];
        let head_called = |word: &str| keywords().find(|head| *head == word);
        let head = head_called(first.text).or_else(|| {
            let error = unknown(&line, first);
            let meant = error.nearest.as_deref().and_then(head_called);
            errors.push(error);
            meant
        });
        let Some(head) = head else { return };
        line.words[0].text = head;
        match (head, self.heads.get(head)) {
            ("at" | "every", _) => self.plan.push(line),
            _ if is_table_line(head) => self.tables.push(line),
            ("expect", _) => {
                let sentence = errors.note(line.take_sentence()).flatten();
                self.sentences.extend(line.number.zip(sentence.map(str::to_owned)));
                self.expects.push(line);
            }
            (_, Some(first)) => {
                let number = first.number.unwrap_or_default();
                let message = format!("Line {number} already sets the {head}.");
                errors.push(line.diagnose(line.words.first().copied(), message));
            }
            (_, None) => drop(self.heads.insert(head, line)),
        }
    }

    /// All lines with a recognized keyword.
    pub fn lines(&self) -> impl Iterator<Item = &Line<'a>> {
        self.heads.values().chain(&self.plan).chain(&self.expects).chain(&self.tables)
    }

    /// Parses all lines, continuing after errors. The result is complete only if there were none.
    pub fn read(
        &self,
        registry: &Registry,
        over: Option<Transport>,
        fetch: &dyn Fn(&str) -> Option<Vocabulary>,
        errors: &mut Errors,
    ) -> Option<Scenario> {
        let what = (self.heads.get("protocol"), self.heads.get("transport"));
        let module = errors.note(select_module(registry, what, over, self.last_line));
        let words = module.map(|module| fetch(module.key).ok_or_else(|| absent(registry, module, what.0)));
        let vocabulary = words.and_then(|words| errors.note(words));
        let networks = self.networks(errors);
        let spacing_ms = errors.note(self.duration("spacing", "a length of time, like 100ms")).flatten();
        let spacing_ms = spacing_ms.unwrap_or(SPACING_MS);
        let run_ms = errors.note(self.duration("run", "the time of the end, like 12s")).flatten();
        let network = errors.note(self.settings("network", network_setting)).unwrap_or_default();
        let seed = errors.note(self.seed()).flatten();
        let roster = self.roster(&networks, vocabulary.as_ref(), errors);
        // The remaining lines need the node names and the protocol's vocabulary.
        let (module, vocabulary) = (module?, vocabulary.filter(|_| !roster.is_empty())?);
        let known = Known { vocabulary: &vocabulary, roster: &roster };
        let params = errors.note(self.settings("params", |words| known.param_setting(words))).unwrap_or_default();
        let (timed, framed) = self.plan(known, &networks, spacing_ms, errors);
        self.warn_of_outsiders(&vocabulary, &networks);
        let expectations = self.expectations(known, errors);
        let switches = errors.note(self.rules(known));
        let verdict = errors.note(self.verdict(known, switches.as_deref())).flatten();
        let mut scenario = Scenario {
            title: self.title(),
            module,
            registry: registry.clone(),
            seed,
            run_ms,
            expectations,
            sentences: self.sentences.clone(),
            tables: tables::read(known, &self.tables, errors),
            verdict,
            networks: networks
                .iter()
                .map(|names| names.iter().map(|first| first.name.text.to_owned()).collect())
                .collect(),
            nodes_line: self.nodes_line(),
            spacing_ms,
            switches: switches.unwrap_or_default(),
            params,
            network,
            timed,
            framed,
            recording: None,
            recorded_ms: 0,
        };
        errors.note(scenario.read_recording(&self.recorded, &vocabulary));
        if errors.found.is_empty() {
            errors.note(self.check_marks(&scenario));
        }
        self.check_end(&scenario, errors);
        Some(scenario)
    }

    /// A reader positioned after the keyword of the given line, if the script has it.
    fn head(&self, head: &str) -> Option<Reader<'_, 'a>> {
        let mut words = self.heads.get(head)?.reader();
        words.take(head);
        Some(words)
    }

    fn title(&self) -> String {
        let title = self.heads.get("title").and_then(|line| line.text.strip_prefix("title"));
        title.map(str::trim).filter(|title| !title.is_empty()).unwrap_or("Untitled").to_owned()
    }

    /// The initial nodes, grouped by network.
    fn networks(&self, errors: &mut Errors) -> Vec<Vec<First<'a>>> {
        let Some(mut words) = self.head("nodes") else { return Vec::new() };
        if errors.note(words.clone().word("the names of nodes")).is_none() {
            return Vec::new();
        }
        reject_if_count(&words);
        let mut networks = vec![Vec::new()];
        for word in without_commas(&mut words, errors) {
            let waiting = word.text.strip_prefix('(').and_then(|text| text.strip_suffix(')'));
            let first = First { name: waiting.map_or(word, |name| word.part(1, name)), waits: waiting.is_some() };
            match word.text {
                "|" => networks.push(Vec::new()),
                _ => networks.last_mut().expect("there is a first network").push(first),
            }
        }
        if networks.iter().any(Vec::is_empty) {
            errors.push(words.line.diagnose(None, "Name at least one node: nodes a b c"));
            networks.retain(|network| !network.is_empty());
        }
        networks
    }

    fn nodes_line(&self) -> u32 {
        self.heads.get("nodes").and_then(|line| line.number).unwrap_or_default()
    }

    /// All node names that the script defines.
    fn roster(&self, networks: &[Vec<First<'a>>], words: Option<&Vocabulary>, errors: &mut Errors) -> Roster {
        let mut roster = Roster::default();
        let mut waiting: SortedSet<&str> =
            networks.iter().flatten().filter(|first| first.waits).map(|first| first.name.text).collect();
        let mut add = |line: &Line<'a>, name: Word<'a>| {
            let reserved = super::parsed_action::check_name(line, name);
            let added = reserved.and_then(|()| {
                roster.add(name.text).map(drop).map_err(|error| line.diagnose(Some(name), error.to_string()))
            });
            errors.note(added);
        };
        if let Some(line) = self.heads.get("nodes") {
            networks.iter().flatten().for_each(|first| add(line, first.name));
        }
        for line in &self.plan {
            if let Some(name) = spawned(line, words).filter(|name| !waiting.remove(&name.text)) {
                add(line, name);
            }
        }
        for name in self.recorded.iter().filter_map(|(_, line)| recording::spawned_by(line)) {
            // Most are in the `nodes` line too, and reading the recording reports an invalid one.
            _ = roster.add(name);
        }
        for First { name, .. } in networks.iter().flatten().filter(|first| waiting.contains(&first.name.text)) {
            if let Some(line) = self.heads.get("nodes") {
                let message = format!("{0} never starts: write a line like: at 4s spawn {0}", name.text);
                line.warn(*name, message, None);
            }
        }
        if roster.is_empty() && !self.heads.contains_key("nodes") {
            let message = "Which nodes? Add a line such as: nodes a b c";
            errors.push(Diagnostic::at_line(self.last_line, message));
        }
        roster
    }

    /// Warns of each `spawn` whose node a protocol with fixed members will ignore.
    fn warn_of_outsiders(&self, vocabulary: &Vocabulary, networks: &[Vec<First<'a>>]) {
        if !vocabulary.loaded.as_ref().is_some_and(|loaded| loaded.has_fixed_members()) {
            return;
        }
        let is_outsider = |name: &Word<'_>| networks.iter().flatten().all(|first| first.name.text != name.text);
        for line in &self.plan {
            if let Some(name) = spawned(line, Some(vocabulary)).filter(is_outsider) {
                let (node, protocol) = (name.text, vocabulary.protocol);
                let message = format!(
                    "{node} will take no part: the members of {protocol} are fixed. For a member that starts late, \
                     add ({node}) to the “nodes” line."
                );
                line.warn(name, message, None);
            }
        }
    }

    fn duration(&self, head: &str, expected: &str) -> Result<Option<u64>, Diagnostic> {
        let Some(mut words) = self.head(head) else { return Ok(None) };
        let duration_ms = time_ms(&mut words, expected)?;
        words.end()?;
        Ok(Some(duration_ms))
    }

    fn seed(&self) -> Result<Option<u64>, Diagnostic> {
        let Some(mut words) = self.head("seed") else { return Ok(None) };
        let word = words.word("a whole number")?;
        words.end()?;
        let message =
            || format!("{} is not a valid seed: expected a whole number from 0 to {}.", quoted(word.text), u64::MAX);
        let digits = word.text.bytes().all(|byte| byte.is_ascii_digit());
        let seed = word.text.parse().ok().filter(|_| digits);
        seed.map(Some).ok_or_else(|| words.line.diagnose(Some(word), message()))
    }

    fn settings(
        &self,
        head: &str,
        read: impl Fn(&mut Reader<'_, 'a>) -> Result<(String, String), Diagnostic>,
    ) -> Result<Vec<(String, String)>, Diagnostic> {
        let Some(mut words) = self.head(head) else { return Ok(Vec::new()) };
        let settings = settings(&mut words, read)?;
        words.end()?;
        Ok(settings)
    }

    fn rules(&self, known: Known<'_>) -> Result<Vec<(usize, bool)>, Diagnostic> {
        match self.head("rules") {
            Some(mut words) => read_switches(known, &mut words),
            None => Ok(Vec::new()),
        }
    }

    /// The actions scheduled by time (starting with the spawns of the `nodes` line) and those scheduled by frame, each
    /// sorted.
    fn plan(
        &self,
        known: Known<'_>,
        networks: &[Vec<First<'a>>],
        spacing_ms: u64,
        errors: &mut Errors,
    ) -> (Vec<PlannedAction>, Vec<PlannedAction>) {
        let mut timed = self.first_spawns(networks, spacing_ms);
        let started_ms = timed.last().map_or(0, PlannedAction::time_ms);
        let mut framed: Vec<PlannedAction> = Vec::new();
        let mut frames = SortedSet::new();
        for line in &self.plan {
            if errors.is_full() {
                break;
            }
            let Some(planned) = errors.note(planned(known, line, started_ms)) else { continue };
            match planned.at {
                At::Time(_) => timed.push(planned),
                At::Frame(frame) if frames.insert(frame) => framed.push(planned),
                At::Frame(frame) => {
                    let message = format!("Another action is already scheduled at frame {frame}.");
                    errors.push(line.diagnose(line.words.get(1).copied(), message));
                }
            }
        }
        sort_by_key(&mut timed, PlannedAction::time_ms);
        sort_by_key(&mut framed, PlannedAction::frame);
        (timed, framed)
    }

    /// The spawns of the `nodes` line. A node in parentheses is skipped but keeps its time slot.
    fn first_spawns(&self, networks: &[Vec<First<'a>>], spacing_ms: u64) -> Vec<PlannedAction> {
        let line = self.nodes_line();
        let founder_and_first = |network: &Vec<First<'a>>| {
            let founder = network.first().map(|first| first.name.text);
            network.iter().map(move |first| (founder, *first)).collect::<Vec<_>>()
        };
        let spawn = |(k, (founder, First { name, .. })): (u64, (Option<&str>, First<'_>))| {
            let name = name.text;
            let text = match founder.filter(|founder| *founder != name) {
                Some(founder) => format!("spawn {name} through {founder}"),
                None => format!("spawn {name}"),
            };
            PlannedAction { at: At::Time(k.saturating_mul(spacing_ms)), line, text: text.into() }
        };
        let starting = (0..).zip(networks.iter().flat_map(founder_and_first)).filter(|(_, (_, first))| !first.waits);
        starting.map(spawn).collect()
    }

    fn expectations(&self, known: Known<'_>, errors: &mut Errors) -> Vec<Expectation> {
        if let Some(line) = self.expects.get(EXPECTATIONS_MAX) {
            let message = format!("A script has at most {EXPECTATIONS_MAX} “expect” lines.");
            errors.push(line.diagnose(line.words.first().copied(), message));
        }
        let mut read = Vec::new();
        for line in self.expects.iter().take(EXPECTATIONS_MAX) {
            if errors.is_full() {
                break;
            }
            let mut words = line.reader();
            words.take("expect");
            read.extend(errors.note(known.expectation(&mut words)));
        }
        read
    }

    /// Parses the `verdict` line. `switches` is the initial rule configuration, if it parsed.
    fn verdict(&self, known: Known<'_>, switches: Option<&[(usize, bool)]>) -> Result<Option<Verdict>, Diagnostic> {
        let Some(mut words) = self.head("verdict") else { return Ok(None) };
        let line = words.line;
        let word = words.word("holds or broken")?;
        let verdict = match word.text.trim_end_matches(',') {
            "holds" => Verdict::Holds,
            "broken" if words.peek().is_none() => Verdict::Broken(Fix::default()),
            "broken" => {
                words.must("fixed")?;
                Verdict::Broken(read_fix(known, &mut words, switches)?)
            }
            other => {
                let message = format!("Expected holds or broken, found {}.", quoted(other));
                return Err(line.wrong(word, message, ["holds", "broken"]));
            }
        };
        words.end()?;
        if self.expects.is_empty() {
            return Err(line.diagnose(Some(word), "A verdict needs at least one “expect” line."));
        }
        Ok(Some(verdict))
    }

    /// `expect broken` needs `verdict broken`. A bare `verdict broken` over several unmarked expectations is met by any
    /// of them failing, which is rarely meant, so it gets a warning.
    fn check_marks(&self, scenario: &Scenario) -> Result<(), Diagnostic> {
        let marked = scenario.marked_lines();
        match &scenario.verdict {
            Some(Verdict::Broken(fix)) if fix.is_empty() && marked.is_empty() && self.expects.len() > 1 => {
                let message = format!(
                    "Specify what should fail: write “expect {BROKEN_MARK} …” in each such line, or “broken, fixed by” and a rule here."
                );
                if let Some(line) = self.heads.get("verdict") {
                    line.warn(line.words[line.words.len() - 1], message, None);
                }
                Ok(())
            }
            Some(Verdict::Broken(_)) => Ok(()),
            Some(Verdict::Holds) | None => {
                match self.expects.iter().find(|line| line.number == marked.first().copied()) {
                    Some(line) if !marked.is_empty() => {
                        let message = format!("“expect {BROKEN_MARK}” needs a line: verdict broken");
                        Err(line.diagnose(line.words.get(1).copied(), message))
                    }
                    _ => Ok(()),
                }
            }
        }
    }

    /// Checks that no action or expectation is scheduled after the end of the run.
    fn check_end(&self, scenario: &Scenario, errors: &mut Errors) {
        let Some(run_ms) = scenario.run_ms else {
            if let (Some(line), None) = (self.expects.first(), self.heads.get("run")) {
                let message = "A script with “expect” lines needs an end time: add a line like: run 12s";
                errors.push(line.diagnose(line.words.first().copied(), message));
            }
            return;
        };
        let plan = scenario.timed.iter().map(|planned| (planned.line, planned.time_ms()));
        let expected = scenario.expectations.iter().filter_map(|line| Some((line.line, line.last_ms()?)));
        for (line, last_ms) in plan.chain(expected).filter(|(_, last_ms)| *last_ms > run_ms) {
            // Several spawns of the `nodes` line may be too late. Report the line once.
            if !errors.found.iter().any(|error| error.line == Some(line)) {
                let (end, time) = (write_duration_ms(run_ms), write_duration_ms(last_ms));
                errors.push(Diagnostic::at_line(line, format!("The run ends at {end}, before {time}.")));
            }
        }
    }
}

/// Parses `by a b`, `without c` or both: the rules that fix a run. Each must differ from its initial setting.
fn read_fix(
    known: Known<'_>,
    words: &mut Reader<'_, '_>,
    switches: Option<&[(usize, bool)]>,
) -> Result<Fix, Diagnostic> {
    let line = words.line;
    let mut fix = Fix::default();
    let mut to: Option<bool> = None;
    for word in words.all() {
        match word.text {
            "by" if to.is_none() => to = Some(true),
            "without" if to.is_none() || !fix.by.is_empty() => to = Some(false),
            text => {
                let Some(on) = to else {
                    let message = format!("Expected “by” or “without”, found {}.", quoted(text));
                    return Err(line.wrong(word, message, ["by", "without"]));
                };
                let id = text.trim_end_matches(',');
                let rule = known.rule(line, word.part(0, id))?;
                let (state, sign) = if on { ("on", '-') } else { ("off", '+') };
                let info = &known.vocabulary.rules[rule];
                if switches.is_some_and(|switches| is_on(info, rule, switches) == on) {
                    let message = format!(
                        "{} is {state} already, so it cannot be the fix: write {sign}{id} in “rules”.",
                        quoted(id)
                    );
                    return Err(line.diagnose(Some(word), message));
                }
                if fix.switches().any(|(other, _)| other == id) {
                    line.warn(word, format!("{} is listed twice.", quoted(id)), None);
                    continue;
                }
                if on { &mut fix.by } else { &mut fix.without }.push(id.to_owned());
            }
        }
    }
    let is_open = if to == Some(false) { fix.without.is_empty() } else { fix.by.is_empty() };
    if is_open {
        words.word(if to.is_some() { "the id of a rule" } else { "by or without, and the id of a rule" })?;
    }
    Ok(fix)
}

fn keywords() -> impl Iterator<Item = &'static str> {
    const TABLES: [&[&str]; 4] = [&words_of(HEADS), &words_of(OTHERS), &words_of(TABLE_LINES), &words_of(PROMPT_LINES)];
    TABLES.into_iter().flatten().copied()
}

fn unknown(line: &Line<'_>, word: Word<'_>) -> Diagnostic {
    if is_verb(word.text) {
        let message = format!("{} is an action: say when, like: at 4s {}", quoted(word.text), line.text);
        return line.diagnose(Some(word), message);
    }
    if LESSON_LINES.contains(&word.text) {
        return line.diagnose(Some(word), "This is a lesson. Show it with “serve”, or check it with “run”.");
    }
    let listed = HEADS.len() + OTHERS.len() + TABLE_LINES.len();
    let list = keywords().take(listed).collect::<Vec<_>>().join(", ");
    line.wrong(word, format!("No line starts with {}: expected {list}.", quoted(word.text)), keywords())
}

/// Reads an `at` line, or an `every` line, which takes effect at `started_ms`, when the first nodes have started.
fn planned(known: Known<'_>, line: &Line<'_>, started_ms: u64) -> Result<PlannedAction, Diagnostic> {
    let mut words = line.reader();
    let at = if line.words[0].text == "every" { At::Time(started_ms) } else { at(&mut words)? };
    let said: Vec<&str> = words.rest().iter().map(|word| word.text).collect();
    let planned = PlannedAction { at, line: line.number.unwrap_or_default(), text: said.join(" ").into() };
    words.clone().word("an action, like: crash NODE")?;
    if let ParsedAction::Spawn { name, contact: Some(contact) } = known.parse_action::<Erased>(&mut words)?
        && known.roster.find(name.text) == Some(contact)
    {
        return Err(line.diagnose(Some(name), "A node cannot join through itself."));
    }
    Ok(planned)
}

/// The node name that an `at … spawn` line defines. It counts even if the line has an error, so that other lines that
/// use the name are not reported.
fn spawned<'a>(line: &Line<'a>, known: Option<&Vocabulary>) -> Option<Word<'a>> {
    let mut words = line.reader();
    let verb = match at(&mut words) {
        Ok(_) => words.word("an action").ok()?,
        Err(_) if line.words[0].text == "every" => return None,
        Err(_) => return line.words.iter().skip_while(|word| word.text != "spawn").nth(1).copied(),
    };
    let is_request = known.is_some_and(|known| known.requests.iter().any(|form| form.verb == verb.text));
    let is_meant = || !is_request && !is_verb(verb.text) && nearest_verb(verb.text).as_deref() == Some("spawn");
    if verb.text == "spawn" || is_meant() { words.peek() } else { None }
}

/// The remaining words. If commas or semicolons separate them, that is reported once and the names are read anyway, so
/// that the lines which use them get no errors.
fn without_commas<'a>(words: &mut Reader<'_, 'a>, errors: &mut Errors) -> Vec<Word<'a>> {
    let all = words.all();
    let mut names = Vec::new();
    for word in &all {
        let mut from = 0;
        for name in word.text.split([',', ';']) {
            names.extend((!name.is_empty()).then(|| word.part(from, name)));
            from += name.chars().count() + 1;
        }
    }
    if names != all {
        let error = words.line.diagnose(all.first().copied(), "Separate the names with spaces only.");
        let list: Vec<&str> = names.iter().map(|name| name.text).collect();
        let nearest = (!list.is_empty()).then(|| list.join(" "));
        errors.push(Diagnostic { to: all.last().map(|word| word.end()), nearest, ..error });
    }
    names
}

/// `nodes 5` makes one node called 5.
fn reject_if_count(words: &Reader<'_, '_>) {
    const NAMES: [&str; 26] = [
        "a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "m", "n", "o", "p", "q", "r", "s", "t", "u", "v",
        "w", "x", "y", "z",
    ];
    let [word] = words.rest() else { return };
    let Some(names) =
        word.text.parse().ok().and_then(|count: usize| NAMES.get(..count)).filter(|names| names.len() > 1)
    else {
        return;
    };
    let message = format!("This makes one node called {}.", word.text);
    words.line.reject(*word, message, names.join(" "));
}

/// Reads `at 4s` or `at frame 37`.
pub(super) fn at(words: &mut Reader<'_, '_>) -> Result<At, Diagnostic> {
    words.must("at")?;
    if !words.take("frame") {
        return Ok(At::Time(time_ms(words, "a time, like 4.2s, or frame and a number")?));
    }
    let word = words.word("the number of a frame")?;
    let frame = word.text.parse().ok().filter(|frame| *frame >= 1);
    let message = || format!("{} is not a frame number: expected a whole number of at least 1.", quoted(word.text));
    frame.map(At::Frame).ok_or_else(|| words.line.diagnose(Some(word), message()))
}

#[cfg(test)]
mod tests {
    use super::super::expectation::BEFORE_COLUMNS;
    use super::super::vocabulary::NETWORK_KINDS;
    use super::*;
    use crate::node::{RuleInfo, RulePreset};
    use crate::testing::{read, registry};

    const RULES: &[RuleInfo] = &[rule("lead", true), rule("vote", true), rule("log", false)];
    const PRESETS: &[RulePreset] = &[
        RulePreset { id: "A1", title: "One leads", rules: &["lead"] },
        RulePreset { id: "A2", title: "It has a log", rules: &["lead", "log"] },
    ];

    const fn rule(id: &'static str, default: bool) -> RuleInfo {
        RuleInfo { id, title: "", source: "", breaks_without: "", default }
    }

    /// The resulting state of three rules, given two that are on by default and two ladders.
    fn rules_of(line: &str) -> Result<[bool; 3], String> {
        rules_with(RULES.len(), line)
    }

    /// Like `rules_of`, where only the first `own_len` rules belong to the protocol.
    fn rules_with(own_len: usize, line: &str) -> Result<[bool; 3], String> {
        let words = |key: &str| registry().info(key).map(Vocabulary::of);
        let own = |key: &str| Some(Vocabulary { rules: RULES, own_len, presets: PRESETS, ..words(key)? });
        let script = format!("protocol watercraft\nnodes b\n{line}");
        let scenario = read_from(&registry(), &script, None, &own).map_err(|diagnostic| diagnostic.to_string())?;
        let mut rules = [true, true, false];
        scenario.switches.iter().for_each(|(rule, on)| rules[*rule] = *on);
        Ok(rules)
    }

    #[test]
    fn rules_are_switched_from_left_to_right() {
        for (line, expected) in [
            ("rules none", [false, false, false]),
            ("rules all", [true, true, true]),
            ("rules none default", [true, true, false]),
            ("rules all ladder A1", [true, false, false]),
            ("rules ladder A2 -lead +vote", [false, true, true]),
            ("rules ladder A2 +vote ladder A1", [true, false, false]),
        ] {
            assert_eq!(rules_of(line), Ok(expected), "{line}");
        }
    }

    #[test]
    fn a_node_in_parentheses_starts_only_when_spawned() {
        let script = |lines: &str| {
            read(&format!("protocol watercraft\nnodes b (c) d | (m) n\n{lines}")).map(|read| {
                let plan = read.timed.iter().map(|planned| format!("{} {}", planned.time_ms(), planned.text));
                (read.networks.concat().join(" "), plan.collect::<Vec<_>>().join(", "))
            })
        };
        let first = "0 spawn b, 200 spawn d through b, 400 spawn n through m";
        assert_eq!(script(""), Ok(("b c d m n".to_owned(), first.to_owned())));
        let later = format!("{first}, 2000 spawn c through d");
        assert_eq!(script("at 2s spawn c through d"), Ok(("b c d m n".to_owned(), later)));
        let twice = script("at 2s spawn c\nat 3s spawn c").map_err(|diagnostic| diagnostic.to_string());
        let expected = "Line 4, column 13: There is already a node called “c”. Give the new node another name.";
        assert_eq!(twice, Err(expected.to_owned()));
        let twice = script("at 2s spawn d").map_err(|diagnostic| diagnostic.line);
        assert_eq!(twice, Err(Some(3)));
    }

    #[test]
    fn none_all_and_ladders_leave_the_rules_of_the_transport() {
        for (line, expected) in [
            ("rules none", [false, true, false]),
            ("rules -vote none", [false, false, false]),
            ("rules all", [true, true, false]),
            ("rules -vote all", [true, false, false]),
            ("rules -vote ladder A2", [true, false, false]),
            ("rules none +log -vote", [false, false, true]),
            ("rules -vote +log default", [true, true, false]),
        ] {
            assert_eq!(rules_with(1, line), Ok(expected), "{line}");
        }
    }

    #[test]
    fn an_invalid_ladder_is_reported_with_its_position() {
        for (line, expected) in [
            (
                "rules ladder",
                "Line 3, column 13: Unexpected end of line after “ladder”: expected the name of a ladder.",
            ),
            (
                "rules ladder A3 +vote",
                "Line 3, column 14: There is no ladder “A3”: expected A1 or A2. Did you mean “A1”?",
            ),
            (
                "rules A2",
                "Line 3, column 7: Expected none, all, default, ladder NAME, +rule or -rule, found “A2”. \
                 Did you mean “ladder A2”?",
            ),
            (
                "rules lader A2",
                "Line 3, column 7: Expected none, all, default, ladder NAME, +rule or -rule, found “lader”. \
                 Did you mean “ladder”?",
            ),
            (
                "rules ladder A2 +votes",
                "Line 3, column 18: There is no rule “votes”: expected lead, vote or log. Did you mean “vote”?",
            ),
        ] {
            assert_eq!(rules_of(line), Err(expected.to_owned()), "{line}");
        }
    }

    /// A column named “count” could not be used in an expectation, and a request named “cut” could not be sent.
    #[test]
    fn no_protocol_uses_a_reserved_word() {
        for summary in registry().summaries() {
            let vocabulary =
                registry().info(summary.module.key).map(Vocabulary::of).expect("the module is in the list");
            for column in &vocabulary.columns {
                assert!(!BEFORE_COLUMNS.contains(column), "{}: {column}", summary.module.key);
            }
            for form in vocabulary.requests {
                // The common action is `cancel every`.
                let is_reserved = is_verb(form.verb) && form.verb != "cancel";
                assert!(!is_reserved && form.verb != "at", "{}: {}", summary.module.key, form.verb);
            }
            for kind in vocabulary.kinds {
                let is_one_word = !kind.contains(char::is_whitespace);
                assert!(is_one_word && !NETWORK_KINDS.contains(kind), "{}: {kind}", summary.module.key);
            }
            for (place, id) in vocabulary.preset_ids().enumerate() {
                let is_one_word = !id.is_empty() && !id.contains(char::is_whitespace);
                let is_first = vocabulary.preset_ids().position(|other| other == id) == Some(place);
                assert!(is_one_word && is_first, "{}: {id}", summary.module.key);
            }
        }
    }

    #[test]
    fn every_default_script_parses() {
        for summary in registry().summaries() {
            assert_eq!(read(&summary.script()).map(|scenario| scenario.module), Ok(summary.module));
        }
    }
}
