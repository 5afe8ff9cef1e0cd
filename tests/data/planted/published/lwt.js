// One row under Cassandra-style lightweight transactions: prepare, finish what is in progress, propose, commit. Every node coordinates.
const persist = (ctx, s) => ctx.save({ promised: s.promised, accepted: s.accepted, committed: s.committed });

function prepare(ctx, s) {
  const ballot = (Math.floor(Math.max(s.promised, s.op.ballot) / 10) + 1) * 10 + ctx.nodes.indexOf(ctx.me);
  Object.assign(s.op, { ballot, phase: 'prepare', heard: [], accepted: [0, 'none'], committed: [0, 'none'] });
  ctx.tellAll('Prepare', { ballot });
}

function propose(ctx, s, phase, value) {
  Object.assign(s.op, { phase, value, heard: [] });
  ctx.note(`proposes ${value} in ballot ${s.op.ballot}`);
  ctx.tellAll('Propose', { ballot: s.op.ballot, value });
}

function finish(ctx, s, text, status) {
  ctx.reply(s.op.request, text, status);
  s.op = null;
  ctx.cancelTimer('timeout');
  ctx.cancelTimer('retry');
}

const answerUnchanged = (ctx, s, value) =>
  s.op.wanted === null ? finish(ctx, s, value, 'done') : finish(ctx, s, 'not applied', 'failed');

function begin(ctx, s, request, expected, wanted) {
  if (s.op) return ctx.reply(request, 'busy', 'failed');
  s.op = { request, expected, wanted, ballot: 0 };
  ctx.setTimer('timeout', 1000);
  prepare(ctx, s);
}

export default {
  name: 'lwt',
  welcome: 'nodes a b c\nat 1s write x at a\nat 2s read at b',
  members: 'fixed',
  rules: {
    empty_proposal: { title: 'A read, or a condition that fails, still gets a proposal accepted', default: true },
    no_blind_retry: { title: 'A write that some may have accepted is not tried again', default: true },
  },
  init: (_ctx, disk) => ({ promised: 0, accepted: [0, 'none'], committed: [0, 'none'], op: null, ...disk }),
  timers: { retry: prepare, timeout: (ctx, s) => finish(ctx, s, 'timed out', 'unknown') },
  on: {
    Prepare(ctx, s, { ballot }, from) {
      if (ballot < s.promised) return ctx.tell(from, 'Reject', { ballot, promised: s.promised });
      s.promised = ballot;
      persist(ctx, s);
      ctx.tell(from, 'Promise', { ballot, accepted: s.accepted, committed: s.committed });
    },
    Promise(ctx, s, m, from) {
      const { op } = s;
      if (op?.phase !== 'prepare' || m.ballot !== op.ballot || op.heard.includes(from)) return;
      op.heard = [...op.heard, from].sort();
      for (const field of ['accepted', 'committed']) if (m[field][0] > op[field][0]) op[field] = m[field];
      if (op.heard.length < ctx.majority) return;
      if (op.accepted[0] > op.committed[0]) return propose(ctx, s, 'repair', op.accepted[1]);
      const current = op.committed[1];
      if (op.wanted !== null && (op.expected === null || op.expected === current))
        return propose(ctx, s, 'write', op.wanted);
      if (ctx.rules.empty_proposal) return propose(ctx, s, 'confirm', current);
      answerUnchanged(ctx, s, current);
    },
    Propose(ctx, s, { ballot, value }, from) {
      if (ballot < s.promised) return ctx.tell(from, 'Reject', { ballot, promised: s.promised });
      Object.assign(s, { promised: ballot, accepted: [ballot, value] });
      persist(ctx, s);
      ctx.note(`accepts ${value} in ballot ${ballot}`);
      ctx.tell(from, 'Accept', { ballot });
    },
    Accept(ctx, s, { ballot }, from) {
      const { op } = s;
      if (!op || ballot !== op.ballot || op.phase === 'prepare' || op.phase === 'backoff' || op.heard.includes(from))
        return;
      op.heard = [...op.heard, from].sort();
      if (op.heard.length < ctx.majority) return;
      ctx.tellAll('Commit', { ballot, value: op.value });
      if (op.phase === 'repair') prepare(ctx, s);
      else if (op.phase === 'write') finish(ctx, s, 'applied', 'done');
      else answerUnchanged(ctx, s, op.value);
    },
    Reject(ctx, s, { ballot, promised }) {
      const { op } = s;
      if (!op || ballot !== op.ballot || op.phase === 'backoff') return;
      if (op.phase === 'write' && ctx.rules.no_blind_retry) return finish(ctx, s, 'outcome unknown', 'unknown');
      ctx.note(`backs off: ballot ${ballot} is refused`);
      Object.assign(op, { phase: 'backoff', ballot: promised });
      ctx.setTimer('retry', 10, 100);
    },
    Commit(ctx, s, { ballot, value }) {
      if (ballot <= s.committed[0]) return;
      s.committed = [ballot, value];
      persist(ctx, s);
    },
  },
  requests: {
    'write {value}': (ctx, s, { value }, request) => begin(ctx, s, request, null, value),
    'cas {old} {new}': (ctx, s, blanks, request) => begin(ctx, s, request, blanks.old, blanks.new),
    read: (ctx, s, _blanks, request) => begin(ctx, s, request, null, null),
  },
  linearizable: { model: 'register', initial: 'none' },
  // Cassandra promises more than linearizability: once a later read has not seen a write that timed out, that write never appears.
  watch: ({ promised, accepted, committed }) => ({ promised, accepted, committed }),
  history: { written: [], lapsed: [], dead: [], reads: {}, wrong: null },
  observe(h, { type, node, request, status, text }) {
    if (type === 'stop') delete h.reads[node];
    if (type !== 'request' && type !== 'reply') return;
    const value = request.split(' ').at(-1);
    if (request !== 'read') {
      if (type === 'request') h.written = [...h.written, value].sort();
      else if (status === 'unknown') h.lapsed = [...h.lapsed, value].sort();
      return;
    }
    const open = (h.reads[node] ??= []);
    if (type === 'request') return void open.push({ lapsed: [...h.lapsed], dead: [...h.dead] });
    const began = status === 'failed' ? open.pop() : open.shift();
    if (open.length === 0) delete h.reads[node];
    if (!began || status !== 'done') return;
    if (began.dead.includes(text) && h.written.filter((v) => v === text).length === 1)
      h.wrong ??= `${node} reads ${text}, whose write had timed out before an earlier read that did not see it`;
    h.dead = [...new Set([...h.dead, ...began.lapsed.filter((v) => v !== text)])].sort();
  },
  invariants: { timeouts_settled: (_states, { history }) => history.wrong ?? true },
};
