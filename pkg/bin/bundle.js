// Turns a plug-in in TypeScript, or one with imports, into one JavaScript module, with the project's own esbuild.

import { createRequire } from 'node:module';
import path from 'node:path';
import { UsageError } from './usage-error.js';

const IMPORT = /^\s*(import\s*[{*'"]|import\s+[\w$]|export\s*(\*[^;]*|\{[^}]*\}\s*)from\s*['"])/m;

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

/** @param {string} file @param {{hasMap: boolean}} options - the map is inline, on the last line */
export async function bundle(file, { hasMap }) {
  const esbuild = loadEsbuild(file);
  try {
    const { outputFiles } = await esbuild.build({
      entryPoints: [path.resolve(file)],
      bundle: true,
      format: 'esm',
      // QuickJS has no decorators.
      target: 'es2022',
      charset: 'utf8',
      sourcemap: hasMap && 'inline',
      write: false,
      logLevel: 'silent',
    });
    return outputFiles[0]?.text ?? '';
  } catch (error) {
    const { errors, message } = /** @type {Partial<import('esbuild').BuildFailure>} */ (error);
    throw new UsageError(errors?.map((one) => describe(file, one)).join('\n') ?? `${file}: ${message}`);
  }
}
