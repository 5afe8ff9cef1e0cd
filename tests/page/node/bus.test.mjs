// The bus between the page and its workers: whatever a worker sends, its node either replies or is reported as lost.

import assert from 'node:assert/strict';
import { resolveObjectURL } from 'node:buffer';
import { afterEach, mock, test } from 'node:test';

/** Workers that were started and not terminated. @type {Set<FakeWorker>} */
const alive = new Set();
/** How new workers behave at startup. @type {'hello' | 'silent' | 'refused'} */
let beginning = 'hello';

/** A worker controlled by the test. */
class FakeWorker {
  /** @type {((event: {data: unknown}) => void) | null} */
  onmessage = null;
  /** @type {((event: {message: string, preventDefault: () => void}) => void) | null} */
  onerror = null;
  /** @type {(() => void) | null} */
  onmessageerror = null;
  /** The messages posted to it, with their transfer lists. @type {[any, unknown[] | undefined][]} */
  posted = [];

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
    this.posted.push([message, transfer]);
  }

  terminate() {
    alive.delete(this);
  }

  /** Also works after termination, like a message that was still in flight. @param {unknown} data */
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
const { inPage, inWorkers, reserveWorkers, warmUp } = await import('../../../www/lab/engine/bus.js');
const { WORKER } = await import('../../../www/lab/engine/files.js');

/** Buses to close after each test, which stops their watchdogs. @type {Set<import('../../../www/lab/engine/bus.js').Bus>} */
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
const NOT_A_NODE = 'it sent an invalid message';

/**
 * The message that a worker gets for a call; the bytes are transferred.
 * @param {number} ticket
 * @param {Uint8Array} bytes
 */
const batch = (ticket, bytes) => [{ ticket, bytes }, [bytes.buffer]];

/** Creates a bus that records its callbacks. @param {{workerUrl?: URL | string}} [options] */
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

/** Creates a bus with a pending call to one node. Returns its worker and the recorded callbacks. */
async function asked() {
  const opened = await open();
  const bytes = new Uint8Array([1, 2]);
  opened.bus.post(3, 7, bytes);
  return { ...opened, worker: newest(), bytes };
}

test('a reply reaches the page, and the node stays alive', async () => {
  const { bus, worker, heard, bytes } = await asked();
  assert.equal(bus.engine, 'workers');
  assert.deepEqual(worker.posted, [BOOT, batch(7, bytes)]);
  worker.say({ type: 'answer', ticket: 7, bytes: new Uint8Array([9]) });
  assert.deepEqual(heard, [['answer', 3, 7, new Uint8Array([9])]]);
  bus.post(3, 8, bytes);
  assert.deepEqual(worker.posted.slice(2), [batch(8, bytes)]);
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

test('a pre-started worker goes to the next run only', async () => {
  warmUp();
  warmUp();
  assert.equal(alive.size, 1);
  await open();
  assert.equal(alive.size, 1);
  await open();
  assert.equal(alive.size, 2);
});

test('workers start before their nodes; a broken one is skipped, and the rest end with the run', async () => {
  const { bus, heard } = await open({ reserve: reserveWorkers(4) });
  await new Promise(setImmediate);
  const [, broken, next] = alive;
  assert.equal(alive.size, 4);
  broken.break('no');
  const bytes = new Uint8Array([4]);
  for (const node of [0, 1]) bus.post(node, 1, bytes);
  assert.deepEqual([next.posted, heard, alive.size], [[BOOT, batch(1, bytes)], [], 3]);
  for (const node of [0, 1]) bus.stop(node);
  assert.equal(alive.size, 0);
});

test('calls are queued until the worker is ready', async () => {
  const { bus, heard } = await asked();
  const bytes = new Uint8Array([4]);
  bus.post(5, 1, bytes);
  bus.post(5, 2, bytes);
  const worker = newest();
  assert.deepEqual([worker.posted, bus.alive()], [[], 2]);
  worker.say({ type: 'hello' });
  assert.deepEqual(worker.posted, [BOOT, batch(1, bytes), batch(2, bytes)]);
  bus.post(5, 3, bytes);
  assert.deepEqual(worker.posted.slice(3), [batch(3, bytes)]);
  assert.deepEqual(heard, []);
  bus.post(6, 1, bytes);
  newest().say({ type: 'failed', message: 'no memory' });
  assert.deepEqual(heard, [['failure', 6, 'no memory']]);
});

test('a node without a worker is reported as lost', async () => {
  const { bus, heard } = await asked();
  beginning = 'refused';
  bus.post(5, 1, new Uint8Array());
  assert.deepEqual(heard, [['failure', 5, 'Error: no more workers']]);
  assert.equal(bus.alive(), 1);
});

test('a stopped node’s replies are ignored, and it can be restarted', async () => {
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
  ['a failure with an empty message', { type: 'failed', message: '' }, 'no reason given'],
  ['a failure without a message', { type: 'failed' }, 'no reason given'],
  ['a failure with an object', { type: 'failed', message: { deep: true } }, 'no reason given'],
])) {
  test(`${what}: the node is reported as lost, with the reason`, async () => {
    const { bus, worker, heard } = await asked();
    worker.say(said);
    assert.deepEqual(heard, [['failure', 3, why]]);
    assert.equal(bus.alive(), 0);
    worker.say({ type: 'answer', ticket: 7, bytes: new Uint8Array() });
    assert.equal(heard.length, 1, 'later messages are ignored');
    bus.dispose();
  });
}

test('a worker that crashes or sends an unreadable message is reported as lost', async () => {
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

/** Runs the watchdog at a given time. */
function createWatch() {
  mock.timers.enable({ apis: ['setInterval'] });
  const now = mock.method(performance, 'now', () => 5_000);
  return (/** @type {number} */ at_ms) => {
    now.mock.mockImplementation(() => at_ms);
    mock.timers.tick(1_000);
  };
}

test('a node that is silent for more than 10 s is reported as lost', async () => {
  const lookAt = createWatch();
  const { bus, heard, worker } = await asked();
  lookAt(15_000);
  assert.deepEqual(heard, []);
  bus.post(4, 1, new Uint8Array());
  worker.say({ type: 'answer', ticket: 7, bytes: new Uint8Array() });
  lookAt(25_000);
  assert.equal(heard.length, 1, 'a node without a pending call may be silent');
  bus.stop(3);
  lookAt(25_001);
  assert.deepEqual(heard.slice(1), [['failure', 4, 'it has not answered for 10 s']]);
  bus.post(4, 2, new Uint8Array());
  lookAt(40_000);
  assert.equal(heard.length, 3, 'a restarted node is monitored too');
});

test('closing the bus on the first timeout suppresses the others', async () => {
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

test('if no worker starts, the reason is reported and none is leaked', async () => {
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

test('only a cross-origin worker script is started through an importing wrapper', async () => {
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
  assert.equal(resolveObjectURL(refused), undefined, 'nor when no worker starts');
});

test('with Trusted Types, one policy is created for the worker’s script', async () => {
  /** @type {string[]} */
  const policies = [];
  const trustedTypes = {
    createPolicy(/** @type {string} */ name, /** @type {{createScriptURL: (url: string) => string}} */ rules) {
      policies.push(name);
      return { createScriptURL: (/** @type {string} */ url) => ({ trusted: rules.createScriptURL(url) }) };
    },
  };
  Object.assign(globalThis, { trustedTypes });
  // Import a fresh module instance, because the policy is created only once.
  const address = '../../../www/lab/engine/bus.js?strict';
  /** @type {typeof import('../../../www/lab/engine/bus.js')} */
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

test('an in-page node that throws is reported as lost, and can be restarted', () => {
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
