//! Searches without type parameters, for a terminal or a worker to hold: a scenario and a question come in; how far the
//! search is and what it has found, as a script that plays it, go out.
//!
//! A find is a script that plays broken. Where rules are said to be at fault, the same lines must do no harm once these
//! rules stand otherwise; a line that cannot happen then is left out, as where a line is struck.

use std::fmt::Write;

use serde::Serialize;

use super::words::explain;
use crate::check::{
    BYTES_MAX, CheckError, Conclusion, Failure, Find, Goal, Growing, Interventions, Plan, Question, Scope,
    SearchProgress, Tried, fewest,
};
use crate::node::{Demand, Finding, Protocol, RuleBook, write_duration_ms};
use crate::protocol::{self, Visitor};
use crate::scenario::{
    Condition, Diagnostic, Fix, Scenario, ScriptCursor, measure, play, read, write_action, write_script,
};
use crate::timeline::{Cursor, Timeline};
use crate::view::{Exhibit, Opening};
use crate::world::{Action, World};

/// How often a schedule is played to see which of its lines are needed.
const TRIES_MAX: usize = 400;

/// What is asked about the frame at which a scenario ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Inquiry {
    /// What may happen.
    pub scope: Scope,
    /// The ids of properties of which none may break; empty for all that can.
    pub properties: Vec<String>,
    /// What clients ask, in the words of a script without the node that is asked. Empty for what the protocol offers to
    /// try first.
    pub requests: Vec<String>,
    /// What nodes must show at once in the run that is searched for, in the words behind `expect`; empty where a
    /// failure is.
    pub reach: Vec<String>,
    /// The most lines of a schedule.
    pub lines_max: u32,
    /// The most memory, in bytes.
    pub bytes_max: usize,
    /// The rules that are said to be at fault, as a verdict names what mends a run.
    pub fix: Fix,
}

impl Default for Inquiry {
    fn default() -> Self {
        Self {
            scope: Scope::default(),
            properties: Vec::new(),
            requests: Vec::new(),
            reach: Vec::new(),
            lines_max: u32::MAX,
            bytes_max: BYTES_MAX,
            fix: Fix::default(),
        }
    }
}

/// A schedule that breaks a property, or comes to what was searched for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "HuntFound"))]
pub struct Counterexample {
    /// The property that breaks; `None` where no failure was searched for.
    pub property: Option<&'static str>,
    /// What happens that would not happen by itself, a line a step.
    pub lines: Vec<ScheduleLine>,
    /// A scenario that plays it.
    pub script: String,
}

/// A line of a schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "HuntLine"))]
pub struct ScheduleLine {
    /// As a script has it.
    pub words: String,
    /// What it does, in a sentence.
    pub told: String,
    /// What becomes of the run without it, in a sentence.
    pub without: String,
}

/// A search that tries all that can happen while time stands still.
pub trait Searcher {
    /// Goes on for at most so many states. `Some` once it has ended.
    fn advance(&mut self, states_max: usize) -> Option<Conclusion>;

    /// How far it is.
    fn progress(&self) -> SearchProgress;

    /// What would be said if it ended here.
    fn judge(&self) -> Conclusion;

    /// The shortest schedule so far.
    fn counterexample(&self) -> Option<&Counterexample>;
}

/// A search that puts interventions into the run that goes by itself.
pub trait Disturber {
    /// Goes on for about so many events. `true` once a schedule is found.
    fn advance(&mut self, events_max: u64) -> bool;

    /// How far it is.
    fn tried(&self) -> Tried;

    /// How many schedules break a property whatever the rules are that were asked about.
    fn others(&self) -> u64;

    /// The first that was found.
    fn counterexample(&self) -> Option<&Counterexample>;
}

/// Plays a scenario to its end and begins there to try all that can happen.
///
/// # Errors
/// A scenario that cannot be played, or a question that cannot be asked there.
pub fn search(scenario: &Scenario, seed: u64, inquiry: &Inquiry) -> Result<Box<dyn Searcher>, Diagnostic> {
    let visited = protocol::visit(scenario.module.key, Open { scenario, seed, inquiry });
    visited.unwrap_or_else(|| Err(Diagnostic::absent(scenario.module)))
}

