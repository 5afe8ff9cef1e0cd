import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { crc32 } from '../../../www/runtime/crc32.js';
import { readLink, writeLink } from '../../../www/lab/run/saved/link.js';

const kept = {
  version: '0.1.0',
  script: 'title A host that stops\nnodes Aïcha Jean-Pierre\nat 4.2s crash Aïcha\n',
  frame: 37,
  settings: 'rules +vote_once -lease_read',
  columns: ['role', 'term'],
  fingerprint: '00ff00ff',
  trail: { step: 2, hex: '00ff' },
  unit: /** @type {const} */ ('all'),
  isFree: true,
  seen: { frames: 90, isEnded: true, branch: 'crash Aïcha, 4.20 s', tab: 'messages' },
};

const DAMAGED = { error: 'This link is damaged. Copy it again.' };
const INCOMPLETE = { error: 'This link is incomplete. Copy all of it.' };

/** How many bytes a link carries. @param {import('../../../www/lab/run/saved/link.js').Kept} wanted */
async function bytesOf(wanted) {
  const packed = Buffer.from((await writeLink(wanted)).slice('#v1.'.length), 'base64url').subarray(8);
  return inflateRawSync(packed).length;
}

test('a link round-trips', async () => {
  const link = await writeLink(kept);
  assert.match(link, /^#v2\.[\w-]+$/);
  assert.deepEqual(await readLink(link), { kept });
  const other = { ...kept, frame: 0, unit: /** @type {const} */ ('key'), isFree: false };
  assert.deepEqual(await readLink(await writeLink(other)), { kept: other });
});

test('a link may hold two million bytes, and decompression stops there', async () => {
  const script = 'x'.repeat(2_000_000 - (await bytesOf({ ...kept, script: '' })));
  const largest = { ...kept, script };
  assert.deepEqual(await readLink(await writeLink(largest)), { kept: largest });
  await assert.rejects(writeLink({ ...kept, script: `${script}x` }), /too long for a link/);
  const packed = deflateRawSync(Buffer.alloc(2_000_001, ' '));
  const head = Buffer.alloc(8);
  head.writeUInt32BE(packed.length);
  head.writeUInt32BE(crc32(packed), 4);
  const bomb = `#v1.${Buffer.concat([head, packed]).toString('base64url')}`;
  assert.deepEqual(await readLink(bomb), DAMAGED);
});

test('a link’s view state is validated', async () => {
  for (const seen of [undefined, null, 7, { frames: 'many', isEnded: 'yes', branch: 3, tab: {} }, { frames: -5 }]) {
    const reading = await readLink(await writeLink(/** @type {any} */ ({ ...kept, seen })));
    assert.deepEqual(reading, { kept: { ...kept, seen: { frames: 37, isEnded: false, branch: '', tab: '' } } });
  }
});

test('the checksum is the usual CRC-32', () => {
  assert.equal(crc32(new TextEncoder().encode('123456789')), 0xcbf43926);
});

test('every truncated link is an error, never a wrong run', async () => {
  const link = await writeLink(kept);
  for (let length = 2; length < link.length; length += 1) {
    const reading = await readLink(link.slice(0, length));
    assert.ok(reading && 'error' in reading, `the first ${length} characters: ${JSON.stringify(reading)}`);
    assert.match(reading.error, /^This link .*\.$/);
  }
});

test('a single changed character is detected', async () => {
  const link = await writeLink(kept);
  for (let at = 4; at < link.length; at += 1) {
    const wrong = link.slice(0, at) + (link[at] === 'A' ? 'B' : 'A') + link.slice(at + 1);
    const reading = await readLink(wrong);
    // The last character's padding bits are unused, so changing them may have no effect.
    if (reading && 'kept' in reading) assert.equal(at, link.length - 1);
    else assert.ok(reading);
  }
  assert.deepEqual(await readLink(link.replace(/.{9}$/, 'AAAAAAAAA')), DAMAGED);
});

test('a link with a valid checksum but no run is rejected', async () => {
  for (const wrong of [
    { version: 7 },
    { script: 7 },
    { frame: '7' },
    { frame: 1.5 },
    { frame: -1 },
    { fingerprint: 7 },
    { settings: 7 },
    { columns: [7] },
    { trail: { step: 0, hex: '' } },
    { trail: { step: 1, hex: 'xy' } },
  ])
    assert.deepEqual(await readLink(await writeLink(/** @type {any} */ ({ ...kept, ...wrong }))), {
      error: 'This link does not point into a run.',
    });
  assert.deepEqual(await readLink(`#v1.${'A'.repeat(11)}`), DAMAGED, 'the payload is empty');
});

test('a newer link format is reported as such', async () => {
  const reading = await readLink('#v7.abcdef');
  assert.ok(reading && 'error' in reading);
  assert.match(reading.error, /newer/);
});

test('other fragments are ignored', async () => {
  for (const fragment of ['', '#', '#chapter-2', '#very-much', '#my-v1.2'])
    assert.equal(await readLink(fragment), null);
});

test('a link that was cut off at its very beginning is incomplete', async () => {
  for (const start of ['#v', '#v1', '#v1.', '#v1.AAAAAAAAA']) assert.deepEqual(await readLink(start), INCOMPLETE);
});

test('a link with invalid characters is reported as such', async () => {
  const link = await writeLink(kept);
  const strange = { error: 'This link is damaged: it contains invalid characters. Copy it again.' };
  for (const sign of ['!', ' ', '\n', '#', '%20'])
    for (const wrong of [
      `${link}${sign}`,
      `v1.${sign}${link.slice(4)}`,
      `${link.slice(0, 20)}${sign}${link.slice(20)}`,
    ])
      assert.deepEqual(await readLink(wrong), strange, JSON.stringify(sign));
});

test('the writer rejects a link that is too large to read', async () => {
  // Each quotation mark is escaped to two characters.
  const quotes = '"'.repeat(1_100_000);
  await assert.rejects(writeLink({ ...kept, script: quotes }), /too long for a link/);
});

test('a link of more than 200,000 characters is rejected', async () => {
  const longest = `v1.${'A'.repeat(200_000 - 3)}`;
  assert.deepEqual(await readLink(longest), DAMAGED);
  assert.deepEqual(await readLink(`${longest}A`), { error: 'This link is too long to be valid.' });
});

test('a link survives Markdown, which cuts off a final underscore', async () => {
  const runs = Array.from({ length: 1500 }, (_, frame) => ({ ...kept, frame, seen: { ...kept.seen, frames: 2000 } }));
  const links = await Promise.all(runs.map(async (run) => ({ run, link: await writeLink(run) })));
  assert.ok(!links.some(({ link }) => link.endsWith('_')));
  const endangered = links.filter(({ link }) => link.endsWith('_A') && (link.length - '#v2.'.length) % 4 === 1);
  assert.ok(endangered.length > 0);
  for (const { run, link } of endangered) {
    assert.deepEqual(await readLink(link), { kept: run });
    // As an earlier version wrote it, and Markdown has cut it.
    assert.deepEqual(await readLink(link.replace(/_+A$/, '')), { kept: run });
  }
});
