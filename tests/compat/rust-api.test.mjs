// Rust written against a release still compiles. xtask/release/rust-api.mjs says what is checked.

import { test } from 'node:test';
import { releases } from '../../xtask/release/releases.mjs';
import { buildLibrary, failingChecks } from '../../xtask/release/rustc.mjs';
import { assertOnlyExceptions } from './exceptions.mjs';

const library = await buildLibrary();

for (const release of releases()) {
  test(`Rust written against ${release.name} compiles`, async () => {
    const checks = release.lines('rust-api.txt').map((line) => {
      const [id = '', code = ''] = line.split('\t');
      return { id, code };
    });
    // Failing checks take several rounds of rustc, so the few that are expected to fail are compiled apart.
    const listed = new Set(release.exceptions('rust'));
    const groups = [true, false].map((isListed) => checks.filter(({ id }) => listed.has(id) === isListed));
    const failing = await Promise.all(groups.map((group) => failingChecks(group, library)));
    assertOnlyExceptions(release, 'rust', failing.flat());
  });
}
