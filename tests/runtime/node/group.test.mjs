// `joinGroup` over a bus. tests/runtime/browser/group.test.mjs has the tabs.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe, it } from 'node:test';
import { createBus, joinGroup, memoryStore } from '../../../pkg/runtime/index.js';
import { eventually } from '../../support/real-time.mjs';
import { slowNetwork } from '../../support/slow-network.mjs';

const textOf = (group) => JSON.stringify(Object.fromEntries(group.entries()));
const untilMet = (groups) =>
  eventually(() => groups.every(({ peers, host }) => peers.length === groups.length && host === groups[0].name));
const untilEqual = (groups) => eventually(() => new Set(groups.map(textOf)).size === 1);

const increment = (count = 0) => count + 1;

const FOUNDING = { store: memoryStore, joinOnly: false };

/** Joins one peer of a to c, whom a busy machine does not time out. */
async function joinOne(context, name, transport, options) {
  const defaults = { ...FOUNDING, members: [...'abc'], timeoutMs: 4000 };
  const group = await joinGroup('test', { name, transport, ...defaults, ...options });
  context.after(group.leave);
  return group;
}
const joinThree = (context, transport, options) =>
  Promise.all([...'abc'].map((name) => joinOne(context, name, transport, options)));

async function joinAll(context, names, { transport = createBus(), ...options } = {}) {
  const groups = await Promise.all(
    [...names].map((name) => joinGroup('test', { name, transport, ...FOUNDING, ...options })),
  );
  context.after(() => Promise.all(groups.map((group) => group.leave())));
  await untilMet(groups);
  return groups;
}

describe('a group', { concurrency: true }, () => {
  it('shares any key and any JSON, and calls a listener only for a change', async (context) => {
    const [ann, bob] = await joinAll(context, ['ann', 'bob'], { members: ['ann', 'bob', 'cy'] });
    const keys = ['', ' a  b\n', '__proto__', '=%20', 'e\u0301\u00a0😀'];
    const valueFor = (key) => ({ key, list: [null, 1.5, false, '\ud800'] });
    await Promise.all(keys.map((key) => bob.set(key, valueFor(key))));
    await untilEqual([ann, bob]);
    assert.deepEqual(
      ann.entries(),
      keys.toSorted().map((key) => [key, valueFor(key)]),
    );

    const [alone] = await joinAll(context, 'a');
    const { subscribe, entries, set, get } = alone;
    await set('x', [1]);
    const before = entries();
    const seen = [];
    const unsubscribe = subscribe(() => seen.push(get('y')));
    await set('x', [1]);
    await alone.delete('missing');
    assert.equal(entries(), before);
    await set('y', null);
    unsubscribe();
    await set('y', 2);
    assert.deepEqual(seen, [null]);
    assert.equal(get('x'), before[0][1]);
    assert.ok(Object.isFrozen(get('x')));
  });
});

