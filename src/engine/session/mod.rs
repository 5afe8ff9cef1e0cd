//! A search from its start to its [`Conclusion`]. The command line and the page choose a preset and show the result,
//! and decide nothing themselves.
//!
//! A [`Session`] has two parts: the checker's [`Search`], which gives short counterexamples, and a [`Batch`] of long
//! random runs. `test` and the page's editor use both, `find` only the first, and `swarm` and `sweep` only the second.
//! The session knows none of the checker's strategies, and reads no clock of its own.

mod batch;
mod conclusion;
mod totals;

use crate::checker::{Ending, Query, Search};
use crate::info::ProtocolInfo;
use crate::module::Module;
use crate::registry::Registry;
use crate::scenario::Diagnostic;
use crate::swarm::{Profile, Swarm, timing_note, workload_warnings};
use crate::system_model::{FaultKind, FaultSet};
use crate::timed::progress::{has_proof, unchecked};
use crate::timed::{Reason, Tally, control::PROOF};
pub use crate::timed::{Verdict, progress::StallWarning};
use crate::view::count_of;
pub use batch::Batch;
pub use conclusion::{Conclusion, Found};
pub use totals::Totals;
use totals::{Runs, VARIANT_RUNS_MIN};

/// The default number of long runs.
pub const SEEDS: u64 = 50;
const TIME_LIMIT_MS: u64 = 60_000;
/// By default, a protocol whose exhaustive search is complete and whose long runs are all played gets only this long.
const PROVED_LIMIT_MS: u64 = 15_000;
/// The checker has this long to itself, or half of a short time limit, because its failures are easier to read.
const HEAD_START_MS: u64 = 5_000;
/// After that the long runs get one part in this many of the time.
const LONG_RUNS_PERIOD: u64 = 3;
const NO_PROPERTY: &str = "There is no property to test. Declare an invariant, and do not exclude it in the workload.";

pub struct Session {
    pub search: Search,
    registry: Registry,
    time_limit_ms: Option<u64>,
    is_search_over: bool,
    long_runs: Option<LongRuns>,
}

/// The runs of `swarm`.
struct LongRuns {
    module: &'static Module,
    swarm: Swarm,
    batch: Batch,
    first_seed: u64,
    played: u64,
    spent_ms: u64,
    failure: Option<Conclusion>,
}

impl Session {
    /// The checker alone. It holds only if that proves the invariants within the bounds. The caller keeps to the time
    /// limit, which replaces the default limits.
    pub fn find(registry: &Registry, query: &Query, seed: u64, time_limit_ms: Option<u64>) -> Result<Self, Diagnostic> {
        let mut search = Search::with(registry, query)?;
        search.set_seed(seed);
        if time_limit_ms.is_some() {
            search.use_all_time();
        }
        Ok(Self { search, registry: registry.clone(), time_limit_ms, is_search_over: false, long_runs: None })
    }

    /// Runs without faults, and then the checker in turns with long runs. It holds if those have tested everything.
    pub fn test(registry: &Registry, query: &Query, seed: u64, time_limit_ms: Option<u64>) -> Result<Self, Diagnostic> {
        let mut session = Self::find(registry, query, seed, time_limit_ms)?;
        session.search.put_progress_first();
        let module = query.module(registry)?;
        session.long_runs = Some(LongRuns {
            module,
            swarm: Swarm::new(registry, module, Profile::MIXED)?,
            batch: Batch::default(),
            // The default seed gives the runs of `swarm`, and no two seeds share one.
            first_seed: seed.wrapping_sub(1).rotate_left(32),
            played: 0,
            spent_ms: 0,
            failure: None,
        });
        Ok(session)
    }

