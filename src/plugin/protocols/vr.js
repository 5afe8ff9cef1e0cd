// Viewstamped Replication, after Liskov and Cowling, "Viewstamped Replication Revisited" (2012).
//
// The service is a register, and an operation is the word that it writes. There is no client table and no
// reconfiguration. The log is only in memory, as in the paper. The view number is saved, so that a replica never
// returns to a view that it has left.

const DOUBLINGS_MAX = 4;
const CHECKPOINT_OPS = 32;
/** A read takes its place in the log like a write, as the one word that no client can write. */
const READ = '';

const named = (op) => (op === READ ? '(read)' : op);
const primaryOf = (ctx, view) => ctx.nodes[view % ctx.nodes.length];
const isNormal = ({ role }) => role === 'primary' || role === 'backup';

// §5.1. The lab copies a state at each step, and one long string is much cheaper to copy than a list. So committed
// operations move from `log` to a `checkpoint`, which has their number and their words, each followed by a space.
const checkpointed = ({ checkpoint }) => checkpoint?.op ?? 0;
const opNumber = (s) => checkpointed(s) + s.log.length;
const wordsAfter = (s, op) => (op < checkpointed(s) ? s.checkpoint.words.split(' ').slice(op, -1) : []);
const opsAfter = (s, op) => [...wordsAfter(s, op), ...s.log.slice(Math.max(op - checkpointed(s), 0))];

function extendCheckpoint(s, ops) {
  s.checkpoint = { op: checkpointed(s) + ops.length, words: `${s.checkpoint?.words ?? ''}${ops.join(' ')} ` };
}

function replaceLog(s, log) {
  s.log = log;
  s.checkpoint = undefined;
}

/** Restarts the time after which a replica gives up on its view. Heartbeats come as often on any network. */
function wait(ctx, s) {
  const timeout = ctx.params.timeout << (s.role === 'backup' ? 0 : s.doublings);
  ctx.setTimer('timeout', timeout, timeout + (timeout >> 1));
}

/** Moves to a view, as its `primary` or a `backup`, or as one that is in a `view-change` or a `transfer`. */
function enter(ctx, s, view, role) {
  for (const { request } of s.clients) ctx.reply(request, 'the view has changed', 'unknown');
  if (view !== s.view && ctx.rules.durable_view) ctx.save({ view });
  Object.assign(s, { role, view, votes: [], reports: [], acks: [], clients: [], hasHeard: false });
  if (isNormal(s)) s.normalView = view;
  if (role === 'primary') {
    s.acks = ctx.nodes.map(() => 0);
    ctx.cancelTimer('timeout');
    ctx.setTimer('heartbeat', ctx.params.heartbeat);
  } else {
    ctx.cancelTimer('heartbeat');
    wait(ctx, s);
  }
}

function learnCommit(ctx, s, commit) {
  const ops = commit > s.commit ? opsAfter(s, s.commit).slice(0, commit - s.commit) : [];
  s.commit = Math.min(Math.max(s.commit, commit), opNumber(s));
  while (s.commit >= checkpointed(s) + CHECKPOINT_OPS) extendCheckpoint(s, s.log.splice(0, CHECKPOINT_OPS));
  if (ops.length === 0) return;
  // Only a commit shows that a view works. The others may have given it up before they heard of its start.
  s.doublings = 0;
  ctx.note(`commits ${ops.map(named).join(', ')}`, {
    importance: s.role === 'primary' ? 'major' : 'detail',
    column: 'log',
  });
}

/** Becomes a backup with the primary's log. */
function adopt(ctx, s, { view, log, commit }) {
  enter(ctx, s, view, 'backup');
  replaceLog(s, log);
  learnCommit(ctx, s, commit);
  if (opNumber(s) > commit) ctx.send(primaryOf(ctx, view), 'PrepareOK', { view, op: opNumber(s) });
}

