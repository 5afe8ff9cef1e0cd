/**
 * Decides who belongs to a node's cluster. A starting node greets all members, and its own name too. They welcome it,
 * or refuse it with the reason. A running node only reports a stranger, so a newcomer cannot stop a cluster.
 */

/** @import { Greeting, Header, Packet, Traffic } from './packet.js' */

/** A greeting may be lost, so it is sent this many times. */
const GREETINGS = 5;

/** @param {Header} own @param {Header} other @returns {string} why they cannot work together, or '' */
function mismatch(own, other) {
  const { from } = other;
  if (other.protocol !== own.protocol) return `${from} runs ${other.protocol}, but ${own.from} runs ${own.protocol}.`;
  if (other.version !== own.version) return `${from} has version ${other.version}, but ${own.from} has ${own.version}.`;
  if (other.members !== own.members)
    return `${from} has the members “${other.members}”, but ${own.from} has “${own.members}”.`;
  return '';
}

/**
 * @param {Header} own
 * @param {object} node
 * @param {(to: string, body: Greeting) => void} node.post
 * @param {(message: string) => void} node.report - a peer was refused
 * @param {(error: Error) => void} node.halt
 */
export function createAdmission(own, { post, report, halt }) {
  const members = own.members.split(' ');
  /** Whether each peer was running when it was first heard. @type {Map<string, boolean>} */
  const heard = new Map();
  let isRunning = false;
  let refusal = '';
  let reportedBoot = '';

  /** @param {Packet} packet @param {string} reason */
  function refuse({ type, from, boot }, reason) {
    if (type === 'hello') post(from, { type: 'refuse', about: boot, reason });
    if (boot !== reportedBoot) report(`${own.from} refuses a peer: ${reason}`);
    reportedBoot = boot;
  }

  /** @param {Packet} packet @returns {packet is Header & Traffic} whether it is for the protocol */
  function admits(packet) {
    const { from, boot } = packet;
    const reason = mismatch(own, packet) || (members.includes(from) ? '' : `${from} is not a member.`);
    if (packet.type === 'refuse') {
      if (packet.about !== own.boot) return false;
      refusal = `${own.from} was refused: ${packet.reason}`;
      if (from === own.from && !reason) halt(new Error(refusal));
    } else if (reason) {
      refuse(packet, reason);
    } else if (from === own.from && boot !== own.boot) {
      // A message can be one that this node sent to itself before its restart.
      if (packet.type === 'message') return true;
      // Of two nodes that start together, one keeps the name.
      if (packet.type === 'hello' && (isRunning || own.boot < boot)) refuse(packet, `The name ${from} is in use.`);
    } else if (packet.type !== 'hello' && packet.type !== 'welcome') {
      return true;
    } else if (from !== own.from) {
      if (!heard.has(from)) heard.set(from, packet.type === 'welcome' && packet.isRunning);
      if (packet.type === 'hello') post(from, { type: 'welcome', about: boot, isRunning });
    }
    return false;
  }

  /**
   * Throws if the node is refused and nobody welcomes it.
   * @param {number} joinMs
   * @returns {Promise<string | null>} a contact: a running peer, or else the first of those that start together
   */
  async function join(joinMs) {
    for (let round = 0; round < GREETINGS && joinMs > 0; round += 1) {
      for (const name of members) if (!heard.has(name)) post(name, { type: 'hello' });
      await new Promise((resolve) => setTimeout(resolve, joinMs / GREETINGS));
    }
    if (refusal && heard.size === 0) throw new Error(refusal);
    isRunning = true;
    const earlier = members.slice(0, members.indexOf(own.from));
    return members.find((name) => heard.get(name)) ?? earlier.find((name) => heard.has(name)) ?? null;
  }

  return { admits, join };
}
