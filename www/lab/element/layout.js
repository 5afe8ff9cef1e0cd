/**
 * The frame of the element: empty hosts for the title row, the views, the bar, the drawer of tools and the popovers.
 * style/frame.css arranges them.
 */

import { button, h, icon } from '../../viewer/dom.js';
import { cueScrolling } from '../../viewer/parts/scroll-cue.js';
import { createPlayerParts } from '../view/bar/player.js';

/** @typedef {import('../view/commands.js').Send} Send */
/** @typedef {import('../view/commands.js').Tab} Tab */

/**
 * `label` names the view's pane. The View menu lists those that are no part of another.
 * @type {{id: Tab, title: string, label: string, partOf?: Tab}[]}
 */
export const VIEWS = [
  { id: 'over-time', title: 'Tables over time', label: 'Tables over time' },
  { id: 'state', title: 'One table', label: 'State of the nodes' },
  { id: 'logs', title: 'Events', label: 'Events' },
  { id: 'messages', title: 'Messages', label: 'Messages', partOf: 'logs' },
  { id: 'space-time', title: 'Space-time', label: 'Space-time diagram', partOf: 'logs' },
  { id: 'picture', title: 'Picture', label: 'Picture of the cluster' },
  { id: 'relations', title: 'Who sees whom', label: 'Who sees whom' },
  { id: 'inside', title: 'Inside a node', label: 'Inside the nodes' },
  { id: 'clients', title: 'Client history', label: 'Client requests' },
];

/** The tabs of the drawer. Only the lab's page has the script, and lays its editor over the drawer. */
export const TOOLS = { faults: 'Faults', clients: 'Requests', rules: 'Rules', script: 'Script' };

/** The sections of those tabs, in order. A fold is closed until the user opens it. */
export const PANELS = /** @type {const} */ ([
  { id: 'node', tool: 'faults', title: 'Nodes' },
  { id: 'spawn', tool: 'faults', title: 'Add a node', isFold: true },
  { id: 'partition', tool: 'faults', title: 'Partition' },
  { id: 'delays', tool: 'faults', title: 'Network', isFold: true },
  { id: 'links', tool: 'faults', title: 'Edit links', isFold: true },
  { id: 'network', tool: 'faults', title: 'All network options', isFold: true },
  { id: 'random-faults', tool: 'faults', title: 'Random faults', isFold: true },
  { id: 'faults', tool: 'faults', title: 'More faults', isFold: true },
  { id: 'choices', tool: 'faults', title: 'What can happen next', isFold: true },
  { id: 'requests', tool: 'clients', title: 'Send a request' },
  { id: 'common', tool: 'rules', title: 'Switch a rule off, and see what it was for.' },
  { id: 'ladder', tool: 'rules', title: 'Rule sets' },
  { id: 'rules', tool: 'rules', title: 'All rules', isFold: true },
  { id: 'params', tool: 'rules', title: 'Parameters', isFold: true },
]);

/** @typedef {keyof typeof TOOLS} Tool */
/** @typedef {(typeof PANELS)[number]['id']} PanelId */
/** @typedef {{section: HTMLElement, body: HTMLElement, note: HTMLElement}} Panel */
/** @typedef {ReturnType<typeof createLayout>} Layout */

/** @param {Send} send */
export function createLayout(send) {
  const head = headOf(send);
  const compare = h('section', { class: 'compare', hidden: true, 'aria-label': 'Comparison of two branches' });
  const main = mainOf();
  const tools = toolsOf(send);
  const bar = barOf(send);
  const menus = menusOf();
  const spoken = h('p', { class: 'visually-hidden', 'aria-live': 'polite' });
  const order = [head.head, compare, main.main, bar.bar, tools.toolPanel];
  const body = h('section', { class: 'lab', tabindex: -1 }, ...order, ...Object.values(menus), spoken);
  return { body, ...head, compare, ...main, ...tools, ...bar, ...menus, spoken };
}

/** @param {Send} send */
function headOf(send) {
  const title = h('h2', { class: 'title', part: 'title' });
  const outcome = h('div', { class: 'outcome-room' });
  const rulesOff = button(send, { do: 'tool', tool: 'rules' }, { class: 'badge off rules-off', hidden: true });
  const offers = h('div', { class: 'head-offers', role: 'group', 'aria-label': 'Actions' });
  const toolsButton = button(send, { do: 'tools' }, { class: 'button tools-button', text: 'Tools' });
  const about = h('section', { class: 'about', 'aria-label': 'About this run', hidden: true });
  // The lab's page puts its ways to another run here, such as Start again.
  const actions = h('div', { class: 'head-actions' }, offers, h('slot', { name: 'links' }), toolsButton);
  const notes = h('div', { class: 'head-notes' }, about, outcome, rulesOff);
  const tryIt = button(send, { do: 'try-it' }, { class: 'button quiet try-it', text: 'Try it' });
  const head = h('header', { class: 'head' }, title, actions, notes, tryIt);
  return { head, title, outcome, rulesOff, offers, toolsButton, about };
}

