//! Reads the recording of a real-time cluster, which is part of its script. `www/lab/run/README.md` specifies the format, and
//! `www/runtime/recorder.js` writes it.

use std::sync::Arc;

use consensus_lab_api::checksum::Checksum;
use percent_encoding::percent_decode_str;

use super::act::read_line;
use super::diagnostic::{Diagnostic, quoted};
use super::parsed_action::TIME_MS_MAX;
use super::plan::{At, PlannedAction, Scenario};
use super::stored::{restore_action, rules_after_recording};
use super::vocabulary::Vocabulary;
use crate::model::Presentation;
use crate::network::Cause;
use crate::node::{Connection, Roster};
use crate::system_model::FaultKind;
use crate::world::{Action, Following, Record, RecordedInput, Recording, World};

/// The maximum size of a script with a recording, in bytes.
pub(super) const BYTES_MAX: usize = 32 << 20;
/// Every line of a recording starts with this.
pub(super) const MARK: &str = "> ";
/// Its first line starts with this, and continues with the format and the lab's version.
const HEAD: &str = "> recording ";
/// Each format has all lines of those before it. Its number also stands for the rules and the states of the protocols.
const FORMAT_MAX: u32 = 5;
/// The first format whose recordings have all of today's rules.
const FORMAT_WITH_ALL_RULES: u32 = 3;
/// The line of the action with which a run begins to follow its recording.
pub(super) const FOLLOW_LINE: &str = "follow recording";

/// Whether a script has a recording.
pub fn is_in(script: &str) -> bool {
    script.lines().any(|line| line.starts_with(HEAD))
}

/// Whether the hashes of its states can be compared. Another build may lay out the same state differently.
pub(super) fn has_own_layout(recording: &Recording) -> bool {
    recording.format == FORMAT_MAX && recording.version == env!("CARGO_PKG_VERSION")
}

impl Scenario {
    /// Reads the lines of a recording, each with its number. The recording starts the nodes, in place of the `nodes` line.
    pub(super) fn read_recording(&mut self, lines: &[(u32, &str)], vocabulary: &Vocabulary) -> Result<(), Diagnostic> {
        let Some(((number, head), lines)) = lines.split_first() else { return Ok(()) };
        let (format, version) = head.strip_prefix(HEAD).and_then(|rest| rest.split_once(' ')).unwrap_or_default();
        let Some(format) = format.parse().ok().filter(|format| (1..=FORMAT_MAX).contains(format)) else {
            let message =
                format!("The recording has format {}, but this version reads up to {FORMAT_MAX}.", quoted(format));
            return Err(Diagnostic::at_line(*number, message));
        };
        if format < FORMAT_WITH_ALL_RULES {
            let later = rules_after_recording(format, self.module, vocabulary);
            self.switches = later.into_iter().map(|rule| (rule, false)).chain(self.switches.iter().copied()).collect();
        }
        let recording = Recording::new(self.members(), format, version.trim().to_owned());
        for (number, line) in lines {
            let record =
                read_record(line, &mut recording.cast()).ok_or_else(|| Diagnostic::at_line(*number, DAMAGED))?;
            self.recorded_ms = self.recorded_ms.max(record.at_ms);
            recording.push(record);
        }
        self.timed.retain(|planned| planned.line != self.nodes_line);
        if let Some(early) = self.timed.first().filter(|planned| planned.time_ms() < self.recorded_ms) {
            return Err(Diagnostic::at_line(early.line, "An action cannot come before the end of the recording."));
        }
        self.timed.insert(0, PlannedAction { at: At::Time(0), line: self.nodes_line, text: FOLLOW_LINE.into() });
        self.recording = Some(Arc::new(recording));
        Ok(())
    }

    fn members(&self) -> Roster {
        let mut members = Roster::default();
        for name in self.networks.iter().flatten() {
            // The `nodes` line reports an invalid name.
            _ = members.add(name);
        }
        members
    }

    /// Whether it has the recording of a real-time cluster.
    pub fn has_recording(&self) -> bool {
        self.recording.is_some()
    }

    /// An error if it has one. `what` is the subject of the sentence.
    pub(crate) fn refuse_recording(&self, what: &str) -> Result<(), Diagnostic> {
        match self.recording {
            Some(_) => {
                Err(Diagnostic::plain(format!("{what} needs a simulated run, and this is a real-time recording.")))
            }
            None => Ok(()),
        }
    }

    /// Appends a line to the recording of a cluster that is still running.
    pub(crate) fn record(&self, line: &str) -> Result<(), Diagnostic> {
        let recording = self.recording.as_ref().ok_or_else(|| Diagnostic::plain("This run has no recording."))?;
        recording.push(read_record(line, &mut recording.cast()).ok_or_else(|| Diagnostic::plain(DAMAGED))?);
        Ok(())
    }

    /// The action of a line that belongs to the recording: its start, or its next record.
    pub(super) fn read_recorded<P: Presentation>(&self, world: &World<P>, line: &str) -> Option<Action<P>> {
        let recording = self.recording.as_ref()?;
        if line == FOLLOW_LINE && world.roster().is_empty() && world.following().is_none() {
            return Some(Action::Follow { following: Box::new(Following::new(Arc::clone(recording), resolve)) });
        }
        let is_next =
            |record: &Arc<Record>| matches!(&record.input, RecordedInput::Line { words, .. } if **words == *line);
        world.recorded_action(&*world.next_record().filter(is_next)?)
    }
}

