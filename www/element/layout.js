/**
 * The fixed parts of the element, empty: nothing comes in, the hosts for the views go out.
 */

import { button, checkbox, h, icon, show } from '../view/dom.js';

/** @typedef {import('../view/dom.js').Send} Send */

/** `label`: what its region is called. @type {{id: import('../view/dom.js').Tab, title: string, label: string}[]} */
export const TABS = [
  { id: 'state', title: 'Table', label: 'State of the nodes' },
  { id: 'over-time', title: 'Over time', label: 'Changes over time' },
  { id: 'relations', title: 'Who sees whom', label: 'Who sees whom' },
  { id: 'inside', title: 'Inside a node', label: 'Inside the nodes' },
  { id: 'messages', title: 'Messages', label: 'Messages' },
  { id: 'picture', title: 'Picture', label: 'Picture of the cluster' },
  { id: 'space-time', title: 'Space-time', label: 'Space-time diagram' },
  { id: 'clients', title: 'Clients', label: 'Requests of clients' },
  { id: 'logs', title: 'Logs', label: 'Logs' },
];

/** The panels that unfold, in this order; `open` where the room is wide. */
const PANELS = /** @type {const} */ ([
  { id: 'checks', title: 'Must stay true' },
  { id: 'choices', title: 'What can happen next' },
  { id: 'requests', title: 'Send a request' },
  { id: 'links', title: 'Links and partitions' },
  { id: 'faults', title: 'More faults' },
  { id: 'shake', title: 'Shake it' },
  { id: 'rules', title: 'Rules' },
  { id: 'network', title: 'Network delay and loss' },
  { id: 'params', title: 'Times and sizes' },
]);

/** What playing can pause on. */
const PAUSES = /** @type {const} */ ([
  ['leader', 'Somebody leads'],
  ['commit', 'A commit'],
  ['failure', 'A failure'],
]);

/** @typedef {(typeof PANELS)[number]['id']} PanelId */

/**
 * @param {Send} send
 */
export function createLayout(send) {
  const head = headOf(send);
  const about = h('section', { class: 'about', 'aria-label': 'What this run shows' });
  // A page may put words of its own beside the run: a guide, say.
  const guide = h('div', { class: 'guide-room' }, h('slot', { name: 'guide' }));
  const compare = h('section', { class: 'compare', hidden: true, 'aria-label': 'Comparison of two branches' });
  const story = h('section', { class: 'story', 'aria-label': 'What happened' });
  const main = mainOf();
  const panels = panelsOf();
  const bar = barOf();
  const menus = menusOf(send);
  const spoken = h('p', { class: 'visually-hidden', 'aria-live': 'polite' });
  // What happened and what to try comes before the table for whoever goes by Tab; the style puts the table on top.
  const order = [head.head, compare, guide, about, story, main.main, panels.panelRoom, bar.bar];
  const body = h('section', { class: 'lab', tabindex: -1 }, ...order, ...Object.values(menus), spoken);
  const ladder = h('div', { class: 'ladder' });
  const chip = h('label', { class: 'network-chip' });
  return { body, ...head, about, ladder, chip, guide, compare, story, ...main, ...panels, ...bar, ...menus, spoken };
}

/** @param {Send} send */
function headOf(send) {
  const title = h('h2', { class: 'title', part: 'title' });
  const protocol = h('span', { class: 'protocol' });
  const outcome = h('div', { class: 'outcome-room' });
  const help = { class: 'quiet help-button', 'aria-label': 'keys and marks', title: 'keys and marks', text: '?' };
  const helpButton = button(send, { do: 'help' }, help);
  const findLook = {
    class: 'quiet find-button',
    'aria-label': 'search this run',
    title: 'Search this run (/)',
  };
  const findButton = button(send, { do: 'find' }, findLook, icon('lens'));
  const labLook = { class: 'lab-link', target: '_blank', title: 'Open in the lab', hidden: true };
  const labLink = h('a', labLook, h('span', { text: 'Open in the lab' }), icon('out'));
  const titles = h('div', { class: 'titles' }, title, protocol);
  const moreLook = { class: 'tab more-tabs', 'aria-haspopup': 'dialog', hidden: true };
  const moreTabs = button(send, { do: 'more-views' }, moreLook, 'More', icon('down'));
  const tabs = h(
    'div',
    { class: 'tabs', role: 'group', 'aria-label': 'View' },
    ...TABS.map(({ id, title }) => button(send, { do: 'tab', tab: id }, { class: 'tab', 'data-tab': id, text: title })),
    moreTabs,
  );
  const head = h(
    'header',
    { class: 'head' },
    titles,
    tabs,
    h('div', { class: 'head-end' }, outcome, labLink, findButton, helpButton),
  );
  return { head, title, protocol, tabs, moreTabs, outcome, labLink, helpButton };
}

/** What the tabs lead to. */
function mainOf() {
  const panes = /** @type {Record<import('../view/dom.js').Tab, HTMLElement>} */ ({});
  for (const { id, label } of TABS) panes[id] = pane(id, label);
  const frames = Object.values(panes).map((one) => h('div', { class: 'pane-frame' }, one));
  return { panes, main: h('div', { class: 'main' }, ...frames) };
}

