<script>
  // Typical usage in Svelte.
  import { tick } from 'svelte';

  let { first } = $props();
  let current = $state({ ...first });
  window.change = (changed) => {
    Object.assign(current, changed);
    return tick();
  };
</script>

<main>
  <h1>A chapter in Svelte</h1>
  {#if current.shown}
    <consensus-lab
      scenario={current.scenario}
      rules={current.rules}
      seed={current.seed}
      frame={current.frame}
      controls={current.controls}
      nohotkeys={current.nohotkeys}
    ></consensus-lab>
  {/if}
</main>
