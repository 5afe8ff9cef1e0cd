//! Scores the steps that compete for the chain's remaining lines.
//!
//! Almost everything is in a failure's causal past, so that alone selects nothing. A step's score is its relevance, from
//! 0 to 1, times its [`Activity`]. Relevance starts at the anchors and fades with each hop into the past. The other
//! signals raise or lower the scores of particular steps. All of them read only the shape of the run.

use super::record::Kind;
use crate::node::AnswerKind;

/// The share of relevance that passes from a step to the one that sent its message, which is a direct cause.
const ALONG_MESSAGE: f32 = 0.85;
/// The share that passes a notable step of the same node, which may have overwritten what came before.
const ALONG_NODE: f32 = 0.7;
/// The share that passes a detail such as a vote, which overwrites little.
const PAST_DETAIL: f32 = 0.9;
/// The relevance of the last notable step of a node that shows the failure, and of any other node.
const AT_MARKED_NODE: f32 = 0.7;
const AT_OTHER_NODE: f32 = 0.3;
/// A step that does little still counts this much if its message directly causes an anchor.
const RELAY: f32 = 0.4;
/// The score of a step that is likely to decide the run, whatever its distance from the failure.
pub(super) const DECISIVE: f32 = 0.6;
/// The score of the two votes or acknowledgements of one node for both sides of a conflict, which are its heart.
const IN_BOTH_QUORUMS: f32 = 0.9;
/// The share of its score that a step keeps if it precedes the first fault or request, and if it is a major one.
const START_UP: f32 = 0.5;
const MAJOR_START_UP: f32 = 0.8;
/// The relevance with which the consequences of the turning point start.
const CONSEQUENCE: f32 = 0.8;
/// The number of major steps that count as recent.
const RECENT_MAJORS: usize = 2;
/// In a run with no more requests than this, each is likely to matter.
const FEW_REQUESTS: usize = 2;
/// The number of last messages to a witness's node that may belong to its quorum.
const QUORUM_MESSAGES: usize = 8;

/// How much a step does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Activity {
    /// Bookkeeping or a heartbeat.
    Routine,
    /// A small part of the story, such as a vote.
    Detail,
    /// It changes a cell or answers a client.
    Change,
    /// A key frame, a request or a fault.
    Key,
    /// A new leader, or the like.
    Major,
}

impl Activity {
    /// Graded so that a detail next to an anchor outranks a key step three hops away.
    fn weight(self) -> f32 {
        match self {
            Self::Routine => 0.05,
            Self::Detail => 0.55,
            Self::Change => 0.7,
            Self::Key => 0.85,
            Self::Major => 1.0,
        }
    }

    fn is_notable(self) -> bool {
        self >= Self::Detail
    }
}

/// The shape of a step. Steps refer to each other by their indices.
#[derive(Clone, Copy, Debug)]
pub(super) struct Event {
    pub kind: Kind,
    /// The index of its node.
    pub node: Option<usize>,
    /// The step that sent its message.
    pub sender: Option<usize>,
    pub activity: Activity,
    /// Whether it happens at time 0, where a fault only sets the stage.
    pub is_initial: bool,
    /// What it tells a client. Of several answers, an unknown outcome counts.
    pub outcome: Option<AnswerKind>,
}

/// What is known to matter.
#[derive(Default)]
pub(super) struct Anchors {
    /// The witnesses, with the failing step.
    pub witnesses: Vec<usize>,
    /// Other fully relevant steps, such as the last writers of the cells that show the failure.
    pub others: Vec<usize>,
    pub turn: Option<usize>,
    /// For each node, whether it shows the failure.
    pub is_marked: Vec<bool>,
}

/// The score of each step.
pub(super) fn scores(events: &[Event], anchors: &Anchors) -> Vec<f32> {
    let mut scores = causes(events, anchors);
    discount_start_up(&mut scores, events, anchors.turn);
    raise(&mut scores, &quorum_overlap(events, &anchors.witnesses), IN_BOTH_QUORUMS);
    raise(&mut scores, &recent_majors(events), DECISIVE);
    raise(&mut scores, &few_requests(events), DECISIVE);
    raise_consequences(&mut scores, events, anchors);
    scores
}

/// Gives these steps at least this score.
pub(super) fn raise(scores: &mut [f32], steps: &[usize], least: f32) {
    for index in steps {
        scores[*index] = scores[*index].max(least);
    }
}