function panelsOf() {
  const panels =
    /** @type {Record<PanelId, {details: HTMLDetailsElement, body: HTMLElement, note: HTMLElement}>} */ ({});
  for (const { id, title } of PANELS) {
    const body = h('div', { class: 'panel-body' });
    const note = h('span', { class: 'panel-note' });
    const summary = h('summary', {}, icon('forward'), h('span', { text: title }), note);
    panels[id] = { details: h('details', { class: `panel panel-${id}` }, summary, body), body, note };
  }
  const keysHint = h('p', { class: 'keys-hint' }, 'Press ', h('kbd', { text: '?' }), ' for shortcuts');
  const all = Object.values(panels).map(({ details }) => details);
  const heading = h('h3', { class: 'visually-hidden', text: 'Checks and controls' });
  return { panels, panelRoom: h('div', { class: 'panels' }, heading, ...all, keysHint) };
}

function barOf() {
  const player = h('div', { class: 'player' });
  const timeline = h('div', { class: 'timeline' });
  const notices = h('div', { class: 'notices' });
  return { notices, player, timeline, bar: h('footer', { class: 'bar' }, notices, player, timeline) };
}

/** What opens above the rest. @param {Send} send */
function menusOf(send) {
  /** @param {string} name @param {string} [label] */
  const above = (name, label) => h('div', { class: name, popover: 'auto', role: 'dialog', 'aria-label': label });
  const viewMenu = above('menu view-menu', 'More views');
  viewMenu.append(
    ...TABS.map(({ id, title }) =>
      button(send, { do: 'tab', tab: id }, { class: 'offer', 'data-view': id, text: title }),
    ),
  );
  const pauseMenu = above('menu pause-menu', 'Pause on');
  pauseMenu.append(
    h('h3', { text: 'Pause on' }),
    ...PAUSES.map(([pause, words]) =>
      checkbox(send, (isOn) => ({ do: 'pause-on', pause, isOn }), { name: pause }, words),
    ),
    button(send, { do: 'find' }, { class: 'link', text: 'Something else …' }),
  );
  return {
    menu: above('menu'),
    viewMenu,
    pauseMenu,
    columnMenu: above('menu column-menu', 'Columns and symbols'),
    help: above('menu help-panel', 'Keys and marks'),
    find: h('div', { class: 'menu find', popover: 'manual', role: 'search', 'aria-label': 'Search this run' }),
  };
}

/** @typedef {ReturnType<typeof createLayout>} Layout */

/**
 * Where the room is narrow, what happened and what to try stand on the bar, which stays in sight wherever one has
 * scrolled to.
 * @param {Pick<Layout, 'story' | 'bar' | 'main' | 'guide' | 'about'>} layout
 * @param {boolean} isOnBar
 */
export function placeStory({ story, bar, main, guide, about }, isOnBar) {
  if ((story.parentElement === bar) === isOnBar) return;
  if (isOnBar) {
    bar.prepend(guide, story);
  } else {
    about.before(guide);
    main.before(story);
  }
}

/**
 * A small element has its views beside the buttons that walk, a whole lab at its head.
 * @param {Pick<Layout, 'tabs' | 'bar' | 'head'>} layout
 * @param {boolean} isOnBar
 */
export function placeTabs({ tabs, bar, head }, isOnBar) {
  if ((tabs.parentElement === bar) === isOnBar) return;
  if (isOnBar) bar.append(tabs);
  else head.firstElementChild?.after(tabs);
}

/**
 * Keeps the views in one row: those for which there is no room stand behind “More”. The shown one is always in the row.
 * @param {Pick<Layout, 'tabs' | 'moreTabs' | 'viewMenu'>} layout
 */
export function fitTabs({ tabs, moreTabs, viewMenu }) {
  const all = /** @type {HTMLElement[]} */ ([...tabs.children]).filter((tab) => tab !== moreTabs && !tab.hidden);
  for (const tab of all) tab.classList.remove('is-out');
  const isTooWide = () => {
    const last = moreTabs.hidden ? all.findLast((tab) => !tab.classList.contains('is-out')) : moreTabs;
    return last !== undefined && last.offsetLeft + last.offsetWidth > tabs.offsetLeft + tabs.clientWidth + 1;
  };
  show(moreTabs, false);
  tabs.classList.remove('is-tight');
  if (isTooWide()) {
    show(moreTabs, true);
    for (const tab of all.toReversed()) {
      if (!isTooWide()) break;
      if (tab.getAttribute('aria-pressed') !== 'true') tab.classList.add('is-out');
    }
    tabs.classList.toggle('is-tight', isTooWide());
  }
  for (const offer of /** @type {HTMLElement[]} */ ([...viewMenu.children])) {
    const tab = all.find((one) => one.dataset['tab'] === offer.dataset['view']);
    show(offer, tab?.classList.contains('is-out') ?? false);
  }
}

/**
 * A part that scrolls by itself can be reached and scrolled with the keyboard.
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
