// What One table shows: chip labels, columns, and the indices of a log.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { columnRequest, freshColumns, noteUsedColumns } from '../../../www/lab/element/table/columns.js';
import { placeTree } from '../../../www/viewer/picture/tree.js';
import { chipLabels } from '../../../www/viewer/parts/chip.js';
import { createSurvey, observe, planColumns } from '../../../www/viewer/table/widths.js';
import { sideLabel } from '../../../www/viewer/picture/ground.js';
import { planLog } from '../../../www/viewer/table/log.js';
import { openLab } from '../../support/core.mjs';

/** @param {string} name */
async function played(name) {
  const script = name.includes('\n')
    ? name
    : readFileSync(new URL(`../../scenarios/${name}.txt`, import.meta.url), 'utf8');
  const lab = await openLab(script, { seed: '7' });
  await lab.finish();
  return lab;
}

/**
 * Plans the columns of one table for successive frames.
 * @param {Awaited<ReturnType<typeof played>>} lab
 * @param {number} widthEm
 */
function planner(lab, widthEm, state = {}) {
  const shown = { ...freshColumns(), ...state };
  let survey;
  return (/** @type {number} */ frame, since = frame) => {
    const scene = /** @type {any} */ ({ lab, shown, model: { frame: lab.frame({ frame, since }) } });
    noteUsedColumns(scene);
    const card = lab.card({ kind: 'large', frame, since, columns: columnRequest(scene) });
    survey ??= createSurvey(card);
    observe(survey, card);
    return planColumns(card, survey, widthEm, true);
  };
}

/** The indices that One table shows of a frame's log, in a column of this width, and their conflict. */
function logAt(lab, frame, since, widthEm) {
  const card = lab.card({ kind: 'large', frame, since });
  const column = card.columns.findIndex(({ kind }) => kind === 'sequence');
  const { places, conflict } = planLog(card, column, widthEm, { isLarge: true });
  return { indices: places.flatMap(({ from, isGap }) => (isGap ? [] : from)), conflict };
}

const titles = (/** @type {ReturnType<typeof planColumns>} */ { slots }) => slots.map(({ title }) => title).join();

test('chip labels are short and distinct', () => {
  const labels = (/** @type {string} */ names) => [...chipLabels(names.split(' ')).values()].join(' ');
  assert.equal(labels('Aïcha Jean Jo Zoé'), 'A Je Jo Z');
  assert.equal(labels('s1 node2 n12'), 's1 n2 12');
  assert.equal(labels('Jean-Pierre Jean-Paul Jean'), 'JP Jl Jn');
  for (const names of ['aaa aaaa aaaaa aa a', 'n101 m101 n01 n1', '𝒳one 𝒳two'])
    assert.equal(new Set(labels(names).split(' ')).size, names.split(' ').length, names);
});

test('no column moves during a run, and the table fits from a phone to a wide screen', async () => {
  const names = [
    'raft/story-first-minute',
    'raft/fig-8',
    'itchain/story-first-block',
    'pocket/p-08-pieces',
    'watercraft/w-03-crossed-dials',
  ];
  for (const name of names) {
    const lab = await played(name);
    for (const widthEm of [27.5, 54, 80]) {
      const plan = planner(lab, widthEm, { isNarrow: widthEm < 30 });
      let before = '';
      // Until the first node has started there are no rows.
      for (let at = 1; at <= Math.min(lab.status().frames, 110); at += 3) {
        const { nameWidth, slots } = plan(at);
        const now = slots.map(({ title, width }) => `${title} ${width.toFixed(1)};`).join('');
        // A column that shows a violation may displace another for as long as it does.
        const isViolated = [at, Math.max(0, at - 3)].some((frame) =>
          lab.frame({ frame }).rows.some(({ cells }) => cells.some(({ isFailed }) => isFailed)),
        );
        assert.ok(isViolated || now.startsWith(before), `${name} in ${widthEm} em at frame ${at}:\n${before}\n${now}`);
        assert.ok(slots.reduce((sum, { width }) => sum + width, nameWidth) <= widthEm, `${name} in ${widthEm} em`);
        before = now;
      }
    }
  }
});