/** Keeps one report per sender, and returns whether they are from a majority. */
function collect(ctx, s, report, from) {
  const others = s.reports.filter((other) => other.from !== from);
  s.reports = [...others, { from, ...report }].sort((one, other) => (one.from < other.from ? -1 : 1));
  return s.reports.length >= ctx.majority;
}

/** Whether it is a backup of the primary that sent a message. If it has missed the start of that view, it catches up. */
function follows(ctx, s, view, from) {
  if (s.role === 'recovering' || view < s.view) return false;
  if (s.role === 'backup' && view === s.view) {
    wait(ctx, s);
    return true;
  }
  if (view > s.view && opNumber(s) > s.commit && !ctx.rules.keep_log) {
    const discarded = s.log.splice(s.commit - checkpointed(s));
    ctx.note(`discards ${discarded.map(named).join(', ')}: it has heard of view ${view}`, {
      importance: 'major',
      column: 'log',
    });
  }
  enter(ctx, s, view, 'transfer');
  ctx.note(`asks ${from} for the log of view ${view}`, { importance: 'key', column: 'log' });
  ctx.send(from, 'GetState', { view, after: s.commit });
  return false;
}

/** Gives a client the result of its committed operation. A read returns the last word that was written before it. */
function answer(ctx, s, { op, request }) {
  if (opsAfter(s, op - 1)[0] !== READ) return ctx.reply(request);
  const earlier = opsAfter(s, 0).slice(0, op);
  ctx.reply(request, earlier.findLast((other) => other !== READ) ?? 'nothing');
}

// §4.1
const normalOperation = {
  // The next operation, with its number and the commit number.
  Prepare(ctx, s, { view, op, value, commit }, from) {
    const isLeaving = s.role === 'view-change' && view === s.normalView;
    if (isLeaving && ctx.rules.leave_old_view)
      return ctx.note(`ignores ${named(value)}: it has left view ${view}`, { importance: 'key', column: 'view' });
    if (!isLeaving && !follows(ctx, s, view, from)) return;
    if (op > opNumber(s) + 1) return ctx.send(from, 'GetState', { view, after: opNumber(s) });
    if (op > opNumber(s)) {
      s.log.push(value);
      ctx.note(`appends ${named(value)}`);
    }
    ctx.send(from, 'PrepareOK', { view, op });
    learnCommit(ctx, s, commit);
  },
  // The sender has all operations up to this number.
  PrepareOK(ctx, s, { view, op }, from) {
    if (s.role !== 'primary' || view !== s.view) return;
    const index = ctx.nodes.indexOf(from);
    s.acks[index] = Math.max(s.acks[index], op);
    learnCommit(ctx, s, s.acks.toSorted((one, other) => other - one)[ctx.majority - 1]);
    while (s.clients[0]?.op <= s.commit) answer(ctx, s, s.clients.shift());
  },
  // The heartbeat of the primary. It also repairs the loss of a Prepare or a PrepareOK.
  Commit(ctx, s, { view, op, commit }, from) {
    if (!follows(ctx, s, view, from)) return;
    if (op > opNumber(s)) ctx.send(from, 'GetState', { view, after: opNumber(s) });
    else if (op > commit) ctx.send(from, 'PrepareOK', { view, op });
    learnCommit(ctx, s, commit);
  },
};

function submit(ctx, s, value, request) {
  if (s.role !== 'primary') return ctx.reply(request, 'not the primary', 'failed');
  s.log.push(value);
  const op = opNumber(s);
  s.clients.push({ op, request });
  ctx.note(`appends ${named(value)}`, { importance: 'key', column: 'log' });
  ctx.broadcast('Prepare', { view: s.view, op, value, commit: s.commit });
  ctx.tell(ctx.me, 'PrepareOK', { view: s.view, op });
}

function changeView(ctx, s, view) {
  // A view change that others took part in may have needed more time. An isolated replica gains nothing by waiting.
  if (s.hasHeard) s.doublings = Math.min(s.doublings + 1, DOUBLINGS_MAX);
  enter(ctx, s, view, 'view-change');
  ctx.note(`proposes view ${view}`, { importance: 'key', column: 'view' });
  ctx.tellAll('StartViewChange', { view });
}

