//! Checks one lab: tries its saved failures, searches it, and shrinks and saves what fails.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use consensus_lab_api::registry::Registry;
use consensus_lab_api::view::count_of;
use consensus_lab_host::output::print_error;
use consensus_lab_host::progress::{Progress, ms_since};
use consensus_lab_host::system::shown;
use consensus_lab_host::{lanes, page};
use serde::{Deserialize, Serialize};

use crate::finding::Finding;
use crate::groups::{Example, GROUPS_MAX, Groups};
use crate::play::Stage;
use crate::report::Report;
use crate::saved::{self, Failure};
use crate::scope::{Part, Scope, Skipped};
use crate::search::Search;
use crate::sources::Sources;
use crate::tester::Trial;
use crate::toolchain::Built;
use crate::totals::Totals;
use crate::{Environment, pace, shrink};

/// The percentages of the time limit at which the shrinking of the plan, that of the script, and that of the stalls end.
const SHRINK_ENDS_PERCENT: [u64; 3] = [65, 90, 100];

type IsStopped<'a> = &'a (dyn Fn() -> bool + Sync);

/// All that the search of a lab depends on. Under WASI, the other lanes get it as text.
#[derive(Serialize, Deserialize)]
pub struct Assignment {
    pub built: Built,
    pub scope: Scope,
    pub seed: u64,
    pub limit_ms: u64,
    pub shrink_limit_ms: u64,
    pub runs_max: u64,
    pub threads: usize,
    pub keeps_going: bool,
}

pub struct Lab<'a> {
    assignment: &'a Assignment,
    registry: Registry,
    sources: Sources,
}

/// Takes part in a search as another instance of the program.
pub fn help(environment: &Environment<'_>, assignment: &Assignment) {
    if let Ok(lab) = Lab::open(environment, assignment) {
        lab.search(&|| false, &mut Groups::default(), &mut Totals::default());
    }
}

impl<'a> Lab<'a> {
    fn open(environment: &Environment<'_>, assignment: &'a Assignment) -> Result<Self, String> {
        let module = assignment.built.module();
        let registry = (environment.load)(&module).map_err(|why| {
            format!("Your package cannot start: {}", why.trim_start_matches(&format!("{}: ", module.display())))
        })?;
        Ok(Self { assignment, registry, sources: Sources::read(&assignment.built.work)? })
    }

    /// Loads the lab's module, and says what is checked.
    pub fn load(
        environment: &Environment<'_>,
        assignment: &'a Assignment,
        report: &mut Report,
    ) -> Result<Self, String> {
        let began = Instant::now();
        let lab = Self::open(environment, assignment)?;
        report.real_ms.build += ms_since(began);
        let Assignment { built, scope, .. } = assignment;
        let mut lines = vec![format!("Checking {}: {}.", built.package, scope.words().join(", "))];
        let next = if scope.has_service() { Part::KvSnapshots } else { Part::OF_RAFT[3.min(scope.part as usize + 1)] };
        if let Some((part, why)) =
            built.missing.first_key_value().filter(|_| !scope.has_service()).or(built.missing.get_key_value(&next))
            && *part <= next
        {
            let advice =
                if *part > scope.part { format!(" --part {} checks it anyway.", part.word()) } else { String::new() };
            lines.push(format!("The part “{}” seems unimplemented: {why}.{advice}", part.word()));
        }
        lines.extend(built.notes.iter().cloned());
        let info = lab.registry.info(scope.protocol()).ok_or("The module is not the adapter's.")?;
        if info.summary.contains("--field") && scope.part >= Part::Log {
            lines.push(info.summary.to_owned());
        }
        print_error(&lines.join("\n"));
        Ok(lab)
    }

    fn stage<'s>(&'s self, is_stopped: IsStopped<'s>) -> Stage<'s> {
        let Assignment { built, scope, .. } = self.assignment;
        Stage { registry: &self.registry, built, sources: &self.sources, scope: *scope, is_stopped }
    }

    /// Adds its failures to the report. The error says why the lab cannot go on with this code.
    pub fn check(
        &self,
        environment: &Environment<'_>,
        is_fresh: bool,
        is_stopped: IsStopped<'_>,
        report: &mut Report,
    ) -> Result<(), String> {
        let stage = self.stage(is_stopped);
        let mut groups = Groups::default();
        let mut limited = if is_fresh { None } else { self.retry_saved(stage, &mut groups, report) };
        let mut totals = Totals::default();
        let is_searched = limited.is_none() && (groups.all.is_empty() || self.assignment.keeps_going);
        if is_searched {
            let began = Instant::now();
            (environment.expect_search)();
            report.real_ms.build += ms_since(began);
            let began = Instant::now();
            let stopped = self.search(is_stopped, &mut groups, &mut totals);
            limited = stopped.map(|trial| self.failure(trial));
            report.real_ms.search += ms_since(began);
        }
        if groups.unlisted_runs > 0 {
            let why =
                format!("{} failed in other ways than the first {GROUPS_MAX}", count_of(groups.unlisted_runs, "run"));
            report.skipped.push(Skipped { what: "further failures", why });
        }
        let has_failures = !groups.all.is_empty();
        let first = report.failures.len();
        self.report_groups(stage, groups, report);
        if stage.scope.has_service() {
            report.note_hidden_service(first, totals.runs);
        }
        let prefix = format!("{}: warning: ", self.assignment.built.module().display());
        for warning in (environment.warnings)().iter().filter_map(|it| it.strip_prefix(&prefix)) {
            if !report.warnings.iter().any(|known| known == warning) {
                report.warnings.push(warning.to_owned());
            }
        }
        let is_unchecked = !has_failures && totals.runs == totals.undecided_runs && !is_stopped();
        let runs = totals.runs;
        report.add_search(self.assignment, totals);
        match limited {
            Some(failure) => {
                let folder = failure.save(stage, &mut report.warnings);
                Err(limit_error(&failure, &folder, &report.warnings))
            }
            None if is_unchecked => Err(unchecked_error(runs, stage.scope)),
            None if has_failures => Ok(()),
            None => pace::check(stage, report),
        }
    }