/// Plays a scenario to its end and begins there to disturb the run. `window_ms`: for so long.
///
/// # Errors
/// As [`search`].
pub fn disturb(
    scenario: &Scenario,
    seed: u64,
    inquiry: &Inquiry,
    window_ms: u64,
) -> Result<Box<dyn Disturber>, Diagnostic> {
    let visited = protocol::visit(scenario.module.key, Disturb { open: Open { scenario, seed, inquiry }, window_ms });
    visited.unwrap_or_else(|| Err(Diagnostic::absent(scenario.module)))
}

/// Where a search begins if nobody names a place, the earliest first.
pub fn openings(module: &str) -> &'static [Opening] {
    protocol::visit(module, Openings).unwrap_or_default()
}

/// Whether a rule is on where a scenario begins.
pub fn is_on(scenario: &Scenario, rule: &str) -> bool {
    protocol::visit(scenario.module.key, IsOn { scenario, rule }).unwrap_or_default()
}

struct IsOn<'s> {
    scenario: &'s Scenario,
    rule: &'s str,
}

impl Visitor for IsOn<'_> {
    type Out = bool;
    fn visit<P: Exhibit>(self) -> bool {
        let place = P::Rules::find(self.rule);
        let beginning = self.scenario.beginning::<P>(0);
        place.is_some_and(|place| beginning.is_ok_and(|beginning| beginning.rules.is_on(place)))
    }
}

struct Openings;

impl Visitor for Openings {
    type Out = &'static [Opening];
    fn visit<P: Exhibit>(self) -> Self::Out {
        P::openings()
    }
}

struct Open<'s> {
    scenario: &'s Scenario,
    seed: u64,
    inquiry: &'s Inquiry,
}

impl Visitor for Open<'_> {
    type Out = Result<Box<dyn Searcher>, Diagnostic>;
    fn visit<P: Exhibit>(self) -> Self::Out {
        let Inquiry { scope, lines_max, bytes_max, .. } = *self.inquiry;
        let site = Site::<P>::new(&self)?;
        let goal = site.goal(&self.inquiry.reach)?;
        let properties = match goal {
            Some(_) => Vec::new(),
            None => site.properties(self.inquiry, |demand| matches!(demand, Demand::Always))?,
        };
        let requests = site.requests(self.inquiry)?;
        let question = Question { scope, properties, goal, requests, lines_max, bytes_max, ..Question::default() };
        let growing = Growing::new(site.timeline.here(), question).map_err(plain)?;
        Ok(Box::new(Search { site, growing, reach: self.inquiry.reach.clone(), found: None }))
    }
}

struct Disturb<'s> {
    open: Open<'s>,
    window_ms: u64,
}

impl Visitor for Disturb<'_> {
    type Out = Result<Box<dyn Disturber>, Diagnostic>;
    fn visit<P: Exhibit>(self) -> Self::Out {
        let inquiry = self.open.inquiry;
        let site = Site::<P>::new(&self.open)?;
        let properties = site.properties(inquiry, |demand| !matches!(demand, Demand::Serves(_)))?;
        let requests = site.requests(inquiry)?;
        let plan = Plan { properties, requests, window_ms: self.window_ms, ..Plan::default() };
        let interventions = Interventions::new(site.timeline.here(), plan).map_err(plain)?;
        Ok(Box::new(Disturbed { site, interventions, others: 0, found: None }))
    }
}

fn plain(error: CheckError) -> Diagnostic {
    Diagnostic::plain(error.to_string())
}

/// Where a search begins, and where the same lines are tried with other rules.
struct Site<P: Exhibit> {
    scenario: Scenario,
    seed: u64,
    timeline: Timeline<P>,
    fix: Fix,
    /// The same frame with the rules that are said to mend it.
    mended: Option<Cursor<P>>,
}

