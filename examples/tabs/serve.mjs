// Serves this example with PeerJS's signalling server, so that other browsers can join:
//
//   npm install consensus-lab peer peerjs
//   node node_modules/consensus-lab/examples/tabs/serve.mjs [--port 9000] [--host ADDRESS --sslkey FILE --sslcert FILE]
//
// It listens on localhost. For other devices, pass this machine's address in their network, and a key and a certificate:
// without HTTPS, their pages cannot store the list.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const PACKAGE = fileURLToPath(new URL('../..', import.meta.url));
/** The first peer waits until the server has called the other names unused, which takes five seconds by default. */
const EXPIRE_MS = 1000;
/** Devices in different networks need STUN or TURN servers in `iceServers`. */
const SIGNALLING = `import '/peerjs.js';
const secure = location.protocol === 'https:';
const port = Number(location.port || (secure ? 443 : 80));
const options = { host: location.hostname, port, secure, config: { iceServers: [] } };
export const peerjs = { Peer: window.Peer, options };`;

process.on('uncaughtException', ({ code, message }) => {
  console.error(code === 'MODULE_NOT_FOUND' ? 'The example needs two packages: npm install peer peerjs' : message);
  process.exit(1);
});

const options = {
  host: { type: 'string', default: '127.0.0.1' },
  port: { type: 'string', default: '9000' },
  sslkey: { type: 'string' },
  sslcert: { type: 'string' },
};
const { host, port, sslkey, sslcert } = parseArgs({ options }).values;
if (!sslkey !== !sslcert) throw new Error('Pass both --sslkey and --sslcert.');
const ssl = sslkey && { key: readFileSync(sslkey), cert: readFileSync(sslcert) };
const require = createRequire(import.meta.url);
const client = require.resolve('peerjs').replace(/[\w.]+$/, 'peerjs.min.js');

const app = require('peer').PeerServer({ host, port: Number(port), ssl, expire_timeout: EXPIRE_MS }, (server) => {
  const address = host.includes(':') ? `[${host}]` : host;
  console.log(`${ssl ? 'https' : 'http'}://${address}:${server.address().port}/examples/tabs/`);
});
app.on('error', (error) => {
  if (error.syscall === 'listen' || error.syscall === 'getaddrinfo') throw error;
  console.warn(error.message);
});
app.get('/peerjs.js', (_, response) => response.sendFile(client, { dotfiles: 'allow' }));
app.get('/examples/tabs/signalling.js', (_, response) => response.type('js').send(SIGNALLING));
app.use((request, response) => {
  response.sendFile(request.path, { root: PACKAGE }, (error) => error && response.status(404).end());
});
