// Random variations of a scenario: its script and a seed come in, and the same script goes out with other chances, a
// less even network and, in every second one, faults between its lines. What breaks in them without a rule breaks not
// only at the times that the scenario names.

import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { diceOf } from './dice.mjs';
import { SCENARIOS } from './build/scenario-folders.mjs';

/**
 * A scenario that breaks, and holds with these rules switched.
 * @typedef {{name: string, script: string, fix: Map<string, boolean>}} Broken
 */

/** The faults that any scenario may bear, in parts of all. */
const FAULTS = ['drop', 'duplicate', 'delay', 'force', 'cut', 'heal', 'pause', 'resume', 'crash', 'restart'];
/** The network of a script that names none. */
const LATENCY_MS = 30;
/** How much longer a message may take, in parts of the latency. */
const JITTERS = [0, 0.05, 0.2, 0.5];
/** Faults begin within this time, or that of the run where it is shorter. */
const STORM_MS = 10_000;

/**
 * The scenarios of a protocol that rules mend.
 * @param {string} protocol
 * @returns {Broken[]}
 */
export function brokenScenarios(protocol) {
  const folder = path.join(SCENARIOS, protocol);
  const files = readdirSync(folder).filter((name) => name.endsWith('.txt'));
  return files.sort().flatMap((file) => {
    const script = readFileSync(path.join(folder, file), 'utf8');
    const [, words = ''] = /^verdict +broken, fixed (.*)$/m.exec(script) ?? [];
    const fix = new Map();
    let isOn = true;
    for (const word of words.split(/[\s,]+/).filter((word) => word !== '')) {
      if (word === 'by' || word === 'without') isOn = word === 'by';
      else fix.set(word, isOn);
    }
    return fix.size > 0 ? [{ name: path.basename(file, '.txt'), script, fix }] : [];
  });
}

/**
 * How the rules of a scenario are switched so that it holds, or all of them but one.
 * @param {Broken} scenario
 * @param {string} [rule]
 */
export const switchesOf = ({ fix }, rule) =>
  [...fix].map(([id, isOn]) => `${isOn === (id !== rule) ? '+' : '-'}${id}`).join(' ');

/**
 * @param {string} script
 * @param {string} seed  a word; the same word gives the same variation
 */
export function variationOf(script, seed) {
  const dice = diceOf(seed);
  const latency_ms = Number(/^network .*latency=(\d+)ms/m.exec(script)?.[1] ?? LATENCY_MS);
  const lines = [`at 0ms     network jitter=${Math.ceil(latency_ms * dice.oneOf(JITTERS))}ms`];
  if (dice.happens(50)) {
    const kinds = FAULTS.filter(() => dice.happens(40)).map((kind) => `${kind}=${dice.between(1, 4)}`);
    const every = dice.oneOf(['500ms', '2s', '5s']);
    const [, end = Infinity, unit] = /^run +([\d.]+)(ms|s)/m.exec(script) ?? [];
    const end_ms = Math.min(STORM_MS, Number(end) * (unit === 's' ? 1000 : 1));
    const start_ms = dice.between(0, end_ms - 1);
    const length_ms = dice.between(1, end_ms - start_ms);
    if (kinds.length > 0)
      lines.push(
        `at ${start_ms}ms chaos seed=${dice.between(1, 1_000_000)} every=${every} down=1 ${kinds.join(' ')} for ${length_ms}ms`,
      );
  }
  const rest = script.replace(/^seed .*\n/m, '').trimEnd();
  // The head comes first; a script is read whatever the order of what happens.
  const [head = '', ...others] = rest.split(/^(?=(?:at|after|when|expect|run|verdict)\b)/m);
  return `${head}seed       ${dice.between(1, 1_000_000_000)}\n${lines.join('\n')}\n${others.join('')}\n`;
}
