//! Turns a failing random run into a counterexample: checks that the rule is the cause, and shrinks the run.
//!
//! Switching a rule shifts the timing of everything after it, so one run that holds with the fix can be luck. The fix
//! therefore also has to hold in variations of the run, with other seeds and times.

use std::rc::Rc;

use super::super::config::Counterexample;
use super::super::report::StartState;
use super::super::start_point::{StartPoint, TimedStep, Violation};
use super::cluster::Cluster;
use super::player::Player;
use crate::check::shrink;
use crate::erased::Erased;
use crate::info::{PropertyKind, ProtocolInfo};
use crate::network::SimRng;
use crate::scenario::{measure, read_with};

/// The most replays in one pass of shrinking. A run in epochs has hundreds of lines.
const SHRINK_TRIES_MAX: usize = 750;
/// The waits that shrinking tries between two lines.
const WAITS_MS: [u64; 4] = [100, 1_000, 5_000, 10_000];
/// The most other rules that a counterexample may switch.
const OTHER_RULES_MAX: usize = 4;
/// The variations that are played before and after shrinking.
const VARIATIONS_BEFORE: u64 = 3;
const VARIATIONS_AFTER: u64 = 16;
/// With other rules switched, at least this many variations have to fail without the fix.
const FAILING_VARIATIONS_MIN: usize = 4;
/// The most that a variation delays a line relative to the one before.
const SHIFT_MS_MAX: u64 = 300;
/// The check for races tries waits of up to this many message delays.
const RACE_HOPS_MAX: u64 = 4;
/// An outage has to outlast this many times the usual wait, so that slow recovery is not reported as none.
const OUTAGE_FACTOR: u64 = 3;

type Failing = Option<(Violation, Vec<TimedStep>)>;

#[derive(Clone)]
pub enum Origin {
    /// The index of one of the search's start states.
    Given(usize),
    Generated(Cluster),
}

/// A run as data.
#[derive(Clone)]
pub struct Trial {
    pub origin: Origin,
    pub lines: Vec<TimedStep>,
}

pub struct Found {
    pub counterexample: Counterexample,
    pub start: StartState,
    /// The cluster, if the search generated it and switched other rules in it.
    pub altered: Option<Cluster>,
    pub lines: Vec<TimedStep>,
    pub violation: Violation,
}

impl Found {
    pub fn new(point: &StartPoint<Erased>, start: StartState, lines: Vec<TimedStep>, violation: Violation) -> Self {
        let counterexample = point.counterexample(&lines, violation);
        Self { counterexample, start, altered: None, lines, violation }
    }
}

pub struct Verifier {
    /// Never empty.
    pub starts: Vec<(StartState, Rc<StartPoint<Erased>>)>,
    pub info: ProtocolInfo,
    /// The events of all runs so far.
    pub events: u64,
    /// The cluster that was started last. Shrinking replays many runs on the same one.
    last_started: Option<(Cluster, Rc<StartPoint<Erased>>)>,
}

impl Verifier {
    pub fn new(starts: Vec<(StartState, Rc<StartPoint<Erased>>)>, info: ProtocolInfo) -> Self {
        Self { starts, info, events: 0, last_started: None }
    }

    /// The start state of a run; `None` if it cannot be played.
    pub fn point(&mut self, origin: &Origin) -> Option<Rc<StartPoint<Erased>>> {
        let cluster = match origin {
            Origin::Given(index) => return Some(Rc::clone(&self.starts[*index].1)),
            Origin::Generated(cluster) => cluster,
        };
        if let Some((_, point)) = self.last_started.as_ref().filter(|(last, _)| last == cluster) {
            return Some(Rc::clone(point));
        }
        let point = cluster.start(&self.starts[0].1)?;
        self.last_started = Some((cluster.clone(), Rc::clone(&point)));
        Some(point)
    }

