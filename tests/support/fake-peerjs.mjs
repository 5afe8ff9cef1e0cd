// PeerJS, its signalling server and its data channels, within one process. It has only the parts that groups use.

import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';

/** PeerJS refuses any other id. */
const VALID_ID = /^[A-Za-z0-9]+(?:[ _-][A-Za-z0-9]+)*$/;

const errorOf = (type, message) => Object.assign(new Error(message), { type });

class Channel extends EventEmitter {
  open = false;
  bufferSize = 0;
  /** The other end, once there is one. */
  remote;

  constructor(peer, metadata) {
    super();
    this.peer = peer;
    this.metadata = metadata;
  }

  send(packet) {
    assert.equal(typeof packet, 'string');
    if (this.open) setTimeout(() => this.remote.emit('data', packet));
  }

  close() {
    if (!this.open) return;
    this.open = false;
    this.emit('close');
    setTimeout(() => this.remote.close());
  }
}

/**
 * A server with its class `Peer`. `clients` has the connected ones by id, in the order of their arrival.
 * @param {(from: string, to: string) => boolean} [isReachable] - whether a channel between two ids opens
 */
export function fakePeerjs(isReachable = () => true) {
  const clients = new Map();

  class Peer extends EventEmitter {
    disconnected = false;
    /** The options of the latest dial, by id. */
    dials = new Map();
    #channels = [];

    constructor(id, options) {
      super();
      assert.match(id, VALID_ID);
      this.id = id;
      this.options = options;
      setTimeout(() => {
        if (clients.has(id)) return this.emit('error', errorOf('unavailable-id', `ID "${id}" is taken`));
        clients.set(id, this);
        this.emit('open', id);
      });
    }

    connect(id, options) {
      this.dials.set(id, options);
      const near = new Channel(id);
      this.#channels.push(near);
      setTimeout(() => {
        const other = clients.get(id);
        if (!other) return this.emit('error', errorOf('peer-unavailable', `Could not connect to peer ${id}`));
        const far = new Channel(this.id, options.metadata);
        other.#channels.push(far);
        other.emit('connection', far);
        if (!isReachable(this.id, id)) return;
        Object.assign(near, { open: true, remote: far });
        Object.assign(far, { open: true, remote: near });
        for (const end of [near, far]) end.emit('open');
      });
      return near;
    }

    disconnect() {
      this.disconnected = true;
      if (clients.get(this.id) === this) clients.delete(this.id);
    }

    destroy() {
      this.disconnect();
      for (const channel of this.#channels) channel.close();
    }
  }

  return { Peer, clients };
}
