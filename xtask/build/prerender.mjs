// Prerenders the home screen into the page's HTML, so that it shows before any script runs. The built core starts the
// first protocol's nodes, so the table has their real state.

import { Stop } from '../shell.mjs';
import { allHomes } from './homes.mjs';
import { openModule } from './module-list.mjs';
import { allScenarios } from './scenarios.mjs';
import { columnsAt } from '../../www/lab/element/table/columns.js';
import { parserOf } from '../../www/lab/engine/script.js';

/** The maximum number of events before the prerendered frame. */
const EVENTS_MAX = 1000;
/** As many as a card of Over time has room for. */
const COLUMNS_MAX = 3;

/** @param {string} html - of the page */
export async function withPrerenderedHome(html) {
  const homes = allHomes();
  const [home] = homes;
  if (!home) throw new Stop('No protocol has a home.json.');
  const glue = await openModule('lab');
  const core = new glue.Core(home.script.join('\n'), '1', false);
  core.run(0, EVENTS_MAX);
  const setup = core.setup();
  setup.parsed = parserOf(glue).parseScript(setup.script);
  /** The markup of each empty part, by the end of its id. @type {Record<string, string[]>} */
  const parts = {
    data: [JSON.stringify(homes).replaceAll('<', '\\u003c')],
    library: [JSON.stringify(allScenarios().flatMap(({ id, story }) => (story ? id : [])))],
    tabs: homes.map(({ key, tab }) => `<a href="#home/${key}">${escaped(tab)}</a>`),
    stories: home.stories.map(({ title, about, href }) => {
      const address = href.startsWith('#') ? href : `../${href}`;
      return `<a href="${escaped(address)}" title="${escaped(about)}">${escaped(title)}</a>`;
    }),
  };
  return html
    .replace(/id="home-(\w+)"[^>]*>/g, (start, name) => start + (parts[name] ?? []).join(''))
    .replace(/<!-- prerendered -->[\s\S]*<!-- \/prerendered -->/, () => tableOf(setup, core.frame()));
}

/**
 * @param {import('../../www/lab/engine/messages.js').Setup} setup
 * @param {import('../../www/lab/engine/messages.js').Frame} frame
 */
function tableOf(setup, frame) {
  const columns = columnsAt(setup, frame, '').slice(0, COLUMNS_MAX);
  const heads = ['Node', ...columns.map((index) => setup.columns[index]?.title ?? '')];
  const rows = frame.rows.map(({ name, cells }) => {
    const values = columns.map((index) => `<td>${escaped(cells[index]?.text || '–')}</td>`);
    return `<tr><th scope="row">${escaped(name)}</th>${values.join('')}</tr>`;
  });
  return [
    `<div class="prerendered"><h2>${escaped(setup.title)}</h2><div class="prerendered-card"><table>`,
    '<caption>At the start</caption>',
    `<thead><tr>${heads.map((head) => `<th scope="col">${escaped(head)}</th>`).join('')}</tr></thead>`,
    `<tbody>${rows.join('')}</tbody>`,
    '</table>',
    `<p class="waiting"><span>Loading ${escaped(setup.protocol.title)} …</span> <span>Still loading.</span></p>`,
    '<noscript><p>To continue, enable JavaScript: the nodes run in this page.</p><style>.waiting{display:none}</style></noscript>',
    '</div></div>',
  ].join('\n      ');
}

/** @param {string} text */
function escaped(text) {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
}
