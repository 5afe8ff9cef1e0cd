//! Validates actions up front, so that applying one cannot fail halfway.

use super::{Action, ActionError, CHAOS_MS_MAX, CLOCK_RANGE, COUNTED_MAX, CrashCause, REPEATS_MAX, Status, World};
use crate::collections::SortedSet;
use crate::model::Model;
use crate::network::{DELAY_MS_MAX, ENVELOPES_MAX, Payload, TRAPS_MAX, Treatment};
use crate::node::{NodeId, ParamSet};

impl<P: Model> World<P> {
    /// Checks whether an action is valid. If it is, applying it cannot fail.
    ///
    /// # Errors
    /// The reason why the action is invalid.
    pub fn check(&self, action: &Action<P>) -> Result<(), ActionError> {
        let machine_of = |node: NodeId| self.machine(node).ok_or(ActionError::NoSuchNode);
        let name_of = |node: NodeId| self.roster.name(node).to_owned();
        let running = |node: NodeId| match machine_of(node)?.status {
            Status::Running => Ok(()),
            Status::Paused => Err(ActionError::Paused(name_of(node))),
            Status::Crashed | Status::Left => Err(ActionError::NotRunning(name_of(node))),
        };
        let timer_of = |node: NodeId, timer: &P::Timer| {
            let timers = &machine_of(node)?.timers;
            timers.get(timer).copied().ok_or_else(|| ActionError::NoSuchTimer(name_of(node)))
        };
        match action {
            Action::Deliver { .. } if self.is_recorded() && self.is_next_recorded(action) => Ok(()),
            Action::Duplicate { .. } if !self.network.has_room() => Err(ActionError::NoRoom(ENVELOPES_MAX)),
            Action::Deliver { envelope } | Action::Drop { envelope } | Action::Duplicate { envelope } => {
                let envelope = self.network.envelope(*envelope).ok_or(ActionError::NoSuchEnvelope)?;
                match action {
                    Action::Deliver { .. } if self.network.waits(envelope) => {
                        Err(ActionError::Paused(name_of(envelope.to)))
                    }
                    Action::Deliver { .. } if self.network.is_held_up(envelope) => {
                        Err(ActionError::OutOfOrder(name_of(envelope.from), name_of(envelope.to)))
                    }
                    Action::Duplicate { .. } if self.network.keeps_order(envelope) => Err(ActionError::NoDuplicates),
                    Action::Drop { .. } if matches!(envelope.content, Payload::Refuse) => {
                        Err(ActionError::OwnWait(name_of(envelope.to)))
                    }
                    _ => Ok(()),
                }
            }
            Action::Delay { envelope, by_ms } => {
                self.network.envelope(*envelope).ok_or(ActionError::NoSuchEnvelope)?;
                if *by_ms > DELAY_MS_MAX { Err(ActionError::TooLate(DELAY_MS_MAX)) } else { Ok(()) }
            }
            Action::Fire { node, timer } => running(*node).and_then(|()| timer_of(*node, timer).map(drop)),
            Action::Hold { node, timer } if P::is_measured(&self.rules, timer) => {
                timer_of(*node, timer)?;
                Err(ActionError::Measured(name_of(*node)))
            }
            Action::Hold { node, timer } => match timer_of(*node, timer)?.held_ms {
                None => Ok(()),
                Some(_) => Err(ActionError::NoSuchTimer(name_of(*node))),
            },
            Action::Release { node, timer } => match timer_of(*node, timer)?.held_ms {
                None => Err(ActionError::NotHeld(name_of(*node))),
                Some(_) => Ok(()),
            },
            Action::Request { node, .. } => match machine_of(*node)?.status {
                Status::Left => Err(ActionError::HasLeft(name_of(*node))),
                _ => Ok(()),
            },
            Action::Pause { node } => running(*node),
            Action::Crash { node, .. } | Action::Leave { node } => match machine_of(*node)?.status {
                Status::Running | Status::Paused => self.check_loss(*node, action),
                Status::Crashed if matches!(action, Action::Leave { .. }) => Ok(()),
                Status::Crashed | Status::Left => Err(ActionError::NotRunning(name_of(*node))),
            },
            Action::Resume { node } => match machine_of(*node)?.status {
                Status::Paused => Ok(()),
                _ => Err(ActionError::NotPaused(name_of(*node))),
            },
            Action::Wipe { node } => machine_of(*node).map(drop),
            Action::Restart { node } | Action::Start { node, .. } => {
                let machine = machine_of(*node)?;
                let (contact, is_truncated) = match action {
                    Action::Start { contact, is_truncated, .. } => (*contact, *is_truncated),
                    _ => (None, false),
                };
                contact.map_or(Ok(()), |contact| machine_of(contact).map(drop))?;
                match (machine.status, machine.is_damaged()) {
                    (Status::Running | Status::Paused, _) => Err(ActionError::Running(name_of(*node))),
                    _ if contact == Some(*node) => Err(ActionError::OneEnd),
                    (_, true) if !is_truncated => Err(ActionError::Damaged(name_of(*node))),
                    (_, false) if is_truncated => Err(ActionError::NotDamaged(name_of(*node))),
                    _ => Ok(()),
                }
            }
            Action::CrashAfter { node, envelopes } => {
                running(*node)?;
                if *envelopes > COUNTED_MAX { Err(ActionError::BadCount) } else { Ok(()) }
            }
            Action::Spare { node } => match machine_of(*node)?.crash_after {
                Some(_) => Ok(()),
                None => Err(ActionError::NothingToSpare(name_of(*node))),
            },
            Action::Corrupt { node, nth } => {
                let machine = machine_of(*node)?;
                if *nth == 0 {
                    Err(ActionError::BadWrites)
                } else if machine.is_damaged() {
                    Err(ActionError::DamagedAlready(name_of(*node)))
                } else if *nth > machine.journal.len() {
                    Err(ActionError::TooFewWrites(name_of(*node), machine.journal.len()))
                } else {
                    Ok(())
                }
            }
            Action::Flush { node } => {
                running(*node)?;
                let has_some = !machine_of(*node)?.flushes.is_empty();
                if has_some { Ok(()) } else { Err(ActionError::NothingToFlush(name_of(*node))) }
            }
            Action::Disk { node, latency_ms } => {
                node.map_or(Ok(()), |node| machine_of(node).map(drop))?;
                if latency_ms.is_some_and(|ms| ms > DELAY_MS_MAX) {
                    Err(ActionError::TooLate(DELAY_MS_MAX))
                } else {
                    Ok(())
                }
            }
            Action::Clock { node, speed } => {
                machine_of(*node)?;
                if CLOCK_RANGE.contains(speed) { Ok(()) } else { Err(ActionError::BadClock) }
            }
            Action::Spawn { name, contact, .. } => {
                self.roster.check(name)?;
                contact.map_or(Ok(()), |contact| machine_of(contact).map(drop))
            }
            Action::Cut { links } | Action::Heal { links } | Action::Link { links, .. } => {
                if let Action::Link { settings, .. } = action {
                    let mut options = self.network.options.clone();
                    settings.iter().try_for_each(|(id, value)| options.set(id, value))?;
                }
                links.iter().try_for_each(|(from, to)| {
                    machine_of(*from)?;
                    machine_of(*to)?;
                    if from == to { Err(ActionError::OneEnd) } else { Ok(()) }
                })
            }
            Action::Trap { trap } => {
                [trap.from, trap.to].into_iter().flatten().try_for_each(|node| machine_of(node).map(drop))?;
                match trap.what {
                    _ if trap.nth.is_some_and(|nth| !(1..=COUNTED_MAX).contains(&nth)) => Err(ActionError::BadCount),
                    Treatment::Duplicate if self.network.has_ordered_links => Err(ActionError::NoDuplicates),
                    Treatment::Delay { by_ms } if by_ms > DELAY_MS_MAX => Err(ActionError::TooLate(DELAY_MS_MAX)),
                    _ if self.network.traps().len() >= TRAPS_MAX => Err(ActionError::TooManyTraps),
                    _ => Ok(()),
                }
            }
            Action::Untrap { kind, link } => {
                [link.0, link.1].into_iter().flatten().try_for_each(|node| machine_of(node).map(drop))?;
                if self.network.has_traps(kind, *link) { Ok(()) } else { Err(ActionError::NoSuchTrap) }
            }
            Action::Chaos { for_ms, .. } => {
                if *for_ms > CHAOS_MS_MAX {
                    Err(ActionError::TooLate(CHAOS_MS_MAX))
                } else {
                    Ok(())
                }
            }
            Action::Calm => self.injector.as_ref().map_or(Err(ActionError::IsCalm), |_| Ok(())),
            Action::InjectNext => self.next_fault().map_or(Err(ActionError::IsCalm), |_| Ok(())),
            Action::Repeat { repeat } if repeat.every_ms == 0 || repeat.count() == 0 => Err(ActionError::BadPeriod),
            Action::Repeat { .. } if self.repeats.len() >= REPEATS_MAX => Err(ActionError::TooManyRepeats),
            Action::Cancel { only } if !self.repeats().any(|repeat| repeat.matches(only.as_ref())) => {
                Err(ActionError::NoSuchRepeat)
            }
            Action::Repeat { .. } | Action::Cancel { .. } | Action::Skip { .. } => Ok(()),
            Action::ParamAt { node, setting } => {
                let machine = machine_of(*node)?;
                let attempt = |setting| machine.own.check_param::<P>(&self.params, setting);
                Ok(setting.as_ref().map_or(Ok(()), attempt)?)
            }
            Action::Partition { groups } => {
                let mut seen = SortedSet::new();
                groups.iter().flatten().try_for_each(|node| {
                    machine_of(*node)?;
                    if seen.insert(*node) { Ok(()) } else { Err(ActionError::InTwoGroups(name_of(*node))) }
                })
            }
            Action::Merge | Action::Follow { .. } | Action::Stall { .. } => Ok(()),
            Action::Switch { rule, .. } => {
                if *rule < P::rule_count(&self.rules) {
                    Ok(())
                } else {
                    Err(ActionError::NoSuchRule)
                }
            }
            Action::Param { id, value } => Ok(P::set_param(&mut self.params.clone(), id, value)?),
            Action::Network { id, value } => Ok(self.network.options.clone().set(id, value)?),
            Action::Settings { settings } => {
                // One setting may limit another.
                let mut world = self.clone();
                // Following a recording would check its next line, which may be this very action.
                world.leave_recording();
                settings.iter().try_for_each(|setting| world.apply(self.now_ms, setting.clone()).map(drop))
            }
        }
    }

    /// Checks that the disk has the writes that a crash is supposed to lose.
    fn check_loss(&self, node: NodeId, action: &Action<P>) -> Result<(), ActionError> {
        let Some(journal) = self.machine(node).map(|machine| &machine.journal) else { return Ok(()) };
        let has_enough = match action {
            Action::Crash { cause: CrashCause::LosingWrites(0) | CrashCause::LosingFlushes(0), .. } => {
                return Err(ActionError::BadWrites);
            }
            Action::Crash { cause: CrashCause::LosingWrites(writes), .. } => *writes <= journal.len(),
            Action::Crash { cause: CrashCause::LosingFlushes(flushes), .. } => journal.writes_of(*flushes).is_some(),
            _ => true,
        };
        if has_enough {
            Ok(())
        } else {
            Err(ActionError::TooFewWrites(self.roster.name(node).to_owned(), journal.len()))
        }
    }
}
