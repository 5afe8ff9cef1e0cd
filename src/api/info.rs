//! The description of a protocol without its types: names, columns, rules, properties.

use std::sync::Arc;

use crate::loaded::Loaded;
use crate::node::{
    ParamError, ParamInfo, ParamSet, Property, Protocol, Requirement, Roster, RuleInfo, RulePreset, RuleSet,
};
use crate::system_model::SystemModel;
use crate::view::{
    Appearance, Column, ColumnInfo, Describe, Domain, FactForm, Fields, ItemInfo, Proof, RequestForm, RoleInfo,
    SearchStart, Sheet, SheetColumn, SheetInfo, Tolerance, Workload,
};

/// When a property must hold: a [`Requirement`] without its timeout.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PropertyKind {
    /// An invariant, which must hold at every frame.
    Safety,
    /// Must hold again within a timeout after the last fault.
    Liveness,
    /// Faults alone can violate it, so a violation is reported but is not a failure.
    Availability,
}

/// A [`Property`] without its check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PropertyInfo {
    /// The identifier used in scripts.
    pub id: &'static str,
    /// The display name.
    pub title: &'static str,
    /// A one-sentence description.
    pub help: &'static str,
    /// When it must hold.
    pub kind: PropertyKind,
}

impl<P: Protocol> From<&Property<P>> for PropertyInfo {
    fn from(property: &Property<P>) -> Self {
        let kind = match property.demand {
            Requirement::Always => PropertyKind::Safety,
            Requirement::Eventually(_) => PropertyKind::Liveness,
            Requirement::Serves(_) => PropertyKind::Availability,
        };
        Self { id: property.id, title: property.title, help: property.help, kind }
    }
}

/// A [`Sometimes`](crate::node::Sometimes) without its check.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct SometimesInfo {
    pub property: &'static str,
    pub title: String,
    /// Otherwise the lab has inferred it from a plug-in's source.
    pub is_declared: bool,
}

/// Everything that a protocol declares about itself. Each field is the [`Describe`] or [`RuleSet`] item of that name
/// unless its comment says otherwise.
#[derive(Clone, Debug)]
#[non_exhaustive]
#[expect(missing_docs, reason = "the traits document the items that the fields are copied from")]
pub struct ProtocolInfo {
    pub key: &'static str,
    pub title: &'static str,
    pub summary: &'static str,
    pub welcome: &'static str,
    pub proof: Proof,
    pub tolerance: Option<Tolerance>,
    /// The convergence timeout with the default parameters.
    pub convergence_timeout_ms: u64,
    pub columns: Vec<ColumnInfo>,
    pub appearance: Appearance,
    pub column_domain: fn(&str) -> Domain,
    pub relations: Vec<ItemInfo>,
    pub sheets: Vec<SheetInfo>,
    pub properties: Vec<PropertyInfo>,
    /// The property and the title of each.
    sometimes: Vec<(&'static str, &'static str)>,
    /// See [`Protocol::IS_SYMMETRIC`].
    pub is_symmetric: bool,
    pub requests: &'static [RequestForm],
    pub roles: &'static [RoleInfo],
    pub search_starts: &'static [SearchStart],
    pub facts: &'static [FactForm],
    pub workload: Workload,
    pub kinds: &'static [&'static str],
    pub note_kinds: &'static [&'static str],
    pub rules: &'static [RuleInfo],
    pub own_len: usize,
    pub presets: &'static [RulePreset],
    pub group_of: fn(usize) -> &'static str,
    /// The parameters with their default values.
    pub params: Vec<ParamInfo>,
    /// Checks a parameter's id and value against the defaults.
    pub try_param: fn(&str, &str) -> Result<(), ParamError>,
    /// Validates a tokenized request and returns its canonical form.
    pub try_request: fn(&[&str], &Roster) -> Result<String, String>,
    /// Set for a protocol that was loaded at run time. It then replaces the two functions above.
    pub loaded: Option<Arc<dyn Loaded>>,
}

