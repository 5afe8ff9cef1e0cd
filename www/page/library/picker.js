/**
 * The scenario picker, a WAI-ARIA combobox. Its list shows the entries of one tab, or those that match the typed text.
 * The focus stays in the field, and the left and right arrow keys change the tab.
 */

import { plain, search } from './library.js';
import { placeSheet } from '../appearance.js';
import { h, setAttribute, setText, show } from '../../viewer/dom.js';

/**
 * `search` is extra searchable text, and `rules` the related rules. `isOpen` marks an open run, which can be discarded.
 * `lessons` holds the entry ids of lessons that cover it. `about` is a subtitle. Only a story has a `topic`, by which it is
 * found before other entries.
 * @typedef {{id: string, words: string, search: string, rules?: string, isOpen?: boolean, lessons?: string[],
 *   hint?: string, about?: string, topic?: string}} Entry
 */
/**
 * A group without a title has no heading. A group without a tab appears on every tab, and one with `search` on none.
 * @typedef {{title: string, entries: Entry[], tab?: PickerTab | 'search'}} Group
 */
/** @typedef {keyof typeof TABS} PickerTab */

/** The tabs, in their order. */
const TABS = {
  stories: 'Stories',
  lessons: 'Lessons',
  protocols: 'Free play',
  runs: 'Open runs',
};
const TAB_IDS = /** @type {PickerTab[]} */ (Object.keys(TABS));

/** How many options Page Up and Page Down move by. */
const PAGE = 10;

/**
 * Filters the groups by a query, best match first. Group titles are searched too. An exact id matches only that entry.
 * @param {Group[]} groups
 * @param {string} wanted - the query, which searches all tabs
 * @param {PickerTab} [tab] - the tab to show if the query is empty
 * @returns {Group[]}
 */
export function filterGroups(groups, wanted, tab) {
  if (plain(wanted) === '') return groups.filter((group) => group.tab === undefined || group.tab === tab);
  const all = groups.flatMap(({ title, entries }) =>
    entries.map((entry) => ({
      ...entry,
      search: `${entry.search} ${title}`,
      ...(entry.topic && { topic: `${entry.topic} ${title}` }),
      // Results form one flat list, so move the group's title into the subtitle.
      ...(entry.about === undefined ? {} : { about: [title.split(':')[0], entry.about].filter(Boolean).join(' · ') }),
    })),
  );
  const found = search(all, wanted);
  const exact = found.filter(({ id }) => id !== '' && id === wanted.trim());
  return found.length === 0 ? [] : [{ title: '', entries: exact.length > 0 ? exact : found }];
}

/**
 * @typedef {object} Picker
 * @property {HTMLInputElement} field
 * @property {HTMLElement} container - the popup
 * @property {HTMLElement} tabs
 * @property {HTMLElement} list
 * @property {HTMLElement} count
 * @property {(id: string) => void} onChoose
 * @property {(id: string) => void} onDiscard - closes an open run
 * @property {Group[]} groups
 * @property {{id: string, words: string}} chosen
 * @property {PickerTab} tab - the current tab
 * @property {PickerTab} home - the tab that the picker opens on
 * @property {HTMLElement | null} active - the option that Enter would choose
 * @property {boolean} isPressed - the mouse button is down on the list
 */

/**
 * @param {Pick<Picker, 'field' | 'container' | 'onChoose' | 'onDiscard'>} options
 */
