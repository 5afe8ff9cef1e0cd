// Builds each framework app in apps/ into a page in built/.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { compile } from 'svelte/compiler';
import { BUILT, installPackage } from './projects.mjs';

const HERE = path.dirname(fileURLToPath(import.meta.url));
/** The URL path of the installed package. */
export const PACKAGE = '/tests/package/hosts/built/frameworks/node_modules/consensus-lab/';

/** The element must work whichever of the page's two scripts loads first. */
const PAGE = `<!doctype html>
<html lang="en">
  <meta charset="utf-8" />
  <link rel="icon" href="data:," />
  <title>A page that a framework draws</title>
  <div id="app"></div>
  <script type="module">
    const asked = new URLSearchParams(location.search);
    window.first = JSON.parse(asked.get('first'));
    const [element, app] = ['${PACKAGE}element.js', './NAME.js'];
    for (const script of asked.get('order') === 'before' ? [element, app] : [app, element]) await import(script);
  </script>
</html>
`;

export async function buildApps() {
  installPackage(path.join(BUILT, 'frameworks'));
  await build({
    entryPoints: { react: 'react.jsx', vue: 'vue.js', svelte: 'svelte.js' },
    absWorkingDir: path.join(HERE, 'apps'),
    outdir: BUILT,
    bundle: true,
    format: 'esm',
    jsx: 'automatic',
    define: {
      'process.env.NODE_ENV': '"production"',
      __VUE_OPTIONS_API__: 'true',
      __VUE_PROD_DEVTOOLS__: 'false',
      __VUE_PROD_HYDRATION_MISMATCH_DETAILS__: 'false',
    },
    conditions: ['browser'],
    logLevel: 'warning',
    plugins: [
      {
        name: 'svelte',
        setup(plugin) {
          plugin.onLoad({ filter: /\.svelte$/ }, ({ path: filename }) => ({
            contents: compile(readFileSync(filename, 'utf8'), { filename, generate: 'client' }).js.code,
          }));
        },
      },
    ],
  });
  for (const name of ['react', 'vue', 'svelte']) {
    writeFileSync(path.join(BUILT, `${name}.html`), PAGE.replace('NAME', name));
  }
}
