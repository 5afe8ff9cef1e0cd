/** Changes of leader. */

/** Whether a node becomes leader in this frame. @param {import('../../engine/messages.js').Frame} frame */
export function hasNewLeader({ rows }) {
  return rows.some(({ cells }) => cells.some(({ tone, isChanged }) => tone === 'leader' && isChanged));
}