// §4.2
const viewChange = {
  // The sender has given up on all earlier views.
  StartViewChange(ctx, s, { view }, from) {
    if (s.role === 'recovering' && ctx.rules.recover_first)
      return ctx.note(`stays out of view ${view}: it is recovering`);
    if (view > s.view) changeView(ctx, s, view);
    if (s.role === 'view-change' && from !== ctx.me && ctx.rules.grow_waits) s.hasHeard = true;
    if (s.role !== 'view-change' || view !== s.view || s.votes.includes(from)) return;
    s.votes = [...s.votes, from].sort();
    if (s.votes.length !== ctx.majority) return;
    ctx.tell(primaryOf(ctx, view), 'DoViewChange', {
      view,
      log: opsAfter(s, 0),
      normalView: s.normalView,
      commit: s.commit,
    });
  },
  // The log of the sender, for the new primary.
  DoViewChange(ctx, s, { view, ...report }, from) {
    // The sender's StartViewChange may be lost or late.
    viewChange.StartViewChange(ctx, s, { view }, from);
    if (s.role !== 'view-change' || view !== s.view || !collect(ctx, s, report, from)) return;
    const age = ({ normalView }) => (ctx.rules.latest_log ? normalView : 0);
    const [best] = s.reports.toSorted((one, other) => age(other) - age(one) || other.log.length - one.log.length);
    const commit = Math.max(...s.reports.map((other) => other.commit));
    enter(ctx, s, view, 'primary');
    replaceLog(s, best.log);
    ctx.note(`starts view ${view} with the log of ${best.from}`, { importance: 'major', column: 'view' });
    learnCommit(ctx, s, commit);
    ctx.broadcast('StartView', { view, log: opsAfter(s, 0), commit: s.commit });
    ctx.tell(ctx.me, 'PrepareOK', { view, op: opNumber(s) });
  },
  // The log with which a view starts.
  StartView(ctx, s, message) {
    if (s.role === 'recovering' || message.view < s.view || (message.view === s.view && isNormal(s))) return;
    ctx.note(`joins view ${message.view}`, { importance: 'key', column: 'view' });
    adopt(ctx, s, message);
  },
};

function recover(ctx, s) {
  ctx.broadcast('Recovery', { view: s.view, nonce: s.nonce });
  wait(ctx, s);
}

// §4.3
const recovery = {
  // A restarted replica asks for the view and the log.
  Recovery(ctx, s, { view, nonce }, from) {
    if (s.role !== 'recovering' && view > s.view) changeView(ctx, s, view);
    const state = s.role === 'primary' ? { log: opsAfter(s, 0), commit: s.commit } : {};
    if (isNormal(s)) ctx.send(from, 'RecoveryResponse', { view: s.view, nonce, ...state });
  },
  // The view of the sender and, from a primary, its log.
  RecoveryResponse(ctx, s, { nonce, ...report }, from) {
    if (s.role !== 'recovering' || nonce !== s.nonce || !collect(ctx, s, report, from)) return;
    const view = Math.max(...s.reports.map((other) => other.view));
    const primary = s.reports.find((other) => other.view === view && other.log);
    if (!primary) return;
    ctx.note(`recovers the log of view ${view} from ${primary.from}`, { importance: 'major', column: 'log' });
    adopt(ctx, s, primary);
  },
};

// §5.2
const stateTransfer = {
  // Asks for the operations after a number.
  GetState(ctx, s, { view, after }, from) {
    if (!isNormal(s) || view !== s.view) return;
    ctx.send(from, 'NewState', { view, after, ops: opsAfter(s, after), commit: s.commit });
  },
  // The operations that GetState has asked for.
  NewState(ctx, s, { view, after, ops, commit }, from) {
    const log = [...opsAfter(s, 0).slice(0, after), ...ops];
    if (view !== s.view || !(s.role === 'transfer' || (s.role === 'backup' && log.length > opNumber(s)))) return;
    ctx.note(`catches up with ${from}`, { importance: 'key', column: 'log' });
    adopt(ctx, s, { view, log, commit });
  },
};

