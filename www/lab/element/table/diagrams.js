/**
 * Mounts a protocol's diagrams in the Now view. This module and its style are loaded only for protocols that have some.
 */

import { isSplit } from '../scene.js';
import { fetchCss, lazySheet } from '../../../viewer/css.js';
import { renderDiagrams } from '../../view/table/diagrams.js';
import { h } from '../../../viewer/dom.js';
import { cueScrolling } from '../../../viewer/parts/scroll-cue.js';

export const loadStyle = lazySheet(() => fetchCss(import.meta.url, '../style/diagrams.css'));

/**
 * Where the picture is beside the table, the first narrow diagram goes below it. The others go below the table.
 * @param {import('../scene.js').Scene} scene
 * @param {import('../../../viewer/shapes.js').Card} card
 * @param {CSSStyleSheet} sheet
 */
export function drawDiagrams({ lab, layout, shown }, card, sheet) {
  const isShown = lab.setup.appearance.hasDiagrams && shown.controls === 'full';
  if (shown.isSkimmed || !(isShown || layout.diagrams.firstChild)) return;
  const root = /** @type {ShadowRoot} */ (layout.body.getRootNode());
  if (root.adoptedStyleSheets?.includes(sheet) === false) root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
  const side = /** @type {HTMLElement} */ (
    layout.side.querySelector('.side-diagrams') ??
      layout.side.appendChild(cueScrolling(h('div', { class: 'side-diagrams' })))
  );
  const all = isShown ? lab.diagrams() : [];
  const narrow = all.filter(({ body }) => body.kind === 'phases' || body.kind === 'tree');
  const beside = isSplit(shown) && !shown.isPhone ? narrow.slice(0, 1) : [];
  const data = { rows: card.rows, indexPrefix: lab.setup.appearance.indexPrefix };
  renderDiagrams(layout.diagrams, { ...data, diagrams: all.filter((one) => !beside.includes(one)) });
  // The container may scroll, so it must be focusable.
  side.tabIndex = 0;
  renderDiagrams(side, { ...data, diagrams: beside });
}