    /// Works for a moment, and returns `true` at the end. `clock` gives the milliseconds since the start.
    pub fn advance(&mut self, clock: &dyn Fn() -> u64) -> Result<bool, Diagnostic> {
        let search = &mut self.search;
        self.is_search_over = self.is_search_over || search.advance();
        let Some(long_runs) = &mut self.long_runs else { return Ok(self.is_search_over) };
        let known = search.known();
        if self.is_search_over && known.ending == Ending::NoneUpTo {
            // Nothing is proved, so the rest of the time is worth using.
            search.use_all_time();
            self.is_search_over = search.known().is_over;
        }
        let now_ms = clock();
        let limit_ms = self.time_limit_ms.unwrap_or(TIME_LIMIT_MS);
        if known.found.is_some() {
            return Ok(self.is_search_over || now_ms >= limit_ms);
        }
        if search.has_calm_runs() {
            return Ok(false);
        }
        if promised(search.info()).is_empty() {
            return Ok(true);
        }
        let has_seeds = long_runs.played < SEEDS || self.time_limit_ms.is_some();
        let has_enough = self.is_search_over || (known.ending == Ending::None && now_ms >= PROVED_LIMIT_MS);
        let is_over = now_ms >= limit_ms || (has_enough && !has_seeds);
        let share_ms = now_ms.saturating_sub(HEAD_START_MS.min(limit_ms / 2)) / LONG_RUNS_PERIOD;
        let has_turn = has_seeds && (self.is_search_over || long_runs.spent_ms < share_ms);
        let is_due = if is_over { long_runs.played == 0 } else { has_turn };
        if is_due {
            long_runs.play_next(&self.registry, search.info())?;
            long_runs.spent_ms += clock().saturating_sub(now_ms).max(1);
        }
        Ok(is_over || long_runs.failure.is_some())
    }

    /// How much it has searched, as a clause.
    pub fn effort(&self) -> String {
        let known = self.search.known();
        if known.found.is_some() {
            return "found a failure, looking for a shorter one".to_owned();
        }
        let runs = known.runs + self.sampled().runs() + self.long_runs.as_ref().map_or(0, |it| it.played);
        format!(
            "{}, {}, {}",
            count_of(known.states, "state"),
            count_of(known.moves, "move"),
            count_of(runs, "timed run")
        )
    }

    /// What it has shown if it ends now.
    pub fn conclusion(&self) -> Conclusion {
        let known = self.search.known();
        let report = self.search.report();
        let warning = report.warning.clone();
        let conclusion = match (&known.found, &self.long_runs) {
            (_, Some(LongRuns { failure: Some(failure), .. })) => failure.clone(),
            (Some(found), _) => {
                Conclusion::violated(found.property.unwrap_or(PROOF), &found.script, report.summary, report.details)
            }
            (None, Some(long_runs)) if known.ending != Ending::Fault => self.without_failure(&long_runs.batch),
            (None, _) => {
                let verdict = report.outcome;
                Conclusion { verdict, summary: report.summary, details: report.details, ..Conclusion::default() }
            }
        };
        Conclusion { warning, ..conclusion }
    }

    /// The outcomes of the checker's random runs.
    fn sampled(&self) -> Tally {
        self.search.report().sampling.unwrap_or_default().outcomes
    }

    fn without_failure(&self, batch: &Batch) -> Conclusion {
        let promised = promised(self.search.info());
        if promised.is_empty() {
            return Conclusion { summary: NO_PROPERTY.to_owned(), ..Conclusion::default() };
        }
        let details = self.coverage(batch);
        let doubts = self.doubts(batch);
        if !doubts.is_empty() {
            return Conclusion { summary: doubts.join(" "), details, ..Conclusion::default() };
        }
        let caveat =
            if self.search.warning().is_some() { " But progress stopped in one: see the warning." } else { "" };
        let summary = format!("{} held in every run that was judged.{caveat}", promised.join(", "));
        Conclusion { verdict: Verdict::Held, summary, details, ..Conclusion::default() }
    }

