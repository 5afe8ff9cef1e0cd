//! The result of a search as one line of text. The CLI prints it, the page shows it, and the tables in `docs/harms`
//! quote it. It claims only what was searched exhaustively, and names the scope of that claim.

use super::known::{Ending, Known};
use crate::check::Met;

impl Known {
    /// The result so far, such as `election_safety breaks after 6 lines: shortest within timers 3 (4952 states)`.
    pub fn summary(&self) -> String {
        let Known { scope, states, proved_lines, runs, interventions, others, .. } = self;
        let lines = self.found.as_ref().map_or(0, |found| found.lines.len());
        let property = self.found.as_ref().and_then(|found| found.property);
        let length = if lines == 1 { "1 line".to_owned() } else { format!("{lines} lines") };
        let what = match property {
            Some(property) => format!("{property} breaks after {length}"),
            None => format!("It comes to that after {length}"),
        };
        let met = met_words(&self.met);
        let whatever = if *others > 0 { format!("; {others} break it whatever the rule") } else { String::new() };
        let disturbed = match (runs, interventions) {
            (0, _) => String::new(),
            (_, 0) => format!("; none in {runs} disturbed runs{whatever}"),
            _ => format!("; none in {runs} disturbed runs, all with up to {interventions} interventions{whatever}"),
        };
        let disturbed = match (self.moves, self.later_openings) {
            (0, _) => disturbed,
            (moves, 0) => format!("{disturbed}; none in {moves} random moves"),
            (moves, later) => format!("{disturbed}; none in {moves} random moves, also from {later} later openings"),
        };
        match self.ending {
            Ending::Shortest => format!("{what}: shortest within {scope} ({states} states)"),
            Ending::Fewest if lines == 0 => {
                format!("{} breaks by itself: fewest ({runs} runs{whatever})", property.unwrap_or_default())
            }
            Ending::Fewest => format!("{what}: fewest ({runs} runs{whatever})"),
            Ending::Short if self.found.iter().flat_map(|found| &found.lines).all(|line| line.before.is_none()) => {
                format!("{what}: short; none with up to {interventions} interventions ({runs} runs{whatever})")
            }
            Ending::Short => {
                format!("{what}: short; none with up to {proved_lines} lines within {scope} ({states} states)")
            }
            Ending::None => format!("none at all within {scope} ({states} states: {met}){disturbed}"),
            Ending::NoneUpTo => match self.proved_steps {
                Some(steps) => format!(
                    "none with up to {steps} of {scope} and any deliveries ({states} states: {met}); \
                 beyond nothing is known{disturbed}"
                ),
                None => format!(
                    "none up to {proved_lines} lines within {scope} ({states} states: {met}); \
                 beyond nothing is known{disturbed}"
                ),
            },
            Ending::NothingToSee => {
                format!(
                    "nothing to see within {scope}: nobody ever led or committed anything ({states} states){disturbed}"
                )
            }
            Ending::Fault => {
                "The run does otherwise than the search did. This is a fault of the checker: please report it."
                    .to_owned()
            }
        }
    }
}

/// What the search covered. Finding no violation means little if, say, no leader was ever elected.
fn met_words(met: &Met) -> String {
    let leaders = if met.leaders { "leaders" } else { "no leader" };
    let restarts = if met.restarts { ", restarts" } else { "" };
    format!("{leaders}, terms up to {}, {} committed{restarts}", met.term_max, met.committed_max)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_result_without_a_counterexample_states_its_bounds_and_coverage() {
        let met = Met { leaders: true, term_max: 3, ..Met::default() };
        let known = Known { scope: "timers 2".into(), states: 70, proved_lines: 5, runs: 40, met, ..Known::default() };
        let summary = |ending| Known { ending, ..known.clone() }.summary();
        let covered = "within timers 2 (70 states: leaders, terms up to 3, 0 committed)";
        assert_eq!(summary(Ending::None), format!("none at all {covered}; none in 40 disturbed runs"));
        assert_eq!(
            summary(Ending::NoneUpTo),
            format!("none up to 5 lines {covered}; beyond nothing is known; none in 40 disturbed runs")
        );
        assert!(summary(Ending::NothingToSee).starts_with("nothing to see within timers 2: nobody ever led"));
        let random = Known { moves: 2_000, later_openings: 2, ..known }.summary();
        assert!(random.ends_with("none in 2000 random moves, also from 2 later openings"), "{random}");
    }
}
