// The page reads files in the encodings that editors save, and names the line of what it cannot read.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readText } from '../../../www/engine/text-file.js';

const TEXT = 'protocol raft\nnodes Zoë 𠀋 \ufffd\nrun 1s\n';

/** @param {Buffer} bytes */
const read = (bytes) => readText(new Blob([new Uint8Array(bytes)]), 'a.txt');

test('every encoding and line ending gives the same text', async () => {
  for (const ending of ['\n', '\r\n', '\r']) {
    const text = TEXT.replaceAll('\n', ending);
    const utf16 = () => Buffer.from(`\ufeff${text}`, 'utf16le');
    for (const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}`), utf16(), utf16().swap16()])
      assert.equal(await read(bytes), TEXT);
  }
});

test('a refusal names the cause and the line', async () => {
  const latin1 = Buffer.concat([Buffer.from(TEXT), Buffer.from('# Zoë\r\n', 'latin1')]);
  await assert.rejects(read(latin1), { message: 'a.txt: Line 4 is not valid UTF-8: save the file as UTF-8.' });
  await assert.rejects(read(Buffer.from(`\ufeff${TEXT}`, 'utf16le').subarray(0, -1)), /Line 3 is not valid UTF-16/);
  await assert.rejects(read(Buffer.from(TEXT, 'utf16le')), /UTF-16 without a byte order mark/);
  await assert.rejects(read(Buffer.from([0x1f, 0x8b, 8])), /compressed/);
});

test('a stray byte in a log is marked, for its reader to skip or refuse', async () => {
  const log = 'INFO caf\u00e9\nINFO jepsen.util - 0 :invoke :read nil\n';
  assert.equal(await read(Buffer.from(log, 'latin1')), log.replace('\u00e9', '\uffff'));
});
