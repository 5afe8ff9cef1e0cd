// What the page says, in plain words: phrases that readers stumbled over do not come back, and no sentence is longer
// than one breath.

import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { descriptionOf } from '../../www/text/about.js';
import { allMissions } from '../../xtask/missions.mjs';
import { allTours } from '../../xtask/tours.mjs';

const ROOT = path.resolve(import.meta.dirname, '..', '..');

/** Those that were on the page once; each has a plainer one in its place. */
const BANNED = [
  'The core of the lab could not',
  'Fate',
  'Do it',
  'Let it go',
  'Go on with it',
  'Take what happened so far',
  'Put back what stood here',
  'a line an action',
  'Re-roll',
  'Play the same with other dice',
  'Set-up',
  'What should be true',
  'Can happen next',
  'Ask the cluster',
  'Who knows whom',
  'Expected: ',
  'Rules: all as usual',
  'Measured: ',
  'Play to the end at once',
  'More of it',
  'as the script says',
  'as the script stands',
  'not just now',
  'still has time to',
  'is still to come',
  'nothing is checked',
  'nothing is broken',
  'It was so at every frame',
  'You acted in the past',
  'kept as it was',
  'played again from its start',
  'Strike this action',
  'Struck out',
  'Take it back',
  'Go back to it',
  'by itself any more',
  'Nothing has failed so far',
  'The scenario has ended',
  'smaller step',
  'The marks tell',
  'not as usual',
  'Filter by words',
  'Switching it on',
  'Part the network',
  'Heal the network',
  'Switch on “',
  'Links that are up',
  'press a node',
  'Both sides need',
  'Press one to make',
  'under way',
  'took this step',
  'Columns and signs',
  'As usual',
  'Not shown: ',
  'What stood there before',
  'What runs down',
  'what can be done to it',
  'What differs',
  'Moment of the run',
  'a press on',
  'it stands still',
  'its disk stays',
  'without a word',
  'goes on where it stood',
  'the disk that it left',
  'is kept in this browser',
  'what was kept is gone',
  'is cut off:',
  'Copy it again as a whole',
  'no moment of a run',
  'its fingerprint differs',
  'only its disk is left',
  'from its disk alone',
  'stands still and keeps',
  'loses all, its disk',
  'falls apart',
  'links are whole',
  'is held up for',
  'dropped by hand',
  'Nobody is there to hear',
  'counts the yes',
  'notes the no',
  'has no use for the',
  'adopts term',
  'its own was',
  'stands in term',
  'goes back to entry',
  'commits up to',
  'learns that all up to',
  'the write vanishes',
  'does not heed',
  'hears no majority any more',
  'is to hand its place',
  'from here on',
  'No order of the requests explains',
  'nobody votes',
  'keeps the dial of',
  'better placed',
  'is silent.',
  'has something to say',
  'keeps its table to itself',
  'it is agreed on',
  'has waited in vain',
  'hands its office',
  'stays in office',
  'expectations checked',
  'No rule has these words',
  'Heal all links',
  'What the columns say',
  'sent it at frame',
  'A rule or another setting',
  'What the nodes do first differs',
  'has the answer of',
  'waits no longer',
  'for its host',
  ' loses its connection with',
  'stands still',
  'office goes round',
  'tells everybody sends',
  'line should end before',
  'The script has no nodes',
  'A network needs at least',
  '” line already',
  '} line already',
  'carried out at once',
  'something to be measured',
];

/** A title that begins so has nobody who does anything. */
const SUBJECTS = /^(Who|Whoever|What) [a-z]+s? /;
const WORDS_MAX = 20;

/** All files under a folder with this ending. @param {string} folder @param {string} ending */
function filesUnder(folder, ending) {
  return readdirSync(path.join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith(ending))
    .map((file) => path.join(folder, file));
}

/** The texts in a source: what stands between quotes, without comments. @param {string} file */
function textsOf(file) {
  const code = readFileSync(path.join(ROOT, file), 'utf8')
    .replace(/\/\*[\s\S]*?\*\//g, '')
    .replace(/^\s*\/\/.*$/gm, '')
    .replace(/\s\/\/ .*$/gm, '');
  // Tests of a Rust file stand at its end and say what they like.
  const own = file.endsWith('.rs') ? (code.split('#[cfg(test)]')[0] ?? '') : code;
  return [...own.matchAll(/"((?:[^"\\\n]|\\.)*)"|'((?:[^'\\\n]|\\.)*)'|`((?:[^`\\]|\\.)*)`/g)].map(
    ([, double, single, template]) => double ?? single ?? template ?? '',
  );
}

