// Builds the plug-ins that wrap real libraries, and a page that plays each of their scenarios. They are not published.

import { copyFileSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { WASM_TARGET, ensureRust, ensureWasmTarget } from '../setup.mjs';
import { ROOT, announced, must, say } from '../shell.mjs';
import { targetFolder } from './cargo.mjs';
import { PKG } from './files.mjs';

export const LIBRARIES = path.join(PKG, 'libraries');

/** `fixes`: a later version, which plays the scenarios of the parent folder. The named one holds under it. */
const PLUGINS = [
  { name: 'omnipaxos-0.2.0', crate: 'omnipaxos', module: 'omnipaxos_plugin' },
  { name: 'omnipaxos-0.2.1', crate: 'omnipaxos/fixed', module: 'omnipaxos_fixed_plugin', fixes: 'lost-entry.txt' },
  { name: 'raft-rs-0.7.0', crate: 'raft-rs', module: 'raft_rs_plugin' },
];

/** @typedef {{plugin: string, scenario: string}} Example  file names without their extensions */

/** @param {string} title @param {string} body */
const page = (title, body) => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
${body}
`;

/** Writes each plug-in's scenarios, each with a page. @returns {Example[]} */
function writeScenarios() {
  return PLUGINS.flatMap(({ name, crate, fixes }) => {
    const folder = path.join(ROOT, 'examples', fixes ? path.dirname(crate) : crate, 'scenarios');
    return readdirSync(folder).map((file) => {
      const scenario = `${name}-${path.basename(file, '.txt')}`;
      const script = readFileSync(path.join(folder, file), 'utf8');
      writeFileSync(
        path.join(LIBRARIES, `${scenario}.txt`),
        file === fixes ? script.replace(/^(verdict +)broken/m, '$1holds') : script,
      );
      const element = `<consensus-lab controls="full" plugin="${name}.wasm" src="${scenario}.txt"></consensus-lab>`;
      const body = `<script type="module" src="../element.js"></script>\n${element}`;
      writeFileSync(path.join(LIBRARIES, `${scenario}.html`), page(scenario, body));
      return { plugin: name, scenario };
    });
  });
}

/** Fills pkg/libraries. @returns {Promise<Example[]>} */
export async function buildLibraries() {
  await ensureRust();
  await ensureWasmTarget();
  rmSync(LIBRARIES, { recursive: true, force: true });
  mkdirSync(LIBRARIES, { recursive: true });
  // Each is a workspace of its own. One target folder lets them share their dependencies.
  const target = path.join(await targetFolder(), 'libraries');
  for (const { name, crate, module } of PLUGINS) {
    const what = `Compiling examples/${crate}`;
    const args = ['build', '--quiet', '--release', '--target', WASM_TARGET, '--target-dir', target];
    await announced(what, () => must(what, 'cargo', args, { cwd: path.join(ROOT, 'examples', crate) }));
    copyFileSync(path.join(target, WASM_TARGET, 'release', `${module}.wasm`), path.join(LIBRARIES, `${name}.wasm`));
  }
  const examples = writeScenarios();
  const links = examples.map(({ scenario }) => `<li><a href="${scenario}.html">${scenario}</a>`);
  const index = `<h1>Real libraries</h1>\n<ul>\n${links.join('\n')}\n</ul>`;
  writeFileSync(path.join(LIBRARIES, 'index.html'), page('Real libraries', index));
  return examples;
}

export async function main() {
  await buildLibraries();
  say('The plug-ins and their scenarios are in pkg/libraries. `npm start` serves them at /pkg/libraries/.');
}
