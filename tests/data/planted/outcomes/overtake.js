// Correct if no message overtakes an older one: First goes straight to the third node, Second goes by the second.
export default {
  name: 'overtake',
  parts: { source: { count: 1, requests: ['go'] }, relay: 1, sink: 1 },
  init: () => ({ first: 0, second: 0 }),
  requests: {
    go(ctx, _s, _, request) {
      ctx.send(ctx.parts.sink[0], 'First', {});
      ctx.send(ctx.parts.relay[0], 'Relay', {});
      ctx.reply(request);
    },
  },
  on: {
    First: (_ctx, s) => void s.first++,
    Relay: (ctx) => ctx.send(ctx.parts.sink[0], 'Second', {}),
    Second: (_ctx, s) => void s.second++,
  },
  invariants: { ordered: (states) => states.every((s) => s.second <= s.first) },
  workload: { excludedFaults: ['delay', 'drop', 'duplicate', 'cut', 'partition', 'crash', 'pause'] },
};
