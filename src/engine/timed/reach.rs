//! What the runs of a search have reached together. Faults may keep any one run from a goal, such as “some node leads”.
//! A search has a [`Gap`] if no run gets there, or if none does with some size of cluster and chance cannot explain it.

use serde::{Deserialize, Serialize};

use super::{Outcome, Reason, Tally};

/// Fewer runs say nothing about their size.
pub const SIZE_RUNS_MIN: u64 = 3;
/// The runs of a size may all miss a goal by chance, unless the other sizes make that less likely than this.
const CHANCE_MAX: f64 = 0.001;
/// If only control runs serve requests in a search this long, its faults have met no working cluster.
const UNSERVED_RUNS_MIN: u64 = 30;

/// The goal of a plug-in's recovery test. A warning that excuses every stall would void its promise.
pub const RECOVERS: &str = "the cluster recovers while nodes stay down (proof.down)";

/// The goal that a run misses if a property gives up.
const IS_CHECKED: &str = "the properties could still be checked at the end";

/// The goals of one run, together with its control run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Sample {
    /// `None` for a cluster that is too small to promise progress.
    pub(crate) nodes: Option<usize>,
    pub(crate) reached: Vec<String>,
    pub(crate) missed: Vec<String>,
    /// Whether no request succeeded outside the control run.
    pub(crate) is_unserved: bool,
    /// Whether the history of a plug-in's `observe` outgrew its limits, which ends every check that the author wrote.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_outgrown: bool,
}

#[derive(Clone, Serialize, Deserialize)]
struct Row {
    goal: String,
    nodes: Option<usize>,
    hits: u64,
    misses: u64,
}

/// The sum of samples.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Reach {
    rows: Vec<Row>,
    /// The runs that have held, by their size, and how many of them were unserved.
    held: Vec<(Option<usize>, u64)>,
    unserved: u64,
    is_outgrown: bool,
}

/// A goal that a search has not reached.
#[derive(Debug, PartialEq, Eq)]
pub struct Gap {
    pub(crate) goal: String,
    /// The sizes with which it was not reached; empty for all.
    pub(crate) sizes: Vec<usize>,
}

impl Gap {
    /// What was never reached, as a clause of a report.
    pub fn clause(&self) -> String {
        let sizes = Vec::from_iter(self.sizes.iter().map(usize::to_string));
        let with = match &sizes[..] {
            [] => String::new(),
            [one] => format!(" with a cluster of {one}"),
            [most @ .., last] => format!(" with a cluster of {} or {last}", most.join(", ")),
        };
        let why = if self.goal == RECOVERS { "; a configuration warning excused each stall" } else { "" };
        format!("no run{with} reached a state in which {}{why}", self.goal)
    }

    /// What to do about it, as a sentence.
    pub fn remedy(&self) -> &'static str {
        if self.goal == IS_CHECKED { Reason::GaveUp.remedy() } else { Reason::Unreached.remedy() }
    }
}

impl Reach {
    /// What a run has missed counts only if it has had its chance.
    pub fn count<V>(&mut self, sample: &Sample, outcome: &Outcome<V>) {
        let is_held = matches!(outcome, Outcome::Held(_));
        let is_whole = is_held || outcome.reason().is_some_and(Reason::is_about_requests);
        self.add_goals(sample, 1, is_whole.into());
        if !is_whole && sample.missed.iter().any(|goal| goal == RECOVERS) {
            self.row(RECOVERS, sample.nodes).misses += 1;
        }
        if outcome.reason() == Some(Reason::GaveUp) && !sample.is_outgrown {
            self.row(IS_CHECKED, sample.nodes).misses += 1;
        } else if is_whole {
            self.row(IS_CHECKED, sample.nodes).hits += 1;
        }
        if is_held {
            self.add_held(sample.nodes, 1);
            self.unserved += u64::from(sample.is_unserved);
        }
    }

    /// Adds this many hits for each goal that was reached, and this many misses for each other.
    pub(crate) fn add_goals(&mut self, sample: &Sample, hits: u64, misses: u64) {
        self.is_outgrown |= sample.is_outgrown;
        for goal in &sample.reached {
            self.row(goal, sample.nodes).hits += hits;
        }
        for goal in sample.missed.iter().filter(|_| misses > 0) {
            self.row(goal, sample.nodes).misses += misses;
        }
    }

    /// Adds the counts of `other`.
    pub fn add(&mut self, other: &Self) {
        for Row { goal, nodes, hits, misses } in &other.rows {
            let row = self.row(goal, *nodes);
            row.hits += hits;
            row.misses += misses;
        }
        for (nodes, runs) in &other.held {
            self.add_held(*nodes, *runs);
        }
        self.unserved += other.unserved;
        self.is_outgrown |= other.is_outgrown;
    }

