// The door between the page and its workers: whatever comes through it, a node answers or is known to be gone.

import assert from 'node:assert/strict';
import { resolveObjectURL } from 'node:buffer';
import { afterEach, mock, test } from 'node:test';

/** Everything that was started and not ended. @type {Set<FakeWorker>} */
const alive = new Set();
/** How the next workers begin. @type {'hello' | 'silent' | 'refused'} */
let beginning = 'hello';

/** A worker that says what a test has it say. */
class FakeWorker {
  /** @type {((event: {data: unknown}) => void) | null} */
  onmessage = null;
  /** @type {((event: {message: string, preventDefault: () => void}) => void) | null} */
  onerror = null;
  /** @type {(() => void) | null} */
  onmessageerror = null;
  /** What the page told it, and what it handed over with that. @type {[any, unknown[] | undefined][]} */
  told = [];

  /** @param {unknown} url @param {{type: string}} options */
  constructor(url, options) {
    if (beginning === 'refused') throw new Error('no more workers');
    this.url = url;
    this.options = options;
    alive.add(this);
    if (beginning === 'hello') queueMicrotask(() => this.say({ type: 'hello' }));
  }

  /** @param {any} message @param {unknown[]} [transfer] */
  postMessage(message, transfer) {
    this.told.push([message, transfer]);
  }

  terminate() {
    alive.delete(this);
  }

  /** Also when it has ended: then that was still on its way. @param {unknown} data */
  say(data) {
    this.onmessage?.({ data });
  }

  /** @param {string} message */
  break(message) {
    this.onerror?.({ message, preventDefault: () => {} });
  }
}

const PAGE = new URL('file:///page');
Object.assign(globalThis, { Worker: FakeWorker, location: PAGE });
const { inPage, inWorkers, reserveWorkers, warmUp } = await import('../../www/engine/bus.js');
const { WORKER } = await import('../../www/engine/files.js');

/** What is to be ended after a test: its watch over the nodes. @type {Set<import('../../www/engine/bus.js').Bus>} */
const buses = new Set();

afterEach(() => {
  for (const bus of buses) bus.dispose();
  buses.clear();
  mock.timers.reset();
  mock.restoreAll();
  alive.clear();
  beginning = 'hello';
  Object.assign(globalThis, { location: PAGE });
});

/** The worker that was started last. */
function newest() {
  const worker = [...alive].at(-1);
  assert.ok(worker);
  return worker;
}

const MODULE = /** @type {WebAssembly.Module} */ ({});
const BOOT = [{ module: MODULE, key: 'raft' }, undefined];
const NOT_A_NODE = 'it said something that no node says';

/** What a worker gets with an call: the bytes are handed over. @param {number} ticket @param {Uint8Array} bytes */
const batch = (ticket, bytes) => [{ ticket, bytes }, [bytes.buffer]];

/** A bus, and what the page heard. @param {{workerUrl?: URL | string}} [options] */
async function open(options) {
  /** @type {unknown[][]} */
  const heard = [];
  const events = {
    onAnswer: (/** @type {unknown[]} */ ...answer) => heard.push(['answer', ...answer]),
    onFailure: (/** @type {unknown[]} */ ...failure) => heard.push(['failure', ...failure]),
  };
  const bus = await inWorkers(MODULE, 'raft', events, options);
  buses.add(bus);
  return { bus, heard };
}

/** A bus with a node that was asked something: its worker, and what the page heard. */
async function asked() {
  const opened = await open();
  const bytes = new Uint8Array([1, 2]);
  opened.bus.post(3, 7, bytes);
  return { ...opened, worker: newest(), bytes };
}

test('an answer reaches the page, and the node lives on', async () => {
  const { bus, worker, heard, bytes } = await asked();
  assert.equal(bus.engine, 'workers');
  assert.deepEqual(worker.told, [BOOT, batch(7, bytes)]);
  worker.say({ type: 'answer', ticket: 7, bytes: new Uint8Array([9]) });
  assert.deepEqual(heard, [['answer', 3, 7, new Uint8Array([9])]]);
  bus.post(3, 8, bytes);
  assert.deepEqual(worker.told.slice(2), [batch(8, bytes)]);
  assert.deepEqual([bus.alive(), alive.size], [1, 1]);
  bus.dispose();
  assert.deepEqual([bus.alive(), alive.size], [0, 0]);
});

test('the first worker waits for the first node, and ends with the others', async () => {
  const { bus } = await open();
  assert.deepEqual([bus.alive(), alive.size], [1, 1]);
  bus.dispose();
  assert.deepEqual([bus.alive(), alive.size], [0, 0]);
});

test('a worker that was started early is the next run’s, and no other’s', async () => {
  warmUp();
  warmUp();
  assert.equal(alive.size, 1);
  await open();
  assert.equal(alive.size, 1);
  await open();
  assert.equal(alive.size, 2);
});

