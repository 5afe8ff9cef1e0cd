// Each figure of the handbook has a sentence about its verdict before it. That it is true, tests/cli holds.

import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { missingVerdicts, withLabPage } from '../../xtask/docs/handbook.mjs';

/** @param {string} words */
const told = (words) => `${words}\n\n<div class="lab-embed">\n<consensus-lab label="Two">\n</consensus-lab>\n`;

test('a verdict before each figure passes, wherever its lines end', () => {
  const text = told('This run holds.') + told('This run\nbreaks; with `a` on, `b` off it holds.');
  assert.deepEqual(missingVerdicts(text), []);
});

test('no verdict, a second one, and one that the command line would not check are told', () => {
  for (const words of ['Look:', 'This run breaks. This run holds.', 'This run works.', '```\nThis run holds.\n```'])
    assert.deepEqual(missingVerdicts(told('This run holds.') + told(words)), [
      'write one verdict before “Two”: “This run holds.” or “This run breaks.”',
    ]);
});

test('each figure names the lab’s page', () => {
  const body = withLabPage(told('One.') + told('Two.'), '../page/');
  assert.equal(body.match(/<consensus-lab lab-page="..\/page\/" label="Two">/g)?.length, 2);
});

test('the chapter “Your own protocol” shows all of the example’s code', () => {
  const root = new URL('../../', import.meta.url);
  const chapter = readFileSync(new URL('docs/handbook/own-protocol.md', root), 'utf8');
  const folder = new URL('examples/own-protocol/src/', root);
  for (const name of readdirSync(folder))
    assert.ok(chapter.includes(readFileSync(new URL(name, folder), 'utf8')), name);
});
