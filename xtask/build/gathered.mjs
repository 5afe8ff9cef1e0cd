// Controls how esbuild splits a bundle. It forms a chunk from the modules that have the same set of importers, so by
// itself it emits one for each dynamic import and another for the code that any two of them share. Each costs a request,
// a list of exports and a worse compression.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { Stop } from '../shell.mjs';
import { WWW } from './files.mjs';

/** Matches the names that a module exports. */
const EXPORT = /(?<=^export (?:async )?(?:function|const|class) )\w+/gm;

/**
 * Bundles each group of dynamically imported modules into one chunk.
 * @param {Record<string, string[]>} groups - paths within www/
 * @param {Record<string, string>} [bases] - for a group, another one that is always loaded with it. What the two share
 *   then stays in the chunk of the base.
 * @returns {import('esbuild').Plugin}
 */
export function gathered(groups, bases = {}) {
  const membersOf = (/** @type {string} */ group) => (groups[group] ?? []).map((name) => path.join(WWW, name));
  return {
    name: 'gathered',
    setup(plugin) {
      plugin.onResolve({ filter: /^gathered:/ }, ({ path: name }) => ({
        path: name.split(':')[1],
        namespace: 'gathered',
      }));
      plugin.onResolve({ filter: /^\./ }, ({ kind, path: specifier, resolveDir }) => {
        if (kind !== 'dynamic-import') return undefined;
        const file = path.join(resolveDir, specifier);
        const group = Object.keys(groups).find((one) => membersOf(one).includes(file));
        return group ? { path: group, namespace: 'gathered' } : undefined;
      });
      plugin.onLoad({ filter: /./, namespace: 'gathered' }, ({ path: group }) => {
        const members = membersOf(group);
        const exported = members.flatMap((file) => readFileSync(file, 'utf8').match(EXPORT) ?? []);
        // `export *` silently drops a name that two modules export.
        const twice = exported.find((name, at) => exported.indexOf(name) !== at);
        if (twice) throw new Stop(`Two modules in the chunk ${group}.js export the same name: ${twice}`);
        const base = bases[group] ? [`import 'gathered:${bases[group]}';`] : [];
        const contents = [...base, ...members.map((file) => `export * from ${JSON.stringify(file)};`)].join('\n');
        return { contents, resolveDir: WWW };
      });
    },
  };
}
