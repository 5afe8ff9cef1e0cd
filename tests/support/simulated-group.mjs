// The real agreement of a group's peers, on a simulated network, disks and clock, all driven by one seed.

import { Agreement } from '../../www/runtime/group/agreement.js';
import { nameOf } from '../../www/runtime/group/choice.js';
import { readRecords } from '../../www/runtime/group/records.js';

const PULSE_MS = 200;
const TIMEOUT_MS = 1000;

export class SimulatedGroup {
  peers = new Map();
  sides = new Map();
  lossPercent = 0;
  nowMs = 0;
  /** Each has the tasks that must keep their order, such as the packets of one link. */
  #queues = new Map();
  #ties = new Set();
  #starts = 0;
  #lockHolder = '';
  #disks;
  #kind;
  #state;

  /** @param {'own' | 'device' | 'tab'} kind - a device's tie goes to whichever side asks first */
  constructor(kind, names, seed) {
    this.#kind = kind;
    this.#disks = new Map(names.map((name) => [name, []]));
    this.#state = seed;
  }

  below = (limit) => {
    this.#state = (Math.imul(this.#state, 1_103_515_245) + 12_345) >>> 0;
    return Math.floor((this.#state / 2 ** 32) * limit);
  };

  #later(queue, task) {
    this.#queues.set(queue, [...(this.#queues.get(queue) ?? []), task]);
  }

  #reaches(one, other) {
    return this.sides.get(one) === this.sides.get(other);
  }

  #stored(name) {
    return readRecords(JSON.parse(JSON.stringify(this.#disks.get(name))));
  }

  #transmit(from, to, deliver) {
    if (!this.#reaches(nameOf(from), nameOf(to)) || this.below(100) < this.lossPercent) return;
    this.#later(`${from} ${to}`, () => {
      const receiver = this.peers.get(nameOf(to));
      if (receiver?.id === to) deliver(receiver);
    });
  }

  #siteOf(id) {
    const after = (work) => new Promise((resolve) => this.#later(`site ${id}`, () => resolve(work())));
    return {
      survey: async (present) => {
        await after(() => {
          this.#lockHolder = id;
        });
        const alive = [...this.peers.values()].map((peer) => peer.id);
        const others = [...this.#disks.keys()].filter((name) => !present.map(nameOf).includes(name));
        const stores = [];
        for (const name of others) stores.push(await after(() => this.#stored(name)));
        const term = Math.max(0, ...stores.map((one) => one.term));
        return { alive, term, stored: stores.flatMap(({ ids }) => ids), copies: stores.map(({ copy }) => copy) };
      },
      holdsLock: () => after(() => this.#lockHolder === id),
    };
  }

  #journalOf(name, peer) {
    let records = [];
    return {
      save: (record) => records.push(record),
      after: (release) => {
        const batch = records;
        records = [];
        this.#later(`disk ${peer.id}`, () => {
          if (this.peers.get(name) !== peer) return;
          this.#disks.get(name).push(...batch);
          release();
        });
      },
    };
  }

  start(name, mayFound = false) {
    this.#starts += 1;
    const id = `${name} ${this.#starts}`;
    const { ids, term, copy } = this.#stored(name);
    this.#disks.set(name, [{ ids: [id, ...ids] }, { term }, { copy: copy.toText() }]);
    const peer = { id, seen: [id], shown: new Map() };
    peer.agreement = new Agreement(
      { term, formers: ids, copy, strays: [] },
      {
        id,
        peers: () => peer.seen,
        send: (to, message, text) => {
          const json = JSON.stringify(message);
          if (this.peers.get(name) === peer)
            this.#transmit(id, to, (other) => other.agreement.receive(id, JSON.parse(json), text));
        },
        journal: this.#journalOf(name, peer),
        nowMs: () => this.nowMs,
        timeoutMs: () => TIMEOUT_MS,
        isBusy: () => false,
        expectsMore: () => false,
        mayFound,
        hasFoundAll: () => true,
        mode: this.#kind,
        site: this.#kind === 'tab' ? this.#siteOf(id) : null,
        onUpdate(update) {
          if ('all' in update) peer.shown = new Map(update.all);
          else peer.shown.set(...update.one);
        },
        onDiscarded(key) {
          throw new Error(`A value of ${key} was discarded.`);
        },
        onChange() {},
      },
    );
    this.peers.set(name, peer);
  }

  stop(name, saysGoodbye) {
    const { id, agreement, seen } = this.peers.get(name);
    const farewell = saysGoodbye && agreement.leave();
    for (const to of farewell ? seen.filter((other) => other !== id) : [])
      this.#transmit(id, to, (other) => {
        other.seen = other.seen.filter((one) => one !== id);
        other.agreement.hearFarewell(farewell);
        other.agreement.review();
      });
    this.peers.delete(name);
    agreement.stop();
  }

  /** Each peer learns only after some pulses whom it reaches. */
  pulse() {
    this.nowMs += PULSE_MS;
    for (const [name, peer] of this.peers) {
      const reached = [...this.peers].filter(([other]) => this.#reaches(name, other)).map(([, { id }]) => id);
      if (this.below(3) === 0) peer.seen = reached.sort();
      const pair = this.#kind === 'device' && peer.agreement.pair();
      const isOpen = pair && !this.#ties.has(pair.id) && !pair.members.every((id) => peer.seen.includes(id));
      if (isOpen && this.below(4) === 0) {
        this.#ties.add(pair.id);
        peer.agreement.winTie(pair.id);
      }
      peer.agreement.onPulse();
    }
  }

  /** Runs one waiting task. Resolves with whether there was any. */
  async step() {
    const key = [...this.#queues.keys()][this.below(this.#queues.size)];
    const tasks = this.#queues.get(key);
    const task = tasks?.shift();
    if (tasks?.length === 0) this.#queues.delete(key);
    task?.();
    for (let turn = 0; turn < 4; turn += 1) await null;
    return this.#queues.size > 0;
  }
}
