// Turns a plug-in in TypeScript, or one with imports, into one JavaScript module, with the project's own esbuild.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { ImportGuard } from './import-guard.js';
import { UsageError } from './usage-error.js';

const IMPORT = /^\s*(import\s*[{*'"]|import\s+[\w$]|export\s*(\*[^;]*|\{[^}]*\}\s*)from\s*['"])/m;
/** An inline source map, apart from the start of its comment. It may also be in a string that is evaluated. */
const INLINE_MAP = /(?<=\/[/*])[#@] ?sourceMappingURL=data:[^,\s]*;base64,[\w+/=-]+/g;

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
    ? '. A plug-in can import your files and installed packages, but no module of Node.js. ' +
      'Some have a package for browsers, such as events in place of node:events'
    : '';
  return `${location ? `${location.file}:${location.line}` : file}: ${text}${advice}`;
}

/** The source map is inline, on the last line. @param {string} file @param {boolean} isTrusted - it may import any file */
export async function bundle(file, isTrusted = false) {
  const esbuild = loadEsbuild(file);
  const guard = isTrusted ? undefined : new ImportGuard(process.cwd(), file);
  let code = '';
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
      plugins: guard ? [guard.plugin] : [],
    });
    code = outputFiles[0]?.text ?? '';
  } catch (error) {
    const { errors, message } = /** @type {Partial<import('esbuild').BuildFailure>} */ (error);
    guard?.check(errors);
    throw new UsageError(errors?.map((one) => describe(file, one)).join('\n') ?? `${file}: ${message}`);
  }
  guard?.check();
  return code;
}

/**
 * Code as the page needs it: its source map is inline, and lacks the authors' texts, which would go into every link.
 * @param {string} file
 * @param {Buffer} code
 */
export function withInlineMap(file, code) {
  if (code[0] === 0 || !code.includes('sourceMappingURL=')) return code;
  const text = code.toString();
  // A stranger's code may name anything, so a separate map has to be a plain `.map` file beside it.
  const found = /(?<=\n)\/\/# sourceMappingURL=(?:data:[^,\s]*,(.*)|([^/\\\s]+\.map))\s*$/.exec(text);
  const bare = text.slice(0, found?.index).replace(INLINE_MAP, '');
  if (!found) return bare === text ? code : Buffer.from(bare);
  const [, data = '', name] = found;
  try {
    const json = name ? readFileSync(path.join(path.dirname(file), name)) : Buffer.from(data, 'base64');
    const { version, sources, mappings } = JSON.parse(json.toString());
    const map = Buffer.from(JSON.stringify({ version, sources, mappings })).toString('base64');
    return Buffer.from(`${bare}//# sourceMappingURL=data:application/json;base64,${map}\n`);
  } catch {
    process.stderr.write(`${file}: lines are those of the bundle, since its source map cannot be read.\n`);
    return Buffer.from(bare);
  }
}
