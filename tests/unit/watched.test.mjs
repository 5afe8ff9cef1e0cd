import assert from 'node:assert/strict';
import { test } from 'node:test';
import { watched } from '../../www/engine/watched.js';

test('to ask a core that was freed is no break, which would end all other runs of the page', () => {
  const status = () => {
    throw new Error('null pointer passed to rust');
  };
  const core = watched(
    () => ({ status, free: () => {} }),
    () => assert.fail('it is said to be broken'),
  );
  core.free();
  assert.throws(() => core.status(), { name: 'AbortError' });
});
