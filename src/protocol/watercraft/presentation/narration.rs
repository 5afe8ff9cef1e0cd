//! Narration of WaterCraft's notes: the importance and phrase of each. See [`say`] for the template syntax.

use crate::Request;
use crate::node::{Importance, Roster};
use crate::note::Note;
use crate::params::HostPolicy;
use crate::state::State;
use crate::versions::undone::RECORDS_MAX;
use crate::view::{Missed, Phrase, count_of, say};

/// The notes after which a peer takes a host.
const HOST_NEEDED: &[&str] = &["Founds", "LeavesSilentHost", "ReplacesHost", "StaysAlone", "YieldsTo"];

/// How much a note matters to a reader.
pub fn importance(note: &Note) -> Importance {
    match note {
        Note::BecomesHost { .. } | Note::ReplacesHost { .. } | Note::RemovesSilent(_) | Note::KeepsNetwork { .. } => {
            Importance::Major
        }
        Note::TakesForHost { .. }
        | Note::StaysAlone
        | Note::LeavesSilentContact(_)
        | Note::YieldsTo(_)
        | Note::LeavesSilentHost(_)
        | Note::IsDeafToSecond(_)
        | Note::Learns { .. }
        | Note::Drops { .. }
        | Note::Hears(_)
        | Note::RecoversKeys(_)
        | Note::DeletesKey { .. }
        | Note::SetsKey { .. } => Importance::Key,
        Note::Pings(1..) | Note::Redials(_) | Note::StillNew | Note::RepeatsList(_) | Note::RepeatsRegister(_) => {
            Importance::Routine
        }
        Note::AsksForIntroduction(_)
        | Note::IsIntroduced { .. }
        | Note::WasIntroduced(_)
        | Note::KnowsConnection(_)
        | Note::LosesSpare(_)
        | Note::IsDoneWith(_)
        | Note::KnowsReplaced(_)
        | Note::Pings(0)
        | Note::HearsPing(_)
        | Note::AnswersHost(_)
        | Note::SpreadsList(_)
        | Note::KnowsList(_)
        | Note::Refuses => Importance::Trivial,
        _ => Importance::Detail,
    }
}

