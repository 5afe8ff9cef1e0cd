/**
 * The lab page around one element: the menu of scenarios, the seed, the script's editor and the link. All it knows of
 * the lab it has from the element.
 */

import '../element.js';
import { createEditor } from './editor.js';
import { createKeep } from './kept-run.js';
import { isRecord } from '../element/scene.js';
import { CATALOGUE_SEED, loadEngine } from '../run/open.js';
import { missionEntry, scenarioEntry, tourEntry } from './library.js';
import { createLooks, createSheet, placeSheet } from './looks.js';
import { examine, receiveFiles } from './open-file.js';
import { createPicker } from './picker.js';
import { createRuns } from './runs.js';
import { nodesOf, withTransport } from '../engine/script-head.js';
import { createFirstSteps } from './first-steps.js';
import { STORY } from '../text/first-steps.js';
import { clock, count } from '../text/words.js';

/** @typedef {import('../element.js').ConsensusLab} ConsensusLab */

/** @template {HTMLElement} E @param {string} id @returns {E} */
const byId = (id) => /** @type {E} */ (document.getElementById(id));

const scenarioMenu = createPicker({
  field: byId('scenario'),
  room: byId('scenarios'),
  onChoose: (id) => void choose(id),
  onDiscard: (id) => {
    runs.discard(runOf(id));
    void listScenarios();
  },
});
/** @type {HTMLInputElement} */
const nodesField = byId('nodes');
/** @type {HTMLSelectElement} */
const protocolMenu = byId('protocol');
/** @type {HTMLSelectElement} */
const transportMenu = byId('transport');

/** What an open run is called in the list: a scenario has no such id. */
const RUN = /^run (\d+)$/;
const runOf = (/** @type {string} */ id) => Number(RUN.exec(id)?.[1]);

const runs = createRuns(byId('lab'), Number(history.state?.run ?? 1));
history.replaceState({ run: runs.shown().id }, '');
const editor = createEditor({
  room: byId('editor'),
  field: byId('script'),
  host: byId('code'),
  list: byId('problems'),
  opener: byId('edit'),
  undo: byId('put-back'),
  diagnostic: byId('diagnostic'),
  lab: () => shown().lab,
  onFrame: (frame) => void shown().seek(frame),
});

/** The shown element. */
const shown = () => runs.shown().element;

/** An address may name a scenario, or the live cluster: `#raft/fig-8`, `#live`. */
const named = /^#(live|[a-z]+\/[\w-]+)$/.exec(location.hash)?.[1];
if (named !== undefined) {
  for (const name of ['scenario', 'start-at']) shown().removeAttribute(name);
  if (named !== 'live') shown().setAttribute('scenario', named);
  shown().setAttribute('autoplay', '');
  shown().replaceChildren();
}

// Before the element is seen and opens.
const past = createKeep({
  parts: {
    box: byId('keep'),
    room: byId('kept'),
    words: byId('kept-words'),
    goOn: byId('kept-go-on'),
    download: byId('kept-download'),
    forget: byId('kept-forget'),
  },
  shown,
  // Who has only looked at the first screen sees it again.
  isWorthIt: () => (!shown().isFree && (shown().status?.timeMs ?? 0) > 0) || holdsSomething(runs.shown()),
  onGoOn: (record, past) => run(record.script, { past }),
  say: (words) => say(words),
}).past();
shown().past = past;
if (location.hash === '' && past === null) guide();

