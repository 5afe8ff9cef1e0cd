//! The search of `test`: that of `find`, taking turns with the seeds of `swarm`. The first gives short counterexamples.
//! The second has long runs and the recovery test, which find the stalls that need several faults.

use std::time::Instant;

use consensus_lab_api::info::ProtocolInfo;
use consensus_lab_api::module::Module;
use consensus_lab_api::view::count_of;
use consensus_lab_check::{Reduction, Tuning};
use consensus_lab_engine::lab::checker::{Ending, Query, Search};
use consensus_lab_engine::lab::swarm::{Profile, Reason, Swarm, Tally, timing_note, workload_warnings};
use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_host::lanes;
use consensus_lab_host::progress::{Progress, ms_since};

use super::Test;
use crate::Context;
use crate::find::with_lanes;
use crate::swarm::SEEDS;
use crate::tally::{Runs, Totals, VARIANT_RUNS_MIN, Variants};

const TIME_LIMIT_MS: u64 = 60_000;
/// By default, a protocol whose exhaustive search is complete and whose long runs are all played gets only this long.
const PROVED_LIMIT_MS: u64 = 15_000;
/// The checker has this long to itself, or half of a short time limit, because its failures are easier to read.
const HEAD_START_MS: u64 = 5_000;
/// After that the long runs get one part in this many of the first thread's time.
const LONG_RUNS_PERIOD: u64 = 3;
/// What a failure is named after if no property is violated, but the cluster does not serve a request.
const PROOF: &str = "proof";
const NO_PROPERTY: &str = "There is no property to test. Declare an invariant, and do not exclude it in the workload.";

pub struct Found {
    pub property: &'static str,
    pub summary: String,
    /// What else the script's comment says.
    pub details: Vec<String>,
    pub script: String,
}

pub enum Conclusion {
    Held(String),
    Violated(Found),
    Undecided(String),
}

/// Searches until the first failure. Without one, `details` gets what was covered.
pub fn run(
    test: &Test,
    cx: &Context,
    module: &'static Module,
    details: &mut Vec<String>,
) -> Result<Conclusion, Diagnostic> {
    let info = cx.registry.info(module.key).ok_or_else(|| Diagnostic::absent(module))?;
    // A proof alone is enough for a failure, but not for a pass.
    if promised(info).is_empty() && info.proof.ask.is_empty() {
        return Ok(Conclusion::Undecided(NO_PROPERTY.to_owned()));
    }
    let query = Query { protocol: module.protocol.to_owned(), ..Query::default() };
    let start = |has_limits: bool| {
        let mut search = Search::with(&cx.registry, &query)?;
        search.set_seed(test.seed);
        if !has_limits {
            search.use_all_time();
        }
        Ok::<_, Diagnostic>(search)
    };
    let mut search = start(test.time_limit_ms.is_none())?;
    let mut long_runs = LongRuns {
        cx,
        info,
        swarm: Swarm::new(&cx.registry, module, Profile::MIXED)?,
        // The default seed gives the runs of `swarm`, and no two seeds share one.
        first_seed: test.seed.wrapping_sub(1).rotate_left(32),
        runs: Runs::default(),
        variants: Variants::default(),
        spent_ms: 0,
    };
    let tuning = Tuning::new(test.threads.map_or_else(lanes::available, Into::into), Reduction::Full);
    let found = with_lanes(&mut search, tuning, &|| start(false), |search, advance| {
        let mut progress = Progress::begin();
        let found = take_turns(test.time_limit_ms, search, advance, &mut long_runs, &mut progress);
        progress.end();
        found
    })?;
    let conclusion = found.map_or_else(|| conclude(&search, &long_runs, details), Conclusion::Violated);
    // Freeing each of the search's values would only delay the report.
    std::mem::forget(search);
    Ok(conclusion)
}

/// The plug-in's own properties. The robust one is the lab's: that no call fails.
fn promised(info: &ProtocolInfo) -> Vec<&'static str> {
    let others = [info.workload.robust_properties, info.workload.excluded_properties].concat();
    info.properties.iter().map(|it| it.id).filter(|id| !others.contains(id)).collect()
}

fn take_turns(
    time_limit_ms: Option<u64>,
    search: &mut Search,
    advance: &dyn Fn(&mut Search) -> bool,
    long_runs: &mut LongRuns<'_>,
    progress: &mut Progress,
) -> Result<Option<Found>, Diagnostic> {
    let began = Instant::now();
    let limit_ms = time_limit_ms.unwrap_or(TIME_LIMIT_MS);
    let mut is_over = false;
    loop {
        is_over = is_over || advance(search);
        let known = search.known();
        if is_over && known.ending == Ending::NoneUpTo {
            // Nothing is proved, so the rest of the time is worth using.
            search.use_all_time();
            is_over = search.known().is_over;
        }
        let now_ms = ms_since(began);
        let is_late = now_ms >= limit_ms;
        if let Some(found) = known.found {
            if !is_over && !is_late {
                progress.show(|| "found a failure, looking for a shorter one".to_owned());
                continue;
            }
            let report = search.report();
            let property = found.property.unwrap_or(PROOF);
            return Ok(Some(Found {
                property,
                summary: report.summary,
                details: report.details,
                script: found.script,
            }));
        }
        let played = long_runs.runs.tally.runs();
        progress.show(|| {
            let runs = count_of(known.runs + sampled(search).runs() + played, "timed run");
            format!("{}, {}, {runs}", count_of(known.states, "state"), count_of(known.moves, "move"))
        });
        let share_ms = now_ms.saturating_sub(HEAD_START_MS.min(limit_ms / 2)) / LONG_RUNS_PERIOD;
        let has_seeds = played < SEEDS || time_limit_ms.is_some();
        let has_enough = is_over || (known.ending == Ending::None && now_ms >= PROVED_LIMIT_MS);
        if is_late || (has_enough && !has_seeds) {
            return if played == 0 { long_runs.play_next() } else { Ok(None) };
        }
        if has_seeds
            && (is_over || long_runs.spent_ms < share_ms)
            && let Some(found) = long_runs.play_next()?
        {
            return Ok(Some(found));
        }
    }
}

