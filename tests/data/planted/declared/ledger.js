// One BookKeeper ledger: three bookies, every entry sent to all, two acknowledgements confirm it.
// A reader fences and closes the ledger. Its disk stands in for the metadata store.
const ACKS = 2;
function toBookies(ctx, kind, body) {
  for (const node of ctx.parts.bookie) ctx.send(node, kind, body);
}
const withNode = (list, node) => [...new Set([...list, node])].sort();

function init(ctx, disk) {
  if (ctx.part === 'writer') return { phase: disk.used ? 'stopped' : 'writing', confirmed: 0, pending: [] };
  if (ctx.part === 'reader') {
    const closed = disk.closed ?? null;
    return {
      phase: closed === null ? 'idle' : 'closed',
      closed,
      round: disk.round ?? 0,
      at: 0,
      heard: [],
      request: null,
    };
  }
  const limbo = ctx.diskGeneration > 0;
  const fenced = Boolean(disk.fenced) || (limbo && ctx.rules.fence_after_disk_loss);
  if (limbo) ctx.note(fenced ? 'starts in limbo, fenced' : 'starts in limbo, without a fence');
  return { entries: disk.entries ?? {}, lac: disk.lac ?? 0, fenced, limbo };
}

function fence(ctx, s) {
  if (s.fenced) return;
  s.fenced = true;
  ctx.save({ fenced: true });
  ctx.note('fences the ledger');
}

function readNext(ctx, s) {
  Object.assign(s, { phase: 'reading', at: s.at + 1, heard: [] });
  ctx.note(`asks the bookies for entry ${s.at}`);
  toBookies(ctx, 'Read', { round: s.round, id: s.at });
}

function sendEntry(ctx, s, entry) {
  for (const b of ctx.parts.bookie) {
    if (!entry.acks.includes(b)) ctx.send(b, 'Add', { id: entry.id, value: entry.value, lac: s.confirmed });
  }
  ctx.setTimer(`resend:${entry.id}`, 800);
}

function store(ctx, s, id, value, lac) {
  s.entries[id] = value;
  s.lac = Math.max(s.lac, lac);
  ctx.save({ entries: s.entries, lac: s.lac });
  ctx.note(`stores entry ${id}`);
}

