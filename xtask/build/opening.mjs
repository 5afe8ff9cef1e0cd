// Prerenders the first frame of the lab page into its HTML, so that it shows before any script runs. The built core
// plays the introductory scenario, so the columns and the text match the element that later replaces the markup.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT, Stop } from '../shell.mjs';
import { readText } from './files.mjs';
import { allTours } from './tours.mjs';
import { columnsAt } from '../../www/element/columns.js';
import { FIRST_STEPS, STORY } from '../../www/page/catalog.js';
import { lessonHead } from '../../www/text/lessons.js';

/** The maximum number of events before the prerendered frame. */
const EVENTS_MAX = 1000;

/** The tour that the page opens with. */
export function firstTour() {
  const tour = allTours().find(({ id }) => id === FIRST_STEPS);
  if (!tour) throw new Stop(`There is no tour ${FIRST_STEPS}.`);
  return tour;
}

/**
 * @param {string} folder - contains the core and its glue
 * @returns {Promise<string>} the placeholder markup for the element
 */
export async function openingHtml(folder) {
  const { initSync, Core } = await import(pathToFileURL(path.join(folder, 'core.js')).href);
  initSync({ module: readFileSync(path.join(folder, 'core_bg.wasm')) });
  const script = readText(path.join(ROOT, 'tests', 'scenarios', `${STORY}.txt`));
  const core = new Core(script, undefined, false);
  core.run(0, EVENTS_MAX);
  return pageOf(core.setup(), core.frame());
}

/**
 * @param {import('../../www/engine/messages.js').Setup} setup
 * @param {import('../../www/engine/messages.js').Frame} frame
 */
function pageOf(setup, frame) {
  const tour = firstTour();
  const { chapters } = tour;
  const { course, count } = lessonHead(tour, `1 of ${chapters.length}`, 'course.html');
  const [step] = chapters;
  const columns = columnsAt(setup, frame, step?.columns);
  const heads = ['Node', ...columns.map((index) => setup.columns[index]?.title ?? '')];
  const rows = frame.rows.map(({ name, cells }) => {
    const values = columns.map((index) => `<td>${escaped(cells[index]?.text || '–')}</td>`);
    return `<tr><th scope="row">${escaped(name)}</th>${values.join('')}</tr>`;
  });
  return [
    '<div class="opening">',
    `<h2>${escaped(setup.title)}</h2>`,
    `<div class="guide"><p class="guide-head"><a class="guide-course" href="${course.href}">${course.text}</a><span>${count}</span></p>`,
    `<p class="guide-title">${escaped(step?.title ?? '')}</p>`,
    `<p class="guide-text">${escaped(step?.text ?? '').replace(/\*\*(.+?)\*\*/g, '<b>$1</b>')}</p>`,
    `<p class="guide-buttons"><button type="button" class="guide-go">${escaped(step?.button ?? '')}</button></p></div>`,
    '<div class="opening-table"><table>',
    `<caption>frame ${frame.frame} of ${frame.frame} · 0.00 s</caption>`,
    `<thead><tr>${heads.map((head) => `<th scope="col">${escaped(head)}</th>`).join('')}</tr></thead>`,
    `<tbody>${rows.join('')}</tbody>`,
    '</table>',
    `<p class="waiting"><span>Loading ${escaped(setup.protocol.title)} …</span> <span>Still loading. You can already read the table and the text.</span></p></div>`,
    '</div>',
    '<noscript><p>To continue, enable JavaScript: the lab simulates the five computers in this page.</p><style>.guide-go,.waiting{display:none}</style></noscript>',
  ].join('\n      ');
}

/** @param {string} text */
function escaped(text) {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
}
