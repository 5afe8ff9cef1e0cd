//! The result of `go`, as text and as JSON.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};

use consensus_lab_api::view::count_of;
use serde::Serialize;

use crate::finding::Finding;
use crate::lab::Assignment;
use crate::options::{RAFT_CHECKS, checks};
use crate::pace::Excess;
use crate::saved::{Outcome, Retried};
use crate::scope::{Part, Scope, Skipped};
use crate::toolchain::Built;
use crate::totals::Totals;
use crate::{Environment, Go, Verdict};

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    version: u32,
    kind: &'static str,
    passed: bool,
    /// These two are Raft's, unless the service is checked alone.
    package: String,
    part: Part,
    is_harsh: bool,
    pub unimplemented: BTreeMap<Part, String>,
    pub skipped: Vec<Skipped>,
    /// A string, because it may exceed JavaScript's safe integers.
    seed: String,
    pub is_interrupted: bool,
    /// Of all searches.
    #[serde(flatten)]
    totals: Totals,
    searches: Vec<Searched>,
    pub real_ms: Times,
    pub saved: Vec<Retried>,
    pub warnings: Vec<String>,
    pub failures: Vec<Finding>,
    /// These fail the code too, but have no run to show.
    pub exceeded_limits: Vec<Excess>,
    #[serde(skip)]
    keeps_going: bool,
}

/// The search of one lab.
#[derive(Serialize)]
struct Searched {
    package: String,
    part: Part,
    runs: u64,
}

#[derive(Default, Serialize)]
pub struct Times {
    pub build: u64,
    pub search: u64,
    pub shrink: u64,
}

impl Report {
    pub fn new(options: &Go, version: u32) -> Self {
        let checks_off = checks().filter(|check| options.checks_off.iter().any(|it| it == check));
        Self {
            version,
            kind: "go",
            passed: false,
            package: String::new(),
            part: Part::Elections,
            is_harsh: options.is_harsh,
            unimplemented: BTreeMap::new(),
            skipped: checks_off.map(|what| Skipped { what, why: "left out by --skip".to_owned() }).collect(),
            seed: options.seed.to_string(),
            is_interrupted: false,
            totals: Totals::default(),
            searches: Vec::new(),
            real_ms: Times::default(),
            saved: Vec::new(),
            warnings: Vec::new(),
            failures: Vec::new(),
            exceeded_limits: Vec::new(),
            keeps_going: options.keeps_going,
        }
    }

    /// Takes in a lab that is to be checked.
    pub fn include(&mut self, built: &Built, scope: Scope) {
        if self.package.is_empty() {
            self.package.clone_from(&built.package);
            self.part = scope.part;
        }
        self.unimplemented.extend(built.missing.clone());
    }

    pub fn add_search(&mut self, assignment: &Assignment, totals: Totals) {
        let package = assignment.built.package.clone();
        self.searches.push(Searched { package, part: assignment.scope.part, runs: totals.runs });
        self.totals.add(totals);
    }

    /// Records why a lab's search has ended early, when there is something to report anyway.
    pub fn give_up(&mut self, what: &'static str, error: &str) {
        self.warnings.push(error.to_owned());
        self.skipped.push(Skipped { what, why: "its search could not go on; see the warning".to_owned() });
    }

    /// Says so if Raft's checks have ended runs of the service's search, whose failures begin at the index `first`.
    pub fn note_hidden_service(&mut self, first: usize, runs: u64) {
        let is_rafts =
            |it: &&Finding| it.signature.property == "no_panic" || RAFT_CHECKS.contains(&&*it.signature.property);
        let of_raft: Vec<&Finding> = self.failures[first..].iter().filter(is_rafts).collect();
        let ended: u64 = of_raft.iter().map(|it| it.runs).sum();
        if of_raft.is_empty() || self.keeps_going && ended == 0 {
            return;
        }
        let mut why = if self.keeps_going {
            format!("a failure of Raft has ended {ended} of its {}", count_of(runs, "run"))
        } else {
            "a failure of Raft has ended its search; --keep-going tries further runs".to_owned()
        };
        let failed: Vec<&str> =
            RAFT_CHECKS.into_iter().filter(|check| of_raft.iter().any(|it| it.signature.property == *check)).collect();
        if !failed.is_empty() {
            why += &format!("; --part kv --skip {} goes on past it", failed.join(","));
        }
        let what = if ended >= runs {
            "the service"
        } else if self.keeps_going {
            "the end of some runs of the service"
        } else {
            "further runs of the service"
        };
        self.skipped.push(Skipped { what, why });
    }

