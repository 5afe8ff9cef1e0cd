//! The importance and the phrase of each note from the network module and its sockets. [`say`] describes the templates.

use super::explain::{kind_word, routine_word};
use crate::adapter::null_sink::TextNote;
use crate::answers::broadcast;
use crate::error::{SocketError, StreamError};
use crate::net::Net;
use crate::net::note::{BroadcastNote, NetNote};
use crate::node::{Importance, NodeId, Roster};
use crate::request::Order;
use crate::socket::note::SocketNote;
use crate::socket::{CloseCause, Fault, Kind, SocketId};
use crate::view::{Missed, Phrase, RequestInfo, ToArg, count_of, say};
use crate::wire::domain_message::BroadcastId;

const WRITES: &str = "$1 sent";

/// How much a note matters when the sockets themselves are the subject.
pub fn importance(note: &NetNote) -> Importance {
    match note {
        NetNote::Socket { note, .. } => match note {
            SocketNote::Fails(_)
            | SocketNote::RejectsChunk(_)
            | SocketNote::ReaderIsStuck { .. }
            | SocketNote::CloseIsStuck { .. }
            | SocketNote::TimesOut { .. } => Importance::Major,
            SocketNote::Closes(_)
            | SocketNote::ReaderIsBlocked
            | SocketNote::DropsLateAnswer { .. }
            | SocketNote::DropsQueued { .. } => Importance::Key,
            SocketNote::Becomes { .. }
            | SocketNote::RoutineStarts(_)
            | SocketNote::RoutineStops(_)
            | SocketNote::Ready
            | SocketNote::SaysHello
            | SocketNote::Writes { .. }
            | SocketNote::Knows(_)
            | SocketNote::Grants { .. }
            | SocketNote::HasAnswer { .. }
            | SocketNote::Delivers { .. } => Importance::Trivial,
            _ => Importance::Detail,
        },
        NetNote::HearsRaw { .. }
        | NetNote::HearsAnswer { .. }
        | NetNote::PingEnds { .. }
        | NetNote::IsGone { .. }
        | NetNote::Broadcast(BroadcastNote::HearsMissed { .. })
        | NetNote::Broadcast(BroadcastNote::Broadcasts { .. } | BroadcastNote::Hears { is_new: true, .. }) => {
            Importance::Major
        }
        NetNote::PeerConnected { .. }
        | NetNote::NotOpened { .. }
        | NetNote::Evicts { .. }
        | NetNote::PoolIsFull { .. }
        | NetNote::Retires { .. }
        | NetNote::NotWritten { .. }
        | NetNote::Broadcast(BroadcastNote::FailedToAck { .. }) => Importance::Key,
        NetNote::Probes { .. }
        | NetNote::Broadcast(BroadcastNote::Offers { .. } | BroadcastNote::AsksForSummary { .. }) => {
            Importance::Routine
        }
        NetNote::PeerDisconnected { .. }
        | NetNote::Accepts { .. }
        | NetNote::Reuses { .. }
        | NetNote::Broadcast(BroadcastNote::ComparesSummary { is_up_to_date: true, .. })
        | NetNote::Broadcast(BroadcastNote::IsOffered { wants: false, .. }) => Importance::Trivial,
        _ => Importance::Detail,
    }
}

/// How much a note matters when the sockets only carry another protocol. Socket failures help to explain that
/// protocol's behaviour, and the rest is bookkeeping.
pub fn importance_as_transport(note: &NetNote) -> Importance {
    match note {
        NetNote::PeerConnected { .. } => Importance::Trivial,
        _ if importance(note) >= Importance::Key => Importance::Detail,
        _ => Importance::Trivial,
    }
}