/// The phrase for a note. With the node's state after the step, it says why the node has become host.
pub fn narrate(note: &Note, state: Option<&State>) -> Phrase {
    let peers = |count: &u32| count_of((*count).into(), "peer");
    let rank = match state.map(|state| state.policy) {
        Some(HostPolicy::Smallest) => "whose name comes first",
        Some(HostPolicy::Largest) => "whose name comes last",
        Some(HostPolicy::Oldest) => "that was started first",
        Some(HostPolicy::KeepFirst) | None => "",
    };
    let is_by_rank = !rank.is_empty();
    match note {
        Note::Founds => say("@ ~start a network", &[]).plainly("@ ~start a new group"),
        Note::JoinsThrough(contact) => say("@ ~dial $0 to join", &[contact]).plainly("@ ~contact $0 to join the group"),
        Note::ComesBack(nodes) => {
            say("@ ~redial $0 from ~its address book~s", &[nodes]).plainly("@ ~try to reconnect to $0")
        }
        Note::LeavesSilentContact(peer) => {
            say("@ ~give up on $0 as silent", &[peer]).plainly("@ ~get no answer from $0").missing(Missed::Named)
        }
        Note::StaysAlone => say("@ ~find no peer to join", &[]).missing(Missed::Anyone).label("@ alone"),
        Note::StillNew => say("@ ~wait to be introduced", &[]),
        Note::AsksForIntroduction(peer) => say("@ ~ask $0 for an introduction", &[peer]),
        Note::Introduces(peer) => say("@ ~introduce $0 to the group", &[peer]).at_most(Importance::Routine),
        Note::IsIntroduced { by } => say("@ ~be introduced by $0", &[by]),
        Note::WasIntroduced(by) => say("@ ~ignore a second introduction from $0", &[by]),

        Note::Opens(peer) => say("@ ~connect to $0", &[peer]).at_most(Importance::Routine),
        Note::IsDeafToSecond(peer) => {
            say("@ ~ignore a new connection with $0: ~it ~have another, open or being dialled", &[peer])
                .label("connection ignored")
        }
        Note::Settles { peer, dialler } => {
            say("@ ~resolve a crossed dial with $0. the connection that $1 dialled ^be kept", &[peer, dialler])
                .at_most(Importance::Routine)
        }
        Note::Renews(peer) => say("@ ~switch to a newer connection to $0", &[peer]).aside(),
        Note::Follows(peer) => say("@ ~switch to the connection that $0 ^be using", &[peer]).aside(),
        Note::IsClosed(peer) => {
            say("@ ~lose the connection to $0. that alone ^remove no peer", &[peer]).missing(Missed::Named)
        }
        Note::NoticesClosed(peer) => {
            say("@ ~mark $0 as silent: the connection ^be closed", &[peer]).missing(Missed::Named)
        }
        Note::DialFails(peer) => {
            say("@ ~fail to reach $0", &[peer]).missing(Missed::Named).at_most(Importance::Routine)
        }
        Note::Unheard(peer) => say("@ ~miss a message from $0: ~it ~be not listening on that connection", &[peer]),
        Note::UnheardStranger(peer) => say("@ ~ignore a peer list from $0: the sender ^be unknown", &[peer]),
        Note::MakesNoSense(peer) => say("@ ~ignore invalid input from $0", &[peer]),
        Note::KnowsConnection(peer) => say("@ already ~use this connection to $0", &[peer]),
        Note::LosesSpare(peer) => say("@ ~lose an unused second connection to $0", &[peer]),
        Note::FallsBack(peer) => say("@ ~fall back on a second connection to $0", &[peer]),
        Note::IsDoneWith(peer) => say("@ ~have already given up this connection to $0", &[peer]),

        Note::TakesForHost { host, before } => say("@ ~accept $0 as host", &[host, &rank])
            .plainly(match state {
                _ if !is_by_rank => "",
                // The successor of a dropped host is chosen unheard, and may be just as unreachable.
                Some(state) if !state.list().peers.contains(before) => {
                    "@ ~pick $0 as host. $0 ^be next in line, and @ ~do not know yet whether $0 will answer"
                }
                _ => "@ ~pick $0 as host. of the peers that @ ~know, $0 ^be the one $1",
            })
            .after(HOST_NEEDED)
            .label("@ ~accept $0")
            .cumulative(),
        Note::BecomesHost { .. } => match is_by_rank {
            true => say("@ ~become host: no known peer ^rank higher", &[&rank]).plainly(
                if state.is_some_and(|state| state.peers().next().is_none()) {
                    "@ ~become host. a peer that ^be alone ^host a group of its own"
                } else {
                    "@ ~become host. in ~its group~s, @ ~be the peer~s $0, so no vote ^be needed"
                },
            ),
            false => say("@ ~become host", &[]),
        }
        .after(HOST_NEEDED)
        .label("@ ~become host"),
        Note::DoesNotTakeOver => say("@ ~count as host but ~send no pings", &[]),
        Note::PassesOver(peer) => say("@ ~pass over the higher-ranking $0 as host", &[peer]).aside(),
        Note::YieldsTo(peer) => say("@ ~yield to the higher-ranking $0", &[peer]).label("@ ~yield"),
        Note::HearsAccusation { from, host } => say("@ ~learn that $0 ^do not list host $1", &[from, host]),
        Note::ReplacesHost { host, missed_by } => {
            say("@ ~replace host $0: it ^be not listed by $1", &[host, missed_by]).label("$0 replaced")
        }
        Note::HearsOfReplaced(from) => say("@ ~learn from $0 which hosts were replaced", &[from]),
        Note::KnowsReplaced(from) => say("@ ~learn nothing new from $0 about replaced hosts", &[from]),

        Note::Pings(0) => say("@ ~have nobody to ping", &[]),
        Note::Pings(count) => say("@ ~send pings. they *go to $0", &[&peers(count)]),
        Note::HearsPing(peer) => say("@ ~receive a ping from $0", &[peer]),
        Note::AnswersHost(host) => say("@ ~answer a ping from host $0", &[host]),
        Note::AnswersWithList { to, host } => {
            say("@ ~answer a ping from $0 with a peer list: ~its host ^be $1", &[to, host]).aside()
        }
        Note::IgnoresPing(peer) => say("@ ~ignore a ping from $0", &[peer]),
        Note::DialsUnknownPinger(peer) => say("@ ~dial $0 after a ping from that unknown node", &[peer]),
        Note::FallsSilent(peer) => say("@ ~time out waiting to hear from $0", &[peer]).missing(Missed::Named),
        Note::RemovesSilent(silent) => say("@ ~remove $0 from the group as silent", &[silent])
            .plainly("@ ~remove $0 from the group: ~its pings *get no answer")
            .aside()
            .at_most(Importance::Key)
            .missing(Missed::Named)
            .label("@ ~remove $0"),
        Note::LeavesSilentHost(host) => say("@ ~give up on host $0 as silent", &[host])
            .plainly("@ ~hear no more pings from ~its host")
            .missing(Missed::Named)
            .label("@ ~drop $0"),

        Note::SpreadsList(0) => say("@ ~have nobody to send ~its peer list to", &[]),
        Note::SpreadsList(count) => say("@ ~send ~its peer list to $0", &[&peers(count)]),
        Note::Learns { from, unknown } => {
            say("@ ~learn of $0 from $1", &[unknown, from]).aside().at_most(Importance::Detail).label("@ ~discover $0")
        }
        Note::LearnsAsHost { from, unknown } => say("@ ~dial $0, listed by $1", &[unknown, from]).aside(),
        Note::RepeatsList(to) => say("@ ~resend ~its peer list to $0: their lists *differ", &[to]),
        Note::AnswersList(from) => say("@ ~send ~its peer list back to $0: their lists *differ", &[from]).aside(),
        Note::IgnoresList(from) => say("@ ~ignore the peer list from $0", &[from]),
        Note::KnowsList(from) => say("@ already ~know every peer that $0 ^list", &[from]),
        Note::Drops { host, unlisted } => say("@ ~drop $0: the list from host $1 ^omit $0", &[unlisted, host])
            .aside()
            .at_most(Importance::Detail)
            .label("@ ~drop $0"),
        Note::KeepsNetwork { host, dropped } => {
            say("@ ~drop $0, from another network, and ~keep host $1", &[dropped, host]).label("@ ~drop $0")
        }

        Note::Redials(nodes) => say("@ ~redial $0", &[nodes]).plainly("@ ~try to reconnect to $0"),
        Note::DialsLessOften(node) => {
            say("@ ~back off from dialling $0: there ^be no answer", &[node]).at_most(Importance::Routine)
        }

        Note::Dials(node) => say("@ ~dial $0", &[node]),
        Note::Says(count) => say("@ ~send a message to $0", &[&peers(count)]),
        Note::Hears(author) => say("@ ~receive a message from $0", &[author]).label("message delivered"),
        Note::Relays { author, to } => say("@ ~relay the message from $0 to $1", &[author, &peers(to)]),
        Note::AsksToSet(host) => {
            say("@ ~ask host $0 to set a key", &[host]).plainly("@ ~pass the change on to host $0")
        }
        Note::GivesUpSet(key) => say("@ ~stop waiting for a host to set $0. the outcome ^be unknown", &[key]),
        Note::SetsKey { key, by } => match state.and_then(|state| state.register.get(key)) {
            Some(value) => say("@ ~set $0 to $2. the change from $1 ^go to every connected peer", &[key, by, value])
                .plainly("@ ~set $0 to $2. as the host, @ ~share the new value with any peers in ~its group"),
            None => say("@ ~set $0. the change from $1 ^go to every connected peer", &[key, by]),
        }
        .label("$0 set"),
        Note::AsksToDelete(host) => say("@ ~ask host $0 to delete a key", &[host]),
        Note::DeletesKey { key, by } => {
            say("@ ~delete $0. the change from $1 ^go to every connected peer", &[key, by]).label("$0 deleted")
        }
        Note::KeepsKey { key, by } => say("@ ~keep $0: the deletion from $1 covers only other values", &[key, by]),
        Note::TooManyChanges => {
            say("the run has more than $0 different changes. shorten it", &[&RECORDS_MAX.to_string()])
        }
        Note::KeepsValues(from) => say("@ ~find no newer value in the register from $0", &[from]),
        Note::SkipsChange(by) => say("@ ~ignore a repeated or early change from $0", &[by]),
        Note::HearsUpdate(by) => say("@ ~hear of an update by $0", &[by]),
        Note::HearsReceipt(peer) => say("@ ~learn that the update has reached $0", &[peer]),
        Note::SkipsStaleUpdate(by) => say("@ ~ignore an outdated update from $0", &[by]),
        Note::MissesChanges(host) => say("@ ~need the whole register of host $0: their registers *differ", &[host]),
        Note::RegisterIsFull(by) => say("@ ~refuse to set a key for $0: the register ^be full", &[by]),
        Note::IsNoHost(from) => say("@ ~ignore a request from $0: ~it ~be not the host", &[from]),
        Note::TakesRegister(host) => say("@ ~copy the register of host $0", &[host])
            .plainly("@ ~copy the shared values from host $0")
            .cumulative(),
        Note::RepeatsRegister(to) => say("@ ~resend ~its register to $0: their registers *differ", &[to])
            .plainly("@ ~notice that $0 had other values"),
        Note::IgnoresRegister(from) => say("@ ~ignore the register from $0: only the host’s ^count", &[from]),
        Note::ReturnsKeys(host) => {
            say("@ ~send the missing changes to host $0", &[host]).plainly("@ ~send host $0 the values that it ^lack")
        }
        Note::RecoversKeys(from) => say("@ ~recover missing changes from $0", &[from]).plainly(
            if state.is_some_and(|state| state.register.has_versions()) {
                "@ ~merge in the values from $0. for each key, the higher version ^win, not the later change"
            } else {
                "@ ~take over the keys from $0 that ~it ~lack"
            },
        ),
        Note::Refuses => say("@ ~refuse a request", &[]),

        Note::TwoHosts { one, one_host, other, other_host } => {
            if (*one_host, *other_host) == (Some(*one), Some(*other)) {
                say("$0 and $1 *be both hosts", &[one, other])
            } else {
                say(
                    "$0 and $2 *disagree about the host. for $0 it ^be $1, and for $2 it ^be $3",
                    &[one, one_host, other, other_host],
                )
            }
            .label("hosts differ")
        }
        Note::HasNoHost(node) => say("$0 ^have no host", &[node]).label("no host"),
        Note::NoDirectLink { host, node } => say(
            "not checked: WaterCraft assumes a direct link from the host to every node, and $0 has none to $1",
            &[host, node],
        ),
        Note::GoneHost { node, host } => {
            say("$0 ^accept $1 as host, but that node ^be gone or out of reach", &[node, host]).label("host is gone")
        }
        Note::WrongTable { node, missing, extra } => match (missing.is_empty(), extra.is_empty()) {
            (true, _) => say("$0 still ^list $1", &[node, extra]),
            (_, true) => say("$0 ^do not know $1", &[node, missing]),
            _ => say("$0 ^do not know $1, and still ^list $2", &[node, missing, extra]),
        }
        .label("wrong peer list"),
        Note::DeafPair { one, other } => {
            say("$0 and $1 *do not use the same connection. what one sends, the other may never hear", &[one, other])
                .label("deaf pair")
        }
        Note::UnknownHost { node, host } => say("$0 ^accept $1 as host without knowing it", &[node, host]),
        Note::OtherRegister { node, host } => {
            say("$0’s register ^differ from that of its host $1", &[node, host]).label("registers differ")
        }
        Note::MiscountedUpdate { node, key } => {
            say("$0 lost or repeated an update of $1", &[node, key]).label("update miscounted")
        }
        Note::UndoneChange { node, key } => {
            say("$0 lost a confirmed change of $1 to an older value", &[node, key]).label("change undone")
        }
        Note::LostKey { node, key } => say("$0 lost the key $1 from its register", &[node, key]).label("key lost"),
    }
}

/// What a client asks a peer to do.
pub(crate) fn request_in_words(request: &Request, roster: &Roster) -> String {
    match request {
        Request::Send { text } => format!("send “{text}” to the group"),
        Request::SendTo { to, text } => format!("send “{text}” to {}", roster.name(*to)),
        Request::Dial { to } => format!("dial {}", roster.name(*to)),
        Request::Set { key, value } => {
            format!("set {key} to {value}")
        }
        Request::Delete { key } => format!("delete {key}"),
        Request::Append { key, word } => format!("append {word} to {key}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::NodeId;
    use consensus_lab_testing::bench::roster_of;

    fn roster() -> Roster {
        roster_of(&["b", "c", "d", "e", "f", "g"])
    }

    #[test]
    fn a_dropped_peer_is_named_with_the_host_that_does_not_list_it() {
        let ids: Vec<NodeId> = roster().ids().collect();
        let (b, c) = (ids[0], ids[1]);
        let drops = Note::Drops { host: b, unlisted: vec![ids[2]] };
        assert_eq!(narrate(&drops, None).sentence(c, &roster()), "c drops d: the list from host b omits d.");
    }
}
