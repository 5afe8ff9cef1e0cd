/**
 * A plain table that the element shows until the lab has loaded.
 */

import { isOnDarkPage } from '../../../viewer/backdrop.js';
import { fetchCss, lazySheet } from '../../../viewer/css.js';

/** @typedef {import('../../text/tables.js').Cells & {title: string, sentence: string}} Preview */

/** An outline's script has not been validated, so it may name any number of nodes. */
const OUTLINE_ROWS_MAX = 25;

const loadStyle = lazySheet(() => fetchCss(import.meta.url, '../style/preview.css'));

/** @param {string} tag @param {...(Node | string)} children */
function make(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

/**
 * Whether to show a preview: the element opens with a table, and is not already showing the author's fallback figure, a
 * message or the lab.
 * @param {HTMLElement} host
 */
export function wantsPreview(host) {
  const isTable = ['', 'table'].includes(host.getAttribute('view') ?? '');
  const isFree = host.shadowRoot?.firstElementChild?.matches('slot, .outline') ?? false;
  return isTable && isFree && !host.querySelector('table, svg, img, video, :focus');
}

/**
 * Shows a table's headers and node names before its cells are known.
 * @param {HTMLElement} host
 * @param {import('../../engine/cores.js').Outline} outline
 * @param {AbortSignal} signal
 */
export function showOutline(host, { title, heads, nodes }, signal) {
  const rows = nodes.slice(0, OUTLINE_ROWS_MAX).map((name) => [name, ...heads.slice(1).map(() => '…')]);
  return show(host, { title, heads, rows, sentence: '' }, 'preview outline', 'The cluster is starting …', signal);
}

/** @param {HTMLElement} host @param {Preview} preview @param {AbortSignal} signal */
export function showPreview(host, preview, signal) {
  return show(host, preview, 'preview', 'Loading the controls …', signal);
}

/**
 * @param {HTMLElement} host
 * @param {Preview} preview
 * @param {string} className
 * @param {string} caption
 * @param {AbortSignal} signal
 */
async function show(host, preview, className, caption, signal) {
  // The lab opens without a preview if its style cannot be loaded.
  const sheet = await loadStyle().catch(() => null);
  if (!sheet || signal.aborted || !wantsPreview(host)) return;
  const root = /** @type {ShadowRoot} */ (host.shadowRoot);
  const head = (/** @type {string} */ text, scope = 'col') => Object.assign(make('th', text), { scope });
  const rows = preview.rows.map(([name = '', ...cells]) =>
    make('tr', head(name, 'row'), ...cells.map((text) => make('td', text || '–'))),
  );
  const table = make(
    'table',
    make('caption', caption),
    make('thead', make('tr', ...preview.heads.map((text) => head(text)))),
    make('tbody', ...rows),
  );
  const body = make('div', make('strong', preview.title), table, make('p', preview.sentence));
  body.className = className;
  body.toggleAttribute('data-dark', isOnDarkPage(host));
  root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
  root.replaceChildren(body);
}
