/**
 * A lab whose first branch follows a real-time cluster. The core replays what the workers report, one frame for each
 * line of the recording. An action in the present goes to the cluster, and one in the past starts a simulated branch.
 */

import { Agenda } from './agenda.js';
import { withJournal } from '../saved/journal.js';
import { carryOut } from './real-time-orders.js';
import { openCluster } from '../../../runtime/cluster.js';
import { stepModule } from '../../../runtime/step-module.js';

/** @import { Lab, Status } from '../../engine/messages.js' */
/** @import { JournalledLab } from '../saved/journal.js' */
/** @import { WorkerCluster } from '../../../runtime/cluster.js' */
/** @import { Plan } from '../../engine/orders.js' */

/** Nodes that start within this time of each other are all there when the run opens. It is the default `spacing`. */
const AWAITED_SPACING_MS = 100;

/**
 * Starts the cluster that a simulated lab describes, with the settings of its current frame.
 * @param {Lab} simulated - disposed of here
 * @param {(script: string) => Promise<Lab>} open
 * @param {AbortSignal} signal
 * @returns {Promise<{lab: JournalledLab, notices: string[]}>}
 */
export async function openRealTime(simulated, open, signal) {
  const { setup, follower } = simulated;
  let plan;
  let settings;
  try {
    if (!follower) throw new Error('Only a built-in protocol or a JavaScript plug-in can run in real time.');
    plan = follower.plan();
    settings = settingsOf(simulated);
  } finally {
    simulated.dispose();
  }
  if (follower.recording) return openRealTime(await open(plan.story), open, signal);
  if (plan.starts.length === 0) throw new Error('A real-time cluster needs a script that starts its nodes.');
  const { plugin } = follower;
  const module = await stepModule(plugin ? 'plugin' : setup.module);
  const program = { name: setup.protocol.key, sockets: setup.transport === 'sockets', module, plugin };
  const together = plan.agenda.filter(({ isStart, dueMs }) => isStart && dueMs === 0).length;
  /** The latest problem of each kind, until it is shown. @type {Map<string, string>} */
  const problems = new Map();
  const cluster = await openCluster(
    program,
    {
      ...settings,
      members: plan.members,
      starts: plan.starts.slice(0, together).map((start) => ({ ...start, configured: start.configured ?? [] })),
      bus: plan.bus,
      record: true,
      onProblem: ({ kind, message }) => problems.set(kind, message),
    },
    { script: plan.head.trimEnd(), version: setup.version },
  );
  signal.addEventListener('abort', () => void cluster.stop());
  try {
    signal.throwIfAborted();
    const agenda = new Agenda(plan.agenda.slice(together));
    const watch = new Watch(withJournal(await open(cluster.head)), { cluster, agenda, plan }, problems);
    const notices = plan.hasEnd
      ? ['A real-time cluster ignores the script’s end and assertions. Properties are checked.']
      : [];
    const awaited = plan.agenda
      .filter(({ isStart }) => isStart)
      .findLast(({ dueMs }, index) => dueMs <= index * AWAITED_SPACING_MS);
    while (watch.isRunning && awaited && agenda.has(awaited)) {
      await new Promise((resolve) => setTimeout(resolve, watch.idleMs()));
      notices.push(...(await watch.tick(true)));
    }
    await watch.toPresent();
    return { lab: watch.asLab(), notices };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** @param {Lab} lab */
function settingsOf(lab) {
  const { rules, params } = lab.frame();
  return {
    rules: Object.fromEntries(lab.setup.rules.map(({ id }, index) => [id, rules[index] ?? false])),
    params: Object.fromEntries(params.map(({ id, value }) => [id, value])),
  };
}

/** The methods that change the lab need exclusive access to it, as the lab's own do. */
export class Watch {
  /** Whether the workers still run. */
  isRunning = true;
  /** Whether the user has acted on the cluster. */
  hasActed = false;
  #lab;
  #cluster;
  #recorder;
  #agenda;
  #problems;
  /** The number of the recording's lines that the core has. */
  #fed = 0;
  /** What is shown while the core is away catching up, which can take several turns of the event loop. @type {Status | undefined} */
  #shown;

  /** @param {JournalledLab} lab @param {{cluster: WorkerCluster, agenda: Agenda, plan: Plan}} run @param {Map<string, string>} problems */
  constructor(lab, { cluster, agenda, plan }, problems) {
    this.plan = plan;
    this.#lab = lab;
    this.#cluster = cluster;
    this.#recorder = /** @type {import('../../../runtime/cluster.js').Recorded} */ (cluster.recorder);
    this.#agenda = agenda;
    this.#problems = problems;
  }

  /** @returns {JournalledLab} */
  asLab() {
    const lab = this.#lab;
    return {
      ...lab,
      engine: 'workers',
      realTime: this,
      status: () => this.#shown ?? lab.status(),
      advance: (limits) => this.#advance(limits),
      act: (line, at) => (this.isAtPresent() ? this.#actNow(line) : lab.act(line, at)),
      lastSeen: () => ({ ...lab.lastSeen(), script: this.#cluster.recording() }),
      dispose: () => {
        this.isRunning = false;
        void this.#cluster.stop();
        lab.dispose();
      },
    };
  }

  /** The cluster's clock, if the shown branch follows it. @param {Pick<Status, 'branch'>} status */
  presentMs({ branch }) {
    return this.isRunning && branch === 0 ? this.#recorder.nowMs() : undefined;
  }

  /** The time until the script's next action. */
  idleMs() {
    return Math.max(0, this.#agenda.nextMs() - this.#recorder.nowMs());
  }

  isAtPresent() {
    const { branch, frame, frames } = this.#lab.status();
    return this.isRunning && branch === 0 && frame === frames;
  }

  /** Shows the latest step of the cluster. */
  async toPresent() {
    this.#lab.seek(Number.MAX_SAFE_INTEGER, 0);
    return this.#lab.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: this.#feed() });
  }

  /**
   * Takes the script's actions that are due, and follows the cluster while another frame is shown.
   * @param {boolean} isShowingPresent - playback then follows it
   * @returns {Promise<string[]>} the notices for the user
   */
  async tick(isShowingPresent) {
    const notices = [];
    if (this.idleMs() === 0 || (!isShowingPresent && this.#feed() > 0)) {
      this.#shown = isShowingPresent ? undefined : this.#lab.status();
      try {
        await this.toPresent();
        notices.push(...(await this.#takeDue()));
        if (this.#shown) this.#lab.seek(this.#shown.frame, this.#shown.branch);
      } finally {
        this.#shown = undefined;
      }
    }
    notices.push(...this.#problems.values());
    this.#problems.clear();
    if (this.#recorder.isClosed) {
      await this.stop();
      notices.push('The cluster has stopped. You can still look through its run and save it.');
    }
    return notices;
  }

  /** Terminates the workers. The first branch then continues in the simulator. */
  async stop() {
    await this.#cluster.stop();
    if (this.isRunning) this.#feed();
    this.isRunning = false;
  }

  /** Passes new lines to the core, and returns the number of frames that it has still to take. */
  #feed() {
    const { lines } = this.#recorder;
    for (const line of lines.slice(this.#fed)) this.#lab.follower?.record(line);
    this.#fed = lines.length;
    // The first frame begins the recording.
    return Math.max(0, 1 + this.#fed - (this.#lab.status().branches[0]?.frames ?? 0));
  }

  /** @param {{untilMs: number, eventsMax: number}} limits */
  async #advance({ untilMs, eventsMax }) {
    if (this.presentMs(this.#lab.status()) === undefined) return this.#lab.advance({ untilMs, eventsMax });
    const status = await this.#lab.advance({ untilMs, eventsMax: Math.min(eventsMax, this.#feed()) });
    return { ...status, isQuiet: false };
  }

  /** @param {string} line */
  async #actNow(line) {
    await this.toPresent();
    const status = await this.#perform(line);
    this.hasActed = true;
    return status;
  }

  /** Takes the actions that are due. @returns {Promise<string[]>} why some were skipped */
  async #takeDue() {
    /** @type {string[]} */
    const notices = [];
    const nowMs = this.#recorder.nowMs();
    for (let due = this.#agenda.takeDue(nowMs); due; due = this.#agenda.takeDue(nowMs)) {
      const { line, nth } = due;
      await this.#perform(line, nth).catch(({ message }) => notices.push(`Skipped “${line}”: ${message}`));
    }
    return notices;
  }

  /** @param {string} line @param {number} [nth] - its turn, if it is a repeated request */
  async #perform(line, nth) {
    const follower = /** @type {import('../../engine/messages.js').Follower} */ (this.#lab.follower);
    await carryOut(follower.order(line, nth), { cluster: this.#cluster, agenda: this.#agenda, plan: this.plan });
    return this.toPresent();
  }
}
