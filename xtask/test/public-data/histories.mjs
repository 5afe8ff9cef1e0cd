// Checks `consensus-lab linearizability` on the public histories.

import assert from 'node:assert/strict';

/** @typedef {import('../public-data.mjs').Check} Check */
/** @typedef {import('../public-data.mjs').Context} Context */

/**
 * @param {Context} context
 * @param {import('./catalog.mjs').History[]} histories
 * @returns {Check[]}
 */
export function historyChecks({ cli, read }, histories) {
  const verdicts = histories.map(({ file, isLinearizable }) => ({
    name: file,
    run() {
      const { status, output } = cli('linearizability', read(file));
      assert.match(output, isLinearizable ? /^-: linearizable,/ : /^-: not linearizable:/);
      assert.equal(status, isLinearizable ? 0 : 1);
    },
  }));
  const changed = {
    name: 'histories/kv/c01-ok.txt with one changed response',
    run() {
      const lines = read('histories/kv/c01-ok.txt').split('\n');
      const at = lines.findLastIndex((line) => line.includes(':type :ok, :f :get'));
      const text = lines.with(at, String(lines[at]).replace(/:value .*/, ':value "never written"}')).join('\n');
      assert.match(cli('linearizability', text).output, new RegExp(`^-: not linearizable: .* line ${at + 1}\n`));
    },
  };
  return [...verdicts, changed];
}
