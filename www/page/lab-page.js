/**
 * The lab's page: the header, the scenario picker, the settings, the editor and the open runs. It reaches the lab only
 * through the element.
 */

import '../element.js';
import { followBranches } from './branches.js';
import { createChecking } from './checking.js';
import { pagePlugin, readCoreQuery } from './core-query.js';
import { loadDraft } from './draft.js';
import { createEditor } from './editor.js';
import { createAutosave } from './autosave.js';
import { isStill, showsTrace } from '../element/scene.js';
import { SHORT_ID } from '../run/short-id.js';
import { CATALOGUE_SEED, notFound } from '../run/open.js';
import { freePlayFrom } from '../run/free-play.js';
import { awaitedRole } from '../run/request-defaults.js';
import { isGuideAddress } from '../run/address.js';
import { isLink } from '../run/link.js';
import { ownPlugin, restorePlugin } from '../run/plugin-code.js';
import { isSavedRun, readRecord } from '../run/record.js';
import {
  chooseTour,
  dropAddressIfChanged,
  guideFirstSteps,
  openAddress,
  resumeGuide,
  startHere,
  takeMission,
  takeSlides,
  takeTour,
} from './guides.js';
import { createLooks, createSheet, reserveHeader } from './appearance.js';
import { examine, receiveFiles } from './open-file.js';
import { createNotices } from './notices.js';
import { createPicker } from './picker.js';
import { createPlugins } from './plugins.js';
import { homeInAddress } from './home/address.js';
import { createHome, loadHomes } from './home/index.js';
import { createRuns, isHome } from './runs.js';
import { nodesOf, withTransport } from '../engine/fallbacks.js';
import { lineOf, linesWithout, textOf } from '../engine/script.js';
import { readText } from '../engine/text-file.js';
import { createSharing } from './sharing.js';
import { createSources } from './sources.js';
import { showStory } from './stories.js';
import { sendCommand } from '../view/guide.js';
import {
  AGAIN,
  CONTENTS,
  COURSES,
  FILE,
  NEW_PROTOCOL,
  PROTOCOL,
  REAL_TIME,
  STORED,
  STORY,
  emptyCatalog,
  fetchScenarios,
  fetchTours,
  groupsOf,
} from './catalog.js';

/** @typedef {import('../run/open.js').Scenario} Scenario */

/** @template {HTMLElement} E @param {string} id @returns {E} */
const byId = (id) => /** @type {E} */ (document.getElementById(id));

const { notify, warn, retract } = createNotices({
  toast: byId('said'),
  warning: byId('warning'),
  words: byId('warning-words'),
  dismiss: byId('warning-dismiss'),
});

const scenarioMenu = createPicker({
  field: byId('scenario'),
  container: byId('scenarios'),
  onChoose: (id) => void choose(id),
  onDiscard: (id) => {
    if (id.startsWith(STORED)) autosave.discard(id.slice(STORED.length));
    else runs.discard(runOf(id));
    void listScenarios();
  },
});
/** @type {HTMLInputElement} */
const nodesField = byId('nodes');
/** @type {HTMLSelectElement} */
const protocolMenu = byId('protocol');
/** @type {HTMLSelectElement} */
const transportMenu = byId('transport');

/** The id of an open run in the picker. No scenario's id has this form. */
const RUN = /^run (\d+)$/;
const runOf = (/** @type {string} */ id) => Number(RUN.exec(id)?.[1]);

const firstHome = homeInAddress();
document.documentElement.toggleAttribute('data-home', firstHome !== null);
const runs = createRuns(byId('lab'), Number(history.state?.run ?? 1));
history.replaceState({ ...history.state, run: runs.shown().id }, '');
/** The draft from before a reload; null once the first run is shown. */
let restoredDraft = loadDraft();
if (restoredDraft && firstHome !== null) restoredDraft.isShown = false;
runs.shown().draft = restoredDraft?.isShown ? restoredDraft.text : null;
const editor = createEditor({
  container: byId('editor'),
  field: byId('script'),
  host: byId('code'),
  list: byId('problems'),
  opener: byId('edit'),
  undo: byId('put-back'),
  diagnostic: byId('diagnostic'),
  lab: () => shown().lab,
  onFrame: (frame) => void shown().seek(frame),
  drafts: { draft: restoredDraft, button: byId('restore-draft'), warn },
});

/** The shown element. */
const shown = () => runs.shown().element;

