// A register on Multi-Paxos. The leader has one request at a time, and confirms a read with a round of heartbeats.
function follow(ctx, s, ballot) {
  if (ballot > s.ballot) {
    if (s.request) ctx.reply(s.request, 'deposed', 'unknown');
    Object.assign(s, { ballot, role: 'follower', heard: [], request: null, best: null });
    if (!ctx.rules.beat_in_ballot) s.beat = 0;
    ctx.save({ ballot });
    ctx.setTimer('elect', 1000, 2000);
  }
  return ballot === s.ballot;
}

function replicate(ctx, s, log) {
  Object.assign(s, { role: 'writing', heard: [] });
  ctx.tellAll('Accept', { ballot: s.ballot, log });
}

function hasQuorum(ctx, s, from, isDistinct = true) {
  if (!isDistinct || !s.heard.includes(from)) s.heard = [...s.heard, from].sort();
  return s.heard.length >= ctx.majority;
}

function finish(ctx, s) {
  if (s.request) ctx.reply(s.request, s.log.at(-1) ?? 'none');
  Object.assign(s, { role: 'leader', heard: [], request: null });
}

export default {
  name: 'multipaxos',
  rules: {
    distinct_beats: 'Count one heartbeat reply from each node',
    beat_in_ballot: 'Count only heartbeat replies of this ballot',
    ack_in_ballot: 'Count only acknowledgements of this ballot',
    never_shorten: 'A late Accept does not shorten the log',
  },
  init(ctx, disk) {
    ctx.setTimer('elect', 1000, 2000);
    return {
      ballot: 0,
      accepted: 0,
      log: [],
      ...disk,
      role: 'follower',
      heard: [],
      beat: 0,
      request: null,
      best: null,
    };
  },
  timers: {
    elect(ctx, s) {
      follow(ctx, s, 10 * (Math.floor(s.ballot / 10) + 1) + ctx.nodes.indexOf(ctx.me));
      s.role = 'candidate';
      ctx.tellAll('Prepare', { ballot: s.ballot });
    },
  },
  requests: {
    'write {value}'(ctx, s, { value }, request) {
      if (s.role !== 'leader') return ctx.reply(request, s.role, 'failed');
      s.request = request;
      replicate(ctx, s, [...s.log, value]);
    },
    read(ctx, s, _blanks, request) {
      if (s.role !== 'leader') return ctx.reply(request, s.role, 'failed');
      Object.assign(s, { role: 'reading', request, beat: s.beat + 1 });
      ctx.tellAll('Beat', { ballot: s.ballot, beat: s.beat });
    },
  },
  on: {
    Prepare(ctx, s, { ballot }, from) {
      if (follow(ctx, s, ballot)) ctx.tell(from, 'Promise', { ballot, accepted: s.accepted, log: s.log });
    },
    Promise(ctx, s, { ballot, accepted, log }, from) {
      if (s.role !== 'candidate' || ballot !== s.ballot) return;
      if (!s.best || (accepted - s.best.accepted || log.length - s.best.log.length) > 0) s.best = { accepted, log };
      if (!hasQuorum(ctx, s, from)) return;
      ctx.cancelTimer('elect');
      replicate(ctx, s, s.best.log);
      s.best = null;
    },
    Accept(ctx, s, { ballot, log }, from) {
      if (!follow(ctx, s, ballot)) return;
      if (ctx.rules.never_shorten && ballot === s.accepted && log.length < s.log.length) return;
      Object.assign(s, { accepted: ballot, log });
      ctx.save({ accepted: ballot, log });
      ctx.tell(from, 'Accepted', { ballot, length: log.length });
    },
    Accepted(ctx, s, { ballot, length }, from) {
      if (s.role !== 'writing' || length !== s.log.length) return;
      if (ctx.rules.ack_in_ballot && ballot !== s.ballot) return;
      if (hasQuorum(ctx, s, from)) finish(ctx, s);
    },
    Beat(ctx, s, body, from) {
      if (follow(ctx, s, body.ballot)) ctx.tell(from, 'BeatOk', body);
    },
    BeatOk(ctx, s, { ballot, beat }, from) {
      if (s.role !== 'reading' || beat !== s.beat) return;
      if (ctx.rules.beat_in_ballot && ballot !== s.ballot) return;
      if (hasQuorum(ctx, s, from, ctx.rules.distinct_beats)) finish(ctx, s);
    },
  },
  linearizable: 'register',
};
