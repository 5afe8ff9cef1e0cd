/**
 * Draws the visible parts of the layout from a scene. Nothing here changes the lab.
 */

import { withoutFrameNumber } from '../engine/script-text.js';
import { drawBar } from './playback/bar.js';
import { VIEWS, arrange } from './layout.js';
import { loadedDetails, loadedPanes, loadedTools } from './load-parts.js';
import { clockOf, hasTools, isEmbeddedStory, isInteractive, isSplit, isTimeless } from './scene.js';
import { drawPicture, drawTable } from './table/table.js';
import { violationAt, withoutRepeats } from './failure/violation.js';
import { isAssertionAt, isChanged, isScriptsRun, mainFailureOf } from '../run/time/marks.js';
import { stepOf } from '../run/play/step-number.js';
import { fixedTitle } from '../run/failure/fixed-title.js';
import { verdictOf } from '../run/failure/verdict.js';
import { button, h, icon, keep, setAttribute, setText, show } from '../../viewer/dom.js';
import { renderCaption } from '../../viewer/cards/caption.js';
import { needsHelp, renderHealthBadge, renderHealthReason } from '../../viewer/cards/health.js';
import { renderOutcome } from '../view/outcome.js';
import { renderStory } from '../view/table/story.js';
import { renderViolation } from '../view/failure/violation.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../view/failure/violation.js').Violation} Violation */

/** A table with at most this many rows takes priority over its caption for space. */
const FEW_ROWS = 7;

/** @param {Scene} scene */
export function drawScene(scene) {
  const { layout, model, shown } = scene;
  for (const part of [layout.outcome, layout.story, layout.main, layout.bar]) part.dataset['moment'] = model.id;
  const violation = violationAt(scene, model.frame);
  shown.failure = loadedPanes()?.chooseFailure(scene, violation);
  loadedPanes()?.drawExplanation(scene, shown.isExplained && !shown.series?.steps ? shown.failure : undefined);
  drawFrame(scene);
  drawNotice(scene);
  drawHead(scene);
  drawStory(scene, violation);
  for (const { id } of VIEWS) show(layout.panes[id], id === shown.tab || (id === 'picture' && isSplit(shown)));
  show(layout.steps, Boolean(shown.series?.steps));
  shown.drawSource?.(scene);
  const panes = { 'over-time': loadedPanes()?.drawOverTime, ...loadedDetails()?.PANES };
  ({ state: drawTable, picture: drawPicture, ...panes })[shown.tab]?.(scene);
  if (isSplit(shown) && !isPictureHeld(scene)) drawPicture(scene);
  drawBar(scene);
  loadedPanes()?.drawMode(scene);
  loadedDetails()?.drawColumnMenu(scene);
  loadedDetails()?.drawEventTabs(scene);
  if (shown.controls === 'full') loadedTools()?.drawTools(scene);
  shown.restrict?.(scene);
  shown.onDraw?.();
  shown.onGoalDraw?.();
}

/**
 * The picture is expensive to draw, so beside the table it is not updated during fast scrubbing.
 * @param {Pick<Scene, 'shown'>} scene
 */
function isPictureHeld({ shown }) {
  return shown.isSkimmed && isSplit(shown);
}

/** Sets the data attributes that the CSS layout depends on. @param {Scene} scene */
function drawFrame(scene) {
  const { layout, shown, model } = scene;
  const { body } = layout;
  setAttribute(body, 'data-view', shown.tab);
  setAttribute(body, 'data-split', isSplit(shown));
  setAttribute(body, 'data-tools', hasTools(shown));
  setAttribute(body, 'data-explained', !layout.explanation.hidden);
  setAttribute(body, 'data-steps', Boolean(shown.series?.steps));
  setAttribute(body, 'data-few', shown.rowsMax <= FEW_ROWS);
  setAttribute(body, 'data-written', isEmbeddedStory(scene));
  setAttribute(body, 'data-free', shown.isFree);
  setAttribute(body, 'data-skimmed', shown.isSkimmed);
  setAttribute(body, 'data-picture-held', isPictureHeld({ shown }));
  setAttribute(body, 'data-untouched', model.isUntouched);
  arrange(layout, shown.controls === 'full');
}

