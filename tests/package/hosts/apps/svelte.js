import { mount } from 'svelte';
import Chapter from './Chapter.svelte';

mount(Chapter, { target: document.querySelector('#app'), props: { first: window.first } });
