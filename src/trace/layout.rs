//! Chooses the rows and columns of a trace's table from the values of all its states.
//!
//! The keys that several variables share are nodes: each gets a row, and each of those variables a column. Without
//! shared keys, a single map provides the rows. The fields of a map of records become columns. All other variables go
//! into the row `world`.

use std::borrow::Cow;
use std::mem::discriminant;

use super::expression::Expression;
use super::{COLUMNS_MAX, ROWS_MAX, TraceColumn};

/// A record with more fields than this is not split into columns.
const FIELDS_MAX: usize = 40;
/// Longer keys are not treated as node names.
const KEY_CHARS_MAX: usize = 60;
/// The name of the row for variables that belong to no node.
pub(crate) const REST: &str = "world";

/// Where to look for a table's rows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RowSource {
    #[default]
    SharedKeys,
    /// As `SharedKeys`, but a single record may provide the rows, because the format writes functions as records.
    Records,
    /// The keys of this variable.
    Variable(&'static str),
}

/// Statistics on the structure of a variable across all states.
#[derive(Clone, Debug, Default)]
pub struct Shape {
    states: usize,
    /// The number of states in which it is a map whose keys could be node names.
    maps: usize,
    records: usize,
    /// The number of states in which it is `[]`, which is also how TLC writes an empty function.
    empties: usize,
    /// Whether it was ever a record of several values of one type, as a function is.
    was_uniform: bool,
    /// The number of states in which it is a string or a unit variant.
    words: usize,
    /// Every key or field seen, with the shape of its values; `None` once there are too many.
    entries: Option<Vec<(String, Shape)>>,
    has_too_many: bool,
}

impl Shape {
    /// Records the value from one state, descending at most `depth` levels.
    pub fn see(&mut self, value: &Expression<'_>, depth: usize) {
        self.states += 1;
        self.words += usize::from(matches!(value, Expression::Text(_) | Expression::Variant(_, None)));
        self.empties += usize::from(matches!(value, Expression::List(items) if items.is_empty()));
        if self.has_too_many {
            return;
        }
        let Some(entries) = value.entries() else { return };
        if entries.iter().any(|(name, _)| name.chars().nth(KEY_CHARS_MAX).is_some()) {
            return;
        }
        if matches!(value, Expression::Map(_)) {
            self.maps += 1;
        } else {
            self.records += 1;
            self.was_uniform |=
                entries.len() > 1 && entries.windows(2).all(|pair| discriminant(pair[0].1) == discriminant(pair[1].1));
        }
        if depth == 0 {
            return;
        }
        let known = self.entries.get_or_insert_with(Vec::new);
        for (place, (name, value)) in entries.iter().enumerate() {
            // Fast path: keys usually keep their positions from state to state.
            let found = known.get(place).is_some_and(|(known, _)| known == name).then_some(place);
            let found = found.or_else(|| known.iter().position(|(known, _)| known == name));
            let place = found.unwrap_or_else(|| {
                known.push((name.clone().into_owned(), Shape::default()));
                known.len() - 1
            });
            known[place].1.see(value, depth - 1);
            if known.len() > ROWS_MAX {
                self.has_too_many = true;
                self.entries = None;
                return;
            }
        }
    }

    /// Whether it is always a string or a unit variant.
    pub fn is_word(&self) -> bool {
        self.words == self.states
    }

    fn names(&self) -> Vec<&str> {
        self.entries.iter().flatten().map(|(name, _)| &**name).collect()
    }

    fn is_map(&self) -> bool {
        self.maps == self.states && !self.names().is_empty()
    }

    fn is_record(&self) -> bool {
        self.records + self.empties == self.states && !self.names().is_empty()
    }

    /// The field names, if every entry is a record and there are few enough fields to make columns.
    fn fields(&self) -> Option<Vec<&str>> {
        let shapes = || self.entries.iter().flatten().map(|(_, shape)| shape);
        let mut fields = Vec::new();
        for field in shapes().flat_map(Shape::names) {
            if !fields.contains(&field) {
                fields.push(field);
            }
        }
        (shapes().all(Shape::is_record) && !fields.is_empty() && fields.len() <= FIELDS_MAX).then_some(fields)
    }
}

/// Where the values of a variable go.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Destination {
    /// Into this column of the `world` row.
    Rest(usize),
    /// Each entry into the row of its key, in this column.
    Rows(usize),
    /// Each entry into the row of its key, and there each field into its column.
    Fields(Vec<(String, usize)>),
}

/// A variable, or a field of one, and where it goes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slot {
    pub variable: String,
    pub field: Option<String>,
    pub place: Destination,
}

/// How a trace becomes a table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Layout {
    pub slots: Vec<Slot>,
    pub columns: Vec<TraceColumn>,
    pub rows: Vec<String>,
    /// The index of the `world` row, if there is one.
    pub rest: Option<usize>,
    /// The variables that have too many keys to give each a row.
    pub oversized: Vec<String>,
}

/// A variable, or a field of one, to be placed in the table.
struct Part<'s> {
    variable: &'s str,
    field: Option<&'s str>,
    shape: &'s Shape,
}

impl Part<'_> {
    fn title(&self) -> String {
        self.field.map_or_else(|| self.variable.to_owned(), |field| format!("{}.{field}", self.variable))
    }
}