/** Names for more nodes than a script names. */
const MORE_NAMES = ['Ravi', 'Ines', 'Omar', 'Lena', 'Kofi', 'Yuki', 'Bruno', 'Dana', 'Emil'];
/** More names than a lab takes need not be spelt out to be refused. */
const NAMES_MAX = 2_000;
/** More nodes than this start all at once, and are shown before one leads: that would take many seconds. */
const ONE_BY_ONE_MAX = 50;
/** The nodes of a live cluster that nobody has chosen otherwise. */
const LIVE_NAMES = ['Aïcha', 'Jean', 'Michel', 'Noé', 'Zoé'];
/** Where this browser keeps how far one has come. */
const TOURS_DONE = 'consensus-lab.tours';
/** What whoever has taken the first steps may want next. */
const AFTER_FIRST_STEPS = 'raft/2-build-raft-card-by-card';
/** The menu's entry for a run that is neither the live cluster nor one of the scenarios. */
const OWN = 'own';

/** @typedef {import('../run/open.js').Scenario & {group?: string}} Scenario */
const NO_LIST = 'The list of scenarios could not be loaded.';
/** The menu's entry that asks for the list again. */
const AGAIN = 'again';
/** The menu's entry that opens a file. */
const FILE = 'file';
/** Why there is no list of scenarios. */
let whyNoList = '';
/** Asked for at once, so that the menu is whole when the first run is there. */
let listing = fetchList();

/** @returns {Promise<Scenario[]>}  none where it could not be had: the menu says so then */
async function fetchList() {
  whyNoList = '';
  try {
    const { listScenarios } = await loadEngine();
    return (await listScenarios?.()) ?? [];
  } catch (error) {
    say(NO_LIST);
    whyNoList = error instanceof Error && 'details' in error ? String(error.details) : String(error);
    return [];
  }
}

/** Of a live cluster that nobody touched, less than this was a first look at it. */
const LOOK_MS = 10_000;
/** How long a word stays that goes away by itself. */
const WORD_STAYS_MS = 6000;

/** @param {string} words */
function say(words) {
  byId('said').textContent = words;
  setTimeout(() => {
    if (byId('said').textContent === words) byId('said').textContent = '';
  }, WORD_STAYS_MS);
}

/** The head tells of the run that is shown, all of it at once. */
async function showRun() {
  const scenarios = await listing;
  const { element, draft } = runs.shown();
  const setup = element.lab?.setup;
  if (!setup) return;
  const id = scenarioOf(scenarios, setup);
  runs.shown().scenario = id;
  await listScenarios();
  scenarioMenu.show(id, setup.title);
  const isOurs = !isRecord({ setup });
  const size = isOurs ? count(clusterNames().length, 'node') : count((element.status?.frames ?? 0) + 1, 'state');
  byId('set-up-words').textContent = `${setup.protocol.title} · ${size}`;
  showSeed(setup, id);
  for (const tool of ['edit', 'find', 'nodes-tool', 'seed-tool']) byId(tool).hidden = !isOurs;
  if (!isOurs) closePanels();
  editor.show(isOurs && setup.script.trim() === '' ? element.script : setup.script, draft);
  nodesField.value = String(clusterNames().length);
  byId('protocol-tool').hidden = setup.protocols.length < 2 || !isOurs;
  protocolMenu.replaceChildren(
    ...setup.protocols.map(({ key, title }) => new Option(title, key, false, key === setup.protocol.key)),
  );
  const transports = transportsOf(setup);
  byId('transport-tool').hidden = transports.length < 2;
  transportMenu.replaceChildren(...transports.map((word) => new Option(word, word, false, word === setup.transport)));
  document.title = `${setup.title} – Consensus Lab`;
  nameShare();
  enable();
  fillChecker().catch(forgetChecker);
  if (id === STORY) guide();
  await fetchTours();
}

/**
 * The tours, once the first run is there: its picture waits for nothing else.
 * @type {import('../engine/messages.js').Tour[]}
 */
let tours = [];
/** @type {import('../engine/messages.js').Mission[]} */
let missions = [];

async function fetchTours() {
  if (tours.length > 0) return;
  try {
    const answers = await Promise.all([
      fetch(new URL('../../pkg/tours.json', import.meta.url)),
      fetch(new URL('../../pkg/missions.json', import.meta.url)),
    ]);
    if (answers.some((answer) => !answer.ok) || tours.length > 0) return;
    [tours, missions] = await Promise.all(answers.map((answer) => answer.json()));
    await listScenarios();
  } catch {
    // Without its tours the library has its scenarios still.
  }
}

