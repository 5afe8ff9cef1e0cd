// A lease that a majority grants, after PaxosLease (Trencseni et al. 2012). Its holder may give it back early.
const HELD_MS = 2000;
const GRANTED_MS = 3000;

function stop(ctx, s) {
  if (s.request) ctx.reply(s.request, 'no majority', 'failed');
  Object.assign(s, { role: 'idle', request: null, grants: [] });
  ctx.cancelTimer('expire');
}

export default {
  name: 'quorumlease',
  timing: { driftPercent: 10 },
  rules: {
    distinct_grants: 'Count one grant from each node',
    durable_serial: 'Use no serial number again after a restart',
    release_by_serial: 'A release ends only the lease that it names',
  },
  init(ctx, disk) {
    if (disk.granted) ctx.setTimer('free', GRANTED_MS);
    return { serial: 0, granted: null, ...disk, role: 'idle', request: null, grants: [] };
  },
  requests: {
    acquire(ctx, s, _blanks, request) {
      if (s.role !== 'idle') return ctx.reply(request, s.role, 'failed');
      Object.assign(s, { role: 'asking', request, serial: s.serial + 1 });
      if (ctx.rules.durable_serial) ctx.save({ serial: s.serial });
      ctx.setTimer('expire', HELD_MS);
      ctx.tellAll('Ask', { serial: s.serial });
    },
    release(ctx, s, _blanks, request) {
      if (s.role !== 'holder') return ctx.reply(request, s.role, 'failed');
      stop(ctx, s);
      ctx.tellAll('Release', { serial: s.serial });
      ctx.reply(request);
    },
  },
  timers: {
    expire: stop,
    free(ctx, s) {
      s.granted = null;
      ctx.save({ granted: null });
    },
  },
  on: {
    Ask(ctx, s, { serial }, from) {
      if (s.granted) return;
      s.granted = { to: from, serial };
      ctx.save({ granted: s.granted });
      ctx.setTimer('free', GRANTED_MS);
      ctx.tell(from, 'Grant', { serial });
    },
    Grant(ctx, s, { serial }, from) {
      if (s.role !== 'asking' || serial !== s.serial || (ctx.rules.distinct_grants && s.grants.includes(from))) return;
      s.grants = [...s.grants, from].sort();
      if (s.grants.length < ctx.majority) return;
      ctx.reply(s.request);
      Object.assign(s, { role: 'holder', request: null, grants: [] });
    },
    Release(ctx, s, { serial }, from) {
      if (s.granted?.to !== from || (ctx.rules.release_by_serial && serial !== s.granted.serial)) return;
      s.granted = null;
      ctx.save({ granted: null });
      ctx.cancelTimer('free');
    },
  },
  watch: (s) => s.role === 'holder',
  invariants: { one_holder: (states) => states.filter(Boolean).length <= 1 || 'two nodes hold the lease' },
};
