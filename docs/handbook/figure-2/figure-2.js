// Raft, written line by line from the handbook's page "The whole algorithm". The comments are that page's step numbers.
//
// A line has a switch here if the lab's own Raft has none for it. With all switches on, the code is correct.

const NO_OP = '∅';

const lastIndex = (s) => s.log.length;
const nameOf = ({ command }) => (command === NO_OP ? 'a no-op' : command);
const termAt = (s, index) => s.log[index - 1]?.term ?? 0;

/** The lab completes this write before it sends the messages of the same step. */
const persist = (ctx, { currentTerm, votedFor, log }) => ctx.save({ currentTerm, votedFor, log });
const send = (ctx, s, to, kind, fields) => ctx.send(to, kind, { term: s.currentTerm, ...fields });
const restartTimer = (ctx) => ctx.setTimer('election', ctx.params.timeout, 2 * ctx.params.timeout);

// What a node stores

function init(ctx, { currentTerm = 0, votedFor = null, log = [], lastApplied = 0 }) {
  restartTimer(ctx);
  const volatile = { role: 'follower', leader: null, commitIndex: 0, store: {}, voters: [], clients: [] };
  return { currentTerm, votedFor, log, lastApplied, ...volatile, nextIndex: {}, matchIndex: {} };
}

// First, for every message

/** @param [refuse] - for a request, how to refuse it */
const checkingTerm = (handle, refuse) => (ctx, s, message, from) => {
  // 1 to 4
  if (message.term > s.currentTerm) {
    if (s.role === 'leader') {
      ctx.note(`steps down: it has heard of term ${message.term}`, 'key');
      ctx.cancelTimer('heartbeat');
      restartTimer(ctx);
    }
    Object.assign(s, { currentTerm: message.term, votedFor: null, role: 'follower', leader: null });
    persist(ctx, s);
  }
  // 5 to 7
  if (message.term < s.currentTerm) refuse?.(ctx, s, message, from);
  else handle(ctx, s, message, from);
};

// Electing a leader

function onElectionTimer(ctx, s) {
  // 1 to 4
  Object.assign(s, { role: 'candidate', leader: null, currentTerm: s.currentTerm + 1, voters: [] });
  s.votedFor = ctx.rules.vote_for_self ? ctx.me : null;
  persist(ctx, s);
  ctx.note(`starts an election for term ${s.currentTerm}`, 'key');
  // 5 and 6
  restartTimer(ctx);
  const last = { lastLogIndex: lastIndex(s), lastLogTerm: termAt(s, lastIndex(s)) };
  for (const peer of ctx.peers) send(ctx, s, peer, 'RequestVote', last);
  onVote(ctx, s, { voteGranted: true }, ctx.me);
}

function refuseVote(ctx, s, _request, from) {
  ctx.note(`refuses to vote for ${from}`);
  send(ctx, s, from, 'Vote', { voteGranted: false });
}

function onRequestVote(ctx, s, request, from) {
  const ownLastTerm = termAt(s, lastIndex(s));
  // 1 to 3
  const mustRefuse =
    (s.votedFor !== null && s.votedFor !== from) ||
    request.lastLogTerm < ownLastTerm ||
    (request.lastLogTerm === ownLastTerm && request.lastLogIndex < lastIndex(s));
  if (mustRefuse) return refuseVote(ctx, s, request, from);
  // 4
  s.votedFor = from;
  persist(ctx, s);
  restartTimer(ctx);
  ctx.note(`votes for ${from}`);
  send(ctx, s, from, 'Vote', { voteGranted: true });
}

function onVote(ctx, s, { voteGranted }, from) {
  // 1
  if (!voteGranted || s.role !== 'candidate') return;
  if (!s.voters.includes(from) || !ctx.rules.distinct_voters) s.voters = [...s.voters, from].sort();
  // 2
  if (s.voters.length < ctx.majority) return;
  Object.assign(s, { role: 'leader', leader: ctx.me });
  ctx.note(`wins term ${s.currentTerm} with the votes of ${s.voters.join(', ')}`, 'major');
  ctx.cancelTimer('election');
  ctx.setTimer('heartbeat', ctx.params.heartbeat);
  // 3
  for (const peer of ctx.peers) {
    s.nextIndex[peer] = lastIndex(s) + 1;
    s.matchIndex[peer] = ctx.rules.reset_match ? 0 : (s.matchIndex[peer] ?? 0);
  }
  // 4
  append(ctx, s, NO_OP);
}