    pub fn finish(&mut self, is_interrupted: bool) {
        self.totals.finish();
        self.is_interrupted = is_interrupted;
        self.passed = self.verdict() == Verdict::Passed;
        if self.totals.uncertain_runs > 0 && self.failures.is_empty() {
            let why = format!(
                "in {}, the lab could not tell where the service was after one",
                count_of(self.totals.uncertain_runs, "run")
            );
            self.skipped.push(Skipped { what: "some of Raft's snapshots", why });
        }
        if self.totals.undecided_runs > 0 && self.failures.is_empty() {
            let why = format!(
                "in {} of them, there were too many steps or requests of unknown outcome, or no leader accepted a command",
                self.totals.undecided_runs
            );
            self.skipped.push(Skipped { what: "the end of some runs", why });
        }
    }

    pub fn verdict(&self) -> Verdict {
        match (self.failures.is_empty() && self.exceeded_limits.is_empty(), self.is_interrupted) {
            (false, _) => Verdict::Failed,
            (true, true) => Verdict::Interrupted,
            (true, false) => Verdict::Passed,
        }
    }

    pub fn write(&self, environment: &Environment<'_>, out: &mut dyn Write) -> io::Result<()> {
        for warning in &self.warnings {
            writeln!(out, "warning: {warning}")?;
        }
        for Excess { check, message } in &self.exceeded_limits {
            writeln!(out, "FAILED: {message}. --skip {check} leaves this check out.\n")?;
        }
        for finding in &self.failures {
            finding.write(environment, out)?;
        }
        if self.failures.is_empty() {
            self.write_totals(environment, out)?;
        }
        if self.keeps_going {
            self.write_groups(out)?;
        }
        let skipped: Vec<String> = self.skipped.iter().map(|it| format!("{} ({})", it.what, it.why)).collect();
        let interrupted = if self.verdict() == Verdict::Interrupted { "Interrupted, so this is no pass." } else { "" };
        let not_checked =
            if skipped.is_empty() { String::new() } else { format!("Not checked: {}.", skipped.join("; ")) };
        match format!("{interrupted} {not_checked}").trim() {
            "" => Ok(()),
            last_line => writeln!(out, "\n{last_line}"),
        }
    }

    fn write_totals(&self, environment: &Environment<'_>, out: &mut dyn Write) -> io::Result<()> {
        let Totals { runs, simulated_ms, elections, hints, .. } = &self.totals;
        let start = match self.verdict() {
            _ if self.is_interrupted => "Stopped after",
            Verdict::Failed => "No other failure in",
            _ => "No failure in",
        };
        let shares: Vec<String> = self.searches.iter().map(|it| format!("{} of {}", it.runs, it.package)).collect();
        let shares = if shares.len() > 1 { format!(" ({})", shares.join(", ")) } else { String::new() };
        writeln!(
            out,
            "{start} {}{shares}, with {} in {} s of simulated time.",
            count_of(*runs, "run"),
            count_of(*elections as u64, "election"),
            simulated_ms / 1_000
        )?;
        if !hints.is_empty() {
            writeln!(out, "Hints, which have led to no failure:")?;
            for hint in hints {
                writeln!(out, "  {hint}")?;
            }
        }
        if self.is_interrupted {
            return Ok(());
        }
        let harsh = if self.is_harsh { "" } else { ", or --harsh" };
        let longer = if environment.interprets_wasm { "more --runs" } else { "a longer --time-limit" };
        writeln!(out, "That is no proof. Try {longer}, another --seed{harsh}. Data races need go test -race.")
    }

    /// Lists the failures of this search, and the saved ones that it has not met again.
    fn write_groups(&self, out: &mut dyn Write) -> io::Result<()> {
        if !self.failures.is_empty() {
            writeln!(
                out,
                "\nThe failures in {}, by check and line. Several may have one cause:",
                count_of(self.totals.runs, "run")
            )?;
        }
        for finding in &self.failures {
            let runs = match finding.runs {
                0 => "its saved run".to_owned(),
                1 => "1 run".to_owned(),
                runs => format!("{runs} runs"),
            };
            writeln!(out, "  {}: {runs}", finding.signature.described(finding.title))?;
        }
        if self.is_interrupted {
            return Ok(());
        }
        let lists = [
            ("Gone from their saved runs, and not met again at that line:", &[Outcome::Passes, Outcome::Fails][..]),
            ("Not met again at that line, but their saved runs now take another course:", &[Outcome::Differs]),
        ];
        for (heading, outcomes) in lists {
            let is_met =
                |retried: &Retried| self.failures.iter().any(|it| Some(&it.signature) == retried.signature.as_ref());
            let gone = self.saved.iter().filter(|it| it.is_gone && outcomes.contains(&it.status) && !is_met(it));
            let gone: BTreeSet<&str> = gone.map(|it| it.failed.as_str()).collect();
            if !gone.is_empty() {
                writeln!(out, "\n{heading}\n  {}", Vec::from_iter(gone).join("\n  "))?;
            }
        }
        Ok(())
    }
}
