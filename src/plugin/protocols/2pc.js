// Two- and three-phase commit of one transaction, after chapter 7 of Bernstein, Hadzilacos and Goodman, "Concurrency
// Control and Recovery in Database Systems" (1987). Every node is a participant, and the first is also the coordinator.
//
// A participant's status goes from working through prepared (it has voted yes) and, with three phases, precommitted to
// committed; or it ends as aborted. `phase` is what a node that coordinates is waiting for. `stretch` is the
// factor by which its timeout has grown.

const STRETCH_MAX = 8;
/** What a client that asks again to commit is told, by the coordinator's status. */
const COMMIT_OUTCOMES = { prepared: 'unknown', precommitted: 'unknown', committed: 'done', aborted: 'failed' };

const isDecided = ({ status }) => status === 'committed' || status === 'aborted';
const isUncertain = ({ status }) => status === 'prepared' || status === 'precommitted';

function decide(ctx, s, outcome, why) {
  if (isDecided(s)) return;
  s.status = outcome;
  if (ctx.rules.log_decision) ctx.save({ status: outcome });
  ctx.note(`${outcome === 'committed' ? 'commits' : 'aborts'}${why ? `: ${why}` : ''}`, {
    importance: 'major',
    column: 'status',
  });
  if (s.phase) ctx.broadcast('Decision', { outcome });
  if (s.request) ctx.reply(s.request, outcome, outcome === 'committed' ? 'done' : 'failed');
  Object.assign(s, { phase: null, votes: [], request: null });
  ctx.cancelTimer('timeout');
}

/** The body of a coordinator's message, which tells the others how long it waits. */
const stretchOf = ({ stretch }) => (stretch > 1 ? { stretch } : {});

/** Starts a phase as the coordinator. */
function coordinate(ctx, s, phase, kind) {
  Object.assign(s, { phase, votes: [] });
  ctx.setTimer('timeout', s.stretch * ctx.params.timeout);
  ctx.tellAll(kind, stretchOf(s));
}

/** Asks for the votes again, and waits once more for as long as it has waited so far. */
function waitLonger(ctx, s) {
  ctx.setTimer('timeout', s.stretch * ctx.params.timeout);
  s.stretch *= 2;
  ctx.note('asks again: it lacks a yes vote');
  ctx.broadcast('Prepare', stretchOf(s));
}

/** Waits for the coordinator. With three phases later nodes wait longer, so that the first one alive takes over. */
function wait(ctx, s) {
  const turns = ctx.params.phases === 3 ? 1 + 2 * ctx.nodes.indexOf(ctx.me) : 2;
  if (!s.phase) ctx.setTimer('timeout', turns * ctx.params.timeout);
}

/** Starts to wait again after a coordinator's message. It takes over only after `stretch` timeouts in a row. */
function follow(ctx, s, { stretch = 1 }) {
  if (ctx.params.phases === 3) Object.assign(s, { stretch: Math.max(s.stretch, stretch), timeouts: 0 });
  wait(ctx, s);
}

/** Counts a reply to the current phase, and returns how many there are. */
function count(s, phase, from) {
  if (s.phase !== phase || s.votes.includes(from)) return 0;
  s.votes = [...s.votes, from].sort();
  return s.votes.length;
}

function precommit(ctx, s, why) {
  ctx.note(`announces that it will commit: ${why}`, { importance: 'key', column: 'status' });
  coordinate(ctx, s, 'acks', 'PreCommit');
}

const recovers = (ctx, s) => ctx.rules.recover_together && ctx.params.phases === 3 && s.hasRestarted && isUncertain(s);

