//! What the tests with random runs have in common: a subject and a seed come in, `check::random_run` plays them, and
//! what broke is told as a script.

use std::fmt::Write;

use consensus_lab::check::Intervention;
pub use consensus_lab::check::random_run::Crowd;
use consensus_lab::check::random_run::{RandomRun, Violation};
use consensus_lab::node::{Finding, NodeId, Property, Protocol};
use consensus_lab::scenario::{Scenario, read, write_action};
use consensus_lab::schedule::Chaos;
use consensus_lab::timeline::Cursor;
use consensus_lab::view::Exhibit;
use consensus_lab::world::{Action, World};

const NAMES: [&str; 9] = ["a", "b", "c", "d", "e", "f", "g", "h", "i"];
/// That the nodes agree once they are left alone: no property of a protocol, since it holds only in the end.
pub const AGREEMENT: &str = "agreement";

/// A word and its value.
pub type Pair = (&'static str, &'static str);
/// The property that broke first, and why.
pub type Broken = (&'static str, String);

/// A course that runs take: who runs, what befalls them, and for how long.
#[derive(Clone, Debug)]
pub struct Course {
    pub nodes: usize,
    /// Nodes that come after them, through the first.
    pub spares: usize,
    /// Between two starts.
    pub spacing_ms: u64,
    /// Rules that are switched, `+id` on and `-id` off.
    pub rules: &'static [&'static str],
    pub params: Vec<Pair>,
    pub network: Vec<Pair>,
    pub chaos: Chaos,
    /// Nothing befalls the nodes before.
    pub calm_ms: u64,
    /// So many frames later all faults are mended.
    pub frames: u64,
    /// How long a network without faults has until its nodes agree.
    pub settles_ms: u64,
}

/// A protocol in one setting.
pub trait Subject {
    type P: Exhibit;
    type Crowd: Crowd<Self::P>;

    fn course(&self) -> Course;
    fn crowd(&self, seed: u64) -> Self::Crowd;

    /// Whether a property must hold while faults go on, too.
    fn holds_always(&self, _property: &Property<Self::P>) -> bool {
        true
    }

    /// Whether a property must hold once a network without faults has had its time.
    fn holds_in_the_end(&self, _property: &Property<Self::P>) -> bool {
        true
    }

    /// What is done besides mending before the nodes are left alone.
    fn repairs(&self) -> Vec<Action<Self::P>> {
        Vec::new()
    }

    /// In what nodes do not agree that were left alone for long enough.
    fn disagreement(&self, world: &World<Self::P>) -> Option<String>;
}

/// What came of a run.
pub struct Outcome<S: Subject> {
    /// Where it ended.
    pub run: Cursor<S::P>,
    pub crowd: S::Crowd,
    pub broken: Option<Broken>,
    violation: Option<Violation>,
    plan: Vec<Intervention<S::P>>,
}

impl<S: Subject> Outcome<S> {
    pub fn frames(&self) -> u64 {
        self.run.world().frame()
    }

    /// The states of those that run.
    pub fn states(&self) -> impl Iterator<Item = &<S::P as Protocol>::State> {
        states(self.run.world()).map(|(_, state)| state)
    }
}

/// The nodes that run, with their states.
pub fn states<P: Protocol>(world: &World<P>) -> impl Iterator<Item = (NodeId, &P::State)> {
    world.machines().filter_map(|(node, machine)| Some((node, machine.state()?)))
}

/// So many events are run, unless the environment says otherwise.
pub fn events(usual: u64) -> u64 {
    std::env::var("CONSENSUS_LAB_EVENTS").ok().and_then(|events| events.parse().ok()).unwrap_or(usual)
}

/// Runs seed after seed until there were so many events; nothing may break. Each outcome is looked at.
pub fn nothing_breaks<S: Subject>(subject: &S, events: u64, look: &mut dyn FnMut(&Outcome<S>)) {
    let mut done = 0;
    for seed in 0.. {
        if done >= events {
            return;
        }
        let outcome = run(subject, seed);
        assert!(outcome.broken.is_none(), "\n{}\n", told(subject, seed, &outcome));
        done += outcome.frames();
        look(&outcome);
    }
}

/// Runs a subject with the faults and the crowd of a seed.
pub fn run<S: Subject>(subject: &S, seed: u64) -> Outcome<S> {
    let mut crowd = subject.crowd(seed);
    let report = with_run(subject, seed, |run| run.play(seed ^ 0xfa17, &mut crowd));
    let broken = report.violation.as_ref().map(|violation| explain(&report.end, violation));
    Outcome { run: report.end, crowd, broken, violation: report.violation, plan: report.plan }
}

