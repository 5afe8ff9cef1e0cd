//! Runs the command `go`, which is a crate of its own.

use std::io::Write;

pub use consensus_lab_go::Go;
use consensus_lab_go::{Environment, Verdict};

use crate::report::JSON_VERSION;
use crate::{CallError, Context, Plugins, Status, explanation};

pub fn execute(command: &Go, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
    let environment = Environment {
        load: &|file| plugins.register(&cx.registry, &[file.to_owned()]),
        expect_search: &|| plugins.expect_search(),
        interprets_wasm: plugins.interprets_wasm(),
        warnings: &|| plugins.warnings(),
        explanation_text: |explanation| explanation::text(explanation, ""),
        json_version: JSON_VERSION,
    };
    Ok(match command.execute(&environment, out)? {
        Verdict::Passed => Status::Passed,
        Verdict::Failed => Status::Failed,
        Verdict::Interrupted => Status::Invalid,
    })
}
