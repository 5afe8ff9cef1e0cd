// Multi-writer ABD register.
const newer = (x, y) => x.n > y.n || (x.n === y.n && x.by > y.by);

function begin(ctx, s, op) {
  s.serial += 1;
  ctx.save({ serial: s.serial });
  s.ops[s.serial] = { ...op, phase: 'query', heard: [], best: null };
  transmit(ctx, s, s.serial);
  ctx.setTimer('retry', 400);
}

function transmit(ctx, s, id) {
  const op = s.ops[id];
  if (op.phase === 'query') ctx.tellAll('Query', { id });
  else ctx.tellAll('Store', { id, cell: op.best });
}

export default {
  name: 'abd',
  init: (_ctx, disk) => ({ cell: disk.cell ?? { n: 0, by: '', value: 'none' }, serial: disk.serial ?? 0, ops: {} }),
  timers: {
    retry(ctx, s) {
      const ids = Object.keys(s.ops).map(Number);
      for (const id of ids) transmit(ctx, s, id);
      if (ids.length) ctx.setTimer('retry', 400);
    },
  },
  on: {
    Query: (ctx, s, { id }, from) => ctx.tell(from, 'Value', { id, cell: s.cell }),
    Value(ctx, s, { id, cell }, from) {
      const op = s.ops[id];
      if (op?.phase !== 'query' || op.heard.includes(from)) return;
      op.heard.push(from);
      if (!op.best || newer(cell, op.best)) op.best = cell;
      if (op.heard.length < ctx.majority) return;
      if ('value' in op) op.best = { n: op.best.n + 1, by: `${ctx.me}${id}`, value: op.value };
      op.phase = 'store';
      op.heard = [];
      transmit(ctx, s, id);
    },
    Store(ctx, s, { id, cell }, from) {
      if (newer(cell, s.cell)) {
        s.cell = cell;
        ctx.save({ cell });
      }
      ctx.tell(from, 'Stored', { id });
    },
    Stored(ctx, s, { id }, from) {
      const op = s.ops[id];
      if (op?.phase !== 'store' || op.heard.includes(from)) return;
      op.heard.push(from);
      if (op.heard.length >= ctx.majority) {
        ctx.reply(op.request, op.best.value);
        delete s.ops[id];
      }
    },
  },
  requests: {
    'write {value}': (ctx, s, { value }, request) => begin(ctx, s, { request, value }),
    read: (ctx, s, _, request) => begin(ctx, s, { request }),
  },
  linearizable: { model: 'register', initial: 'none' },
  proof: { request: 'write {n} at {node}', down: 'minority' },
};
