// The generated fixtures in the repository match their generators' output.

import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { fixtures } from '../../xtask/test/fixtures.mjs';

const ROOT = new URL('../../', import.meta.url);

test('the generated fixtures are up to date', () => {
  for (const [file, text] of fixtures())
    assert.ok(
      readFileSync(new URL(file, ROOT), 'utf8') === text,
      `${file} is stale. Run: node xtask/main.mjs fixtures`,
    );
});

test('every history in the repository is generated', () => {
  const generated = fixtures();
  const others = readdirSync(new URL('tests/data/histories/', ROOT)).filter(
    (name) => !generated.has(`tests/data/histories/${name}`),
  );
  assert.deepEqual(others, ['README.md']);
});
