//! Adds a plug-in to a registry: its description takes the place of the placeholders of [`Plugged`].

use std::any::Any;
use std::collections::BTreeMap;
use std::panic::AssertUnwindSafe;
use std::sync::{Arc, LazyLock, Mutex, OnceLock, PoisonError};

use consensus_lab_api::info::{PropertyKind, ProtocolInfo, SometimesInfo};
use consensus_lab_api::inspector::Inspector;
use consensus_lab_api::loaded::{ClientOperation, Deferred, Exception, Loaded, WorkloadVariant};
use consensus_lab_api::module::{Module, Transport};
use consensus_lab_api::node::{ParamError, ParamSet, Roster, RuleInfo};
use consensus_lab_api::registry::{Registration, Registry};
use consensus_lab_api::system_model::SystemModel;
use consensus_lab_api::view::conventions::is_leader;
use consensus_lab_api::view::{
    CellKind, ColumnInfo, ColumnStyle, Domain, Proof, RequestForm, RoleInfo, SearchStart, Tolerance, Workload,
};
use consensus_lab_api::walker::Walker;
use consensus_lab_sockets::{ParamsOf, RulesOf, Socketed};

use crate::defaults;
use crate::description::{self, Description, Members, PLUGIN_RUNS, StateKind, Text, Values};
use crate::failure::Failure;
use crate::limits::{COLUMNS_MAX, LIST_LEN_MAX};
use crate::linearizability::{Operation, unjudged_verbs};
use crate::plugin::Plugin;
use crate::protocol::{PROPERTY_SLOTS, Plugged};
use crate::values::{Code, Params, Rules};

static DIRECT: LazyLock<ProtocolInfo> = LazyLock::new(ProtocolInfo::of::<Plugged>);
static OVER_SOCKETS: LazyLock<ProtocolInfo> = LazyLock::new(ProtocolInfo::of::<Socketed<Plugged>>);

fn keep<T>(items: impl IntoIterator<Item = T>) -> &'static [T] {
    items.into_iter().collect::<Vec<_>>().leak()
}

