// Rewrites wasm-bindgen's JavaScript glue into one factory that all protocols' cores share, plus a small stub module
// for each core.

/** The last statement of wasm-bindgen's output. */
const END = /\nexport \{ initSync, __wbg_init as default \};\s*$/;

/** @param {string} glue @returns {string[]} its named exports */
function namesOf(glue) {
  return [...glue.matchAll(/^export (?:class|(?:async )?function) (\w+)/gm)].map(([, name]) => name ?? '');
}

/**
 * Wraps the glue in a factory function. Each call has its own state, so it can serve a different core.
 * @param {string} glue
 */
export function factoryOf(glue) {
  if (!END.test(glue)) throw new Error('The glue from wasm-bindgen ends unexpectedly: see xtask/build/glue.mjs.');
  const body = glue.replace(END, '\n').replace(/^export (?=class|function|async)/gm, '');
  const names = [...namesOf(glue), 'initSync', 'default: __wbg_init'].join(', ');
  return `// Written by the build: the glue of all cores.\nexport function createGlue() {\n${body}\nreturn { ${names} };\n}\n`;
}

/**
 * The stub module of one core. Its default export fetches the adjacent .wasm file unless it is given a module.
 * @param {string} glue
 * @param {string} [from] - the path of the glue factory
 */
export function stubOf(glue, from = '../glue.js') {
  const names = [...namesOf(glue), 'initSync'].join(', ');
  return `// Written by the build.
import { createGlue } from '${from}';

const glue = createGlue();
export const { ${names} } = glue;
export default (given = { module_or_path: read(new URL('./core_bg.wasm', import.meta.url)) }) => glue.default(given);

// Node.js cannot fetch a file.
function read(url, files = 'node:fs/promises') {
  if (url.protocol !== 'file:' || !globalThis.process) return url;
  return import(/* webpackIgnore: true */ /* @vite-ignore */ files).then(({ readFile }) => readFile(url));
}
`;
}

/**
 * Removes `Symbol.dispose`, which older TypeScript libraries lack, from the declarations. Makes the argument of the
 * default export optional, since each stub knows its core's URL.
 * @param {string} types
 */
export function plainTypes(types) {
  return types
    .replace(/^ *\[Symbol\.dispose\]\(\): void;\n/gm, '')
    .replace(/(function __wbg_init *\(module_or_path):/, '$1?:');
}
