/** The picker's entries for the user's drafts. */

import { argumentOf } from '../../lab/engine/script-text.js';
import { count, dateAndTime } from '../../lab/text/format.js';

/** The prefix of a draft's entry. */
export const DRAFT = 'draft ';

const KINDS = { script: 'Script', protocol: 'Protocol', story: 'Story' };
const NAME_CHARS_MAX = 60;

/** @param {import('../storage/drafts.js').Draft} draft @returns {import('./picker.js').Entry} */
export function draftEntry({ key, kind, text, from, savedAt }) {
  const lines = text.trim().split('\n');
  // The code may not load, so its name is only a guess.
  const name = kind === 'protocol' ? /\bname: *['"]([\w-]+)/.exec(text)?.[1] : argumentOf(text, 'title');
  const facts = [from && `code from a ${from}`, count(lines.length, 'line'), dateAndTime(savedAt)].filter(Boolean);
  const words = `${KINDS[kind]} “${(name || lines[0] || '').slice(0, NAME_CHARS_MAX)}” · ${facts.join(', ')}`;
  return { id: DRAFT + key, words, search: '', isOpen: true };
}
