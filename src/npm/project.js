// The files that a plug-in may import without --trust: those of the user's project, and of its installed packages.
//
// Only real paths count, so a symbolic link in a stranger's folder leads nowhere. The exception is a link in the
// project's own `node_modules`, which is how package managers install workspaces and linked packages.

import { existsSync, readFileSync, readdirSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';

/** @param {string} file */
function realPath(file) {
  try {
    return realpathSync.native(file);
  } catch {
    return path.resolve(file);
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
  /** The folders whose files may be read. @type {Set<string>} */
  #folders = new Set();
  #plugin;

  /** @param {string} workingFolder @param {string} plugin - the file that the user has named */
  constructor(workingFolder, plugin) {
    const working = realPath(workingFolder);
    const roots = possibleRoots(working);
    this.root = roots.find(isWorkspace) ?? roots.find(isPackage) ?? working;
    this.#plugin = realPath(plugin);
    this.#addWithPackages(this.root);
    this.#addWithPackages(working);
    // A plug-in elsewhere may be a project too. Its links are a stranger's.
    const other = possibleRoots(path.dirname(this.#plugin)).find(isPackage);
    if (other) this.#folders.add(other);
  }

  /** @param {string} file */
  has(file) {
    const real = realPath(file);
    return real === this.#plugin || lineage(real).some((folder) => this.#folders.has(folder));
  }

  /** Adds a folder, and every package that Node.js would find from there. @param {string} folder */
  #addWithPackages(folder) {
    if (this.#folders.has(folder)) return;
    this.#folders.add(folder);
    for (const modules of lineage(folder).map((above) => realPath(path.join(above, 'node_modules')))) {
      if (this.#folders.has(modules)) continue;
      this.#folders.add(modules);
      for (const linked of linkedPackages(modules)) this.#addWithPackages(linked);
    }
  }
}
