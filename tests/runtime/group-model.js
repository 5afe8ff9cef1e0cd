// The rule by which a group decides, as a plug-in for the lab's checker. It calls the group's own `choose` and
// `hasQuorum`, and leaves out all that only saves time: any peer may stand at any moment, a candidate goes on with the first
// promises that suffice, and a host sends its whole copy. The values are a list of changes.

import { choose } from '../../www/runtime/group/choice.js';
import { hasQuorum } from '../../www/runtime/group/quorum.js';

const nodeOf = (id) => id.split(' ')[0];
const isPrefix = (one, other) => one.every((item, index) => item === other[index]);

function keep(ctx, s, fields) {
  Object.assign(s, fields);
  ctx.save(fields);
}

function promise(ctx, s, term) {
  keep(ctx, s, { term });
  Object.assign(s, { pledges: null, host: null });
  const own = ctx.rules.restart_is_goodbye ? s.formers.map((id) => ({ id, ...s.atStart })) : [];
  const copies = [{ mark: s.copy.mark, marks: [], view: s.copy.view }];
  return { id: s.id, copies, farewells: [...own, ...s.farewells], formers: s.formers, tie: null, copy: s.copy };
}

function addPledge(ctx, s, pledge) {
  if (s.pledges.some(({ id }) => id === pledge.id)) return;
  s.pledges.push(pledge);
  const { pledges } = s;
  if (pledges.some(({ farewells }) => farewells.some(({ term }) => term >= s.term))) return;
  const chosen = choose({ pledges, survey: null, hasWitness: false });
  if (!chosen || (s.waitsFor > pledges.length && pledges.length < ctx.nodes.length)) return;
  const { copy } = pledges.find(({ copies }) => copies[0] === chosen.base);
  const members = pledges.map(({ id }) => id).sort();
  s.host = { absences: chosen.absences, members, before: s.copy.mark, floor: null, stored: [], needsRoll: true };
  s.pledges = null;
  append(ctx, s, copy, {});
}

function append(ctx, s, copy, fields) {
  keep(ctx, s, { copy: { ...copy, ...fields, mark: ['era', s.term, copy.mark[2] + 1] } });
  s.host.stored = [s.id];
  for (const id of s.host.members) if (id !== s.id) ctx.send(nodeOf(id), 'Append', { to: id, copy: s.copy });
  advance(ctx, s);
}

function advance(ctx, s) {
  const { host, copy } = s;
  if (host.floor?.[2] === copy.mark[2] || !hasQuorum(copy.view, host.stored, host.absences)) return;
  host.floor = copy.mark;
  keep(ctx, s, { confirmed: copy.changes });
  if (copy.view.former) return append(ctx, s, copy, { view: { roll: copy.view.roll } });
  if (!host.needsRoll) return;
  host.needsRoll = false;
  const roll = { id: `${s.term}`, members: host.members };
  append(ctx, s, copy, { view: ctx.rules.joint_rolls ? { roll, former: copy.view.roll } : { roll } });
}

export default {
  name: 'group',
  members: 'fixed',
  rules: {
    joint_rolls: 'The old and the new members decide a change of members together',
    goodbye_has_floor: 'A goodbye counts only for a side that has all that its peer has stored',
    restart_is_goodbye: 'A peer that restarts does not vote as its former self',
  },
  init(ctx, disk) {
    const starts = (disk.starts ?? 0) + 1;
    const idOf = (start) => `${ctx.me} ${ctx.rules.restart_is_goodbye ? start : 1}`;
    const first = { roll: { id: '0', members: ctx.nodes.map((node) => `${node} 1`) } };
    const { term = 0, copy = { mark: ['era', 0, 0], view: first, changes: [] }, confirmed = [] } = disk;
    ctx.save({ starts });
    const formers = Array.from({ length: starts - 1 }, (_, at) => idOf(at + 1));
    const atStart = { term, floor: copy.mark };
    return { id: idOf(starts), formers, atStart, term, copy, confirmed, farewells: [], pledges: null, host: null };
  },
  requests: {
    // It goes on once a quorum and this many peers have promised.
    'stand {count}'(ctx, s, { count }, request) {
      ctx.reply(request);
      if (s.hasLeft) return;
      const pledge = promise(ctx, s, Math.max(s.term, ...s.farewells.map(({ term }) => term)) + 1);
      Object.assign(s, { pledges: [], waitsFor: Number(count) });
      ctx.broadcast('Prepare', { term: s.term });
      addPledge(ctx, s, pledge);
    },
    change(ctx, s, _, request) {
      ctx.reply(request);
      const isIdle = s.host?.floor?.[2] === s.copy.mark[2];
      if (isIdle) append(ctx, s, s.copy, { changes: [...s.copy.changes, `${s.id} ${s.copy.mark}`] });
    },
    // A closing page cannot store that it has said goodbye.
    leave(ctx, s, _, request) {
      ctx.reply(request);
      if (s.hasLeft) return;
      const floor = s.host ? (s.host.floor ?? s.host.before) : s.copy.mark;
      ctx.broadcast('Gone', { id: s.id, term: s.term, floor: ctx.rules.goodbye_has_floor ? floor : ['era', 0, 0] });
      Object.assign(s, { hasLeft: true, pledges: null, host: null });
    },
  },
  on: {
    Prepare(ctx, s, { term }, from) {
      if (!s.hasLeft && term > s.term) ctx.send(from, 'Promise', { term, pledge: promise(ctx, s, term) });
    },
    Promise(ctx, s, { term, pledge }) {
      if (s.pledges && term === s.term) addPledge(ctx, s, pledge);
    },
    Append(ctx, s, { to, copy }, from) {
      const [, term, index] = copy.mark;
      if (s.hasLeft || to !== s.id || term !== s.term) return;
      if (s.copy.mark[1] < term || s.copy.mark[2] < index) keep(ctx, s, { copy });
      ctx.send(from, 'Stored', { id: s.id, term, index });
    },
    Stored(ctx, s, { id, term, index }) {
      if (!s.host || term !== s.term || index !== s.copy.mark[2] || s.host.stored.includes(id)) return;
      s.host.stored.push(id);
      advance(ctx, s);
    },
    Gone(_ctx, s, farewell) {
      if (!s.farewells.some(({ id }) => id === farewell.id)) s.farewells.push(farewell);
    },
  },
  invariants: {
    one_history: {
      check: (states) =>
        states.every((one) =>
          states.every((other) => isPrefix(one.confirmed, other.confirmed) || isPrefix(other.confirmed, one.confirmed)),
        ),
      sometimes: { 'a change is confirmed': (states) => states.some((s) => s.confirmed.length > 0) },
    },
  },
  workload: {
    nodes: [2, 5],
    endsWithProof: false,
    actions: [
      [3, 'stand {1|1|2|3|5} at {node}'],
      [6, 'change at {node}'],
      [1, 'leave at {node}'],
    ],
  },
};
