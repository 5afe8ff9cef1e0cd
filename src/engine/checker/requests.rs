//! Turns the requests of a query or a start state into the list that a search sends.
//!
//! A request may have two placeholders. `{node}` stands for each node in turn, and `{n}` for a number that no other
//! request of the run has.

use super::start_point::StartPoint;
use crate::check::RequestRows;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::node::NodeId;
use crate::scenario::Diagnostic;
use crate::timed::coverage::Request;
use crate::timeline::Timeline;
use crate::world::Action;

pub(super) const NODE: &str = "{node}";
pub(super) const FRESH: &str = "{n}";

/// Requests that may come in any order.
pub(super) struct RequestList {
    pub all: Vec<Request>,
    pub rows: RequestRows,
    /// The requests with `{n}` for their values, if there are such; otherwise empty.
    pub forms: Vec<String>,
}

impl RequestList {
    pub fn fixed(all: Vec<Request>) -> Self {
        Self { rows: RequestRows::all_fixed(all.len()), all, forms: Vec::new() }
    }
}

impl StartPoint {
    /// Parses requests that are sent in this order. An empty list gives the protocol's examples.
    pub fn requests(&self, wanted: &[String]) -> Result<Vec<Request>, Diagnostic> {
        if wanted.is_empty() {
            // An example may name a node that does not exist.
            let examples = self.scenario.info()?.requests.iter().map(|form| form.example);
            return Ok(examples.filter(|it| !it.is_empty()).filter_map(|it| self.request(it).ok()).collect());
        }
        let mut value = self.used_value_max;
        let mut requests = Vec::new();
        for form in self.for_each_node(wanted) {
            value += u64::from(form.contains(FRESH));
            requests.push(self.request(&form.replace(FRESH, &value.to_string()))?);
        }
        Ok(requests)
    }

    /// Parses requests for schedules that have up to `count` of them, in any order.
    pub fn request_list(&self, wanted: &[String], count: u64) -> Result<RequestList, Diagnostic> {
        let mut forms = self.for_each_node(wanted);
        if !forms.iter().any(|form| form.contains(FRESH)) {
            return Ok(RequestList::fixed(self.requests(wanted)?));
        }
        forms.dedup();
        let (fresh, fixed): (Vec<&String>, Vec<&String>) = forms.iter().partition(|form| form.contains(FRESH));
        let mut all = fixed.iter().map(|words| self.request(words)).collect::<Result<Vec<_>, _>>()?;
        for value in self.used_value_max + 1..=self.used_value_max + count {
            for form in &fresh {
                all.push(self.request(&form.replace(FRESH, &value.to_string()))?);
            }
        }
        let rows = RequestRows { fixed: fixed.len() as u32, fresh: fresh.len() as u32 };
        Ok(RequestList { all, rows, forms })
    }

    /// Replaces `{node}` by each node in turn.
    pub fn for_each_node(&self, wanted: &[String]) -> Vec<String> {
        let roster = self.timeline.world().roster();
        let mut all = Vec::new();
        for form in wanted {
            if form.contains(NODE) {
                all.extend(roster.ids().map(|node| form.replace(NODE, roster.name(node))));
            } else {
                all.push(form.clone());
            }
        }
        all
    }

    pub fn request(&self, text: &str) -> Result<Request, Diagnostic> {
        let world = self.timeline.world();
        let words: Vec<&str> = text.split_whitespace().collect();
        Erased::read_request(world.rules(), &words, world.roster()).map_err(|why| {
            let nodes: Vec<&str> = world.roster().ids().map(|node| world.roster().name(node)).collect();
            Diagnostic::plain(format!("Cannot send “{text}” to the cluster {}. {why}", nodes.join(" ")))
        })
    }
}

/// The requests of a run up to its present frame.
pub(super) fn sent_in(timeline: &Timeline<Erased>) -> impl Iterator<Item = (NodeId, &Request)> {
    (1..=timeline.position().frame).filter_map(|frame| match &timeline.entry(frame)?.action {
        Action::Request { node, request } => Some((*node, request)),
        _ => None,
    })
}

/// The largest number in those requests. New values begin after it.
pub(super) fn used_value_max(timeline: &Timeline<Erased>) -> u64 {
    let largest =
        |words: String| words.split(|it: char| !it.is_ascii_digit()).filter_map(|it| it.parse::<u32>().ok()).max();
    let sent = sent_in(timeline).map(|(_, request)| Erased::write_request(request, timeline.world().roster()));
    sent.filter_map(largest).max().map_or(0, u64::from)
}
