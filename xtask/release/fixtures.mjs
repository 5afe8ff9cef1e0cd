// `npm run release:fixtures -- NAME`: records the working tree's public interfaces in tests/released/NAME. The
// compatibility tests check every later version against them.

import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { buildBundles, buildWasm, commandLine } from '../build/index.mjs';
import { ensureNodeModules, ensureRust, ensureWasmTarget } from '../setup.mjs';
import { ensureBrowsers } from '../test/browsers.mjs';
import { answerLabels } from './answers.mjs';
import { writeBrowserStore } from './browser-store.mjs';
import { Cli } from './cli.mjs';
import { ROOT, Stop, announced, say } from '../shell.mjs';
import { ITF_SCRIPT, SAMPLES } from './cli-samples.mjs';
import { SAMPLE_SCRIPTS, coreKeys, loadCore } from './cores.mjs';
import { elementNames } from './element.mjs';
import { writeGoFailure } from './go-failure.mjs';
import { writeGroupPeer } from './group-peer.mjs';
import { writeGroup } from './group.mjs';
import { writeGrown } from './grown.mjs';
import { RELEASED, releases } from './releases.mjs';
import { writeRuntime } from './runtime.mjs';
import { apiChecks } from './rust-api.mjs';
import { buildLibrary, failingChecks, vocabulary } from './rustc.mjs';
import { rustdocJson } from './rustdoc.mjs';
import { inScratch } from './scratch.mjs';
import { currentScripts } from './scripts.mjs';
import { writeStoredRuns } from './stored-runs.mjs';
import { writeTables } from './tables.mjs';
import { writeTestCommand } from './test-command.mjs';
import { writeTrust } from './trust.mjs';

/** @param {import('../main.mjs').Arguments} args */
export async function main({ positionals: [name = '', ...rest] }) {
  if (!/^\w[\w.-]*$/.test(name) || rest.length > 0)
    throw new Stop('Give the name of the release, like: npm run release:fixtures -- 1.2.0');
  const target = path.join(RELEASED, name);
  if (existsSync(target))
    throw new Stop(`${path.relative(ROOT, target)} exists. The fixtures of a release are never written again.`);

  await Promise.all([ensureRust().then(ensureWasmTarget), ensureNodeModules(), ensureBrowsers()]);
  await buildWasm();
  await buildBundles();
  // A step that fails must not leave half a release behind.
  await inScratch(async (folder) => {
    writeScripts(folder);
    writeJson(folder, 'answers.json', answerLabels());
    await announced('Recording the package', () => writePackage(folder));
    const recordings = await announced('Recording the step and the runtime', () => writeRuntime(folder));
    const grown = await announced('Recording clusters that grow', () => writeGrown(folder));
    await announced('Recording groups', () => writeGroup(folder));
    await announced('Recording a group’s peer', async () => writeGroupPeer(folder));
    await announced('Recording written tables', () => writeTables(folder));
    await announced('Recording links and saved runs', () => writeStoredRuns(folder, { ...recordings, ...grown }));
    await announced('Recording the browser’s store', () => writeBrowserStore(folder));
    await announced('Recording a saved failure of go', () => writeGoFailure(folder));
    await announced('Recording a saved failure of test', () => writeTestCommand(folder));
    await announced('Recording --trust', () => writeTrust(folder));
    await announced('Recording the command line', () => writeCli(folder));
    await announced('Recording the Rust API', () => writeRust(folder));
    mkdirSync(target);
    cpSync(folder, target, { recursive: true });
  });
  say(`Wrote ${path.relative(ROOT, target)}. Commit it with the release.`);
}

/** The scripts that no earlier release has. @param {string} folder */
function writeScripts(folder) {
  const known = new Set(releases().flatMap((release) => Object.values(release.json('scripts.json'))));
  writeJson(folder, 'scripts.json', Object.fromEntries(currentScripts().filter(([, text]) => !known.has(text))));
}

/** @param {string} folder */
async function writePackage(folder) {
  writeJson(folder, 'element.json', await elementNames());
  const samples = [];
  for (const [key, script] of Object.entries(SAMPLE_SCRIPTS))
    samples.push({ key, script, keys: coreKeys(await loadCore(key), script) });
  writeJson(folder, 'core.json', samples);
}

/** @param {string} folder */
async function writeCli(folder) {
  const program = await commandLine();
  await inScratch((scratch) => {
    const cli = new Cli(program, scratch);
    const helps = cli.helps();
    writeFileSync(path.join(folder, 'cli-help.txt'), Object.values(helps).join('\n'));
    // A command's help may mention the flags of other commands.
    const commands = Object.entries(helps).map(([name, help]) => [
      name,
      [...new Set(help.match(/--[a-z][a-z-]*/g))].filter((flag) => cli.hasFlag(name, flag)),
    ]);
    writeJson(folder, 'cli.json', {
      version: cli.call(['--version']).stdout.trim(),
      flags: ['-h', '--help', '-V', '--version'],
      commands: Object.fromEntries(commands),
      status: cli.statuses(),
      samples: cli.play(SAMPLES),
    });
    const itf = cli.call(['run', '--itf', path.join(folder, 'run.itf.json'), '--seed', '7', '-'], ITF_SCRIPT);
    if (itf.status !== 0) throw new Stop(`The ITF file could not be written.\n${itf.stderr}`);
  });
}

/** @param {string} folder */
async function writeRust(folder) {
  const library = await buildLibrary();
  writeNewLines(folder, 'vocabulary.txt', await vocabulary(library));
  const docs = await rustdocJson();
  const checks = apiChecks(docs.library, docs.members);
  const failing = (await failingChecks(checks, library)).map(({ code, error }) => `${code}\n  ${error}`);
  if (failing.length > 0)
    throw new Stop(`xtask/release/rust-api.mjs wrote checks that do not compile:\n${failing.join('\n')}`);
  const lines = checks.map(({ id, code }) => `${id}\t${code}`);
  writeNewLines(folder, 'rust-api.txt', lines);
}

/**
 * Writes the lines that no earlier release has in this file.
 * @param {string} folder @param {string} file @param {string[]} lines
 */
function writeNewLines(folder, file, lines) {
  const known = new Set(releases().flatMap((release) => release.lines(file)));
  writeFileSync(path.join(folder, file), lines.flatMap((line) => (known.has(line) ? [] : [`${line}\n`])).join(''));
}

/** @param {string} folder @param {string} file @param {unknown} value */
function writeJson(folder, file, value) {
  writeFileSync(path.join(folder, file), `${JSON.stringify(value, null, 1)}\n`);
}
