/**
 * The icon of a node's role, in a picture and in a large table.
 */

/** @type {Record<string, import('../dom.js').IconName>} */
const ICONS = {
  leader: 'crown',
  candidate: 'flag',
  joining: 'hourglass',
  crashed: 'bolt',
  paused: 'pause',
  left: 'exit',
};

/** That of a node that is not running goes before its role's. @param {string} status @param {string} tone */
export function roleIcon(status, tone) {
  return ICONS[status] ?? ICONS[tone];
}
