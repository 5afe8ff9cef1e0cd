use super::*;

fn opened(text: &str) -> Box<dyn Lab> {
    crate::testing::open(text, None, false).expect("it is a trace")
}

fn etcd() -> Box<dyn Lab> {
    opened(include_str!("../../../../tests/data/traces/raft-election.ndjson"))
}

#[test]
fn opening_a_trace_again_allocates_no_new_names() {
    let id = || opened(include_str!("../../../../tests/data/traces/token-lock.itf.json")).setup().columns[0].id;
    assert!(std::ptr::eq(id(), id()));
}

#[test]
fn a_trace_is_navigated_like_a_run() {
    let mut lab = opened(include_str!("../../../../tests/data/traces/token-lock.itf.json"));
    assert_eq!((lab.status().frames, lab.status().keys), (4, 4));
    lab.seek(2, None).expect("there is one branch");
    let frame = lab.frame(None);
    let lock = frame.rows.last().and_then(|row| row.cells.last()).expect("the world has a lock");
    assert_eq!((&*lock.text, lock.was.as_deref(), lock.is_changed), ("free", Some("held"), true));
    assert_eq!((lab.neighbour(-1, Unit::Key), lab.neighbour(9, Unit::All), lab.frame_at(3_500, Unit::All)), (1, 4, 3));
    let moments = lab.over_time(0, 10);
    assert_eq!((moments.len(), moments[1].frame, moments[1].cells.len()), (4, 2, 3));
}

#[test]
fn a_trace_is_read_only() {
    let mut lab = etcd();
    let mut why = vec![lab.enqueue("crash 1", None)];
    why.extend([Job::ReplayWithout { frame: 1 }, Job::Compare { one: 0, other: 0 }].map(|job| lab.begin(job)));
    assert!(why.iter().all(|why| why.as_ref().is_err_and(|error| error.message == READ_ONLY)), "{why:?}");
    assert!(lab.grid("knows", None, None).is_err() && lab.sheet("log", None, None, None).is_err());
    assert!(lab.compute(&["term > 1"]).is_err() && lab.compute(&[]).is_ok());
    assert!(lab.choices(10).is_empty() && lab.take_commands().is_empty());
    // Opening a link restores the run's name.
    lab.rename(0, "mine").expect("a name changes nothing");
    assert_eq!(lab.status().branches[0].name, "mine");
    assert_eq!(lab.run(Limits { until_ms: 0, events_max: 1 }), Ok(Progress::Quiet));
}

#[test]
fn conditions_and_words_are_found_in_a_trace() {
    let mut lab = etcd();
    let mut found = |words: &str| match lab.complete(Job::Search { words: words.to_owned() }) {
        Ok(Found::Frames(hits)) => hits.iter().map(|hit| hit.frame).collect::<Vec<_>>(),
        other => panic!("{other:?}"),
    };
    assert_eq!(found("role some is leader"), [20]);
    assert_eq!(found("role 3 is leader and term some > 1"), [20]);
    assert_eq!(found("leads term"), [20]);
    assert_eq!(found("mark leader and “leads”"), [20]);
    assert_eq!(found("leads term and not nothing says this"), [20]);
    assert!(found("leads term and not leads").is_empty() && found("not role some is leader") == [0]);
    assert!(found("role 1 is leader").is_empty() && found("role everyone is follower").len() == 1);
    assert!(lab.complete(Job::Search { words: " or ".to_owned() }).is_err());
}

#[test]
fn everyone_ranges_over_rows_that_have_the_cell() {
    let role = |a: &str, b: &str| format!(r##"{{"#map":[["a","{a}"],["b","{b}"]]}}"##);
    let state = |a, b| format!(r#"{{"role":{},"log":{},"step":1}}"#, role(a, b), role("1", "2"));
    let states = [state("follower", "leader"), state("follower", "follower")].join(",");
    let mut lab = opened(&format!(r#"{{"vars":["role","log","step"],"states":[{states}]}}"#));
    let rows: Vec<String> = lab.frame(None).rows.into_iter().map(|row| row.name).collect();
    assert_eq!(rows.len(), 3, "global variables have their own row: {rows:?}");
    lab.begin(Job::Search { words: "role everyone is follower".to_owned() }).expect("the query is valid");
    assert_eq!(lab.work(1), Ok(Poll::Pending), "one state at a time");
    let Ok(Poll::Ready(Found::Frames(hits))) = lab.work(1) else { panic!("it is done") };
    assert_eq!(hits.iter().map(|hit| hit.frame).collect::<Vec<_>>(), [1]);
}

#[test]
fn each_column_has_an_id_of_its_own() {
    let lab = opened(r#"{"vars":["N","n"],"states":[{"N":3,"n":0}]}"#);
    assert_eq!(lab.setup().columns.iter().map(|column| column.id).collect::<Vec<_>>(), ["n", "n_"]);
}

#[test]
fn a_record_with_thousands_of_parts_is_refused_at_once() {
    let part = |at: usize| format!(r##""f{at}":{{"#map":[["a",1],["b",2]]}}"##);
    let record = format!("{{{}}}", (0..100).map(part).collect::<Vec<_>>().join(","));
    let names: Vec<String> = (0..200).map(|at| format!("\"v{at}\"")).collect();
    let values: Vec<String> = names.iter().map(|name| format!("{name}:{record}")).collect();
    let text = format!(r#"{{"vars":[{}],"states":[{{{}}}]}}"#, names.join(","), values.join(","));
    let error = crate::testing::open(&text, None, false).err().expect("it is too wide");
    assert!(error.message.contains("more than 200"), "{error}");
}

#[test]
fn a_message_is_in_flight_until_it_arrives() {
    let mut lab = etcd();
    assert_eq!(lab.setup().kinds[..3], ["MsgVote", "MsgVoteResp", "MsgAppResp"]);
    let last = lab.status().frames;
    lab.seek(last, None).expect("the frame exists");
    let message = lab.messages(500).into_iter().find(|message| message.fate == "delivered").expect("one arrived");
    lab.seek(message.sent_frame, None).expect("the frame exists");
    let then = lab.messages(500).into_iter().find(|other| other.id == message.id).expect("it is sent");
    assert_eq!((then.fate, then.fate_frame), ("in flight", None));
    assert!(lab.frame(None).in_flight > 0);
}
