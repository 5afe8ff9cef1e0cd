//! The outer object of the Informal Trace Format (Apalache's ADR-015), which Apalache, Quint and the lab write.

use super::TraceError;
use super::document::{Document, Object, Status, index_states};
use super::json::{Json, Value};
use super::layout::RowSource;

pub fn read(object: &Object<'_>) -> Result<Document, TraceError> {
    let require = |key: &str| {
        let missing = || TraceError::at(object.text, object.at, format!("This ITF trace has no field “{key}”."));
        object.get(key).ok_or_else(missing)
    };
    require("vars")?;
    let meta = object.get("#meta").map(|mut reader| reader.value()).transpose()?;
    let field = |name: &str| meta.as_ref().and_then(|meta| meta.field(name));
    let text = |name: &str| field(name).and_then(Json::text).unwrap_or_default();
    let is_lab_export = field("lab").is_some();
    Ok(Document {
        source: text("source").to_owned(),
        variables: object.variables()?,
        requires_variables: true,
        states: index_states(&mut require("states")?)?,
        status: match text("status") {
            "violation" => Status::Violation,
            "failed" | "error" => Status::Failed,
            "ok" | "passed" => Status::Ok,
            _ if is_lab_export => Status::Ok,
            _ => Status::Unknown,
        },
        rows: if is_lab_export { RowSource::Variable("status") } else { RowSource::SharedKeys },
        loops_to: read_loop(object)?,
        ..Document::default()
    })
}

fn read_loop(object: &Object<'_>) -> Result<Option<usize>, TraceError> {
    let Some(mut reader) = object.get("loop") else { return Ok(None) };
    let json = reader.value()?;
    match json.number() {
        // itf-py and Quint write `null` where there is no loop.
        None if json.value != Value::Null => Err(reader.error_at(json.at, "“loop” must be the index of a state.")),
        index => Ok(index),
    }
}
