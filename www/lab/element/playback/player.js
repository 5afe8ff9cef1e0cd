/**
 * Starts and stops playback, and keeps the view state and the element's events in sync with it.
 */

import { aimAtPauses, dropAim } from './goal.js';
import { showsTrace } from '../scene.js';
import { note } from '../view-state.js';
import { isAssertionAt, isChanged, isScriptsRun, marksOf } from '../../run/time/marks.js';
import { nextStop, stopsOf } from '../../run/play/stops.js';
import { verdictOf } from '../../run/failure/verdict.js';

/** @import { Needs } from '../needs.js' */

const QUIET = 'No events are pending. Inject a fault, send a request, or go back.';

/** @param {Needs<'lab' | 'exclusive' | 'shown' | 'playback' | 'walk' | 'reflection' | 'emit'>} needs */
export function createPlayer({ lab, exclusive, shown, playback, walk, reflection, emit }) {
  const goal = { lab, exclusive, playback, shown };
  let isInterrupted = false;
  /** The cluster of a live card has paused, because it had nothing to do. */
  let isIdle = false;
  let hasEndedWorkers = false;

  function play() {
    if (playback.isPlaying()) return;
    isIdle = false;
    Object.assign(shown, { hasPlayed: true, isFollowing: true, logFrom: null, notice: null });
    playback.play();
    emit('lab-play', { speed: playback.speed() });
  }

  const onEnd = () => announceEnd({ lab, shown, emit, reflection });

  return {
    play,
    /** Plays up to the next pause condition or slide, or to the failure whose steps are shown. */
    async playOn() {
      const status = lab.status();
      const stops = stopsOf(shown, status);
      const rows = shown.series?.steps && !lab.realTime ? shown.series.explanation : null;
      if (shown.pauseOn || shown.pauses.size > 0) {
        await aimAtPauses(goal);
      } else if (stops.length > 0) {
        // Wrap around after the last slide.
        if (nextStop(stops, status.frame, 1) <= status.frame) return walk.seek(stops[0]?.frame ?? 0);
        playback.aim({ hits: stops, untilMs: Infinity });
      } else if (rows) {
        if (status.frame >= rows.frame) await walk.seek(Math.max(0, (rows.steps[0]?.frame ?? 0) - 1));
        playback.aim({ hits: lab.story(rows.frame, 1), untilMs: Infinity });
      }
      play();
    },
    /** @param {import('../../view/commands.js').Pause} pause @param {boolean} isOn */
    async pauseOn(pause, isOn) {
      if (isOn) shown.pauses.add(pause);
      else shown.pauses.delete(pause);
      if (!playback.isPlaying()) return;
      await aimAtPauses(goal);
      // Playback may have paused during the search.
      if (!playback.isPlaying()) dropAim(goal);
    },
    async finish() {
      await walk.finish();
      onEnd();
    },
    /** @param {import('../../run/play/playback.js').PauseCause} cause */
    onPause(cause) {
      emit('lab-pause', { cause });
      reflection.settle();
      dropAim(goal);
      if (cause === 'ended') onEnd();
      isIdle = cause === 'quiet' && Boolean(shown.series?.hasLiveCard);
      if (cause === 'quiet' && !isIdle) note(shown, showsTrace(lab) ? 'The trace ends here.' : QUIET);
    },
    /** An idle cluster has something to do again. */
    afterAction() {
      if (isIdle && shown.series?.isAtLiveCard) play();
    },
    /** Pauses a run that is out of sight, and terminates its workers. */
    async rest() {
      // A real-time cluster cannot wait. It runs until its recording is full.
      if (lab.realTime?.isRunning) return;
      isInterrupted = playback.isPlaying();
      if (isInterrupted) playback.pause('unseen');
      await exclusive(lab.rest);
    },
    /**
     * Terminates the workers of an embedded script once it has ended. The reader's next action starts them again.
     * @param {import('../../run/view-model.js').ViewModel} model
     */
    async restIfEnded({ isToRun, isPlaying, status }) {
      const isEnded = !isToRun || status.endMs === lab.setup.endMs;
      if (hasEndedWorkers || !isEnded || isPlaying || shown.isFramed || shown.isFree || shown.hasActions) return;
      hasEndedWorkers = true;
      await exclusive(lab.rest);
    },
    /** Resumes if `rest` interrupted playback. */
    wake() {
      if (isInterrupted) play();
      isInterrupted = false;
    },
  };
}

/** Reports the outcome of a scenario that has ended. @param {Needs<'lab' | 'shown' | 'emit' | 'reflection'>} needs */
function announceEnd({ lab, shown, emit, reflection }) {
  const { outcome, branch } = lab.status();
  const { properties } = lab.frame();
  emit('lab-ended', { outcome });
  const isScript = isScriptsRun({ branch }, shown.hasActions, marksOf(lab));
  const seen = { setup: lab.setup, outcome, now: properties, last: properties, isFree: false, isScript };
  const start = lab.startFrame();
  const more = {
    start,
    isChanged: isChanged(lab, marksOf(lab)),
    failure: lab.mainFailure(),
    isAssertionAt: (/** @type {number} */ at) => isAssertionAt(lab, at),
  };
  reflection.add(`End of the script: ${verdictOf({ ...seen, ...more }).words}.`);
  shown.isFollowing = true;
}
