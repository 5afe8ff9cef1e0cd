/** What the checker has found without a rule, as its card says it: a row of docs/harms comes in, a line goes out. */

import { count } from './words.js';

/**
 * What follows “Without it:”.
 * @param {import('../engine/messages.js').Harm} harm
 * @param {(property: string) => string} titleOf - of a property, by its id
 */
export function harmWords(harm, titleOf) {
  if ('reason' in harm) {
    const [, id] = /^`(\w+)` breaks/.exec(harm.reason) ?? [];
    const shown = harm.scenario === null ? '' : ' A scenario shows what the rule is for.';
    if (id === undefined) return `the search has broken no property in the usual scope.${shown}`;
    return `“${titleOf(id)}” breaks, but further away than the search goes.`;
  }
  const [, number = '', what = ''] = /\((\d+) (states|runs)/.exec(harm.proof) ?? [];
  const unit = number === '1' ? what.slice(0, -1) : what;
  const tried = number === '' ? '' : ` · ${Number(number).toLocaleString('en')} ${unit}`;
  const isProved = /^(shortest|fewest)/.test(harm.proof);
  const length = harm.lines === 0 ? 'without any help' : count(harm.lines, 'line');
  return `“${titleOf(harm.property)}” breaks · ${length}${tried} · ${isProved ? 'proved' : 'found'}`;
}
