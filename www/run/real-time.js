/**
 * A lab whose first branch follows a real-time cluster. The core replays what the workers report, one frame for each
 * line of the recording. An action in the present goes to the cluster, and one in the past starts a simulated branch.
 */

import { withJournal } from './journal.js';
import { conditionsOf, perform } from './real-time-actions.js';
import { Agenda, setUpOf } from './real-time-script.js';
import { argumentOf } from '../engine/script-head.js';
import { openCluster } from '../runtime/cluster.js';
import { readWasm } from '../runtime/platform.js';
import { stepFile } from '../runtime/step-files.js';

/** @import { Lab, Status } from '../engine/messages.js' */
/** @import { JournalledLab } from './journal.js' */
/** @import { WorkerCluster } from '../runtime/cluster.js' */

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
  try {
    plan = planOf(simulated);
  } finally {
    simulated.dispose();
  }
  const plugin = follower?.plugin;
  const module = await WebAssembly.compile(await readWasm(stepFile(plugin ? 'plugin' : setup.module)));
  const program = { name: setup.protocol.key, sockets: setup.transport === 'sockets', module, plugin };
  /** The latest problem of each kind, until it is shown. @type {Map<string, string>} */
  const problems = new Map();
  const cluster = await openCluster(
    program,
    {
      ...plan.options,
      record: true,
      onProblem: ({ kind, message }) => problems.set(kind, message),
      onStall: (lengthMs) => problems.set('stall', stallNotice(lengthMs)),
    },
    { script: plan.script, version: setup.version },
  );
  signal.addEventListener('abort', () => void cluster.stop());
  try {
    signal.throwIfAborted();
    const watch = new Watch(withJournal(await open(cluster.head)), cluster, plan.agenda, problems);
    await watch.toPresent();
    const hasEnd = setup.endMs !== null || argumentOf(setup.script, 'expect') !== undefined;
    const notices = hasEnd
      ? ['A real-time cluster ignores the script’s end and assertions. Invariants are checked.']
      : [];
    return { lab: watch.asLab(), notices };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** @param {number} lengthMs */
function stallNotice(lengthMs) {
  const seconds = Math.round(lengthMs / 1000);
  return `All nodes stood still for about ${seconds} s, because the machine stalled or slept. Timeouts and missed deadlines in that time are not the protocol’s fault.`;
}

/** @param {Lab} lab */
function planOf(lab) {
  const { setup } = lab;
  if (!lab.follower) throw new Error('Only a built-in protocol or a JavaScript plug-in can run in real time.');
  if (setup.cast.length === 0 || /[|(]/.test(argumentOf(setup.script, 'nodes') ?? ''))
    throw new Error(
      'A real-time cluster needs a “nodes” line without “|” and parentheses: all its nodes start together.',
    );
  const { rules, params, network } = lab.frame();
  const options = {
    members: setup.cast,
    rules: Object.fromEntries(setup.rules.map(({ id }, index) => [id, rules[index] ?? false])),
    params: Object.fromEntries(params.map(({ id, value }) => [id, value])),
    // A real connection takes as long as its packets do.
    bus: conditionsOf(
      lab,
      network.filter(({ id }) => !['connect', 'dial-timeout'].includes(id)),
    ),
  };
  const lines = setUpOf(lab).filter((line) => !line.startsWith('network '));
  return { options, script: [`title ${setup.title}`, ...lines].join('\n'), agenda: new Agenda(lab) };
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

  /** @param {JournalledLab} lab @param {WorkerCluster} cluster @param {Agenda} agenda @param {Map<string, string>} problems */
  constructor(lab, cluster, agenda, problems) {
    this.#lab = lab;
    this.#cluster = cluster;
    this.#recorder = /** @type {import('../runtime/cluster.js').Recorded} */ (cluster.recorder);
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
   * @returns {Promise<string[]>} what the user has to be told
   */
  async tick(isShowingPresent) {
    const notices = [];
    const due = this.#agenda.takeDue(this.#recorder.nowMs());
    if (due.length > 0 || (!isShowingPresent && this.#feed() > 0)) {
      this.#shown = isShowingPresent ? undefined : this.#lab.status();
      try {
        await this.toPresent();
        for (const line of due)
          await this.#perform(line).catch(({ message }) => notices.push(`Skipped “${line}”: ${message}`));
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

  /** @param {string} line */
  async #perform(line) {
    if (this.#agenda.cancel(line)) return this.#lab.status();
    const resolved = this.#lab.follower?.resolve(line) ?? line;
    if (!this.#agenda.add(resolved, this.#recorder.nowMs())) await perform(this.#lab, this.#cluster, resolved);
    await this.#cluster.caughtUp();
    return this.toPresent();
  }
}
