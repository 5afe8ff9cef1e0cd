// The transport of examples/tcp.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { test } from 'node:test';
import { tcpTransport } from '../../../examples/tcp/tcp-transport.mjs';
import { eventually } from '../../support/real-time.mjs';

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}

test('a node that restarts in the same process hears its peers again', async (t) => {
  const transport = tcpTransport({ a: 0, b: await freePort() });
  const a = await transport.open('a', () => {});
  t.after(a.close);
  for (const packet of ['first', 'second']) {
    const heard = [];
    const b = await transport.open('b', (one) => heard.push(one));
    await eventually(() => {
      a.send('b', packet);
      return heard.includes(packet);
    }).finally(b.close);
  }
});

test('only a line feed ends a packet', async (t) => {
  const [port, heard] = [await freePort(), []];
  t.after((await tcpTransport({ a: port }).open('a', (packet) => heard.push(packet))).close);
  const packets = ['one\u2028line', 'é'.repeat(100_000)];
  await once(connect(port, '127.0.0.1').end(`${packets.join('\n')}\ncut sh`), 'close');
  assert.deepEqual(heard, packets);
});
