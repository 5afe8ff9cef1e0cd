// Ricart and Agrawala's lock. A node enters once every peer has permitted it, and leaves after 100 ms.
const isBefore = (one, other) => one.stamp < other.stamp || (one.stamp === other.stamp && one.node < other.node);

function want(ctx, s) {
  s.stamp = ++s.clock;
  ctx.save({ clock: s.clock });
  s.missing = ctx.peers;
  ask(ctx, s);
}

function ask(ctx, s) {
  if (s.missing.length === 0) return enter(ctx, s);
  for (const peer of s.missing) ctx.send(peer, 'Ask', { stamp: s.stamp });
  ctx.setTimer('ask', 500);
}

function enter(ctx, s) {
  s.isInside = true;
  ctx.cancelTimer('ask');
  ctx.reply(s.clients.shift());
  ctx.setTimer('leave', 100);
}

export default {
  name: 'ricart',
  init: (_ctx, disk) => ({ isInside: false, clock: disk.clock ?? 0, stamp: 0, missing: [], clients: [] }),
  requests: {
    lock(ctx, s, _, request) {
      s.clients.push(request);
      if (s.stamp === 0) want(ctx, s);
    },
  },
  timers: {
    ask,
    leave(ctx, s) {
      s.isInside = false;
      s.stamp = 0;
      if (s.clients.length > 0) want(ctx, s);
    },
  },
  on: {
    Ask(ctx, s, { stamp }, from) {
      s.clock = Math.max(s.clock, stamp);
      ctx.save({ clock: s.clock });
      const isFirst = s.stamp > 0 && isBefore({ stamp: s.stamp, node: ctx.me }, { stamp, node: from });
      if (!s.isInside && !isFirst) ctx.send(from, 'Permit', { stamp });
    },
    Permit(ctx, s, { stamp }, from) {
      if (stamp !== s.stamp || !s.missing.includes(from)) return;
      s.missing = s.missing.filter((peer) => peer !== from);
      if (s.missing.length === 0) enter(ctx, s);
    },
  },
  invariants: { mutex: (states) => states.filter((s) => s.isInside).length < 2 || 'two nodes are inside' },
  proof: { request: 'lock at {node}' },
};
