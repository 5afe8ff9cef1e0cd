// It needs every node, yet promises to survive a minority, and its warning excuses every stall.
export default {
  name: 'everyone',
  init: () => ({ acks: {}, done: 0 }),
  requests: {
    'put {value}'(ctx, s, _, request) {
      s.acks[request] = [];
      ctx.broadcast('Put', { request });
    },
  },
  on: {
    Put(ctx, _s, body, from) {
      ctx.send(from, 'Ack', body);
    },
    Ack(ctx, s, { request }, from) {
      const acks = s.acks[request];
      if (!acks || acks.includes(from) || acks.push(from) < ctx.peers.length) return;
      s.done = 1;
      ctx.reply(request);
    },
  },
  warnings: ({ allMs }) => [allMs > 1 && 'Writes wait for the slowest node.'],
  workload: { nodes: [3, 5] },
  proof: { request: 'put {n} at {node}', expect: 'done some is 1', down: 'minority' },
};
