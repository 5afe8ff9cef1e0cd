// The npm package's command line behaves like the native program: same stdout, stderr, exit status and written files.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, test } from 'node:test';
import { commandLine, filesUnder } from '../../../xtask/build/index.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { FAILURES, toy } from '../../support/plugins.mjs';
import { README } from '../../support/readme.mjs';
import {
  NPX,
  SCRIPT,
  call,
  lazy,
  publishedProject,
  start,
  succeed,
  withoutRust,
  writeFiles,
} from '../install/projects.mjs';

const SCENARIOS = path.join(ROOT, 'tests', 'scenarios');
const filesIn = (/** @type {string} */ folder, /** @type {RegExp} */ pattern) =>
  filesUnder(path.join(ROOT, 'tests', folder)).filter((file) => pattern.test(file));
const BLOCK = 'This run holds.\n\n```consensus-lab src=../crash.txt at=end\n```\n';
const BOOK = [{ root: '.', config: { book: {} } }, { items: [{ Chapter: { content: BLOCK, path: 'a.md' } }] }];
const SEARCH = ['find', '--protocol', 'raft'];

const native = lazy(commandLine);
/** What npx starts. npx itself takes longer than most of these commands. */
const installed = lazy(async () =>
  path.join(await publishedProject(), 'node_modules', 'consensus-lab', 'bin', 'consensus-lab.js'),
);

/** A folder of the project to run commands in. */
const workplace = lazy(async () => {
  const folder = path.join(await publishedProject(), 'work');
  writeFiles(folder, {
    'crash.txt': SCRIPT,
    '../above.txt': SCRIPT,
    'Zoé’s runs/deep/é.txt': SCRIPT.normalize('NFD'),
    'wrong.txt': SCRIPT.replace('is x=1', 'is x=2'),
    'typo.txt': SCRIPT.replace('nodes', 'noeds'),
    'check.txt': 'protocol raft\nnodes a b c\nrules -vote_once\ncheck timers 2\n',
    'src/chapter.md': BLOCK,
    'paxos.txt': 'protocol paxos\nnodes a b c\nat 1s propose x at a\nrun 3s\n',
    'poke.txt': 'protocol toy\nnodes a b\nat 1s poke at a\nrun 3s\n',
    'toy.js': toy('s.n = Math.sin(1e22)'),
    ...Object.fromEntries(FAILURES.map(([body], index) => [`failing-${index}.js`, toy(body)])),
    // `find --each-rule` looks for scenarios here.
    'tests/scenarios/watercraft/two.txt': 'protocol watercraft\nnodes b c\nrun 3s\nverdict holds\n',
  });
  symlinkSync(path.join(folder, 'Zoé’s runs', 'deep'), path.join(folder, 'link'), 'junction');
  return folder;
});

/**
 * Runs a command and returns its output and the files that it writes into out/.
 * @param {string[]} command
 * @param {string} [input]
 */
async function observe(command, input) {
  const cwd = await workplace();
  const out = path.join(cwd, 'out');
  rmSync(out, { recursive: true, force: true });
  const report = '<?xml version="1.0"?>\n<testsuites name="consensus-lab">\n';
  writeFiles(out, { old: report + '<!-- longer than the new one -->\n'.repeat(10_000) });
  const result = await call(command, { cwd, env: { ...withoutRust(), SLURM_ARRAY_TASK_ID: '1' }, input });
  return { ...result, files: Object.fromEntries(filesUnder(out).map((file) => [file, readFileSync(file, 'utf8')])) };
}

/**
 * The expected exit status, the arguments, and the standard input.
 * @type {Record<string, [number, string[], string?]>}
 */
