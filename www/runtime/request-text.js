/** A request is a line of words, as in a script. Text that such a line cannot carry unchanged is refused, unless the
 * protocol takes any text after that verb. */

import { checkText, invalid } from './checks.js';
import { hasVerb } from './traits.js';

/** Most requests are of this kind, and need no further check. */
const ASCII_WORDS = /^[!-~]+( [!-~]+){0,8}$/;

/** @param {unknown} given @param {import('./traits.js').Traits} traits @returns {string} */
export function plainRequest(given, { textVerbs, rawVerbs, textLimit }) {
  const text = checkText('request', given);
  if (ASCII_WORDS.test(text) && !(textLimit && hasVerb(text, [textLimit.verb]))) return text;
  if (hasVerb(text.trimStart(), rawVerbs)) {
    if (/\p{Surrogate}/u.test(text)) throw invalid('request', 'text without half of a surrogate pair', text);
    return text.trimStart();
  }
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

/** A request as the words of a recording, which are percent-encoded if a line could not carry them. @param {string} request */
export function recordedRequest(request) {
  const isPlain = /^\S+( \S+)*$/.test(request) && !/[\p{Cc}\ufdd0]/u.test(request) && request === request.normalize();
  return isPlain ? request : `%${encodeURIComponent(request)}`;
}
