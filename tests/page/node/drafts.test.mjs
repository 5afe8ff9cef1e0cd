// The drafts of scripts, protocols and stories: an edit changes only its own, and nothing else deletes one.

import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import {
  followSaving,
  hasRefusedDraft,
  lastProtocol,
  listDrafts,
  migrateDrafts,
  saveDraft,
} from '../../../www/page/storage/drafts.js';
import { SWITCH } from '../../../www/page/storage/store.js';

const LONG = 'protocol raft\nnodes a b c\n# an hour of work\n';
let isFull = false;

class Storage {
  getItem(name) {
    return this[name] ?? null;
  }
  setItem(name, value) {
    if (isFull) throw new Error('full');
    this[name] = value;
  }
  removeItem(name) {
    delete this[name];
  }
}

beforeEach(() => {
  isFull = false;
  globalThis.window = { localStorage: new Storage(), sessionStorage: new Storage() };
});

const save = (text, editOf = null, more = {}) => saveDraft({ kind: 'protocol', text, ...more }, editOf);
const texts = () => listDrafts().map(({ text }) => text);

test('an edit updates its draft, and every other text gets its own', () => {
  save('a');
  save('ab', 'a');
  // Another tab began with the same text.
  save('ac', 'a');
  for (let count = 0; count < 30; count += 1) save(`text ${count}`);
  save('ab');
  assert.deepEqual([texts().length, texts()[0], texts().at(-1)], [32, 'ab', 'ac']);
});

test('typing over a text keeps it, and deleting it bit by bit does not', () => {
  save(LONG);
  save('x', LONG);
  save('', 'x');
  assert.deepEqual(texts(), [LONG]);
  save('', LONG);
  assert.deepEqual(texts(), [LONG]);
});

test('an edit of a stranger’s code is not the user’s protocol until it is adopted', () => {
  save('mine');
  save('mine, changed', 'mine', { from: 'link' });
  assert.deepEqual([texts(), lastProtocol()], [['mine, changed', 'mine'], 'mine']);
  save('mine, changed');
  assert.deepEqual([texts().length, lastProtocol(), lastProtocol('mine, changed')], [2, 'mine, changed', 'mine']);
});

test('a refused write keeps the earlier text, and is known until the next one succeeds', () => {
  save('a');
  isFull = true;
  assert.deepEqual([save('ab', 'a'), hasRefusedDraft(), texts()], [false, true, ['a']]);
  isFull = false;
  assert.deepEqual([save('abc', 'ab'), hasRefusedDraft()], [true, false]);
});

test('while saving is off nothing outlasts the tab', () => {
  save('before');
  window.localStorage.setItem(SWITCH, 'no');
  followSaving();
  save('during');
  assert.deepEqual([texts(), Object.keys(window.localStorage)], [['during'], [SWITCH]]);
  window.localStorage.removeItem(SWITCH);
  followSaving();
  assert.deepEqual([texts(), Object.keys(window.sessionStorage)], [['during'], []]);
});

test('the two protocols of version 0.2.4 become drafts, once, and damaged entries are skipped', () => {
  Object.assign(window.localStorage, {
    'consensus-lab.plugin': 'last',
    'consensus-lab.plugin.before': 'older',
    'consensus-lab.drafts.cut': '{"format":1,"te',
    'consensus-lab.drafts.later': '{"format":2,"text":"?"}',
  });
  migrateDrafts();
  migrateDrafts();
  assert.deepEqual([texts(), lastProtocol()], [['last', 'older'], 'last']);
});