/// Scores the causes of the anchors: the steps that sent their messages, and the earlier notable steps of their nodes.
fn causes(events: &[Event], anchors: &Anchors) -> Vec<f32> {
    let mut relevance = vec![0.0_f32; events.len()];
    for index in anchors.witnesses.iter().chain(&anchors.others).chain(&anchors.turn) {
        relevance[*index] = 1.0;
    }
    let at_end = |is_marked: &bool| if *is_marked { AT_MARKED_NODE } else { AT_OTHER_NODE };
    // What the next earlier notable step of each node inherits.
    let mut inherited: Vec<f32> = anchors.is_marked.iter().map(at_end).collect();
    let mut scores = vec![0.0; events.len()];
    for (index, event) in events.iter().enumerate().rev() {
        let is_relay = relevance[index] >= ALONG_MESSAGE;
        let weight = if is_relay { event.activity.weight().max(RELAY) } else { event.activity.weight() };
        if let Some(node) = event.node {
            relevance[index] = pass_on(&mut inherited[node], relevance[index], event.activity);
        }
        if let Some(sender) = event.sender {
            relevance[sender] = relevance[sender].max(relevance[index] * ALONG_MESSAGE);
        }
        scores[index] = relevance[index] * weight;
    }
    scores
}

/// The relevance of a step that has `own` of itself. Updates what its node's next notable step inherits.
fn pass_on(inherited: &mut f32, own: f32, activity: Activity) -> f32 {
    if !activity.is_notable() {
        *inherited = inherited.max(own * ALONG_NODE);
        return own;
    }
    let relevance = own.max(*inherited);
    *inherited = relevance * if activity == Activity::Detail { PAST_DETAIL } else { ALONG_NODE };
    relevance
}

/// How the cluster started up is rarely the story.
fn discount_start_up(scores: &mut [f32], events: &[Event], turn: Option<usize>) {
    let is_disturbance = |event: &Event| matches!(event.kind, Kind::Fault | Kind::Request) && !event.is_initial;
    let end = events.iter().position(is_disturbance).unwrap_or(0).min(turn.unwrap_or(usize::MAX));
    for (score, event) in scores.iter_mut().zip(events).take(end) {
        *score *= if event.activity == Activity::Major { MAJOR_START_UP } else { START_UP };
    }
}

/// The two sides of a conflict: the last witness, and before it the last one at another node.
pub(super) fn sides(events: &[Event], witnesses: &[usize]) -> Option<[usize; 2]> {
    let second = *witnesses.last()?;
    let first = *witnesses.iter().rfind(|other| events[**other].node != events[second].node)?;
    Some([first, second])
}

/// Two quorums share a node, so two conflicting decisions were both supported by it. These are its two replies.
fn quorum_overlap(events: &[Event], witnesses: &[usize]) -> Vec<usize> {
    let supporters = |witness: usize| -> Vec<usize> {
        let received = events[..=witness].iter().rev().filter(|event| event.node == events[witness].node);
        let senders = received.filter_map(|event| event.sender).take(QUORUM_MESSAGES);
        let asking = |reply: usize| events[reply].sender.filter(|asking| events[*asking].node == events[witness].node);
        let mut replies: Vec<usize> =
            senders.filter(|it| events[*it].activity.is_notable() && asking(*it).is_some()).collect();
        // The replies to an earlier round, such as a PreVote, are no part of the quorum.
        let round = replies.first().and_then(|last| asking(*last));
        replies.retain(|reply| asking(*reply) == round);
        replies
    };
    let Some([first, second]) = sides(events, witnesses) else { return Vec::new() };
    let of_second = supporters(second);
    let overlap = supporters(first).into_iter().find_map(|one| {
        let other = of_second.iter().find(|other| events[**other].node == events[one].node)?;
        Some(vec![one, *other])
    });
    overlap.unwrap_or_default()
}

/// If the failure is an answer: the last step that leaves a request's outcome open, which may still take effect later.
pub(super) fn open_outcome(events: &[Event], cause: Option<usize>) -> Option<usize> {
    let cause = cause.filter(|cause| events[*cause].outcome.is_some())?;
    events[..cause].iter().rposition(|event| event.outcome == Some(AnswerKind::Unknown))
}

/// A new leader after a fault matters even where no message from it reaches the failure.
fn recent_majors(events: &[Event]) -> Vec<usize> {
    let first_fault = events.iter().position(|event| event.kind == Kind::Fault).unwrap_or(events.len());
    let majors = (first_fault..events.len()).rev().filter(|index| events[*index].activity == Activity::Major);
    majors.take(RECENT_MAJORS).collect()
}

/// A script with only a request or two has them for a reason.
fn few_requests(events: &[Event]) -> Vec<usize> {
    let requests: Vec<usize> = (0..events.len()).filter(|index| events[*index].kind == Kind::Request).collect();
    if requests.len() <= FEW_REQUESTS { requests } else { Vec::new() }
}

/// What follows from the turning point bridges the gap between it and the failure.
fn raise_consequences(scores: &mut [f32], events: &[Event], anchors: &Anchors) {
    let Some(turn) = anchors.turn else { return };
    let mut relevance = vec![0.0_f32; events.len()];
    let mut inherited = vec![0.0; anchors.is_marked.len()];
    for (index, event) in events.iter().enumerate().skip(turn) {
        let Some(node) = event.node else { continue };
        let sent = event.sender.map_or(0.0, |sender| relevance[sender] * ALONG_MESSAGE);
        let own = if index == turn { CONSEQUENCE } else { sent };
        relevance[index] = pass_on(&mut inherited[node], own, event.activity);
        scores[index] = scores[index].max(relevance[index] * event.activity.weight());
    }
}

