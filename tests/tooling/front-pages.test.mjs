// The front page of each protocol's crate has tables that lead from its source to its rules and handlers. The handlers
// are private, so rustdoc cannot link to them and would not notice if one were renamed.

import assert from 'node:assert/strict';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../xtask/shell.mjs';

const PROTOCOLS = path.join(ROOT, 'src', 'protocol');

const namesIn = (cell) => [...cell.matchAll(/`(.+?)`/g)].map(([, name]) => name);

/** The rows of the tables in a crate's doc comment, without their heads. */
function rowsOf(crate) {
  const lines = readFileSync(path.join(crate, 'lib.rs'), 'utf8').matchAll(/^\/\/! \| (.+) \|(.+)\| (.+) \|$/gm);
  const rows = [...lines].filter(([, , , handlers]) => handlers !== 'handler');
  return rows.map(([, what, rules, handlers]) => ({ what, rules: namesIn(rules), handlers: namesIn(handlers) }));
}

/** Whether the module of a path such as `peers::pings::handle_ping` has that function, outside its tests. */
function isDefined(crate, handler) {
  const parts = handler.split('::');
  const module = path.join(crate, ...parts.slice(0, -1));
  const file = [`${module}.rs`, path.join(module, 'mod.rs'), path.join(module, 'lib.rs')].find(existsSync);
  const [code] = file ? readFileSync(file, 'utf8').split('\nmod tests {') : [''];
  return new RegExp(`\\bfn ${parts.at(-1)}[(<]`).test(code);
}

function rulesOf(crate) {
  const folder = path.join(crate, 'rules');
  const isRule = (file) => readFileSync(path.join(folder, file), 'utf8').includes('const CARD: RuleInfo');
  return readdirSync(folder)
    .filter((file) => file.endsWith('.rs') && isRule(file))
    .map((file) => path.basename(file, '.rs'));
}

for (const name of readdirSync(PROTOCOLS).filter((one) => existsSync(path.join(PROTOCOLS, one, 'lib.rs')))) {
  const crate = path.join(PROTOCOLS, name);

  test(`each row on the front page of ${name} names handlers that exist`, () => {
    for (const { what, handlers } of rowsOf(crate)) {
      assert.notDeepEqual(handlers, [], what);
      for (const handler of handlers) assert.ok(isDefined(crate, handler), `there is no function ${handler}`);
    }
  });

  test(`the front page of ${name} names each of its rules, and no others`, () => {
    const named = new Set(rowsOf(crate).flatMap((row) => row.rules));
    assert.deepEqual([...named].sort(), rulesOf(crate).sort());
  });
}
