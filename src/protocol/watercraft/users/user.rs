//! Handles client requests and user messages, which go through the host or directly to a peer. Sets are in `register`.

use crate::node::{Context, Effects, NodeId};

use super::limits::{check, fits};
use super::register::request_set;
use crate::WaterCraft;
use crate::message::{Message, Request, TEXT_CHARS_MAX, User};
use crate::note::Note;
use crate::peers::members::{broadcast, dial, send};
use crate::state::{Role, State};
use crate::users::answers::{RequestError, Success, refusal, success};
use crate::versions::{client, majority, updates};

/// Handles a client request.
pub fn handle_request(ctx: &Context<WaterCraft>, state: &mut State, request: Request, out: &mut Effects<WaterCraft>) {
    let outcome = check(&request).and_then(|()| match &request {
        Request::Send { text } => send_to_all(ctx, state, text, out).map(Some),
        Request::SendTo { to, text } => send_to_peer(ctx, state, *to, text, out).map(Some),
        Request::Dial { to } => dial_on_request(ctx, state, *to, out).map(Some),
        Request::Set { key, value } if !ctx.rules.has_versions() => request_set(ctx, state, key, value, out),
        _ if ctx.rules.has_versions() && state.majority.is_needed() => {
            majority::submit(ctx, state, &request).map(|()| None)
        }
        Request::Append { key, .. } => updates::submit(ctx, state, &request, key, out).map(|()| None),
        Request::Set { .. } | Request::Delete { .. } => {
            let change = request.change().filter(|_| ctx.rules.has_versions()).ok_or(RequestError::NoVersions)?;
            client::submit(ctx, state, (&request, ctx.request_id), change, out).map(|()| None)
        }
    });
    match outcome {
        Ok(None) => {}
        Ok(Some(done)) => out.done(request, success(done, ctx.me, &ctx.roster)),
        Err(why) => {
            out.note(Note::Refuses);
            out.refuse(request, refusal(why, ctx.me, &ctx.roster));
        }
    }
}

/// Stores a user message and, on the host, relays it to the other members.
pub fn handle_user_message(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    user: User,
    out: &mut Effects<WaterCraft>,
) {
    let (author, text) = match &user {
        User::Say(text) | User::Direct(text) => (from, text),
        User::Said { author, text } => (*author, text),
    };
    if !fits(text, TEXT_CHARS_MAX) {
        out.note(Note::MakesNoSense(from));
        return;
    }
    state.receive(author, text.clone());
    out.note(Note::Hears(author));
    if let User::Say(text) = user {
        if state.role(ctx.me) == Role::Host {
            let to = broadcast(state, &Message::User(User::Said { author, text }), Some(from), out);
            out.note(Note::Relays { author, to });
        } else {
            out.note(Note::IsNoHost(from));
        }
    }
}

fn send_to_all(
    ctx: &Context<WaterCraft>,
    state: &State,
    text: &str,
    out: &mut Effects<WaterCraft>,
) -> Result<Success, RequestError> {
    match state.role(ctx.me) {
        Role::Joining => Err(RequestError::NotIntroduced),
        Role::Member if send(state, state.host, Message::User(User::Say(text.to_owned())), out) => {
            out.note(Note::Says(1));
            Ok(Success::SentToHost(state.host))
        }
        Role::Member => Err(RequestError::NotConnected(state.host)),
        Role::Host if state.open_len() == 0 => Err(RequestError::Alone),
        Role::Host => {
            let said = User::Said { author: ctx.me, text: text.to_owned() };
            let sent = broadcast(state, &Message::User(said), None, out);
            out.note(Note::Says(sent));
            Ok(Success::SentToPeers(sent))
        }
    }
}

fn send_to_peer(
    ctx: &Context<WaterCraft>,
    state: &State,
    to: NodeId,
    text: &str,
    out: &mut Effects<WaterCraft>,
) -> Result<Success, RequestError> {
    if to == ctx.me {
        return Err(RequestError::Itself);
    }
    if !send(state, to, Message::User(User::Direct(text.to_owned())), out) {
        return Err(RequestError::NotConnected(to));
    }
    out.note(Note::Says(1));
    Ok(Success::SentToPeers(1))
}

fn dial_on_request(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    to: NodeId,
    out: &mut Effects<WaterCraft>,
) -> Result<Success, RequestError> {
    if to == ctx.me {
        return Err(RequestError::Itself);
    }
    if to.index() >= ctx.roster.len() {
        return Err(RequestError::NoSuchNode);
    }
    if state.connection(to).is_some() {
        return Err(RequestError::Connected(to));
    }
    if state.dialling.contains(&to) {
        return Err(RequestError::Dials(to));
    }
    dial(state, to, out);
    out.note(Note::Dials(to));
    Ok(Success::Dials(to))
}
