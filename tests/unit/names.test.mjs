// Names in the page and in the tools have none of the words that docs/glossary.md has replaced. For Rust,
// tests/layout/glossary.rs looks, which has the list.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { filesUnder } from '../../xtask/build.mjs';

const LIST = readFileSync(new URL('../layout/glossary.rs', import.meta.url), 'utf8');
/** In the page a lane is what is drawn for a node, a client or a branch, as in any picture of runs. */
const DRAWN = 'lane';

const replaced = [...LIST.matchAll(/^ {4}\("(\w+)", "(.+)"\),$/gm)].filter(([, word]) => word !== DRAWN);

/** Comments and strings are passed over; what is left of a line is code. */
const PIECES = /\/\*[\s\S]*?\*\/|\/\/.*|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`|[A-Za-z_$][\w$]*/g;

/** The words of all names in a source, in small letters. @param {string} source */
function wordsIn(source) {
  const names = (source.match(PIECES) ?? []).filter((piece) => /^[\w$]/.test(piece));
  return new Set(names.flatMap((name) => name.split(/_|(?<=[a-z])(?=[A-Z])/)).map((word) => word.toLowerCase()));
}

/** @param {string} source */
function oldWords(source) {
  const words = wordsIn(source);
  return replaced.filter(([, old]) => words.has(`${old}`) || words.has(`${old}s`));
}

test('a replaced word is found in names alone', () => {
  assert.equal(replaced.length, 18);
  const found = oldWords('const lastDeeds = 1; // an errand\nsend("a parcel", `wish`); function fly(letter) {}');
  assert.deepEqual(found.map(([, old]) => old).sort(), ['deed', 'letter']);
});

test('no name has a word that the glossary replaced', () => {
  const top = new URL('../..', import.meta.url).pathname;
  const sources = ['www', 'xtask', 'tests'].flatMap((folder) => filesUnder(`${top}${folder}`));
  const found = sources
    // This file has examples of what is wrong, and what is built from others is nobody's to name.
    .filter((file) => /\.m?js$/.test(file) && !/node_modules|hosts\/built|names\.test/.test(file))
    .flatMap((file) =>
      oldWords(readFileSync(file, 'utf8')).map(([, old, now]) => `${file.slice(top.length)}: not “${old}” but ${now}`),
    );
  assert.deepEqual(found, []);
});
