//! Fuzzes the step function of each protocol. It must not panic, must be deterministic, and must produce only states
//! that can be rendered.

use std::sync::Arc;

use consensus_lab::node::{Context, Disk, Effect, Event, NodeId, Observation, Protocol, Roster, start, step};
use consensus_lab::protocol::itchain::ItChain;
use consensus_lab::protocol::pocket::{Pocket, Socketed};
use consensus_lab::protocol::raft::Raft;
use consensus_lab::protocol::watercraft::WaterCraft;
use consensus_lab::view::{Describe, NodeView, SheetRows};
use consensus_lab_api::node::rules_of_bits;
use consensus_lab_api::view::Fields;
use serde::Deserialize;

use super::anything::Decisions;

const NODES: u16 = 4;
const EVENTS_MAX: usize = 64;
/// The maximum number of rows rendered per sheet, as on the page.
const ROWS_MAX: usize = 50;

/// An input to a node.
#[derive(Deserialize)]
#[serde(bound = "")]
enum Input<P: Protocol> {
    Event(Event<P>),
    Crashes,
    Switches(u128),
}

/// Decodes the bytes as postcard, the encoding used for workers, and feeds them to each protocol.
pub fn bytes(bytes: &[u8]) {
    play_all(|| Source::Wire(bytes));
}

/// Generates inputs with [`Decisions`], so that every byte sequence yields valid events.
pub fn events(bytes: &[u8]) {
    play_all(|| Source::Decisions(Decisions::new(bytes)));
}

enum Source<'b> {
    Wire(&'b [u8]),
    Decisions(Decisions<'b>),
}

impl Source<'_> {
    fn next<P: Protocol>(&mut self) -> Option<Input<P>> {
        match self {
            Source::Wire(bytes) => {
                let (input, rest) = postcard::take_from_bytes(bytes).ok()?;
                *bytes = rest;
                Some(input)
            }
            Source::Decisions(decisions) => decisions.take(),
        }
    }
}

struct Play<'b>(Source<'b>);

/// Plays each built-in module, with a source of its own.
fn play_all<'b>(source: impl Fn() -> Source<'b>) {
    Play(source()).play::<WaterCraft>();
    Play(source()).play::<Raft>();
    Play(source()).play::<ItChain>();
    Play(source()).play::<Pocket>();
    Play(source()).play::<Socketed<WaterCraft>>();
    Play(source()).play::<Socketed<Raft>>();
    Play(source()).play::<Socketed<ItChain>>();
}

impl Play<'_> {
    fn play<P: Describe>(mut self) {
        let mut roster = Roster::default();
        let nodes: Vec<NodeId> = ["a", "b", "c", "d"].iter().filter_map(|name| roster.add(name).ok()).collect();
        assert_eq!(nodes.len(), usize::from(NODES));
        let mut ctx = Context::<P>::new(NodeId(0), Arc::new(roster));
        let mut disk = P::Durable::default();
        let mut seen = P::Observer::default();
        let mut state = start(&ctx, &disk).0;
        for _ in 0..EVENTS_MAX {
            let Some(input) = self.0.next::<P>() else { return };
            match input {
                Input::Event(event) => {
                    describe::<P>(&event, &ctx.roster);
                    let outcome = step(&ctx, state.clone(), event.clone());
                    assert!(outcome == step(&ctx, state, event), "the same step gave a different outcome");
                    state = outcome.0;
                    for effect in outcome.1 {
                        match effect {
                            Effect::Save(write) => disk.apply(write),
                            Effect::Note(note) => {
                                _ = P::NOTES.narrate(&note, None, &ctx.roster).sentence(ctx.me, &ctx.roster)
                            }
                            Effect::Send { message, .. } => _ = P::MESSAGES.describe(&message, &ctx.roster),
                            _ => {}
                        }
                    }
                }
                Input::Crashes => state = start(&ctx, &disk).0,
                Input::Switches(bits) => ctx.rules = rules_of_bits(bits),
            }
            P::observe(&mut seen, Observation::State { node: ctx.me, state: &state });
            show(&ctx, &state, &disk);
        }
    }
}

/// Formats an event in every way that the page does.
fn describe<P: Describe>(event: &Event<P>, roster: &Roster) {
    match event {
        Event::Message { message, .. } => _ = (P::MESSAGES.kind(message), P::MESSAGES.describe(message, roster)),
        Event::Timer(timer) => _ = (P::TIMERS.timer_word(timer, roster), P::TIMERS.timer_title(timer, roster)),
        Event::Request(request) => _ = P::REQUESTS.write_request(request, roster),
        Event::Connected { .. } | Event::Disconnected { .. } => {}
    }
}

/// Renders everything that the page shows of a node.
fn show<P: Describe>(ctx: &Context<P>, state: &P::State, disk: &P::Durable) {
    let (roster, rules, params) = (&*ctx.roster, &ctx.rules, &ctx.params);
    let showing = NodeView { me: ctx.me, state, disk, roster, rules, params };
    P::columns().iter().for_each(|column| _ = (column.cell)(&showing));
    for relation in P::relations() {
        roster.ids().for_each(|other| _ = (relation.pair)(&showing, other));
    }
    P::sheets().iter().for_each(|sheet| (sheet.rows)(&showing, &mut SheetRows::new(ROWS_MAX)));
}
