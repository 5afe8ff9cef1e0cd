//! One `TracingEvent` of etcd's raft (`state_trace.go`).

use super::TraceError;
use super::json::{Json, Value, quoted};

/// The indices of the columns that show an event.
pub const ROLE: u16 = 0;
pub const TERM: u16 = 1;
pub const VOTE: u16 = 2;
pub const COMMIT: u16 = 3;
pub const LENGTH: u16 = 4;
pub const MEMBERS: u16 = 5;

/// An event, with the state that its node has in memory at that point.
#[derive(Clone, Debug, Default)]
pub struct EtcdEvent {
    /// Its line in the text, from 1.
    pub line: u32,
    pub name: String,
    /// The row of its node.
    pub node: u16,
    pub term: u64,
    /// The candidate that it voted for; empty if none.
    pub vote: String,
    pub commit: u64,
    pub role: Role,
    /// The index of the last entry.
    pub length: u64,
    /// The incoming and, in a joint configuration, the outgoing voters.
    pub members: [Vec<String>; 2],
    pub message: Option<Message>,
    /// The node has started, but has not loaded its hard state yet: its term and vote mean nothing.
    pub is_loading: bool,
    /// The first event after a start that shows the loaded state.
    pub is_start: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    #[default]
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

/// A message that is sent or received.
#[derive(Clone, Debug, Default)]
pub struct Message {
    pub kind: String,
    pub term: u64,
    pub from: u16,
    pub to: u16,
    pub entries: u64,
    /// The term of the entry at `index`.
    pub log_term: u64,
    pub index: u64,
    pub commit: u64,
    pub is_refusal: bool,
}

/// Returns the row of a node id. The second argument is the position for an error.
type RowOf<'a> = &'a mut dyn FnMut(&str, usize) -> Result<u16, TraceError>;

impl EtcdEvent {
    /// Reads the value of a record's `event`.
    pub fn read(text: &str, json: &Json<'_>, line: u32, row_of: RowOf<'_>) -> Result<Self, TraceError> {
        let fields = Fields { text, json };
        let state = fields.inner("state")?;
        let members = json.field("conf").and_then(Json::list).unwrap_or_default();
        let voters = |place: usize| {
            let voters = members.get(place).and_then(Json::list).unwrap_or_default();
            voters.iter().filter_map(Json::text).map(ToOwned::to_owned).collect::<Vec<String>>()
        };
        Ok(EtcdEvent {
            line,
            name: fields.text("name")?.to_owned(),
            node: row_of(&fields.id("nid")?, json.at)?,
            term: state.number("term")?,
            vote: Some(state.id("vote")?).filter(|vote| vote != "0").unwrap_or_default(),
            commit: state.number("commit")?,
            role: fields.role()?,
            length: fields.number("log")?,
            members: [voters(0), voters(1)],
            message: json.field("msg").map(|json| Message::read(&Fields { text, json }, row_of)).transpose()?,
            is_loading: false,
            is_start: false,
        })
    }

