// Clients that change a group from its pages. Their calls make a history, which `consensus-lab linearizability` judges.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { commandLine } from '../../xtask/build/cargo.mjs';
import { eventually, sleep } from './real-time.mjs';

/** The keys change this often, because calls with an unknown outcome make a key's history hard to judge. */
const CALLS_PER_KEY = 100;
const KINDS = ['set', 'set', 'delete', 'update', 'update', 'read'];

export const pick = (list) => list[Math.floor(Math.random() * list.length)];

/** Runs in a page. */
async function call(kind, key, value) {
  const { group } = window;
  let seen = null;
  const compute = (old = null) => {
    seen = old;
    return kind === 'update' ? value : undefined;
  };
  const calls = { set: () => group.set(key, value), delete: () => group.delete(key) };
  if (!group) return { status: 'failed' };
  return (calls[kind]?.() ?? group.update(key, compute)).then(
    () => ({ status: 'done', seen }),
    ({ status, message }) => ({ status, message }),
  );
}

/** @param {{page: import('puppeteer-core').Page | null}[]} members - one that has no page makes no calls */
export function startClients(members) {
  const history = [];
  const doneCounts = new Map(members.map((member) => [member, 0]));
  let serial = 0;
  let isRunning = true;

  async function callOnce(member) {
    serial += 1;
    const kind = pick(KINDS);
    const key = `k${Math.floor(serial / CALLS_PER_KEY) + pick([0, 1])}`;
    const value = kind === 'delete' || kind === 'read' ? null : serial;
    // Of an update with an unknown outcome, only what it may have written is known.
    const invocation = { process: serial, type: 'invoke', f: kind === 'read' ? 'read' : 'write', key, value };
    history.push(invocation);
    const { status, seen, message } = await member.page
      .evaluate(call, kind, key, value)
      .catch(() => ({ status: 'unknown' }));
    const type = { done: 'ok', failed: 'fail', unknown: 'info' }[status];
    assert.ok(type, message);
    if (type === 'ok' && kind === 'update') Object.assign(invocation, { f: 'cas', value: [seen, value] });
    history.push({ ...invocation, type, ...(type === 'ok' && kind === 'read' && { value: seen }) });
    if (type === 'ok') doneCounts.set(member, doneCounts.get(member) + 1);
  }

  const running = members.map(async (member) => {
    for (; isRunning; await sleep(Math.random() * 300)) if (member.page) await callOnce(member);
  });

  return {
    /** Waits until each of these has had two further calls confirmed. */
    async untilServed(some) {
      const goals = some.map((member) => [member, doneCounts.get(member) + 2]);
      await eventually(() => goals.every(([member, goal]) => doneCounts.get(member) >= goal));
    },
    async stop() {
      isRunning = false;
      await Promise.all(running);
    },
    /** Asserts that the history is linearizable, and returns how its calls have ended. */
    async judge() {
      const input = history.map((entry) => `${JSON.stringify(entry)}\n`).join('');
      const { status, stdout, stderr } = spawnSync(await commandLine(), ['linearizability', '-'], {
        input,
        encoding: 'utf8',
      });
      assert.equal(status, 0, stdout + stderr);
      const count = (type) => history.filter((entry) => entry.type === type).length;
      return `${count('ok')} confirmed, ${count('fail')} failed, ${count('info')} unknown`;
    },
  };
}
