/** A request is a line of words, as in a script. Text that such a line cannot carry unchanged is refused. */

import { checkText, invalid } from './checks.js';
import { hasVerb } from './traits.js';

/** Most requests are of this kind, and need no further check. */
const ASCII_WORDS = /^[!-~]+( [!-~]+){0,8}$/;

/** @param {unknown} given @param {import('./traits.js').Traits} traits @returns {string} with single spaces */
export function plainRequest(given, { textVerbs, textLimit }) {
  const text = checkText('request', given);
  if (ASCII_WORDS.test(text) && !(textLimit && hasVerb(text, [textLimit.verb]))) return text;
  if (text !== text.normalize()) throw invalid('request', 'text in Unicode’s composed form (NFC)', text);
  if (/[^\S \t\r\n]|[\x85\ufdd0]/.test(text)) throw invalid('request', 'no special spaces, and no U+FDD0', text);
  const plain = text.trim().replace(/\s+/g, ' ');
  if (hasVerb(plain, textVerbs) && plain !== text.trimStart())
    throw invalid('request', 'words with single spaces between them', text);
  if (textLimit && hasVerb(plain, [textLimit.verb])) {
    const limited = plain.split(' ').slice(1, -2).join(' ');
    if ([...limited].length > textLimit.charsMax)
      throw invalid('request', `a text of at most ${textLimit.charsMax} characters`, limited);
  }
  return plain;
}
