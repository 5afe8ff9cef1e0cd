//! The two searches in which time stands still. Random walks find a counterexample early and shorten it; the exhaustive
//! search proves that no shorter one exists.

use std::cell::OnceCell;
use std::rc::Rc;

use super::config::{Findings, SearchConfig};
use super::explorer::Cluster;
use super::report::Bounds;
use super::requests::sent_in;
use super::start_point::{StartPoint, plain};
use crate::check::{Budget, Conclusion, DeepeningSearch, RandomSearch, Reduction, Scope, SearchProgress, Tuning};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::Presentation;
use crate::scenario::{Diagnostic, Scenario, Shortest};
use crate::system_model::{FaultKind, FaultSet};
use crate::timed::control::Control;
use crate::timed::reach::Sample;
use crate::timed::runner::Violation;
use crate::timed::{Coverage, Line, Outcome, Reason};

/// A walk that is up to this many steps longer than the best counterexample may still shrink below it.
const SPARE_LINES: usize = 2;
/// A protocol that elects no leader and commits nothing within this many events is taken to have no such notions.
const PROBE_EVENTS: usize = 200;

/// The exhaustive search and the random walks from one start state, while time stands still.
pub trait Searcher {
    /// Expands at most `states_max` states. Returns the conclusion once the exhaustive search has ended.
    fn advance(&mut self, states_max: usize) -> Option<Conclusion>;

    /// Makes about `moves_max` random moves, and returns the total so far.
    fn walk(&mut self, moves_max: u64) -> u64;

    /// The requests that clients send, in this order.
    fn requests(&self) -> &[String];

    /// The progress of the exhaustive search.
    fn progress(&self) -> SearchProgress;

    /// The conclusion if the search ended now.
    fn judge(&self) -> Conclusion;

    /// What it has found so far.
    fn finds(&self) -> &Findings;

    /// The bounds within which its conclusion holds, if it reports any.
    fn bounds(&self) -> Option<Bounds> {
        None
    }

    /// Why a complete search within the bounds proves nothing, if that is so.
    fn vacuity(&self) -> Option<String> {
        None
    }

    /// The goals that its states have reached, and those that they have missed.
    fn sample(&self) -> Sample {
        Sample::default()
    }

    /// The faults that its steps so far stand for.
    fn tried(&self) -> FaultSet {
        FaultSet::NONE
    }

    /// The faults that the protocol's model excludes.
    fn excluded(&self) -> FaultSet {
        FaultSet::NONE
    }

    /// Sets the threads and reductions of the exhaustive search; the default is [`Tuning::default`]. Call it before the
    /// first `advance`.
    fn tune(&mut self, _tuning: Tuning) {}
}

/// Plays a scenario and starts the untimed searches at its end.
///
/// # Errors
/// A scenario that cannot be played, or a configuration that does not apply to it.
pub fn search(scenario: &Scenario, seed: u64, config: &SearchConfig) -> Result<Box<dyn Searcher>, Diagnostic> {
    search_from(Rc::new(StartPoint::new(scenario, seed, config)?), config, true)
}

/// The same from a start state that is already played. Unless `is_ordered`, requests come in any order and may repeat.
pub(super) fn search_from(
    point: Rc<StartPoint>,
    config: &SearchConfig,
    is_ordered: bool,
) -> Result<Box<dyn Searcher>, Diagnostic> {
    let (question, list) = point.question(config, is_ordered)?;
    let config = SearchConfig { scope: question.scope, ..config.clone() };
    let roster = point.timeline.world().roster();
    let requests = question.requests.iter().map(|request| Erased::write_request(request, roster)).collect();
    let properties = question.properties.clone();
    let mut exhaustive = DeepeningSearch::new(point.timeline.here(), question.clone()).map_err(plain)?;
    let mut walks = RandomSearch::new(point.timeline.here(), question, 1).map_err(plain)?;
    if !is_ordered {
        exhaustive.set_request_rows(list.rows);
        walks.set_request_rows(list.rows);
    }
    let mut coverage = Coverage::new(&point.scenario, &properties, point.scenario.info()?.proof.ask, true);
    if !config.reach.is_empty() {
        coverage.clear_conditions();
    }
    coverage.see_conditions(point.timeline.here());
    exhaustive.look_for(coverage.unreached());
    let mut searcher = Box::new(Untimed {
        coverage,
        unreachable: OnceCell::new(),
        point,
        config,
        requests,
        request_forms: list.forms,
        properties,
        is_ordered,
        exhaustive,
        walks,
        finds: Findings::default(),
        exhaustive_lines: usize::MAX,
        differs: false,
        has_leaders: OnceCell::new(),
    });
    searcher.tune(Tuning::default());
    Ok(searcher)
}

