/**
 * Words for cut links.
 */

/**
 * Describes cuts, with one phrase for all nodes that have lost the same peers.
 * @param {{from: string, to: string}[]} cuts
 * @param {{from: string, to: string}[]} [others] - cuts to leave out, such as those of another run
 */
export function describeCuts(cuts, others = []) {
  const keysOf = (/** @type {typeof cuts} */ some) => new Set(some.map(({ from, to }) => `${from}\n${to}`));
  const shared = keysOf(others);
  const own = cuts.filter(({ from, to }) => !shared.has(`${from}\n${to}`));
  const keys = keysOf(own);
  const lostBy = (/** @type {string} */ node) => own.filter(({ from }) => from === node).map(({ to }) => to);
  const senders = [...new Set(own.map(({ from }) => from))].map((node) => ({ node, lost: lostBy(node) }));
  const order = senders.sort((one, other) => other.lost.length - one.lost.length).map(({ node }) => node);
  /** @type {Map<string, {nodes: string[], peers: string[], isMutual: boolean}>} */
  const groups = new Map();
  for (const [place, { node, lost }] of senders.entries()) {
    const mutual = lost.filter((peer) => keys.has(`${peer}\n${node}`));
    // A link that is cut both ways is described from the end that has lost more peers.
    const later = mutual.filter((peer) => order.indexOf(peer) > place);
    const oneWay = lost.filter((peer) => !mutual.includes(peer));
    for (const peers of [later, oneWay].filter(({ length }) => length > 0)) {
      const isMutual = peers === later;
      const key = `${isMutual} ${peers}`;
      groups.set(key, { nodes: [...(groups.get(key)?.nodes ?? []), node], peers, isMutual });
    }
  }
  const names = new Intl.ListFormat('en-GB');
  return [...groups.values()].map(({ nodes, peers, isMutual }) => {
    const verb = isMutual ? `${nodes.length === 1 ? 'is' : 'are'} cut off from` : 'cannot send to';
    return `${names.format(nodes)} ${verb} ${names.format(peers)}`;
  });
}
