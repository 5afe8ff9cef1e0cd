//! Runs the command `go`, which is a crate of its own.

use std::io::Write;

pub use consensus_lab_go::Go;
use consensus_lab_go::{Environment, Error, Verdict};

use crate::report::JSON_VERSION;
use crate::{CallError, Context, Plugins, Status, explanation};

pub fn execute(command: &Go, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
    let environment = Environment {
        load: &|file| plugins.register(&cx.registry, &[file.to_owned()]),
        warnings: &|| plugins.warnings(),
        explanation_text: |explanation| explanation::text(explanation, ""),
        json_version: JSON_VERSION,
    };
    match command.execute(&environment, out) {
        Ok(Verdict::Passed) => Ok(Status::Passed),
        Ok(Verdict::Failed) => Ok(Status::Failed),
        Ok(Verdict::Interrupted) => Ok(Status::Invalid),
        Err(Error::Input(message)) => Err(CallError::Usage(message)),
        Err(Error::Output(error)) => Err(CallError::Output(error)),
    }
}
