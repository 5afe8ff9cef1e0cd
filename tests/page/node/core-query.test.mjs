import assert from 'node:assert/strict';
import { it } from 'node:test';
import { readCoreQuery } from '../../../www/page/runs/core-query.js';

/** @param {string} core */
const read = (core, page = 'https://lab.test/page/') => readCoreQuery(`${page}?core=${encodeURIComponent(core)}`);

it('?core= is resolved against the page', () => {
  assert.deepEqual(read('../pkg/a.js'), { core: 'https://lab.test/pkg/a.js', refusal: '' });
  assert.deepEqual(read('https://lab.test/a.js'), { core: 'https://lab.test/a.js', refusal: '' });
  assert.deepEqual(readCoreQuery('https://lab.test/#?core=a.js'), { core: '', refusal: '' });
});

it('?core= refuses everything but http and https on the origin of the page', () => {
  const others = ['//other.test/a.js', '\\\\other.test/a.js', 'https://lab.test@other.test/a.js', 'https://'];
  const schemes = ['http://lab.test/a.js', 'data:text/javascript,', 'blob:https://lab.test/1', 'javascript:0'];
  for (const given of [...others, ...schemes, 'https://lab.test:8443/a.js']) {
    const { core, refusal } = read(given);
    assert.equal(core, '', given);
    assert.ok(refusal.includes(given), refusal);
  }
  assert.equal(read('a.js', 'file:///lab/').core, '');
});

it('?src= says why it refuses another origin', () => {
  const { core, refusal } = readCoreQuery('https://lab.test/?src=//other.test/a.txt', 'src');
  assert.deepEqual(
    [core, refusal],
    ['', '//other.test/a.txt was not opened: ?src= accepts only URLs on https://lab.test.'],
  );
});