/// Like [`narrate`], given the module after the step. A peer that closes one of two sockets is still connected,
/// and a socket that fails beside a newer one is not the one that the table shows.
pub fn narrate_in(note: &NetNote, net: Option<&Net>, roster: &Roster) -> Phrase {
    let is_connected = |peer| net.is_some_and(|net| net.open_peers().any(|other| other == peer));
    match note {
        NetNote::Socket { peer, note: SocketNote::Fails(SocketError::PeerHangUp { inside: false }), .. }
            if is_connected(*peer) =>
        {
            say("@ ~drop a spare socket to $0: the peer ^have closed it", &[peer]).aside().at_most(Importance::Detail)
        }
        NetNote::Socket { id, peer, note: SocketNote::Fails(error) }
            if !is_failed_dial(error) && net.is_some_and(|net| has_newer_socket(net, *id, *peer)) =>
        {
            let mut phrase = narrate(note, roster);
            phrase.template = "@ ~lose the old socket to $0: $1";
            phrase.plainly("@ ~lose the old socket to $0: a newer one ^replace it")
        }
        NetNote::Broadcast(about) => {
            let mut phrase = narrate(note, roster);
            let is_restarted = net.is_some_and(Net::has_broadcasts_before_restart);
            let (id, plain) = match about {
                BroadcastNote::Broadcasts { id, .. } => (id, "@ ~send out “$2” to all nodes"),
                BroadcastNote::Hears { id, is_new: true, .. } => {
                    (id, "@ ~receive “$3”. it ^be a broadcast, meant for every node")
                }
                BroadcastNote::HearsMissed { id, .. } if is_restarted => {
                    phrase.template = "@ ~receive the missed $0. it ^come from $1";
                    (
                        id,
                        "@ ~receive the missed “$2”. the broadcasts that ~it had before ~its restart *be not delivered twice",
                    )
                }
                BroadcastNote::HearsMissed { id, .. } => {
                    (id, "@ ~catch up on “$2”. nodes *keep recent broadcasts for peers that missed them")
                }
                BroadcastNote::FailedToAck { id, .. } => (id, "@ ~wait in vain for $0 to confirm “$2”"),
                BroadcastNote::SendsInstead { id, .. } => (id, "@ ~send “$2” to $0 instead"),
                _ => return phrase,
            };
            let Some(record) = net.and_then(|net| net.broadcasts().iter().find(|record| record.id == *id)) else {
                return phrase;
            };
            phrase.args.push(record.text.to_arg());
            phrase.plainly(plain)
        }
        _ => narrate(note, roster),
    }
}

fn is_failed_dial(error: &SocketError) -> bool {
    matches!(error, SocketError::UnexpectedSocketError(StreamError::DialRefused | StreamError::DialTimedOut))
}

/// Whether a later socket has reached the peer. One that is only being dialled may never do so.
fn has_newer_socket(net: &Net, id: SocketId, peer: NodeId) -> bool {
    let mut newer = net.sockets().filter(|pooled| pooled.socket.peer() == peer && pooled.socket.id() > id);
    newer.any(|pooled| pooled.is_open() || pooled.socket.kind() == Kind::Inbound)
}

