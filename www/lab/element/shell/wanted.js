/** The run that an element asks for, with its attributes, properties and children. */

/** @typedef {import('../../run/open.js').Wanted} Wanted */

/** As `isLink` of run/saved/link.js, which only an element with a link loads. */
const LINK = /^#v\d*(\.|$)/;

/**
 * @param {import('../../element.js').ConsensusLab} host
 * @param {Pick<Wanted, 'text' | 'plugin' | 'frame' | 'past'>} held - what only the element knows
 * @param {boolean} isScriptSet - the text is that of the `script` property, and not of a child
 * @returns {Wanted}
 */
export function wantedBy(host, held, isScriptSet) {
  const { engine, core, scenario, src, rules, startAt } = host;
  const isNamed = isScriptSet || src || scenario || host.tour;
  const link = isNamed || held.text !== null ? '' : host.link.trim().replace(/^[^#]*#/, '#');
  if (link && !LINK.test(link)) throw new Error('The attribute “link” needs a link that “Copy link” gives, with “#v”.');
  if (!isNamed && !link && hasLostScript(host, held.text))
    throw new Error('This figure’s script is missing. The site may have removed it from the page.');
  const address = host.hash === 'own' && !isScriptSet ? location.hash : '';
  return {
    ...held,
    scenario,
    src,
    core,
    pluginUrl: host.plugin,
    allowsLinkCode: host.linkCode,
    seed: host.seed || null,
    transport: host.transport || null,
    engine: engine === 'workers' || engine === 'in-page' ? engine : null,
    isRealTime: host.realTime,
    rules,
    startAt,
    fragment: LINK.test(address) ? address : link,
    opener: host.opener,
  };
}

/**
 * Whether the element has had a script that something has removed, emptied or turned into text. It would play the
 * default cluster in place of its author's.
 * @param {Element} host
 * @param {string | null} script - the one among its children
 */
function hasLostScript(host, script) {
  if (script !== null) return script.trim() === '';
  return host.querySelector('.lab-figure') !== null || /^\s*protocol +\w+\s*$/m.test(host.textContent ?? '');
}
