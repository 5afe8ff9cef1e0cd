// A device that still runs a release shares a group with current ones through PeerJS. The release's own peer takes
// part, so this tests what it needs of the others, and not the pace or the form of their packets.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import * as current from 'consensus-lab/group';
import { loadGroupPeer } from '../../xtask/release/group-peer.mjs';
import { releasesSince } from '../../xtask/release/releases.mjs';
import { inScratch } from '../../xtask/release/scratch.mjs';
import { fakePeerjs } from '../support/fake-peerjs.mjs';
import { eventually, sleep } from '../support/real-time.mjs';

const ID = '#café 1';
const OPTIONS = { host: 'localhost', port: 9000 };
/** Long enough that a copy of the values travels in pieces. */
const LONG_TEXT = 'é😀"\n'.repeat(2000);
/** Over twice the default timeout of a device. */
const IDLE_MS = 10_000;

/** The peer leaves when the test ends. */
async function join(t, { joinGroup }, { Peer }, problems = []) {
  const onProblem = (problem) => problems.push(problem);
  const group = await joinGroup(ID, { peerjs: { Peer, options: OPTIONS }, onProblem });
  t.after(() => group.leave());
  return group;
}

/** What the first peer of a group asks of PeerJS. A released peer dials an unused id only once, so it must be dialled. */
async function callsOf(t, version) {
  const server = fakePeerjs();
  await join(t, version, server);
  const [{ id, options, dials }] = server.clients.values();
  const dialled = [...dials].map(([to, { serialization, reliable }]) => `${to} ${serialization} ${reliable}`);
  return { id, host: options.host, port: options.port, config: options.config, dialled: dialled.sort() };
}

const untilAll = (groups, read, expected) =>
  eventually(() => groups.every((group) => isDeepStrictEqual(read(group), expected)));

async function assertUpdatesCount(groups, key) {
  const counts = await Promise.all(groups.map((group) => group.update(key, (count = 0) => count + 1)));
  assert.deepEqual(counts.sort(), [1, 2, 3].slice(0, groups.length));
  await untilAll(groups, (group) => group.get(key), groups.length);
}

async function assertPresenceSpreads(groups) {
  for (const group of groups) group.setPresence({ of: group.name });
  const presence = Object.fromEntries(groups.map(({ name }) => [name, { of: name }]));
  await untilAll(groups, (group) => ({ ...group.presence }), presence);
  for (const group of groups) group.setPresence(undefined);
  await untilAll(groups, (group) => ({ ...group.presence }), {});
}

async function assertStaysTogether(groups) {
  const changes = [];
  const watchers = groups.map((group) => group.subscribe(() => changes.push(`${group.name} has ${group.peers}`)));
  await sleep(IDLE_MS);
  for (const unsubscribe of watchers) unsubscribe();
  assert.deepEqual(changes, [], 'an idle group does not change');
}

/** a founds the group. b and c have the other version, and c reaches a only through b. */
async function assertShareGroup(t, founder, other) {
  const server = fakePeerjs((...ids) => ids.some((id) => id.endsWith('-b')));
  const problems = [];
  const a = await join(t, founder, server, problems);
  await a.set('text', LONG_TEXT);
  const groups = [a];
  for (const name of ['b', 'c']) {
    const group = await join(t, other, server, problems);
    assert.deepEqual(problems, []);
    assert.equal(group.name, name);
    assert.ok(group.get('text') === LONG_TEXT, `${name} starts with the group’s values`);
    groups.push(group);
  }
  await untilAll(groups, ({ host, peers }) => [host, ...peers], ['a', 'a', 'b', 'c']);
  await assertUpdatesCount(groups, 'before');
  await assertPresenceSpreads(groups);
  await assertStaysTogether(groups);
  await groups[2].delete('text');
  await untilAll(groups, (group) => group.entries(), [['before', 3]]);
  await groups.shift().leave();
  await untilAll(groups, ({ host, peers }) => [host, ...peers], ['b', 'b', 'c']);
  await assertUpdatesCount(groups, 'after');
  assert.deepEqual(problems, []);
}

describe('devices', { concurrency: true }, () => {
  for (const release of releasesSince('0.2.2')) {
    const withReleased = (work) => (t) => inScratch(async (scratch) => work(t, await loadGroupPeer(release, scratch)));

    test(
      `a device registers and dials the ids of ${release.name}, and names no other server`,
      withReleased(async (t, released) => assert.deepEqual(await callsOf(t, current), await callsOf(t, released))),
    );
    test(
      `current devices join a host of ${release.name}`,
      withReleased((t, released) => assertShareGroup(t, released, current)),
    );
    test(
      `devices of ${release.name} join a current host`,
      withReleased((t, released) => assertShareGroup(t, current, released)),
    );
  }
});
