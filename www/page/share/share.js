/**
 * The Share menu, loaded on first use: links, the embed dialog, cards, pictures, slides and exports.
 */

import { cardsOf } from '../../lab/element/cards/deck.js';
import { withJournal } from '../../lab/run/saved/journal.js';
import { freshColumns, noteUsedColumns, shownColumns } from '../../lab/element/table/columns.js';
import { clockOf, showsTrace, nameOf } from '../../lab/element/scene.js';
import { writeItf } from '../../lab/engine/checker.js';
import { captureRun } from '../../lab/run/saved/capture.js';
import { linkAt } from '../../lab/run/saved/link.js';
import { sourceWords } from '../../lab/run/plugin-code.js';
import { cellsOf } from '../../lab/text/tables.js';
import { h } from '../../viewer/dom.js';
import { chosenColumns, exportedLink, figureOfMoment, figureOfRun, sceneOf } from './cards.js';
import { openEmbed } from './embed.js';
import { DIAGRAM, csvOf, jsonLinesOf, keyMomentsOf, mermaidOf, shiVizOf } from './export-run.js';
import { slidesFile } from './slides.js';

/** A scenario is recorded up to this frame when the user chooses among its moments. */
const AHEAD_MAX = 300;

/** @typedef {import('../../lab/element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../../lab/engine/messages.js').Lab} Lab */
/** @typedef {import('./export-run.js').Excerpt} Excerpt */
/** @typedef {import('../../lab/run/saved/journal.js').JournalledLab} JournalledLab */

const PICTURE_MESSAGES = 80;
/** Of a title, in a file's name. */
const NAME_CHARS_MAX = 60;

/**
 * @typedef {object} Page
 * @property {() => ConsensusLab} shown
 * @property {() => string} scenario - the current scenario's id, or '' if the run was modified
 * @property {() => import('../lessons/lessons.js').InLesson | null} lesson
 * @property {(text: string) => Promise<boolean>} copy
 * @property {() => Promise<void>} copyLink
 * @property {(words: string) => void} notify
 * @property {() => string} address - a URL for the run that is short enough to type from a printout
 * @property {() => void} present
 */

/**
 * The columns that the table shows at any of these frames.
 * @param {Lab} lab
 * @param {import('../../lab/engine/messages.js').Frame[]} frames
 */
function columnsOf(lab, frames) {
  const shown = freshColumns();
  const scenes = frames.map((frame) => /** @type {any} */ ({ lab, model: { frame }, shown }));
  scenes.forEach(noteUsedColumns);
  return [...new Set(scenes.flatMap((scene) => shownColumns(scene)))].sort((a, b) => a - b);
}

/**
 * Converts a frame to the figure renderer's input format.
 * @param {Lab} lab
 * @param {import('../../lab/engine/messages.js').Frame} frame
 * @param {import('../../lab/engine/messages.js').Message[]} messages
 */
function snapshotOf({ setup }, frame, messages) {
  return { ...frame, columns: setup.columns, messages, story: [] };
}

/** The data about the current frame that all export formats share. @param {ConsensusLab} element */
async function momentOf(element) {
  const lab = await element.ready;
  const frame = lab.frame();
  return {
    lab,
    frame,
    title: frame.branch === 0 ? lab.setup.title : `${lab.setup.title} (branch “${nameOf(lab.status(), frame.branch)}”)`,
    words: `${clockOf(lab)(frame.timeMs)}: ${frame.sentence}`,
  };
}

/**
 * Imported on first use: lessons and the checker are bundled with this file, and must not wait for the editor's module.
 * @type {typeof import('../../lab/engine/editor.js').render}
 */
const render = async (use) => (await import('../../lab/engine/editor.js')).render(use);

/** @typedef {(element: ConsensusLab) => Promise<import('./cards.js').Figure>} Choose */

/** The shown step as one card, with the columns of the table. @type {Choose} */
async function figureOfTable(element) {
  const lab = await element.ready;
  return figureOfMoment(element, columnsOf(lab, [lab.frame()]));
}

