// Only a bare majority takes steps, and which one changes now and then. Within it, anything can happen next, but recent
// messages mostly arrive first. Competing leaders then make progress in turns, without hearing of each other.

import { IN_FLIGHT } from '../world.js';

/** The shares of the deliveries that take any message and not a recent one, and of the idle moves that fire a timer. */
const ANY_MESSAGE_PERCENT = 10;
const IDLE_TIMER_PERCENT = 60;
/** The moves between two milestones. */
const MILESTONE_PERIOD = 6;

/** @param {import('../walker.js').Walk} walk */
export function walkInMajorities(walk) {
  const { world, rng } = walk;
  const { nodes, messages, fates } = world;
  const crashes = rng.pick([0, 0, 0, 3]);
  const requests = crashes + rng.pick([3, 8, 15]);
  const timers = requests + rng.pick([3, 8, 15, 30]);
  const copyPercent = rng.pick([0, 0, 5, 15]);
  const changePercent = rng.pick([4, 8, 16]);
  const recent = rng.pick([2, 4, 8, 1000]);
  /** The majority, the messages in flight within it, and the first message that has not been looked at. */
  let side = nodes;
  let sideBits = 0;
  let due = [];
  let next = 0;

  const moves = rng.pick(walk.isShort ? [18, 36, 72] : [40, 80, 160]);
  for (let move = 1; move <= moves; move++) {
    if (move === 1 || rng.chance(changePercent)) {
      side = nodes.slice();
      while (side.length > (nodes.length >> 1) + 1) side.splice(rng.below(side.length), 1);
      sideBits = side.reduce((bits, node) => bits | node.bit, 0);
      due = [];
      next = 0;
    }
    for (; next < messages.length; next++) {
      const message = messages[next];
      if (fates[next] === IN_FLIGHT && message.to.bit & sideBits && message.from.bit & sideBits) due.push(message);
    }
    const drawn = rng.below(100);
    const node = rng.pick(side);
    if (drawn < crashes) {
      walk.reboot(node);
    } else if (drawn < requests) {
      walk.request(node);
    } else if (drawn < timers || due.length === 0) {
      if (node.timers.length > 0 && (due.length > 0 || rng.chance(IDLE_TIMER_PERCENT))) walk.fire(node);
      else walk.request(node);
    } else {
      const index =
        due.length - 1 - rng.below(rng.chance(ANY_MESSAGE_PERCENT) ? due.length : Math.min(recent, due.length));
      const message = due[index];
      if (!rng.chance(copyPercent)) due.splice(index, 1);
      world.deliver(message, rng.chance(50));
    }
    if (move % MILESTONE_PERIOD === 0) walk.milestone(node);
  }
}
