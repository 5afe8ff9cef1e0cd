// Multi-writer ABD register (Attiya, Bar-Noy, Dolev 1995; Lynch and Shvartsman 1997).
const less = (a, b) => a[0] < b[0] || (a[0] === b[0] && a[1] < b[1]);

function begin(ctx, s, request, value) {
  if (s.op) return ctx.reply(request, 'busy', 'failed');
  s.seq += 1;
  ctx.save({ seq: s.seq });
  s.op = { request, write: value, phase: 'query', tag: [0, ''], value: 'none', heard: [] };
  ctx.tellAll('Query', { seq: s.seq });
}

function finish(ctx, s) {
  ctx.reply(s.op.request, s.op.write === null ? s.op.value : 'ok');
  s.op = null;
}

function quorum(_ctx, s, phase, seq, from) {
  if (!s.op || s.op.phase !== phase || seq !== s.seq || s.op.heard.includes(from)) return false;
  s.op.heard = [...s.op.heard, from].sort();
  return true;
}

export default {
  name: 'abd',
  welcome: 'nodes a b c\nat 1s write x at a\nat 2s read at c',
  rules: {
    write_back: { title: 'A read stores what it returns on a majority', default: true },
    newer_only: { title: 'A replica keeps the larger tag', default: true },
  },
  init: (_ctx, disk) => ({ tag: disk.tag ?? [0, ''], value: disk.value ?? 'none', seq: disk.seq ?? 0, op: null }),
  requests: {
    'write {value}': (ctx, s, { value }, request) => begin(ctx, s, request, value),
    read: (ctx, s, _b, request) => begin(ctx, s, request, null),
  },
  on: {
    Query: (ctx, s, { seq }, from) => ctx.tell(from, 'Value', { seq, tag: s.tag, value: s.value }),
    Value(ctx, s, { seq, tag, value }, from) {
      if (!quorum(ctx, s, 'query', seq, from)) return;
      const op = s.op;
      if (less(op.tag, tag)) Object.assign(op, { tag, value });
      if (op.heard.length < ctx.majority) return;
      if (op.write !== null) Object.assign(op, { tag: [op.tag[0] + 1, ctx.me], value: op.write });
      else if (!ctx.rules.write_back) return finish(ctx, s);
      Object.assign(op, { phase: 'store', heard: [] });
      ctx.tellAll('Store', { seq, tag: op.tag, value: op.value });
    },
    Store(ctx, s, { seq, tag, value }, from) {
      if (less(s.tag, tag) || !ctx.rules.newer_only) {
        Object.assign(s, { tag, value });
        ctx.save({ tag, value });
        ctx.note(`stores ${value}`);
      }
      ctx.tell(from, 'Stored', { seq });
    },
    Stored(ctx, s, { seq }, from) {
      if (quorum(ctx, s, 'store', seq, from) && s.op.heard.length >= ctx.majority) finish(ctx, s);
    },
  },
  watch: () => null,
  // Linearizability of one register, checked on the fly: `worlds` is every (value, operations that have taken effect) that fits so far.
  history: { open: [], worlds: [['none', []]], wrong: null },
  observe(h, { type, node, request, status, text }) {
    if (type === 'stop') for (const op of h.open) if (op.node === node) op.node = null;
    if ((type !== 'request' && type !== 'reply') || h.wrong) return;
    const [verb, value] = request.split(' ');
    if (type === 'request') {
      let id = 0;
      while (h.open.some((op) => op.id === id)) id++;
      return void h.open.push({ id, node, request, value: verb === 'write' ? value : null });
    }
    const mine = h.open.filter((op) => op.node === node && op.request === request);
    const op = status === 'failed' ? mine[mine.length - 1] : mine[0];
    if (!op) return;
    if (status === 'unknown') return void (op.node = null);
    const seen = new Map(h.worlds.map((w) => [JSON.stringify(w), w]));
    if (status === 'done')
      for (const [v, done] of seen.values())
        for (const o of h.open) {
          if (done.some(([id]) => id === o.id) || (o.node === null && o.value === null)) continue;
          const w = [o.value ?? v, [...done, [o.id, o.value === null ? v : '']].sort()];
          seen.set(JSON.stringify(w), w);
        }
    const kept = new Set();
    for (const [v, done] of seen.values()) {
      const d = done.find(([id]) => id === op.id);
      if (status === 'failed' ? !d : d && (op.value !== null || d[1] === text))
        kept.add(JSON.stringify([v, done.filter((x) => x !== d)]));
    }
    h.open = h.open.filter((o) => o !== op);
    h.worlds = [...kept].sort().map((w) => JSON.parse(w));
    if (!kept.size) h.wrong = `${node} reads ${text}, which fits no order of the operations`;
  },
  invariants: { linearizable: (_s, { history }) => history.wrong ?? true },
  // The same for every protocol of the benchmark: three fresh nodes, two values, and one set of bounds.
  starts: {
    fresh: { requests: ['write x', 'write y', 'read'], steps: { requests: 3, timers: 3, crashes: 1, restarts: 1 } },
  },
  workload: {
    // It has no timer, so a node whose message is lost stays busy.
    endsWithProof: false,
    actions: [
      [1, 'write v{n} at {node}'],
      [1, 'read at {node}'],
    ],
  },
};
