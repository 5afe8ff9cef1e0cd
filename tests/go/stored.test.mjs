// A failure that a release has saved is tried first by `go`, and its own module still plays it.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { brotliDecompressSync } from 'node:zlib';
import { STORED, releases } from '../../xtask/release/releases.mjs';
import { ENV, check, lab, write } from './student.mjs';

/** Puts a release's failure where that release kept those of this repository. Returns the failure's folder. */
function restore(release, repository) {
  const root = realpathSync(path.join(repository, 'src', 'raft'));
  const hash = createHash('sha256').update(root).digest('hex').slice(0, 8);
  const texts = readdirSync(path.join(release.folder, 'go')).filter((name) => !name.endsWith('.br'));
  const files = texts.map((name) => [name, release.text(`go/${name}`)]);
  const { moduleOf = release.name } = release.json('go.json');
  files.push(['node.wasm', brotliDecompressSync(readFileSync(path.join(STORED, moduleOf, 'go', 'node.wasm.br')))]);
  return write(Object.fromEntries(files), path.join(ENV.CONSENSUS_LAB_CACHE, 'go', `raft-${hash}`, 'failure-1'));
}

for (const release of releases().filter((one) => one.has('go.json'))) {
  test(`a failure that ${release.name} saved opens`, () => {
    const { repository, property, frame, words } = release.json('go.json');
    const folder = write(repository);
    const saved = restore(release, folder);

    const played = lab(['run', '--json', '--explain', '--plugin', 'node.wasm', 'run.txt'], { cwd: saved });
    assert.equal(played.status, 1, played.stderr);
    assert.ok(played.stdout.includes(words), played.stdout);
    assert.equal(JSON.parse(played.stdout.split('\n')[0]).explanation.frame, frame);

    const report = check(folder);
    assert.deepEqual([report.saved[0].status, report.runs, report.failures[0].property], ['fails', 0, property]);
  });
}