    /// Plays the lines without the fix. Returns the violation of one of the properties, and the lines that led to it.
    pub fn violation(&mut self, point: &StartPoint<Erased>, lines: &[TimedStep], ids: &[&'static str]) -> Failing {
        self.play(Player::new(point, point.timeline.here(), ids), lines)
    }

    fn play(&mut self, mut player: Player<'_>, lines: &[TimedStep]) -> Failing {
        player.take_all(lines);
        player.settle();
        self.events += player.events;
        Some((player.violation?, player.lines))
    }

    /// Whether the lines violate neither the property nor any invariant with the fix. True if there is no fix.
    pub fn holds_with_fix(&mut self, point: &StartPoint<Erased>, lines: &[TimedStep], violation: Violation) -> bool {
        let Some(start) = &point.fixed else { return true };
        let checked =
            start.properties().filter(|(it, _)| it.kind == PropertyKind::Safety || it.id == violation.property);
        let ids: Vec<&'static str> = checked.map(|(property, _)| property.id).collect();
        let mut player = Player::new(point, start, &ids);
        player.take_all(lines);
        let holds_at_end = violation.end_ms.is_none_or(|end_ms| {
            player.run_until(end_ms);
            !player.fails(violation.property)
        });
        if holds_at_end {
            player.settle();
        }
        self.events += player.events;
        holds_at_end && !player.is_stopped()
    }

    /// Whether the fix has an effect on a run: its last frame then comes at another time.
    pub fn differs_with_fix(&mut self, point: &StartPoint<Erased>, played: &Player<'_>) -> bool {
        let Some(mut player) = point.fixed.as_ref().map(|start| Player::new(point, start, &[])) else { return false };
        player.take_all(&played.lines);
        while player.world().frame() < played.world().frame() && player.step(u64::MAX) {}
        self.events += player.events;
        player.world().now_ms() != played.world().now_ms()
    }

    /// Whether the lines violate the property with the fix.
    pub fn fails_with_fix(&mut self, point: &StartPoint<Erased>, lines: &[TimedStep], ids: &[&'static str]) -> bool {
        point.fixed.as_ref().is_some_and(|start| self.play(Player::new(point, start, ids), lines).is_some())
    }

    /// Like [`violation`](Self::violation), but only if the fix prevents it.
    fn blame(&mut self, origin: &Origin, lines: &[TimedStep], property: &'static str) -> Failing {
        let point = self.point(origin)?;
        self.violation(&point, lines, &[property])
            .filter(|(violation, lines)| self.holds_with_fix(&point, lines, *violation))
    }

    /// Shrinks a run that violates the property only without the fix. `None` if it does not stand up to the checks.
    pub fn confirm(&mut self, mut trial: Trial, property: &'static str) -> Option<Found> {
        self.failing_variations(&trial, property, VARIATIONS_BEFORE)?;
        self.shrink_lines(&mut trial, property);
        if let Origin::Generated(cluster) = &trial.origin {
            trial.origin = Origin::Generated(self.shrink_cluster(cluster.clone(), &trial.lines, property)?);
            self.shrink_lines(&mut trial, property);
        }
        let failing = self.failing_variations(&trial, property, VARIATIONS_AFTER)?;
        if matches!(&trial.origin, Origin::Generated(it) if !it.switched.is_empty()) && failing < FAILING_VARIATIONS_MIN
        {
            return None;
        }
        self.shorten_waits(&mut trial, property);
        self.failing_variations(&trial, property, VARIATIONS_BEFORE)?;
        let (violation, lines) = self.blame(&trial.origin, &trial.lines, property)?;
        let point = self.point(&trial.origin)?;
        if !self.is_lasting(&point, &lines, property) || self.is_race(&point, &lines, property) {
            return None;
        }
        let counterexample = point.counterexample(&lines, violation);
        let scenario = read_with(point.scenario.registry(), &counterexample.script, None).ok()?;
        let is_as_declared = measure(&scenario, point.seed).is_ok_and(|measured| measured.is_as_declared);
        let (start, altered) = match trial.origin {
            Origin::Given(index) => (self.starts[index].0.clone(), None),
            Origin::Generated(cluster) => (point.generated(), Some(cluster).filter(|it| !it.switched.is_empty())),
        };
        let names_fix = point.fix.is_empty() || scenario.fix().is_some();
        (is_as_declared && names_fix).then_some(Found { counterexample, start, altered, lines, violation })
    }

    fn shrink_lines(&mut self, trial: &mut Trial, property: &'static str) {
        let lines = std::mem::take(&mut trial.lines);
        trial.lines = shrink(lines, SHRINK_TRIES_MAX, |lines| self.blame(&trial.origin, lines, property).is_some());
    }

    /// Replaces each wait between two lines by a shorter, round one where the run still fails.
    fn shorten_waits(&mut self, trial: &mut Trial, property: &'static str) {
        let start_ms = self.point(&trial.origin).map_or(0, |point| point.scenario.end_ms());
        for index in 0..trial.lines.len() {
            let before_ms = index.checked_sub(1).map_or(start_ms, |before| trial.lines[before].0);
            let wait_ms = trial.lines[index].0.saturating_sub(before_ms);
            for shorter_ms in WAITS_MS.into_iter().filter(|shorter_ms| *shorter_ms < wait_ms) {
                let mut lines = trial.lines.clone();
                lines[index..].iter_mut().for_each(|(at_ms, _)| *at_ms -= wait_ms - shorter_ms);
                if self.blame(&trial.origin, &lines, property).is_some() {
                    trial.lines = lines;
                    break;
                }
            }
        }
        self.shrink_lines(trial, property);
    }

    /// `None` if the other rules are too many, or break the protocol by themselves.
    fn shrink_cluster(&mut self, mut cluster: Cluster, lines: &[TimedStep], property: &'static str) -> Option<Cluster> {
        let info = self.info.clone();
        let mut fails = |cluster: &Cluster| self.blame(&Origin::Generated(cluster.clone()), lines, property).is_some();
        cluster.switched = shrink(cluster.switched.clone(), SHRINK_TRIES_MAX, |it| fails(&cluster.with_switched(it)));
        if cluster.switched.len() > OTHER_RULES_MAX || !(cluster.switched.is_empty() || self.works_with_fix(&cluster)) {
            return None;
        }
        let mut fails = |cluster: &Cluster| self.blame(&Origin::Generated(cluster.clone()), lines, property).is_some();
        while let Some(simpler) = cluster.simpler(&info).into_iter().find(&mut fails) {
            cluster = simpler;
        }
        Some(cluster)
    }

    /// Whether the cluster violates no property at all when it has the fix and is left alone.
    fn works_with_fix(&mut self, cluster: &Cluster) -> bool {
        let ids: Vec<&'static str> = self.info.properties.iter().map(|property| property.id).collect();
        self.point(&Origin::Generated(cluster.clone())).is_some_and(|point| !self.fails_with_fix(&point, &[], &ids))
    }

    /// How many variations of a run fail without the fix; `None` if one fails with it.
    fn failing_variations(&mut self, trial: &Trial, property: &'static str, count: u64) -> Option<usize> {
        let (mut failing, count) = (0, if self.starts[0].1.fix.is_empty() { 0 } else { count });
        for seed in 1..=count {
            let mut variation = trial.clone();
            if let Origin::Generated(cluster) = &mut variation.origin {
                cluster.seed += seed;
            }
            let point = self.point(&variation.origin)?;
            if seed % 2 == 1 {
                // Shorter waits expose a fix that merely wins a race against a fault.
                let (mut rng, mut old_ms, mut new_ms) = (SimRng::new(seed), point.scenario.end_ms() + 1, None);
                for (at_ms, _) in &mut variation.lines {
                    let (before_ms, wait_ms) = (new_ms.unwrap_or(old_ms), at_ms.saturating_sub(old_ms));
                    let (least_ms, most_ms) =
                        if seed % 4 == 1 { (wait_ms, wait_ms + SHIFT_MS_MAX) } else { (0, wait_ms) };
                    old_ms = std::mem::replace(at_ms, before_ms + rng.between(least_ms, most_ms));
                    new_ms = Some(*at_ms);
                }
            }
            if !self.holds_with_fix(&point, &variation.lines, Violation { property, end_ms: None }) {
                return None;
            }
            failing += usize::from(self.violation(&point, &variation.lines, &[property]).is_some());
        }
        Some(failing)
    }

    /// Whether the fix merely wins a race: the property fails with it too if one line comes a few messages earlier or
    /// later. An invariant has to hold at any speed, so there a race counts as a counterexample.
    fn is_race(&mut self, point: &StartPoint<Erased>, lines: &[TimedStep], property: &'static str) -> bool {
        if self.info.properties.iter().any(|it| it.id == property && it.kind == PropertyKind::Safety) {
            return false;
        }
        let latency_ms = point.timeline.world().network().options.latency_ms;
        (1..lines.len()).any(|index| {
            let wait_ms = lines[index].0 - lines[index - 1].0;
            (0..=RACE_HOPS_MAX).any(|hops| {
                let mut lines = lines.to_vec();
                let new_wait_ms = hops * latency_ms + hops.min(1);
                lines[index..].iter_mut().for_each(|(at_ms, _)| *at_ms = *at_ms - wait_ms + new_wait_ms);
                self.fails_with_fix(point, &lines, &[property])
            })
        })
    }

    /// Whether an availability property still fails after a much longer wait. True for other properties.
    fn is_lasting(&mut self, point: &StartPoint<Erased>, lines: &[TimedStep], property: &'static str) -> bool {
        if self.info.properties.iter().any(|it| it.id == property && it.kind != PropertyKind::Availability) {
            return true;
        }
        let ids = [property];
        let mut player = Player::new(point, point.timeline.here(), &ids);
        player.timeout_ms *= OUTAGE_FACTOR;
        self.play(player, lines).is_some()
    }
}