// Replicating the log

function onCommand(ctx, s, { key, value }, request) {
  // 1
  if (s.role !== 'leader') return ctx.reply(request, s.leader ? `ask ${s.leader}` : 'no leader is known', 'failed');
  // 4
  s.clients.push({ index: lastIndex(s) + 1, term: s.currentTerm, request });
  // 2 and 3
  ctx.note(`appends ${key}=${value}`, 'key');
  append(ctx, s, `${key}=${value}`);
}

function append(ctx, s, command) {
  s.log.push({ command, term: s.currentTerm });
  persist(ctx, s);
  for (const peer of ctx.peers) sendEntries(ctx, s, peer);
  advanceCommitIndex(ctx, s);
}

function sendEntries(ctx, s, follower) {
  // 1
  const prevLogIndex = s.nextIndex[follower] - 1;
  const entries = s.log.slice(prevLogIndex, prevLogIndex + ctx.params.batch);
  const fields = { prevLogIndex, prevLogTerm: termAt(s, prevLogIndex), entries, leaderCommit: s.commitIndex };
  send(ctx, s, follower, 'AppendEntries', fields);
  if (!ctx.rules.match_confirmed) s.matchIndex[follower] = prevLogIndex + entries.length;
}

function onHeartbeatTimer(ctx, s) {
  // 2
  for (const peer of ctx.peers) sendEntries(ctx, s, peer);
  ctx.setTimer('heartbeat', ctx.params.heartbeat);
  ctx.note('sends heartbeats', 'routine');
}

function refuseEntries(ctx, s, { prevLogIndex, entries }, from) {
  ctx.note(`refuses the entries of ${from} after index ${prevLogIndex}`, 'key');
  send(ctx, s, from, 'Appended', { success: false, prevLogIndex, count: entries.length });
}

function onAppendEntries(ctx, s, request, from) {
  const { prevLogIndex, prevLogTerm, entries, leaderCommit } = request;
  const checked = prevLogIndex + entries.length;
  // 1 and 2
  Object.assign(s, { role: 'follower', leader: from });
  if (ctx.rules.rest_after_append) restartTimer(ctx);
  // 3
  if (prevLogIndex > lastIndex(s) || termAt(s, prevLogIndex) !== prevLogTerm)
    return refuseEntries(ctx, s, request, from);
  // 4
  for (const [offset, entry] of entries.entries()) {
    const index = prevLogIndex + 1 + offset;
    if (termAt(s, index) !== entry.term && ctx.rules.delete_conflicts) deleteAfter(ctx, s, index - 1);
    if (index <= lastIndex(s)) continue;
    s.log.push(entry);
    ctx.note(`stores ${nameOf(entry)}`);
  }
  // 5
  if (!ctx.rules.keep_rest) deleteAfter(ctx, s, checked);
  persist(ctx, s);
  // 6
  commit(ctx, s, Math.min(leaderCommit, ctx.rules.commit_checked ? checked : lastIndex(s)));
  // 7
  if (ctx.rules.confirm_append) send(ctx, s, from, 'Appended', { success: true, prevLogIndex, count: entries.length });
}

function deleteAfter(ctx, s, index) {
  const deleted = s.log.splice(index).map(nameOf);
  if (deleted.length > 0) ctx.note(`deletes ${deleted.join(', ')}`, 'major');
}

