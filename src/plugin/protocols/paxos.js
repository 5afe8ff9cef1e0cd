// Single-decree Paxos, after Lamport's "Paxos Made Simple" (2001). Every node is a proposer, an acceptor and a learner.

const DOUBLINGS_MAX = 6;

function wait(ctx, { doublings }) {
  ctx.setTimer('retry', ctx.params.retry << doublings, (2 * ctx.params.retry) << doublings);
}

/** Starts a ballot. Node number i owns the ballots i + 1, i + 1 + n, and so on, so no two nodes use the same. */
function prepare(ctx, s, { value, request, toBeat = 0, doublings = 0 }) {
  let ballot = ctx.nodes.indexOf(ctx.me) + 1;
  while (ballot <= Math.max(s.promised, toBeat)) ballot += ctx.nodes.length;
  s.round = { ballot, phase: 'prepare', votes: [], value, highest: 0, request, doublings };
  wait(ctx, s.round);
  ctx.note(`starts ballot ${ballot}`, { importance: 'key', column: 'phase' });
  ctx.tellAll('Prepare', { ballot });
}

/** A reply to a ballot that it has given up shows that it waits too briefly. The wait doubles once per ballot. */
function waitLonger(ctx, round) {
  if (!ctx.rules.grow_waits || round.hasGrown || round.doublings === DOUBLINGS_MAX) return;
  Object.assign(round, { doublings: round.doublings + 1, hasGrown: true });
  wait(ctx, round);
  ctx.note('doubles its wait: it has got a reply too late');
}

/** Counts a reply to the current phase, and returns whether it was new. */
function count(ctx, { round }, phase, ballot, from) {
  if (ballot < round?.ballot) waitLonger(ctx, round);
  if (round?.phase !== phase || round.votes.includes(from)) return false;
  if (ballot !== round.ballot && ctx.rules.own_ballot) return false;
  round.votes = [...round.votes, from].sort();
  return true;
}

function promise(ctx, s, ballot) {
  s.promised = ballot;
  if (ctx.rules.durable_promise) ctx.save({ promised: ballot });
}

function reject(ctx, { promised }, ballot, from) {
  if (ctx.rules.tell_overtaken && ballot < promised && from !== ctx.me) ctx.send(from, 'Reject', { ballot, promised });
}

const on = {
  // Phase 1a: asks for a promise to accept nothing below this ballot.
  Prepare(ctx, s, { ballot }, from) {
    if (ballot <= s.promised) {
      reject(ctx, s, ballot, from);
      return ctx.note(`does not promise ballot ${ballot}: it has promised ${s.promised}`);
    }
    promise(ctx, s, ballot);
    ctx.tell(from, 'Promise', { ballot, accepted: s.accepted });
    if (from === ctx.me) return;
    ctx.note(`promises ballot ${ballot}`);
    if (s.round && !ctx.rules.back_off) ctx.setTimer('retry', 1);
  },
  // Phase 1b: the promise, with what the acceptor has accepted. A majority of them starts phase 2.
  Promise(ctx, s, { ballot, accepted }, from) {
    if (!count(ctx, s, 'prepare', ballot, from)) return;
    const { round } = s;
    if (accepted?.ballot > round.highest && ctx.rules.adopt_highest) {
      Object.assign(round, { value: accepted.value, highest: accepted.ballot });
    }
    if (round.votes.length < ctx.majority) return;
    const why = round.highest ? `: ballot ${round.highest} may have chosen it` : '';
    ctx.note(`proposes ${round.value} in ballot ${round.ballot}${why}`, { importance: 'key', column: 'phase' });
    Object.assign(round, { phase: 'accept', votes: [], highest: 0 });
    ctx.tellAll('Accept', { ballot: round.ballot, value: round.value });
  },
  // Phase 2a: asks the acceptor to accept a value, unless it has promised not to.
  Accept(ctx, s, { ballot, value }, from) {
    if (ballot < s.promised && ctx.rules.reject_lower) {
      reject(ctx, s, ballot, from);
      return ctx.note(`rejects ballot ${ballot}: it has promised ${s.promised}`, {
        importance: 'key',
        column: 'promised',
      });
    }
    if (ballot > s.promised && ctx.rules.raise_promise) promise(ctx, s, ballot);
    s.accepted = { ballot, value };
    if (ctx.rules.durable_accept) ctx.save({ accepted: s.accepted });
    ctx.note(`accepts ${value} in ballot ${ballot}`);
    ctx.tell(from, 'Accepted', { ballot });
  },
  // Phase 2b: the value is accepted. It is chosen once a majority has accepted it in one ballot.
  Accepted(ctx, s, { ballot }, from) {
    if (!count(ctx, s, 'accept', ballot, from) || s.round.votes.length < ctx.majority) return;
    ctx.tellAll('Chosen', { value: s.round.value });
  },
  // Tells a proposer which ballot has overtaken its own, so that its next one is higher.
  Reject(ctx, { round }, { ballot, promised }) {
    // If phase 1 fits into the wait and phase 2 does not, this is the only late reply that competing proposers get.
    if (ballot < round?.ballot && ctx.rules.back_off) waitLonger(ctx, round);
    if (!round || promised <= Math.max(round.ballot, round.toBeat ?? 0)) return;
    round.toBeat = promised;
    ctx.note(`learns of ballot ${promised}`);
  },
  // Tells a learner the chosen value.
  Chosen(ctx, s, { value }) {
    if (s.round) ctx.reply(s.round.request, value);
    Object.assign(s, { chosen: value, round: null });
    ctx.save({ chosen: value });
    ctx.cancelTimer('retry');
    // Replies to other ballots prove nothing about this one.
    ctx.note(ctx.rules.own_ballot ? `learns that ${value} is chosen` : `takes ${value} to be chosen`, {
      importance: 'major',
      column: 'chosen',
    });
  },
};

