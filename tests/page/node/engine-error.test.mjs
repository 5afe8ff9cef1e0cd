// Failures of the lab itself have error messages, and a crashed core is replaced.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { afterEach, mock, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import {
  BrokenCoreError,
  LOAD_TIMEOUT_MS,
  EngineError,
  download,
  withTimeout,
} from '../../../www/lab/engine/engine-error.js';
import { withCrashGuard } from '../../../www/lab/engine/crash-guard.js';
import { protocols } from '../../../pkg/wasm/protocols.js';

afterEach(() => mock.timers.reset());

test('a hung load times out, and a failed one is reported at once', async () => {
  mock.timers.enable({ apis: ['setTimeout'] });
  const never = withTimeout(new Promise(() => {}), 'It could not be loaded.');
  mock.timers.tick(LOAD_TIMEOUT_MS);
  await assert.rejects(never, { message: 'It could not be loaded.', details: 'Timed out after 30 s.' });
  const missing = withTimeout(Promise.reject(new Error('x answered 404.')), 'It could not be loaded.');
  await assert.rejects(missing, { message: 'It could not be loaded.', details: 'x answered 404.' });
  const first = new EngineError('The first sentence.', 'why');
  await assert.rejects(withTimeout(Promise.reject(first), 'Another.'), (error) => error === first);
  assert.equal(await withTimeout(Promise.resolve(3), 'It could not be loaded.'), 3);
});

test('a slow download goes on, and one that stalls is aborted', async (t) => {
  // The clock stays in the past, so that later tests do not wait for this download.
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const lines = [];
  t.mock.method(globalThis, 'fetch', async (_, { signal }) => {
    const start = (line) => {
      lines.push(line);
      signal.addEventListener('abort', () => line.error(signal.reason));
    };
    return new Response(new ReadableStream({ start }));
  });
  const read = (url) =>
    withTimeout(
      download(url).then((response) => response.text()),
      'It could not be loaded.',
    );
  const sendThenWait = async (line, ms) => {
    line.enqueue(new TextEncoder().encode('x'));
    await new Promise(setImmediate);
    mock.timers.tick(ms);
  };
  const slow = read('slow');
  for (let part = 0; part < 5; part += 1) await sendThenWait(lines[0], LOAD_TIMEOUT_MS - 1);
  lines[0].close();
  assert.equal(await slow, 'xxxxx');
  const stalled = download('stalled').then((response) => response.text());
  await sendThenWait(lines[1], LOAD_TIMEOUT_MS);
  await assert.rejects(stalled, { details: 'Timed out after 30 s.' });
});

test('a crashed core throws on every call, and a diagnostic does not crash it', () => {
  let calls = 0;
  let breaks = 0;
  const diagnostic = { message: 'There is no node “x”.', line: null };
  const made = {
    complain: () => {
      throw diagnostic;
    },
    panic: () => {
      throw new Error('panicked at src/world/mod.rs:1:2:\nit cannot be');
    },
    run: () => {
      calls += 1;
    },
  };
  const core = withCrashGuard(
    () => made,
    () => {
      breaks += 1;
    },
  );
  assert.throws(core.complain, (thrown) => thrown === diagnostic);
  core.run();
  const isBroken = (/** @type {unknown} */ error) =>
    error instanceof BrokenCoreError && /an internal error/.test(error.message) && /it cannot be/.test(error.details);
  assert.throws(core.panic, isBroken);
  assert.throws(core.run, isBroken);
  assert.deepEqual([calls, breaks], [1, 1]);
});

test('a core that runs out of memory reports it, and its replacement plays the same run', async () => {
  const [first] = protocols;
  assert.ok(first);
  const glue = await first.glue();
  const { memory } = glue.initSync({ module: readFileSync(fileURLToPath(first.module)) });
  const open = () =>
    withCrashGuard(
      () => new glue.Core('', '7', false),
      () => glue.__wbg_reset_state(),
    );
  const core = open();
  core.run(1e9, 500);
  const before = core.view({ of: 'fingerprint' });
  // Exhaust the memory, so that further allocations fail.
  for (let pages = 1 << 15; pages >= 1; pages >>= 1) {
    try {
      while (true) memory.grow(pages);
    } catch {
      // More than can be allocated.
    }
  }
  assert.throws(
    () => {
      while (true) core.run(1e12, 5_000);
    },
    (error) => error instanceof BrokenCoreError && /run out of memory/.test(error.message),
  );
  const next = open();
  next.run(1e9, 500);
  assert.equal(next.view({ of: 'fingerprint' }), before);
});
