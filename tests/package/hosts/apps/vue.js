// Typical usage in Vue, with a template compiled like a page's.

import { createApp, nextTick, reactive } from 'vue/dist/vue.esm-bundler.js';

const state = reactive(window.first);
window.change = (changed) => {
  Object.assign(state, changed);
  return nextTick();
};

const app = createApp({
  setup: () => ({ state }),
  template: `
    <main>
      <h1>A chapter in Vue</h1>
      <consensus-lab v-if="state.shown" :scenario="state.scenario" :rules="state.rules" :seed="state.seed" :frame="state.frame" :controls="state.controls" :nohotkeys="state.nohotkeys" />
    </main>`,
});
app.config.compilerOptions.isCustomElement = (tag) => tag.includes('-');
app.mount('#app');
