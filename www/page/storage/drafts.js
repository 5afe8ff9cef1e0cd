/**
 * The texts that the user has typed: scripts, protocols and reworded stories. An edit updates its own draft and no
 * other, and only the user deletes one.
 *
 * They are in localStorage, whose writes cannot be cut off by a closing tab. Each has its own key, so tabs do not
 * overwrite each other. While saving is off they are in sessionStorage, and go with the tab.
 */

import { isSaving, newKey, setSetting, setting, settingsFrom } from './store.js';

/**
 * @typedef {object} Text
 * @property {'script' | 'protocol' | 'story'} kind
 * @property {string} text
 * @property {'link' | 'file'} [from] - it is an edit of a stranger's code
 * @property {number} [of] - the checksum of the generated story that it rewords
 */
/** `savedAt` is in milliseconds since 1970. @typedef {Text & {key: string, savedAt: number}} Draft */

const PREFIX = 'consensus-lab.drafts.';
const AREAS = /** @type {const} */ (['localStorage', 'sessionStorage']);
/** Where versions up to 0.2.4 kept the user's last two protocols, the older one first. */
const FORMER_PROTOCOLS = ['consensus-lab.plugin.before', 'consensus-lab.plugin'];
/** Typing over fewer characters than this is an ordinary edit, however short the text is. */
const REPLACED_CHARS_MIN = 20;

/** The kinds whose latest text the browser has refused. @type {Set<Text['kind']>} */
const refused = new Set();

/** All drafts, the latest first. @param {Text['kind']} [kind] @returns {Draft[]} */
export function listDrafts(kind) {
  return AREAS.flatMap((area) => settingsFrom(PREFIX, area))
    .flatMap(([key, json]) => draftOf(key, json))
    .filter((draft) => kind === undefined || draft.kind === kind)
    .sort((one, other) => other.savedAt - one.savedAt);
}

/** The user's own latest protocol. @param {string} [otherThan] */
export function lastProtocol(otherThan) {
  return listDrafts('protocol').find(({ text, from }) => !from && text !== otherThan)?.text;
}

/** @param {string} key @param {string} json @returns {Draft[]} none if it is damaged or of a later format */
function draftOf(key, json) {
  try {
    const { format, ...draft } = JSON.parse(json);
    return format === 1 && typeof draft.text === 'string' ? [{ ...draft, key }] : [];
  } catch {
    return [];
  }
}

/**
 * @param {Text} typed - a blank text is not kept
 * @param {string | null} editOf - the text before this edit, whose draft it replaces; null if it is no edit
 * @returns {boolean} whether the browser has stored it
 */
export function saveDraft(typed, editOf) {
  const { kind, text, from } = typed;
  const all = listDrafts(kind);
  const isEdit = editOf !== null && !replacesMost(editOf, text);
  const edited = isEdit ? all.find((one) => one.text === editOf && one.from === from) : undefined;
  // Adopted code takes the place of the stranger's.
  const same = all.find((one) => one.text === text && (from === undefined || one.from === from));
  const key = (same ?? edited)?.key ?? newKey();
  const savedAt = Math.max(Date.now(), (all[0]?.savedAt ?? 0) + 1);
  const isBlank = text.trim() === '';
  const isStored = isBlank || writeDraft({ ...typed, key, savedAt });
  if (edited && isStored && (isBlank || edited.key !== key)) discardDraft(edited.key);
  if (isStored) refused.delete(kind);
  else refused.add(kind);
  return isStored;
}

/** Whether an edit removes more than half of a text, as pasting over all of it does. @param {string} before @param {string} after */
function replacesMost(before, after) {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) head += 1;
  let tail = 0;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail += 1;
  const removed = before.length - head - tail;
  return removed >= REPLACED_CHARS_MIN && removed > before.length / 2;
}

/** @param {Draft} draft @param {(typeof AREAS)[number]} [area] */
function writeDraft({ key, ...draft }, area = isSaving() ? 'localStorage' : 'sessionStorage') {
  if (!setSetting(PREFIX + key, JSON.stringify({ format: 1, ...draft }), area)) return false;
  for (const other of AREAS) if (other !== area) setSetting(PREFIX + key, null, other);
  return true;
}

/** @param {string} key */
export function discardDraft(key) {
  for (const area of AREAS) setSetting(PREFIX + key, null, area);
}

/** Whether closing the tab would lose a text that the browser could not store. */
export const hasRefusedDraft = () => refused.size > 0;

/** Call it when saving has been switched: off deletes all drafts, and on makes those of this tab durable. */
export function followSaving() {
  if (isSaving()) {
    for (const draft of listDrafts()) writeDraft(draft);
    return;
  }
  for (const area of AREAS) for (const [key] of settingsFrom(PREFIX, area)) discardDraft(key);
  for (const name of FORMER_PROTOCOLS) setSetting(name, null);
}

/** Turns the protocols that an earlier version has stored into drafts. */
export function migrateDrafts() {
  for (const [index, name] of FORMER_PROTOCOLS.entries()) {
    const text = setting(name);
    if (!text) continue;
    // There may be no room for both copies.
    setSetting(name, null);
    const isMoved = writeDraft({ kind: 'protocol', text, key: newKey(), savedAt: Date.now() + index }, 'localStorage');
    if (!isMoved) setSetting(name, text);
  }
}
