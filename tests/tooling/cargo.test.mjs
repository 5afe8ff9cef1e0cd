import assert from 'node:assert/strict';
import { test } from 'node:test';
import { locked } from '../../xtask/shell.mjs';

test('every cargo command uses the lock file’s versions', () => {
  assert.deepEqual(locked(['test', '--features', 'cli', '--', '--nocapture']), [
    'test',
    '--locked',
    '--features',
    'cli',
    '--',
    '--nocapture',
  ]);
  assert.deepEqual(locked(['clippy', '--version']), ['clippy', '--version']);
  assert.deepEqual(locked(['--version']), ['--version']);
});
