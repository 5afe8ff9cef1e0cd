// Writes pkg/previews: for each scenario, the tables that the element shows while its core is loading. They come from
// playing the scenario on the built cores, and omit timers and change marks. Each file also contains the script, so
// that a bundler has only one file per scenario to copy.

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { isUpToDate, modifiedMs, writeList } from './files.mjs';
import { PLUGIN, openShipped } from './plugins.mjs';
import { LIST } from './scenarios.mjs';
import { ROOT, announced } from '../shell.mjs';
import { columnsAt } from '../../www/lab/element/table/columns.js';
import { parserOf } from '../../www/lab/engine/script.js';
import { DEFAULT_SEED } from '../../www/lab/engine/script.js';
import { cellsOf } from '../../www/lab/text/tables.js';

/** @typedef {import('../../www/lab/element/shell/preview.js').Preview} Preview */

export const PREVIEWS = path.join(ROOT, 'pkg', 'previews');

/** Longer runs get a preview of their first frame only: playing them to the end would slow down every build. */
const FRAMES_MAX = 2000;

/** Vite inlines smaller files into the bundle, so previews are padded with spaces, which compress to nothing. */
const BYTES_MIN = 4096;

/** The code that decides what a preview shows. */
const SOURCES = [
  'xtask/build/previews.mjs',
  'www/lab/run/open.js',
  'www/lab/run/failure/verdict.js',
  'www/lab/element/table/columns.js',
  'www/lab/text/tables.js',
].map((name) => path.join(ROOT, name));

/** Lists the modules that the previews come from, so that one which is added or removed makes them stale too. */
const STAMP = path.join(ROOT, 'pkg', '.previews');

/** Brings the previews up to date. @param {Map<string, string>} modules - the file of each, by its key */
export async function buildPreviews(modules) {
  const built = [...modules].filter(([, file]) => existsSync(file));
  const times = built.map(([key, file]) => [key, modifiedMs(file)]);
  writeList(STAMP, times);
  if (isUpToDate([PREVIEWS], [STAMP, LIST, ...SOURCES])) return;
  await announced('Writing the first table of each scenario', () => writePreviews(built.map(([key]) => key)));
}

/** @param {string[]} keys - of the modules that are built */
async function writePreviews(keys) {
  // Imported late, because it depends on files that the build has just written.
  const { coreOf, isShipped } = await import('../../www/lab/engine/cores.js');
  /** @type {Record<string, Awaited<ReturnType<typeof openShipped>>>} */
  const plugins = {};
  /** @type {{id: string, protocol: string, text: string}[]} */
  const scenarios = JSON.parse(readFileSync(LIST, 'utf8'));
  /** @type {Map<string, string>} */
  const files = new Map();
  for (const { id, protocol, text } of scenarios) {
    if (!keys.includes(isShipped(protocol) ? PLUGIN : coreOf(text))) continue;
    // Under `npm start` this process also serves the page.
    await setImmediate();
    const plugin = isShipped(protocol) && (plugins[protocol] ??= await openShipped(protocol));
    const glue = plugin ? plugin.glue : await openBuiltIn(coreOf(text));
    try {
      const core = new glue.Core(text, DEFAULT_SEED, false);
      files.set(id, JSON.stringify({ script: text, tables: previewsOf(core, glue) }).padEnd(BYTES_MIN));
      core.free();
    } catch (thrown) {
      // An invalid script does not fail the build: the element and the tests report it.
      if (thrown instanceof Error) throw thrown;
    }
  }
  rmSync(PREVIEWS, { recursive: true, force: true });
  mkdirSync(PREVIEWS);
  for (const [id, text] of files) {
    mkdirSync(path.join(PREVIEWS, path.dirname(id)), { recursive: true });
    writeFileSync(path.join(PREVIEWS, `${id}.json`), text);
  }
}

/** @param {string} key - of the module */
async function openBuiltIn(key) {
  const folder = path.join(ROOT, 'pkg', 'wasm', key);
  const glue = await import(pathToFileURL(path.join(folder, 'core.js')).href);
  glue.initSync({ module: readFileSync(path.join(folder, 'core_bg.wasm')) });
  return glue;
}

/**
 * @param {import('../../www/lab/engine/drive.js').Core} core
 * @param {import('../../www/lab/engine/messages.js').Parser} glue - the exports of its module
 * @returns {{'': Preview} & Record<string, Preview>} by the values of `start-at`
 */
export function previewsOf(core, glue) {
  const setup = core.setup();
  setup.parsed = parserOf(glue).parseScript(setup.script);
  const at = (/** @type {number} */ number) => {
    core.seek(number, undefined);
    // Key frames are compared with each other, and a column that has just become empty is shown.
    const frame = core.frame(core.frame().isKey ? core.locate({ at: 'neighbour', by: -1, unit: 'key' }) : undefined);
    return { title: setup.title, sentence: frame.sentence, ...cellsOf(setup, frame, columnsAt(setup, frame)) };
  };
  /** @param {number} untilMs @param {number} frames @returns {boolean} whether the time was reached first */
  const run = (untilMs, frames) => {
    for (;;) {
      const progress = core.run(untilMs, Math.max(0, frames - core.status().frames));
      if (progress !== 'behind') return progress !== 'events';
    }
  };
  const first = core.locate({ at: 'opening' }) ?? 0;
  run(Number.MAX_SAFE_INTEGER, first);
  const start = at(first);
  if (setup.endMs === null || !run(setup.endMs, FRAMES_MAX)) return { '': start };
  const { frames, outcome } = core.status();
  const end = at(frames);
  const failure = core.locate({ at: 'failure' }) ?? outcome.frame;
  return { '': start, end, ...(failure === null ? {} : { 'first-failure': at(failure) }) };
}
