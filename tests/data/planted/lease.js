// A lease (Gray and Cheriton 1989). The first node grants it for 3 s; a holder trusts it for 2 s.
export default {
  name: 'lease',
  welcome: 'nodes a b c\nat 4s acquire at b\nat 5s acquire at c\nat 8s acquire at c',
  rules: {
    wait_after_restart: { title: 'A restarted server waits out any lease it may have granted', default: true },
  },
  init(ctx, disk) {
    const busy = Boolean(disk.granted) && ctx.rules.wait_after_restart;
    if (busy) ctx.setTimer('free', 3000);
    return { holds: false, busy, seq: disk.seq ?? 0, request: null };
  },
  requests: {
    acquire(ctx, s, _b, request) {
      if (s.holds || s.request) return ctx.reply(request, 'busy', 'failed');
      Object.assign(s, { seq: s.seq + 1, request });
      ctx.save({ seq: s.seq });
      // The holder counts from before it asks.
      ctx.setTimer('expire', 2000);
      ctx.tell(ctx.nodes[0], 'Ask', { seq: s.seq });
    },
  },
  timers: {
    free(_ctx, s) {
      s.busy = false;
    },
    expire(ctx, s) {
      if (s.request) ctx.reply(s.request, 'no lease', 'failed');
      Object.assign(s, { holds: false, request: null });
    },
  },
  on: {
    Ask(ctx, s, { seq }, from) {
      if (s.busy) return;
      s.busy = true;
      ctx.save({ granted: true });
      ctx.setTimer('free', 3000);
      ctx.note(`grants the lease to ${from}`);
      ctx.tell(from, 'Grant', { seq });
    },
    Grant(ctx, s, { seq }) {
      if (seq !== s.seq || !s.request) return;
      ctx.reply(s.request);
      Object.assign(s, { holds: true, request: null });
    },
  },
  timing: { driftPercent: 10 },
  watch: (s) => s.holds,
  invariants: {
    one_holder: (states, { running }) =>
      states.filter(Boolean).length <= 1 || `${running.filter((_, i) => states[i]).join(' and ')} both hold the lease`,
  },
  // The same for every protocol of the benchmark: three fresh nodes, two values, and one set of bounds.
  starts: { fresh: { requests: ['acquire'], steps: { requests: 3, timers: 3, crashes: 1, restarts: 1 } } },
  workload: { actions: [[1, 'acquire at {node}']] },
};
