/** Keeps the home screen's cluster going: on real workers if it can, and in the simulator otherwise. */

import { EngineError } from '../../lab/engine/engine-error.js';
import { sendCommand } from '../../lab/view/send-command.js';

/** @typedef {import('../../lab/run/saved/journal.js').JournalledLab} Lab */
/** @typedef {'real' | 'no-workers' | 'continued' | 'branch'} Mode */

/** The cluster is stopped here, before its recording is full. That takes Raft about half an hour. */
const FRAMES_MAX = 18_000;
/** Behind another run, the workers go on for this long. The cluster then waits, and continues in the simulator. */
const AWAY_MAX_MS = 5 * 60_000;

export class HomeCluster {
  /** @type {Mode} */
  #mode = 'real';
  #awayTimer = 0;
  /** The visitor has used a control, and may be looking at something. */
  #isTouched = false;

  /** @param {import('../../lab/element.js').ConsensusLab} element - has not opened yet @param {import('../../lab/element/actions/declared-offers.js').Home} home */
  constructor(element, home) {
    this.element = element;
    this.home = home;
    element.realTime = true;
    element.setAttribute('speed', '1');
    // A long run is replayed much sooner without workers.
    if (element.past) element.engine = 'in-page';
    for (const type of ['pointerdown', 'keydown', 'wheel', 'lab-tool'])
      element.addEventListener(type, () => (this.#isTouched = true), { passive: true });
    element.addEventListener('lab-ready', () => void this.toPresent());
    element.addEventListener('lab-error', () => element.ready.catch((error) => this.#simulateAfter(error)));
    // This opens the element without waiting for a layout. It reports its own errors.
    element.play().catch(() => {});
  }

  /** Real workers cannot take up a run again, so one that was stopped or reloaded is `continued`. @returns {Mode} */
  get mode() {
    const { lab } = this;
    if (this.#mode !== 'real' || !lab) return this.#mode;
    if (!lab.realTime?.isRunning) return 'continued';
    return lab.realTime.presentMs(lab.status()) === undefined ? 'branch' : 'real';
  }

  get lab() {
    return /** @type {Lab | null} */ (this.element.lab);
  }

  /** @param {unknown} error - why the run has not opened */
  #simulateAfter(error) {
    // The simulator needs the same core, and the element offers to load that again.
    if (error instanceof EngineError || !this.element.realTime) return;
    this.#mode = 'no-workers';
    Object.assign(this.element, { realTime: false, engine: 'in-page' });
  }

  /** Whether it has stopped for good. */
  isOver() {
    return (this.lab?.status().frames ?? 0) >= FRAMES_MAX;
  }

  /** Whether the visitor has acted on it. */
  isChanged() {
    const { lab, element } = this;
    // The element counts any recording as changed.
    return lab?.realTime ? lab.realTime.hasActed || lab.actions().length > 0 : element.hasActions;
  }

  /** Another run is shown. */
  leave() {
    clearTimeout(this.#awayTimer);
    this.#awayTimer = window.setTimeout(() => this.element.hidden && void this.stop(), AWAY_MAX_MS);
  }

  /** Shows the latest step of the shown branch, and plays on from there. */
  async toPresent() {
    const { element, lab } = this;
    if (!lab) return;
    if (lab.realTime?.isRunning && lab.status().branch === 0)
      return sendCommand(element, { do: 'real-time', what: 'present' });
    await sendCommand(element, { do: 'seek', frame: Number.MAX_SAFE_INTEGER });
    await sendCommand(element, { do: 'play' });
  }

  /** Whether a new cluster should take its place. One that the visitor has touched stays. */
  isToReplace() {
    if (this.#isTouched || this.isChanged()) return false;
    return this.isOver() || this.mode === 'continued';
  }

  async stop() {
    if (!this.element.paused) await this.element.pause();
    if (this.lab?.realTime?.isRunning) await this.lab.realTime.stop();
  }
}