function init(ctx, disk) {
  const starts = (disk.starts ?? 0) + 1;
  ctx.save({ starts });
  const s = {
    role: 'recovering',
    view: disk.view ?? 0,
    normalView: 0,
    log: [],
    commit: 0,
    doublings: 0,
    hasHeard: false,
  };
  Object.assign(s, { votes: [], reports: [], acks: [], clients: [], nonce: `${ctx.diskGeneration}.${starts}` });
  if (starts === 1 && ctx.diskGeneration === 0) {
    enter(ctx, s, 0, primaryOf(ctx, 0) === ctx.me ? 'primary' : 'backup');
  } else {
    ctx.note('starts to recover: the log is lost', { importance: 'key', column: 'role' });
    recover(ctx, s);
  }
  return s;
}

/** The number of operations that the checkpoints of a replica and of the history show to be equal. */
function agreed(state, history) {
  if (!state.checkpoint || !history.checkpoint) return 0;
  const [short, long] = [state.checkpoint, history.checkpoint].sort((one, other) => one.op - other.op);
  return long.words.slice(0, short.words.length) === short.words ? short.op : 0;
}

/** The history's operations after a number, which is at most that of its checkpoint. */
function committedAfter(history, op) {
  const viewAt = (index) => history.views.findLast(({ after }) => after <= index).view;
  return [...wordsAfter(history, op).map((value, index) => ({ value, view: viewAt(op + index) })), ...history.ops];
}

/** Moves the oldest operations to the history's own checkpoint. `views` says where their view changes. */
function compact(history) {
  history.views ??= [];
  for (const { value, view } of history.ops.splice(0, CHECKPOINT_OPS)) {
    if (history.views.at(-1)?.view !== view) history.views.push({ after: checkpointed(history), view });
    extendCheckpoint(history, [value]);
  }
}

/** Removes one copy of a write from a list of the history. Returns whether there was one. */
function take(history, list, op) {
  const before = history[list];
  history[list] = before.replace(` ${op} `, ' ');
  return history[list] !== before;
}

function observeFirstCommit(history, node, value, view) {
  history.ops.push({ value, view });
  if (value === READ) return;
  history.unacknowledged += `${value} `;
  if (!take(history, 'uncommitted', value)) history.invalid ??= { node, value, isRefused: false };
}

function observeCommits(history, node, state) {
  const after = agreed(state, history);
  const known = committedAfter(history, after);
  const ops = opsAfter(state, after).slice(0, state.commit - after);
  for (const [index, value] of ops.entries()) {
    if (index >= known.length) observeFirstCommit(history, node, value, state.view);
    else if (known[index].value !== value) history.conflict ??= { node, value: known[index].value };
  }
  while (history.ops.length >= CHECKPOINT_OPS) compact(history);
}

function observe(history, { type, node, state, request, status }) {
  if (type !== 'state') history.hasJustServed = status === 'done';
  if (state) observeCommits(history, node, state);
  const value = request?.split(' ')[1];
  if (!value) return;
  if (type === 'request') history.uncommitted += `${value} `;
  if (status === 'done' && !take(history, 'unacknowledged', value)) history.early ??= { node, value };
  if (status === 'failed' && !take(history, 'uncommitted', value)) history.invalid ??= { node, value, isRefused: true };
}

