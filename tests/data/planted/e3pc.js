// E3PC (Keidar and Dolev 1995): one transaction, majority quorums. The first node coordinates
// attempt 1; any node that times out runs recovery with an election number of its own.
const final = (phase) => phase === 'committed' || phase === 'aborted';
const arm = (ctx) => ctx.setTimer('recover', 1000, 2000);
const add = (list, x) => {
  if (!list.includes(x)) {
    list.push(x);
    list.sort();
  }
  return list.length;
};
function put(ctx, s, fields) {
  Object.assign(s, fields);
  ctx.save(fields);
}
function learn(ctx, s, phase) {
  if (final(s.phase)) return;
  put(ctx, s, { phase });
  s.round = null;
  ctx.cancelTimer('recover');
  for (const request of s.waiting.splice(0)) ctx.reply(request, phase, 'done');
}
function decide(ctx, s, phase) {
  learn(ctx, s, phase);
  ctx.broadcast('Decision', { phase });
}
function join(ctx, s, n) {
  s.elected = n;
  if (ctx.rules.persist_elected) ctx.save({ elected: n });
  if (s.round && s.round.n < n) s.round = null;
  arm(ctx);
}
function propose(ctx, s, phase) {
  s.round = { n: s.round.n, step: phase, heard: [] };
  ctx.tellAll('Pre', { n: s.round.n, phase });
}
export default {
  name: 'e3pc',
  members: 'fixed',
  rules: {
    latest_attempt_decides: 'Recovery commits only if the latest attempt is committable',
    persist_elected: 'Last_Elected is saved',
    pre_abort_phase: 'Recovery aborts only after a quorum has pre-aborted',
    repeat_updates_attempt: 'Last_Attempt is updated even if the phase stays the same',
    state_matches_election: 'Only states reported for the current election count',
  },
  init(ctx, d) {
    const phase = d.phase ?? 'initial',
      attempt = d.attempt ?? 0,
      led = d.led ?? 0;
    if (phase !== 'initial' && !final(phase)) arm(ctx);
    return {
      phase,
      attempt,
      led,
      elected: Math.max(d.elected ?? 1, attempt, led),
      yes: d.yes ?? false,
      round: null,
      waiting: [],
    };
  },
  requests: {
    commit(ctx, s, _, request) {
      if (final(s.phase)) return ctx.reply(request, s.phase, 'done');
      s.waiting.push(request);
      if (s.phase !== 'initial') return;
      arm(ctx);
      ctx.tell(ctx.nodes[0], 'Begin', {});
    },
    veto(ctx, s, _, request) {
      if (s.phase !== 'initial') return ctx.reply(request, 'too late', 'failed');
      decide(ctx, s, 'aborted');
      ctx.reply(request, 'aborted', 'done');
    },
  },
  timers: {
    recover(ctx, s) {
      if (final(s.phase)) return;
      const size = ctx.nodes.length,
        n = (Math.floor(s.elected / size) + 1) * size + ctx.nodes.indexOf(ctx.me);
      put(ctx, s, { led: n });
      s.round = { n, step: 'collect', heard: [], commitAt: 0, abortAt: 0 };
      ctx.tellAll('Elect', { n });
    },
  },
  on: {
    Begin(ctx, s) {
      if (s.phase !== 'initial') return;
      s.round = { n: 1, step: 'vote', heard: [] };
      ctx.tellAll('Prepare', {});
    },
    Prepare(ctx, s, _, from) {
      if (final(s.phase)) return ctx.tell(from, 'Decision', { phase: s.phase });
      if (s.phase === 'initial') {
        put(ctx, s, { phase: 'wait', yes: true });
        arm(ctx);
      }
      ctx.tell(from, 'Yes', {});
    },
    Yes(ctx, s, _, from) {
      if (s.round?.step === 'vote' && add(s.round.heard, from) === ctx.nodes.length) propose(ctx, s, 'precommit');
    },
    Elect(ctx, s, { n }, from) {
      if (s.phase === 'initial') learn(ctx, s, 'aborted');
      if (final(s.phase)) return ctx.tell(from, 'Decision', { phase: s.phase });
      if (n < s.elected) return;
      join(ctx, s, n);
      ctx.tell(from, 'State', { n, phase: s.phase, attempt: s.attempt });
    },
    State(ctx, s, { n, phase, attempt }, from) {
      const r = s.round;
      if (r?.step !== 'collect' || (ctx.rules.state_matches_election && n !== r.n)) return;
      if (phase === 'precommit') r.commitAt = Math.max(r.commitAt, attempt);
      else r.abortAt = Math.max(r.abortAt, attempt);
      if (add(r.heard, from) < ctx.majority) return;
      if (r.commitAt > (ctx.rules.latest_attempt_decides ? r.abortAt : 0)) propose(ctx, s, 'precommit');
      else if (ctx.rules.pre_abort_phase) propose(ctx, s, 'preabort');
      else decide(ctx, s, 'aborted');
    },
    Pre(ctx, s, { n, phase }, from) {
      if (final(s.phase)) return ctx.tell(from, 'Decision', { phase: s.phase });
      if (n < s.elected) return;
      join(ctx, s, n);
      if (s.phase !== phase || ctx.rules.repeat_updates_attempt) put(ctx, s, { phase, attempt: n });
      ctx.tell(from, 'Ack', { n });
    },
    Ack(ctx, s, { n }, from) {
      const r = s.round;
      if (r?.n !== n || !r.step.startsWith('pre') || add(r.heard, from) < ctx.majority) return;
      decide(ctx, s, r.step === 'precommit' ? 'committed' : 'aborted');
    },
    Decision(ctx, s, { phase }) {
      learn(ctx, s, phase);
    },
  },
  invariants: {
    agreement: (all) =>
      !(all.some((s) => s.phase === 'committed') && all.some((s) => s.phase === 'aborted')) ||
      'one node committed and another aborted',
    validity: (all) =>
      !all.some((s) => s.phase === 'committed') || all.every((s) => s.yes) || 'committed without every vote',
  },
  // A veto comes too late once the commit has begun.
  workload: { mayRefuse: ['veto'] },
};
