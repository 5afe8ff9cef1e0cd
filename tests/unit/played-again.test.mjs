// What is done by hand is played again as it was seen, through a link and through the record that the page keeps: in
// every scenario, at the first frames and at others. `CONSENSUS_LAB_SEED=7` draws others.

import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { runTo, withJournal } from '../../www/run/journal.js';
import { captureLink, captureRun } from '../../www/run/capture.js';
import { readLink } from '../../www/run/link.js';
import { readRecord } from '../../www/run/record.js';
import { reopenLink, reopenRecord } from '../../www/run/reopen.js';
import { sampled } from '../../xtask/test/tier.mjs';
import { protocols } from '../../pkg/wasm/protocols.js';
import { openLab } from '../fixture/core.mjs';

/** @typedef {import('../../www/run/journal.js').JournalledLab} JournalledLab */

const ALIVE = new AbortController().signal;
const FOLDER = fileURLToPath(new URL('../scenarios/', import.meta.url));
/** Numbers by chance, the same for the same seed. */
function createChance(seed = Number(process.env['CONSENSUS_LAB_SEED'] ?? 1)) {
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
 * Something that can be done at the shown frame.
 * @param {JournalledLab} lab
 * @param {(end: number) => number} chance
 */
function lineFor(lab, chance) {
  const { rows, rules } = lab.frame();
  const [rule] = lab.setup.rules;
  const name = rows[chance(rows.length)]?.name;
  const lines = [`rule ${rule?.id} ${rules[0] ? 'off' : 'on'}`, 'network latency=33ms', 'spawn zoe'];
  return [...lines, ...(name ? [`leave ${name}`, `clock ${name} 120%`] : [])][chance(name ? 5 : 3)] ?? '';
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
  // Lines that are due at one moment are done together, so either run may go some frames further than it was asked to.
  for (let most = 0; most !== lab.status().frames || most !== linked.status().frames; ) {
    most = Math.max(lab.status().frames, linked.status().frames);
    for (const run of [lab, linked]) await runTo(run, most, ALIVE);
    assert.ok(most < frames + 100, 'both runs end at one frame');
  }
  assert.equal(await linked.chain(), await lab.chain(), `the link:\n${script}`);
  linked.dispose();
}

for (const { key, card, transport } of protocols) {
  const scripts = readdirSync(`${FOLDER}${card.key}`)
    .filter((file) => file.endsWith('.txt'))
    .map((file) => ({ file, text: readFileSync(`${FOLDER}${card.key}/${file}`, 'utf8') }))
    .filter(({ text }) => /^transport\s+sockets/m.test(text) === (transport === 'sockets' && key !== card.key));

  test(`what is done by hand in scenarios of ${key} is played again from a link and from a record`, async () => {
    const chance = createChance();
    assert.ok(scripts.length > 0);
    for (const [number, { file, text }] of sampled(scripts, (_, index) => index % 4 === 0).entries()) {
      const lab = await open(text);
      // Before each of the first frames in turn, on a branch where the run has gone on; then somewhere else.
      await runTo(lab, 40, ALIVE);
      for (const frame of [number % 4, 1 + chance(60)]) {
        lab.seek(frame);
        await lab.act(lineFor(lab, chance)).catch(() => lab.act('merge'));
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
