// Single-decree Paxos: one-shot.
function persist(ctx, s) {
  ctx.save({ acceptor: s.acceptor, round: s.round });
}
function campaign(ctx, s) {
  s.round = Math.max(s.round, Math.floor(s.acceptor.promised / 100)) + 1;
  persist(ctx, s);
  s.attempt = { ballot: s.round * 100 + ctx.nodes.indexOf(ctx.me), promises: {}, accepts: {}, value: null };
  ctx.tellAll('prepare', s.attempt.ballot);
  s.backoff = Math.min(s.backoff * 1.5, 9000);
  ctx.setTimer('retry', Math.round(s.backoff), Math.round(s.backoff * 1.5));
}
const protocol = {
  name: 'synod',
  init: (_ctx, disk) => ({
    decided: null,
    acceptor: disk.acceptor || { promised: 0, ballot: 0, value: null },
    round: disk.round || 0,
    attempt: null,
    wish: null,
    waiting: [],
    backoff: 333,
  }),
  requests: {
    'propose {value}': (ctx, s, args, req) => {
      if (s.decided !== null) return ctx.reply(req, s.decided);
      s.waiting.push(req);
      if (s.wish === null) {
        s.wish = args.value;
        campaign(ctx, s);
      }
    },
  },
  timers: {
    retry: (ctx, s) => {
      if (s.decided === null) campaign(ctx, s);
    },
  },
  on: {
    prepare: (ctx, s, ballot, from) => {
      if (ballot < s.acceptor.promised) return ctx.tell(from, 'nack', s.acceptor.promised);
      s.acceptor.promised = ballot;
      persist(ctx, s);
      ctx.tell(from, 'promise', s.acceptor);
    },
    nack: (_ctx, s, ballot) => {
      s.round = Math.max(s.round, Math.floor(ballot / 100));
    },
    promise: (ctx, s, m, from) => {
      var a = s.attempt;
      if (!a || a.ballot !== m.promised || a.value !== null) return;
      a.promises[from] = m;
      var all = Object.values(a.promises);
      if (all.length < ctx.majority) return;
      a.value = all.toSorted((x, y) => y.ballot - x.ballot)[0].value ?? s.wish;
      ctx.tellAll('accept', { ballot: a.ballot, value: a.value });
    },
    accept: (ctx, s, m, from) => {
      if (m.ballot < s.acceptor.promised) return;
      s.acceptor = { promised: m.ballot, ballot: m.ballot, value: m.value };
      persist(ctx, s);
      ctx.tell(from, 'accepted', m.ballot);
    },
    accepted: (ctx, s, ballot, from) => {
      if (!s.attempt || s.attempt.ballot !== ballot) return;
      s.attempt.accepts[from] = true;
      if (Object.keys(s.attempt.accepts).length >= ctx.majority) ctx.tellAll('decide', s.attempt.value);
    },
    decide: (ctx, s, value) => {
      s.decided = value;
      s.waiting.splice(0).forEach((req) => {
        ctx.reply(req, value);
      });
    },
  },
  invariants: { agreement: (states) => new Set(states.map((s) => s.decided).filter((v) => v !== null)).size <= 1 },
  proof: { request: 'propose v{n} at {node}', expect: 'answer propose v{n} at {node} is done' },
};
export default protocol;
