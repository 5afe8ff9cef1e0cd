// The decisions behind the state table: chip labels, columns, the window of a log, and groups of rows.
//
// Needs: raft, watercraft, itchain, pocket, plugin

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { freshColumns, noteUsedColumns, shownColumns } from '../../../www/element/table/columns.js';
import { drawnFrame, styledSetup } from '../../../www/engine/appearance.js';
import { placeTree } from '../../../www/viewer/picture/tree.js';
import { chipLabels } from '../../../www/viewer/parts/chip.js';
import { createSurvey, observe, planColumns } from '../../../www/viewer/parts/column-plan.js';
import { sideLabel } from '../../../www/viewer/picture/ground.js';
import { rowGroups } from '../../../www/viewer/parts/row-groups.js';
import { windowOf } from '../../../www/viewer/parts/sequence.js';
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
function planner({ setup, frame: frameAt }, widthEm, preferences = {}) {
  const [survey, shown] = [createSurvey(setup), freshColumns()];
  return (/** @type {number} */ at, since = at) => {
    const frame = frameAt({ frame: at, since });
    observe(survey, setup, frame.rows, [...setup.columns.keys()]);
    const scene = /** @type {any} */ ({ lab: { setup }, shown, model: { frame } });
    noteUsedColumns(scene);
    return planColumns(setup, survey, { columns: shownColumns(scene), ...preferences }, frame.rows, widthEm);
  };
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
        // A column that shows a violation may displace another.
        const isViolated = lab.frame({ frame: at }).rows.some(({ cells }) => cells.some(({ isFailed }) => isFailed));
        assert.ok(isViolated || now.startsWith(before), `${name} in ${widthEm} em at frame ${at}:\n${before}\n${now}`);
        assert.ok(slots.reduce((sum, { width }) => sum + width, nameWidth) <= widthEm, `${name} in ${widthEm} em`);
        before = now;
      }
    }
  }
});

test('a narrow table keeps the most important columns, and a compact one those that changed', async () => {
  const lab = await played('raft/story-first-minute');
  assert.equal(titles(planner(lab, 27.5, { isNarrow: true })(39)), 'Role,Election timeout,Log');
  assert.equal(titles(planner(lab, 24.8, { isCompact: true })(6, 5)), 'Role,Term,Voted for');
  const choice = new Map([
    [lab.setup.columns.findIndex(({ id }) => id === 'next'), true],
    [0, false],
  ]);
  assert.match(titles(planner(lab, 27.5, { isNarrow: true, choice })(39)), /^(?!Role).*Next index$/);
});

test('the window of a log follows its end, unless an overwrite or a violation lies before', async () => {
  const writes = Array.from({ length: 30 }, (_, count) => `at ${1000 + 50 * count}ms write x=${count} to a`);
  const long = await played(
    `protocol raft\nnodes a b c\nrules ladder paper\nat 500ms force no_leader at a\n${writes.join('\n')}\nrun 8s`,
  );
  const log = long.setup.columns.findIndex(({ kind }) => kind === 'sequence');
  const { rows } = long.frame({ since: long.status().frame });
  const { indices, last } = windowOf(rows, log, 4);
  assert.ok(last >= 30);
  assert.deepEqual(indices, [last - 3, last - 2, last - 1, last]);
  assert.deepEqual(windowOf(rows, log, 2, last - 9).indices, [last - 9, last - 8]);

  const overwrite = (await played('raft/fig-8')).frame({ frame: 123, since: 120 }).rows;
  const window = windowOf(overwrite, log, 4);
  assert.deepEqual([window.indices, window.wide], [[1, 2, 3], [2]]);
  assert.deepEqual([window.conflict?.index, window.conflict?.entry.label], [2, 'x=2']);
  assert.deepEqual(windowOf(overwrite, log, 2).indices, [2]);
});

test('a replaced proposal does not push a later block out of the window', () => {
  /** @param {string} labels - a letter for each block, in upper case if it is stored */
  const chain = (labels) => ({
    kind: 'sequence',
    first: 1,
    entries: [...labels].map((label) => ({ label, term: null, isCommitted: label < 'a' })),
  });
  /** @param {string} was @param {number} capacity */
  const shown = (was, capacity) => {
    const rows = [{ cells: [{ drawing: chain('ABC'), drawingWas: chain(was) }] }];
    const { indices, wide } = windowOf(/** @type {any} */ (rows), 0, capacity);
    return `${indices} wide ${wide}`;
  };
  assert.deepEqual([shown('Ax', 2), shown('Ax', 3), shown('AX', 2)], ['2,3 wide ', '2,3 wide 2', '2 wide 2']);
});

