//! The kinds of requests that a client can insist on, and the nodes that take them.

use consensus_lab_api::loaded::Exception;

use crate::info::ProtocolInfo;
use crate::timed::RequestLine;
use crate::timed::schedule::first_word;
use crate::timed::workload::{actions_of, receivers};
use crate::view::Proof;

/// A kind of request that should succeed.
#[derive(Clone)]
pub struct Ask {
    /// A template; empty for a proof that only expects something.
    pub request: String,
    /// A template of the expectation that shows its effect; it may be empty.
    pub shows: &'static str,
    /// Whether it is the proof's.
    pub is_proof: bool,
    /// Whether a node may leave it unanswered, and whether all may refuse it.
    pub may_block: bool,
    pub may_refuse: bool,
    /// Whether its success may depend on the words that are drawn for it.
    pub is_lucky: bool,
}

impl Ask {
    fn new(info: &ProtocolInfo, request: String, is_proof: bool) -> Self {
        let verb = first_word(&request).0;
        Self {
            shows: if is_proof { info.proof.shows } else { "" },
            is_proof,
            may_block: declares(info, &Exception::MayBlock(verb.to_owned())),
            may_refuse: declares(info, &Exception::MayRefuse(verb.to_owned())),
            is_lucky: false,
            request,
        }
    }

    /// A proof that no declaration excuses.
    pub fn strictly(proof: Proof) -> Self {
        let request = proof.ask.to_owned();
        Self { request, shows: proof.shows, is_proof: true, may_block: false, may_refuse: false, is_lucky: false }
    }

    /// The proof's, and one for each other verb with which an action of the workload begins, unless that may block.
    pub fn all(info: &ProtocolInfo) -> Vec<Self> {
        let mut all = Vec::from_iter(has_proof(info).then(|| Self::new(info, info.proof.ask.to_owned(), true)));
        for request in requests_by_action(info).into_iter().filter_map(|steps| steps.into_iter().next()) {
            let ask = Self::new(info, request, false);
            if !ask.may_block && all.iter().all(|known| known.verb() != ask.verb()) {
                all.push(ask);
            }
        }
        all
    }

    /// Whether it has a placeholder besides its receiver and a new value.
    pub fn has_drawn_words(&self) -> bool {
        RequestLine::read(&self.request).words.replace("{n}", "").replace("{key}", "").contains('{')
    }

    pub fn verb(&self) -> &str {
        first_word(&self.request).0
    }
}

/// The templates of the requests in each action of the workload.
pub fn requests_by_action(info: &ProtocolInfo) -> Vec<Vec<String>> {
    let is_request = |step: &&str| info.requests.iter().any(|form| form.verb == first_word(step).0);
    let is_whole = |step: &&str| step.matches('{').count() == step.matches('}').count();
    let mut actions = actions_of(&info.workload, info);
    actions.dedup();
    actions.iter().map(|it| it.split("; ").filter(is_request).filter(is_whole).map(str::to_owned).collect()).collect()
}

/// The values of `{node}` with which a request reaches each node that takes it, and is not down.
pub fn targets_of(info: &ProtocolInfo, names: &[String], request: &str, down: &[String]) -> Vec<String> {
    let count = if RequestLine::read(request).has_drawn_receiver() { usize::MAX } else { 1 };
    receivers(info, names, request).into_iter().filter(|node| !down.contains(node)).take(count).cloned().collect()
}

/// Whether a plug-in declares this.
pub fn declares(info: &ProtocolInfo, exception: &Exception) -> bool {
    info.loaded.as_ref().is_some_and(|plugin| plugin.exceptions().contains(exception))
}

/// Whether a protocol names a request or an effect that shows progress.
pub fn has_proof(info: &ProtocolInfo) -> bool {
    !info.proof.ask.is_empty() || !info.proof.shows.is_empty()
}
