//! The [`Lab`] of a simulated run: a session and the views computed from it.

use std::sync::Arc;
use std::task::Poll;

use super::active_faults::active_faults;
use super::drawings::Drawings;
use super::key_frames::{FailedAssertion, KeyFrames, failed_assertions};
use super::listing::{compare, fill_sheet};
use super::session::{Limits, Progress, Session};
use super::stored::BareTable;
use super::words::{explain, mark_word};
use super::written::TableSearch;
use super::{Caption, Explainer, Found, Health, Job, Lab, MarkLabel, ShownRequests, Unit, VERSION, WorkerCommand};
use super::{caption, frame, messages, node_id};
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::model::{Model, Presentation};
use crate::node::{RuleInfo, RulePreset};
use crate::scenario::{Diagnostic, EachNode, Fix, Scenario, initial_frame, real_time, write_action, write_script};
use crate::schedule::upcoming;
use crate::timeline::{Position, Timeline};
use crate::view::{Appearance, Diagram, MessageStyle, RowDrawings};
use crate::view::{
    BranchInfo, Choice, EnvelopeInfo, Frame, Grid, ItemInfo, KeyMoment, LabStatus, Listing, Mark, Outcome, Preset,
    ProtocolLabel, Reason, Rule, Setup, StoryLine, VerdictInfo,
};
use crate::world::Action;

/// The maximum number of rows, messages or choices returned per call.
const ROWS_MAX: usize = 1_000;
/// The number of frames whose cell contents are cached.
const CONTENTS_MAX: usize = 64;
/// The maximum number of computed columns.
const COMPUTED_MAX: usize = 8;

/// Opens a run of the protocol that the script names.
pub struct Open {
    pub scenario: Scenario,
    pub text: String,
    pub seed: u64,
    pub seed_was_drawn: bool,
    pub is_remote: bool,
}

impl Open {
    pub fn open(self) -> Result<Box<dyn Lab>, Diagnostic> {
        let Self { scenario, text, seed, seed_was_drawn, is_remote } = self;
        let beginning = scenario.beginning::<Erased>(seed)?;
        let write_call = || scenario.registry().write_call(scenario.module.key).ok_or_else(|| scenario.absent());
        // The steps of a recording have been taken in workers already.
        let write_call = (is_remote && !scenario.has_recording()).then(write_call).transpose()?;
        Ok(Box::new(SimulatedLab {
            info: Erased::info(&beginning.rules),
            session: Session::new(scenario, Timeline::new(beginning), write_call),
            text,
            seed,
            seed_was_drawn,
            contents_cache: Vec::new(),
            drawings: Drawings::default(),
            computed: Vec::new(),
        }))
    }
}

struct SimulatedLab {
    info: Arc<ProtocolInfo>,
    session: Session<Erased>,
    text: String,
    seed: u64,
    seed_was_drawn: bool,
    contents_cache: Vec<(Position, Arc<frame::Contents>)>,
    drawings: Drawings,
    /// The computed columns that the user has added.
    computed: Vec<EachNode>,
}

/// The indices of the rules that are on when a script selects only this preset.
fn rules_of(info: &ProtocolInfo, preset: &RulePreset) -> Vec<usize> {
    let is_on = |position: usize, item: &RuleInfo| match position < info.own_len {
        true => preset.rules.contains(&item.id),
        false => item.default,
    };
    let rules = info.rules.iter().enumerate();
    rules.filter(|(position, item)| is_on(*position, item)).map(|(position, _)| position).collect()
}