describe('a split group', { concurrency: true }, () => {
  it('confirms changes on one side of a split, while those of the other wait or fail', async (context) => {
    const transport = createBus();
    const groups = await joinAll(context, 'abc', { transport, timeoutMs: 1000 });
    const [a, , c] = groups;
    await Promise.all([c.set('score', 9), c.set('eggs', 1)]);
    transport.partition([['a'], ['b', 'c']]);
    const take = (group) => group.update('seat', (owner) => owner ?? group.name);
    assert.equal(await take(c), 'c');
    await Promise.all([c.set('score', 10), c.delete('eggs')]);
    await eventually(() => a.status === 'offline' && a.host === null);
    await assert.rejects(a.set('score', 0), { status: 'failed', message: /does not reach enough/ });
    const waiting = Promise.all([take(a), a.delete('score')]);
    transport.heal();
    assert.equal((await waiting)[0], 'c');
    await untilEqual(groups);
    assert.equal(textOf(a), '{"seat":"c"}');
  });

  it('waits for the peer that was there last, until the app takes over, and merges if that returns', async (context) => {
    const stores = { a: memoryStore(), b: memoryStore() };
    const options = { store: (name) => stores[name], timeoutMs: 500, onProblem() {} };
    const transport = createBus();
    const [a, b] = await joinAll(context, 'ab', { transport, ...options });
    await Promise.all(['deleted by a', 'deleted by b', 'kept'].map((key) => a.set(key, 0)));
    await a.leave();
    await Promise.all([b.set('b', 1), b.delete('deleted by b')]);
    await b.leave();
    const alone = await joinOne(context, 'a', transport, { members: undefined, ...options });
    assert.deepEqual([alone.status, alone.get('kept')], ['offline', 0]);
    await alone.takeOver();
    await Promise.all([alone.set('a', 1), alone.delete('deleted by a')]);
    const back = await joinOne(context, 'b', transport, { members: undefined, ...options });
    await untilEqual([alone, back]);
    assert.equal(textOf(back), '{"a":1,"b":1,"kept":0}');
  });

  it('shows every peer of a side as online once one of them has taken over', async (context) => {
    const transport = createBus();
    const groups = await joinAll(context, 'abcde', { transport, timeoutMs: 1000 });
    await groups[0].set('x', 1);
    const few = groups.slice(3);
    transport.partition([[...'abc'], [...'de']]);
    await eventually(() => few.every(({ status }) => status === 'offline'));
    await few[0].takeOver();
    await eventually(() => few.every(({ status, host }) => status === 'online' && host === 'd'));
  });

  it('holds a change until the next host, even if that is the last peer', async (context) => {
    const [a, b, c] = await joinAll(context, 'abc');
    await Promise.all([a.leave(), c.set('x', 1)]);
    await Promise.all([b.leave(), c.set('y', 2)]);
    assert.deepEqual([textOf(c), c.isHost, c.peers, a.host], ['{"x":1,"y":2}', true, ['c'], null]);
    await assert.rejects(a.set('x', 2), { status: 'failed', message: /has left/ });
  });
});

describe('a group’s limits and stores', { concurrency: true }, () => {
  it('refuses what exceeds a limit or is not JSON, and loses nothing', async (context) => {
    const [a] = await joinAll(context, 'a');
    const cycle = [];
    cycle.push(cycle);
    await assert.rejects(a.set('when', { at: new Date() }), /which has no Date/);
    for (const value of [
      undefined,
      Number.NaN,
      new Map(),
      { at: new Date() },
      [() => {}],
      1n,
      cycle,
      new (class {
        toJSON() {}
      })(),
    ])
      await assert.rejects(a.set('x', value), TypeError);
    await assert.rejects(a.set('x', 'é'.repeat(16_000)), { status: 'failed', message: /32000/ });
    await assert.rejects(a.set('x'.repeat(1001), 1), { status: 'failed', message: /1000/ });
    const fill = (length, value) => Promise.allSettled(Array.from({ length }, (_, at) => a.set(`k${at}`, value)));
    await fill(41, 'x'.repeat(29_990));
    assert.equal(a.entries().length, 40);
    assert.match((await fill(2001, 1)).at(-1).reason.message, /full/);
    await a.delete('k0');
    await a.set('new', 1);
    assert.equal(a.entries().length, 2000);
  });

  it('restarts from its stores, where an old one undoes nothing', async (context) => {
    const stores = { a: memoryStore(), b: memoryStore() };
    const store = (name) => stores[name];
    const [a, b] = await joinAll(context, 'ab', { store });
    await Promise.all([b.set('x', 1), b.set('y', 1)]);
    await a.leave();
    await Promise.all([b.set('x', 2), b.delete('y')]);
    await b.leave();
    await assert.rejects(joinGroup('other', { name: 'a', transport: createBus(), store }), /belongs to/);
    const again = await joinAll(context, 'ab', { store });
    await untilEqual(again);
    assert.equal(textOf(again[0]), '{"x":2}');
  });
});

