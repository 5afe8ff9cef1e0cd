/**
 * Draws the drawer of tools: the visible sections of the selected tab, and the status of the properties.
 */

import { isChanged } from '../../run/time/marks.js';
import { ladderData } from './ladder.js';
import { PANELS } from '../layout.js';
import { drawRequests, linesOf } from '../actions/requests.js';
import { showsTrace, titleOf } from '../scene.js';
import { proposedSide } from '../actions/usual-offers.js';
import { baselineOf, rulesOf } from '../../text/enabled-rules.js';
import { describeCounterexample } from '../../text/counterexample.js';
import { clock, left } from '../../text/format.js';
import { renderChecks } from '../../view/tools/checks.js';
import { renderChoices } from '../../view/tools/choices.js';
import { renderCommonRules } from '../../view/tools/common-rules.js';
import { setAttribute, setText, show } from '../../../viewer/dom.js';
import { boxOf } from '../../../viewer/parts/box.js';
import { renderFaults } from '../../view/tools/faults.js';
import { renderLadder } from '../../view/tools/ladder.js';
import { linkOptions, renderLinks } from '../../view/tools/links.js';
import { freeName, renderNewNode } from '../../view/tools/new-node.js';
import { renderNodeTools } from '../../view/tools/node-tools.js';
import { renderNetworkSliders, renderParams } from '../../view/tools/params.js';
import { renderPartition } from '../../view/tools/partition.js';
import { renderRules } from '../../view/tools/rules.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../layout.js').PanelId} PanelId */

const CHOICES_MAX = 12;
/** So many rules are shown first, unless the protocol names them. */
const COMMON_RULES = 5;
/** And so many more that the run has changed. */
const CHANGED_RULES_MAX = 4;
const CUT_VERBS = ['partition', 'cut', 'heal', 'isolate'];

/**
 * `isOffered` is false where the run has nothing for the section. `note` is shown beside its title, even when closed.
 * @type {Record<PanelId, {draw: (body: HTMLElement, scene: Scene) => void, isOffered?: (scene: Scene) => boolean,
 *   note?: (scene: Scene) => string}>}
 */
const SECTIONS = {
  partition: {
    isOffered: (scene) => present(scene).length > 1,
    note: ({ lab, model: { frame, marks } }) => {
      if (frame.cuts.length === 0) return '';
      const cut = marks.findLast(
        (mark) => mark.frame <= frame.frame && CUT_VERBS.includes(lab.parseAction(mark.words).verb),
      );
      return cut ? `since ${clock(cut.timeMs)}` : 'active';
    },
    draw: (body, scene) => {
      const { rows, cuts } = scene.model.frame;
      renderPartition(body, { names: present(scene), cuts, proposed: proposedSide(rows) }, scene.send);
    },
  },
  links: {
    isOffered: (scene) => present(scene).length > 1 && isUnfolded(scene, 'links'),
    draw: (body, scene) => {
      const { cuts, activeFaults, network } = scene.model.frame;
      const faults = activeFaults.map(({ words }) => scene.lab.parseAction(words));
      renderLinks(body, { names: present(scene), cuts, ...linkOptions(faults, network) }, scene.send);
    },
  },
  node: {
    isOffered: ({ model }) => model.frame.rows.length > 0,
    draw: (body, { model, shown, send }) =>
      renderNodeTools(body, { ...model.frame, isIsolating: shown.isIsolating }, send),
  },
  spawn: {
    isOffered: (scene) => newName(scene) !== undefined,
    draw: (body, scene) =>
      renderNewNode(body, { names: named(scene, 'running'), free: newName(scene) ?? '' }, scene.send),
  },
  delays: {
    isOffered: ({ model }) => model.frame.network.length > 0,
    draw: (body, { model, send }) => renderNetworkSliders(body, model.frame.network, send),
  },
  network: {
    isOffered: (scene) => scene.model.frame.network.length > 0 && isUnfolded(scene, 'network'),
    draw: (body, { model, send }) => renderParams(body, { params: model.frame.network, word: 'network' }, send),
  },
  // It fills itself once its code has loaded.
  'random-faults': { draw: (body, { send }) => body.firstChild || send({ do: 'random-faults' }) },
  faults: {
    note: ({ model: { frame } }) => (frame.activeFaults.length === 0 ? '' : `${frame.activeFaults.length} active`),
    draw: (body, scene) => {
      const { activeFaults: faults, params } = scene.model.frame;
      const active = faults.map((fault) => ({ ...fault, undoVerb: scene.lab.parseAction(fault.undo).verb }));
      const names = { names: present(scene), up: named(scene, 'running'), down: named(scene, 'crashed', 'left') };
      const { kinds } = scene.lab.setup;
      renderFaults(body, { active, ...names, kinds, params: params.map(({ id }) => id) }, scene.send);
    },
  },
  requests: { draw: drawRequests },
  ladder: {
    isOffered: (scene) => ladderData(scene).cards.length > 0,
    draw: (body, scene) => renderLadder(body, ladderData(scene), scene.send),
  },
  params: {
    isOffered: ({ model }) => model.frame.params.length > 0,
    draw: (body, { model, send }) => renderParams(body, { params: model.frame.params, word: 'param' }, send),
  },
  common: { isOffered: ({ lab }) => lab.setup.rules.length > 0, draw: drawCommonRules },
  rules: { isOffered: ({ lab }) => lab.setup.rules.length > 0, draw: drawRules },
  choices: { draw: drawChoices },
};

