/**
 * The frame of the element: empty hosts for the header, the views, the tool panel, the player and the popovers.
 * style/frame.css arranges them.
 */

import { button, h, icon } from '../view/dom.js';
import { cueScrolling } from '../view/parts/scroll-cue.js';

/** @typedef {import('../view/dom.js').Send} Send */
/** @typedef {import('../view/dom.js').Tab} Tab */

/**
 * `label` names the view's region. A main view has a tab of its own; the others are in the view menu.
 * @type {{id: Tab, title: string, label: string, isMain?: boolean}[]}
 */
export const TABS = [
  { id: 'state', title: 'Now', label: 'State of the nodes', isMain: true },
  { id: 'over-time', title: 'Over time', label: 'Tables over time', isMain: true },
  { id: 'messages', title: 'Messages', label: 'Messages' },
  { id: 'space-time', title: 'Space-time', label: 'Space-time diagram' },
  { id: 'picture', title: 'Picture', label: 'Picture of the cluster' },
  { id: 'relations', title: 'Who sees whom', label: 'Who sees whom' },
  { id: 'inside', title: 'Inside a node', label: 'Inside the nodes' },
  { id: 'clients', title: 'Client history', label: 'Client requests' },
  { id: 'logs', title: 'Event log', label: 'Event log' },
];

export const TOOLS = { faults: 'Cluster', clients: 'Clients', rules: 'Rules', check: 'Check' };

