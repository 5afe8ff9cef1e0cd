// The page reads files in the encodings that editors save, and names the cause if it cannot.

import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { eachBrowser } from '../../support/browser/harness.mjs';

const TEXT = 'protocol raft\nnodes Zoë 𠀋\nrun 1s\n';

/** Opens a page, and returns a function that gives the text of some bytes there, or the message of their refusal. */
async function readerIn({ open }) {
  const page = await open('/tests/data/pages/blank.html');
  const read = async (numbers) => {
    const { readText } = await import('/www/lab/engine/text-file.js');
    return readText(new Blob([new Uint8Array(numbers)]), 'a.txt').catch(({ message }) => message);
  };
  return (bytes) => page.evaluate(read, [...bytes]);
}

eachBrowser.both('every encoding and line ending gives the same text', async (scene) => {
  const read = await readerIn(scene);
  for (const ending of ['\n', '\r\n', '\r']) {
    const text = TEXT.replaceAll('\n', ending);
    const utf16 = () => Buffer.from(`\ufeff${text}`, 'utf16le');
    const texts = await Promise.all(
      [Buffer.from(text), Buffer.from(`\ufeff${text}`), utf16(), utf16().swap16()].map(read),
    );
    assert.deepEqual(texts, [TEXT, TEXT, TEXT, TEXT]);
  }
});

eachBrowser.both('a refusal names the cause, but a log may have a stray byte', async (scene) => {
  const read = await readerIn(scene);
  const latin1 = Buffer.concat([Buffer.from(TEXT), Buffer.from('# Zoë\r\n', 'latin1')]);
  const log = 'INFO caf\u00e9\nINFO jepsen.util - 0 :invoke :read nil\n';
  const files = [
    latin1,
    Buffer.from(log, 'latin1'),
    Buffer.from(TEXT, 'utf16le'),
    gzipSync(TEXT),
    [],
    Buffer.from('\ufeff \r\n'),
  ];
  const noText =
    'a.txt: This is not UTF-8 text. The file is either binary, such as an image or an archive, or text in another encoding.';
  const results = await Promise.all(files.map(read));
  assert.deepEqual(results, [
    'a.txt: Line 4 is not valid UTF-8: save the file as UTF-8.',
    log.replace('\u00e9', '\ufffd'),
    noText,
    noText,
    'a.txt: The file is empty.',
    'a.txt: The file is empty.',
  ]);
});
