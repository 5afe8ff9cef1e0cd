// Reads addresses.txt.

import { readFileSync } from 'node:fs';

/** @returns {{address: string, opens: string}[]} `opens` is a chapter's scenario, or "mission" */
export function publishedAddresses() {
  const text = readFileSync(new URL('../data/lists/addresses.txt', import.meta.url), 'utf8');
  return [...text.matchAll(/^(#\w\S*) +(\S+)/gm)].map(([, address, opens]) => ({ address, opens }));
}