test('rows are grouped only by a partition among the nodes that are up', () => {
  /** @param {string} pairs - "ab" cuts a from b, one way @param {string} [down] */
  const groups = (pairs, down = '') => {
    const rows = [...'abcd'].map((name, node) => ({ node, name, status: down.includes(name) ? 'crashed' : 'running' }));
    const cuts = pairs.split(' ').map(([from, to]) => ({ from, to }));
    const found = rowGroups(/** @type {any} */ ({ rows, cuts }));
    return found.map((group) => `${group.title}:${group.rows.map(({ name }) => name).join('')}`).join(' ');
  };
  assert.equal(groups('ba ab bc cb bd db'), 'Majority side:acd Minority side:b');
  assert.equal(groups('ac ca ad da bc cb bd db'), 'Side 1:ab Side 2:cd');
  assert.equal(groups('ba bc bd'), ':abcd', 'b still hears the others');
  assert.equal(groups('ba ab bc cb bd db', 'b'), ':abcd');
  assert.equal(groups('ba ab bc cb bd db', 'c'), 'Side 1:acd Side 2:b', 'a crashed node makes no majority');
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

test('a protocol that declares no appearance gets default kinds and timeouts', () => {
  const core = /** @type {any} */ ({
    setup: () => ({
      script: 'nodes a b',
      columns: ['role', 'log', 'currentTerm'].map((id) => ({ id })),
      relations: [{ id: 'connection' }],
      appearance: { columns: [], linkRelation: null },
    }),
    frame: () => ({ drawings: [], rows: [{ cells: [], timers: [{ word: 'tick' }, { word: 'tock' }] }] }),
  });
  const setup = styledSetup(core, { parseScript: () => ({ nodes: [] }) });
  assert.deepEqual(
    [setup.columns.map(({ kind }) => kind), setup.linkRelation],
    [['role', 'text', 'term'], 'connection'],
  );
  assert.deepEqual(
    drawnFrame(core, 0).rows[0]?.timers.map(({ isTimeout }) => isTimeout),
    [true, false],
  );
});

async function longLogs() {
  const [js, script] = ['js', 'txt'].map((ending) =>
    readFileSync(new URL(`../../data/plugins/long-logs.${ending}`, import.meta.url), 'utf8'),
  );
  const lab = await openLab(script, { core: { js } });
  await lab.finish();
  return lab;
}

test('at a violation the window has the first index at which the logs differ, however long they are', async () => {
  const lab = await longLogs();
  const failure = lab.mainFailure();
  const [before, at] = [failure - 1, failure].map((frame) => lab.frame({ frame, since: frame - 1 }).rows);
  assert.equal(before[0].cells[1].drawing.entries.length, 24);
  assert.deepEqual(windowOf(before, 1, 3).indices, [148, 149, 150]);
  assert.deepEqual(windowOf(at, 1, 3, null, true).indices, [8, 9, 10]);
  assert.deepEqual(windowOf(at, 1, 1, null, true).indices, [9]);
});

test('the nodes of a violation decide the window before other nodes, and a missing entry comes last', () => {
  /** @param {string[]} logs - a letter for each entry, and "!" if the node shows the violation */
  const index = (...logs) => {
    const rows = logs.map((log) => {
      const entries = [...log.replace('!', '')].map((label) => ({ label, term: 1 }));
      return { cells: [{ drawing: { kind: 'sequence', first: 1, entries } }, { isFailed: log.includes('!') }] };
    });
    return windowOf(/** @type {any} */ (rows), 0, 1, null, true).indices[0];
  };
  assert.equal(index('abcdef!', 'abcXef!', 'aXcdef'), 4);
  assert.equal(index('abcdef!', 'a', 'abXdef'), 3);
  assert.equal(index('abcdef', 'a!'), 2);
  assert.equal(index('abcdef', 'abcdef!'), 6);
});

test("a plug-in's log grows only into the room that its other columns leave", async () => {
  const lab = await longLogs();
  assert.equal(titles(planner(lab, 48)(lab.mainFailure())), 'Applied,Log,Vote');
});
