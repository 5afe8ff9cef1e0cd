//! The names that a script can use for a protocol. They are type-erased, so the parser is compiled only once.

use std::sync::Arc;

use consensus_lab_api::loaded::Loaded;

use super::diagnostic::quoted;
use crate::info::ProtocolInfo;
use crate::node::{ParamError, ParamInfo, Roster, RuleInfo, RulePreset};
use crate::view::{Domain, RequestForm, RoleInfo};

/// Script names of the network's own messages.
pub(super) const NETWORK_KINDS: [&str; 4] = ["dial", "accept", "refuse", "close"];

/// The id of the column that shows a node's role.
pub(super) const ROLE_COLUMN: &str = "role";
/// A shorter word that is no declared role is taken for a node's name.
const UNDECLARED_ROLE_BYTES_MIN: usize = 3;

/// The script vocabulary of one protocol.
pub(super) struct Vocabulary {
    /// The protocol's key, the same over every transport.
    pub protocol: &'static str,
    pub columns: Vec<&'static str>,
    /// The help text of each column.
    pub column_helps: Vec<&'static str>,
    pub properties: Vec<&'static str>,
    pub kinds: &'static [&'static str],
    /// The kinds of notes.
    pub notes: &'static [&'static str],
    pub rules: &'static [RuleInfo],
    /// The number of leading rules that `none`, `all` and the presets affect.
    pub own_len: usize,
    pub presets: &'static [RulePreset],
    pub params: Vec<ParamInfo>,
    pub requests: &'static [RequestForm],
    pub roles: &'static [RoleInfo],
    /// What the column `role` can show, if there is one.
    pub role_values: Option<Domain>,
    /// Validates a parameter value.
    pub try_param: fn(&str, &str) -> Result<(), ParamError>,
    /// Validates a request and returns its canonical text.
    pub try_request: fn(&[&str], &Roster) -> Result<String, String>,
    pub loaded: Option<Arc<dyn Loaded>>,
}

impl Vocabulary {
    /// Extracts the vocabulary from a protocol's description.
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
            role_values: info.columns.iter().any(|it| it.id == ROLE_COLUMN).then(|| (info.column_domain)(ROLE_COLUMN)),
            try_param: info.try_param,
            try_request: info.try_request,
            loaded: info.loaded.clone(),
        }
    }

    /// See [`ProtocolInfo::check_param`].
    pub fn check_param(&self, id: &str, value: &str) -> Result<(), ParamError> {
        self.loaded.as_ref().map_or_else(|| (self.try_param)(id, value), |loaded| loaded.check_param(id, value))
    }

    /// See [`ProtocolInfo::check_request`].
    pub fn check_request(&self, words: &[&str], roster: &Roster) -> Result<String, String> {
        let compiled = || (self.try_request)(words, roster);
        self.loaded.as_ref().map_or_else(compiled, |loaded| loaded.check_request(words, roster))
    }

    /// As [`check_request`](Self::check_request), for the words of a script. Where a protocol would list all its
    /// requests, the error is about these words and their verb.
    pub fn check_written_request(&self, words: &[&str], roster: &Roster) -> Result<String, String> {
        self.check_request(words, roster).map_err(|message| {
            let is_general = self.check_request(&[""], roster).err().as_ref() == Some(&message);
            let forms = self.requests.iter().filter(|form| words.first() == Some(&form.verb));
            let forms: Vec<String> =
                forms.map(|form| quoted(form.line.strip_suffix(" to {at}").unwrap_or(form.line))).collect();
            if !is_general || forms.is_empty() || self.requests.len() == forms.len() {
                return message;
            }
            let expected = forms.join(" or ");
            match (1..words.len()).rfind(|count| self.check_request(&words[..*count], roster).is_ok()) {
                Some(count) => format!(
                    "Unexpected {} after {}: expected {expected}, with one word for each value.",
                    quoted(words[count]),
                    quoted(&words[..count].join(" "))
                ),
                None => format!("Expected {expected}."),
            }
        })
    }

    /// The role with this word.
    pub fn role(&self, word: &str) -> Option<RoleInfo> {
        self.roles.iter().copied().find(|role| role.word == word)
    }

    /// Whether a node may have this role. Only a run can tell if the protocol does not list the values of its column.
    pub fn may_be_role(&self, word: &str) -> bool {
        self.role(word).is_some()
            || match self.role_values {
                None => false,
                Some(Domain::Words(words)) => words.contains(&word),
                Some(_) => word.len() >= UNDECLARED_ROLE_BYTES_MIN && word.starts_with(char::is_alphabetic),
            }
    }

    /// The ids of its rules.
    pub fn rule_ids(&self) -> impl Iterator<Item = &'static str> {
        self.rules.iter().map(|info| info.id)
    }

    /// The rules that `none`, `all` and the presets affect.
    pub fn own_rules(&self) -> &'static [RuleInfo] {
        self.rules.split_at_checked(self.own_len).map_or(self.rules, |(own, _)| own)
    }

    /// The ids of its presets of rules.
    pub fn preset_ids(&self) -> impl Iterator<Item = &'static str> {
        self.presets.iter().map(|preset| preset.id)
    }

    /// The message kinds of the protocol and of the network.
    pub fn all_kinds(&self) -> impl Iterator<Item = &'static str> {
        self.kinds.iter().copied().chain(NETWORK_KINDS)
    }
}
