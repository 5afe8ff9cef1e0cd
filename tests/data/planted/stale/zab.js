// Atomic broadcast after Zab (Junqueira et al. 2011): discovery, synchronisation and broadcast, over ordered links.
function keep(ctx, s, fields, isDurable = true) {
  Object.assign(s, fields);
  if (isDurable) ctx.save(fields);
}

function hasQuorum(ctx, s, from) {
  s.heard = [...new Set([...s.heard, from])].sort();
  return s.heard.length >= ctx.majority;
}

export default {
  name: 'zab',
  links: 'ordered',
  rules: {
    durable_accepted_epoch: 'Save the accepted epoch',
    history_before_ack: 'Save the new history before acknowledging the leader',
    sync_in_epoch: 'Count only acknowledgements of this epoch’s history',
    epoch_before_length: 'Choose the history by its epoch, and not by its last entry',
  },
  init(ctx, disk) {
    ctx.setTimer('elect', 1000, 3000);
    const saved = { accepted: disk.current ?? 0, current: 0, log: [], ...disk };
    return { ...saved, role: 'looking', heard: [], best: null, match: {}, committed: 0 };
  },
  timers: {
    elect(ctx, s) {
      ctx.setTimer('elect', 2000, 4000);
      ctx.tellAll('NewEpoch', { epoch: s.accepted + 1 });
    },
  },
  requests: {
    'send {value}'(ctx, s, { value }, request) {
      if (s.role !== 'leading') return ctx.reply(request, s.role, 'failed');
      ctx.tellAll('Propose', { epoch: s.current, at: s.log.length, value });
      ctx.reply(request, 'proposed');
    },
  },
  on: {
    NewEpoch(ctx, s, { epoch }, from) {
      if (epoch <= s.accepted) return;
      keep(ctx, s, { accepted: epoch }, ctx.rules.durable_accepted_epoch);
      Object.assign(s, {
        role: from === ctx.me ? 'discovering' : 'looking',
        heard: [],
        best: null,
        match: {},
        committed: 0,
      });
      const rank = ctx.rules.epoch_before_length ? s.current : (s.log.at(-1)?.[0] ?? 0);
      ctx.tell(from, 'AckEpoch', { epoch, rank, log: s.log });
    },
    AckEpoch(ctx, s, { epoch, rank, log }, from) {
      if (s.role !== 'discovering' || epoch !== s.accepted) return;
      if (!s.best || (rank - s.best.rank || log.length - s.best.log.length) > 0) s.best = { rank, log };
      if (!hasQuorum(ctx, s, from)) return;
      ctx.tellAll('NewLeader', { epoch, log: s.best.log });
      Object.assign(s, { role: 'syncing', heard: [], best: null });
    },
    NewLeader(ctx, s, { epoch, log }, from) {
      if (epoch !== s.accepted) return;
      keep(ctx, s, { current: epoch });
      keep(ctx, s, { log }, ctx.rules.history_before_ack || from === ctx.me);
      if (from !== ctx.me) s.role = 'following';
      ctx.tell(from, 'AckLeader', { epoch });
    },
    AckLeader(ctx, s, { epoch }, from) {
      if (s.role !== 'syncing' || (ctx.rules.sync_in_epoch && epoch !== s.current)) return;
      if (hasQuorum(ctx, s, from)) Object.assign(s, { role: 'leading', heard: [], committed: s.log.length });
    },
    Propose(ctx, s, { epoch, at, value }, from) {
      if (s.role === 'looking' || epoch !== s.accepted || epoch !== s.current || at !== s.log.length) return;
      keep(ctx, s, { log: [...s.log, [epoch, value]] });
      ctx.tell(from, 'Ack', { epoch, length: s.log.length });
    },
    Ack(ctx, s, { epoch, length }, from) {
      if (s.role !== 'leading' || epoch !== s.current) return;
      s.match[from] = length;
      const copies = Object.values(s.match).filter((it) => it >= length).length;
      if (copies >= ctx.majority) s.committed = Math.max(s.committed, length);
    },
  },
  watch: (s) => ({ delivered: s.log.slice(0, s.committed).map(([, value]) => value) }),
  history: { order: [] },
  observe({ order }, { state }) {
    if (state) order.push(...state.delivered.slice(order.length));
  },
  invariants: {
    total_order: (states, { history }) =>
      states.every((s) => s.delivered.every((value, at) => history.order[at] === value)) ||
      'two values are delivered at one position',
  },
};