/** How many chapters of a tour this browser has seen, or the stars of a mission. @param {string} id */
function doneOf(id) {
  try {
    return Number(JSON.parse(localStorage.getItem(TOURS_DONE) ?? '{}')[id] ?? 0);
  } catch {
    return 0;
  }
}

/** @param {string} id @param {number} chapters */
function noteDone(id, chapters) {
  try {
    const all = JSON.parse(localStorage.getItem(TOURS_DONE) ?? '{}');
    localStorage.setItem(TOURS_DONE, JSON.stringify({ ...all, [id]: Math.max(chapters, doneOf(id)) }));
    void listScenarios();
  } catch {
    // Where nothing may be remembered, nothing is.
  }
}

/** Begins a tour; the first is the story that the page opens with. @param {string} id */
async function takeTour(id) {
  await fetchTours();
  const tour = tours.find((one) => one.id === id);
  if (!tour || tour.chapters[0]?.scenario === STORY) return startHere();
  const guides = await import('./tours.js');
  await guides.takeTour(tour, {
    open: openChapter,
    take: (next) => void takeTour(next),
    library: () => scenarioMenu.open(),
    done: noteDone,
    titleOf: (next) => tours.find((one) => one.id === next)?.title ?? next,
  });
}

/** Shows the run of a chapter at its moment. @param {import('../engine/messages.js').Chapter} chapter */
async function openChapter({ scenario, rules, at }) {
  const found = (await listing).find((one) => one.id === scenario);
  if (!found) throw new Error(`There is no scenario ${scenario}.`);
  const { scriptOf } = await import('../run/tour.js');
  return openGuided(scriptOf(found.text, { rules }), scenario, at);
}

/** Begins a mission. @param {string} id */
async function takeMission(id) {
  await fetchTours();
  const place = missions.findIndex((one) => one.id === id);
  const mission = missions[place];
  if (!mission) return;
  const panels = await import('./missions.js');
  await panels.takeMission(mission, {
    open: (script, at) => openGuided(script, `mission ${id}`, at),
    done: (stars) => noteDone(`mission ${id}`, stars),
    next: () => void takeMission(missions[(place + 1) % missions.length]?.id ?? ''),
    library: () => scenarioMenu.open(),
  });
}

/**
 * Shows a run at a moment, with room beside it for who guides the reader.
 * @param {string} script
 * @param {string} scenario - what the library calls it
 * @param {string} at
 */
function openGuided(script, scenario, at) {
  run(script, { scenario, seed: CATALOGUE_SEED });
  const element = shown();
  element.removeAttribute('autoplay');
  element.setAttribute('start-at', at);
  element.setAttribute('data-guided', '');
  return element;
}

/** Beside the story that newcomers see stands what to press. */
function guide() {
  const element = shown();
  // Whoever has put it away explores this run alone.
  if (element.hasAttribute('data-guided')) return;
  element.setAttribute('data-guided', '');
  const firstSteps = createFirstSteps(element, {
    onNext: () => void takeTour(AFTER_FIRST_STEPS),
    onLibrary: () => scenarioMenu.open(),
  });
  // Who presses before all is loaded is not forgotten.
  element.querySelector('.opening button')?.addEventListener('click', () => void firstSteps.next());
}

/** @param {import('../engine/messages.js').Setup} setup @param {string} id - of the scenario */
function showSeed({ seed, seedWasDrawn, script }, id) {
  const seedOutput = byId('seed');
  seedOutput.textContent = seed;
  if (seedWasDrawn) seedOutput.title = 'Drawn for this run';
  else if (/^\s*seed\b/m.test(script)) seedOutput.title = 'The script says so';
  else
    seedOutput.title =
      id === '' || id === OWN ? 'Given' : 'The same for whoever opens this scenario; “New seed” draws another';
}

