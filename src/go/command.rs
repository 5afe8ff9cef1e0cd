//! The course of the command: builds the student's labs, checks one after the other, and prints the report.

use std::io::Write;
use std::time::Instant;

use consensus_lab_host::output::print_error;
use consensus_lab_host::progress::ms_since;
use consensus_lab_host::system::Interrupt;
use consensus_lab_host::{CallError, lanes, page, to_json};

use crate::lab::{self, Assignment, Lab};
use crate::report::Report;
use crate::scope::{Part, Scope, Skipped};
use crate::toolchain::{Built, Toolchain};
use crate::{Environment, Go, Verdict, repository, saved};

/// For each lab.
const TIME_LIMIT_MS: u64 = 60_000;

/// On an interpreter, the same time holds far fewer runs, so a pass would mean much less than the manual says.
const NEEDS_JIT: &str = "Nothing was checked: this program can only interpret your code, so a search with a time limit \
    would miss bugs. Do one of these:\n  \
    - Use the npm package: npx consensus-lab go\n  \
    - Install this program again with Wasmtime (x86-64 and AArch64): cargo install --features jit …\n  \
    - Give --runs N and no --time-limit. That plays the same runs as the other programs, but slowly.";

impl Go {
    /// Checks the student's code, and writes the report.
    ///
    /// # Errors
    /// The code cannot be built or simulated, or the report cannot be written.
    pub fn execute(&self, environment: &Environment<'_>, out: &mut dyn Write) -> Result<Verdict, CallError> {
        if let Some(assignment) = lanes::assignment() {
            lab::help(environment, &assignment);
            return Ok(Verdict::Interrupted);
        }
        let report = match self.check(environment) {
            Ok(report) => report,
            Err(CallError::Usage(message)) if self.is_json => {
                let error = serde_json::json!({ "message": message });
                let line = serde_json::json!({ "version": environment.json_version, "kind": "go", "passed": false, "error": error });
                writeln!(out, "{line}")?;
                return Err(CallError::Usage(message));
            }
            Err(error) => return Err(error),
        };
        if self.is_json {
            writeln!(out, "{}", to_json(&report))?;
            return Ok(report.verdict());
        }
        report.write(environment, out)?;
        out.flush()?;
        if let Some(finding) = report.failures.first()
            && !report.is_interrupted
            && page::is_wanted()
        {
            page::open(&finding.module_file, &finding.script_file, false);
        }
        Ok(report.verdict())
    }

    fn check(&self, environment: &Environment<'_>) -> Result<Report, CallError> {
        if environment.interprets_wasm && self.search_limit_ms().is_some() {
            return Err(CallError::Usage(NEEDS_JIT.to_owned()));
        }
        let began = Instant::now();
        let interrupt = Interrupt::catch()?;
        let mut report = Report::new(self, environment.json_version);
        let assignments = self.assignments(&mut report);
        if interrupt.is_requested() {
            return Err(CallError::Usage("The build was interrupted. Run the command again.".to_owned()));
        }
        let assignments = assignments.map_err(CallError::Usage)?;
        report.real_ms.build = ms_since(began);
        let is_stopped = || interrupt.is_requested();
        for assignment in &assignments {
            let part = if assignment.scope.has_service() { Part::Kv.word() } else { "Raft alone" };
            if is_stopped() {
                report.skipped.push(Skipped { what: part, why: "the search was interrupted".to_owned() });
            } else if !report.failures.is_empty() && !self.keeps_going {
                let way = if assignment.scope.has_service() { "--part kv or --keep-going" } else { "--keep-going" };
                let why = format!("the search stops at the first failure; {way} checks it anyway");
                report.skipped.push(Skipped { what: part, why });
            } else {
                let checked = Lab::load(environment, assignment, &mut report)
                    .and_then(|lab| lab.check(environment, self.is_fresh, &is_stopped, &mut report));
                match checked {
                    Ok(()) => {}
                    Err(why) if report.failures.is_empty() => return Err(CallError::Usage(why)),
                    Err(why) => report.give_up(part, &why),
                }
            }
        }
        report.finish(is_stopped());
        interrupt.release();
        Ok(report)
    }

    /// The time limit of each lab's search, or `None` if only `--runs` ends it.
    fn search_limit_ms(&self) -> Option<u64> {
        match (self.time_limit_ms, self.runs) {
            (None, None) => Some(TIME_LIMIT_MS),
            (limit_ms, _) => limit_ms,
        }
    }

    /// Builds the labs that are to be checked, in the order of their searches.
    fn assignments(&self, report: &mut Report) -> Result<Vec<Assignment>, String> {
        let toolchain = Toolchain::set_up(|| {
            repository::check(&self.folder)?;
            print_error("Building. The first time, this takes about half a minute.");
            Ok(())
        })?;
        let mut labs: Vec<(Built, Scope)> = Vec::new();
        if self.part >= Some(Part::Kv) {
            let built = toolchain.build(self, true)?;
            if let Some(why) = built.missing.get(&Part::Kv) {
                return Err(format!(
                    "{} seems unfinished: {why}. Write that, or check Raft with --part snapshots.",
                    built.package
                ));
            }
            let scope = Scope::of_service(&built, self.part, self.is_harsh, &mut report.skipped);
            labs.push((built, scope));
        } else {
            let built = toolchain.build(self, false)?;
            let scope = Scope::of_raft(&built, self.part, self.is_harsh, &mut report.skipped)?;
            let service = if built.has_service { self.service(&toolchain, scope, report)? } else { None };
            labs.push((built, scope));
            labs.extend(service);
        }
        for (built, scope) in &labs {
            report.include(built, *scope);
        }
        // A student who has had a failure in the service is working on that.
        if labs.last().is_some_and(|(built, _)| !self.is_fresh && !saved::numbers(&built.work).is_empty()) {
            labs.reverse();
        }
        let assignment = |(built, scope)| Assignment {
            built,
            scope,
            seed: self.seed,
            limit_ms: self.search_limit_ms().unwrap_or(u64::MAX),
            shrink_limit_ms: self.shrink_limit_ms,
            runs_max: self.runs.map_or(u64::MAX, Into::into),
            threads: self.threads.map_or_else(lanes::available, Into::into).min(lanes::LANES_MAX),
            keeps_going: self.keeps_going,
        };
        Ok(labs.into_iter().map(assignment).collect())
    }

    /// The key/value lab beside a Raft that is checked, unless it is left out or seems unimplemented.
    ///
    /// # Errors
    /// It cannot be built. To skip it would give a pass to code that nobody has checked.
    fn service(
        &self,
        toolchain: &Toolchain,
        raft: Scope,
        report: &mut Report,
    ) -> Result<Option<(Built, Scope)>, String> {
        if let Some(part) = self.part {
            report.skipped.push(Skipped::part(Part::Kv, format!("left out by --part {}", part.word())));
            return Ok(None);
        }
        let built = toolchain.build(self, true).map_err(|why| {
            format!(
                "{}\nNothing was checked. --part {} checks Raft without the service.",
                why.trim_end(),
                raft.part.word()
            )
        })?;
        if let Some(why) = built.missing.get(&Part::Kv) {
            report.unimplemented.insert(Part::Kv, why.clone());
            report.skipped.push(Skipped::part(Part::Kv, why));
            return Ok(None);
        }
        let scope = Scope::of_service(&built, None, self.is_harsh, &mut report.skipped);
        Ok(Some((built, scope)))
    }
}
