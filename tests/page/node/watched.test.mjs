import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCrashGuard } from '../../../www/lab/engine/crash-guard.js';

test('calling a freed core does not count as a crash, which would end all other runs in the page', () => {
  const status = () => {
    throw new Error('null pointer passed to rust');
  };
  const core = withCrashGuard(
    () => ({ status, free: () => {} }),
    () => assert.fail('it is reported as crashed'),
  );
  core.free();
  assert.throws(() => core.status(), { name: 'AbortError' });
});
