// The folders of tests/stored, one per release, and the files in them.

import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';

export const STORED = path.join(ROOT, 'tests', 'stored');

/** The files that a release could not write yet, by release. @type {Record<string, string[]>} */
const ABSENT = JSON.parse(readFileSync(path.join(STORED, 'absent.json'), 'utf8'));

/** What users have stored with one release. */
export class Release {
  /** @param {string} name */
  constructor(name) {
    this.name = name;
    this.folder = path.join(STORED, name);
  }

  /** @param {string} file */
  text(file) {
    return readFileSync(path.join(this.folder, file), 'utf8');
  }

  /** @param {string} file @returns {any} */
  json(file) {
    return JSON.parse(this.text(file));
  }

  /**
   * Whether it is meant to have a file. A file that is merely missing fails the test that reads it.
   * @param {string} file
   */
  has(file) {
    return !ABSENT[this.name]?.includes(file);
  }
}

export function releases() {
  return readdirSync(STORED, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => new Release(entry.name));
}