function remember(list, item) {
  if (item === undefined || list.includes(item)) return;
  list.push(item);
  list.sort();
}

/** Follows the request that each node works on. A node that refuses a retry of it has disowned its value. */
function observeClients(history, { type, node, request, status }) {
  const open = history.open.find((line) => line.startsWith(`${node} `));
  if (type === 'request' && !open) remember(history.open, `${node} ${request}`);
  if (status === 'failed' && open === `${node} ${request}`) remember(history.refused, request.split(' ')[1]);
  if (status === 'done' || type === 'stop') history.open = history.open.filter((line) => line !== open);
}

function observe(history, event) {
  const { proposed, accepts, learned } = history;
  const { type, node, state, request, status, text } = event;
  observeClients(history, event);
  if (type === 'request') remember(proposed, request.split(' ')[1]);
  if (status === 'done') remember(learned, text);
  remember(learned, state?.chosen ?? undefined);
  if (!state?.accepted) return;
  const { ballot, value } = state.accepted;
  accepts[ballot] ??= {};
  accepts[ballot][`=${value}`] ??= [];
  remember(accepts[ballot][`=${value}`], node);
}

/** The values that a majority has accepted in one ballot, whether or not any node knows it. */
function chosenValues({ history, majority }) {
  const proposals = Object.values(history.accepts).flatMap(Object.entries);
  return [...new Set(proposals.filter(([, nodes]) => nodes.length >= majority).map(([value]) => value.slice(1)))];
}

/** A violation that marks a column of the nodes that have something in it. */
function violation(why, column, states, { running }) {
  return { why, column, nodes: running.filter((_, index) => states[index][column] !== null) };
}

// The three safety requirements of §2.1.
const invariants = {
  agreement: {
    help: 'At most one value is ever chosen, that is, accepted by a majority in one ballot, or learned.',
    sometimes: { 'a value is chosen': (_states, cluster) => chosenValues(cluster).length > 0 },
    check(states, cluster) {
      const { learned } = cluster.history;
      const values = [...new Set([...chosenValues(cluster), ...learned])];
      const column = learned.length > 1 ? 'chosen' : 'accepted';
      return values.length <= 1 || violation(`Both ${values.join(' and ')} are chosen`, column, states, cluster);
    },
  },
  validity: {
    help: 'Only a value that a client has proposed is chosen.',
    check(states, cluster) {
      const refused = cluster.history.refused.find((one) => chosenValues(cluster).includes(one));
      if (refused) return violation(`${refused} is chosen, but its client was refused`, 'accepted', states, cluster);
      const value = chosenValues(cluster).find((one) => !cluster.history.proposed.includes(one));
      return (
        value === undefined || violation(`${value} is chosen, but was never proposed`, 'accepted', states, cluster)
      );
    },
  },
  learning: {
    help: 'A node or a client learns only a value that has been chosen.',
    sometimes: { 'a value is learned': (_states, { history }) => history.learned.length > 0 },
    check(states, cluster) {
      const value = cluster.history.learned.find((one) => !chosenValues(cluster).includes(one));
      const why = `${value} is learned, but no majority has accepted it in one ballot`;
      return value === undefined || violation(why, 'chosen', states, cluster);
    },
  },
};

const judged = (status, headline, why) => ({ status, headline, why });
const listed = (nodes) => nodes.join(', ').replace(/, (?=[^,]*$)/, ' and ');