/// Whether a search has ended as a script expects. Without an expectation, that is without a counterexample.
pub fn outcome_of(searcher: &dyn Searcher, expected: Option<Shortest>) -> Outcome {
    let found = searcher.finds().found.as_ref().map(|found| found.lines.len() as u32);
    let expected = if let Some(Shortest::Lines(steps)) = expected { Some(steps) } else { None };
    match searcher.judge() {
        Conclusion::Differs => Outcome::Violated(()),
        _ if found.is_some_and(|found| expected.is_none_or(|expected| found < expected)) => Outcome::Violated(()),
        Conclusion::Shortest | Conclusion::None | Conclusion::NothingToSee if found != expected => {
            Outcome::Violated(())
        }
        Conclusion::NothingToSee => Outcome::Undecided(Reason::NothingChecked),
        Conclusion::None if searcher.vacuity().is_some() => Outcome::Undecided(Reason::NothingChecked),
        Conclusion::Shortest | Conclusion::None => Coverage::default().conclude(searcher.progress().states),
        _ => Outcome::Undecided(Reason::Incomplete),
    }
}

struct Untimed {
    point: Rc<StartPoint>,
    config: SearchConfig,
    /// The question's requests, as in a script.
    requests: Vec<String>,
    request_forms: Vec<String>,
    properties: Vec<&'static str>,
    is_ordered: bool,
    exhaustive: DeepeningSearch<Erased>,
    walks: RandomSearch<Erased>,
    finds: Findings,
    /// The length of the last schedule that `exhaustive` found.
    exhaustive_lines: usize,
    /// Whether the simulator disagreed with a random walk.
    differs: bool,
    has_leaders: OnceCell<bool>,
    /// That of the start state.
    coverage: Coverage,
    unreachable: OnceCell<Option<String>>,
}

impl Searcher for Untimed {
    fn advance(&mut self, states_max: usize) -> Option<Conclusion> {
        let conclusion = self.exhaustive.advance(states_max);
        if let Some(find) = self.exhaustive.find().filter(|find| find.lines.len() < self.exhaustive_lines) {
            self.exhaustive_lines = find.lines.len();
            self.keep(self.point.words_at_once(&find.lines), find.property, false);
        }
        conclusion.map(|_| self.judge())
    }

    fn walk(&mut self, moves_max: u64) -> u64 {
        match self.walks.advance(moves_max) {
            Ok(Some(find)) if find.lines.len().saturating_sub(SPARE_LINES) < self.best_lines() => {
                self.keep(self.point.words_at_once(&find.lines), find.property, self.config.first.is_none());
            }
            Ok(_) => {}
            Err(_) => self.differs = true,
        }
        self.walks.moves()
    }

    fn requests(&self) -> &[String] {
        &self.requests
    }

    fn progress(&self) -> SearchProgress {
        self.exhaustive.progress()
    }

    fn judge(&self) -> Conclusion {
        let proved = self.exhaustive.proved_lines();
        match self.exhaustive.conclusion() {
            conclusion if self.differs || conclusion == Conclusion::Differs => Conclusion::Differs,
            Conclusion::NothingToSee if !self.has_leaders.get_or_init(|| self.has_leaders_or_commits()) => {
                Conclusion::None
            }
            conclusion if self.best_lines() <= self.exhaustive_lines => conclusion,
            // The shortest schedule also fails with the fix, and the proof ends there.
            _ if self.finds.found.is_some() => Conclusion::Short { proved },
            _ => Conclusion::NoneUpTo(proved),
        }
    }

    fn finds(&self) -> &Findings {
        &self.finds
    }

