// Raft (Ongaro and Ousterhout 2014, figure 2), without snapshots or membership changes. One entry per Append; heartbeats are empty.
const last = (s) => (s.log.length ? s.log[s.log.length - 1][0] : 0);
const termAt = (s, i) => (i === 0 ? 0 : s.log[i - 1]?.[0]);
const arm = (ctx) => ctx.setTimer('election', 1000, 2000);

function persist(ctx, s) {
  const disk = { log: s.log };
  if (ctx.rules.persist_term) disk.term = s.term;
  if (ctx.rules.persist_vote) disk.vote = s.vote;
  ctx.save(disk);
}

function follow(ctx, s) {
  if (s.role === 'leader') {
    ctx.cancelTimer('heartbeat');
    arm(ctx);
  }
  for (const [, request] of s.waiting) ctx.reply(request, 'deposed', 'unknown');
  Object.assign(s, { role: 'follower', votes: [], next: {}, match: {}, waiting: [] });
}

function seeTerm(ctx, s, term, isReply) {
  if (term <= s.term) return;
  s.term = term;
  s.vote = null;
  if (!(isReply && s.role === 'leader' && !ctx.rules.step_down)) follow(ctx, s);
  persist(ctx, s);
}

function append(ctx, s, to, count = 1) {
  const prev = s.next[to] - 1;
  ctx.send(to, 'Append', {
    term: s.term,
    prev,
    prevTerm: termAt(s, prev) ?? 0,
    entries: s.log.slice(prev, prev + count),
    commit: s.commit,
  });
}

function heartbeat(ctx, s) {
  for (const p of ctx.peers) append(ctx, s, p, 0);
  ctx.setTimer('heartbeat', 300);
}

function commit(ctx, s, n) {
  if (n <= s.commit) return;
  s.commit = n;
  ctx.note(`commits up to ${n}`);
  for (const [i, request] of s.waiting) if (i <= n) ctx.reply(request);
  s.waiting = s.waiting.filter(([i]) => i > n);
}

