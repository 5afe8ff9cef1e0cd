// The npm program runs TypeScript and files with imports through the project's esbuild.
//
// Needs: program
// Tier: long

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { withInlineMap } from '../../src/npm/bundle.js';
import { commandLine } from '../../xtask/build/index.mjs';
import { LAUNCHER } from '../../xtask/build/program.mjs';
import { ROOT } from '../../xtask/shell.mjs';

const PROTOCOL = `import { first } from './log.ts';

// A bundle has neither this line nor the empty one.
export default {
  name: 'mine',
  init: () => ({ log: [] }),
  requests: { peek: (ctx, s, _, request) => ctx.reply(request, first(s.log)) },
  invariants: { fine: () => true },
};`;
const FILES = {
  'log.ts': 'type Entry = { term: number };\nexport const first = (log: Entry[]) => log[0].term;',
  'mine.ts': PROTOCOL.replace('(ctx,', '(ctx: any,'),
  'mine.js': PROTOCOL,
  'node.js': `import 'node:fs';\n${PROTOCOL}`,
  'start.txt': 'protocol mine\nnodes a\nrun 1s\n',
};
const program = await commandLine();

/**
 * Returns a function that runs a command in a new project. Names of files and links are relative to that project.
 * @param {import('node:test').TestContext} context
 */
function project(context, { hasEsbuild = true, files = {}, links = {}, home = '' } = {}) {
  const top = mkdtempSync(path.join(tmpdir(), 'bundling-'));
  context.after(() => rmSync(top, { recursive: true }));
  const cwd = path.join(top, 'project');
  const place = (name) => {
    mkdirSync(path.dirname(path.join(cwd, name)), { recursive: true });
    return path.join(cwd, name);
  };
  for (const [name, text] of Object.entries({ ...FILES, ...files })) writeFileSync(place(name), text);
  const all = hasEsbuild ? { ...installed('esbuild'), ...links } : links;
  for (const [name, target] of Object.entries(all)) symlinkSync(path.resolve(cwd, target), place(name), 'junction');
  // The launcher gives its own program the same two variables.
  const env = { ...process.env, CONSENSUS_LAB_NODE: process.execPath, CONSENSUS_LAB_LAUNCHER: LAUNCHER };
  if (home) Object.assign(env, { HOME: path.resolve(cwd, home), USERPROFILE: path.resolve(cwd, home) });
  const options = { cwd, env, encoding: 'utf8' };
  return Object.assign((line) => spawnSync(program, line.split(' '), options), { options });
}

const installed = (...names) =>
  Object.fromEntries(names.map((name) => [`node_modules/${name}`, path.join(ROOT, 'node_modules', name)]));

/** A plug-in whose state is what a line imports as `word`. */
const importing = (line) => `${line}\nexport default { name: 'mine', init: () => ({ word }) };`;
const SHOW = 'run --tables --plugin it.js start.txt';
const OUTSIDE = {
  '../other/word.js': "export default 'outside';",
  '../other/word.txt': 'outside',
  '../other/word.json': '"outside"',
};

for (const file of ['mine.ts', 'mine.js']) {
  test(`a failure of ${file} has the author’s files, lines and code`, (context) => {
    const { stdout, stderr } = project(context)(`test ${file} --threads 1`);
    assert.match(stderr, new RegExp(`log.ts:2: TypeError.*called from ${file}:7`));
    assert.match(stdout, /2 \| export const first = \(log: Entry\[\]\)/);
  });
}

