// Rewrites wasm-bindgen's JavaScript glue into a factory, so that a module can have several instances.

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
  return `// Written by the build.\nexport function createGlue() {\n${body}\nreturn { ${names} };\n}\n`;
}

/** Removes `Symbol.dispose`, which older TypeScript libraries lack, from the declarations. @param {string} types */
export function plainTypes(types) {
  return types.replace(/^ *\[Symbol\.dispose\]\(\): void;\n/gm, '');
}