export function createPicker({ field, container, onChoose, onDiscard }) {
  const list = h('div', { id: `${field.id}-list`, role: 'listbox', 'aria-label': 'Library' });
  const count = h('p', { class: 'picker-count', 'aria-live': 'polite' });
  const tabs = h('div', { class: 'picker-tabs', role: 'tablist', 'aria-label': 'Library' });
  /** @type {Picker} */
  const picker = {
    field,
    container,
    tabs,
    list,
    count,
    onChoose,
    onDiscard,
    groups: [],
    chosen: { id: '', words: '' },
    tab: 'stories',
    home: 'stories',
    active: null,
    isPressed: false,
  };
  tabs.append(...TAB_IDS.map((tab) => tabOf(picker, tab)));
  container.replaceChildren(tabs, list, count);
  field.setAttribute('aria-controls', list.id);
  field.addEventListener('keydown', (event) => onKey(picker, event));
  field.addEventListener('input', () => open(picker, field.value));
  field.addEventListener('click', () => openAll(picker));
  field.addEventListener('blur', () => close(picker));
  // A press in the list leaves the focus in the field.
  container.addEventListener('mousedown', (event) => event.preventDefault());
  list.addEventListener('click', ({ target }) => {
    const option = /** @type {HTMLElement | null} */ (/** @type {Element} */ (target).closest('[role="option"]'));
    if (!option) return;
    if (/** @type {Element} */ (target).matches('.discard')) onDiscard(option.dataset['id'] ?? '');
    else choose(picker, option);
  });
  list.addEventListener('mousedown', ({ button }) => {
    picker.isPressed = button === 0;
  });
  window.addEventListener('mouseup', () => {
    if (!picker.isPressed) return;
    picker.isPressed = false;
    // The click comes first.
    setTimeout(() => refresh(picker));
  });
  window.addEventListener('resize', () => {
    if (isOpen(picker)) placeSheet(container, field.parentElement ?? field);
  });
  return {
    /** @param {Group[]} groups */
    fill(groups) {
      picker.groups = groups;
      refresh(picker);
    },
    /** @param {PickerTab} tab */
    open(tab) {
      field.focus();
      turnTo(picker, tab);
    },
    /**
     * @param {string} id
     * @param {string} words - its title, without the marks that it has in the list
     * @param {PickerTab} [home]
     */
    show(id, words, home = picker.home) {
      picker.home = home;
      if (!isOpen(picker)) picker.tab = home;
      picker.chosen = { id, words };
      field.dataset['id'] = id;
      if (!isOpen(picker)) field.value = words;
      field.parentElement?.style.setProperty('--letters', String(words.length));
    },
  };
}

/** @param {Picker} picker */
function isOpen({ container }) {
  return !container.hidden;
}

/** Redraws an open list, but not during a press: a click on a replaced option is lost. @param {Picker} picker */
function refresh(picker) {
  if (!isOpen(picker) || picker.isPressed) return;
  const id = picker.active?.dataset['id'];
  open(picker, typed(picker));
  activate(picker, optionsOf(picker).find((option) => option.dataset['id'] === id) ?? picker.active);
}

/** The text that the user has typed. @param {Picker} picker */
function typed({ field, chosen }) {
  return field.value === chosen.words ? '' : field.value;
}

/** @param {Picker} picker @param {PickerTab} tab */
function tabOf(picker, tab) {
  const look = { type: 'button', role: 'tab', tabindex: -1, 'aria-controls': picker.list.id, 'data-section': tab };
  const button = h('button', { ...look, text: TABS[tab] });
  button.addEventListener('click', () => turnTo(picker, tab));
  return button;
}

/** Switches to a tab and clears the query. @param {Picker} picker @param {PickerTab} tab */
function turnTo(picker, tab) {
  picker.tab = tab;
  picker.field.value = picker.chosen.words;
  picker.field.select();
  picker.list.scrollTop = 0;
  open(picker, '');
}

/**
 * The line below the list.
 * @param {Group[]} left - the visible groups
 * @param {PickerTab | null} tab - null during a search
 */
function countWords(left, tab) {
  const some = left.flatMap(({ entries }) => entries).length;
  const signs = '✗ fails on purpose, ✓ passes.';
  if (tab === null) return `${some} found. ${signs}`;
  const words = {
    stories: 'Watch one work, then break it. ✗ shows a failure.',
    lessons: 'Each guides you step by step.',
    protocols: 'A cluster without a script.',
    runs: some === 0 ? 'No other run is open.' : 'Edited runs and drafts stay in this browser until you discard them.',
  };
  return `${words[tab]} Type to search the whole library; ← → change the tab.`;
}

/** @param {Picker} picker */
function optionsOf({ list }) {
  return /** @type {HTMLElement[]} */ ([...list.querySelectorAll('[role="option"]')]);
}

/** @param {Picker} picker @param {string} wanted */
function open(picker, wanted) {
  const { field, container, tabs, list, count, groups, chosen } = picker;
  const left = filterGroups(groups, wanted, picker.tab);
  const tab = plain(wanted) === '' ? picker.tab : null;
  for (const button of tabs.querySelectorAll('button'))
    setAttribute(button, 'aria-selected', String(button.dataset['section'] === tab));
  list.setAttribute('aria-label', tab === null ? 'Matches' : TABS[tab]);
  setAttribute(list, 'data-shown', tab);
  list.replaceChildren(...left.map((group, index) => groupOf(group, `${list.id}-${index}`, list.id, chosen.id)));
  const found = optionsOf(picker);
  setText(count, countWords(left, tab));
  show(list, found.length > 0);
  show(container, true);
  placeSheet(container, field.parentElement ?? field);
  field.setAttribute('aria-expanded', 'true');
  const first = wanted === '' ? found.find((option) => option.dataset['id'] === chosen.id) : found[0];
  activate(picker, first ?? null);
}

