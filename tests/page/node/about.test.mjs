import assert from 'node:assert/strict';
import { test } from 'node:test';
import { claimOf, ofOriginal, withDescription, plainTitle } from '../../../www/lab/text/about.js';
import { rulesOf } from '../../../www/lab/text/enabled-rules.js';
import { loadParser } from '../../support/core.mjs';

const { parseScript } = await loadParser();

const descriptionOf = (script) => parseScript(script).description;

const rules = ['a', 'b', 'c', 'd', 'e', 'f'].map((id) => ({
  id,
  title: id.toUpperCase(),
  source: '',
  breaksWithout: '',
  default: id !== 'f',
}));
const presets = [
  { id: 'A1', title: 'First', rules: [0] },
  { id: 'A2', title: 'Second', rules: [0, 1] },
  { id: 'B2', title: 'Other', rules: [0, 1] },
];

test('a script’s header comment is its description, and carries over to a derived script', () => {
  const script = '# What breaks,\n#and why.\n\ntitle t # a title\n# later\n';
  assert.equal(descriptionOf(script), 'What breaks, and why.');
  assert.equal(descriptionOf('title t\n# later'), '');
  assert.equal(withDescription('title u\n', parseScript(script)), '# What breaks,\n#and why.\ntitle u\n');
  assert.equal(withDescription('title u\n', parseScript('title t\n# later'), true), 'title u\n');
});

test('a scenario’s verdict names the rule that fixes it', () => {
  assert.equal(
    claimOf({ verdict: { declared: 'broken', fixedBy: ['b'], fixedWithout: [] }, rules }),
    'Fails without “B”, works with it.',
  );
  assert.equal(
    claimOf({ verdict: { declared: 'broken', fixedBy: ['b', 'c'], fixedWithout: [] }, rules }),
    'Fails without “B” and “C”, works with them.',
  );
  assert.equal(
    claimOf({ verdict: { declared: 'broken', fixedBy: [], fixedWithout: ['c'] }, rules }),
    'Fails with “C”, works without it.',
  );
  assert.equal(
    claimOf({ verdict: { declared: 'broken', fixedBy: ['b'], fixedWithout: ['c'] }, rules }),
    'Should fail; works with “B” and without “C”.',
  );
  assert.equal(claimOf({ verdict: { declared: 'holds', fixedBy: [], fixedWithout: [] }, rules }), 'Should work.');
  assert.equal(claimOf({ verdict: null, rules }), '');
});

test('rules are described relative to the closest rule set', () => {
  const described = (/** @type {string} */ on, script = '') =>
    rulesOf(
      { rules, presets, parsed: parseScript(script) },
      rules.map(({ id }) => on.includes(id)),
    );
  assert.equal(described('abcde'), 'All rules at their defaults.');
  assert.equal(described('acde'), 'Default rules without “B”.');
  assert.equal(described('abcdf'), 'Default rules without “E” and with “F”.');
  assert.equal(described('ab'), 'Rule set A2 (“Second”).');
  assert.equal(described('ab', 'title t\nrules ladder B2'), 'Rule set B2 (“Other”).');
  assert.equal(described('af'), 'Rule set A1 (“First”) with “F”.');
  assert.equal(
    rulesOf(
      { rules, presets: [], parsed: parseScript('') },
      rules.map(() => false),
    ),
    'Default rules without “A”, “B”, “C” and 2 more.',
  );
});

test('a counterexample is shown with titles in place of ids', () => {
  const shown = (title) =>
    plainTitle({
      title,
      parsed: parseScript(`# origin: search property=one_host\ntitle ${title}`),
      rules,
      properties: [{ id: 'one_host', title: 'One host' }],
    });
  assert.equal(shown('Without a, b: one_host breaks'), 'Without “A” and “B”: “One host” is violated');
  assert.equal(shown('one_host breaks'), '“One host” is violated');
  assert.equal(shown('Without a: one_host breaks with step=1s'), 'Without “A”: “One host” is violated');
  assert.equal(shown('Without luck, alas: it breaks'), 'Without luck, alas: it breaks');
});

test('a description names its source run once, however often the run is changed and shared', () => {
  const once = withDescription('title u\n', parseScript('# It breaks.\n'), true);
  assert.equal(descriptionOf(once), 'In the original run: It breaks.');
  assert.equal(withDescription('title u\n', parseScript(once), true), once);
  assert.equal(ofOriginal(descriptionOf(once), parseScript(once)), ofOriginal('It breaks.', parseScript('')));
  assert.equal(ofOriginal('', parseScript('')), '');
});