/**
 * What the menu of scenarios shows for a run.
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
  return element.isFree && !isEdited ? '' : OWN;
}

/** Fills the menu: the runs that are open, the live cluster, all scenarios. */
async function listScenarios() {
  const listed = await listing;
  const setup = shown().lab?.setup;
  if (!setup) return;
  // What belongs to the shown protocol comes first, and of each its stories.
  const rankOf = (/** @type {Scenario} */ { id, protocol }) =>
    (protocol === setup.protocol.key ? 0 : 2) + (id.includes('/story-') ? 0 : 1);
  const scenarios = listed.toSorted((one, other) => rankOf(one) - rankOf(other));
  for (const rule of setup.rules) ruleTitles.set(rule.id, rule.title);
  const titleOf = (/** @type {Scenario} */ { protocol, group }) =>
    `${setup.protocols.find((one) => one.key === protocol)?.title ?? protocol}${group ? `: ${group}` : ''}`;
  const open = runs.others().map((run) => ({ id: `run ${run.id}`, words: wordsOf(run), search: '', isOpen: true }));
  scenarioMenu.fill([
    ...(open.length === 0 ? [] : [{ title: 'Open runs', entries: open }]),
    {
      title: '',
      entries: [
        { id: '', words: 'Live cluster', search: '' },
        { id: FILE, words: 'Open a file …', search: 'trace import itf quint apalache tla tlc etcd log script' },
      ],
    },
    ...(whyNoList === ''
      ? []
      : [{ title: NO_LIST, entries: [{ id: AGAIN, words: 'Try again', search: '', hint: whyNoList }] }]),
    ...[...new Set(tours.map(({ id }) => id.split('/')[0]))].map((key) => ({
      title: `Tours: ${setup.protocols.find((one) => one.key === key)?.title ?? key}`,
      entries: tours.filter(({ id }) => id.startsWith(`${key}/`)).map((tour) => tourEntry(tour, doneOf(tour.id))),
    })),
    ...(missions.length === 0
      ? []
      : [{ title: 'Missions', entries: missions.map((one) => missionEntry(one, doneOf(`mission ${one.id}`))) }]),
    ...[...new Set(scenarios.map(titleOf))].map((title) => ({
      title,
      entries: scenarios
        .filter((one) => titleOf(one) === title)
        .map((scenario) => scenarioEntry(scenario, ruleTitles, tours)),
    })),
  ]);
}

/** An open run that is not shown, and what it holds. @param {import('./runs.js').Run} run */
function wordsOf({ element, draft }) {
  const status = element.lab?.status();
  const holds = [
    `paused at ${clock(status?.timeMs ?? 0)}`,
    ...((status?.branches.length ?? 1) > 1 ? [count(status?.branches.length ?? 1, 'branch', 'branches')] : []),
    ...(draft === null ? [] : ['your unsaved script']),
  ];
  return `${element.lab?.setup.title ?? 'A run'} · ${holds.join(', ')}`;
}

/**
 * The titles of rules by their ids, of the protocols that were shown so far: a scenario is found by them too.
 * @type {Map<string, string>}
 */
const ruleTitles = new Map();

/** Nothing in the head can be used, and nothing is said there, before it is known what runs. */
function enable() {
  for (const tool of document.querySelectorAll(':is(.page-head, .sheet) [disabled]:not(#keep)'))
    tool.removeAttribute('disabled');
}

/**
 * Another run takes the place of the shown one, which is kept.
 * @param {string} text
 * @param {{scenario?: string | null, isEdited?: boolean, seed?: string | null, past?: import('../run/open.js').Past |
 *   null, startAt?: string}} [options]
 */
