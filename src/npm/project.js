// The files that a plug-in may import without --trust: the code of the user's project, the data beside that code, and
// installed packages. Hidden files never count, and the home folder is no project.
//
// Only real paths count, so a symbolic link in a stranger's folder leads nowhere. The exception is a link in the
// project's own `node_modules`, which is how package managers install workspaces and linked packages.

import { existsSync, readFileSync, readdirSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import path from 'node:path';

/**
 * The part of Yarn's Plug'n'Play API that lists the packages, which it keeps in archives outside the project.
 * @typedef {object} YarnApi
 * @property {() => unknown[]} getAllLocators
 * @property {(locator: unknown) => {packageLocation: string, linkType: 'HARD' | 'SOFT'}} getPackageInformation
 * @property {(file: string) => string | null} resolveVirtual
 */

/** esbuild reads a path with one of these folders as Yarn does, also without Yarn: it then leads to any other folder. */
const VIRTUAL_FOLDERS = ['__virtual__', '$$virtual'];

/** @param {string} file @returns {string | undefined} undefined if it does not exist */
function existingPath(file) {
  try {
    return realpathSync.native(file);
  } catch {
    return undefined;
  }
}

/** @param {string} file */
const realPath = (file) => existingPath(file) ?? path.resolve(file);

/** Whether a file is in a folder, or below it. @param {string} file @param {string} folder */
export const isWithin = (file, folder) => lineage(file).includes(folder);

/** @param {string} file @param {string} folder - one above it */
function isHiddenIn(file, folder) {
  const names = path.relative(folder, file).split(path.sep);
  // Package managers keep packages in hidden folders, such as `node_modules/.pnpm`.
  return names.slice(names.lastIndexOf('node_modules') + 1).some((name) => name.startsWith('.'));
}

/** @param {string} folder @returns {YarnApi | undefined} undefined unless Yarn has started this process */
function yarnApi(folder) {
  try {
    return process.versions['pnp'] ? createRequire(path.join(folder, 'package.json'))('pnpapi') : undefined;
  } catch {
    return undefined;
  }
}

/** A folder and all above it. @param {string} folder @returns {string[]} */
function lineage(folder) {
  const parent = path.dirname(folder);
  return parent === folder ? [folder] : [folder, ...lineage(parent)];
}

/** A stray package.json in the home folder must not make that a project. @param {string} folder */
function possibleRoots(folder) {
  const tooWide = lineage(realPath(homedir()));
  return lineage(folder).filter((above) => !tooWide.includes(above));
}

/** @param {string} folder */
const isPackage = (folder) => existsSync(path.join(folder, 'package.json'));

/** @param {string} folder */
function isWorkspace(folder) {
  try {
    if (existsSync(path.join(folder, 'pnpm-workspace.yaml'))) return true;
    return Boolean(JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8')).workspaces);
  } catch {
    return false;
  }
}

/** The real folders of the packages that are linked into a `node_modules`. @param {string} modules @returns {string[]} */
function linkedPackages(modules) {
  try {
    return readdirSync(modules, { withFileTypes: true }).flatMap((entry) => {
      const folder = path.join(modules, entry.name);
      if (entry.isSymbolicLink()) return isPackage(folder) ? [realPath(folder)] : [];
      return entry.name.startsWith('@') ? linkedPackages(folder) : [];
    });
  } catch {
    return [];
  }
}

export class Project {
  /** The folders whose code may be read. @type {Set<string>} */
  #folders = new Set();
  /** Those of them whose data may be read too. @type {Set<string>} */
  #dataFolders = new Set();
  #plugin;
  #yarn;

  /** @param {string} workingFolder @param {string} plugin - the file that the user has named */
  constructor(workingFolder, plugin) {
    const working = realPath(workingFolder);
    const roots = possibleRoots(working);
    /** Undefined in the home folder, and above it. */
    this.root = roots.find(isWorkspace) ?? roots.find(isPackage) ?? roots[0];
    this.#plugin = realPath(plugin);
    this.#yarn = yarnApi(working);
    if (this.root) this.#addWithPackages(this.root);
    this.#addPackagesFrom(working);
    this.#addYarnPackages();
    // A plug-in elsewhere may be a project too. Its links are a stranger's.
    const aboveIt = possibleRoots(path.dirname(this.#plugin));
    const other = aboveIt.find(isPackage);
    if (other) this.#folders.add(other);
    const [own] = aboveIt;
    if (own && (other || isWithin(own, this.root ?? working))) this.#addWithData(own);
  }

  /**
   * What may be read from a file.
   * @param {string} file
   * @returns {'anything' | 'code' | 'hidden' | 'outside'} the last two say why nothing may
   */
  access(file) {
    const place = this.placeOf(file);
    const real = place.split(path.sep).some((name) => VIRTUAL_FOLDERS.includes(name)) ? undefined : existingPath(place);
    if (!real) return 'outside';
    if (real === this.#plugin) return 'anything';
    const above = lineage(path.dirname(real)).filter((folder) => this.#folders.has(folder));
    const visible = above.filter((folder) => !isHiddenIn(real, folder));
    if (visible.length === 0) return above.length === 0 ? 'outside' : 'hidden';
    return visible.some((folder) => this.#dataFolders.has(folder)) ? 'anything' : 'code';
  }

  /** The path that one of Yarn's virtual paths stands for. Any other path stays. @param {string} file */
  placeOf(file) {
    return this.#yarn?.resolveVirtual(file) ?? file;
  }

  /** @param {string} folder */
  #addWithData(folder) {
    this.#folders.add(folder);
    this.#dataFolders.add(folder);
  }

  /** @param {string} folder */
  #addWithPackages(folder) {
    if (this.#folders.has(folder)) return;
    this.#folders.add(folder);
    this.#addPackagesFrom(folder);
  }

  /** Adds every package that Node.js would find from a folder. @param {string} folder */
  #addPackagesFrom(folder) {
    for (const modules of lineage(folder).map((above) => realPath(path.join(above, 'node_modules')))) {
      if (this.#folders.has(modules)) continue;
      this.#addWithData(modules);
      for (const linked of linkedPackages(modules)) this.#addWithPackages(linked);
    }
  }

  #addYarnPackages() {
    const yarn = this.#yarn;
    if (!yarn) return;
    for (const locator of yarn.getAllLocators()) {
      const { packageLocation, linkType } = yarn.getPackageInformation(locator);
      const folder = realPath(this.placeOf(packageLocation));
      if (linkType === 'HARD') this.#addWithData(folder);
      else if (possibleRoots(folder).length > 0) this.#folders.add(folder);
    }
  }
}
