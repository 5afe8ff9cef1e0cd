// Manual actions replay identically from a link and from a saved run, in every scenario, at the first frames and at
// random ones. `CONSENSUS_LAB_SEED=7` picks others.
//
// Tier: long

import assert from 'node:assert/strict';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { runTo, withJournal } from '../../../www/lab/run/saved/journal.js';
import { captureLink } from '../../../www/lab/run/saved/capture-link.js';
import { captureRun } from '../../../www/lab/run/saved/capture.js';
import { readLink } from '../../../www/lab/run/saved/link.js';
import { readRecord } from '../../../www/lab/run/saved/record.js';
import { reopenLink, reopenRecord } from '../../../www/lab/run/reopen.js';
import { sampled } from '../../../xtask/test/tier.mjs';
import { plugins, protocols } from '../../../pkg/wasm/protocols.js';
import { openLab } from '../../support/core.mjs';

/** @typedef {import('../../../www/lab/run/saved/journal.js').JournalledLab} JournalledLab */

const ALIVE = new AbortController().signal;
const FOLDER = fileURLToPath(new URL('../../scenarios/', import.meta.url));
/** A seeded random number generator. */
function createRandom(seed = Number(process.env['CONSENSUS_LAB_SEED'] ?? 1)) {
  let state = seed;
  return (/** @type {number} */ end) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * end);
  };
}

/** @param {string} script */
async function open(script, seed = '7', settings = undefined) {
  return withJournal(await openLab(script, { seed, settings, signal: ALIVE }));
}

/**
 * Picks a random action for the shown frame.
 * @param {JournalledLab} lab
 * @param {(end: number) => number} random
 */
function lineFor(lab, random) {
  const { rows, rules } = lab.frame();
  const [rule] = lab.setup.rules;
  const name = rows[random(rows.length)]?.name;
  const lines = [`rule ${rule?.id} ${rules[0] ? 'off' : 'on'}`, 'network latency=33ms', 'spawn zoe'];
  return [...lines, ...(name ? [`leave ${name}`, `clock ${name} 120%`] : [])][random(name ? 5 : 3)] ?? '';
}

/** @param {JournalledLab} lab */
async function assertPlayedAgain(lab) {
  const chain = await lab.chain();
  const { frame, frames, branch } = lab.status();
  const { fingerprint } = lab.frame();
  const script = lab.script();

  const written = captureRun(lab, { isFree: false, address: '' });
  assert.ok('text' in written);
  const reading = readRecord(written.text);
  assert.ok('record' in reading);
  const resumed = await open(reading.record.script, reading.record.seed, reading.record.settings);
  assert.deepEqual((await reopenRecord(resumed, reading.record, ALIVE)).notices, []);
  assert.deepEqual([resumed.status().branch, resumed.status().frame], [branch, frame]);
  assert.equal(await resumed.chain(), chain, 'the record');
  resumed.dispose();

  const link = await readLink(await captureLink(lab, { unit: 'all', isFree: false, tab: '', hasActions: true }));
  assert.ok(link && 'kept' in link);
  const linked = await open(link.kept.script, '7', link.kept.settings);
  assert.deepEqual((await reopenLink(linked, link.kept, ALIVE)).notices, []);
  assert.equal(linked.frame().fingerprint, fingerprint, `the frame of the link:\n${script}`);
  // Lines due at the same time run together, so either run may overshoot by a few frames.
  for (let most = 0; most !== lab.status().frames || most !== linked.status().frames;) {
    most = Math.max(lab.status().frames, linked.status().frames);
    for (const run of [lab, linked]) await runTo(run, most, ALIVE);
    assert.ok(most < frames + 100, 'both runs end at one frame');
  }
  assert.equal(await linked.chain(), await lab.chain(), `the link:\n${script}`);
  linked.dispose();
}

const shipped = plugins
  .filter(({ key }) => existsSync(`${FOLDER}${key}`))
  .map((card) => ({ key: card.key, card, transport: 'direct' }));

for (const { key, card, transport } of [...protocols, ...shipped]) {
  const scripts = readdirSync(`${FOLDER}${card.key}`)
    .filter((file) => file.endsWith('.txt'))
    .map((file) => ({ file, text: readFileSync(`${FOLDER}${card.key}/${file}`, 'utf8') }))
    .filter(({ text }) => /^transport\s+sockets/m.test(text) === (transport === 'sockets' && key !== card.key));

  test(`manual actions in ${key} scenarios replay from a link and from a saved run`, async () => {
    const random = createRandom();
    assert.ok(scripts.length > 0);
    for (const [number, { file, text }] of sampled(scripts, (_, index) => index % 8 === 0).entries()) {
      const lab = await open(text);
      // Act before each of the first frames, which branches the run, and then at a random frame.
      await runTo(lab, 40, ALIVE);
      for (const frame of [number % 4, 1 + random(60)]) {
        lab.seek(frame);
        await lab.act(lineFor(lab, random)).catch(() => lab.act('merge'));
        await runTo(lab, lab.status().frames + 20, ALIVE);
      }
      await assertPlayedAgain(lab).catch((error) => {
        error.message = `${file}, ${JSON.stringify(lab.actions())}: ${error.message}`;
        throw error;
      });
      lab.dispose();
    }
  });
}
