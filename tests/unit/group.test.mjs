// `joinGroup` over a bus. tests/e2e/group.test.mjs has the tabs.

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createBus, joinGroup, memoryStore } from '../../pkg/runtime/index.js';
import { eventually } from '../fixture/real-time.mjs';

const textOf = (group) => JSON.stringify(Object.fromEntries(group.entries()));
const untilMet = (groups) =>
  eventually(() => groups.every(({ peers, host }) => peers.length === groups.length && host === groups[0].name));
const untilEqual = (groups) => eventually(() => new Set(groups.map(textOf)).size === 1);

async function joinAll(context, names, { transport = createBus(), ...options } = {}) {
  const groups = await Promise.all([...names].map((name) => joinGroup('test', { name, transport, ...options })));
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

  it('keeps the sets and deletions that its host has missed, and settles a conflict', async (context) => {
    const transport = createBus();
    const groups = await joinAll(context, 'abc', { transport });
    const [a, , c] = groups;
    await Promise.all([c.set('score', 9), c.set('eggs', 1)]);
    transport.partition([['a'], ['b', 'c']]);
    await Promise.all([c.set('score', 10), c.set('both', 'c'), c.delete('eggs'), a.set('both', 'a')]);
    transport.heal();
    await untilEqual(groups);
    assert.equal(textOf(a), '{"both":"a","score":10}');
  });

  it('holds a change until the next host, even if that is the last peer', async (context) => {
    const [a, b, c] = await joinAll(context, 'abc');
    await Promise.all([a.leave(), c.set('x', 1)]);
    await Promise.all([b.leave(), c.set('y', 2)]);
    assert.deepEqual([textOf(c), c.isHost, c.peers, a.host], ['{"x":1,"y":2}', true, ['c'], null]);
    await assert.rejects(a.set('x', 2), { status: 'failed', message: /has left/ });
  });

  it('refuses what exceeds a limit or is not JSON, and loses nothing', async (context) => {
    const [a] = await joinAll(context, 'a');
    const cycle = [];
    cycle.push(cycle);
    await assert.rejects(a.set('when', { at: new Date() }), /which has no Date/);
    for (const value of [undefined, Number.NaN, new Map(), { at: new Date() }, [() => {}], 1n, cycle])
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

  it('names what is wrong with its options', async () => {
    await assert.rejects(joinGroup('test', { name: 'a' }), /need a transport/);
    await assert.rejects(joinGroup('test', { name: 'ann', transport: createBus() }), /a to p, or the option “members”/);
    await assert.rejects(joinGroup('test', { store: memoryStore() }), /a function/);
  });
});
