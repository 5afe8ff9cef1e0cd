// Causal broadcast. A post is confirmed at once, and its author sends it again until every peer has delivered it.
const isNext = (s, { author, clock }) =>
  Object.keys(clock).every((node) =>
    node === author ? clock[node] === s.clock[node] + 1 : clock[node] <= s.clock[node],
  );

function deliver(ctx, s, post) {
  s.clock[post.author]++;
  s.board.push(post.text);
  ctx.save({ clock: s.clock, board: s.board });
}

function resend(ctx, s) {
  for (const peer of ctx.nodes.filter((node) => node !== ctx.me)) {
    const unconfirmed = s.own.slice(s.confirmed[peer] ?? 0);
    for (const post of unconfirmed) ctx.send(peer, 'Post', post);
    if (unconfirmed.length > 0) ctx.setTimer('resend', 500);
  }
}

export default {
  name: 'causal',
  init(ctx, { clock = Object.fromEntries(ctx.nodes.map((node) => [node, 0])), board = [], own = [] }) {
    const s = { clock, board, own, early: [], confirmed: {} };
    if (own.length > 0) ctx.setTimer('resend', 100);
    return s;
  },
  requests: {
    'post {text}'(ctx, s, { text }, request) {
      const post = { author: ctx.me, text, clock: { ...s.clock, [ctx.me]: s.clock[ctx.me] + 1 } };
      s.own.push(post);
      ctx.save({ own: s.own });
      deliver(ctx, s, post);
      ctx.broadcast('Post', post);
      ctx.setTimer('resend', 500);
      ctx.reply(request);
    },
  },
  timers: { resend },
  on: {
    Post(ctx, s, post, from) {
      const isKnown = s.early.some((it) => it.author === from && it.clock[from] === post.clock[from]);
      if (!isKnown && post.clock[from] > s.clock[from]) s.early.push(post);
      for (let index = 0; index < s.early.length; index++) {
        if (!isNext(s, s.early[index])) continue;
        deliver(ctx, s, s.early.splice(index, 1)[0]);
        index = -1;
      }
      ctx.send(from, 'Delivered', { count: s.clock[from] });
    },
    Delivered(_, s, { count }, from) {
      s.confirmed[from] = Math.max(s.confirmed[from] ?? 0, count);
    },
  },
  columns: { board: {}, clock: {} },
  invariants: { counted: (states) => states.every((s) => s.own.length <= s.board.length) },
  proof: { request: 'post {n} at {node}', expect: 'board everyone has {n}' },
};