/** The reader of an exported figure is meant to get the figure, and no source. @param {ConsensusLab} element */
const plainLink = (element) => exportedLink(element, { source: false });

/** @param {ConsensusLab} element @param {Choose} choose */
async function markdown(element, choose) {
  const figure = await choose(element);
  const text = await render(({ cardsMarkdown }) => cardsMarkdown(figure));
  const link = await plainLink(element);
  return link ? `${text}\n[Open this moment](${link})\n` : text;
}

/** @param {ConsensusLab} element @param {Choose} choose */
async function html(element, choose) {
  const figure = await choose(element);
  return render(({ cardsHtml }) => cardsHtml(figure));
}

/** @param {import('../../lab/text/tables.js').Cells} cells */
function toHtml(cells) {
  return render(({ tableHtml }) => tableHtml(cells));
}

/** Exports the whole branch as ITF, with one state per frame. @param {ConsensusLab} element */
async function itf(element) {
  const lab = await element.ready;
  return writeItf({ script: element.script, frames: lab.status().frames, core: lab.setup.core });
}

/** The file that the page and `consensus-lab run` open again. @param {ConsensusLab} element */
async function savedRun(element) {
  await element.pause();
  const lab = /** @type {JournalledLab} */ (await element.ready);
  const written = captureRun(lab, {
    isFree: element.isFree,
    address: '',
    ...element.shownView,
    cards: element.keptCards,
  });
  if ('error' in written) throw new Error(`This run cannot be saved: ${written.error}.`);
  return written.text;
}

/** @param {Page} page */
async function embed({ shown, scenario, lesson: ownLesson, copy }) {
  const element = shown();
  await element.pause();
  const lab = await element.ready;
  const lesson = ownLesson();
  const address = lesson?.id ? element.dataset['address'] : undefined;
  const link = async () => (address ? new URL(address, location.href).href : exportedLink(element));
  const source = new URL('../element.js', location.href).href;
  const script = lesson?.text || element.script;
  const run = {
    title: lab.setup.title,
    source,
    scenario: scenario(),
    script,
    tour: address?.slice(1),
    isLesson: lesson !== null,
  };
  const figureOf = async (/** @type {Lab} */ from, /** @type {number} */ at) => {
    const frame = from.frame({ frame: at });
    const table = await toHtml(cellsOf(from.setup, frame, columnsOf(from, [frame])));
    const fingerprint = from.fingerprint(frame.branch, frame.frame);
    return { frame: at, table, link: address ? await link() : await linkAt(await link(), { frame: at, fingerprint }) };
  };
  const scene = await sceneOf(element);
  const { tab, series, home, columnChoice, computed } = scene.shown;
  const columns = chosenColumns(scene);
  const isAsWritten = series?.tables.every(({ written }) => written) && columnChoice.size + computed.length === 0;
  const needsLink = tab === 'over-time' && scene.layout.compare.hidden && !lesson && !isAsWritten;
  await openEmbed({
    lab,
    tab,
    series: (tab === 'over-time' && series) || undefined,
    columns,
    // Only the lab's page knows the columns of a home cluster.
    linked: { link: needsLink ? await link() : '', columns: home ? columns.join() : '' },
    cardsIn: (own, tables) =>
      cardsOf(own ? { ...scene, lab: withJournal(own) } : scene, tables, [...tables.tables.keys()]),
    run,
    figureOf,
    cardsOf: (preview) => html(preview, figureOfRun),
    recordAhead,
    copy,
    save: (ending, blob) => save(fileName(element, ending), blob),
  });
}

/** Draws the shown moment as SVG. @typedef {(element: ConsensusLab, address: string) => Promise<string>} Draw */

/** @param {Choose} choose @returns {Draw} */
const cards = (choose) => async (element, address) => {
  const figure = await choose(element);
  return render(({ cardsSvg }) => cardsSvg({ ...figure, notes: [...figure.notes, address] }));
};

