// Devices that are cut off, survive their peers, or join at a bad moment. group-faults.test.mjs mixes such faults.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { runsLong } from '../../../xtask/test/tier.mjs';
import { secretOf, startDevices } from '../../support/devices.mjs';
import { HANG_MS, poll } from '../../support/poll.mjs';

let lab;

async function joinAll(id, count, options) {
  const devices = [];
  while (devices.length < count) {
    devices.push(await lab.open());
    await devices.at(-1).join(id, options);
  }
  for (const device of devices) await poll(async () => (await device.view()).peers.length).equal(count);
  return devices;
}

/** Resolves with the list, or with the status of the error. */
const append = (device, item) =>
  device.run((last) => window.group.update('list', (list = []) => [...list, last]).catch(({ status }) => status), item);
const shown = (device, field) => poll(async () => (await device.view())[field]);
const textOf = (device, id) => poll(() => device.page.$eval(`#${id}`, (element) => element.textContent));

const CHAPTER = readFileSync(new URL('../../../docs/handbook/groups.md', import.meta.url), 'utf8');

/** Runs the manual's program for devices with the test's server, and without a bundler. */
function runManual({ page }) {
  const { origin, hostname, port } = lab.url;
  const content = /## Between devices.*?```js\n(.*?)```/s
    .exec(CHAPTER)[1]
    .replace('consensus-lab/group', `${origin}/runtime/group.js`)
    .replace("import { Peer } from 'peerjs'", `import '${origin}/peerjs.js'`)
    .replace("'localhost', port: 9000", `'${hostname}', port: ${port}`);
  return page.addScriptTag({ type: 'module', content });
}

