/**
 * The nodes of a cluster, in the hub, and what can be done to them. A change of the names, rules or parameters happens
 * while all nodes stand still, so that it has one place in the recording, as it has in the simulator.
 */

import { WorkerHandle } from './worker-handle.js';

/** @import { Settings } from './types/runtime.js' */
/** @import { Entrance, HostedStore, Shared, TimerVerb } from './worker-handle.js' */
/** @typedef {{store: HostedStore, handle: WorkerHandle, configured?: readonly string[]}} Member */

export class Members {
  /** The names of the nodes that have ever run, in the order of their starts. @type {string[]} */
  started = [];
  /** @type {Map<string, Member>} */
  #all = new Map();
  /** Settles when the changes so far are over. @type {Promise<unknown>} */
  #changes = Promise.resolve();
  #shared;

  /** @param {Shared} shared */
  constructor(shared) {
    this.#shared = shared;
  }

  handles() {
    return [...this.#all.values()].map(({ handle }) => handle);
  }

  /** @param {string} name - the page has checked it */
  #member(name) {
    return /** @type {Member} */ (this.#all.get(name));
  }

  /** @param {string} name */
  handle(name) {
    return this.#member(name).handle;
  }

  /** Loads a node's first worker. @param {string} name @param {HostedStore} store @returns whether the store is empty */
  prepare(name, store) {
    const handle = new WorkerHandle(name, store, this.#shared);
    this.#all.set(name, { store, handle });
    return handle.prepare();
  }

  /** Adds a node that left in an earlier run, and can be restarted. @param {string} name @param {HostedStore} store @param {Entrance['configured']} configured */
  keepDown(name, store, configured) {
    const handle = new WorkerHandle(name, store, this.#shared);
    this.#all.set(name, { store, handle, configured });
    this.started.push(name);
    return handle.terminate('leave');
  }

  /** Starts a prepared node. @param {string} name @param {Entrance} entrance */
  async start(name, entrance, startsAtZero = false) {
    this.#member(name).configured = entrance.configured;
    this.#shared.bus.linkNewcomer(name, this.started);
    await this.handle(name).start(entrance, startsAtZero);
    this.started.push(name);
  }

  /** Starts a node whose name is new to all. @param {string} name @param {HostedStore} store @param {Entrance} entrance */
  async add(name, store, entrance) {
    const shared = this.#shared;
    try {
      if (!(await this.prepare(name, store)))
        throw new Error(`A new node needs an empty store, but that of ${name} has entries.`);
      await this.#atRest(async () => {
        const { added } = shared;
        try {
          await this.#reconfigure({ added: [...added, name] });
          await this.start(name, entrance);
        } catch (error) {
          await this.#reconfigure({ added });
          throw error;
        }
      });
    } catch (error) {
      await this.handle(name).terminate();
      this.#all.delete(name);
      // The recording would number the next new node differently.
      if (shared.recorder?.hasSpawned(name)) {
        shared.recorder.isClosed = true;
        const message = `The recording ends here, because ${name} failed to start.`;
        shared.onProblem({ name: '', kind: 'recording-full', message });
      }
      await store.close?.();
      throw error;
    }
  }

  /** @param {string} name @param {string | null} contact */
  async restart(name, contact) {
    const member = this.#member(name);
    if (member.handle.status !== 'down') throw new Error(`${name} is running. Crash it before you restart it.`);
    const handle = member.handle.successor();
    member.handle = handle;
    try {
      await handle.prepare();
      // It begins between two changes, but only a change waits for its end.
      const { starting } = await this.#inTurn(async () => ({
        starting: handle.start({ contact, configured: member.configured }),
      }));
      await starting;
    } catch (error) {
      await handle.terminate();
      throw error;
    }
  }

  /** @param {string} name */
  async leave(name) {
    await this.handle(name).terminate('leave');
    this.#shared.recorder?.stop(name, 'leave');
  }

  /** @param {string} name @param {boolean} isPaused */
  setPaused(name, isPaused) {
    return this.#atRest(async () => {
      const handle = this.handle(name);
      handle.requireUp();
      if (handle.isPaused === isPaused) throw new Error(`${name} is ${isPaused ? 'already' : 'not'} paused.`);
      handle.isPaused = isPaused;
      this.#shared.recorder?.action(`${isPaused ? 'pause' : 'resume'} ${name}`);
    }, name);
  }

  /** @param {string} name @param {TimerVerb} verb @param {string} timer */
  operateTimer(name, verb, timer) {
    return this.#atRest(async () => {
      const handle = this.handle(name);
      handle.requireUp();
      if (verb === 'force' && handle.isPaused) throw new Error(`${name} is paused. Resume it first.`);
      await handle.operateTimer(verb, timer);
      // A forced timer is a step, which the node reports itself.
      if (verb !== 'force') this.#shared.recorder?.action(`${verb} ${timer} at ${name}`);
    }, name);
  }

  /** @param {Pick<Settings, 'rules' | 'params'>} changes - the page has checked them @param {string} line - the same, for the recording */
  changeSettings(changes, line) {
    return this.#atRest(async () => {
      const { members, rules, params } = this.#shared.settings;
      const settings = { members, rules: { ...rules, ...changes.rules }, params: { ...params, ...changes.params } };
      await this.#reconfigure({ settings });
      this.#shared.recorder?.action(line);
    });
  }

  async stop() {
    await Promise.all(this.handles().map((handle) => handle.terminate()));
    await Promise.all([...this.#all.values()].map(({ store }) => store.close?.()));
  }

  /** @param {Partial<Pick<Shared, 'settings' | 'added'>>} changes */
  async #reconfigure(changes) {
    Object.assign(this.#shared, changes);
    await Promise.all(this.handles().map((handle) => handle.reconfigure()));
  }

  /** Makes a change while one node, or every node, takes no step. @param {() => Promise<void>} change @param {string} [only] */
  #atRest(change, only) {
    return this.#inTurn(async () => {
      const handles = only === undefined ? this.handles() : [this.handle(only)];
      try {
        await Promise.all(handles.map((handle) => handle.freeze()));
        await change();
      } finally {
        for (const handle of handles) handle.thaw();
      }
    });
  }

  /** @template T @param {() => Promise<T>} change */
  #inTurn(change) {
    const result = this.#changes.then(change);
    this.#changes = Promise.allSettled([result]);
    return result;
  }
}
