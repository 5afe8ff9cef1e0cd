/** What a script says about a real-time cluster: its set-up, and the actions to take as time passes. */

import { argumentOf } from '../engine/script-head.js';

/** @import { Lab } from '../engine/messages.js' */

/** @param {Pick<Lab, 'parseMoment'>} lab @param {string} text - a duration that the core has accepted */
export function durationMs(lab, text) {
  const moment = lab.parseMoment(text);
  if (moment?.kind !== 'time') throw new Error(`A real-time cluster needs a time in place of “${text}”.`);
  return moment.value;
}

/** The lines that set up a new cluster with the nodes and settings of the shown frame. @param {Lab} lab */
export function setUpOf(lab) {
  const { script, protocol, transport, cast, rules } = lab.setup;
  const first = lab.frame({ frame: 0, isTextOnly: true });
  const now = lab.frame({ isTextOnly: true });
  const switched = rules.flatMap(({ id }, at) =>
    now.rules[at] === first.rules[at] ? [] : [`${now.rules[at] ? '+' : '-'}${id}`],
  );
  /** @param {'params' | 'network'} head */
  const settings = (head) => {
    const written = (argumentOf(script, head) ?? '').split(/[\s,=]+/);
    const set = now[head].filter(({ id, value }, at) => written.includes(id) || value !== first[head][at]?.value);
    return set.map(({ id, value }) => `${id}=${value}`);
  };
  const lines = {
    protocol: [protocol.key],
    transport: transport === 'direct' ? [] : [transport],
    nodes: [...new Set([...cast, ...now.rows.map(({ name }) => name)])],
    rules: [argumentOf(script, 'rules') ?? '', ...switched].filter(Boolean),
    params: settings('params'),
    network: settings('network'),
  };
  return Object.entries(lines).flatMap(([head, words]) => (words.length > 0 ? [`${head} ${words.join(' ')}`] : []));
}

/** The `at` and `every` lines of a script, in the order of their times. */
export class Agenda {
  /** @type {{dueMs: number, line: string, repeat?: {everyMs: number, untilMs: number, count: number}}[]} */
  #items = [];
  #lab;

  /** @param {Pick<Lab, 'parseMoment' | 'setup'>} lab */
  constructor(lab) {
    this.#lab = lab;
    for (const text of lab.setup.script.split('\n')) {
      const [head, time = '', ...rest] = text
        .replace(/(^|\s)#.*/s, '')
        .trim()
        .split(/\s+/);
      if (head === 'at') this.#items.push({ dueMs: durationMs(lab, time), line: rest.join(' ') });
      if (head === 'every') this.add([head, time, ...rest].join(' '), 0);
    }
  }

  /** Takes over a line that repeats a request. @param {string} line @param {number} nowMs @returns {boolean} whether it is one */
  add(line, nowMs) {
    const [, period, request = '', length] = /^every (\S+) (.*?)(?: for (\S+))?$/.exec(line) ?? [];
    if (period === undefined) return false;
    const everyMs = durationMs(this.#lab, period);
    const untilMs = length === undefined ? Infinity : nowMs + durationMs(this.#lab, length);
    this.#items.push({ dueMs: nowMs + everyMs, line: request, repeat: { everyMs, untilMs, count: 0 } });
    return true;
  }

  /** Handles a line that stops repeated requests. @param {string} line @returns {boolean} whether it has stopped any */
  cancel(line) {
    const [isCancel, request] = /^cancel every(?: \S+ (.+))?$/.exec(line.trim()) ?? [];
    const before = this.#items.length;
    if (isCancel) this.#items = this.#items.filter((item) => !item.repeat || (request && item.line !== request));
    return this.#items.length < before;
  }

  /** The lines that are due. A repeated request that has missed several turns is sent once. @param {number} nowMs */
  takeDue(nowMs) {
    const due = this.#items.filter(({ dueMs }) => dueMs <= nowMs).sort((one, other) => one.dueMs - other.dueMs);
    this.#items = this.#items.filter(({ dueMs }) => dueMs > nowMs);
    return due.map(({ dueMs, line, repeat }) => {
      if (!repeat) return line;
      repeat.count += 1;
      const nextMs = Math.max(dueMs + repeat.everyMs, nowMs);
      if (nextMs <= repeat.untilMs) this.#items.push({ dueMs: nextMs, line, repeat });
      return line.replaceAll('{n}', String(repeat.count));
    });
  }
}
