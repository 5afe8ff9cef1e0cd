// Runs vue-tsc on TypeScript 6. It patches the compiler's JavaScript, which TypeScript 7 does not have.

import { fileURLToPath } from 'node:url';
import { run } from 'vue-tsc';

run(fileURLToPath(import.meta.resolve('typescript-6/lib/tsc.js')));