    /// The event as a record of a log, with only the fields that are read. `ids` are those of the rows.
    pub fn record(&self, ids: &[String]) -> String {
        let Self { term, commit, role, length, .. } = self;
        let id = |row: u16| &ids[usize::from(row)];
        let (name, nid, vote) =
            (quoted(&self.name), id(self.node), if self.vote.is_empty() { "0" } else { &self.vote });
        let [new, old] = self.members.each_ref().map(|ids| Vec::from_iter(ids.iter().map(|id| quoted(id))).join(","));
        let state = format!(r#"{{"term":{term},"vote":"{vote}","commit":{commit}}}"#);
        let mut fields =
            format!(r#""name":{name},"nid":"{nid}","state":{state},"role":"State{role:?}","log":{length}"#);
        fields += &format!(r#","conf":[[{new}],[{old}]]"#);
        if let Some(Message { kind, term, from, to, entries, log_term, index, commit, is_refusal }) = &self.message {
            let (kind, from, to) = (quoted(kind), id(*from), id(*to));
            fields +=
                &format!(r#","msg":{{"type":{kind},"term":{term},"from":"{from}","to":"{to}","entries":{entries}"#);
            fields += &format!(r#","logTerm":{log_term},"index":{index},"commit":{commit},"reject":{is_refusal}}}"#);
        }
        format!(r#"{{"event":{{{fields}}}}}"#)
    }

    /// Sets `is_loading` and `is_start`. `newRaft` logs `InitState` and `ApplyConfChange` before loading hard state.
    pub fn follow(&mut self, before: Option<&EtcdEvent>) {
        let is_starting = self.name == "InitState" || before.is_some_and(|before| before.is_loading);
        self.is_loading = self.term == 0 && matches!(&*self.name, "InitState" | "ApplyConfChange");
        self.is_start = is_starting && !self.is_loading;
    }

    pub fn is_send(&self) -> bool {
        self.name.starts_with("Send")
    }

    pub fn is_receive(&self) -> bool {
        self.name.starts_with("Receive")
    }
}

impl Message {
    fn read(fields: &Fields<'_>, row_of: RowOf<'_>) -> Result<Self, TraceError> {
        let at = fields.json.at;
        Ok(Message {
            kind: fields.text("type")?.to_owned(),
            term: fields.number("term")?,
            from: row_of(&fields.id("from")?, at)?,
            to: row_of(&fields.id("to")?, at)?,
            entries: fields.number("entries")?,
            log_term: fields.number("logTerm")?,
            index: fields.number("index")?,
            commit: fields.number("commit")?,
            is_refusal: matches!(fields.json.field("reject").map(|json| &json.value), Some(Value::Bool(true))),
        })
    }

    /// Whether it grants a vote.
    pub fn is_grant(&self) -> bool {
        self.kind == "MsgVoteResp" && !self.is_refusal
    }

    /// A readable summary of its fields, other than its kind.
    pub fn label(&self) -> String {
        let Message { term, entries, log_term, index, commit, is_refusal, .. } = self;
        let mut label = format!("term {term}");
        let mut add = |is_set: bool, more: String| {
            if is_set {
                label.push_str(", ");
                label.push_str(&more);
            }
        };
        add(*entries > 0, format!("{entries} entries"));
        add(*index > 0, format!("index {index}"));
        add(*log_term > 0, format!("log term {log_term}"));
        add(*commit > 0, format!("commit {commit}"));
        add(*is_refusal, "rejected".to_owned());
        label
    }
}

/// An object with required fields.
struct Fields<'j> {
    text: &'j str,
    json: &'j Json<'j>,
}

impl<'j> Fields<'j> {
    fn missing(&self, name: &str, what: &str) -> TraceError {
        let at = self.json.field(name).map_or(self.json.at, |json| json.at);
        TraceError::at(self.text, at, format!("In an event of etcd’s raft, “{name}” must be {what}."))
    }

    fn inner(&self, name: &str) -> Result<Fields<'j>, TraceError> {
        let json = self.json.field(name).ok_or_else(|| self.missing(name, "an object"))?;
        Ok(Fields { text: self.text, json })
    }

    fn text(&self, name: &str) -> Result<&'j str, TraceError> {
        self.json.field(name).and_then(Json::text).ok_or_else(|| self.missing(name, "a string"))
    }

    fn number(&self, name: &str) -> Result<u64, TraceError> {
        self.json.field(name).and_then(Json::number).ok_or_else(|| self.missing(name, "a whole number"))
    }

    /// The id of a node: digits, in quotes or not.
    fn id(&self, name: &str) -> Result<String, TraceError> {
        let id = match self.json.field(name).map(|json| &json.value) {
            Some(Value::Number(digits)) => (*digits).to_owned(),
            Some(Value::Text(text)) => text.clone().into_owned(),
            _ => String::new(),
        };
        let is_id = !id.is_empty() && id.len() <= 20 && id.bytes().all(|digit| digit.is_ascii_digit());
        if is_id { Ok(id) } else { Err(self.missing(name, "a decimal node id")) }
    }

    fn role(&self) -> Result<Role, TraceError> {
        match self.text("role")? {
            "StateFollower" => Ok(Role::Follower),
            "StatePreCandidate" => Ok(Role::PreCandidate),
            "StateCandidate" => Ok(Role::Candidate),
            "StateLeader" => Ok(Role::Leader),
            _ => Err(self.missing("role", "StateFollower, StatePreCandidate, StateCandidate or StateLeader")),
        }
    }
}