/// A line of a schedule, and when it comes.
type Timed = (u64, String);

impl<P: Exhibit> Site<P> {
    fn new(open: &Open<'_>) -> Result<Self, Diagnostic> {
        let (seed, fix) = (open.seed, open.inquiry.fix.clone());
        let timeline = play::<P>(open.scenario, seed)?.timeline;
        let mended = (!fix.is_empty()).then(|| play::<P>(&open.scenario.mended::<P>(&fix), seed)).transpose()?;
        let mended = mended.map(|played| played.timeline.here().clone());
        Ok(Self { scenario: open.scenario.clone(), seed, timeline, fix, mended })
    }

    fn properties(
        &self,
        inquiry: &Inquiry,
        may_be: impl Fn(&Demand<P>) -> bool,
    ) -> Result<Vec<&'static str>, Diagnostic> {
        let known = |id: &String| {
            let found = P::properties().iter().find(|property| property.id == *id);
            found.map(|property| property.id).ok_or_else(|| plain(CheckError::NoSuchProperty(id.clone())))
        };
        if !inquiry.properties.is_empty() {
            return inquiry.properties.iter().map(known).collect();
        }
        let broken = |id: &str| {
            let mut standings = self.timeline.standings().iter().zip(P::properties());
            standings.any(|(standing, property)| property.id == id && standing.is_broken)
        };
        let all = P::properties().iter().filter(|property| may_be(&property.demand) && !broken(property.id));
        let all: Vec<&'static str> = all.map(|property| property.id).collect();
        if all.is_empty() {
            return Err(Diagnostic::plain("All that could break is broken already. Begin at an earlier moment."));
        }
        Ok(all)
    }

    fn requests(&self, inquiry: &Inquiry) -> Result<Vec<P::Request>, Diagnostic> {
        let read = |words: &str| {
            let words: Vec<&str> = words.split_whitespace().collect();
            P::read_request(&words, self.timeline.world().roster()).map_err(Diagnostic::plain)
        };
        if inquiry.requests.is_empty() {
            // An example may name a node that is not there.
            let examples = P::requests().iter().map(|form| form.example).filter(|example| !example.is_empty());
            return Ok(examples.filter_map(|example| read(example).ok()).collect());
        }
        inquiry.requests.iter().map(|words| read(words)).collect()
    }

    /// What the run is to come to, if that is asked for and not so already.
    fn goal(&self, reach: &[String]) -> Result<Option<Goal<P>>, Diagnostic> {
        let world = self.timeline.world();
        let conditions = reach.iter().map(|words| Condition::read(world, words)).collect::<Result<Vec<_>, _>>()?;
        if conditions.is_empty() {
            return Ok(None);
        }
        if conditions.iter().all(|condition| condition.holds(world)) {
            return Err(Diagnostic::plain("That is so already where the search begins."));
        }
        Ok(Some(Goal::new(move |world: &World<P>| conditions.iter().all(|condition| condition.holds(world)))))
    }

    /// Whether the same lines do no harm where the rules stand that are said to mend it. A line that cannot happen
    /// there is left out.
    fn is_mended(&self, lines: &[Timed], property: &str, end_ms: u64) -> bool {
        let Some(mended) = &self.mended else { return true };
        let mut run = mended.clone();
        for (at_ms, words) in lines {
            go_until(&mut run, *at_ms);
            if let Ok(action) = self.scenario.read_line(run.world(), words) {
                // What cannot happen there does not happen.
                _ = run.take(*at_ms, action);
            }
        }
        while run.go_on(end_ms) {}
        let mut standings = run.standings().iter().zip(P::properties());
        let fails = |finding: &Finding<P>| matches!(finding, Finding::Broken { .. });
        !standings.any(|(standing, known)| known.id == property && fails(&standing.finding))
    }

    /// The script of a schedule, without what is expected of it.
    fn script(&self, lines: &[Timed], what: &str, end_ms: u64) -> String {
        let mut scenario = self.scenario.clone();
        scenario.title = format!("{}: {what}", scenario.title);
        (scenario.run_ms, scenario.verdict) = (Some(end_ms), None);
        scenario.expectations.clear();
        let mut script = write_script(&scenario, self.seed, &self.timeline, &ScriptCursor::default());
        let mut line = |head: &str, rest: &str| {
            // Writing to a string cannot fail.
            let _ = writeln!(script, "{head:<10} {rest}");
        };
        for (at_ms, words) in lines {
            line(&format!("at {}", write_duration_ms(*at_ms)), words);
        }
        script
    }

    /// The script of a schedule that breaks a property, with a verdict that was measured.
    fn counterexample(&self, lines: &[Timed], property: &'static str, end_ms: u64) -> Counterexample {
        let script = self.script(lines, &format!("{property} breaks"), end_ms);
        let mended = format!("{script}expect     property {property}\nverdict    broken, fixed {}\n", self.fix.words());
        let measured = read(&mended).and_then(|scenario| measure(&scenario, self.seed));
        let script = if !self.fix.is_empty() && measured.is_ok_and(|measured| measured.is_as_declared) {
            mended
        } else {
            format!("{script}expect     broken property {property}\nverdict    broken\n")
        };
        Counterexample { property: Some(property), lines: self.tell(lines, "Without it nothing breaks."), script }
    }

    /// The script of a schedule that comes to what was searched for.
    fn example(&self, lines: &[Timed], reach: &[String], end_ms: u64) -> Counterexample {
        let mut script = self.script(lines, &reach.join(", "), end_ms);
        for words in reach {
            script.push_str(&format!("{:<10} {words}\n", "expect"));
        }
        script.push_str("verdict    holds\n");
        Counterexample { property: None, lines: self.tell(lines, "Without it the run does not come to that."), script }
    }

    /// What each line does, and what would become of the run without it: the first later line that then does something
    /// else, or `rest` if none does.
    fn tell(&self, lines: &[Timed], rest: &str) -> Vec<ScheduleLine> {
        let told = self.told(lines, None);
        let line = |(place, (_, words)): (usize, &Timed)| {
            let without = self.told(lines, Some(place));
            let other = told.iter().zip(&without).skip(place + 1).find_map(|pair| match pair {
                (Some(told), None) => Some(format!("Without it this does not happen: {told}")),
                (Some(told), Some(other)) if told != other => Some(format!("Without it: {other}")),
                _ => None,
            });
            let told = told[place].clone().unwrap_or_default();
            ScheduleLine { words: words.clone(), told, without: other.unwrap_or_else(|| rest.to_owned()) }
        };
        lines.iter().enumerate().map(line).collect()
    }

    /// What each line does in the run without one of them; nothing where it cannot happen.
    fn told(&self, lines: &[Timed], without: Option<usize>) -> Vec<Option<String>> {
        let mut run = self.timeline.here().clone();
        let mut tell = |(place, (at_ms, words)): (usize, &Timed)| {
            if Some(place) == without {
                return None;
            }
            go_until(&mut run, *at_ms);
            let action = self.scenario.read_line(run.world(), words).ok()?;
            run.take(*at_ms, action).ok()?;
            run.step().map(|step| explain(step, run.world()).0)
        };
        lines.iter().enumerate().map(&mut tell).collect()
    }
}