describe('a group’s updates and presence', { concurrency: true }, () => {
  it('counts every update once while the host leaves and returns, and gives a seat to one peer', async (context) => {
    const network = slowNetwork({ delayMs: 5 });
    const [a, b, c] = await joinThree(context, network);
    const owners = await Promise.all([a, b, c].map((group) => group.update('seat', (owner) => owner ?? group.name)));
    assert.equal(new Set(owners).size, 1);
    const results = [];
    let isCounting = true;
    const counting = [b, c].map(async (group) => {
      while (isCounting) results.push(await group.update('count', increment));
    });
    results.push(await a.update('count', increment));
    await a.leave();
    const again = await joinOne(context, 'a', network);
    results.push(...(await Promise.all([again.update('count', increment), again.update('count', increment)])));
    isCounting = false;
    await Promise.all(counting);
    assert.deepEqual(
      results.toSorted((one, other) => one - other),
      results.map((_, index) => index + 1),
    );
  });

  it('keeps the order of one key’s calls, and rejects only the update that fails', async (context) => {
    const [, b] = await joinThree(context, createBus());
    const functions = [
      increment,
      () => undefined,
      () => assert.fail('own'),
      async () => 1,
      () => 'x'.repeat(32_000),
      increment,
    ];
    const calls = [
      b.set('n', 10),
      ...functions.map((fn) => b.update('n', fn)),
      b.delete('n'),
      b.update('n', increment),
    ];
    const outcomes = (await Promise.allSettled(calls)).map(({ value, reason }) => reason?.name ?? value);
    assert.deepEqual(outcomes, [undefined, 11, 11, 'AssertionError', 'TypeError', 'Error', 12, undefined, 1]);
    await Promise.all(Array.from({ length: 100 }, (_, index) => b.update(`k${index}`, increment)));
    assert.equal(await b.update('missing', (value) => value), undefined);
    assert.equal(b.entries().length, 101);
  });

  it('gives an update its own copy, and rejects one that changes it without returning it', async (context) => {
    const [a] = await joinAll(context, 'a', { members: ['a'] });
    await a.set('score', { points: [1] });
    // Like an assignment outside strict mode, this does not throw for a frozen value.
    const addPoint = (score) => void Reflect.set(score.points, 0, score.points[0] + 1);
    const functions = [(score) => addPoint(score) ?? score, addPoint, () => undefined];
    const [changed, forgotten, read] = await Promise.allSettled(functions.map((fn) => a.update('score', fn)));
    assert.deepEqual([changed.value, read.value, a.get('score')], Array(3).fill({ points: [2] }));
    assert.match(forgotten.reason.message, /changed its argument/);
  });

  it('shows a presence until its peer goes, and never for the next owner of the name', async (context) => {
    const network = slowNetwork();
    const [a, b, c] = await joinThree(context, network);
    const lost = [];
    network.drops = (_, to, packet) => to === 'a' && packet.includes('ready') && lost.push(packet) === 1;
    c.setPresence('ready');
    b.setPresence({ at: 1 });
    await eventually(() => a.presence.c === 'ready' && a.presence.b);
    network.receivers.delete('c');
    await c.leave();
    const next = await joinOne(context, 'c', network);
    network.receivers.get('a')(lost[0]);
    await eventually(() => next.presence.b);
    assert.deepEqual([a.presence, next.presence, a.entries()], [{ b: { at: 1 } }, { b: { at: 1 } }, []]);
    await b.leave();
    await eventually(() => Object.keys(a.presence).length === 0);
  });
});