/// The phrase for a note of the network module.
pub fn narrate(note: &NetNote, roster: &Roster) -> Phrase {
    match note {
        NetNote::Socket { peer, note, .. } => socket_note(note, peer),
        NetNote::NotConfigured(field) => say("@ ~fail to start: the configuration ^have no $0", &[&field.word()]),
        NetNote::Stops { sockets } => {
            say("@ ~stop listening and ~close $0", &[&count_of(*sockets as u64, "socket")]).label("@ ~stop")
        }
        NetNote::DropsSink { packets } => say("@ ~discard $0 from the sink", &[&counted(packets, "packet")]),
        NetNote::WillFail { peer, what } => say(fault_template(*what), &[peer]).label("fault planned"),
        NetNote::Stalls => say("@ ~stop consuming ~its sink~s", &[]).label("@ ~stall"),
        NetNote::Drains => say("@ ~resume consuming ~its sink~s", &[]).label("@ ~resume"),
        NetNote::CallsTwice => say("@ reported a socket as closed that was not open, or reported one twice", &[]),
        NetNote::Overflows => say("@ ~hold more than ~its limits allow", &[]).label("limit exceeded"),
        NetNote::MixesUp { asked } => {
            say("@ mistook another packet for $0’s response", &[asked]).label("wrong response")
        }
        NetNote::Pings(to) => say("@ ~ping $0", &[to]).label("@ ~ping $0"),
        NetNote::PingEnds { peer, is_alive: true } => {
            say("@ ~find $0 alive: it ^have answered PONG", &[peer]).label("$0 is alive")
        }
        NetNote::PingEnds { peer, is_alive: false } => {
            say("@ ~consider $0 dead: no PONG ^have arrived", &[peer]).missing(Missed::Named).label("no PONG")
        }
        NetNote::Dials { peer } => say("@ ~dial $0", &[peer]).label("@ ~dial $0"),
        NetNote::Accepts { peer } => say("@ ~accept a connection from $0", &[peer]),
        NetNote::Floods { to, count } => {
            say("@ ~try to write $1 to $0", &[to, &counted(count, "packet")]).label("$1 for $0")
        }
        NetNote::PeerConnected { peer, .. } => say("@ ~open a socket to $0. the handshake ^be complete", &[peer])
            .aside()
            .plainly("@ ~open a socket to $0. a socket ^carry messages in both directions")
            .label("socket open"),
        NetNote::PeerDisconnected { peer, .. } => say("@ ~remove a socket to $0 from the pool", &[peer]),
        NetNote::NotOpened { peer: None, error } => {
            say("@ ~fail to open a socket: $0", &[&clause(error)]).label("open fails")
        }
        NetNote::NotOpened { peer, error } => {
            say("@ ~fail to open a socket to $0: $1", &[peer, &clause(error)]).label("open fails")
        }
        NetNote::Reuses { peer, .. } => say("@ ~reuse the socket to $0", &[peer]),
        NetNote::Retires { peer, .. } => say("@ ~retire ~its own socket to $0: their dials *have crossed", &[peer])
            .aside()
            .at_most(Importance::Detail)
            .label("dials cross"),
        NetNote::Evicts { peer, kind, .. } => {
            say("@ ~evict the $1 socket to $0 for a newer one", &[peer, &kind_word(*kind)]).label("socket evicted")
        }
        NetNote::PoolIsFull { peer, kind, limit } => {
            say("@ ~refuse a socket to $0: the limit of $1 $2 sockets ^be reached", &[peer, limit, &kind_word(*kind)])
                .label("pool is full")
        }
        NetNote::Probes { peer, .. } => say("@ ~probe whether $0 ^be still there", &[peer]),
        NetNote::IsGone { peer, .. } => say("@ ~give up the socket to $0: the probe ^be unanswered", &[peer])
            .plainly("@ ~close the old socket to $0: that socket ^have gone silent")
            .missing(Missed::Named)
            .label("peer is gone"),
        NetNote::IsNotListening(peer) => say("@ ~turn $0 away: ~it ~be not listening", &[peer]),
        NetNote::NoSocket(peer) => say("@ ~ignore bytes from $0: there ^be no such socket", &[peer]),
        NetNote::NotWritten { to, why: None } => {
            say("@ ~send nothing to $0: there ^be no usable socket", &[to]).missing(Missed::Named).label("nothing sent")
        }
        NetNote::NotWritten { to, why: Some(error) } => {
            // The error names the socket's state, which may have changed a step later.
            say("@ ~fail to write to $0: $1", &[to, &clause(error)]).label("write fails").fleeting()
        }
        NetNote::NotAnswered { to, nonce, why } => {
            let why = why.as_ref().map_or_else(|| "too many requests are waiting".to_owned(), clause);
            say("@ ~do not answer request $1 from $0: $2", &[to, nonce, &why])
        }
        NetNote::HearsRaw { from, nonce, bytes, text } => {
            let content = text.as_ref().map_or_else(|| counted(bytes, "raw byte"), |text| format!("“{text}”"));
            match nonce {
                0 => say("@ ~receive $0 from $1", &[&content, from]).label("payload delivered"),
                _ => say("@ ~receive $0 from $1 as request $2", &[&content, from, nonce]).label("request arrives"),
            }
        }
        NetNote::HearsAnswer { from, nonce, text } => {
            say("@ ~take a packet from $0 as the response to request $1. it ^say “$2”", &[from, nonce, text])
                .label("request answered")
        }
        NetNote::BadDomainMessage(from) => say("@ ~ignore an unreadable message from $0", &[from]),
        NetNote::Broadcast(note) => broadcast_note(note, roster),
    }
}

