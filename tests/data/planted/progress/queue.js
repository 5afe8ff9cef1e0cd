// A queue at each node. `take` rightly blocks until a client sends `put`.
function serve(ctx, s) {
  for (; s.items > 0 && s.waiting.length > 0; s.items -= 1) ctx.reply(s.waiting.shift());
}

export default {
  name: 'queue',
  init: () => ({ items: 0, waiting: [] }),
  requests: {
    take(ctx, s, _blanks, request) {
      s.waiting.push(request);
      serve(ctx, s);
    },
    put(ctx, s, _blanks, request) {
      s.items += 1;
      ctx.reply(request);
      serve(ctx, s);
    },
  },
  invariants: { no_debt: (states) => states.every((s) => s.items >= 0) },
  workload: { nodes: [3, 3] },
};