test('workers start before their nodes; a broken one is passed over, and the rest end with the run', async () => {
  const { bus, heard } = await open({ reserve: reserveWorkers(4) });
  await new Promise(setImmediate);
  const [, broken, next] = alive;
  assert.equal(alive.size, 4);
  broken.break('no');
  const bytes = new Uint8Array([4]);
  for (const node of [0, 1]) bus.post(node, 1, bytes);
  assert.deepEqual([next.told, heard, alive.size], [[BOOT, batch(1, bytes)], [], 3]);
  for (const node of [0, 1]) bus.stop(node);
  assert.equal(alive.size, 0);
});

test('what a node is asked before its worker is ready, it gets then', async () => {
  const { bus, heard } = await asked();
  const bytes = new Uint8Array([4]);
  bus.post(5, 1, bytes);
  bus.post(5, 2, bytes);
  const worker = newest();
  assert.deepEqual([worker.told, bus.alive()], [[], 2]);
  worker.say({ type: 'hello' });
  assert.deepEqual(worker.told, [BOOT, batch(1, bytes), batch(2, bytes)]);
  bus.post(5, 3, bytes);
  assert.deepEqual(worker.told.slice(3), [batch(3, bytes)]);
  assert.deepEqual(heard, []);
  bus.post(6, 1, bytes);
  newest().say({ type: 'failed', message: 'no memory' });
  assert.deepEqual(heard, [['failure', 6, 'no memory']]);
});

test('a node for which there is no worker is gone', async () => {
  const { bus, heard } = await asked();
  beginning = 'refused';
  bus.post(5, 1, new Uint8Array());
  assert.deepEqual(heard, [['failure', 5, 'Error: no more workers']]);
  assert.equal(bus.alive(), 1);
});

test('a node that was stopped is heard no more, and can be started again', async () => {
  const { bus, worker, heard } = await asked();
  bus.stop(3);
  bus.stop(99);
  assert.deepEqual([bus.alive(), alive.size], [0, 0]);
  bus.post(3, 8, new Uint8Array());
  worker.say({ type: 'answer', ticket: 8, bytes: new Uint8Array() });
  worker.break('late');
  worker.onmessageerror?.();
  assert.deepEqual([heard, bus.alive()], [[], 1]);
});

for (const [what, said, why] of /** @type {[string, unknown, string][]} */ ([
  ['an answer without bytes', { type: 'answer', ticket: 7 }, NOT_A_NODE],
  ['an answer with other things for bytes', { type: 'answer', ticket: 7, bytes: [1] }, NOT_A_NODE],
  ['an answer without a ticket', { type: 'answer', bytes: new Uint8Array() }, NOT_A_NODE],
  ['an answer that nobody awaits', { type: 'answer', ticket: 8, bytes: new Uint8Array() }, NOT_A_NODE],
  ['a second hello', { type: 'hello' }, NOT_A_NODE],
  ['nothing', undefined, NOT_A_NODE],
  ['null', null, NOT_A_NODE],
  ['a word', 'hello', NOT_A_NODE],
  ['a failure', { type: 'failed', message: 'out of luck' }, 'out of luck'],
  ['a word that no node says', { type: 'question', ticket: 7, bytes: new Uint8Array(), message: 'why' }, NOT_A_NODE],
  ['a failure with an empty message', { type: 'failed', message: '' }, 'it does not say why'],
  ['a failure without a message', { type: 'failed' }, 'it does not say why'],
  ['a failure with an object', { type: 'failed', message: { deep: true } }, 'it does not say why'],
])) {
  test(`${what}: the node is gone, and the page knows why`, async () => {
    const { bus, worker, heard } = await asked();
    worker.say(said);
    assert.deepEqual(heard, [['failure', 3, why]]);
    assert.equal(bus.alive(), 0);
    worker.say({ type: 'answer', ticket: 7, bytes: new Uint8Array() });
    assert.equal(heard.length, 1, 'what it says later is not heard');
    bus.dispose();
  });
}

test('a worker that breaks, or says what cannot be read, is gone', async () => {
  const first = await asked();
  first.worker.break('');
  assert.deepEqual(first.heard, [['failure', 3, 'the browser refused to start it']]);
  const second = await asked();
  second.worker.onmessageerror?.();
  assert.deepEqual(second.heard, [['failure', 3, 'its answer could not be read']]);
  const third = await asked();
  third.worker.break('out of memory');
  assert.deepEqual(third.heard, [['failure', 3, 'out of memory']]);
});

/** Lets the page look after its nodes, at a time. */
function createWatch() {
  mock.timers.enable({ apis: ['setInterval'] });
  const now = mock.method(performance, 'now', () => 5_000);
  return (/** @type {number} */ at_ms) => {
    now.mock.mockImplementation(() => at_ms);
    mock.timers.tick(1_000);
  };
}

test('a node that is silent for more than 10 s is gone', async () => {
  const lookAt = createWatch();
  const { bus, heard, worker } = await asked();
  lookAt(15_000);
  assert.deepEqual(heard, []);
  bus.post(4, 1, new Uint8Array());
  worker.say({ type: 'answer', ticket: 7, bytes: new Uint8Array() });
  lookAt(25_000);
  assert.equal(heard.length, 1, 'who owes nothing may be silent');
  bus.stop(3);
  lookAt(25_001);
  assert.deepEqual(heard.slice(1), [['failure', 4, 'it has not answered for 10 s']]);
  bus.post(4, 2, new Uint8Array());
  lookAt(40_000);
  assert.equal(heard.length, 3, 'a node that was started again is looked after too');
});

