//! Every frame of a run, kept in full. That is too costly for the lab, and it makes each check a plain query.

use consensus_lab::node::{Event, NodeId};
use consensus_lab::view::Content;
use consensus_lab_api::erased::{Erased, Timer, Value};
use consensus_lab_api::model::Presentation;
use consensus_lab_engine::scenario::{envelope_kind, showing};
use consensus_lab_sim::network::Envelope;
use consensus_lab_sim::timeline::{Cursor, PropertyStatus};
use consensus_lab_sim::world::{Step, World};

/// A step, and what is so after it.
pub struct Frame {
    pub number: usize,
    pub step: Step<Erased>,
    pub world: World<Erased>,
    pub properties: Vec<PropertyStatus<Erased>>,
}

/// What makes a node take a step, without the contents of a message.
#[derive(Debug, PartialEq)]
pub enum Trigger {
    Message {
        kind: &'static str,
        from: NodeId,
    },
    Timer(Timer),
    Request(Value),
    /// A start, a flush, or a step of no node.
    None,
}

impl Frame {
    pub fn trigger(&self) -> Trigger {
        match (&self.step.event, &self.step.envelope) {
            (Some(Event::Timer(timer)), _) => Trigger::Timer(timer.clone()),
            (Some(Event::Request(request)), _) => Trigger::Request(request.clone()),
            (Some(_), Some(envelope)) => Trigger::Message { kind: kind_of(envelope), from: envelope.from },
            _ => Trigger::None,
        }
    }

    /// The message that a node handles in this step.
    pub fn received(&self) -> Option<&Envelope<Value>> {
        self.step.envelope.as_ref().filter(|_| self.step.event.is_some())
    }

    /// What the node sends, including what is lost at once.
    pub fn envelopes(&self) -> impl Iterator<Item = &Envelope<Value>> {
        let lost = self.step.lost.iter().map(|(envelope, _)| envelope);
        let all = self.step.posted.iter().filter_map(|id| self.world.network().envelope(*id)).chain(lost);
        all.filter(|it| it.sent_frame == self.step.frame && Some(it.from) == self.step.node)
    }

    /// The kinds and receivers of that. Sorted, and each once.
    pub fn sent(&self) -> Vec<(&'static str, NodeId)> {
        let mut sent: Vec<_> = self.envelopes().map(|envelope| (kind_of(envelope), envelope.to)).collect();
        sent.sort_unstable();
        sent.dedup();
        sent
    }

    /// The protocol's sentence for each note.
    pub fn sentences(&self) -> Vec<String> {
        let Some(node) = self.step.node else { return Vec::new() };
        self.step
            .notes
            .iter()
            .map(|note| Erased::narrate(note, None, self.world.roster()).sentence(node, self.world.roster()))
            .collect()
    }
}

/// The text of a cell. An empty cell shows a dash, which statements leave out.
pub fn plain(text: &str) -> &str {
    if text == Content::none().text { "" } else { text }
}

pub fn kind_of(envelope: &Envelope<Value>) -> &'static str {
    envelope_kind::<Erased>(envelope)
}

pub struct History {
    start: World<Erased>,
    frames: Vec<Frame>,
}

impl History {
    pub fn new(start: &World<Erased>) -> Self {
        Self { start: start.clone(), frames: Vec::new() }
    }

    pub fn push(&mut self, here: &Cursor<Erased>) {
        self.frames.push(Frame {
            number: self.frames.len() + 1,
            step: here.step().expect("a step has been taken").clone(),
            world: here.world().clone(),
            properties: here.statuses().to_vec(),
        });
    }

    pub fn last(&self) -> usize {
        self.frames.len()
    }

    pub fn frame(&self, number: usize) -> Result<&Frame, String> {
        let frame = number.checked_sub(1).and_then(|index| self.frames.get(index));
        frame.ok_or_else(|| format!("no step leads to frame {number}"))
    }

    /// The frames after `since`, up to and including `until`.
    pub fn between(&self, since: usize, until: usize) -> &[Frame] {
        self.frames.get(since..until.min(self.last())).unwrap_or_default()
    }

    pub fn all(&self) -> &[Frame] {
        &self.frames
    }

    /// The world at a frame, or at the last one if there are fewer.
    pub fn world(&self, number: usize) -> &World<Erased> {
        self.between(0, number).last().map_or(&self.start, |frame| &frame.world)
    }

    pub fn time_ms(&self, number: usize) -> u64 {
        self.world(number).now_ms()
    }

    pub fn name(&self, node: NodeId) -> &str {
        self.world(self.last()).roster().name(node)
    }

    /// A cell of a node at a frame; `None` if the node is down.
    pub fn cell(&self, number: usize, node: NodeId, column: usize) -> Option<Content> {
        showing(self.world(number), node).map(|view| Erased::cell(&view, column))
    }

    pub fn is_violated(&self, number: usize, property: usize) -> bool {
        self.frame(number).is_ok_and(|frame| frame.properties.get(property).is_some_and(|status| status.is_broken))
    }

    pub fn becomes_violated(&self, number: usize, property: usize) -> bool {
        self.is_violated(number, property) && !self.is_violated(number - 1, property)
    }
}
