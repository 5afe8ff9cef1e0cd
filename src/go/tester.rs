//! Carries out a plan on a running cluster, and writes down what it does as a script. Every run ends by healing all
//! faults and submitting one more command or reading each key, which brings hidden damage to light.

use std::cell::Cell;

use consensus_lab_api::node::NodeId;

use crate::clerks::Clerks;
use crate::links::{Links, Tie};
use crate::plan::{Methods, Move, Network, Plan, Target, Treatment};
use crate::play::{Ended, Record, Run, Script, Stage, clerk_name};
use crate::scope::{Part, Scope};

const SPACING_MS: u64 = 3;
const ELECTION_MS_MAX: u64 = 3_000;
const NOTE_MS_MAX: u64 = 400;
/// The course's tester submits again after 2 s.
const RETRY_MS: u64 = 3_000;
/// Longer than the adapter's liveness timeouts.
const RECOVERY_MS_MAX: u64 = 45_000;
/// Commands start here, so that none looks like an index or a term.
const FIRST_COMMAND: u64 = 101;
/// A follower that catches up by one entry for each heartbeat needs about half of the time that it has.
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
        plan.moves.push(Move::AwaitHint(self.record.hints[index].class()));
        plan
    }
}

struct Tester<'a> {
    run: Run<'a>,
    script: Script,
    /// The time of the next action. All that is due before it has happened.
    now_ms: u64,
    links: Links,
    /// The lines that have last set the links.
    link_lines: Vec<String>,
    clerks: Clerks,
    has_cuts: bool,
    subject: usize,
    next_command: u64,
    /// The lines that end the faults which are in force.
    repairs: Vec<String>,
    moves: Vec<Move>,
    hinted_after: Vec<usize>,
}

/// The script's lines before its actions.
pub fn head(scope: Scope, plan: &Plan) -> String {
    let nodes: Vec<String> =
        (0..plan.nodes).map(|node| format!("s{node}")).chain((0..plan.clerks).map(clerk_name)).collect();
    let network = if plan.network == Network::Reliable { "jitter=0ms" } else { "jitter=12ms reordering=100%" };
    let params = [
        ("loss", if plan.network >= Network::Unreliable { 10 } else { 0 }, ""),
        ("slow_replies", if plan.network == Network::Slow { 30 } else { 0 }, ""),
        ("stalls", plan.stalls, ""),
        ("last_stall", plan.last_stall_ms, "ms"),
        ("snapshot_every", plan.snapshot_every, ""),
        ("maxraftstate", plan.max_raft_state, ""),
        ("late_applies", plan.late_applies, ""),
        ("call_timeout", plan.call_timeout_ms, "ms"),
    ];
    let params: String =
        params.iter().filter(|it| it.1 > 0).map(|(id, value, unit)| format!(" {id}={value}{unit}")).collect();
    let params = if params.is_empty() { params } else { format!("params    {params}\n") };
    let nodes = nodes.join(" ");
    let seed = plan.seed;
    let protocol = scope.protocol();
    format!(
        "protocol   {protocol}\nnodes      {nodes}\nspacing    {SPACING_MS}ms\nnetwork    latency=1ms {network}\n{params}seed       {seed}\n"
    )
}

