// Fails if the documented Rust API has an item that no release has and that nobody has asked for.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { releases } from '../release/releases.mjs';
import { apiChecks } from '../release/rust-api.mjs';
import { rustdocJson } from '../release/rustdoc.mjs';
import { ROOT, say } from '../shell.mjs';

const NEXT = 'tests/data/lists/next-rust-api.txt';

/** @returns {Promise<import('./results.mjs').Count>} */
export async function apiGrowth() {
  const { library, members } = await rustdocJson();
  const released = new Set(releases().flatMap((it) => it.lines('rust-api.txt').map((line) => line.split('\t')[0])));
  const added = new Set(apiChecks(library, members).flatMap(({ id }) => (released.has(id) ? [] : [id])));
  const listed = readFileSync(path.join(ROOT, NEXT), 'utf8').split('\n').filter(Boolean);
  const problems = [
    ...[...added].map((id) => {
      if (/ \((literal|match)\)$/.test(id)) return `${id}: a new struct or enum must be #[non_exhaustive].`;
      return listed.includes(id) ? '' : `${id} is new. Make it private or hidden, or list it in ${NEXT}.`;
    }),
    ...listed.map((id) => (added.has(id) ? '' : `${id} is not new. Remove it from ${NEXT}.`)),
  ].filter(Boolean);
  for (const problem of problems) say(problem);
  return problems.length === 0 ? { passed: 1, failed: 0 } : { passed: 0, failed: problems.length };
}
