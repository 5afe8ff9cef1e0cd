// Correct: each node serves requests by itself. Only the variant allows restarts.
export default {
  name: 'variant',
  init: () => ({ value: null }),
  requests: {
    'put {value}'(ctx, s, { value }, request) {
      s.value = value;
      ctx.reply(request);
    },
  },
  proof: { request: 'put {n} at {node}', expect: 'value some is {n}', down: 'minority' },
  workload: { nodes: [3, 3], excludedFaults: ['restart'], variants: [{ faults: ['crash', 'restart'] }] },
};