fn texts(texts: &'static [Text]) -> &'static [&'static str] {
    keep(texts.iter().map(|text| text.0.as_str()))
}

/// The modules of a protocol, in the order of [`Transport::ALL`].
fn modules(name: &'static str) -> &'static [Module] {
    static KEPT: Mutex<BTreeMap<&str, &[Module]>> = Mutex::new(BTreeMap::new());
    KEPT.lock().unwrap_or_else(PoisonError::into_inner).entry(name).or_insert_with(|| {
        let direct = Module { key: name, protocol: name, transport: Transport::Direct };
        keep([direct, Module { key: format!("{name}-sockets").leak(), transport: Transport::Sockets, ..direct }])
    })
}

/// What is made from a description once, and kept with it.
pub struct Tables {
    /// The choices of each parameter.
    pub choices: Vec<&'static [&'static str]>,
    /// In the order of [`Transport::ALL`], without parameters and code.
    infos: [ProtocolInfo; 2],
}

pub fn tables(description: &'static Description) -> &'static Tables {
    static KEPT: Mutex<BTreeMap<usize, &Tables>> = Mutex::new(BTreeMap::new());
    let bases = [&*DIRECT, &*OVER_SOCKETS];
    let mut kept = KEPT.lock().unwrap_or_else(PoisonError::into_inner);
    kept.entry(std::ptr::from_ref(description).addr()).or_insert_with(|| {
        let choices = description.params.iter().map(|it| keep(it.choices.iter().map(String::as_str))).collect();
        let infos = bases.map(|base| info(description, base));
        Box::leak(Box::new(Tables { choices, infos }))
    })
}

/// The description of a plug-in, followed by what `base` has beyond the placeholders.
fn info(it: &'static Description, base: &ProtocolInfo) -> ProtocolInfo {
    let mut info = base.clone();
    info.key = &it.name;
    info.title = it.title.or(&it.name);
    info.summary = &it.summary.0;
    if it.state == StateKind::Memory && !it.wasi {
        info.summary = format!("{} States are identified by their inputs.", it.summary.0).leak().trim_start();
    }
    if !it.welcome.is_empty() {
        info.welcome = &it.welcome;
    }
    let nodes_min = crate::system_model::nearest_size(it, it.proof.nodes_min);
    info.proof = Proof { ask: &it.proof.request.0, shows: &it.proof.expect.0, nodes_min };
    let counts_restarted = it.workload.ends_with_proof == Some(false);
    info.tolerance = it.proof.down.map(|down| Tolerance { counts_restarted, ..Tolerance::of(down) });
    info.convergence_timeout_ms = base.convergence_timeout_ms - DIRECT.convergence_timeout_ms
        + it.convergence_ms.map_or(DIRECT.convergence_timeout_ms, u64::from);
    info.column_domain = |_| Domain::Any;
    info.group_of = |_| "";
    info.presets = &[];

    let rules = it.rules.iter().map(|rule| RuleInfo {
        id: &rule.id,
        title: rule.title.or(&rule.id),
        source: &rule.source.0,
        breaks_without: &rule.breaks_without.0,
        default: rule.default != Some(false),
    });
    info.rules = keep(rules.chain(base.rules[LIST_LEN_MAX..].iter().copied()));
    info.own_len = it.rules.len();

    let columns = it.columns.iter().map(|column| ColumnInfo {
        id: &column.id,
        title: column.title.or(&column.id),
        help: &column.help.0,
        is_durable: column.durable,
        is_detail: column.detail,
    });
    info.columns.splice(..COLUMNS_MAX, columns);
    info.appearance.columns.splice(..0, it.columns.iter().zip(1..).map(|(column, rank)| column_style(column, rank)));
    info.appearance.hub_columns =
        it.columns.iter().map(|column| column.id.as_str()).filter(|id| is_leader(id)).collect();
    if it.timers.iter().all(|timer| timer.routine) {
        info.appearance.timeout_rank = 0;
    }

    let property = |id, title, help, kind| {
        let mut property = base.properties[0];
        property.id = id;
        property.title = title;
        property.help = help;
        property.kind = kind;
        property
    };
    let properties = it.properties.iter().map(|one| {
        let kind = if one.within_ms.is_some() { PropertyKind::Liveness } else { PropertyKind::Safety };
        property(one.id.as_str(), one.title.or(&one.id), one.help.0.as_str(), kind)
    });
    let help = "No step of the plug-in throws an exception, exceeds a limit or fails an assertion.";
    let runs = property(PLUGIN_RUNS, "The plug-in runs", help, PropertyKind::Safety);
    info.properties.splice(..PROPERTY_SLOTS, properties.chain([runs]));

    let requests = it.requests.iter().map(|form| RequestForm {
        verb: form.verb(),
        line: &form.line.0,
        title: form.title.or(form.verb()),
        help: &form.help.0,
        example: &form.example.0,
    });
    info.requests = keep(requests.chain(base.requests.iter().copied()));
    let role =
        |role: &'static description::Role| if role.unique { RoleInfo::unique } else { RoleInfo::shared }(&role.id);
    info.roles = keep(it.roles.iter().map(role));
    info.kinds = keep(it.messages.iter().map(|message| message.id.as_str()).chain(base.kinds.iter().copied()));
    info.note_kinds = keep(it.notes.iter().map(String::as_str).chain(base.note_kinds.iter().copied()));

    let asks = keep(defaults::requests(it).into_iter().map(|request| &*request.leak()));
    let steps = if asks.is_empty() { &[] } else { defaults::STEPS };
    let fresh = SearchStart { asks, steps, script: defaults::script(it).leak(), ..base.search_starts[0] };
    // Over sockets there is no message to deliver by hand before a socket has opened.
    let starts = it.starts.iter().filter(|start| base.kinds.is_empty() || !start.script.contains(" deliver "));
    let starts = keep(starts.map(|start| SearchStart {
        id: &start.id,
        title: start.title.or(&start.id),
        script: if start.script.is_empty() { fresh.script } else { &start.script },
        asks: if start.requests.is_empty() { fresh.asks } else { texts(&start.requests) },
        steps: match start.steps.is_empty() {
            true => fresh.steps,
            false => keep(start.steps.iter().map(|(word, steps)| (word.as_str(), *steps))),
        },
        window_ms: start.window_ms.map_or(fresh.window_ms, u64::from),
    }));
    info.search_starts = if starts.is_empty() { keep([fresh]) } else { starts };
    let workload = &it.workload;
    let mut actions: Vec<_> = workload.actions.iter().map(|(weight, line)| (u32::from(*weight), &*line.0)).collect();
    if actions.is_empty() {
        actions.extend(defaults::actions(it).into_iter().map(|(weight, line)| (weight, &*line.leak())));
    }
    info.workload = Workload {
        nodes: workload.nodes,
        params: &workload.params.0,
        optional_rules: texts(&workload.optional_rules),
        actions: keep(actions),
        recovery: texts(&workload.recovery),
        excluded_faults: texts(&workload.excluded_faults),
        excluded_properties: texts(&workload.excluded_properties),
        robust_properties: &[PLUGIN_RUNS],
        settle_ms: workload.settle_ms.map(u64::from),
        ends_with_proof: workload.ends_with_proof.unwrap_or(true),
        ..Workload::DEFAULT
    };
    info
}

fn column_style(column: &'static description::Column, rank: u8) -> ColumnStyle {
    let kind = match column.kind {
        description::CellKind::Text => CellKind::Text,
        description::CellKind::Role => CellKind::Role,
        description::CellKind::Term => CellKind::Term,
        description::CellKind::Node => CellKind::Node,
        description::CellKind::Nodes => CellKind::Nodes,
        description::CellKind::Tally => CellKind::Tally,
        description::CellKind::Sequence => CellKind::Sequence,
    };
    ColumnStyle::new(&column.id, kind).rank(if column.detail { 0 } else { rank })
}

/// A plug-in over one transport.
#[derive(Debug)]
struct Registered {
    code: Code,
    transport: Transport,
}

impl Loaded for Registered {
    fn defaults(&self) -> Box<dyn Any> {
        let rules = Rules::new(self.code.clone());
        let params = Params::new(self.code.clone());
        match self.transport {
            Transport::Direct => Box::new((rules, params)),
            Transport::Sockets => Box::new((
                RulesOf::<Plugged> { inner: rules, net: Default::default() },
                ParamsOf::<Plugged> { inner: params, net: Default::default() },
            )),
        }
    }

    fn check_param(&self, id: &str, value: &str) -> Result<(), ParamError> {
        match Params::new(self.code.clone()).set(id, value) {
            Err(ParamError::Unknown(_)) if self.transport == Transport::Sockets => OVER_SOCKETS.check_param(id, value),
            outcome => outcome,
        }
    }

    fn check_request(&self, words: &[&str], roster: &Roster) -> Result<String, String> {
        let forms = &self.code.description().requests;
        let verb = words.first().copied().unwrap_or_default();
        if self.transport == Transport::Sockets && OVER_SOCKETS.requests.iter().any(|form| form.verb == verb) {
            return OVER_SOCKETS.check_request(words, roster);
        }
        let Some(blanks) = forms.iter().find_map(|form| form.blanks(words)) else {
            let has_verb = forms.iter().any(|form| form.verb() == verb);
            let forms = forms.iter().filter(|form| !has_verb || form.verb() == verb);
            let lines: Vec<String> = forms.map(|form| format!("“{}”", form.line.0)).collect();
            return Err(match &lines[..] {
                [] => "The protocol accepts no requests.".to_owned(),
                lines => format!("Expected {}.", lines.join(" or ")),
            });
        };
        match blanks.iter().find(|(name, word)| *name == "node" && roster.find(word).is_none()) {
            Some((_, word)) => Err(format!("There is no node “{word}”.")),
            None => Ok(words.join(" ")),
        }
    }

    fn has_fixed_members(&self) -> bool {
        self.code.description().members == Members::Fixed
    }

    fn lacks_timer(&self, word: &str) -> bool {
        // The sockets have timers of their own.
        self.transport == Transport::Direct && crate::timers::read(self.code.description(), word).is_err()
    }

    fn work_us(&self) -> u64 {
        self.code.0.as_ref().map_or(0, |plugin| plugin.work_us())
    }

    fn set_sampling(&self, is_sampling: bool) -> bool {
        self.code.0.as_ref().is_some_and(|plugin| plugin.set_sampling(is_sampling))
    }

    fn set_hypothetical(&self, is_hypothetical: bool) -> bool {
        self.code.0.as_ref().is_some_and(|plugin| plugin.set_hypothetical(is_hypothetical))
    }

    fn inspector(&self) -> Option<Box<dyn Inspector>> {
        crate::inspector::inspect(self.code.0.as_ref().filter(|plugin| plugin.program().source.is_some())?)
    }

    fn walker(&self) -> Option<Box<dyn Walker>> {
        crate::walks::walker(self.code.0.as_ref().filter(|plugin| plugin.program().source.is_some())?)
    }

    fn serve_program(&self) {
        if let Some(plugin) = &self.code.0 {
            plugin.serve_program();
        }
    }

    fn system_model(&self) -> &'static SystemModel {
        &self.code.description().model
    }

    fn drift_percent(&self) -> Option<u8> {
        self.code.description().timing.as_ref().map(|timing| timing.drift_percent)
    }

    fn operation(&self, request: &str) -> Option<Box<dyn ClientOperation>> {
        Some(Box::new(Operation::read(&self.code, request)?))
    }

    fn client_property(&self) -> Option<&'static str> {
        let description = self.code.description();
        description.linearizable.as_ref().and(description.properties.last()).map(|property| property.id.as_str())
    }

    fn judges_answer(&self, request: &str) -> bool {
        let declared = self.code.description().linearizable.as_ref();
        let has_only_updates = declared.is_some_and(|it| it.model == description::Model::Custom && it.read.is_none());
        self.operation(request).is_some_and(|operation| has_only_updates || operation.is_read())
    }

    fn sometimes(&self) -> Vec<SometimesInfo> {
        self.code.0.iter().flat_map(|plugin| plugin.conditions()).map(|it| it.info.clone()).collect()
    }

    fn progress_nodes_min(&self) -> Option<u8> {
        self.code.description().proof.nodes_min
    }

    fn is_one_shot(&self) -> bool {
        self.code.description().workload.one_shot
    }

    fn exceptions(&self) -> Vec<Exception> {
        let workload = &self.code.description().workload;
        let mut all = Vec::new();
        all.extend((workload.values == Values::Unique).then_some(Exception::UniqueValues));
        all.extend(workload.clients_retry.then_some(Exception::ClientsRetry));
        all.extend(workload.one_shot.then_some(Exception::OneShot));
        all.extend(workload.may_block.iter().cloned().map(Exception::MayBlock));
        all.extend(workload.may_refuse.iter().cloned().map(Exception::MayRefuse));
        all
    }

    fn unjudged_verbs(&self) -> Vec<&'static str> {
        unjudged_verbs(self.code.description())
    }

    fn without_repeats(&self, requests: &[String]) -> Vec<String> {
        defaults::without_repeats(self.code.description(), requests)
    }

    fn workload_variants(&self) -> Vec<WorkloadVariant> {
        let variant = |it: &'static description::Variant| WorkloadVariant {
            params: &it.params.0,
            network: &it.network.0,
            faults: it.faults.as_ref().map(|kinds| kinds.iter().map(|kind| kind.0.as_str()).collect()),
        };
        self.code.description().workload.variants.iter().map(variant).collect()
    }

    fn stored_text(&self, column: usize, values: &[String]) -> Option<String> {
        // The prelude chooses the text of a JavaScript value, and may come to write it better.
        let is_own = self.code.0.as_ref().is_some_and(|it| it.is_script && column < it.description.columns.len());
        Some(crate::text::plain(&values.join(" "))).filter(|text| is_own && !text.is_empty())
    }

    fn step_cost(&self) -> u64 {
        // The same on every host, so that a search takes the same course everywhere.
        if self.code.description().wasi { 1_000 } else { 10 }
    }

    fn merges_states(&self) -> bool {
        self.code.description().state == StateKind::Value
    }

    fn state_identity(&self) -> &'static str {
        match self.code.description().state {
            StateKind::Value => "of the kind “value”, so two are the same if their JSON is.",
            StateKind::Memory => "of the kind “memory”, so two are the same only after the same inputs.",
        }
    }
}

