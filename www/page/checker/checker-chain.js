/**
 * How the failure of a checker's result happened. The result is played in the page, apart from the shown run.
 */

import { openLab } from '../../lab/engine/lab.js';
import { hasSteps, placeOf } from '../../lab/text/chain.js';
import { h } from '../../viewer/dom.js';

/**
 * A section that fills itself once the chain is known. It stays empty for a result that violates nothing. Where no rule
 * prevents the failure it has only the headline, since Over time shows the steps.
 * @param {string} script
 * @param {import('../../lab/engine/messages.js').Setup['core']} core
 * @param {(frame: number) => void} show
 */
export function renderChainOf(script, core, show) {
  const section = h('section', { class: 'checker-chain' });
  const fill = async () => {
    const lab = await openLab(script, { engine: 'in-page', ...(core ? { core } : {}) });
    const explain = async () => {
      await lab.finish();
      const frame = lab.mainFailure() ?? 0;
      // Without rules the replays are not needed here.
      const explanation = lab.setup.rules.length === 0 ? lab.failure(frame) : await lab.explain(frame);
      return { explanation, start: lab.startFrame() };
    };
    const { explanation, start } = await explain().finally(lab.dispose);
    if (!explanation) return;
    if (hasSteps(explanation) || explanation.chain.length === 0) {
      section.append(h('h3', { text: explanation.headline }));
      return;
    }
    const lines = explanation.shortChain.map((event) => {
      const go = h('button', { type: 'button', class: 'checker-link', text: placeOf(explanation, event, start) });
      go.addEventListener('click', () => show(event.lastFrame));
      const instead = event.instead !== '' && h('div', { text: event.instead });
      return h('li', { class: event.instead === '' ? '' : 'is-turn' }, go, h('div', {}, event.text, instead));
    });
    const details = explanation.chain
      .filter(({ detail }) => detail !== '')
      .map((event) => h('small', { text: `${placeOf(explanation, event, start)}: ${event.detail}` }));
    section.append(
      h('h3', { text: `How it happened: ${explanation.headline}` }),
      h('ol', {}, ...lines),
      details.length > 0 ? h('details', {}, h('summary', { text: 'Details' }), ...details) : '',
      h('h3', { text: 'Every step' }),
    );
  };
  fill().catch((error) => section.append(h('p', { text: `This result could not be explained: ${error.message}` })));
  return section;
}
