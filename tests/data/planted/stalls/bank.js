// Transactions that lock every node and then commit. A node that is locked refuses, and the transaction is aborted.
function push(ctx, s) {
  if (!s.open) return;
  for (const node of s.open.missing) ctx.tell(node, s.open.step, { serial: s.serial });
  ctx.setTimer('push', 300, 600);
}

function begin(ctx, s, step) {
  s.open = { step, missing: ctx.nodes };
  ctx.save({ serial: s.serial, step });
  push(ctx, s);
}

function finish(ctx, s, { serial }, from) {
  s.ended[from] = Math.max(s.ended[from] ?? 0, serial);
  if (s.lock?.node === from && s.lock.serial === serial) s.lock = null;
  ctx.save({ lock: s.lock, ended: s.ended });
  ctx.tell(from, 'Ended', { serial });
}

export default {
  name: 'bank',
  init(ctx, { serial = 0, step = null, lock = null, ended = {} }) {
    const s = { lock, serial, open: null, ended, client: null };
    if (step) begin(ctx, s, step === 'Commit' ? 'Commit' : 'Abort');
    return s;
  },
  requests: {
    transfer(ctx, s, _, request) {
      if (s.open) return ctx.reply(request, 'busy', 'failed');
      s.client = request;
      s.serial += 1;
      begin(ctx, s, 'Lock');
    },
  },
  timers: { push },
  on: {
    Lock(ctx, s, { serial }, from) {
      if (serial <= (s.ended[from] ?? 0)) return;
      s.lock ??= { node: from, serial };
      ctx.save({ lock: s.lock });
      ctx.tell(from, 'Vote', { serial, isYes: s.lock.node === from && s.lock.serial === serial });
    },
    Vote(ctx, s, { serial, isYes }, from) {
      if (serial !== s.serial || s.open?.step !== 'Lock') return;
      if (!isYes) return begin(ctx, s, 'Abort');
      s.open.missing = s.open.missing.filter((node) => node !== from);
      if (s.open.missing.length === 0) begin(ctx, s, 'Commit');
    },
    Commit: finish,
    Abort: finish,
    Ended(ctx, s, { serial }, from) {
      if (serial !== s.serial || !s.open) return;
      s.open.missing = s.open.missing.filter((node) => node !== from);
      if (s.open.missing.length > 0) return;
      if (s.client) ctx.reply(s.client, '', s.open.step === 'Commit' ? 'done' : 'failed');
      Object.assign(s, { open: null, client: null });
      ctx.save({ step: null });
    },
  },
  invariants: { one_lock: (states) => states.every((s) => s.lock === null || s.lock.serial > 0) },
  proof: { request: 'transfer at {node}' },
};