function run(text, { scenario = null, isEdited = false, seed = null, past = null, startAt = '' } = {}) {
  byId('diagnostic').hidden = true;
  // A script that is run now is no draft any more.
  runs.shown().draft = text === editor.text() ? null : editor.draft();
  const startsAtOnce = scenario === '' && past === null && nodesOf(text).length > ONE_BY_ONE_MAX;
  runs.open(text, { scenario, isEdited, seed, past, startAt: startAt || (startsAtOnce ? '0s' : '') });
  history.pushState({ run: runs.shown().id }, '', location.pathname + location.search);
}

/**
 * Whether something would be lost with a run: actions, branches, words that were written, or dice that nobody would
 * draw again.
 * @param {import('./runs.js').Run} run
 */
function holdsSomething({ element, isEdited, draft }) {
  const { lab } = element;
  if (!lab || isEdited || draft !== null || element.hasActions) return true;
  const { branches, endMs } = lab.status();
  if (branches.length > 1) return true;
  return lab.setup.seedWasDrawn && (!element.isFree || endMs >= LOOK_MS);
}

/** @param {string} text @param {{isEdited?: boolean, isUpToCaret?: boolean}} [options] */
async function tryRun(text, { isEdited = false, isUpToCaret = false } = {}) {
  if (!(await editor.check(text))) return;
  const end = isUpToCaret ? await editor.upToCaret() : {};
  if (end) run(text, { isEdited, scenario: isEdited ? OWN : '', ...end });
}

/**
 * An open run is shown again, as it was left.
 * @param {number} id
 * @returns {boolean} whether it is still open
 */
function comeBack(id) {
  runs.shown().draft = editor.draft();
  if (!runs.show(id)) return false;
  byId('diagnostic').hidden = true;
  void showRun();
  return true;
}

/** A file of the reader is opened as a run: a trace of another tool, or a script. @param {string} text */
async function openFile(text) {
  const found = await examine(text);
  if ('mistake' in found) {
    editor.complain({ message: found.mistake, detail: null });
    return;
  }
  run(text, { isEdited: true, scenario: OWN });
  // A record stands at its first state until somebody goes on.
  if (found.isRecord) shown().removeAttribute('autoplay');
}

/** What changes a run is put away where a record is shown. */
function closePanels() {
  editor.open(false);
  if (!byId('checker').hidden) openChecker();
}

/** The panel that looks for a failure. Loaded when somebody first opens it.
 * @type {Promise<ReturnType<typeof import('./checker.js').createChecker>> | null} */
let checker = null;
const NO_CHECKER = 'The checker could not be loaded. Check the connection and try again.';

/** The open panel offers the rules of the shown run. */
async function fillChecker() {
  const { lab } = shown();
  if (byId('checker').hidden || !lab) return;
  checker ??= import('./checker.js').then(({ createChecker }) =>
    createChecker({
      room: byId('checker'),
      play: playFound,
      compare: (script, rules) => void compareFound(script, rules).catch(tellFailure),
      share: (script) => void shareFound(script).catch(tellFailure),
    }),
  );
  (await checker).show({ setup: lab.setup, standing: lab.frame().rules, moment: shownMoment });
}

/** Where the shown run stands, as the checker is told. */
function shownMoment() {
  const { script, frame, status } = shown();
  return { script, moment: { frame, timeMs: Math.floor(status?.timeMs ?? 0) } };
}

/** Puts “Who knows what” into the shown run. It is loaded when somebody unfolds it. */
function offerKnowledge() {
  const element = shown();
  if (element.querySelector('.knowledge')) return;
  const room = Object.assign(document.createElement('details'), { className: 'knowledge', slot: 'relations' });
  room.append(Object.assign(document.createElement('summary'), { textContent: 'Who knows what' }));
  room.addEventListener('toggle', () => {
    import('./knowledge.js')
      .then(({ followKnowledge }) => room.children.length === 1 && followKnowledge(room, element, shownMoment))
      .catch(() => say(NO_CHECKER));
  });
  element.append(room);
}