test('a narrow table keeps the most important columns, and those that the reader has chosen', async () => {
  const lab = await played('raft/story-first-minute');
  assert.equal(titles(planner(lab, 27.5, { isNarrow: true })(39)), 'Role,Election timeout,Log');
  const columnChoice = new Map([
    [lab.setup.columns.findIndex(({ id }) => id === 'next'), true],
    [0, false],
  ]);
  assert.match(titles(planner(lab, 27.5, { isNarrow: true, columnChoice })(39)), /^(?!Role).*Next index$/);
});

test('a log shows its end, and before that the place of an overwrite or a violation', async () => {
  const writes = Array.from({ length: 30 }, (_, count) => `at ${1000 + 50 * count}ms write x=${count} to a`);
  const long = await played(
    `protocol raft\nnodes a b c\nrules ladder paper\nat 500ms force no_leader at a\n${writes.join('\n')}\nrun 8s`,
  );
  const { frame } = long.status();
  assert.deepEqual(logAt(long, frame, frame, 17).indices, [28, 29, 30, 31]);

  const figure = await played('raft/fig-8');
  const { indices, conflict } = logAt(figure, 123, 120, 17);
  assert.deepEqual([indices, conflict?.index, conflict?.entry.label], [[1, 2, 3], 2, 'x=2']);
  assert.deepEqual(logAt(figure, 123, 120, 6).indices, [2]);
});

test('the picture calls a side the majority only if enough of its nodes are up', () => {
  const label = (/** @type {string} */ last) =>
    sideLabel(
      [1, 2],
      ['running', 'running', last].map((status) => ({ status })),
    ).join(' ');
  assert.deepEqual(['running', 'crashed', 'left'].map(label), [
    'Majority 2 of 3',
    'Minority 1 up of 3',
    'Half 1 up of 2',
  ]);
});

test('a tree has its parents above the middle of their children', () => {
  const nodes = ['a', 'ba', 'ca', 'db', 'eb', 'f'].map(([name = '', parent = null]) => ({
    name,
    parent,
    isReached: true,
  }));
  const places = [...placeTree(nodes)].map(([name, { lane, level }]) => `${name} ${lane} ${level}`);
  assert.deepEqual(places, ['a 1.25 0', 'b 0.5 1', 'd 0 2', 'e 1 2', 'c 2 1']);
});

test('a protocol that declares no appearance gets default kinds and timeouts', async () => {
  const js = `export default { name: 'plain', timers: { tick() {}, tock() {} },
    init(ctx) { ctx.setTimer('tick', 100); ctx.setTimer('tock', 200); return { role: 'x', log: 1, term: 1 }; } };`;
  const lab = await openLab('protocol plain\nnodes a\nrun 1ms', { core: { js } });
  const { frame } = await lab.finish();
  const { columns, rows } = lab.card({ kind: 'large', frame, since: frame });
  const kindOf = (id) => columns.find((column) => column.id === id).kind;
  assert.deepEqual(['role', 'log', 'term'].map(kindOf), ['role', 'text', 'term']);
  assert.equal(rows[0].timeout.totalMs, 100);
});

async function longLogs() {
  const [js, script] = ['js', 'txt'].map((ending) =>
    readFileSync(new URL(`../../data/plugins/long-logs.${ending}`, import.meta.url), 'utf8'),
  );
  const lab = await openLab(script, { core: { js } });
  await lab.finish();
  return lab;
}

test('at a violation the log shows the first index at which the logs differ, however long they are', async () => {
  const lab = await longLogs();
  const failure = lab.mainFailure();
  assert.deepEqual(logAt(lab, failure - 1, failure - 2, 17).indices.slice(-2), [149, 150]);
  assert.deepEqual(logAt(lab, failure, failure - 1, 6).indices, [9]);
});

test("a plug-in's log grows only into the room that its other columns leave", async () => {
  const lab = await longLogs();
  assert.equal(titles(planner(lab, 48)(lab.mainFailure())), 'Applied,Log,Vote');
});
