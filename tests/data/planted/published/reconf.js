// Raft with single-server membership changes (Ongaro's thesis, chapter 4). An entry is [term, value]; a value that is a list is a configuration.
const configAt = (log) => log.findLastIndex(([, v]) => Array.isArray(v));
const members = (ctx, s) => s.log[configAt(s.log)]?.[1] ?? ctx.nodes;
const isQuorum = (ctx, s, has) => members(ctx, s).filter(has).length * 2 > members(ctx, s).length;
const termAt = (s, length) => s.log[length - 1]?.[0] ?? 0;
const persist = (ctx, s) => ctx.save({ term: s.term, voted: s.voted, log: s.log });
const waitForLeader = (ctx) => ctx.setTimer('election', 1500, 3000);

function seeTerm(ctx, s, term) {
  if (term <= s.term) return;
  for (const [, request] of s.waiting) ctx.reply(request, 'stepped down', 'unknown');
  if (s.role === 'leader') {
    ctx.cancelTimer('heartbeat');
    waitForLeader(ctx);
  }
  Object.assign(s, { term, voted: null, role: 'follower', votes: [], next: {}, match: {}, waiting: [] });
  persist(ctx, s);
}

function sendEntries(ctx, s, to) {
  const prev = s.next[to];
  ctx.send(to, 'Append', {
    term: s.term,
    prev,
    prevTerm: termAt(s, prev),
    entries: s.log.slice(prev),
    commit: s.commit,
  });
}

function replicate(ctx, s) {
  for (const n of members(ctx, s)) if (n !== ctx.me) sendEntries(ctx, s, n);
  ctx.setTimer('heartbeat', 500);
}

function append(ctx, s, value, request) {
  s.log.push([s.term, value]);
  persist(ctx, s);
  ctx.note(Array.isArray(value) ? `appends the configuration ${value.join(' ')}` : `appends ${value}`);
  if (request) s.waiting.push([s.log.length, request]);
  replicate(ctx, s);
}

function change(ctx, s, config, request) {
  if (s.role !== 'leader') return ctx.reply(request, 'not the leader', 'failed');
  if (configAt(s.log) >= s.commit) return ctx.reply(request, 'a change is under way', 'failed');
  if (ctx.rules.commit_before_change && termAt(s, s.commit) !== s.term)
    return ctx.reply(request, 'nothing committed in this term yet', 'failed');
  if (config.length === members(ctx, s).length || config.length < 2 || !config.includes(ctx.me))
    return ctx.reply(request, 'not a valid change', 'failed');
  append(ctx, s, config, request);
}

export default {
  name: 'reconf',
  welcome: 'nodes a b c d\nat 5s remove d at a',
  members: 'fixed',
  rules: {
    commit_before_change: {
      title: 'A leader changes the members only after it has committed an entry of its term',
      default: true,
    },
  },
  init(ctx, disk) {
    waitForLeader(ctx);
    return {
      role: 'follower',
      term: 0,
      log: [],
      commit: 0,
      voted: null,
      votes: [],
      next: {},
      match: {},
      waiting: [],
      ...disk,
    };
  },
  timers: {
    heartbeat: replicate,
    election(ctx, s) {
      waitForLeader(ctx);
      if (!members(ctx, s).includes(ctx.me)) return;
      seeTerm(ctx, s, s.term + 1);
      Object.assign(s, { role: 'candidate', voted: ctx.me, votes: [ctx.me] });
      persist(ctx, s);
      ctx.note(`stands for term ${s.term}`);
      for (const n of members(ctx, s))
        if (n !== ctx.me)
          ctx.send(n, 'AskVote', { term: s.term, length: s.log.length, lastTerm: termAt(s, s.log.length) });
    },
  },
  on: {
    AskVote(ctx, s, { term, length, lastTerm }, from) {
      seeTerm(ctx, s, term);
      const mine = termAt(s, s.log.length);
      if (
        term < s.term ||
        (s.voted && s.voted !== from) ||
        lastTerm < mine ||
        (lastTerm === mine && length < s.log.length)
      )
        return;
      s.voted = from;
      persist(ctx, s);
      ctx.note(`votes for ${from} in term ${term}`);
      ctx.send(from, 'Vote', { term });
      waitForLeader(ctx);
    },
    Vote(ctx, s, { term }, from) {
      if (s.role !== 'candidate' || term !== s.term || s.votes.includes(from)) return;
      s.votes = [...s.votes, from].sort();
      if (!isQuorum(ctx, s, (n) => s.votes.includes(n))) return;
      s.role = 'leader';
      for (const n of ctx.peers) s.next[n] = s.log.length;
      ctx.cancelTimer('election');
      ctx.note(`leads term ${s.term}`);
      append(ctx, s, 'noop');
    },
    Append(ctx, s, { term, prev, prevTerm, entries, commit }, from) {
      seeTerm(ctx, s, term);
      if (term < s.term) return ctx.send(from, 'Appended', { term: s.term, ok: false, length: 0 });
      s.role = 'follower';
      waitForLeader(ctx);
      if (prev > s.log.length || termAt(s, prev) !== prevTerm)
        return ctx.send(from, 'Appended', { term, ok: false, length: Math.min(prev - 1, s.log.length) });
      if (entries.some(([t], i) => s.log[prev + i]?.[0] !== t)) {
        s.log = [...s.log.slice(0, prev), ...entries];
        persist(ctx, s);
        ctx.note(`copies up to entry ${s.log.length}`);
      }
      s.commit = Math.min(s.log.length, Math.max(s.commit, Math.min(commit, prev + entries.length)));
      ctx.send(from, 'Appended', { term, ok: true, length: prev + entries.length });
    },
    Appended(ctx, s, { term, ok, length }, from) {
      seeTerm(ctx, s, term);
      if (s.role !== 'leader' || term !== s.term) return;
      if (!ok) {
        s.next[from] = Math.max(length, s.match[from] ?? 0);
        return sendEntries(ctx, s, from);
      }
      s.next[from] = s.match[from] = Math.max(length, s.match[from] ?? 0);
      if (
        length <= s.commit ||
        termAt(s, length) !== s.term ||
        !isQuorum(ctx, s, (n) => n === ctx.me || s.match[n] >= length)
      )
        return;
      s.commit = length;
      ctx.note(`commits ${length} entries`);
      for (const [index, request] of s.waiting) if (index <= length) ctx.reply(request);
      s.waiting = s.waiting.filter(([index]) => index > length);
    },
  },
  requests: {
    'write {value}'(ctx, s, { value }, request) {
      if (s.role !== 'leader') return ctx.reply(request, 'not the leader', 'failed');
      append(ctx, s, value, request);
    },
    'add {node}': {
      example: 'add c',
      run: (ctx, s, { node }, request) =>
        change(
          ctx,
          s,
          ctx.nodes.filter((n) => n === node || members(ctx, s).includes(n)),
          request,
        ),
    },
    'remove {node}': {
      example: 'remove c',
      run: (ctx, s, { node }, request) =>
        change(
          ctx,
          s,
          members(ctx, s).filter((n) => n !== node),
          request,
        ),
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
          if (s.role === 'leader' && s.term > term)
            return `${running[k]} leads term ${s.term} with ${has} as entry ${i + 1}, where ${entry} was committed`;
        }
      return true;
    },
  },
  workload: { nodes: [4, 5] },
};