export default {
  name: 'ledger',
  title: 'A BookKeeper ledger',
  welcome: 'nodes w r b1 b2 b3\nat 1s add x at w\nat 2s recover at r\nat 3s add y at w',
  links: 'ordered',
  parts: {
    writer: { count: 1, requests: ['add'], excludedFaults: ['wipe'] },
    reader: { count: 1, requests: ['recover'], excludedFaults: ['wipe'] },
    bookie: {},
  },
  // A ledger is recovered once, and is closed from then on.
  workload: { lostDisks: 1, mayRefuse: ['add', 'recover'] },
  rules: {
    fence_on_read: { title: 'A recovery read also fences', default: true },
    fence_after_disk_loss: { title: 'A bookie that lost its disk starts fenced', default: true },
  },
  init,
  requests: {
    'add {value}'(ctx, s, { value }, request) {
      if (s.phase !== 'writing') return ctx.reply(request, 'the ledger is not writable', 'failed');
      ctx.save({ used: true });
      const entry = { id: s.confirmed + s.pending.length + 1, value, acks: [], request };
      s.pending.push(entry);
      ctx.note(`sends entry ${entry.id}`);
      sendEntry(ctx, s, entry);
    },
    recover(ctx, s, _blanks, request) {
      if (s.phase !== 'idle') return ctx.reply(request, s.phase, 'failed');
      Object.assign(s, { phase: 'fencing', round: s.round + 1, at: 0, heard: [], request });
      ctx.save({ round: s.round });
      ctx.note('starts to recover the ledger');
      toBookies(ctx, 'Fence', { round: s.round });
      ctx.setTimer('give_up', 3000);
    },
  },
  timers: {
    resend(ctx, s, id) {
      const entry = s.pending.find((e) => String(e.id) === id);
      if (entry) sendEntry(ctx, s, entry);
    },
    give_up(ctx, s) {
      ctx.reply(s.request, 'timed out', 'unknown');
      Object.assign(s, { phase: 'idle', request: null });
    },
  },
  on: {
    Add(ctx, s, { id, value, lac }, from) {
      if (s.fenced) {
        ctx.note(`refuses entry ${id}: it is fenced`);
        return ctx.send(from, 'Refused', { id });
      }
      store(ctx, s, id, value, lac);
      ctx.send(from, 'Added', { id });
    },
    Added(ctx, s, { id }, from) {
      const entry = s.pending.find((e) => e.id === id);
      if (entry) entry.acks = withNode(entry.acks, from);
      while (s.pending[0]?.acks.length >= ACKS) {
        const done = s.pending.shift();
        s.confirmed = done.id;
        ctx.cancelTimer(`resend:${done.id}`);
        ctx.note(`confirms entry ${done.id}`, 'key');
        ctx.reply(done.request);
      }
    },
    Refused(ctx, s) {
      for (const entry of s.pending) {
        ctx.cancelTimer(`resend:${entry.id}`);
        ctx.reply(entry.request, 'fenced', 'unknown');
      }
      if (s.phase === 'writing') ctx.note('stops writing');
      Object.assign(s, { phase: 'stopped', pending: [] });
    },
    Fence(ctx, s, { round }, from) {
      fence(ctx, s);
      ctx.send(from, 'Fenced', { round, lac: s.lac });
    },
    Fenced(ctx, s, { round, lac }, from) {
      if (s.phase !== 'fencing' || round !== s.round) return;
      s.heard = withNode(s.heard, from);
      s.at = Math.max(s.at, lac);
      if (s.heard.length > ctx.parts.bookie.length - ACKS) readNext(ctx, s);
    },
    Read(ctx, s, { round, id }, from) {
      if (ctx.rules.fence_on_read) fence(ctx, s);
      if (id in s.entries) return ctx.send(from, 'Entry', { round, id, value: s.entries[id] });
      if (s.limbo) return ctx.note(`stays silent on entry ${id}: it is in limbo`);
      ctx.note(`reports that entry ${id} is absent`);
      ctx.send(from, 'Absent', { round, id });
    },
    Entry(ctx, s, { round, id, value }) {
      if (s.phase !== 'reading' || round !== s.round || id !== s.at) return;
      Object.assign(s, { phase: 'copying', heard: [] });
      toBookies(ctx, 'Copy', { round, id, value });
    },
    Copy(ctx, s, { round, id, value }, from) {
      store(ctx, s, id, value, 0);
      ctx.send(from, 'Copied', { round, id });
    },
    Copied(ctx, s, { round, id }, from) {
      if (s.phase !== 'copying' || round !== s.round || id !== s.at) return;
      s.heard = withNode(s.heard, from);
      if (s.heard.length >= ACKS) readNext(ctx, s);
    },
    Absent(ctx, s, { round, id }, from) {
      if (s.phase !== 'reading' || round !== s.round || id !== s.at) return;
      s.heard = withNode(s.heard, from);
      if (s.heard.length <= ctx.parts.bookie.length - ACKS) return;
      ctx.reply(s.request, id - 1);
      Object.assign(s, { phase: 'closed', closed: id - 1, request: null });
      ctx.save({ closed: s.closed });
      ctx.cancelTimer('give_up');
      ctx.note(`closes the ledger with ${s.closed} entries`, 'key');
    },
  },
  watch: (s) => ({ confirmed: s.confirmed ?? 0, closed: s.closed ?? null }),
  history: { confirmed: 0, closed: null },
  observesDurable: true,
  observe(h, e) {
    if (e.type !== 'state') return;
    h.confirmed = Math.max(h.confirmed, e.state.confirmed);
    h.closed ??= e.state.closed;
  },
  invariants: {
    confirmed_kept: (_states, { history: h }) =>
      h.closed === null ||
      h.confirmed <= h.closed ||
      `entry ${h.confirmed} is confirmed, but the ledger is closed with ${h.closed} entries`,
  },
};
