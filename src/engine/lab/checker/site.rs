//! The start state of a search. Steps that a search has found are replayed from there, with the rules as given and with
//! the fix applied, and are written as a script.

use std::fmt::Write;
use std::rc::Rc;

use super::goal::Reach;
use super::inquiry::{Counterexample, Crossroads, Finds, Inquiry, ScheduleLine};
use crate::check::{Budget, CheckError, Goal, Question, Scope, fails, fewest};
use crate::info::{PropertyKind, ProtocolInfo};
use crate::lab::words::explain;
use crate::model::Model;
use crate::model::Presentation;
use crate::node::{Finding, write_duration_ms};
use crate::scenario::{
    Diagnostic, Fix, Scenario, ScriptCursor, measure, play, play_up_to, read_with, write_action, write_script,
};
use crate::timeline::{Cursor, Timeline};
use crate::world::Action;

/// How often a schedule is played to see which of its lines are needed.
const TRIES_MAX: usize = 400;

/// A frame, and the same frame with other rules.
pub(super) struct Site<P: Presentation> {
    pub scenario: Scenario,
    pub seed: u64,
    pub timeline: Timeline<P>,
    pub fix: Fix,
    /// The same frame with the rules that are said to mend it.
    pub mended: Option<Cursor<P>>,
    /// Whether a counterexample counts only if, with the fix, all its steps are possible and the property is checked.
    pub must_replay_with_fix: bool,
}

/// A line of a schedule, and when it comes.
pub(super) type Timed = (u64, String);

/// What a schedule does.
#[derive(Clone, Copy)]
pub(super) struct Harm {
    pub property: &'static str,
    /// By when it is broken; `None`: with the last line, for the clock stands still.
    pub end_ms: Option<u64>,
}

impl<P: Presentation> Site<P> {
    pub fn new(scenario: &Scenario, seed: u64, inquiry: &Inquiry) -> Result<Self, Diagnostic> {
        let fix = inquiry.fix.clone();
        let (timeline, scenario) = match inquiry.frame {
            Some(frame) => play_up_to(scenario, seed, frame)?,
            None => (play(scenario, seed)?.timeline, scenario.clone()),
        };
        let mut site = Self { scenario, seed, timeline, fix, mended: None, must_replay_with_fix: false };
        site.mended = (!site.fix.is_empty()).then(|| site.mend(inquiry.frame)).transpose()?;
        Ok(site)
    }

