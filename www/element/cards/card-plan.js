/**
 * Asks the core what the card of a table shows, and adds what only the page knows: the columns of the reader and of the
 * home screen, and whether tables are headed by their steps. The strip, the printout, the viewer and the exports all
 * get their cards from here.
 */

import { pictureOf } from './card-picture.js';
import { namedFor } from '../table/columns.js';
import { withViolations } from '../failure/failures.js';
import { clockOf, isCounted } from '../scene.js';
import { violationAt } from '../failure/violation.js';
import { stepOf } from '../../run/play/step-number.js';
import { grouped } from '../../text/format.js';
import { cardColumns, indicesOf } from './card-columns.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/messages.js').Frame} Frame */
/** @typedef {import('./table-series.js').Table} Table */
/** @typedef {Pick<import('./table-series.js').Series, 'tables' | 'mainCount' | 'explanation'>} Tables */

/**
 * @param {Scene} scene
 * @param {Tables} series
 * @param {number} index
 * @param {boolean} hasPicture
 * @returns {import('../../viewer/cards/card.js').Card}
 */
export function cardOf(scene, series, index, hasPicture) {
  const { tables, mainCount, explanation } = series;
  const { lab, shown, model } = scene;
  const { setup } = lab;
  const table = tables[index] ?? { frame: 0, since: 0 };
  const { written } = table;
  /** @type {import('../../engine/messages.js').CardRequest} */
  const request = {
    since: table.since,
    frame: table.frame,
    headline: (written ?? table).headline,
    text: (written ?? table).text,
    storyFrames: written ? shown.written.map(({ frame }) => frame) : [],
    messageIds: written?.messages ?? [],
    ownColumns: indicesOf(setup, table.columns ?? []),
    sharedColumns: indicesOf(setup, (index < mainCount && explanation?.columns) || []),
    isMain: index < mainCount,
    isFailure: table.frame === explanation?.frame,
    isTurningPoint: Boolean(table.instead),
  };
  const frameSince = (/** @type {number} */ since) => withViolations(lab, lab.frame({ frame: table.frame, since }));
  const frame = frameSince(table.since);
  const plan = lab.card(request);
  const step = stepOf(table.frame, model.start);
  const stepLabel = step > 0 ? `Step ${grouped(step)}` : 'Start';
  const columns = namedFor(setup, shown, written);
  const ranks = cardColumns(setup, frame.rows, {
    ranked: plan.columns,
    required: plan.required,
    fixed: shown.home && !written ? Object.keys(shown.home.tables) : undefined,
    named: columns,
    choice: shown.columnChoice,
  });
  const { badge, sides, requests, caption, health } = plan;
  return {
    number: index + 1,
    when: showsSteps(scene) ? stepLabel : clockOf(lab)(timeOf(scene, table, frame)),
    badge,
    frame,
    rows: plan.since === frame.since ? null : frameSince(plan.since).rows,
    sides,
    columns: { ranks: [...ranks], named: columns, isWhole: Boolean(written) },
    picture: hasPicture ? pictureOf(scene, series, { table, plan, frame }) : null,
    requests,
    hasRequestLine: Boolean(requests || shown.home || lab.realTime),
    caption,
    mistake: table.instead ? { instead: table.instead, messages: table.messages ?? [] } : null,
    health,
  };
}

/** Whether the tables are headed by their steps. Once they have had times, they keep them. @param {Scene} scene */
export function showsSteps(scene) {
  const { series, seenTables } = scene.shown;
  const seen = seenTables.get(scene.model.status.branch);
  if (!series) return isCounted(scene);
  if (seen && series.tables.length > 0) seen.hasTimes ||= !isCounted(scene);
  return !seen?.hasTimes;
}

/** A deadline may expire long after the last step. @param {Scene} scene @param {Table} table @param {Frame} frame */
export function timeOf(scene, table, frame) {
  const violation = frame.mark === 'failure' ? violationAt(scene, frame) : null;
  return table.timeMs ?? (violation?.frame === frame.frame ? violation.summary?.timeMs : undefined) ?? frame.timeMs;
}
