//! How a plug-in is shown: its cells come from `show`, and the rest from its values.

use std::sync::LazyLock;

use consensus_lab_api::node::{Answer, AnswerKind, Roster, fingerprint_of};
use consensus_lab_api::view::conventions::{ROLE_COLUMN, role_tone};
use consensus_lab_api::view::{
    Column, ComputedLists, Content, Describe, Description, Drawing, MessageFormat, MessageShape, MessageStyle,
    Narration, Narrator, NodeView, RealTime, Relation, RequestForm, RequestFormat, RoundTrips, RuntimeTraits,
    SearchStart, Sheet, TimerFormat, Warning,
};

use crate::description::Shape;
use crate::failure::Failure;
use crate::inspector::calls::{self, Call};
use crate::limits::{COLUMNS_MAX, DISK_BYTES_MAX};
use crate::phrase::{phrase, quotation};
use crate::plugin::Outcome;
use crate::protocol::{Plugged, context_field, members};
use crate::request_ids::MarkedState;
use crate::text::plain;
use crate::values::{Disk, Message, Note, Params, Rules, State, Timer};
use crate::wire::{Shown, Warned, quoted};

/// For a smaller state, one call for all cells is cheap enough.
const LARGE_STATE_BYTES: usize = 512;
/// The kind of note with which a node that is itself a client describes its request.
const OWN_REQUEST_KIND: &str = "OwnRequest";