const catalog = emptyCatalog();
// Fetched early, so that the picker is complete when the first run opens.
fetchScenarios(catalog, notify);
/** @type {import('./guides.js').Page} */
const guided = {
  catalog,
  shown,
  shownRun: runs.shown,
  run,
  library: () => scenarioMenu.open('tours'),
  onDone: () => void listScenarios(),
  playFreely,
  present: () => sharing.present(),
  discard: ({ id }) => runs.discard(id),
  warn,
  onMove: () => autosave.changed(),
};
const sharing = createSharing(
  {
    more: byId('share-more'),
    menu: byId('share-menu'),
    setUp: byId('set-up'),
    presenter: byId('present'),
  },
  { shown, scenario: plainScenario, notify, openSlides, restart },
);
function openSlides() {
  home.leave();
  return takeSlides(guided, plainScenario());
}
/** Goes to the start of the shown run's tour, or else to the moment at which the run opens. */
function restart() {
  const { guide, element } = runs.shown();
  if (guide && 'tour' in guide) void takeTour(guided, guide.tour);
  else if (element.lab) void element.seek(element.lab.opening());
}
/** Moves into the Check tab of whichever run is shown. */
const findButton = /** @type {HTMLElement} */ (
  /** @type {HTMLTemplateElement} */ (byId('for-checking')).content.firstElementChild
);
const checking = createChecking({
  container: byId('checker'),
  opener: findButton,
  shown,
  run: (script) => run(script, { isEdited: true, scenario: OWN }),
  runToFailure(script) {
    if (ownPlugin(shown().lab?.setup)) return runToFailure(script);
    run(script, { isEdited: true, scenario: OWN });
    stopAtFailure(shown());
  },
  takeMission: (find) => takeMission(guided, find),
  copyLink: sharing.copyLink,
  notify,
});

const plugins = createPlugins({
  opener: byId('edit-plugin'),
  shownRun: runs.shown,
  run: (script, plugin, past) => run(script, { isEdited: true, scenario: OWN, plugin, past }),
  runToFailure,
  hasRoom: () =>
    !editor.isOpen() &&
    byId('checker').hidden === true &&
    !runs.shown().guide &&
    !readCoreQuery(location.href, 'sources').core,
  onOpen: closePanels,
  showError: (message) => editor.showError({ message, detail: null }),
});

const showSources = createSources(warn);

const queried = new URLSearchParams(location.search).has('plugin') ? 'plugin' : 'core';
const query = readCoreQuery(location.href, queried);
// Later runs are clones of this element.
if (query.core) shown().setAttribute(queried, query.core);
// A link with the user's own code is not a stranger's.
else if (isLink(location.hash)) shown().pluginCode = plugins.own();

/** An address may name a scenario, or the live cluster: `#raft/fig-8`, `#live`. */
const NAMED = /^#(live|[\w-]+\/[\w-]+)$/;
/** The address's name, which may be no scenario's; '' for none. */
const nameInAddress = () => (isLink(location.hash) ? '' : location.hash.slice(1));

/** Points the shown element, which has not opened yet, at the scenario that the address names. */
function followNamedAddress() {
  const { core: src, refusal } = readCoreQuery(location.href, 'src');
  query.refusal ||= refusal;
  if (src && location.hash === '') {
    shown().removeAttribute('scenario');
    shown().setAttribute('src', src);
    shown().setAttribute('start-at', 'first-failure');
    return shown().replaceChildren();
  }
  const named = location.hash === '' && query.core ? 'live' : nameInAddress();
  if (named === '') return;
  if (isGuideAddress(location.hash)) {
    // A hidden element does not open. It waits for the tour, or for a stored run.
    shown().hidden = true;
    return shown().replaceChildren();
  }
  for (const name of ['scenario', 'start-at']) shown().removeAttribute(name);
  if (named !== 'live') shown().setAttribute('scenario', named);
  shown().setAttribute('autoplay', '');
  shown().replaceChildren();
}
if (firstHome === null) followNamedAddress();

