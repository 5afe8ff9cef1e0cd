//! Turns what the client of the progress test lacks into a script that fails.
//!
//! That script becomes a regression test, so its expectation has to hold once the code is fixed, even if another node
//! leads then.

use consensus_lab_api::loaded::Exception;

use super::moves::Run;
use crate::scenario::{Diagnostic, excuses_stall, read_with};
use crate::timed::client::{Ask, Client, Lack, Phase};
use crate::timed::player::{Call, Played, Player};
use crate::timed::script::{Violation, judge};
use crate::timed::workload::receivers;
use crate::timed::{Coverage, RequestLine, Schedule};
use crate::view::list_of;

pub struct Stall {
    pub violation: Violation,
    pub schedule: Schedule,
    pub advice: String,
    /// Whether its request is the proof's.
    pub is_proof: bool,
    /// Whether it is an unanswered request that the client has not sent again.
    pub may_need_retry: bool,
    pub has_faults: bool,
    /// The index of its phase.
    pub phase_index: usize,
    pub phase: Phase,
    /// The lines that have led to it, without those that heal the cluster and ask it again.
    pub cause: Vec<Played>,
    pub healed_ms: u64,
    /// The node that does not serve the request, unless none does.
    pub node: Option<String>,
    pub is_symmetric: bool,
    /// The events that it took.
    pub events: u64,
}

impl Run<'_, '_> {
    /// `None` if something excuses the stall, or a last try succeeds.
    pub fn stall(&mut self, lack: Lack, phase_index: usize) -> Result<Option<Stall>, Diagnostic> {
        let runner = &self.client.player.runner;
        let is_refusal = matches!(lack, Lack::Success | Lack::SuccessAt(_));
        if !runner.must_converge() || excuses_stall(runner.world()) || (is_refusal && self.may_be_bad_luck()) {
            return Ok(None);
        }
        let is_proof = self.plan.setup.ask.is_proof;
        let may_need_retry = matches!(lack, Lack::Answer(_))
            && !self.client.retries
            && matches!(self.client.phase, Phase::First | Phase::Together | Phase::Lossy);
        let advice = self.advice(lack, may_need_retry);
        let Client { player, phase, is_symmetric, .. } = &self.client;
        let (phase, is_symmetric) = (*phase, *is_symmetric);
        let cause = player.played(self.healed_at.unwrap_or(player.runner.lines.len()));
        let node = match lack {
            Lack::Answer(index) | Lack::SuccessAt(index) => Some(player.calls[index].node.clone()),
            Lack::Success | Lack::Effect => None,
        };
        let (expected, what) = self.last_try(lack)?;
        let has_faults = phase == Phase::Healed;
        let down = self.client.player.down_nodes();
        let while_down = format!("while {} {} down", list_of(&down), if down.len() == 1 { "stays" } else { "stay" });
        let when = match phase {
            _ if !down.is_empty() => &while_down,
            Phase::Healed if self.has_faults() => "after all faults are healed",
            Phase::Lossy if !self.has_faults() && !self.client.demand.is_passive => return Ok(None),
            Phase::Lossy if self.has_faults() => "for a request whose messages were lost or late",
            Phase::Lossy | Phase::Retry => "with no fault at all, after simultaneous requests",
            _ => "with no fault at all",
        };
        let subject = if is_proof { "The proof request fails" } else { "Progress stops" };
        let message = format!("{subject} {when}, in a cluster of {}. {what}", self.plan.names().len());
        let violation = Violation { expected, message, time_ms: self.client.player.now_ms - 1 };
        let schedule = self.client.player.schedule(violation.time_ms, vec![violation.expected.clone()]);
        let script = schedule.to_string();
        let scenario = read_with(self.client.player.runner.scenario.registry(), &script, None)?;
        let is_confirmed = !self.client.player.runner.is_stopped()
            && judge(&script, &scenario, &mut Coverage::default(), false)?.outcome.violation().is_some();
        let events = self.client.player.runner.world().frame();
        Ok(is_confirmed.then_some(Stall {
            violation,
            schedule,
            advice,
            is_proof,
            may_need_retry,
            has_faults,
            phase_index,
            phase,
            cause,
            healed_ms: self.healed_ms,
            node,
            is_symmetric,
            events,
        }))
    }

    pub fn successes(&self) -> usize {
        self.client
            .player
            .calls
            .iter()
            .filter(|call| call.is_done() && call.verb() == self.plan.setup.ask.verb())
            .count()
    }

