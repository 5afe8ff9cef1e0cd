/**
 * Feeds Over time with the steps of a failure that no rule prevents. failures.js loads this with the first such failure.
 */

import { noteUsedColumns } from '../table/columns.js';
import { remedyAt } from './remedy.js';
import { isInteractive } from '../scene.js';
import { restOf, stateColumns, stepsState } from './steps-state.js';
import { violationAt } from './violation.js';
import { stepOf } from '../../run/play/step-number.js';
import { grouped } from '../../text/format.js';
import { placeWords, stepRows, withFailure } from '../../text/step-text.js';
import { fetchCss, lazySheet } from '../../viewer/css.js';
import { renderTable } from '../../viewer/table/parts-table.js';
import { drawnColumns } from '../../viewer/table/state.js';
import { renderSteps } from '../../view/failure/step-list.js';
import { addendumOf } from '../../view/failure/violation.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('../../engine/shapes.js').Explanation} Explanation */
/** @typedef {ReturnType<typeof prepare>} Prepared */

/** So many steps are replayed beforehand to find the widths of the columns, which then seldom change. */
const SAMPLES = 4;
/** With this much more width, a column has room for most changes on one line. */
const SPREAD_EM = 7;

const FIXED_HEAD = {
  title: 'The same run with your edit',
  summary: 'These are the steps of the failure that still happen, and the first that differs.',
};

export const loadStyle = lazySheet(() => fetchCss(import.meta.url, '../style/steps.css'));

/** @type {WeakMap<Explanation, Prepared>} */
const prepared = new WeakMap();

/** @param {Scene} scene @param {Explanation} explanation @param {CSSStyleSheet} sheet */
export function drawSteps(scene, explanation, sheet) {
  const { layout, model, shown, send } = scene;
  const root = /** @type {ShadowRoot} */ (layout.body.getRootNode());
  if (!root.adoptedStyleSheets.includes(sheet)) root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
  const edition = [model.status.branch, explanation.frame, ...shown.columnChoice, shown.computed, shown.named].join();
  const before = prepared.get(explanation);
  const known = before?.edition === edition ? before : prepare(scene, explanation, edition);
  prepared.set(explanation, known);
  const { rows, failed } = known;
  const now = model.status.frame;
  // During playback, a row stays selected until the next one is reached.
  const at = model.isPlaying ? (shown.series?.tables.findLast(({ frame }) => frame <= now)?.frame ?? now) : now;
  if (known.frame.frame !== at) known.frame = known.frameAt(at);
  const { frame } = known;
  const row = rows.find(({ step }) => step.frame === at);
  const actor = frame.rows.find(({ name }) => name === row?.step.node)?.node;
  const isFixed = shown.seenTables.get(model.status.branch)?.rows === explanation;
  renderSteps(
    layout.panes['over-time'],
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
      actor,
      links: linksOf(scene, explanation, isFixed ? null : failed),
      hasKeys: shown.hasKeys,
      edition,
      drawState(host) {
        drawState(host, scene, known);
        const part = /** @type {HTMLElement | null} */ (host.querySelector(`.part-table:has([data-node="${actor}"])`));
        return restOf(scene, frame, row?.step.node, drawnColumns(part ?? host));
      },
      onResize: scene.redraw,
    },
    send,
  );
}

/** @param {Scene} scene @param {Explanation} explanation @param {string} edition - identifies the columns */
function prepare({ lab, model, shown }, explanation, edition) {
  const { setup, frameAt } = stepsState(lab, explanation);
  const { steps } = explanation;
  const stride = Math.ceil(steps.length / SAMPLES);
  const earlier = steps.filter((_, index) => index % stride === 0).map(({ frame }) => frameAt(frame));
  const failed = frameAt(explanation.frame);
  const samples = [...earlier, failed];
  for (const frame of samples) noteUsedColumns({ shown, model: { frame } });
  const ranks = stateColumns(setup.columns, explanation, shown);
  return {
    edition,
    setup,
    frameAt,
    ranks,
    rows: stepRows(withFailure(explanation), model.start),
    failed,
    samples,
    frame: failed,
  };
}

/** @param {Scene} scene @param {Explanation} explanation @param {Frame} failed */
function headOf(scene, explanation, failed) {
  const { frame, headline, requirement, stepsSummary } = explanation;
  const violation = violationAt(scene, failed);
  const isInvariant = violation?.kind === 'invariant';
  const verdict = isInvariant ? `“${violation.title}” is violated` : 'An assertion fails';
  // A plug-in's property that only returns false has no sentence of its own.
  const repeatsTitle = isInvariant && headline === `“${violation.title}” does not hold`;
  const sentences = [!repeatsTitle && `${headline}.`, !isInvariant && requirement, stepsSummary].filter(Boolean);
  return {
    title: `${verdict} at step\u00a0${grouped(stepOf(frame, scene.model.start))}`,
    summary: sentences.join(' ') + (violation ? addendumOf({ ...violation, overdue: '' }) : ''),
  };
}

/** @param {Scene} scene @param {Explanation} explanation @param {Frame | null} failed */
function linksOf(scene, { frame, requests }, failed) {
  const { controls, isGuided } = scene.shown;
  /** @type {import('../../view/failure/step-list.js').Link[]} */
  const links = [];
  const remedy = failed && remedyAt(scene, failed, []);
  if (remedy?.action) links.push({ ...remedy.action, help: `${remedy.label}: ${remedy.words}` });
  if (requests && controls === 'full')
    links.push({ title: 'Client history', command: { do: 'follow-chain', failure: frame, frame, tab: 'clients' } });
  if (controls !== 'none' && !isGuided)
    links.push({ title: 'Columns', command: { do: 'column-menu' }, look: 'steps-columns' });
  links.push({ title: 'All tables', command: { do: 'all-tables' }, look: 'all-tables' });
  return links;
}

/** @param {HTMLElement} host @param {Scene} scene @param {Prepared} prepared */
function drawState(host, scene, { setup, frame, ranks, samples }) {
  const { model, shown, send } = scene;
  const step = stepOf(frame.frame, model.start);
  const caption = step > 0 ? `After step ${grouped(step)}` : 'Start state';
  const data = {
    setup,
    frame,
    caption,
    corner: caption,
    samples: () => samples,
    ranks,
    columns: shown.named,
    isNamed: shown.named.length > 0,
    choice: shown.columnChoice,
    isNarrow: true,
    spread: SPREAD_EM,
    isInteractive: isInteractive(scene),
  };
  renderTable(host, data, send);
}