// Must run before the element becomes visible and opens.
const autosave = createAutosave({
  parts: {
    box: byId('keep'),
    container: byId('kept'),
    words: byId('kept-words'),
    goOn: byId('kept-go-on'),
    download: byId('kept-download'),
    forget: byId('kept-forget'),
    later: byId('kept-later'),
  },
  runs,
  isFirstScreen: ({ scenario, element }) => scenario === STORY && element.status?.timeMs === 0,
  open: (script) => run(script),
  onRestore: ({ scenario = null, isEdited = false, draft = null, guide = null, isPresented }, isReload) => {
    Object.assign(runs.shown(), { scenario, isEdited, draft: runs.shown().draft ?? draft, guide });
    if (guide) void resumeGuide(guided, guide);
    if (isPresented && isReload) shown().ready.then(sharing.resumePresenting, () => {});
  },
  onList: () => void listScenarios(),
  notify,
  warn,
  retract,
});
const home = createHome({
  shownRun: runs.shown,
  open(script) {
    runs.shown().draft = editor.draft();
    closePanels();
    plugins.close();
    byId('diagnostic').hidden = true;
    runs.open(script, { scenario: OWN, isEdited: false, seed: null, past: null, startAt: '0s' });
  },
  onLeave: () => void showRun(),
  async browse() {
    byId('scenario').removeAttribute('disabled');
    scenarioMenu.show(OWN, '');
    scenarioMenu.open('stories');
    await listScenarios();
  },
  autosave,
  notify,
  warn,
});
const past = firstHome === null ? autosave.past() : null;
shown().past = past;
if (shown().hidden) void openFirstGuide();
// The tour would write its address, and the next reload would then open it in place of the user's script.
const isNewVisit = location.hash === '' && past === null && !restoredDraft?.isShown;
if (firstHome !== null) {
  // A hidden element does not open.
  shown().hidden = true;
  void home.open(firstHome);
} else if (isNewVisit && !query.core && !shown().src) void guideFirstSteps(guided);

/** Opens the tour or mission that the page's address names, unless a reload continues the tab's own run. */
async function openFirstGuide() {
  if (await past?.record) shown().hidden = false;
  else await openAddress(guided);
}

/** Names for nodes beyond those in the script. */
const MORE_NAMES = ['Ravi', 'Ines', 'Omar', 'Lena', 'Kofi', 'Yuki', 'Bruno', 'Dana', 'Emil'];
/** Above the engine's limit, so that the engine reports the error. */
const NAMES_MAX = 2_000;
/** A larger cluster starts all at once, and is shown without waiting for a leader. */
const ONE_BY_ONE_MAX = 50;
/** The default nodes of a live cluster. */
const LIVE_NAMES = ['Aïcha', 'Jean', 'Michel', 'Noé', 'Zoé'];
/** The menu's entry for a run that is neither the live cluster nor one of the scenarios. */
const OWN = 'own';

/** Updates the header, the settings and the editor for the shown run. */
async function showRun() {
  if (isHome(runs.shown())) return enable();
  const opened = shown().lab;
  if (opened) plugins.show(opened.setup);
  void showSources(shown());
  const scenarios = await catalog.listing;
  const { element, draft, isEdited } = runs.shown();
  const setup = element.lab?.setup;
  if (!setup) return;
  const id = scenarioOf(scenarios, setup);
  runs.shown().scenario = id;
  await listScenarios();
  scenarioMenu.show(
    id,
    id === '' ? 'Free play' : setup.title,
    element.hasAttribute('data-guided') ? 'tours' : 'stories',
  );
  showStory(element, scenarios, id, { choose: (next) => void choose(next), runBroken });
  const isOurs = !showsTrace({ setup });
  byId('protocol-name').textContent = whatRuns(setup);
  element.append(findButton);
  showSeed(setup, id);
  for (const tool of ['edit', 'nodes-tool', 'seed-tool']) byId(tool).hidden = !isOurs;
  if (!isOurs) closePanels();
  editor.show(isOurs && setup.script.trim() === '' ? element.script : setup.script, draft, isEdited);
  if (isOurs && restoredDraft?.isShown && restoredDraft.isOpen) {
    plugins.close();
    editor.open(true);
  }
  restoredDraft = null;
  if (query.refusal) editor.showError({ message: query.refusal, detail: null });
  query.refusal = '';
  nodesField.value = String(clusterNames().length);
  byId('protocol-tool').hidden = setup.protocols.length < 2 || !isOurs;
  protocolMenu.replaceChildren(
    ...setup.protocols.map(({ key, title }) => new Option(title, key, false, key === setup.protocol.key)),
  );
  const transports = transportsOf(setup);
  byId('transport-tool').hidden = transports.length < 2;
  transportMenu.replaceChildren(...transports.map((word) => new Option(word, word, false, word === setup.transport)));
  document.title = `${setup.title} – Consensus Lab`;
  enable();
  checking.fill();
  // An old link has the story with other nodes than the card names.
  const story = scenarios.find((one) => one.id === STORY)?.text ?? '';
  const isStory = id === STORY && setup.cast.join() === nodesOf(story).join();
  if (isStory && draft === null) void guideFirstSteps(guided);
}