/// The phrase for a note of the protocol that only records texts.
pub fn text_note(note: &TextNote) -> Phrase {
    match note {
        TextNote::Heard(from) => {
            say("@ ~pass the text up to the consensus layer. it ^be from $0", &[from]).aside().label("text delivered")
        }
        TextNote::TooLong(peer) => say("@ ~drop a text to or from $0: it ^be too long", &[peer]).label("text too long"),
        TextNote::Sends(to) => say("@ ~send a text to $0", &[to]).label("text sent"),
    }
}

/// What a client asks a node to do. `None` for an order that only a test would give.
pub(crate) fn order_in_words(order: &Order, roster: &Roster) -> Option<String> {
    let peer = order.peer().map_or("nobody", |peer| roster.name(peer));
    Some(match order {
        Order::Open { .. } => format!("open a socket to {peer}"),
        Order::HangUp { .. } => format!("hang up on {peer}"),
        Order::Cancel { .. } => format!("cancel the socket to {peer}"),
        Order::Stop => "stop".to_owned(),
        Order::Transmit { text, .. } => format!("send “{text}” to {peer}"),
        Order::Fill { bytes, .. } => format!("send {} to {peer}", counted(bytes, "byte")),
        Order::Flood { count, .. } => format!("send {} to {peer}", counted(count, "packet")),
        Order::Ask { text, .. } => format!("send {peer} the request “{text}”"),
        Order::Ping { .. } => format!("ping {peer}"),
        Order::Broadcast { text } => format!("broadcast “{text}”"),
        Order::Raw { bytes, .. } => format!("send {} to {peer}", count_of(bytes.len() as u64, "raw byte")),
        Order::EndStream { .. } => format!("end the stream to {peer}"),
        Order::Fail { .. } | Order::Stall | Order::Drain => return None,
    })
}

/// How a table shows an order that sends something. Its answer does not say that anything has arrived.
pub(crate) fn order_info(order: &Order) -> Option<RequestInfo> {
    match order {
        Order::Transmit { text, .. } | Order::Broadcast { text } => Some(text_info(text)),
        Order::Raw { .. } | Order::Fill { .. } => Some(RequestInfo::new(counted(&order.size(), "byte"), "sent")),
        _ => None,
    }
}

pub(crate) fn text_info(text: &str) -> RequestInfo {
    RequestInfo::new(format!("“{text}”"), "sent")
}

/// The phrase for bytes that the protocol above the sockets cannot decode.
pub fn no_message(from: NodeId) -> Phrase {
    say("@ ~ignore a payload from $0: it ^be not a message of the protocol", &[&from])
}

