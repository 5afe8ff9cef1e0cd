// Unique ids: each node leases blocks of two from the first node.
export const name = 'ids';
export function init(_ctx, disk) {
  return { free: [], pending: [], fetching: false, serial: disk.serial ?? 0, next: disk.next ?? 0 };
}
function serve(ctx, s) {
  while (s.free.length && s.pending.length) ctx.reply(s.pending.shift(), s.free.shift());
  if (s.pending.length === 0 || s.fetching) return;
  s.fetching = true;
  ctx.save({ serial: ++s.serial });
  timers.refetch(ctx, s);
}
export const timers = {
  refetch(ctx, s) {
    ctx.setTimer('refetch', 700);
    ctx.tell(ctx.nodes[0], 'FETCH', { serial: s.serial });
  },
};
export const on = {
  FETCH(ctx, s, { serial }, from) {
    ctx.tell(from, 'BLOCK', { serial, ids: [s.next++, s.next++] });
    ctx.save({ next: s.next });
  },
  BLOCK(ctx, s, { serial, ids }) {
    if (!s.fetching || serial !== s.serial) return;
    s.fetching = false;
    ctx.cancelTimer('refetch');
    s.free = ids;
    serve(ctx, s);
  },
};
export const requests = {
  generate(ctx, s, _, request) {
    s.pending.push(request);
    serve(ctx, s);
  },
};
export default {
  name,
  init,
  timers,
  on,
  requests,
  history: { ids: [] },
  observe(history, event) {
    if (event.type === 'reply' && event.status === 'done') history.ids.push(event.text);
  },
  invariants: { unique: (_, { history }) => new Set(history.ids).size === history.ids.length },
};
