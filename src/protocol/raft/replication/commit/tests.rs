//! Leaders whose own disk decides what is committed.

use crate::message::Timer;
use crate::node::{Answer, Event};
use crate::tests::fixture::{Bench, answer, timers};

#[test]
fn a_leader_for_whom_nobody_vouches_waits_for_its_own_disk() {
    let mut alone = Bench::leader(2, 1, &[]);
    alone.ask("learn n1");
    alone.ctx.is_disk_slow = true;
    assert_eq!(alone.ask("write x=1"), None);
    let last = alone.state.log.last_index();
    assert_eq!(timers(&alone.acknowledge(1, last - 1)), [], "it waits already, and this changes nothing");
    let effects = alone.event(Event::Timer(Timer::Saved(last)));
    assert!(matches!(answer(&effects), Some(Answer::Done(_))));
}

#[test]
fn a_leader_alone_commits_as_far_as_its_slow_disk_has_its_log() {
    let mut bench = Bench::leader(1, 1, &[]);
    bench.ctx.is_disk_slow = true;
    let before = bench.state.commit_index;
    for line in ["write x=1", "write x=2"] {
        assert_eq!(bench.ask(line), None, "it is not safe yet");
    }
    bench.event(Event::Timer(Timer::Saved(before + 1)));
    assert_eq!((bench.state.commit_index, bench.state.log.last_index()), (before + 1, before + 2));
}
