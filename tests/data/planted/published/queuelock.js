// etcd's lock: each contender has a key on a lease, and gets the lock when all older keys are gone. The first node is the server.
// There is no clock to read, so both sides count ticks of 500 ms.
const server = (ctx) => ctx.nodes[0];
const SERVER_TTL = 8;
const CLIENT_TTL = 5;
const WORK = 2;

function wake(ctx, s) {
  const first = s.queue.findIndex((key) => key.ttl > 0);
  for (const key of first < 0 ? s.queue : s.queue.slice(0, first + 1)) {
    if (!key.isTold) ctx.send(key.node, 'Granted', { id: key.id });
    key.isTold = true;
  }
  s.queue = first < 0 ? [] : s.queue.slice(first);
  ctx.save({ queue: s.queue, seen: s.seen });
}

function leave(ctx, s) {
  ctx.send(server(ctx), 'Release', { id: s.id });
  ctx.cancelTimer('tick');
  Object.assign(s, { role: 'idle', request: null, now: 0, goodUntil: 0, doneAt: 0 });
}

export default {
  name: 'queuelock',
  welcome: 'nodes a b c\nat 1s lock at b\nat 1s lock at c',
  members: 'fixed',
  rules: {
    check_lease_after_wait: { title: 'After waiting for the lock, check that the lease is still good', default: true },
  },
  timing: { driftPercent: 10 },
  init(ctx, disk) {
    if (ctx.me === server(ctx)) ctx.setTimer('expire', 500);
    return {
      role: ctx.me === server(ctx) ? 'server' : 'idle',
      queue: [],
      seen: {},
      id: 0,
      now: 0,
      goodUntil: 0,
      doneAt: 0,
      request: null,
      ...disk,
    };
  },
  timers: {
    expire(ctx, s) {
      for (const key of s.queue) if (key.ttl > 0 && --key.ttl === 0) ctx.note(`revokes the lease of ${key.node}`);
      wake(ctx, s);
      ctx.setTimer('expire', 500);
    },
    tick(ctx, s) {
      s.now += 1;
      if (s.role === 'holding' && s.now >= s.doneAt) {
        ctx.note('releases the lock');
        return leave(ctx, s);
      }
      if (s.role === 'waiting' && s.now > 20) {
        ctx.reply(s.request, 'timed out', 'failed');
        return leave(ctx, s);
      }
      ctx.send(server(ctx), 'KeepAlive', { id: s.id, sent: s.now });
      ctx.setTimer('tick', 500);
    },
  },
  on: {
    Acquire(ctx, s, { id }, from) {
      if (id <= (s.seen[from] ?? 0)) return;
      s.seen[from] = id;
      s.queue.push({ node: from, id, ttl: SERVER_TTL, isTold: false });
      ctx.send(from, 'Renewed', { id, sent: 0 });
      wake(ctx, s);
    },
    KeepAlive(ctx, s, { id, sent }, from) {
      const key = s.queue.find((k) => k.node === from && k.id === id && k.ttl > 0);
      if (!key) return;
      key.ttl = SERVER_TTL;
      ctx.save({ queue: s.queue });
      ctx.send(from, 'Renewed', { id, sent });
    },
    Release(ctx, s, { id }, from) {
      s.queue = s.queue.filter((k) => k.node !== from || k.id !== id);
      wake(ctx, s);
    },
    Renewed(_ctx, s, { id, sent }) {
      if (id === s.id && s.role !== 'idle') s.goodUntil = Math.max(s.goodUntil, sent + CLIENT_TTL);
    },
    Granted(ctx, s, { id }) {
      if (id !== s.id || s.role !== 'waiting') return;
      if (ctx.rules.check_lease_after_wait && s.now + WORK > s.goodUntil) {
        ctx.reply(s.request, 'the lease has run out', 'failed');
        return leave(ctx, s);
      }
      ctx.note('takes the lock');
      ctx.reply(s.request);
      Object.assign(s, { role: 'holding', doneAt: s.now + WORK, request: null });
    },
  },
  requests: {
    lock(ctx, s, _blanks, request) {
      if (s.role !== 'idle') return ctx.reply(request, 'not now', 'failed');
      Object.assign(s, { role: 'waiting', id: s.id + 1, request });
      ctx.save({ id: s.id });
      ctx.send(server(ctx), 'Acquire', { id: s.id });
      ctx.setTimer('tick', 500);
    },
  },
  watch: (s) => s.role,
  invariants: {
    one_holder(roles, { running }) {
      const holders = running.filter((_n, k) => roles[k] === 'holding');
      return holders.length < 2 || `${holders.join(' and ')} both hold the lock`;
    },
  },
};