export default {
  name: 'myraft',
  welcome: 'nodes a b c\nat 4s write x at a\nat 4s write x at b\nat 4s write x at c',
  rules: {
    commit_own_term: { title: 'Count replicas only for entries of the current term', default: true },
    persist_vote: { title: 'The vote is on disk', default: true },
    persist_term: { title: 'The term is on disk', default: true },
    truncate_on_conflict: { title: 'Truncate only at a conflict', default: true },
    match_from_reply: { title: 'Take matchIndex from the reply, not from nextIndex', default: true },
    commit_to_last_new: { title: 'A follower commits no further than the last new entry', default: true },
    compare_last_term: { title: 'Compare last terms before lengths when voting', default: true },
    vote_term_check: { title: 'Count only votes of the current term', default: true },
    step_down: { title: 'A leader steps down on a reply with a higher term', default: true },
  },
  init(ctx, disk) {
    arm(ctx);
    return {
      role: 'follower',
      term: disk.term ?? 0,
      vote: disk.vote ?? null,
      log: disk.log ?? [],
      commit: 0,
      votes: [],
      next: {},
      match: {},
      waiting: [],
    };
  },
  timers: {
    election(ctx, s) {
      Object.assign(s, { role: 'candidate', term: s.term + 1, vote: ctx.me, votes: [ctx.me] });
      persist(ctx, s);
      arm(ctx);
      ctx.broadcast('RequestVote', { term: s.term, length: s.log.length, lastTerm: last(s) });
      ctx.note(`stands for term ${s.term}`);
    },
    heartbeat,
  },
  on: {
    RequestVote(ctx, s, m, from) {
      seeTerm(ctx, s, m.term);
      const fresh =
        ctx.rules.compare_last_term && m.lastTerm !== last(s) ? m.lastTerm > last(s) : m.length >= s.log.length;
      const granted = m.term === s.term && (s.vote ?? from) === from && fresh;
      if (granted) {
        s.vote = from;
        persist(ctx, s);
        arm(ctx);
        ctx.note(`votes for ${from}`);
      }
      ctx.send(from, 'Vote', { term: s.term, granted });
    },
    Vote(ctx, s, m, from) {
      seeTerm(ctx, s, m.term, true);
      if (s.role !== 'candidate' || !m.granted || s.votes.includes(from)) return;
      if (ctx.rules.vote_term_check && m.term !== s.term) return;
      s.votes = [...s.votes, from].sort();
      if (s.votes.length < ctx.majority) return;
      Object.assign(s, { role: 'leader', votes: [] });
      for (const p of ctx.peers) {
        s.next[p] = s.log.length + 1;
        s.match[p] = 0;
      }
      ctx.cancelTimer('election');
      ctx.note(`wins term ${s.term}`);
      heartbeat(ctx, s);
    },
    Append(ctx, s, m, from) {
      seeTerm(ctx, s, m.term);
      const answer = (ok) => ctx.send(from, 'Appended', { term: s.term, ok, prev: m.prev, count: m.entries.length });
      if (m.term < s.term) return answer(false);
      follow(ctx, s);
      arm(ctx);
      if (termAt(s, m.prev) !== m.prevTerm) return answer(false);
      if (!ctx.rules.truncate_on_conflict || (m.entries.length && termAt(s, m.prev + 1) !== m.entries[0][0])) {
        s.log = [...s.log.slice(0, m.prev), ...m.entries];
        persist(ctx, s);
      }
      commit(ctx, s, Math.min(m.commit, ctx.rules.commit_to_last_new ? m.prev + m.entries.length : s.log.length));
      answer(true);
    },
    Appended(ctx, s, m, from) {
      seeTerm(ctx, s, m.term, true);
      if (s.role !== 'leader' || m.term !== s.term) return;
      if (!m.ok) {
        if (m.prev !== s.next[from] - 1 || m.prev <= s.match[from]) return;
        s.next[from] -= 1;
        return append(ctx, s, from);
      }
      const match = Math.min(s.log.length, (ctx.rules.match_from_reply ? m.prev : s.next[from] - 1) + m.count);
      if (match <= s.match[from]) return void (m.count === 0 && s.next[from] <= s.log.length && append(ctx, s, from));
      s.match[from] = match;
      s.next[from] = match + 1;
      const n = [s.log.length, ...Object.values(s.match)].sort((a, b) => b - a)[ctx.majority - 1];
      if (termAt(s, n) === s.term || !ctx.rules.commit_own_term) commit(ctx, s, n);
      if (match < s.log.length) append(ctx, s, from);
    },
  },
  requests: {
    'write {value}'(ctx, s, { value }, request) {
      if (s.role !== 'leader') return ctx.reply(request, 'not the leader', 'failed');
      s.log.push([s.term, value]);
      s.waiting.push([s.log.length, request]);
      persist(ctx, s);
      ctx.note(`appends ${value}`);
      for (const p of ctx.peers) append(ctx, s, p);
    },
  },
  watch: ({ role, term, log, commit }) => ({ role, term, log, commit }),
  // The leader of each term, and each committed entry with the term in which it was first seen committed.
  history: { leaders: {}, committed: [], two: null, differ: null },
  observe(h, { type, node, state: s }) {
    if (type !== 'state') return;
    if (s.role === 'leader' && (h.leaders[s.term] ??= node) !== node)
      h.two = `${h.leaders[s.term]} and ${node} both lead term ${s.term}`;
    s.log.slice(0, s.commit).forEach((e, i) => {
      const c = (h.committed[i] ??= [e.join(':'), s.term]);
      if (c[0] !== e.join(':'))
        h.differ = `${node} commits ${e.join(':')} at index ${i + 1}, where ${c[0]} was committed`;
    });
  },
  invariants: {
    election_safety: (_s, { history }) => history.two ?? true,
    state_machine_safety: (_s, { history }) => history.differ ?? true,
    leader_completeness(states, { history, running }) {
      for (const [n, s] of states.entries())
        if (s.role === 'leader')
          for (const [i, [e, term]] of history.committed.entries())
            if (s.term > term && s.log[i]?.join(':') !== e)
              return `${running[n]} leads term ${s.term} without the committed entry ${e} at index ${i + 1}`;
      return true;
    },
  },
  // The same for every protocol of the benchmark: three fresh nodes, two values, and one set of bounds.
  starts: { fresh: { requests: ['write x', 'write y'], steps: { requests: 3, timers: 3, crashes: 1, restarts: 1 } } },
  workload: { actions: [[1, 'write v{n} at {node}']] },
};
