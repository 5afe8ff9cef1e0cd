// A register after CASPaxos (Rystsov 2018). A node's proposer reaches its own acceptor by messages, like any other.
const toAll = (ctx, kind, body) => ctx.nodes.map((node) => ctx.send(node, kind, body));

function begin(ctx, s, request, write) {
  if (s.op) return ctx.reply(request, 'busy', 'failed');
  s.round = Math.max(s.round, Math.floor(s.promised / 10)) + 1;
  if (ctx.rules.durable_round) ctx.save({ round: s.round });
  const ballot = 10 * s.round + ctx.nodes.indexOf(ctx.me);
  s.op = { request, write, ballot, phase: 'prepare', heard: [], best: 0, value: 'none' };
  ctx.setTimer('give_up', 1000);
  toAll(ctx, 'Prepare', { ballot });
}

function finish(ctx, s, text, status) {
  ctx.reply(s.op.request, text, status);
  ctx.cancelTimer('give_up');
  s.op = null;
}

export default {
  name: 'caspaxos',
  rules: {
    distinct_promises: 'Count one promise from each acceptor',
    durable_round: 'Use no ballot again after a restart',
    accepted_in_ballot: 'Count only acceptances of this ballot',
  },
  init: (_ctx, disk) => ({ promised: 0, accepted: 0, value: 'none', round: 0, ...disk, op: null }),
  requests: {
    'write {value}': (ctx, s, { value }, request) => begin(ctx, s, request, value),
    read: (ctx, s, _blanks, request) => begin(ctx, s, request, null),
  },
  timers: { give_up: (ctx, s) => finish(ctx, s, 'timed out', 'unknown') },
  on: {
    Prepare(ctx, s, { ballot }, from) {
      if (ballot <= s.promised) return;
      s.promised = ballot;
      ctx.save({ promised: ballot });
      ctx.send(from, 'Promise', { ballot, accepted: s.accepted, value: s.value });
    },
    Promise(ctx, { op }, { ballot, accepted, value }, from) {
      if (op?.phase !== 'prepare' || ballot !== op.ballot) return;
      if (ctx.rules.distinct_promises && op.heard.includes(from)) return;
      op.heard = [...op.heard, from].sort();
      if (accepted > op.best) Object.assign(op, { best: accepted, value });
      if (op.heard.length < ctx.majority) return;
      Object.assign(op, { phase: 'accept', heard: [], value: op.write ?? op.value });
      toAll(ctx, 'Accept', { ballot, value: op.value });
    },
    Accept(ctx, s, { ballot, value }, from) {
      if (ballot < s.promised) return;
      const saved = { promised: ballot, accepted: ballot, value };
      Object.assign(s, saved);
      ctx.save(saved);
      ctx.send(from, 'Accepted', { ballot });
    },
    Accepted(ctx, s, { ballot }, from) {
      const { op } = s;
      if (op?.phase !== 'accept' || op.heard.includes(from)) return;
      if (ctx.rules.accepted_in_ballot && ballot !== op.ballot) return;
      op.heard = [...op.heard, from].sort();
      if (op.heard.length >= ctx.majority) finish(ctx, s, op.value, 'done');
    },
  },
  linearizable: 'register',
};
