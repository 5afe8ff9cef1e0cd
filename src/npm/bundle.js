// Turns a plug-in in TypeScript, or one with imports, into one JavaScript module, with the project's own esbuild.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { Project } from './project.js';
import { UsageError } from './usage-error.js';

const IMPORT = /^\s*(import\s*[{*'"]|import\s+[\w$]|export\s*(\*[^;]*|\{[^}]*\}\s*)from\s*['"])/m;
const CODE = /\.([cm]?[jt]sx?|css)$/;
/** A block comment is valid in all of those languages. */
const EMPTY_MAP = `/*# sourceMappingURL=data:application/json;base64,${btoa('{"version":3,"sources":[],"mappings":""}')} */`;

/** Whether a plug-in looks as if it cannot run as it is. @param {string} file @param {Buffer} code */
export function mayNeedBundling(file, code) {
  return /\.[cm]?ts$/.test(file) || (code[0] !== 0 && IMPORT.test(code.toString()));
}

/**
 * The project is that of the working directory, as for npx. The folder of a stranger's plug-in must not supply a program.
 * @param {string} file
 * @returns {typeof import('esbuild')}
 */
function loadEsbuild(file) {
  try {
    return createRequire(path.resolve('package.json'))('esbuild');
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'MODULE_NOT_FOUND') throw error;
    throw new UsageError(
      `${file}: TypeScript and imports need esbuild. Add it to this project: npm install --save-dev esbuild`,
    );
  }
}

/** @param {string} file @param {import('esbuild').Message} message */
function describe(file, { text, location }) {
  // esbuild's own advice, to bundle for Node.js, would not help.
  const advice = text.startsWith('Could not resolve')
    ? '. A plug-in can import your files and installed packages, but no module of Node.js'
    : '';
  return `${location ? `${location.file}:${location.line}` : file}: ${text}${advice}`;
}

/** An import of a file outside the project. */
export class RefusedImport extends UsageError {}

/**
 * Keeps esbuild from reading outside a project, and collects the files that it wanted to.
 * @param {Project} project
 * @param {string[]} refused
 * @returns {import('esbuild').Plugin}
 */
function confinedTo(project, refused) {
  /** @type {(wanted: import('esbuild').OnLoadArgs) => import('esbuild').OnLoadResult | undefined} */
  const load = ({ path: file, with: attributes }) => {
    if (!project.has(file)) {
      refused.push(file);
      return { errors: [{ text: 'refused' }] };
    }
    if (attributes['type'] || !CODE.test(file)) return undefined;
    // A source map can name any file, whose text esbuild would copy into ours. Only a file's last map counts.
    const code = readFileSync(file, 'utf8');
    return code.includes('sourceMappingURL') ? { contents: `${code}\n${EMPTY_MAP}`, loader: 'default' } : undefined;
  };
  return { name: 'project', setup: (build) => build.onLoad({ filter: /./, namespace: 'file' }, load) };
}

/** @param {string} file @param {string} refused @param {Project} project */
function refusal(file, refused, project) {
  return new RefusedImport(
    `${file} imports ${refused}, which is outside the project ${project.root} and its installed packages. ` +
      'Move it into the project, install its folder as a package, or run the command in a project that has both files. ' +
      'If the plug-in is your own, test, find and serve also take --trust.',
  );
}

/** The source map is inline, on the last line. @param {string} file @param {boolean} isTrusted - it may import any file */
export async function bundle(file, isTrusted = false) {
  const esbuild = loadEsbuild(file);
  const project = new Project(process.cwd(), file);
  /** @type {string[]} */
  const refused = [];
  try {
    const { outputFiles } = await esbuild.build({
      entryPoints: [path.resolve(file)],
      bundle: true,
      format: 'esm',
      // QuickJS has no decorators.
      target: 'es2022',
      charset: 'utf8',
      sourcemap: 'inline',
      write: false,
      logLevel: 'silent',
      plugins: isTrusted ? [] : [confinedTo(project, refused)],
    });
    return outputFiles[0]?.text ?? '';
  } catch (error) {
    if (refused[0]) throw refusal(file, refused[0], project);
    const { errors, message } = /** @type {Partial<import('esbuild').BuildFailure>} */ (error);
    throw new UsageError(errors?.map((one) => describe(file, one)).join('\n') ?? `${file}: ${message}`);
  }
}

/**
 * Code as the page needs it: its source map is inline, and lacks the authors' texts, which would go into every link.
 * @param {string} file
 * @param {Buffer} code
 */
export function withInlineMap(file, code) {
  // A stranger's code may name anything, so a separate map has to be a plain `.map` file beside it.
  const found = /(?<=\n\/\/# sourceMappingURL=)(?:data:[^,\s]*,(\S*)|([^/\\\s]+\.map))\s*$/.exec(code.toString());
  if (!found || code[0] === 0) return code;
  const [, data = '', name] = found;
  try {
    const json = name ? readFileSync(path.join(path.dirname(file), name)) : Buffer.from(data, 'base64');
    const { version, sources, mappings } = JSON.parse(json.toString());
    const map = Buffer.from(JSON.stringify({ version, sources, mappings })).toString('base64');
    return Buffer.from(`${found.input.slice(0, found.index)}data:application/json;base64,${map}\n`);
  } catch {
    process.stderr.write(`${file}: lines are those of the bundle, since its source map cannot be read.\n`);
    return code;
  }
}
