const neighbour = (ctx, by) => ctx.nodes[ctx.nodes.indexOf(ctx.me) + by];
function forward(ctx, s) {
  const next = neighbour(ctx, 1);
  if (!next) return acknowledge(ctx, s, s.log.length);
  if (s.acked === s.log.length) return;
  ctx.send(next, 'Append', { at: s.acked, entries: s.log.slice(s.acked) });
  ctx.setTimer('resend', 600);
}
function acknowledge(ctx, s, length) {
  s.acked = Math.max(s.acked, length);
  const previous = neighbour(ctx, -1);
  if (previous) ctx.send(previous, 'Ack', { length: s.acked });
  for (const [index, request] of Object.entries(s.clients)) {
    if (+index > s.acked) continue;
    ctx.reply(request);
    delete s.clients[+index];
  }
}
export default {
  name: 'chain',
  init(ctx, disk) {
    const s = { log: disk.log ?? [], acked: 0, clients: {} };
    if (s.log.length) forward(ctx, s);
    return s;
  },
  timers: { resend: forward },
  on: {
    Append(ctx, s, { at, entries }) {
      s.log.push(...entries.slice(s.log.length - at));
      ctx.save({ log: s.log });
      if (s.acked > at) acknowledge(ctx, s, s.acked);
      forward(ctx, s);
    },
    Ack: (ctx, s, { length }) => acknowledge(ctx, s, length),
  },
  requests: {
    'put {key} {value}'(ctx, s, { key, value }, request) {
      if (neighbour(ctx, -1)) return ctx.reply(request, 'not the head', 'failed');
      s.clients[s.log.push({ key, value })] = request;
      ctx.save({ log: s.log });
      forward(ctx, s);
    },
    'get {key}'(ctx, s, { key }, request) {
      if (neighbour(ctx, 1)) return ctx.reply(request, 'not the tail', 'failed');
      ctx.reply(request, s.log.findLast((entry) => entry.key === key)?.value ?? 'none');
    },
  },
  linearizable: 'kv',
  proof: { request: 'put k {n} at {node}' },
};
