import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isScript, whatRuns, withTransport } from '../../../www/engine/script-text.js';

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

test('the transport line is inserted after the protocol line, or replaces an existing one', () => {
  const script = '# why\ntitle  A\nprotocol   raft\nnodes b c\n';
  const over = '# why\ntitle  A\nprotocol   raft\ntransport  sockets\nnodes b c\n';
  assert.equal(withTransport(script, 'sockets'), over);
  assert.equal(withTransport(over, 'sockets'), over);
  assert.equal(
    withTransport('protocol raft\nnodes b\n  transport direct # x\nrun 2s', 'sockets'),
    'protocol raft\nnodes b\ntransport  sockets\nrun 2s',
  );
  assert.equal(withTransport('protocol raft', 'sockets'), 'protocol raft\ntransport  sockets');
  assert.equal(withTransport('nodes b', 'sockets'), 'transport  sockets\nnodes b');
});

test('the default transport needs no line', () => {
  assert.equal(withTransport('protocol raft\ntransport sockets\nnodes b', ''), 'protocol raft\nnodes b');
  assert.equal(withTransport('protocol raft\n\ttransport\tsockets', ''), 'protocol raft\n');
  assert.equal(withTransport('transports x\n# transport sockets\n', ''), 'transports x\n# transport sockets\n');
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