impl ProtocolInfo {
    /// The description of `P`.
    pub fn of<P: Describe>() -> Self {
        Self {
            search_starts: P::search_starts(),
            facts: P::FACTS,
            workload: P::WORKLOAD,
            relations: P::relations()
                .iter()
                .map(|one| ItemInfo { id: one.id, title: one.title, help: one.help })
                .collect(),
            appearance: P::APPEARANCE(),
            sheets: P::sheets().iter().map(sheet_info).collect(),
            ..Self::vocabulary::<P>()
        }
    }

    /// Only what scripts can name. The tables that it leaves out point to code, which then need not be compiled.
    pub(crate) fn vocabulary<P: Describe>() -> Self {
        let params = P::Params::default();
        Self {
            key: P::KEY,
            title: P::TITLE,
            summary: P::SUMMARY,
            welcome: P::WELCOME,
            proof: P::PROOF,
            tolerance: P::TOLERANCE,
            convergence_timeout_ms: P::CONVERGENCE_TIMEOUT_MS(&params),
            columns: P::columns().iter().map(column_info).collect(),
            appearance: Appearance::new(&[]),
            column_domain: P::COLUMN_DOMAIN,
            relations: Vec::new(),
            sheets: Vec::new(),
            properties: P::properties().iter().map(PropertyInfo::from).collect(),
            sometimes: P::sometimes().iter().map(|it| (it.property, it.title)).collect(),
            is_symmetric: P::IS_SYMMETRIC,
            requests: P::REQUESTS.requests(),
            roles: P::ROLES,
            search_starts: &[],
            facts: &[],
            workload: Workload::DEFAULT,
            kinds: P::MESSAGES.kinds(),
            note_kinds: P::NOTES.note_kinds(),
            rules: P::Rules::infos(),
            own_len: P::Rules::own_len(),
            presets: P::Rules::presets(),
            group_of: P::Rules::group_of,
            params: params.infos(),
            try_param: |id, value| P::Params::default().set(id, value),
            try_request: |words, roster| {
                P::REQUESTS.read_request(words, roster).map(|request| P::REQUESTS.write_request(&request, roster))
            },
            loaded: None,
        }
    }

    /// Checks a parameter's id and value.
    ///
    /// # Errors
    /// An unknown parameter or an invalid value.
    pub fn check_param(&self, id: &str, value: &str) -> Result<(), ParamError> {
        self.loaded.as_ref().map_or_else(|| (self.try_param)(id, value), |loaded| loaded.check_param(id, value))
    }

    /// Checks the words of a request, and returns them in their canonical form.
    ///
    /// # Errors
    /// A message that says what was expected.
    pub fn check_request(&self, words: &[&str], roster: &Roster) -> Result<String, String> {
        let compiled = || (self.try_request)(words, roster);
        self.loaded.as_ref().map_or_else(compiled, |loaded| loaded.check_request(words, roster))
    }

    /// What it assumes of faults, links, clocks and nodes.
    pub fn system_model(&self) -> &'static SystemModel {
        self.loaded.as_ref().map_or(SystemModel::DEFAULT, |loaded| loaded.system_model())
    }

    /// What a search has to reach, in the order of the conditions' indices.
    pub fn sometimes(&self) -> Vec<SometimesInfo> {
        let declared = |&(property, title)| SometimesInfo { property, title: String::from(title), is_declared: true };
        self.loaded.as_ref().map_or_else(|| self.sometimes.iter().map(declared).collect(), |loaded| loaded.sometimes())
    }

    /// The index of the rule with this id.
    pub fn find_rule(&self, id: &str) -> Option<usize> {
        self.rules.iter().position(|rule| rule.id == id)
    }
}

fn column_info<P: Describe>(column: &Column<P>) -> ColumnInfo {
    let Column { id, title, help, is_durable, .. } = *column;
    ColumnInfo { id, title, help, is_durable, is_detail: P::detail_columns().contains(&id) }
}

fn sheet_info<P: Protocol>(sheet: &Sheet<P>) -> SheetInfo {
    let Sheet { id, title, help, is_durable, columns, .. } = *sheet;
    let column = |&SheetColumn { id, title, help }: &SheetColumn| ItemInfo { id, title, help };
    SheetInfo { id, title, help, is_durable, columns: columns.iter().map(column).collect() }
}
