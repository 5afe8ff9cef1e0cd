//! Rules: parts of a protocol that can be switched off to show what goes wrong without them.

use super::Data;

/// The description of a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RuleInfo {
    /// The identifier used in scripts.
    pub id: &'static str,
    /// A short statement of the rule.
    pub title: &'static str,
    /// The rule's source, such as a section of a paper.
    pub source: &'static str,
    /// What goes wrong without it, in a sentence.
    pub breaks_without: &'static str,
    /// Whether the rule is on by default.
    pub default: bool,
}

/// A named selection of rules, such as one step in building up a protocol rule by rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RulePreset {
    /// The identifier used in scripts: `rules ladder A5`.
    pub id: &'static str,
    /// The display name.
    pub title: &'static str,
    /// The ids of the rules that are on; all others are off.
    pub rules: &'static [&'static str],
}

/// A group of consecutive rules, which extends to the start of the next group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RuleGroup {
    /// The group's heading.
    pub title: &'static str,
    /// The id of the group's first rule.
    pub from: &'static str,
}

/// The on/off state of a protocol's rules. `Default` uses each rule's [`RuleInfo::default`].
///
/// Usually implemented with [`rule_set!`](crate::rule_set).
pub trait RuleSet: Data + Default {
    /// The descriptions of all rules, in display order.
    fn infos() -> &'static [RuleInfo];

    /// The id and the default of each rule. A module that needs no more than these does not link the descriptions.
    fn defaults() -> Vec<(&'static str, bool)> {
        Self::infos().iter().map(|info| (info.id, info.default)).collect()
    }

    /// Whether the rule at this index in [`infos`](Self::infos) is on; `false` if the index is out of range.
    fn is_on(&self, index: usize) -> bool;

    /// Switches the rule at this index. Does nothing if the index is out of range.
    fn switch(&mut self, index: usize, on: bool);

    /// The presets, in display order.
    fn presets() -> &'static [RulePreset] {
        &[]
    }

    /// The groups, in rule order; empty if the rules are not grouped.
    fn groups() -> &'static [RuleGroup] {
        &[]
    }

    /// The title of the group that contains the rule at this index, or an empty string.
    fn group_of(index: usize) -> &'static str {
        let begins = |group: &&RuleGroup| Self::find(group.from).is_some_and(|from| from <= index);
        Self::groups().iter().rfind(begins).map_or("", |group| group.title)
    }

    /// The number of leading rules that belong to the protocol itself, and that `none`, `all` and presets affect. The
    /// remaining rules belong to the transport and can be switched only by id, so that `rules none +vote` means the
    /// same over every transport.
    fn own_len() -> usize {
        Self::infos().len()
    }

    /// The index of the rule with this id.
    fn find(id: &str) -> Option<usize> {
        Self::infos().iter().position(|info| info.id == id)
    }

    /// The unused [`RuleInfo`]s of a protocol that is [loaded at run time](crate::loaded).
    fn gap(&self) -> crate::loaded::Gap {
        crate::loaded::Gap::default()
    }
}

/// Maximum number of rules in a protocol.
pub const RULES_MAX: usize = 128;

/// Encodes the rules for a worker as a bit set, with rule 0 in the lowest bit. Deriving `Serialize` and `Deserialize`
/// instead would add 3 kB per protocol.
pub fn rule_bits<R: RuleSet>(rules: &R) -> u128 {
    (0..R::infos().len()).rev().fold(0, |bits, index| bits << 1 | u128::from(rules.is_on(index)))
}

/// Decodes the result of [`rule_bits`].
pub fn rules_of_bits<R: RuleSet>(bits: u128) -> R {
    let mut rules = R::default();
    (0..R::infos().len()).for_each(|index| rules.switch(index, bits >> index & 1 == 1));
    rules
}

/// Whether the presets name only existing rules. [`rule_set!`](crate::rule_set) checks this at compile time.
pub const fn presets_are_known(presets: &[RulePreset], infos: &[RuleInfo]) -> bool {
    let mut preset = 0;
    while preset < presets.len() {
        let rules = presets[preset].rules;
        let mut rule = 0;
        while rule < rules.len() {
            if !is_known(rules[rule], infos) {
                return false;
            }
            rule += 1;
        }
        preset += 1;
    }
    true
}

/// Whether each group starts with an existing rule. See [`presets_are_known`].
pub const fn groups_are_known(groups: &[RuleGroup], infos: &[RuleInfo]) -> bool {
    let mut group = 0;
    while group < groups.len() {
        if !is_known(groups[group].from, infos) {
            return false;
        }
        group += 1;
    }
    true
}

const fn is_known(id: &str, infos: &[RuleInfo]) -> bool {
    let mut info = 0;
    while info < infos.len() {
        if is_same(id.as_bytes(), infos[info].id.as_bytes()) {
            return true;
        }
        info += 1;
    }
    false
}

const fn is_same(one: &[u8], other: &[u8]) -> bool {
    let mut at = 0;
    while at < one.len() && at < other.len() && one[at] == other[at] {
        at += 1;
    }
    at == one.len() && at == other.len()
}

/// For protocols without rules.
impl RuleSet for () {
    fn infos() -> &'static [RuleInfo] {
        &[]
    }

    fn is_on(&self, _: usize) -> bool {
        false
    }

    fn switch(&mut self, _: usize, _: bool) {}
}

