// A sentence of the handbook about a verdict is compared with what the figure behind it has measured.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withLabPage, wrongVerdicts } from '../../xtask/handbook.mjs';

/** @param {string} words @param {string} measured */
const told = (words, measured) =>
  `${words}\n\n<div class="lab-embed">\n<consensus-lab label="Two">\n<figcaption>${measured}</figcaption>\n</consensus-lab>\n`;
const BROKEN = '✗ broken, as declared; ✓ with a on, b off';

test('true sentences pass, wherever their lines end', () => {
  const text = told('This run holds.', '✓ holds') + told('This run\nbreaks; with `a` on, `b` off it holds.', BROKEN);
  assert.deepEqual(wrongVerdicts(text), []);
});

test('a wrong verdict, a wrong rule, a second verdict and none at all are told with the true sentence', () => {
  const right = 'This run breaks; with `a` on, `b` off it holds.';
  for (const words of ['This run holds.', right.replace('`a`', '`c`'), `${right} This run holds.`, 'Look:'])
    assert.deepEqual(wrongVerdicts(told(words, BROKEN)), [`the one verdict before “Two” must be: ${right}`]);
});

test('each figure names the lab’s page', () => {
  const body = withLabPage(told('One.', BROKEN) + told('Two.', BROKEN), '../page/');
  assert.equal(body.match(/<consensus-lab lab-page="..\/page\/" label="Two">/g)?.length, 2);
});
