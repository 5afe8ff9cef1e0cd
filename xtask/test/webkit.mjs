// Finds or installs WebKitGTK's WebDriver and a virtual display, and runs the journey in tests/page/webkit.

import { ensureWithApt, findOnPath } from './browsers.mjs';
import { nodeTests } from './node-tests.mjs';

const PROGRAMS = ['WebKitWebDriver', 'Xvfb'];
const PACKAGES = ['webkit2gtk-driver', 'xvfb'];
const NO_WEBKIT = `${PROGRAMS.join(' or ')} is missing, and apt-get cannot run here (on Debian or Ubuntu: sudo apt-get install ${PACKAGES.join(' ')})`;

/** Returns whether WebKit can be driven. */
export function ensureWebkit() {
  const isInstalled = () => PROGRAMS.every((program) => findOnPath([program]));
  return ensureWithApt({ title: 'WebKitGTK', alternatives: [PACKAGES], isInstalled });
}

/** @param {string[]} files @returns {Promise<import('./results.mjs').Count>} */
export async function webkitTests(files) {
  if (!(await ensureWebkit())) return { passed: 0, failed: 0, notRun: NO_WEBKIT };
  return nodeTests(files);
}
