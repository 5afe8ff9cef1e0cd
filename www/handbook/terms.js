/**
 * Turns English text into search terms, so that a question matches the section that answers it although the two use
 * different forms of a word.
 */

/** Words that shape a question and say nothing about its subject. */
const STOP_WORDS = new Set(
  `about am an and any are as at be been between but by can cannot could did do does doesn don for from get had happen
  happens has have how if in into is isn it its many me mean means much must my of on or our should so than that the
  their them then there these they this to use want was we were what when where which who whom why will with work works
  would you your`.split(/\s+/),
);

/** Irregular forms and American spellings, each with the form that the suffix rules expect. */
const BASE_FORMS = new Map(
  Object.entries({
    began: 'begin',
    broke: 'break',
    broken: 'break',
    built: 'build',
    choice: 'choose',
    chose: 'choose',
    chosen: 'choose',
    drawn: 'draw',
    found: 'find',
    held: 'hold',
    hidden: 'hide',
    indices: 'index',
    kept: 'keep',
    known: 'know',
    led: 'lead',
    left: 'leave',
    loss: 'lose',
    lost: 'lose',
    made: 'make',
    ran: 'run',
    seen: 'see',
    sent: 'send',
    shown: 'show',
    shrunk: 'shrink',
    taken: 'take',
    won: 'win',
    written: 'write',
    wrote: 'write',
    behavior: 'behaviour',
    color: 'colour',
    colors: 'colour',
    license: 'licence',
  }),
);

/**
 * The words of a text, in lower case. A compound such as `vote_once` or “plug-in” counts as its parts and as one word.
 * @param {string} text
 */
export function wordsOf(text) {
  const plain = text.toLowerCase().normalize('NFD').replace(/\p{M}/gu, '');
  const compounds = plain.match(/[\p{L}\p{N}]+(?:[-_][\p{L}\p{N}]+)*/gu) ?? [];
  return compounds.flatMap((compound) => {
    const parts = compound.split(/[-_]/);
    return parts.length > 1 ? [parts.join(''), ...parts] : parts;
  });
}

/**
 * What the inflections of a word share: “elect” for “elected” and “elections”. It need not be a word itself.
 * @param {string} word - in lower case
 */
export function stemOf(word) {
  return (BASE_FORMS.get(word) ?? word)
    .replace(/(?<=..)ie[sd]$/, 'y')
    .replace(/(?<=..[^su])s$/, '')
    .replace(/(?<=...)(ing|(?<!e|^emb)ed|(?<=..t)ion|e)$/, '')
    .replace(/(?<=..)([^\ds])\1$/, '$1');
}

/**
 * The words that name the subject of a query, or all of its words if none does.
 * @param {string} query
 */
export function keywordsOf(query) {
  const words = wordsOf(query);
  const keywords = words.filter((word) => (word.length > 1 || /\d/.test(word)) && !STOP_WORDS.has(word));
  return keywords.length > 0 ? keywords : words;
}
