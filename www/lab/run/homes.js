/**
 * What the protocols declare for the lab's page, in their `home.json`: a cluster for the home screen, the actions above
 * the cards of any run, and the rules that the tools show first. The page provides them. An embed has none, and gets
 * the usual actions.
 */

/** @typedef {import('../element/actions/declared-offers.js').Home} Home */

/** @type {Promise<Home[]>} */
let provided = Promise.resolve([]);

/** @param {Promise<Home[]>} homes */
export function provideHomes(homes) {
  provided = homes;
}

/**
 * The declarations of a run's protocol. `isCluster`: the run is the home screen's cluster, or a link or a file made from
 * one, which keeps its title.
 * @param {{lab: Pick<import('../engine/messages.js').Lab, 'setup'>, isFree: boolean}} opened
 * @returns {Promise<{home: Home, isCluster: boolean} | null>}
 */
export async function homeOf({ lab: { setup }, isFree }) {
  const home = (await provided).find(({ key }) => key === setup.protocol.key);
  return home ? { home, isCluster: isFree && home.title === setup.title } : null;
}