const on = {
  // Asks for a vote. A node that votes yes gives up its right to abort.
  Prepare(ctx, s, message, from) {
    if (s.status === 'aborted') return ctx.tell(from, 'No');
    if (s.status === 'working') {
      s.status = 'prepared';
      if (ctx.rules.log_vote) ctx.save({ status: s.status });
      ctx.note('votes yes');
      follow(ctx, s, message);
    } else if (message.stretch > s.stretch && ctx.params.phases === 3 && isUncertain(s)) follow(ctx, s, message);
    ctx.tell(from, 'Yes');
  },
  // A vote to commit.
  Yes(ctx, s, _message, from) {
    if (count(s, 'votes', from) < (ctx.rules.unanimity ? ctx.nodes.length : ctx.majority)) return;
    const why = `it has the yes votes of ${s.votes.join(', ')}`;
    if (ctx.params.phases === 2) decide(ctx, s, 'committed', why);
    else precommit(ctx, s, why);
  },
  // A vote to abort, from a node that has aborted.
  No(ctx, s, _message, from) {
    if (ctx.rules.unanimity) decide(ctx, s, 'aborted', `${from} has voted no`);
  },
  // The outcome, from the coordinator or from any node that knows it.
  Decision: (ctx, s, { outcome }) => decide(ctx, s, outcome),

  // Asks for the outcome. A node that has not voted can still make it certain, by aborting.
  Ask(ctx, s, _message, from) {
    if (s.status === 'working') decide(ctx, s, 'aborted', 'it has not voted yet');
    if (isDecided(s)) ctx.send(from, 'Decision', { outcome: s.status });
    else if (recovers(ctx, s)) ctx.send(from, 'Recovered', { status: s.status });
  },
  // Three phases: the status of a restarted node. If all have restarted undecided, no outcome exists yet (§7.5).
  Recovered(ctx, s, { status }, from) {
    if (!recovers(ctx, s)) return;
    s.recovered[from] = status;
    if (ctx.peers.some((node) => !s.recovered[node])) return;
    // A restarted node keeps its status until it decides, so all come to the same outcome.
    const isPrecommitted = [s.status, ...Object.values(s.recovered)].includes('precommitted');
    s.phase = 'statuses';
    decide(ctx, s, isPrecommitted ? 'committed' : 'aborted', 'it finds that all have restarted undecided');
  },

  // Three phases: everyone has voted yes. A restarted node may have missed an outcome, so it does not take part.
  PreCommit(ctx, s, message, from) {
    if (!isUncertain(s) || s.hasRestarted) return on.Ask(ctx, s, {}, from);
    s.status = 'precommitted';
    ctx.save({ status: s.status });
    ctx.note('precommits');
    follow(ctx, s, message);
    ctx.tell(from, 'Ack');
  },
  // Three phases: the sender has precommitted.
  Ack(ctx, s, _message, from) {
    if (count(s, 'acks', from) === ctx.nodes.length) decide(ctx, s, 'committed', 'everyone has precommitted');
  },
  // Three phases: a new coordinator asks for the status.
  Poll(ctx, s, message, from) {
    if (!isUncertain(s) || s.hasRestarted) return on.Ask(ctx, s, {}, from);
    follow(ctx, s, message);
    ctx.tell(from, 'Status', { status: s.status });
  },
  // Three phases: the answer of a node that has no outcome.
  Status(ctx, s, { status }, from) {
    if (count(s, 'statuses', from) && status === 'precommitted') precommit(ctx, s, `${from} has precommitted`);
  },
};

function timeout(ctx, s) {
  if (s.phase === 'votes' && ctx.rules.grow_waits && s.stretch < STRETCH_MAX) return waitLonger(ctx, s);
  if (s.phase === 'votes') return decide(ctx, s, 'aborted', 'it lacks a yes vote');
  // Three-phase commit takes a node that does not answer to have crashed.
  if (s.phase === 'acks') return decide(ctx, s, 'committed', 'it takes the silent nodes to be down');
  if (s.phase === 'statuses') return decide(ctx, s, 'aborted', 'it has found no precommitted node');
  if (!ctx.rules.never_alone) return decide(ctx, s, 'aborted', 'it has waited long enough');
  if (ctx.params.phases === 3 && !s.hasRestarted && ++s.timeouts >= s.stretch) {
    ctx.note('takes over as the coordinator', { importance: 'key', column: 'role' });
    return coordinate(ctx, s, 'statuses', 'Poll');
  }
  ctx.note(`asks ${ctx.rules.ask_peers ? 'everyone' : 'the coordinator'} for the decision`);
  for (const node of ctx.rules.ask_peers ? ctx.peers : [ctx.nodes[0]]) ctx.send(node, 'Ask');
  wait(ctx, s);
}

function init(ctx, disk) {
  const hasRestarted = disk.status !== undefined;
  const s = { status: disk.status ?? 'working', phase: null, votes: [], request: null, hasRestarted };
  Object.assign(s, { stretch: 1, timeouts: 0, recovered: {} });
  if (!hasRestarted) ctx.save({ status: s.status });
  else if (s.status === 'working') decide(ctx, s, 'aborted', 'it finds no vote on its disk');
  else if (s.status === 'prepared' && ctx.me === ctx.nodes[0])
    decide(ctx, s, 'aborted', 'it finds no decision on its disk');
  else if (isUncertain(s)) wait(ctx, s);
  return s;
}

