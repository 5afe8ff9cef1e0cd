/** The settings that open another run: protocol, transport, number of nodes and seed. */

import { byId } from './by-id.js';
import { showsTrace } from '../lab/element/scene.js';
import { hasScriptsSeed, lineOf, linesWithout, textOf } from '../lab/engine/script.js';

/** @typedef {import('../lab/engine/messages.js').Lab} Lab */
/** @typedef {import('../lab/engine/messages.js').Setup} Setup */
/** @typedef {Pick<import('./lab-page.js').Parts, 'runs' | 'navigation' | 'editor'>} Page */

/** Names for nodes beyond those in the script. */
const MORE_NAMES = ['Ravi', 'Ines', 'Omar', 'Lena', 'Kofi', 'Yuki', 'Bruno', 'Dana', 'Emil'];
/** Above the engine's limit, so that the engine reports the error. */
const NAMES_MAX = 2_000;
/** A larger cluster starts all at once, and is shown without waiting for a leader. */
const ONE_BY_ONE_MAX = 50;
/** The default nodes of a live cluster. */
const LIVE_NAMES = ['Aïcha', 'Jean', 'Michel', 'Noé', 'Zoé'];

/** @param {string} id @returns {HTMLInputElement | HTMLSelectElement} */
const field = (id) => byId(id);

/** @param {Page} page */
export function listenToSettings(page) {
  /** @param {string} id @param {string} type @param {(lab: Lab) => unknown} change */
  const on = (id, type, change) =>
    byId(id).addEventListener(type, () => {
      const { lab } = page.runs.shown().element;
      if (lab) change(lab);
    });
  on('nodes', 'change', (lab) => setNodes(page, lab));
  on('protocol', 'change', (lab) => openCluster(page, field('protocol').value, namesOf(lab)));
  on('transport', 'change', (lab) => setTransport(page, lab));
  on('reroll', 'click', ({ setup, editScript }) => {
    const { scenario, isEdited } = page.runs.shown();
    // The script gets the seed, so that it gives this run wherever it is copied to.
    const seed = String(crypto.getRandomValues(new Uint32Array(1))[0]);
    page.navigation.open(
      editScript(madeOf(scenario, setup, ['table']), [{ do: 'line', keyword: 'seed', argument: seed }]),
      {
        scenario,
        isEdited,
        startAt: startOf(scenario, setup.cast),
      },
    );
  });
}

/** @param {Lab} lab */
export function drawSettings(lab) {
  const { setup } = lab;
  const isTrace = showsTrace(lab);
  showSeed(setup);
  for (const tool of ['nodes-tool', 'seed-tool']) byId(tool).hidden = isTrace;
  field('nodes').value = String(namesOf(lab).length);
  byId('protocol-tool').hidden = setup.protocols.length < 2 || isTrace;
  field('protocol').replaceChildren(
    ...setup.protocols.map(({ key, title }) => new Option(title, key, false, key === setup.protocol.key)),
  );
  const transports = transportsOf(setup);
  byId('transport-tool').hidden = transports.length < 2;
  field('transport').replaceChildren(
    ...transports.map((word) => new Option(word, word, false, word === setup.transport)),
  );
}

/** @param {Setup} setup */
function showSeed(setup) {
  const seedOutput = byId('seed');
  seedOutput.textContent = setup.seed;
  if (lineOf(setup.parsed, 'seed')) seedOutput.title = 'Set by the script';
  else
    seedOutput.title = hasScriptsSeed(setup) ? 'The default, which is the same for everyone' : 'Set by the saved run';
}

/**
 * A run's script. For the live cluster this is only its setup, without actions, end or assertions.
 * @param {string | null} scenario - its id
 * @param {Setup} setup
 * @param {string[]} [omitted] - the keywords of other lines to leave out
 */
function madeOf(scenario, { parsed }, omitted = []) {
  return scenario === ''
    ? `title Free play\n${textOf(linesWithout(parsed, ['title', 'run', 'expect', 'verdict', 'at', 'every', 'table']))}`
    : textOf(linesWithout(parsed, omitted));
}