pub fn carry_out(stage: Stage<'_>, plan: &Plan) -> Trial {
    let script = Script { head: head(stage.scope, plan), lines: Vec::new() };
    let (run, _) = Run::open(stage, &script.head).expect("the adapter has these parameters");
    let has_versions = stage.built.service.as_ref().is_some_and(|service| service.has_versions);
    let links = Links::whole(plan.nodes, plan.clerks);
    let mut tester = Tester {
        run,
        script,
        now_ms: 0,
        link_lines: links.lines(),
        links,
        clerks: Clerks::new(plan.clerks, plan.keys, has_versions, plan.seed),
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
        self.wait(SPACING_MS * (plan.nodes + plan.clerks) as u64, |_| false)?;
        for step in &plan.moves {
            self.take_and_keep(*step)?;
        }
        self.recover(plan)
    }

    fn take_and_keep(&mut self, step: Move) -> Result<(), Ended> {
        let before_ms = self.now_ms;
        let lines = self.script.lines.len();
        let state = (self.links.clone(), self.clerks.backlog, self.has_cuts);
        let taken = self.take(step);
        let has_effect =
            self.script.lines.len() > lines || state != (self.links.clone(), self.clerks.backlog, self.has_cuts);
        let is_wait = self.now_ms > before_ms;
        self.hinted_after.resize(self.run.record.hints.len(), self.moves.len() + usize::from(!is_wait));
        // Such a wait may be needed once other moves are gone.
        let is_aim = matches!(step, Move::AwaitLeader | Move::AwaitHint(_)) && self.moves.last() != Some(&step);
        if is_wait || is_aim || has_effect {
            self.moves.push(step);
        }
        taken
    }

    fn act(&mut self, line: String) -> Result<(), Ended> {
        self.write_links()?;
        self.act_now(line)
    }

    fn act_now(&mut self, line: String) -> Result<(), Ended> {
        if !self.run.stepper.act(self.now_ms, &line) {
            return Ok(());
        }
        self.script.lines.push((self.now_ms, line));
        self.run.see()
    }

    /// Returns whether the awaited frame has come. The next action then precedes the messages that it has sent.
    fn wait(&mut self, ms_max: u64, is_awaited: impl Fn(&Run<'_>) -> bool) -> Result<bool, Ended> {
        let end_ms = self.now_ms + ms_max;
        self.write_links()?;
        let subject = Cell::new(None);
        let has_come = |run: &Run<'_>| {
            if subject.get().is_none() && is_awaited(run) {
                subject.set(Some(run.notes.0));
            }
            subject.get().is_some()
        };
        while subject.get().is_none() {
            self.work_off_backlog()?;
            let answers = self.run.record.answers.len();
            let frees_clerk = |run: &Run<'_>| self.clerks.backlog > 0 && run.record.answers.len() > answers;
            if !self.run.play_before(end_ms, |run| has_come(run) || frees_clerk(run))? {
                self.now_ms = end_ms;
                return Ok(false);
            }
            self.now_ms = self.run.stepper.now_ms() + 1;
            // The rest of this millisecond may have the awaited frame.
            self.run.play_before(self.now_ms, |run| {
                has_come(run);
                false
            })?;
        }
        // A move can aim only at a server.
        self.subject =
            subject.get().filter(|node| *node < self.links.groups.len()).unwrap_or(self.node(Target::Leader));
        Ok(true)
    }

    fn work_off_backlog(&mut self) -> Result<(), Ended> {
        self.clerks.see(&self.run.record.answers);
        while let Some(line) = self.clerks.next_of_backlog() {
            self.act(line)?;
        }
        Ok(())
    }

    /// Returns whether all clerks have become idle.
    fn await_answers(&mut self, ms_max: u64) -> Result<bool, Ended> {
        let end_ms = self.now_ms + ms_max;
        loop {
            self.work_off_backlog()?;
            if self.clerks.open_count() == 0 || self.now_ms >= end_ms {
                return Ok(self.clerks.open_count() == 0);
            }
            let answers = self.run.record.answers.len();
            self.wait(end_ms - self.now_ms, |run| run.record.answers.len() > answers)?;
        }
    }

    /// Gives a clerk the request that `line` makes, unless the plan has no such clerk.
    fn ask(&mut self, clerk: usize, line: impl FnOnce(&mut Clerks) -> Option<String>) -> Result<(), Ended> {
        self.clerks.see(&self.run.record.answers);
        if clerk >= self.clerks.count() {
            return Ok(());
        }
        line(&mut self.clerks).map_or(Ok(()), |line| self.act(line))
    }

    fn is_up(&self, node: usize) -> bool {
        self.run.stepper.is_up(NodeId(node as u16))
    }

    /// The number of running nodes in a node's group.
    fn reach(&self, node: usize) -> usize {
        (0..self.links.groups.len())
            .filter(|other| self.links.groups[*other] == self.links.groups[node] && self.is_up(*other))
            .count()
    }

    /// Another node, counted from this one. A plan thus means the same whichever node is elected.
    fn besides(&self, node: usize, pick: usize) -> usize {
        (node + 1 + pick % (self.links.groups.len() - 1)) % self.links.groups.len()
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

    /// The lines follow before anything else happens, so that several changes at one time need them only once.
    fn connect(&mut self, links: Links) {
        self.links = links;
        if std::mem::take(&mut self.has_cuts) {
            self.link_lines.clear();
        }
    }

    fn write_links(&mut self) -> Result<(), Ended> {
        let lines = self.links.lines();
        if lines == self.link_lines {
            return Ok(());
        }
        self.link_lines.clone_from(&lines);
        lines.into_iter().try_for_each(|line| self.act_now(line))
    }

    fn regroup(&mut self, groups: &[usize]) {
        // Each group gets the number of its first node, which leaves the higher numbers for new ones.
        let groups = groups.iter().filter_map(|own| groups.iter().position(|it| it == own)).collect();
        self.connect(Links { groups, ties: self.links.ties.clone() });
    }

    fn take(&mut self, step: Move) -> Result<(), Ended> {
        let nodes = self.links.groups.len();
        let mut groups = self.links.groups.clone();
        match step {
            Move::Wait { ms } => self.wait(ms, |_| false).map(drop),
            Move::Await(kind) => {
                let ms_max = if ["Campaigns", "Votes", "Leads", "Returns"].contains(&kind) {
                    ELECTION_MS_MAX / 2
                } else {
                    NOTE_MS_MAX
                };
                self.wait(ms_max, |run| run.notes.1.contains(&kind)).map(drop)
            }
            Move::AwaitHint(class) => {
                let has_come = |run: &Run<'_>| {
                    run.record
                        .hints
                        .iter()
                        .rev()
                        .take_while(|it| it.frame == run.record.frames)
                        .any(|it| it.class() == class)
                };
                self.subject = self.run.notes.0.min(nodes - 1);
                if has_come(&self.run) { Ok(()) } else { self.wait(ELECTION_MS_MAX, has_come).map(drop) }
            }
            Move::AwaitLeader => self.await_leader(),
            Move::AwaitAnswers => self.await_answers(ELECTION_MS_MAX).map(drop),
            Move::Ask { clerk, verb } => self.ask(clerk, |clerks| clerks.ask(clerk, verb)),
            Move::Fill { clerk, count } => self.ask(clerk, |clerks| clerks.fill(clerk, count)),
            Move::Tie { clerk, node } => {
                let mut links = self.links.clone();
                if let Some(tie) = links.ties.get_mut(clerk) {
                    *tie = node.map_or(Tie::Cut, |node| Tie::With(self.node(node)));
                }
                self.connect(links);
                Ok(())
            }
            Move::Submit { count, .. } if self.clerks.count() > 0 => {
                self.clerks.backlog += count;
                self.work_off_backlog()
            }
            Move::Submit { .. } if self.next_command >= FIRST_COMMAND + COMMANDS_MAX => Ok(()),
            Move::Submit { at, count } => self.submit(self.node(at), count),
            Move::Split { node, companions, pick } => {
                let node = self.node(node);
                let mut groups = vec![0; nodes];
                groups[node] = 1;
                for offset in 0..companions {
                    groups[self.besides(node, pick + offset)] = 1;
                }
                self.regroup(&groups);
                Ok(())
            }
            Move::Pair(one, other) => {
                groups[self.node(one)] = nodes;
                groups[self.node(other)] = nodes;
                self.regroup(&groups);
                Ok(())
            }
            Move::Isolate(node) => {
                groups[self.node(node)] = nodes;
                self.regroup(&groups);
                Ok(())
            }
            Move::Rejoin { pick } => {
                let main = groups[(0..nodes).max_by_key(|node| self.reach(*node)).unwrap_or(0)];
                let apart = (0..nodes).map(|offset| (pick + offset) % nodes).find(|node| groups[*node] != main);
                if let Some(node) = apart {
                    groups[node] = main;
                }
                self.regroup(&groups);
                Ok(())
            }
            Move::Heal => {
                for line in std::mem::take(&mut self.repairs) {
                    self.act(line)?;
                }
                self.connect(Links::whole(nodes, self.clerks.count()));
                Ok(())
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
            Move::Trap { what, methods, is_reply, node, is_once } => self.trap(what, methods, is_reply, node, is_once),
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
        let nodes = self.links.groups.len();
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

    /// The kinds of the request and the reply of one of these methods.
    fn kinds(&self, methods: Methods) -> Option<[&'static str; 2]> {
        let Stage { registry, scope, built, .. } = self.run.stage;
        let is_of_service = |kind: &str| built.service.iter().flat_map(|it| &it.methods).any(|method| method == kind);
        let (pick, usual) = match methods {
            Methods::Raft(pick) => (pick, "Append"),
            Methods::Service(pick) => (pick, "Put"),
        };
        // The adapter lists each method with its reply, and then its own two kinds.
        let (_, all) = registry.info(scope.protocol())?.kinds.as_chunks::<2>().0.split_last()?;
        let all: Vec<_> = all
            .iter()
            .filter(|[request, _]| is_of_service(request) == matches!(methods, Methods::Service(_)))
            .collect();
        let busiest = all.iter().find(|[request, _]| pick.is_multiple_of(2) && request.contains(usual));
        busiest.or(all.get(pick / 2 % all.len().max(1))).map(|kinds| **kinds)
    }

    fn trap(
        &mut self,
        what: Treatment,
        methods: Methods,
        is_reply: bool,
        node: Option<Target>,
        is_once: bool,
    ) -> Result<(), Ended> {
        let Some([request, reply]) = self.kinds(methods) else { return Ok(()) };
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
        self.write_links()?;
        if plan.network != Network::Reliable {
            self.act("network jitter=0ms reordering=0%".to_owned())?;
        }
        let params = [
            (plan.network >= Network::Unreliable, " loss=0"),
            (plan.network == Network::Slow, " slow_replies=0"),
            (plan.stalls > 0, " stalls=0"),
            (plan.late_applies > 0, " late_applies=0"),
        ];
        let params: String = params.iter().filter(|(is_set, _)| *is_set).map(|(_, param)| *param).collect();
        if !params.is_empty() {
            self.act(format!("param{params}"))?;
        }
        self.run.has_liveness = true;
        let is_settled = |run: &Run<'_>| run.stepper.is_settled();
        if !self.wait(RETRY_MS, is_settled)? {
            // Real timers are not exact, so no servers split their votes for ever by keeping in step.
            self.act("param stalls=2".to_owned())?;
        }
        if self.clerks.count() > 0 {
            return self.read_keys(plan);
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

    /// The open requests have to be answered before any new one can help them along.
    fn read_keys(&mut self, plan: &Plan) -> Result<(), Ended> {
        self.clerks.backlog = 0;
        let mut is_answered = self.await_answers(RECOVERY_MS_MAX)?;
        for key in 0..plan.keys {
            if is_answered {
                self.ask(0, |clerks| Some(clerks.read(0, key)))?;
                is_answered = self.await_answers(RECOVERY_MS_MAX)?;
            }
        }
        let is_settled = |run: &Run<'_>| run.stepper.is_settled();
        self.run.record.is_undecided =
            !(is_answered && (is_settled(&self.run) || self.wait(RECOVERY_MS_MAX, is_settled)?));
        Ok(())
    }
}
