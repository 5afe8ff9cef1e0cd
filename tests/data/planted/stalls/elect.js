// Raft's election alone. No requests.
export default {
  name: 'elect',
  init(ctx, disk) {
    ctx.setTimer('election', 1500, 3000);
    return { state: 'FOLLOWER', term: disk.term ?? 0, votedFor: disk.votedFor, votes: [] };
  },
  timers: {
    election(ctx, s) {
      Object.assign(s, { state: 'CANDIDATE', term: s.term + 1, votedFor: null, votes: [] });
      ctx.tellAll('RequestVote', { term: s.term });
    },
    heartbeat(ctx, s) {
      if (s.state !== 'LEADER') return;
      ctx.broadcast('Heartbeat', { term: s.term });
      ctx.setTimer('heartbeat', 400);
    },
  },
  on: {
    RequestVote(ctx, s, { term }, from) {
      observe(ctx, s, term);
      if (term < s.term || (s.votedFor && s.votedFor !== from) || s.state === 'LEADER') return;
      s.votedFor = from;
      ctx.save({ term, votedFor: from });
      wait(ctx);
      ctx.tell(from, 'Vote', { term });
    },
    Vote(ctx, s, { term }, from) {
      if (s.state !== 'CANDIDATE' || term !== s.term || s.votes.includes(from)) return;
      if (s.votes.push(from) < ctx.majority) return;
      s.state = 'LEADER';
      ctx.cancelTimer('election');
      ctx.setTimer('heartbeat', 1);
    },
    Heartbeat(ctx, s, { term }) {
      observe(ctx, s, term);
      if (term < s.term) return;
      s.state = 'FOLLOWER';
      wait(ctx);
    },
  },
  invariants: {
    oneLeaderPerTerm(states) {
      const terms = states.filter((s) => s.state === 'LEADER').map((s) => s.term);
      return new Set(terms).size === terms.length;
    },
  },
  liveness: { hasLeader: { check: (states) => states.some((s) => s.state === 'LEADER'), withinMs: 30000 } },
};
function wait(ctx) {
  ctx.setTimer('election', 1500, 3000);
}
function observe(ctx, s, term) {
  if (term <= s.term) return;
  Object.assign(s, { state: 'FOLLOWER', term, votedFor: null });
  ctx.save({ term, votedFor: s.votedFor });
  wait(ctx);
}
