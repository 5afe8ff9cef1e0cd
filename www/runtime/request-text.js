/** A request is a line of words, as in a script. Text that such a line cannot carry unchanged is refused. */

import { checkText, invalid } from './checks.js';

/** Most requests are of this kind, and need no further check. */
const ASCII_WORDS = /^[!-~]+( [!-~]+){0,8}$/;
/** The verbs whose text may have several words, so that its spaces are data. */
const WATERCRAFT_TEXTS = /^(send|set) /;
const SOCKET_TEXTS = /^(send|transmit|ask|broadcast) /;
/** The sockets keep this much of the response to `ask`, which repeats its text. */
const ASKED_CHARS_MAX = 40;

/** @param {unknown} given @param {import('./protocol.js').Program} program @returns {string} with single spaces */
export function plainRequest(given, { name, plugin, sockets }) {
  const text = checkText('request', given);
  if (ASCII_WORDS.test(text) && !text.startsWith('ask ')) return text;
  if (text !== text.normalize()) throw invalid('request', 'text in Unicode’s composed form (NFC)', text);
  if (/[^\S \t\r\n]|[\x85\ufdd0]/.test(text)) throw invalid('request', 'no special spaces, and no U+FDD0', text);
  const plain = text.trim().replace(/\s+/g, ' ');
  const builtIn = plugin ? '' : name;
  const hasSockets = sockets || builtIn === 'pocket';
  const hasText =
    (builtIn === 'watercraft' && WATERCRAFT_TEXTS.test(plain)) || (hasSockets && SOCKET_TEXTS.test(plain));
  if (hasText && plain !== text.trimStart()) throw invalid('request', 'words with single spaces between them', text);
  const asked = hasSockets && /^ask (.*) of \S+$/.exec(plain)?.[1];
  if (asked && [...asked].length > ASKED_CHARS_MAX)
    throw invalid('request', `a text of at most ${ASKED_CHARS_MAX} characters`, asked);
  return plain;
}
