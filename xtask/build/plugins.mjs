// Completes pkg/plugin, the module that runs plug-ins, with the JavaScript engine and the list of shipped plug-ins.

import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { openEmpty, openPlugin } from '../../www/lab/engine/plugin-host.js';
import { ROOT, Stop } from '../shell.mjs';
import { PKG } from './files.mjs';

/** The module's key. */
export const PLUGIN = 'plugin';
/** The key of the module that searches, edits and explains the runs of a plug-in, and that hosts WASI programs. */
export const PLUGIN_TOOLS = 'plugin-tools';
const PLUGIN_FOLDER = path.join(PKG, PLUGIN);
const CARDS = path.join(PLUGIN_FOLDER, 'cards.json');
const QUICKJS = path.join(ROOT, 'node_modules', 'quickjs-wasi');
export const QUICKJS_MODULE = path.join(QUICKJS, 'quickjs.wasm');

const NOTICE = `quickjs.wasm is that file of the npm package quickjs-wasi, unchanged. It contains QuickJS-NG:

Copyright (c) 2017-2026 Fabrice Bellard
Copyright (c) 2017-2024 Charlie Gordon
Copyright (c) 2023-2026 Ben Noordhuis
Copyright (c) 2023-2026 Saúl Ibarra Corretgé

QuickJS-NG is under the MIT licence, with the same permission notice as the package, whose licence follows. The file also
contains tables derived from the Unicode Character Database (Copyright © 1991-2026 Unicode, Inc., Unicode License v3), and
parts of wasi-libc (Apache-2.0 WITH LLVM-exception OR Apache-2.0 OR MIT).

`;

/** @param {string} name */
const urlOf = (name) => pathToFileURL(path.join(PLUGIN_FOLDER, name)).href;
const FILES = { glue: urlOf('glue.js'), module: urlOf('core_bg.wasm'), engine: urlOf('quickjs.wasm') };
/** @type {import('../../www/lab/engine/plugin-host.js').Read} */
const read = async (url) => readFileSync(fileURLToPath(url));

/** Loads a shipped plug-in from the built module. @param {string} shipped - its name */
export function openShipped(shipped) {
  return openPlugin(FILES, { shipped }, read).catch(({ message }) => {
    throw new Stop(`The plug-in ${shipped} cannot be loaded: ${message}`);
  });
}

/** It needs node_modules. */
export async function completePluginModule() {
  copyFileSync(QUICKJS_MODULE, path.join(PLUGIN_FOLDER, 'quickjs.wasm'));
  const licence = readFileSync(path.join(QUICKJS, 'LICENSE'), 'utf8');
  writeFileSync(path.join(PLUGIN_FOLDER, 'LICENSE-quickjs'), NOTICE + licence);
  const cards = [];
  for (const name of (await openEmpty(FILES, read)).glue.shippedNames()) cards.push((await openShipped(name)).card);
  writeFileSync(CARDS, JSON.stringify(cards));
}

/** The cards of the shipped plug-ins, if the module was ever built. @returns {unknown[] | undefined} */
export function builtPluginCards() {
  return existsSync(CARDS) ? JSON.parse(readFileSync(CARDS, 'utf8')) : undefined;
}
