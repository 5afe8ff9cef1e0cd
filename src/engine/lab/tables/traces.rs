//! The tables of a trace. It has only marks, but it does not grow, so they are chosen from all of it.

use crate::view::Mark;

/// Up to this many marks, each gets a table.
const WITH_MINOR_MAX: usize = 8;
/// Beyond this many tables, a series of equal events shares one.
const WITH_REPEATS_MAX: usize = 24;
/// A trace with fewer turning points than this is sampled evenly instead.
const TURNING_POINTS_MIN: usize = 2;
/// The number of tables that sampling aims at.
const SAMPLES_MAX: usize = 40;

/// The frames of the tables, in order: those of the first and the last mark, every failure, and the turning points.
pub fn of_marks(marks: &[Mark]) -> Vec<usize> {
    let is_turning_point = |mark: &Mark| {
        matches!(mark.kind, "failure" | "leader" | "commit" | "membership" | "fault" | "repair" | "recovered")
    };
    let turning_points = marks.iter().filter(|mark| is_turning_point(mark)).count();
    let is_sampled = marks.len() <= WITH_MINOR_MAX || turning_points < TURNING_POINTS_MIN;
    let stride = if is_sampled { marks.len().div_ceil(SAMPLES_MAX) } else { usize::MAX };
    let mut frames = Vec::new();
    let mut previous = "";
    for (index, mark) in marks.iter().enumerate() {
        if is_turning_point(mark) || index % stride == 0 || index + 1 == marks.len() {
            if turning_points > WITH_REPEATS_MAX && mark.kind == previous && mark.kind != "failure" && frames.len() > 1
            {
                frames.pop();
            }
            frames.push(mark.frame);
            previous = mark.kind;
        }
    }
    frames
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tables(letters: &str) -> Vec<usize> {
        let mark = |(frame, letter)| {
            let kind = match letter {
                'n' => "news",
                'c' => "commit",
                _ => "failure",
            };
            Mark { frame, time_ms: 0.0, kind, words: String::new(), script_line: None }
        };
        of_marks(&letters.chars().enumerate().map(mark).collect::<Vec<_>>())
    }

    #[test]
    fn a_long_trace_keeps_its_ends_its_turning_points_and_its_failures() {
        assert_eq!(tables(""), [0; 0]);
        assert_eq!(tables("nncn!n"), [0, 1, 2, 3, 4, 5]);
        assert_eq!(tables("nnncncnn!nnn"), [0, 3, 5, 8, 11]);
        assert_eq!(tables(&format!("n{}!!", "c".repeat(500))), [0, 500, 501, 502]);
        assert_eq!(tables(&"n".repeat(4_000)).len(), SAMPLES_MAX + 1);
    }
}