/** @param {Scene} scene */
export function drawPanels(scene) {
  const { layout, lab, model, send, shown } = scene;
  // A trace cannot be changed.
  const isFixed = showsTrace(lab);
  const isExplained = !layout.explanation.hidden;
  const hasAssertions = !shown.isFree && !shown.hasGoal && !isChanged(lab, model.marks);
  const checks = {
    properties: lab.setup.properties,
    statuses: model.frame.properties,
    expectations: hasAssertions ? model.status.outcome.expectations : [],
    requirements: () => lab.setup.requirements,
    isAlone: isFixed,
  };
  renderChecks(layout.properties, checks, send);
  /** @type {Record<string, boolean>} */
  const hasTab = {
    why: shown.failure !== undefined && !shown.series?.steps,
    clients: lab.setup.requests.length > 0,
    script: shown.isFramed && !shown.hasGoal,
  };
  show(layout.toolTabs, !isFixed);
  show(layout.toolBody, !isFixed && !isExplained);
  for (const tab of /** @type {Iterable<HTMLElement>} */ (layout.toolTabs.children)) {
    const { tool = '' } = tab.dataset;
    show(tab, hasTab[tool] ?? true);
    setAttribute(tab, 'aria-pressed', String(tool === (isExplained ? 'why' : shown.tool)));
  }
  if (layout.toolBody.hidden) return;
  show(layout.checker, shown.tool === 'rules' && !shown.hasGoal);
  // A cut link adds lines to the partition, which is above the matrix that the reader is using.
  const matrix = layout.panels.links.section;
  const top = matrix.matches(':is(:focus-within, :hover):not([hidden])') ? boxOf(matrix).top : null;
  for (const { id, tool } of PANELS) {
    const { section, body, note } = layout.panels[id];
    const { draw, isOffered, note: noteOf } = SECTIONS[id];
    show(section, tool === shown.tool && (isOffered?.(scene) ?? true));
    if (section.hidden || shown.isSkimmed) continue;
    setText(note, noteOf?.(scene) ?? '');
    if (!(section instanceof HTMLDetailsElement) || section.open) draw(body, scene);
  }
  const shift = top === null || matrix.hidden ? 0 : boxOf(matrix).top - top;
  if (shift !== 0) layout.toolBody.scrollTop += shift;
}

