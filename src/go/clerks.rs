//! Chooses the requests of the key/value lab's clerks. Each clerk has one at a time.
//!
//! Each written value is a letter for its clerk and a number that no other has, so an answer shows whose writes it has
//! seen, and how often.

use consensus_lab_sim::network::SimRng;

use crate::play::{Answered, clerk_name};

/// The keys of a plan are the first of these.
const KEYS: [&str; 2] = ["x", "y"];
/// Enough for a few snapshots, and few enough for a short script.
const REQUESTS_MAX: u64 = 40;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Verb {
    Get,
    /// A request that shows if it takes effect twice: an Append, or a Put with the latest version.
    Update,
    /// Any request.
    Any,
}

#[derive(Clone, Default)]
struct Clerk {
    /// The index of the key of its open request; that of the first for a fill.
    open: Option<usize>,
    /// Whether its last Put has not returned the key's version.
    is_behind: bool,
}

pub struct Clerks {
    all: Vec<Clerk>,
    rng: SimRng,
    has_versions: bool,
    /// For each key, the highest that an answer has shown.
    versions: Vec<u64>,
    /// The requests that wait for an idle clerk.
    pub backlog: u64,
    asked: u64,
    /// How many of the run's answers it has taken in.
    answers_seen: usize,
}

impl Clerks {
    pub fn new(count: usize, keys: usize, has_versions: bool, seed: u64) -> Self {
        let all = vec![Clerk::default(); count];
        Self {
            all,
            rng: SimRng::new(seed),
            has_versions,
            versions: vec![0; keys],
            backlog: 0,
            asked: 0,
            answers_seen: 0,
        }
    }

    pub fn count(&self) -> usize {
        self.all.len()
    }

    pub fn open_count(&self) -> usize {
        self.all.iter().filter(|clerk| clerk.open.is_some()).count()
    }

    /// Takes in the answers that are new among those of a run.
    pub fn see(&mut self, answers: &[Answered]) {
        for Answered { clerk_index, request, answer, .. } in &answers[self.answers_seen..] {
            let clerk = &mut self.all[*clerk_index];
            let version_in = |text: &str| text.split_once(" version ")?.1.parse::<u64>().ok();
            let shown =
                if answer == "OK" { version_in(request).map(|version| version + 1) } else { version_in(answer) };
            clerk.is_behind = version_in(request).is_some() && shown.is_none();
            if let Some(key) = clerk.open.take() {
                self.versions[key] = self.versions[key].max(shown.unwrap_or(0));
            }
        }
        self.answers_seen = answers.len();
    }

    /// The line for the next request of the backlog, if a clerk is idle.
    pub fn next_of_backlog(&mut self) -> Option<String> {
        if self.asked >= REQUESTS_MAX {
            self.backlog = 0;
        }
        if self.backlog == 0 {
            return None;
        }
        let clerk = self.all.iter().position(|clerk| clerk.open.is_none())?;
        self.backlog -= 1;
        self.ask(clerk, Verb::Any)
    }

    /// `None` if the clerk is busy.
    pub fn ask(&mut self, clerk: usize, verb: Verb) -> Option<String> {
        if self.all[clerk].open.is_some() {
            return None;
        }
        let key = self.rng.between(0, self.versions.len() as u64 - 1) as usize;
        let percent = self.rng.between(0, 99);
        self.asked += 1;
        if verb == Verb::Get || verb == Verb::Any && (percent < 40 || self.all[clerk].is_behind) {
            return Some(self.read(clerk, key));
        }
        let name = KEYS[key];
        let value = format!("{}{}", char::from(b'a' + clerk as u8), self.asked);
        let is_unusual = verb == Verb::Any && percent >= 92;
        let request = match self.has_versions {
            true => format!("put {name}={value} version {}", self.versions[key].saturating_sub(is_unusual.into())),
            false if is_unusual => format!("put {name}={value}"),
            false => format!("append {name}+={value}"),
        };
        Some(self.open(clerk, key, &request))
    }

    pub fn read(&mut self, clerk: usize, key: usize) -> String {
        self.open(clerk, key, &format!("get {}", KEYS[key]))
    }

    /// `None` if the clerk is busy.
    pub fn fill(&mut self, clerk: usize, count: u64) -> Option<String> {
        let is_idle = self.all[clerk].open.is_none();
        is_idle.then(|| self.open(clerk, 0, &format!("fill {count}")))
    }

    fn open(&mut self, clerk: usize, key: usize, request: &str) -> String {
        self.all[clerk].open = Some(key);
        format!("{request} at {}", clerk_name(clerk))
    }
}
