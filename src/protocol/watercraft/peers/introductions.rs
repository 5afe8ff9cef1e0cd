//! Introductions: a newcomer asks a node that it was told of, and gets that node's list of peers and its register.

use std::sync::Arc;

use crate::node::{Connection, Context, Effects, NodeId};

use super::connect::dial_all;
use super::lists::{drop_unlisted, unknown_of};
use super::members::{count, send_over, settle, show_list};
use crate::WaterCraft;
use crate::message::{List, Message, Register};
use crate::note::Note;
use crate::params::HostPolicy;
use crate::state::{Meeting, Phase, State};
use crate::users::register;

/// A newcomer asks to be introduced.
pub fn introduce(state: &mut State, from: NodeId, over: Connection, out: &mut Effects<WaterCraft>) {
    state.change_peer(from, |peer| peer.is_stranger = false);
    let message = Message::Intro { list: state.list(), register: state.register.entries() };
    send_over(state, (from, over), message, out);
    out.note(Note::Introduces(from));
}

/// The answer comes to the newcomer.
pub fn be_introduced(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    (list, register): (&List, Arc<Register>),
    out: &mut Effects<WaterCraft>,
) {
    let was_new = state.phase;
    state.change_peer(from, |peer| peer.is_stranger = false);
    let unknown = unknown_of(ctx, state, list);
    count(ctx, state, &unknown, Meeting::Dialled, None, out);
    dial_all(state, &unknown, out);
    if was_new == Phase::Settled {
        out.note(if unknown.is_empty() { Note::WasIntroduced(from) } else { Note::Learns { from, unknown } });
        return;
    }
    out.note(Note::IsIntroduced { by: from });
    register::begin_with(state, from, register, out);
    let named = list.host.filter(|host| *host == ctx.me || state.knows(*host));
    if let (HostPolicy::KeepFirst, Phase::Joining, Some(host)) = (state.policy, was_new, named) {
        state.host = host;
    }
    settle(ctx, state, out);
    if state.host == from {
        drop_unlisted(ctx, state, list, out);
    } else if state.host != ctx.me {
        // What the host said while this node was new was not heard as the host's word.
        show_list(ctx, state, out);
    }
}