/** Adds the tours, missions and home screens to the picker. */
async function listTours() {
  byId('scenarios').setAttribute('aria-busy', 'true');
  const [isNew, homes] = await Promise.all([fetchTours(catalog), loadHomes().catch(() => [])]);
  if (isNew || homes.length > catalog.homes.length) {
    catalog.homes = homes.map(({ key }) => key);
    await listScenarios();
  }
  byId('scenarios').removeAttribute('aria-busy');
}

/** The protocol, and its transport unless that is the default. @param {import('../engine/messages.js').Setup} setup */
function whatRuns(setup) {
  const [usual = setup.transport] = transportsOf(setup);
  return setup.transport === usual ? setup.protocol.title : `${setup.protocol.title} over ${setup.transport}`;
}

/** @param {import('../engine/messages.js').Setup} setup @param {string} id - the scenario's id */
function showSeed({ seed, seedWasDrawn, parsed }, id) {
  const seedOutput = byId('seed');
  seedOutput.textContent = seed;
  if (seedWasDrawn) seedOutput.title = 'Chosen at random for this run';
  else if (lineOf(parsed, 'seed')) seedOutput.title = 'Set by the script';
  else seedOutput.title = id === '' || id === OWN ? 'Set by the link' : 'The same for everyone who opens this scenario';
}

/**
 * The picker id of the current run.
 * @param {Scenario[]} scenarios
 * @param {import('../engine/messages.js').Setup} setup
 */
function scenarioOf(scenarios, setup) {
  const { scenario, isEdited, element } = runs.shown();
  if (scenario !== null) return scenario;
  const found =
    scenarios.find((one) => one.text === setup.script) ??
    scenarios.find((one) => one.title === setup.title && one.protocol === setup.protocol.key);
  if (found && !isEdited) return found.id;
  return element.isFree && !isEdited && !element.src ? '' : OWN;
}

/** Fills the menu. */
async function listScenarios() {
  await catalog.listing;
  scenarioMenu.fill(groupsOf(catalog, shown().lab?.setup, runs.others(), autosave.stored()));
}

/** The header's controls are disabled until a run has opened. */
function enable() {
  for (const tool of document.querySelectorAll(':is(.page-head, .sheet) [disabled]')) tool.removeAttribute('disabled');
}

/**
 * Opens another run. The shown one stays open behind it.
 * @param {string} text
 * @param {{scenario?: string | null, isEdited?: boolean, seed?: string | null, past?: import('../run/open.js').Past |
 *   null, startAt?: string, isNext?: boolean, isInPlace?: boolean, plugin?: import('../engine/plugins.js').Plugin}} [options]
 */
function run(text, options = {}) {
  const { scenario = null, isEdited = false, seed = null, past = null, startAt = '', isNext, isInPlace } = options;
  byId('diagnostic').hidden = true;
  // A script that is being run is no longer a draft.
  runs.shown().draft = text === editor.text() ? null : editor.draft();
  const startsAtOnce = scenario === '' && past === null && nodesOf(text).length > ONE_BY_ONE_MAX;
  // An empty script would open the plug-in, and not the default protocol.
  const plugin = options.plugin ?? (text.trim() === '' ? undefined : pagePlugin());
  runs.open(text, { scenario, isEdited, seed, past, plugin, isNext, startAt: startAt || (startsAtOnce ? '0s' : '') });
  if (isInPlace) history.replaceState({ run: runs.shown().id }, '');
  else history.pushState({ run: runs.shown().id }, '', location.pathname + location.search);
  // An element opens its run only near the viewport.
  if (shown().getBoundingClientRect().bottom <= 0 || shown().getBoundingClientRect().top >= innerHeight)
    shown().scrollIntoView();
}

/** Opens a run on the steps of its failure. @param {string} script @param {import('../engine/plugins.js').Plugin} [plugin] */
function runToFailure(script, plugin) {
  run(script, { isEdited: true, scenario: OWN, plugin, startAt: 'first-failure' });
  shown().setAttribute('view', 'over-time');
  shown().scrollIntoView();
}