fn broadcast_note(note: &BroadcastNote, roster: &Roster) -> Phrase {
    let name = |id: &BroadcastId| broadcast(*id, roster);
    let in_full = |id: &BroadcastId| format!("broadcast {}", name(id));
    match note {
        BroadcastNote::Misses { id, nodes } => {
            say("broadcast $0 ^have not reached $1", &[&name(id), nodes]).label("broadcast incomplete")
        }
        BroadcastNote::Untracked { limit } => {
            say("more than $0 broadcasts were incomplete at once, which is too many to check", &[limit])
        }
        BroadcastNote::Broadcasts { id, nodes } => {
            say("@ ~start broadcast $0 to a ring of $1 nodes", &[&name(id), nodes]).label("broadcast starts")
        }
        BroadcastNote::Hears { id, from, level, is_new: true } => {
            say("@ ~receive $0. it ^come from $1, at level $2 of the tree", &[&in_full(id), from, level])
                .plainly("@ ~receive $0. a broadcast ^be meant for every node")
                .label("broadcast arrives")
        }
        BroadcastNote::Hears { id, from, level, is_new: false } => {
            say("@ ~receive a duplicate of $0. it ^come from $1, at level $2 of the tree", &[&name(id), from, level])
                .at_most(Importance::Routine)
        }
        BroadcastNote::HearsMissed { id, from } => say("@ ~catch up on $0. it ^come from $1", &[&in_full(id), from])
            .plainly("@ ~catch up on $0. a node ^keep recent broadcasts on disk, for peers that missed them")
            .label("broadcast arrives"),
        BroadcastNote::AddsToRing { nodes } => say("@ ~add $0 to the ring", &[nodes]),
        BroadcastNote::AsksForSummary { to } => {
            say("@ ~ask $0 for a summary of nodes and broadcasts", &[to]).plainly("@ ~ask $0 to compare broadcasts")
        }
        BroadcastNote::ComparesSummary { from, is_up_to_date: true } => say("@ ~have no news for $0", &[from]),
        BroadcastNote::ComparesSummary { from, is_up_to_date: false } => {
            say("@ ~bring $0 up to date", &[from]).plainly("@ ~pass recent news on to $0")
        }
        BroadcastNote::FailedToAck { id, to } => say("@ ~get no valid ACK of $1 from $0", &[to, &name(id)])
            .plainly("@ ~wait in vain for $0 to confirm broadcast $1")
            .at_most(Importance::Detail)
            .missing(Missed::Named)
            .label("ACK missing"),
        BroadcastNote::UnrecognisedAck { from, acker } => {
            say("@ ~do not recognise an ACK from $0. it ^name $1 as its sender", &[from, acker])
        }
        BroadcastNote::SendsInstead { id, to } => {
            say("@ ~send $1 to $0 instead", &[to, &name(id)]).after(&["FailedToAck"])
        }
        BroadcastNote::Offers { id, to } => say("@ ~offer $0 to neighbours. this offer ^go to $1", &[&name(id), to])
            .plainly("@ ~tell ~its neighbours about recent broadcasts"),
        BroadcastNote::IsOffered { id, from, wants: true } => {
            say("@ ~request $1 from $0: ~it ~have not received it", &[from, &name(id)]).plainly("@ ~ask $0 for a copy")
        }
        BroadcastNote::IsOffered { id, from, wants: false } => {
            say("@ ~decline $1 from $0: ~it already ~have it", &[from, &name(id)])
        }
    }
}