const judged = (status, headline, why) => ({ status, headline, why });
const listed = (nodes) => nodes.join(', ').replace(/, (?=[^,]*$)/, ' and ');

/** Those of the waiting nodes that will neither decide by themselves nor hear from a node that does. */
function blockedAmong(waiting, stateOf, { nodes, running, reaches, hears, rules, params }) {
  const hasRecovered = (node) => recovers({ rules, params }, stateOf(node));
  const hasReported = (node, other) =>
    stateOf(node).recovered[other] || (reaches[node].includes(other) && hasRecovered(other));
  const announces = (node) =>
    stateOf(node).phase ||
    (params.phases === 3 && waiting.includes(node) && !stateOf(node).hasRestarted) ||
    (hasRecovered(node) && nodes.every((other) => hasReported(node, other)));
  let blocked = waiting.filter((node) => rules.never_alone && !hears[node].some(announces));
  // A node that has not voted answers too, by aborting.
  const answers = (node) => !blocked.includes(node) && (rules.ask_peers || node === nodes[0]);
  for (const _round of running) blocked = blocked.filter((node) => !reaches[node].some(answers));
  return blocked;
}

function health(states, cluster) {
  const { nodes, running, reaches, inFlight } = cluster;
  const [coordinator] = nodes;
  const stateOf = (node) => states[running.indexOf(node)];
  const gets = (node, kind) => inFlight.some((it) => it.to === node && it.kind === kind);
  const outcomes = [...new Set(states.filter(isDecided).map((s) => s.status))];
  if (outcomes.length > 1) return judged('split', 'The nodes disagree', 'Some have committed, and others have aborted');
  const votesYes = (node) =>
    isUncertain(stateOf(node)) || (stateOf(node).status === 'working' && gets(node, 'Prepare'));
  const waiting = running.filter((node) => votesYes(node) && !gets(node, 'Decision'));
  const blocked = blockedAmong(waiting, stateOf, cluster);
  if (blocked.length > 0) {
    const why = `After voting yes, ${listed(blocked)} may not decide alone, and can ask nobody who knows the outcome`;
    return judged('unavailable', 'The transaction is blocked', why);
  }
  const missing = nodes.filter((node) => !reaches[coordinator]?.includes(node));
  if (waiting.length > 0 && (missing.length > 0 || !stateOf(coordinator).phase))
    return judged(
      'recovering',
      'The outcome is delayed',
      `${listed(waiting)} will learn it, if need be after a timeout`,
    );
  if (outcomes.length > 0 || running.some((node) => gets(node, 'Decision')))
    return judged('working', `The transaction is ${outcomes[0] ?? 'decided'}`, 'No running node is blocked');
  if (missing.includes(coordinator))
    return judged('unavailable', 'The transaction cannot begin', `Its coordinator ${coordinator} is not running`);
  if (missing.length > 0)
    return judged(
      'working',
      'The transaction can only abort',
      `${coordinator} cannot get a vote from ${listed(missing)}`,
    );
  return judged('working', 'The transaction can be decided', `The coordinator ${coordinator} reaches every node`);
}

/** How long a socket takes to open. After a failed dial, the next one waits until the coordinator asks again. */
function openingMs(dialsMs, timeoutMs) {
  let elapsedMs = 0;
  let askedMs = 0;
  for (const dialMs of dialsMs) {
    while (askedMs < elapsedMs) askedMs = Math.max(timeoutMs, 2 * askedMs);
    elapsedMs = askedMs + dialMs;
  }
  return elapsedMs;
}

const FRESH = 'nodes a b c\nspacing 0ms\nnetwork latency=10ms\n';

