//! Chooses the messages that a picture draws, and their labels.

use serde::{Deserialize, Serialize};

use super::{CardKind, CardMessage, TableCard};

/// The live card shows a lost message until this long after it was sent.
const LOST_MS: f64 = 800.0;

/// A message in the picture.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct CardArrow {
    /// Its index in [`TableCard::messages`].
    pub message: usize,
    /// The index of the sender's row.
    pub from: usize,
    /// The index of the receiver's row.
    pub to: usize,
    /// A word or two: `vote?`, `lost`, `3 lost`. It is empty for routine traffic, which is a dot.
    pub label: String,
    /// Whether it never arrives.
    pub is_lost: bool,
}

/// The messages that the text is about, or else those in flight and the last loss on each link. The divide of a partition
/// stands for those that it has stopped, and in a small picture also for those that it will stop. It does not stand for
/// one that a written table names, which `is_written` says.
pub(super) fn choose(card: &TableCard, kind: CardKind, is_written: bool) -> Vec<CardArrow> {
    let since = card.since.min(card.frame.saturating_sub(1));
    let is_new_loss = |it: &CardMessage| match kind {
        _ if it.fate != "lost" => false,
        // Lost heartbeats would cover the picture.
        CardKind::Live => it.shape != "heartbeat" && card.time_ms - it.sent_ms < LOST_MS,
        _ => it.fate_frame.is_some_and(|frame| frame > since),
    };
    let mut arrows = Vec::new();
    for (index, message) in card.messages.iter().enumerate() {
        let (Some(from), Some(to)) = (card.row_of(&message.from), card.row_of(&message.to)) else { continue };
        let is_lost = message.fate == "lost";
        let is_stopped = is_lost || (message.fate == "in flight" && kind != CardKind::Large);
        let is_wanted = is_written && card.has_named_messages;
        if from == to || (is_stopped && !is_wanted && card.are_parted(from, to)) {
            continue;
        }
        let is_alike = |it: &&CardMessage| is_new_loss(it) && it.from == message.from && it.to == message.to;
        let losses = |messages: &[CardMessage]| messages.iter().filter(is_alike).count();
        let label = match (card.has_named_messages, is_lost) {
            (true, true) if card.messages.len() == 1 => format!("{} lost", message.label),
            (true, true) => "lost".to_owned(),
            (true, false) => message.label.clone(),
            (false, true) if !is_new_loss(message) || losses(&card.messages[index..]) > 1 => continue,
            (false, true) if losses(&card.messages) > 1 => format!("{} lost", losses(&card.messages)),
            (false, true) => "lost".to_owned(),
            (false, false) if message.fate == "delivered" => continue,
            (false, false) if message.shape == "heartbeat" => String::new(),
            (false, false) => message.label.clone(),
        };
        arrows.push(CardArrow { message: index, from, to, label, is_lost });
    }
    arrows
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::card::CardNode;

    /// The receivers and labels of the arrows of these messages from `a`. `c` is on a side of its own.
    fn arrows(kind: CardKind, has_named_messages: bool, messages: &[(&str, &str, usize)]) -> Vec<String> {
        let message = |(to, fate, frame): &(&str, &str, usize)| CardMessage {
            from: "a".into(),
            to: (*to).into(),
            label: "ping".into(),
            fate: (*fate).into(),
            fate_frame: Some(*frame),
            ..CardMessage::default()
        };
        let card = TableCard {
            frame: 12,
            since: 11,
            rows: Vec::from(["a", "b", "c"].map(|name| CardNode { name: name.into(), ..CardNode::default() })),
            sides: vec![vec![0, 1], vec![2]],
            messages: messages.iter().map(message).collect(),
            has_named_messages,
            ..TableCard::default()
        };
        choose(&card, kind, false).iter().map(|it| format!("{} {}", card.rows[it.to].name, it.label)).collect()
    }

    #[test]
    fn a_lost_message_is_drawn_until_the_next_table_and_a_delivered_one_not_at_all() {
        let drawn = |messages| arrows(CardKind::Table, false, messages);
        assert_eq!(drawn(&[("b", "waiting", 0), ("b", "lost", 12)]), ["b ping", "b lost"]);
        assert_eq!(drawn(&[("b", "lost", 12), ("b", "lost", 12)]), ["b 2 lost"]);
        let gone = [("b", "lost", 11), ("b", "delivered", 12), ("a", "in flight", 0), ("nobody", "in flight", 0)];
        assert_eq!(drawn(&gone), [""; 0]);
    }

    #[test]
    fn a_message_that_the_partition_stops_is_not_drawn_but_one_that_is_lost_within_a_side_is() {
        let messages = [("b", "lost", 12), ("b", "in flight", 0), ("c", "lost", 12), ("c", "in flight", 0)];
        for are_named in [false, true] {
            assert_eq!(arrows(CardKind::Table, are_named, &messages), ["b lost", "b ping"]);
        }
        assert_eq!(arrows(CardKind::Large, false, &messages), ["b lost", "b ping", "c ping"]);
    }
}