/** The run is to be seen; what was found still stands there when the panel is opened again. @param {string} script */
function playFound(script) {
  if (!byId('checker').hidden) openChecker();
  run(script, { isEdited: true, scenario: OWN });
}

/**
 * What breaks without a rule is played as it is, then with the rule on, and opened where the two part.
 * @param {string} script
 * @param {string[]} rules - their ids
 */
async function compareFound(script, rules) {
  playFound(script);
  const element = shown();
  element.removeAttribute('autoplay');
  const lab = await element.ready;
  await lab.finish();
  await element.seek(0);
  for (const rule of rules) await element.act(`rule ${rule} on`);
  const { branch } = await lab.finish();
  const difference = await element.compare(0, branch);
  if (difference?.conduct) await element.show(branch, difference.conduct[1]);
}

/** What was found is played, so that its link is that of the shown run. @param {string} script */
async function shareFound(script) {
  playFound(script);
  await shown().ready;
  await share();
}

function openChecker() {
  const room = byId('checker');
  room.hidden = !room.hidden;
  byId('find').setAttribute('aria-expanded', String(!room.hidden));
  if (room.hidden) checker?.then((panel) => panel.stop(), forgetChecker);
  fillChecker().catch(forgetChecker);
}

function forgetChecker() {
  checker = null;
  say(NO_CHECKER);
}

/** @param {unknown} error */
function tellFailure(error) {
  say(`That could not be done: ${error instanceof Error ? error.message : error}`);
}

/**
 * The same script without a seed, so that one is drawn; of the live cluster only what it is made of.
 */
function reroll() {
  const { scenario, isEdited, element } = runs.shown();
  run(without(/^seed\b/, madeOf(scenario, element.lab?.setup.script ?? '')), { scenario, isEdited });
}

/**
 * A run's script; of the live cluster only what it is made of, for it has no end and nothing to prove.
 * @param {string | null} scenario - its id
 * @param {string} script
 */
function madeOf(scenario, script) {
  return scenario === '' ? `title A live cluster\n${without(/^(title|seed|run|expect|verdict|at)\b/, script)}` : script;
}

/** @param {RegExp} head @param {string} script */
function without(head, script) {
  return script
    .split('\n')
    .filter((line) => !head.test(line.trim()))
    .join('\n');
}