    /// If `observe` has outgrown its limits in some run, a clause that says so. The largest runs do that first, and no
    /// number of smaller ones can stand in for them.
    pub fn outgrown(&self) -> Option<&'static str> {
        self.is_outgrown.then_some(
            "in some runs, “observe” exceeded its limits, and the rest was not checked. Keep less in its history",
        )
    }

    fn add_held(&mut self, nodes: Option<usize>, runs: u64) {
        match self.held.iter_mut().find(|it| it.0 == nodes) {
            Some(known) => known.1 += runs,
            None => self.held.push((nodes, runs)),
        }
    }

    fn find(&self, goal: &str, nodes: Option<usize>) -> Result<usize, usize> {
        self.rows.binary_search_by(|row| (&*row.goal, row.nodes).cmp(&(goal, nodes)))
    }

    fn row(&mut self, goal: &str, nodes: Option<usize>) -> &mut Row {
        let index = self.find(goal, nodes).unwrap_or_else(|index| {
            self.rows.insert(index, Row { goal: goal.to_owned(), nodes, hits: 0, misses: 0 });
            index
        });
        &mut self.rows[index]
    }

    pub(crate) fn hits(&self, goal: &str, nodes: Option<usize>) -> u64 {
        self.find(goal, nodes).map_or(0, |index| self.rows[index].hits)
    }

    /// The goals that the runs have not reached.
    pub fn gaps(&self) -> Vec<Gap> {
        let mut gaps = Vec::from_iter(self.rows.chunk_by(|one, other| one.goal == other.goal).filter_map(gap_in));
        if self.unserved >= UNSERVED_RUNS_MIN && self.unserved == self.held.iter().map(|it| it.1).sum::<u64>() {
            gaps.push(Gap { goal: "a request succeeds despite the faults".to_owned(), sizes: Vec::new() });
        }
        gaps
    }

    /// What is left of the gaps of another search, given what these runs have reached.
    pub fn unreached(&self, mut gaps: Vec<Gap>) -> Vec<Gap> {
        gaps.retain_mut(|Gap { goal, sizes }| {
            if sizes.is_empty() {
                return self.rows.iter().all(|row| row.goal != *goal || row.hits == 0);
            }
            sizes.retain(|nodes| self.hits(goal, Some(*nodes)) == 0);
            !sizes.is_empty()
        });
        gaps
    }

    /// The tally of these runs, in which those that have held within a gap of their search are undecided.
    pub fn judge(&self, tally: &Tally, gaps: &[Gap]) -> Tally {
        let is_in =
            |gap: &Gap, nodes: Option<usize>| gap.sizes.is_empty() || nodes.is_some_and(|it| gap.sizes.contains(&it));
        let untested = self.held.iter().filter(|(nodes, _)| gaps.iter().any(|gap| is_in(gap, *nodes)));
        tally.with_unreached(untested.map(|(_, runs)| runs).sum())
    }
}

/// `rows` are those of one goal, in the order of their sizes.
fn gap_in(rows: &[Row]) -> Option<Gap> {
    let goal = rows.first()?.goal.clone();
    let Some(largest) = rows.iter().rposition(|row| row.hits > 0) else { return Some(Gap { goal, sizes: Vec::new() }) };
    let hits = rows.iter().map(|row| row.hits).sum();
    let misses = rows.iter().filter(|row| row.hits > 0).map(|row| row.misses).sum();
    // Each large size is rare, so those beyond the largest that works are judged together.
    let beyond = rows[largest + 1..].iter().map(|row| row.misses).sum();
    let is_gap = |(index, row): &(usize, &Row)| {
        row.hits == 0 && !may_be_chance(if *index > largest { beyond } else { row.misses }, hits, misses)
    };
    let sizes = Vec::from_iter(rows.iter().enumerate().filter(is_gap).filter_map(|(_, row)| row.nodes));
    (!sizes.is_empty()).then_some(Gap { goal, sizes })
}

/// Whether this many runs in a row may miss a goal that other runs have hit and missed this often.
fn may_be_chance(runs: u64, hits: u64, misses: u64) -> bool {
    // Laplace's rule of succession, for one run after the other.
    let chance: f64 = (0..runs).map(|run| (misses + run + 1) as f64 / (hits + misses + run + 2) as f64).product();
    let is_reliable = misses == 0 && hits >= SIZE_RUNS_MIN;
    runs < SIZE_RUNS_MIN || (chance > CHANCE_MAX && !is_reliable)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The sizes of the gap, given each size with its hits and misses.
    fn gap(rows: &[(usize, u64, u64)]) -> Option<Vec<usize>> {
        let row = |&(nodes, hits, misses)| Row { goal: String::new(), nodes: Some(nodes), hits, misses };
        gap_in(&Vec::from_iter(rows.iter().map(row))).map(|gap| gap.sizes)
    }

    #[test]
    fn a_size_at_which_the_check_always_gives_up_is_a_gap() {
        let mut reach = Reach::default();
        let mut count =
            |nodes, outcome: Outcome| reach.count(&Sample { nodes: Some(nodes), ..Sample::default() }, &outcome);
        for _ in 0..20 {
            count(3, super::super::Coverage::default().conclude(1));
            count(4, super::super::Coverage::default().conclude(1));
            count(5, Outcome::Undecided(Reason::GaveUp));
        }
        count(4, Outcome::Undecided(Reason::GaveUp));
        assert_eq!(reach.gaps(), [Gap { goal: IS_CHECKED.to_owned(), sizes: vec![5] }]);
    }

    #[test]
    fn a_size_is_a_gap_unless_chance_explains_it() {
        assert_eq!(gap(&[(3, 0, 1)]), Some(vec![]));
        assert_eq!(gap(&[(3, 50, 0), (16, 0, 2)]), None);
        assert_eq!(gap(&[(3, 9, 0), (4, 0, 3), (5, 9, 0)]), Some(vec![4]));
        assert_eq!(gap(&[(3, 50, 0), (9, 0, 1), (12, 0, 1), (16, 0, 1)]), Some(vec![9, 12, 16]));
        assert_eq!(gap(&[(3, 20, 180), (4, 0, 20)]), None);
        assert_eq!(gap(&[(3, 20, 180), (4, 0, 200)]), Some(vec![4]));
    }
}