const PAGE = filesUnder('www', '.js');
const WORDS = filesUnder('src/protocol', '.rs').filter((file) => /explain|rules/.test(file));
const COMPLAINTS = filesUnder('src/scenario', '.rs').filter((file) => !/tests/.test(file));
const SOURCES = [...PAGE, ...WORDS, ...COMPLAINTS, 'src/lab/words.rs', 'src/network/envelope.rs'];

test('no phrase comes back that readers stumbled over', () => {
  const html = readFileSync(path.join(ROOT, 'www', 'index.html'), 'utf8');
  const found = [
    ...[...PAGE, ...filesUnder('src', '.rs').filter((file) => !/tests|bin/.test(file))].map((file) => ({
      file,
      texts: textsOf(file),
    })),
    { file: 'www/index.html', texts: [html] },
  ].flatMap(({ file, texts }) =>
    texts.flatMap((text) => BANNED.filter((one) => text.includes(one)).map((one) => `${file}: “${one}”`)),
  );
  assert.ok(SOURCES.length > 100, 'the sources are found');
  assert.deepEqual(found, []);
});

test('the title of a rule says who does something, and no sentence of the page is too long', () => {
  const titles = WORDS.flatMap((file) =>
    [...readFileSync(path.join(ROOT, file), 'utf8').matchAll(/title: "([^"]+)"/g)].map(([, title]) => title ?? ''),
  );
  assert.ok(titles.length > 80, 'the cards are found');
  assert.deepEqual(
    titles.filter((title) => SUBJECTS.test(title)),
    [],
  );
  const long = SOURCES.flatMap((file) =>
    textsOf(file)
      .flatMap((text) => text.replace(/\$?\{[^{}]*\}/g, 'x').split(/(?<=[.!?:;])\s/))
      .filter((sentence) => /[.!?]$/.test(sentence) && sentence.split(/\s+/).length > WORDS_MAX)
      .map((sentence) => `${file}: ${sentence}`),
  );
  assert.deepEqual(long, []);
});

test('tours, missions and the README speak as the page does', () => {
  const readme = readFileSync(path.join(ROOT, 'README.md'), 'utf8').replace(/```[\s\S]*?```|`[^`]*`/g, 'code');
  const sentences = [
    ...allTours().flatMap(({ chapters }) => chapters.flatMap(({ text, say }) => [text, say])),
    ...allMissions().map(({ text }) => text),
    ...readme.split(/\n\n|\n- |\|/),
  ].flatMap((text) =>
    text
      .trim()
      .replace(/\s+(– )?/g, ' ')
      .split(/(?<=[.!?:;])[”*]* /),
  );
  const isHard = (/** @type {string} */ one) =>
    one.split(' ').length > WORDS_MAX || BANNED.some((old) => one.includes(old));
  assert.deepEqual(sentences.filter(isHard), []);
});

test('the title of a scenario is as plain as that of a rule', () => {
  const titles = filesUnder('tests/scenarios', '.txt').flatMap(
    (file) => /^title +(.*)/m.exec(readFileSync(path.join(ROOT, file), 'utf8'))?.[1] ?? [],
  );
  assert.ok(titles.length > 400, 'the scenarios are found');
  // A question has no subject to miss, and the name of one view is a question.
  const hasNoSubject = (/** @type {string} */ title) => SUBJECTS.test(title) && !/\?$|^Who sees whom/.test(title);
  assert.deepEqual(
    titles.filter((title) => hasNoSubject(title) || BANNED.some((old) => title.includes(old))),
    [],
  );
});

test('no scenario is described by the number that it has in some list', () => {
  const isCoded = (/** @type {string} */ file) =>
    /\b([ABIP]-?S?\d+[a-z]?|README|Catalogue)\b/.test(descriptionOf(readFileSync(path.join(ROOT, file), 'utf8')));
  assert.deepEqual(filesUnder('tests/scenarios', '.txt').filter(isCoded), []);
});
