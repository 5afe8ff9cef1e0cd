// The record of a run: what is written comes back; what is damaged, foreign, cut off or too large is refused in words.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from '../../www/run/link.js';
import { CHARS_MAX, FRAMES_MAX, readRecord, writeRecord } from '../../www/run/record.js';

/** @type {import('../../www/run/record.js').Record} */
const RECORD = {
  version: '0.1.0',
  title: 'A live cluster',
  script: 'nodes Aïcha Jean\n',
  settings: 'rules +vote_once',
  seed: '42',
  isFree: true,
  actions: [
    { do: 'act', branch: 0, frame: 10, frames: 12, line: 'crash Aïcha', timeMs: 1234 },
    { do: 'act', branch: 1, frame: 15, frames: 20, line: 'restart Aïcha', timeMs: null },
    { do: 'rename', branch: 1, name: 'crash Aïcha, 1.2 s' },
    { do: 'strike', branch: 1, frame: 11, frames: 20 },
  ],
  branches: [
    { frames: 12, isDecided: false, trail: { step: 8, hex: '00ff' } },
    { frames: 20, isDecided: false },
    { frames: 19, isDecided: true },
  ],
  branch: 1,
  frame: 15,
  columns: ['role', 'term'],
  fingerprint: '01234567',
  address: '#v1.abc',
  tab: 'over-time',
  unit: 'all',
};

/** @param {import('../../www/run/record.js').Record} record */
function textOf(record) {
  const written = writeRecord(record);
  assert.ok('text' in written);
  return written.text;
}

/** @param {unknown} stored */
function diagnosticOf(stored) {
  const reading = readRecord(stored);
  assert.ok('error' in reading, `it is refused: ${JSON.stringify(stored)?.slice(0, 80)}`);
  return reading.error;
}

/** A text whose check sum fits what it holds, whatever that is. @param {unknown} record */
function sealed(record) {
  const body = JSON.stringify(record);
  const sum = crc32(new TextEncoder().encode(body)).toString(16).padStart(8, '0');
  return `consensus-lab run 2 ${body.length} ${sum}\n${body}`;
}

test('a record comes back as it was', () => {
  assert.deepEqual(readRecord(textOf(RECORD)), { record: RECORD });
  // Among so many are check sums of all kinds.
  for (let seed = 0; seed < 64; seed += 1) {
    const record = { ...RECORD, seed: String(seed) };
    assert.deepEqual(readRecord(textOf(record)), { record });
  }
});

test('a record need not say which view was shown, which frames were walked and what was deleted', () => {
  const { tab: _tab, unit: _unit, ...record } = RECORD;
  assert.deepEqual(readRecord(textOf(record)), { record });
  const told = { ...RECORD, unit: /** @type {const} */ ('key'), removed: [1, 2] };
  assert.deepEqual(readRecord(textOf(told)), { record: told });
});

test('what is no record at all is foreign', () => {
  for (const stored of [undefined, null, 7, '', 'garbage', '{"run": 1}', {}, [], new Uint8Array(8), { toString: null }])
    assert.equal(diagnosticOf(stored), 'it is no record of this lab');
  const text = textOf(RECORD);
  for (const stored of [` ${text}`, text.replace('\n', ' \n')])
    assert.equal(diagnosticOf(stored), 'it is no record of this lab');
});

test('a record that was cut off anywhere is refused', () => {
  const text = textOf(RECORD);
  for (let length = 0; length < text.length; length += 1) diagnosticOf(text.slice(0, length));
  const [head = ''] = text.split('\n');
  for (const start of [head, `${head}\n`, text.slice(0, -10)])
    assert.match(diagnosticOf(start), /^it is incomplete: \d+ of its \d+ characters are there$/);
});

