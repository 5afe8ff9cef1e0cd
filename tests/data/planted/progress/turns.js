// A lock that goes round a ring. Every node repeats the latest turn that it knows, so no fault stops it for good.
function advance(ctx, s, turn) {
  s.turn = turn;
  ctx.save({ turn });
  if (ctx.nodes[turn % ctx.nodes.length] !== ctx.me) return;
  for (const request of s.waiting.splice(0)) ctx.reply(request);
  ctx.setTimer('leave', 300);
}

export default {
  name: 'turns',
  members: 'fixed',
  init(ctx, disk) {
    const s = { turn: 0, waiting: [] };
    advance(ctx, s, disk.turn ?? 0);
    ctx.setTimer('repeat', 1000);
    return s;
  },
  requests: { acquire: (_ctx, s, _blanks, request) => void s.waiting.push(request) },
  timers: {
    leave(ctx, s) {
      advance(ctx, s, s.turn + 1);
      ctx.broadcast('Turn', { turn: s.turn });
    },
    repeat(ctx, s) {
      for (const peer of ctx.peers) ctx.send(peer, 'Turn', { turn: s.turn });
      ctx.setTimer('repeat', 1000);
    },
  },
  on: {
    Turn(ctx, s, { turn }) {
      if (turn > s.turn) advance(ctx, s, turn);
    },
  },
  watch: (s) => s.turn,
  invariants: {
    one_holder: (turns, { nodes, running }) =>
      turns.filter((turn, at) => nodes[turn % nodes.length] === running[at]).length <= 1,
  },
  workload: { nodes: [3, 3] },
  proof: { request: 'acquire at {node}' },
};