const invariants = {
  durability: {
    help: 'The primary of a view has every operation that was committed in that view or an earlier one.',
    sometimes: { 'a primary has a committed operation': (states) => states.some((s) => s.isPrimary && s.commit > 0) },
    check(states, { running, history }) {
      for (const [at, state] of states.entries()) {
        if (!state.isPrimary) continue;
        const after = agreed(state, history);
        const log = opsAfter(state, after);
        const lost = committedAfter(history, after).find(
          (op, index) => state.view >= op.view && log[index] !== op.value,
        );
        const why = `${running[at]} is the primary, but lacks the committed operation ${named(lost?.value)}`;
        if (lost) return { why, nodes: [running[at]], column: 'log' };
      }
      return true;
    },
  },
  agreement: {
    help: 'No two replicas ever commit different operations at the same place in the log.',
    sometimes: {
      'a majority commits an operation': (states, { majority }) =>
        states.filter((s) => s.commit > 0).length >= majority,
    },
    check(_states, { history: { conflict } }) {
      const why = `${conflict?.node} has committed another operation in the place of ${named(conflict?.value)}`;
      return !conflict || { why, nodes: [conflict.node], column: 'log' };
    },
  },
  acknowledgement: {
    help: 'A client is told that its write is done only after it has been committed.',
    sometimes: { 'a request is acknowledged': (_states, { history }) => history.hasJustServed },
    check(_states, { history: { early } }) {
      const why = `${early?.node} has acknowledged ${early?.value}, which was not committed`;
      return !early || { why, nodes: [early.node], column: 'log' };
    },
  },
  validity: {
    help: 'Each committed write has a request of its own, which is not refused.',
    sometimes: { 'an operation is committed': (states) => states.some((s) => s.commit > 0) },
    check(_states, { history: { invalid } }) {
      if (!invalid) return true;
      const { node, value, isRefused } = invalid;
      const why = isRefused
        ? `${node} has refused ${value}, which is committed`
        : `${node} has committed ${value} more often than it was requested and not refused`;
      return { why, nodes: [node], column: 'log' };
    },
  },
};

const liveness = {
  progress: {
    help: 'While a view lasts and a majority works in it, a request or a crash is followed by a successful write, or every replica catches up.',
    // Time for a recovering replica to ask again, and for heartbeats to repair what was lost.
    withinMs: ({ params }) => Math.max(10_000, 4 * (params.timeout + params.heartbeat)),
    check(states, { running, reaches, majority, history }) {
      // Under load some operation is always on its way, so the deadline begins again with each write that succeeds.
      if (history.hasJustServed) return true;
      const primary = states.find(({ isPrimary }) => isPrimary);
      const isLinked = running.every((node) => reaches[node].length === running.length);
      if (!primary || !isLinked || states.some(({ isBetweenViews }) => isBetweenViews)) return true;
      if (states.filter((s) => !s.isRecovering && s.view === primary.view).length < majority) return true;
      const nodes = running.filter((_, index) => states[index].commit < opNumber(primary));
      const why = `Operation ${opNumber(primary)} is not committed at ${nodes.join(', ')}`;
      return nodes.length === 0 || { why, nodes, column: 'commit' };
    },
  },
};

const judged = (status, headline, why) => ({ status, headline, why });
const listed = (nodes) => nodes.join(', ').replace(/, (?=[^,]*$)/, ' and ');

/** The replicas that will leave the view of a primary: they miss its heartbeats, or hear of a later view. */
function leaversOf(primary, intact, stateOf, { running, hears }) {
  const isAhead = (node) => stateOf(node).view > stateOf(primary).view;
  let leavers = running.filter(
    (node) =>
      isAhead(node) || (intact.includes(node) && !hears[node].includes(primary) && stateOf(node).role !== 'primary'),
  );
  for (const _round of running) leavers = intact.filter((node) => hears[node].some((it) => leavers.includes(it)));
  return leavers.includes(primary) ? intact : leavers;
}

