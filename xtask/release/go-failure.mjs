// Records a failure as the command `go` saves it in its cache, with the student's repository that it belongs to.

import { existsSync, readFileSync, readdirSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { commandLine } from '../build/cargo.mjs';
import { filesUnder } from '../build/files.mjs';
import { jsonLines } from '../cli.mjs';
import { inScratch } from '../scratch.mjs';
import { ROOT, Stop, run } from '../shell.mjs';
import { NO_GO, ensureGo } from '../test/go.mjs';
import { releases } from './releases.mjs';

const TOY = path.join(ROOT, 'tests', 'data', 'go-toy');
/** The bug of docs/handbook/go.md. */
const CORRECT = 'applyCh <- message';
const BUGGY = 'go func() { applyCh <- message }()';

/** The toy with the bug, by path. @returns {Record<string, string>} */
function buggyRepository() {
  const files = filesUnder(TOY).map((file) => [
    `src/${path.relative(TOY, file).replaceAll(path.sep, '/')}`,
    readFileSync(file, 'utf8').replace(CORRECT, BUGGY),
  ]);
  return Object.fromEntries(files);
}

/** @param {string} file @param {string | Buffer} content */
function write(file, content) {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, content);
}

/**
 * A module takes a megabyte, so a release shares an earlier one's while the interface is the same: the failure has the
 * same version, and that module plays it with the same result.
 * @param {string} saved - the failure's folder @param {{frame: number, message: string}} failure @param {string} scratch
 * @returns {Promise<string | undefined>} the name of that release
 */
async function releaseWithModule(saved, { frame, message }, scratch) {
  const { version } = JSON.parse(readFileSync(path.join(saved, 'failure.json'), 'utf8'));
  for (const release of releases()) {
    const packed = path.join(release.folder, 'go', 'node.wasm.br');
    if (!existsSync(packed) || release.json('go/failure.json').version !== version) continue;
    const module = path.join(scratch, 'node.wasm');
    write(module, brotliDecompressSync(readFileSync(packed)));
    const args = ['run', '--json', '--explain', '--plugin', module, 'run.txt'];
    const { output } = await run(await commandLine(), args, { mode: 'quiet', cwd: saved });
    if (output.includes(message) && jsonLines(output)[0].explanation?.frame === frame) return release.name;
  }
  return undefined;
}

/** @param {string} folder - of the release; gets `go.json`, and the failure's files in `go/` */
export async function writeGoFailure(folder) {
  if (!(await ensureGo())) throw new Stop(NO_GO);
  const program = await commandLine();
  const repository = buggyRepository();
  await inScratch(async (scratch) => {
    const cwd = path.join(scratch, 'lab');
    for (const [name, text] of Object.entries(repository)) write(path.join(cwd, name), text);
    const env = { CONSENSUS_LAB_CACHE: path.join(scratch, 'cache') };
    const { status, output } = await run(program, ['go', '--json', '--runs', '80'], { mode: 'quiet', cwd, env });
    if (status !== 1) throw new Stop(`The command go did not find the toy's bug.\n${output}`);
    const [failure] = JSON.parse(output).failures;
    const saved = path.dirname(failure.scriptFile);
    const moduleOf = await releaseWithModule(saved, failure, scratch);
    for (const name of readdirSync(saved)) {
      if (moduleOf && name.endsWith('.wasm')) continue;
      const bytes = readFileSync(path.join(saved, name));
      if (name.endsWith('.wasm')) write(path.join(folder, 'go', `${name}.br`), brotliCompressSync(bytes));
      else write(path.join(folder, 'go', name), bytes);
    }
    const { property, frame, message: words } = failure;
    const recorded = { repository, moduleOf, property, frame, words };
    write(path.join(folder, 'go.json'), `${JSON.stringify(recorded, null, 1)}\n`);
  });
}