/** So many nodes as are wanted, with the names that there are and then others. */
async function setNodes() {
  const setup = shown().lab?.setup;
  if (!setup) return;
  const wanted = Number(nodesField.value);
  if (!Number.isInteger(wanted) || wanted < 1) {
    editor.complain({
      message: `The number of nodes is a whole number from 1 on, not “${nodesField.value}”.`,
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
 * Opens a live cluster.
 * @param {string} protocol
 * @param {string[]} names
 * @param {(script: string) => string} [carried] - puts it on its transport
 */
async function runLive(protocol, names, carried = (script) => script) {
  const startsAtOnce = names.length > ONE_BY_ONE_MAX;
  const text = carried(
    `title A live cluster\nprotocol ${protocol}\nnodes ${names.join(' ')}\n${startsAtOnce ? 'spacing 0ms\n' : ''}`,
  );
  if (await editor.check(text)) run(text, { scenario: '' });
}

/** What the shown protocol can run over, the usual first. @param {import('../engine/messages.js').Setup} setup */
function transportsOf({ protocol, protocols }) {
  return protocols.find(({ key }) => key === protocol.key)?.transports ?? [];
}

/**
 * A script of the shown protocol over a transport.
 * @param {import('../engine/messages.js').Setup} setup
 * @param {string} transport
 * @param {string} script
 */
function over(setup, transport, script) {
  return withTransport(script, transport === transportsOf(setup)[0] ? '' : transport);
}

/** The same script with the same dice over another transport. */
async function setTransport() {
  const { scenario, isEdited, element } = runs.shown();
  const setup = element.lab?.setup;
  if (!setup) return;
  const text = over(setup, transportMenu.value, madeOf(scenario, setup.script));
  if (await editor.check(text)) run(text, { scenario, isEdited, seed: setup.seed });
  else transportMenu.value = setup.transport;
}

/**
 * The names of the nodes: those that the script starts with, or where it starts them one by one, those that there are.
 */
function clusterNames() {
  const { lab } = shown();
  const names = nodesOf(lab?.setup.script ?? '');
  return names.length > 0
    ? names
    : (lab?.frame().rows ?? []).filter((row) => row.status !== 'left').map((row) => row.name);
}

/** @param {string} id - of a scenario or an open run; '' for the live cluster */
async function choose(id) {
  if (RUN.test(id)) {
    comeBack(runOf(id));
    history.pushState({ run: runs.shown().id }, '', await shown().toURL());
    return;
  }
  if (id === FILE) {
    byId('file').click();
    scenarioMenu.show(runs.shown().scenario ?? '', shown().lab?.setup.title ?? '');
    return;
  }
  if (id === AGAIN) {
    listing = fetchList();
    await showRun();
    return scenarioMenu.open();
  }
  if (id === STORY) return startHere();
  if (id.startsWith('tour ')) return takeTour(id.slice('tour '.length));
  if (id.startsWith('mission ')) return takeMission(id.slice('mission '.length));
  const found = (await listing).find((one) => one.id === id);
  run(found?.text ?? liveCluster(), { scenario: id, seed: found ? CATALOGUE_SEED : null });
}

/** The story that newcomers see, from its start. */
async function startHere() {
  const found = (await listing).find((one) => one.id === STORY);
  if (!found) return;
  run(found.text, { scenario: STORY });
  shown().removeAttribute('autoplay');
  shown().setAttribute('start-at', '0s');
  guide();
}

/** The live cluster of the protocol that is shown; empty for what the lab opens with. */
function liveCluster() {
  const setup = shown().lab?.setup;
  if (!setup || isRecord({ setup })) return '';
  const isUsual = setup.protocol.key === setup.protocols[0]?.key && setup.transport === transportsOf(setup)[0];
  return isUsual
    ? ''
    : over(
        setup,
        setup.transport,
        `title A live cluster\nprotocol ${setup.protocol.key}\nnodes ${LIVE_NAMES.join(' ')}\n`,
      );
}

/** What the link will carry is said before it is copied. */
function nameShare() {
  const isOneOfMany = (shown().status?.branches.length ?? 1) > 1;
  byId('share').textContent = isOneOfMany ? 'Copy link to this branch' : 'Copy link';
  byId('share').title = isOneOfMany
    ? 'The link carries the shown branch, as it was played; the others stay here'
    : 'The link leads to this moment';
}

async function share() {
  const url = await shown().toURL();
  const others = (shown().status?.branches.length ?? 1) - 1;
  const rest =
    others === 0
      ? ''
      : ` It carries the shown branch only: ${others === 1 ? 'the other branch stays' : `the other ${others} branches stay`} here.`;
  if (await copy(url)) {
    say(`Copied: the link to this moment is in the clipboard.${rest}`);
  } else {
    history.replaceState(history.state, '', url);
    say(`Not copied, the browser does not allow it: the link to this moment stands in the address bar.${rest}`);
  }
}

/** Opens the menu of all else that can be carried away; it is loaded when it is first wanted. */
async function shareMore() {
  const menu = byId('share-menu');
  if (menu.matches(':popover-open')) return menu.hidePopover();
  const { fillShare } = await import('./share.js');
  fillShare(menu, { shown, scenario: plainScenario, copy, say, present: () => void presentRun() });
  menu.showPopover();
  placeSheet(menu, byId('share-more').checkVisibility() ? byId('share-more') : byId('set-up'));
  /** @type {HTMLElement | null} */ (menu.querySelector('button'))?.focus();
}

/** The id of the shown scenario, where nothing was done to it. */
function plainScenario() {
  const { scenario, isEdited, element } = runs.shown();
  const isPlain = scenario?.includes('/') && !isEdited && !element.hasActions && element.branch === 0;
  return isPlain ? (scenario ?? '') : '';
}

async function presentRun() {
  const { present } = await import('./present.js');
  if (present(shown(), say)) say('Esc ends it, b blanks the screen, n opens your notes in a window of their own.');
}

/**
 * @param {string} text
 * @returns {Promise<boolean>} whether it is in the clipboard
 */
async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // Without a secure address there is no clipboard but this one.
    const field = document.createElement('textarea');
    field.value = text;
    field.style.cssText = 'position: fixed; opacity: 0';
    const focused = /** @type {HTMLElement | null} */ (document.activeElement);
    document.body.append(field);
    field.select();
    const isCopied = document.execCommand('copy');
    field.remove();
    focused?.focus();
    return isCopied;
  }
}

document.addEventListener('lab-ready', (event) => {
  if (event.target === shown()) void showRun();
});
document.addEventListener('lab-branch', (event) => {
  if (event.target === shown()) nameShare();
});
document.addEventListener('lab-error', (event) => {
  if (event.target !== shown() || shown().lab) return;
  editor.complain(/** @type {CustomEvent} */ (event).detail);
  enable();
});
receiveFiles({
  field: byId('file'),
  onText: (text) => void openFile(text),
  complain: (message) => editor.complain({ message, detail: null }),
});
nodesField.addEventListener('change', () => void setNodes());
protocolMenu.addEventListener('change', () => {
  void runLive(protocolMenu.value, clusterNames());
});
transportMenu.addEventListener('change', () => void setTransport());
byId('reroll').addEventListener('click', reroll);
byId('start-here').addEventListener('click', () => void startHere());
for (const [id, by] of /** @type {const} */ ([
  ['previous', -1],
  ['next', 1],
]))
  byId(id).addEventListener('click', () => void choose(scenarioMenu.neighbour(by)));

// Back and Forward walk through the runs that were opened. One that has ended since is opened again by its address.
window.addEventListener('popstate', ({ state }) => {
  if (state?.run !== undefined && !comeBack(state.run)) location.reload();
});
document.addEventListener('lab-address', (event) => {
  // The address has come with a run that is open; without this its element would open it anew.
  if (history.state?.run === runs.shown().id) event.preventDefault();
  else history.replaceState({ run: runs.shown().id }, '');
});
document.addEventListener('lab-open', (event) => {
  // The run that is shown stays open, too.
  event.preventDefault();
  const { scenario, script } = /** @type {CustomEvent} */ (event).detail;
  if (scenario === null) playFound(script);
  else void choose(scenario);
});
document.addEventListener('lab-ready', offerKnowledge);
byId('find').addEventListener('click', openChecker);
byId('edit').addEventListener('click', () => editor.open(!editor.isOpen()));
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
byId('share').addEventListener('click', () => void share().catch((error) => say(error.message)));
byId('share-more').addEventListener('click', () => void shareMore());
document.addEventListener('keydown', (event) => {
  const isFree = event.target === document.body || event.target === shown();
  if (event.key === 'p' && isFree && !event.ctrlKey && !event.metaKey && !event.altKey) void presentRun();
});
// A link to a moment is too long to be typed from paper; that to a scenario is not.
window.addEventListener('beforeprint', () => {
  const id = plainScenario();
  const address = `${location.origin}${location.pathname}${id && `#${id}`}`;
  document.documentElement.style.setProperty('--address', JSON.stringify(address));
});
createLooks({ theme: byId('theme'), size: byId('size') }, shown);
createSheet({ opener: byId('set-up'), sheet: byId('more-tools'), ends: byId('ends') });