/** @type {import('consensus-lab/plugin').Protocol} */
export default {
  name: '2pc',
  title: 'Two- and three-phase commit',
  summary: 'All nodes commit a transaction, or none does.',
  source: 'Bernstein, Hadzilacos and Goodman §7.4',
  members: 'fixed',
  welcome: 'title One transaction\nnodes a b c\nat 1s commit at a',
  rules: {
    unanimity: { title: 'Commit only if all vote yes', breaksWithout: 'A majority commits what one node has aborted.' },
    log_vote: { title: 'Log the vote before sending it', breaksWithout: 'A restarted node aborts after voting yes.' },
    log_decision: {
      title: 'Log the decision before sending it',
      breaksWithout: 'A restarted coordinator aborts what it has committed.',
    },
    never_alone: {
      title: 'A yes voter never decides alone',
      breaksWithout: 'A node that tires of waiting aborts what the others have committed.',
    },
    ask_peers: {
      title: 'Ask the other participants after a timeout',
      breaksWithout: 'A node waits for a dead coordinator although its neighbour knows the outcome.',
    },
    recover_together: {
      title: 'With three phases, decide once all nodes have restarted',
      source: 'Bernstein, Hadzilacos and Goodman §7.5',
      breaksWithout: 'After all nodes have crashed, each waits for ever for another to decide.',
    },
    grow_waits: {
      title: 'Ask again for a missing vote, and wait longer',
      source: 'Added: the book assumes a known bound on delays',
      breaksWithout: 'On a slow network, every transaction is aborted.',
    },
  },
  params: {
    phases: { default: 2, min: 2, max: 3, help: 'With 3, a round of PreCommit comes before the decision.' },
    timeout: { default: 500, min: 10, max: 60_000, unit: 'ms', help: 'How long the coordinator waits for replies.' },
  },
  init,
  on,
  shapes: { Yes: 'reply', No: 'reply', Ack: 'reply', Status: 'reply', Recovered: 'reply', Decision: 'payload' },
  timers: { timeout: { title: 'Time to stop waiting for replies or for the coordinator', run: timeout } },
  requests: {
    commit: {
      help: 'Asks the coordinator to commit the transaction.',
      run(ctx, s, _blanks, request) {
        if (ctx.me !== ctx.nodes[0]) return ctx.reply(request, `the coordinator is ${ctx.nodes[0]}`, 'failed');
        if (s.status !== 'working') return ctx.reply(request, `already ${s.status}`, COMMIT_OUTCOMES[s.status]);
        s.request = request;
        ctx.note('asks for votes', { importance: 'key', column: 'replies' });
        coordinate(ctx, s, 'votes', 'Prepare');
      },
    },
    veto: {
      help: 'Makes a node abort its part, so that it will vote no.',
      run(ctx, s, _blanks, request) {
        if (s.status === 'aborted') return ctx.reply(request, 'already aborted');
        if (s.status !== 'working') return ctx.reply(request, `already ${s.status}`, 'failed');
        decide(ctx, s, 'aborted', 'its part of the transaction has failed');
        ctx.reply(request);
      },
    },
  },
  watch: ({ status }) => ({ status }),
  // Whether any node has ever decided so, or told a client so; who has voted yes; a node for each answer that it owes;
  // who has refused to commit.
  history: { committed: false, aborted: false, voters: [], owing: [], refusers: [] },
  observe(history, { type, node, state, request, status, text }) {
    if (type === 'request') history.owing = [...history.owing, node].sort();
    if (type === 'reply') history.owing = history.owing.filter((_, index) => index !== history.owing.indexOf(node));
    if (type === 'stop') history.owing = history.owing.filter((other) => other !== node);
    if (status === 'done') history[request === 'commit' ? 'committed' : 'aborted'] = true;
    // An answer is judged by its status. If its value is an outcome, that has to be true as well.
    for (const outcome of ['committed', 'aborted'])
      if (text === outcome || text === `already ${outcome}`) history[outcome] = true;
    // A node that has not voted cannot refuse a veto.
    if (request === 'veto' && status && !history.committed && !history.voters.includes(node)) history.aborted = true;
    if (request === 'commit' && status === 'failed')
      history.refusers = [...new Set([...history.refusers, node])].sort();
    if (state && isDecided(state)) history[state.status] = true;
    if (state && isUncertain(state)) history.voters = [...new Set([...history.voters, node])].sort();
  },
  observesDurable: true,
  invariants: {
    atomicity: {
      help: 'If any node ever commits, none ever aborts, and clients are told the same outcome.',
      sometimes: { 'some node decides': (_states, { history }) => history.committed || history.aborted },
      check(states, { history, running, nodes: [coordinator] }) {
        // Only the coordinator speaks for the transaction.
        const isAborted = history.aborted || history.refusers.includes(coordinator);
        if (!(history.committed && isAborted)) return true;
        const nodes = running.filter((_, index) => isDecided(states[index]));
        return { why: 'The transaction is both committed and aborted', nodes, column: 'status' };
      },
    },
    validity: {
      help: 'A node commits only if all have voted yes.',
      sometimes: { 'some node commits': (_states, { history }) => history.committed },
      check(_states, { history, nodes: all }) {
        // A single node votes and commits in one step.
        const nodes = all.filter((node) => history.committed && all.length > 1 && !history.voters.includes(node));
        const why = `The transaction is committed without the vote of ${nodes.join(', ')}`;
        return nodes.length === 0 || { why, nodes, column: 'status' };
      },
    },
  },
  liveness: {
    informed: {
      help: 'A node that has voted yes learns the outcome if it is linked to a node that knows it, and so does a client.',
      sometimes: {
        'all nodes commit': (states, { nodes }) =>
          states.filter((s) => s.status === 'committed').length === nodes.length,
      },
      withinMs: ({ nodes, params }) => Math.max(6000, 2 * (nodes.length + 3) * params.timeout),
      check(states, { running, reaches, history }) {
        const stateOf = (node) => states[running.indexOf(node)];
        const silent = running.find((node) => isDecided(stateOf(node)) && history.owing.includes(node));
        if (silent) return { why: `${silent} does not answer its client`, nodes: [silent], column: 'status' };
        const nodes = running.filter(
          (node) => isUncertain(stateOf(node)) && reaches[node].map(stateOf).some(isDecided),
        );
        return nodes.length === 0 || { why: `The outcome does not reach ${nodes.join(', ')}`, nodes, column: 'status' };
      },
    },
    termination: {
      help: 'Once all nodes are up and linked, each that has voted yes decides.',
      withinMs: ({ nodes, params }) => Math.max(60_000, 2 * (nodes.length + 1) * STRETCH_MAX * params.timeout),
      check(states, { nodes: all, running, reaches }) {
        const isRepaired = all.every((node) => reaches[node]?.length === all.length);
        const isOpen = (s) => s.status !== 'working' && !isDecided(s);
        const nodes = running.filter((_, index) => isRepaired && isOpen(states[index]));
        return (
          nodes.length === 0 || { why: `All are up, but ${nodes.join(', ')} cannot decide`, nodes, column: 'status' }
        );
      },
    },
  },
  health,
  convergenceMs: 60_000,
  warnings({ rules, params, allMs, dialsMs }) {
    const waitMs = params.timeout * (rules.grow_waits ? STRETCH_MAX : 1);
    const why = `the coordinator waits ${waitMs}ms at most, less than the round trip to the slowest node`;
    if (waitMs <= allMs) return [`Every transaction is aborted: ${why}.`];
    const slow = `the coordinator waits ${waitMs}ms at most, less than the handshake and a round trip take`;
    const isLate = waitMs <= openingMs(dialsMs, params.timeout) + allMs;
    return [dialsMs.length > 0 && isLate && `A transaction that has to open sockets may be aborted: ${slow}.`];
  },
  roles: { coordinator: 'unique', participant: 'shared' },
  columns: {
    role: {
      kind: 'role',
      value: (s, { me, nodes }) => (me === nodes[0] || s.phase ? 'coordinator' : 'participant'),
      tone: { coordinator: 'leader', participant: 'follower' },
      help: 'With three phases, a participant coordinates while it looks for the outcome.',
    },
    status: {
      tone: { prepared: 'candidate', precommitted: 'joining', committed: 'good', aborted: 'bad' },
      help: 'Working, prepared (it has voted yes), precommitted, committed or aborted.',
    },
    logged: { durable: true, value: (_s, _node, disk) => disk.status, help: 'The status on its disk.' },
    replies: {
      kind: 'tally',
      value: (s, { nodes }) => ({ granted: s.votes, quorum: nodes.length }),
      help: 'Who has answered the coordinator in this phase.',
    },
  },
  starts: {
    start: {
      title: 'a fresh cluster',
      script: `${FRESH}run 0ms`,
      requests: ['commit', 'veto'],
      steps: { requests: 2, timers: 1, crashes: 1, restarts: 1 },
    },
    all_crashed: {
      title: 'three phases, after all nodes have crashed undecided',
      script: `${FRESH}params phases=3\nat 0ms commit at a\nat 35ms crash a\nat 35ms crash b\nat 35ms crash c
        at 50ms restart a\nat 50ms restart b\nrun 50ms`,
      steps: { restarts: 1 },
    },
  },
  workload: {
    nodes: [2, 16],
    oneShot: true,
    actions: [
      [4, 'commit at coordinator'],
      [1, 'veto at {node}'],
    ],
    // Three phases take silence for a crash, so they tolerate no other fault.
    variants: [
      { params: 'phases=3', network: 'latency={1..40}ms jitter={0..40}ms', faults: ['crash', 'restart', 'halfway'] },
    ],
  },
  proof: { request: 'commit at coordinator', expect: 'status nobody is prepared', down: 'none' },
};
