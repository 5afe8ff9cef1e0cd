// The npm package keeps its released exports and ids, and its cores their methods and JSON keys. The element itself
// needs a browser: tests/page/browser/released-element.test.mjs.

import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { answerLabels } from '../../xtask/release/answers.mjs';
import { coreKeys, coreNames, loadCore } from '../../xtask/release/cores.mjs';
import { packageNames } from '../../xtask/release/element.mjs';
import { brokenKeys } from '../../xtask/release/json-keys.mjs';
import { releases } from '../../xtask/release/releases.mjs';
import { ROOT } from '../../xtask/shell.mjs';
import { assertOnlyExceptions, missing } from './exceptions.mjs';

const LISTS = /** @type {const} */ ([
  'packageExports',
  'protocolsExports',
  'coreKeys',
  'tours',
  'missions',
  'scenarios',
]);
/** A value to substitute for the `*` of each export pattern. @type {Record<string, string>} */
const EXAMPLES = { './scenarios/*': 'raft/fig-8.txt' };

const current = await packageNames();
const { exports } = JSON.parse(readFileSync(path.join(ROOT, 'pkg', 'package.json'), 'utf8'));

/** Whether an export resolves to built files. @param {string} name */
function isBuilt(name) {
  /** @type {string[]} */
  const files = typeof exports[name] === 'string' ? [exports[name]] : Object.values(exports[name] ?? {});
  return files.every((file) => existsSync(path.join(ROOT, 'pkg', file.replace('*', EXAMPLES[name] ?? 'raft'))));
}

for (const release of releases()) {
  test(`the package and its cores keep the API of ${release.name}`, async () => {
    const released = release.json('element.json');
    const broken = LISTS.flatMap((list) => missing(list, released[list], current[list]));
    broken.push(...missing('file of', released.packageExports, released.packageExports.filter(isBuilt)));
    for (const key of released.coreKeys) {
      for (const [kind, names] of Object.entries(coreNames(await loadCore(key))))
        broken.push(...missing(`${key} ${kind}`, released.core[kind], names));
    }
    for (const [protocol, lists] of Object.entries(current.scriptWords)) {
      for (const [kind, words] of Object.entries(lists)) {
        const before = released.scriptWords[protocol]?.[kind]?.match(/\S+/g) ?? [];
        broken.push(...missing(`${protocol} ${kind}`, before, words.split(' ')));
      }
    }
    for (const { key, script, keys } of release.has('core.json') ? release.json('core.json') : [])
      broken.push(...brokenKeys(keys, coreKeys(await loadCore(key), script)).map((name) => `${key} ${name}`));
    if (release.has('answers.json')) broken.push(...missing('answer', release.json('answers.json'), answerLabels()));
    assertOnlyExceptions(release, 'core', broken);
  });
}

test('Core.wish and Core.orders drive a run whose nodes live elsewhere', async () => {
  const { Core, NodeHost } = await loadCore('raft');
  const run = new Core('protocol raft\nnodes a', '1', true);
  const host = new NodeHost('raft');
  let answered = 0;
  const runUntil = (/** @type {number} */ untilMs) => {
    while (run.run(untilMs, 1000) === 'waiting') {
      const posts = run.orders().filter((/** @type {{kind: string}} */ { kind }) => kind === 'post');
      assert.ok(posts.length > 0, 'a waiting run has posted a call');
      for (const { node, ticket, bytes } of posts) run.answer(node, ticket, host.handle(bytes));
      answered += posts.length;
    }
  };
  runUntil(1000);
  assert.ok(answered > 0);
  run.wish('crash a');
  runUntil(2000);
  assert.equal(run.frame().rows[0].status, 'crashed');
});