/** Opens a run in the view that the user has chosen for the shown one. @param {() => void} open */
function inSameView(open) {
  const tab = runs.shown().guide ? undefined : shown().shownView?.tab;
  open();
  if (!tab || tab === 'state') return;
  shown().setAttribute('view', tab);
  // A scenario's tables are all there at once, and are read from the first.
  if (tab === 'over-time' && (runs.shown().scenario || shown().scenario)) shown().autoplay = false;
}

/** @param {string} script - of the shown run's protocol */
function runInRealTime(script) {
  const { lab } = shown();
  inSameView(() => run(script, { scenario: OWN, plugin: (lab && ownPlugin(lab.setup)) ?? undefined }));
  shown().realTime = true;
}

/** Continues the shown moment as a run without a script. */
function playFreely() {
  const { lab, shownView } = shown();
  if (!lab || !shownView) return;
  const record = freePlayFrom(/** @type {import('../run/journal.js').JournalledLab} */ (lab), shownView);
  const refuse = (/** @type {string} */ why) => {
    throw new Error(`The run cannot be continued without its script: ${why}`);
  };
  run(record.script, { scenario: OWN, past: { record: Promise.resolve(record), refuse }, isNext: true });
  const element = shown();
  const begin = () => {
    /** @type {HTMLElement | null | undefined} */ (element.shadowRoot?.querySelector('.play'))?.focus();
    // There is little to try until there is a leader.
    if (element.lab && awaitedRole(element.lab.setup, element.lab.frame()) && !isStill()) void element.play();
  };
  element.addEventListener('lab-ready', begin, { once: true });
}

/** @param {string} text @param {{isEdited?: boolean, isUpToCaret?: boolean}} [options] */
async function tryRun(text, { isEdited = false, isUpToCaret = false } = {}) {
  if (!(await editor.check(text))) return;
  const { lab } = shown();
  // Only a counterexample that has been played is known to fail with the current code.
  if (!isUpToCaret && ownPlugin(lab?.setup) && lab?.parseScript(text).finding) return runToFailure(text);
  const end = isUpToCaret ? await editor.upToCaret() : {};
  if (end) run(text, { isEdited, scenario: isEdited ? OWN : '', ...end });
}

/**
 * Switches to an open run, as it was left.
 * @param {number} id
 * @returns {boolean} whether it is still open
 */
function switchTo(id) {
  runs.shown().draft = editor.draft();
  if (!runs.show(id)) return false;
  byId('diagnostic').hidden = true;
  void showRun();
  autosave.changed();
  return true;
}

/**
 * Opens the user's file: a saved run, a trace, or a script. Throws if it is invalid, and the shown run stays.
 * @param {string} text
 * @param {string} name
 */
async function openFile(text, name) {
  if (isSavedRun(text)) await openSavedRun(text);
  else {
    const found = await examine(text);
    if ('error' in found) throw new Error(found.error);
    if (found.checksOwnCode) runToFailure(text);
    else run(text, { isEdited: true, scenario: OWN });
    shown().dataset['file'] = name;
    // A trace opens paused at its first state.
    if (found.isTrace) shown().removeAttribute('autoplay');
    else stopAtFailure(shown());
  }
  // The next keys are for the run, and not for an editor that is open beside it.
  let focused = document.activeElement;
  // In Firefox, blurring a shadow host leaves the focus inside it.
  while (focused?.shadowRoot?.activeElement) focused = focused.shadowRoot.activeElement;
  /** @type {HTMLElement | null} */ (focused)?.blur();
}

/** @param {import('../element.js').ConsensusLab} element */
function stopAtFailure(element) {
  const command = /** @type {const} */ ({ do: 'pause-on', pause: 'failure', isOn: true });
  element.addEventListener('lab-ready', () => void sendCommand(element, command), { once: true });
}

/**
 * The element has refused the file of `?src=`. It may be a saved run, which only the page reads.
 * @param {Parameters<typeof editor.showError>[0]} refusal
 */
async function openServedRun(refusal) {
  const text = await fetch(shown().src)
    .then((response) => readText(response, shown().src))
    .catch(() => '');
  if (!isSavedRun(text)) return editor.showError(refusal);
  await openSavedRun(text).catch(({ message }) => editor.showError({ message, detail: null }));
}