describe('a group’s links and options', { concurrency: true }, () => {
  it('gives a distant newcomer the values before it has joined, in one copy', async (context) => {
    const network = slowNetwork();
    const [a, b] = await joinThree(context, network);
    await a.leave();
    for (let key = 0; key < 30; key += 1) await b.set(`k${key}`, randomBytes(5000).toString('hex'));
    let largeChars = 0;
    const drops = (_, to, { length }) => {
      if (to === 'a' && length > 4000) largeChars += length;
    };
    Object.assign(network, { delayMs: 550, bytesPerSecond: 125_000, drops });
    assert.equal(textOf(await joinOne(context, 'a', network)), textOf(b));
    assert.ok(largeChars < 600_000, `${largeChars} characters`);
  });

  it('reaches its host through another peer', async (context) => {
    const groups = await joinThree(context, slowNetwork({ drops: (from, to) => from !== 'b' && to !== 'b' }));
    await untilMet(groups);
    await Promise.all(groups.map((group) => group.update('count', increment)));
    await eventually(() => groups.every((group) => group.get('count') === 3));
  });

  it('repairs a loss while it is busy with further changes', async (context) => {
    const network = slowNetwork({ delayMs: 2 });
    const [a, , c] = await joinThree(context, network);
    let losses = 1;
    network.drops = (_, to, packet) => to === 'c' && packet.includes('"lost key"') && losses-- > 0;
    await a.set('lost key', 1);
    for (let count = 0; c.get('lost key') !== 1; count += 1) {
      assert.ok(count < 5000, 'the follower stays behind');
      await a.set('filler', 'x'.repeat(count % 2));
    }
  });

  it('goes on after packets in which any field is malformed', async (context) => {
    const samples = new Map();
    const drops = (from, to, packet) => void (from + to === 'ba' && samples.set(JSON.parse(packet).type, packet));
    const network = slowNetwork({ drops });
    const kinds = new Set();
    const groups = await joinThree(context, network, { onProblem: ({ kind }) => kinds.add(kind) });
    await groups[1].set('kept', 1);
    const receive = network.receivers.get('a');
    const hello = JSON.parse(samples.get('hello'));
    const more = {
      bodies: [],
      path: ['c'],
      packet: '',
      hashes: [],
      text: '',
      message: { kind: 'lost', term: 0, host: null },
      serial: 1,
      json: '1',
    };
    const others = ['bundle', 'relay', 'want', 'piece', 'copy', 'presence', 'agree'].map((type) => ({
      ...hello,
      ...more,
      type,
    }));
    for (const bad of [null, -1, 1e300, '{', [null], [[]], ['x'], { toString: 1 }]) {
      receive(bad);
      for (const packet of [...Array.from(samples.values(), (text) => JSON.parse(text)), ...others])
        for (const field of Object.keys(packet)) receive(JSON.stringify({ ...packet, [field]: bad }));
    }
    await groups[1].update('kept', increment);
    await eventually(() => groups.every((group) => textOf(group) === '{"kept":2}'));
    assert.deepEqual([...kinds].sort(), ['malformed', 'refused']);
  });

  it('forms no group of tabs in a process, even if that has locks', async () => {
    globalThis.navigator ??= {};
    navigator.locks ??= {};
    await assert.rejects(joinGroup('test'), /pass a name and a transport/);
  });

  it('names what is wrong with its options', async () => {
    await assert.rejects(joinGroup('test', { name: 'a' }), /need a transport/);
    const own = { name: 'a', transport: createBus(), store: memoryStore };
    await assert.rejects(joinGroup('test', { ...own, name: 'ann' }), /a to p, or the option “members”/);
    await assert.rejects(joinGroup('test', { ...own, joinOnly: 1 }), /joinOnly.*true or false/);
    await assert.rejects(joinGroup('test', { store: memoryStore() }), /a function/);
    await assert.rejects(
      joinGroup('test', { peerjs: { Peer: class {}, options: {} } }),
      /host of the signalling server/,
    );
    await assert.rejects(joinGroup('test', { ...own, name: 'a b', members: ['a b'] }), /Invalid member/);
    await assert.rejects(joinGroup('test', { ...own, timeoutMs: 5 }), /500 to 20000/);
  });
});
