/** The page's header: the logo, the protocols' tabs, and the tools that apply to the shown run. */

import { createLooks, createSheet } from './appearance.js';
import { byId } from './by-id.js';
import { CONTENTS } from './library/catalog.js';
import { loadHomes } from './home/screen.js';
import { screenOf } from './runs/screens.js';
import { transportsOf } from './settings.js';
import { h, setAttribute } from '../viewer/dom.js';

/** @param {import('./runs/runs.js').Runs} runs */
export function createHeader(runs) {
  const applyLooks = createLooks({ theme: byId('theme'), size: byId('size') }, () => runs.shown().element);
  createSheet({ opener: byId('set-up'), sheet: byId('more-tools'), ends: byId('ends') });
  return async function draw() {
    document.documentElement.toggleAttribute('data-home', screenOf(runs.shown()) === 'home');
    applyLooks();
    const homes = await loadHomes();
    const tabs = byId('home-tabs');
    if (tabs.childElementCount === 0)
      tabs.append(...homes.map(({ key, tab }) => h('a', { href: `#home/${key}`, text: tab })));
    const run = runs.shown();
    const setup = run.element.lab?.setup;
    const home = run.cluster?.home ?? homes.find(({ key }) => key === setup?.protocol.key);
    if (!home && !setup) return;
    const isHome = screenOf(run) === 'home';
    for (const [index, tab] of [...tabs.children].entries())
      setAttribute(tab, 'aria-current', homes[index] === home && (isHome ? 'page' : 'true'));
    if (home) byId('logo').setAttribute('href', `#home/${home.key}`);
    byId('lessons').setAttribute('href', home?.lessons ?? CONTENTS);
    document.title = `${isHome || !setup ? home?.tab : setup.title} – Consensus Lab`;
    if (setup) drawProtocol(setup, home !== undefined);
  };
}

/**
 * Names the protocol, and its transport unless that is the default.
 * @param {import('../lab/engine/messages.js').Setup} setup
 * @param {boolean} hasTab
 */
function drawProtocol(setup, hasTab) {
  const { protocol, transport } = setup;
  const isUsual = transport === (transportsOf(setup)[0] ?? transport);
  byId('protocol-name').textContent = isUsual ? protocol.title : `${protocol.title} over ${transport}`;
  byId('protocol-name').classList.toggle('has-tab', hasTab && isUsual);
}

/** The header's controls are disabled until a run has opened. */
export function enableHeader() {
  for (const tool of document.querySelectorAll(':is(.page-head, .sheet) [disabled]')) tool.removeAttribute('disabled');
}
