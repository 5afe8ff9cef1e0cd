// Redlock: a client holds a lock while a majority of independent servers keep its token.
const TTL = 2000;
const VALID = 1760; // TTL less an allowance for clocks that are 5 % fast or slow
function toServers(ctx, kind, body) {
  for (const node of ctx.parts.server) ctx.send(node, kind, body);
}

function init(ctx, disk) {
  if (ctx.part === 'client') return { holds: {}, asking: {}, serial: disk.serial ?? 0 };
  const s = { keys: {}, waiting: false };
  for (const [key, entry] of Object.entries(disk.keys ?? {})) {
    if (entry.until <= ctx.now) continue;
    s.keys[key] = entry;
    ctx.setTimer(`expire:${key}`, entry.until - ctx.now);
  }
  if (ctx.diskGeneration !== (disk.generation ?? 0) && ctx.rules.delayed_restart) {
    s.waiting = true;
    ctx.note('waits out the locks that it may have lost');
    ctx.setTimer('rejoin', TTL);
  }
  return s;
}

function ask(ctx, s, kind, key, request) {
  s.serial += 1;
  ctx.save({ serial: s.serial });
  const token = s.holds[key] ?? `${ctx.me}.${s.serial}`;
  s.asking[key] = { kind, token, serial: s.serial, since: ctx.now, yes: 0, request };
  ctx.note(kind === 'Set' ? `asks for ${key}` : `asks to extend ${key}`);
  toServers(ctx, kind, { key, token, serial: s.serial });
  ctx.setTimer(`give_up:${key}`, 1000);
}

function keep(ctx, s, { key, token, serial }, from) {
  s.keys[key] = { token, until: ctx.now + TTL };
  ctx.save({ keys: s.keys });
  ctx.setTimer(`expire:${key}`, TTL);
  ctx.send(from, 'Ok', { key, serial });
}

function forget(ctx, s, key) {
  delete s.keys[key];
  ctx.save({ keys: s.keys });
  ctx.cancelTimer(`expire:${key}`);
}

export default {
  name: 'redlock',
  title: 'Redlock',
  welcome:
    'nodes p q s1 s2 s3\nat 1s lock x at p\nat 1.5s lock y at q\nat 2s extend x at p\nat 2.5s lock x at q\nat 5s lock x at q',
  links: 'ordered',
  parts: { client: { count: 2, requests: ['lock', 'extend', 'unlock'], excludedFaults: ['wipe'] }, server: {} },
  workload: { lostDisks: 1 },
  timing: { driftPercent: 5, timers: ['expire', 'valid', 'rejoin'], clock: true },
  rules: {
    delayed_restart: { title: 'A server that lost its data waits for one TTL', default: true },
    time_the_extension: { title: 'An extension counts from when it was asked for', default: true },
  },
  init,
  requests: {
    'lock {key}'(ctx, s, { key }, request) {
      if (s.holds[key] || s.asking[key]) return ctx.reply(request, 'busy', 'failed');
      ask(ctx, s, 'Set', key, request);
    },
    'extend {key}'(ctx, s, { key }, request) {
      if (!s.holds[key] || s.asking[key]) return ctx.reply(request, 'not now', 'failed');
      ask(ctx, s, 'Extend', key, request);
    },
    'unlock {key}'(ctx, s, { key }, request) {
      if (!s.holds[key] || s.asking[key]) return ctx.reply(request, 'not now', 'failed');
      toServers(ctx, 'Delete', { key, token: s.holds[key] });
      delete s.holds[key];
      ctx.cancelTimer(`valid:${key}`);
      ctx.note(`releases ${key}`);
      ctx.reply(request);
    },
  },
  timers: {
    expire(ctx, s, key) {
      ctx.note(`expires ${key}`);
      forget(ctx, s, key);
    },
    valid(ctx, s, key) {
      delete s.holds[key];
      ctx.note(`stops using ${key}`);
    },
    rejoin(ctx, s) {
      s.waiting = false;
      ctx.save({ generation: ctx.diskGeneration });
    },
    give_up(ctx, s, key) {
      const { kind, token, request } = s.asking[key];
      delete s.asking[key];
      if (kind === 'Set') toServers(ctx, 'Delete', { key, token });
      ctx.reply(request, 'no majority', 'failed');
    },
  },
  on: {
    Set(ctx, s, m, from) {
      if (s.waiting || s.keys[m.key]) return ctx.note(`refuses ${m.key} to ${from}`);
      ctx.note(`grants ${m.key} to ${from}`);
      keep(ctx, s, m, from);
    },
    Extend(ctx, s, m, from) {
      if (s.keys[m.key]?.token !== m.token) return;
      ctx.note(`extends ${m.key} for ${from}`);
      keep(ctx, s, m, from);
    },
    Delete(ctx, s, { key, token }) {
      if (s.keys[key]?.token === token) forget(ctx, s, key);
    },
    Ok(ctx, s, { key, serial }) {
      const a = s.asking[key];
      if (a?.serial !== serial || ++a.yes <= ctx.parts.server.length / 2) return;
      delete s.asking[key];
      ctx.cancelTimer(`give_up:${key}`);
      const timed = a.kind === 'Set' || ctx.rules.time_the_extension;
      const left = VALID - (timed ? ctx.now - a.since : 0);
      if (left <= 0) return ctx.reply(a.request, 'too late', 'failed');
      s.holds[key] = a.token;
      ctx.setTimer(`valid:${key}`, left);
      ctx.note(`holds ${key} for ${left} ms`, 'key');
      ctx.reply(a.request);
    },
  },
  watch: (s) => Object.keys(s.holds ?? {}).sort(),
  invariants: {
    exclusion(states, { running }) {
      for (const key of states.flat()) {
        const nodes = running.filter((_, i) => states[i].includes(key));
        if (nodes.length > 1) return { why: `${nodes.join(' and ')} both hold ${key}`, nodes, column: 'holds' };
      }
      return true;
    },
  },
};
