//! The parameters and network options that a failure needs: a replay with their defaults does not have it.
//!
//! A search varies them, so a rule alone may not be the cause. A network that is faster than the default is no
//! candidate, because scripts choose one only to time their lines.

use super::rerun::Reruns;
use super::statement::Variation;
use crate::erased::Erased;
use crate::model::Model;
use crate::network::Options;
use crate::node::{ParamInfo, ParamSet, read_duration_ms};
use crate::scenario::Scenario;
use crate::view::list_of;
use crate::world::{Action, World};

/// A setting with which a run begins, and which is not the default.
#[derive(Clone)]
pub(super) struct Setting {
    given: ParamInfo,
    default: String,
    /// The action that sets the default.
    restore: Action<Erased>,
}

impl Setting {
    /// As in a script: `spread=0s`.
    fn words(&self) -> String {
        format!("{}={}", self.given.id, self.given.value)
    }
}

/// The candidates of a scenario. A recording has none, because it cannot be followed with other settings.
pub(super) fn changed(scenario: &Scenario) -> Vec<Setting> {
    let (Ok(beginning), Ok(info)) = (scenario.beginning::<Erased>(0), scenario.info()) else { return Vec::new() };
    let mut settings = Vec::new();
    if scenario.has_recording() {
        return settings;
    }
    let world = World::new(beginning);
    for (given, default) in Erased::param_infos(world.params()).into_iter().zip(&info.params) {
        if given.value != default.value {
            let restore = Action::Param { id: given.id.to_owned(), value: default.value.clone() };
            settings.push(Setting { given, default: default.value.clone(), restore });
        }
    }
    for (given, default) in world.network().options.infos().into_iter().zip(Options::default().infos()) {
        let is_faster = read_duration_ms(&given.value) < read_duration_ms(&default.value);
        if given.value != default.value && !is_faster {
            let restore = Action::Network { id: given.id.to_owned(), value: default.value.clone() };
            settings.push(Setting { given, default: default.value, restore });
        }
    }
    settings
}

/// The settings of a failure. A replay with the defaults of all of them does not have it.
#[derive(Default)]
pub(super) struct Needed {
    settings: Vec<Setting>,
    /// Whether the default of any one is enough for that.
    is_each_needed: bool,
}

/// Those that the failure needs. If it goes away only once several are restored, these are as few as will do.
pub(super) async fn needed(mut reruns: Reruns<'_>) -> Needed {
    let mut all = changed(reruns.scenario);
    // A WASI program is too slow to replay for this.
    if all.is_empty() || reruns.failure.is_of_program() || !holds_without(&mut reruns, &all).await {
        return Needed::default();
    }
    let mut settings = Vec::new();
    for setting in &all {
        if all.len() == 1 || holds_without(&mut reruns, std::slice::from_ref(setting)).await {
            settings.push(setting.clone());
        }
    }
    if !settings.is_empty() {
        return Needed { settings, is_each_needed: true };
    }
    for index in (0..all.len()).rev() {
        let setting = all.remove(index);
        if all.len() < 2 || !holds_without(&mut reruns, &all).await {
            all.insert(index, setting);
        }
    }
    Needed { settings: all, is_each_needed: false }
}

async fn holds_without(reruns: &mut Reruns<'_>, settings: &[Setting]) -> bool {
    reruns.prelude = settings.iter().map(|setting| setting.restore.clone()).collect();
    reruns.holds(&Variation::default()).await == Some(true)
}

impl Needed {
    /// As in a script.
    pub fn words(&self) -> Vec<String> {
        self.settings.iter().map(Setting::words).collect()
    }

    /// The sentences about them; empty if there are none.
    pub fn describe(&self) -> String {
        let one = |it: &Setting| format!("{} (“{}”, by default {})", it.words(), it.given.title, it.default);
        let (start, defaults) = match self.settings.len() {
            0 => return String::new(),
            1 => ("also needs", "the default"),
            _ if self.is_each_needed => ("also needs", "the default of any one"),
            _ => ("also has", "all of those defaults"),
        };
        let list = list_of(&self.settings.iter().map(one).collect::<Vec<_>>());
        format!("This run {start} {list}. With {defaults}, it does not have this failure.")
    }
}
