//! What a script may say of a protocol, without the protocol's types: all checks are compiled once.

use crate::info::ProtocolInfo;
use crate::node::{ParamCard, ParamError, Roster, RuleCard, RulePreset};
use crate::view::{RequestForm, RoleInfo};

/// What the network itself sends, as scripts call it.
pub(super) const NETWORK_KINDS: [&str; 4] = ["dial", "accept", "refuse", "close"];

/// The words of one protocol.
pub(super) struct Vocabulary {
    /// The protocol's key, the same over every transport.
    pub protocol: &'static str,
    pub columns: Vec<&'static str>,
    /// What each of them shows.
    pub column_helps: Vec<&'static str>,
    pub properties: Vec<&'static str>,
    pub kinds: &'static [&'static str],
    /// The kinds of notes.
    pub notes: &'static [&'static str],
    pub rules: &'static [RuleCard],
    /// How many of the rules, from the first on, `none`, `all` and the presets speak of.
    pub own_len: usize,
    pub presets: &'static [RulePreset],
    pub params: Vec<ParamCard>,
    pub requests: &'static [RequestForm],
    pub roles: &'static [RoleInfo],
    /// Tries a value for a parameter.
    pub try_param: fn(&str, &str) -> Result<(), ParamError>,
    /// Tries the words of a request, and gives them as they are written.
    pub try_request: fn(&[&str], &Roster) -> Result<String, String>,
}

impl Vocabulary {
    /// The words of this protocol.
    pub fn of(info: &ProtocolInfo) -> Self {
        Self {
            protocol: info.key,
            columns: info.columns.iter().map(|column| column.id).collect(),
            column_helps: info.columns.iter().map(|column| column.help).collect(),
            properties: info.properties.iter().map(|property| property.id).collect(),
            kinds: info.kinds,
            notes: info.note_kinds,
            rules: info.rules,
            own_len: info.own_len,
            presets: info.presets,
            params: info.params.clone(),
            requests: info.requests,
            roles: info.roles,
            try_param: info.try_param,
            try_request: info.try_request,
        }
    }

    /// The role with this word.
    pub fn role(&self, word: &str) -> Option<RoleInfo> {
        self.roles.iter().copied().find(|role| role.word == word)
    }

    /// The ids of its rules.
    pub fn rule_ids(&self) -> impl Iterator<Item = &'static str> {
        self.rules.iter().map(|card| card.id)
    }

    /// The rules that `none`, `all` and the presets speak of.
    pub fn own_rules(&self) -> &'static [RuleCard] {
        self.rules.split_at_checked(self.own_len).map_or(self.rules, |(own, _)| own)
    }

    /// The ids of its presets of rules.
    pub fn preset_ids(&self) -> impl Iterator<Item = &'static str> {
        self.presets.iter().map(|preset| preset.id)
    }

    /// The kinds of its messages and of what the network sends.
    pub fn all_kinds(&self) -> impl Iterator<Item = &'static str> {
        self.kinds.iter().copied().chain(NETWORK_KINDS)
    }
}