test('who ends all nodes when the first one is silent hears of no other', async () => {
  const lookAt = createWatch();
  /** @type {number[]} */
  const gone = [];
  const onFailure = (/** @type {number} */ node) => {
    gone.push(node);
    bus.dispose();
  };
  const bus = await inWorkers(MODULE, 'raft', { onAnswer: () => {}, onFailure });
  bus.post(3, 1, new Uint8Array());
  bus.post(4, 1, new Uint8Array());
  lookAt(20_000);
  assert.deepEqual(gone, [3]);
});

test('where no worker starts, it is said why, and none is left', async () => {
  beginning = 'silent';
  for (const [said, why] of [
    ['', 'the browser refused to start a module worker'],
    ['blocked', 'blocked'],
  ]) {
    const opening = open();
    newest().break(said ?? '');
    await assert.rejects(opening, { message: why });
    assert.equal(alive.size, 0);
  }
  mock.timers.enable({ apis: ['setTimeout'] });
  const opening = open();
  mock.timers.tick(7_999);
  assert.equal(alive.size, 1);
  mock.timers.tick(1);
  await assert.rejects(opening, { message: 'the first worker did not start in time' });
  assert.equal(alive.size, 0);
});

test('a worker’s script of another origin is started through one that imports it, and no other', async () => {
  const { bus } = await open();
  assert.deepEqual([newest().url, newest().options], [WORKER.href, { type: 'module' }]);
  bus.dispose();
  Object.assign(globalThis, { location: new URL('https://page.example/lab/') });
  for (const [workerUrl, href] of [
    ['worker.js', 'https://page.example/lab/worker.js'],
    ['blob:https://elsewhere.example/1', 'blob:https://elsewhere.example/1'],
  ]) {
    await open({ workerUrl });
    assert.equal(newest().url, href);
  }
  const workerUrl = 'https://elsewhere.example/worker.js';
  const foreign = await open({ workerUrl });
  const address = String(newest().url);
  const script = resolveObjectURL(address);
  assert.equal(script?.type, 'text/javascript');
  assert.equal(await script?.text(), 'import "https://elsewhere.example/worker.js";');
  foreign.bus.dispose();
  assert.equal(resolveObjectURL(address), undefined, 'it is not kept');
  beginning = 'silent';
  const opening = open({ workerUrl });
  const refused = String(newest().url);
  newest().break('');
  await assert.rejects(opening);
  assert.equal(resolveObjectURL(refused), undefined, 'nor where no worker starts');
});

test('a page with Trusted Types hears of one policy, which names the worker’s script', async () => {
  /** @type {string[]} */
  const policies = [];
  const trustedTypes = {
    createPolicy(/** @type {string} */ name, /** @type {{createScriptURL: (url: string) => string}} */ rules) {
      policies.push(name);
      return { createScriptURL: (/** @type {string} */ url) => ({ trusted: rules.createScriptURL(url) }) };
    },
  };
  Object.assign(globalThis, { trustedTypes });
  // A page of its own: a policy is made once.
  const address = '../../www/engine/bus.js?strict';
  /** @type {typeof import('../../www/engine/bus.js')} */
  const strict = await import(address);
  const bus = await strict.inWorkers(MODULE, 'raft', { onAnswer: () => {}, onFailure: () => {} });
  bus.post(1, 1, new Uint8Array());
  bus.post(2, 1, new Uint8Array());
  assert.deepEqual(
    [...alive].map(({ url }) => url),
    [{ trusted: WORKER.href }, { trusted: WORKER.href }],
  );
  assert.deepEqual(policies, ['consensus-lab']);
  bus.dispose();
  Object.assign(globalThis, { trustedTypes: undefined });
});

test('in the page a node that breaks is gone, and can be started again', () => {
  /** @type {unknown[][]} */
  const heard = [];
  let freed = 0;
  class NodeHost {
    /** @param {Uint8Array} bytes */
    handle(bytes) {
      if (bytes.length === 0) throw new Error('unreachable');
      return bytes;
    }

    free() {
      freed += 1;
    }
  }
  const bus = inPage(/** @type {any} */ ({ NodeHost }), 'raft', {
    onAnswer: (...answer) => heard.push(answer),
    onFailure: (...failure) => heard.push(failure),
  });
  assert.equal(bus.engine, 'in-page');
  bus.stop(99);
  bus.post(1, 1, new Uint8Array([5]));
  bus.post(1, 2, new Uint8Array());
  bus.post(1, 3, new Uint8Array([6]));
  assert.deepEqual(heard, [
    [1, 1, new Uint8Array([5])],
    [1, 'Error: unreachable'],
    [1, 3, new Uint8Array([6])],
  ]);
  bus.dispose();
  assert.deepEqual([freed, bus.alive()], [2, 0]);
});
