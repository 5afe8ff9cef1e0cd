import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cratesOutcome, npmOutcomeOf } from '../../xtask/test/audit.mjs';

test('unavailable audit data is neither a failure nor a success', () => {
  const offline = cratesOutcome('A', {
    status: 1,
    output: '[ERROR] failed to fetch advisory database https://example.org',
  });
  assert.deepEqual(offline, {
    what: 'A',
    why: 'NOT checked, the advisory database could not be fetched',
    isFailure: false,
  });
  for (const output of ['', 'npm warn\n{"message": "405 Method Not Allowed"}', '{"error": {}}']) {
    const { why, isFailure } = npmOutcomeOf(output);
    assert.deepEqual([why, isFailure], ['NOT checked, the registry returned no audit report', false], output);
  }
});

test('advisories are reported, and severe ones fail', () => {
  assert.equal(cratesOutcome('A', { status: 0, output: '' }).why, null);
  assert.equal(
    cratesOutcome('A', { status: 4, output: 'error[rejected]: failed to satisfy license requirements' }).isFailure,
    true,
  );
  /** @param {string} severity */
  const found = (severity) =>
    npmOutcomeOf(
      `npm warn\n${JSON.stringify({ vulnerabilities: { left: { severity } }, metadata: { vulnerabilities: { [severity]: 1 } } })}`,
    );
  assert.deepEqual([found('low').why, found('low').isFailure], ['left (low)', false]);
  assert.deepEqual([found('critical').why, found('critical').isFailure], ['left (critical)', true]);
  assert.equal(npmOutcomeOf('{"vulnerabilities": {}, "metadata": {"vulnerabilities": {"high": 0}}}').why, null);
});
