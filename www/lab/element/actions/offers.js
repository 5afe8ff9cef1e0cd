/**
 * The actions above the cards, and the request in a node's menu. Each is filled in for the frame at which it is taken.
 */

import { linesOf } from './requests.js';
import { isInteractive } from '../scene.js';
import { note } from '../view-state.js';
import { nextNumber, offersOf, requestTo } from './declared-offers.js';
import { createQueue } from '../../run/play/queue.js';
import { usualFaults, usualRequest } from './usual-offers.js';
import { renderOffers } from '../../view/offers.js';
import { marksOf } from '../../run/time/marks.js';

/** @import { Needs } from '../needs.js' */
/** @typedef {import('./declared-offers.js').Offer} Offer */
/** @typedef {Needs<'lab' | 'shown'> & {model: Pick<import('../scene.js').Scene['model'], 'frame' | 'marks'>}} Moment */

const ACTED_NOW = 'That happened now. To act at an earlier table, tap its heading first.';

/**
 * @param {Moment} moment
 * @param {number} number - for `{n}`, which no title has
 * @returns {Offer[]}
 */
function offersAt(moment, number) {
  const { lab, shown } = moment;
  const { frame } = moment.model;
  const remedy = shown.series?.hasLiveCard ? lab.health(frame.frame)?.remedy : null;
  if (shown.declared) return offersOf(shown.declared, { ...frame, ring: ringOf(lab, frame) }, number, remedy);
  const faults = offersOf({ actions: usualFaults(lab.setup) }, frame, number, remedy);
  const request = usualRequest(lab.setup, situationOf(moment));
  return request ? [...faults, request] : faults;
}

/** @type {WeakMap<object, {key: string, ring: number[]}>} */
const rings = new WeakMap();

/** The rows as a card seats them, clockwise. @param {Moment['lab']} lab @param {Moment['model']['frame']} frame */
function ringOf(lab, { frame, rows, cuts }) {
  const key = `${rows.length} ${cuts.length}`;
  const known = rings.get(lab);
  if (known?.key === key) return known.ring;
  const ring = lab.card({ kind: 'live', frame, since: frame }).ring.seats.flatMap(({ row }) => row ?? []);
  rings.set(lab, { key, ring });
  return ring;
}

/** @param {Moment} moment */
function situationOf(moment) {
  return { rows: moment.model.frame.rows, lines: linesOf(moment), parts: moment.lab.setup.parts };
}

/** @param {import('../scene.js').Scene} scene */
export function drawOffers(scene) {
  const { layout, shown, send } = scene;
  if (shown.isSkimmed) return;
  const offers = isInteractive(scene) && !shown.hasGoal && !shown.series?.steps ? offersAt(scene, 0) : [];
  // A run that has its own events is there to be read first.
  const hasMain = Boolean(shown.series?.hasLiveCard);
  const shownOffers = offers.map((offer) => ({
    ...offer,
    isMain: offer.isMain && hasMain,
    isRequest: offer.lines.every((line) => scene.lab.parseAction(line).request !== ''),
  }));
  renderOffers(layout.offers, shownOffers, send);
}

/** The protocol's usual request, sent to this node. @param {Moment} moment @param {string} name */
export function requestOffer(moment, name) {
  const { lab, shown } = moment;
  if (!shown.declared) return usualRequest(lab.setup, situationOf(moment), name);
  return requestTo(shown.declared, name, nextNumber(linesOf(moment)));
}

/**
 * @param {Needs<'lab' | 'exclusive' | 'shown' | 'playback' | 'player' | 'actions'>} needs
 * @returns {(index: number) => Promise<void>} takes an action after those before it, on the cluster as they have left it
 */
export function createOffers({ lab, exclusive, shown, playback, player, actions }) {
  const inTurn = createQueue();

  /** @param {number} index */
  async function current(index) {
    if (lab.realTime?.isRunning && playback.isLive() && lab.status().branch === 0) await lab.realTime.toPresent();
    const moment = { lab, shown, model: { frame: lab.frame(), marks: marksOf(lab) } };
    return offersAt(moment, nextNumber(linesOf(moment)))[index];
  }

  return (index) =>
    inTurn(async () => {
      const offer = await exclusive(() => current(index));
      if (!offer) return;
      if (offer.needs !== '') return note(shown, offer.needs);
      // On a phone, the live card is not pinned beside the earlier one that the reader is looking at.
      const isUnseen = shown.isPhone && shown.series?.isAtLiveCard && !shown.strip.isAtEnd;
      // They are queued together, so that nothing is drawn between them.
      await Promise.all(offer.lines.map((line) => actions.act(line)));
      if (shown.series?.hasLiveCard) player.play();
      if (isUnseen) note(shown, ACTED_NOW);
    });
}
