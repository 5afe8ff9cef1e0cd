/**
 * Draws what only `controls="full"` shows: the run's description and its actions, the badge of disabled rules, the
 * drawer of tools and the node menu.
 */

import { drawOffers, requestOffer } from '../actions/offers.js';
import { drawPanels } from './panels.js';
import { revealEffect } from '../actions/requests.js';
import { hasTools } from '../scene.js';
import { whyNotReal } from '../playback/simulator-only.js';
import { isScriptsRun } from '../../run/time/marks.js';
import { takes } from '../../run/request-defaults.js';
import { ofOriginal } from '../../text/about.js';
import { rulesOf, rulesOff } from '../../text/enabled-rules.js';
import { count } from '../../text/format.js';
import { renderAbout } from '../../view/about.js';
import { fetchCss, lazySheet } from '../../../viewer/css.js';
import { h, icon, once, setAttribute, show } from '../../../viewer/dom.js';
import { renderNodeMenu } from '../../view/tools/node-menu.js';

export { createOffers } from '../actions/offers.js';
export { lessonsByRule } from '../../run/lessons/by-rule.js';

/** @typedef {import('../scene.js').Scene} Scene */

export const loadToolStyle = lazySheet(() => fetchCss(import.meta.url, '../style/screen.css', '../style/panels.css'));

/** The rules seldom change, so their description is cached. @type {WeakMap<object, {of: string, words: string}>} */
const ruleWords = new WeakMap();

/** @param {Scene} scene */
export function drawTools(scene) {
  const { layout, shown } = scene;
  drawRulesOff(scene);
  drawAbout(scene);
  drawOffers(scene);
  setAttribute(layout.toolsButton, 'aria-expanded', String(hasTools(shown)));
  if (hasTools(shown)) drawPanels(scene);
  drawNodeMenu(scene);
  revealEffect(scene);
}

/**
 * The home screen's cluster starts without some rules, which its visitor has not turned off. So may a counterexample,
 * which is about the rules in its title. Only the tooltip and the description name those others.
 * @param {Scene} scene
 */
function drawRulesOff({ lab, shown, layout: { rulesOff: badge }, model: { frame } }) {
  once(badge, frame.rules.map(Number).join(''), () => {
    const { finding, title: clauses } = lab.setup.parsed;
    const tested = finding ? clauses.flatMap(({ without }) => without) : [];
    const atStart = shown.home || tested.length > 0 ? rulesOff(lab.setup, lab.frame({ frame: 0 }).rules) : [];
    const given = atStart.filter(({ id }) => !tested.includes(id));
    const all = rulesOff(lab.setup, frame.rules);
    const off = all.filter((rule) => !given.includes(rule));
    const others = all.filter((rule) => given.includes(rule));
    show(badge, off.length > 0);
    const lines = [...off.map(({ title }) => `Off: ${title}`), ...others.map(({ title }) => `Also off: ${title}`)];
    badge.title = lines.join('\n');
    badge.replaceChildren(icon('off'), h('b', { text: `${count(off.length, 'rule')} off` }));
  });
}

/**
 * The description applies to the script's original run; the rules are those of the current frame.
 * @param {Scene} scene
 */
function drawAbout({ lab, layout, shown, model, send }) {
  const { status, frame, marks } = model;
  const { about, isFree } = shown;
  if (isFree || shown.hasGoal) return show(layout.about, false);
  const of = frame.rules.join();
  if (ruleWords.get(lab)?.of !== of)
    ruleWords.set(lab, { of, words: of === '' ? '' : rulesOf(lab.setup, frame.rules) });
  const { finding } = lab.setup.parsed;
  const description = finding?.summary ?? about.description;
  const isScript = isScriptsRun(status, shown.hasActions, marks);
  renderAbout(
    layout.about,
    {
      description: isScript ? description : ofOriginal(description, lab.setup.parsed),
      claim: [finding?.bounds, about.claim].filter(Boolean).join(' '),
      rules: ruleWords.get(lab)?.words ?? '',
      measured: model.isToRun ? [] : resultsOf(status, shown),
      isToRun: model.isToRun,
    },
    send,
  );
}

/**
 * The result of each finished branch. Empty until the current branch has finished.
 * @param {import('../../engine/messages.js').Status} status
 * @param {import('../scene.js').Shown} shown
 * @returns {import('../../view/about.js').Measured[]}
 */
function resultsOf({ branch, branches }, { verdicts }) {
  if (verdicts.get(branch) === 'open') return [];
  return branches.flatMap(({ id, name }) => {
    const status = verdicts.get(id) ?? 'open';
    if (status === 'open') return [];
    const verb = status === 'holds' ? 'passes' : 'fails';
    return [{ branch: id, status, words: branches.length > 1 ? `${verb} in “${name}”` : verb }];
  });
}

/** @param {Scene} scene */
function drawNodeMenu(scene) {
  const { lab, shown, model, send } = scene;
  const { menu } = scene.layout;
  const { frame } = model;
  const row = shown.menuNode === null ? undefined : frame.rows.find((one) => one.node === shown.menuNode);
  if (!row) return;
  const others = frame.rows.filter((one) => one.name !== row.name && one.status !== 'left');
  const isCutOff =
    others.length > 0 &&
    others.every((other) => frame.cuts.some((cut) => cut.from === row.name && cut.to === other.name));
  const follower = lab.realTime?.isAtPresent() && lab.follower;
  menu.dataset['node'] = String(row.node);
  menu.setAttribute('aria-label', row.name);
  renderNodeMenu(
    menu,
    {
      row,
      isCutOff,
      isPossible: (line) => !follower || whyNotReal(follower, line) === '',
      hasPeers: others.length > 0,
      request: row.status === 'running' ? requestOffer(scene, row.name) : null,
      hasRequests: lab.setup.requests.some(({ verb }) => takes(lab.setup.parts, row.name, verb)),
      aheadMs: model.nowMs - frame.timeMs,
    },
    send,
  );
}
