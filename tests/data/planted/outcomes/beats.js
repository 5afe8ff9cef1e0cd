// A node that has restarted is never ready again. Every node sends a beat every BEAT ms.
const BEAT = 10;
export default {
  name: 'beats',
  init(ctx, disk) {
    ctx.save({ used: true });
    ctx.setTimer('beat', BEAT);
    return { ready: !disk.used };
  },
  timers: {
    beat(ctx) {
      ctx.broadcast('Beat', {});
      ctx.setTimer('beat', BEAT);
    },
  },
  on: { Beat() {} },
  liveness: { ready: { check: (states) => states.every((s) => s.ready), withinMs: 15000 } },
  workload: { nodes: [3, 5] },
};
