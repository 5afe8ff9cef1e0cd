// One round of a leader election. Edit it into your own protocol.

/** @type {import('consensus-lab/plugin').Protocol} */
export default {
  name: 'mine',
  title: 'One election',
  members: 'fixed',

  // A rule can be switched off, to see what it is for.
  rules: {
    vote_once: { title: 'Vote at most once', breaksWithout: 'Two candidates can both win a majority.' },
  },

  // Runs at each start. A crash loses the state, and `disk` has what was saved.
  init(ctx, disk) {
    if (!disk.vote) ctx.setTimer('election', 500, 1500);
    return { role: 'follower', vote: disk.vote ?? null, voters: [] };
  },

  timers: {
    election(ctx, s) {
      s.role = 'candidate';
      s.vote = ctx.me;
      s.voters = [ctx.me];
      ctx.save({ vote: s.vote });
      ctx.broadcast('RequestVote');
      ctx.note('asks for votes');
    },
  },

  // One handler for each kind of message.
  on: {
    RequestVote(ctx, s, _message, from) {
      if (s.vote && ctx.rules.vote_once) return ctx.note(`has already voted for ${s.vote}`);
      s.vote = from;
      ctx.save({ vote: from });
      ctx.cancelTimer('election');
      ctx.send(from, 'Vote');
      ctx.note(`votes for ${from}`);
    },
    Vote(ctx, s, _message, from) {
      if (s.role !== 'candidate' || s.voters.includes(from)) return;
      s.voters.push(from);
      if (s.voters.length < ctx.majority) return;
      s.role = 'leader';
      ctx.note('wins the election');
    },
  },

  // In a script: at 3s status at a
  requests: {
    status: (ctx, s, _args, request) => ctx.reply(request, s.role),
  },

  // Checked after every step, and by the search. Return true, or say what is wrong.
  invariants: {
    one_leader(states, { running }) {
      const leaders = running.filter((_, index) => states[index].role === 'leader');
      return leaders.length <= 1 || { why: `${leaders.join(' and ')} both lead`, nodes: leaders };
    },
  },
};
