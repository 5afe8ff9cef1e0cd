// Inlines the style sheets that modules of www/ load with `fetchCss`, so that a bundle needs no request for them.

import { createRequire } from 'node:module';
import path from 'node:path';
import { readText } from './files.mjs';

const CALL = /\bfetchCss\(\s*import\.meta\.url,([^()]*)\)/g;
/** esbuild would put css.js into a chunk of its own for a module that no longer uses it. */
const IMPORT = /^import \{ fetchCss \} from .*\n/m;

/**
 * @param {string} source - of a module
 * @param {string} file - its path
 * @returns {string} the source, with each call replaced by a promise of the minified CSS
 */
export function inlineCss(source, file) {
  return source.replace(IMPORT, '').replace(CALL, (_, /** @type {string} */ args) => {
    // Loaded here, because the build scripts are imported before node_modules is installed.
    const { transformSync } = /** @type {typeof import('esbuild')} */ (createRequire(import.meta.url)('esbuild'));
    const names = [...args.matchAll(/'([^']+)'/g)].map(([, name = '']) => name);
    const css = names.map((name) => readText(path.join(path.dirname(file), name))).join('');
    const { code } = transformSync(css, { loader: 'css', minifyWhitespace: true });
    return `Promise.resolve(${JSON.stringify(code)})`;
  });
}
