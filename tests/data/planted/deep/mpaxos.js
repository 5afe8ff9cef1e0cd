// Multi-Paxos with a register on top. Its bug needs five nodes.
const NOOP = { id: 'noop', op: 'noop' };
function see(ctx, s, ballot) {
  if (ballot < s.promised) return false;
  s.promised = ballot;
  ctx.save({ promised: ballot });
  if (ballot > s.ballot) s.role = 'follower';
  ctx.setTimer('campaign', 1e3, 2e3);
  return true;
}
function propose(ctx, s, slot, cmd) {
  s.proposals[slot] = { cmd, acks: [] };
  ctx.tellAll('Accept', { ballot: s.ballot, slot, cmd });
}
function submit(ctx, s, cmd, request) {
  if (s.role !== 'leader') return ctx.reply(request, 'not leader', 'failed');
  const id = `${s.ballot}.${s.nextSlot}`;
  s.clients[id] = request;
  propose(ctx, s, s.nextSlot++, { id, ...cmd });
}
export default {
  name: 'mpaxos',
  rules: { fresh_promises: 'Count only the promises of this ballot' },
  init(ctx, disk) {
    ctx.setTimer('campaign', 200, 1e3);
    return {
      role: 'follower',
      promised: disk.promised ?? 0,
      ballot: 0,
      accepted: disk.accepted ?? {},
      chosen: {},
      promises: {},
      proposals: {},
      nextSlot: 0,
      applied: 0,
      value: 'none',
      clients: {},
    };
  },
  timers: {
    campaign(ctx, s) {
      const n = ctx.nodes.length;
      s.ballot = (Math.floor(s.promised / n) + 1) * n + ctx.nodes.indexOf(ctx.me);
      s.role = 'candidate';
      if (ctx.rules.fresh_promises) s.promises = {};
      s.proposals = {};
      ctx.tellAll('Prepare', { ballot: s.ballot });
    },
    beat(ctx, s) {
      if (s.role !== 'leader') return;
      ctx.tellAll('Beat', { ballot: s.ballot });
      for (const [slot, { cmd }] of Object.entries(s.proposals))
        ctx.broadcast('Accept', { ballot: s.ballot, slot: +slot, cmd });
      ctx.setTimer('beat', 300);
    },
  },
  on: {
    Beat: (ctx, s, { ballot }) => see(ctx, s, ballot),
    Prepare(ctx, s, { ballot }, from) {
      if (see(ctx, s, ballot)) ctx.tell(from, 'Promise', { ballot, accepted: s.accepted });
    },
    Promise(ctx, s, { ballot, accepted }, from) {
      if (s.role !== 'candidate' || ballot !== s.ballot) return;
      s.promises[from] = accepted;
      if (Object.keys(s.promises).length < ctx.majority) return;
      const best = new Map();
      for (const votes of Object.values(s.promises)) {
        for (const [slot, vote] of Object.entries(votes)) {
          if (vote.ballot > (best.get(+slot)?.ballot ?? -1)) best.set(+slot, vote);
        }
      }
      s.role = 'leader';
      s.promises = {};
      s.nextSlot = Math.max(-1, ...best.keys()) + 1;
      for (let slot = s.applied; slot < s.nextSlot; slot++) propose(ctx, s, slot, best.get(slot)?.cmd ?? NOOP);
      ctx.setTimer('beat', 300);
    },
    Accept(ctx, s, { ballot, slot, cmd }, from) {
      if (!see(ctx, s, ballot)) return;
      s.accepted[slot] = { ballot, cmd };
      ctx.save({ accepted: s.accepted });
      ctx.tell(from, 'Accepted', { ballot, slot });
    },
    Accepted(ctx, s, { ballot, slot }, from) {
      const p = s.proposals[slot];
      if (!p || ballot !== s.ballot) return;
      p.acks = [...new Set([...p.acks, from])];
      if (p.acks.length < ctx.majority) return;
      delete s.proposals[slot];
      ctx.tellAll('Decide', { slot, cmd: p.cmd });
    },
    Decide(ctx, s, { slot, cmd }) {
      s.chosen[slot] ??= cmd;
      while (s.applied in s.chosen) {
        const { id, op, value } = s.chosen[s.applied++];
        if (op === 'write') s.value = value;
        if (id in s.clients) ctx.reply(s.clients[id], op === 'read' ? s.value : 'ok');
        delete s.clients[id];
      }
    },
  },
  requests: {
    'write {value}': (ctx, s, { value }, request) => submit(ctx, s, { op: 'write', value }, request),
    read: (ctx, s, _, request) => submit(ctx, s, { op: 'read' }, request),
  },
  linearizable: 'register',
  invariants: {
    agreement(states) {
      const seen = new Map();
      for (const s of states) {
        for (const [slot, { id }] of Object.entries(s.chosen)) {
          if ((seen.get(slot) ?? id) !== id) return `slot ${slot} has two commands`;
          seen.set(slot, id);
        }
      }
      return true;
    },
  },
  // A proposer gives a command up if its messages are lost.
  workload: { clientsRetry: true },
};
