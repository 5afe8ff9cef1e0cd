//! Handles pings, which serve as heartbeats and as anti-entropy checks of the peer list and the register.

use crate::node::{Connection, Context, Effects, NodeId};

use super::members::{Acquaintance, broadcast, dial, ping, reset_ping_timeout, send, send_over, set_host};
use crate::WaterCraft;
use crate::message::Message;
use crate::message::RegisterReport;
use crate::note::Note;
use crate::rules::{HostAnswer, MemberAnswer};
use crate::state::{Role, State};
use crate::users::{pending, register};
use crate::versions::{client, proposals};

/// Handles a ping.
pub fn handle_ping(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    (from, over): (NodeId, Connection),
    (mut listed, register): (u64, RegisterReport),
    out: &mut Effects<WaterCraft>,
) {
    if state.role(ctx.me) == Role::Host {
        yield_to_pinger(ctx, state, from, out);
        if ctx.rules.host_digest(state.policy, state.listed_digest()) == Some(listed) {
            listed = state.listed_digest();
            break_tie(ctx, state, from, out);
        }
    }
    match state.role(ctx.me) {
        Role::Joining => out.note(Note::IgnoresPing(from)),
        Role::Host => match ctx.rules.host_answers(state.knows(from)) {
            HostAnswer::Refresh => {
                reset_ping_timeout(ctx, state, from, out);
                out.note(Note::HearsPing(from));
                if ctx.rules.repeats_list(state.listed_digest(), listed)
                    && send(state, from, Message::Peers(state.list()), out)
                {
                    out.note(Note::RepeatsList(from));
                }
                register::compare(ctx, state, from, register, out);
                proposals::hear_ping(state, from, listed, register);
                // A rival host also sends pings, but its peer list differs.
                if listed == state.listed_digest() {
                    pending::apply_as_host(ctx, state, out);
                }
            }
            HostAnswer::Dial => {
                dial(state, from, out);
                out.note(Note::DialsUnknownPinger(from));
            }
            HostAnswer::Nothing => out.note(Note::IgnoresPing(from)),
        },
        Role::Member => match ctx.rules.member_answers(state.host == from) {
            MemberAnswer::Ping => {
                reset_ping_timeout(ctx, state, from, out);
                // Only the member can compare the copies exactly: the host may apply further changes before the reply.
                let is_in_sync = register.digest() == state.register.digest();
                let reply = if ctx.rules.has_versions() {
                    Message::Ping { listed: state.listed_digest(), register: RegisterReport::of_verdict(is_in_sync) }
                } else {
                    ping(state)
                };
                send_over(state, (from, over), reply, out);
                out.note(Note::AnswersHost(from));
                pending::resend(ctx, state, out);
                client::resend(ctx, state, is_in_sync, out);
            }
            MemberAnswer::List => {
                send_over(state, (from, over), Message::Peers(state.list()), out);
                out.note(Note::AnswersWithList { to: from, host: state.host });
            }
            MemberAnswer::Nothing => out.note(Note::IgnoresPing(from)),
        },
    }
}

/// Handles the ping of another host with the same peer list. The lower-ranking one yields, and takes its members along.
fn break_tie(ctx: &Context<WaterCraft>, state: &mut State, rival: NodeId, out: &mut Effects<WaterCraft>) {
    if state.knows(rival) && state.prefers(&ctx.roster, rival, ctx.me) {
        out.note(Note::YieldsTo(rival));
        set_host(ctx, state, rival, Acquaintance::Fresh, out);
        broadcast(state, &Message::Peers(state.list()), Some(rival), out);
    }
}

/// Yields to a higher-ranked peer that this host had passed over, now that the peer has pinged it.
fn yield_to_pinger(ctx: &Context<WaterCraft>, state: &mut State, from: NodeId, out: &mut Effects<WaterCraft>) {
    let Some(peer) = state.peer(from).filter(|peer| peer.is_passed_over) else { return };
    if ctx.rules.yields_to_ping(peer.meeting) {
        state.change_peer(from, |peer| peer.is_passed_over = false);
        out.note(Note::YieldsTo(from));
        let best = state.best_host(ctx);
        set_host(ctx, state, best, Acquaintance::Fresh, out);
    }
}
