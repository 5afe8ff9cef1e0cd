// A central lock. `acquire` blocks until the lock is free; the holder gives it back after 200 ms.
const IDLE = 'idle',
  WAITING = 'waiting',
  HOLDING = 'holding';

function ask(ctx, s) {
  s.mode = WAITING;
  ctx.save({ ticket: ++s.ticket });
  ctx.tell(ctx.nodes[0], 'Want', { ticket: s.ticket });
  ctx.setTimer('again', 500);
}

function grant(ctx, s) {
  s.owner ??= s.queue.shift() ?? null;
  ctx.save({ owner: s.owner });
  if (!s.owner) return;
  ctx.tell(s.owner.node, 'Grant', { ticket: s.owner.ticket });
  ctx.setTimer('remind', 500);
}

export default {
  name: 'lock',
  init(ctx, { ticket = 0, owner = null }) {
    if (owner) ctx.setTimer('remind', 500);
    return { mode: IDLE, ticket, owner, queue: [], clients: [] };
  },
  requests: {
    acquire(ctx, s, _, request) {
      s.clients.push(request);
      if (s.mode === IDLE) ask(ctx, s);
    },
  },
  timers: {
    remind: grant,
    again(ctx, s) {
      if (s.mode !== WAITING) return;
      ctx.tell(ctx.nodes[0], 'Want', { ticket: s.ticket });
      ctx.setTimer('again', 500);
    },
    leave(ctx, s) {
      s.mode = IDLE;
      ctx.tell(ctx.nodes[0], 'Free', { ticket: s.ticket });
      if (s.clients.length) ask(ctx, s);
    },
  },
  on: {
    Want(ctx, s, { ticket }, node) {
      if ([s.owner, ...s.queue].some((w) => w?.node === node && w.ticket === ticket)) return;
      s.queue.push({ node, ticket });
      grant(ctx, s);
    },
    Grant(ctx, s, { ticket }, from) {
      if (ticket !== s.ticket || s.mode === IDLE) return ctx.tell(from, 'Free', { ticket });
      if (s.mode === HOLDING) return;
      s.mode = HOLDING;
      ctx.reply(s.clients.shift());
      ctx.setTimer('leave', 200);
    },
    Free(ctx, s, { ticket }, from) {
      if (s.owner?.node !== from || s.owner.ticket !== ticket) return;
      s.owner = null;
      grant(ctx, s);
    },
  },
  invariants: { mutex: (states) => states.filter((s) => s.mode === HOLDING).length < 2 || 'two holders' },
};