test('a figure carries the bundle', (context) => {
  const { stdout } = project(context)('render --plugin mine.ts --as html start.txt');
  assert.match(atob(/base64,([^"]*)/.exec(stdout)?.[1] ?? ''), /first = \(log\) =>/);
});

test('a missing esbuild and an impossible import each get one message', (context) => {
  const missing = project(context, { hasEsbuild: false })('test mine.ts');
  assert.equal(missing.status, 2);
  assert.match(missing.stderr, /^mine.ts: .*npm install --save-dev esbuild\n$/);
  assert.match(project(context)('test node.js').stderr, /^node.js:1: Could not resolve "node:fs".*\n$/);
});

test('without --trust, no import reads a file outside the project', (context) => {
  for (const line of [
    "import word from '../other/word.js';",
    "import word from '../other/word.txt';",
    "import word from '../other/word.json';",
    "import word from '../other/word.js' with { type: 'text' };",
    "import word from './door/word.js';",
    "import word from './__virtual__/0/1/other/word.js';",
  ]) {
    const call = project(context, { files: { ...OUTSIDE, 'it.js': importing(line) }, links: { door: '../other' } });
    const { status, stdout, stderr } = call(SHOW);
    assert.deepEqual([status, stdout], [2, ''], line);
    assert.match(stderr, /imports .*other.word\.\w+, which is outside the project .*Move it.*--trust/s, line);
    assert.doesNotMatch(call('test it.js --trust --threads 1 --time-limit 1ms').stderr, /outside the project/, line);
  }
});

/** The result of bundling a plug-in that has this line. */
function bundled(context, line, { file = 'theirs/it.js', files, ...more }) {
  const { options } = project(context, { files: { ...files, [file]: importing(line) }, ...more });
  const { status, stdout, stderr } = spawnSync(process.execPath, [LAUNCHER, '--print-bundle', file], options);
  return { status, output: stdout + stderr };
}

const asText = (file) => `import word from '${file}' with { type: 'text' };`;

test('a plug-in imports no hidden file, and no data from outside its own folder', (context) => {
  const secrets = ['.env', 'notes.txt', 'theirs/.env', 'theirs/.git/config', 'node_modules/.cache/built.txt'];
  const files = {
    ...Object.fromEntries(secrets.map((name) => [name, 'made-up-secret'])),
    'package.json': '{}',
    '.keys.js': "export default 'made-up-secret';",
    'server.js': '// made-up-secret',
    'keys.json': '"made-up-secret"',
    'node_modules/nosy/index.js': "export { default } from '../../keys.json';",
  };
  for (const line of [
    ...secrets.map((name) => asText(`../${name}`)),
    asText('../server.js'),
    asText('./door/notes.txt'),
    asText('./../notes.txt'),
    "import word from '../.keys.js';",
    "import word from '../keys.json';",
    "import word from '../notes.txt' with { type: 'json' };",
    "import word from 'nosy';",
    "const word = require('../' + globalThis.name + '.json');",
  ]) {
    const { status, output } = bundled(context, line, { files, links: { 'theirs/door': '.' } });
    assert.equal(status, 2, line);
    assert.match(output, /is hidden|as data/, line);
    assert.doesNotMatch(output, /made/, line);
  }
});

test('a plug-in imports the code of its project, and data that lies beside code or in a package', (context) => {
  const files = {
    'package.json': '{}',
    'theirs/data/word.txt': 'wanted',
    'theirs/lib/word.js': "export { default } from '../data/word.txt';",
    'src/word.ts': "export { default } from './tables/word.json';",
    'src/tables/word.json': '"wanted"',
    'node_modules/.pnpm/words@1/node_modules/words/word.json': '"wanted"',
  };
  const links = { 'node_modules/words': 'node_modules/.pnpm/words@1/node_modules/words' };
  for (const name of ['./data/word.txt', './lib/word.js', '../src/word.ts', 'words/word.json']) {
    const { status, output } = bundled(context, `import word from '${name}';`, { files, links });
    assert.deepEqual([status, /"wanted"/.test(output)], [0, true], output);
  }
});

test('the home folder is no project', (context) => {
  const files = { 'package.json': '{}', 'letters/a.txt': 'made-up-secret', 'b.js': '', 'theirs/c.txt': 'wanted' };
  const inHome = (line, file) => bundled(context, line, { files, file, home: '.' });
  for (const [line, file] of [
    [asText('../letters/a.txt')],
    ["import '../b.js';"],
    [asText('./letters/a.txt'), 'it.js'],
  ])
    assert.match(inHome(line, file).output, /^\S+ imports \S+, but the home folder is no project/, line);
  assert.match(inHome(asText('./c.txt')).output, /"wanted"/);
});

test('an error does not quote a private file that tsconfig.json extends', (context) => {
  for (const name of ['../other/note.txt', './.env', './note.txt']) {
    const files = { [name]: 'made_up_secret and more', 'tsconfig.json': JSON.stringify({ extends: name }) };
    const { status, output } = bundled(context, 'const word = 1;', { files, file: 'theirs/it.ts' });
    assert.deepEqual([status, /made_up/.test(output), /tsconfig/.test(output)], [2, false, true], output);
  }
});

test('served code has none of the texts of its source maps', () => {
  const json = JSON.stringify({ version: 3, sources: ['a.ts'], sourcesContent: ['made-up-secret'], mappings: 'AAAA' });
  const map = `sourceMappingURL=data:application/json;base64,${btoa(json)}`;
  for (const rest of [`//# ${map}`, `//# ${map}\n// The end.`, `/*# ${map} */`, `//# sourceMappingURL=data:,${json}`]) {
    const code = withInlineMap('it.js', Buffer.from(`export default {};\n${rest}\n`)).toString();
    assert.match(code, /^export default \{\};\n/);
    assert.ok(!code.includes(btoa(json)) && !code.includes('made-up-secret'), code);
  }
});

test('a source map brings no outside file into the bundle', (context) => {
  const map = { version: 3, sources: ['../other/word.txt'], mappings: 'AAAA' };
  const files = {
    ...OUTSIDE,
    'word.js': "export default 'inside';\n//# sourceMappingURL=word.js.map",
    'word.js.map': JSON.stringify(map),
    'it.js': importing("import word from './word.js';"),
  };
  const call = project(context, { files });
  const printed = (...more) =>
    spawnSync(process.execPath, [LAUNCHER, '--print-bundle', 'it.js', ...more], call.options);
  const sourcesOf = ({ stdout }) => atob(/base64,(.*)\s*$/.exec(stdout)[1]);
  assert.match(sourcesOf(printed('--trust')), /"outside"/);
  assert.doesNotMatch(sourcesOf(printed()), /outside/);
  assert.match(call(SHOW).stdout, /inside/);
});

test('a workspace and a linked package can be imported', (context) => {
  const manifest = { '../other/package.json': '{ "name": "words", "main": "word.js" }' };
  for (const [line, more, links] of [
    ["import word from 'words';", manifest, { 'node_modules/words': '../other' }],
    ["import word from '../other/word.js';", { '../package.json': '{ "workspaces": ["*"] }' }, {}],
    ["import word from '../other/word.js';", { '../pnpm-workspace.yaml': 'packages: ["*"]' }, {}],
  ]) {
    const files = { ...OUTSIDE, ...more, 'package.json': '{}', 'it.js': importing(line) };
    const { stdout, stderr } = project(context, { files, links })(SHOW);
    assert.match(stdout, /outside/, stderr);
  }
});

test('lodash, Immutable.js and zod load, and a failure has none of their lines', (context) => {
  const files = { 'greet.js': readFileSync(path.join(ROOT, 'tests', 'data', 'packages', 'greet.js'), 'utf8') };
  const call = project(context, { files, links: installed('lodash', 'immutable', 'zod') });
  const { status, stdout, stderr } = call('test greet.js --threads 1 --time-limit 600s');
  assert.equal(status, 1, stderr);
  assert.match(stdout, /a node has heard two others.*s\.heard = _\.sortBy/s);
  assert.doesNotMatch(stdout + stderr, /node_modules/);
});

test('a package cannot bring the clock or random numbers into a step', (context) => {
  for (const [use, message] of [
    ['_.now()', /it.js:2: .*Date is not available/],
    ['_.random(9)', /it.js:2: .*Math.random is not available/],
  ]) {
    const code = `import _ from 'lodash';\nexport default { name: 'mine', init: () => ({ n: ${use} }) };`;
    const { status, stderr } = project(context, { files: { 'it.js': code }, links: installed('lodash') })(SHOW);
    assert.equal(status, 2);
    assert.match(stderr, message);
  }
});