fn socket_note(note: &SocketNote, peer: &NodeId) -> Phrase {
    let size = |bytes| counted(bytes, "byte");
    match note {
        SocketNote::Becomes { from, to } => {
            say("@ ~move the socket to $0 from $1 to $2", &[peer, &from.word(), &to.word()])
        }
        SocketNote::RoutineStarts(routine) => say("@ ~start the $1 routine for $0", &[peer, &routine_word(*routine)]),
        SocketNote::RoutineStops(routine) => say("@ ~stop the $1 routine for $0", &[peer, &routine_word(*routine)]),
        SocketNote::Ready => say("@ ~mark the socket to $0 as ready", &[peer]),
        SocketNote::SaysHello => say("@ ~send a signed hello to $0", &[peer]),
        SocketNote::Knows(id) => say("@ ~authenticate $0 by its key $1", &[peer, &id.short()]),
        SocketNote::SkipsHello => say("@ ~trust $0 without a handshake", &[peer]),
        SocketNote::Closes(cause @ CloseCause::Error) => {
            say(close_template(*cause), &[peer]).aside().label("socket closed").at_most(Importance::Detail)
        }
        SocketNote::Closes(cause @ CloseCause::Crossed) => say(close_template(*cause), &[peer])
            .plainly(
                "@ ~close a spare socket to $0: the two dialled each other at the same time, and one socket ^be enough",
            )
            .aside()
            .label("socket closed"),
        SocketNote::Closes(cause) => say(close_template(*cause), &[peer]).label("socket closed"),
        SocketNote::IsClosedAlready => say("@ ~find the socket to $0 already closed", &[peer]),
        SocketNote::Fails(SocketError::UnexpectedSocketError(
            why @ (StreamError::DialRefused | StreamError::DialTimedOut),
        )) => say("@ ~fail to reach $0: $1", &[peer, &why.to_string()])
            .aside()
            .plainly("an attempt by @ to connect to $0 ^fail. a node ^dial again when it ^have something to send")
            .missing(Missed::Named)
            .at_most(Importance::Key)
            .label("dial fails"),
        SocketNote::Fails(SocketError::UnexpectedSocketError(broken)) => {
            say("@ ~lose the socket to $0: $1", &[peer, &broken.to_string()])
                .missing(Missed::Named)
                .at_most(Importance::Key)
                .label("socket fails")
        }
        SocketNote::Fails(error @ SocketError::PeerHangUp { inside: false }) => {
            say("@ ~lose the socket to $0: $1", &[peer, &clause(error)])
                .plainly("@ ~lose the socket to $0: a socket ^end when the node at its other end ^close it or ^go down")
                .missing(Missed::Named)
                .at_most(Importance::Key)
                .label("socket fails")
        }
        SocketNote::Fails(error) => say("@ ~lose the socket to $0: $1", &[peer, &clause(error)])
            .missing(Missed::Named)
            .at_most(Importance::Key)
            .label("socket fails"),
        SocketNote::RejectsChunk(error) => {
            let is_garbled = matches!(error, SocketError::InvalidFlags(_));
            let is_too_big = matches!(error, SocketError::PayloadTooBig { .. });
            say("@ ~reject a chunk from $0: $1", &[peer, &clause(error)])
                .plainly(if is_garbled {
                    "@ ~reject a chunk from $0: data ^travel in chunks, and this one ^have a corrupt header"
                } else {
                    ""
                })
                .revealing(if is_too_big { "oversized chunk" } else { "corrupt chunk" })
                .label("chunk rejected")
                .fleeting()
        }
        SocketNote::IgnoresEmptyChunk => say("@ ~ignore an empty chunk from $0", &[peer]),
        SocketNote::DropsPiece { bytes } => say("@ ~discard $1 from $0 as no longer needed", &[peer, &size(bytes)]),
        SocketNote::TakesPart { bytes, .. } => say("@ ~buffer $1 of a larger payload from $0", &[peer, &size(bytes)]),
        SocketNote::DropsPart { bytes } => {
            say("@ ~discard $1 from $0: another part of the payload was rejected", &[peer, &size(bytes)])
        }
        SocketNote::Delivers { nonce: 0, bytes } => say("@ ~read $1 from $0", &[peer, &size(bytes)]),
        SocketNote::Delivers { nonce, bytes } => say("@ ~read $1 from $0 with nonce $2", &[peer, &size(bytes), nonce]),
        SocketNote::ReaderIsBlocked => say("@ ~stop reading from $0: the sink ^be full", &[peer]).label("sink is full"),
        SocketNote::ReaderIsStuck { nonce } => {
            say("@ ~block while reading from $0: nobody ^be waiting for nonce $1", &[peer, nonce]).label("reader stuck")
        }
        SocketNote::Grants { upto } => say("@ ~allow $0 to send up to byte $1", &[peer, upto]),
        SocketNote::HearsEnd => say("@ ~reach the end of the stream from $0", &[peer]).at_most(Importance::Routine),
        SocketNote::Writes { nonce: 0, bytes } => {
            say("@ ~write a payload of $1 to $0", &[peer, &size(bytes)]).label(WRITES)
        }
        SocketNote::Writes { nonce, bytes } => {
            say("@ ~write a payload of $1 to $0. the nonce ^be $2", &[peer, &size(bytes), nonce])
        }
        SocketNote::WriterWaits { bytes, .. } => {
            say("@ ~wait to write $1 to $0: the peer ^have to read first", &[peer, &size(bytes)])
        }
        SocketNote::EndsStream => say("@ ~end the stream to $0", &[peer]).label("stream ends"),
        SocketNote::ReleasesWriters(count) => say("@ ~release $1 for $0", &[peer, &counted(count, "blocked writer")]),
        SocketNote::CloseIsStuck { writers } => {
            say("@ ~fail to close the socket to $0: the buffer ^be held by $1", &[peer, &counted(writers, "writer")])
                .label("close is stuck")
        }
        SocketNote::Flushes { bytes } => say("@ ~flush the remaining $1 to $0", &[peer, &size(bytes)]),
        SocketNote::DropsQueued { bytes } => {
            say("@ ~discard $1 queued for $0", &[peer, &size(bytes)]).label("bytes discarded")
        }
        SocketNote::Asks { nonce } => say("@ ~send $0 a request. its nonce ^be $1", &[peer, nonce])
            .at_most(Importance::Routine)
            .label("@ ~ask $0"),
        SocketNote::HasAnswer { nonce } => say("@ ~match a packet from $0 to request $1", &[peer, nonce]),
        SocketNote::TimesOut { nonce } => say("@ ~time out waiting for $0’s response to request $1", &[peer, nonce])
            .aside()
            .plainly("@ ~get no reply from $0 in time. @ had sent a request, and ~stop waiting")
            .missing(Missed::Named)
            .at_most(Importance::Key)
            .label("request times out"),
        SocketNote::DropsLateAnswer { nonce } => {
            say("@ ~drop $0’s response to request $1: nobody ^be waiting for it", &[peer, nonce])
                .aside()
                .label("late response")
        }
    }
}

