//! Decides what the card of a table shows, for the page and for static figures alike.
//!
//! [`plan_card`] makes the decisions: the badge, the sides, the columns, the messages, the requests and the text. It is
//! all that a protocol's wasm module links, since the page has the frame already. [`table_card`] joins such a plan with
//! the nodes' state into a [`TableCard`], which can be drawn without a lab.

mod assemble;
mod badge;
mod columns;
mod connections;
mod faults;
mod model;
mod past;
mod sides;
#[cfg(test)]
mod tests;

use serde::Serialize;

use super::messages::Styled;
use super::{Caption, Health, Lab, ShownRequests, Unit};
use crate::view::{CutLink, Frame};

pub use assemble::{CardSource, table_card};
pub use badge::{Badge, BadgeKind};
pub use faults::BrokenLink;
pub use model::*;

/// How many recent messages a picture chooses from.
const RECENT_MESSAGES: usize = 40;
/// How many are searched for those that an author shows.
const SEARCHED_MESSAGES: usize = 1_000;
/// With more nodes than this, a picture has no room for messages that the text does not name.
const MESSAGE_NODES_MAX: usize = 3;

/// The table that a card is wanted for. The default is an ordinary one, with a generated caption.
#[derive(Clone, Debug, Default)]
pub struct CardRequest {
    /// The frame of the table before it.
    pub since: usize,
    /// The frame that it shows.
    pub frame: usize,
    /// The headline that goes with `text`.
    pub headline: String,
    /// An author's or an explanation's text, which replaces the caption.
    pub text: Option<String>,
    /// If an author has written this table, the frames of all their tables. Otherwise empty.
    pub story_frames: Vec<usize>,
    /// The ids of the messages that the author shows.
    pub message_ids: Vec<usize>,
    /// The indices of the columns that an explanation's headline is about.
    pub own_columns: Vec<usize>,
    /// The indices of the columns that all tables of its explanation share.
    pub shared_columns: Vec<usize>,
    /// Whether it is one of the tables that explain a failure.
    pub is_explained: bool,
    /// Whether it is the last of those.
    pub is_failure: bool,
    /// Whether the explanation says what should have happened here instead.
    pub is_turning_point: bool,
}

impl CardRequest {
    fn is_written(&self) -> bool {
        !self.story_frames.is_empty()
    }
}

/// What a card shows of its frame.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct CardPlan {
    /// The frame that changes are marked against. The first table is compared with itself, or every cell would be marked.
    pub since: usize,
    /// What sets it apart from ordinary cards.
    pub badge: Option<Badge>,
    /// The groups of rows between which no message passes. There is one unless the network is partitioned.
    pub sides: Vec<Vec<usize>>,
    /// The cut links, one entry per direction.
    pub cuts: Vec<CutLink>,
    /// The indices of its columns, the most important first.
    pub columns: Vec<usize>,
    /// This many of those are shown even where they do not fit.
    pub required: usize,
    /// Its headline and text, and the messages that they are about.
    pub caption: Caption,
    /// Recent messages, of which the picture has those in flight or lost. Empty if the caption has messages.
    #[cfg_attr(feature = "typescript", ts(type = "Caption['messages']"))]
    pub messages: Vec<Styled>,
    /// What has become of the clients' requests.
    pub requests: Option<ShownRequests>,
    /// The cluster's health, if the card has to explain it.
    pub health: Option<Health>,
}

/// Decides what a card shows. The lab's position is unchanged.
pub fn plan_card(lab: &mut dyn Lab, request: &CardRequest) -> CardPlan {
    let shown = lab.neighbour(0, Unit::All);
    let frame = frame_at(lab, request.frame, request.since);
    let plan = plan_at(lab, request, &frame);
    go_to(lab, shown);
    plan
}

/// The lab has to be at `frame`, and is left at any frame.
fn plan_at(lab: &mut dyn Lab, request: &CardRequest, frame: &Frame) -> CardPlan {
    let mut caption = lab.caption(request.since, frame.frame);
    let (columns, required) = columns::rank(lab, request, frame, &caption);
    let health = lab.health(frame.frame).filter(|health| needs_reason(request, &caption, health));
    if let Some(text) = &request.text {
        caption.headline.clone_from(&request.headline);
        caption.text.clone_from(text);
        caption.messages.clear();
        caption.events.clear();
    }
    let mut messages = Vec::new();
    if !request.message_ids.is_empty() {
        caption.messages = lab.styled_messages(SEARCHED_MESSAGES);
        caption.messages.retain(|(message, _)| request.message_ids.contains(&(message.id as usize)));
    } else if caption.messages.is_empty() && !request.is_written() {
        messages = recent_messages(lab, frame);
        // An older message, such as a refused vote that is still on its way, would be taken for the cause of the step.
        messages.retain(|(it, _)| !request.is_explained || it.fate == "lost" || it.sent_frame == frame.frame);
    }
    let is_first = frame.rows.iter().all(|row| row.status_was == "absent");
    let cuts = sides::cuts(lab, frame);
    CardPlan {
        since: if is_first { frame.frame } else { frame.since },
        badge: badge::choose(lab, request, frame, caption.highlight.as_ref()),
        sides: sides::of(&frame.rows, &cuts),
        cuts,
        columns,
        required,
        caption,
        messages,
        requests: lab.requests(request.since, frame.frame),
        health,
    }
}

/// Even a crowded picture has the message that the card's own fault drops.
fn recent_messages(lab: &mut dyn Lab, frame: &Frame) -> Vec<Styled> {
    let has_room = frame.in_flight > 0 && frame.rows.len() <= MESSAGE_NODES_MAX;
    if !has_room && frame.mark != "fault" {
        return Vec::new();
    }
    let mut messages = lab.styled_messages(RECENT_MESSAGES);
    if !has_room {
        messages.retain(|(message, _)| message.fate == "lost" && message.fate_frame == Some(frame.frame));
    }
    messages
}

/// Whether a card says why the cluster has stopped working, or what works again. A change of roles, such as a new leader,
/// says the latter itself.
fn needs_reason(request: &CardRequest, caption: &Caption, health: &Health) -> bool {
    let has_stopped = health.status.needs_repair() && health.since_frame > request.since;
    let recovery = caption.highlight.as_ref().filter(|highlight| highlight.kind == "recovery");
    let is_unexplained = recovery.is_some_and(|it| it.is_data_lost || !caption.columns.contains(&"role"));
    !request.is_explained && !request.is_written() && (has_stopped || is_unexplained)
}

/// Moves the lab to a frame, and returns it.
fn frame_at(lab: &mut dyn Lab, frame: usize, since: usize) -> Frame {
    go_to(lab, frame);
    lab.frame(Some(since))
}

fn go_to(lab: &mut dyn Lab, frame: usize) {
    // Only a branch that does not exist is an error.
    _ = lab.seek(frame, None);
}

fn is_down(status: &str) -> bool {
    matches!(status, "crashed" | "left")
}
