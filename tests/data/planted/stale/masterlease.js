// A master that renews its lease with heartbeats. A node that has answered one supports nobody else for a while.
const LEASE_MS = 1500;
const LOYAL_MS = 2000;

function support(ctx, s, node) {
  s.supports = node;
  ctx.save({ supports: node });
  ctx.setTimer('loyal', LOYAL_MS);
}

export default {
  name: 'masterlease',
  timing: { driftPercent: 5, clock: true },
  rules: {
    distinct_supporters: 'Count one reply from each node',
    durable_beat: 'Number no two heartbeats alike, even after a restart',
  },
  init(ctx, disk) {
    if (disk.supports) support(ctx, {}, disk.supports);
    ctx.setTimer('tick', 300, 900);
    return { beat: 0, supports: null, ...disk, role: 'follower', sentAt: null, heard: [] };
  },
  timers: {
    tick(ctx, s) {
      ctx.setTimer('tick', 600, 900);
      if (s.supports && s.role !== 'master') return;
      Object.assign(s, { beat: s.beat + 1, sentAt: ctx.now, heard: [] });
      if (ctx.rules.durable_beat) ctx.save({ beat: s.beat });
      ctx.tellAll('Beat', { beat: s.beat });
    },
    loyal(ctx, s) {
      s.supports = null;
      ctx.save({ supports: null });
    },
    lease(_ctx, s) {
      s.role = 'follower';
    },
  },
  on: {
    Beat(ctx, s, body, from) {
      if (s.supports && s.supports !== from) return;
      support(ctx, s, from);
      ctx.tell(from, 'Support', body);
    },
    Support(ctx, s, { beat }, from) {
      if (s.sentAt === null || beat !== s.beat || (ctx.rules.distinct_supporters && s.heard.includes(from))) return;
      s.heard = [...s.heard, from].sort();
      if (s.heard.length !== ctx.majority || ctx.now >= s.sentAt + LEASE_MS) return;
      s.role = 'master';
      ctx.setTimer('lease', s.sentAt + LEASE_MS - ctx.now);
    },
  },
  watch: (s) => s.role === 'master',
  invariants: { one_master: (states) => states.filter(Boolean).length <= 1 || 'two nodes are master' },
};
