//! Carries out a plan on a running cluster, and writes down what it does as a script. Every run ends by healing all
//! faults and submitting one more command, which brings hidden damage to light.

use consensus_lab_api::node::NodeId;

use super::plan::{Move, Network, Part, Plan, Target, Treatment};
use super::play::{Ended, PROTOCOL, Record, Run, Script, Stage};

const SPACING_MS: u64 = 3;
const ELECTION_MS_MAX: u64 = 3_000;
const NOTE_MS_MAX: u64 = 400;
/// The course's tester submits again after 2 s.
const RETRY_MS: u64 = 3_000;
/// Longer than the adapter's liveness timeouts.
const RECOVERY_MS_MAX: u64 = 45_000;
/// Commands start here, so that none looks like an index or a term.
const FIRST_COMMAND: u64 = 101;
/// A follower that catches up by one entry for each heartbeat is still in time.
const COMMANDS_MAX: u64 = 45;

/// A plan that was carried out.
#[derive(Clone)]
pub struct Trial {
    /// Without the moves that it did not come to, or that did nothing.
    pub plan: Plan,
    pub script: Script,
    pub record: Record,
    /// For each hint, how many of the moves came before it.
    hinted_after: Vec<usize>,
}

impl Trial {
    /// The plan up to one of the hints.
    pub fn up_to_hint(&self, index: usize) -> Plan {
        let recovery = [Move::Heal, Move::Restart, Move::AwaitLeader, Move::Submit { at: Target::Leader, count: 1 }];
        let mut plan = self.plan.clone();
        match self.hinted_after.get(index) {
            Some(count) => plan.moves.truncate(*count),
            None => plan.moves.extend(recovery),
        }
        plan.moves.push(Move::AwaitHint(self.record.hints[index].class));
        plan
    }
}

struct Tester<'a> {
    run: Run<'a>,
    script: Script,
    /// The time of the next action. All that is due before it has happened.
    now_ms: u64,
    /// Nodes with the same number are connected.
    groups: Vec<usize>,
    has_cuts: bool,
    subject: usize,
    next_command: u64,
    /// The lines that end the faults which are in force.
    repairs: Vec<String>,
    moves: Vec<Move>,
    hinted_after: Vec<usize>,
}

fn head(plan: &Plan) -> String {
    let nodes: Vec<String> = (0..plan.nodes).map(|node| format!("s{node}")).collect();
    let network = match plan.network {
        Network::Reliable => "jitter=0ms",
        Network::Reordering => "jitter=12ms reordering=100%",
        Network::Unreliable => "jitter=12ms reordering=100% loss=10%",
    };
    let params = [
        ("stalls", plan.stalls, ""),
        ("snapshot_every", plan.snapshot_every, ""),
        ("call_timeout", plan.call_timeout_ms, "ms"),
    ];
    let params: String =
        params.iter().filter(|it| it.1 > 0).map(|(id, value, unit)| format!(" {id}={value}{unit}")).collect();
    let params = if params.is_empty() { params } else { format!("params    {params}\n") };
    let nodes = nodes.join(" ");
    let seed = plan.seed;
    format!(
        "protocol   {PROTOCOL}\nnodes      {nodes}\nspacing    {SPACING_MS}ms\nnetwork    latency=1ms {network}\n{params}seed       {seed}\n"
    )
}

pub fn carry_out(stage: Stage<'_>, plan: &Plan) -> Trial {
    let script = Script { head: head(plan), lines: Vec::new() };
    let (run, _) = Run::open(stage, &script.head).expect("the adapter has these parameters");
    let groups = vec![0; plan.nodes];
    let mut tester = Tester {
        run,
        script,
        now_ms: 0,
        groups,
        has_cuts: false,
        subject: 0,
        next_command: FIRST_COMMAND,
        repairs: Vec::new(),
        moves: Vec::new(),
        hinted_after: Vec::new(),
    };
    // The record says why a run has ended early.
    _ = tester.play(plan);
    let Tester { moves, script, run, hinted_after, .. } = tester;
    Trial { plan: Plan { moves, ..plan.clone() }, script, record: run.record, hinted_after }
}