/** @param {Picker} picker */
function openAll(picker) {
  picker.field.focus();
  if (isOpen(picker)) return;
  picker.field.select();
  open(picker, '');
}

/**
 * @param {Group} group
 * @param {string} name - the id of its title
 * @param {string} list - the id of the list
 * @param {string} chosen - the id of the chosen entry
 */
function groupOf({ title, entries }, name, list, chosen) {
  const options = entries.map(({ id, words, hint, about, isOpen: isRun = false }) => {
    const key = `${list}-${id === '' ? 'none' : id}`;
    const isChosen = id === chosen ? 'true' : 'false';
    const look = {
      role: 'option',
      id: key,
      'data-id': id,
      'data-words': words,
      'aria-selected': isChosen,
      'data-about': about || null,
      title: hint,
    };
    const discard = isRun ? h('span', { class: 'discard', title: 'or press Delete', text: 'Discard' }) : null;
    return h('div', look, words, discard);
  });
  if (title === '') return h('div', { role: 'group', 'aria-label': 'General' }, ...options);
  const head = h('div', { id: name, class: 'picker-group', role: 'presentation', text: title });
  return h('div', { role: 'group', 'aria-labelledby': name }, head, ...options);
}

/** @param {Picker} picker @param {HTMLElement | null} option */
function activate(picker, option) {
  picker.active?.classList.remove('is-active');
  picker.active = option;
  if (option) picker.field.setAttribute('aria-activedescendant', option.id);
  else picker.field.removeAttribute('aria-activedescendant');
  option?.classList.add('is-active');
  option?.scrollIntoView({ block: 'nearest' });
}

/** @param {Picker} picker @param {number} by */
function move(picker, by) {
  if (!isOpen(picker)) return open(picker, '');
  const all = optionsOf(picker);
  const at = picker.active ? all.indexOf(picker.active) : by > 0 ? -1 : all.length;
  // Single steps wrap around; page steps do not.
  const next =
    Math.abs(by) === 1 ? (at + by + all.length) % all.length : Math.max(0, Math.min(all.length - 1, at + by));
  activate(picker, all[next] ?? null);
}

/** Closes the list and shows the selection in the field. @param {Picker} picker */
function close(picker) {
  show(picker.container, false);
  picker.tab = picker.home;
  activate(picker, null);
  picker.field.setAttribute('aria-expanded', 'false');
  picker.field.value = picker.chosen.words;
}

/** @param {Picker} picker @param {HTMLElement} option */
function choose(picker, option) {
  const id = option.dataset['id'] ?? '';
  picker.chosen = { id, words: option.dataset['words'] ?? '' };
  close(picker);
  picker.field.dataset['id'] = id;
  // The next keys are for the run.
  picker.field.blur();
  picker.onChoose(id);
}

/** @param {Picker} picker @param {KeyboardEvent} event */
function onKey(picker, event) {
  const { field, active, chosen } = picker;
  const by = { ArrowDown: 1, ArrowUp: -1, PageDown: PAGE, PageUp: -PAGE }[event.key];
  const aside = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  const isModified = event.altKey || event.shiftKey || event.ctrlKey || event.metaKey;
  if (by !== undefined) {
    if (event.altKey && by < 0) close(picker);
    else move(picker, by);
  } else if (aside !== undefined && !isModified && isOpen(picker) && typed(picker) === '') {
    turnTo(picker, TAB_IDS.at((TAB_IDS.indexOf(picker.tab) + aside) % TAB_IDS.length) ?? picker.tab);
  } else if (event.key === 'Enter' && isOpen(picker)) {
    if (active) choose(picker, active);
  } else if (event.key === 'Delete' && active?.querySelector('.discard')) {
    picker.onDiscard(active.dataset['id'] ?? '');
  } else if (event.key === 'Escape' && (isOpen(picker) || field.value !== chosen.words)) {
    close(picker);
    field.select();
  } else {
    return;
  }
  event.preventDefault();
}
