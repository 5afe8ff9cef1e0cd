// Token ring. `enter` blocks until the token comes by.
const successor = ({ nodes, me }) => nodes[(nodes.indexOf(me) + 1) % nodes.length];

const keep = (ctx, { seen, has }) => ctx.save({ seen, has });
export default {
  name: 'ring',
  init(ctx, disk) {
    const first = ctx.me === ctx.nodes[0];
    ctx.setTimer('tick', 200);
    return { has: first, seen: first ? 1 : 0, acked: false, waiting: [], ...disk };
  },
  timers: {
    tick(ctx, s) {
      if (s.has) {
        while (s.waiting.length) ctx.reply(s.waiting.pop());
        s.has = false;
        s.acked = false;
        keep(ctx, s);
      }
      if (s.seen && !s.acked) ctx.tell(successor(ctx), 'Token', { n: s.seen + 1 });
      ctx.setTimer('tick', 250);
    },
  },
  on: {
    Token(ctx, s, { n }, from) {
      ctx.tell(from, 'Got', { n });
      if (n <= s.seen) return;
      s.seen = n;
      s.has = true;
      keep(ctx, s);
    },
    Got(_ctx, s, { n }) {
      if (n === s.seen + 1) s.acked = true;
    },
  },
  requests: {
    enter(_ctx, s, _, request) {
      s.waiting.push(request);
    },
  },
  invariants: { one_token: (states) => states.filter((s) => s.has).length <= 1 },
  proof: { request: 'enter at {node}' },
};