    fn vacuity(&self) -> Option<String> {
        let info = self.point.scenario.info().ok().filter(|_| self.config.reach.is_empty())?;
        let model = info.system_model();
        let is_own = |id| !info.workload.robust_properties.contains(id);
        let has_invariant = info.properties.iter().any(|it| it.kind == PropertyKind::Safety && is_own(&it.id));
        let takes_values = info.requests.iter().any(|form| form.line.replace("{node}", "").contains('{'));
        let requests = self.requests.len().min(self.config.scope.of(Budget::Requests).into());
        let is_plugin = info.loaded.is_some();
        let why = if is_plugin && !has_invariant {
            Some("the protocol has no invariant, so the search could only have found a step that fails. Declare one")
        } else if is_plugin && !self.exhaustive.has_news() && !self.exhaustive.has_timed_timers() {
            Some("within the bounds no step changes what the invariants see. Raise --timers or --requests")
        } else if is_plugin && takes_values && requests < 2 && sent_in(&self.point.timeline).next().is_none() {
            Some(
                "within the bounds there are no two different requests that could conflict. Raise --requests, or add \
                 a --request",
            )
        } else if self.exhaustive.has_timed_timers() || model.has_timing {
            Some(
                "the protocol depends on time, which stands still in the exhaustive search. Rely on timed runs, \
                 with “find --time-limit” or “swarm”",
            )
        } else if is_plugin && self.exhaustive.has_free_timers() && self.config.scope.of(Budget::Timers) == 0 {
            Some("within the bounds none of the protocol's timers can fire. Raise --timers")
        } else {
            None
        };
        why.map(str::to_owned).or_else(|| self.unjudged(is_plugin))
    }

    fn sample(&self) -> Sample {
        Sample { nodes: Some(self.point.timeline.world().roster().len()), ..self.explored().sample() }
    }

    fn tried(&self) -> FaultSet {
        let mut tried = self.exhaustive.tried();
        tried.add(self.walks.tried());
        tried
    }

    fn excluded(&self) -> FaultSet {
        self.point.timeline.world().system_model().excluded
    }

    fn tune(&mut self, mut tuning: Tuning) {
        let roster = self.point.timeline.world().roster();
        // A request such as `remove b` distinguishes one node from the others.
        if self.requests.iter().flat_map(|it| it.split_whitespace()).any(|word| roster.find(word).is_some()) {
            tuning.reduction = tuning.reduction.min(Reduction::Pruning);
        }
        self.exhaustive.tune(tuning);
    }

    fn bounds(&self) -> Option<Bounds> {
        let scope = if let Conclusion::ShortestWithin(part) = self.judge() { part } else { self.config.scope };
        let mut requests = self.requests.clone();
        let mut requests_max = scope.of(Budget::Requests);
        if self.is_ordered || requests_max == 0 || requests.is_empty() {
            requests.truncate(requests_max.into());
            requests_max = requests.len() as u8;
        }
        let steps = |budget| if budget == Budget::Requests { requests_max } else { scope.of(budget) };
        let model = self.point.timeline.world().system_model();
        Some(Bounds {
            nodes: self.point.timeline.world().roster().len(),
            deliveries: match (model.excluded.contains(FaultKind::Delay), model.has_ordered_links) {
                (true, _) => "any deliveries, in the order in which the messages were sent",
                (_, true) => "any deliveries that keep the order of each link",
                _ => "any deliveries",
            },
            lost_disks_max: model.lost_disks_max,
            request_forms: if requests_max == 0 { Vec::new() } else { self.request_forms.clone() },
            budgets: Budget::ALL.map(|budget| (budget.word().to_owned(), steps(budget))).into(),
            requests,
            is_ordered: self.is_ordered,
            properties: self.properties.clone(),
            reach: self.config.reach.clone(),
            state_identity: self.point.scenario.info().ok().and_then(|it| Some(it.loaded.as_ref()?.state_identity())),
        })
    }
}

