/** How a cluster is: its status in a word, and the reason. */

import { h, once, setAttribute, setText, show } from '../dom.js';
import { prose } from '../parts/prose.js';

/** @typedef {import('../shapes.js').Health} Health */

/** Whether the cluster stays as it is until it is repaired. @param {Health | null | undefined} health */
export function needsHelp(health) {
  return health?.status === 'unavailable' || health?.status === 'split';
}

/** @param {HTMLElement} host @param {Health | null | undefined} health */
export function renderHealthBadge(host, health) {
  show(host, Boolean(health));
  if (!health) return;
  setText(host, health.label);
  setAttribute(host, 'data-health', health.status);
  setAttribute(host, 'title', `${health.headline}. ${health.text}`);
}

/** @param {HTMLElement} host @param {Health | null | undefined} health @param {readonly string[]} names - of the nodes */
export function renderHealthReason(host, health, names) {
  show(host, Boolean(health));
  once(host, `${health?.headline} ${health?.text}`, () => {
    const parts = health
      ? [h('b', {}, ...prose(`${health.headline}. `, names)), h('span', {}, ...prose(health.text, names))]
      : [];
    host.replaceChildren(...parts);
  });
}
