/**
 * Starts to load what the first run needs while the page's own modules are still downloading. A link may name any
 * core, so none is loaded for it. Errors are reported when the run is opened.
 */

import { warmUp } from './lab/engine/bus.js';
import { loadCore } from './lab/engine/cores.js';
import { stepModule } from './runtime/step-module.js';

/** The protocol of the home screen's first tab. */
const FIRST = 'raft';

if (document.documentElement.hasAttribute('data-home')) {
  const key = location.hash.split('/')[1] ?? FIRST;
  const loadStep = async () => stepModule(key);
  void Promise.allSettled([loadCore(`protocol ${key}`), loadStep(), import('./lab/run/play/real-time.js')]);
} else {
  warmUp();
}