/// Appends the first records of a recording to a script.
pub(super) fn write(script: &mut String, recording: &Recording, count: usize) {
    *script += &format!("{HEAD}{} {}\n", recording.format, recording.version);
    for record in recording.records().take(count) {
        *script += &record.text;
        script.push('\n');
    }
}

/// Whether a recording can have the action of scripts with this verb.
fn is_recorded(verb: &str) -> bool {
    ["spawn", "network", "param", "every", "cancel"].contains(&verb)
        || FaultKind::of_word(verb).is_some_and(|kind| kind.info().simulator_only.is_none())
}

const DAMAGED: &str = "This line of the recording is damaged.";

/// The node that a line of a recording starts for the first time.
pub(super) fn spawned_by(line: &str) -> Option<&str> {
    let mut input = line.split_whitespace().skip(3);
    input.next().filter(|verb| *verb == "spawn").and(input.next())
}

/// Also adds the name of a new node to `members`.
fn read_record(line: &str, members: &mut Roster) -> Option<Record> {
    let words: Vec<&str> = line.strip_prefix(MARK)?.split_whitespace().collect();
    let [time, result, input @ ..] = &words[..] else { return None };
    let mut input = input;
    let mut configured = None;
    if let Some(name) = spawned_by(line) {
        members.find(name).or_else(|| members.add(name).ok())?;
        if let Some(bar) = input.iter().position(|word| *word == "|") {
            configured = Some(input[bar + 1..].iter().map(|name| members.find(name)).collect::<Option<_>>()?);
            input = &input[..bar];
        }
    }
    let mut checksum = None;
    let mut drawn_ms = Vec::new();
    for number in result.split(',').filter(|_| *result != "-") {
        let number: u64 = number.parse().ok()?;
        match checksum {
            None => checksum = Some(Checksum::from_bits(number)?),
            Some(_) => drawn_ms.push(number.try_into().ok()?),
        }
    }
    let at_ms = time.parse().ok().filter(|ms| *ms <= TIME_MS_MAX)?;
    Some(Record { text: line.to_owned(), at_ms, input: read_input(input, members)?, checksum, drawn_ms, configured })
}

fn read_input(words: &[&str], members: &Roster) -> Option<RecordedInput> {
    let node = |at: usize| members.find(words.get(at)?);
    let number = |at: usize| usize::try_from(words.get(at)?.parse::<u64>().ok()?).ok();
    let message = |loss| Some(RecordedInput::Message { from: node(1)?, to: node(2)?, index: number(3)?, loss });
    match (*words.first()?, words.len()) {
        ("message", 4) => message(None),
        ("lost", 5) => message(Some(match words[4] {
            "cut" => Cause::Cut,
            "chance" => Cause::Random,
            "down" => Cause::ReceiverDown,
            "closed" => Cause::Closed,
            "full" => Cause::Full,
            "dropped" => Cause::Trapped,
            _ => return None,
        })),
        ("timer", 3) => Some(RecordedInput::Timer { node: node(1)?, index: number(2)? }),
        (kind @ ("connected" | "disconnected"), 5) => {
            let over = Connection { dialler: node(3)?, attempt: number(4)?.try_into().ok()? };
            let (peer, node) = (node(1)?, node(2)?);
            let is_valid = peer != node && [peer, node].contains(&over.dialler);
            is_valid.then_some(RecordedInput::Connection { peer, node, over, is_open: kind == "connected" })
        }
        ("request", 4..) => Some(RecordedInput::Line { words: words[1..].join(" ").into(), is_request: true }),
        ("stalled", 2) => Some(RecordedInput::Stall { length_ms: words[1].parse().ok()? }),
        (verb, _) if is_recorded(verb) => {
            Some(RecordedInput::Line { words: words.join(" ").into(), is_request: false })
        }
        _ => None,
    }
}

/// A client's request is not read as a script's line, in which `#` starts a comment and a word can be a role.
fn resolve<P: Presentation>(world: &World<P>, line: &str, is_request: bool) -> Option<Action<P>> {
    let recording = &world.following()?.recording;
    let members = world.recorded_names();
    if is_request {
        let (text, name) = line.rsplit_once(" at ")?;
        let request = match text.strip_prefix('%') {
            _ if !recording.has_real_time_steps() => {
                P::read_request(world.rules(), &Vec::from_iter(text.split_whitespace()), members)
            }
            Some(encoded) => P::read_text(world.rules(), &percent_decode_str(encoded).decode_utf8().ok()?, members),
            None => P::read_text(world.rules(), text, members),
        };
        let request = request.ok()?;
        return Some(Action::Request { node: members.find(name)?, request });
    }
    let mut action = read_line(world, &restore_action(world, line)).ok()?;
    if let Action::Spawn { name, cluster, .. } = &mut action {
        recording.cast().find(name).filter(|node| node.index() == world.roster().len())?;
        *cluster = recording.members.ids().collect();
    }
    // The requests can run out between the click and its record.
    if let (Action::Cancel { .. }, Err(error)) = (&action, world.check(&action)) {
        return Some(Action::Skip { text: line.into(), why: error.to_string() });
    }
    Some(action)
}
