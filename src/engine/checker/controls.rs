//! A [control run](crate::timed::control) for each size of cluster. Random runs are short and seldom large, so they
//! cannot tell whether a protocol works with every size that it declares.

use std::ops::RangeInclusive;

use super::config::{Counterexample, ScheduleLine};
use super::explorer::Found;
use super::start_point::StartPoint;
use crate::scenario::provenance::mark;
use crate::timed::control::{Control, Failure, PROOF, is_stall};
use crate::timed::reach::{Gap, Reach, SIZE_RUNS_MIN};
use crate::timed::sizes::UNDECLARED_NODES_MAX;
use crate::timed::{Coverage, Line, Schedule, runner::Violation, shrink::remove_lines};

const SHRINK_TRIES_MAX: usize = 200;

pub(super) struct Controls {
    /// Those that are left.
    sizes: RangeInclusive<u8>,
    coverage: Coverage,
    /// Whether a failure of the proof's request answers the query.
    is_proof_asked: bool,
    pub reach: Reach,
    /// That failure in a sentence.
    pub summary: Option<String>,
}

impl Controls {
    pub fn new(first: &StartPoint, properties: &[&'static str], is_proof_asked: bool) -> Option<Self> {
        let info = first.scenario.info().ok()?;
        let (min, max) = info.workload.nodes.unwrap_or((1, UNDECLARED_NODES_MAX));
        let (min, max) = first.policy.live_sizes.unwrap_or((min.max(info.proof.nodes_min), max));
        let coverage = Coverage::new(&first.scenario, properties, info.proof.ask, false);
        Some(Self { sizes: min..=max, coverage, is_proof_asked, reach: Reach::default(), summary: None })
    }

    pub fn is_over(&self) -> bool {
        self.sizes.is_empty()
    }

    /// Plays the next size.
    pub fn advance(&mut self, first: &StartPoint) -> Option<Found> {
        let nodes = self.sizes.next()?.into();
        let mut coverage = self.coverage.clone();
        coverage.set_size(nodes);
        let failure = Control::of_size(&first.scenario, nodes).play(&mut coverage).ok()?;
        // It has tried several seeds, and no fault explains a miss.
        let misses = if coverage.is_cut_short { 0 } else { SIZE_RUNS_MIN };
        self.reach.add_goals(&coverage.sample(), SIZE_RUNS_MIN, misses);

        let failure = failure.filter(|it| it.property != PROOF || self.is_proof_asked)?;
        self.adopt(first, failure)
    }

    /// The counterexample for the failure of a control run, or of a run of the progress test.
    pub fn adopt(&mut self, first: &StartPoint, failure: Failure) -> Option<Found> {
        let Failure { property, violation: why, schedule } = failure;
        let point = first.at_end_of(&format!("{}run 0ms", schedule.header), None)?;
        let violation = Violation { property, end_ms: schedule.end_ms };
        if !is_stall(property) {
            let lines = remove_lines(&schedule.lines, SHRINK_TRIES_MAX, &mut |lines| point.violates(lines, violation));
            return Some(Found::new(&point, point.generated(), lines, violation));
        }
        self.summary = Some(why.message);
        let lines = schedule.lines.clone();
        let describe = |(line, sentence): (&Line, Option<String>)| ScheduleLine {
            words: line.words.clone(),
            sentence: sentence.unwrap_or_default(),
            without: String::new(),
            before: None,
        };
        let counterexample = Counterexample {
            property: Some(property),
            lines: lines.iter().zip(point.sentences(&lines, None)).map(describe).collect(),
            script: mark(property) + &Schedule { verdict: "broken".to_owned(), ..schedule }.to_string(),
        };
        Some(Found { counterexample, start: point.generated(), altered: None, is_tuned: false, lines, violation })
    }

    /// The sizes with which neither a control run nor any of `all` runs reaches what control runs reach with others.
    pub fn gaps(&self, all: &Reach) -> Vec<Gap> {
        let mut gaps = self.reach.gaps();
        gaps.retain(|gap| !gap.sizes.is_empty());
        all.unreached(gaps)
    }
}