/** @param {Scene} scene */
function drawHead({ lab, layout, model, shown, send }) {
  const { status, frame, last } = model;
  const verdict = verdictOf({
    setup: lab.setup,
    outcome: status.outcome,
    now: frame.properties,
    last,
    start: model.start,
    isFree: shown.isFree,
    isScript: isScriptsRun(status, shown.hasActions, model.marks),
    isChanged: isChanged(lab, model.marks),
    failure: mainFailureOf(lab, model.marks),
    isAssertionAt: (at) => isAssertionAt(lab, at),
  });
  setText(layout.title, (verdict.status === 'holds' && fixedTitle(lab, model)) || lab.setup.title);
  shown.verdicts.set(status.branch, verdict.status);
  renderOutcome(layout.outcome, verdict, send);
}

/** @param {Scene} scene */
function drawNotice({ layout, shown, send }) {
  keep(
    layout.notices,
    shown.notice ? [shown.notice] : [],
    (notice) => notice.id,
    (notice) =>
      h(
        'p',
        { class: `notice ${notice.kind}`, role: notice.kind === 'error' ? 'alert' : 'status' },
        h('span', { text: notice.words }),
        notice.next ? button(send, notice.next.command, { class: 'link', text: notice.next.words }) : null,
        button(
          send,
          { do: 'dismiss', notice: notice.id },
          { class: 'quiet', 'aria-label': 'Dismiss this notice' },
          icon('cross'),
        ),
      ),
  );
  show(layout.notices, shown.notice !== null);
}

/** @param {Scene} scene @param {Violation | null} violation */
function drawStory(scene, violation) {
  const { layout, model, shown, send } = scene;
  const { narrated, frame, caption } = model;
  const { verb, subject } = scene.lab.parseAction(narrated.line);
  const hosts = renderStory(
    layout.story,
    {
      narrated: { ...narrated, reasons: narrated.reasons.map(withoutFrameNumber) },
      start: model.start,
      isSkimmed: shown.isSkimmed || shown.tab === 'over-time',
      hasWhy: hasWhy(scene, violation),
      struck: shown.struck.get(model.status.branch) ?? null,
      branched: shown.branched,
      hasDetails: shown.controls === 'full',
      // The start of the script's own nodes is not an action that anybody has taken.
      isInteractive: isInteractive(scene) && !(verb === 'spawn' && scene.lab.setup.cast.includes(subject)),
    },
    send,
  );
  // Each card has its own caption and status.
  if (shown.tab === 'over-time') return show(layout.health, false);
  const names = frame.rows.map(({ name }) => name);
  // An embed keeps the whole caption, which is that of the static figure it replaces.
  const brief = violation && shown.controls === 'full' ? withoutRepeats(caption, violation) : caption;
  renderCaption(hosts.caption, {
    caption: brief,
    names,
    since: captionLabel(scene),
    hasEvents: shown.controls !== 'none',
  });
  // A violation matters more.
  const health = violation ? null : scene.lab.health(frame.frame);
  renderHealthBadge(layout.health, health?.isStarting ? null : health);
  renderHealthReason(hosts.health, needsHelp(health) ? health : null, names);
  // Where the explanation is beside the table, it says the same.
  const isRepeated = !layout.explanation.hidden && (shown.isWide || shown.controls !== 'full');
  renderViolation(hosts.violation, { violation: isRepeated ? null : violation, names }, send);
  setAttribute(hosts.violation, 'data-narrated', violation?.words.startsWith(`${caption.headline}.`));
}

/** The line above the caption, which says what it and the table's marks are compared with. @param {Scene} scene */
function captionLabel(scene) {
  const { caption, frame, isSinceTable } = scene.model;
  if (caption.steps === 0) return frame.frame === 0 ? 'At the start' : 'At this step';
  if (caption.steps === frame.frame) return 'Since the start';
  if (isTimeless(scene)) return `Since step ${stepOf(frame.since, scene.model.start)}`;
  const when = clockOf(scene.lab)(caption.sinceMs);
  if (isSinceTable) return `Since the previous table, at ${when}`;
  return caption.steps === 1 ? `Since the previous step, at ${when}` : `Since ${when}`;
}

/**
 * Whether to offer the explanation of a run that fails. A violation has its own link to it.
 * @param {Scene} scene
 * @param {Violation | null} violation
 */
function hasWhy({ lab, layout, shown, model }, violation) {
  if (shown.controls === 'none' || shown.isSkimmed) return false;
  if (violation || !layout.explanation.hidden) return false;
  const isBroken = !shown.isFree && model.status.outcome.status === 'broken' && !isChanged(lab, model.marks);
  return isBroken && mainFailureOf(lab, model.marks) !== undefined;
}