test('a record in which a character is another is refused, wherever it is', () => {
  const text = textOf(RECORD);
  for (let at = 0; at < text.length; at += 1) diagnosticOf(`${text.slice(0, at)}~${text.slice(at + 1)}`);
  assert.equal(diagnosticOf(text.replace('"42"', '"43"')), 'it is damaged: its check sum does not fit');
  assert.equal(diagnosticOf(`${text}x`), 'it is damaged: its check sum does not fit');
  assert.deepEqual(readRecord(`${text}\n`), { record: RECORD }, 'editors add a line ending');
});

test('a record of a newer kind is refused as such', () => {
  for (const kind of [3, 10])
    assert.match(
      diagnosticOf(textOf(RECORD).replace('run 2', `run ${kind}`)),
      /^it has format \d+, which needs a newer version/,
    );
});

test('what is sealed well but no run is refused', () => {
  const act = { do: 'act', branch: 0, frame: 0, frames: 0, line: 'crash Jean', timeMs: null };
  const fine = { frames: 7, isDecided: false };
  const wrongActions = [
    null,
    { ...act, do: 'dance' },
    { ...act, branch: -1 },
    { ...act, frame: -1 },
    { ...act, frames: -1 },
    { ...act, frames: FRAMES_MAX + 1 },
    { ...act, line: 7 },
    { ...act, timeMs: -1 },
    { do: 'rename', branch: -1, name: 'without Jean' },
    { do: 'rename', branch: 1, name: 7 },
  ];
  const wrong = [
    null,
    {},
    { ...RECORD, script: 7 },
    { ...RECORD, frame: -1 },
    { ...RECORD, frame: 1.5 },
    { ...RECORD, branch: null },
    { ...RECORD, tab: 7 },
    { ...RECORD, settings: 7 },
    { ...RECORD, columns: [7] },
    { ...RECORD, branches: [{ ...fine, trail: { step: 0, hex: '' } }] },
    { ...RECORD, unit: 'most' },
    { ...RECORD, isFree: 'yes' },
    { ...RECORD, removed: 1 },
    { ...RECORD, removed: [1, -1] },
    { ...RECORD, actions: {} },
    ...wrongActions.map((action) => ({ ...RECORD, actions: [act, action] })),
    { ...RECORD, branches: 7 },
    { ...RECORD, branches: [fine, { frames: '7', isDecided: false }] },
    { ...RECORD, branches: [fine, { frames: 7 }] },
  ];
  for (const record of wrong) assert.equal(diagnosticOf(sealed(record)), 'it holds something that is no run');
});

/** @param {number} frames  of two branches together */
const withFrames = (frames) => ({
  ...RECORD,
  actions: [{ do: /** @type {const} */ ('strike'), branch: 0, frame: 1, frames: frames - 1 }],
  branches: [
    { frames: frames - 1, isDecided: false },
    { frames: 1, isDecided: false },
  ],
});

test('a run of too many frames is not written, and not played again', () => {
  const longest = withFrames(FRAMES_MAX);
  assert.deepEqual(readRecord(textOf(longest)), { record: longest });
  const longer = withFrames(FRAMES_MAX + 1);
  assert.deepEqual(writeRecord(longer), { error: 'it has 100001 frames, and 100000 is the most that is kept' });
  assert.equal(diagnosticOf(sealed(longer)), 'it has 100001 frames, and 100000 is the most that is played again');
});

test('a record of too many characters is neither written nor read', () => {
  const script = 'x'.repeat(CHARS_MAX - JSON.stringify({ ...RECORD, script: '' }).length);
  const largest = { ...RECORD, script };
  assert.deepEqual(readRecord(textOf(largest)), { record: largest });
  const larger = { ...RECORD, script: `${script}x` };
  assert.deepEqual(writeRecord(larger), {
    error: 'its record has 2000001 characters, and 2000000 is the most that is kept',
  });
  const words = 'it is longer than the 2000000 characters of a record';
  assert.equal(diagnosticOf(sealed(larger)), words);
  assert.equal(diagnosticOf(`consensus-lab run 2 ${CHARS_MAX + 1} 00000000\n{}`), words);
});
