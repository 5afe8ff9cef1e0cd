// Browser contexts as devices: real WebRTC on loopback, the example's signalling server, and the faults of a phone.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import net from 'node:net';
import path from 'node:path';
import { PKG } from '../../xtask/build/files.mjs';
import { UNWATCHED, launch } from '../../xtask/test/browsers.mjs';

const LOOPBACK = ['--allow-loopback-in-peer-connection', '--disable-features=WebRtcHideLocalIpsWithMdns'];

/** Runs before a page's scripts. While `held` is a list, the data channels stall as on a dead radio link. */
function watchChannels() {
  Object.assign(window, { channels: [], links: [], problems: [], held: null });
  const { send } = RTCDataChannel.prototype;
  RTCDataChannel.prototype.send = function (data) {
    if (window.held) window.held.push(() => this.readyState === 'open' && send.call(this, data));
    else send.call(this, data);
  };
  function watch(channel) {
    window.channels.push(channel);
    channel.addEventListener('message', (event) => {
      if (!window.held) return;
      event.stopImmediatePropagation();
      window.held.push(() => channel.dispatchEvent(new MessageEvent('message', { data: event.data })));
    });
    return channel;
  }
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(config) {
      super(config);
      window.links = [...window.links.filter((link) => link.signalingState !== 'closed'), this];
      window.channels = window.channels.filter((channel) => channel.readyState !== 'closed');
      this.addEventListener('datachannel', ({ channel }) => watch(channel));
    }
    createDataChannel(...given) {
      return watch(super.createDataChannel(...given));
    }
  };
}

/** Makes an id hard to guess. */
export const secretOf = (id) => `${id}-6f1c0b52-93ad-4e78-b2c4-7d05e9a3f816`;

/** Runs before a page's scripts. `cutOff` holds back what it sends to the peers with these names, and sends the rest. */
function watchLinks() {
  let names = [];
  const held = [];
  window.sendTo = (name, send) => (names.includes(name) ? held.push([name, send]) : send());
  window.cutOff = (given) => {
    names = given;
    for (const [name, send] of held.splice(0)) window.sendTo(name, send);
  };
  const { postMessage } = BroadcastChannel.prototype;
  BroadcastChannel.prototype.postMessage = function (packet) {
    const pair = this.name.split(' ').at(-1).split(',');
    const name = pair.find((one) => one !== JSON.parse(packet).from);
    window.sendTo(name, () => postMessage.call(this, packet));
  };
}

/** Runs in a page. Without a port, it joins as a tab. */
async function join(id, secret, port, { hasStore, ...rest }) {
  const { indexedDbStore, joinGroup } = await import('/runtime/group.js');
  await import('/peerjs.js');
  function watch(channel) {
    const send = channel.send.bind(channel);
    channel.send = (text) => window.sendTo(channel.peer.at(-1), () => channel.open && send(text));
    return channel;
  }
  class Peer extends window.Peer {
    constructor(...given) {
      super(...given);
      this.on('connection', watch);
    }
    connect(...given) {
      const channel = super.connect(...given);
      return channel && watch(channel);
    }
  }
  window.group = await joinGroup(secret, {
    peerjs: port && { Peer, options: { host: '127.0.0.1', port } },
    joinOnly: false,
    store: hasStore ? (name) => indexedDbStore(`${id}-${name}`) : undefined,
    onProblem: (problem) => window.problems.push(problem),
    ...rest,
  });
}

