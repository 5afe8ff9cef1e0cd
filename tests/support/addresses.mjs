// Reads addresses.txt.

import { readFileSync } from 'node:fs';

/** @returns {{address: string, opens: string}[]} `opens` is the headline of its card */
export function publishedAddresses() {
  const text = readFileSync(new URL('../data/lists/addresses.txt', import.meta.url), 'utf8');
  return [...text.matchAll(/^(#\w\S*) +(.+)/gm)].map(([, address, opens]) => ({ address, opens }));
}
