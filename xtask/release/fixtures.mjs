// `npm run release:fixtures -- NAME`: records in tests/stored/NAME each kind of data that users store with the working
// tree. The tests open it with every later version.

import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { buildBundles, buildWasm, commandLine } from '../build/index.mjs';
import { Cli } from '../cli.mjs';
import { inScratch } from '../scratch.mjs';
import { ensureNodeModules, ensureRust, ensureWasmTarget } from '../setup.mjs';
import { ROOT, Stop, announced, say } from '../shell.mjs';
import { ensureBrowsers } from '../test/browsers.mjs';
import { scenarioAddresses } from './addresses.mjs';
import { answerLabels } from './answers.mjs';
import { writeBrowserStore } from './browser-store.mjs';
import { recordDrafts } from './drafts.mjs';
import { recordFrameLinks } from './frames.mjs';
import { writeGoFailure } from './go-failure.mjs';
import { writeGroup } from './group.mjs';
import { writeGrown } from './grown.mjs';
import { recordProgress } from './progress.mjs';
import { STORED } from './releases.mjs';
import { writeRuntime } from './runtime.mjs';
import { writeStoredRuns } from './stored-runs.mjs';
import { writeTestCommand } from './test-command.mjs';

const ITF_SCRIPT = 'protocol raft\nnodes a b c\nat 200ms force no_leader at a\nat 400ms crash c\nrun 500ms\n';

/** @param {import('../main.mjs').Arguments} args */
export async function main({ positionals: [name = '', ...rest] }) {
  if (!/^\w[\w.-]*$/.test(name) || rest.length > 0)
    throw new Stop('Give the name of the release, like: npm run release:fixtures -- 1.2.0');
  const target = path.join(STORED, name);
  if (existsSync(target))
    throw new Stop(`${path.relative(ROOT, target)} exists. The fixtures of a release are never written again.`);

  await Promise.all([ensureRust().then(ensureWasmTarget), ensureNodeModules(), ensureBrowsers()]);
  await buildWasm();
  await buildBundles();
  // A step that fails must not leave half a release behind.
  await inScratch(async (folder) => {
    writeJson(folder, 'addresses.json', scenarioAddresses());
    writeJson(folder, 'answers.json', answerLabels());
    const recordings = await announced('Recording the step and the runtime', () => writeRuntime(folder));
    const grown = await announced('Recording clusters that grow', () => writeGrown(folder));
    await announced('Recording groups', () => writeGroup(folder));
    await announced('Recording links and saved runs', () => writeStoredRuns(folder, { ...recordings, ...grown }));
    await announced('Recording the browser’s store', () => writeBrowserStore(folder));
    writeJson(folder, 'drafts.json', await announced('Recording drafts', recordDrafts));
    writeJson(folder, 'progress.json', await announced('Recording lesson progress', recordProgress));
    writeJson(folder, 'frames.json', await announced('Recording links to frames', recordFrameLinks));
    await announced('Recording a saved failure of go', () => writeGoFailure(folder));
    await announced('Recording a saved failure of test', () => writeTestCommand(folder));
    await announced('Recording an ITF file', () => writeItf(folder));
    mkdirSync(target);
    cpSync(folder, target, { recursive: true });
  });
  say(`Wrote ${path.relative(ROOT, target)}. Commit it with the release.`);
}

/** @param {string} folder */
async function writeItf(folder) {
  const cli = new Cli(await commandLine(), folder);
  const { status, stderr } = cli.call(['run', '--itf', 'run.itf.json', '--seed', '7', '-'], ITF_SCRIPT);
  if (status !== 0) throw new Stop(`The ITF file could not be written.\n${stderr}`);
}

/** @param {string} folder @param {string} file @param {unknown} value */
function writeJson(folder, file, value) {
  writeFileSync(path.join(folder, file), `${JSON.stringify(value, null, 1)}\n`);
}
