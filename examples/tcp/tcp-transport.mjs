// A transport over loopback TCP, with one line for each packet.

import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';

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
      const server = createServer((socket) => {
        // A peer may die at any time, which is no error here.
        createInterface({ input: socket.unref() })
          .on('line', receive)
          .on('error', () => {});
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
          for (const socket of outgoing.values()) socket.end();
        },
      };
    },
  };
}
