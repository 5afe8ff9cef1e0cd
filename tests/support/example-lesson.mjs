// The lesson that the handbook tells a teacher to write.

import { readFileSync } from 'node:fs';

const chapter = readFileSync(new URL('../../docs/handbook/teaching.md', import.meta.url), 'utf8');

export const EXAMPLE = /```text\n(lesson .*?)```/s.exec(chapter)[1];
