// The sources of a served plug-in: the places that texts name, and what `serve` does with sources.json.
//
// Tier: long

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { test } from 'node:test';
import { filesOf, marksOf, nameOfPlace, placeFinder } from '../../www/lab/text/places.js';
import { proseParts } from '../../www/viewer/parts/prose.js';
import { withServed } from '../support/served.mjs';

const TEXT = 'line\r\n'.repeat(20);
const findPlaces = placeFinder(filesOf({ 'a.c': TEXT, 'kv/a.c': TEXT, 'b (1).c': TEXT, 'é+.c': TEXT }));

test('a place is the whole name of a file with one of its lines', () => {
  const found = (text) => findPlaces(text).map(({ start, end }) => text.slice(start, end));
  assert.deepEqual(found('(a.c:1), kv/a.c:20 in Copy, b (1).c:3 and é+.c:4.'), [
    'a.c:1',
    'kv/a.c:20',
    'b (1).c:3',
    'é+.c:4',
  ]);
  assert.deepEqual(found('other/a.c:1 ba.c:1 axc:1 a.c:0 a.c:21 a.c: a.c:1… …a.c:1'), []);
});

test('a file that is named like a node stays in one piece', () => {
  const names = proseParts('a (a.c:1) calls b.', ['a', 'b']).filter(({ kind }) => kind === 'name');
  assert.deepEqual(
    names.map(({ text }) => text),
    ['b'],
  );
});

test('each line is marked once, and a caller knows what it calls', () => {
  const [votes, changes] = ['votes (a.c:3, called from a.c:9, called from kv/a.c:2)', 'changes x (a.c:3)'];
  const marks = marksOf([votes, changes, changes, 'nothing'], findPlaces);
  assert.deepEqual(
    marks.map(({ place, notes, callees }) => [nameOfPlace(place), notes, callees.map(nameOfPlace)]),
    [
      ['a.c:3', [votes, changes], []],
      ['a.c:9', [], ['a.c:3']],
      ['kv/a.c:2', [], ['a.c:9']],
    ],
  );
});

test('serve has the sources at a random address of their own, for its own host name only', async () => {
  const sources = { version: 1, files: { 'a.c': 'int é;' }, failure: { frame: 3 } };
  const errors = await withServed('clerks', JSON.stringify({ ...sources, other: 1 }), async (url) => {
    const address = new URL(new URL(url).searchParams.get('sources'), url);
    await withServed('clerks', JSON.stringify(sources), (other) => {
      const addresses = new URL(other).searchParams.values();
      assert.ok(
        addresses.every((one) => !url.includes(one.slice(0, '/own/'.length + 8))),
        other,
      );
    });
    assert.match(address.href, /^http:\/\/127\.0\.0\.1:\d+\/own\/[0-9a-f]{32}$/);
    const answer = await fetch(address);
    assert.deepEqual([answer.headers.get('content-type'), await answer.json()], ['application/octet-stream', sources]);
    assert.equal((await fetch(new URL('sources.json', address))).status, 404);
    const [foreign] = await once(get(address, { headers: { Host: `lab.example:${address.port}` } }), 'response');
    assert.equal(foreign.resume().statusCode, 421);
  });
  assert.equal(errors, '');
});

test('without usable sources the run is still served, and a message says why', async () => {
  for (const [sources, message] of [
    [undefined, /^$/],
    ['{"version":1,"files":{"a.c":"cut', /sources\.json cannot be used: it is damaged: expected JSON/],
    [Buffer.from('{"version":1,"files":{"a.c":"\xff"}}', 'latin1'), /expected JSON in UTF-8/],
    ['null', /damaged: expected "version": 1/],
    ['{"version":1,"files":{"a.c":7}}', /damaged: expected "files" with a text for each name/],
    ['{"version":2}', /has version 2, and this consensus-lab reads version 1\. Update/],
    [' '.repeat(17 << 20), /larger than 16 MiB/],
  ]) {
    const errors = await withServed('clerks', sources, async (url) => {
      const { searchParams } = new URL(url);
      assert.deepEqual([...searchParams.keys()], ['plugin', 'src']);
      assert.equal((await fetch(new URL(searchParams.get('plugin'), url))).status, 200);
    });
    assert.match(errors, message);
  }
});
