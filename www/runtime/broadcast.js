/** A transport between the tabs and workers of one origin. */

import { checkText } from './checks.js';

/** How long a tab that is being closed or reloaded may keep its name. */
const RELEASE_MS = 2000;

/**
 * @param {string} channel
 * @returns {import('./types/runtime.js').Transport}
 */
export function broadcastTransport(channel) {
  checkText('channel', channel);
  return {
    async open(name, receive) {
      const release = await claim(channel, name);
      const port = new BroadcastChannel(channel);
      port.onmessage = ({ data }) => {
        // What has no address is passed on too, for the node to report.
        if (typeof data?.to !== 'string' || data.to === name) receive(data?.packet);
      };
      return {
        send(to, packet) {
          port.postMessage({ to, packet });
          // A channel does not deliver to its sender.
          if (to === name) queueMicrotask(() => receive(packet));
        },
        close() {
          port.close();
          release();
        },
      };
    },
  };
}

/**
 * Locks a name, which works even while its holder is too busy to answer. Without Web Locks, the nodes' own greeting
 * finds a name in use.
 * @param {string} channel
 * @param {string} name
 * @returns {Promise<() => void>} releases it
 */
async function claim(channel, name) {
  const locks = globalThis.navigator?.locks;
  if (!locks) return () => {};
  const signal = AbortSignal.timeout(RELEASE_MS);
  return new Promise((resolve, reject) => {
    const hold = () => new Promise((release) => resolve(() => release(undefined)));
    locks
      .request(`consensus-lab ${channel} ${name}`, { signal }, hold)
      .catch((error) => reject(signal.aborted ? new Error(`The name ${name} is in use.`) : error));
  });
}
