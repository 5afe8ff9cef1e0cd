// A token that moves on demand. Its holder hands it to a node that wants it, and repeats that until it is acknowledged.
const keep = (ctx, { has, hop, handover }) => ctx.save({ has, hop, handover });

function repeat(ctx, s) {
  if (s.handover) ctx.send(s.handover.to, 'Baton', { hop: s.handover.hop });
  if (s.clients.length > 0) ctx.broadcast('Want');
  if (s.handover || s.clients.length > 0) ctx.setTimer('repeat', 300, 500);
}

export default {
  name: 'baton',
  init(ctx, disk) {
    const s = { has: ctx.me === ctx.nodes[0], hop: 0, handover: null, clients: [], ...disk };
    repeat(ctx, s);
    return s;
  },
  requests: {
    use(ctx, s, _, request) {
      if (s.has) return ctx.reply(request);
      s.clients.push(request);
      repeat(ctx, s);
    },
  },
  timers: { repeat },
  on: {
    Want(ctx, s, _, from) {
      if (!s.has) return;
      s.has = false;
      s.handover = { to: from, hop: s.hop + 1 };
      keep(ctx, s);
      repeat(ctx, s);
    },
    Baton(ctx, s, { hop }, from) {
      ctx.send(from, 'Got', { hop });
      if (hop <= s.hop) return;
      Object.assign(s, { has: true, hop, handover: null });
      keep(ctx, s);
      for (const request of s.clients.splice(0)) ctx.reply(request);
    },
    Got(ctx, s, { hop }) {
      if (hop === s.handover?.hop) s.handover = null;
      keep(ctx, s);
    },
  },
  invariants: { one_holder: (states) => states.filter((s) => s.has).length < 2 || 'two nodes hold the baton' },
  proof: { request: 'use at {node}' },
};
