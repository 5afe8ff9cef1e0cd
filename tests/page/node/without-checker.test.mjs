// Random faults on a site that does not serve the checker. A module is loaded once, so this needs its own process.
//
// Needs: watercraft, checker

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { openLab } from '../../../www/engine/lab.js';
import { chaosLine, runWithFaults } from '../../../www/run/play/random-faults.js';

globalThis.fetch = async (url) =>
  String(url).includes('/checker/') ? new Response('', { status: 404 }) : new Response(await readFile(new URL(url)));

async function injected(rules) {
  const lab = await openLab(`protocol watercraft\nnodes a b c d e\nseed 1\n${rules}`, { engine: 'in-page' });
  await lab.advance({ untilMs: 5000, eventsMax: 10_000 });
  await lab.act('partition a b | c d e');
  await lab.advance({ untilMs: 30_000, eventsMax: 10_000 });
  const faults = { seed: 1, crashes: 'none', cuts: 'some', losses: 'none', forMs: 10_000 };
  await lab.act(chaosLine(faults));
  return runWithFaults(lab, faults, new AbortController().signal);
}

test('without the checker, random faults still stop at a violation, and claim no pass', async () => {
  const broken = await injected('rules -redial');
  assert.deepEqual([broken.conclusion.verdict, Boolean(broken.failure)], ['violated', true]);
  const { conclusion, failure } = await injected('');
  assert.deepEqual([conclusion.verdict, failure], ['undecided', null]);
  assert.match(conclusion.summary, /needs the checker/);
});