/// The cells of a node; `None` if it has never had a state. With `is_role_only`, the others may be empty.
fn show(node: &NodeView<'_, Plugged>, is_role_only: bool) -> Option<Outcome<Shown>> {
    if node.state.json.is_empty() {
        return None;
    }
    let plugin = node.state.code.0.as_ref()?;
    let me = node.roster.name(node.me);
    let state = &node.state.json;
    // A target such as `at leader` reads each node's role, which must not cost the drawing of a long log.
    let is_partial = is_role_only && plugin.is_script && state.len() > LARGE_STATE_BYTES;
    let only = if is_partial { r#","only":"role""# } else { "" };
    let key = fingerprint_of(&("show", only, me, state, node.disk, node.roster, node.rules, node.params));
    let request = || {
        let roster = node.params.complete(node.roster);
        let nodes = members(node.params, &roster, roster.ids());
        let ctx = context_field(&format!(r#""me":{},"#, quoted(me)), &nodes, node.rules, node.params);
        format!(r#"{{"op":"show",{ctx}{only},"state":{state},"disk":{}}}"#, node.disk.json())
    };
    calls::record(|| Call::Show(request()));
    let shown = plugin.ask::<Shown>(key, request);
    let is_complete = |shown: &Shown| shown.cells.len() == plugin.description.columns.len();
    let shown = shown
        .and_then(|it| if is_complete(&it) { Ok(it) } else { Err(Failure::malformed("expected a cell per column")) });
    Some(shown.map_err(|failure| plugin.fail(failure, &format!("{me} is shown"))))
}

fn cell(node: &NodeView<'_, Plugged>, column: usize) -> Content {
    let Some(plugin) = &node.state.code.0 else { return Content::none() };
    let is_role = plugin.description.columns.get(column).is_some_and(|it| it.id == ROLE_COLUMN);
    match show(node, is_role) {
        Some(Ok(shown)) => {
            let content = shown.cells.get(column).map_or_else(Content::none, |cell| cell.content(plugin));
            match &content.values[..] {
                [role] if is_role && content.tone.is_empty() => Content { tone: role_tone(role), ..content },
                _ => content,
            }
        }
        Some(Err(failure)) if column == 0 => Content::word(failure.to_string()).toned("bad"),
        _ => Content::none(),
    }
}

impl Describe for Plugged {
    const DESCRIPTION: Description<Self> = Description {
        warnings,
        health: crate::health::assess,
        drawing,
        messages: &Messages,
        timers: &Timers,
        notes: &Notes,
        requests: &Requests,
        real_time: &Runtime,
        computed: Some(&Slots),
        ..Description::new("plugin")
    };
}

fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips) -> Vec<Warning> {
    let members = params.fixed_members().unwrap_or_default();
    if let Some(warning) = crate::system_model::missing_part(params.code.description(), members.len()) {
        return vec![Warning::Quorum(warning)];
    }
    let Some(plugin) = rules.code.0.as_ref().filter(|it| it.description.warns && trips.nodes() > 1) else {
        return Vec::new();
    };
    let ms = |size| Some(trips.durable_quorum(size).answer_ms).filter(|ms| *ms < u64::MAX);
    let ms = |size| ms(size).map_or_else(|| "null".to_owned(), |ms| ms.to_string());
    let majority = ms(trips.nodes() / 2 + 1);
    let all = ms(trips.nodes());
    let settings = format!(r#""rules":{},"params":{}"#, rules.json(), params.json());
    let dials = Vec::from_iter(trips.dials_ms.iter().map(u64::to_string)).join(",");
    let times = format!(r#""majorityMs":{majority},"allMs":{all},"dialsMs":[{dials}]"#);
    let request = format!(r#"{{"op":"warn",{settings},{times}}}"#);
    match plugin.ask::<Warned>(fingerprint_of(&request), || request) {
        Ok(warned) => warned.warnings.iter().map(|text| Warning::Quorum(text.0.clone())).collect(),
        Err(failure) => vec![Warning::Quorum(plugin.fail(failure, "the settings are checked").to_string())],
    }
}

fn drawing(node: &NodeView<'_, Plugged>, column: &str) -> Option<Drawing> {
    let index = node.state.code.description().columns.iter().position(|it| it.id == column)?;
    show(node, false)?.ok()?.cells.get(index)?.drawing()
}

/// A column for each one that a plug-in can have. Its registration lists those that it does have.
struct Slots;

impl ComputedLists<Plugged> for Slots {
    fn columns(&self) -> &'static [Column<Plugged>] {
        static SLOTS: LazyLock<Vec<Column<Plugged>>> = LazyLock::new(|| {
            let slot = |index| {
                let cell = Box::leak(Box::new(move |node: &NodeView<'_, Plugged>| cell(node, index)));
                Column { id: "", title: "", help: "", is_durable: false, cell }
            };
            (0..COLUMNS_MAX).map(slot).collect()
        });
        &SLOTS
    }

    fn detail_columns(&self) -> &'static [&'static str] {
        &[]
    }

    fn relations(&self) -> &'static [Relation<Plugged>] {
        &[]
    }

    fn sheets(&self) -> &'static [Sheet<Plugged>] {
        &[]
    }

    fn search_starts(&self) -> &'static [SearchStart] {
        const { Plugged::DESCRIPTION.search_starts }
    }
}

struct Messages;

impl MessageFormat<Plugged> for Messages {
    fn message_style(&self, message: &Message) -> MessageStyle {
        let shape = match message.shape {
            Shape::Request => MessageShape::Request,
            Shape::Reply => MessageShape::Reply,
            Shape::Payload => MessageShape::Payload,
            Shape::Heartbeat => MessageShape::Heartbeat,
        };
        MessageStyle::new(shape, message.term)
    }

    fn kind(&self, message: &Message) -> &'static str {
        message.kind.0
    }

    fn kinds(&self) -> &'static [&'static str] {
        &[]
    }

    fn label(&self, message: &Message) -> String {
        message.label.clone().unwrap_or_else(|| message.kind.0.to_owned())
    }

    /// The body without JSON's quotes and outer braces: `ballot: 1, value: x`.
    fn describe(&self, message: &Message, _: &Roster) -> String {
        if let Some(text) = &message.text.0 {
            return text.to_string();
        }
        let body = &*message.body;
        let fields = body.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')).unwrap_or(body);
        plain(&fields.replace("\":", "\": ").replace(",\"", ", \"").replace('"', ""))
    }

    fn fields_json(&self, message: &Message) -> String {
        if message.text.0.is_some() { String::new() } else { plain(&message.body) }
    }
}

struct Timers;

impl TimerFormat<Plugged> for Timers {
    fn is_timeout(&self, timer: &Timer) -> bool {
        !timer.is_routine
    }

    fn timer_word(&self, timer: &Timer, _: &Roster) -> String {
        timer.word()
    }

    fn timer_title(&self, timer: &Timer, _: &Roster) -> String {
        timer.key.0.as_ref().map_or_else(|| timer.title.0.to_owned(), |key| format!("{} ({key})", timer.title.0))
    }
}

struct Notes;

impl Narrator<Plugged> for Notes {
    fn narrate(&self, note: &Note, _: Option<&State>, _: &Roster) -> Narration {
        let end = if note.text.ends_with(['.', '!', '?']) { "" } else { "." };
        if !note.has_subject {
            return Narration::Sentence(format!("{}{end}", note.text));
        }
        let column = note.column.0.map(|name| name.0);
        let Some(phrase) = phrase(&note.text).or_else(|| column.map(|_| quotation(&note.text))) else {
            return Narration::OfNode(format!(" {}{end}", note.text));
        };
        let phrase = phrase.about(column.as_slice());
        // With a label, a minor note stands for the request of its step.
        Narration::Phrase(if note.kind.0 == OWN_REQUEST_KIND { phrase.label("request of @") } else { phrase })
    }

    fn note_kind(&self, note: &Note) -> &'static str {
        note.kind.0
    }

    fn note_kinds(&self) -> &'static [&'static str] {
        &[]
    }
}

struct Requests;

impl RequestFormat<Plugged> for Requests {
    fn requests(&self) -> &'static [RequestForm] {
        &[]
    }

    /// The registration has checked the words against the plug-in's forms.
    fn read_request(&self, words: &[&str], _: &Roster) -> Result<String, String> {
        Ok(words.join(" "))
    }
}

struct Runtime;

impl RealTime<Plugged> for Runtime {
    fn runtime_traits(&self, params: &Params) -> RuntimeTraits {
        RuntimeTraits { recovers_from_peers: params.code.description().recovery, ..RuntimeTraits::default() }
    }

    fn keeps_request_ids(&self, state: &State) -> bool {
        !matches!(state.marked.0, MarkedState::GivenUp)
    }

    fn shorten_reply(&self, request: &mut String, answer: &mut Answer) {
        *request = plain(request);
        let text = plain(answer.text());
        *answer = match answer.kind() {
            AnswerKind::Done => Answer::Done(text),
            AnswerKind::Failed => Answer::failed(&text),
            AnswerKind::Unknown => Answer::unknown(&text),
        };
    }

    fn disk_excess_bytes(&self, disk: &Disk) -> usize {
        disk.json_len().saturating_sub(DISK_BYTES_MAX)
    }
}