    /// The same place with the rules that are said to mend it.
    fn mend(&self, frame: Option<usize>) -> Result<Cursor<P>, Diagnostic> {
        let (mut timeline, _) = play_up_to::<P>(&self.scenario.with_fix(&self.fix), self.seed, usize::MAX)?;
        // With other rules the frame of that number may be another moment. Then the time counts.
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
                    .is_some_and(|place| P::is_on(run.world().rules(), place) != (word == "on"))
                {
                    let line = (run.world().now_ms(), format!("rule {id} {word}"));
                    self.take(&mut run, &line);
                }
            }
        }
        Ok(run)
    }

    /// The question to a search for which time stands still.
    pub fn question(&self, inquiry: &Inquiry, is_ordered: bool) -> Result<Question<P>, Diagnostic> {
        let Inquiry { scope, first, lines_max, bytes_max, .. } = *inquiry;
        let reach = (!inquiry.reach.is_empty()).then(|| Reach::read(&self.timeline, &inquiry.reach)).transpose()?;
        let properties = match &reach {
            Some(reach) => reach.properties(self.timeline.world()),
            None => self.properties(inquiry, |kind| kind == PropertyKind::Safety)?,
        };
        // An answer that is waited for has to be asked for, within the requests that the scope has.
        let budget = usize::from(scope.of(Budget::Requests));
        let requests_max = if is_ordered || budget == 0 { budget } else { usize::MAX };
        let mut asks: Vec<String> = inquiry.requests.iter().take(requests_max).cloned().collect();
        let awaited: Vec<String> = reach.iter().flat_map(Reach::requests).cloned().collect();
        let missing: Vec<String> = awaited.iter().filter(|request| !asks.contains(request)).cloned().collect();
        let room = requests_max.saturating_sub(missing.len());
        while asks.len() > room
            && let Some(last) = asks.iter().rposition(|request| !awaited.contains(request))
        {
            asks.remove(last);
        }
        asks.extend(missing);
        let goal = reach.map(|reach| Rc::new(reach) as Rc<dyn Goal<P>>);
        let mut requests = self.requests(&asks)?;
        requests.truncate(requests_max);
        Ok(Question { scope, goal, requests, first, lines_max, bytes_max, ..Question::new(properties) })
    }

    /// The properties that are asked for, or all that may be and still hold.
    pub fn properties(
        &self,
        inquiry: &Inquiry,
        may_be: impl Fn(PropertyKind) -> bool,
    ) -> Result<Vec<&'static str>, Diagnostic> {
        let properties = || P::properties(self.timeline.world().rules());
        let known = |id: &String| {
            let found = properties().find(|property| property.id == *id);
            found.map(|property| property.id).ok_or_else(|| plain(CheckError::NoSuchProperty(id.clone())))
        };
        if !inquiry.properties.is_empty() {
            return inquiry.properties.iter().map(known).collect();
        }
        let broken = |id: &str| {
            self.timeline.here().properties().any(|(property, standing)| property.id == id && standing.is_broken)
        };
        // “None” must not be said of a reader's run that has failed already. An opening is only a means to go on from.
        let is_own = inquiry.frame.is_some() || inquiry.fix.is_empty();
        let mut laws = properties().filter(|property| is_own && property.kind == PropertyKind::Safety);
        if let Some(law) = laws.find(|law| broken(law.id)) {
            return Err(plain(CheckError::BrokenAlready(law.id)));
        }
        let all = properties().filter(|property| may_be(property.kind) && !broken(property.id));
        let all: Vec<&'static str> = all.map(|property| property.id).collect();
        if properties().next().is_none() {
            return Err(Diagnostic::plain("The protocol declares no properties, so there is no violation to find."));
        }
        if all.is_empty() {
            return Err(Diagnostic::plain("All that could break is broken already. Begin at an earlier moment."));
        }
        Ok(all)
    }

    /// What clients ask; without any words, what the protocol offers to try first.
    pub fn requests(&self, asks: &[String]) -> Result<Vec<P::Request>, Diagnostic> {
        let read = |words: &str| {
            let words: Vec<&str> = words.split_whitespace().collect();
            P::read_request(self.timeline.world().rules(), &words, self.timeline.world().roster())
                .map_err(Diagnostic::plain)
        };
        if asks.is_empty() {
            // An example may name a node that is not there.
            let examples =
                self.scenario.info()?.requests.iter().map(|form| form.example).filter(|example| !example.is_empty());
            return Ok(examples.filter_map(|example| read(example).ok()).collect());
        }
        asks.iter().map(|words| read(words)).collect()
    }

    // ---- lines ----

    /// The lines of a script for actions, each with its time.
    pub fn words(&self, actions: impl Iterator<Item = (u64, Action<P>)>) -> Option<Vec<Timed>> {
        let mut run = self.timeline.here().clone();
        let line = |(at_ms, action)| {
            go_until(&mut run, at_ms);
            let words = write_action(run.world(), &action);
            run.take(at_ms, action).ok().map(|()| (at_ms, words))
        };
        actions.map(line).collect()
    }

    /// The same for actions that come before anything else can happen.
    pub fn words_at_once(&self, actions: &[Action<P>]) -> Option<Vec<Timed>> {
        let now_ms = self.timeline.world().now_ms();
        let can_wait = self.timeline.here().next_ms().is_none_or(|next_ms| next_ms > now_ms);
        let at_ms = now_ms + u64::from(self.is_too_late(now_ms) && can_wait);
        self.words(actions.iter().map(|action| (at_ms, action.clone())))
    }

    /// Whether a script cannot name this time: its lines come before what is due then, and some of that has happened.
    fn is_too_late(&self, at_ms: u64) -> bool {
        let entries = (1..=self.timeline.position().frame).rev().filter_map(|frame| self.timeline.entry(frame));
        entries.take_while(|entry| entry.at_ms == at_ms).any(|entry| entry.line.is_none())
    }

    /// Takes a line, if it can happen.
    pub fn take(&self, run: &mut Cursor<P>, (at_ms, words): &Timed) -> Option<Action<P>> {
        go_until(run, *at_ms);
        let action = self.scenario.read_line(run.world(), words).ok()?;
        run.take(*at_ms, action.clone()).ok().map(|()| action)
    }

    /// The actions of those lines that can happen.
    pub fn actions(&self, lines: &[Timed]) -> Vec<Action<P>> {
        let mut run = self.timeline.here().clone();
        lines.iter().filter_map(|line| self.take(&mut run, line)).collect()
    }

    /// Where lines lead from a frame. What cannot happen does not happen.
    fn end_of(&self, start: &Cursor<P>, lines: &[Timed], end_ms: Option<u64>) -> Cursor<P> {
        let mut run = start.clone();
        for line in lines {
            self.take(&mut run, line);
        }
        while end_ms.is_some_and(|end_ms| run.go_on(end_ms)) {}
        run
    }

    fn breaks(&self, lines: &[Timed], harm: Harm) -> bool {
        let end = self.end_of(self.timeline.here(), lines, harm.end_ms);
        end.properties().any(|(known, standing)| {
            let is_out = known.kind == PropertyKind::Availability && matches!(standing.told(), Finding::Broken { .. });
            known.id == harm.property && (standing.is_broken || is_out)
        })
    }

    /// Whether the same lines do no harm where the rules stand that are said to mend it.
    fn is_mended(&self, lines: &[Timed], harm: Harm) -> bool {
        self.mended.as_ref().is_none_or(|mended| !fails(&self.end_of(mended, lines, harm.end_ms), harm.property))
    }

    /// The lines that are possible when they are played from a frame.
    fn possible(&self, start: &Cursor<P>, lines: &[Timed]) -> Vec<Timed> {
        let mut run = start.clone();
        lines.iter().filter(|line| self.take(&mut run, line).is_some()).cloned().collect()
    }

    /// Whether the lines meet [`must_replay_with_fix`](Self::must_replay_with_fix).
    fn is_replayable(&self, lines: &[Timed], harm: Harm) -> bool {
        self.mended.as_ref().filter(|_| self.must_replay_with_fix).is_none_or(|mended| {
            let lines = self.possible(self.timeline.here(), lines);
            let end = self.end_of(mended, &lines, harm.end_ms);
            self.possible(mended, &lines).len() == lines.len()
                && end
                    .properties()
                    .any(|(it, standing)| it.id == harm.property && matches!(standing.told(), Finding::Holds))
        })
    }

    /// Whether the lines are a counterexample to the rules. If they fail with the fix too, `finds` counts them.
    pub fn blames_rules(&self, lines: &[Timed], harm: Harm, finds: &mut Finds) -> bool {
        let is_mended = self.is_mended(lines, harm);
        if !is_mended {
            finds.others += 1;
            finds.other.get_or_insert_with(|| self.counterexample(lines, harm));
        }
        is_mended && self.is_replayable(lines, harm)
    }

    /// Shrinks a counterexample, keeping it among the schedules that `is_allowed` accepts.
    pub fn needed(&self, lines: Vec<Timed>, harm: Harm, is_allowed: &dyn Fn(&[Timed]) -> bool) -> Vec<Timed> {
        let needed = fewest(lines, TRIES_MAX, |lines| {
            self.breaks(lines, harm)
                && self.is_mended(lines, harm)
                && self.is_replayable(lines, harm)
                && is_allowed(lines)
        });
        self.possible(self.timeline.here(), &needed)
    }

    /// The requests among some actions, as a script writes them without the target node.
    pub fn request_words(&self, actions: &[Action<P>]) -> Vec<String> {
        let words = |action: &Action<P>| match action {
            Action::Request { request, .. } => Some(P::write_request(request, self.timeline.world().roster())),
            _ => None,
        };
        actions.iter().filter_map(words).collect()
    }

    // ---- scripts ----

    /// The script that leads to the start state.
    pub fn start_script(&self) -> String {
        let script = self.head(self.scenario.title.clone(), Some(self.scenario.end_ms()));
        script.lines().filter(|line| !line.starts_with("title")).flat_map(|line| [line, "\n"]).collect()
    }

    /// The start state's script with another title and end, and without expectations.
    fn head(&self, title: String, run_ms: Option<u64>) -> String {
        let mut scenario = self.scenario.clone();
        (scenario.title, scenario.run_ms, scenario.verdict) = (title, run_ms, None);
        scenario.expectations.clear();
        let script = write_script(&scenario, self.seed, &self.timeline, &ScriptCursor::default());
        let Some(rules) = self.ladder_words() else { return script };
        let rules = format!("{:<10} {rules}", "rules");
        script.lines().flat_map(|line| [if line.starts_with("rules ") { &rules } else { line }, "\n"]).collect()
    }

    /// The scenario's rules as `ladder X -rule`, if that is shorter than listing how they differ from the defaults.
    fn ladder_words(&self) -> Option<String> {
        let info = self.scenario.info().ok()?;
        let rules = self.scenario.beginning::<P>(self.seed).ok()?.rules;
        let from_ladder = |ladder: &[&str]| {
            let is_on = |index: usize| ladder.contains(&info.rules[index].id);
            switches::<P>(info, &rules, &|index| {
                if index < info.own_len { is_on(index) } else { info.rules[index].default }
            })
        };
        // The rules that the search is about are not counted, so that they stay visible.
        let cost =
            |words: &[String]| words.iter().filter(|word| self.fix.switches().all(|(id, _)| *id != word[1..])).count();
        let ladders = info.presets.iter().map(|preset| (preset.id, from_ladder(preset.rules)));
        let (id, words) = ladders.min_by_key(|(_, words)| cost(words))?;
        let from_defaults = switches::<P>(info, &rules, &|index| info.rules[index].default);
        (cost(&words) + 1 < cost(&from_defaults))
            .then(|| format!("ladder {id} {}", words.join(" ")).trim_end().to_owned())
    }

    /// The script of a schedule, without expectations.
    fn script(&self, lines: &[Timed], what: &str, end_ms: Option<u64>) -> String {
        let title =
            if self.scenario.title.is_empty() { what.to_owned() } else { format!("{}: {what}", self.scenario.title) };
        let mut script = self.head(title, end_ms.or(lines.last().map(|(at_ms, _)| *at_ms)));
        for (frame, (at_ms, words)) in (self.timeline.position().frame + 1..).zip(lines) {
            let when = if self.is_too_late(*at_ms) { format!("frame {frame}") } else { write_duration_ms(*at_ms) };
            // Writing to a string cannot fail.
            let _ = writeln!(script, "at {when:<7} {words}");
        }
        script
    }

    /// The script of a schedule that breaks a property, with a verdict that was measured.
    pub fn counterexample(&self, lines: &[Timed], harm: Harm) -> Counterexample {
        let Harm { property, end_ms } = harm;
        let script = self.script(lines, &format!("{property} breaks"), end_ms);
        // Of several rules one may be enough.
        let singles = self.fix.by.iter().map(|id| Fix { by: vec![id.clone()], without: Vec::new() });
        let fixes = singles.filter(|fix| *fix != self.fix).chain([self.fix.clone()]).filter(|fix| !fix.is_empty());
        let is_so = |text: &String| {
            read_with(self.scenario.registry(), text, None)
                .and_then(|scenario| measure(&scenario, self.seed))
                .is_ok_and(|measured| measured.is_as_declared)
        };
        let script = fixes
            .map(|fix| format!("{script}expect     property {property}\nverdict    broken, fixed {}\n", fix.words()))
            .find(is_so)
            .unwrap_or_else(|| format!("{script}expect     broken property {property}\nverdict    broken\n"));
        let mut told = self.tell(lines, "Without it nothing breaks.", end_ms.is_none());
        for (place, line) in told.iter_mut().enumerate() {
            if self.breaks(&[&lines[..place], &lines[place + 1..]].concat(), harm) {
                "Without it the run still fails.".clone_into(&mut line.without);
            }
        }
        Counterexample { property: Some(property), lines: told, script }
    }

    /// The script of a schedule that comes to what was searched for.
    pub fn example(&self, lines: &[Timed], reach: &[String]) -> Counterexample {
        let mut script = self.script(lines, &reach.join(", "), None);
        for words in reach {
            script.push_str(&format!("{:<10} {words}\n", "expect"));
        }
        script.push_str("verdict    holds\n");
        let lines = self.tell(lines, "Without it the run does not come to that.", true);
        Counterexample { property: None, lines, script }
    }

    /// What each line does, and what would become of the run without it: the first later line that then does something
    /// else, or `rest` if none does.
    fn tell(&self, lines: &[Timed], rest: &str, is_at_once: bool) -> Vec<ScheduleLine> {
        let (told, actions) = (self.sentences(lines, None), self.actions(lines));
        let line = |(place, (at_ms, words)): (usize, &Timed)| {
            let without = self.sentences(lines, Some(place));
            let other = told.iter().zip(&without).skip(place + 1).find_map(|pair| match pair {
                (Some(told), None) => Some(format!("Without it this does not happen: {told}")),
                (Some(told), Some(other)) if told != other => Some(format!("Without it: {other}")),
                _ => None,
            });
            ScheduleLine {
                words: words.clone(),
                sentence: told[place].clone().unwrap_or_default(),
                without: other.unwrap_or_else(|| rest.to_owned()),
                before: actions.get(place..).filter(|_| is_at_once).map(|left| self.crossroads(place, *at_ms, left)),
            }
        };
        lines.iter().enumerate().map(line).collect()
    }

    fn crossroads(&self, place: usize, time_ms: u64, left: &[Action<P>]) -> Crossroads {
        let used = Scope::used_by(left);
        Crossroads {
            frame: self.timeline.position().frame + place,
            time_ms,
            steps: Budget::ALL.map(|budget| (budget.word().to_owned(), used.of(budget))).into(),
            requests: self.request_words(left),
        }
    }

    /// What each line does in the run without one of them; nothing where it cannot happen.
    pub fn sentences(&self, lines: &[Timed], without: Option<usize>) -> Vec<Option<String>> {
        let mut run = self.timeline.here().clone();
        let tell = |(place, line)| {
            if Some(place) == without {
                return None;
            }
            self.take(&mut run, line)?;
            let step = run.step()?;
            let (sentence, reasons) = explain(step, run.world());
            // A node first takes the later term, and what matters is that it then votes.
            Some(match reasons.first().filter(|_| step.notes.len() > 1 && step.envelope.is_some()) {
                Some(second) => format!("{sentence} {}", second.text),
                None => sentence,
            })
        };
        lines.iter().enumerate().map(tell).collect()
    }
}

/// The words `+rule` and `-rule` that lead from `was_on` to `rules`.
fn switches<P: Model>(info: &ProtocolInfo, rules: &P::Rules, was_on: &dyn Fn(usize) -> bool) -> Vec<String> {
    let changed = (0..info.rules.len()).filter(|index| P::is_on(rules, *index) != was_on(*index));
    changed.map(|index| format!("{}{}", if was_on(index) { '-' } else { '+' }, info.rules[index].id)).collect()
}

pub(super) fn plain(error: CheckError) -> Diagnostic {
    Diagnostic::plain(error.to_string())
}

/// Everything that is due before a time happens.
fn go_until<P: Model>(run: &mut Cursor<P>, at_ms: u64) {
    while at_ms > 0 && run.go_on(at_ms - 1) {}
}
