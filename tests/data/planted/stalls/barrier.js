// A one-shot barrier. `arrive` rightly blocks until EVERY node has been asked to arrive.
export default {
  name: 'barrier',
  init(ctx, disk) {
    if (disk.here) ctx.setTimer('announce', 100);
    return { arrived: disk.here ? { [ctx.me]: true } : {}, here: !!disk.here, blocked: [] };
  },
  requests: {
    arrive(ctx, s, _, request) {
      s.here = true;
      ctx.save({ here: true });
      s.blocked.push(request);
      ctx.tellAll('Here');
      ctx.setTimer('announce', 1000);
    },
  },
  timers: {
    announce(ctx) {
      ctx.broadcast('Here');
      ctx.setTimer('announce', 1000);
    },
  },
  on: {
    Here(ctx, s, _, from) {
      s.arrived[from] = true;
      if (ctx.nodes.every((node) => s.arrived[node])) ctx.tell(ctx.me, 'Open');
    },
    Open(ctx, s) {
      s.passed = true;
      for (const request of s.blocked.splice(0)) ctx.reply(request);
    },
  },
  invariants: {
    nobody_early(states) {
      if (states.some((s) => s.passed) && !states.every((s) => s.here)) return 'passed too early';
      return true;
    },
  },
};