const CALLS = {
  help: [0, ['--help']],
  version: [0, ['--version']],
  'an unknown command': [2, ['rnu']],
  rules: [0, ['rules']],
  'run with tables': [0, ['run', '--tables', 'crash.txt']],
  'run of every scenario': [0, ['run', '--json', SCENARIOS]],
  'run with megabytes of output': [0, ['run', '--tables', '--notes', path.join(SCENARIOS, 'raft')]],
  'run of the standard input': [0, ['run', '-'], SCRIPT],
  'run of a script that is too long': [2, ['run', '-'], '# comment\n'.repeat(500_000)],
  'run of saved runs': [0, ['run', ...filesIn('stored/9bbb73bc/records', /raft-.*\.txt$/)]],
  'run of a failing scenario': [1, ['run', 'wrong.txt']],
  'run of a script with an error': [2, ['run', 'typo.txt']],
  'run of relative paths': [0, ['run', '../above.txt', './src/../crash.txt', 'link/../deep/é.txt', 'Zoé’s runs/']],
  'run of the working directory': [2, ['run', '.']],
  'run of a missing file': [2, ['run', 'missing.txt']],
  'run of an empty argument': [2, ['run', '']],
  'run that overwrites a report': [0, ['run', '--junit', 'out/old', 'crash.txt']],
  'run that cannot write': [2, ['run', '--junit', 'missing/report.xml', 'crash.txt']],
  'run that writes ITF': [0, ['run', '--itf', 'out/run.json', 'crash.txt']],
  'run of a shipped plug-in': [0, ['run', '--tables', 'paxos.txt']],
  'run of a plug-in': [0, ['run', '--tables', '--plugin', 'toy.js', 'poke.txt']],
  ...Object.fromEntries(
    FAILURES.map(([body], index) => [`run of “${body}”`, [2, ['run', '--plugin', `failing-${index}.js`, 'poke.txt']]]),
  ),
  'render as HTML': [0, ['render', '--at', 'end', 'crash.txt']],
  'render as SVG': [0, ['render', '--as', 'svg', '--view', 'space-time', '--at', 'end', 'crash.txt']],
  'render of blocks': [0, ['render', '--blocks', 'src/chapter.md']],
  mdbook: [0, ['mdbook'], JSON.stringify(BOOK)],
  lint: [1, ['lint', 'crash.txt']],
  find: [0, [...SEARCH, '--off', 'vote_once']],
  'find up to a memory limit': [1, [...SEARCH, '--json', '--memory', '2', '--events', '0', '--moves', '50000']],
  'find with a time limit': [0, [...SEARCH, '--off', 'vote_once', '--time-limit', '600s']],
  'find --check': [0, ['find', '--check', 'check.txt']],
  'find --each-rule': [
    0,
    ['find', '--protocol', 'watercraft', '--states', '200', '--events', '0', '--moves', '0', '--each-rule', 'out/a/b'],
  ],
  'trace of files of which some have a violation': [1, ['trace', ...filesIn('data/traces', /json$/)]],
  linearizability: [1, ['linearizability', ...filesIn('data/histories', /\.(log|txt)$/)]],
  'linearizability of a folder': [2, ['linearizability', 'src']],
  'swarm with the shard that the environment names': [
    0,
    ['swarm', '--faults', 'fixed', '--protocol', 'raft', '--seeds', '4', '--shard', '2'],
  ],
};

/** The calls whose arguments, streams, environment or status npx could change on their way. */
const THROUGH_NPX = [
  'help',
  'version',
  'run with megabytes of output',
  'run of the standard input',
  'run of a failing scenario',
  'run of relative paths',
  'run of an empty argument',
  'swarm with the shard that the environment names',
];

describe('npx consensus-lab equals the native program', () => {
  for (const [name, [status, args, input]] of Object.entries(CALLS)) {
    test(name, async () => {
      const expected = await observe([await native(), ...args], input);
      assert.equal(expected.status, status, `${expected.stdout.slice(-500)}${expected.stderr}`);
      const program = THROUGH_NPX.includes(name) ? NPX : [process.execPath, await installed()];
      assert.deepEqual(await observe([...program, ...args], input), expected);
    });
  }

  test('in a pipeline with a slow writer and a reader that leaves early', async () => {
    const pipeline = '(sleep 2; cat crash.txt) | "$@" run --tables --notes - "$0"/r-*.txt | (sleep 3; head -c 100000)';
    const shell = ['bash', '-o', 'pipefail', '-c', pipeline, path.join(SCENARIOS, 'raft')];
    const expected = await observe([...shell, await native()]);
    assert.equal(expected.status, 0, 'a closed pipe does not change the status');
    assert.ok(expected.stdout.length > 75_000, 'the reader has had enough');
    assert.deepEqual(await observe([...shell, ...NPX]), expected);
    // Opening its own standard streams makes them non-blocking, for its child as well.
    const parent = `child_process.spawn(process.argv[1], process.argv.slice(2), { stdio: 'inherit' })
      .on('exit', (status) => process.exit(status));
      process.stdin, process.stdout;`;
    const program = path.join(await publishedProject(), 'node_modules', '.bin', 'consensus-lab');
    assert.deepEqual(await observe([...shell, 'node', '--eval', parent, program]), expected);
  });
});