const CASES = {
  async 'a host that is cut off confirms nothing, and its waiting changes run on the group’s value'() {
    const [a, b] = await joinAll('cut', 2);
    await append(a, 'first');
    const end = await a.stall();
    const doubtful = append(a, 'doubtful');
    const list = await append(b, 'b');
    assert.deepEqual(list, ['first', 'b']);
    await shown(a, 'status').equal('offline');
    const waiting = a.run(() => window.group.set('note', 1));
    await shown(a, 'values').deepEqual({ list: ['first'] });
    await end();
    await Promise.all([doubtful, waiting]);
    for (const device of [a, b]) await shown(device, 'values').deepEqual({ list: ['first', 'b', 'doubtful'], note: 1 });
  },

  async 'of two devices that reach the server but not each other, exactly one goes on'() {
    const devices = await joinAll('tie', 2, { timeoutMs: 1000 });
    await append(devices[0], 'first');
    for (const device of devices) await device.run(() => window.cutOff(['a', 'b']));
    const outcomes = await Promise.all(devices.map((device, index) => append(device, index)));
    const winner = outcomes.findIndex(Array.isArray);
    assert.deepEqual([outcomes[winner], outcomes[1 - winner]], [['first', winner], 'unknown']);
    await shown(devices[1 - winner], 'status').equal('offline');
  },

  async 'a device that has slept through its tie waits, until the app takes over'() {
    const [a, b] = await joinAll('sleep', 2, { timeoutMs: 1000 });
    await append(a, 'first');
    const wake = await b.suspend();
    await append(a, 'alone');
    await append(a, 'unseen');
    await a.crash();
    await wake();
    await shown(b, 'status').equal('offline');
    const outcome = await append(b, 'lost');
    assert.equal(outcome, 'failed');
    await b.run(() => window.group.takeOver());
    const list = await append(b, 'b');
    // The first of a's changes was waiting in b's channel.
    assert.deepEqual(list, ['first', 'alone', 'b']);
  },

  async 'a device that leaves closes all its connections'() {
    const devices = [await lab.open(), await lab.open()];
    await Promise.all(devices.map((device) => device.join('leak')));
    await append(devices[1], 'here');
    await devices[1].run(() => window.group.leave());
    await poll(() =>
      devices[1].run(() => window.links.filter((link) => link.signalingState !== 'closed').length),
    ).equal(0);
  },

  async 'the largest change crosses a relay'() {
    const [a, , c] = await joinAll('large', 3);
    await a.run(() => window.cutOff(['c']));
    await c.run(() => window.cutOff(['a']));
    await c.run(() => window.group.set('\\'.repeat(1000), '\\'.repeat(15_999)));
    await poll(() => a.run(() => window.group.entries()[0]?.[1].length)).equal(15_999);
  },

  async 'connected peers, and the last after a goodbye, need no server'() {
    const [a, b] = await joinAll('goodbye', 2);
    for (const device of [a, b]) await device.loseServer();
    await shown(b, 'status').equal('no-server');
    await append(b, 'both');
    await a.run(() => window.group.leave());
    const list = await append(b, 'last');
    assert.deepEqual(list, ['both', 'last']);
  },

  async 'a closed channel gives no seat away twice'() {
    const devices = await joinAll('seat', 2);
    await devices[1].closeChannels();
    const take = (device, me) => device.run((name) => window.group.update('seat', (owner) => owner ?? name), me);
    const owners = await Promise.all(devices.map(take));
    assert.equal(owners[0], owners[1]);
  },

  async 'an update whose function blocks the page counts once'() {
    const [a, b] = await joinAll('slow', 2);
    const count = await a.run(() =>
      window.group.update('count', (old = 0) => {
        for (const endMs = Date.now() + 3000; Date.now() < endMs;);
        return old + 1;
      }),
    );
    assert.equal(count, 1);
    await shown(b, 'values').deepEqual({ count: 1 });
  },

  async 'a newcomer leaves its name to a peer that has lost only the server'() {
    const [a, b] = await joinAll('name', 2);
    await a.loseServer();
    const c = await lab.open();
    await c.join('name');
    await shown(c, 'name').equal('c');
    for (const [index, device] of [a, b, c].entries()) await append(device, index);
    await shown(a, 'values').deepEqual({ list: [0, 1, 2] });
  },

  async 'a guest founds no group while the founder sleeps'() {
    const [founder] = await joinAll('trip', 1);
    await append(founder, 'tent');
    const wake = await founder.suspend();
    const guest = await lab.open();
    await assert.rejects(guest.join('trip'), /a peer that does not answer: a\./);
    await wake();
    await guest.join('trip');
    const list = await append(guest, 'rope');
    assert.deepEqual(list, ['tent', 'rope']);
  },

  async 'without the server, a device opens its one database, and joins later'() {
    const [a, b] = await joinAll('shop', 2, { hasStore: true });
    await append(b, 'milk');
    const end = await b.loseServer();
    await b.page.reload();
    await assert.rejects(b.join('other', { hasStore: true }), /signalling server 127.0.0.1 cannot be used/);
    await assert.rejects(b.join('shop', { hasStore: true, isTab: true }), /belongs to a group of devices/);
    await b.join('shop', { hasStore: true });
    const { status, values } = await b.view();
    assert.deepEqual([status, values], ['offline', { list: ['milk'] }]);
    await append(a, 'tea');
    const waiting = append(b, 'eggs');
    await end();
    await waiting;
    await shown(a, 'values').deepEqual({ list: ['milk', 'tea', 'eggs'] });
    await poll(() => a.run(async () => (await indexedDB.databases()).map(({ name }) => name))).deepEqual(['shop-a']);
  },

  async 'the example waits with an invitation until the list is there, and shows its status'() {
    const [founder, guest] = [await lab.open(), await lab.open()];
    await guest.page.goto(`${lab.url}#${secretOf('party')}`);
    await textOf(guest, 'joining').match(/No peer of the group “party.*” is running/);
    await founder.join('party');
    await founder.run(() => window.group.set('cake', { count: 1 }));
    await textOf(guest, 'list').match(/^1 × cake/);
    await textOf(guest, 'connection').equal('Online.');
  },

  async 'the example’s founder reloads before its list exists'() {
    const founder = await lab.open();
    await founder.page.goto(lab.url.href);
    await founder.page.waitForSelector('#for-devices:not([hidden])');
    await founder.page.reload();
    await textOf(founder, 'connection').equal('Online.');
  },

  async 'the founder in the manual’s program reloads, and a guest joins it'() {
    const [founder, guest] = [await lab.open(), await lab.open()];
    const lineOf = ({ page }) => poll(() => page.$eval('p', ({ textContent }) => textContent));
    await runManual(founder);
    await poll(() => founder.page.url()).match(/#./);
    await founder.page.reload();
    await runManual(founder);
    await lineOf(founder).equal('online: a');
    await guest.page.goto(founder.page.url());
    await runManual(guest);
    for (const device of [founder, guest]) await lineOf(device).equal('online: a, b');
  },
};

if (runsLong())
  // One at a time, because each closes all devices when it ends.
  describe('devices', { concurrency: 1 }, () => {
    before(async () => {
      lab = await startDevices();
    });
    after(() => lab.close());
    for (const [title, body] of Object.entries(CASES))
      it(title, { timeout: HANG_MS }, async (t) => {
        t.after(lab.closeDevices);
        await body();
        assert.deepEqual(lab.errors.splice(0), []);
      });
  });