/** @param {string} text */
async function openSavedRun(text) {
  /** @type {(why: string) => never} */
  const refuse = (why) => {
    throw new Error(`This saved run cannot be opened: ${why.replace(/\.$/, '')}.`);
  };
  const reading = readRecord(text);
  if ('error' in reading) refuse(reading.error);
  const { record } = reading;
  let plugin;
  try {
    plugin = record.plugin && restorePlugin({ ...record.plugin, from: 'file' }, plugins.own());
  } catch (error) {
    refuse(/** @type {Error} */ (error).message);
  }
  const stored = { settings: record.settings, seed: record.seed, ...(plugin && { core: plugin }) };
  const found = await examine(record.script, stored);
  if ('error' in found) refuse(found.error);
  run(record.script, { plugin, past: { record: Promise.resolve(record), refuse } });
  runs.shown().hasWork = true;
}

/** A trace can be neither edited nor checked. */
function closePanels() {
  editor.open(false);
  checking.open(false);
}

/**
 * Runs the same script with a new random seed.
 */
function reroll() {
  const { scenario, isEdited, element } = runs.shown();
  if (element.lab) run(madeOf(scenario, element.lab.setup, ['seed']), { scenario, isEdited });
}

/**
 * A run's script. For the live cluster this is only its setup, without actions, end or assertions.
 * @param {string | null} scenario - its id
 * @param {import('../engine/messages.js').Setup} setup
 * @param {string[]} [omitted] - the keywords of other lines to leave out
 */
function madeOf(scenario, { parsed }, omitted = []) {
  return scenario === ''
    ? `title Free play\n${textOf(linesWithout(parsed, ['title', 'seed', 'run', 'expect', 'verdict', 'at', 'every']))}`
    : textOf(linesWithout(parsed, omitted));
}

/** Opens a live cluster of the requested size, keeping the current names. */
async function setNodes() {
  const setup = shown().lab?.setup;
  if (!setup) return;
  const wanted = Number(nodesField.value);
  if (!Number.isInteger(wanted) || wanted < 1) {
    editor.showError({
      message: `Invalid number of nodes “${nodesField.value}”: expected a whole number of at least 1.`,
      detail: null,
    });
    return;
  }
  const names = clusterNames();
  const others = [...MORE_NAMES, ...Array.from({ length: NAMES_MAX }, (_, index) => `n${index + 1}`)].filter(
    (name) => !names.includes(name),
  );
  const all = [...names, ...others].slice(0, Math.min(wanted, NAMES_MAX));
  await runLive(setup.protocol.key, all, (script) => over(setup, setup.transport, script));
}

/**
 * A small cluster gets a slow network, so that each message can be followed. A large one starts all nodes at once.
 * @param {string} protocol
 * @param {string[]} names
 */
function liveScript(protocol, names) {
  const slow = shown().lab?.setup.protocols.find(({ key }) => key === protocol)?.live ?? '';
  const rest = names.length > ONE_BY_ONE_MAX ? 'spacing 0ms\n' : slow.replace('{node}', () => names[0] ?? '');
  return `title Free play\nprotocol ${protocol}\nnodes ${names.join(' ')}\n${rest}`;
}

/**
 * Opens a live cluster.
 * @param {string} protocol
 * @param {string[]} names
 * @param {(script: string) => string} [carried] - applies the transport to the script
 */
async function runLive(protocol, names, carried = (script) => script) {
  const text = carried(liveScript(protocol, names));
  if (await editor.check(text)) inSameView(() => run(text, { scenario: '' }));
}

/** The current protocol's transports, default first. @param {import('../engine/messages.js').Setup} setup */
function transportsOf({ protocol, protocols }) {
  return protocols.find(({ key }) => key === protocol.key)?.transports ?? [];
}

/**
 * Rewrites a script of the current protocol to use a transport.
 * @param {import('../engine/messages.js').Setup} setup
 * @param {string} transport
 * @param {string} script
 */
function over(setup, transport, script) {
  return withTransport(script, transport === transportsOf(setup)[0] ? '' : transport);
}

/** Runs the same script and seed over another transport. */
async function setTransport() {
  const { scenario, isEdited, element } = runs.shown();
  const setup = element.lab?.setup;
  if (!setup) return;
  const text = over(setup, transportMenu.value, madeOf(scenario, setup));
  if (await editor.check(text)) inSameView(() => run(text, { scenario, isEdited, seed: setup.seed }));
  else transportMenu.value = setup.transport;
}

