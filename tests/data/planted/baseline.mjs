// A plain random scheduler without a sandbox, for the benchmark to compare with. It exits with 0 at the first violation.
// node baseline.mjs FILE RULE CPU_SECONDS SEED
import fs from 'node:fs';
const [file, off, secs, first] = process.argv.slice(2);
const P = (await import(`data:text/javascript,${encodeURIComponent(fs.readFileSync(file, 'utf8'))}`)).default;
const nodes = ['a', 'b', 'c'],
  rules = Object.fromEntries(Object.keys(P.rules).map((r) => [r, r !== off]));
const copy = (x) => (x === undefined ? x : JSON.parse(JSON.stringify(x)));
let seed = Number(first);
const rnd = () => (seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0) / 2 ** 32,
  pick = (l) => l[Math.floor(rnd() * l.length)];
function world() {
  const w = { s: {}, disk: { a: {}, b: {}, c: {} }, timers: {}, net: [], h: copy(P.history) };
  const see = (e) => P.observe?.(w.h, e);
  const step = (me, f) => {
    const own = [],
      post = (to, kind, body) => {
        const k = `${kind} ${me} -> ${to}`;
        w.net.push({ k, id: `${k} ${JSON.stringify(body)}`, from: me, to, kind, body: copy(body) });
      };
    const peers = nodes.filter((n) => n !== me),
      tell = (to, k, b) => (to === me ? own.push([k, copy(b)]) : post(to, k, b));
    const ctx = {
      me,
      nodes,
      peers,
      majority: 2,
      rules,
      send: post,
      tell,
      broadcast: (k, b) => peers.map((n) => post(n, k, b)),
      tellAll: (k, b) => nodes.map((n) => tell(n, k, b)),
      setTimer: (t) => w.timers[me].add(t),
      cancelTimer: (t) => w.timers[me].delete(t),
      save: (d) => Object.assign(w.disk[me], copy(d)),
      note() {},
      reply: (request, text = 'ok', status = 'done') => see({ type: 'reply', node: me, request, text, status }),
    };
    f(ctx);
    for (const [k, b] of own) P.on[k](ctx, w.s[me], b, me);
    see({ type: 'state', node: me, state: P.watch(w.s[me]) });
  };
  const start = (n) => {
    w.timers[n] = new Set();
    step(n, (ctx) => (w.s[n] = P.init(ctx, copy(w.disk[n]))));
  };
  nodes.forEach(start);
  w.act = ([type, x, n]) => {
    if (type === 'deliver') {
      const i = w.net.findIndex((m) => m.id === x);
      if (i < 0) return;
      const m = w.net[i];
      w.net.splice(i, 1);
      step(m.to, (ctx) => P.on[m.kind](ctx, w.s[m.to], m.body, m.from));
    } else if (type === 'timer') {
      if (!w.timers[n].delete(x)) return;
      step(n, (ctx) => P.timers[x](ctx, w.s[n]));
    } else if (type === 'request') {
      const [verb, value] = x.split(' ');
      see({ type: 'request', node: n, request: x });
      step(n, (ctx) => P.requests[value ? `${verb} {value}` : verb](ctx, w.s[n], { value }, x));
    } else {
      see({ type: 'stop', node: n });
      start(n);
    }
    const states = nodes.map((n) => P.watch(w.s[n]));
    for (const [id, check] of Object.entries(P.invariants)) {
      const why = check(states, { running: nodes, majority: 2, history: w.h });
      if (why !== true) return (w.bad = [id, why]);
    }
  };
  return w;
}
const cpu = () => {
  const u = process.cpuUsage();
  return (u.user + u.system) / 1e6;
};
const requests = P.starts.fresh.requests;
while (cpu() < secs) {
  // Each run draws its own mix of steps.
  const w = world(),
    pt = rnd() * 0.3,
    pr = requests.length ? rnd() * 0.2 : 0,
    pc = pick([0, 0.02, 0.08]),
    recent = pick([3, 6, 1000]);
  for (let i = 0; i < 100 && !w.bad; i++) {
    const r = rnd(),
      n = pick(nodes);
    const a =
      r < pc
        ? ['crash', 0, n]
        : r < pc + pr
          ? ['request', pick(requests), n]
          : r < pc + pr + pt || !w.net.length
            ? ['timer', pick([...w.timers[n]]), n]
            : ['deliver', pick(rnd() < 0.1 ? w.net : w.net.slice(-recent)).id];
    w.act(a);
  }
  if (w.bad) process.exit(0);
}
process.exit(1);