impl Untimed {
    /// What the explored states have put to the test.
    fn explored(&self) -> Coverage {
        let info = self.point.scenario.info().expect("the scenario was played");
        let roster = self.point.timeline.world().roster();
        let mut coverage = self.coverage.clone();
        let (asked, answers) = self.exhaustive.client_traffic();
        let words = || asked.iter().map(|it| Erased::write_request(&it.1, roster));
        if !words().any(|it| coverage.shows_progress(&it)) || info.proof.ask.is_empty() || info.loaded.is_none() {
            coverage.clear(&[Reason::NoProgress]);
        }
        // The start state may have all the writes.
        if words().filter_map(|it| info.loaded.as_ref()?.operation(&it)).all(|it| it.is_read()) {
            coverage.clear(&[Reason::NoWrite]);
        }
        coverage.clear(&[Reason::Unanswered]);
        if self.exhaustive.has_given_up() {
            coverage.add(Reason::GaveUp);
        }
        for (node, request, answer) in answers {
            let mut all = sent_in(&self.point.timeline).chain(asked.iter().map(|it| (it.0, &it.1)));
            coverage.see_success(request, answer, all.any(|it| it == (*node, request)), roster);
        }
        coverage.reach(&|index| index.is_none_or(|index| !self.exhaustive.unreached().contains(&index)));
        coverage
    }

    /// What a complete search leaves without evidence, and the remedy.
    fn unjudged(&self, is_plugin: bool) -> Option<String> {
        let mut coverage =
            matches!(self.judge(), Conclusion::None | Conclusion::NothingToSee).then(|| self.explored())?;
        match coverage.conclude::<()>(0).reason() {
            Some(reason) if reason.goal().is_some() => {
                return Some(format!(
                    "{}. Raise the bounds, or check that the protocol can answer it as done",
                    reason.clause()
                ));
            }
            Some(reason) => return Some(format!("{}. {}", reason.clause(), reason.remedy().trim_end_matches('.'))),
            None => {}
        }
        let mut goal = coverage.sample().missed.into_iter().next()?;
        // No bounds are wide enough for all invariants of a large compiled protocol, so there a control run may stand in.
        // The report names what the bounds leave out.
        if !is_plugin {
            let unreachable = self.unreachable.get_or_init(|| {
                let nodes = Cluster::plain(self.point.scenario.info().ok()?).nodes;
                Control::of_size(&self.point.scenario, nodes).play(&mut coverage).ok()?;
                coverage.sample().missed.into_iter().next()
            });
            goal = unreachable.clone()?;
        }
        Some(format!(
            "within the bounds there is no state in which {goal}. Check that the protocol can get there, and how the \
             property spells its fields, or raise the bounds"
        ))
    }

    fn best_lines(&self) -> usize {
        self.finds.found.as_ref().map_or(usize::MAX, |found| found.lines.len())
    }

    /// Whether the protocol shows a leader or a commit when it runs by itself.
    fn has_leaders_or_commits(&self) -> bool {
        let mut run = self.point.timeline.here().clone();
        for _ in 0..PROBE_EVENTS {
            if run.advance(u64::MAX)
                && let Some(step) = run.step()
                && let Some(fields) = step.key_fields.1
                && (fields.leader.is_some() || fields.committed > 0)
            {
                return true;
            }
        }
        false
    }

    /// Whether the lines keep the order of the requests, if there is one.
    fn is_in_order(&self, lines: &[Line]) -> bool {
        !self.is_ordered || self.requests.starts_with(&self.point.request_words(&self.point.actions(lines)))
    }

    /// Keeps a schedule if it is the shortest so far and the fix prevents its violation.
    fn keep(&mut self, lines: Option<Vec<Line>>, property: Option<&'static str>, may_shrink: bool) {
        let Some(mut lines) = lines else { return };
        let violation = property.map(|property| Violation { property, end_ms: None });
        match violation {
            // The script may have to begin a millisecond later, which a node that reads its clock can tell.
            Some(violation) if !self.point.violates(&lines, violation) => return,
            Some(violation) if !self.point.blames_rules(&lines, violation, &mut self.finds) => return,
            // A script identifies a message by its kind and not by its contents, so its lines shrink further than the
            // moves did.
            Some(violation) if may_shrink => {
                lines = self.point.shrink_steps(lines, violation, &|lines| self.is_in_order(lines))
            }
            _ => {}
        }
        if lines.len() < self.best_lines() && lines.len() as u32 <= self.config.lines_max {
            self.exhaustive.set_upper_bound(lines.len() as u32, Scope::used_by(&self.point.actions(&lines)));
            self.finds.found = Some(match violation {
                Some(violation) => self.point.counterexample(&lines, violation),
                None => self.point.example(&lines, &self.config.reach),
            });
        }
    }
}
