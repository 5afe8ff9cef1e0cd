/**
 * The menu of scenarios: a field that shows the chosen one, and under it, while it is open, the list of those that fit
 * what is written. A combobox as WAI-ARIA has it: the focus stays in the field. Groups of entries come in, the id of
 * what is chosen goes out.
 */

import { plain, search } from './library.js';
import { placeSheet } from './looks.js';
import { h, setText, show } from '../view/dom.js';

/**
 * `search`: what else it is found by, `rules`: the rules that it is about; `isOpen`: a run that is open, which can be
 * discarded; `tours`: the entries of those that show it; `about`: a line below its words.
 * @typedef {{id: string, words: string, search: string, rules?: string, isOpen?: boolean, tours?: string[],
 *   hint?: string, about?: string}} Entry
 */
/** @typedef {{title: string, entries: Entry[]}} Group  without a title: entries that stand by themselves */

/** How far Page Up and Page Down go. */
const PAGE = 10;

/**
 * What fits, the best first; a group's title counts for its entries. Who writes a whole id gets that alone.
 * @param {Group[]} groups
 * @param {string} wanted
 * @returns {Group[]}
 */
export function filterGroups(groups, wanted) {
  if (plain(wanted) === '') return groups;
  const all = groups.flatMap(({ title, entries }) =>
    entries.map((entry) => ({
      ...entry,
      search: `${entry.search} ${title}`,
      // Hits stand in one list, without the titles of their groups.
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
 * @property {HTMLElement} room - of the list
 * @property {HTMLElement} list
 * @property {HTMLElement} count
 * @property {(id: string) => void} onChoose
 * @property {(id: string) => void} onDiscard - an open run is to end
 * @property {Group[]} groups
 * @property {{id: string, words: string}} chosen
 * @property {HTMLElement | null} active - the option that Enter would choose
 */

/**
 * @param {Pick<Picker, 'field' | 'room' | 'onChoose' | 'onDiscard'>} options
 */
export function createPicker({ field, room, onChoose, onDiscard }) {
  const list = h('div', { id: `${field.id}-list`, role: 'listbox', 'aria-label': 'Scenarios' });
  const count = h('p', { class: 'picker-count', 'aria-live': 'polite' });
  /** @type {Picker} */
  const picker = {
    field,
    room,
    list,
    count,
    onChoose,
    onDiscard,
    groups: [],
    chosen: { id: '', words: '' },
    active: null,
  };
  room.replaceChildren(list, count);
  field.setAttribute('aria-controls', list.id);
  field.addEventListener('keydown', (event) => onKey(picker, event));
  field.addEventListener('input', () => open(picker, field.value));
  field.addEventListener('click', () => openAll(picker));
  field.addEventListener('blur', () => close(picker));
  // A press in the list leaves the focus in the field.
  room.addEventListener('mousedown', (event) => event.preventDefault());
  list.addEventListener('click', ({ target }) => {
    const option = /** @type {HTMLElement | null} */ (/** @type {Element} */ (target).closest('[role="option"]'));
    if (!option) return;
    if (/** @type {Element} */ (target).matches('.discard')) onDiscard(option.dataset['id'] ?? '');
    else choose(picker, option);
  });
  window.addEventListener('resize', () => {
    if (isOpen(picker)) placeSheet(room, field);
  });
  return {
    /** @param {Group[]} groups */
    fill(groups) {
      picker.groups = groups;
      if (isOpen(picker)) open(picker, field.value === picker.chosen.words ? '' : field.value);
    },
    open: () => openAll(picker),
    /** The id of the scenario so many places away from the chosen one. @param {number} by */
    neighbour(by) {
      const entries = picker.groups.flatMap((group) => group.entries);
      const ids = entries.filter(({ id }) => /^[a-z]+\//.test(id)).map(({ id }) => id);
      const at = ids.indexOf(picker.chosen.id);
      return ids[at < 0 && by < 0 ? ids.length - 1 : (at + by + ids.length) % ids.length] ?? '';
    },
    /** @param {string} id @param {string} words - for one that is not in the list */
    show(id, words) {
      const entry = picker.groups.flatMap(({ entries }) => entries).find((one) => one.id === id);
      picker.chosen = { id, words: entry?.words ?? words };
      field.dataset['id'] = id;
      if (!isOpen(picker)) field.value = picker.chosen.words;
    },
  };
}

/** @param {Picker} picker */
function isOpen({ room }) {
  return !room.hidden;
}

/** @param {Picker} picker */
function optionsOf({ list }) {
  return /** @type {HTMLElement[]} */ ([...list.querySelectorAll('[role="option"]')]);
}

/** @param {Picker} picker @param {string} wanted */
function open(picker, wanted) {
  const { field, room, list, count, groups, chosen } = picker;
  const left = filterGroups(groups, wanted);
  list.replaceChildren(...left.map((group, index) => groupOf(group, `${list.id}-${index}`, list.id, chosen.id)));
  const found = optionsOf(picker);
  const [some = 0, all = 0] = [left, groups].map(
    (one) => one.flatMap(({ entries }) => entries).filter(({ id }) => id.includes('/')).length,
  );
  setText(
    count,
    `${some === all ? all : `${some} of ${all}`} scenarios, tours and missions. ✗: breaks on purpose, ✓: holds.`,
  );
  show(list, found.length > 0);
  show(room, true);
  placeSheet(room, field);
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
  if (title === '') return h('div', { role: 'group', 'aria-label': 'single' }, ...options);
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
  // One step leads round; a page does not.
  const next =
    Math.abs(by) === 1 ? (at + by + all.length) % all.length : Math.max(0, Math.min(all.length - 1, at + by));
  activate(picker, all[next] ?? null);
}

/** The list closes, and the field shows what is chosen. @param {Picker} picker */
function close(picker) {
  show(picker.room, false);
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
  picker.onChoose(id);
}

/** @param {Picker} picker @param {KeyboardEvent} event */
function onKey(picker, event) {
  const { field, active, chosen } = picker;
  const by = { ArrowDown: 1, ArrowUp: -1, PageDown: PAGE, PageUp: -PAGE }[event.key];
  if (by !== undefined) {
    if (event.altKey && by < 0) close(picker);
    else move(picker, by);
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
