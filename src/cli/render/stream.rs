//! `render --blocks --stream -`: renders one document after another, so that a site's build starts the program once.
//!
//! Each line of the standard input is a [`Request`] in JSON, and gets a line with a [`Reply`]. An error is printed as
//! without `--stream`, and ends the program.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::super::files::without_lone_cr;
use super::blocks::{Document, render_blocks};
use super::{CallError, Context, FigureOptions, Plugins, Protocols, Status, portable, report_errors};

#[derive(Deserialize)]
struct Request {
    /// The document's file, which need not exist. Messages call it `-`, since only the adapter knows its lines.
    file: PathBuf,
    text: String,
    /// See [`Document::marker`].
    marker: Option<String>,
}

#[derive(Serialize)]
struct Reply {
    text: String,
    figures: Vec<String>,
    warnings: Vec<String>,
}

pub fn answer_requests(
    cx: &Context,
    plugins: &dyn Plugins,
    defaults: &FigureOptions,
    out: &mut dyn Write,
) -> Result<Status, CallError> {
    let mut reported = BTreeSet::new();
    for line in io::stdin().lines() {
        let request: Request =
            serde_json::from_str(&line?).map_err(|error| CallError::Usage(format!("Invalid request: {error}.")))?;
        let (file, text) = (portable(&request.file), without_lone_cr(request.text));
        let folder = file.parent().unwrap_or(Path::new(""));
        let document = Document { name: "-", text: &text, folder, marker: request.marker.as_deref() };
        // Plug-ins are read again, because a development server renders a page after one has been edited.
        let mut rendered = render_blocks(&mut Protocols::new(cx, plugins), &document, defaults);
        if !rendered.errors.is_empty() || plugins.failure().is_some() {
            return Ok(report_errors("-", &rendered.errors));
        }
        rendered.warnings.extend(plugins.warnings().into_iter().filter(|warning| reported.insert(warning.clone())));
        let reply = Reply { text: rendered.text, figures: rendered.figures, warnings: rendered.warnings };
        writeln!(out, "{}", serde_json::to_string(&reply).expect("strings are valid JSON"))?;
        out.flush()?;
    }
    Ok(Status::Passed)
}
