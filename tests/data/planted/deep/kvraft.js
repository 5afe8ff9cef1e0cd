// Raft with a key-value store and no empty entry for a new leader, with invariants that keep no history.
const ELECTION = [150, 300];
const HEARTBEAT = 50;

const lastIndex = (s) => s.log.length;
const termAt = (s, i) => (i === 0 ? 0 : s.log[i - 1].term);

function persist(ctx, s) {
  const { currentTerm, votedFor, log } = s;
  ctx.save({ currentTerm, votedFor, log });
}

function stepDown(ctx, s, term) {
  if (s.role === 'leader') {
    ctx.cancelTimer('heartbeat');
    ctx.setTimer('election', ...ELECTION);
  }
  s.currentTerm = term;
  s.role = 'follower';
  s.votedFor = null;
  persist(ctx, s);
}

function replicate(ctx, s, peer) {
  const prevLogIndex = s.nextIndex[peer] - 1;
  ctx.send(peer, 'AppendEntries', {
    term: s.currentTerm,
    prevLogIndex,
    prevLogTerm: termAt(s, prevLogIndex),
    entries: s.log.slice(prevLogIndex),
    leaderCommit: s.commitIndex,
  });
}

function heartbeat(ctx, s) {
  for (const p of ctx.peers) replicate(ctx, s, p);
  ctx.setTimer('heartbeat', HEARTBEAT);
}

function becomeLeader(ctx, s) {
  s.role = 'leader';
  for (const p of ctx.peers) {
    s.nextIndex[p] = lastIndex(s) + 1;
    s.matchIndex[p] = 0;
  }
  console.log(`${ctx.me} is leader for term ${s.currentTerm}`);
  ctx.cancelTimer('election');
  heartbeat(ctx, s);
}

function advanceCommit(ctx, s) {
  for (let n = lastIndex(s); n > s.commitIndex; n--) {
    if (ctx.rules.commit_own_term && termAt(s, n) !== s.currentTerm) continue;
    const count = 1 + ctx.peers.filter((p) => s.matchIndex[p] >= n).length;
    if (count >= ctx.majority) {
      s.commitIndex = n;
      break;
    }
  }
  apply(ctx, s);
}

function apply(ctx, s) {
  while (s.lastApplied < s.commitIndex) {
    const { term, cmd } = s.log[s.lastApplied++];
    const [, op, key, value] = /^(put|get) (\w+)(?:=(.*))?$/.exec(cmd);
    if (op === 'put') s.kv[key] = value;
    const waiting = s.pending[s.lastApplied];
    if (!waiting) continue;
    delete s.pending[s.lastApplied];
    if (waiting.term !== term) ctx.reply(waiting.request, 'lost', 'failed');
    else ctx.reply(waiting.request, op === 'get' ? (s.kv[key] ?? 'none') : 'ok');
  }
}

function submit(ctx, s, cmd, request) {
  if (s.role !== 'leader') return ctx.reply(request, 'not leader', 'failed');
  s.log.push({ term: s.currentTerm, cmd });
  persist(ctx, s);
  s.pending[lastIndex(s)] = { term: s.currentTerm, request };
  for (const p of ctx.peers) replicate(ctx, s, p);
}

