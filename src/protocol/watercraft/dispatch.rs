//! Dispatches incoming messages to their handlers.

use crate::node::{Connection, Context, Effects, NodeId};

use super::WaterCraft;
use super::hosts::unreached_host;
use super::message::{Message, Update};
use super::note::Note;
use super::peers::connect::accepts_on;
use super::peers::introductions::{handle_intro, handle_new};
use super::peers::lists::handle_peer_list;
use super::peers::members::exists;
use super::peers::pings::handle_ping;
use super::state::State;
use super::users::register;
use super::users::user;
use super::versions::{replication, updates};

/// Validates a message received over a connection and dispatches it.
pub fn handle_message(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    (from, over): (NodeId, Connection),
    message: Message,
    out: &mut Effects<WaterCraft>,
) {
    if from == ctx.me || !exists(ctx, from) {
        out.note(Note::MakesNoSense(from));
        return;
    }
    if !accepts_on(ctx, state, from, over, out) {
        out.note(Note::Unheard(from));
        return;
    }
    if !message.has_valid_ids() {
        out.note(Note::MakesNoSense(from));
        return;
    }
    let has_versions = ctx.rules.has_versions();
    match message {
        Message::New => handle_new(state, from, over, out),
        Message::Intro { list, register } => handle_intro(ctx, state, from, (&list, &register), out),
        Message::Ping { listed, register } => handle_ping(ctx, state, (from, over), (listed, register), out),
        Message::Peers(list) => handle_peer_list(ctx, state, from, &list, out),
        Message::User(user) => user::handle_user_message(ctx, state, from, user, out),
        Message::Replaced(counts) => unreached_host::handle_replaced(ctx, state, from, &counts, out),
        Message::Change(change) if has_versions => replication::handle_change(ctx, state, from, &change, out),
        Message::Propose(proposal) if has_versions => updates::handle_proposal(state, from, proposal, out),
        Message::AskReceipt(id) if has_versions => updates::handle_ask_receipt(state, from, id, out),
        Message::Receipt(id) if has_versions => updates::handle_receipt(state, from, &id, out),
        Message::Register(update) if has_versions => replication::handle_register(ctx, state, from, &update, out),
        Message::Set { key, value } if !has_versions => register::handle_set(ctx, state, from, key, value, out),
        Message::Register(Update::Whole(copy)) => register::handle_register(ctx, state, from, &copy, out),
        // It was sent before the rule `version_values` was switched.
        Message::Set { .. }
        | Message::Change(_)
        | Message::Propose(_)
        | Message::AskReceipt(_)
        | Message::Receipt(_)
        | Message::Register(Update::Applied { .. } | Update::Exchange { .. }) => out.note(Note::MakesNoSense(from)),
    }
}
