// Every export of real runs and traces is read back: ITF by the lab, and the others by the rules of their tools.
//
// Tier: long

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { toItf } from '../../support/checker.mjs';
import { isScript } from '../../../www/lab/engine/script-text.js';
import { csvOf, jsonLinesOf, mermaidOf, shiVizOf } from '../../../www/page/share/export-run.js';
import { openLab } from '../../support/core.mjs';
import { readCsv } from '../../support/csv.mjs';

const FRAMES = 150;

const read = (/** @type {string} */ file) => readFileSync(new URL(file, import.meta.url));
const sample = (/** @type {string} */ name) => read(`../../data/traces/${name}`).toString();

/**
 * Reads a file as ShiViz does when it is chosen there, checks its clocks, and returns the host of each event.
 * @param {string} file
 */
function readShiViz(file) {
  const [expression, separator, ...lines] = file.split('\n');
  assert.equal(separator, '');
  const events = [...lines.join('\n').matchAll(new RegExp(`^${expression}$`, 'gm'))];
  assert.ok(events.length > 0 && events.length * 2 === lines.length - 1, 'every line belongs to an event');
  /** @type {Map<string, number>} */
  const counts = new Map();
  return events.map(({ groups: { host = '', clock = '' } = {} }) => {
    counts.set(host, (counts.get(host) ?? 0) + 1);
    const times = JSON.parse(clock);
    assert.equal(times[host], counts.get(host), `${host} counts its own events`);
    for (const [other, time] of Object.entries(times)) assert.ok(time >= 1 && time <= (counts.get(other) ?? 0), clock);
    return host;
  });
}

/** Unlike `Blob.text`, this keeps the byte order mark. */
const csvText = async (lab) => Buffer.from(await (await csvOf(lab)).arrayBuffer()).toString();