function health(states, { running, reaches, majority, inFlight }) {
  const learners = running.filter((_, index) => states[index].chosen !== null);
  const values = [...new Set(states.map((s) => s.chosen))].filter((value) => value !== null);
  if (values.length > 1) return judged('split', 'The nodes disagree', `They have learned ${listed(values)}`);
  if (values.length > 0) return judged('working', `${values[0]} is chosen`, `It is known to ${listed(learners)}`);
  if (running.some((node) => reaches[node].length >= majority))
    return judged('working', 'A value can be chosen', 'A proposer can reach a majority');
  const senders = (kind, node) => inFlight.filter((it) => it.kind === kind && it.to === node).map((it) => it.from);
  const willLearn = ({ round }, index) => {
    const node = running[index];
    if (senders('Chosen', node).length > 0) return true;
    if (round?.phase !== 'accept') return false;
    const asked = reaches[node].filter((other) => senders('Accept', other).includes(node));
    return new Set([...round.votes, ...senders('Accepted', node), ...asked]).size >= majority;
  };
  if (states.some(willLearn))
    return judged('recovering', 'The last ballot can succeed', 'The messages that it needs are already in flight');
  const few = `only ${listed(running)} ${running.length === 1 ? 'is' : 'are'} running`;
  const why = running.length < majority ? few : `no ${majority} running nodes can reach each other`;
  return judged('unavailable', 'No ballot can succeed', `A majority is ${majority}, and ${why}`);
}

// Scripts for the states from which searches start.
const PROPOSED = 'nodes a b c\nspacing 0ms\nnetwork latency=10ms\nat 0ms propose x at a\n';
const UNPREPARED = `at 1ms drop Prepare a -> c\nat 15ms delay Promise b -> a by 300ms\nat 99ms propose y at c
  at 100ms drop Prepare c -> a\nat 120ms drop Accept c -> b\nat 145ms isolate c\nrun 200ms`;
const BEHIND = `at 1ms isolate c\nat 1ms cut b -> a\n${'at 5ms force retry at a\n'.repeat(10)}at 50ms crash a
  at 50ms merge\nrun 50ms`;
const DUEL = 'at 1ms crash c\nat 1ms network latency=249ms\nat 2ms propose y at b\nrun 2ms';
const late = (message) => `at 1ms cut a - c\nat 1ms delay next ${message} by 300ms\nat 99ms propose y at c\nrun 130ms`;
const start = (title, script, steps) => ({ title, script: PROPOSED + script, requests: ['propose y'], steps });

