//! The shard of the seeds that this process runs, from `--shard` and the environment of a scheduler.

use std::fmt;

/// One of `count` equal parts of the work. The default is all of it.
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

const SLURM_ID: &str = "SLURM_ARRAY_TASK_ID";
/// The variables that hold a job's index in Kubernetes and GNU parallel, each with its first value.
const INDICES: [(&str, u64); 2] = [("JOB_COMPLETION_INDEX", 0), ("PARALLEL_SEQ", 1)];

impl Shard {
    /// Parses `2/8`, or `8` with the index from the environment. Without the option, uses the Slurm array, if any.
    ///
    /// # Errors
    /// A message that says what was expected.
    pub fn read(option: Option<&str>, variable: impl Fn(&str) -> Option<String>) -> Result<Self, String> {
        let number = |word: &str| word.trim().parse::<u64>().ok();
        let env = |name: &str| variable(name).as_deref().and_then(number);
        let slurm = |field: &str| env(&format!("SLURM_ARRAY_TASK_{field}"));
        let (given, count) = match option {
            Some(word) => {
                let (part, count) = word.split_once('/').map_or((None, word), |(part, count)| (Some(part), count));
                let bad = || format!("Invalid shard “{word}”: expected 2/8, or 8 if a scheduler provides the index.");
                let part = part.map(|part| number(part).ok_or_else(bad)).transpose()?;
                (part, number(count).filter(|count| *count > 0).ok_or_else(bad)?)
            }
            None => match (slurm("COUNT"), slurm("ID")) {
                (Some(count), Some(_)) if count > 0 => (None, count),
                _ => return Ok(Self::default()),
            },
        };
        let number = match (given, slurm("ID")) {
            (Some(number), _) => number,
            (None, Some(id)) => slurm_number(id, count, &slurm)?,
            (None, None) => {
                let indexed = INDICES.iter().find_map(|(name, first)| env(name)?.checked_add(1)?.checked_sub(*first));
                indexed.ok_or_else(|| {
                    let names = INDICES.map(|(name, _)| name).join(", ");
                    format!("The shard index is missing: write --shard 1/{count}, or set one of {SLURM_ID}, {names}.")
                })?
            }
        };
        if !(1..=count).contains(&number) {
            return Err(format!("There is no shard {number} of {count}: shards count from 1."));
        }
        Ok(Self { number, count })
    }

    /// Whether it is all of the work.
    pub fn is_whole(self) -> bool {
        self.count == 1
    }

    /// Whether a piece of the work belongs to this shard.
    pub fn has(self, piece: u64) -> bool {
        piece % self.count == self.number - 1
    }
}

/// The position, from 1, of the task `id` in a Slurm array of `count` tasks.
fn slurm_number(id: u64, count: u64, slurm: &dyn Fn(&str) -> Option<u64>) -> Result<u64, String> {
    let advice = format!("Name the shard with --shard I/{count}.");
    if let Some(tasks) = slurm("COUNT").filter(|tasks| *tasks != count) {
        return Err(format!("There are {count} shards, but the size of the Slurm array is {tasks}. {advice}"));
    }
    let first = slurm("MIN").unwrap_or(0);
    let step = slurm("STEP").unwrap_or(1).max(1);
    let index = |id: u64| id.checked_sub(first).map(|offset| offset / step);
    // `--array=0-15:4` may report 12 or 15 as its last id.
    let is_even = slurm("MAX").is_none_or(|last| index(last) == Some(count - 1));
    match index(id) {
        Some(index) if is_even && index < count && first + index * step == id => Ok(index + 1),
        _ => Err(format!(
            "The Slurm array of task {id} is not {count} evenly spaced ids from {first}, so it does not say which shard \
             this is. Use a range such as --array=1-{count}. {advice}"
        )),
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
    fn the_shard_comes_from_the_option_or_the_scheduler() {
        let ok = |text: &str| Ok(text.to_owned());
        assert_eq!(read(None, &[]), ok("1/1"));
        assert_eq!(read(Some("2/8"), &[("PARALLEL_SEQ", "3")]), ok("2/8"));
        assert_eq!(read(Some("8"), &[("PARALLEL_SEQ", "3")]), ok("3/8"));
        assert_eq!(read(Some("8"), &[("JOB_COMPLETION_INDEX", "0")]), ok("1/8"));
        let slurm = [("SLURM_ARRAY_TASK_ID", "12"), ("SLURM_ARRAY_TASK_COUNT", "4"), ("SLURM_ARRAY_TASK_MIN", "10")];
        assert_eq!(read(None, &slurm), ok("3/4"));
        assert!(read(None, &slurm[..2]).expect_err("12 is not among 0 to 3").contains("Slurm array of task 12"));
        // These variables do not give the number of shards, and may belong to an unrelated job.
        assert_eq!(read(None, &[("JOB_COMPLETION_INDEX", "3"), ("PARALLEL_SEQ", "3")]), ok("1/1"));
    }

    #[test]
    fn a_slurm_array_has_to_match_the_shards() {
        let task = |option, values: [&str; 5]| {
            let names = ["ID", "MIN", "MAX", "STEP", "COUNT"].map(|name| format!("SLURM_ARRAY_TASK_{name}"));
            read(option, &names.iter().map(String::as_str).zip(values).collect::<Vec<_>>())
        };
        for last in ["", "12", "15"] {
            assert_eq!(task(None, ["4", "0", last, "4", "4"]).as_deref(), Ok("2/4"));
        }
        for id in ["1", "3", "5"] {
            assert!(task(None, [id, "1", "5", "1", "3"]).expect_err("a list").contains("not 3 evenly spaced ids"));
        }
        let alone = ["3", "3", "3", "1", "1"];
        assert!(task(Some("8"), alone).expect_err("one task").contains("the size of the Slurm array is 1"));
        assert_eq!(task(Some("3/8"), alone).as_deref(), Ok("3/8"));
    }

    #[test]
    fn an_invalid_shard_is_an_error() {
        for word in ["0/8", "9/8", "x/8", "2/0", "", "2/", "0", "8"] {
            let error = read(Some(word), &[]).expect_err(word);
            assert!(error.ends_with('.'), "{error}");
        }
    }

    #[test]
    fn shards_partition_the_work() {
        let shards = ["1/3", "2/3", "3/3"].map(|word| Shard::read(Some(word), |_| None).expect(word));
        for piece in 0..20 {
            assert_eq!(shards.iter().filter(|shard| shard.has(piece)).count(), 1, "{piece}");
        }
    }
}
