/**
 * Draws the bar below the run: Back, the time line, Forward, Play and the View menu.
 */

import { VIEWS } from '../layout.js';
import { frameOf, isInteractive, isOffered, isStill, isTimeless } from '../scene.js';
import { drawTimeline } from './timeline.js';
import { FOLLOW } from '../../run/play/playback.js';
import { stepOf } from '../../run/play/step-number.js';
import { stopsOf } from '../../run/play/stops.js';
import { SPEEDS, clock, grouped, rateWords, speedWords } from '../../text/format.js';
import { show } from '../../../viewer/dom.js';
import { renderPlayer } from '../../view/bar/player.js';
import { renderViewMenu } from '../../view/bar/view-menu.js';

/** @typedef {import('../scene.js').Scene} Scene */

/** @param {Scene} scene */
export function drawBar(scene) {
  const { lab, layout, shown, send, model } = scene;
  const { status, speed } = model;
  const { series, strip } = shown;
  // Even without controls, a reader must get from one card to the next.
  const hasPlayer = shown.controls !== 'none' || Boolean(series);
  show(layout.bar, hasPlayer || shown.notice !== null || !layout.labLink.hidden);
  if (!hasPlayer) return;
  const stops = stopsOf(shown, status);
  const isStrip = Boolean(series && !series.steps && layout.compare.hidden);
  const compared = layout.compare.hidden ? null : shown.compared;
  const lastStep = series?.steps && series.tables.at(-1)?.frame;
  // Each card has its own time.
  const [time, place] = isStrip ? ['', ''] : compared ? comparedWords(shown, compared) : clockWords(scene, stops);
  // Workers cannot wait, so the home screen's cluster goes on in the simulator.
  const isStopped = shown.home && lab.realTime?.presentMs(status) !== undefined;
  renderPlayer(
    layout.player,
    {
      isPlaying: model.isPlaying,
      isAtStart: isStrip ? strip.isAtStart : status.frame <= ((series?.steps ? series.tables : stops)[0]?.frame ?? 0),
      isAtEnd: isStrip ? strip.isAtEnd && !series?.canGoOn : status.frame >= (lastStep ?? Infinity),
      ...(compared && { isAtStart: compared.index === 0, isAtEnd: compared.index === compared.count - 1 }),
      isStrip,
      hasNow: isStrip && Boolean(series?.hasLiveCard),
      isAtNow: Boolean(series?.isAtLiveCard),
      pause: isStopped ? { do: 'real-time', what: 'stop' } : { do: 'pause' },
      unit: shown.unit,
      pace: speed === FOLLOW && model.isPlaying ? rateWords(model.rate) : '',
      time,
      place,
      hasPauses: shown.pauses.size > 0 || shown.pauseOn !== '',
      isStill: isStill(),
    },
    send,
  );
  if (layout.viewMenu.matches(':popover-open')) drawViewMenu(scene, stops.length > 0);
  drawTimeline(scene, stops);
}

/** The clock of a comparison. @param {Scene['shown']} shown @param {NonNullable<Scene['shown']['compared']>} moment */
function comparedWords({ steps }, { index, count, timeMs }) {
  const place = steps ? [`Step ${index + 1}`, `of ${count}`] : [clock(timeMs), `moment ${index + 1} of ${count}`];
  return /** @type {[string, string]} */ (place);
}

/** The two lines of the clock. @param {Scene} scene @param {import('../../run/play/stops.js').Stop[]} stops */
function clockWords(scene, stops) {
  const { lab, model } = scene;
  const { status, start } = model;
  const slide = stops.findIndex(({ frame }) => frame === status.frame) + 1;
  const planned = (status.branch === 0 && lab.setup.parsed.steps?.count) || 0;
  const [step, total] = [stepOf(status.frame, start), Math.max(planned, stepOf(status.frames, start))];
  const isCounted = start > 0 && status.timeMs <= (lab.setup.endMs ?? 0);
  const [time, place] =
    isCounted || isTimeless(scene)
      ? [`Step ${grouped(step)}`, `of ${grouped(total)}`]
      : [clock(model.nowMs), frameOf(scene)];
  return /** @type {const} */ ([time, slide > 0 ? `slide ${slide} of ${stops.length}` : place]);
}

/** @param {Scene} scene @param {boolean} hasStops */
function drawViewMenu(scene, hasStops) {
  const { lab, layout, shown, model, send } = scene;
  const { series, tab } = shown;
  const speeds = SPEEDS.includes(model.speed) ? SPEEDS : [...SPEEDS, model.speed].sort((a, b) => a - b);
  const listed = VIEWS.find(({ id }) => id === tab)?.partOf ?? tab;
  const otherTables = series?.mainCount ? 'All tables' : series?.hasSteps ? 'Show the steps' : 'Main tables';
  renderViewMenu(
    layout.viewMenu,
    {
      views: VIEWS.filter(({ id, partOf }) => !partOf && isOffered(lab, id)).map(({ id, title }) => ({
        id,
        title,
        isShown: id === listed,
      })),
      hasColumns: tab === 'state' || tab === 'over-time',
      otherTables: series?.hasMain ? otherTables : '',
      unit: series ? 'key' : shown.unit,
      speed: model.speed,
      speeds: speeds.map((value) => ({ value, words: speedWords(value) })),
      canPause: isInteractive(scene),
      isToRun: model.isToRun && !shown.isFree && !hasStops,
    },
    send,
  );
}
