// MongoDB-style replication: Raft's elections, but secondaries pull from any node that is ahead, and roll back. An entry is [term, value].
const last = (log) => [log.at(-1)?.[0] ?? 0, log.length];
const isAfter = (x, y) => x[0] > y[0] || (x[0] === y[0] && x[1] > y[1]);
const persist = (ctx, s) => ctx.save({ term: s.term, voted: s.voted, log: s.log });
const waitForPrimary = (ctx) => ctx.setTimer('election', 1500, 3000);

function seeTerm(ctx, s, term) {
  if (term <= s.term) return;
  for (const [, request] of s.waiting) ctx.reply(request, 'stepped down', 'unknown');
  if (s.role === 'primary') {
    ctx.note(`steps down: it has seen term ${term}`);
    waitForPrimary(ctx);
  }
  Object.assign(s, { term, voted: null, role: 'secondary', votes: [], positions: {}, waiting: [] });
  persist(ctx, s);
}

function heartbeat(ctx, s) {
  ctx.broadcast('Heartbeat', {
    term: s.term,
    isPrimary: s.role === 'primary',
    last: last(s.log),
    commit: last(s.log.slice(0, s.commit)),
  });
  ctx.setTimer('heartbeat', 500);
}

function append(ctx, s, value) {
  s.log.push([s.term, value]);
  persist(ctx, s);
  ctx.note(`appends ${value} at ${s.log.length}`);
  heartbeat(ctx, s);
}

export default {
  name: 'oplog',
  welcome: 'nodes a b c\nat 5s write x at a',
  members: 'fixed',
  rules: {
    term_in_position: { title: 'A position report carries the term of its sender', default: true },
    commit_same_branch: {
      title: 'A secondary learns a commit point only if its last entry has the same term',
      default: true,
    },
  },
  init(ctx, disk) {
    waitForPrimary(ctx);
    ctx.setTimer('heartbeat', 500);
    return {
      role: 'secondary',
      term: 0,
      log: [],
      commit: 0,
      voted: null,
      votes: [],
      positions: {},
      waiting: [],
      ...disk,
    };
  },
  timers: {
    heartbeat,
    election(ctx, s) {
      seeTerm(ctx, s, s.term + 1);
      Object.assign(s, { role: 'candidate', voted: ctx.me, votes: [ctx.me] });
      persist(ctx, s);
      ctx.note(`stands for term ${s.term}`);
      ctx.broadcast('AskVote', { term: s.term, last: last(s.log) });
      waitForPrimary(ctx);
    },
  },
  on: {
    AskVote(ctx, s, m, from) {
      seeTerm(ctx, s, m.term);
      if (m.term < s.term || (s.voted && s.voted !== from) || isAfter(last(s.log), m.last)) return;
      s.voted = from;
      persist(ctx, s);
      ctx.note(`votes for ${from} in term ${s.term}`);
      ctx.send(from, 'Vote', { term: s.term });
      waitForPrimary(ctx);
    },
    Vote(ctx, s, { term }, from) {
      if (s.role !== 'candidate' || term !== s.term || s.votes.includes(from)) return;
      s.votes = [...s.votes, from].sort();
      if (s.votes.length < ctx.majority) return;
      s.role = 'primary';
      ctx.cancelTimer('election');
      ctx.note(`becomes primary of term ${s.term}`);
      append(ctx, s, 'noop');
    },
    Heartbeat(ctx, s, m, from) {
      seeTerm(ctx, s, m.term);
      if (m.isPrimary && m.term === s.term) {
        s.role = 'secondary';
        waitForPrimary(ctx);
        if (last(s.log)[0] === s.term && s.log.length > m.commit[1])
          ctx.send(from, 'Position', { term: s.term, last: last(s.log) });
      }
      if (s.role !== 'secondary') return;
      const commit = Math.min(m.commit[1], s.log.length);
      if (commit > s.commit && (!ctx.rules.commit_same_branch || m.commit[0] === last(s.log)[0])) {
        s.commit = commit;
        ctx.note(`learns from ${from} that ${commit} entries are committed`);
      }
      if (isAfter(m.last, last(s.log))) ctx.send(from, 'Pull', { term: s.term, after: last(s.log) });
    },
    Pull(ctx, s, { term, after }, from) {
      seeTerm(ctx, s, term);
      const fits = after[1] === 0 || s.log[after[1] - 1]?.[0] === after[0];
      ctx.send(from, 'Batch', { term: s.term, after, last: last(s.log), entries: fits ? s.log.slice(after[1]) : null });
    },
    Batch(ctx, s, m, from) {
      seeTerm(ctx, s, m.term);
      if (s.role !== 'secondary' || String(m.after) !== String(last(s.log))) return;
      if (m.entries?.length) {
        s.log = [...s.log, ...m.entries];
        ctx.note(`copies up to entry ${s.log.length} from ${from}`);
        ctx.send(from, 'Position', { term: s.term, last: last(s.log) });
      } else if (!m.entries && m.last[0] > m.after[0]) {
        ctx.note(`rolls back entry ${s.log.length}`);
        s.log.pop();
        s.commit = Math.min(s.commit, s.log.length);
        ctx.send(from, 'Pull', { term: s.term, after: last(s.log) });
      }
      persist(ctx, s);
    },
    Position(ctx, s, m, from) {
      if (ctx.rules.term_in_position) seeTerm(ctx, s, m.term);
      if (s.role !== 'primary' || m.last[0] !== s.term) return;
      s.positions[from] = Math.max(s.positions[from] ?? 0, m.last[1]);
      const commit = [s.log.length, ...Object.values(s.positions)].sort((x, y) => y - x)[ctx.majority - 1] ?? 0;
      if (commit <= s.commit) return;
      s.commit = commit;
      ctx.note(`commits ${commit} entries`);
      for (const [index, request] of s.waiting) if (index <= commit) ctx.reply(request);
      s.waiting = s.waiting.filter(([index]) => index > commit);
    },
  },
  requests: {
    'write {value}'(ctx, s, { value }, request) {
      if (s.role !== 'primary') return ctx.reply(request, 'not the primary', 'failed');
      append(ctx, s, value);
      s.waiting.push([s.log.length, request]);
    },
  },
  watch: ({ role, term, log, commit }) => ({ role, term, log, commit }),
  history: [],
  observe(h, { type, state }) {
    if (type === 'state') for (let i = h.length; i < state.commit; i++) h.push([state.log[i].join(':'), state.term]);
  },
  invariants: {
    committed_kept(states, { history, running }) {
      for (const [k, s] of states.entries())
        for (const [i, [entry, term]] of history.entries()) {
          const has = s.log[i]?.join(':') ?? 'nothing';
          if (has === entry) continue;
          if (i < s.commit)
            return `${running[k]} takes ${has} as committed entry ${i + 1}, but ${entry} was committed there`;
          if (s.role === 'primary' && s.term > term)
            return `${running[k]} is primary of term ${s.term} with ${has} as entry ${i + 1}, where ${entry} was committed`;
        }
      return true;
    },
  },
};
