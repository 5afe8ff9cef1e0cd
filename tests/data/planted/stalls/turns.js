// A register that one node at a time may write. The writer reserves a majority, and a reservation runs out.
function reserve(ctx, s) {
  if (s.queue.length === 0) return;
  s.attempt++;
  s.reserved = [];
  ctx.save({ attempt: s.attempt });
  for (const node of ctx.nodes) ctx.tell(node, 'Reserve', { attempt: s.attempt });
  ctx.setTimer('reserve', 700, 1500);
}

export default {
  name: 'turns',
  init: (_, { attempt = 0 }) => ({ attempt, reserved: [], queue: [], holder: null, value: null }),
  requests: {
    'write {value}'(ctx, s, { value }, request) {
      if (s.queue.push({ value, request }) === 1) reserve(ctx, s);
    },
  },
  timers: {
    reserve,
    expire(_, s) {
      s.holder = null;
    },
  },
  on: {
    Reserve(ctx, s, { attempt }, from) {
      if (s.holder !== null && s.holder !== from) return;
      s.holder = from;
      ctx.setTimer('expire', 500);
      ctx.tell(from, 'Reserved', { attempt });
    },
    Reserved(ctx, s, { attempt }, from) {
      if (attempt !== s.attempt || s.queue.length === 0 || s.reserved.includes(from)) return;
      if (s.reserved.push(from) < ctx.majority) return;
      const { value, request } = s.queue.shift();
      for (const node of ctx.nodes) ctx.tell(node, 'Write', { value });
      ctx.reply(request);
      ctx.cancelTimer('reserve');
      reserve(ctx, s);
    },
    Write(ctx, s, { value }, from) {
      s.value = value;
      if (s.holder !== from) return;
      s.holder = null;
      ctx.cancelTimer('expire');
    },
  },
  invariants: { distinct: (states) => states.every((s) => new Set(s.reserved).size === s.reserved.length) },
  proof: { request: 'write {n} at {node}', down: 'minority' },
};
