// The published types work in Vue and Svelte templates and with Markdown tools. tests/page/browser covers plain modules and JSX.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { OPTIONS, createProject } from '../../support/author.mjs';
import { installPackage } from './projects.mjs';

const HERE = fileURLToPath(new URL('.', import.meta.url));
const PLACE = path.join(HERE, 'built', 'types');
const { check } = createProject(PLACE, path.join(HERE, 'node_modules'));
installPackage(PLACE);

test('the adapters’ types fit those of remark and markdown-it', () => {
  const config = (/** @type {string} */ options) => `import markdownIt from 'markdown-it';
import { remark } from 'remark';
import { markdownItLab, remarkLab } from 'consensus-lab/markdown';
markdownIt().use(markdownItLab);
remark().use(remarkLab).use(remarkLab, ${options});`;
  const look = (/** @type {string} */ options) =>
    check('typescript/bin/tsc', { 'config.ts': config(options) }, { skipLibCheck: true });
  const good = look('{ jsx: true }');
  assert.equal(good.status, 0, good.words);
  assert.match(look('{ jsx: 1 }').words, /config\.ts\(5,/);
});

test('attributes are typed in Vue templates', () => {
  const vue = (/** @type {string} */ attributes) =>
    `<script setup lang="ts">\nimport 'consensus-lab/vue';\n</script>\n<template><consensus-lab ${attributes} /></template>\n`;
  const options = { skipLibCheck: true, jsx: 'preserve' };
  const good = check('../vue-tsc.mjs', { 'Good.vue': vue('scenario="raft/fig-8" :frame="7"') }, options);
  assert.equal(good.status, 0, good.words);
  const bad = check('../vue-tsc.mjs', { 'Bad.vue': vue('controls="tiny"') }, options);
  assert.match(bad.words, /"tiny"/);
});

test('attributes are typed in Svelte templates', () => {
  const svelte = (/** @type {string} */ attributes) =>
    `<script lang="ts">\n  import 'consensus-lab/svelte';\n</script>\n<consensus-lab ${attributes}></consensus-lab>\n`;
  const look = (/** @type {string} */ attributes) => {
    writeFileSync(path.join(PLACE, 'Chapter.svelte'), svelte(attributes));
    writeFileSync(
      path.join(PLACE, 'tsconfig.json'),
      JSON.stringify({
        compilerOptions: { ...OPTIONS, skipLibCheck: true },
        contentMappers: [{ package: '@sveltejs/ts-content-mapper' }],
        include: ['*.svelte'],
      }),
    );
    const args = [path.join(HERE, 'node_modules', 'svelte-check', 'bin', 'svelte-check'), '--workspace', PLACE];
    const { status, stdout } = spawnSync(process.execPath, [...args, '--tsconfig', './tsconfig.json'], {
      encoding: 'utf8',
    });
    return { status, words: stdout };
  };
  const good = look('scenario="raft/fig-8" frame={7}');
  assert.equal(good.status, 0, good.words);
  assert.match(look('controls="tiny"').words, /"tiny"/);
});
