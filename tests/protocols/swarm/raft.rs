//! Raft with short timeouts, so that a run has many elections.

use std::collections::BTreeSet;

use consensus_lab::node::{Answer, NodeId};
use consensus_lab::protocol::raft::{Raft, Request, Role, State, Timer};
use consensus_lab::scenario::read;
use consensus_lab::view::Workload;
use consensus_lab_check::random_run::{Clients, RandomRun, Violation};
use consensus_lab_engine::lab::swarm::{Profile, Swarm};
use consensus_lab_engine::scenario::{self};
use consensus_lab_raft::Progress;
use consensus_lab_sim::schedule::{Chaos, Faults, Weights};
use consensus_lab_sim::timeline::Cursor;
use consensus_lab_sim::world::{Action, CrashCause, Status, World};

use super::inspect::{Inspector, inspect, play, states};
use super::{assert_finds, assert_holds, shrunk, swarm};

const EVENTS: u64 = 340_000;
const PARAMS: &str = "heartbeat=40ms no_leader=120ms spread=120ms election=60ms stagger=50ms compact=20 chunk=2";
// Each write is retried at another node.
const WRITE: &str = "write {key}={n} as {client}#{serial} to {node}; write {key}={n} as {client}#{serial} to {other}";
const ADD: &str = "write z+=1 as {client}#{serial} to {node}; write z+=1 as {client}#{serial} to {other}";
const READ: &str = "read {x|x|y|y|z} at {node}";
const CAS: &str = "cas r {nothing|1|2} {1|2} at {node}";
const OPERATE: &str = "{compact|transfer to {other}} at {node}";
const CHANGE: &str = "{remove {other}|learn {other}|add {other}|members {nodes}} at {node}";

fn raft(nodes: u8, profile: Profile, rules: &str) -> Swarm {
    let mut swarm = swarm("raft", profile);
    swarm.rules = rules.to_owned();
    swarm.workload = Workload {
        nodes: Some((nodes, nodes)),
        params: PARAMS,
        actions: &[(20, WRITE), (5, ADD), (25, READ), (1, OPERATE)],
        recovery: &["network jitter=5ms", "param no_leader=120ms", "param spread=200ms", "param election=60ms"],
        settle_ms: Some(3_000),
        ..Workload::DEFAULT
    };
    swarm
}

/// Checks what leaders believe of their followers, and that the cluster converges.
#[derive(Clone, Default)]
struct Leaders {
    /// The run wipes disks, so a leader's belief may be wrong for a while.
    has_wipes: bool,
    wipes: u64,
    /// The losses that a leader noticed: its term, its round and the follower.
    noticed: BTreeSet<(u64, u64, NodeId)>,
    changes: u64,
}

fn leaders(world: &World<Raft>) -> impl Iterator<Item = (NodeId, &State)> {
    world.machines().filter_map(|(node, it)| Some((node, it.state().filter(|state| state.role == Role::Leader)?)))
}

/// A follower whose log differs from its leader's at the match index.
fn overestimated(world: &World<Raft>) -> Option<String> {
    leaders(world).find_map(|(leader, own)| {
        own.progress.iter().find_map(|(node, &Progress { match_index, .. })| {
            let other = world.machine(*node)?.state().filter(|state| state.current_term == own.current_term)?;
            let digest = own.log.digest_at(match_index).filter(|_| other.log.base().index <= match_index)?;
            (other.log.digest_at(match_index) != Some(digest))
                .then(|| format!("{leader:?} believes that the log of {node:?} matches up to {match_index}."))
        })
    })
}

impl Inspector<Raft> for Leaders {
    /// A disk may be wiped only if that is safe: all other nodes are up, have its log and its term, and none campaigns.
    fn allows(&mut self, world: &World<Raft>, action: &Action<Raft>) -> bool {
        let Action::Wipe { node } = action else { return true };
        let Some(own) = world.machine(*node).and_then(|machine| machine.state()) else { return false };
        let (last, digest) = (own.log.last_index(), own.log.last_digest());
        let replaces = |other: &State| {
            let has_log = other.log.digest_at(last) == Some(digest) || other.log.base().index >= last;
            has_log && other.current_term >= own.current_term && matches!(other.role, Role::Follower | Role::Leader)
        };
        let is_safe = own.role != Role::Leader
            && world.machines().all(|(_, machine)| machine.status() == Status::Running)
            && states(world).all(|(other, state)| other == *node || replaces(state));
        self.wipes += u64::from(is_safe);
        is_safe
    }

