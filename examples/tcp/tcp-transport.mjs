// A transport over loopback TCP, with one line for each packet.

import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const HOST = '127.0.0.1';
/** Packets for a peer that does not read are dropped beyond this. The protocol sends again what matters. */
const QUEUED_BYTES_MAX = 1 << 20;

/**
 * @param {Record<string, number>} ports - by the node's name
 * @returns {import('consensus-lab/runtime').Transport}
 */
export function tcpTransport(ports) {
  return {
    async open(name, receive) {
      /** @type {Map<string, import('node:net').Socket>} */
      const outgoing = new Map();
      /** @type {Set<import('node:net').Socket>} */
      const incoming = new Set();
      const server = createServer((socket) => {
        incoming.add(socket);
        // A peer may die at any time, which is no error here.
        socket.on('error', () => {}).on('close', () => incoming.delete(socket));
        readLines(socket, receive);
      });
      await once(server.listen(ports[name], HOST), 'listening');
      return {
        send(to, packet) {
          const port = ports[to];
          if (port === undefined) return;
          let socket = outgoing.get(to);
          if (!socket?.writable) {
            socket = connect({ port, host: HOST, noDelay: true }).on('error', () => {});
            outgoing.set(to, socket);
          }
          if (socket.writableLength < QUEUED_BYTES_MAX) socket.write(`${packet}\n`);
        },
        close() {
          server.close();
          // A peer connects to this node's successor only once its old connection has ended.
          for (const socket of incoming) socket.destroy();
          for (const socket of outgoing.values()) socket.end();
        },
      };
    },
  };
}

/**
 * `node:readline` would also split at U+2028, and pass on a last line that was cut short.
 * @param {import('node:net').Socket} socket
 * @param {(line: string) => void} onLine
 */
function readLines(socket, onLine) {
  let rest = '';
  socket.setEncoding('utf8').on('data', (text) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  });
}