impl Plugin {
    /// Adds the protocol to a registry, directly on the network and over sockets.
    ///
    /// # Errors
    /// The registry has a module with this name, even an absent one.
    pub fn register(self: &Arc<Self>, registry: Registry) -> Result<Registry, Failure> {
        let name = self.name();
        let modules = modules(self.name());
        if registry.modules().any(|taken| modules.iter().any(|own| own.key.eq_ignore_ascii_case(taken.key))) {
            return Err(Failure::invalid(format!("there is already a protocol “{name}”: choose another name")));
        }
        let registrations = Transport::ALL.into_iter().filter_map(|transport| self.registration(transport));
        Ok(registrations.fold(registry, Registry::with_registration))
    }

    /// `None` over sockets for a WASI program, or if a script could not tell one of the plug-in's words from one of theirs.
    fn registration(self: &Arc<Self>, transport: Transport) -> Option<Registration> {
        let it = self.description;
        let code = Code(Some(Arc::clone(self)));
        let module = &modules(self.name())[transport as usize];
        let mut info = tables(it).infos[transport as usize].clone();
        info.params.splice(..0, Params::new(code.clone()).infos());
        info.loaded = Some(Arc::new(Registered { code, transport }));
        if transport == Transport::Direct {
            return Some(Registration::with_info::<Plugged>(module, info));
        }
        let is_ambiguous = it.rules.iter().any(|rule| OVER_SOCKETS.find_rule(&rule.id).is_some())
            || it.params.iter().any(|param| OVER_SOCKETS.params.iter().any(|other| other.id == param.id))
            || it.requests.iter().any(|form| OVER_SOCKETS.requests.iter().any(|other| other.verb == form.verb()));
        (!is_ambiguous && !it.wasi).then(|| Registration::with_info::<Socketed<Plugged>>(module, info))
    }
}

type Load = dyn Fn() -> Option<Arc<Plugin>> + Send + Sync;

struct Lazy {
    // A load that panics leaves `loaded` empty, so there is no broken state to see.
    load: AssertUnwindSafe<Arc<Load>>,
    transport: Transport,
    loaded: OnceLock<Option<Registration>>,
}

impl Deferred for Lazy {
    fn load(&self) -> Option<&Registration> {
        self.loaded.get_or_init(|| (self.load.0)()?.registration(self.transport)).as_ref()
    }
}

/// Adds the plug-in with this name without loading it. `load` is called when a script first names it, once per
/// transport, and the protocol is absent if that returns `None`.
pub fn register_deferred(
    registry: Registry,
    name: &'static str,
    load: impl Fn() -> Option<Arc<Plugin>> + Send + Sync + 'static,
) -> Registry {
    let load: Arc<Load> = Arc::new(load);
    modules(name).iter().fold(registry, |registry, module| {
        let load = AssertUnwindSafe(Arc::clone(&load));
        let lazy = Lazy { load, transport: module.transport, loaded: OnceLock::new() };
        registry.with_registration(Registration::deferred(module, Arc::new(lazy)))
    })
}