/// Defines a protocol's rule set, with one file per rule.
///
/// `rule_set! { use vote_once; use log_check; }` in `rules/mod.rs` lists modules declared there, each of which defines
/// `CARD: RuleInfo`. It generates `pub struct Rules` with one private switch per rule, named after the module. Only the
/// files in that folder can read a switch, so each exposes its decision as a method:
/// `impl Rules { pub fn may_vote_for(&self, ..) -> .. { !self.vote_once || .. } }`. Rust code sets rules by name:
/// `Rules::from(Switches { vote_once: false, ..Switches::default() })`.
///
/// `rule_set! { presets: PRESETS; groups: GROUPS; use vote_once; … }` also declares presets and groups. Naming an
/// unknown rule in either is a compile error.
///
/// With `mod` in place of `use`, the macro declares the modules itself, but `cargo fmt` then does not find them.
#[macro_export]
macro_rules! rule_set {
    ($(presets: $presets:expr;)? $(groups: $groups:expr;)? $(mod $rule:ident;)+) => {
        $(mod $rule;)+
        $crate::rule_set! { $(presets: $presets;)? $(groups: $groups;)? $(use $rule;)+ }
    };
    ($(presets: $presets:expr;)? $(groups: $groups:expr;)? $(use $rule:ident;)+) => {
        /// The current rules. The switches are private; handlers call the decision methods that the rules define.
        #[derive(Clone, Debug, PartialEq, Eq, Hash)]
        pub struct Rules { $($rule: bool,)+ }

        /// The rules as named fields: `Rules::from(Switches { …: false, ..Switches::default() })`. `Default` uses each
        /// rule's default.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub struct Switches {
            $(#[doc = concat!("Whether the rule `", stringify!($rule), "` is on.")] pub $rule: bool,)+
        }

        impl Default for Switches {
            fn default() -> Self {
                Self { $($rule: $rule::CARD.default,)+ }
            }
        }

        impl From<Switches> for Rules {
            fn from(on: Switches) -> Self {
                Self { $($rule: on.$rule,)+ }
            }
        }

        impl Rules {
            const INFOS: &[$crate::node::RuleInfo] = &[$($rule::CARD,)+];
        }

        const _: () = assert!(Rules::INFOS.len() <= $crate::node::RULES_MAX, "too many rules: workers receive them as a 128-bit set");
        $(const _: () =
            assert!($crate::node::presets_are_known($presets, Rules::INFOS), "a preset names an unknown rule");)?
        $(const _: () =
            assert!($crate::node::groups_are_known($groups, Rules::INFOS), "a group starts with an unknown rule");)?

        impl $crate::serde::Serialize for Rules {
            fn serialize<S: $crate::serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_u128($crate::node::rule_bits(self))
            }
        }

        impl<'de> $crate::serde::Deserialize<'de> for Rules {
            fn deserialize<D: $crate::serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                $crate::serde::Deserialize::deserialize(deserializer).map($crate::node::rules_of_bits)
            }
        }

        impl Default for Rules {
            fn default() -> Self {
                Switches::default().into()
            }
        }

        impl $crate::node::RuleSet for Rules {
            fn infos() -> &'static [$crate::node::RuleInfo] {
                Self::INFOS
            }

            fn defaults() -> Vec<(&'static str, bool)> {
                const { [$(($rule::CARD.id, $rule::CARD.default),)+] }.to_vec()
            }

            $(fn presets() -> &'static [$crate::node::RulePreset] {
                $presets
            })?

            $(fn groups() -> &'static [$crate::node::RuleGroup] {
                $groups
            })?

            fn is_on(&self, index: usize) -> bool {
                [$(self.$rule,)+].get(index).copied().unwrap_or(false)
            }

            fn switch(&mut self, index: usize, on: bool) {
                if let Some(switch) = [$(&mut self.$rule,)+].into_iter().nth(index) {
                    *switch = on;
                }
            }
        }
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn presets_and_groups_must_name_existing_rules() {
        let info = |id| RuleInfo { id, title: "", source: "", breaks_without: "", default: true };
        let infos = [info("vote"), info("vote_once")];
        let is_known = |rules| presets_are_known(&[RulePreset { id: "A1", title: "", rules }], &infos);
        assert!(is_known(&[]) && is_known(&["vote_once", "vote"]));
        assert!(!is_known(&["vote_o"]) && !is_known(&["vote", "vote_once_more"]) && !is_known(&[""]));
        let is_known = |from| groups_are_known(&[RuleGroup { title: "Votes", from }], &infos);
        assert!(is_known("vote_once") && !is_known("votes"));
    }

    #[test]
    fn a_group_extends_to_the_next_one() {
        #[derive(Clone, Debug, Default, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
        struct Grouped;
        impl RuleSet for Grouped {
            fn infos() -> &'static [RuleInfo] {
                const fn info(id: &'static str) -> RuleInfo {
                    RuleInfo { id, title: "", source: "", breaks_without: "", default: true }
                }
                &const { [info("a"), info("b"), info("c"), info("d")] }
            }

            fn is_on(&self, _: usize) -> bool {
                true
            }

            fn switch(&mut self, _: usize, _: bool) {}

            fn groups() -> &'static [RuleGroup] {
                &[RuleGroup { title: "First", from: "b" }, RuleGroup { title: "Then", from: "d" }]
            }
        }
        assert_eq!([0, 1, 2, 3, 9].map(Grouped::group_of), ["", "First", "First", "Then", "Then"]);
        assert_eq!(<()>::group_of(0), "");
    }
}