    fn check_frame(&mut self, here: &Cursor<Raft>) -> Option<String> {
        let replies = here.step()?.replies.iter();
        self.changes += replies.filter(|reply| matches!(reply, (Request::Change(_), Answer::Done(_)))).count() as u64;
        for (_, state) in leaders(here.world()) {
            let lost = state.progress.iter().filter(|(_, progress)| progress.lost_in > 0);
            self.noticed.extend(lost.map(|(node, progress)| (state.current_term, progress.lost_in, *node)));
        }
        match self.noticed.first() {
            _ if self.has_wipes => None,
            Some((.., node)) => Some(format!("A leader believes that {node:?} has lost entries.")),
            None => overestimated(here.world()),
        }
    }

    fn check_end(&mut self, world: &World<Raft>) -> Option<String> {
        overestimated(world).or_else(|| disagreement(world))
    }
}

/// There is one leader, and its members have committed the same.
fn disagreement(world: &World<Raft>) -> Option<String> {
    let all: Vec<&State> = leaders(world).map(|(_, state)| state).collect();
    let [leader] = all[..] else { return Some(format!("There are {} leaders.", all.len())) };
    let committed = |state: &State| (state.commit_index, state.log.digest_at(state.commit_index));
    let mut members = states(world).filter(|(node, _)| leader.membership().contains(*node));
    members.find(|(_, state)| committed(state) != committed(leader)).map(|(node, _)| format!("{node:?} is behind."))
}

fn committed(world: &World<Raft>) -> u64 {
    states(world).map(|(_, state)| state.commit_index).max().unwrap_or(0)
}

fn changing(nodes: u8, rules: &str) -> Swarm {
    let mut swarm = raft(nodes, Profile { actions: (300, 300), ..Profile::BUSY }, rules);
    swarm.workload.actions =
        &[(14, WRITE), (2, ADD), (18, READ), (2, OPERATE), (3, CHANGE), (1, "members {nodes} | {other} at {node}")];
    swarm.workload.spares = 2;
    // A removed node does not show the proof, and may keep entries that are never committed.
    swarm.workload.excluded_properties = &["progress"];
    swarm.workload.ends_with_proof = false;
    swarm
}

fn holds_while_members_change(nodes: u8) {
    let runs = inspect(&changing(nodes, ""), EVENTS, &Leaders::default(), |run| {
        [1, run.world.frame(), committed(&run.world), run.inspector.changes, run.is_undecided.into()]
    });
    let [runs, events, entries, changes, undecided] =
        [0, 1, 2, 3, 4].map(|at| runs.iter().map(|it| it[at]).sum::<u64>());
    let summary = format!("{runs} runs, {events} events, {entries} entries, {changes} changes, {undecided} undecided");
    println!("{summary}");
    assert!(entries > events / 200 && changes > runs && undecided <= runs / 20, "{summary}");
}

#[test]
#[ignore = "slow: plays many runs"]
fn three_nodes_hold_while_members_change() {
    holds_while_members_change(3);
}

#[test]
#[ignore = "slow: plays many runs"]
fn five_nodes_hold_while_members_change() {
    holds_while_members_change(5);
}