impl Tester<'_> {
    fn play(&mut self, plan: &Plan) -> Result<(), Ended> {
        self.wait(SPACING_MS * plan.nodes as u64, |_| false)?;
        for step in &plan.moves {
            self.take_and_keep(*step)?;
        }
        self.recover(plan)
    }

    fn take_and_keep(&mut self, step: Move) -> Result<(), Ended> {
        let before_ms = self.now_ms;
        let lines = self.script.lines.len();
        let taken = self.take(step);
        let is_wait = self.now_ms > before_ms;
        self.hinted_after.resize(self.run.record.hints.len(), self.moves.len() + usize::from(!is_wait));
        // Such a wait may be needed once other moves are gone.
        let is_aim = matches!(step, Move::AwaitLeader | Move::AwaitHint(_)) && self.moves.last() != Some(&step);
        if is_wait || is_aim || self.script.lines.len() > lines {
            self.moves.push(step);
        }
        taken
    }

    fn act(&mut self, line: String) -> Result<(), Ended> {
        if !self.run.stepper.act(self.now_ms, &line) {
            return Ok(());
        }
        self.script.lines.push((self.now_ms, line));
        self.run.see()
    }

    /// Returns whether the awaited frame has come. The next action then precedes the messages that it has sent.
    fn wait(&mut self, ms_max: u64, is_awaited: impl Fn(&Run<'_>) -> bool) -> Result<bool, Ended> {
        self.now_ms += ms_max;
        let has_come = self.run.play_before(self.now_ms, is_awaited)?;
        if has_come {
            self.subject = self.run.notes.0;
            self.now_ms = self.run.stepper.now_ms() + 1;
            self.run.play_before(self.now_ms, |_| false)?;
        }
        Ok(has_come)
    }

    fn is_up(&self, node: usize) -> bool {
        self.run.stepper.is_up(NodeId(node as u16))
    }

    /// The number of running nodes in a node's group.
    fn reach(&self, node: usize) -> usize {
        (0..self.groups.len()).filter(|other| self.groups[*other] == self.groups[node] && self.is_up(*other)).count()
    }

    /// Another node, counted from this one. A plan thus means the same whichever node is elected.
    fn besides(&self, node: usize, pick: usize) -> usize {
        (node + 1 + pick % (self.groups.len() - 1)) % self.groups.len()
    }

    fn node(&self, target: Target) -> usize {
        let elected = &self.run.record.leaders;
        let leader = self.run.leading.last().or(elected.last()).copied().unwrap_or(0);
        match target {
            Target::Leader => leader,
            Target::Former => elected.iter().copied().rfind(|node| *node != leader).unwrap_or(leader),
            Target::Subject => self.subject,
            Target::Other(pick) => self.besides(leader, pick),
        }
    }

    fn connect(&mut self, groups: &[usize]) -> Result<(), Ended> {
        // Each group gets the number of its first node.
        let groups: Vec<usize> = groups.iter().filter_map(|own| groups.iter().position(|it| it == own)).collect();
        if !std::mem::take(&mut self.has_cuts) && groups == self.groups {
            return Ok(());
        }
        let members =
            |group| (0..groups.len()).filter(|node| groups[*node] == group).map(|node| format!(" s{node}")).collect();
        let sides: Vec<String> = (0..groups.len()).filter(|node| groups[*node] == *node).map(members).collect();
        self.groups = groups;
        self.act(if sides.len() == 1 { "merge".to_owned() } else { format!("partition{}", sides.join(" |")) })
    }

    fn take(&mut self, step: Move) -> Result<(), Ended> {
        let nodes = self.groups.len();
        let mut groups = self.groups.clone();
        match step {
            Move::Wait { ms } => self.wait(ms, |_| false).map(drop),
            Move::Await(kind) => {
                let ms_max =
                    if ["Campaigns", "Votes", "Leads"].contains(&kind) { ELECTION_MS_MAX / 2 } else { NOTE_MS_MAX };
                self.wait(ms_max, |run| run.notes.1.contains(&kind)).map(drop)
            }
            Move::AwaitHint(class) => {
                let has_come = |run: &Run<'_>| {
                    run.record
                        .hints
                        .iter()
                        .rev()
                        .take_while(|it| it.frame == run.record.frames)
                        .any(|it| it.class == class)
                };
                self.subject = self.run.notes.0;
                if has_come(&self.run) { Ok(()) } else { self.wait(ELECTION_MS_MAX, has_come).map(drop) }
            }
            Move::AwaitLeader => self.await_leader(),
            Move::Submit { .. } if self.next_command >= FIRST_COMMAND + COMMANDS_MAX => Ok(()),
            Move::Submit { at, count } => self.submit(self.node(at), count),
            Move::Split { node, companions, pick } => {
                let node = self.node(node);
                let mut groups = vec![0; nodes];
                groups[node] = 1;
                for offset in 0..companions {
                    groups[self.besides(node, pick + offset)] = 1;
                }
                self.connect(&groups)
            }
            Move::Pair(one, other) => {
                groups[self.node(one)] = nodes;
                groups[self.node(other)] = nodes;
                self.connect(&groups)
            }
            Move::Isolate(node) => {
                groups[self.node(node)] = nodes;
                self.connect(&groups)
            }
            Move::Rejoin { pick } => {
                let main = groups[(0..nodes).max_by_key(|node| self.reach(*node)).unwrap_or(0)];
                let apart = (0..nodes).map(|offset| (pick + offset) % nodes).find(|node| groups[*node] != main);
                if let Some(node) = apart {
                    groups[node] = main;
                }
                self.connect(&groups)
            }
            Move::Heal => {
                for line in std::mem::take(&mut self.repairs) {
                    self.act(line)?;
                }
                self.connect(&vec![0; nodes])
            }
            Move::Crash(node) if self.is_up(self.node(node)) => self.act(format!("crash s{}", self.node(node))),
            Move::Crash(_) => Ok(()),
            Move::Restart => {
                for node in 0..nodes {
                    if !self.is_up(node) {
                        self.act(format!("restart s{node}"))?;
                    }
                }
                Ok(())
            }
            Move::Trap { what, method, is_reply, node, is_once } => self.trap(what, method, is_reply, node, is_once),
            Move::CutOneWay(from, to) => {
                self.has_cuts |= self.node(from) != self.node(to);
                self.act(format!("cut s{} -> s{}", self.node(from), self.node(to)))
            }
            Move::CrashWithinStep { node, sent } => {
                self.repairs.push(format!("spare s{}", self.node(node)));
                self.act(format!("crash s{} after {sent} messages", self.node(node)))
            }
        }
    }

    fn await_leader(&mut self) -> Result<(), Ended> {
        let nodes = self.groups.len();
        for repair in [Move::Restart, Move::Heal] {
            if (0..nodes).all(|node| self.reach(node) <= nodes / 2) {
                self.take_and_keep(repair)?;
            }
        }
        let has_majority: Vec<bool> = (0..nodes).map(|node| self.reach(node) > nodes / 2).collect();
        let is_led = |run: &Run<'_>| {
            run.leading.last().is_some_and(|node| has_majority[*node] && run.record.leaders.last() == Some(node))
        };
        if !is_led(&self.run) && !self.wait(ELECTION_MS_MAX, is_led)? {
            self.take(Move::Heal)?;
        }
        Ok(())
    }

    fn submit(&mut self, node: usize, count: u64) -> Result<(), Ended> {
        if !self.run.leading.contains(&node) {
            return Ok(());
        }
        let first = self.next_command;
        let last = self.next_command + count - 1;
        self.next_command += count;
        self.act(if count == 1 {
            format!("submit {first} at s{node}")
        } else {
            format!("submit {first}..{last} at s{node}")
        })
    }

    fn trap(
        &mut self,
        what: Treatment,
        method: usize,
        is_reply: bool,
        node: Option<Target>,
        is_once: bool,
    ) -> Result<(), Ended> {
        let kinds = self.run.stage.cx.registry.info(PROTOCOL).map_or(&[][..], |info| info.kinds);
        // The adapter lists each method with its reply.
        let methods = kinds.as_chunks::<2>().0;
        let busiest = methods.iter().find(|[request, _]| method.is_multiple_of(2) && request.contains("Append"));
        let Some([request, reply]) = busiest.or(methods.get(method / 2 % methods.len().max(1))) else { return Ok(()) };
        let node = node.map_or_else(|| "any".to_owned(), |node| format!("s{}", self.node(node)));
        let (kind, link) =
            if is_reply { (reply, format!("{node} -> any")) } else { (request, format!("any -> {node}")) };
        // Two delays of one reply would add up to more than the course's.
        let repair = format!("pass every {kind} any -> any");
        if self.repairs.contains(&repair) {
            self.act(repair)?;
        } else {
            self.repairs.push(repair);
        }
        let messages = format!("{} {kind} {link}", if is_once { "next" } else { "every" });
        self.act(match what {
            Treatment::Drop => format!("drop {messages}"),
            Treatment::Duplicate => format!("duplicate {messages}"),
            Treatment::Delay { by_ms } => format!("delay {messages} by {by_ms}ms"),
        })
    }

    fn recover(&mut self, plan: &Plan) -> Result<(), Ended> {
        self.take(Move::Heal)?;
        self.take(Move::Restart)?;
        if plan.network != Network::Reliable {
            self.act("network jitter=0ms reordering=0% loss=0%".to_owned())?;
        }
        if plan.stalls > 0 {
            self.act("param stalls=0".to_owned())?;
        }
        self.run.has_liveness = true;
        let is_settled = |run: &Run<'_>| run.stepper.is_settled();
        if !self.wait(RETRY_MS, is_settled)? {
            // Real timers are not exact, so no servers split their votes for ever by keeping in step.
            self.act("param stalls=2".to_owned())?;
        }
        if self.run.stage.scope.part == Part::Elections {
            return self.wait(RECOVERY_MS_MAX, is_settled).map(drop);
        }
        let accepted = self.run.accepted;
        let elections = self.run.record.leaders.len();
        self.submit(self.node(Target::Leader), 1)?;
        // A new leader owes nothing for the commands that an earlier one has accepted.
        let is_done = |run: &Run<'_>| run.accepted > accepted && run.stepper.is_settled();
        if self.wait(RETRY_MS, is_done)? && self.run.record.leaders.len() == elections {
            return Ok(());
        }
        let accepted = self.run.accepted;
        self.act(format!("every {RETRY_MS}ms submit 900{{n}} at leader"))?;
        let has_recovered = self.wait(RECOVERY_MS_MAX, |run| run.accepted > accepted && run.stepper.is_settled())?;
        self.run.record.is_undecided = !has_recovered;
        Ok(())
    }
}
