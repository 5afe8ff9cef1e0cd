//! What a run has put to the test. One in which no request succeeds, or none meets a fault, would pass with almost any
//! protocol. So a run begins with a list of the evidence that it lacks, and has held only once that list is empty.

use std::sync::Arc;

use consensus_lab_api::loaded::Loaded;
use serde::{Deserialize, Serialize};

use super::{FaultPolicy, Outcome, Reason};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::{Model, Presentation};
use crate::node::{AnswerKind, Event, Finding, NodeId, Roster};
use crate::scenario::Scenario;
use crate::timeline::Cursor;
use crate::world::{Action, Step, World, next_repair};

/// The faults that disturb a request. A protocol that excludes them all is tested without any.
const DISTURBING: [&str; 7] = ["crash", "pause", "cut", "partition", "drop", "delay", "duplicate"];

pub type Request = <Erased as Model>::Request;

/// What a pass rests on. Only [`Coverage::conclude`] makes it, and other processes read it from JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[doc(hidden)]
pub struct Evidence {
    /// The frames that were played and judged, or the states of a search.
    frames: u64,
    /// The requests that show progress and have succeeded.
    #[serde(default)]
    successes: u64,
}

#[derive(Clone, Default)]
pub struct Coverage {
    lacking: Vec<Reason>,
    /// The first words of a request that shows progress.
    progress: Vec<&'static str>,
    pub(super) successes: u64,
    properties: Vec<&'static str>,
    plugin: Option<Arc<dyn Loaded>>,
    /// The requests that wait for an answer.
    open: Vec<(NodeId, Request)>,
}

impl Coverage {
    /// For a run that checks these properties. `progress` is a template of the request that has to succeed, or empty if
    /// any will do. `has_proof` says whether the run expects that request's result.
    pub fn new(scenario: &Scenario, properties: &[&'static str], progress: &'static str, has_proof: bool) -> Self {
        // The properties of the sockets and of the lab hold whatever the protocol does.
        let info = scenario.registry().info(scenario.module.protocol).or(scenario.info().ok());
        let info = info.expect("the scenario was read with its protocol");
        let is_own = |id: &&str| info.loaded.is_none() || !info.workload.robust_properties.contains(id);
        let own =
            Vec::from_iter(info.properties.iter().map(|it| it.id).filter(|id| properties.contains(id) && is_own(id)));
        let mut lacking = Vec::new();
        if own.is_empty() && !has_proof {
            lacking.push(Reason::NothingChecked);
        }
        if !info.requests.is_empty() {
            lacking.extend([Reason::Unanswered, Reason::NoProgress]);
            let policy = FaultPolicy::new(info);
            if DISTURBING.iter().any(|word| policy.allows_word(word)) {
                lacking.push(Reason::Undisturbed);
            }
        }
        let needs_read = match &info.loaded {
            Some(plugin) => plugin.client_property().is_some_and(|id| own.contains(&id)),
            None => own == ["linearizability"],
        };
        if needs_read {
            lacking.push(Reason::NoRead);
        }
        let is_fixed = |word: &&str| !word.contains('{') && !["at", "to"].contains(word);
        let progress = progress.split_whitespace().take_while(is_fixed).collect();
        Self { lacking, progress, properties: properties.to_vec(), plugin: info.loaded.clone(), ..Self::default() }
    }

    pub fn lacks(&self, reason: Reason) -> bool {
        self.lacking.contains(&reason)
    }

    pub fn add(&mut self, reason: Reason) {
        if !self.lacks(reason) {
            self.lacking.push(reason);
        }
    }

    /// Strikes reasons off the list: there is evidence against them, or the run is not about them.
    pub fn clear(&mut self, reasons: &[Reason]) {
        self.lacking.retain(|reason| !reasons.contains(reason));
    }

    /// The outcome of a run that has ended without a violation.
    pub fn conclude<V>(&self, frames: u64) -> Outcome<V> {
        let held = Outcome::Held(Evidence { frames, successes: self.successes });
        self.lacking.iter().min().map_or(held, |reason| Outcome::Undecided(*reason))
    }

    /// Takes a frame into account. An invariant has to be checked in each, and any other property in the last.
    pub fn see_properties(&mut self, here: &Cursor<Erased>, is_last: bool) {
        let is_unchecked = |finding: &Finding<Erased>| matches!(finding, Finding::Unchecked { .. });
        if here.standings().iter().any(|status| is_unchecked(&status.finding)) {
            let mut due = here.properties().filter(|(it, _)| is_last || it.kind == PropertyKind::Safety);
            if due.any(|(it, status)| is_unchecked(&status.finding) && self.properties.contains(&it.id)) {
                self.add(Reason::GaveUp);
            }
        }
    }

    pub fn shows_progress(&self, request: &str) -> bool {
        request.split(' ').take(self.progress.len()).eq(self.progress.iter().copied())
    }

    /// `is_asked` says whether the node that answers has got the request.
    pub fn see_success(&mut self, request: &Request, is_asked: bool, roster: &Roster) {
        let words = Erased::write_request(request, roster);
        self.clear(&[Reason::Unanswered]);
        if self.shows_progress(&words) {
            self.successes += 1;
            self.clear(&[Reason::NoProgress]);
        }
        let is_judged = || self.plugin.as_ref().map_or(Erased::is_read(request), |it| it.judges_answer(&words));
        if self.lacks(Reason::NoRead) && is_judged() {
            if is_asked { self.clear(&[Reason::NoRead, Reason::StrayAnswer]) } else { self.add(Reason::StrayAnswer) }
        }
    }

    pub fn see(&mut self, here: &Cursor<Erased>) {
        self.see_properties(here, false);
        let Some(step) = here.step() else { return };
        let world = here.world();
        let mut is_working = !self.open.is_empty();
        if let Some(node) = step.node {
            let mut asked = if let Some(Event::Request(request)) = &step.event { Some(request) } else { None };
            for (request, answer) in &step.replies {
                let waiting = self.open.iter().position(|it| it.0 == node && it.1 == *request);
                if answer.kind() == AnswerKind::Done {
                    self.see_success(request, waiting.is_some() || asked == Some(request), world.roster());
                }
                if asked.take_if(|asked| *asked == request).is_some() {
                    // A node that refuses at once, or only repeats an earlier result, does no work.
                    let has_sent = !step.posted.is_empty() || !step.lost.is_empty();
                    let has_changed = !step.notes.is_empty() || step.key_fields.0 != step.key_fields.1;
                    is_working |= answer.kind() == AnswerKind::Done && (has_sent || has_changed);
                } else if let Some(index) = waiting {
                    self.open.remove(index);
                    if answer.kind() == AnswerKind::Failed {
                        self.clear(&[Reason::Unanswered]);
                    }
                }
            }
            self.open.extend(asked.map(|request| (node, request.clone())));
        }
        if (is_working || !self.open.is_empty()) && self.lacks(Reason::Undisturbed) && is_faulty(step, world) {
            self.clear(&[Reason::Undisturbed]);
        }
        if step.is_from_outside() {
            self.open.retain(|(node, _)| world.machine(*node).is_some_and(|machine| machine.state().is_some()));
        }
    }
}

/// Whether a step is a fault, or one is active after it.
fn is_faulty<P: Model>(step: &Step<P>, world: &World<P>) -> bool {
    let options = &world.network().options;
    matches!(step.action, Action::Drop { .. } | Action::Duplicate { .. } | Action::Delay { .. })
        || [options.loss, options.duplication, options.reordering] != [0; 3]
        || next_repair(world).is_some()
}
