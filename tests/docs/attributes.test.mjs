import assert from 'node:assert/strict';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { EVENTS, METHODS, PROPERTIES, STYLES } from '../../xtask/docs/element-api.mjs';
import { manifest, withTables } from '../../xtask/docs/element-docs.mjs';
import { ConsensusLab } from '../../www/lab/element.js';

/** @param {string} file */
const read = (file) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');

test('the handbook documents the current element', () => {
  const page = read('docs/element.md');
  assert.match(page, /<!-- attributes: written/);
  if (process.env['CONSENSUS_LAB_UPDATE'])
    writeFileSync(new URL('../../docs/element.md', import.meta.url), withTables(page));
  else
    assert.equal(page, withTables(page), 'CONSENSUS_LAB_UPDATE=1 node --test tests/docs/attributes.test.mjs writes it');
});

test('importing without a DOM defines nothing and does not throw', () => {
  assert.equal(typeof ConsensusLab, 'function');
  assert.equal('customElements' in globalThis, false);
});

test('every documented member of the element exists', () => {
  const there = Object.getOwnPropertyNames(ConsensusLab.prototype);
  for (const { name } of [...PROPERTIES, ...METHODS]) assert.ok(there.includes(name), name);
  const code = [
    'element.js',
    'element/actions/actions.js',
    'element/commands.js',
    'element/playback/player.js',
    'element/shell/reflect.js',
    'element/stage.js',
  ];
  const eventLiterals = code.flatMap((file) => read(`www/lab/${file}`).match(/(?<!class: )'lab-[a-z]+'/g) ?? []);
  const heard = [...new Set(eventLiterals.map((name) => name.slice(1, -1)))]
    .filter((name) => name !== 'lab-address')
    .sort();
  assert.deepEqual(heard, EVENTS.map(({ name }) => name).sort());
  const sheets = ['lab/element/style', 'viewer/style'].flatMap((folder) =>
    readdirSync(new URL(`../../www/${folder}/`, import.meta.url)).map((name) => `${folder}/${name}`),
  );
  const sources = ['lab/element.js', ...sheets].map((file) => read(`www/${file}`));
  const styles = new Set(sources.join('').match(/--lab-[a-z-]+/g));
  assert.deepEqual([...styles].sort(), STYLES.map(({ name }) => name).sort());
});

test('the manifest for editors has every attribute with its property', () => {
  const [module] = manifest().modules;
  const [{ attributes = [], tagName = '' } = {}] = module?.declarations ?? [];
  assert.equal(tagName, 'consensus-lab');
  assert.ok(attributes.some(({ name, fieldName }) => name === 'start-at' && fieldName === 'startAt'));
});