test('the README’s new and test save a failure, which fails until it is fixed', async () => {
  const cwd = path.join(await publishedProject(), 'my protocol');
  mkdirSync(cwd, { recursive: true });
  const options = { cwd, env: withoutRust() };
  const argsOf = (/** @type {string} */ name) => README.command(`npx consensus-lab ${name}`).slice(2);
  await succeed([...NPX, ...argsOf('new')], options);
  const starter = readFileSync(path.join(cwd, 'mine.js'), 'utf8');
  writeFiles(cwd, { 'mine.js': starter.replace('ctx.rules.vote_once', 'false') });

  const found = await call([...NPX, ...argsOf('test')], options);
  assert.equal(found.status, 1, found.stderr);
  assert.deepEqual(readdirSync(path.join(cwd, 'mine.failures')), ['one_leader-1.txt']);
  const replayed = await call([...NPX, ...argsOf('test')], options);
  assert.match(replayed.stdout, /1 saved run failed/);
  assert.deepEqual(replayed, await call([await native(), ...argsOf('test')], options));

  writeFiles(cwd, { 'mine.js': starter });
  // The second thread is another instance of the program, which must print nothing.
  const fixed = await succeed([...NPX, ...argsOf('test'), '--json', '--threads', '2', '--time-limit', '3s'], options);
  const { passed, saved } = JSON.parse(fixed);
  assert.deepEqual([passed, saved.length, saved[0].outcome], [true, 1, 'held']);
});

test('test runs TypeScript with imports through the project’s esbuild', async () => {
  const cwd = path.join(await publishedProject(), 'typed protocol');
  const esbuild = path.join('node_modules', 'esbuild');
  mkdirSync(path.join(cwd, 'node_modules'), { recursive: true });
  symlinkSync(path.join(ROOT, esbuild), path.join(cwd, esbuild), 'junction');
  cpSync(path.join(ROOT, 'src', 'plugin', 'starter.js'), path.join(cwd, 'base.js'));
  writeFiles(cwd, { 'mine.ts': "import base from './base.js';\nexport default base as object;" });
  const launcher = path.join(cwd, '..', 'node_modules', 'consensus-lab', 'bin', 'consensus-lab.js');
  const args = ['test', 'mine.ts', '--json', '--threads', '2', '--time-limit', '3s'];
  assert.equal(JSON.parse(await succeed([process.execPath, launcher, ...args], { cwd })).passed, true);
});

test('--merge accepts shards, which name the build that made them', async () => {
  const cwd = await workplace();
  for (const shard of ['1', '2']) {
    const sweep = [
      'swarm',
      '--faults',
      'fixed',
      '--json',
      '--protocol',
      'watercraft',
      '--seeds',
      '2',
      '--shard',
      `${shard}/2`,
    ];
    const stdout = await succeed([...NPX, ...sweep], { cwd });
    assert.match(stdout, /"program":"\S+ [0-9a-f]{16}"/);
    writeFiles(cwd, { [`${shard}.json`]: stdout });
  }
  assert.match(await succeed([...NPX, 'swarm', '--merge', '1.json', '2.json'], { cwd }), /[1-9]\d* passed, 0 failed/);
});