/// The outcomes of the checker's random runs.
fn sampled(search: &Search) -> Tally {
    search.report().sampling.unwrap_or_default().outcomes
}

/// The runs of `swarm`.
struct LongRuns<'a> {
    cx: &'a Context,
    info: &'a ProtocolInfo,
    swarm: Swarm,
    first_seed: u64,
    runs: Runs,
    variants: Variants,
    spent_ms: u64,
}

impl LongRuns<'_> {
    fn play_next(&mut self) -> Result<Option<Found>, Diagnostic> {
        let began = Instant::now();
        let seed = self.first_seed.wrapping_add(self.runs.tally.runs());
        let set_sampling = |is_on| self.info.loaded.as_ref().is_some_and(|plugin| plugin.set_sampling(is_on));
        let was_sampling = set_sampling(true);
        let judged = self.swarm.judge(&self.cx.registry, seed, true);
        set_sampling(was_sampling);
        let judged = judged?;
        self.spent_ms += ms_since(began).max(1);
        self.runs.count(&judged.outcome, &judged.sample);
        self.variants.count(self.info.key, self.swarm.variant_number(seed), &judged.outcome);
        let Some(violation) = judged.outcome.violation() else { return Ok(None) };
        let expected = violation.expected.rsplit_once("property ").unwrap_or_default().1;
        Ok(Some(Found {
            property: self.info.properties.iter().find(|it| it.id == expected).map_or(PROOF, |it| it.id),
            summary: violation.to_string(),
            details: timing_note(&self.cx.registry, &judged.script).into_iter().collect(),
            script: judged.script,
        }))
    }
}

/// The verdict of a search that has found nothing.
fn conclude(search: &Search, long_runs: &LongRuns<'_>, details: &mut Vec<String>) -> Conclusion {
    let LongRuns { info, runs, .. } = long_runs;
    let known = search.known();
    let report = search.report();
    if known.ending == Ending::Fault {
        return Conclusion::Undecided(report.summary);
    }
    let extent = match &report.bounds {
        Some(bounds) if known.ending == Ending::None => {
            format!("complete for {} within the bounds ({})", count_of(bounds.nodes as u64, "node"), known.scope)
        }
        _ => "without a proof".to_owned(),
    };
    details.push(format!("Exhaustive search: {}, {extent}.", count_of(known.states, "state")));
    let short_runs = count_of(known.runs + sampled(search).runs(), "short timed run");
    details.push(format!("Also tried: {} and {short_runs}.", count_of(known.moves, "random move")));
    details.push(format!("Long random runs: {}.", runs.tally.describe()));
    if !info.workload.excluded_properties.is_empty() {
        details.push(format!("Excluded by the workload: {}.", info.workload.excluded_properties.join(", ")));
    }
    details.extend(workload_warnings(info));
    let doubts = doubts(search, long_runs);
    if doubts.is_empty() {
        Conclusion::Held(format!("{} held in every run that was judged.", promised(info).join(", ")))
    } else {
        Conclusion::Undecided(doubts.join(" "))
    }
}

/// Why the runs are no evidence for a pass, and what to do about it. A goal is reached if either search got there.
fn doubts(search: &Search, LongRuns { info, runs, variants, .. }: &LongRuns<'_>) -> Vec<String> {
    if promised(info).is_empty() {
        return vec![NO_PROPERTY.to_owned()];
    }
    if let Some(sentence) = runs.tally.untested(info.key)
        && (runs.tally.runs() >= VARIANT_RUNS_MIN || sampled(search).held() == 0)
    {
        return [vec![sentence], runs.tally.remedies()].concat();
    }
    let (reach, gaps) = search.reach();
    let gaps = runs.reach.unreached(gaps).into_iter().chain(reach.unreached(runs.reach.gaps()));
    let mut doubts = Vec::from_iter(gaps.map(|gap| format!("Not tested: {}.", gap.clause())));
    doubts.sort();
    doubts.dedup();
    if !doubts.is_empty() {
        doubts.push(Reason::Unreached.remedy().to_owned());
    }
    let mut totals = Totals::default();
    totals.add_variants(variants);
    doubts.extend(totals.untested);
    doubts
}