/// Everything that is due before a time happens.
fn go_until<P: Protocol>(run: &mut Cursor<P>, at_ms: u64) {
    while run.next_ms().is_some_and(|next_ms| next_ms < at_ms) {
        run.go_on(at_ms);
    }
}

struct Search<P: Exhibit> {
    site: Site<P>,
    reach: Vec<String>,
    growing: Growing<P>,
    found: Option<Counterexample>,
}

impl<P: Exhibit> Searcher for Search<P> {
    fn advance(&mut self, states_max: usize) -> Option<Conclusion> {
        let conclusion = self.growing.advance(states_max);
        // Only a shorter one takes the place of another.
        if let Some(find) = self.growing.find()
            && self.found.as_ref().is_none_or(|found| found.lines.len() > find.lines.len())
        {
            self.found = self.write(find);
        }
        conclusion
    }

    fn progress(&self) -> SearchProgress {
        self.growing.progress()
    }

    fn judge(&self) -> Conclusion {
        self.growing.judge()
    }

    fn counterexample(&self) -> Option<&Counterexample> {
        self.found.as_ref()
    }
}

impl<P: Exhibit> Search<P> {
    /// What was found, in the words of a script.
    fn write(&self, find: &Find<P>) -> Option<Counterexample> {
        let mut run = find.start.clone();
        // What a script does at a time comes before what is due then: where something has just happened, a moment
        // later.
        let now_ms = run.world().now_ms();
        let last = self.site.timeline.entry(self.site.timeline.position().frame);
        let at_ms = now_ms + u64::from(last.is_some_and(|entry| entry.line.is_none() && entry.at_ms == now_ms));
        let mut lines = Vec::new();
        for action in &find.lines {
            lines.push((at_ms, write_action(run.world(), action)));
            run.take(at_ms, action.clone()).ok()?;
        }
        Some(match find.property {
            Some(property) => self.site.counterexample(&lines, property, at_ms),
            None => self.site.example(&lines, &self.reach, at_ms),
        })
    }
}

