//! A run that looks wrong but is no failure, such as a stall, as text and as JSON.

use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::session::{Sampled, Session, StallWarning};
use serde::Serialize;

use crate::output::{fitted, one_line, print_error};
use crate::{Context, explanation};

#[derive(Clone, Serialize)]
pub struct Warning {
    #[serde(flatten)]
    stall: StallWarning,
    explanation: Option<Explanation>,
}

impl Warning {
    pub fn new(cx: &Context, stall: &StallWarning) -> Self {
        // A step that throws in this run must not change the exit status either.
        let plugin = cx.read(&stall.script, None).ok().and_then(|scenario| scenario.info().ok()?.loaded.clone());
        let set_hypothetical = |is_on| plugin.as_ref().is_some_and(|plugin| plugin.set_hypothetical(is_on));
        let was_hypothetical = set_hypothetical(true);
        let explanation = explanation::of_script(cx, &stall.script);
        set_hypothetical(was_hypothetical);
        Self { stall: stall.clone(), explanation }
    }

    /// Its rows, and then what it means. `name` is that of the protocol or of its file.
    pub fn text(&self, name: &str) -> String {
        let rows = self.explanation.as_ref().map(|it| explanation::text(it, "")).unwrap_or_default();
        let summary = fitted(&format!("WARNING  {}: {}\n", one_line(name), one_line(&self.stall.summary)));
        format!("{rows}\n{summary}{}", fitted(&format!("{}\n", one_line(&self.stall.advice))))
    }

    /// For a command whose standard output is a script or JSON.
    pub fn print(&self, name: &str) {
        self.text(name).lines().for_each(print_error);
    }
}

pub fn print_warnings(cx: &Context, session: &Session<Sampled>) {
    session.batch.warnings().for_each(|(name, stall)| Warning::new(cx, stall).print(name));
    session.conclusion().details.iter().for_each(|note| print_error(note));
}
