// Checks the download sizes of a figure that are listed in docs/embedding.md.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';

const DOC = new URL('../../../docs/embedding.md', import.meta.url);
/** Tolerance for other versions of zlib and the tools. */
const PART = 0.1;

/** @param {string | Buffer} text */
export const kilobytes = (text) => gzipSync(text).length / 1000;

/**
 * Checks the table against a measured size, or updates it if `CONSENSUS_LAB_UPDATE` is set.
 * @param {string} what - the start of its table row
 * @param {number} kB - with gzip
 */
export function assertCost(what, kB) {
  const text = readFileSync(DOC, 'utf8');
  const row = text.split('\n').find((line) => line.startsWith(`| ${what}`)) ?? '';
  const written = / ([\d.]+) kB \|$/.exec(row)?.[1];
  assert.ok(written, `docs/embedding.md has a row of ${what} that ends with kB`);
  if (process.env['CONSENSUS_LAB_UPDATE']) {
    writeFileSync(DOC, text.replace(row, row.replace(/[\d.]+ kB \|$/, `${kB.toFixed(1)} kB |`)));
    return;
  }
  const isSo = Math.abs(Number(written) - kB) <= Math.max(0.05, PART * kB);
  assert.ok(isSo, `${what} costs ${kB.toFixed(1)} kB and not ${written}: write it with CONSENSUS_LAB_UPDATE=1`);
}