/** One device's way to the server. It can stall, which neither end notices, or be cut. */
async function uplinkTo(port) {
  const pairs = new Set();
  let state = 'up';
  const flow = ([near, far]) => near.pipe(far).pipe(near);
  const proxy = net.createServer((near) => {
    if (state !== 'up') return near.destroy();
    const pair = [near, net.connect(port, '127.0.0.1')];
    for (const socket of pair) {
      socket.on('error', () => {});
      socket.on('close', () => pairs.delete(pair) && pair.map((end) => end.destroy()));
    }
    pairs.add(pair);
    flow(pair);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  function set(next) {
    for (const pair of pairs) {
      for (const socket of pair) next === 'cut' ? socket.destroy() : socket.unpipe();
      if (next === 'up') flow(pair);
    }
    state = next;
  }
  return { port: proxy.address().port, set, close: () => proxy.close() && set('cut') };
}

async function openDevice(context, url, uplink, errors) {
  const page = await context.newPage();
  page.on('pageerror', (error) => errors.push(error.message));
  await page.evaluateOnNewDocument(watchChannels);
  await page.evaluateOnNewDocument(watchLinks);
  await page.goto(`${url}style.css`, { timeout: 0 });
  const session = await page.createCDPSession();
  const stallChannels = () => page.evaluate(() => Object.assign(window, { held: [] }) && null);
  const resumeChannels = () =>
    page.evaluate(() => {
      const { held } = window;
      window.held = null;
      for (const work of held ?? []) work();
    });
  function setServer(state) {
    uplink.set(state);
    return () => uplink.set('up');
  }
  /** Each resolves with the function that ends it. */
  const faults = {
    /** Between two tasks, as a browser freezes a page. */
    async suspend() {
      await session.send('Debugger.enable');
      await Promise.all([
        new Promise((paused) => session.once('Debugger.paused', paused)),
        page.evaluate('void setTimeout(() => { debugger; })'),
      ]);
      return () => session.send('Debugger.disable');
    },
    /** Offline, without any sign of it. */
    async stall() {
      uplink.set('stalled');
      await stallChannels();
      return () => resumeChannels().then(() => uplink.set('up'));
    },
    /** Offline, with all connections closed. */
    async disconnect() {
      const end = setServer('cut');
      await page.evaluate(() => window.channels.map((channel) => channel.close()));
      return end;
    },
    async closeChannels() {
      await page.evaluate(() => window.channels.map((channel) => channel.close()));
      return () => {};
    },
    loseServer: async () => setServer('cut'),
  };
  return {
    page,
    ...faults,
    run: (work, ...given) => page.evaluate(work, ...given),
    join: (id, { isTab, ...options } = {}) =>
      page.evaluate(join, id, secretOf(id), isTab ? undefined : uplink?.port, options),
    view: () =>
      page.evaluate(() => {
        const { name, host, status, peers, entries } = window.group;
        return { name, host, status, peers: peers.join(''), values: Object.fromEntries(entries()) };
      }),
    /** Ends the page without a goodbye. */
    async crash() {
      await stallChannels();
      await page.evaluate(() => window.cutOff([...'abcdefghijklmnop']));
      await page.close();
    },
  };
}

/** @param {string} [pkg] - the package whose example is served */
export async function startDevices(pkg = PKG) {
  const args = [path.join(pkg, 'examples', 'tabs', 'serve.mjs'), '--port', '0'];
  const browser = await launch('chromium', { args: [...UNWATCHED.chromium.args, ...LOOPBACK] });
  const server = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const url = new URL(String((await once(server.stdout, 'data'))[0]));
  const uplinks = [];
  const errors = [];
  return {
    url,
    browser,
    /** The pages' uncaught errors. */
    errors,
    /** A device, whose page may come from another site than the signalling server. */
    async open(site = url) {
      const uplink = await uplinkTo(Number(url.port));
      uplinks.push(uplink);
      return openDevice(await browser.createBrowserContext(), site, uplink, errors);
    },
    /** A device that has joined, or a tab of this browser context. After `close` or `crash`, `reopen` gives it a new page. */
    async member(id, site, options) {
      const context = site ?? (await browser.createBrowserContext());
      const uplink = site ? undefined : await uplinkTo(Number(url.port));
      if (uplink) uplinks.push(uplink);
      const member = {
        async reopen() {
          const device = await openDevice(context, url, uplink, errors);
          await device.join(id, options);
          const ending = (end) => () => {
            member.page = null;
            return end();
          };
          Object.assign(member, device, { crash: ending(device.crash), close: ending(() => device.page.close()) });
        },
      };
      await member.reopen();
      return member;
    },
    async closeDevices() {
      for (const context of browser.browserContexts().slice(1)) await context.close();
      for (const uplink of uplinks.splice(0)) uplink.close();
    },
    async close() {
      await browser.close();
      for (const uplink of uplinks) uplink.close();
      server.kill();
    },
  };
}
