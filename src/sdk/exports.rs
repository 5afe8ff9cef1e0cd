//! The guest's side of the wasm interface, which [`export!`](crate::export) calls.
//!
//! The host writes into and reads from buffers that stay owned here, so no pointer is ever dereferenced.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::marker::PhantomData;

use serde::Deserialize;
use serde_json::json;

use crate::context::write_json;
use crate::{Cell, Cluster, Context, Event, Fields, Json, MemoryState, Observation, Plugin, Settings, ValueState};

const INTERFACE_VERSION: u32 = 1;

thread_local! {
    static REQUEST: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static ANSWER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    /// Separate from the answer, which stays borrowed after a trap.
    static PANIC: RefCell<Vec<u8>> = RefCell::new(vec![0; 4]);
}

/// Fills a buffer with a length and then what `write` appends.
fn sized(buffer: &mut Vec<u8>, write: impl FnOnce(&mut Vec<u8>)) -> *const u8 {
    buffer.clear();
    buffer.extend([0; 4]);
    write(buffer);
    let len = buffer.len() as u32 - 4;
    buffer[..4].copy_from_slice(&len.to_le_bytes());
    buffer.as_ptr()
}

pub fn initialize() {
    std::panic::set_hook(Box::new(|panic| {
        let payload = panic.payload();
        let text = payload.downcast_ref::<&str>().copied().or(payload.downcast_ref::<String>().map(String::as_str));
        // Three parts of a path name a crate's file, without the folders of the machine that built it.
        let place = panic.location().map_or_else(String::new, |place| {
            let parts: Vec<&str> = place.file().split(['/', '\\']).collect();
            format!(" at {}:{}", parts[parts.len().saturating_sub(3)..].join("/"), place.line())
        });
        let message = format!("panicked{place}: {}", text.unwrap_or("no message"));
        PANIC.with_borrow_mut(|buffer| sized(buffer, |out| out.extend(message.as_bytes())));
    }));
}

pub fn panic_message() -> *const u8 {
    PANIC.with_borrow(|buffer| buffer.as_ptr())
}

pub fn alloc(len: usize) -> *mut u8 {
    REQUEST.with_borrow_mut(|buffer| {
        buffer.resize(len, 0);
        buffer.as_mut_ptr()
    })
}

pub fn call(store: &mut impl Store) -> *const u8 {
    REQUEST.with_borrow(|request| {
        let request = serde_json::from_str(str::from_utf8(request).expect("a request is UTF-8"));
        let request = request.expect("a request follows the interface");
        ANSWER.with_borrow_mut(|buffer| sized(buffer, |out| answer(store, request, out)))
    })
}

/// Where nodes are between their steps.
pub trait Store: Default {
    type Node: Plugin;
    const KIND: &str;

    fn take(&mut self, slot: u32, state: Json) -> Box<Self::Node>;
    /// Also writes the answer's `state`.
    fn put(&mut self, slot: u32, node: Box<Self::Node>, out: &mut Vec<u8>);
    fn show(state: Json, settings: &Settings) -> Vec<Cell>;
}

pub struct Values<P>(PhantomData<P>);

impl<P> Default for Values<P> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<P: ValueState> Store for Values<P> {
    type Node = P;
    const KIND: &str = "value";

    fn take(&mut self, _: u32, state: Json) -> Box<P> {
        state.parse()
    }

    fn put(&mut self, _: u32, node: Box<P>, out: &mut Vec<u8>) {
        write_json(out, &node);
    }

    fn show(state: Json, settings: &Settings) -> Vec<Cell> {
        state.parse::<P>().show(settings)
    }
}

pub struct Slots<P>(BTreeMap<u32, Box<P>>);

impl<P> Default for Slots<P> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<P: MemoryState> Store for Slots<P> {
    type Node = P;
    const KIND: &str = "memory";

    fn take(&mut self, slot: u32, _: Json) -> Box<P> {
        self.0.remove(&slot).expect("a node was started in the slot")
    }

    fn put(&mut self, slot: u32, node: Box<P>, out: &mut Vec<u8>) {
        write_json(out, &node.view());
        self.0.insert(slot, node);
    }