/** Two columns: a lesson's goal, the view's card and the diagrams; and a failure's steps, or the picture. */
function mainOf() {
  const panes = /** @type {Record<Tab, HTMLElement>} */ ({});
  for (const { id, label } of VIEWS) panes[id] = pane(id, label);
  const framed = (/** @type {Tab} */ id) => h('div', { class: 'pane-frame' }, panes[id]);
  const goal = h('div', { class: 'goal-room' }, h('slot', { name: 'guide' }));
  const story = h('section', { class: 'story', 'aria-label': 'What happened' });
  const inCard = VIEWS.filter(({ id }) => id !== 'picture').map(({ id }) => framed(id));
  const tableFoot = h('div', { class: 'foot-room' });
  const eventTabs = h('div', { class: 'tabs event-tabs', role: 'group', 'aria-label': 'Events', hidden: true });
  const card = h('div', { class: 'card table-card' }, eventTabs, ...inCard, tableFoot, story);
  const diagrams = h('div', { class: 'diagrams' });
  const side = h('div', { class: 'stack side-column' }, framed('picture'));
  const steps = h('section', { class: 'steps-room', hidden: true, 'aria-label': 'Steps of the failure' });
  const column = h('div', { class: 'stack main-column' }, goal, card, diagrams);
  for (const scroller of [...Object.values(panes), story, column]) cueScrolling(scroller);
  return {
    panes,
    goal,
    eventTabs,
    tableFoot,
    story,
    diagrams,
    steps,
    side,
    main: cueScrolling(h('div', { class: 'main' }, column, steps, side)),
  };
}

/** @param {Send} send */
function toolsOf(send) {
  const panels = /** @type {Record<PanelId, Panel>} */ ({});
  for (const one of PANELS) {
    const [body, note] = [h('div', { class: 'panel-body' }), h('span', { class: 'panel-note' })];
    const look = { class: `panel panel-${one.id}`, 'data-tool': one.tool };
    const title = h('span', { text: one.title });
    const section =
      'isFold' in one
        ? h('details', look, h('summary', {}, icon('down'), title, note), body)
        : h('section', look, h('h3', {}, title, note), body);
    panels[one.id] = { section, body, note };
  }
  const toolTabs = h(
    'div',
    { class: 'tabs tool-tabs', role: 'group', 'aria-label': 'Tools' },
    button(send, { do: 'explain', isOpen: true }, { 'data-tool': 'why', text: 'Why', hidden: true }),
    ...Object.entries(TOOLS).map(([tool, text]) =>
      button(send, { do: 'tool', tool: /** @type {Tool} */ (tool) }, { 'data-tool': tool, text }),
    ),
  );
  const close = button(send, { do: 'tools' }, { class: 'close-tools', 'aria-label': 'Close the tools' }, icon('cross'));
  // The lab's page puts the model checker here.
  const checker = h('slot', { name: 'check' });
  const toolBody = h('div', { class: 'tool-body' }, ...Object.values(panels).map(({ section }) => section), checker);
  const properties = h('details', { class: 'properties' });
  for (const scroller of [toolBody, properties]) cueScrolling(scroller);
  const explanation = h('section', { class: 'explanation', hidden: true, 'aria-label': 'Explanation of the failure' });
  const toolHead = h('div', { class: 'tool-head' }, toolTabs, close);
  const toolPanel = h('aside', { class: 'panels', 'aria-label': 'Tools' }, toolHead, explanation, toolBody, properties);
  return { panels, toolHead, toolTabs, checker, explanation, toolBody, properties, toolPanel };
}

/** @param {Send} send */
function barOf(send) {
  const player = createPlayerParts(send);
  const { back, now, forward, play, place, view, pace } = player;
  const timeline = h('div', { class: 'timeline' });
  const notices = h('div', { class: 'notices' });
  const labLook = { class: 'button quiet lab-link', target: '_blank', title: 'Open in the lab', hidden: true };
  const labLink = h('a', labLook, h('span', { text: 'Open in the lab' }), icon('out'));
  const mode = h('p', { class: 'run-mode', hidden: true });
  const health = h('p', { class: 'health-badge', hidden: true });
  const controls = h('div', { class: 'player' }, back, timeline, now, place, forward, play, view, pace);
  const bar = h('footer', { class: 'bar' }, notices, controls, labLink, health, mode);
  return { notices, player, timeline, labLink, health, mode, bar };
}

function menusOf() {
  /** @param {string} name @param {string} [label] */
  const popover = (name, label) => h('div', { class: name, popover: 'auto', role: 'dialog', 'aria-label': label });
  return {
    menu: popover('menu'),
    viewMenu: popover('menu view-menu', 'View'),
    columnMenu: popover('menu column-menu', 'Columns and symbols'),
    help: popover('menu help-panel', 'Keyboard shortcuts'),
    find: h('div', { class: 'menu find', popover: 'manual', role: 'search', 'aria-label': 'Search this run' }),
  };
}

/**
 * With all controls, the explanation is in the drawer and the kind of the run in the View menu. An embed has them beside
 * its view and on its bar.
 * @param {Layout} layout
 * @param {boolean} isFull
 */
export function arrange({ explanation, main, toolHead, mode, bar, viewMenu }, isFull) {
  if ((explanation.parentElement !== main) !== isFull) {
    if (isFull) toolHead.after(explanation);
    else main.append(explanation);
  }
  if ((mode.parentElement === viewMenu) !== isFull) (isFull ? viewMenu : bar).append(mode);
}

/**
 * A part that scrolls by itself, and so must be reachable with the keyboard. It is no landmark, because a page with
 * several figures would have each name many times.
 * @param {string} name
 * @param {string} label
 */
function pane(name, label) {
  return h('div', {
    class: `pane pane-${name}`,
    role: 'group',
    'aria-label': label,
    tabindex: 0,
    hidden: name !== 'state',
  });
}