/** The moment at which a run opens; '' for the usual one. @param {string | null} scenario @param {string[]} names */
function startOf(scenario, names) {
  return scenario === '' && names.length > ONE_BY_ONE_MAX ? '0s' : '';
}

/** Opens a live cluster of the requested size, keeping the current names. @param {Page} page @param {Lab} lab */
async function setNodes(page, lab) {
  const { setup } = lab;
  const { value } = field('nodes');
  const wanted = Number(value);
  if (!Number.isInteger(wanted) || wanted < 1) {
    const message = `Invalid number of nodes “${value}”: expected a whole number of at least 1.`;
    return page.editor.showError({ message, detail: null });
  }
  const names = namesOf(lab);
  const others = [...MORE_NAMES, ...Array.from({ length: NAMES_MAX }, (_, index) => `n${index + 1}`)].filter(
    (name) => !names.includes(name),
  );
  const all = [...names, ...others].slice(0, Math.min(wanted, NAMES_MAX));
  await openCluster(page, setup.protocol.key, all, (script) => over(lab, setup.transport, script));
}

/**
 * A small cluster gets a slow network, so that each message can be followed. A large one starts all nodes at once.
 * @param {Setup | undefined} setup - of the shown run
 * @param {string} protocol
 * @param {string[]} names
 */
function liveScript(setup, protocol, names) {
  const slow = setup?.protocols.find(({ key }) => key === protocol)?.live ?? '';
  const rest = names.length > ONE_BY_ONE_MAX ? 'spacing 0ms\n' : slow.replace('{node}', () => names[0] ?? '');
  return `title Free play\nprotocol ${protocol}\nnodes ${names.join(' ')}\n${rest}`;
}

/**
 * Opens a live cluster.
 * @param {Page} page
 * @param {string} protocol
 * @param {string[]} [names]
 * @param {(script: string) => string} [carried] - applies the transport to the script
 */
export async function openCluster(
  { runs, navigation, editor },
  protocol,
  names = LIVE_NAMES,
  carried = (script) => script,
) {
  const text = carried(liveScript(runs.shown().element.lab?.setup, protocol, names));
  if (await editor.check(text)) navigation.open(text, { scenario: '', startAt: startOf('', names) });
}

/** The script of a live cluster of a run's protocol; empty for the default. @param {Lab | null} lab */
export function freePlayScript(lab) {
  if (!lab || showsTrace(lab)) return '';
  const { setup } = lab;
  const isUsual = setup.protocol.key === setup.protocols[0]?.key && setup.transport === transportsOf(setup)[0];
  return isUsual ? '' : over(lab, setup.transport, liveScript(setup, setup.protocol.key, LIVE_NAMES));
}

/** The current protocol's transports, default first. @param {Setup} setup */
export function transportsOf({ protocol, protocols }) {
  return protocols.find(({ key }) => key === protocol.key)?.transports ?? [];
}

/**
 * Rewrites a script of the current protocol to use a transport.
 * @param {Lab} lab
 * @param {string} transport
 * @param {string} script
 */
function over({ setup, editScript }, transport, script) {
  return editScript(script, [{ do: 'transport', word: transport === transportsOf(setup)[0] ? '' : transport }]);
}

/** Runs the same script and seed over another transport. @param {Page} page @param {Lab} lab */
async function setTransport({ runs, navigation, editor }, lab) {
  const { setup } = lab;
  const { scenario, isEdited } = runs.shown();
  const text = over(lab, field('transport').value, madeOf(scenario, setup));
  const options = { scenario, isEdited, seed: setup.seed, startAt: startOf(scenario, setup.cast) };
  if (await editor.check(text)) navigation.open(text, options);
  else field('transport').value = setup.transport;
}

/** The names in the script's `nodes` line or, if it spawns them individually, in the current frame. @param {Lab} lab */
function namesOf(lab) {
  if (lab.setup.cast.length > 0) return lab.setup.cast;
  return lab.frame().rows.flatMap(({ name, status }) => (status === 'left' ? [] : name));
}
