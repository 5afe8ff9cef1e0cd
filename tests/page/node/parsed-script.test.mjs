// What a core returns about scripts, actions and errors.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadCore } from '../../../www/lab/engine/cores.js';
import { textOf } from '../../../www/lab/engine/script.js';
import { allRuleResults } from '../../../xtask/build/rule-results.mjs';
import { RAFT, openLab, openRaft } from '../../support/core.mjs';

const { parseScript, parseAction } = (await loadCore(RAFT)).glue;
const results = allRuleResults();

const UNTIDY = [
  '\ufeff# rules ladder A1',
  '\tprotocol raft',
  '  nodes Aïcha b#2 (c) | d # e',
  ' rules  ladder\tA5 # the fifth',
  '',
  '  at 1.5s   spawn c # at 2s crash d',
  'at frame 7 crash d',
  'every 1s write x={n} to leader for 3s',
  'run 1min',
].join('\r\n');

test('indentation, comments and line ends do not change what a script says', () => {
  const { lines, nodes, ruleSet, description } = parseScript(UNTIDY);
  assert.deepEqual([nodes, ruleSet, description], [['Aïcha', 'b#2', 'c', 'd'], 'A5', 'rules ladder A1']);
  assert.deepEqual(
    lines.slice(5).map(({ number, timeMs, frame, action }) => [number, timeMs, frame, action?.text]),
    [
      [6, 1500, null, 'spawn c'],
      [7, null, 7, 'crash d'],
      [8, null, null, 'every 1s write x={n} to leader for 3s'],
      [9, 60_000, null, undefined],
    ],
  );
  assert.equal(textOf(lines), UNTIDY);
});

test('an action has its parts', () => {
  for (const [line, parts] of Object.entries({
    ' force  election at b # now': { verb: 'force', subject: 'election', target: 'b', request: '' },
    'send meet at noon at b': { request: 'send', target: 'b' },
    'every 1s write x=1 to leader for 3s': { request: 'write', target: 'leader', settings: [['x', '1']] },
    'cancel every 1s write x=1 to a': { request: '' },
    'cancel order at a': { request: 'cancel' },
    'link a -> b loss=5%': { subject: 'a', target: 'b', request: '', settings: [['loss', '5%']] },
    'rule a b on c off': { switches: Object.entries({ a: 'on', b: 'on', c: 'off' }) },
    '': { verb: '' },
  })) {
    assert.deepEqual(parseAction(line), { ...parseAction(line), ...parts }, line);
  }
});

test('a recording is one item, and an unfinished script loses no text', () => {
  const script = `${UNTIDY}\n> recording 1 0.2.0\n> 5 a\n> 70 b\n`;
  const recordings = parseScript(script).lines.filter(({ keyword }) => keyword === '>');
  assert.deepEqual(
    recordings.map(({ timeMs }) => timeMs),
    [70],
  );
  for (let end = 0; end <= script.length; end += 1)
    assert.equal(textOf(parseScript(script.slice(0, end)).lines), script.slice(0, end));
});

test('a counterexample’s steps follow its start frame, also after an editor has reformatted it', async () => {
  const { script, lines } = results.raft.own_term_commit;
  for (const text of [script, `\ufeff${script.replaceAll('\n', '\r\n  ')}`]) {
    const lab = await openLab(text);
    assert.equal(lab.startFrame(), Infinity);
    const { frames } = await lab.finish();
    assert.equal(lab.startFrame(), frames - lines);
    lab.dispose();
  }
});

test('the origin of a script is read from its mark, whatever its title and comments say', () => {
  const body = 'nodes a b\nrun 1s\nat 1s crash a\nat 1s restart a\nat 1s crash b\nexpect property safe\n';
  const marked = `# It is violated after 3 steps.\n# origin: search property=safe steps=2 start=1\ntitle other breaks\n${body}`;
  const { finding, steps, title, commentLines } = parseScript(marked);
  assert.deepEqual(finding, { summary: 'It is violated after 3 steps.', bounds: '' });
  assert.deepEqual([steps, title[0].property, commentLines], [{ count: 2, line: 7 }, null, 2]);
  assert.deepEqual(parseScript(`# In the original run:\n${marked}at 1s restart b`).steps, { count: 0, line: 8 });
  const withSkippedStep = marked.replace('steps=2', 'steps=3');
  assert.deepEqual(parseScript(withSkippedStep).steps, { count: 0, line: 7 });
  assert.equal(parseScript(`title Loss: nothing breaks\n${body}`).finding, null);
  assert.equal(parseScript(`title safe breaks\n${body}`).finding, null);
});

test('an error has a kind', async () => {
  const detailOf = (promise) => promise.then(assert.fail, ({ detail }) => detail);
  const lab = await openRaft('nodes a');
  assert.equal((await detailOf(lab.act('crash z'))).kind, 'action');
  assert.equal((await detailOf((async () => lab.grid('none'))())).kind, 'input');
  assert.equal((await detailOf(openLab('protocol raft now\nnodes a'))).kind, 'script');
  const { kind, message, nearest } = await detailOf(openLab('nodes a\n  protocol paxoss # mine'));
  assert.deepEqual([kind, nearest], ['unknown-protocol', 'paxos']);
  assert.match(message, /^There is no protocol “paxoss”: expected .*raft, .*paxos.*\.$/);
  lab.dispose();
});
