//! Per-link overrides of the network options.

use super::options::Options;
use crate::node::{ParamError, ParamSet};

/// The overridden options of one direction of a link. All others follow the network's.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LinkOverrides {
    /// The overridden ids and their values in script syntax, in the order of the network's options.
    settings: Vec<(&'static str, String)>,
    options: Options,
}

impl LinkOverrides {
    /// Parses `value` and overrides the option `id`.
    ///
    /// # Errors
    /// The same as for [`Options::set`].
    pub fn set(&mut self, id: &str, value: &str) -> Result<(), ParamError> {
        self.options.set(id, value)?;
        let infos = self.options.infos();
        let is_own = |info: &&str| *info == id || self.settings.iter().any(|(own, _)| own == info);
        let own = infos.iter().filter(|info| is_own(&info.id)).map(|info| (info.id, info.value.clone()));
        self.settings = own.collect();
        Ok(())
    }

    /// The overridden ids and their values in script syntax.
    pub fn settings(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.settings.iter().map(|(id, value)| (*id, value.as_str()))
    }

    /// Applies the overrides to `base`.
    pub(super) fn over(&self, base: &Options) -> Options {
        let mut options = base.clone();
        for (id, _) in &self.settings {
            options.take(id, &self.options);
        }
        options
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_without_an_override_use_the_defaults() {
        let mut own = LinkOverrides::default();
        own.set("loss", "20%").expect("the percentage is valid");
        own.set("latency", "300ms").expect("the duration is valid");
        own.set("loss", "2%").expect("the percentage is valid");
        assert!(own.set("lag", "1s").is_err() && own.set("jitter", "x").is_err());
        assert_eq!(own.settings().collect::<Vec<_>>(), [("latency", "300ms"), ("loss", "2%")]);
        let base = Options { latency_ms: 5, jitter_ms: 7, ..Options::default() };
        assert_eq!(own.over(&base), Options { latency_ms: 300, loss: 20_000, ..base.clone() });
    }

    #[test]
    fn every_option_can_be_overridden() {
        let other = Options {
            latency_ms: 1,
            jitter_ms: 2,
            connect_ms: 3,
            dial_timeout_ms: 4,
            loss: 5,
            duplication: 6,
            reordering: 7,
        };
        let mut own = LinkOverrides::default();
        for info in other.infos() {
            own.set(info.id, &info.value).expect("a formatted value can be parsed");
        }
        assert_eq!(own.over(&Options::default()), other);
    }
}
