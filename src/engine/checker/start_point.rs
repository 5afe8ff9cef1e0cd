//! The start state of a search. Steps that a search has found are replayed from there, with the rules as given and with
//! the fix applied, and are written as a script.

use std::cell::Cell;
use std::fmt::Write;
use std::rc::Rc;

use super::config::{BranchPoint, Counterexample, Findings, ScheduleLine, SearchConfig};
use super::goal::Reach;
use super::report::StartState;
use super::requests::{RequestList, used_value_max};
use crate::check::{Budget, CheckError, Goal, Question, Scope, fails, shrink};
use crate::erased::Erased;
use crate::info::{PropertyKind, ProtocolInfo};
use crate::lab::words::explain;
use crate::model::Model;
use crate::model::Presentation;
use crate::node::{Finding, write_duration_ms};
use crate::scenario::provenance::marked;
use crate::scenario::{
    Diagnostic, Fix, Scenario, ScriptCursor, measure_strictly, play, play_up_to, read_with, write_action, write_script,
};
use crate::timed::runner::{Deadlines, Violation};
use crate::timed::{FaultPolicy, Line, Runner, shrink::replace_fates};
use crate::timeline::{Cursor, Timeline};
use crate::world::Action;

/// The most replays for shrinking a schedule.
const TRIES_MAX: usize = 400;

/// The frame at which a search starts, with and without the fix.
pub(super) struct StartPoint {
    pub scenario: Scenario,
    pub policy: FaultPolicy,
    pub seed: u64,
    pub timeline: Timeline<Erased>,
    pub fix: Fix,
    /// The switches that a cluster has besides the fix, if it is generated for the same question.
    pub own_rules: Vec<String>,
    /// The same frame with the fix applied; `None` if there is no fix.
    pub fixed: Option<Cursor<Erased>>,
    /// Whether a counterexample counts only if, with the fix, all its steps are possible and the property is checked.
    pub must_replay_with_fix: bool,
    /// Whether an invariant that is violated here already is a result rather than an error in the query.
    pub may_be_violated: bool,
    /// The largest number in the requests that lead here.
    pub used_value_max: u64,
}

impl StartPoint {
    pub fn new(scenario: &Scenario, seed: u64, config: &SearchConfig) -> Result<Self, Diagnostic> {
        scenario.refuse_recording("A search")?;
        let fix = config.fix.clone();
        let (timeline, scenario) = match config.frame {
            Some(frame) => play_up_to(scenario, seed, frame)?,
            None => (play(scenario, seed)?.timeline, scenario.clone()),
        };
        let used_value_max = used_value_max(&timeline);
        let policy = FaultPolicy::new(scenario.info()?);
        let mut point = Self {
            scenario,
            policy,
            seed,
            timeline,
            fix,
            own_rules: Vec::new(),
            fixed: None,
            must_replay_with_fix: false,
            may_be_violated: false,
            used_value_max,
        };
        point.fixed = (!point.fix.is_empty()).then(|| point.apply_fix(config.frame)).transpose()?;
        Ok(point)
    }

    /// Another start state for the same question. Without `seed`, the script needs its own.
    pub fn at_end_of(&self, script: &str, seed: Option<u64>) -> Option<Self> {
        let mut scenario = read_with(self.scenario.registry(), script, None).ok()?;
        scenario.title.clone_from(&self.scenario.title);
        let config = SearchConfig { fix: self.fix.clone(), ..SearchConfig::default() };
        let point = Self::new(&scenario, seed.or(scenario.seed)?, &config).ok()?;
        Some(Self { must_replay_with_fix: self.must_replay_with_fix, own_rules: self.own_rules.clone(), ..point })
    }

