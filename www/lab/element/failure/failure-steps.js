/**
 * Feeds the list beside the cards with the steps of a failure that no rule prevents. failures.js loads this with the first such failure.
 */

import { remedyAt } from './remedy.js';
import { violationAt } from './violation.js';
import { stepOf } from '../../run/play/step-number.js';
import { grouped } from '../../text/format.js';
import { placeWords, stepRows, withFailure } from '../../text/step-text.js';
import { fetchCss, lazySheet } from '../../../viewer/css.js';
import { renderSteps } from '../../view/failure/step-list.js';
import { addendumOf } from '../../view/failure/violation.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../../engine/shapes.js').Explanation} Explanation */
/** @typedef {{rows: ReturnType<typeof stepRows>, failed: Frame, frame: Frame}} Prepared */

const FIXED_HEAD = {
  title: 'The same run with your edit',
  summary: 'These are the steps of the failure that still happen, and the first that differs.',
};

export const loadStyle = lazySheet(() => fetchCss(import.meta.url, '../style/steps.css'));

/** @type {WeakMap<Explanation, Prepared>} */
const prepared = new WeakMap();

/** @param {Scene} scene @param {Explanation} explanation @param {CSSStyleSheet} sheet */
export function drawSteps(scene, explanation, sheet) {
  const { lab, layout, model, shown, send } = scene;
  const root = /** @type {ShadowRoot} */ (layout.body.getRootNode());
  if (!root.adoptedStyleSheets.includes(sheet)) root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
  const known = prepared.get(explanation) ?? prepare(scene, explanation);
  prepared.set(explanation, known);
  const { rows, failed } = known;
  const now = model.status.frame;
  // During playback, a row stays selected until the next one is reached.
  const at = model.isPlaying ? (shown.series?.tables.findLast(({ frame }) => frame <= now)?.frame ?? now) : now;
  if (known.frame.frame !== at) known.frame = lab.frame({ frame: at });
  const { frame } = known;
  const row = rows.find(({ step }) => step.frame === at);
  const isFixed = shown.seenTables.get(model.status.branch)?.failure === undefined;
  renderSteps(
    layout.steps,
    {
      ...(isFixed ? FIXED_HEAD : headOf(scene, explanation, failed)),
      rows,
      names: failed.rows.map(({ name }) => name),
      terms: explanation.reads.map(({ title }) => title),
      failure: isFixed ? undefined : explanation.frame,
      isAboutAnswers: explanation.requests !== undefined,
      frame: at,
      caption: row?.sentence ?? frame.sentence,
      aside: row ? placeWords(row.step.source) : 'This step has no row.',
      state: shown.named.length > 0 ? '' : stateOf(scene, frame, row?.step.node),
      links: linksOf(scene, explanation, isFixed ? null : failed),
      hasKeys: shown.hasKeys,
      onResize: scene.redraw,
    },
    send,
  );
}

/** @param {Scene} scene @param {Explanation} explanation @returns {Prepared} */
function prepare({ lab, model }, explanation) {
  const failed = lab.frame({ frame: explanation.frame });
  return { rows: stepRows(withFailure(explanation), model.start), failed, frame: failed };
}

/** A node's cells in a line. Its handler may have read any of them, and a card has room for few. @param {Scene} scene @param {Frame} frame @param {string | undefined} node */
function stateOf({ lab, shown }, frame, node) {
  const cells = frame.rows.find(({ name }) => name === node)?.cells ?? [];
  const parts = lab.setup.columns.flatMap(({ title, isDetail }, index) => {
    const isWanted = !isDetail && shown.columnChoice.get(index) !== false;
    return isWanted && cells[index]?.values.length ? [`${title} ${cells[index].text}`] : [];
  });
  return parts.length > 0 ? `Then at ${node}: ${parts.join(' · ')}` : '';
}

/** @param {Scene} scene @param {Explanation} explanation @param {Frame} failed */
function headOf(scene, explanation, failed) {
  const { frame, headline, requirement, stepsSummary } = explanation;
  const violation = violationAt(scene, failed);
  const isProperty = violation?.kind === 'property';
  const verdict = isProperty ? `“${violation.title}” is violated` : 'An assertion fails';
  // A plug-in's property that only returns false has no sentence of its own.
  const repeatsTitle = isProperty && headline === `“${violation.title}” does not hold`;
  const sentences = [!repeatsTitle && `${headline}.`, !isProperty && requirement, stepsSummary].filter(Boolean);
  return {
    title: `${verdict} at step\u00a0${grouped(stepOf(frame, scene.model.start))}`,
    summary: sentences.join(' ') + (violation ? addendumOf({ ...violation, overdue: '' }) : ''),
  };
}

/** @param {Scene} scene @param {Explanation} explanation @param {Frame | null} failed */
function linksOf(scene, { frame, requests }, failed) {
  const { controls } = scene.shown;
  /** @type {import('../../view/failure/step-list.js').Link[]} */
  const links = [];
  const remedy = failed && remedyAt(scene, failed, []);
  if (remedy?.action) links.push({ ...remedy.action, help: `${remedy.label}: ${remedy.words}` });
  if (requests && controls === 'full')
    links.push({ title: 'Client history', command: { do: 'follow-chain', failure: frame, frame, tab: 'clients' } });
  if (controls !== 'none') links.push({ title: 'Columns', command: { do: 'column-menu' }, look: 'steps-columns' });
  links.push({ title: 'All tables', command: { do: 'all-tables' }, look: 'all-tables' });
  return links;
}