/** Whether a restarted replica gets the answers of a majority with a primary, counting those that are already sent. */
function willRecover(node, stateOf, { reaches, hears, inFlight, timeouts, majority }) {
  const { reports } = stateOf(node);
  const sent = inFlight.filter(({ to, kind }) => to === node && kind === 'RecoveryResponse').map(({ from }) => from);
  // A backup without a primary answers only until it times out.
  const isAskedInTime = (other) =>
    hears[other].some((it) => stateOf(it).role === 'primary') ||
    inFlight.some(({ from, to, kind }) => to === other && (from === node || ['Prepare', 'Commit'].includes(kind))) ||
    timeouts.indexOf(node) < timeouts.indexOf(other);
  const coming = [...sent, ...reaches[node].filter((other) => isNormal(stateOf(other)) && isAskedInTime(other))];
  const hasLog = reports.some(({ log }) => log) || coming.some((other) => stateOf(other)?.role !== 'backup');
  return hasLog && new Set([...reports.map(({ from }) => from), ...coming]).size >= majority;
}

function health(states, cluster) {
  const { running, reaches, hears, majority } = cluster;
  const stateOf = (node) => states[running.indexOf(node)];
  const intact = running.filter((node) => stateOf(node).role !== 'recovering' || willRecover(node, stateOf, cluster));
  const isMajority = (nodes, among) => nodes.filter((node) => among.includes(node)).length >= majority;
  const primaries = intact.filter((node) => stateOf(node).role === 'primary');
  const followersOf = (node) => intact.filter((other) => stateOf(other).view <= stateOf(node).view);
  const primary = primaries.find((node) => isMajority(reaches[node], followersOf(node)));
  if (primary) return judged('working', `${primary} is the primary`, `${primary} reaches a majority, so writes commit`);
  const canChangeView = (nodes) => {
    const reporters = nodes.filter((node) => isMajority(hears[node], nodes));
    return nodes.some((node) => isMajority(hears[node], reporters) && isMajority(reaches[node], nodes));
  };
  const stopped = (why) => judged('unavailable', 'No write can commit', why);
  if (canChangeView(intact)) {
    const holder = primaries.find((node) => !canChangeView(leaversOf(node, intact, stateOf, cluster)));
    if (holder) return stopped(`${holder} gets too few answers, but its heartbeats prevent a view change`);
    return judged(
      'recovering',
      'A new view is needed',
      'No primary has a majority, but a majority can change the view',
    );
  }
  if (intact.length >= majority)
    return stopped(`A majority is ${majority}, and no ${majority} running nodes can reach each other`);
  const few = intact.length === 0 ? 'no running replica' : `only ${listed(intact)}`;
  return stopped(`A majority is ${majority}, even to recover a restarted replica, and ${few} can offer a log`);
}

/** The script of a start state. Its timers are too long to fire by themselves. */
const script = (...lines) =>
  ['nodes a b c', 'spacing 0ms', 'network latency=10ms', 'params heartbeat=1min timeout=5min', ...lines].join('\n');
const WITHOUT_C = ['at 0ms cut a -> c', 'at 0ms write x at a'];