    /// Plays to the same point with the fix applied.
    fn apply_fix(&self, frame: Option<usize>) -> Result<Cursor<Erased>, Diagnostic> {
        let (mut timeline, _) = play_up_to::<Erased>(&self.scenario.with_fix(&self.fix), self.seed, usize::MAX)?;
        // With other rules, the frame with that number may be at another time. Then the time decides.
        let is_now =
            |frame: &usize| timeline.entry(*frame).is_some_and(|entry| entry.at_ms == self.timeline.world().now_ms());
        timeline.seek(frame.filter(is_now).unwrap_or(usize::MAX));
        // The script itself may have switched them back.
        let mut run = timeline.here().clone();
        for (ids, word) in [(&self.fix.by, "on"), (&self.fix.without, "off")] {
            for id in ids {
                if self
                    .scenario
                    .info()?
                    .find_rule(id)
                    .is_some_and(|index| Erased::is_on(run.world().rules(), index) != (word == "on"))
                {
                    let line = Line::new(run.world().now_ms(), format!("rule {id} {word}"));
                    self.take(&mut run, &line);
                }
            }
        }
        Ok(run)
    }

    pub fn names(&self) -> Vec<String> {
        let roster = self.timeline.world().roster();
        roster.ids().map(|node| roster.name(node).to_owned()).collect()
    }

    /// What a replay begins with.
    pub fn origin(&self, has_fix: bool) -> (&Scenario, &FaultPolicy, Cursor<Erased>) {
        (&self.scenario, &self.policy, self.fixed.as_ref().filter(|_| has_fix).unwrap_or(self.timeline.here()).clone())
    }

