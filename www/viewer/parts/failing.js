/**
 * Finds the node to mark when a violation marks no cell, such as a wrong answer to a client.
 */

/**
 * The node whose step has just violated an invariant, unless cells show the violation.
 * @param {Pick<import('../shapes.js').Frame, 'frame' | 'rows' | 'properties'>} frame
 * @returns {number | undefined}
 */
export function failingNode({ frame, rows, properties = [] }) {
  const isViolation = properties.some((one) => one.status === 'broken' && one.frame === frame);
  if (!isViolation || rows.some(({ cells }) => cells.some(({ isFailed }) => isFailed))) return undefined;
  return rows.find(({ acted }) => acted)?.node;
}
