// How the cost of a program's own frames grows, for `npm run bench`. Each ratio is the median of pairs that ran in turn.

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { commandLine, targetFolder } from '../build/index.mjs';
import { must } from '../shell.mjs';
import { withPages } from './speed.mjs';

/** @typedef {import('./index.mjs').Row} Row */

const TIME = '/usr/bin/time';
const PAIRS = 5;
const TENFOLD_MAX = 12;
const ADDING_MAX = 2;
/** How many frames are added to a run, one after the other. */
const ADDED = 40;
const NAMES = ['a', 'b', 'c', 'd', 'e'];

/** Five nodes with four columns, of which one changes in each frame. @param {number} index */
function frameAt(index) {
  const leader = NAMES[Math.floor(index / 500) % NAMES.length];
  const row = (/** @type {string} */ name, /** @type {number} */ place) => {
    const applied = Math.floor((index + place) / NAMES.length);
    return [name, { role: name === leader ? 'leader' : 'follower', leader, applied, log: [applied - 1, applied] }];
  };
  const messages = [{ from: leader, to: NAMES[index % NAMES.length], label: 'append' }];
  return { time: 20 * index, nodes: Object.fromEntries(NAMES.map(row)), messages };
}

/** @param {number} count @param {number} [first] */
const linesOf = (count, first = 0) =>
  Array.from({ length: count }, (_, at) => `${JSON.stringify(frameAt(first + at))}\n`);

/** @param {number[]} values */
const median = (values) => values.toSorted((one, other) => one - other)[values.length >> 1] ?? Number.NaN;

/** @param {string} what @param {number[][]} pairs - the small run's value, then the large one's @param {string} unit @param {number} most */
function rowOf(what, pairs, unit, most) {
  const ratio = median(pairs.map(([small = 0, large = 0]) => large / small));
  const [small, large] = [0, 1].map((side) => median(pairs.map((pair) => pair[side] ?? 0)).toFixed(1));
  const measured = `${ratio.toFixed(2)} × (${large} against ${small} ${unit})`;
  return { what, measured, budget: `${most} ×`, holds: ratio <= most };
}

/** @template T @param {(side: 0 | 1) => Promise<T>} measure @returns {Promise<T[][]>} */
async function inPairs(measure) {
  const pairs = [];
  while (pairs.length < PAIRS) pairs.push([await measure(0), await measure(1)]);
  return pairs;
}

/** @param {string[]} files @returns {Promise<Row[]>} */
async function renderRows(files) {
  const what = 'render, 100,000 frames against 10,000';
  if (process.platform !== 'linux' || !existsSync(TIME)) return [{ what, measured: 'not measured: needs GNU time' }];
  const program = await commandLine();
  const pairs = await inPairs(async (side) => {
    const command = [TIME, '-f', 'used %U %S %M', program, 'render', '--as', 'svg', files[side] ?? ''];
    const { output } = await must('Rendering', 'sh', ['-c', '"$@" >/dev/null', 'sh', ...command], { mode: 'capture' });
    const [user = 0, system = 0, peak_kB = 0] = (/^used (.*)$/m.exec(output)?.[1] ?? '').split(' ').map(Number);
    return { cpuMs: 1000 * (user + system), megabytes: peak_kB / 1000 };
  });
  return [
    rowOf(
      `${what}: CPU`,
      pairs.map((pair) => pair.map(({ cpuMs }) => cpuMs)),
      'ms',
      TENFOLD_MAX,
    ),
    rowOf(
      `${what}: peak memory`,
      pairs.map((pair) => pair.map(({ megabytes }) => megabytes)),
      'MB',
      TENFOLD_MAX,
    ),
  ];
}

/**
 * Runs in the page: the time until the first card is drawn, and the median of that for each added frame, with layout.
 * @param {{text: string, added: string[]}} given
 */
async function showAndAdd({ text, added }) {
  const module = '/pkg/element.js';
  await import(module);
  const element = /** @type {any} */ (document.body.appendChild(document.createElement('consensus-lab')));
  const drawn = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  await element.addFrames([]);
  const began = performance.now();
  await element.addFrames(text);
  do await drawn();
  while (!element.shadowRoot.querySelector('.moment[aria-current]'));
  const openMs = performance.now() - began;
  const times = [];
  for (const line of added) {
    await drawn();
    const start = performance.now();
    await element.addFrames(line);
    // A seek draws at once, so no wait for the screen is counted.
    await element.seek(Number.MAX_SAFE_INTEGER);
    element.shadowRoot.querySelector('.moment[aria-current]').getBoundingClientRect();
    times.push(performance.now() - start);
  }
  return { openMs, addMs: times.toSorted((one, other) => one - other)[times.length >> 1] ?? 0 };
}

/** @returns {Promise<Row[]>} */
export async function frameRows() {
  const folder = path.join(await targetFolder(), 'tmp');
  mkdirSync(folder, { recursive: true });
  const texts = [10_000, 100_000].map((count) => linesOf(count).join(''));
  const files = texts.map((text, side) => {
    const file = path.join(folder, `frames-${side}.json`);
    writeFileSync(file, text);
    return file;
  });
  const native = await renderRows(files);
  return withPages(async (onPage) => {
    const opening = await inPairs(
      async (side) => (await onPage(showAndAdd, { text: texts[side] ?? '', added: [] })).openMs,
    );
    const adding = await inPairs(async (side) => {
      const count = side === 0 ? 100 : 10_000;
      return (await onPage(showAndAdd, { text: linesOf(count).join(''), added: linesOf(ADDED, count) })).addMs;
    });
    return [
      ...native,
      rowOf('the element, 100,000 frames against 10,000: until a card is drawn', opening, 'ms', TENFOLD_MAX),
      rowOf('adding and drawing a frame, after 10,000 against 100', adding, 'ms', ADDING_MAX),
    ];
  });
}
