// One Raft node of three. Start `node node.mjs a`, and the same for b and c in other terminals. Then type requests such
// as `write x=1` and `read x` into any of them.

import { createInterface } from 'node:readline';
import { runNode } from 'consensus-lab/runtime';
import { fileStore } from './file-store.mjs';
import { tcpTransport } from './tcp-transport.mjs';

const [name = '', a = 7401, b = 7402, c = 7403] = process.argv.slice(2);
const ports = { a: Number(a), b: Number(b), c: Number(c) };

const node = await runNode({
  protocol: 'raft',
  name,
  members: Object.keys(ports),
  // The defaults are slow enough to watch.
  params: { heartbeat: '100ms', no_leader: '500ms', election: '500ms', spread: '500ms' },
  transport: tcpTransport(ports),
  store: fileStore(`raft-${name}.log`),
}).catch((error) => {
  console.error(`${error.message}\nUsage: node node.mjs a|b|c [PORT PORT PORT]`);
  process.exit(2);
});
node.stopped.then((error) => process.exit(error ? 1 : 0));
console.log(`${name} is running.`);

for await (const line of createInterface({ input: process.stdin })) {
  const answer = node.request(line, { waitForLeader: true });
  const { status, text } = await answer.catch((error) => ({ status: 'invalid', text: error.message }));
  console.log(`${status}: ${text}`);
}
