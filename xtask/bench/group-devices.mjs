// `joinGroup` between devices, over WebRTC on loopback: an idle host's traffic, and the time to replace a host.

import { setTimeout as sleep } from 'node:timers/promises';
import { load } from '../release/runtime.mjs';
import { atMost } from './group.mjs';

const SETTLE_MS = 4000;
const IDLE_MS = 12_000;
const HOUR_MS = 3_600_000;

/** Runs in a page: the bytes that its connections have sent and received, with those of DTLS and SCTP. */
const BYTES = `Promise.all(links.filter((link) => link.connectionState === 'connected').map((link) => link.getStats()))
  .then((reports) => reports.flatMap((report) => [...report.values()]).filter(({ type }) => type === 'transport'))
  .then((transports) => transports.reduce((sum, one) => sum + one.bytesSent + one.bytesReceived, 0))`;

/** @param {any} successor @param {() => Promise<unknown>} endHost */
async function takeOverMs(successor, endHost) {
  await successor.run(
    'void (window.tookOver = new Promise((resolve) => group.subscribe(() => group.isHost && resolve(Date.now()))))',
  );
  const endedMs = Date.now();
  await endHost();
  return (await successor.run('tookOver')) - endedMs;
}

/** @param {string} [pkg] - another build to measure @returns {Promise<import('./index.mjs').Row[]>} */
export async function groupDeviceRows(pkg) {
  const lab = await (await load('tests/support/devices.mjs')).startDevices(pkg);
  try {
    const id = crypto.randomUUID();
    const devices = [];
    while (devices.length < 4) {
      devices.push(await lab.open());
      await devices.at(-1).join(id);
    }
    const [a, b, c] = devices;
    await sleep(SETTLE_MS);
    const before = await a.run(BYTES);
    await sleep(IDLE_MS);
    const megabytes = (((await a.run(BYTES)) - before) * HOUR_MS) / IDLE_MS / 1e6;
    const closedMs = await takeOverMs(b, () => a.page.close());
    await sleep(SETTLE_MS);
    const crashedMs = await takeOverMs(c, b.crash);
    return [
      atMost('traffic of an idle host of four devices', megabytes, 15, 'MB an hour'),
      atMost('a new host after the host’s page closes', closedMs, 375, 'ms'),
      atMost('a new host after the host crashes', crashedMs, 5000, 'ms'),
    ];
  } finally {
    await lab.close();
  }
}