#[test]
#[ignore = "slow: plays many runs"]
fn seven_nodes_hold_while_members_change() {
    holds_while_members_change(7);
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_shipped_workload_changes_members_and_its_busy_runs_are_decided() {
    let swarm = swarm("raft", Profile::BUSY);
    let scripts = (0..100).map(|seed| swarm.script(seed)).filter(|script| script.contains(" spawn "));
    let mut changes = 0;
    for script in scripts.take(4) {
        let run = play(&script, Leaders::default()).expect("the script runs");
        assert!(run.violation.is_none() && !run.is_undecided, "{:?}\n{script}", run.violation);
        changes += run.inspector.changes;
    }
    assert!(changes >= 4, "{changes}");
}

/// The node receives old messages before new ones, and catches up in the end despite leader changes.
#[test]
#[ignore = "slow: plays many runs"]
fn a_node_that_loses_its_disk_catches_up() {
    let network = "latency=3ms jitter=20ms loss=3% duplication=20% reordering=50%";
    for nodes in [3, 5] {
        let mut swarm = raft(nodes, Profile { network, pace: "every=2s down={minority}", ..Profile::BUSY }, "");
        swarm.workload.actions = &[(4, WRITE), (1, ADD), (4, READ), (1, OPERATE), (4, "wipe {node}; restart {node}")];
        let inspector = Leaders { has_wipes: true, ..Leaders::default() };
        let runs = inspect(&swarm, EVENTS / 4, &inspector, |run| (run.inspector.wipes, run.inspector.noticed.len()));
        let (wipes, noticed) = runs.iter().fold((0, 0), |sum, run| (sum.0 + run.0 as usize, sum.1 + run.1));
        println!("{} runs, {wipes} wipes, {noticed} noticed", runs.len());
        assert!(wipes > 2 * runs.len() && noticed > runs.len());
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn it_holds_with_slow_disks_drifting_clocks_and_crashes_within_a_step() {
    for nodes in [3, 5] {
        let runs =
            inspect(&raft(nodes, Profile::TIMING, ""), EVENTS / 4, &Leaders::default(), |run| committed(&run.world));
        assert!(runs.iter().sum::<u64>() > 100, "entries committed: {runs:?}");
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn comparisons_are_linearizable_although_requests_are_duplicated() {
    let network = "latency=3ms jitter=20ms loss=3% duplication=20% reordering=50%";
    let mut swarm = raft(3, Profile { network, ..Profile::BUSY }, "");
    swarm.workload.actions = &[(3, CAS), (1, "read r at {node}")];
    inspect(&swarm, EVENTS / 4, &disagreement, |_| ());
    swarm.rules = "-client_sessions".to_owned();
    assert_finds(&swarm, &["linearizability"], 20);
}

#[test]
#[ignore = "slow: plays many runs"]
fn leases_hold_as_long_as_no_node_is_paused() {
    let faults = "crash=4 restart=6 cut=4 heal=2 partition=3 merge=4 drop=2 duplicate=2 delay=2 force=30";
    let profile = Profile { faults, pace: "every=100ms aim=60% down={minority}", ..Profile::BUSY };
    let mut swarm = raft(3, profile, "+lease_read -pre_vote");
    swarm.workload.actions = &[(12, WRITE), (3, ADD), (35, READ), (1, OPERATE)];
    inspect(&swarm, EVENTS / 4, &disagreement, |_| ());
}

/// Voters frequently crash right after voting.
fn restarts(rules: &str) -> Swarm {
    let mut swarm =
        raft(3, Profile { actions: (0, 0), ..Profile::RESTARTS }, &format!("{rules} -pre_vote -leader_stickiness"));
    swarm.workload.params = "heartbeat=40ms no_leader=30ms spread=10ms election=30ms stagger=50ms compact=20 chunk=2";
    swarm
}

/// Message latency exceeds the election timeout.
fn late_votes(rules: &str) -> Swarm {
    let network = "latency=3ms jitter=150ms loss=3% duplication=3% reordering=30%";
    let mut swarm = raft(3, Profile { network, ..Profile::BUSY }, &format!("{rules} -pre_vote -leader_stickiness"));
    swarm.workload.params = "heartbeat=40ms no_leader=40ms spread=20ms election=40ms stagger=50ms compact=20 chunk=2";
    swarm
}

/// Provokes Figure 8 repeatedly: a new leader has no entry of its own term, and entries are sent one at a time.
fn figure_8(rules: &str) -> Swarm {
    let rules = format!("{rules} -no_op -pre_vote -leader_stickiness -batching -pipelining");
    let mut swarm = raft(5, Profile::LEADER_CRASHES, &rules);
    swarm.workload.actions = &[(1, "write x={n} to {node}")];
    // A leader without a no-op commits older entries only with the next request, which the proof makes.
    swarm.workload.excluded_properties = &["progress"];
    swarm
}

fn busy(rules: &str) -> Swarm {
    raft(5, Profile::BUSY, rules)
}

macro_rules! finds {
    ($($name:ident: $swarm:expr, $wanted:expr, $seeds:expr;)+) => {
        $(#[test]
        #[ignore = "slow: plays many runs"]
        fn $name() {
            assert_finds(&$swarm, &$wanted, $seeds);
        })+
    };
}

finds! {
    without_vote_once: busy("-vote_once"), ["election_safety"], 20;
    without_comparing_logs: busy("-log_length_vote -log_term_vote"), ["leader_completeness"], 20;
    without_consistency_check: busy("-consistency_check"), ["leader_completeness", "log_matching"], 20;
    without_client_sessions: busy("-client_sessions"), ["linearizability"], 20;
    without_read_index: busy("-read_index"), ["linearizability"], 20;
    without_durable_log: busy("-durable_log"), ["leader_completeness", "linearizability"], 60;
    without_ignore_stale: raft(5, Profile::STALE_LEADERS, "-ignore_stale"),
        ["log_matching", "leader_completeness", "state_machine_safety", "linearizability"], 60;
    without_durable_vote: restarts("-durable_vote"), ["election_safety"], 60;
    without_check_vote_term: late_votes("-check_vote_term"), ["election_safety"], 60;
    without_own_term_commit: figure_8("-own_term_commit"), ["leader_completeness", "state_machine_safety"], 60;
    without_joint_consensus: changing(3, "-joint_consensus"), ["election_safety", "leader_completeness"], 20;
}

#[test]
#[ignore = "slow: plays many runs"]
fn without_stepping_down_the_cluster_does_not_converge() {
    let mut swarm = busy("-leader_steps_down -check_quorum");
    swarm.workload.ends_with_proof = false;
    let mut violations = (0..60).filter_map(|seed| play(&swarm.script(seed), disagreement)?.violation);
    assert_eq!(violations.next().map(|violation| violation.expected).as_deref(), Some("convergence"));
}

/// Shows that the first rule of each of those tests causes its failure.
#[test]
#[ignore = "slow: plays many runs"]
fn with_the_rule_the_same_runs_hold() {
    for swarm in [busy("-check_quorum"), restarts(""), late_votes("")] {
        inspect(&swarm, 40_000, &disagreement, |_| ());
    }
    assert_holds(&figure_8(""), 6);
}

#[test]
#[ignore = "slow: plays many runs"]
fn a_failure_shrinks_to_a_short_script_that_replays() {
    let script = shrunk(&assert_finds(&raft(3, Profile::BUSY, "-vote_once"), &["election_safety"], 20));
    let scenario = read(&script).expect(&script);
    let played = scenario::play::<Raft>(&scenario, scenario.seed.expect("it has a seed")).expect(&script);
    println!("{script}");
    assert_eq!(played.outcome.status, "broken", "{script}");
    assert!(script.lines().count() < 20, "{script}");
}

/// A cluster that has elected a leader.
fn elected(nodes: &str, rules: &str, seed: u64) -> Cursor<Raft> {
    let script = format!("protocol raft\nnodes {nodes}\nspacing 0ms\nparams {PARAMS}\nrules default {rules}\nrun 2s");
    let played = scenario::play::<Raft>(&read(&script).expect("it is valid"), seed).expect("the script runs");
    played.timeline.here().clone()
}

/// A timer that a lease depends on can be neither fired early nor held.
#[test]
#[ignore = "slow: plays many runs"]
fn a_lease_timer_cannot_be_fired_early_or_held() {
    for (rules, is_measured) in [("+lease_read", true), ("", false)] {
        let mut run = elected("a b c", rules, 1);
        let now_ms = run.world().now_ms();
        let sticky = |world: &World<Raft>| world.timers().find(|(.., timer)| *timer == Timer::Sticky);
        let (due_ms, _, node, timer) = sticky(run.world()).expect("a follower has just heard a leader");
        assert!(due_ms > now_ms);
        let is_set = |world: &World<Raft>| world.timers().any(|pending| (pending.2, pending.3) == (node, timer));
        assert_eq!(run.world().check(&Action::Hold { node, timer }).is_err(), is_measured);
        let fire = Action::Fire { node, timer };
        assert_eq!(run.world().preview(now_ms, &fire).is_none(), is_measured);
        assert!(run.world().preview(due_ms, &fire).is_some(), "a worker is notified when the timer is due");
        run.take(now_ms, fire.clone()).expect("the action can be attempted");
        assert_eq!(is_set(run.world()), is_measured);
        assert!(run.take(due_ms, fire).is_ok() || !is_measured);
        assert!(!is_set(run.world()), "the timer eventually fires");
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn an_aimed_fault_hits_the_leader() {
    let chaos = Chaos { weights: Weights { crash: 1, ..Weights::NONE }, aim: 100, ..Chaos::default() };
    for seed in 0..5 {
        let run = elected("a b c d e", "", seed);
        let (node, _) = leaders(run.world()).next().expect("there is a leader");
        let hit = Faults::new(chaos, seed).next(run.world());
        assert_eq!(hit, Some(Action::Crash { node, cause: CrashCause::Ordered }), "seed {seed}");
    }
}

/// `check::random_run` is public API that is not used elsewhere in the project.
#[test]
#[ignore = "slow: plays many runs"]
fn the_typed_random_run_still_finds_and_shrinks() {
    struct Nobody;
    impl Clients<Raft> for Nobody {
        fn next_ms(&self) -> u64 {
            u64::MAX
        }
        fn next(&mut self, _: &World<Raft>) -> Option<Action<Raft>> {
            None
        }
    }
    let run = |rules| RandomRun {
        start: elected("a b c", rules, 1),
        chaos: Chaos { pause_ms: (5, 50), ..Chaos::default() },
        calm_ms: 2_000,
        frames: 1_000,
        repairs: Vec::new(),
        converge_ms: 1_000,
        must_hold: &|_, _| true,
        disagreement: &disagreement,
    };
    assert_eq!(run("").play(1, &mut Nobody).violation, None);
    let run = run("-vote_once -pre_vote -leader_stickiness");
    let found = (0..20).map(|seed| run.play(seed, &mut Nobody)).find(|report| report.violation.is_some());
    let (plan, violation) = found.map(|report| (report.plan, report.violation)).expect("two nodes lead in one term");
    let shrunk = run.shrink(plan.clone(), &Violation::Property(0), || Nobody);
    assert_eq!((violation, shrunk.violation), (Some(Violation::Property(0)), Some(Violation::Property(0))));
    assert!(shrunk.plan.len() < plan.len());
}
