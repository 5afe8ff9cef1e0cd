// Writes pkg/plugin, which has the JavaScript engine of plug-ins, and loads the shipped plug-ins.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { pluginFiles } from '../../www/lab/engine/plugin-files.js';
import { openPlugin } from '../../www/lab/engine/plugin-host.js';
import { ROOT, Stop } from '../shell.mjs';
import { PKG, writeIfChanged } from './files.mjs';

const PLUGIN_FOLDER = path.join(PKG, 'plugin');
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

/** @type {import('../../www/lab/engine/plugin-host.js').Read} */
const read = async (url) => readFileSync(fileURLToPath(url));

/** Loads a shipped plug-in from the built module. @param {string} shipped - its name */
export function openShipped(shipped) {
  return openPlugin(pluginFiles(), { shipped }, read).catch(({ message }) => {
    throw new Stop(`The plug-in ${shipped} cannot be loaded: ${message}`);
  });
}

/** It needs node_modules. */
export function copyQuickJs() {
  writeIfChanged(path.join(PLUGIN_FOLDER, 'quickjs.wasm'), readFileSync(QUICKJS_MODULE));
  const licence = readFileSync(path.join(QUICKJS, 'LICENSE'), 'utf8');
  writeIfChanged(path.join(PLUGIN_FOLDER, 'LICENSE-quickjs'), NOTICE + licence);
}
