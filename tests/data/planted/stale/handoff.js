// A register that moves from node to node, like a shard. Any node takes a request and sends it to the owner.
function keep(ctx, s, fields) {
  Object.assign(s, fields);
  ctx.save(fields);
}

function forward(ctx, s, request, write) {
  if (s.request) return ctx.reply(request, 'busy', 'failed');
  Object.assign(s, { request, serial: s.serial + 1 });
  ctx.setTimer('give_up', 1000);
  ctx.tell(s.owner, 'Call', { id: 1000 * s.boots + s.serial, write });
}

function finish(ctx, s, text, status) {
  ctx.reply(s.request, text, status);
  ctx.cancelTimer('give_up');
  s.request = null;
}

export default {
  name: 'handoff',
  rules: {
    move_sessions: 'The table of executed calls moves with the register',
    durable_sessions: 'Save the table of executed calls',
    result_of_this_boot: 'Ignore the result of a call from before a restart',
  },
  init(ctx, disk) {
    const boots = (disk.boots ?? 0) + 1;
    ctx.save({ boots });
    return { owner: ctx.nodes[0], moves: 0, value: 'none', sessions: {}, ...disk, boots, serial: 0, request: null };
  },
  requests: {
    'write {value}': (ctx, s, { value }, request) => forward(ctx, s, request, value),
    read: (ctx, s, _blanks, request) => forward(ctx, s, request, null),
    'move {node}'(ctx, s, { node }, request) {
      if (s.owner !== ctx.me || node === ctx.me) return ctx.reply(request, 'not now', 'failed');
      ctx.broadcast('Moved', { owner: node, moves: s.moves + 1, value: s.value, sessions: s.sessions });
      keep(ctx, s, { owner: node, moves: s.moves + 1, value: 'none', sessions: {} });
      ctx.reply(request);
    },
  },
  timers: { give_up: (ctx, s) => finish(ctx, s, 'timed out', 'unknown') },
  on: {
    Moved(ctx, s, { owner, moves, value, sessions }) {
      if (moves <= s.moves) return;
      keep(ctx, s, { owner, moves });
      if (owner === ctx.me) keep(ctx, s, { value, sessions: ctx.rules.move_sessions ? sessions : {} });
    },
    Call(ctx, s, { id, write }, from) {
      if (s.owner !== ctx.me || id <= s.sessions[from]) return;
      s.sessions[from] = id;
      if (ctx.rules.durable_sessions) ctx.save({ sessions: s.sessions });
      keep(ctx, s, { value: write ?? s.value });
      ctx.tell(from, 'Result', { id, value: s.value });
    },
    Result(ctx, s, { id, value }) {
      if (!s.request || id % 1000 !== s.serial) return;
      if (!ctx.rules.result_of_this_boot || id > 1000 * s.boots) finish(ctx, s, value, 'done');
    },
  },
  linearizable: { model: 'register', ignore: ['move'] },
  // It never repeats Moved, so the register is gone if that is lost.
  workload: { endsWithProof: false },
};
