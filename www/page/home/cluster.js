/** Keeps the home screen's cluster going: on real workers if it can, and in the simulator otherwise. */

import { offersOf } from './actions.js';
import { untilStepBuilt } from '../../engine/compiling.js';
import { EngineError } from '../../engine/engine-error.js';
import { sendCommand } from '../../view/guide.js';

/** @typedef {import('../../run/journal.js').JournalledLab} Lab */
/** @typedef {'real' | 'no-workers' | 'compiling'} Mode */

/** The cluster is stopped here, before its recording is full. That takes Raft about a quarter of an hour. */
const FRAMES_MAX = 18_000;

export class HomeCluster {
  /** @type {Mode} */
  mode = 'real';
  #number = 1;
  #isActing = false;
  #isStepBuilt = false;
  /** Whether it last paused because its tab was hidden, and not because the visitor went back. */
  #wasHidden = false;

  /** @param {import('../../element.js').ConsensusLab} element - has not opened yet @param {import('./actions.js').Home} home */
  constructor(element, home) {
    this.element = element;
    this.home = home;
    const building = untilStepBuilt(home.key);
    if (building) this.mode = 'compiling';
    void building?.then(() => {
      this.#isStepBuilt = true;
    });
    element.realTime = !building;
    element.addEventListener('lab-ready', () => void element.play());
    element.addEventListener('lab-pause', (event) => {
      this.#wasHidden = /** @type {CustomEvent} */ (event).detail.cause === 'hidden';
    });
    element.addEventListener('lab-error', () => element.ready.catch((error) => this.#simulateAfter(error)));
    // This opens the element without waiting for a layout. It reports its own errors.
    element.play().catch(() => {});
  }

  get #lab() {
    return /** @type {Lab | null} */ (this.element.lab);
  }

  /** @param {unknown} error - why the run has not opened */
  #simulateAfter(error) {
    // The simulator needs the same core, and the element offers to load that again.
    if (error instanceof EngineError || !this.element.realTime) return;
    this.mode = 'no-workers';
    Object.assign(this.element, { realTime: false, engine: 'in-page' });
  }

  /** Whether it has stopped for good. */
  isOver() {
    const lab = this.#lab;
    return lab !== null && (lab.realTime?.isRunning === false || lab.status().frames >= FRAMES_MAX);
  }

  /** Whether a new cluster should take its place. One that the visitor has changed, or is looking back at, stays. */
  isToReplace() {
    const { hasActions, status } = this.element;
    const hasActed = this.#lab?.realTime?.hasActed ?? hasActions;
    return (this.isOver() || this.#isStepBuilt) && !hasActed && (this.#wasHidden || status?.frame === status?.frames);
  }

  async stop() {
    if (!this.element.paused) await this.element.pause();
    if (this.#lab?.realTime?.isRunning) await this.#lab.realTime.stop();
  }

  /** The cluster's clock while the present is shown, and else the time of the selected table. */
  timeMs() {
    const { status, paused } = this.element;
    if (!status) return 0;
    return (paused ? undefined : this.#lab?.realTime?.presentMs(status)) ?? status.timeMs;
  }

  /** The actions for the present, whichever table is selected. */
  offers() {
    const lab = this.isOver() ? null : this.#lab;
    const present = lab?.frame({ frame: lab.status().frames, isTextOnly: true });
    const offers = offersOf(this.home, present ?? { rows: [], cuts: [] }, this.#number);
    return lab ? offers : offers.map((offer) => ({ ...offer, needs: 'The cluster is not running.' }));
  }

  /** @param {number} index - of the action @returns {Promise<string>} why it is not offered, or '' */
  async act(index) {
    const { element } = this;
    const offer = this.offers()[index];
    if (!offer || this.#isActing) return '';
    if (offer.lines.length === 0) return offer.needs;
    this.#isActing = true;
    if (offer.isNumbered) this.#number += 1;
    try {
      if (this.#lab?.realTime) await sendCommand(element, { do: 'real-time', what: 'present' });
      else if (element.paused) await element.seek(Number.MAX_SAFE_INTEGER);
      // They are queued together, so that nothing is drawn between them.
      await Promise.all(offer.lines.map((line) => element.act(line)));
      await element.play();
    } catch {
      // The element says why it has refused a line.
    } finally {
      this.#isActing = false;
    }
    return '';
  }
}
