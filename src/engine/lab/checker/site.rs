//! Where a search begins: a scenario comes in and is played. Lines that a search has found are tried out there, with
//! the rules as they are and mended, and go out as a script.

use std::fmt::Write;
use std::rc::Rc;

use super::goal::Reach;
use super::inquiry::{Counterexample, Crossroads, Finds, Inquiry, ScheduleLine};
use crate::check::{Budget, CheckError, Goal, Question, Scope, fails, fewest};
use crate::info::PropertyKind;
use crate::lab::words::explain;
use crate::model::Model;
use crate::model::Presentation;
use crate::node::write_duration_ms;
use crate::scenario::{
    Diagnostic, Fix, Scenario, ScriptCursor, measure, play, play_up_to, read_with, write_action, write_script,
};
use crate::timeline::{Cursor, Timeline};
use crate::world::Action;

/// How often a schedule is played to see which of its lines are needed.
const TRIES_MAX: usize = 400;

/// A frame, and the same frame with other rules.
pub(super) struct Site<P: Presentation> {
    scenario: Scenario,
    seed: u64,
    pub timeline: Timeline<P>,
    fix: Fix,
    /// The same frame with the rules that are said to mend it.
    mended: Option<Cursor<P>>,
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
        let mut site = Self { scenario, seed, timeline, fix, mended: None };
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
    pub fn question(&self, inquiry: &Inquiry) -> Result<Question<P>, Diagnostic> {
        let Inquiry { scope, first, lines_max, bytes_max, .. } = *inquiry;
        let reach = (!inquiry.reach.is_empty()).then(|| Reach::read(&self.timeline, &inquiry.reach)).transpose()?;
        let properties = match &reach {
            Some(reach) => reach.properties(self.timeline.world()),
            None => self.properties(inquiry, |kind| kind == PropertyKind::Safety)?,
        };
        // An answer that is waited for has to be asked for, within the requests that the scope has.
        let mut asks: Vec<String> = inquiry.requests.iter().take(scope.of(Budget::Requests).into()).cloned().collect();
        let awaited: Vec<String> = reach.iter().flat_map(Reach::requests).cloned().collect();
        let missing: Vec<String> = awaited.iter().filter(|request| !asks.contains(request)).cloned().collect();
        let room = usize::from(scope.of(Budget::Requests)).saturating_sub(missing.len());
        while asks.len() > room
            && let Some(last) = asks.iter().rposition(|request| !awaited.contains(request))
        {
            asks.remove(last);
        }
        asks.extend(missing);
        let goal = reach.map(|reach| Rc::new(reach) as Rc<dyn Goal<P>>);
        let mut requests = self.requests(&asks)?;
        requests.truncate(scope.of(Budget::Requests).into());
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
    fn take(&self, run: &mut Cursor<P>, (at_ms, words): &Timed) -> Option<Action<P>> {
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
        end.properties().any(|(known, standing)| known.id == harm.property && standing.is_broken)
    }

    /// Whether the same lines do no harm where the rules stand that are said to mend it.
    fn is_mended(&self, lines: &[Timed], harm: Harm) -> bool {
        self.mended.as_ref().is_none_or(|mended| !fails(&self.end_of(mended, lines, harm.end_ms), harm.property))
    }

    /// Whether the rules are at fault for what some lines do. If not, the lines are counted among the others.
    pub fn blames_rules(&self, lines: &[Timed], harm: Harm, finds: &mut Finds) -> bool {
        let is_mended = self.is_mended(lines, harm);
        if !is_mended {
            finds.others += 1;
            finds.other.get_or_insert_with(|| self.counterexample(lines, harm));
        }
        is_mended
    }

    /// Leaves out each line without which the rules still do the harm.
    pub fn needed(&self, lines: Vec<Timed>, harm: Harm) -> Vec<Timed> {
        let mut needed = fewest(lines, TRIES_MAX, |lines| self.breaks(lines, harm) && self.is_mended(lines, harm));
        let mut run = self.timeline.here().clone();
        needed.retain(|line| self.take(&mut run, line).is_some());
        needed
    }

    // ---- scripts ----

    /// The script of a schedule, without what is expected of it.
    fn script(&self, lines: &[Timed], what: &str, end_ms: Option<u64>) -> String {
        let mut scenario = self.scenario.clone();
        scenario.title = format!("{}: {what}", scenario.title);
        (scenario.run_ms, scenario.verdict) = (end_ms.or(lines.last().map(|(at_ms, _)| *at_ms)), None);
        scenario.expectations.clear();
        let mut script = write_script(&scenario, self.seed, &self.timeline, &ScriptCursor::default());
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
        let request = |action: &Action<P>| match action {
            Action::Request { request, .. } => Some(P::write_request(request, self.timeline.world().roster())),
            _ => None,
        };
        let used = Scope::used_by(left);
        Crossroads {
            frame: self.timeline.position().frame + place,
            time_ms,
            steps: Budget::ALL.map(|budget| (budget.word().to_owned(), used.of(budget))).into(),
            requests: left.iter().filter_map(request).collect(),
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

pub(super) fn plain(error: CheckError) -> Diagnostic {
    Diagnostic::plain(error.to_string())
}

/// Everything that is due before a time happens.
fn go_until<P: Model>(run: &mut Cursor<P>, at_ms: u64) {
    while at_ms > 0 && run.go_on(at_ms - 1) {}
}