/** @param {import('../../../www/lab/engine/messages.js').Lab} lab */
async function checkTextExports(lab) {
  readShiViz((await shiVizOf(lab)).text);
  const [heads = [], ...rows] = readCsv(await csvText(lab));
  assert.equal(new Set(heads).size, lab.setup.columns.length + 5, 'the headings are distinct');
  assert.ok(rows.length > 0 && rows.every((row) => row.length === heads.length));
  for (const cell of rows.flat()) assert.doesNotMatch(cell, /^([=+@]|-\D)/);
  const nodes = (await (await jsonLinesOf(lab)).text())
    .trimEnd()
    .split('\n')
    .flatMap((line) => Object.values(JSON.parse(line).nodes));
  assert.equal(nodes.length, rows.length);
  assert.equal(Math.max(...nodes.map((node) => Object.keys(node).length)), lab.setup.columns.length + 1);
  for (const line of mermaidOf(lab).text.trimEnd().split('\n').slice(1))
    assert.match(line, /^ {2}(participant n\d+ as|(n\d+(->>|-x|--\))|Note over )n\d+:) ([^#;:<>%]|#\d+;)+$/);
}

/** @type {{id: string, protocol: string, text: string}[]} */
const scenarios = JSON.parse(read('../../../pkg/scenarios.json').toString());
const kinds = new Map(scenarios.map((one) => [`${one.protocol} ${/^transport +sockets/m.test(one.text)}`, one]));
const own = ['export-signs.txt', 'itf-twice.txt'].map((id) => ({ id, text: sample(`cases/${id}`) }));

for (const { id, text } of [...kinds.values(), ...own]) {
  test(`the exports of ${id} can be read`, async () => {
    const lab = await openLab(text, { seed: '1' });
    await lab.advance({ untilMs: lab.setup.endMs ?? 20_000, eventsMax: id.endsWith('.txt') ? 500 : FRAMES });
    await checkTextExports(lab);
    // The page cannot export these as ITF; tests/cli/traces.rs covers the command line’s export.
    if (lab.setup.transport === 'sockets') return;
    const { frames } = lab.status();
    const trace = await openLab(await toItf(/^seed/m.test(text) ? text : `${text}\nseed 1\n`, frames, lab.setup.core));
    assert.equal(trace.seek(frames).frames, frames);
    const names = (/** @type {typeof lab} */ one) => one.frame().rows.map(({ name }) => name);
    for (const name of names(lab)) assert.ok(names(trace).includes(name), name);
    assert.equal(trace.frame().sentence.replace(/\.+$/, ''), lab.story(frames, 1)[0]?.sentence.replace(/\.+$/, ''));
    await checkTextExports(trace);
  });
}

for (const name of ['raft-election.ndjson', 'cases/itf-formula.itf.json', 'cases/tlc-dump.json']) {
  test(`the exports of the trace ${name} can be read`, async () => {
    const lab = await openLab(sample(name));
    lab.seek(lab.status().frames);
    await checkTextExports(lab);
  });
}

test('every row of a trace that changes has an event, under a host name that ShiViz accepts', async () => {
  const hostsOf = async (/** @type {string} */ text) => readShiViz((await shiVizOf(await openLab(text))).text);
  assert.deepEqual(await hostsOf(sample('cases/itf-two-change.itf.json')), ['a', 'b', 'a', 'b']);
  const blanks = sample('cases/itf-names-with-blanks.itf.json');
  assert.deepEqual(await hostsOf(blanks), ['node_1', 'node_2']);
  assert.deepEqual(await hostsOf(blanks.replaceAll('node 2', 'node_1')), ['node_1', 'node_1_']);
  assert.deepEqual(await hostsOf(blanks.replaceAll('node 1', 'constructor')), ['constructor_', 'node_2']);
  await assert.rejects(hostsOf('{"vars": ["x"], "states": [{"x": 1}]}'), /nothing to save/);
});

test('the CSV of a trace has its first state, whole cells and no times', async () => {
  const rows = readCsv(await csvText(await openLab(sample('cases/itf-formula.itf.json')))).slice(1);
  assert.deepEqual(
    rows.map((row) => [row[1], row[5]]),
    ["'=1+1", '<b>x</b> *y*', "'@SUM(1,2)", 'one\ntwo'].map((cell) => ['', cell]),
  );
  const long = sample('cases/itf-long-cell.itf.json');
  const cell = readCsv(await csvText(await openLab(long))).at(-1)?.[5];
  assert.equal(cell?.replaceAll('\u00a0', ' '), JSON.parse(long).states[1].log.join(' '));
});

test('a log with text before its events opens as a trace, and a comment in a script is no event', async () => {
  const log = sample('cases/etcd-prefixed.log');
  assert.equal((await openLab(log)).status().frames, 2);
  assert.equal(isScript(`protocol raft\n# ${log.split('\n')[0]}\n`), true);
  assert.equal(isScript('An example execution:\n\n[State 0] { n: 0 }\n'), false);
  assert.equal(isScript('---- MODULE counterexample ----\nState0 == n = 0\n'), false);
  assert.equal(isScript('TLC2\nState 1: <Initial predicate>\n/\\ n = 0\n'), false);
  assert.equal(isScript('State 1: <Initial\npredicate>\n/\\ n = 0\n'), false);
  for (const start of ['', '// a\r\n# b\n', '/* a\nb */ (* c *)', 'See:\n```\n\\* a\n']) {
    for (const value of ['{"states": []}', '<<[n |-> 0]>>'])
      assert.equal(isScript(start + value), false, start + value);
  }
  assert.equal(isScript('12:00:01 State 7: <Inc>\n12:00:01 n = 0\n'), false);
  assert.equal(isScript('# [1] State 7: <Inc>\nnodes a b\n'), true);
  assert.equal(isScript(':nemesis\t:info\t:start\tnil\n'), false);
  assert.equal(isScript('See:\n```json\n{"states": []}\n```\n'), false);
});
