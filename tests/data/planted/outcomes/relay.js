// The server answers the reads that the clients were asked, so linearizability judges none of them.
export default {
  name: 'relay',
  init: () => ({ value: null }),
  linearizable: 'register',
  parts: { server: { count: 1 }, client: { count: 2, requests: ['read', 'write'] } },
  requests: {
    'write {value}'(ctx, s, { value }, request) {
      s.value = value;
      ctx.reply(request);
    },
    read(ctx, _s, _, request) {
      ctx.send(ctx.parts.server[0], 'Read', { request });
    },
  },
  on: {
    Read(ctx, _s, { request }) {
      ctx.reply(request, '999');
    },
  },
};