    /// Starts a timed run that checks these properties.
    pub fn runner<'a>(&'a self, has_fix: bool, properties: Vec<&'static str>, events: &'a Cell<u64>) -> Runner<'a> {
        let deadlines = if self.fixed.is_some() { Deadlines::UnlessPaused } else { Deadlines::WhenHealed };
        let mut runner = Runner::new(self.origin(has_fix), properties, deadlines, events);
        runner.fresh_value = self.used_value_max + 1;
        runner
    }

    /// The question for the untimed searches, and its requests.
    pub fn question(
        &self,
        config: &SearchConfig,
        is_ordered: bool,
    ) -> Result<(Question<Erased>, RequestList), Diagnostic> {
        let SearchConfig { first, lines_max, bytes_max, .. } = *config;
        let scope = self.policy.scope(config.scope);
        let reach = (!config.reach.is_empty()).then(|| Reach::read(&self.timeline, &config.reach)).transpose()?;
        let properties = match &reach {
            Some(reach) => reach.properties(self.timeline.world()),
            None => self.properties(config, |kind| kind == PropertyKind::Safety)?,
        };
        // If the goal waits for an answer, its request has to be among those that the scope allows.
        let budget = usize::from(scope.of(Budget::Requests));
        let requests_max = if is_ordered || budget == 0 { budget } else { usize::MAX };
        let mut wanted: Vec<String> = config.requests.iter().take(requests_max).cloned().collect();
        let awaited: Vec<String> = reach.iter().flat_map(Reach::requests).cloned().collect();
        let missing: Vec<String> = awaited.iter().filter(|request| !wanted.contains(request)).cloned().collect();
        let capacity = requests_max.saturating_sub(missing.len());
        while wanted.len() > capacity
            && let Some(last) = wanted.iter().rposition(|request| !awaited.contains(request))
        {
            wanted.remove(last);
        }
        wanted.extend(missing);
        let goal = reach.map(|reach| Rc::new(reach) as Rc<dyn Goal<Erased>>);
        let list = if is_ordered || budget == 0 {
            RequestList::fixed(self.requests(&wanted)?.into_iter().take(requests_max).collect())
        } else {
            self.request_list(&wanted, budget as u64)?
        };
        let requests = list.all.clone();
        Ok((Question { scope, goal, requests, first, lines_max, bytes_max, ..Question::new(properties) }, list))
    }

    /// The properties that the configuration names, or else all of an accepted kind that still hold.
    pub fn properties(
        &self,
        config: &SearchConfig,
        may_be: impl Fn(PropertyKind) -> bool,
    ) -> Result<Vec<&'static str>, Diagnostic> {
        let properties = || Erased::properties(self.timeline.world().rules());
        let known = |id: &String| {
            let found = properties().find(|property| property.id == *id);
            found.map(|property| property.id).ok_or_else(|| plain(CheckError::NoSuchProperty(id.clone())))
        };
        if !config.properties.is_empty() {
            return config.properties.iter().map(known).collect();
        }
        let broken = |id: &str| {
            self.timeline.here().properties().any(|(property, status)| property.id == id && status.is_broken)
        };
        // A user's run that has already failed must not be reported as free of violations. A protocol's start state is
        // only a means to reach others, so there the violated invariants are left out.
        let is_own = (config.frame.is_some() || config.fix.is_empty()) && !self.may_be_violated;
        if let Some(invariant) = self.violated_invariant().filter(|_| is_own) {
            return Err(plain(CheckError::BrokenAlready(invariant)));
        }
        let all = properties().filter(|property| may_be(property.kind) && !broken(property.id));
        let all: Vec<&'static str> = all.map(|property| property.id).collect();
        if properties().next().is_none() {
            return Err(Diagnostic::plain("The protocol declares no properties, so there is no violation to find."));
        }
        if all.is_empty() {
            return Err(Diagnostic::plain("All properties are already violated. Start at an earlier moment."));
        }
        Ok(all)
    }

    pub fn violated_invariant(&self) -> Option<&'static str> {
        let mut all = self.timeline.here().properties();
        all.find(|(property, status)| property.kind == PropertyKind::Safety && status.is_broken).map(|it| it.0.id)
    }

    // ---- lines ----

    /// The script lines for timed actions.
    pub fn words(&self, actions: impl Iterator<Item = (u64, Action<Erased>)>) -> Option<Vec<Line>> {
        let mut run = self.timeline.here().clone();
        let line = |(at_ms, action)| {
            while at_ms > 0 && run.advance(at_ms - 1) {}
            let words = write_action(run.world(), &action);
            run.take(at_ms, action).ok().map(|()| Line::new(at_ms, words))
        };
        actions.map(line).collect()
    }

    /// The same for actions that all happen before the next event.
    pub fn words_at_once(&self, actions: &[Action<Erased>]) -> Option<Vec<Line>> {
        let at_ms = self.at_once_ms();
        self.words(actions.iter().map(|action| (at_ms, action.clone())))
    }

    /// The time of such actions.
    pub fn at_once_ms(&self) -> u64 {
        let now_ms = self.timeline.world().now_ms();
        let can_wait = self.timeline.here().next_ms().is_none_or(|next_ms| next_ms > now_ms);
        now_ms + u64::from(self.is_too_late(now_ms) && can_wait)
    }

    /// Whether a script cannot use this time: its lines run before the events that are due then, and some of those have
    /// already happened.
    fn is_too_late(&self, at_ms: u64) -> bool {
        let entries = (1..=self.timeline.position().frame).rev().filter_map(|frame| self.timeline.entry(frame));
        entries.take_while(|entry| entry.at_ms == at_ms).any(|entry| entry.line.is_none())
    }

    /// Takes a step, if it is possible and within the protocol's model. Shrinking therefore stays within it too.
    pub fn take(&self, run: &mut Cursor<Erased>, line: &Line) -> Option<Action<Erased>> {
        let action = line.resolve(&self.scenario, &self.policy, run)?;
        run.take(line.at_ms, action.clone()).ok().map(|()| action)
    }

    /// The actions of the steps that are possible.
    pub fn actions(&self, lines: &[Line]) -> Vec<Action<Erased>> {
        let mut run = self.timeline.here().clone();
        lines.iter().filter_map(|line| self.take(&mut run, line)).collect()
    }

    /// Plays steps from a frame, skipping impossible ones, and returns the end.
    pub fn end_of(&self, start: &Cursor<Erased>, lines: &[Line], end_ms: Option<u64>) -> Cursor<Erased> {
        let mut run = start.clone();
        for line in lines {
            self.take(&mut run, line);
        }
        while end_ms.is_some_and(|end_ms| run.advance(end_ms)) {}
        run
    }

    pub fn violates(&self, lines: &[Line], violation: Violation) -> bool {
        let end = self.end_of(self.timeline.here(), lines, violation.end_ms);
        end.properties().any(|(known, status)| {
            let is_out =
                known.kind == PropertyKind::Availability && matches!(status.reported(), Finding::Broken { .. });
            known.id == violation.property && (status.is_broken || is_out)
        })
    }

    /// Whether the property holds after the same steps with the fix applied.
    pub fn holds_with_fix(&self, lines: &[Line], violation: Violation) -> bool {
        self.fixed.as_ref().is_none_or(|fixed| !fails(&self.end_of(fixed, lines, violation.end_ms), violation.property))
    }

    /// The lines that are possible when they are played from a frame.
    fn possible(&self, start: &Cursor<Erased>, lines: &[Line]) -> Vec<Line> {
        let mut run = start.clone();
        lines.iter().filter(|line| self.take(&mut run, line).is_some()).cloned().collect()
    }

    /// Whether the lines meet [`must_replay_with_fix`](Self::must_replay_with_fix).
    fn is_replayable(&self, lines: &[Line], violation: Violation) -> bool {
        if !self.must_replay_with_fix {
            return true;
        }
        let Some(fixed) = &self.fixed else { return true };
        let lines = self.possible(self.timeline.here(), lines);
        let end = self.end_of(fixed, &lines, violation.end_ms);
        self.possible(fixed, &lines).len() == lines.len()
            && end
                .properties()
                .any(|(it, status)| it.id == violation.property && matches!(status.reported(), Finding::Holds))
    }

    /// Whether the lines are a counterexample to the rules. If they fail with the fix too, `finds` counts them.
    pub fn blames_rules(&self, lines: &[Line], violation: Violation, finds: &mut Findings) -> bool {
        let holds_with_fix = self.holds_with_fix(lines, violation);
        if !holds_with_fix {
            finds.others += 1;
            finds.other.get_or_insert_with(|| self.counterexample(lines, violation));
        }
        holds_with_fix && self.is_replayable(lines, violation)
    }

    /// Shrinks a counterexample, keeping it among the schedules that `is_allowed` accepts.
    pub fn shrink_steps(
        &self,
        lines: Vec<Line>,
        violation: Violation,
        is_allowed: &dyn Fn(&[Line]) -> bool,
    ) -> Vec<Line> {
        let still_fails = |lines: &[Line]| {
            self.violates(lines, violation)
                && self.holds_with_fix(lines, violation)
                && self.is_replayable(lines, violation)
                && is_allowed(lines)
        };
        let lines = self.possible(self.timeline.here(), &shrink(lines, TRIES_MAX, still_fails));
        if violation.end_ms.is_some() {
            return lines;
        }
        // A walk may drop a message only to reach the next one on an ordered link. The failure then needs no loss.
        let deliver = |action: &Action<Erased>| match *action {
            Action::Drop { envelope } => Some(Action::Deliver { envelope }),
            _ => None,
        };
        replace_fates(lines, self.origin(false), deliver, &mut |it| {
            self.actions(it).len() == it.len() && still_fails(it)
        })
    }

    /// The requests among some actions, as a script writes them without the target node.
    pub fn request_words(&self, actions: &[Action<Erased>]) -> Vec<String> {
        let words = |action: &Action<Erased>| match action {
            Action::Request { request, .. } => Some(Erased::write_request(request, self.timeline.world().roster())),
            _ => None,
        };
        actions.iter().filter_map(words).collect()
    }

    /// Whether nothing has been done to the cluster, apart from starting the nodes of its `nodes` line.
    pub fn has_no_actions(&self) -> bool {
        (1..=self.timeline.position().frame).all(|frame| {
            let line = self.timeline.entry(frame).and_then(|entry| entry.line.as_ref());
            line.is_none_or(|line| self.scenario.line_of(line, frame) == Some(self.scenario.nodes_line))
        })
    }

    // ---- scripts ----

    /// The script that leads to the start state.
    pub fn start_script(&self) -> String {
        let script = self.head(self.scenario.title.clone(), Some(self.scenario.end_ms()));
        script.lines().filter(|line| !line.starts_with("title")).flat_map(|line| [line, "\n"]).collect()
    }

    /// Its description, if a search has made it up.
    pub fn generated(&self) -> StartState {
        StartState { id: "", title: "a generated cluster", script: self.start_script() }
    }

    /// The start state's script with another title and end, and without expectations.
    fn head(&self, title: String, run_ms: Option<u64>) -> String {
        let mut scenario = self.scenario.clone();
        scenario.title = title;
        scenario.run_ms = run_ms;
        scenario.verdict = None;
        scenario.expectations.clear();
        let script = write_script(&scenario, self.seed, &self.timeline, &ScriptCursor::default());
        let Some(rules) = self.ladder_text() else { return script };
        let rules = format!("{:<10} {rules}", "rules");
        script.lines().flat_map(|line| [if line.starts_with("rules ") { &rules } else { line }, "\n"]).collect()
    }

    /// The scenario's rules as `ladder X -rule`, if that is shorter than listing how they differ from the defaults.
    fn ladder_text(&self) -> Option<String> {
        let info = self.scenario.info().ok()?;
        let rules = self.scenario.beginning::<Erased>(self.seed).ok()?.rules;
        let from_ladder = |ladder: &[&str]| {
            let is_on = |index: usize| ladder.contains(&info.rules[index].id);
            switches(info, &rules, &|index| {
                if index < info.own_len { is_on(index) } else { info.rules[index].default }
            })
        };
        // The rules that the search is about are not counted, so that they stay visible.
        let cost =
            |words: &[String]| words.iter().filter(|word| self.fix.switches().all(|(id, _)| *id != word[1..])).count();
        let ladders = info.presets.iter().map(|preset| (preset.id, from_ladder(preset.rules)));
        let (id, words) = ladders.min_by_key(|(_, words)| cost(words))?;
        let from_defaults = switches(info, &rules, &|index| info.rules[index].default);
        (cost(&words) + 1 < cost(&from_defaults))
            .then(|| format!("ladder {id} {}", words.join(" ")).trim_end().to_owned())
    }

    /// The script of a schedule, without expectations.
    fn script(&self, lines: &[Line], what: &str, end_ms: Option<u64>) -> String {
        let title =
            if self.scenario.title.is_empty() { what.to_owned() } else { format!("{}: {what}", self.scenario.title) };
        let mut script = self.head(title, end_ms.or(lines.last().map(|line| line.at_ms)));
        for (frame, Line { at_ms, words, .. }) in (self.timeline.position().frame + 1..).zip(lines) {
            let when = if self.is_too_late(*at_ms) { format!("frame {frame}") } else { write_duration_ms(*at_ms) };
            // Writing to a string cannot fail.
            let _ = writeln!(script, "at {when:<7} {words}");
        }
        script
    }

    /// The counterexample for a schedule, with a verdict that a replay has confirmed.
    pub fn counterexample(&self, lines: &[Line], violation: Violation) -> Counterexample {
        let Violation { property, end_ms } = violation;
        let script = self.script(lines, &format!("{property} breaks"), end_ms);
        // One of several rules may suffice as the fix.
        let singles = self.fix.by.iter().map(|id| Fix { by: vec![id.clone()], without: Vec::new() });
        let fixes = singles.filter(|fix| *fix != self.fix).chain([self.fix.clone()]).filter(|fix| !fix.is_empty());
        let is_confirmed = |text: &String| {
            read_with(self.scenario.registry(), text, None)
                .and_then(|scenario| measure_strictly(&scenario, self.seed))
                .is_ok_and(|measured| measured.is_as_declared)
        };
        let script = fixes
            .map(|fix| format!("{script}expect     property {property}\nverdict    broken, fixed {}\n", fix.words()))
            .find(is_confirmed)
            .unwrap_or_else(|| format!("{script}expect     broken property {property}\nverdict    broken\n"));
        let mut described = self.describe(lines, "Without it no property is violated.", end_ms.is_none());
        for (index, line) in described.iter_mut().enumerate() {
            if self.violates(&[&lines[..index], &lines[index + 1..]].concat(), violation) {
                "Without it the run still fails.".clone_into(&mut line.without);
            }
        }
        Counterexample { property: Some(property), lines: described, script: marked(&script, property, lines.len()) }
    }

    /// The script for a schedule that reaches the goal.
    pub fn example(&self, lines: &[Line], reach: &[String]) -> Counterexample {
        let mut script = self.script(lines, &reach.join(", "), None);
        for words in reach {
            script.push_str(&format!("{:<10} {words}\n", "expect"));
        }
        script.push_str("verdict    holds\n");
        let lines = self.describe(lines, "Without it the condition is not reached.", true);
        Counterexample { property: None, lines, script }
    }

    /// Describes what each step does and what changes without it: the first later step that then has another outcome,
    /// or `rest` if there is none.
    fn describe(&self, lines: &[Line], rest: &str, is_at_once: bool) -> Vec<ScheduleLine> {
        let described = self.sentences(lines, None);
        let actions = self.actions(lines);
        let line = |(index, Line { at_ms, words, .. }): (usize, &Line)| {
            let without = self.sentences(lines, Some(index));
            let other = described.iter().zip(&without).skip(index + 1).find_map(|pair| match pair {
                (Some(described), None) => Some(format!("Without it this does not happen: {described}")),
                (Some(described), Some(other)) if described != other => Some(format!("Without it: {other}")),
                _ => None,
            });
            ScheduleLine {
                words: words.clone(),
                sentence: described[index].clone().unwrap_or_default(),
                without: other.unwrap_or_else(|| rest.to_owned()),
                before: match actions.get(index..) {
                    Some(left) if is_at_once => Some(self.branch_point(index, *at_ms, left)),
                    _ => None,
                },
            }
        };
        lines.iter().enumerate().map(line).collect()
    }

    fn branch_point(&self, index: usize, time_ms: u64, left: &[Action<Erased>]) -> BranchPoint {
        let used = Scope::used_by(left);
        BranchPoint {
            frame: self.timeline.position().frame + index,
            time_ms,
            steps: Budget::ALL.map(|budget| (budget.word().to_owned(), used.of(budget))).into(),
            requests: self.request_words(left),
        }
    }

    /// A sentence for each step in the run that omits the step `without`; `None` for a step that is impossible.
    pub fn sentences(&self, lines: &[Line], without: Option<usize>) -> Vec<Option<String>> {
        let mut run = self.timeline.here().clone();
        let describe = |(index, line)| {
            if Some(index) == without {
                return None;
            }
            self.take(&mut run, line)?;
            let step = run.step()?;
            let (sentence, reasons) = explain(step, run.world());
            // A node first adopts the higher term, but what matters is its second note, such as the vote.
            Some(match reasons.first() {
                Some(second) if step.notes.len() > 1 && step.envelope.is_some() => {
                    format!("{sentence} {}", second.text)
                }
                _ => sentence,
            })
        };
        lines.iter().enumerate().map(describe).collect()
    }
}

/// The words `+rule` and `-rule` that lead from `was_on` to `rules`.
fn switches(info: &ProtocolInfo, rules: &<Erased as Model>::Rules, was_on: &dyn Fn(usize) -> bool) -> Vec<String> {
    let changed = (0..info.rules.len()).filter(|index| Erased::is_on(rules, *index) != was_on(*index));
    changed.map(|index| format!("{}{}", if was_on(index) { '-' } else { '+' }, info.rules[index].id)).collect()
}

pub(super) fn plain(error: CheckError) -> Diagnostic {
    Diagnostic::plain(error.to_string())
}