/** @param {Scene} scene @param {...import('../../engine/messages.js').Row['status']} statuses */
function named({ model }, ...statuses) {
  return model.frame.rows.filter(({ status }) => statuses.includes(status)).map(({ name }) => name);
}

/** A fold below “Network” is shown while either is open. @param {Scene} scene @param {PanelId} id */
function isUnfolded({ layout: { panels } }, id) {
  return [panels.delays, panels[id]].some(({ section }) => section.hasAttribute('open'));
}

/** The name to offer for a new node; none if all fixed members have started. @param {Scene} scene */
function newName({ lab: { setup }, model }) {
  const all = model.frame.rows.map(({ name }) => name);
  return setup.hasFixedMembers ? setup.cast.find((name) => !all.includes(name)) : freeName(all);
}

/** The names of the nodes that have not left. @param {Scene} scene */
function present(scene) {
  return named(scene, 'running', 'paused', 'crashed');
}

/**
 * The rules to show first: those that a scenario is about, the protocol's main ones, and those that the user has
 * switched. The list only grows, so that no switch moves away under the pointer.
 * @param {HTMLElement} body
 * @param {Scene} scene
 */
function drawCommonRules(body, { lab, shown, model, send }) {
  const { rules, verdict } = lab.setup;
  const main = shown.declared?.rules ?? rules.flatMap((rule) => (rule.default ? rule.id : [])).slice(0, COMMON_RULES);
  const about = [...(verdict?.fixedBy ?? []), ...(verdict?.fixedWithout ?? [])].slice(0, CHANGED_RULES_MAX);
  const switches = linesOf({ lab, model }).flatMap((line) => line.switches.map(([id]) => id));
  const ids = [...new Set([...about, ...main, ...[...new Set(switches)].slice(0, CHANGED_RULES_MAX)])];
  const common = ids.flatMap((id) => rules.find((rule) => rule.id === id) ?? []);
  const isOn = (/** @type {(typeof rules)[number]} */ rule) => model.frame.rules[rules.indexOf(rule)] ?? rule.default;
  renderCommonRules(
    body,
    common.map((rule) => ({ ...rule, isOn: isOn(rule) })),
    send,
  );
}

/** @param {HTMLElement} body @param {Scene} scene */
function drawRules(body, { lab, model: { frame }, send, shown }) {
  if (shown.ruleResults === null) send({ do: 'ruleResults' });
  renderRules(
    body,
    {
      rules: lab.setup.rules,
      enabled: frame.rules,
      baseline: baselineOf(lab.setup),
      words: rulesOf(lab.setup, frame.rules),
      fixedBy: lab.setup.verdict?.fixedBy ?? [],
      fixedWithout: lab.setup.verdict?.fixedWithout ?? [],
      ruleResults: shown.ruleResults ?? {},
      lessons: shown.lessons,
      describeCounterexample: (result) => describeCounterexample(result, (id) => titleOf(lab, id)),
    },
    send,
  );
}

/** @param {HTMLElement} body @param {Scene} scene */
function drawChoices(body, { lab, model: { frame, isPlaying }, send }) {
  if (isPlaying && body.firstChild) return;
  const choices = lab.choices(CHOICES_MAX + 1);
  renderChoices(
    body,
    {
      choices: choices.slice(0, CHOICES_MAX),
      more: choices.length > CHOICES_MAX,
      timeMs: frame.timeMs,
      titleOf: (choice) => timerTitle(lab.parseAction(choice.line), frame.rows) ?? choice.title,
      left,
    },
    send,
  );
}

/**
 * Labels a timer with the title that it has in the table.
 * @param {import('../../engine/messages.js').ScriptAction} action
 * @param {import('../../engine/messages.js').Row[]} rows
 */
function timerTitle({ verb, subject, target }, rows) {
  const timer = rows.find(({ name }) => name === target)?.timers.find(({ word }) => word === subject);
  return verb === 'force' && timer ? `${target}: ${timer.title}` : null;
}
