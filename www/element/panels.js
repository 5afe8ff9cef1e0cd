/**
 * The panels that unfold: a scene comes in, those that are open are rendered, and all say in a word what is in them.
 */

import { rulesOf } from '../text/about.js';
import { plainly } from '../text/expectations.js';
import { harmWords } from '../text/harm.js';
import { count, left } from '../text/words.js';
import { setText, show } from '../view/dom.js';
import { renderChecks } from '../view/outcome.js';
import { renderChoices } from '../view/choices.js';
import { renderFaults } from '../view/faults.js';
import { linkOptions, renderLinks } from '../view/links.js';
import { renderParams } from '../view/params.js';
import { renderRequests } from '../view/requests.js';
import { renderRules } from '../view/rules.js';

import { showsTrace, titleOf } from './scene.js';

/** @typedef {import('./scene.js').Scene} Scene */

/** How many of the next events are listed. */
const CHOICES = 12;

/** @param {Scene} scene */
export function drawPanels(scene) {
  const { layout, lab, model, send, shown } = scene;
  const outcome = shown.isFree ? { ...model.status.outcome, expectations: [] } : model.status.outcome;
  const { panels } = layout;
  const { frame } = model;
  const broken =
    frame.properties.filter((property) => property.standing === 'broken').length +
    outcome.expectations.filter((one) => one.standing === 'broken').length;
  const total = lab.setup.properties.length + outcome.expectations.length;
  show(panels.checks.details, total > 0);
  setText(panels.checks.note, broken > 0 ? `${broken} broken` : `${total}`);
  panels.checks.note.classList.toggle('bad', broken > 0);
  if (panels.checks.details.open)
    renderChecks(
      panels.checks.body,
      {
        cards: lab.setup.properties,
        standings: frame.properties,
        outcome,
        plainly: (text) => plainly(text, lab.setup),
      },
      send,
    );
  for (const id of /** @type {const} */ (['choices', 'requests', 'links', 'faults', 'shake'])) {
    show(panels[id].details, !showsTrace(lab));
  }
  if (showsTrace(lab)) {
    for (const id of /** @type {const} */ (['rules', 'network', 'params'])) show(panels[id].details, false);
    return;
  }
  if (panels.choices.details.open && !model.isPlaying) {
    const choices = lab.choices(CHOICES + 1);
    renderChoices(
      panels.choices.body,
      {
        choices: choices.slice(0, CHOICES),
        more: choices.length > CHOICES,
        timeMs: frame.timeMs,
        titleOf: (choice) => choiceTitle(choice, frame.rows),
        left,
      },
      send,
    );
  }
  const up = frame.rows.filter((row) => row.status === 'running').map((row) => row.name);
  if (panels.requests.details.open)
    renderRequests(
      panels.requests.body,
      { requests: lab.setup.requests, names: up, all: frame.rows.map((row) => row.name), isInteractive: true },
      send,
    );
  const there = frame.rows.filter((row) => row.status !== 'left').map((row) => row.name);
  drawLinks(scene, there);
  setText(panels.faults.note, frame.standing.length === 0 ? '' : `${frame.standing.length}`);
  panels.faults.note.classList.toggle('bad', frame.standing.length > 0);
  if (panels.faults.details.open)
    renderFaults(
      panels.faults.body,
      {
        standing: frame.standing,
        names: there,
        up,
        down: frame.rows.filter((row) => row.status === 'crashed' || row.status === 'left').map((row) => row.name),
        kinds: lab.setup.kinds,
        params: frame.params.map((param) => param.id),
        isInteractive: true,
      },
      send,
    );
  // It fills itself, once it is loaded, and nothing of it is drawn anew.
  if (panels.shake.details.open && !panels.shake.body.firstChild) send({ do: 'shake' });
  drawRules(scene);
  show(panels.network.details, frame.network.length > 0);
  if (panels.network.details.open)
    renderParams(panels.network.body, { params: frame.network, word: 'network', isInteractive: true }, send);
  show(panels.params.details, frame.params.length > 0);
  if (panels.params.details.open)
    renderParams(panels.params.body, { params: frame.params, word: 'param', isInteractive: true }, send);
}

/** @param {Scene} scene */
function drawRules({ layout: { panels }, lab, model: { frame }, send, shown }) {
  const unusual = frame.rules.filter((isOn, index) => isOn !== lab.setup.rules[index]?.default).length;
  show(panels.rules.details, lab.setup.rules.length > 0);
  setText(
    panels.rules.note,
    unusual === 0 ? `${lab.setup.rules.length}` : `${unusual} of ${lab.setup.rules.length} changed`,
  );
  if (panels.rules.details.open && shown.harms === null) send({ do: 'harms' });
  if (panels.rules.details.open)
    renderRules(
      panels.rules.body,
      {
        rules: lab.setup.rules,
        standing: frame.rules,
        words: rulesOf(lab.setup, frame.rules),
        isInteractive: true,
        fixedBy: lab.setup.verdict?.fixedBy ?? [],
        fixedWithout: lab.setup.verdict?.fixedWithout ?? [],
        harms: shown.harms ?? {},
        tours: shown.tours,
        harmWords: (harm) => harmWords(harm, (id) => titleOf(lab, id)),
      },
      send,
    );
}

/** @param {Scene} scene @param {string[]} names - of the nodes that are there */
function drawLinks({ layout: { panels }, model: { frame }, send }, names) {
  setText(panels.links.note, frame.cuts.length === 0 ? '' : `${count(frame.cuts.length, 'direction')} cut`);
  panels.links.note.classList.toggle('bad', frame.cuts.length > 0);
  if (panels.links.details.open)
    renderLinks(
      panels.links.body,
      { names, cuts: frame.cuts, ...linkOptions(frame.standing, frame.network), isInteractive: true },
      send,
    );
}

/**
 * What can happen next, a timer by the name that the State table gives it.
 * @param {import('../engine/messages.js').Choice} choice
 * @param {import('../engine/messages.js').Row[]} rows
 */
function choiceTitle({ line, title }, rows) {
  const [, word, name] = /^force (\S+) at (\S+)$/.exec(line) ?? [];
  const timer = rows.find((row) => row.name === name)?.timers.find((one) => one.word === word);
  return timer ? `${name}’s timer “${timer.title}” fires` : title;
}
