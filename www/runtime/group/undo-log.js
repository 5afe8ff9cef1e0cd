/**
 * The values of a device's node without its tentative updates. A host applies its own update before any peer has it. If
 * the device is cut off at that moment, the update must not survive, because in a merge it could beat confirmed ones.
 */

/** The records are folded into the snapshot once they are this long, and longer than the snapshot. */
const FOLD_CHARS = 64_000;

/** `call` is the update that a record belongs to, while it is tentative. @typedef {{record: string, call?: string | undefined}} Entry */

export class UndoLog {
  /** @type {Entry[]} */
  #entries = [];
  /** @type {Set<Entry>} */
  #tentative = new Set();
  #chars = 0;
  #base;
  #program;

  /** @param {string} snapshot @param {import('./program.js').Program} program */
  constructor(snapshot, program) {
    this.#base = snapshot;
    this.#program = program;
  }

  /** @param {string} record @param {string} [call] - the update that it applies, if that is unconfirmed */
  add(record, call) {
    const entry = { record, call };
    this.#entries.push(entry);
    this.#chars += record.length;
    if (call) this.#tentative.add(entry);
    if (this.#chars < Math.max(FOLD_CHARS, this.#base.length)) return;
    const first = this.#entries.findIndex((one) => this.#tentative.has(one));
    this.#base = this.#replay(this.#entries.splice(0, first < 0 ? this.#entries.length : first));
    this.#chars = 0;
  }

  /** @param {string} call */
  keep(call) {
    for (const entry of this.#tentative) if (entry.call === call) this.#tentative.delete(entry);
  }

  tentative() {
    return Array.from(this.#tentative, ({ record }) => record);
  }

  snapshot() {
    return this.#replay(this.#entries.filter((entry) => !this.#tentative.has(entry)));
  }

  /** @param {Entry[]} entries */
  #replay(entries) {
    return this.#program.snapshotOf([this.#base, ...entries.map(({ record }) => record)]);
  }
}
