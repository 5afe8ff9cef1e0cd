// A protocol that only gathers evidence of what the lab does to it. Each invariant is violated by one kind of fault, and
// knows nothing of how the lab classifies its actions. A test replaces the empty object below with a declaration.
const DECLARED = {};

const mark = (s, what) => {
  if (!s.seen.includes(what)) s.seen = [...s.seen, what].sort();
};
const never = (what) => (states) => states.every((s) => !s.seen.includes(what));
const [NODES_MIN, NODES_MAX] = DECLARED.workload?.nodes ?? [1, 7];

export default {
  name: 'spy',
  params: { variant: 0 },
  rules: { careful: 'Does not report a gap' },
  init(ctx, disk) {
    ctx.save({ boots: (disk.boots ?? 0) + 1 });
    ctx.setTimer('early', 100);
    ctx.setTimer('late', 5000);
    const s = { life: `${ctx.diskGeneration}.${disk.boots ?? 0}`, sent: 0, got: {}, isLate: false, seen: [] };
    if (disk.boots) mark(s, 'restart');
    return { ...s, lostDisks: ctx.diskGeneration, part: ctx.part ?? null };
  },
  timers: {
    early(_ctx, s) {
      s.isLate = true;
    },
    late(_ctx, s) {
      if (!s.isLate) mark(s, 'force');
    },
  },
  requests: {
    'send {value}'(ctx, s, _blanks, request) {
      const to = ctx.nodes[(ctx.nodes.indexOf(ctx.me) + 1) % ctx.nodes.length];
      for (const _ of [1, 2]) ctx.tell(to, 'Numbered', { life: s.life, number: ++s.sent });
      if (DECLARED.workload?.nodes && ctx.peers.length > 1) {
        const id = `${ctx.me}.${s.life}.${s.sent}`;
        ctx.send(ctx.peers[0], 'Direct', { id });
        ctx.send(ctx.peers[1], 'Detour', { id, to: ctx.peers[0] });
      }
      ctx.reply(request);
    },
  },
  on: {
    Detour(ctx, s, { id, to }) {
      if (to === ctx.me) s.got[id] ??= 'detour';
      else ctx.send(to, 'Detour', { id, to });
    },
    Direct(_ctx, s, { id }) {
      if (s.got[id] === 'detour') mark(s, 'overtake');
      s.got[id] = 'direct';
    },
    Numbered(ctx, s, { life, number }, from) {
      const earlier = s.got[`${from}.${life}`] ?? [];
      if (earlier.includes(number)) return mark(s, 'duplicate');
      if (earlier.some((other) => other > number)) mark(s, 'reorder');
      if (earlier.length + 1 < number && !ctx.rules.careful) mark(s, 'gap');
      s.got[`${from}.${life}`] = [...earlier, number].sort();
    },
  },
  watch: ({ seen, lostDisks, part }) => ({ seen, lostDisks, part }),
  history: { stopped: [], asked: [], values: [], isRepeated: false, lostDisks: {} },
  observe(h, { type, node, request, state }) {
    if (type === 'stop' && !h.stopped.includes(node)) h.stopped = [...h.stopped, node].sort();
    if (type === 'state') h.lostDisks[node] = state.lostDisks;
    if (type !== 'request') return;
    h.isRepeated ||= h.values.includes(request);
    h.values = [...h.values, request].sort();
    if (!h.asked.includes(node)) h.asked = [...h.asked, node].sort();
  },
  invariants: {
    no_crash: (_states, { history }) => history.stopped.length === 0,
    no_restart: never('restart'),
    no_force: never('force'),
    no_duplicate: never('duplicate'),
    no_reorder: never('reorder'),
    no_overtake: never('overtake'),
    no_gap: never('gap'),
    no_lost_disk: (states) => states.every((s) => s.lostDisks === 0),
    few_lost_disks: (_states, { history }) =>
      Object.values(history.lostDisks).reduce((sum, lost) => sum + lost, 0) <= (DECLARED.workload?.lostDisks ?? 0),
    declared_size: (_states, { nodes }) => NODES_MIN <= nodes.length && nodes.length <= NODES_MAX,
    new_values: (_states, { history }) => !history.isRepeated,
    first_stays_up: (_states, { history, nodes }) => !history.stopped.includes(nodes[0]),
    first_is_not_asked: (_states, { history, nodes }) => !history.asked.includes(nodes[0]),
  },
  members: 'fixed',
  ...DECLARED,
};
