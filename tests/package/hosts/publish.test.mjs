// The published package has no lint warnings or duplicate files, is safe to import on a server, and works from a CDN.

import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { publint } from 'publint';
import { filesUnder, targetFolder } from '../../../xtask/build/index.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { BUILT, assertLive, installPackage, succeed, writeProject } from './projects.mjs';

const FOLDER = path.join(BUILT, 'published');
const PACKAGE = installPackage(FOLDER);

test('publint, npm and cargo report no warnings', async () => {
  assert.deepEqual((await publint({ pkgDir: PACKAGE, pack: false })).messages, []);
  const npm = succeed('npm publish --dry-run --ignore-scripts', path.join(ROOT, 'pkg'));
  // Cargo compiles each packed crate. A folder of its own leaves the lock of target/debug to the native tests.
  const target = path.join(await targetFolder(), 'publish');
  const build = `--target-dir "${target}" --config profile.dev.opt-level=0`;
  const cargo = succeed(`cargo publish --workspace --dry-run --allow-dirty ${build}`, ROOT);
  const warnings = `${npm.words}${cargo.words}`.match(/^(npm warn|warning).*/gm) ?? [];
  assert.deepEqual(
    warnings.filter((line) => !/dry.run/.test(line)),
    [],
  );
});

test('the package has no duplicate files', () => {
  const known = [
    // The lab page's scripts find the worker and the plug-in host beside themselves, as the element's do.
    /^page\/(worker|plugin-host)\.js$/,
    // The page and the element are separate bundles, which have these two chunks in common.
    /^page\/(custom-core|rule-set)-\w+\.js$/,
  ];
  const files = filesUnder(PACKAGE).filter((file) => !known.some((it) => it.test(path.relative(PACKAGE, file))));
  const contents = files.map((file) => readFileSync(file, 'latin1'));
  // Each bundle also gets a chunk of one short line with esbuild's own helper for exports.
  const isHelper = (text) => /^var \w=Object\.defineProperty;.{1,100}\n$/.test(text);
  assert.deepEqual(
    files.filter((_, place) => contents.indexOf(contents[place]) !== place && !isHelper(contents[place])),
    [],
  );
});

test('scripts and cores have Brotli and gzip variants after `compress`, and not before', () => {
  const folder = path.join(BUILT, 'compressed');
  const site = installPackage(folder);
  assert.deepEqual(
    filesUnder(site).filter((file) => /\.(br|gz)$/.test(file)),
    [],
  );
  succeed('npx --no-install consensus-lab compress node_modules/consensus-lab', folder);
  const served = filesUnder(site).filter((file) => /\.(js|wasm)$/.test(file) && statSync(file).size >= 1000);
  assert.ok(served.filter((file) => file.endsWith('.wasm')).length >= 4, 'the cores are found');
  assert.deepEqual(
    served.flatMap((file) => [`${file}.br`, `${file}.gz`]).filter((file) => !existsSync(file)),
    [],
  );
});

test('importing on a server defines nothing, also with the single-file build', () => {
  const main = `import 'consensus-lab'; import 'consensus-lab/consensus-lab.js';
console.log(typeof customElements, typeof HTMLElement);`;
  const { words } = succeed('node main.mjs', writeProject(path.join(FOLDER, 'server'), { 'main.mjs': main }));
  assert.equal(words, 'undefined undefined\n');
});

const cdn = createServer((request, response) => {
  const file = path.join(PACKAGE, new URL(request.url, 'http://localhost').pathname);
  const type = { '.js': 'text/javascript', '.wasm': 'application/wasm' }[path.extname(file)] ?? 'text/plain';
  response.writeHead(existsSync(file) ? 200 : 404, { 'Access-Control-Allow-Origin': '*', 'Content-Type': type });
  response.end(existsSync(file) ? readFileSync(file) : '');
});
before(() => new Promise((listening) => cdn.listen(0, '127.0.0.1', listening)));
after(() => cdn.close().closeAllConnections());

/** The handbook's Content Security Policies for a CDN, by the file that each applies to. */
const REFERENCE = readFileSync(new URL('../../../docs/element.md', import.meta.url), 'utf8');

for (const file of ['element.js', 'consensus-lab.js']) {
  eachBrowser(`${file} runs from another origin, with the policy of the handbook`, async ({ open, browserName }) => {
    const origin = `http://127.0.0.1:${cdn.address().port}`;
    const policy = new RegExp(`^\\| \`${file}\` from a CDN \\| \`(.*)\``, 'm')
      .exec(REFERENCE)[1]
      .replaceAll('CDN', origin);
    const strict = "default-src 'none'; img-src data:; require-trusted-types-for 'script'; trusted-types consensus-lab";
    writeProject(path.join(FOLDER, browserName), {
      'index.html': `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">
<meta http-equiv="Content-Security-Policy" content="${strict}; ${policy}">
<script type="module" src="${origin}/${file}"></script><consensus-lab scenario="raft/fig-8"></consensus-lab>`,
    });
    await assertLive(await open(`/tests/package/hosts/built/published/${browserName}/`));
  });
}
