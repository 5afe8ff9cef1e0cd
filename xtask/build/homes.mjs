// Collects what the protocols declare for the home screen, in src/protocol/NAME/presentation/home.json.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';
import { PKG, readText, writeIfChanged } from './files.mjs';
import { protocolFolders } from './scenario-folders.mjs';

/** Only the unbundled page fetches it. */
export const HOMES = path.join(PKG, 'home.json');

/** @returns {import('../../www/lab/element/actions/declared-offers.js').Home[]} in the library's order */
export function allHomes() {
  return protocolFolders().flatMap((key) => {
    const file = path.join(ROOT, 'src', 'protocol', key, 'presentation', 'home.json');
    if (!existsSync(file)) return [];
    const home = JSON.parse(readText(file));
    return { key, ...home, script: [`title ${home.title}`, ...home.script] };
  });
}

export function listHomes() {
  writeIfChanged(HOMES, `${JSON.stringify(allHomes())}\n`);
}
