//! Which part of some work is this process's own: an option and the environment of a scheduler come in, a [`Shard`]
//! goes out.

use std::fmt;

/// One part of so many. The default is all of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shard {
    /// From 1 to `count`.
    number: u64,
    count: u64,
}

impl Default for Shard {
    fn default() -> Self {
        Self { number: 1, count: 1 }
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.number, self.count)
    }
}

/// The variables that say which part a job is, with the number of the first: Slurm's arrays, indexed jobs of
/// Kubernetes, GNU parallel.
const NUMBERS: [(&str, u64); 3] = [("SLURM_ARRAY_TASK_ID", 0), ("JOB_COMPLETION_INDEX", 0), ("PARALLEL_SEQ", 1)];
/// Slurm's arrays begin where one lets them.
const SLURM_FIRST: &str = "SLURM_ARRAY_TASK_MIN";
/// Slurm alone says of how many.
const SLURM_COUNT: &str = "SLURM_ARRAY_TASK_COUNT";

impl Shard {
    /// `2/8`; or `8`, and the environment says which of them; or without an option what Slurm says of its array.
    ///
    /// # Errors
    /// A sentence that says what was expected.
    pub fn read(option: Option<&str>, variable: impl Fn(&str) -> Option<String>) -> Result<Self, String> {
        let number = |word: &str| word.trim().parse::<u64>().ok();
        let counted = |name: &str| variable(name).as_deref().and_then(number);
        let (given, count) = match option {
            Some(word) => {
                let (part, count) = word.split_once('/').map_or((None, word), |(part, count)| (Some(part), count));
                let bad = || format!("“{word}” is no part: expected one like 2/8, or 8 where a scheduler says which.");
                let part = part.map(|part| number(part).ok_or_else(bad)).transpose()?;
                (part, number(count).filter(|count| *count > 0).ok_or_else(bad)?)
            }
            None => match (counted(SLURM_COUNT), counted(NUMBERS[0].0)) {
                (Some(count), Some(_)) if count > 0 => (None, count),
                _ => return Ok(Self::default()),
            },
        };
        let scheduled = || {
            let (name, first) = NUMBERS.into_iter().find(|(name, _)| counted(name).is_some())?;
            let first = if name == NUMBERS[0].0 { counted(SLURM_FIRST).unwrap_or(first) } else { first };
            Some(counted(name)?.checked_sub(first)? + 1)
        };
        let number = given.or_else(scheduled).ok_or_else(|| {
            let names = NUMBERS.map(|(name, _)| name).join(", ");
            format!("Which of {count} parts? Write one like 1/{count}, or set one of {names}.")
        })?;
        if !(1..=count).contains(&number) {
            return Err(format!("There is no part {number} of {count}: they count from 1."));
        }
        Ok(Self { number, count })
    }

    /// Whether a piece of the work is this part's.
    pub fn has(self, piece: u64) -> bool {
        piece % self.count == self.number - 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(option: Option<&str>, variables: &[(&str, &str)]) -> Result<String, String> {
        let variable =
            |name: &str| variables.iter().find(|(known, _)| *known == name).map(|(_, value)| value.to_string());
        Shard::read(option, variable).map(|shard| shard.to_string())
    }

    #[test]
    fn a_part_is_named_or_a_scheduler_says_which() {
        let ok = |words: &str| Ok(words.to_owned());
        assert_eq!(read(None, &[]), ok("1/1"));
        assert_eq!(read(Some("2/8"), &[("PARALLEL_SEQ", "3")]), ok("2/8"));
        assert_eq!(read(Some("8"), &[("PARALLEL_SEQ", "3")]), ok("3/8"));
        assert_eq!(read(Some("8"), &[("JOB_COMPLETION_INDEX", "0")]), ok("1/8"));
        let slurm = [("SLURM_ARRAY_TASK_ID", "12"), ("SLURM_ARRAY_TASK_COUNT", "4"), ("SLURM_ARRAY_TASK_MIN", "10")];
        assert_eq!(read(None, &slurm), ok("3/4"));
        assert_eq!(read(None, &slurm[..2]), Err("There is no part 13 of 4: they count from 1.".to_owned()));
        // Of how many parts these are nobody says, so they may be about something else.
        assert_eq!(read(None, &[("JOB_COMPLETION_INDEX", "3"), ("PARALLEL_SEQ", "3")]), ok("1/1"));
    }

    #[test]
    fn a_wrong_part_is_told_with_what_was_expected() {
        for word in ["0/8", "9/8", "x/8", "2/0", "", "2/", "0", "8"] {
            let error = read(Some(word), &[]).expect_err(word);
            assert!(error.ends_with('.'), "{error}");
        }
    }

    #[test]
    fn the_parts_are_the_whole_and_share_nothing() {
        let shards = ["1/3", "2/3", "3/3"].map(|word| Shard::read(Some(word), |_| None).expect(word));
        for piece in 0..20 {
            assert_eq!(shards.iter().filter(|shard| shard.has(piece)).count(), 1, "{piece}");
        }
    }
}
