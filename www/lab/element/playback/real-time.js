/** The element's part in a real-time run: it keeps the lab up to date, and starts and stops the cluster. */

import { simulatorOnly } from './simulator-only.js';
import { note } from '../view-state.js';

/** @import { Needs } from '../needs.js' */

const TICK_MS = 100;
/** Each tick of a hidden element seeks to the present and back, and draws for nobody. */
const HIDDEN_TICK_MS = 3000;

/** @param {Needs<'host' | 'signal' | 'lab' | 'exclusive' | 'shown' | 'playback' | 'player' | 'drawing' | 'showError'>} needs */
export function createRealTime({ host, signal, lab, exclusive, shown, playback, player, drawing, showError }) {
  const watch = lab.realTime;

  async function tick() {
    if (!watch?.isRunning || signal.aborted) return;
    const { branch, branches } = lab.status();
    const notices = await watch.tick(playback.isLive() && branch === 0);
    if (signal.aborted) return;
    if (notices.length > 0) note(shown, notices.join(' '));
    if (!watch.isRunning && branch === 0) playback.pause('ended');
    if (notices.length > 0 || lab.status().branches[0]?.frames !== branches[0]?.frames) drawing.request();
    schedule();
  }

  function schedule() {
    const tickMs = host.hidden ? HIDDEN_TICK_MS : TICK_MS;
    setTimeout(() => exclusive(tick).catch(showError), Math.min(tickMs, watch?.idleMs() ?? tickMs));
  }

  async function present() {
    if (!watch?.isRunning) return;
    await exclusive(() => watch.toPresent());
    shown.branched = null;
    playback.jumped();
    player.play();
  }

  /** Opens a new real-time run of the shown story. */
  function start() {
    const script = (watch?.plan ?? lab.follower?.plan())?.story;
    const detail = { scenario: null, script, tour: null, realTime: true };
    // A page that keeps several runs cancels the event and opens the run itself.
    if (host.dispatchEvent(new CustomEvent('lab-open', { detail, bubbles: true, composed: true, cancelable: true })))
      Object.assign(host, {
        tour: null,
        frames: null,
        frame: null,
        startAt: null,
        rules: null,
        realTime: true,
        script,
      });
  }

  /** Keeps up with the cluster for as long as it runs. */
  function keepUp() {
    shown.restrict = lab.follower && simulatorOnly(lab.follower);
    schedule();
    // Playback pauses in a hidden tab, and the cluster does not.
    let wasPresent = false;
    const onPause = (/** @type {Event} */ event) => {
      wasPresent = /** @type {CustomEvent} */ (event).detail.cause === 'hidden' && Boolean(watch?.isAtPresent());
    };
    const onVisibility = () => {
      if (!document.hidden && wasPresent) present().catch(showError);
    };
    host.addEventListener('lab-pause', onPause, { signal });
    document.addEventListener('visibilitychange', onVisibility, { signal });
  }

  return {
    watch: keepUp,
    present,
    start,
    async stop() {
      playback.pause();
      await exclusive(() => watch?.stop());
    },
  };
}
