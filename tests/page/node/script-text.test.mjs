import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isScript, whatRuns } from '../../../www/lab/engine/script-text.js';

test('the protocol and transport lines are parsed', () => {
  assert.deepEqual(whatRuns('title transport x\nprotocol raft\ntransport sockets # bytes\n'), {
    protocol: 'raft',
    transport: 'sockets',
  });
  assert.deepEqual(whatRuns('\ufeffprotocol  raft\r\n\ttransport\tdirect\r\n'), {
    protocol: 'raft',
    transport: 'direct',
  });
  assert.deepEqual(whatRuns('# protocol raft\nprotocols x\ntransport'), { protocol: undefined, transport: undefined });
});

test('a script is recognised even if it is empty, unfinished or misspelt', () => {
  for (const text of [
    '',
    '# only a comment\n',
    '\ufeff  run 5s',
    'protocol',
    'tilte x\r\n nodes Aïcha',
    'x\nprotocol 2pc',
  ])
    assert.equal(isScript(text), true, text);
  for (const text of ['hello', 'State 1: <Init>\nnodes = {a}', '<<[\n  nodes |-> {}]>>', 'Error\n\tat tlc2.TLC.main'])
    assert.equal(isScript(text), false, text);
});
