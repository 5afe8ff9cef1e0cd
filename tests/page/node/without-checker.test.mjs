// Random faults on a site that does not serve the checker. A module is loaded once, so this needs its own process.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { openLab } from '../../../www/lab/engine/lab.js';
import { NoChecker, findSeed, runWithFaults } from '../../../www/lab/run/play/random-faults.js';
import { withJournal } from '../../../www/lab/run/saved/journal.js';

globalThis.fetch = async (url) =>
  String(url).includes('/wasm/lab/') ? new Response('', { status: 404 }) : new Response(await readFile(new URL(url)));

test('without the checker, random faults are neither judged nor searched, and the run is left as it was', async () => {
  const lab = withJournal(await openLab('protocol raft\nnodes a b c d e\nseed 1', { engine: 'in-page' }));
  await lab.advance({ untilMs: 5000, eventsMax: 10_000 });
  const before = lab.status();
  const faults = { seed: 1, crashes: 'none', cuts: 'some', losses: 'none', forMs: 10_000 };
  const { signal } = new AbortController();
  await assert.rejects(runWithFaults(lab, faults, signal), NoChecker);
  await assert.rejects(findSeed(lab, before, faults, signal), /needs the checker/);
  assert.deepEqual(lab.status(), before);
});