    /// Returns a failure whose run a limit of the lab has ended.
    fn retry_saved(&self, stage: Stage<'_>, groups: &mut Groups, report: &mut Report) -> Option<Failure> {
        for number in saved::numbers(&stage.built.work) {
            let mut retried = saved::retry(stage, number);
            print_error(&retried.message);
            let failure = retried.failure.take();
            report.saved.push(retried);
            match failure {
                Some(failure) if failure.violation().is_limit() => return Some(failure),
                Some(failure) => groups.add_saved(stage, failure),
                None => {}
            }
            if !groups.all.is_empty() && !self.assignment.keeps_going {
                break;
            }
        }
        None
    }

    /// Returns a run that a limit of the lab has ended.
    fn search(&self, is_stopped: IsStopped<'_>, groups: &mut Groups, totals: &mut Totals) -> Option<Trial> {
        let Assignment { seed, limit_ms, runs_max, threads, keeps_going, .. } = *self.assignment;
        lanes::assign(self.assignment);
        let began = Instant::now();
        let is_over = || ms_since(began) >= limit_ms || is_stopped();
        let search = Search { stage: self.stage(&is_over), seed, runs_max, threads, keeps_going };
        let mut progress = Progress::begin();
        let limited = search.run(groups, totals, &mut |totals| {
            progress.show(|| {
                format!("{}, {} s of simulated time", count_of(totals.runs, "run"), totals.simulated_ms / 1_000)
            });
        });
        progress.end();
        limited
    }

    fn failure(&self, trial: Trial) -> Failure {
        Failure::new(self.stage(&|| false), &trial.script.text(trial.record.end_ms), trial.record)
    }

    fn shrunk(&self, stage: Stage<'_>, trial: Trial, run: u64, report: &mut Report) -> Failure {
        print_error(&format!("Run {run} fails. Shrinking it; Ctrl-C shows it as it is."));
        let began = Instant::now();
        let has_timed_out = &AtomicBool::new(false);
        let ends = SHRINK_ENDS_PERCENT.map(|percent| {
            let end_ms = self.assignment.shrink_limit_ms.saturating_mul(percent) / 100;
            move || {
                let is_late = ms_since(began) >= end_ms;
                has_timed_out.fetch_or(is_late, Ordering::Relaxed);
                is_late || (stage.is_stopped)()
            }
        });
        let trial = shrink::shrunk(ends.each_ref().map(|is_stopped| Stage { is_stopped, ..stage }), trial);
        if has_timed_out.load(Ordering::Relaxed) {
            print_error(
                "A step of shrinking has used up its share of --shrink-limit. \
                 A longer limit, with --fresh, may give a shorter run.",
            );
        }
        report.real_ms.shrink += ms_since(began);
        self.failure(trial)
    }

    /// Shrinking may change the line of a failure, so two groups may turn out to be one.
    fn report_groups(&self, stage: Stage<'_>, groups: Groups, report: &mut Report) {
        let first = report.failures.len();
        for group in groups.all {
            let failure = match group.example {
                Example::Saved(failure) => failure,
                Example::Found { trial, run } => self.shrunk(stage, trial, run, report),
            };
            let signature = failure.record.signature(&self.sources);
            match report.failures[first..].iter_mut().find(|known| known.signature == signature) {
                Some(known) => known.runs += group.runs,
                None => {
                    let folder = failure.save(stage, &mut report.warnings);
                    report.failures.push(Finding::new(stage, &failure, &folder, group.runs));
                }
            }
        }
    }
}

fn limit_error(failure: &Failure, folder: &Path, warnings: &[String]) -> String {
    let advice = [
        ("out of memory", "\nLook for a slice or a number of goroutines that grows without end, or a huge buffer."),
        ("out of fuel", "\nLook for a goto, or for goroutines that wake each other without ever sleeping."),
        ("stack overflow", "\nLook for a function that calls itself without end."),
        ("oversized", "\nLook for a loop that sends calls or appends entries without waiting."),
    ];
    let text = &failure.violation().text;
    let advice = advice.iter().find(|(sign, _)| text.contains(sign)).map_or("", |(_, advice)| advice);
    let warnings: String = warnings.iter().map(|warning| format!("warning: {warning}\n")).collect();
    let [module, script] = [saved::MODULE, saved::SCRIPT].map(|name| shown(&folder.join(name)));
    format!(
        "{warnings}The lab cannot go on with this code: {}{advice}\nThis is no verdict on your code. To see the run up to there:\n  {}",
        text.trim_start_matches("The plug-in failed: "),
        page::command(&module, &script, false)
    )
}

fn unchecked_error(runs: u64, scope: Scope) -> String {
    let why = match runs {
        0 => "the time was up. Give it a longer --time-limit",
        _ if scope.has_service() => {
            "each had too many steps, or too many requests of unknown outcome. Look for a loop that calls without waiting, or that gives up too often"
        }
        _ => {
            "in each, no leader accepted a command, or there were too many steps. Check Start, or try --part elections"
        }
    };
    format!("No run was checked to its end: {why}.")
}
