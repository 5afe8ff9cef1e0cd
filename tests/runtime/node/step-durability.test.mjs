// What a protocol has answered with `done` survives partitions and crashes, and it serves requests after them.
//
// Each seed draws faults and requests. A fault comes while some messages of the last requests are still in flight.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadProtocol } from 'consensus-lab/step';
import { REQUESTS, StepNetwork, membersFor } from '../../support/step-network.mjs';

const FAULTS = ['partition', 'cut one link', 'crash a majority', 'restart all'];
/** Each protocol notices a fault within this time. */
const NOTICE_MS = 6000;
const RETRY_MS = 3000;
const RETRIES_MAX = 30;

/** @typedef {{request: string, askedAt: number, answeredAt?: number, status?: string, text?: string}} Call */

const isDone = ({ status }) => status === 'done';
const valueIn = (pairs, key) => pairs.find((pair) => pair.startsWith(`${key}=`))?.slice(key.length + 1);

/** The write that a key shows is not refused, and not older than a confirmed one. */
function assertLatest(calls, shown) {
  const confirmed = calls.filter(isDone);
  const mayWin = ({ status, answeredAt }) =>
    status === 'done' ? confirmed.every(({ askedAt }) => askedAt < answeredAt) : status !== 'failed';
  const winners = calls.filter(({ request }) => (shown ? request.endsWith(shown) : request.startsWith('delete')));
  assert.ok(winners.some(mayWin) || (!shown && confirmed.length === 0), `it has ${shown}`);
}

/** Each confirmed request has left its last word, no refused one has, and none has twice. */
function assertOnce(calls, words) {
  assert.equal(new Set(words).size, words.length);
  for (const { request, status } of calls) {
    if (status === 'done' || status === 'failed')
      assert.equal(words.includes(/v\d+/.exec(request)[0]), status === 'done', `${request}: ${status}, but ${words}`);
  }
}

/** The forms of each protocol's requests, and the check of a node's cells against the calls. */
const PROTOCOLS = {
  raft: {
    forms: ['write x=v#'],
    check: (calls, { store }) => assertLatest(calls, valueIn(store.values, 'x')),
  },
  watercraft: {
    seeds: 12,
    forms: ['set x v#', 'set x v#', 'delete x', 'append list v#'],
    check(calls, { register }) {
      const { true: appends = [], false: others = [] } = Object.groupBy(calls, (it) => it.request.startsWith('append'));
      assertLatest(others, valueIn(register.values, 'x'));
      assertOnce(appends, valueIn(register.values, 'list')?.split('+') ?? []);
    },
  },
  itchain: {
    forms: ['tx mint v# 1'],
    check: (calls, { world }) =>
      assertOnce(
        calls,
        world.values.map((pair) => pair.replace(/=1$/, '')),
      ),
  },
  paxos: {
    forms: ['propose v#'],
    check(calls, { chosen }) {
      const values = new Set([...calls.filter(isDone).map(({ text }) => text), ...chosen.values]);
      assert.equal(values.size, 1);
    },
  },
  '2pc': {
    forms: ['commit'],
    // A transaction that a fault has aborted stays so.
    isServed: ({ status, text }) => status === 'done' || text.endsWith('aborted'),
    check: (calls, { status }) => assert.ok(!calls.some(isDone) || status.values[0] === 'committed'),
  },
};

class Run {
  /** @type {Call[]} */
  calls = [];
  #count = 0;
  #clock = 0;
  #open = [];
  #state;

  constructor(protocol, members, { forms, isServed = isDone }, seed) {
    Object.assign(this, { members, forms, isServed, network: new StepNetwork(protocol, members) });
    this.#state = seed * 7919;
    const { network } = this;
    const perform = network.perform.bind(network);
    network.perform = (name, effects) => {
      for (const effect of effects) if (effect.type === 'reply') this.#answer(name, effect);
      perform(name, effects);
    };
  }

  below(count) {
    this.#state = (this.#state * 48_271) % 2_147_483_647;
    return this.#state % count;
  }

  #answer(name, { request, status, text }) {
    const open = this.#open.filter((it) => it.name === name && it.call.request === request);
    // A refusal comes sooner than any other answer.
    const found = status === 'failed' ? open.at(-1) : open[0];
    this.#open = this.#open.filter((it) => it !== found);
    this.#clock += 1;
    if (found) Object.assign(found.call, { status, text, answeredAt: this.#clock });
  }

  ask(name) {
    this.#count += 1;
    this.#clock += 1;
    const request = this.forms[this.below(this.forms.length)].replace('#', this.#count);
    const call = { request, askedAt: this.#clock };
    this.calls.push(call);
    this.#open.push({ name, call });
    this.network.step(name, { type: 'request', request });
    return call;
  }

  askSome() {
    for (const name of Object.keys(this.network.nodes)) {
      if (this.below(3) > 0) this.ask(name);
      this.network.deliver(this.below(12));
    }
  }

  wait(ms) {
    this.network.runUntil(this.network.nowMs + ms);
  }

  inject(fault) {
    const first = this.below(this.members.length);
    const order = [...this.members.slice(first), ...this.members.slice(0, first)];
    const majority = order.slice(0, (order.length >> 1) + 1);
    if (fault === 'partition') this.network.passes = (from, to) => majority.includes(from) === majority.includes(to);
    else if (fault === 'cut one link')
      this.network.passes = (...ends) => !order.slice(0, 2).every((it) => ends.includes(it));
    else for (const name of fault === 'restart all' ? order : majority) this.network.crash(name);
    this.#open = this.#open.filter(({ name }) => this.network.nodes[name]);
  }

  repair() {
    this.network.passes = () => true;
    for (const name of this.members) if (!this.network.nodes[name]) this.network.start(name);
  }

  /** Asks until a request is served. */
  insist() {
    for (let count = 0; count < RETRIES_MAX; count += 1) {
      const call = this.ask(this.members[count % this.members.length]);
      this.wait(RETRY_MS);
      if (call.status && this.isServed(call)) return;
    }
    assert.fail('no request is served');
  }
}

test('this file has every protocol that keeps data in real time', () => {
  assert.deepEqual(Object.keys(REQUESTS).sort(), [...Object.keys(PROTOCOLS), 'pocket', 'vr'].sort());
});

for (const [name, plan] of Object.entries(PROTOCOLS)) {
  for (const sockets of [false, true]) {
    test(`${name}${sockets ? ' over sockets' : ''} keeps what it has confirmed, and serves after each fault`, async () => {
      const protocol = await loadProtocol(name, { sockets });
      const seeds = sockets ? 1 : (plan.seeds ?? 2);
      for (let seed = 1; seed <= seeds; seed += 1) {
        const run = new Run(protocol, membersFor(name), plan, seed);
        try {
          run.wait(NOTICE_MS);
          run.insist();
          for (const [index] of FAULTS.entries()) {
            run.askSome();
            run.inject(FAULTS[(seed + index) % FAULTS.length]);
            run.askSome();
            run.wait(NOTICE_MS);
            run.askSome();
            run.wait(NOTICE_MS);
            run.repair();
            run.wait(5 * NOTICE_MS);
            for (const node of Object.values(run.network.nodes)) plan.check(run.calls, node.cells());
            run.insist();
          }
        } catch (cause) {
          throw new Error(`Seed ${seed}: ${run.calls.map((call) => Object.values(call).join(' ')).join('\n')}`, {
            cause,
          });
        }
      }
    });
  }
}