/// The nodes have started, or are about to.
pub fn open<S: Subject>(subject: &S, seed: u64) -> Cursor<S::P> {
    let course = subject.course();
    let scenario: Scenario = read(&head::<S>(&course, seed)).expect("the head of the script is right");
    let mut run = Cursor::begin(scenario.beginning(seed).expect("the script was read with this protocol"));
    for (place, name) in NAMES.iter().take(course.nodes + course.spares).enumerate() {
        let line = if place == 0 { format!("spawn {name}") } else { format!("spawn {name} through {}", NAMES[0]) };
        let spawn = scenario.read_line(run.world(), &line).expect("the line is right");
        run.take(course.spacing_ms * place.min(course.nodes) as u64, spawn).expect("the name is free");
    }
    run
}

fn with_run<S: Subject, T>(subject: &S, seed: u64, work: impl FnOnce(&RandomRun<'_, S::P>) -> T) -> T {
    let Course { chaos, calm_ms, frames, settles_ms, .. } = subject.course();
    work(&RandomRun {
        start: open(subject, seed),
        chaos,
        calm_ms,
        frames,
        settles_ms,
        repairs: subject.repairs(),
        must_hold: &|property, is_end| {
            if is_end { subject.holds_in_the_end(property) } else { subject.holds_always(property) }
        },
        disagreement: &|world| subject.disagreement(world),
    })
}

fn explain<P: Exhibit>(run: &Cursor<P>, violation: &Violation) -> Broken {
    let place = match violation {
        Violation::Agreement(why) => return (AGREEMENT, why.clone()),
        Violation::Property(place) => *place,
    };
    let words = match &run.standings()[place].finding {
        Finding::Broken { why, .. } | Finding::Unchecked { why } => P::explain(why, NodeId(0), run.world().roster()),
        Finding::Holds => "It holds.".to_owned(),
    };
    (P::properties()[place].id, words)
}

/// Strikes interventions as long as the same property still breaks, and tells the rest as a script.
pub fn told<S: Subject>(subject: &S, seed: u64, outcome: &Outcome<S>) -> String {
    let Some(violation) = &outcome.violation else { return "nothing broke".to_owned() };
    let report = with_run(subject, seed, |run| run.shrink(outcome.plan.clone(), violation, || subject.crowd(seed)));
    let (property, why) = explain(&report.end, report.violation.as_ref().unwrap_or(violation));
    let mut script = format!("title      Seed {seed} breaks {property}\n{}", head::<S>(&subject.course(), seed));
    let (mut run, end_ms) = (open(subject, seed), report.end.world().now_ms());
    for Intervention { at_ms, action } in report.plan.into_iter().chain(report.repairs) {
        while at_ms > 0 && run.go_on(at_ms - 1) {}
        let _ = writeln!(script, "at {at_ms}ms {}", write_action(run.world(), &action));
        let _ = run.take(at_ms, action);
    }
    let is_property = S::P::properties().iter().any(|known| known.id == property);
    let expected = if is_property { format!("expect     property {property}   # {why}") } else { format!("# {why}") };
    let _ = write!(script, "run        {end_ms}ms\n{expected}");
    script
}

/// The lines with which a script begins.
fn head<S: Subject>(course: &Course, seed: u64) -> String {
    let words = |pairs: &[Pair]| pairs.iter().map(|(id, value)| format!("{id}={value}")).collect::<Vec<_>>().join(" ");
    let lines = [
        ("protocol", S::P::KEY.to_owned()),
        ("nodes", NAMES[..course.nodes].join(" ")),
        ("spacing", format!("{}ms", course.spacing_ms)),
        ("seed", seed.to_string()),
        ("rules", course.rules.join(" ")),
        ("params", words(&course.params)),
        ("network", words(&course.network)),
    ];
    let mut head = String::new();
    for (key, value) in lines.into_iter().filter(|(_, value)| !value.is_empty()) {
        let _ = writeln!(head, "{key:<10} {value}");
    }
    for spare in NAMES.iter().skip(course.nodes).take(course.spares) {
        let _ = writeln!(head, "at {}ms spawn {spare} through {}", course.spacing_ms * course.nodes as u64, NAMES[0]);
    }
    head
}