    fn show(state: Json, settings: &Settings) -> Vec<Cell> {
        P::show(state.parse(), settings)
    }
}

/// The fields of all operations. A tagged enum would buffer the request, which is slow and loses raw values.
#[derive(Default, Deserialize)]
#[serde(default, bound(deserialize = "'de: 'a"))]
struct Request<'a> {
    op: &'a str,
    slot: u32,
    now: Option<u64>,
    ctx: Settings<'a>,
    event: AnyEvent<'a>,
    state: Json<'a>,
    disk: Json<'a>,
    property: &'a str,
    condition: String,
    running: Vec<String>,
    states: Vec<Json<'a>>,
    groups: Vec<Vec<String>>,
    history: Option<Json<'a>>,
}

/// The fields of all events and observations. Ids have no escapes, so they can be borrowed.
#[derive(Default, Deserialize)]
#[serde(default, bound(deserialize = "'de: 'a"))]
struct AnyEvent<'a> {
    r#type: &'a str,
    from: String,
    kind: &'a str,
    body: Json<'a>,
    id: &'a str,
    request: String,
    args: Fields<'a>,
    node: String,
    state: Json<'a>,
    status: Json<'a>,
    text: String,
}

impl AnyEvent<'_> {
    fn event(&self) -> Event<'_> {
        let Self { from, kind, body, request, args, .. } = self;
        match self.r#type {
            "message" => Event::Message { from, kind, body: *body },
            "timer" => Event::Timer(self.id),
            "request" => Event::Request { verb: request.split(' ').next().unwrap_or_default(), args, request },
            other => panic!("unknown event “{other}”"),
        }
    }

    fn observe<P: Plugin>(self, history: &mut P::History) {
        let observation = match self.r#type {
            "state" => Observation::State(self.state.parse()),
            "request" => Observation::Request(self.request),
            "reply" => Observation::Reply { request: self.request, status: self.status.parse(), text: self.text },
            "stop" => Observation::Stop,
            other => panic!("unknown observation “{other}”"),
        };
        P::observe(history, &self.node, observation);
    }
}

fn answer<P: Plugin, S: Store<Node = P>>(store: &mut S, request: Request, out: &mut Vec<u8>) {
    let Request { op, slot, ctx: settings, event, state, .. } = request;
    let history = || request.history.map_or_else(P::History::default, Json::parse);
    match op {
        "describe" => {
            let mut description = P::describe();
            description["interface"] = INTERFACE_VERSION.into();
            description["state"] = S::KIND.into();
            description["observes"] = (size_of::<P::History>() > 0).into();
            write_json(out, &description);
        }
        "start" | "step" => {
            let mut ctx = Context::new(settings, request.now);
            let node = if op == "start" {
                Box::new(P::start(&mut ctx, &request.disk.parse()))
            } else {
                let mut node = store.take(slot, state);
                node.step(&mut ctx, event.event());
                node
            };
            out.extend(br#"{"watched":"#);
            write_json(out, &node.watch());
            out.extend(br#","state":"#);
            store.put(slot, node, out);
            out.extend(br#","effects":["#);
            out.extend(&ctx.effects);
            out.extend(b"]}");
        }
        "show" => write_json(out, &BTreeMap::from([("cells", S::show(state, &settings))])),
        "observe" => {
            let mut history = history();
            event.observe::<P>(&mut history);
            out.extend(br#"{"history":"#);
            write_json(out, &history);
            out.push(b'}');
        }
        "judge" | "sometimes" => {
            let running = request.running.into_iter().zip(request.states.into_iter().map(Json::parse)).collect();
            let cluster = Cluster { running, groups: request.groups, history: history(), settings };
            if op == "sometimes" {
                return write_json(out, &json!({"holds": P::sometimes(&request.condition, &cluster)}));
            }
            match P::judge(request.property, &cluster) {
                Ok(()) => out.extend(br#"{"holds":true}"#),
                Err(it) => {
                    write_json(out, &json!({"holds": false, "why": it.why, "nodes": it.nodes, "column": it.column}))
                }
            }
        }
        other => panic!("unknown operation “{other}”"),
    }
}