#[cfg(test)]
mod tests {
    use super::Activity::{Detail, Key, Major, Routine};
    use super::*;

    fn step(node: usize, activity: Activity) -> Event {
        Event { kind: Kind::Step, node: Some(node), sender: None, activity, is_initial: false, outcome: None }
    }

    fn from(sender: usize, event: Event) -> Event {
        Event { sender: Some(sender), ..event }
    }

    fn outside(kind: Kind) -> Event {
        Event { kind, node: None, ..step(0, Key) }
    }

    fn witnesses(witnesses: &[usize]) -> Anchors {
        Anchors { witnesses: witnesses.to_vec(), is_marked: vec![false; 5], ..Anchors::default() }
    }

    #[test]
    fn the_sender_outranks_the_nodes_previous_step_which_outranks_a_bystander() {
        let events = [step(1, Key), step(0, Key), step(2, Key), from(0, step(0, Key))];
        let [sender, previous, bystander, _] = causes(&events, &witnesses(&[3]))[..] else { unreachable!() };
        assert!(sender > previous && previous > bystander, "{sender} {previous} {bystander}");
    }

    #[test]
    fn heartbeats_do_not_wear_down_relevance_and_details_only_a_little() {
        let first_score = |between| causes(&[step(0, Key), step(0, between), step(0, Key)], &witnesses(&[2]))[0];
        assert_eq!(first_score(Routine), causes(&[step(0, Key), step(0, Key)], &witnesses(&[1]))[0]);
        assert!(first_score(Routine) > first_score(Detail) && first_score(Detail) > first_score(Key));
    }

    #[test]
    fn a_node_that_shows_the_failure_outranks_the_others() {
        let scores = causes(&[step(0, Key), step(1, Key)], &Anchors { is_marked: vec![true, false], ..witnesses(&[]) });
        assert!(scores[0] > scores[1], "{scores:?}");
    }

    #[test]
    fn a_routine_step_counts_only_as_a_direct_cause() {
        let events = [step(2, Routine), from(0, step(1, Routine)), from(1, step(0, Key))];
        let scores = causes(&events, &witnesses(&[2]));
        assert!(scores[1] > 5.0 * scores[0], "{scores:?}");
    }

    #[test]
    fn start_up_is_discounted_up_to_the_first_fault_or_the_turning_point() {
        let events = [step(0, Key), step(0, Major), outside(Kind::Fault), step(0, Key)];
        let discounted = |turn| {
            let mut scores = [1.0; 4];
            discount_start_up(&mut scores, &events, turn);
            scores
        };
        assert_eq!(discounted(None), [START_UP, MAJOR_START_UP, 1.0, 1.0]);
        assert_eq!(discounted(Some(1)), [START_UP, 1.0, 1.0, 1.0]);
    }

    #[test]
    fn the_node_in_both_quorums_is_found_although_other_votes_came_last() {
        let election = |start: usize, leader, last_voter| {
            let votes = [2, last_voter].map(|voter| from(start, step(voter, Detail)));
            let counts = [from(start + 1, step(leader, Routine)), from(start + 2, step(leader, Major))];
            [&[step(leader, Key)][..], &votes, &counts].concat()
        };
        assert_eq!(quorum_overlap(&[election(0, 0, 3), election(5, 1, 4)].concat(), &[4, 9]), [1, 6]);
    }

    #[test]
    fn the_last_open_outcome_counts_only_if_the_failure_is_an_answer() {
        let answer = |kind| Event { outcome: Some(kind), ..step(0, Key) };
        let [open, done] = [AnswerKind::Unknown, AnswerKind::Done].map(answer);
        let events = [open, open, done, step(0, Key), done, open];
        assert_eq!(open_outcome(&events, Some(4)), Some(1));
        assert_eq!((open_outcome(&events, Some(3)), open_outcome(&events, None)), (None, None));
    }

    #[test]
    fn only_the_last_major_steps_after_a_fault_are_recent() {
        let events = [step(0, Major), outside(Kind::Fault), step(1, Major), step(2, Major), step(3, Major)];
        assert_eq!(recent_majors(&events), [4, 3]);
        assert_eq!(recent_majors(&events[..3]), [2]);
    }

    #[test]
    fn requests_count_by_themselves_only_if_they_are_few() {
        let events = [outside(Kind::Request); 3];
        assert_eq!(few_requests(&events[..2]), [0, 1]);
        assert!(few_requests(&events).is_empty());
    }

    #[test]
    fn the_turning_points_consequences_are_raised_and_nothing_else() {
        let events = [step(0, Key), step(2, Key), from(0, step(1, Key)), step(1, Key)];
        let mut scores = [0.0; 4];
        raise_consequences(&mut scores, &events, &Anchors { turn: Some(0), ..witnesses(&[]) });
        assert!(scores[1] == 0.0 && scores[2] > scores[3] && scores[3] > 0.0, "{scores:?}");
    }
}
