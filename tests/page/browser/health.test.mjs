// The cluster's status in the view One table, with all controls and with few.

import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, textOf, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const SCRIPT = 'protocol raft\nnodes a b c\nat 20s crash a\nat 20s crash b\nat 30s restart a\nrun 60s';

for (const controls of ['full', 'mini']) {
  eachBrowser(`with ${controls} controls, a cluster without a majority says so until it is back`, async ({ open }) => {
    const page = await open('/tests/data/pages/blank.html');
    await page.evaluate(
      async (given) => {
        await import('/pkg/element.js');
        document.body.append(Object.assign(document.createElement('consensus-lab'), given));
      },
      { script: SCRIPT, controls, view: 'table', engine: 'in-page', seed: '1', startAt: '25s' },
    );
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.story .health-reason')?.checkVisibility());
    await poll(() => textOf(page, '.health-badge')).equal('Unavailable');
    await poll(() => textOf(page, '.story .health-reason')).match(/majority is 2/);

    await ask(page, (element) => element.lab.finish().then(({ frames }) => element.seek(frames)));
    await poll(() => textOf(page, '.health-badge')).equal('Working');
    await poll(() => ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.story .health-reason').hidden)).ok();
  });
}
