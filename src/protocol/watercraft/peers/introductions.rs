//! The join handshake: a newcomer contacts any member and receives its peer list and register.

use crate::node::{Connection, Context, Effects, NodeId};

use super::connect::dial_all;
use super::lists::{drop_unlisted, unknown_nodes};
use super::members::{add_peers, send_list_to_host, send_over, settle};
use crate::WaterCraft;
use crate::message::{List, Message, WholeCopy};
use crate::note::Note;
use crate::params::HostPolicy;
use crate::state::{Meeting, Phase, State};
use crate::users::register;
use crate::versions::replication;

/// Answers a newcomer's request for an introduction.
pub fn handle_new(state: &mut State, from: NodeId, over: Connection, out: &mut Effects<WaterCraft>) {
    state.change_peer(from, |peer| peer.is_stranger = false);
    let message = Message::Intro { list: state.list(), register: WholeCopy::of(&state.register) };
    send_over(state, (from, over), message, out);
    out.note(Note::Introduces(from));
}

/// Handles an introduction: adds and dials the listed peers, and joins the network.
pub fn handle_intro(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    (list, register): (&List, &WholeCopy),
    out: &mut Effects<WaterCraft>,
) {
    let was_new = state.phase;
    state.change_peer(from, |peer| peer.is_stranger = false);
    let unknown = unknown_nodes(ctx, state, list);
    add_peers(ctx, state, &unknown, Meeting::Dialled, None, out);
    dial_all(state, &unknown, out);
    if was_new == Phase::Settled {
        out.note(if unknown.is_empty() { Note::WasIntroduced(from) } else { Note::Learns { from, unknown } });
        // The first introduction may have come from a node that had no register yet.
        if !ctx.rules.has_versions() {
            if let Some(entries) = register.without_versions() {
                register::merge_as_host(ctx, state, from, &entries, out);
            }
        } else if state.knows(from) {
            replication::handle_intro(ctx, state, from, register, out);
        }
        return;
    }
    out.note(Note::IsIntroduced { by: from });
    register::adopt_from_intro(ctx, state, from, register, out);
    let named = list.host.filter(|host| *host == ctx.me || state.knows(*host));
    if let (HostPolicy::KeepFirst, Phase::Joining, Some(host)) = (state.policy, was_new, named) {
        state.host = host;
    }
    settle(ctx, state, out);
    if state.host == from {
        drop_unlisted(ctx, state, list, out);
    } else if state.host != ctx.me {
        // Lists that the host sent while this node was joining were not treated as authoritative, so prompt another.
        send_list_to_host(ctx, state, out);
    }
}