function onAppended(ctx, s, { success, prevLogIndex, count }, from) {
  if (s.role !== 'leader') return;
  if (success) {
    // 1
    s.matchIndex[from] = Math.max(s.matchIndex[from], ctx.rules.match_from_reply ? prevLogIndex + count : lastIndex(s));
    s.nextIndex[from] = s.matchIndex[from] + 1;
    advanceCommitIndex(ctx, s);
  } else if (prevLogIndex === s.nextIndex[from] - 1 && ctx.rules.back_up) {
    // 2
    s.nextIndex[from] = Math.max(s.nextIndex[from] - ctx.params.step, s.matchIndex[from] + 1);
    sendEntries(ctx, s, from);
  }
}

// Committing and applying

function advanceCommitIndex(ctx, s) {
  // 1
  const indexes = [lastIndex(s), ...ctx.peers.map((peer) => s.matchIndex[peer])];
  const index = indexes.sort((one, other) => other - one)[ctx.majority - 1];
  // 2
  if (termAt(s, index) === s.currentTerm) commit(ctx, s, index);
}

function commit(ctx, s, index) {
  if (index <= s.commitIndex) return;
  s.commitIndex = index;
  // 3
  const commands = s.log.slice(s.lastApplied, index).flatMap(({ command }) => (command === NO_OP ? [] : command));
  if (!ctx.rules.apply_in_order) commands.reverse();
  for (const [key, value] of commands.map((command) => command.split('='))) s.store[key] = value;
  if (commands.length > 0) ctx.note(`applies ${commands.join(', ')}`, s.role === 'leader' ? 'major' : 'key');
  s.lastApplied = Math.max(s.lastApplied, index);
  if (!ctx.rules.replay_log) ctx.save({ lastApplied: s.lastApplied });
  // 4
  for (const { index: own, term, request } of s.clients.filter((client) => client.index <= index)) {
    if (termAt(s, own) === term || !ctx.rules.answer_own) ctx.reply(request);
    else ctx.reply(request, 'another entry has replaced it', 'failed');
  }
  s.clients = s.clients.filter((client) => client.index > index);
}

// The rest is for the lab: what it checks, and what it shows.

const isSame = (one, other) => one.term === other?.term && one.command === other.command;

/** Remembers each term's leader, each committed entry, and the first violations. */
function observe(history, { node, state, request, status }) {
  if (state?.isLeader && (history.leaders[state.term] ??= node) !== node)
    history.rival ??= { nodes: [history.leaders[state.term], node], term: state.term };
  for (const [at, entry] of state?.log.slice(0, state.commitIndex).entries() ?? []) {
    const first = (history.committed[at] ??= { ...entry, inTerm: state.term });
    if (!isSame(first, entry)) history.conflict ??= { node, applied: nameOf(entry), first: nameOf(first) };
  }
  const command = status === 'done' && request.split(' ')[1];
  if (command && history.committed.every((entry) => entry.command !== command)) history.lie ??= { node, command };
}

const invariants = {
  election_safety: {
    help: 'At most one leader is elected in a term.',
    sometimes: { 'some node leads': (states) => states.some((s) => s.isLeader) },
    check: (_states, { history: { rival } }) =>
      !rival || {
        why: `${rival.nodes.join(' and ')} both lead term ${rival.term}`,
        nodes: rival.nodes,
        column: 'role',
      },
  },
  leader_completeness: {
    help: 'A committed entry is in the log of every leader of a later term.',
    check(states, { running, history }) {
      for (const [at, { isLeader, term, log }] of states.entries()) {
        const lost = isLeader && history.committed.find((entry, i) => term > entry.inTerm && !isSame(entry, log[i]));
        const why = lost && `${running[at]} leads term ${term} without ${nameOf(lost)}, which was committed`;
        if (why) return { why, nodes: [running[at]], column: 'log' };
      }
      return true;
    },
  },
  state_machine_safety: {
    help: 'No two nodes apply different commands at the same index.',
    check(_states, { history: { conflict } }) {
      const why = `${conflict?.node} has applied ${conflict?.applied} where another node applied ${conflict?.first}`;
      return !conflict || { why, nodes: [conflict.node], column: 'log' };
    },
  },
  true_answers: {
    help: 'A client is told that its write is done only if it is committed.',
    sometimes: {
      'a write is committed': (_states, { history }) => history.committed.some((it) => it.command !== NO_OP),
    },
    check(_states, { history: { lie } }) {
      const why = `${lie?.node} has confirmed ${lie?.command}, which was never committed`;
      return !lie || { why, nodes: [lie.node], column: 'log' };
    },
  },
};

