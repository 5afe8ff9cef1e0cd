//! What a table means without any declaration. Frames, traces and plug-ins all follow these conventions.

/// The id of the column that has a node's role.
pub const ROLE_COLUMN: &str = "role";

/// The roles that get the crown. They are also the ids of the columns that name the node which has it.
const LEADERS: [&str; 3] = ["leader", "host", "primary"];

/// Whether a role gets the crown, or a column with this id draws a line to the node that it names.
pub fn is_leader(word: &str) -> bool {
    LEADERS.iter().any(|leader| leader.eq_ignore_ascii_case(word))
}

/// The tone of a cell of [`ROLE_COLUMN`] that has none of its own.
pub fn role_tone(role: &str) -> &'static str {
    match role {
        "" | "–" => "",
        _ if is_leader(role) => "leader",
        _ if role.eq_ignore_ascii_case("candidate") => "candidate",
        _ => "follower",
    }
}