impl Lab for SimulatedLab {
    fn setup(&self) -> Setup {
        let (scenario, info) = (&self.session.scenario, &self.info);
        Setup {
            version: VERSION,
            title: scenario.title.clone(),
            protocol: ProtocolLabel { key: scenario.module.protocol, title: info.title, summary: info.summary },
            transport: scenario.module.transport.word(),
            module: scenario.module.key,
            seed: self.seed.to_string(),
            seed_was_drawn: self.seed_was_drawn,
            script: self.text.clone(),
            end_ms: scenario.run_ms.map(|run_ms| run_ms as f64),
            verdict: scenario.verdict.as_ref().map(|verdict| {
                let Fix { by, without } = verdict.fix().cloned().unwrap_or_default();
                VerdictInfo { declared: verdict.declared_word(), fixed_by: by, fixed_without: without }
            }),
            rules: info
                .rules
                .iter()
                .enumerate()
                .map(|(index, item)| Rule {
                    id: item.id,
                    title: item.title,
                    source: item.source,
                    breaks_without: item.breaks_without,
                    default: item.default,
                    group: (info.group_of)(index),
                })
                .collect(),
            presets: info
                .presets
                .iter()
                .map(|preset| Preset { id: preset.id, title: preset.title, rules: rules_of(info, preset) })
                .collect(),
            columns: info.columns.clone(),
            relations: info.relations.clone(),
            sheets: info.sheets.clone(),
            requests: info.requests.to_vec(),
            properties: info
                .properties
                .iter()
                .map(|one| ItemInfo { id: one.id, title: one.title, help: one.help })
                .collect(),
            kinds: info.kinds.to_vec(),
        }
    }