describe('Ctrl-C', { skip: process.platform === 'win32' && 'Node.js cannot send Ctrl-C on Windows' }, () => {
  /** Interrupts a command once it has printed something. @param {string[]} args */
  async function interrupt(args) {
    const cwd = await workplace();
    const { child, closed, signalAll } = start([path.join(cwd, '../node_modules/.bin/consensus-lab'), ...args], {
      cwd,
    });
    await once(child.stdout, 'readable');
    signalAll('SIGINT');
    const [stdout, [status, signal]] = await Promise.all([text(child.stdout), closed]);
    return { stdout, status, signal };
  }

  test('stops a run', async () => {
    const { stdout, signal } = await interrupt(['run', SCENARIOS]);
    assert.equal(signal, 'SIGINT');
    assert.doesNotMatch(stdout, /passed, 0 failed/);
  });

  test('stops a search, which reports what it has proved', async () => {
    // The first search prints a line, and by then the signal is caught. The second would take hours.
    writeFiles(await workplace(), { 'long.lab': 'protocol raft\nnodes a b c\ncheck timers 9 crashes 3 restarts 3\n' });
    const { stdout, signal } = await interrupt(['find', '--check', 'check.txt', 'long.lab']);
    assert.equal(signal, null);
    assert.match(stdout, /long\.lab.*The search is incomplete/);
  });
});

test('serve refuses bad arguments', async () => {
  const cwd = await workplace();
  for (const [args, message] of /** @type {const} */ ([
    [['--port', 'http'], /^Invalid port "http"/],
    [['--port', '65536'], /^Invalid port "65536"/],
    [['--prot', '1'], /Usage: consensus-lab serve/],
  ])) {
    const { status, stderr } = await call([...NPX, 'serve', ...args], { cwd });
    assert.equal(status, 2);
    assert.match(stderr, message);
  }
});

test('the Markdown adapter draws with the installed package, and so does a copy of it', async () => {
  const cwd = await workplace();
  cpSync(path.join(ROOT, 'examples', 'documents', 'markdown.mjs'), path.join(cwd, 'markdown.mjs'));
  const draw = `import { remarkLab } from './markdown.mjs';
const block = { type: 'code', lang: 'consensus-lab', meta: 'src=../crash.txt', value: '' };
remarkLab()({ children: [block] }, { path: 'src/chapter.md' });
console.log(block.value);`;
  const html = await succeed(['node', '--input-type=module', '--eval', draw], { cwd, env: withoutRust() });
  assert.match(html, /<consensus-lab .*<th scope="row">Jean</s);
  const shipped = draw.replace('./markdown.mjs', 'consensus-lab/markdown');
  assert.equal(await succeed(['node', '--input-type=module', '--eval', shipped], { cwd, env: withoutRust() }), html);
});

test('the Markdown adapter starts the program once, again after an error, and reads an edited plug-in', async () => {
  const cwd = await workplace();
  const counter = path.join(cwd, 'count.cjs');
  writeFileSync(counter, "require('node:fs').appendFileSync(__dirname + '/starts.txt', process.argv[2] + ' ');");
  const build = `import { writeFileSync } from 'node:fs';
import { remarkLab } from 'consensus-lab/markdown';
process.env.NODE_OPTIONS = ${JSON.stringify(`--require ${JSON.stringify(counter)}`)};
function draw(meta, value) {
  const block = { type: 'code', lang: 'consensus-lab', meta, value };
  remarkLab()({ children: [block] }, { path: 'chapter.md' });
  return block.value;
}
for (const level of [41, 42, 43]) {
  writeFileSync('level.js', 'export default { name: "mine", init: () => ({ level: ' + level + ' }) };');
  console.log(/<td[^>]*>(4\\d)</.exec(draw('plugin=level.js at=end', 'protocol mine\\nnodes a b\\nrun 1s'))[1]);
}
try {
  draw('', 'protocol raft\\nnods a');
} catch ({ message }) {
  console.log(message.split(' ')[0]);
}
console.log(draw('', 'protocol raft\\nnodes a b\\nrun 1s').includes('<consensus-lab '));`;
  const printed = await succeed(['node', '--input-type=module', '--eval', build], { cwd, env: withoutRust() });
  assert.deepEqual(printed.trim().split(/\s+/), ['41', '42', '43', 'chapter.md:3:', 'true']);
  const starts = readFileSync(path.join(cwd, 'starts.txt'), 'utf8').match(/render/g);
  assert.equal(starts.length, 2);
});
