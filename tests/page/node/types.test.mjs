// The published types work in a plain module with the ES2020 libraries, and in JSX.
//
// Tier: long

import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { createProject } from '../../support/author.mjs';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
// Below the repository's own `node_modules`, where React's types are found.
const { check } = createProject(path.join(ROOT, 'target', 'author'), path.join(ROOT, 'node_modules'));

const MODULE = `import 'consensus-lab';
const element = document.querySelector('consensus-lab');
if (element) {
  element.frame = 7;
  element.autoplay = true;
  element.addEventListener('lab-failure', ({ detail }) => detail.words.trim());
  element.ready.then((lab) => lab.frame().rows.map((row) => row.name.trim()));
}
`;
const CORE = `import { protocols } from 'consensus-lab/protocols';
protocols[0]?.glue().then(({ Core }) => new Core('', '1', false).free());
protocols.map(({ card }) => card.title.trim());
`;

const TSC = 'typescript/bin/tsc';

test('an ES2020 module needs no newer library', () => {
  const { status, words } = check(TSC, { 'module.ts': MODULE, 'core.ts': CORE });
  assert.equal(status, 0, words);
});

test('attributes and their values are typed in JSX', () => {
  const jsx = (/** @type {string} */ attributes) =>
    `import 'consensus-lab/react';\nexport const chapter = <consensus-lab ${attributes} />;\n`;
  const good = check(
    TSC,
    { 'good.tsx': jsx('scenario="raft/fig-8" frame={7} controls="mini"') },
    { skipLibCheck: true },
  );
  assert.equal(good.status, 0, good.words);
  const bad = check(TSC, { 'bad.tsx': jsx('controls="tiny"') }, { skipLibCheck: true });
  assert.match(bad.words, /"tiny"/);
});