    fn roles(&self) -> Vec<&'static str> {
        self.info.roles.iter().map(|role| role.word).collect()
    }

    fn tolerates(&self, word: &str) -> bool {
        crate::timed::FaultPolicy::new(&self.info).allows_in_chaos(word)
    }

    fn status(&mut self) -> LabStatus {
        let timeline = &self.session.timeline;
        let position = timeline.position();
        let branch = timeline.branch();
        let keys = self.key_frames(&self.failed_assertions()).all().len();
        LabStatus {
            branch: position.branch,
            frame: position.frame,
            frames: branch.last(),
            time_ms: timeline.world().now_ms() as f64,
            end_ms: branch.end_ms() as f64,
            is_quiet: timeline.is_at_end() && self.session.is_quiet(),
            marks: keys,
            keys,
            branches: timeline.branches().iter().enumerate().map(|(id, _)| self.branch_card(id)).collect(),
            outcome: self.outcome(position.branch),
            notices: self.session.notices.clone(),
        }
    }

    fn node_count(&self) -> usize {
        self.session.timeline.branch().roster().len()
    }

    fn frame(&mut self, since: Option<usize>) -> Frame {
        let position = self.session.timeline.position();
        let since = since.unwrap_or(position.frame.saturating_sub(1)).min(position.frame);
        let was = self.contents(Position { frame: since, ..position });
        let line = self.line_of(position.frame);
        self.session.timeline.seek(position.frame);
        let now = self.contents(position);
        let timeline = &self.session.timeline;
        let world = timeline.world();
        let failed = self.failed_assertions();
        let keys = self.key_frames(&failed);
        let statuses = &keys.statuses();
        let (sentence, mut reasons) = match timeline.step() {
            Some(step) => explain(step, world),
            None => ("Nothing has happened yet.".to_owned(), Vec::new()),
        };
        let properties = frame::properties(world, statuses);
        for (property, result) in self.info.properties.iter().zip(&properties) {
            if result.status == "broken" {
                let text = format!("✗ {}: {}", property.title, result.words);
                reasons.insert(0, Reason { text, frame: result.frame });
            }
        }
        let entry = timeline.entry(position.frame);
        let mark = keys.mark_at(position.frame);
        let mut rows = frame::rows::<Erased>(world, &now, &was, statuses, timeline.step().and_then(|step| step.node));
        keys.mark_offending_cells(&mut rows);
        frame::add_computed(&mut rows, &self.computed, &now, &was);
        let changed_in_row = |row: &crate::view::Row| {
            row.cells.iter().filter(|cell| cell.is_changed).count() + usize::from(!row.status_was.is_empty())
        };
        Frame {
            branch: position.branch,
            frame: position.frame,
            since,
            time_ms: world.now_ms() as f64,
            is_key: !mark.is_empty(),
            fingerprint: format!("{:016x}", world.fingerprint()),
            line,
            is_by_hand: entry.is_some_and(|entry| entry.line.is_some()),
            sentence,
            reasons,
            mark,
            changed: rows.iter().map(changed_in_row).sum(),
            rows,
            properties,
            rules: frame::rules(world),
            params: frame::param_values(Erased::param_infos(world.params())),
            network: frame::params(&world.network().options),
            cuts: frame::cuts(world),
            active_faults: active_faults(&self.session.scenario, world),
            in_flight: world.network().envelopes_len(),
        }
    }

    fn compute(&mut self, conditions: &[&str]) -> Result<(), Diagnostic> {
        if conditions.len() > COMPUTED_MAX {
            return Err(Diagnostic::plain(format!(
                "There are {COMPUTED_MAX} computed columns already: remove one first."
            )));
        }
        let Session { scenario, timeline, .. } = &self.session;
        let roster = scenario.cast(timeline.branch().roster());
        self.computed =
            conditions.iter().map(|words| EachNode::read(&self.info, &roster, words)).collect::<Result<_, _>>()?;
        Ok(())
    }

    fn grid(&mut self, relation: &str, frame: Option<usize>, since: Option<usize>) -> Result<Grid, Diagnostic> {
        let found = self.info.relations.iter().enumerate().find(|(_, item)| item.id == relation);
        let Some((index, item)) = found else {
            return Err(Diagnostic::plain(format!("{} has no relation “{relation}”.", self.info.title)));
        };
        let shown = self.session.timeline.position();
        let timeline = &mut self.session.timeline;
        let frame = frame.unwrap_or(shown.frame).min(timeline.branch().last());
        timeline.seek(since.unwrap_or(frame.saturating_sub(1)).min(frame));
        let was = frame::pairs(timeline.world(), index);
        timeline.seek(frame);
        let now = frame::pairs(timeline.world(), index);
        let grid = frame::grid(timeline.world(), item.id, frame, now, &was);
        timeline.seek(shown.frame);
        Ok(grid)
    }

    fn sheet(
        &mut self,
        sheet: &str,
        node: Option<u16>,
        frame: Option<usize>,
        since: Option<usize>,
    ) -> Result<Listing, Diagnostic> {
        let Some(index) = self.info.sheets.iter().position(|item| item.id == sheet) else {
            return Err(Diagnostic::plain(format!("{} has no sheet “{sheet}”.", self.info.title)));
        };
        let shown = self.session.timeline.position();
        let timeline = &mut self.session.timeline;
        let frame = frame.unwrap_or(shown.frame).min(timeline.branch().last());
        let since = since.unwrap_or(frame.saturating_sub(1)).min(frame);
        timeline.seek(frame);
        let now = fill_sheet(timeline.world(), index, node.map(node_id), None);
        timeline.seek(since);
        let was = fill_sheet(timeline.world(), index, node.map(node_id), Some(&now));
        timeline.seek(shown.frame);
        Ok(compare(self.info.sheets[index].id, (frame, &now), (since, &was)))
    }

    fn over_time(&mut self, from: usize, count: usize) -> Vec<KeyMoment> {
        let shown = self.session.timeline.position();
        let failed = self.failed_assertions();
        let keys = self.key_frames(&failed).all();
        let mut before = from.checked_sub(1).and_then(|index| keys.get(index)).map_or(0, |key| key.frame);
        let wanted: Vec<(usize, &'static str)> =
            keys.iter().skip(from).take(count.min(ROWS_MAX)).map(|key| (key.frame, mark_word(key.kind))).collect();
        let mut was = self.contents(Position { frame: before, ..shown });
        let mut moments = Vec::with_capacity(wanted.len());
        for (frame, mark) in wanted {
            // Describe only the key frame's own step, plus scripted or manual actions at the same instant.
            let entry =
                |frame: usize| self.session.timeline.entry(frame).map(|entry| (entry.at_ms, entry.line.is_some()));
            let is_apart = |since: &usize| entry(*since) != entry(frame).map(|(at_ms, _)| (at_ms, true));
            let since = (before..frame).rev().find(is_apart).unwrap_or(before);
            let headline = caption::headline_of(&mut self.session.timeline, &failed, since, frame);
            let now = self.contents(Position { frame, ..shown });
            let timeline = &self.session.timeline;
            let world = timeline.world();
            let rows = frame::rows::<Erased>(world, &now, &was, &self.key_frames(&failed).statuses(), None);
            moments.push(KeyMoment {
                frame,
                time_ms: world.now_ms() as f64,
                sentence: headline + ".",
                mark,
                cells: frame::changes_in(&self.info, &rows),
            });
            (was, before) = (now, frame);
        }
        self.session.timeline.seek(shown.frame);
        moments
    }

    fn story(&mut self, from: usize, count: usize) -> Vec<StoryLine> {
        let shown = self.session.timeline.position();
        let from = from.max(1);
        let end = from.saturating_add(count.min(ROWS_MAX)).min(self.session.timeline.branch().last() + 1);
        let failed = self.failed_assertions();
        let mut story = Vec::new();
        for frame in from..end {
            self.session.timeline.seek(frame);
            let timeline = &self.session.timeline;
            let world = timeline.world();
            let Some(step) = timeline.step() else { continue };
            let (sentence, reasons) = explain(step, world);
            story.push(StoryLine {
                frame,
                time_ms: world.now_ms() as f64,
                node: step.node.map(|node| node.0),
                sentence,
                reasons,
                mark: self.key_frames(&failed).mark_at(frame),
            });
        }
        self.session.timeline.seek(shown.frame);
        story
    }

    fn messages(&mut self, count: usize) -> Vec<EnvelopeInfo> {
        self.styled_messages(count).into_iter().map(|(message, _)| message).collect()
    }

    fn styled_messages(&mut self, count: usize) -> Vec<(EnvelopeInfo, MessageStyle)> {
        messages::messages(&mut self.session.timeline, count.min(ROWS_MAX))
    }

    fn bare_table(&mut self) -> BareTable {
        let timeline = &self.session.timeline;
        let world = timeline.world();
        let now = frame::contents(world);
        let rows = frame::rows::<Erased>(world, &now, &now, &[], None);
        BareTable { frame: timeline.position().frame, time_ms: world.now_ms(), rows }
    }

    fn restore_action(&self, line: &str) -> String {
        crate::scenario::restore_action(self.session.timeline.world(), line)
    }

    fn stored_text(&self, column: usize, values: &[String]) -> Option<String> {
        self.info.loaded.as_ref()?.stored_text(column, values)
    }

    fn appearance(&self) -> Appearance {
        self.info.appearance.clone()
    }

    fn drawings(&mut self, since: usize) -> Vec<RowDrawings> {
        self.drawings.rows(&self.session.timeline, &self.info, since)
    }

    fn diagrams(&mut self) -> Vec<Diagram> {
        self.drawings.diagrams(&self.session.timeline, &self.info)
    }

    fn choices(&mut self, count: usize) -> Vec<Choice> {
        let world = self.session.timeline.world();
        let choice = |(index, event): (usize, crate::schedule::Upcoming<Erased>)| {
            let node = match &event.action {
                Action::Deliver { envelope } => world.network().envelope(*envelope).map(|envelope| envelope.to),
                Action::Fire { node, .. } | Action::Flush { node } => Some(*node),
                _ => None,
            };
            let line = write_action(world, &event.action);
            Choice {
                title: line.clone(),
                line,
                node: node.map_or_else(String::new, |node| world.roster().name(node).to_owned()),
                due_ms: event.due_ms as f64,
                is_next: index == 0,
            }
        };
        // Random faults are drawn from the RNG, so they cannot be offered as a choice.
        upcoming(world)
            .filter(|event| event.action != Action::InjectNext)
            .take(count.min(ROWS_MAX))
            .enumerate()
            .map(choice)
            .collect()
    }

    fn marks(&self, from: usize) -> Vec<Mark> {
        let failed = self.failed_assertions();
        let keys = self.key_frames(&failed);
        keys.all().iter().skip(from).map(|key| keys.mark(key, &self.session.scenario)).collect()
    }

    fn mark_labels(&self, from: usize) -> Vec<MarkLabel> {
        let failed = self.failed_assertions();
        let keys = self.key_frames(&failed);
        keys.all().iter().skip(from).map(|key| keys.label(key, &self.session.scenario)).collect()
    }

    fn caption(&mut self, since: usize, frame: usize) -> Caption {
        let (shown, failed) = (self.session.timeline.position().frame, self.failed_assertions());
        let Session { timeline, progress, .. } = &mut self.session;
        let requests = &progress[timeline.position().branch].tables.requests;
        let mut caption = caption::of_run(timeline, &failed, since, frame, requests.losses(since, frame));
        let Position { branch, frame } = self.session.timeline.position();
        let since = frame - caption.steps;
        let lead = caption.lead().and_then(|lead| lead.facts.last().copied());
        if let Some(lead) = lead.filter(|_| caption.columns.is_empty() && caption.highlight.is_none()) {
            caption.columns = self.changed_columns(lead.frame - 1, lead.frame);
            if caption.columns.is_empty() && lead.source != caption::statement::Source::Action {
                caption.columns = self.changed_columns(since, frame);
            }
        }
        caption.has_answer = self.session.progress[branch].tables.has_answer(since, frame);
        // A caption that covers both a fault and the recovery from it is about the recovery.
        let after = lead.filter(|_| caption.highlight.is_some()).map_or(since, |lead| lead.frame);
        let at_ms = self.session.timeline.entry(frame).map_or(0, |entry| entry.at_ms);
        if let Some(highlight) = self.session.progress[branch].tables.health.highlight(after, frame, at_ms)
            && caption.highlight.as_ref().is_none_or(|it| it.kind == "fault" && highlight.kind == "recovery")
        {
            caption.highlight = Some(highlight);
        }
        if self.session.progress[branch].tables.requests.loses_acknowledged(since, frame) {
            caption.highlight = Some(caption::Highlight::of_loss(caption.highlight.take()));
        }
        self.session.timeline.seek(shown);
        caption
    }

    fn tables(&self) -> Vec<usize> {
        let mut frames = self.session.progress[self.session.timeline.position().branch].tables.frames.clone();
        for FailedAssertion { frame, .. } in self.failed_assertions() {
            if let Err(place) = frames.binary_search(&frame) {
                frames.insert(place, frame);
            }
        }
        frames
    }

    fn search_tables(&self) -> TableSearch {
        TableSearch::new(&self.session.scenario, self.seed)
    }

    fn health(&self, frame: usize) -> Option<Health> {
        self.session.progress[self.session.timeline.position().branch].tables.health.at(frame).cloned()
    }

    fn requests(&self, since: usize, frame: usize) -> Option<ShownRequests> {
        let Session { timeline, progress, .. } = &self.session;
        progress[timeline.position().branch].tables.requests.shown(since, frame, timeline.branch().roster())
    }

    fn is_assertion_failure(&self, frame: usize) -> bool {
        self.key_frames(&self.failed_assertions()).assertion_at(frame).is_some_and(|it| it.property().is_none())
    }

    fn is_turning_point(&self, frame: usize) -> bool {
        self.key_frames(&self.failed_assertions()).is_turning_point(frame)
    }

    fn main_failure(&self) -> Option<usize> {
        self.key_frames(&self.failed_assertions()).main_failure()
    }

    fn row_writer(&self, frames: Vec<usize>) -> Option<Explainer> {
        Explainer::of_frames(&self.session.scenario, &self.session.timeline, frames)
    }

    fn explainer(&self, frame: usize) -> Option<Explainer> {
        Explainer::begin(&self.session.scenario, self.key_frames(&self.failed_assertions()), frame)
    }

    fn requirements(&self) -> Vec<String> {
        self.session.scenario.expectations.iter().map(|expectation| expectation.requirement(&self.info)).collect()
    }

    fn seek(&mut self, frame: usize, branch: Option<usize>) -> Result<(), Diagnostic> {
        let branch = branch.unwrap_or(self.session.timeline.position().branch);
        self.session.timeline.go(Position { branch, frame }).map_err(|error| Diagnostic::plain(error.to_string()))
    }

    fn neighbour(&self, by: i64, unit: Unit) -> usize {
        let timeline = &self.session.timeline;
        let (shown, last) = (timeline.position().frame, timeline.branch().last());
        let away = usize::try_from(by.unsigned_abs()).unwrap_or(usize::MAX);
        if unit == Unit::All {
            return if by < 0 { shown.saturating_sub(away) } else { shown.saturating_add(away).min(last) };
        }
        let failed = self.failed_assertions();
        let keys = self.key_frames(&failed).all();
        if by < 0 {
            let before = keys.partition_point(|key| key.frame < shown);
            before.checked_sub(away).and_then(|index| keys.get(index)).map_or(0, |key| key.frame)
        } else {
            let after = keys.partition_point(|key| key.frame <= shown);
            let index = after.saturating_add(away).saturating_sub(1);
            keys.get(index).map_or(if away == 0 { shown } else { last }, |key| key.frame)
        }
    }

    fn frame_at(&self, time_ms: u64, unit: Unit) -> usize {
        let timeline = &self.session.timeline;
        if unit == Unit::Key {
            let failed = self.failed_assertions();
            let keys = self.key_frames(&failed).all();
            let after = keys.partition_point(|key| key.at_ms <= time_ms);
            return after.checked_sub(1).and_then(|index| keys.get(index)).map_or(0, |key| key.frame);
        }
        timeline.frame_at(time_ms)
    }

    fn initial_frame(&self) -> usize {
        initial_frame(&self.session.scenario, self.session.timeline.clone())
    }

    fn enqueue(&mut self, line: &str, at_ms: Option<u64>) -> Result<(), Diagnostic> {
        self.session.enqueue(line, at_ms)
    }

    fn run(&mut self, limits: Limits) -> Result<Progress, Diagnostic> {
        self.session.run(limits)
    }

    fn watch(&mut self, words: Option<&str>) -> Result<(), Diagnostic> {
        self.session.watch(words)
    }

    fn taken(&self) -> usize {
        self.session.taken()
    }

    fn record(&mut self, line: &str) -> Result<(), Diagnostic> {
        self.session.scenario.record(line)
    }

    fn is_recorded(&self) -> bool {
        let world = self.session.timeline.world();
        world.is_recorded() || (world.frame() == 0 && self.session.scenario.has_recording())
    }

    fn real_time_plan(&self) -> Result<real_time::Plan, Diagnostic> {
        self.session.scenario.real_time_plan(&self.session.timeline)
    }

    fn real_time_order(&self, line: &str, nth: Option<u32>) -> Result<real_time::Order, Diagnostic> {
        self.session.scenario.order(self.session.timeline.world(), line, nth)
    }

    fn run_ahead(&mut self) {
        self.session.run_ahead();
    }

    fn spare_workers(&mut self) {
        self.session.spare_workers();
    }

    fn take_commands(&mut self) -> Vec<WorkerCommand> {
        self.session.take_commands()
    }

    fn answer(&mut self, node: u16, ticket: u32, bytes: &[u8]) {
        self.session.answer(node_id(node), ticket, bytes);
        self.settle();
    }

    fn failed(&mut self, node: u16, why: &str) {
        self.session.failed(node_id(node), why);
        self.settle();
    }

    fn rest(&mut self) {
        self.session.rest();
        self.settle();
    }

    fn notice(&mut self, words: &str) {
        self.session.notice(words.to_owned());
    }

    fn begin(&mut self, job: Job) -> Result<(), Diagnostic> {
        self.session.begin(job)
    }

    fn work(&mut self, frames_max: usize) -> Result<Poll<Found>, Diagnostic> {
        self.session.work(frames_max)
    }

    fn give_up(&mut self) {
        self.session.give_up();
    }

    fn rename(&mut self, branch: usize, name: &str) -> Result<(), Diagnostic> {
        self.session.timeline.rename(branch, name).map_err(|error| Diagnostic::plain(error.to_string()))
    }

    fn script(&self) -> String {
        let Session { scenario, timeline, progress, .. } = &self.session;
        write_script(scenario, self.seed, timeline, &progress[timeline.position().branch].plan)
    }
}