const ofLeader = (s, indexes) => (s.role === 'leader' ? indexes : {});

/** @type {import('consensus-lab/plugin').Protocol} */
export default {
  name: 'figure_2',
  title: 'Raft, line by line',
  summary: 'The algorithm of the handbook, with nothing added.',
  source: 'Raft, Figure 2',
  members: 'fixed',
  rules: {
    replay_log: 'After a restart, apply the log from its start',
    match_confirmed: 'Only a reply raises matchIndex',
    vote_for_self: 'A candidate records its own vote',
    distinct_voters: 'Count each voter once',
    reset_match: 'A new leader resets matchIndex',
    rest_after_append: 'AppendEntries restarts the election timer',
    delete_conflicts: 'A follower deletes conflicting entries',
    keep_rest: 'A follower deletes only on a conflict',
    commit_checked: 'A follower commits only what the message covers',
    confirm_append: 'A follower confirms what it has stored',
    match_from_reply: 'Take matchIndex from the reply',
    back_up: 'Lower nextIndex after a refusal',
    apply_in_order: 'Apply entries in the order of the log',
    answer_own: 'Confirm a command only if its entry has survived',
  },
  params: {
    heartbeat: { default: 1000, min: 10, unit: 'ms', help: 'The time between a leader’s heartbeats.' },
    timeout: { default: 3000, min: 10, unit: 'ms', help: 'The shortest election timeout. The longest is twice that.' },
    batch: { default: 10, min: 1, help: 'The most entries in one message.' },
    step: { default: 1, min: 1, help: 'How far a refusal lowers nextIndex.' },
  },
  init,
  on: {
    RequestVote: checkingTerm(onRequestVote, refuseVote),
    Vote: checkingTerm(onVote),
    AppendEntries: checkingTerm(onAppendEntries, refuseEntries),
    Appended: checkingTerm(onAppended),
  },
  timers: {
    election: { title: 'Election timeout', run: onElectionTimer },
    heartbeat: { title: 'Time to send heartbeats', routine: true, run: onHeartbeatTimer },
  },
  requests: { 'write {key}={value}': onCommand },
  watch: ({ role, currentTerm, log, commitIndex }) => ({
    isLeader: role === 'leader',
    term: currentTerm,
    log,
    commitIndex,
  }),
  history: { leaders: {}, committed: [], rival: null, conflict: null, lie: null },
  observe,
  observesDurable: true,
  invariants,
  shapes: { Vote: 'reply', AppendEntries: 'payload', Appended: 'reply' },
  termOf: (message) => message.term,
  roles: { leader: 'unique', follower: 'shared', candidate: 'shared' },
  columns: {
    role: { kind: 'role', tone: { leader: 'leader', follower: 'follower', candidate: 'candidate' } },
    term: { kind: 'term', durable: true, value: (s) => s.currentTerm },
    log: {
      kind: 'sequence',
      durable: true,
      value: (s) => s.log.map(({ command, term }, at) => ({ label: command, term, committed: at < s.commitIndex })),
    },
    store: { value: (s) => Object.entries(s.store).map((pair) => pair.join('=')) },
    match: { title: 'matchIndex', value: (s) => ofLeader(s, s.matchIndex) },
    next: { title: 'nextIndex', value: (s) => ofLeader(s, s.nextIndex) },
    voted_for: { kind: 'node', durable: true, value: (s) => s.votedFor },
  },
  convergenceMs: 30_000,
  workload: {
    nodes: [3, 5],
    settleMs: 7000,
    actions: [
      [4, 'write x={n} at leader'],
      [1, 'force election at {node}; write y={n} at leader'],
      [1, 'isolate {node}; write x={n} at {node}; force election at {other}; write y={n} at {other}; merge'],
    ],
  },
  proof: { request: 'write z={n} at leader', expect: 'log everyone has z={n}' },
};