/** @type {import('consensus-lab/plugin').Protocol} */
export default {
  name: 'paxos',
  title: 'Paxos',
  summary: 'Agreement on one value, by numbered ballots with two phases.',
  source: 'Paxos Made Simple §2',
  members: 'fixed',
  welcome: 'title Two proposers\nnodes a b c\nat 1s isolate c\nat 2s propose x at a\nat 3s merge\nat 4s propose y at c',
  rules: {
    adopt_highest: { title: 'Propose the highest accepted value', breaksWithout: 'A new ballot replaces the value.' },
    reject_lower: { title: 'Accept no ballot below the promise', breaksWithout: 'An overtaken ballot still wins.' },
    raise_promise: { title: 'Accepting is also a promise', breaksWithout: 'A late ballot erases a chosen value.' },
    durable_promise: { title: 'Save the promise', breaksWithout: 'A restarted acceptor breaks its promise.' },
    durable_accept: { title: 'Save the accepted value', breaksWithout: 'A restart erases a chosen value.' },
    own_ballot: { title: 'Count only replies to this ballot', breaksWithout: 'An old promise hides a chosen value.' },
    back_off: { title: 'Wait before the next ballot', breaksWithout: 'Two proposers overtake each other forever.' },
    tell_overtaken: {
      title: 'Tell a proposer that its ballot is too low',
      source: 'Paxos Made Simple §2.2',
      breaksWithout: 'A proposer that is far behind is ignored until it has tried every ballot in between.',
    },
    grow_waits: {
      title: 'Double the wait after a late reply',
      source: 'Added: the paper leaves timeouts open',
      breaksWithout: 'On a slow network, a proposer gives up every ballot before it can succeed.',
    },
  },
  params: { retry: { default: 500, min: 10, max: 60_000, unit: 'ms', help: 'The least wait before a new ballot.' } },
  init: (_ctx, disk) => ({ promised: 0, accepted: null, chosen: null, ...disk, round: null }),
  on,
  shapes: { Promise: 'reply', Accept: 'payload', Accepted: 'reply', Reject: 'reply' },
  termOf: (message) => message.ballot,
  timers: { retry: { title: 'Time to try a higher ballot', run: (ctx, s) => prepare(ctx, s, s.round) } },
  requests: {
    'propose {value}'(ctx, s, { value }, request) {
      if (s.chosen !== null) ctx.reply(request, s.chosen);
      else if (s.round?.request === request) ctx.reply(request, 'already being proposed', 'unknown');
      else if (s.round) ctx.reply(request, 'busy with another proposal', 'failed');
      else prepare(ctx, s, { value, request });
    },
  },
  watch: (s) => ({ accepted: s.accepted, chosen: s.chosen, isProposing: s.round !== null }),
  // `accepts` has, for each ballot and `=VALUE`, the nodes that have ever accepted that proposal.
  history: { proposed: [], accepts: {}, learned: [], open: [], refused: [] },
  observe,
  observesDurable: true,
  invariants,
  liveness: {
    termination: {
      help: 'A proposer learns a value if it is linked to a majority, which no proposer without one disturbs.',
      sometimes: {
        'all nodes learn a value': (states, { nodes }) =>
          states.filter((s) => s.chosen !== null).length === nodes.length,
      },
      // Time to wait out a ballot, to have the next one rejected, and to succeed with a third.
      withinMs: ({ params }) => Math.max(3000, 6 * params.retry),
      check(states, { running, reaches, majority }) {
        const proposers = running.filter((_, index) => states[index].isProposing);
        // One that cannot succeed raises its ballot for ever, and the acceptors that it reaches promise each (§2.4).
        const disturbed = proposers.filter((node) => reaches[node].length < majority).flatMap((node) => reaches[node]);
        const nodes = proposers.filter(
          (node) => reaches[node].filter((it) => !disturbed.includes(it)).length >= majority,
        );
        return nodes.length === 0 || { why: `No ballot of ${nodes.join(' or ')} succeeds`, nodes, column: 'phase' };
      },
    },
  },
  health,
  convergenceMs: 30_000,
  warnings({ rules, params, majorityMs }) {
    const waitMs = (2 * params.retry) << (rules.grow_waits ? DOUBLINGS_MAX : 0);
    const why = `a proposer waits ${waitMs}ms at most, less than two round trips to a majority`;
    if (waitMs < 2 * majorityMs) return [`No ballot can succeed: ${why}.`];
    const often = `a proposer may give up after ${waitMs / 2}ms, less than two round trips to a majority`;
    return [waitMs / 2 < 2 * majorityMs && `Competing proposers may never finish: ${often}.`];
  },
  columns: {
    promised: { kind: 'term', durable: true, help: 'It accepts no ballot below this one.' },
    accepted: { durable: true, value: ({ accepted: a }) => a && `${a.value}@${a.ballot}`, help: 'Value@ballot.' },
    chosen: { durable: true, tone: 'good', help: 'The value that it knows to be chosen.' },
    phase: { value: (s) => s.round && `${s.round.phase} ${s.round.ballot}`, help: 'Its own ballot.' },
    votes: { kind: 'tally', value: (s) => s.round?.votes, help: 'Who has replied in this phase.' },
  },
  starts: {
    proposed: start('one proposal', 'run 0ms', { requests: 1 }),
    chosen: start('x chosen without c', 'at 1ms cut a - c\nrun 99ms', { requests: 1, crashes: 1, restarts: 1 }),
    late_accept: start('y chosen, and an old Accept in flight', late('Accept a -> b'), { crashes: 1, restarts: 1 }),
    late_promise: start('y chosen, and an old Promise in flight', late('Promise b -> a'), { timers: 1 }),
    unprepared: start('y accepted by a node that missed its Prepare', UNPREPARED, { timers: 1 }),
    behind: start('a node that has missed many ballots', BEHIND, { requests: 1 }),
    retried: { ...start('a proposal that its client retries', 'run 0ms', { requests: 1 }), requests: ['propose x'] },
    duel: start('two proposers that need each other, and wait for only one round trip', DUEL, { timers: 1 }),
  },
  workload: {
    nodes: [2, 16],
    oneShot: true,
    params: '{|retry=20ms|retry=100ms}',
    actions: [
      [2, 'propose v{n} at {node}'],
      [1, 'propose v{n} at {node}; crash {other}; restart {other}; propose w{n} at {other}'],
      [1, 'isolate {node}; propose v{n} at {other}; crash {other}; restart {other}; merge; propose w{n} at {node}'],
    ],
    recovery: ['merge'],
    variants: [{ params: 'retry=20ms', network: 'latency=1ms jitter={50..200}ms loss={0..20}% reordering=50%' }],
  },
  proof: { request: 'propose v{n} at {node}', expect: 'answer propose v{n} at {node} is done', down: 'minority' },
};