/// Plans the table.
///
/// # Errors
/// There are too many columns.
pub fn plan(variables: &[(String, Shape)], source: RowSource) -> Result<Layout, String> {
    let mut parts = Vec::new();
    for (variable, shape) in variables {
        let fields = shape.entries.as_deref().unwrap_or_default();
        // One record often holds the whole state, so treat its fields as separate variables.
        if shape.is_record() && fields.iter().any(|(_, shape)| shape.is_map()) {
            parts.extend(fields.iter().map(|(field, shape)| Part { variable, field: Some(field), shape }));
        } else {
            parts.push(Part { variable, field: None, shape });
        }
    }
    if parts.len() > COLUMNS_MAX {
        return Err(too_many());
    }
    let mut nodes = nodes_of(&parts, source);
    // Sort n2 before n10.
    let number_last = |name: &&str| (name.trim_end_matches(|sign: char| sign.is_ascii_digit()).to_owned(), name.len());
    nodes.sort_by_cached_key(number_last);
    let mut layout = Layout { rows: nodes.iter().map(|name| (*name).to_owned()).collect(), ..Layout::default() };
    let is_of_nodes = |part: &Part<'_>| {
        let names = part.shape.names();
        (part.shape.is_map() || source == RowSource::Records && part.shape.is_record())
            && names.iter().all(|name| nodes.contains(name))
            || part.shape.is_record() && is_same(&names, &nodes)
    };
    let (of_nodes, rest): (Vec<Part<'_>>, Vec<Part<'_>>) = parts.into_iter().partition(is_of_nodes);
    for part in of_nodes {
        // A function from nodes to nodes' values, such as nextIndex, stays in one column.
        let place = match part.shape.fields().filter(|fields| !fields.iter().all(|field| nodes.contains(field))) {
            Some(fields) => {
                let place = |field: &str| (field.to_owned(), layout.add_column(field, &part.title()));
                Destination::Fields(fields.into_iter().map(place).collect())
            }
            None => Destination::Rows(layout.add_column(part.field.unwrap_or(part.variable), part.variable)),
        };
        layout.add_slot(&part, place);
    }
    if !rest.is_empty() {
        let mut name = REST.to_owned();
        while layout.rows.contains(&name) {
            name.push('′');
        }
        layout.rest = Some(layout.rows.len());
        layout.rows.push(name);
    }
    for part in rest {
        if part.shape.has_too_many || part.shape.entries.iter().flatten().any(|(_, field)| field.has_too_many) {
            layout.oversized.push(part.title());
        }
        let place = Destination::Rest(layout.add_column(part.field.unwrap_or(part.variable), part.variable));
        layout.add_slot(&part, place);
    }
    if layout.columns.len() > COLUMNS_MAX {
        return Err(too_many());
    }
    Ok(layout)
}

/// The message for a trace with too many variables.
pub fn too_many() -> String {
    format!("The trace has more than {COLUMNS_MAX} variables.")
}

impl Layout {
    /// Adds a column, qualifying its heading if that is already taken.
    fn add_column(&mut self, title: &str, of: &str) -> usize {
        let is_taken = |title: &str| self.columns.iter().any(|column| column.title == title);
        let mut name = if is_taken(title) { format!("{of}.{title}") } else { title.to_owned() };
        while is_taken(&name) {
            name.push('′');
        }
        let help = if title == of { format!("The variable {of}.") } else { format!("{title} of {of}.") };
        self.columns.push(TraceColumn { title: name, help });
        self.columns.len() - 1
    }

    fn add_slot(&mut self, part: &Part<'_>, place: Destination) {
        let (variable, field) = (part.variable.to_owned(), part.field.map(ToOwned::to_owned));
        self.slots.push(Slot { variable, field, place });
    }
}

/// The keys that most variables share, at least two; or else those of the first map, preferably a map of records.
fn nodes_of<'s>(parts: &[Part<'s>], source: RowSource) -> Vec<&'s str> {
    if let Some(part) = parts.iter().find(|part| matches!(source, RowSource::Variable(name) if name == part.variable)) {
        return part.shape.names();
    }
    let keyed = || parts.iter().map(|part| part.shape).filter(|shape| shape.is_map() || shape.is_record());
    // In a trace without maps, the records that look like functions take their place.
    let has_maps = keyed().any(Shape::is_map);
    let mut candidates = keyed().filter(|shape| if has_maps { shape.is_map() } else { shape.was_uniform });
    let mut best = (1, Vec::new());
    for names in candidates.clone().map(Shape::names) {
        let shared = keyed().filter(|shape| is_same(&shape.names(), &names)).count();
        if shared > best.0 {
            best = (shared, names);
        }
    }
    if best.1.is_empty() && (has_maps || source == RowSource::Records) {
        let of_records = candidates.clone().find(|shape| shape.fields().is_some());
        return of_records.or_else(|| candidates.next()).map(Shape::names).unwrap_or_default();
    }
    best.1
}

fn is_same(one: &[&str], other: &[&str]) -> bool {
    one.len() == other.len() && one.iter().all(|name| other.contains(name))
}

impl Slot {
    /// This slot's value in a state.
    pub fn of<'v, 't>(&self, values: &'v [(Cow<'t, str>, Expression<'t>)]) -> Option<&'v Expression<'t>> {
        let (_, value) = values.iter().find(|(name, _)| *name == self.variable)?;
        let Some(field) = &self.field else { return Some(value) };
        let Expression::Record(fields) = value else { return None };
        fields.iter().find(|(name, _)| name == field).map(|(_, value)| value)
    }
}
