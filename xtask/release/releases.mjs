// The folders of tests/released, one per release, and the files in them.

import { existsSync, readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';

export const RELEASED = path.join(ROOT, 'tests', 'released');

/**
 * What a release promised and a later one broke on purpose: reasons, each with the ids that it explains. This is the
 * only file of a release that is edited by hand.
 * @typedef {Partial<Record<'files' | 'scripts' | 'vocabulary' | 'element' | 'core' | 'cli' | 'rust' | 'runtime'
 *   | 'tables', Record<string, string[]>>>} Exceptions
 */

/** The fixtures of one release. */
export class Release {
  /** @param {string} name */
  constructor(name) {
    this.name = name;
    this.folder = path.join(RELEASED, name);
  }

  /** @param {string} file */
  text(file) {
    return readFileSync(path.join(this.folder, file), 'utf8');
  }

  /** @param {string} file @returns {any} */
  json(file) {
    return JSON.parse(this.text(file));
  }

  /** @param {string} file */
  lines(file) {
    return this.text(file).split('\n').filter(Boolean);
  }

  /** The ids that no longer hold, sorted. @param {keyof Exceptions} area */
  exceptions(area) {
    /** @type {Exceptions} */
    const all = existsSync(path.join(this.folder, 'exceptions.json')) ? this.json('exceptions.json') : {};
    return Object.values(all[area] ?? {})
      .flat()
      .sort();
  }

  /**
   * Whether it is meant to have a file. A file that is merely missing fails the test that reads it.
   * @param {string} file
   */
  has(file) {
    return !this.exceptions('files').includes(file);
  }
}

export function releases() {
  return readdirSync(RELEASED, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => new Release(entry.name));
}

/**
 * The releases of this version and of later ones, for a file that earlier ones lack. The version decides, so a file
 * that is merely missing fails the test that reads it.
 * @param {string} version
 */
export function releasesSince(version) {
  const found = releases().filter(
    (release) => release.json('element.json').version.localeCompare(version, 'en', { numeric: true }) >= 0,
  );
  if (found.length === 0) throw new Error(`tests/released has no release of version ${version} or later.`);
  return found;
}
