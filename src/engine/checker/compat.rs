//! Public names of earlier releases. They keep working, and the documentation does not show them.

pub use super::{
    Alternative as Road, AlternativeList as RoadMap, Alternatives as Roads, BranchPoint as Crossroads,
    FaultInjector as Disturber, Findings as Finds, KnowledgeSearch as Knowers, Query as Asked, Search as Hunt,
    SearchConfig as Inquiry, SearchStatus as Known, inject_faults as disturb, search_knowledge_with as knowers_with,
};
