// Hermes (Katsarakis et al. 2020): one key, fixed membership, no RMWs.
// Without reconfiguration, replicas recover from disk. Requests stall in order.
// `pending` is a write or replay that this node coordinates; Trans is pending.ts < ts.
const cmp = (x, y) => x[0] - y[0] || (x[1] < y[1] ? -1 : x[1] > y[1] ? 1 : 0);
function store(ctx, s, ts, value) {
  Object.assign(s, { ts, value, valid: false });
  ctx.save({ ts, value });
  ctx.setTimer('replay', 1000, 1200);
}
function validate(ctx, s) {
  s.valid = true;
  ctx.cancelTimer('replay');
}
function transmit(ctx, s) {
  const p = s.pending;
  if (!p) return;
  if (!p.waiting.length) return complete(ctx, s);
  for (const n of p.waiting) ctx.send(n, 'Inv', { ts: p.ts, value: p.value });
  ctx.setTimer('resend', 400);
}
function coordinate(ctx, s, request) {
  s.pending = { ts: s.ts, value: s.value, waiting: [...ctx.peers], request };
  transmit(ctx, s);
}
function complete(ctx, s) {
  const p = s.pending;
  s.pending = null;
  ctx.cancelTimer('resend');
  if (p.request) ctx.reply(p.request);
  if (!cmp(p.ts, s.ts) || !ctx.rules.superseded_stays_invalid) {
    validate(ctx, s);
    ctx.broadcast('Val', { ts: p.ts });
  }
  serve(ctx, s);
}
function serve(ctx, s) {
  while (s.valid && !s.pending && s.queue.length) {
    const op = s.queue.shift();
    if (op.verb === 'read') ctx.reply(op.request, s.value);
    else {
      store(ctx, s, [s.ts[0] + 1, ctx.me], op.value);
      coordinate(ctx, s, op.request);
    }
  }
}
export default {
  name: 'hermes',
  members: 'fixed',
  linearizable: { model: 'register', initial: 'none' },
  rules: {
    ack_matches_ts: 'Only acknowledgements of the pending timestamp count',
    val_matches_ts: 'A validation applies only to its own timestamp',
    superseded_stays_invalid: 'A coordinator whose write was superseded stays invalid',
    replay_keeps_ts: 'A replay uses the original timestamp',
    restart_invalid: 'A value recovered from disk is invalid until replayed',
  },
  init(ctx, d) {
    const valid = !d.ts || !ctx.rules.restart_invalid;
    if (!valid) ctx.setTimer('replay', 1000, 1200);
    return { value: d.value ?? 'none', ts: d.ts ?? [0, ''], valid, pending: null, queue: [] };
  },
  requests: {
    read(ctx, s, _, request) {
      s.queue.push({ verb: 'read', request });
      serve(ctx, s);
    },
    'write {value}'(ctx, s, { value }, request) {
      s.queue.push({ verb: 'write', value, request });
      serve(ctx, s);
    },
  },
  timers: {
    resend: transmit,
    replay(ctx, s) {
      if (s.valid) return;
      ctx.setTimer('replay', 1000, 1200);
      if (s.pending) return;
      if (!ctx.rules.replay_keeps_ts) store(ctx, s, [s.ts[0] + 1, ctx.me], s.value);
      coordinate(ctx, s, null);
    },
  },
  on: {
    Inv(ctx, s, { ts, value }, from) {
      if (cmp(ts, s.ts) > 0) store(ctx, s, ts, value);
      ctx.send(from, 'Ack', { ts });
    },
    Ack(ctx, s, { ts }, from) {
      const p = s.pending;
      if (!p || (ctx.rules.ack_matches_ts && cmp(ts, p.ts))) return;
      p.waiting = p.waiting.filter((n) => n !== from);
      if (!p.waiting.length) complete(ctx, s);
    },
    Val(ctx, s, { ts }) {
      if (ctx.rules.val_matches_ts && cmp(ts, s.ts)) return;
      validate(ctx, s);
      serve(ctx, s);
    },
  },
  liveness: {
    settles: {
      withinMs: 10000,
      check: (states, c) =>
        states.length < c.nodes.length ||
        !connected(c) ||
        states.every((s) => s.valid && !cmp(s.ts, states[0].ts)) ||
        'a replica is still invalid or behind',
    },
  },
};
function connected(c) {
  return c.running.every((n) => c.running.every((m) => m === n || c.reaches[n].includes(m)));
}
