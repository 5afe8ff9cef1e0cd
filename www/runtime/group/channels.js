/** The transport between a group's tabs. Each pair has a channel, so that no third tab gets a copy of its packets. */

import { PLACES } from './places.js';

/** A lock keeps the name unique, so packets to that name are dropped. @param {string} id */
export function pairChannels(id) {
  return {
    /** @param {string} name @param {(packet: string) => void} receive @returns {import('../types/runtime.js').Endpoint} */
    open(name, receive) {
      /** @type {Map<string, BroadcastChannel>} */
      const channels = new Map();
      for (const peer of PLACES.filter((place) => place !== name)) {
        const channel = new BroadcastChannel(`consensus-lab group ${id} ${[name, peer].sort()}`);
        channel.onmessage = ({ data }) => receive(data);
        channels.set(peer, channel);
      }
      return {
        send: (to, packet) => channels.get(to)?.postMessage(packet),
        close() {
          for (const channel of channels.values()) channel.close();
        },
      };
    },
  };
}