/** The sections of the tool tabs, in order. A fold is closed until the user opens it. */
export const PANELS = /** @type {const} */ ([
  { id: 'node', tool: 'faults', title: 'Nodes' },
  { id: 'spawn', tool: 'faults', title: 'Add a node', isFold: true },
  { id: 'partition', tool: 'faults', title: 'Partition' },
  { id: 'delays', tool: 'faults', title: 'Network', isFold: true },
  { id: 'links', tool: 'faults', title: 'Edit links', isFold: true },
  { id: 'network', tool: 'faults', title: 'All network options', isFold: true },
  { id: 'shake', tool: 'faults', title: 'Random faults', isFold: true },
  { id: 'faults', tool: 'faults', title: 'More faults', isFold: true },
  { id: 'requests', tool: 'clients', title: 'Send a request' },
  { id: 'ladder', tool: 'rules', title: 'Rule sets' },
  { id: 'params', tool: 'rules', title: 'Parameters', isFold: true },
  { id: 'rules', tool: 'rules', title: 'Rules' },
  { id: 'checks', tool: 'check', title: 'Assertions' },
  { id: 'choices', tool: 'check', title: 'What can happen next' },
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
  const bar = barOf();
  const menus = menusOf(send);
  const spoken = h('p', { class: 'visually-hidden', 'aria-live': 'polite' });
  const order = [head.head, compare, main.main, tools.toolPanel, bar.bar];
  const body = h('section', { class: 'lab', tabindex: -1 }, ...order, ...Object.values(menus), spoken);
  return { body, ...head, compare, ...main, ...tools, ...bar, ...menus, spoken };
}

/** @param {Send} send */
function headOf(send) {
  const title = h('h2', { class: 'title', part: 'title' });
  const outcome = h('div', { class: 'outcome-room' });
  const rulesOff = button(send, { do: 'panel', panel: 'rules' }, { class: 'badge off rules-off', hidden: true });
  const findLook = { class: 'button quiet square find-button', 'aria-label': 'Search this run', title: 'Search (/)' };
  const moreLook = { class: 'tab more-tabs', 'aria-haspopup': 'dialog', title: 'More views' };
  const moreTabs = button(send, { do: 'more-views' }, moreLook, h('span'), icon('down'));
  const tabs = h(
    'div',
    { class: 'tabs view-tabs', role: 'group', 'aria-label': 'View' },
    ...TABS.filter(({ isMain }) => isMain).map(({ id, title: text }) =>
      button(send, { do: 'tab', tab: id }, { class: 'tab', 'data-tab': id, text }),
    ),
    moreTabs,
  );
  const end = h('div', { class: 'head-end' }, outcome, rulesOff, button(send, { do: 'find' }, findLook, icon('lens')));
  return { head: h('header', { class: 'head' }, title, tabs, end), title, tabs, moreTabs, outcome, rulesOff };
}

/** Two columns: the guide, the table's card, diagrams and history; and the picture. */
function mainOf() {
  const panes = /** @type {Record<Tab, HTMLElement>} */ ({});
  for (const { id, label } of TABS) panes[id] = pane(id, label);
  const framed = (/** @type {Tab} */ id) => h('div', { class: 'pane-frame' }, panes[id]);
  const guide = h('div', { class: 'guide-room' }, h('slot', { name: 'guide' }));
  const about = h('section', { class: 'about', 'aria-label': 'About this run' });
  const story = h('section', { class: 'story', 'aria-label': 'What happened' });
  const inCard = TABS.filter(({ id }) => id !== 'picture').map(({ id }) => framed(id));
  const tableFoot = h('div', { class: 'foot-room' });
  const card = h('div', { class: 'card table-card' }, ...inCard, tableFoot, story);
  const diagrams = h('div', { class: 'diagrams' });
  const history = h('section', { class: 'card history', 'aria-label': 'History', hidden: true });
  const side = h('div', { class: 'stack side-column' }, framed('picture'));
  const column = h('div', { class: 'stack main-column' }, guide, about, card, diagrams, history);
  for (const scroller of [...Object.values(panes), story, column]) cueScrolling(scroller);
  return {
    panes,
    guide,
    about,
    tableFoot,
    story,
    diagrams,
    history,
    side,
    main: cueScrolling(h('div', { class: 'main' }, column, side)),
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
  // The page puts its button for the model checker here.
  const checker = h('slot', { name: 'check', 'data-tool': 'check' });
  const toolBody = h('div', { class: 'tool-body' }, checker, ...Object.values(panels).map(({ section }) => section));
  const invariants = h('section', { class: 'invariants', 'aria-label': 'Invariants', tabindex: 0 });
  for (const scroller of [toolBody, invariants]) cueScrolling(scroller);
  const explanation = h('section', { class: 'explanation', hidden: true, 'aria-label': 'Explanation of the failure' });
  const toolPanel = h('div', { class: 'panels' }, toolTabs, explanation, toolBody, invariants);
  return { panels, toolTabs, explanation, toolBody, invariants, toolPanel };
}

function barOf() {
  const player = h('div', { class: 'player' });
  const timeline = h('div', { class: 'timeline' });
  const notices = h('div', { class: 'notices' });
  const labLook = { class: 'button quiet lab-link', target: '_blank', title: 'Open in the lab', hidden: true };
  const labLink = h('a', labLook, h('span', { text: 'Open in the lab' }), icon('out'));
  const mode = h('p', { class: 'run-mode', hidden: true });
  const health = h('p', { class: 'health-badge', hidden: true });
  const bar = h('footer', { class: 'bar' }, notices, player, timeline, labLink, health, mode);
  return { notices, player, timeline, labLink, health, mode, bar };
}

/** @param {Send} send */
function menusOf(send) {
  /** @param {string} name @param {string} [label] */
  const popover = (name, label) => h('div', { class: name, popover: 'auto', role: 'dialog', 'aria-label': label });
  const viewMenu = popover('menu view-menu', 'Views');
  viewMenu.append(
    ...TABS.map(({ id, title }) =>
      button(send, { do: 'tab', tab: id }, { class: 'offer', 'data-view': id, text: title }),
    ),
  );
  return {
    menu: popover('menu'),
    viewMenu,
    pauseMenu: popover('menu pause-menu', 'Playback options'),
    columnMenu: popover('menu column-menu', 'Columns and symbols'),
    help: popover('menu help-panel', 'Keyboard shortcuts'),
    find: h('div', { class: 'menu find', popover: 'manual', role: 'search', 'aria-label': 'Search this run' }),
  };
}

/**
 * Moves the view tabs to the player in an embed and on a phone, and the verdict and the explanation to the tool panel
 * where that is shown.
 * @param {Layout} layout
 * @param {{hasTabsOnBar: boolean, hasTools: boolean}} state
 */
export function arrange(layout, { hasTabsOnBar, hasTools }) {
  const { tabs, bar, title, labLink, outcome, invariants, rulesOff, explanation, main, toolTabs } = layout;
  if ((tabs.parentElement === bar) !== hasTabsOnBar) {
    if (hasTabsOnBar) labLink.before(tabs);
    else title.after(tabs);
  }
  if ((outcome.parentElement === invariants) !== hasTools) {
    if (hasTools) invariants.prepend(outcome);
    else rulesOff.before(outcome);
  }
  if ((explanation.parentElement === main) === hasTools) {
    if (hasTools) toolTabs.after(explanation);
    else main.append(explanation);
  }
}

/**
 * A region that scrolls by itself, and so must be reachable with the keyboard.
 * @param {string} name
 * @param {string} label
 */
function pane(name, label) {
  return h('div', {
    class: `pane pane-${name}`,
    role: 'region',
    'aria-label': label,
    tabindex: 0,
    hidden: name !== 'state',
  });
}
