// The handbook's search, on the handbook's own text.
//
// Tier: long

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { searchIn } from '../../www/handbook/search.js';
import { stemOf } from '../../www/handbook/terms.js';
import { searchIndex } from '../../xtask/docs/handbook.mjs';
import { handbookPages } from '../support/handbook.mjs';

const search = searchIn(await searchIndex(await handbookPages()));

/** @param {string} query @param {string} address - of a page or a section that must be among the first three results */
function assertFinds(query, address) {
  const found = search(query)
    .slice(0, 3)
    .map(({ url }) => url.href);
  assert.ok(
    found.some((href) => href.includes(`/${address}`)),
    `“${query}” finds:\n${found.join('\n')}`,
  );
}

for (const [question, address] of [
  ['How is the host chosen?', 'watercraft.html#a-host-without-an-election'],
  ['How does WaterCraft join two networks?', 'watercraft.html#joining-two-networks'],
  ['How do I add a node?', 'lab-page.html#add-a-node'],
  ['How can I force a timer?', 'lab-page.html#force-a-timer'],
  ['Which attributes does the element have?', 'element.html#attributes'],
  ['What CSP do I need?', 'element.html#content-security-policy-csp'],
  ['Why are votes split?', 'raft-elections.html#split-votes'],
  ['Who becomes primary after a view change?', 'handbook/vr.html'],
  ['What does undecided mean?', 'verdicts.html#undecided'],
  ['Does it work in Safari?', 'troubleshooting.html'],
  ['How do I write a plugin in Rust?', 'wasm-plugins.html#a-protocol-in-rust'],
]) {
  test(`the search answers “${question}”`, () => assertFinds(question, address));
}

test('the id of a rule finds its reference', () => assertFinds('pre_vote', 'reference/raft.html#stable-leadership'));

test('a single digit counts as a word', () => {
  for (const digit of [7, 8]) {
    const figures = search(`Figure ${digit}`).filter(({ url }) => url.hash.startsWith('#figure-'));
    assert.equal(figures[0].url.hash.split('-')[1], String(digit));
  }
});

test('the words of a figure’s tables find its section', () =>
  assertFinds('suspended virtual machine', 'raft-reads.html#leases'));

test('a word may be half typed, misspelled, or missing from the handbook', () => {
  for (const query of ['joint consen', 'joint concensus', 'joint consensus xyzzy'])
    assertFinds(query, 'raft-membership.html#joint-consensus');
  assertFinds('shardin', 'command-line.html#sharding');
});

test('the words that frame a question match nothing, unless it has no others', () => {
  for (const query of ['What is a xyzzy?', '', '?!']) assert.deepEqual(search(query), []);
  assertFinds('who whom', 'model-checking.html#who-knows-what');
});

test('the forms of a word have one stem', () => {
  for (const forms of [
    'choose chooses chosen choosing',
    'elect elected elections',
    'commit commits committed',
    'retry retries retried',
    'embed embeds embedded embedding',
    'crash crashes',
    'add added',
  ]) {
    assert.equal(new Set(forms.split(' ').map(stemOf)).size, 1, forms);
  }
});
