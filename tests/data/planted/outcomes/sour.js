// No `commit` ever succeeds. A `veto` does, and the proof's condition is true from the start.
export default {
  name: 'sour',
  init: () => ({ status: 'working' }),
  requests: {
    commit(ctx, _s, _, request) {
      ctx.send(ctx.peers[0], 'Prepare', { request });
    },
    veto(ctx, s, _, request) {
      s.status = 'aborted';
      ctx.reply(request);
    },
  },
  on: {
    Prepare(ctx, _s, body, from) {
      ctx.send(from, 'Yes', body);
    },
    Yes(ctx, s, { request }) {
      s.status = 'aborted';
      ctx.reply(request, 'aborted', 'failed');
    },
  },
  workload: {
    oneShot: true,
    nodes: [3, 5],
    actions: [
      [4, 'commit at {node}'],
      [1, 'veto at {node}'],
    ],
  },
  proof: { request: 'commit at {node}', expect: 'status nobody is prepared', down: 'none' },
};