fn fault_template(fault: Fault) -> &'static str {
    match fault {
        Fault::Write => "the next write from @ to $0 ^be set to fail",
        Fault::Flush => "the next flush from @ to $0 ^be set to fail",
        Fault::OpenedCallback => "the callback for the next socket from @ to $0 ^be set to fail",
        Fault::ReadStart => "the read routine of the next socket from @ to $0 ^be set not to start",
        Fault::WriteStart => "the write routine of the next socket from @ to $0 ^be set not to start",
        Fault::Read => "the next read at @ from $0 ^be set to fail",
        Fault::Decode => "the next chunk from $0 to @ ^be set to be undecodable",
        Fault::Signature => "the next hello from @ to $0 ^be set to carry a wrong signature",
        Fault::KeyLength => "the next hello from @ to $0 ^be set to have a wrong length",
    }
}

fn close_template(cause: CloseCause) -> &'static str {
    match cause {
        CloseCause::ByUser => "@ ~close the socket to $0 on request",
        CloseCause::ContextCancelled => "@ ~close the socket to $0: its context ^be cancelled",
        CloseCause::RunnerStopped => "@ ~close the socket to $0: the network module ^have stopped",
        CloseCause::Evicted => "@ ~close the socket to $0: a newer one ^need its place",
        CloseCause::PeerGone => "@ ~close the socket to $0: the peer ^do not answer",
        CloseCause::Error => "@ ~close the failed socket to $0",
        CloseCause::Crossed => "@ ~close the socket to $0: the crossed one ^be kept",
        CloseCause::Idle => "@ ~close the socket to $0: it ^have been idle for too long",
    }
}

fn counted(count: &u32, noun: &str) -> String {
    count_of((*count).into(), noun)
}

/// An error's sentence as a clause: in lowercase and without its full stop.
fn clause(error: &SocketError) -> String {
    let mut text = error.to_string().trim_end_matches('.').to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_lowercase();
    }
    text
}