/** The key moments as sentences, one per line. @param {ConsensusLab} element */
async function sentences(element) {
  const lab = await element.ready;
  const lines = (await keyMomentsOf(lab)).map(({ timeMs, sentence }) => `${clockOf(lab)(timeMs)}: ${sentence}\n`);
  return `${lab.setup.title}\n\n${lines.join('')}`;
}

/** @type {Draw} */
async function picture(element, address) {
  const { lab, frame, title, words } = await momentOf(element);
  const snapshot = snapshotOf(lab, frame, lab.messages(PICTURE_MESSAGES));
  return render(({ pictureSvg }) => pictureSvg(snapshot, { title, caption: words, url: address }));
}

/** @type {Draw} */
async function spaceTime(element, address) {
  const { lab, frame, title, words } = await momentOf(element);
  const from = Math.max(1, frame.frame - DIAGRAM.frames + 1);
  const story = lab.story(from, frame.frame - from + 1);
  const snapshot = { ...frame, messages: lab.messages(DIAGRAM.messages), story };
  return render(({ spaceTimeSvg }) => spaceTimeSvg(snapshot, { title, caption: words, url: address }));
}

/** @param {string} svg */
const svgBlob = (svg) => new Blob([svg], { type: 'image/svg+xml' });

/**
 * Rasterizes an SVG at 2× resolution.
 * @param {string} svg
 * @returns {Promise<Blob>}
 */
async function toPng(svg) {
  const image = new Image();
  const address = URL.createObjectURL(svgBlob(svg));
  try {
    image.src = address;
    await image.decode();
    const canvas = document.createElement('canvas');
    Object.assign(canvas, { width: image.naturalWidth * 2, height: image.naturalHeight * 2 });
    canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
    return await new Promise((done, fail) =>
      canvas.toBlob((blob) => (blob ? done(blob) : fail(new Error('The picture could not be made.'))), 'image/png'),
    );
  } finally {
    URL.revokeObjectURL(address);
  }
}