/**
 * The node names from the script's `nodes` line or, if it spawns them individually, from the current frame.
 */
function clusterNames() {
  const { lab } = shown();
  const names = lab?.setup.cast ?? [];
  return names.length > 0
    ? names
    : (lab?.frame().rows ?? []).filter((row) => row.status !== 'left').map((row) => row.name);
}

/**
 * Opens an entry of the picker.
 * @param {string} id - the id of a scenario or an open run; '' for the live cluster
 */
async function choose(id) {
  if (RUN.test(id)) {
    switchTo(runOf(id));
    history.pushState({ run: runs.shown().id }, '', shown().dataset['address'] ?? (await shown().toURL()));
    return;
  }
  if (id.startsWith(STORED)) return autosave.open(id.slice(STORED.length));
  if (id === FILE || id === NEW_PROTOCOL) {
    if (id === FILE) byId('file').click();
    else void plugins.create();
    scenarioMenu.show(runs.shown().scenario ?? '', shown().lab?.setup.title ?? '');
    return;
  }
  if (id === AGAIN) {
    fetchScenarios(catalog, notify);
    await showRun();
    return scenarioMenu.open('scenarios');
  }
  if (id.startsWith(PROTOCOL)) return runLive(id.slice(PROTOCOL.length), LIVE_NAMES);
  if (id.startsWith(REAL_TIME)) return location.assign(`#home/${id.slice(REAL_TIME.length)}`);
  if (id === COURSES) return location.assign(CONTENTS);
  if (id === STORY) return startHere(guided);
  if (id.startsWith('tour ')) return chooseTour(guided, id.slice('tour '.length));
  if (id.startsWith('mission ')) return takeMission(guided, id.slice('mission '.length));
  const found = (await catalog.listing).find((one) => one.id === id);
  inSameView(() => run(found?.text ?? liveCluster(), { scenario: id, seed: found ? CATALOGUE_SEED : null }));
  if (!found?.story) return;
  shown().setAttribute('view', 'over-time');
  shown().autoplay = false;
}

/** @param {string} script - a story without its rules */
function runBroken(script) {
  inSameView(() => run(script, { scenario: OWN, seed: CATALOGUE_SEED, startAt: 'first-failure' }));
}

/** The live-cluster script for the current protocol; empty for the default. */
function liveCluster() {
  const setup = shown().lab?.setup;
  if (!setup || showsTrace({ setup })) return '';
  const isUsual = setup.protocol.key === setup.protocols[0]?.key && setup.transport === transportsOf(setup)[0];
  return isUsual ? '' : over(setup, setup.transport, liveScript(setup.protocol.key, LIVE_NAMES));
}

/** The id of the current scenario if it is unmodified, or ''. */
function plainScenario() {
  const { scenario, isEdited, element } = runs.shown();
  // A different seed or transport, or a tour's rules, count as modifications.
  const { script, seedWasDrawn } = element.lab?.setup ?? {};
  const isListed = !seedWasDrawn && catalog.listed.some(({ id, text }) => id === scenario && text === script);
  const isPlain = isListed && !isEdited && !element.hasActions && element.branch === 0;
  return isPlain ? (scenario ?? '') : '';
}

document.addEventListener('lab-ready', (event) => {
  if (event.target === shown()) void showRun();
});
document.addEventListener('lab-error', (event) => {
  if (event.target !== shown() || shown().lab || isHome(runs.shown())) return;
  // The element explains a bad link itself, and the static opening table must not show below that.
  if (isLink(location.hash)) {
    shown().replaceChildren();
    scenarioMenu.show(OWN, '');
    editor.show('', runs.shown().draft, false);
  } else if (shown().src) void openServedRun(/** @type {CustomEvent} */ (event).detail);
  else editor.showError(/** @type {CustomEvent} */ (event).detail);
  for (const id of ['scenario', 'set-up', 'edit']) byId(id).removeAttribute('disabled');
  void listScenarios();
});
receiveFiles({
  field: byId('file'),
  onFile: openFile,
  onPlugin: plugins.openFile,
  // The element reports its own errors.
  untilOpen: () => shown().ready.catch(() => {}),
  notify,
  showError: (message) => editor.showError({ message, detail: null }),
});
nodesField.addEventListener('change', () => void setNodes());
protocolMenu.addEventListener('change', () => {
  void runLive(protocolMenu.value, clusterNames());
});
transportMenu.addEventListener('change', () => void setTransport());
byId('reroll').addEventListener('click', reroll);
byId('new-protocol').addEventListener('click', () => {
  byId('more-tools').hidePopover();
  void plugins.create();
});
byId('start-here').addEventListener('click', () => {
  byId('more-tools').hidePopover();
  void startHere(guided);
});
byId('explore').addEventListener('click', () => {
  /** @type {HTMLElement | null} */ (shown().querySelector(':scope > .guide .guide-head button'))?.click();
});
byId('scenario').addEventListener('focus', autosave.refresh);
byId('scenario').addEventListener('focus', () => void listTours());
byId('protocol-name').addEventListener('click', () => byId('scenario').click());

