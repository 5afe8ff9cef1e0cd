// The recipes of the chapter on groups compile in strict TypeScript.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../xtask/shell.mjs';

/** What the chapter says in words, and what a recipe takes from elsewhere. */
const MORE = `import type { PeerOptions } from 'peerjs';
import { Peer } from 'peerjs';
import * as lab from 'consensus-lab/group';
declare global {
  const joinGroup: typeof lab.joinGroup;
  function tcpTransport(ports: Record<string, number>): lab.Transport;
  function fileStore(path: string): lab.Store;
  const process: { argv: string[] };
}
declare const options: PeerOptions;
const group = await lab.joinGroup<number>('game', { peerjs: { Peer, options } });
await group.update('visits', (count = 0) => count + 1);`;

test('the recipes for groups compile in strict TypeScript', (t) => {
  const chapter = readFileSync(path.join(ROOT, 'docs/handbook/groups.md'), 'utf8');
  const recipes = Array.from(chapter.matchAll(/^```[jt]s\n(.*?)^```/gms), ([, code]) => code);
  assert.notEqual(recipes.length, 0);
  const folder = mkdtempSync(path.join(os.tmpdir(), 'group-recipes-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [index, code] of [...recipes, MORE].entries()) writeFileSync(path.join(folder, `${index}.mts`), code);
  const paths = {
    'consensus-lab/group': [path.join(ROOT, 'www/runtime/types/group.d.ts')],
    peerjs: [path.join(ROOT, 'node_modules/peerjs/dist/types.d.ts')],
    react: [path.join(ROOT, 'node_modules/@types/react/index.d.ts')],
  };
  const compilerOptions = {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    target: 'es2022',
    module: 'preserve',
    paths,
  };
  writeFileSync(path.join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  const tsc = path.join(ROOT, 'node_modules/typescript/bin/tsc');
  const { status, stdout } = spawnSync(process.execPath, [tsc, '-p', folder], { encoding: 'utf8' });
  assert.deepEqual([stdout, status], ['', 0]);
});
