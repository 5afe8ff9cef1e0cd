// Keeps esbuild from copying private files into the bundle of a stranger's plug-in, or quoting them in an error.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { Project, isWithin } from './project.js';
import { UsageError } from './usage-error.js';

const CODE = /\.[cm]?[jt]sx?$/;
const MAY_HAVE_MAP = /\.([cm]?[jt]sx?|css)$/;
/** A block comment is valid in all of those languages. */
const EMPTY_MAP = `/*# sourceMappingURL=data:application/json;base64,${btoa('{"version":3,"sources":[],"mappings":""}')} */`;
const TRUST = 'If the plug-in is your own, test, find and serve also take --trust.';

/** An import of a file that the plug-in may not read. */
export class RefusedImport extends UsageError {}

/** Watches one build. */
export class ImportGuard {
  #file;
  #project;
  /** The files that esbuild was not allowed to read. @type {string[]} */
  #refused = [];
  /** The files that it has read as data, from folders that are open only for their code. @type {string[]} */
  #data = [];
  /** The files that code has imported from its own folder, or from below that. @type {Set<string>} */
  #beside = new Set();

  /** @param {string} workingFolder @param {string} file - the plug-in */
  constructor(workingFolder, file) {
    this.#file = file;
    this.#project = new Project(workingFolder, file);
  }

  /** @returns {import('esbuild').Plugin} */
  get plugin() {
    return {
      name: 'project',
      setup: (build) => {
        build.onResolve({ filter: /^\.\// }, (wanted) => this.#seeImport(wanted));
        build.onLoad({ filter: /./, namespace: 'file' }, (wanted) => this.#load(wanted));
      },
    };
  }

  /**
   * Throws a `RefusedImport` unless the build's result may be used. Files are loaded in no fixed order, so this is known
   * only at its end.
   * @param {import('esbuild').Message[]} [errors] - of a build that has failed
   */
  check(errors = []) {
    const [refused] = this.#refused;
    if (refused) throw new RefusedImport(`${this.#file} imports ${refused}, ${this.#whyRefused(refused)} ${TRUST}`);
    const data = this.#data.find((file) => !this.#beside.has(file));
    if (data)
      throw new RefusedImport(
        `${this.#file} imports ${data} as data. Data has to be in the folder of the plug-in or of the code that ` +
          `imports it, or below. Move it there, or export it from a module beside it. ${TRUST}`,
      );
    // esbuild reads a tsconfig.json, and whatever that extends, without asking a plug-in.
    const quoted = errors.flatMap(({ location }) => (location ? [path.resolve(location.file)] : []));
    const secret = quoted.find((file) => !this.#mayQuote(file));
    if (secret)
      throw new RefusedImport(
        `${this.#file}: esbuild cannot read ${secret} as a configuration file. Check "extends" in tsconfig.json.`,
      );
  }

  /** @param {import('esbuild').OnResolveArgs} wanted @returns {undefined} */
  #seeImport({ path: name, resolveDir }) {
    const file = path.resolve(resolveDir, name);
    if (isWithin(this.#project.placeOf(file), this.#project.placeOf(resolveDir)))
      this.#beside.add(file).add(`${file}.json`);
  }

  /** @param {import('esbuild').OnLoadArgs} wanted @returns {import('esbuild').OnLoadResult | undefined} */
  #load({ path: file, with: attributes }) {
    const access = this.#project.access(file);
    if (access === 'outside' || access === 'hidden') {
      this.#refused.push(file);
      return { errors: [{ text: 'refused' }] };
    }
    // An esbuild before 0.19.7 has no import attributes.
    const hasType = Boolean(attributes?.['type']);
    if (access === 'code' && (hasType || !CODE.test(file))) this.#data.push(file);
    if (hasType || !MAY_HAVE_MAP.test(file)) return undefined;
    // A source map can name any file, whose text esbuild would copy into ours. Only a file's last map counts.
    const code = readFileSync(file, 'utf8');
    return code.includes('sourceMappingURL') ? { contents: `${code}\n${EMPTY_MAP}`, loader: 'default' } : undefined;
  }

  /** @param {string} file */
  #mayQuote(file) {
    const access = this.#project.access(file);
    const isSource = CODE.test(file) || file.endsWith('.json') || this.#beside.has(file);
    return access === 'anything' || (access === 'code' && isSource);
  }

  /** @param {string} file */
  #whyRefused(file) {
    const { root } = this.#project;
    if (this.#project.access(file) === 'hidden')
      return 'which is hidden: its name, or that of its folder, starts with a dot.';
    if (!root)
      return 'but the home folder is no project. Move both files into a folder of their own, and run the command there.';
    return (
      `which is outside the project ${root} and its installed packages. ` +
      'Move it into the project, install its folder as a package, or run the command in a project that has both files.'
    );
  }
}
