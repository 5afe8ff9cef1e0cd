/** Performs the line of a script on a real-time cluster. The core has checked it, and written it in its canonical form. */

import { durationMs } from './real-time-script.js';

/** @import { Lab } from '../engine/messages.js' */

/** The tables show a request's answer, so nothing waits for it longer than the node takes to report the request. */
const REQUEST_MS = 50;

/** @param {Lab} lab @param {import('../../pkg/runtime.js').Cluster} cluster @param {string} line */
export async function perform(lab, cluster, line) {
  const [verb = '', ...words] = line.split(' ');
  const [name = '', option, contact] = words;
  const { bus, members } = cluster;
  if (verb === 'crash' && !option) await cluster.crash(name);
  else if (verb === 'restart') await cluster.restart(name, { contact });
  else if (verb === 'cut' || verb === 'heal') bus[verb](linksOf(words, members));
  else if (verb === 'partition')
    bus.partition(
      words
        .join(' ')
        .split(' | ')
        .map((group) => group.split(' ')),
    );
  else if (verb === 'merge') bus.heal();
  else if (verb === 'network') {
    const settings = words.map((word) => word.split('=')).map(([id = '', value = '']) => ({ id, value }));
    bus.configure(conditionsOf(lab, settings));
  } else if (lab.setup.requests.some((form) => form.verb === verb)) {
    const node = words.at(-1) ?? '';
    if (!cluster.isUp(node)) throw new Error(`${node} is not running.`);
    await cluster.request(node, [verb, ...words.slice(0, -2)].join(' '), { timeoutMs: REQUEST_MS });
  } else {
    throw new Error(`Only the simulator can do “${line}”. Go back a step to try it on a simulated branch.`);
  }
}

/** @param {string[]} words - `a`, or links like `a - b` and `a -> b` @param {readonly string[]} members */
function linksOf(words, members) {
  const [only = ''] = words;
  const all = words.length === 1 ? members.flatMap((other) => (other === only ? [] : [only, '-', other])) : words;
  /** @type {[string, string][]} */
  const links = [];
  for (let at = 0; at < all.length; at += 3) {
    const [from = '', sign, to = ''] = all.slice(at, at + 3);
    links.push([from, to]);
    if (sign === '-') links.push([to, from]);
  }
  return links;
}

/** The bus's conditions for some network options. @param {Lab} lab @param {{id: string, value: string}[]} settings */
export function conditionsOf(lab, settings) {
  /** @type {import('../../pkg/runtime.js').BusConditions} */
  const conditions = {};
  for (const { id, value } of settings) {
    if (id === 'latency') conditions.latencyMs = durationMs(lab, value);
    else if (id === 'jitter') conditions.jitterMs = durationMs(lab, value);
    else if (id === 'loss') conditions.loss = Number.parseFloat(value) / 100;
    else if (value !== '0%') throw new Error(`The real-time bus has latency, jitter and loss, but no “${id}”.`);
  }
  return conditions;
}