impl SimulatedLab {
    /// Deals with failed workers. Frames that are rolled back must not stay in the caches.
    fn settle(&mut self) {
        if self.session.settle() {
            self.contents_cache.clear();
            self.drawings = Drawings::default();
        }
    }

    /// The contents of all cells at a frame of the current branch. Seeks to that frame on a cache miss.
    fn contents(&mut self, position: Position) -> Arc<frame::Contents> {
        // Frames before a fork are cached once per branch. The cache is small enough for that not to matter.
        if let Some((_, contents)) = self.contents_cache.iter().find(|(kept, _)| *kept == position) {
            return Arc::clone(contents);
        }
        self.session.timeline.seek(position.frame);
        let contents = Arc::new(frame::contents(self.session.timeline.world()));
        if self.contents_cache.len() >= CONTENTS_MAX {
            self.contents_cache.remove(0);
        }
        self.contents_cache.push((position, Arc::clone(&contents)));
        contents
    }

    /// The ids of the main columns that differ between two frames at a node whose status is the same. May seek.
    fn changed_columns(&mut self, since: usize, frame: usize) -> Vec<&'static str> {
        let branch = self.session.timeline.position().branch;
        let was = self.contents(Position { branch, frame: since });
        let now = self.contents(Position { branch, frame });
        let is_changed = |column: usize| {
            now.iter().any(|(node, (status, cells))| {
                was.get(node).is_some_and(|(before, old)| before == status && old.get(column) != cells.get(column))
            })
        };
        let columns = self.info.columns.iter().enumerate();
        columns.filter(|(index, column)| !column.is_detail && is_changed(*index)).map(|(_, column)| column.id).collect()
    }

    fn failed_assertions(&self) -> Vec<FailedAssertion> {
        let Session { scenario, timeline, .. } = &self.session;
        let judge = self.session.judge(timeline.position().branch);
        judge.map(|judge| failed_assertions(&self.text, scenario, judge, timeline)).unwrap_or_default()
    }

    fn key_frames<'a>(&'a self, failed: &'a [FailedAssertion]) -> KeyFrames<'a> {
        KeyFrames { timeline: &self.session.timeline, failed }
    }

    /// The action that produced a frame, as a script line. May leave the timeline at the previous frame.
    fn line_of(&mut self, frame: usize) -> String {
        let timeline = &mut self.session.timeline;
        let Some(entry) = timeline.entry(frame).cloned() else { return String::new() };
        if let Some(line) = entry.line {
            return line.words.to_string();
        }
        let mut action = entry.action;
        if action == Action::InjectNext {
            // Only the step records which fault was drawn.
            timeline.seek(frame);
            action = timeline.step().map_or(action, |step| step.action.clone());
        }
        // The message or timer is named as it was before the frame.
        timeline.seek(frame - 1);
        write_action(timeline.world(), &action)
    }

    fn branch_card(&self, id: usize) -> BranchInfo {
        let branch = &self.session.timeline.branches()[id];
        BranchInfo {
            id,
            name: branch.name.clone(),
            parent: branch.parent.map(|parent| parent.branch),
            fork: branch.fork(),
            frames: branch.last(),
            end_ms: branch.end_ms() as f64,
            outcome: self.outcome(id),
            skipped: branch.skipped.clone(),
        }
    }

    fn outcome(&self, branch: usize) -> Outcome {
        self.session.judge(branch).map(|judge| judge.outcome()).unwrap_or_default()
    }
}