/** @param {string} name @param {Blob} blob */
function save(name, blob) {
  const link = h('a', { href: URL.createObjectURL(blob), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 1000);
}

/** A file name derived from the run's title and frame. @param {ConsensusLab} element @param {string} ending */
function fileName(element, ending) {
  const words = (element.lab?.setup.title ?? '').toLowerCase().match(/[\p{L}\p{M}\p{N}_]+/gu) ?? ['run'];
  return `${[...words.join('-')].slice(0, NAME_CHARS_MAX).join('')}-${element.frame}.${ending}`;
}

/**
 * Saves a file that may cover only part of the run, and says so if it does.
 * @param {Page} page
 * @param {string} ending
 * @param {(lab: Lab) => Excerpt | Promise<Excerpt>} make
 */
async function saveExcerpt({ shown, notify }, ending, make) {
  const lab = await shown().ready;
  const { text, from, to } = await make(lab);
  save(fileName(shown(), ending), new Blob([text], { type: 'text/plain' }));
  const { frames } = lab.status();
  if (from > 1 || to < frames) notify(`Saved steps ${Math.min(from, to)} to ${to} of ${frames}.`);
}

/**
 * @param {HTMLElement} container - the menu's container
 * @param {Page} page
 */
export function fillShare(container, page) {
  const { shown, copy, notify } = page;
  const { lab } = shown();
  // Browsers allow a clipboard write only shortly after the click, so load early. A failed load is retried on use.
  render(() => {}).catch(() => {});
  const isOurs = lab === null || !showsTrace(lab);
  const source = sourceWords(lab?.setup);
  /** @param {string} words @param {() => Promise<unknown> | unknown} go */
  const entry = (words, go) => {
    const button = h('button', { type: 'button', text: words });
    button.addEventListener('click', async () => {
      container.hidePopover();
      try {
        await go();
      } catch (error) {
        notify(error instanceof Error ? error.message : String(error));
      }
    });
    return button;
  };
  const copies = (/** @type {string} */ what, /** @type {Choose} */ choose, noun = '') =>
    Object.entries({ Markdown: markdown, HTML: html }).map(([format, write]) =>
      entry(format + noun, async () => {
        const isCopied = await copy(await write(shown(), choose));
        notify(isCopied ? `Copied ${what} as ${format}.` : 'Not copied: the browser denied access to the clipboard.');
      }),
    );
  const images = (/** @type {Draw} */ draw) => [
    entry('SVG', async () => save(fileName(shown(), 'svg'), svgBlob(await draw(shown(), page.address())))),
    entry('PNG', async () => save(fileName(shown(), 'png'), await toPng(await draw(shown(), page.address())))),
  ];
  const text =
    (/** @type {string} */ ending, /** @type {(element: ConsensusLab) => Promise<string>} */ make) => async () =>
      save(fileName(shown(), ending), new Blob([await make(shown())], { type: 'text/plain' }));
  const group = (/** @type {string} */ title, /** @type {HTMLElement[]} */ ...buttons) =>
    h('div', { role: 'group', 'aria-label': title }, h('h2', { text: title }), ...buttons);
  const exports = h(
    'details',
    { open: container.querySelector('details')?.open },
    h('summary', { text: 'Export' }),
    group('Copy the tables', ...copies('the tables', figureOfRun)),
    group('Save the tables', ...images(cards(figureOfRun))),
    group('Copy this table', ...copies('the table', figureOfTable, ' table')),
    group(
      'Slides and paper',
      entry('Slides (HTML)', async () => {
        const element = shown();
        const link = element.dataset['address'] ? page.address() : await plainLink(element);
        save(fileName(element, 'html'), new Blob([await slidesFile(element, link)], { type: 'text/html' }));
      }),
      entry('Print', () => window.print()),
    ),
    group('Save this table', ...images(cards(figureOfTable))),
    group('Save the picture', ...images(picture)),
    group('Save the space-time diagram', ...images(spaceTime)),
    group(
      'Save the whole run',
      ...(isOurs ? [entry(`Run with all branches${source ? ' and the source' : ''}`, text('run.txt', savedRun))] : []),
      entry('Table (CSV)', async () => save(fileName(shown(), 'csv'), await csvOf(await shown().ready))),
      entry('Sentences', text('story.txt', sentences)),
      entry('JSON lines', async () => save(fileName(shown(), 'jsonl'), await jsonLinesOf(await shown().ready))),
      ...(isOurs ? [entry('Trace for Quint and Apalache (ITF)', text('itf.json', itf))] : []),
      entry(
        isOurs ? 'Script' : 'What was read of the file',
        text(isOurs ? 'txt' : 'json', async ({ script }) => script),
      ),
    ),
    group(
      'Save the messages',
      entry('Log for ShiViz', () => saveExcerpt(page, 'shiviz.log', shiVizOf)),
      entry('Sequence diagram (Mermaid)', () => saveExcerpt(page, 'mmd', mermaidOf)),
    ),
  );
  container.replaceChildren(
    group(
      `Share this ${subjectOf(shown())}`,
      Object.assign(entry('Copy link', page.copyLink), { id: 'share', className: 'main-button' }),
      entry('Embed …', () => embed(page)),
      entry('Present (p)', page.present),
      ...(source ? [h('p', { id: 'share-source', text: `The link and the embed contain ${source}.` })] : []),
    ),
    exports,
  );
}

/** What a copied link opens. @param {ConsensusLab} element */
function subjectOf({ dataset }) {
  if (!dataset['address']) return 'moment';
  return 'story' in dataset ? 'story' : 'table';
}

/**
 * Records the rest of a scenario, so that its moments can be chosen. The current frame is unchanged.
 * @param {ConsensusLab} element
 */
async function recordAhead(element) {
  await element.pause();
  const lab = await element.ready;
  const { frame, frames } = lab.status();
  if (element.isFree || showsTrace(lab) || lab.setup.endMs === null || frames >= AHEAD_MAX) return lab;
  await lab.advance({ untilMs: lab.setup.endMs, eventsMax: AHEAD_MAX - frames });
  await element.seek(frame);
  return lab;
}