/** @type {import('consensus-lab/plugin').Protocol} */
export default {
  name: 'vr',
  title: 'Viewstamped Replication',
  summary: 'A replicated log whose primary rotates with the view, and which needs no log on disk.',
  members: 'fixed',
  welcome:
    'title The primary fails\nnodes a b c\nat 1s write x at a\nat 2s crash a\nat 6s write y at b\nat 7s restart a',
  rules: {
    latest_log: {
      title: 'Choose the log by its last normal view, then by length',
      source: 'VR Revisited §4.2',
      breaksWithout: 'A long log from an old view replaces a committed operation.',
    },
    leave_old_view: {
      title: 'Accept no Prepare during a view change',
      source: 'VR Revisited §8.1',
      breaksWithout: 'The old primary commits an operation that the new one never hears of.',
    },
    recover_first: {
      title: 'A recovering replica takes no part in a view change',
      source: 'VR Revisited §4.3',
      breaksWithout: 'A replica that has lost its log helps to start a view without a committed operation.',
    },
    keep_log: {
      title: 'Keep the log until the state transfer arrives',
      source: 'corrects VR Revisited §5.2',
      breaksWithout: 'A replica discards an operation that was committed with its help.',
    },
    durable_view: {
      title: 'Save the view number',
      source: 'corrects VR Revisited §4.3 and §8.2',
      breaksWithout: 'A restarted replica returns to a view that it has left, and an acknowledged write is lost.',
    },
    grow_waits: {
      title: 'Double the timeout after a view change that fails',
      source: 'Added: the paper leaves timeouts open',
      breaksWithout: 'On a slow network, every view change is given up before it can end.',
    },
  },
  params: {
    heartbeat: { default: 500, min: 10, unit: 'ms', help: 'The time between the Commit messages of a primary.' },
    timeout: { default: 1500, min: 10, unit: 'ms', help: 'The least time before a replica gives up on a view.' },
  },
  init,
  on: { ...normalOperation, ...viewChange, ...recovery, ...stateTransfer },
  shapes: {
    Prepare: 'payload',
    PrepareOK: 'reply',
    Commit: 'heartbeat',
    RecoveryResponse: 'reply',
    NewState: 'payload',
  },
  termOf: (message) => message.view,
  timers: {
    timeout: {
      title: 'Time to try the next view, or to ask for recovery again',
      run: (ctx, s) => (s.role === 'recovering' ? recover(ctx, s) : changeView(ctx, s, s.view + 1)),
    },
    heartbeat: {
      title: 'Time to send Commit',
      routine: true,
      run(ctx, s) {
        ctx.broadcast('Commit', { view: s.view, op: opNumber(s), commit: s.commit });
        ctx.setTimer('heartbeat', ctx.params.heartbeat);
        ctx.note('sends heartbeats', 'routine');
      },
    },
  },
  requests: {
    'write {value}': (ctx, s, { value }, request) => submit(ctx, s, value, request),
    read: (ctx, s, _blanks, request) => submit(ctx, s, READ, request),
  },
  watch({ role, normalView: view, log, commit, checkpoint }) {
    const isPrimary = role === 'primary';
    return {
      isPrimary,
      isRecovering: role === 'recovering',
      isBetweenViews: role === 'view-change' || role === 'transfer',
      view,
      log: isPrimary ? log : log.slice(0, commit - checkpointed({ checkpoint })),
      commit,
      checkpoint,
    };
  },
  // Each committed operation, with the view in which a replica first committed it; the writes that are requested
  // and uncommitted, or committed and unacknowledged, each between spaces; the first violations.
  history: {
    ops: [],
    uncommitted: ' ',
    unacknowledged: ' ',
    conflict: null,
    early: null,
    invalid: null,
    hasJustServed: false,
  },
  observe,
  invariants,
  linearizable: { model: 'register', initial: 'nothing' },
  liveness,
  health,
  convergenceMs: 20_000,
  warnings({ rules, params, majorityMs }) {
    const waitMs = params.timeout << (rules.grow_waits ? DOUBLINGS_MAX : 0);
    const slow = `the timeout is ${waitMs}ms at most, less than the round trip to a majority`;
    const rare = 'a backup gives up on its primary before the next heartbeat is due';
    return [
      waitMs < majorityMs && `A view change may never end: ${slow}.`,
      1.5 * params.timeout < params.heartbeat && `No view lasts: ${rare}.`,
    ];
  },
  roles: { primary: 'unique', backup: 'shared' },
  columns: {
    role: {
      kind: 'role',
      tone: {
        primary: 'leader',
        backup: 'follower',
        'view-change': 'candidate',
        transfer: 'joining',
        recovering: 'joining',
      },
      help: 'Primary or backup if its status is normal; otherwise view-change, transfer or recovering.',
    },
    view: { kind: 'term', durable: true, help: 'The latest view that it has joined or is changing to.' },
    log: {
      kind: 'sequence',
      value: (s) => opsAfter(s, 0).map((op, index) => ({ label: named(op), committed: index < s.commit })),
      help: 'Its operations. A crash loses them.',
    },
    commit: { help: 'How many operations it knows to be committed.' },
    normal_view: { kind: 'term', value: (s) => s.normalView, help: 'The last view in which it was primary or backup.' },
    votes: { kind: 'tally', help: 'Who has sent StartViewChange for this view.' },
  },
  starts: {
    preparing: {
      title: 'an operation and a view change, both on their way to c',
      script: script('at 0ms cut a - b', 'at 0ms force timeout at b', 'at 5ms write x at a', 'run 5ms'),
      steps: { timers: 1 },
    },
    committed: {
      title: 'an operation that is committed without c',
      script: script(...WITHOUT_C, 'at 100ms merge', 'run 100ms'),
      steps: { timers: 1, crashes: 1, restarts: 1 },
    },
    diverged: {
      title: 'an old primary with a longer log',
      script: script(
        ...['at 0ms isolate a', 'at 0ms write x at a', 'at 0ms write y at a', 'at 0ms force timeout at b'],
        ...['at 100ms write z at b', 'at 200ms merge', 'run 200ms'],
      ),
      steps: { timers: 1 },
    },
    behind: {
      title: 'view 3, of which b has not heard and whose start c has missed',
      script: script(
        ...[...WITHOUT_C, 'at 100ms isolate b', 'at 100ms force timeout at c', 'at 100ms force timeout at c'],
        ...['at 200ms heal a -> c', 'at 200ms force timeout at a', 'at 225ms drop StartView a -> c'],
        ...['at 300ms merge', 'run 300ms'],
      ),
      steps: { timers: 2 },
    },
    restarted: {
      title: 'two replicas that have each restarted during a view change',
      script: script(
        ...['at 0ms drop every StartViewChange any -> a', 'at 10ms force timeout at b'],
        ...['at 11ms delay StartViewChange b -> c by 100ms', 'at 12ms crash b', 'at 13ms restart b'],
        ...['at 115ms drop every StartViewChange c -> b', 'at 115ms delay next DoViewChange c -> b by 300ms'],
        ...['at 125ms crash c', 'at 126ms restart c', 'run 200ms'],
      ),
      requests: ['write x'],
      steps: { requests: 1 },
    },
    stale: {
      title: 'an operation of view 1 that a lacks, and a copy of the start of that view in flight',
      script: script(
        ...['at 0ms force timeout at b', 'at 25ms duplicate StartView b -> c', 'at 25ms delay StartView b -> c by 1s'],
        ...['at 99ms drop next Prepare b -> a', 'at 100ms write x at b', 'run 200ms'],
      ),
      steps: { timers: 1, crashes: 1, restarts: 1 },
    },
    five: {
      title: 'five replicas in a view change, two of which lack a committed operation',
      script: script(
        ...['at 0ms cut a -> b', ...WITHOUT_C, 'at 99ms isolate a', 'at 99ms isolate e'],
        ...['at 100ms force timeout at b', 'run 125ms'],
      ).replace('a b c', 'a b c d e'),
      steps: { duplicates: 1 },
    },
    unacknowledged: {
      title: 'an operation whose acknowledgements are lost',
      script: script(
        'at 0ms write x at a',
        'at 15ms drop PrepareOK b -> a',
        'at 15ms drop PrepareOK c -> a',
        'run 20ms',
      ),
      steps: { timers: 1 },
    },
  },
  workload: {
    nodes: [2, 16],
    // Random crashes can leave a majority recovering at once, and VR promises no progress after that.
    endsWithProof: false,
    // Time for three view changes at the longest timeout: the next two primaries may be recovering.
    settleMs: 120_000,
    variants: [{ network: 'latency=1ms jitter={50..200}ms loss={0..20}% reordering=50%' }],
    actions: [
      [4, 'write v{n} at primary'],
      [2, 'write v{n} at {node}'],
      [2, 'read at primary'],
      [1, 'read at {node}'],
      [1, 'force timeout at {node}; write v{n} at primary'],
      [
        1,
        'isolate {node}; write v{n} at {node}; force timeout at {other}; write w{n} at {other}; read at {node}; merge',
      ],
    ],
  },
  proof: { request: 'write v{n} at primary', expect: 'log everyone has v{n}', down: 'minority' },
  recovery: true,
};
