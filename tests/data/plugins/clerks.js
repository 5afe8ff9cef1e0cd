// A store with the servers s0 to s2 and the clerks c0 to c2. A clerk writes at s0, which copies its data to the others
// without waiting for them, and reads at s1. Its notes name places in the files of tests/page/browser/source.test.mjs.

const isClerk = (ctx) => ctx.me.startsWith('c');

const forward = (verb) => (ctx, _, args, request) => {
  ctx.send(verb === 'get' ? 's1' : 's0', 'Call', { verb, args, request });
};

function apply(store, verb, { key, value, version }) {
  const held = store[key] ?? { value: 'none', version: 0 };
  if (verb === 'get') return held.value;
  if (version !== undefined && Number(version) !== held.version) return 'ErrVersion';
  store[key] = { value: verb === 'append' && held.version > 0 ? held.value + value : value, version: held.version + 1 };
  return 'OK';
}

export default {
  name: 'clerks',
  // With a rule that prevents it, the failure has a chain, as one of `go` does. Its turning point is a write.
  rules: { relay_appends: 'Send an append through s2 too' },
  init: (ctx) => ({ role: isClerk(ctx) ? 'clerk' : 'server', store: {}, calls: 0, answer: null }),
  linearizable: { initial: {}, read: 'get', apply },
  notes: ['Changes'],
  columns: {
    role: { kind: 'role', value: (s) => s.role },
    store: (s) => Object.entries(s.store).map(([key, { value }]) => `${key}=${value}`),
    answer: (s) => s.answer,
  },
  requests: {
    'get {key}': forward('get'),
    'put {key}={value}': forward('put'),
    'put {key}={value} version {version}': forward('put'),
    'append {key}+={value}': forward('append'),
    busy(ctx) {
      ctx.send('s2', 'Tick', { left: 1500 });
    },
  },
  on: {
    Call(ctx, s, { verb, args, request }, from) {
      ctx.send(from, 'Answer', { request, answer: apply(s.store, verb, args) });
      if (verb === 'get') return ctx.note(`reads ${args.key} (kv/store.go:12)`, 'key');
      ctx.note(`writes ${args.key} (kv/store.go:90, called from server.go:40)`, 'major');
      ctx.note('changes version (kv/store.go:93)', { kind: 'Changes', importance: 'trivial' });
      for (const other of ['s1', 's2']) ctx.send(other, 'Copy', { store: s.store });
      if (verb === 'append' && ctx.rules.relay_appends) ctx.send('s2', 'Relay', { store: s.store });
    },
    Relay(ctx, _, { store }) {
      ctx.send('s1', 'Copy', { store });
    },
    Copy(_, s, { store }) {
      s.store = store;
    },
    Answer(ctx, s, { request, answer }) {
      s.answer = answer;
      ctx.note(`returns ${answer} (client.go:7)`, 'key');
      ctx.reply(request, answer);
    },
    Tick(ctx, s, { left }, from) {
      s.calls += 1;
      if (left > 0) ctx.send(from, 'Tick', { left: left - 1 });
    },
  },
};
