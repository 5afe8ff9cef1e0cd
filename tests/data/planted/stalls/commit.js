// One transaction of two-phase commit: one-shot, and blocks while the coordinator is down.
const Phase = Object.freeze({ Init: 'init', Ready: 'ready', Committed: 'committed', Aborted: 'aborted' });
const isFinal = (phase) => phase === Phase.Committed || phase === Phase.Aborted;
const enter = (ctx, s, phase) => {
  s.phase = phase;
  ctx.save({ phase });
};
const decide = (ctx, s, phase) => {
  enter(ctx, s, phase);
  ctx.broadcast('Decision', { phase });
  for (const client of s.clients.splice(0)) ctx.reply(client, phase);
};

export default {
  name: 'atomic-commit',
  init(ctx, disk) {
    const phase = disk.phase ?? Phase.Init;
    if (phase === Phase.Ready) ctx.setTimer('timeout', 1000);
    return { phase, yes: [], clients: [] };
  },
  requests: {
    commit(ctx, s, _, request) {
      if (ctx.me !== ctx.nodes[0]) return ctx.reply(request, 'not the coordinator', 'failed');
      if (isFinal(s.phase)) return ctx.reply(request, s.phase);
      s.clients.push(request);
      if (s.phase === Phase.Ready) return;
      enter(ctx, s, Phase.Ready);
      ctx.broadcast('Prepare');
      ctx.setTimer('timeout', 2000);
    },
  },
  timers: {
    timeout(ctx, s) {
      if (isFinal(s.phase)) return;
      if (ctx.me === ctx.nodes[0]) return decide(ctx, s, Phase.Aborted);
      ctx.send(ctx.nodes[0], 'Inquire');
      ctx.setTimer('timeout', 900);
    },
  },
  on: {
    Prepare(ctx, s, _, from) {
      if (s.phase !== Phase.Init) return;
      enter(ctx, s, Phase.Ready);
      ctx.send(from, 'Yes');
      ctx.setTimer('timeout', 800);
    },
    Yes(ctx, s, _, from) {
      s.yes = [...new Set([...s.yes, from])].sort();
      if (s.phase === Phase.Ready && s.yes.length === ctx.peers.length) decide(ctx, s, Phase.Committed);
    },
    Inquire(ctx, s, _, from) {
      if (isFinal(s.phase)) ctx.send(from, 'Decision', { phase: s.phase });
    },
    Decision: (ctx, s, { phase }) => enter(ctx, s, phase),
  },
  invariants: {
    atomic(states) {
      const phases = states.map(({ phase }) => phase);
      if (phases.includes(Phase.Committed) && phases.includes(Phase.Aborted)) return 'both outcomes';
      return true;
    },
  },
  liveness: { terminates: (states) => states.every((s) => s.phase !== Phase.Ready) },
};
