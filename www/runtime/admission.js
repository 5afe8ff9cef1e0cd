/**
 * Decides who belongs to a node's cluster. A starting node greets all members, and its own name too. They welcome it,
 * or refuse it with the reason. A running node only reports a stranger, so a newcomer cannot stop a cluster. It goes on
 * greeting the members that it has not met, so those that start during an outage find each other after it.
 */

/** @import { Greeting, Header, Packet, Traffic } from './packet.js' */

/**
 * @typedef {object} Owner
 * @property {string} settings - its rules and parameters, as the lines of a script
 * @property {import('./peer-stores.js').PeerStores} stores
 * @property {(name: string) => string} describeLoss - of a store
 * @property {(to: string, body: Greeting) => void} post
 * @property {(peer: string) => boolean} meet - a running peer has answered; returns whether the protocol knows it yet
 * @property {(kind: 'refused', message: string) => void} report
 * @property {(error: Error) => void} halt
 */

/** A greeting may be lost, so a starting node sends it this many times. */
const GREETINGS = 5;
/** The interval at which a running node greets. */
const GREETING_MS = 1000;
/** With more strangers than this, one can be reported again. */
const STRANGERS_MAX = 256;

/** The lab's version, without the checksum of a plug-in's code. @param {Header} header */
const releaseOf = ({ version }) => version.split('+')[0];

/** @param {Header} own @param {Header} other @returns {string} why they cannot work together, or '' */
export function mismatch(own, other) {
  const { from } = other;
  if (other.protocol !== own.protocol) return `${from} runs ${other.protocol}, but ${own.from} runs ${own.protocol}.`;
  if (other.format !== own.format || releaseOf(other) !== releaseOf(own)) {
    const [theirs, ours] = [other, own].map((one) => `version ${releaseOf(one)} (packet format ${one.format})`);
    return `${from} has ${theirs}, but ${own.from} has ${ours}. All peers need the same version of consensus-lab.`;
  }
  if (other.version !== own.version) return `${from} and ${own.from} have different code for ${own.protocol}.`;
  if (other.members !== own.members)
    return `${from} has the members “${other.members}”, but ${own.from} has “${own.members}”.`;
  return '';
}

/** The rules and parameters that only the first has. @param {string} settings @param {string} other */
function only(settings, other) {
  const shared = new Set(other.split(/\s/));
  return settings.split(/\s/).filter((setting) => !shared.has(setting));
}

export class Admission {
  /** The ids that its peers know of this node's store. @type {Set<string>} */
  expectedStores = new Set();
  #own;
  #owner;
  #members;
  /** Whether each peer was running when it was first heard. @type {Map<string, boolean>} */
  #heard = new Map();
  /** The peers that the running node still greets. @type {Set<string>} */
  #unmet = new Set();
  /** The boots that have been reported. @type {Set<string>} */
  #strangers = new Set();
  #isRunning = false;
  #refusal = '';
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #timer;

  /** @param {Header} own @param {Owner} owner */
  constructor(own, owner) {
    this.#own = own;
    this.#owner = owner;
    this.#members = own.members.split(' ');
  }

  /** Admits these names too. Packets keep naming the cluster by its first members. @param {readonly string[]} added */
  setAdded(added) {
    this.#members = [...this.#own.members.split(' '), ...added];
  }

