// Each node streams its items to the first one, which takes them in order and keeps those that come early.
const sink = (ctx) => ctx.nodes[0];
const WINDOW = 2;

function transmit(ctx, s) {
  const last = Math.min(s.items.length, s.acked + WINDOW);
  for (let number = s.acked + 1; number <= last; number++) {
    ctx.tell(sink(ctx), 'Data', { number, item: s.items[number - 1] });
  }
  if (s.acked < s.items.length) ctx.setTimer('transmit', 400);
}

export default {
  name: 'stream',
  init(ctx, { items = [], taken = {} }) {
    const s = { items, acked: 0, clients: {}, taken, early: {} };
    transmit(ctx, s);
    return s;
  },
  requests: {
    'post {item}'(ctx, s, { item }, request) {
      s.clients[s.items.push(item)] = request;
      ctx.save({ items: s.items });
      transmit(ctx, s);
    },
  },
  timers: { transmit },
  on: {
    Data(ctx, s, { number, item }, from) {
      s.taken[from] ??= 0;
      if (number > s.taken[from]) s.early[`${from}${number}`] = item;
      while (`${from}${s.taken[from] + 1}` in s.early) delete s.early[`${from}${++s.taken[from]}`];
      ctx.save({ taken: s.taken });
      ctx.tell(from, 'Ack', { count: s.taken[from] });
    },
    Ack(ctx, s, { count }) {
      if (count <= s.acked) return;
      while (s.acked < count) {
        const request = s.clients[++s.acked];
        if (request) ctx.reply(request);
        delete s.clients[s.acked];
      }
      transmit(ctx, s);
    },
  },
  invariants: { in_window: (states) => states.every((s) => s.acked <= s.items.length) },
  proof: { request: 'post {n} at {node}' },
};
