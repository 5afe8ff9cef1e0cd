//! The preset of `test`: runs without faults, and then the checker, which gives short counterexamples, in turns with
//! long random runs. It holds if those have tested everything.

use super::conclusion::Failure;
use super::totals::{Runs, VARIANT_RUNS_MIN, outgrown};
use super::{Batch, Clock, Findings, Preset, SEEDS, Session};
use crate::checker::{Ending, Query, Search};
use crate::info::ProtocolInfo;
use crate::module::Module;
use crate::registry::Registry;
use crate::scenario::Diagnostic;
use crate::swarm::{Profile, Swarm, assumption_notes};
use crate::system_model::{FaultKind, FaultSet};
use crate::timed::control::{PROOF, is_stall};
use crate::timed::{Reason, Tally};
use crate::timed::{client::has_proof, progress::unchecked};
use crate::view::count_of;

const TIME_LIMIT_MS: u64 = 60_000;
/// By default, a protocol whose exhaustive search is complete and whose long runs are all played gets only this long.
const PROVED_LIMIT_MS: u64 = 15_000;
/// The checker has this long to itself, or half of a short time limit, because its failures are easier to read.
const HEAD_START_MS: u64 = 5_000;
/// After that the long runs get one part in this many of the time.
const LONG_RUNS_PERIOD: u64 = 4;
pub(super) const NO_PROPERTY: &str =
    "There is no property to test. Declare an invariant, and do not exclude it in the workload.";

/// The preset of the command `test`.
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Test {
    pub search: Search,
    registry: Registry,
    time_limit_ms: Option<u64>,
    is_search_over: bool,
    long_runs: LongRuns,
}

/// The runs of `swarm`.
struct LongRuns {
    module: &'static Module,
    swarm: Swarm,
    first_seed: u64,
    played: u64,
    spent_ms: u64,
    failure: Option<Findings>,
}

impl Session<Test> {
    /// Starts the test of the protocol that the query names.
    pub fn test(registry: &Registry, query: &Query, seed: u64, time_limit_ms: Option<u64>) -> Result<Self, Diagnostic> {
        let mut search = Session::find(registry, query, seed, time_limit_ms)?.preset.search;
        search.put_progress_first();
        let module = query.module(registry)?;
        let long_runs = LongRuns {
            module,
            swarm: Swarm::new(registry, module, Profile::MIXED)?,
            // The default seed gives the runs of `swarm`, and no two seeds share one.
            first_seed: seed.wrapping_sub(1).rotate_left(32),
            played: 0,
            spent_ms: 0,
            failure: None,
        };
        Ok(Self::of(Test { search, registry: registry.clone(), time_limit_ms, is_search_over: false, long_runs }))
    }
}

impl AsMut<Search> for Test {
    fn as_mut(&mut self) -> &mut Search {
        &mut self.search
    }
}

impl Preset for Test {
    fn advance(&mut self, batch: &mut Batch, clock: Clock<'_>) -> Result<bool, Diagnostic> {
        let search = &mut self.search;
        let is_calm_run = search.has_calm_runs();
        self.is_search_over = self.is_search_over || search.advance();
        let long_runs = &mut self.long_runs;
        let known = search.known();
        let now_ms = clock();
        if (self.is_search_over || now_ms >= HEAD_START_MS) && known.ending == Ending::NoneUpTo {
            // Nothing is proved, so the rest of the time is worth using. Fast walks would stop long before the others.
            search.use_all_time();
            self.is_search_over = search.known().is_over;
        }
        let limit_ms = self.time_limit_ms.unwrap_or(TIME_LIMIT_MS);
        if let Some(found) = &known.found {
            // The checker could shorten a violation, but it finds no stalls.
            let is_calm_stall = is_calm_run && found.property.is_some_and(is_stall);
            return Ok(is_calm_stall || self.is_search_over || now_ms >= limit_ms);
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
            long_runs.play_next(batch, &self.registry, search.info())?;
            long_runs.spent_ms += clock().saturating_sub(now_ms).max(1);
        }
        Ok(is_over || long_runs.failure.is_some())
    }

