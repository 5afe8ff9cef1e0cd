// Two hosts of WaterCraft apply the same change. Whichever rank each gives it, it stays below the changes that follow it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadProtocol } from 'consensus-lab/step';
import { StepNetwork } from '../../support/step-network.mjs';

const MEMBERS = ['a', 'b', 'c'];
const TICK_MS = 1000;
const TICKS_MAX = 30;

for (const first of ['set x first', 'append x first']) {
  test(`“${first}” stays before a later append, although an isolated host has applied it again`, async () => {
    const network = new StepNetwork(await loadProtocol('watercraft'), MEMBERS);
    const cellOf = (name, id) => network.nodes[name].cells()[id].values.join();
    const statusOf = (request) => network.replies.find((reply) => reply.request === request)?.status;
    const ask = (name, request) => network.step(name, { type: 'request', request });
    const has = (name, word) => cellOf(name, 'register').includes(word);
    function until(isReached) {
      for (let ticks = 0; !isReached(); ticks += 1) {
        assert.ok(ticks < TICKS_MAX, `${isReached}`);
        network.runUntil(network.nowMs + TICK_MS);
      }
    }
    until(() => MEMBERS.every((name) => cellOf(name, 'host') === 'a'));

    // a is cut off as soon as it has applied c's change, and b takes over.
    network.passes = (...ends) => !(ends.includes('a') && has('a', 'first'));
    ask('c', first);
    until(() => cellOf('c', 'host') === 'b');

    // Nobody hears of the last words that b applies, nor that it applies c's change on top of them.
    for (const word of ['u', 'v', 'w']) ask('b', `append x ${word}`);
    while (network.queue.length > 0 && !has('b', 'w')) network.deliver(1);
    network.passes = (from, to, event) =>
      ![from, to].includes(has('b', 'first') ? 'b' : 'a') && !(from === 'b' && event?.message?.includes('Register'));
    until(() => statusOf(first) === 'done');
    assert.deepEqual([has('b', 'first'), has('c', 'w')], [true, false]);

    ask('c', 'append x second');
    until(() => statusOf('append x second') === 'done');
    network.passes = () => true;
    until(() => MEMBERS.every((name) => cellOf(name, 'register') === cellOf('a', 'register')));
    assert.match(cellOf('a', 'register'), /first.*second/);
  });
}
