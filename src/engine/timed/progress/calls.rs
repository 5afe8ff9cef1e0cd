//! Plays a run while it keeps track of the requests that were sent, and of their answers.

use super::plan::Played;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::network::SimRng;
use crate::node::{AnswerKind, Event};
use crate::scenario::read_line;
use crate::timed::Runner;
use crate::timed::schedule::first_word;
use crate::world::Action;

/// A fault comes at most this many message delays after a request.
const HOPS_MAX: u64 = 4;

pub struct Call {
    pub node: String,
    /// The request without its node.
    pub words: String,
    /// The value of its `{n}`.
    pub number: u64,
    /// The index of its line.
    pub line: usize,
    pub answer: Option<AnswerKind>,
    /// Whether its node has answered in the same step and sent nothing, as even a stuck one can.
    pub is_local: bool,
    /// Whether its node has crashed since, and so owes no answer.
    pub is_lost: bool,
}

impl Call {
    pub fn verb(&self) -> &str {
        first_word(&self.words).0
    }

    pub fn is_done(&self) -> bool {
        self.answer == Some(AnswerKind::Done)
    }

    pub fn is_open(&self) -> bool {
        self.answer.is_none()
    }
}

pub struct Calls<'a> {
    pub runner: Runner<'a>,
    /// The time of the next line. Everything before it has been played.
    pub now_ms: u64,
    pub all: Vec<Call>,
}

impl Calls<'_> {
    /// Returns the index of the call, unless the line is no request that is possible now.
    pub fn send(&mut self, text: &str, number: u64) -> Option<usize> {
        let world = self.runner.world();
        let Action::Request { node, request } = read_line(world, text).ok()? else { return None };
        let node = world.roster().name(node).to_owned();
        let words = Erased::write_request(&request, world.roster());
        let in_flight = world.network().envelopes_len();
        let line = self.runner.lines.len();
        self.runner.take(self.now_ms, text);
        self.runner.lines.get(line)?;
        self.all.push(Call { node, words, number, line, answer: None, is_local: false, is_lost: false });
        self.see_answers();
        let call = self.all.last_mut()?;
        call.is_local = !call.is_open() && self.runner.world().network().envelopes_len() == in_flight;
        Some(self.all.len() - 1)
    }

    /// Plays the lines of an earlier run, as far as they are possible.
    pub fn replay(&mut self, lines: &[Played]) {
        for Played { line, number } in lines {
            if line.at_ms > self.now_ms {
                self.wait(line.at_ms - self.now_ms);
            }
            self.now_ms = line.at_ms;
            if self.send(&line.words, *number).is_some() {
                // Some of the earlier requests may have been left out.
                self.runner.fresh_value = self.runner.fresh_value.max(number + 1);
                continue;
            }
            let count = self.runner.lines.len();
            self.runner.take(line.at_ms, &line.words);
            if self.runner.lines.len() > count {
                self.see_answers();
            }
        }
        self.now_ms = self.now_ms.max(1);
    }

    /// The first lines of this run.
    pub fn played(&self, count: usize) -> Vec<Played> {
        let number = |index| self.all.iter().find(|call| call.line == index).map_or(0, |call| call.number);
        let lines = self.runner.lines[..count].iter().enumerate();
        lines.map(|(index, line)| Played { line: line.clone(), number: number(index) }).collect()
    }

    pub fn wait(&mut self, ms: u64) {
        self.now_ms += ms;
        while self.runner.step(self.now_ms - 1) {
            self.see_answers();
        }
    }

    /// Lets a request get some way.
    pub fn wait_for_hops(&mut self, rng: &mut SimRng) {
        self.wait(rng.between(0, HOPS_MAX * self.runner.world().network().options.latency_ms));
    }

    /// Waits this long, unless `is_enough` says so earlier.
    pub fn wait_until(&mut self, ms: u64, is_enough: &dyn Fn(&Self) -> bool) {
        let end_ms = self.now_ms + ms;
        while !is_enough(self) && self.now_ms < end_ms && !self.runner.is_stopped() {
            let next_ms = self.runner.run.next_ms().map_or(end_ms, |next_ms| end_ms.min(next_ms + 1));
            self.wait(next_ms.saturating_sub(self.now_ms).max(1));
        }
    }

    /// A node cannot tell equal requests apart, so an answer is for all of them, unless it refuses a new one at once.
    fn see_answers(&mut self) {
        let Some(step) = self.runner.run.step() else { return };
        let roster = self.runner.world().roster();
        if let Action::Crash { node, .. } | Action::Wipe { node } = &step.action {
            self.all.iter_mut().filter(|call| call.node == roster.name(*node)).for_each(|call| call.is_lost = true);
        }
        let Some(node) = step.node else { return };
        for (request, answer) in &step.replies {
            let words = Erased::write_request(request, roster);
            let is_new = matches!(&step.event, Some(Event::Request(asked)) if asked == request);
            let count = if is_new && answer.kind() != AnswerKind::Done { 1 } else { usize::MAX };
            let is_meant = |call: &&mut Call| call.is_open() && call.node == roster.name(node) && call.words == words;
            for call in self.all.iter_mut().rev().filter(is_meant).take(count) {
                call.answer = Some(answer.kind());
            }
        }
    }
}