document.addEventListener('lab-framechange', () => dropAddressIfChanged(guided));
const showBranchOf = followBranches(runs.shown);
// Back and Forward go through the runs and branches that were shown. A closed run is reopened from its address.
window.addEventListener('popstate', ({ state }) => {
  if (home.follow()) return;
  if (isGuideAddress(location.hash)) {
    const address = location.hash;
    const open = [runs.shown(), ...runs.others()].find(({ id }) => id === state?.run);
    const isOpen = open?.element.dataset['address'] === address && switchTo(state.run) && showBranchOf(state);
    if (!isOpen) void openAddress(guided);
    return;
  }
  if (state?.run === undefined || (switchTo(state.run) && showBranchOf(state))) return;
  autosave.leave();
  location.reload();
});
document.addEventListener('lab-address', (event) => {
  // The address belongs to an open run, which its element would otherwise reopen.
  if (history.state?.run === runs.shown().id || isGuideAddress(location.hash) || homeInAddress() !== null)
    event.preventDefault();
  else if (isLink(location.hash) || NAMED.test(location.hash) || SHORT_ID.test(nameInAddress())) {
    // A link that is pasted into the address bar opens as another run: the shown one stays open behind it.
    event.preventDefault();
    runs.shown().draft = editor.draft();
    const plugin = isLink(location.hash) ? plugins.own() : undefined;
    const open = () => {
      runs.open(null, { scenario: null, isEdited: false, seed: null, past: null, startAt: '', plugin });
      followNamedAddress();
    };
    // A link has a view of its own.
    if (isLink(location.hash)) open();
    else inSameView(open);
  } else if (location.hash !== '' && shown().lab) {
    // A fragment that names no run must not restart the shown one.
    event.preventDefault();
    const ids = catalog.listed.map(({ id }) => id);
    void notFound('scenario', nameInAddress(), ids).then(({ message }) => editor.showError({ message, detail: null }));
  }
  history.replaceState({ ...history.state, run: runs.shown().id }, '');
});
document.addEventListener('lab-open', (event) => {
  // The run that is shown stays open, too.
  event.preventDefault();
  const { scenario, script, tour, realTime } = /** @type {CustomEvent} */ (event).detail;
  if (tour) void takeTour(guided, tour);
  else if (realTime) runInRealTime(script);
  else if (scenario === null) checking.play(script);
  else void choose(scenario);
});
// The editors and the checker share one drawer.
for (const opener of [byId('edit'), findButton]) opener.addEventListener('click', plugins.close);
byId('edit').addEventListener('click', () => {
  checking.open(false);
  editor.open(!editor.isOpen());
});
findButton.addEventListener('click', () => editor.open(false));
byId('close-checker').addEventListener('click', () => {
  checking.open(false);
  findButton.focus();
});
for (const change of ['lab-ready', 'lab-framechange', 'lab-branch', 'lab-pause'])
  document.addEventListener(change, ({ target }) => target === shown() && editor.follow());
byId('close').addEventListener('click', () => {
  editor.open(false);
  byId('edit').focus();
});
byId('run').addEventListener('click', () => void tryRun(editor.text(), { isEdited: true }));
byId('recorded').addEventListener('click', () => editor.put(shown().script));
byId('editor').addEventListener('keydown', (event) => {
  if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
  void tryRun(editor.text(), { isEdited: true, isUpToCaret: event.shiftKey });
});
createLooks({ theme: byId('theme'), size: byId('size') }, shown);
reserveHeader(byId('starts'), byId('page-end'));
createSheet({ opener: byId('set-up'), sheet: byId('more-tools'), ends: byId('ends') });