struct Disturbed<P: Exhibit> {
    site: Site<P>,
    interventions: Interventions<P>,
    others: u64,
    found: Option<Counterexample>,
}

impl<P: Exhibit> Disturber for Disturbed<P> {
    fn advance(&mut self, events_max: u64) -> bool {
        if self.found.is_none()
            && let Some(failure) = self.interventions.advance(events_max)
        {
            self.judge(&failure);
        }
        self.found.is_some()
    }

    fn tried(&self) -> Tried {
        self.interventions.tried()
    }

    fn others(&self) -> u64 {
        self.others
    }

    fn counterexample(&self) -> Option<&Counterexample> {
        self.found.as_ref()
    }
}

impl<P: Exhibit> Disturbed<P> {
    /// Keeps a failure if the rules are at fault, with no line that it does not need.
    fn judge(&mut self, failure: &Failure<P>) {
        let Failure { property, interventions, end_ms } = failure;
        let actions: Vec<(u64, Action<P>)> =
            interventions.iter().map(|put_in| (put_in.at_ms, put_in.action.clone())).collect();
        let Some(lines) = self.words(&actions) else { return };
        if !self.site.is_mended(&lines, property, *end_ms) {
            self.others += 1;
            return;
        }
        let breaks =
            |lines: &[Timed]| self.breaks(lines, property, *end_ms) && self.site.is_mended(lines, property, *end_ms);
        let lines = fewest(lines, TRIES_MAX, &breaks);
        self.found = Some(self.site.counterexample(&lines, property, *end_ms));
    }

    /// The lines of a script for what was put into a run.
    fn words(&self, actions: &[(u64, Action<P>)]) -> Option<Vec<Timed>> {
        let mut run = self.site.timeline.here().clone();
        let mut lines = Vec::new();
        for (at_ms, action) in actions {
            go_until(&mut run, *at_ms);
            lines.push((*at_ms, write_action(run.world(), action)));
            run.take(*at_ms, action.clone()).ok()?;
        }
        Some(lines)
    }

    /// Whether these lines alone still break the property.
    fn breaks(&self, lines: &[Timed], property: &str, end_ms: u64) -> bool {
        let mut run = self.site.timeline.here().clone();
        for (at_ms, words) in lines {
            go_until(&mut run, *at_ms);
            let action = self.site.scenario.read_line(run.world(), words);
            if action.is_err() || action.is_ok_and(|action| run.take(*at_ms, action).is_err()) {
                return false;
            }
        }
        while run.go_on(end_ms) {}
        let mut standings = run.standings().iter().zip(P::properties());
        standings.any(|(standing, known)| known.id == property && standing.is_broken)
    }
}
