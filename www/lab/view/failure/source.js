/**
 * The Source view: one file with line numbers, in which the lines of the shown step are marked and annotated.
 */

import { h, icon, once, setAttribute } from '../../../viewer/dom.js';

/** @typedef {import('../../text/places.js').Place} Place */
/** @typedef {import('../../text/places.js').Mark} Mark */

/**
 * @typedef {object} SourceData
 * @property {import('../../text/places.js').Files} files
 * @property {string} file - the shown one
 * @property {number | null} line - the line to keep in view
 * @property {Place | undefined} lead - the place that the run's title names for the shown failure
 * @property {boolean} isTraced - that place is known to have broken a rule
 * @property {Mark[]} marks - of all files
 * @property {string} step - "Step 12"
 * @property {string} visit - the view scrolls to the line whenever this changes
 */

/** @typedef {{onFile: (file: string) => void, onClose: () => void}} SourceActions */

/** The line in view has this share of the view above it. */
const ABOVE_SHARE = 0.4;

/** A button that names a place. Its host handles the click. @param {Place} place */
export function placeButton({ file, line }) {
  const look = { type: 'button', class: 'link source-place', title: 'Show this line' };
  return h('button', { ...look, 'data-file': file, 'data-line': line, text: `${file}:${line}` });
}

/** @param {HTMLElement} host @param {SourceData} data @param {SourceActions} actions */
export function renderSource(host, data, actions) {
  if (!host.firstChild) build(host, data, actions);
  const { files, file, line, lead, isTraced, marks, step, visit } = data;
  const [head, summary, code] = /** @type {[HTMLElement, HTMLElement, HTMLElement]} */ ([...host.children]);
  const lines = /** @type {HTMLElement} */ (code.firstChild);
  /** @type {HTMLSelectElement} */ (head.querySelector('select')).value = file;
  setAttribute(code, 'aria-label', file);
  once(lines, file, () => {
    const texts = files.get(file) ?? [];
    lines.style.setProperty('--digits', String(String(texts.length).length));
    lines.replaceChildren();
    for (const [index, text] of texts.entries())
      lines.append(h('li', {}, h('span', { class: 'source-number', text: index + 1 }), h('code', { text })));
  });
  once(summary, JSON.stringify([step, lead, isTraced, marks]), () => {
    const places = marks.flatMap(({ place, notes }) => [
      ' ',
      notes.length === 0 ? 'caller\u00a0' : '',
      placeButton(place),
    ]);
    summary.replaceChildren(h('b', { text: marks.length === 0 ? `${step} names no line.` : `${step}:` }), ...places);
    if (lead) summary.prepend(h('b', { text: isTraced ? 'Traced to' : 'Shows at' }), ' ', placeButton(lead), ' ');
  });
  once(code, JSON.stringify([file, line, marks, visit]), () => {
    drawMarks(lines, data);
    const current = line === null ? undefined : lines.children[line - 1];
    if (current instanceof HTMLElement) code.scrollTop = current.offsetTop - ABOVE_SHARE * code.clientHeight;
  });
}

/** @param {HTMLElement} host @param {SourceData} data @param {SourceActions} actions */
function build(host, { files }, { onFile, onClose }) {
  const menu = h('select', { 'aria-label': 'File' }, ...[...files.keys()].map((name) => new Option(name, name)));
  menu.addEventListener('change', () => onFile(menu.value));
  const close = h('button', { type: 'button', class: 'quiet', 'aria-label': 'Close the source' }, icon('cross'));
  close.addEventListener('click', onClose);
  host.append(
    h('div', { class: 'source-head' }, h('h3', { text: 'Source' }), menu, close),
    h('p', { class: 'source-step' }),
    h('div', { class: 'source-code', role: 'region', tabindex: 0 }, h('ol')),
  );
}

/** @param {HTMLElement} lines @param {SourceData} data */
function drawMarks(lines, { file, line, marks }) {
  for (const note of lines.querySelectorAll('.source-note')) note.remove();
  for (const marked of lines.querySelectorAll('li[class], li[aria-current]')) {
    marked.removeAttribute('class');
    marked.removeAttribute('aria-current');
  }
  if (line !== null) lines.children[line - 1]?.setAttribute('aria-current', 'location');
  for (const { place, notes, callees } of marks.filter(({ place }) => place.file === file)) {
    const item = lines.children[place.line - 1];
    item?.setAttribute('class', notes.length > 0 ? 'is-named' : 'is-caller');
    item?.append(
      ...notes.map((text) => h('p', { class: 'source-note', text })),
      ...callees.map((callee) => h('p', { class: 'source-note' }, 'The caller of ', placeButton(callee))),
    );
  }
}