    /// Whether refusals may be due to the words that were drawn, as for `remove {other}`, while the cluster does other work.
    fn may_be_bad_luck(&self) -> bool {
        let Self { client: Client { player, first_call, .. }, plan, .. } = self;
        let is_work = |call: &Call| call.is_done() && !call.is_local && call.verb() != plan.setup.ask.verb();
        plan.setup.ask.is_lucky && player.calls[*first_call..].iter().any(is_work)
    }

    /// Ends the run with a request that fixed code would serve. Returns the expectation, and what happens instead.
    fn last_try(&mut self, lack: Lack) -> Result<(String, String), Diagnostic> {
        let client = &mut self.client;
        let (info, plan) = (client.player.info, self.plan);
        client.unblock();
        let down = client.player.down_nodes();
        let mut nodes = receivers(info, plan.names(), &plan.setup.ask.request);
        nodes.retain(|node| !down.contains(node));
        let number = client.player.runner.fresh_value;
        let words = RequestLine::read(&client.fill(&plan.setup.ask.request, &plan.names()[0], number)).words;
        let mut call = None;
        match lack {
            Lack::Answer(index) if !client.phase.needs_only_last_try() => {
                let Call { node, words, .. } = &client.player.calls[index];
                call = client.player.calls.iter().rposition(|other| other.node == *node && other.words == *words);
            }
            Lack::Answer(index) | Lack::SuccessAt(index) => {
                call = client.player.send(&format!("{words} at {}", client.player.calls[index].node), number);
            }
            Lack::Success => {
                // If each node takes requests, simultaneous ones may all lose, even with fixed code.
                for node in nodes.iter().take(if client.is_symmetric { 1 } else { usize::MAX }) {
                    client.player.send(&format!("{words} at {node}"), number);
                }
            }
            Lack::Effect => {
                let served = client.player.calls.iter().rfind(|it| it.is_done() && it.verb() == plan.setup.ask.verb());
                let node = served.map(|it| &it.node).or(nodes.first().copied()).unwrap_or(&plan.names()[0]).clone();
                client.ask(&node)?;
            }
        }
        if matches!(lack, Lack::Answer(_)) {
            client.unblock();
        }
        client.player.wait(client.demand.backoff.convergence_ms);
        let Player { runner, calls, .. } = &mut *client.player;
        if let Some(call @ Call { node, words, line, .. }) = call.map(|index| &calls[index]) {
            runner.lines[*line].words = format!("{words} at {node}");
            return Ok(match call.is_open() {
                true => {
                    (format!("not answer {words} at {node} is pending"), format!("{node} never answers “{words}”."))
                }
                false => (format!("answer {words} at {node} is done"), format!("{node} keeps refusing “{words}”.")),
            });
        }
        Ok(match (lack, runner.tries.iter().flatten().next_back()) {
            (Lack::Effect, Some(shows)) => (shows.text.clone(), format!("“{}” never holds.", shows.text)),
            _ => (format!("answer {words} at any is done"), format!("No node serves “{words}”.")),
        })
    }

    /// How such a stall is usually fixed, and what to declare if it is meant.
    fn advice(&self, lack: Lack, may_need_retry: bool) -> String {
        let (plan, phase) = (self.plan, self.client.phase);
        let verb = plan.setup.ask.verb();
        let fix = match phase {
            _ if !self.client.player.down_nodes().is_empty() => {
                "Wait for no particular node, or take over its work after a timeout. Only if the protocol needs more nodes, \
                 change proof.down."
            }
            Phase::Lossy if self.has_faults() => "Send the messages again, or answer “unknown” after a timeout.",
            Phase::Healed if self.has_faults() => {
                "Send lost messages again, and resume unfinished work in init. Only if the protocol assumes that a fault \
                 never happens, list it in workload.excludedFaults."
            }
            _ => "",
        };
        let is_main = plan.setup.ask.is_proof || Ask::all(self.client.player.info).len() == 1;
        let is_first_only = is_main && self.successes() == 1 && !self.has_faults() && !self.client.is_one_shot();
        let exception = match lack {
            Lack::Effect => String::new(),
            Lack::Answer(_) if may_need_retry => {
                format!("If clients send an unanswered request again, add: {}", Exception::ClientsRetry)
            }
            Lack::Answer(_) => format!("If “{verb}” may wait for ever, add: {}", Exception::MayBlock(verb.to_owned())),
            _ if is_first_only => {
                format!("Only the first one succeeded. If that is meant, add: {}", Exception::OneShot)
            }
            _ => format!("If “{verb}” may be refused for good, add: {}", Exception::MayRefuse(verb.to_owned())),
        };
        format!("{fix} {exception}").trim().to_owned()
    }
}