  /** @param {Packet} packet @returns {packet is Header & Traffic} whether it is for the protocol */
  admits(packet) {
    const own = this.#own;
    const { from, boot } = packet;
    const stranger = this.#members.includes(from) ? '' : `${from} is not a member.`;
    const reason = mismatch(own, packet) || stranger || this.#otherSettings(packet);
    if (packet.type === 'refuse') {
      if (packet.about !== own.boot) return false;
      this.#refusal = `${own.from} was refused: ${packet.reason}`;
      if ((from === own.from || packet.isFinal) && !reason) this.#owner.halt(new Error(this.#refusal));
    } else if (reason) {
      this.#refuse(packet, reason);
    } else if (from !== own.from) {
      if (!this.hasStore(packet)) return false;
      if (packet.type !== 'hello' && packet.type !== 'welcome') return true;
      this.#handleGreeting(packet);
    } else if (packet.type === 'hello' && boot !== own.boot) {
      // Of two nodes that start together, one keeps the name.
      if (this.#isRunning || own.boot < boot) this.#refuse(packet, `The name ${from} is in use.`);
    } else {
      // The node has sent it to itself, possibly before its restart.
      return packet.type === 'message';
    }
    return false;
  }

  /** @param {Packet} packet @returns {string} how its sender's settings differ, or '' */
  #otherSettings(packet) {
    const { from, settingsSum } = packet;
    const own = this.#own;
    if (settingsSum === undefined || own.settingsSum === undefined || settingsSum === own.settingsSum) return '';
    const { settings } = this.#owner;
    const theirs = 'settings' in packet && typeof packet.settings === 'string' ? packet.settings : settings;
    const differences = [
      ...only(theirs, settings).map((setting) => ` Only ${from} has ${setting}.`),
      ...only(settings, theirs).map((setting) => ` Only ${own.from} has ${setting}.`),
    ];
    return `${from} and ${own.from} need the same rules and parameters.${differences.join('')}`;
  }

  /** Stops a packet's sender if it has lost its store. @param {Packet} packet @returns {boolean} whether it still has it */
  hasStore(packet) {
    const { stores, describeLoss, post } = this.#owner;
    if (packet.from === this.#own.from || stores.check(packet)) return true;
    const reason = describeLoss(packet.from);
    if (packet.type !== 'gone') post(packet.from, { type: 'refuse', about: packet.boot, reason, isFinal: true });
    this.#reportOnce(packet.boot, reason);
    return false;
  }

  /**
   * Throws if the node is refused and nobody welcomes it.
   * @param {number} joinMs
   * @returns {Promise<string | null>} a contact: a running peer, or else the first of those that start together
   */
  async join(joinMs) {
    const members = this.#members;
    for (let round = 0; round < GREETINGS && joinMs > 0; round += 1) {
      this.greet(members);
      await new Promise((resolve) => setTimeout(resolve, joinMs / GREETINGS));
    }
    if (this.#refusal && this.#heard.size === 0) throw new Error(this.#refusal);
    this.#isRunning = true;
    const earlier = members.slice(0, members.indexOf(this.#own.from));
    return members.find((name) => this.#heard.get(name)) ?? earlier.find((name) => this.#heard.has(name)) ?? null;
  }

  /** Greets each of these until the node has met it. @param {string[]} peers */
  keepGreeting(peers) {
    this.#unmet = new Set(peers);
    this.#timer = setInterval(() => {
      if (this.#unmet.size === 0) this.close();
      this.greet(this.#unmet);
    }, GREETING_MS);
    // Greetings alone do not keep a Node.js process alive.
    Object(this.#timer).unref?.();
  }

  close() {
    clearInterval(this.#timer);
  }

  /** @param {Iterable<string>} names */
  greet(names) {
    const { post, settings } = this.#owner;
    for (const name of names) post(name, { type: 'hello', isRunning: this.#isRunning, settings });
  }

  /** @param {Packet & {type: 'hello' | 'welcome'}} packet */
  #handleGreeting(packet) {
    const { from, boot, isRunning = false } = packet;
    const { post, meet, settings } = this.#owner;
    if (!this.#heard.has(from)) this.#heard.set(from, isRunning);
    if (packet.type === 'hello') {
      const expectedStore = this.#owner.stores.expected(from);
      post(from, { type: 'welcome', about: boot, isRunning: this.#isRunning, settings, expectedStore });
    } else if (packet.about === this.#own.boot) {
      if (packet.expectedStore) this.expectedStores.add(packet.expectedStore);
      if (isRunning && this.#unmet.has(from) && meet(from)) this.#unmet.delete(from);
    }
  }

  /** @param {Packet} packet @param {string} reason */
  #refuse({ type, from, boot }, reason) {
    if (type === 'hello') this.#owner.post(from, { type: 'refuse', about: boot, reason });
    this.#reportOnce(boot, reason);
  }

  /** @param {string} boot @param {string} reason */
  #reportOnce(boot, reason) {
    if (this.#strangers.has(boot)) return;
    if (this.#strangers.size >= STRANGERS_MAX) this.#strangers.clear();
    this.#strangers.add(boot);
    this.#owner.report('refused', `${this.#own.from} refuses a peer: ${reason}`);
  }
}