    fn findings(&self, batch: &Batch) -> Findings {
        let known = self.search.known();
        match &self.long_runs.failure {
            Some(failure) => failure.clone(),
            None if known.found.is_some() || known.ending == Ending::Fault => {
                Findings::of_report(self.search.report(), known.found.as_ref())
            }
            None => self.without_failure(batch),
        }
    }
}

impl Test {
    /// Whether it is still at its runs without faults, with which no lane can help.
    pub fn has_calm_runs(&self) -> bool {
        self.search.has_calm_runs()
    }

    /// How much it has searched, as a clause.
    pub fn effort(&self) -> String {
        let known = self.search.known();
        if known.found.is_some() {
            return "found a failure, looking for a shorter one".to_owned();
        }
        let runs = known.runs + self.sampled().runs() + self.long_runs.played;
        format!(
            "{}, {}, {}",
            count_of(known.states, "state"),
            count_of(known.moves, "move"),
            count_of(runs, "timed run")
        )
    }

    /// The outcomes of the checker's random runs.
    fn sampled(&self) -> Tally {
        self.search.report().sampling.unwrap_or_default().outcomes
    }

    fn without_failure(&self, batch: &Batch) -> Findings {
        let promised = promised(self.search.info());
        if promised.is_empty() {
            return Findings { doubts: vec![NO_PROPERTY.to_owned()], ..Findings::default() };
        }
        let passed = format!("{} held in every run that was judged.", promised.join(", "));
        Findings { passed, doubts: self.doubts(batch), details: self.coverage(batch), ..Findings::default() }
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
            Some(_)
                if runs.tally.runs() < VARIANT_RUNS_MIN
                    && !runs.tally.has(Reason::GaveUp)
                    && self.sampled().held() > 0 =>
            {
                gaps.iter().map(|gap| format!("{name} was not tested: {}.", gap.clause())).collect()
            }
            Some(sentence) => return [vec![sentence], runs.tally.remedies()].concat(),
            None => batch.totals_with(true, &gaps_of).0.untested,
        };
        doubts.extend(gaps.first().map(|gap| gap.remedy().to_owned()));
        doubts.extend(outgrown(name, &self.search.reach().0).filter(|sentence| !doubts.contains(sentence)));
        doubts.extend(self.search.progress_doubt());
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
        details
    }
}

/// The plug-in's own properties, and its proof. The robust one is the lab's: that no call fails.
pub(super) fn promised(info: &ProtocolInfo) -> Vec<&'static str> {
    let others = [info.workload.robust_properties, info.workload.excluded_properties].concat();
    let own = info.properties.iter().map(|it| it.id).filter(|id| !others.contains(id));
    has_proof(info).then_some(PROOF).into_iter().chain(own).collect()
}

impl LongRuns {
    fn play_next(&mut self, batch: &mut Batch, registry: &Registry, info: &ProtocolInfo) -> Result<(), Diagnostic> {
        let seed = self.first_seed.wrapping_add(self.played);
        let set_sampling = |is_on| info.loaded.as_ref().is_some_and(|plugin| plugin.set_sampling(is_on));
        let was_sampling = set_sampling(true);
        let judged = self.swarm.judge(registry, seed, true);
        set_sampling(was_sampling);
        let judged = batch.complete(self.module, seed, judged?);
        self.played += 1;
        batch.count(info.key, "", self.swarm.variant_number(seed), &judged.outcome, &judged.sample);
        self.failure = judged.violated().zip(judged.outcome.violation()).map(|(property, violation)| {
            let details = assumption_notes(registry, &judged.script);
            let failure = Some(Failure::of_run(violation.to_string(), property, judged.script.clone()));
            Findings { failure, details, ..Findings::default() }
        });
        Ok(())
    }
}
