//! The Clients view agrees with the invariant that a plug-in gets by declaring `linearizable`.

use consensus_lab::Registry;
use consensus_lab::lab::{Limits, open_with};
use consensus_lab_api::view::ClientCall;
use consensus_lab_engine::lab::{Found, Job};
use consensus_lab_plugin::{Interpreter, Loader};

/// A register whose nodes answer only what `say STATUS TEXT` tells them to, to their oldest request.
const PUPPET: &str = "const keep = (ctx, s, _, request) => void s.open.push(request);
    export default {
      name: 'puppet', init: () => ({ open: [] }), linearizable: 'register',
      requests: {
        read: keep,
        'write {value}': keep,
        'say {status} {text}': (ctx, s, it) => ctx.reply(s.open.shift(), it.text, it.status),
      },
    };";

/// Whether the run violates the invariant, and the calls of the view.
fn played(steps: &str) -> (bool, Vec<ClientCall>) {
    let plugin = Loader::with_linked_engine(Interpreter).load(PUPPET.as_bytes());
    let registry = plugin.and_then(|it| it.register(Registry::new())).unwrap_or_else(|failure| panic!("{failure}"));
    let lines: String = steps.split(", ").map(|step| format!("at 1s {step}\n")).collect();
    let script = format!("protocol puppet\nnodes a b\n{lines}run 2s\n");
    let mut lab = open_with(&registry, &script, None, false).expect("the script is valid");
    lab.run(Limits { until_ms: 2_000, events_max: 1_000 }).expect("the run is short");
    let Ok(Found::Calls(calls)) = lab.complete(Job::Clients) else { panic!("the job lists the calls") };
    (lab.main_failure().is_some(), calls)
}

/// The same with only the answers that the view flags.
fn judged(steps: &str) -> (bool, Vec<String>) {
    let (is_violated, calls) = played(steps);
    (is_violated, calls.into_iter().filter(|call| !call.fits).map(|call| call.answer).collect())
}

#[test]
fn an_answer_may_belong_to_any_of_the_equal_open_requests() {
    let reads = "write 1 at b, say done ok at b, read at a, write 2 at b, say done ok at b, read at a";
    assert_eq!(judged(&format!("{reads}, say done 1 at a, say done 1 at a")), (true, vec!["1".to_owned()]));
    for answers in ["say done 1 at a, say done 2 at a", "say done 2 at a, say done 1 at a"] {
        assert_eq!(judged(&format!("{reads}, {answers}")), (false, Vec::new()), "{answers}");
    }
}

#[test]
fn each_answer_goes_to_a_request_that_can_have_it() {
    let reads: String = (1..=4).map(|value| format!("write {value} at b, say done ok at b, read at a, ")).collect();
    for order in [[1, 2, 3, 4], [4, 3, 2, 1], [2, 3, 4, 1], [3, 1, 4, 2]] {
        let steps = reads.clone() + &order.map(|value| format!("say done {value} at a")).join(", ");
        let (_, calls) = played(&steps);
        let paired: Vec<_> =
            calls.iter().filter(|call| call.words == "read").map(|call| (&*call.answer, call.place)).collect();
        assert_eq!(paired, [("1", Some(2)), ("2", Some(4)), ("3", Some(6)), ("4", Some(8))], "{order:?}");
        assert_eq!(judged(&format!("{steps}, read at a, say done 9 at a")), (true, vec!["9".to_owned()]));
    }
}
