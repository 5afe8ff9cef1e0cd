//! Plays a script with the simulator alone, and keeps what the checks need: its frames, actions and assertions.

use consensus_lab::lab::Lab;
use consensus_lab::scenario::Scenario;
use consensus_lab_api::erased::Erased;
use consensus_lab_api::info::ProtocolInfo;
use consensus_lab_api::view::Outcome;
use consensus_lab_engine::scenario::{Expectation, Judge, Next, ScriptCursor};
use consensus_lab_sim::timeline::{Entry, Timeline};

use crate::history::History;

/// The seed of a script that names none, as in the page.
pub const SEED: u64 = 1;

pub struct Run {
    pub script: String,
    pub scenario: Scenario,
    pub history: History,
    /// The action that led to each frame from 1 on. A random fault is not yet drawn in it.
    pub entries: Vec<Entry<Erased>>,
    /// What each assertion requires, in the words that an explanation quotes.
    pub requirements: Vec<String>,
    outcome: Outcome,
}

impl Run {
    /// Plays as many frames as the lab has, and skips the lines that are impossible.
    pub fn play(text: &str, scenario: Scenario, lab: &mut dyn Lab) -> Self {
        let last_frame = lab.status().frames;
        let config = scenario.beginning(scenario.seed.unwrap_or(SEED)).expect("the script is valid");
        let mut timeline = Timeline::<Erased>::new(config);
        let mut history = History::new(timeline.world());
        let mut script = ScriptCursor::default();
        let mut judge = Judge::new(&scenario);
        let mut entries = Vec::new();
        while entries.len() < last_frame {
            let entry = match script.next(&scenario, &timeline) {
                Ok(Next::PlannedAction { at_ms, action, line }) => Entry { at_ms, action, line: Some(line) },
                Ok(Next::Event(event)) => Entry { at_ms: event.due_ms, action: event.action, line: None },
                Ok(Next::End) => break,
                Err(_) => {
                    script.skip();
                    continue;
                }
            };
            timeline.push(entry.at_ms, entry.action.clone(), entry.line.clone()).expect("the lab took this step too");
            judge.see(timeline.here());
            history.push(timeline.here());
            entries.push(entry);
        }
        judge.close(timeline.here());
        Self {
            script: text.to_owned(),
            scenario,
            history,
            entries,
            requirements: lab.requirements(),
            outcome: judge.outcome(),
        }
    }

    pub fn info(&self) -> &ProtocolInfo {
        self.scenario.info().expect("the script was read with its protocol")
    }

    /// Whether a line of the script led to this frame.
    pub fn is_scripted(&self, frame: usize) -> bool {
        frame.checked_sub(1).and_then(|index| self.entries.get(index)).is_some_and(|entry| entry.line.is_some())
    }

    /// The assertions that fail at a frame, with their indices.
    pub fn failing_at(&self, frame: usize) -> Vec<(usize, &Expectation)> {
        let fails = |index: usize| {
            let result = &self.outcome.expectations[index];
            result.status == "broken" && result.frame == Some(frame)
        };
        self.scenario.expectations.iter().enumerate().filter(|(index, _)| fails(*index)).collect()
    }
}