export default {
  name: 'kvraft',
  rules: { commit_own_term: 'Only commit entries from the current term' },

  init(ctx, { currentTerm = 0, votedFor = null, log = [] }) {
    ctx.setTimer('election', ...ELECTION);
    return {
      role: 'follower',
      currentTerm,
      votedFor,
      log,
      commitIndex: 0,
      lastApplied: 0,
      votes: [],
      nextIndex: {},
      matchIndex: {},
      kv: {},
      pending: {},
    };
  },

  timers: {
    heartbeat,
    election(ctx, s) {
      s.role = 'candidate';
      s.currentTerm++;
      s.votedFor = ctx.me;
      s.votes = [ctx.me];
      persist(ctx, s);
      ctx.broadcast('RequestVote', {
        term: s.currentTerm,
        lastLogIndex: lastIndex(s),
        lastLogTerm: termAt(s, lastIndex(s)),
      });
      ctx.setTimer('election', ...ELECTION);
    },
  },

  on: {
    RequestVote(ctx, s, { term, lastLogIndex, lastLogTerm }, from) {
      if (term > s.currentTerm) stepDown(ctx, s, term);
      const myTerm = termAt(s, lastIndex(s));
      const upToDate = lastLogTerm > myTerm || (lastLogTerm === myTerm && lastLogIndex >= lastIndex(s));
      const granted = term === s.currentTerm && upToDate && (s.votedFor === null || s.votedFor === from);
      if (granted) {
        s.votedFor = from;
        persist(ctx, s);
        ctx.setTimer('election', ...ELECTION);
      }
      ctx.send(from, 'VoteReply', { term: s.currentTerm, granted });
    },

    VoteReply(ctx, s, { term, granted }, from) {
      if (term > s.currentTerm) return stepDown(ctx, s, term);
      if (s.role !== 'candidate' || term !== s.currentTerm || !granted) return;
      if (!s.votes.includes(from)) s.votes.push(from);
      if (s.votes.length >= ctx.majority) becomeLeader(ctx, s);
    },

    AppendEntries(ctx, s, { term, prevLogIndex, prevLogTerm, entries, leaderCommit }, from) {
      const answer = (success, match) => ctx.send(from, 'AppendReply', { term: s.currentTerm, success, match });
      if (term > s.currentTerm) stepDown(ctx, s, term);
      if (term < s.currentTerm) return answer(false, 0);
      s.role = 'follower';
      ctx.setTimer('election', ...ELECTION);
      if (prevLogIndex > lastIndex(s) || termAt(s, prevLogIndex) !== prevLogTerm) return answer(false, 0);
      entries.forEach((entry, k) => {
        const i = prevLogIndex + k + 1;
        if (i <= lastIndex(s) && termAt(s, i) !== entry.term) s.log.length = i - 1;
        if (i > lastIndex(s)) s.log.push(entry);
      });
      persist(ctx, s);
      const match = prevLogIndex + entries.length;
      s.commitIndex = Math.max(s.commitIndex, Math.min(leaderCommit, match));
      apply(ctx, s);
      answer(true, match);
    },

    AppendReply(ctx, s, { term, success, match }, from) {
      if (term > s.currentTerm) return stepDown(ctx, s, term);
      if (s.role !== 'leader' || term !== s.currentTerm) return;
      if (success) {
        s.matchIndex[from] = Math.max(s.matchIndex[from], match);
        s.nextIndex[from] = s.matchIndex[from] + 1;
        advanceCommit(ctx, s);
      } else {
        s.nextIndex[from] = Math.max(s.matchIndex[from] + 1, s.nextIndex[from] - 1);
        replicate(ctx, s, from);
      }
    },
  },

  requests: {
    'put {key}={value}': (ctx, s, { key, value }, request) => submit(ctx, s, `put ${key}=${value}`, request),
    'get {key}': (ctx, s, { key }, request) => submit(ctx, s, `get ${key}`, request),
  },

  linearizable: 'kv',

  invariants: {
    electionSafety(states) {
      const terms = states.filter((s) => s.role === 'leader').map((s) => s.currentTerm);
      return new Set(terms).size === terms.length || 'two leaders in one term';
    },
    stateMachineSafety(states) {
      for (const a of states) {
        for (const b of states) {
          for (let i = 0; i < Math.min(a.commitIndex, b.commitIndex); i++) {
            if (a.log[i]?.term !== b.log[i]?.term || a.log[i]?.cmd !== b.log[i]?.cmd)
              return `committed entries differ at index ${i + 1}`;
          }
        }
      }
      return true;
    },
  },
};
