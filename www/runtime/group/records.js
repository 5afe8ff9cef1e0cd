/** The records of a group's store. www/lab/run/README.md specifies them. */

import { Copy } from './copy.js';
import { readOldRecords } from './old-records.js';

/**
 * `ids` are those of the store's peer and of its earlier starts, latest first. `term` is the latest that it has promised.
 * @typedef {{ids: string[]} | {term: number} | {copy: string} | {entry: import('./copy.js').Entry}} StoreRecord
 * @typedef {{ids: string[], term: number, copy: Copy}} Stored
 */

/** @param {Stored} stored @returns {StoreRecord[]} */
export const recordsOf = ({ ids, term, copy }) => [{ ids }, { term }, { copy: copy.toText() }];

/** Throws if they are damaged. @param {(StoreRecord | string)[]} records @returns {Stored} */
export function readRecords(records) {
  const old = records.filter((record) => typeof record === 'string');
  /** @type {Stored} */
  const stored = { ids: [], term: 0, copy: old.length > 0 ? readOldRecords(old) : new Copy() };
  for (const record of records) {
    if (typeof record === 'string') continue;
    if ('entry' in record) stored.copy.apply(record.entry);
    else if ('copy' in record) stored.copy = Copy.parse(record.copy);
    else Object.assign(stored, record);
  }
  return stored;
}
