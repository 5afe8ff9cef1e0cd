// One partition with a set of in-sync replicas, after Kafka. A controller elects leaders from that set.
function publish(ctx, s, change) {
  Object.assign(s, change, { version: s.version + 1 });
  ctx.save(s);
  ctx.broadcast('Metadata', s);
}

function commit(ctx, s) {
  const needed = [...s.isr, ...(ctx.rules.wait_for_joining ? s.joining : [])].filter((node) => node !== ctx.me);
  const length = Math.min(s.log.length, ...needed.map((node) => s.match[node] ?? 0));
  s.committed = Math.max(s.committed, length);
}

function push(ctx, s) {
  for (const node of ctx.parts.broker) if (node !== ctx.me) ctx.send(node, 'Append', { epoch: s.epoch, log: s.log });
  commit(ctx, s);
}

const alter = (ctx, { epoch, version }, isr) => ctx.send(ctx.parts.controller[0], 'Alter', { epoch, version, isr });

export default {
  name: 'isr',
  parts: { controller: { count: 1, excludedFaults: ['crash'] }, broker: { requests: ['produce'] } },
  rules: {
    wait_for_joining: 'A replica counts as in sync once the leader has proposed it',
    alter_in_version: 'The controller refuses a change that is based on an old version',
    ack_in_epoch: 'Count only acknowledgements of this epoch',
  },
  init(ctx, disk) {
    const shared = { epoch: 0, version: 0, isr: ctx.parts.broker };
    if (ctx.part === 'broker')
      return { ...shared, log: [], logEpoch: 0, ...disk, role: 'follower', committed: 0, match: {}, joining: [] };
    ctx.setTimer('elect', 500);
    return { ...shared, leader: null, ...disk };
  },
  timers: {
    elect(ctx, s) {
      publish(ctx, s, { epoch: s.epoch + 1, leader: s.isr[(s.isr.indexOf(s.leader) + 1) % s.isr.length] });
      ctx.setTimer('elect', 3000);
    },
    lag(ctx, s) {
      if (s.role !== 'leader') return;
      const isr = s.isr.filter((node) => node === ctx.me || s.match[node] === s.log.length);
      if (isr.length < s.isr.length) alter(ctx, s, isr);
    },
  },
  requests: {
    'produce {value}'(ctx, s, { value }, request) {
      if (s.role !== 'leader') return ctx.reply(request, 'not the leader', 'failed');
      s.log.push(value);
      ctx.save({ log: s.log });
      ctx.reply(request, 'appended');
      ctx.setTimer('lag', 500);
      push(ctx, s);
    },
  },
  on: {
    Alter(ctx, s, { epoch, version, isr }) {
      if (epoch === s.epoch && (version === s.version || !ctx.rules.alter_in_version)) publish(ctx, s, { isr });
    },
    Metadata(ctx, s, { epoch, version, isr, leader }) {
      if (version <= s.version || epoch < s.epoch) return;
      const isNew = epoch > s.epoch;
      Object.assign(s, { epoch, version, isr, joining: [] });
      ctx.save({ epoch, version });
      if (isNew) Object.assign(s, { role: leader === ctx.me ? 'leader' : 'follower', match: {}, committed: 0 });
      if (s.role === 'leader') (isNew ? push : commit)(ctx, s);
    },
    Append(ctx, s, { epoch, log }, from) {
      if (epoch < s.epoch || (epoch === s.logEpoch && log.length < s.log.length)) return;
      Object.assign(s, { epoch, log, logEpoch: epoch, role: 'follower', committed: 0 });
      ctx.save({ epoch, log, logEpoch: epoch });
      ctx.send(from, 'Ack', { epoch, length: log.length });
    },
    Ack(ctx, s, { epoch, length }, from) {
      if (s.role !== 'leader' || (ctx.rules.ack_in_epoch && epoch !== s.epoch)) return;
      s.match[from] = Math.max(s.match[from] ?? 0, length);
      if (length === s.log.length && !s.isr.includes(from) && s.joining.length === 0) {
        s.joining = [from];
        alter(ctx, s, [...s.isr, from].sort());
      }
      commit(ctx, s);
    },
  },
  watch: ({ role = 'controller', epoch, log = [], committed = 0 }) => ({ role, epoch, log, committed }),
  history: { log: [], epoch: 0 },
  observe(history, { state }) {
    if (state?.committed > history.log.length)
      Object.assign(history, { log: state.log.slice(0, state.committed), epoch: state.epoch });
  },
  invariants: {
    committed_kept(states, { history }) {
      const leaders = states.filter((s) => s.role === 'leader' && s.epoch > history.epoch);
      return (
        leaders.every((s) => history.log.every((value, at) => s.log[at] === value)) ||
        'a new leader lacks a committed record'
      );
    },
  },
};