    /// Why the runs are no evidence for a pass, and what to do about it. A goal is reached if either part got there.
    fn doubts(&self, batch: &Batch) -> Vec<String> {
        let gaps_of = |runs: &Runs| {
            let (reach, gaps) = self.search.reach();
            let mut gaps = runs.reach.unreached(gaps);
            for gap in reach.unreached(runs.reach.gaps()) {
                if !gaps.contains(&gap) {
                    gaps.push(gap);
                }
            }
            gaps
        };
        let runs = batch.sum();
        let name = self.search.info().key;
        let gaps = gaps_of(&runs);
        let mut doubts = match runs.tally.untested(name) {
            // A few long runs may all be undecided by chance.
            Some(_) if runs.tally.runs() < VARIANT_RUNS_MIN && self.sampled().held() > 0 => {
                gaps.iter().map(|gap| format!("{name} was not tested: {}.", gap.clause())).collect()
            }
            Some(sentence) => return [vec![sentence], runs.tally.remedies()].concat(),
            None => batch.conclude_with(true, &gaps_of).0.untested,
        };
        doubts.extend((!gaps.is_empty()).then(|| Reason::Unreached.remedy().to_owned()));
        doubts
    }

    /// What was searched, and what was not.
    fn coverage(&self, batch: &Batch) -> Vec<String> {
        let info = self.search.info();
        let known = self.search.known();
        let extent = match &self.search.report().bounds {
            Some(bounds) if known.ending == Ending::None => {
                format!("complete for {} within the bounds ({})", count_of(bounds.nodes as u64, "node"), known.scope)
            }
            _ => "incomplete".to_owned(),
        };
        let short_runs = count_of(known.runs + self.sampled().runs(), "short timed run");
        let mut details = vec![
            format!("Exhaustive search: {}, {extent}.", count_of(known.states, "state")),
            format!("Also tried: {} and {short_runs}.", count_of(known.moves, "random move")),
            format!("Long random runs: {}.", batch.sum().tally.describe()),
        ];
        details.extend(self.search.describe_progress());
        details.extend(batch.note.clone());
        details.extend(unchecked(info));
        let mut excluded = info.system_model().excluded;
        if info.system_model().lost_disks_max == 0 {
            excluded.add(FaultSet::of(&[FaultKind::Wipe]));
        }
        if excluded != FaultSet::NONE {
            let faults = Vec::from_iter(excluded.iter().map(FaultKind::plural));
            details.push(format!("Outside the fault model: {}.", faults.join(", ")));
        }
        if info.system_model().has_timing {
            details.push("Not checked: timers out of order. With “timing”, the search finds fewer bugs.".to_owned());
        }
        if !info.workload.excluded_properties.is_empty() {
            details.push(format!("Excluded by the workload: {}.", info.workload.excluded_properties.join(", ")));
        }
        details.extend(workload_warnings(info));
        details
    }
}

/// The plug-in's own properties, and its proof. The robust one is the lab's: that no call fails.
fn promised(info: &ProtocolInfo) -> Vec<&'static str> {
    let others = [info.workload.robust_properties, info.workload.excluded_properties].concat();
    let own = info.properties.iter().map(|it| it.id).filter(|id| !others.contains(id));
    has_proof(info).then_some(PROOF).into_iter().chain(own).collect()
}

impl LongRuns {
    fn play_next(&mut self, registry: &Registry, info: &ProtocolInfo) -> Result<(), Diagnostic> {
        let seed = self.first_seed.wrapping_add(self.played);
        let set_sampling = |is_on| info.loaded.as_ref().is_some_and(|plugin| plugin.set_sampling(is_on));
        let was_sampling = set_sampling(true);
        let judged = self.swarm.judge(registry, seed, true);
        set_sampling(was_sampling);
        let judged = self.batch.complete(self.module, seed, judged?);
        self.played += 1;
        self.batch.count(info.key, "", self.swarm.variant_number(seed), &judged.outcome, &judged.sample);
        self.failure = judged.violated(registry).zip(judged.outcome.violation()).map(|(property, violation)| {
            let details = Vec::from_iter(timing_note(registry, &judged.script));
            Conclusion::violated(property, &judged.script, violation.to_string(), details)
        });
        Ok(())
    }
}
