import assert from 'node:assert/strict';
import { test } from 'node:test';
import { filterGroups } from '../../../www/page/library/picker.js';

const entry = (/** @type {string} */ id, /** @type {string} */ words, search = '') => ({ id, words, search });
const GROUPS = [
  { title: '', entries: [entry('', 'Live cluster')] },
  { title: 'One', entries: [entry('one/a-1', 'Aïcha wins', 'vote_once'), entry('one/a-1-more', 'Nobody wins')] },
  { title: 'Two', entries: [entry('two/a-1', 'Aïcha loses')] },
];
const found = (/** @type {string} */ wanted) =>
  filterGroups(GROUPS, wanted)
    .map(({ title, entries }) => `${title}: ${entries.map(({ id }) => id).join(' ')}`)
    .join('; ');

test('an entry matches if it has every word, in any inflection', () => {
  assert.equal(found(''), ': ; One: one/a-1 one/a-1-more; Two: two/a-1');
  assert.equal(found(' AICHA  '), ': one/a-1 two/a-1');
  assert.equal(found('wins vote once'), ': one/a-1');
  assert.equal(found('vote_once'), ': one/a-1');
  assert.equal(found('two'), ': two/a-1');
  assert.equal(found('aicha nobody'), '');
});

test('an exact id matches only that entry', () => {
  assert.equal(found('one/a-1'), ': one/a-1');
});

test('a scenario that is found names its protocol', () => {
  const groups = [{ title: 'Raft: Elections', entries: [{ ...entry('raft/a', 'Two win'), about: 'Both lead.' }] }];
  assert.equal(filterGroups(groups, 'win')[0]?.entries[0]?.about, 'Raft · Both lead.');
});

test('a tab lists its own and the shared entries, and a search covers all tabs', () => {
  const shelves = /** @type {const} */ ([undefined, 'lessons', 'search']);
  const groups = GROUPS.map((group, at) => Object.assign({ ...group }, at > 0 && { tab: shelves[at] }));
  const ids = (/** @type {string} */ wanted, /** @type {'lessons' | 'runs'} */ tab) =>
    filterGroups(groups, wanted, tab).flatMap(({ entries }) => entries.map(({ id }) => id));
  assert.deepEqual(ids('', 'lessons'), ['', 'one/a-1', 'one/a-1-more']);
  assert.deepEqual(ids('', 'runs'), ['']);
  assert.deepEqual(ids('aicha', 'runs'), ['one/a-1', 'two/a-1']);
});
